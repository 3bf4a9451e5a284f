# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Follow the hint in a failure literally, as a user with no other knowledge would."""

from __future__ import annotations

import re
import shlex
import subprocess

from tests.integration.support.cluster import Cluster, Object, PlaybookResult

OFFERED_COMMAND = re.compile(r"^ +(ansible-playbook \S+\.(\w+) .*)$", re.MULTILINE)


def follow_hint(
    cluster: Cluster, failure: Object, playbook: str, *flags: str, **variables: Object
) -> PlaybookResult:
    """Run the kubectl commands in the hint, then run a playbook with the variables that the hint sets.

    :param playbook: the playbook to run if the hint does not name one.
    """
    hint = failure["hint"]
    steps = failure.get("hint_steps", ())
    commands = [step["kubectl"] for step in steps if step["kubectl"]]
    for command in commands:
        subprocess.run(["/bin/sh", "-c", command], check=True, capture_output=True, timeout=60)

    named_playbook = next((step["playbook"] for step in steps if step["playbook"]), "")
    settings = {name: value for step in steps for name, value in step["settings"].items()}
    assert commands or named_playbook or settings, f"the hint has no command, playbook or variable: {hint}"
    return cluster.play(named_playbook or playbook, *flags, **{**variables, **settings})


def list_offered_commands(output: str) -> dict[str, list[str]]:
    """Return the words of each command that a summary prints, by playbook."""
    return {playbook: shlex.split(command) for command, playbook in OFFERED_COMMAND.findall(output)}
