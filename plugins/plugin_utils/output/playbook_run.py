# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a playbook's summary is built from. Pure."""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Container, Iterable, Mapping, Sequence

from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import commands

Result = Mapping[str, t.Any]

NO_RESULT: Result = {"failed": True, "msg": "The run ended before its first step. See the error above."}
ROLES_BEFORE_MEMBERS = ("storage", "config")
RELEASE_OPERATIONS = ("broker", "deploy", "history", "rollback", "upgrade")
READ_ONLY = ("history", "status")


@dataclasses.dataclass(frozen=True)
class PlaybookRun:
    """The input for a playbook's final summary: the task results of one role on one cluster."""

    operation: str  # the playbook's name; empty if it is unknown
    results: Sequence[Result]  # the registered results, with the main result last
    target: commands.ClusterArguments
    notes: Sequence[str] = ()
    check_mode: bool = False
    ambiguity: str = ""  # why the user may have meant another cluster; empty if the target is clear
    screen_shown: bool = False  # the results' status screens, which have the warnings, were printed
    duration_seconds: float = 0.0
    role: str = ""  # the role that prints the summary
    play_roles: Container[str] = ()  # all roles of a user's own play
    are_warnings_printed: bool = False  # Ansible has shown the modules' ``warnings``, all for this host

    @property
    def precedes_members(self) -> bool:
        """Whether the role only prepares the statefulset role, which the same play runs."""
        return self.role in ROLES_BEFORE_MEMBERS and "statefulset" in self.play_roles

    @property
    def completed_results(self) -> list[Result]:
        """The results up to the first failure. Any later result is from an earlier run of the role."""
        results = []
        for result in self.results:
            if result and not result.get("skipped"):
                results.append(result)
                if result.get("failed"):
                    break
        return results or [NO_RESULT]


def has_changed(results: Iterable[Result]) -> bool:
    """Return whether any of the tasks has changed something."""
    return any(result.get("changed") for result in results)
