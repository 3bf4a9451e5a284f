# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Detects a StatefulSet that was scaled without this collection, and says how to undo that. Pure.

Changing ``replicas`` adds or stops pods, but changes neither the server configuration nor, reliably, raft's
list of voters.
"""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Sequence

from ...base.aliases import Object
from ...k8s.objects import get_annotations, get_desired_ordinals
from ...records.names import format_pvc_name
from .. import names
from ..members import check_unfinished_operations
from ..model import Health, Member, Observation, Reason
from . import data_annotations


class ManualScaling(t.NamedTuple):
    """A difference between a StatefulSet's replicas and the cluster's number of members."""

    replicas: int
    member_count: int
    reason: Reason  # its hint says how to undo the difference


def may_be_scaled_manually(statefulset: Object, pvcs: Iterable[Object]) -> bool:
    """Return whether the members must be queried to rule out that the StatefulSet was scaled manually.

    Return False if an operation has changed the replicas on purpose. Also return False for zero replicas,
    which the finding ``no_members`` covers.
    """
    annotations, replicas = (get_annotations(statefulset), statefulset["spec"].get("replicas", 1))
    if (
        not replicas
        or any(check_unfinished_operations(annotations))
        or annotations.keys() & {names.COLD_REPLICAS_ANNOTATION, names.REPLACING_ANNOTATION}
    ):
        return False
    return replicas != _read_recorded_count(statefulset, pvcs)


def _read_recorded_count(statefulset: Object, pvcs: Iterable[Object]) -> int | None:
    return data_annotations.read_recorded_member_count(statefulset["metadata"]["name"], statefulset, pvcs)


def find_manual_scaling(
    statefulset: Object, pvcs: Sequence[Object], observation: Observation, health: Health
) -> ManualScaling | None:
    """Return how the StatefulSet was scaled manually; None if it was not, or if that is unknown.

    The number of members comes from the PVCs' annotations, or else from raft. If the added pods have all
    become voters by themselves, and that makes an odd number, they count as members.
    """
    replicas = statefulset["spec"].get("replicas", 1)
    voter_count = _count_voters(observation)
    # A single voter is not evidence, because a member that starts empty and alone bootstraps its own cluster.
    member_count = _read_recorded_count(statefulset, pvcs) or (
        voter_count if voter_count % 2 and voter_count > 1 else replicas
    )
    have_all_joined = replicas == voter_count and replicas % 2 == 1
    if replicas == member_count or have_all_joined or not may_be_scaled_manually(statefulset, pvcs):
        return None

    name, namespace = statefulset["metadata"]["name"], statefulset["metadata"]["namespace"]
    message = (
        f"StatefulSet {name} was scaled to {replicas} replicas by another user or tool, but the cluster has"
        f" {member_count} members."
    )
    command = f"kubectl scale statefulset {name} -n {namespace} --replicas={member_count}"
    if replicas < member_count:
        hint = _build_hint_to_start_members(statefulset, pvcs, member_count, command)
    else:
        hint = _build_hint_to_remove_pods(observation.members[member_count:], health, member_count, command)
    hint += " To change the number of members afterwards, use ``robustmq.placement_center.scale``."
    return ManualScaling(replicas, member_count, Reason("replicas_changed", message, hint=hint))


def _count_voters(observation: Observation) -> int:
    """Return the largest number of voters that a member with data reports; 0 if no such member responds."""
    views = [view for member in observation.members for view in (member.raft or {}).values() if view.applied]
    return max((len(frozenset().union(*view.voters)) for view in views), default=0)


def _build_hint_to_start_members(
    statefulset: Object, pvcs: Iterable[Object], member_count: int, command: str
) -> str:
    name, template = statefulset["metadata"]["name"], names.find_data_pvc_template(statefulset)
    first_ordinal = get_desired_ordinals(statefulset).start
    intact_names = {
        pvc["metadata"]["name"]
        for pvc in pvcs
        if pvc.get("status", {}).get("phase") == "Bound" and not names.is_terminating(pvc)
    }
    if all(
        format_pvc_name(name, first_ordinal + index, template) in intact_names
        for index in range(member_count)
    ):
        return f"Scale the StatefulSet back up with ``{command}``. The stopped members still have their PVCs."
    return (
        "Run the ``recover`` playbook, which shows a plan to bring the stopped members back. Do not scale the"
        " StatefulSet back up by hand: a stopped member has no usable PVC and would start without data."
    )


def _build_hint_to_remove_pods(
    added: Iterable[Member], health: Health, member_count: int, command: str
) -> str:
    """Return the hint for extra pods. One that the configuration lists may have made itself a voter."""
    if not any(group.writes_possible for group in health.groups):
        return (
            "The extra pods cannot be removed from raft, because the cluster has no quorum. Stop the"
            f" extra pods with ``{command}``."
        )

    hint = (
        f"Run the ``scale`` playbook with ``pc_replicas={member_count}``. It deletes the extra pods and their"
        " PVCs, and removes any of those pods that became raft voters from the raft groups."
    )
    voter_ids = {raft_id for group in health.groups for raft_id in group.voters}
    if all(
        member.id not in voter_ids and (member.pod is None or (member.pod.crash_count and not member.raft))
        for member in added
    ):
        hint += (
            f" No extra pod was able to join raft, so ``{command}`` also works, but does not delete the"
            " extra pods' PVCs."
        )
    return hint
