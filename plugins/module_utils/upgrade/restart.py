# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which pods a restart makes anew: to the rules of an update they are pods that are to go. Pure."""

from __future__ import annotations

import typing as t

from ..cluster.model import Observation, Pod
from ..cluster.names import RESTARTING_ANNOTATION
from ..cluster.views import parse_timestamp
from ..errors import Refused

RESUME_WINDOW_SECONDS = (
    3600.0  # seconds for which a member counts as restarted by a run that did not come to its end
)


class RestartPlan(t.NamedTuple):
    """A pod that is made anew has another UID, so that nobody goes twice whoever goes on."""

    pod_uids: frozenset[str] = frozenset()  # UIDs of those that are to go
    annotation: str = ""  # the same, as the set says it until all is done
    is_resumed: bool = False  # by an earlier run

    def list_pending_ordinals(self, seen: Observation) -> list[int]:
        """Ordinals of the members that are still to go."""
        return [m.ordinal for m in seen.members if m.pod and m.pod.uid in self.pod_uids]


def plan_restart(seen: Observation, what: str, ordinals: t.Container[int]) -> RestartPlan:
    """The restart of these members. :param what: is restarted, in one word: another run goes on with it."""
    pods = [m.pod.uid for m in seen.members if m.pod and m.ordinal in ordinals]
    return RestartPlan(
        frozenset(pods), " ".join([what, *pods]), _read_unfinished_restart_uids(seen, what) is not None
    )


def list_already_restarted(seen: Observation, what: str) -> list[int]:
    """Ordinals of the members that a run of the same has restarted, where it did not come to its end.

    Who asks again much later means all of them: what is to reach them by it may be newer than that run.
    """
    noted = _read_unfinished_restart_uids(seen, what)
    if noted is None:
        return []
    return [
        m.ordinal
        for m in seen.members
        if m.pod and m.pod.uid not in noted and _is_recently_restarted(m.pod, seen.timestamp)
    ]


def _is_recently_restarted(pod: Pod, now: float) -> bool:
    """Is it young, and not one that another new pod may cure?"""
    made = parse_timestamp(pod.created_at)
    return made is not None and now - made < RESUME_WINDOW_SECONDS and not pod.problem_code


def _read_unfinished_restart_uids(seen: Observation, what: str) -> t.Container[str] | None:
    """UIDs of the pods that were to go in a run of the same; None where none was left half-way."""
    noted = seen.sts.annotations.get(RESTARTING_ANNOTATION, "").split() if seen.sts else []
    return noted[1:] if noted[:1] == [what] else None


def select_ordinals(seen: Observation, ordinal: int | None) -> list[int]:
    """Ordinals of the members that are meant. :param ordinal: None is all.

    :raises Refused: there is no such member.
    """
    known = [m.ordinal for m in seen.members]
    if not known:
        raise Refused("no_members", "the StatefulSet is scaled to zero: there is nobody to restart")
    if ordinal is None:
        return known
    if ordinal not in known:
        ordinals = ", ".join(map(str, known))
        raise Refused("ordinal_unknown", f"there is no member {ordinal}; the ordinals are {ordinals}")
    return [ordinal]
