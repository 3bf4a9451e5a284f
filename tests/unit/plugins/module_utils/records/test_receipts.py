# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Receipts of earlier releases load, whatever steps and reason codes those releases had."""

import json

from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.files import (
    read_receipt_file,
)


def test_receipt_of_a_replacement_with_a_write_pause_loads(tmp_path):
    pause = {
        "step": "pause",
        "object": "writes",
        "why": "The write rate is high.",
        "seconds": 8.0,
        "bytes": None,
    }
    receipt = {
        "operation": "replace_member-1a2b3c",
        "namespace": "ns",
        "name": "pc",
        "state": "failed",
        "reason": "pause_exceeded",
        "started": "2026-12-01T10:00:00Z",
        "ended": "2026-12-01T10:01:00Z",
        "facts": {"member": "pc-2", "plan": [pause, {"step": "copy", "object": "pc-2", "seconds": None}]},
    }
    path = tmp_path / "receipt.json"
    path.write_text(json.dumps(receipt))
    report = read_receipt_file(str(path))
    assert (report.state, report.reason) == ("failed", "pause_exceeded")
