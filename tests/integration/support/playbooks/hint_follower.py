# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Somebody who does what a message says, to the letter, and knows nothing else."""

from __future__ import annotations

import pathlib
import re
import subprocess

from tests.integration.support.cluster import Cluster, Object, PlaybookResult

PLAYBOOKS = {path.stem for path in (pathlib.Path(__file__).parents[4] / "playbooks").glob("*.yml")}
SETTING = re.compile(r"\b(pc_\w+)=([^\s`);,]*[^\s`);,.:])")


def follow_hint(
    cluster: Cluster, failure: Object, playbook: str, *flags: str, **variables: Object
) -> PlaybookResult:
    """Type each command that stands in the advice, then run the playbook that it names, else the same again,
    with the variables that it gives.
    """
    advice = failure["hint"]
    quoted = [literal for literal in failure.get("hint_literals", ()) if literal in advice]
    commands = [each for each in quoted if each.startswith("kubectl ")]
    for command in commands:
        subprocess.run(["/bin/sh", "-c", command], check=True, capture_output=True, timeout=60)

    named = next((each for each in quoted if each in PLAYBOOKS), "")
    given = dict(SETTING.findall(advice))
    assert commands or named or given, f"nothing to type in: {advice}"
    return cluster.play(named or playbook, *flags, **{**variables, **given})


def parse_suggested_pause(refusal: Object) -> int:
    """The seconds that a refusal asks writes to stand still for."""
    named = re.search(r"pc_pause_writes=(\d+)", refusal["msg"])
    assert named, refusal["msg"]
    return int(named[1])
