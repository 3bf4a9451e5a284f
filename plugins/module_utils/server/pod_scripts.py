# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Bash scripts that run in a server's container, and their place in its command. Pure.

Each script is a prefix of the command: ``bash -c TEXT NAME ARGUMENT...``. It ends by executing the remaining
words, so scripts can be chained, and the server stays the container's main process. A probe's script
has the same form, but is a command of its own.
"""

from __future__ import annotations

import re
import typing as t

from ..base.aliases import Object
from .command import _find_scripts, split_command
from .pod_script_texts import TEXT_BY_FILE

Scripts = dict[str, list[str]]  # a script's name -> its words in the command

SHELL = "/bin/bash"
# Exits with 0 in an image that can run the scripts. EPOCHSECONDS needs Bash 5.
IMAGE_TEST_COMMAND = (
    SHELL,
    "-c",
    "hash curl dd grep ln mkdir mkfifo mv od rm sleep stat && ((EPOCHSECONDS))",
)

LOG_HOLD, ENGINE_ROLE, VOLUME_GUARD = "log-hold", "engine-role", "volume-guard"
MEMBER_READY, MEMBER_ALIVE = "member-ready", "member-alive"
LOAD_SUBSCRIPTIONS, BROKER_ALIVE = "load-subscriptions", "broker-alive"
MESSAGE_RETENTION, TOPIC_REPAIR, LOST_WRITES = "message-retention", "topic-repair", "lost-writes"
_PROBE_SCRIPTS = (MEMBER_READY, MEMBER_ALIVE, LOAD_SUBSCRIPTIONS, BROKER_ALIVE)
START_KEY = "placement-center-broker-start"  # the raft key with the token of ``lost-writes.sh``
EMPTY_VOLUME_EXIT_CODE = 78  # of the volume guard


def build_words(name: str, *arguments: object) -> list[str]:
    """Return the words that run a script. The files that it sources become part of its text."""
    return [SHELL, "-c", _inline_sources(f"{name}.sh"), name, *map(str, arguments)]


def _inline_sources(file: str) -> str:
    return re.sub(r"(?m)^source (\S+)$", lambda match: _inline_sources(match[1]), TEXT_BY_FILE[file]).strip()


def update_texts(container: Object) -> None:
    """Give a container's scripts and probes the texts of this release of the collection."""
    if scripts := get_scripts(container):
        set_scripts(container, {name: build_words(name, *words[4:]) for name, words in scripts.items()})
    for name in _PROBE_SCRIPTS:
        if key := find_probe(container, name):
            container[key] |= build_probe(name, *container[key]["exec"]["command"][4:])


def build_probe(name: str, *arguments: object) -> Object:
    """Return the probe handler that runs a script."""
    return {"exec": {"command": build_words(name, *arguments)}}


def find_probe(container: t.Mapping[str, t.Any], name: str) -> str:
    """Return the container's key of the probe that runs this script; empty if there is none."""
    for key in ("startupProbe", "readinessProbe", "livenessProbe"):
        if (container.get(key) or {}).get("exec", {}).get("command", [])[3:4] == [name]:
            return key
    return ""


def get_scripts(container: t.Mapping[str, t.Any]) -> Scripts:
    """Return the scripts that precede the server's command."""
    return _find_scripts(container)


def list_names(container: t.Mapping[str, t.Any]) -> list[str]:
    """Return the names of the scripts in a container's command and probes."""
    return [*get_scripts(container), *(name for name in _PROBE_SCRIPTS if find_probe(container, name))]


def set_scripts(container: Object, scripts: Scripts) -> None:
    """Replace the scripts in a container's command."""
    container["command"] = [
        *(word for words in scripts.values() for word in words),
        *split_command(container)[1],
    ]


def remove_script(container: Object, name: str) -> bool:
    """Remove a script from a container's command, and return whether it was there."""
    scripts = get_scripts(container)
    if is_present := bool(scripts.pop(name, None)):
        set_scripts(container, scripts)
    return is_present


def is_volume_reported_as(state: t.Literal["stalled", "deleted"], values: t.Collection[bytes]) -> bool:
    """Return whether the broker's latest start reports this state. The values' keys begin with START_KEY."""
    return any(f"{state} ".encode() + token in values for token in values)
