# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Splits a container's command into the pod scripts and the server's own command. Pure."""

from __future__ import annotations

import typing as t

# Pod templates and backups contain these commands, so a script's number of arguments must never change.
_ARGUMENT_COUNTS = {
    "log-hold": 5,
    "engine-role": 1,
    "volume-guard": 2,
    "message-retention": 3,
    "lost-writes": 4,
    "topic-repair": 5,
}

Scripts = dict[str, list[str]]  # a script's name -> its words in the command


def get_server_command(container: t.Mapping[str, t.Any]) -> list[str]:
    """Return a container's command and arguments, without the scripts."""
    return [*split_command(container)[1], *(container.get("args") or ())]


def split_command(container: t.Mapping[str, t.Any]) -> tuple[Scripts, list[str]]:
    """Return the scripts at the start of a container's command, and the remaining words."""
    scripts, words = {}, list(container.get("command") or ())
    while name := next((each for each in _ARGUMENT_COUNTS if words[3:4] == [each]), ""):
        length = 4 + _ARGUMENT_COUNTS[name]
        scripts[name], words = words[:length], words[length:]
    return scripts, words
