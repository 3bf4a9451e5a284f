# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the objects that a release stored."""

import json

from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import key_files
from ansible_collections.robustmq.placement_center.plugins.module_utils.report import model

from tools.interface import RELEASES


def load(release, step, kind, name_suffix=""):
    """Return the versions of matching objects that a step wrote; there must be at least one."""
    objects = json.loads((RELEASES / release / f"{step}.json").read_text())
    found = [obj for obj in objects if obj["kind"] == kind and obj["metadata"]["name"].endswith(name_suffix)]
    assert found
    return found


def annotations_of(obj):
    return obj["metadata"]["annotations"]


def read_keys(release, new_first_line=b""):
    return key_files.parse_key_file(
        new_first_line + (RELEASES / release.partition("/")[0] / "signing-key.txt").read_bytes()
    ).keys


def load_newest_receipt(release, step):
    receipts = load(release, step, "ConfigMap", "-receipts")[-1]["data"]
    return model.parse_receipt(json.loads(receipts[max(receipts)]))
