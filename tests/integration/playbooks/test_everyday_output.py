# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ten everyday runs say each thing once, and end with the summaries in ``everyday_output.txt``."""

from __future__ import annotations

import collections
import fnmatch
import pathlib

import pytest

from tests.integration.broker.conftest import members

__all__ = ["members"]

NEW_IMAGE = {"pc_image": "ghcr.io/robustmq/robustmq:v0.4.12"}
RUNS = (
    ("deploy", [], {}),
    ("broker", [], {}),
    ("status", [], {}),
    ("deploy", [], {}),
    ("backup", [], {}),
    ("drill", [], {}),
    ("backup", [], {"pc_list_kept": True}),
    ("upgrade", ["--check"], NEW_IMAGE),
    ("upgrade", [], NEW_IMAGE),
    ("history", [], {}),
)


def list_repeated_warnings(output):
    counts = collections.Counter(line.strip() for line in output.splitlines() if "warning" in line.lower())
    return [line for line, count in counts.items() if count > 1]


@pytest.mark.long
def test_ten_everyday_runs_end_with_the_stored_summaries(members):
    members.has_default_probes = True
    rows = []
    for playbook, flags, variables in RUNS:
        output = members.play_successfully(playbook, *flags, **variables).output
        assert not list_repeated_warnings(output), output
        rows += output[output.index("Summary of ") :].partition("\nok: ")[0].splitlines()

    stored = pathlib.Path(__file__).with_name("everyday_output.txt").read_text()
    patterns = [line for line in stored.splitlines() if line and not line.startswith("#")]
    unmatched = [row for row, pattern in zip(rows, patterns) if not fnmatch.fnmatchcase(row, pattern)]
    assert not unmatched and len(rows) == len(patterns), "\n".join(rows)
