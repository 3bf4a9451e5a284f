# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the pods that a restart recreates. The rolling update treats these pods as outdated. Pure.

Annotating the pod template, as ``kubectl rollout restart`` does, would add a revision.
"""

from __future__ import annotations

import typing as t
from collections.abc import Container

from ...base.errors import Refused
from ...base.timestamps import parse_timestamp
from ...cluster.model import Observation, Pod
from ...cluster.names import RESTARTING_ANNOTATION

# A resumed restart skips the members that the interrupted run restarted within this time.
RESUME_WINDOW_SECONDS = 3600.0


class RestartPlan(t.NamedTuple):
    """The pods to restart, identified by UID.

    A recreated pod has a new UID, so no member is restarted twice, even if another run resumes the restart.
    """

    pod_uids: frozenset[str] = frozenset()
    annotation: str = ""  # the scope and the UIDs, stored on the StatefulSet until the restart is done
    is_resumed: bool = False  # an earlier run started the same restart and did not finish

    def list_pending_ordinals(self, observation: Observation) -> list[int]:
        """Return the ordinals of the members that have not been restarted yet."""
        return [
            member.ordinal for member in observation.members if member.pod and member.pod.uid in self.pod_uids
        ]


def plan_restart(observation: Observation, scope: str, ordinals: Container[int]) -> RestartPlan:
    """Return the plan for restarting the members with these ordinals.

    :param scope: one word that identifies the request, such as ``all``. A later run with the same scope
        resumes this restart.
    """
    pod_uids = [member.pod.uid for member in observation.members if member.pod and member.ordinal in ordinals]
    return RestartPlan(
        frozenset(pod_uids),
        " ".join([scope, *pod_uids]),
        _read_pod_uids_of_interrupted_restart(observation, scope) is not None,
    )


def list_already_restarted_ordinals(observation: Observation, scope: str) -> list[int]:
    """Return the ordinals of the members that an interrupted run has restarted within the last hour.

    Only a run with the same ``scope`` (for example ``all``) counts. Older restarts are ignored, because the
    user may now be restarting to apply a newer change.
    """
    planned_uids = _read_pod_uids_of_interrupted_restart(observation, scope)
    if planned_uids is None:
        return []
    return [
        member.ordinal
        for member in observation.members
        if member.pod
        and member.pod.uid not in planned_uids
        and _is_recently_restarted(member.pod, observation.timestamp)
    ]


def _is_recently_restarted(pod: Pod, now: float) -> bool:
    """Return whether the pod is less than an hour old and has no error that another restart may fix."""
    created_at = parse_timestamp(pod.created_at)
    return created_at is not None and now - created_at < RESUME_WINDOW_SECONDS and not pod.problem_code


def _read_pod_uids_of_interrupted_restart(observation: Observation, scope: str) -> Container[str] | None:
    """Return the UIDs of the pods that an interrupted run planned to restart.

    Return None if no restart with this ``scope`` (for example ``all``) is unfinished.
    """
    fields = observation.sts.annotations.get(RESTARTING_ANNOTATION, "").split() if observation.sts else []
    return fields[1:] if fields[:1] == [scope] else None


def select_ordinals_to_restart(observation: Observation, ordinal: int | None) -> list[int]:
    """Return the ordinals to restart: the given ordinal, or all ordinals if it is None.

    :raises Refused: the cluster has no members, or no member with this ordinal.
    """
    existing = [member.ordinal for member in observation.members]
    if not existing:
        raise Refused("no_members", "Cannot restart any member: the StatefulSet is scaled to zero replicas.")
    if ordinal is None:
        return existing
    if ordinal not in existing:
        choices = ", ".join(map(str, existing))
        raise Refused(
            "ordinal_unknown",
            f"Cannot restart member {ordinal}: it does not exist. The valid ordinals are {choices}.",
        )
    return [ordinal]
