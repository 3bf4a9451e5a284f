# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads from a container what runs in front of the server, and the server's own command. Pure.

That is the agent, or the Bash scripts of releases 0.3.0 to 0.6.0, which running clusters, revisions and
backups still contain. A script counts as the duty that has replaced it, so no other file knows the scripts.
"""

from __future__ import annotations

import contextlib
import json
import typing as t
from collections.abc import Collection, Mapping

from ..base.aliases import Object
from . import duties

Container: t.TypeAlias = Mapping[str, t.Any]

# A script is ``bash -c TEXT NAME ARGUMENT...``, and ends by executing the remaining words.
_ARGUMENT_COUNT_BY_SCRIPT = {
    duties.LOG_HOLD: 5,
    duties.ENGINE_ROLE: 1,
    duties.VOLUME_GUARD: 2,
    duties.MESSAGE_RETENTION: 3,
    duties.LOST_WRITES: 4,
    duties.TOPIC_REPAIR: 5,
}
# These scripts have the same form, but are the command of a probe.
DUTY_BY_PROBE_SCRIPT = {
    "member-ready": duties.MEMBER_PROBES,
    "member-alive": duties.MEMBER_PROBES,
    "load-subscriptions": duties.SUBSCRIPTIONS,
    "broker-alive": duties.BROKER_PROBE,
}


def get_server_command(container: Container) -> list[str]:
    """Return a container's command and arguments, without the agent or the scripts."""
    return [*split_command(container)[1], *(container.get("args") or ())]


def split_command(container: Container) -> tuple[list[str], list[str]]:
    """Return the words of a container's command that precede the server, and the remaining words."""
    words = list(container.get("command") or ())
    position, settings = _find_settings(container)
    length = position + 1 if settings else sum(map(len, _find_scripts(container).values()))
    return words[:length], words[length:]


def has_agent(container: Container) -> bool:
    """Return whether the agent starts a container's server."""
    return bool(_find_settings(container)[1])


def list_duties(container: Container) -> list[str]:
    """Return the duties of a container's agent, or those of its scripts."""
    if settings := _find_settings(container)[1]:
        return [str(name) for name in settings["duties"]]
    return list(dict.fromkeys([*_find_scripts(container), *find_script_probes(container).values()]))


def remove_duties(container: Object, names: Collection[str]) -> None:
    """Remove duties from a container's command. The caller removes the probes that depend on them."""
    position, settings = _find_settings(container)
    if settings:
        settings["duties"] = [name for name in settings["duties"] if name not in names]
        container["command"][position] = json.dumps(settings, sort_keys=True)
    elif scripts := _find_scripts(container):
        kept = [word for name, words in scripts.items() if name not in names for word in words]
        container["command"] = [*kept, *split_command(container)[1]]


def find_script_probes(container: Container) -> dict[str, str]:
    """Return the duty of each probe that runs a script, by the probe's key in the container."""
    return {
        key: DUTY_BY_PROBE_SCRIPT[name]
        for key in ("startupProbe", "readinessProbe", "livenessProbe")
        for name in (container.get(key) or {}).get("exec", {}).get("command", [])[3:4]
        if name in DUTY_BY_PROBE_SCRIPT
    }


def _find_settings(container: Container) -> tuple[int, Object]:
    """Return the position and the value of the agent's last word. The value is empty without an agent."""
    for position, word in enumerate(container.get("command") or ()):
        with contextlib.suppress(ValueError, RecursionError):
            if word.startswith('{"') and isinstance((settings := json.loads(word)).get("duties"), list):
                return position, settings
    return 0, {}


def _find_scripts(container: Container) -> dict[str, list[str]]:
    """Return the words of each script at the start of a container's command."""
    scripts, words = {}, list(container.get("command") or ())
    while name := next((each for each in _ARGUMENT_COUNT_BY_SCRIPT if words[3:4] == [each]), ""):
        length = 4 + _ARGUMENT_COUNT_BY_SCRIPT[name]
        scripts[name], words = words[:length], words[length:]
    return scripts
