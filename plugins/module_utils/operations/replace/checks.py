# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The preconditions and the plan of a volume replacement. Pure."""

from __future__ import annotations

from collections.abc import Iterable

from ...base.aliases import Object
from ...base.errors import Refused
from ...base.reasons import get_rule
from ...cluster import names
from ...cluster.model import Pvc, Reason
from ...cluster.names import REPLACING_FINALIZER
from ...cluster.volumes.model import PersistentVolumeView
from ...engine import raft_membership
from ...k8s.storage.volume_commands import format_delete_pv_command
from ...records.state_annotations import (
    PHASE_HELD,
    PHASE_LEFT,
    PHASE_RELEASED,
    PHASE_SEEDED,
    ReplacementRecord,
)
from . import decide, seed
from .model import ReplaceOptions, ReplaceState
from .steps import build_initial_replacement_record


def check_preconditions(
    state: ReplaceState, options: ReplaceOptions, statefulset: Object | None
) -> list[Refused]:
    """Return every failed precondition for starting or resuming the replacement; empty if all pass.

    :param statefulset: the raw API object; None if it does not exist.
    """
    return [reason.to_error() for reason in _list_failed_preconditions(state, options, statefulset)]


def _list_failed_preconditions(
    state: ReplaceState, options: ReplaceOptions, statefulset: Object | None
) -> list[Reason]:
    if state.observation.sts is None or statefulset is None:
        return [
            Reason("set_missing", f"Cannot replace member {options.ordinal}: the StatefulSet does not exist.")
        ]
    target = decide.find_member_to_replace(state, options)
    if target is None:
        ordinals = ", ".join(str(member.ordinal) for member in state.observation.members) or "none"
        message = f"The cluster has no member with ordinal {options.ordinal} (existing ordinals: {ordinals})."
        return [Reason("ordinal_unknown", message)]

    template_names = [
        template["metadata"]["name"] for template in statefulset["spec"].get("volumeClaimTemplates", [])
    ]
    if len(template_names) != 1:
        message = (
            f"Cannot replace member {options.ordinal}: StatefulSet {target.sts.name} must have exactly one"
            f" volumeClaimTemplate, but it has {', '.join(template_names) or 'none'}."
        )
        return [Reason("no_claim_template", message)]

    record = names.read_unfinished_replacement(target.sts.annotations)
    if record and record.ordinal != options.ordinal:
        return [decide.build_unfinished_replacement_reason(record)]

    if record is None:
        blockers = list(decide.list_reasons_replacement_cannot_start(state, options, target.membership))
    else:
        raft_blockers = raft_membership.find_replacement_blockers(
            target.membership,
            state.observation,
            state.health,
            options.health_limits,
            keeps_vote=record.by_copy,
        )
        # The loop waits for transient problems, such as an election.
        blockers = [reason for reason in raft_blockers if not get_rule(reason.code).is_transient]
        if record.by_copy:
            blockers += seed.check_requested_clone_source(state, options)
    if isinstance(state.volume, Reason):
        blockers.append(state.volume)
    return sorted(blockers, key=lambda reason: reason.code != "nothing_to_replace")


def is_replacement_finished(state: ReplaceState, options: ReplaceOptions) -> bool:
    """Return whether an earlier run has already replaced the volume, and the member is serving."""
    target = decide.find_member_to_replace(state, options)
    return (
        target is not None
        and not options.discard_volume
        and decide.is_already_replaced(target.membership, target.record)
    )


def build_replacement_plan(state: ReplaceState, options: ReplaceOptions) -> list[Object]:
    """Return the remaining steps of the replacement, in order."""
    target = decide.find_member_to_replace(state, options)
    if target is None or is_replacement_finished(state, options):
        return []

    membership = target.membership
    member = membership.member
    record = names.read_unfinished_replacement(target.sts.annotations) or build_initial_replacement_record(
        member, state, options
    )
    pod_name = f"{target.sts.name}-{options.ordinal}"
    # While no raft group has a leader, assume that the member is still a voter.
    is_voter = bool(membership.voter_in_groups) or not membership.leader_statuses
    uses_seed = record.by_copy and is_voter

    steps: list[Object] = []
    if record.phase == PHASE_HELD:
        steps += _plan_old_pvc_deletion(member.pvc, state.volume)
        if member.pod:
            steps.append({"step": "stop", "object": pod_name})
        if uses_seed:
            risk = seed.explain_empty_volume_risk(membership, state.observation, state.health)
            steps.append(
                {
                    "step": "copy",
                    "object": pod_name,
                    "why": risk or "A healthy member's volume is copied because you requested a copy.",
                }
            )
        elif membership.voter_in_groups:
            steps.append({"step": "leave", "object": pod_name, "groups": sorted(membership.voter_in_groups)})
    if record.phase in (PHASE_HELD, PHASE_LEFT, PHASE_SEEDED):
        steps.append({"step": "release", "object": member.pvc.name if member.pvc else ""})

    if uses_seed:
        steps.append({"step": "start", "object": pod_name})
        return steps
    joined_groups = membership.voter_in_groups if record.phase == PHASE_RELEASED else frozenset()
    steps.append(
        {
            "step": "join",
            "object": pod_name,
            "groups": sorted(membership.leader_statuses.keys() - joined_groups),
        }
    )
    return steps


def _plan_old_pvc_deletion(pvc: Pvc | None, volume: PersistentVolumeView | Reason | None) -> list[Object]:
    if pvc is None:
        return []

    steps: list[Object] = []
    if isinstance(volume, PersistentVolumeView) and volume.reclaim_policy != "Retain":
        steps.append({"step": "keep", "object": pvc.volume})
    if not pvc.terminating:
        if REPLACING_FINALIZER not in pvc.finalizers:
            steps.append({"step": "hold", "object": pvc.name})
        steps.append({"step": "delete", "object": pvc.name})
    return steps


def list_retained_volumes(
    record: ReplacementRecord | None, earlier_volumes: Iterable[str] = ()
) -> list[Object]:
    """Return the retained PersistentVolumes, each with the command that deletes the volume and its data.

    :param earlier_volumes: the names of the volumes that earlier replacements retained.
    """
    volumes = record.volumes if record else ()
    return [
        {"volume": name, "remove": format_delete_pv_command(name)}
        for name in dict.fromkeys([*earlier_volumes, *volumes])
    ]
