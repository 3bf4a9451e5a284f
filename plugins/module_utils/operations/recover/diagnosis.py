# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determines which members have lost their volumes, and whether a recovery can start. Pure.

A *survivor* is a member that still has its volume. While the survivors are a majority, no acknowledged raft
write is lost, although messages in shards may be (see ``shard_loss``). The other members are blocked
from starting until the survivors have elected a leader.
"""

from __future__ import annotations

import typing as t
from collections.abc import Container, Iterator, Mapping
from dataclasses import replace

from ...base.aliases import Object
from ...cluster import members, names
from ...cluster.health import content
from ...cluster.model import Member, Pvc, Reason
from ...cluster.names import WHEN_SCALED_IN
from ...cluster.volumes import data_annotations, member_pvcs, pvc_findings
from ...cluster.volumes.model import parse_persistent_volume
from ...engine import steps
from ...engine.pods import empty_start
from ...engine.steps import StepState
from ...k8s.objects import get_annotations
from ..hibernate import decide as hibernate
from ..scale import peers

EMPTY_VOLUME_CODES = ("member_empty", "volume_empty")
DAMAGED_VOLUME_CODES = ("wrong_id", "storage_error", "raft_stopped", "content_missing", "membership_differs")
RESTORED_HINT = (
    "Run the ``wake`` playbook, which checks the volumes that another tool has restored. If the check"
    " rejects a volume, restore its PVC from the right snapshot. Alternatively, restore the backup that was"
    " taken before the hibernation."
)
REBIND_SECONDS = 60.0  # the downtime to assume for a member whose PVC is recreated


class VolumeLossAssessment(t.NamedTuple):
    """The state of the members' volumes: which are lost, and which are intact but not bound to their PVC."""

    ordinals: range
    lost_members: Mapping[int, str]  # ordinal -> text that explains why the volume counts as lost
    released_volumes: Mapping[int, Object]  # ordinal -> its own PersistentVolume, not bound to its PVC
    keeps_serving: bool = False  # the members get those volumes back one at a time, without an outage

    @property
    def surviving_ordinals(self) -> list[int]:
        """The ordinals of the members whose data still exists."""
        return [ordinal for ordinal in self.ordinals if ordinal not in self.lost_members]

    @property
    def has_surviving_majority(self) -> bool:
        """Whether enough members have survived to elect a leader."""
        return 2 * len(self.surviving_ordinals) > len(self.ordinals)


def find_member_ordinals(state: StepState, requested_replicas: int | None) -> range:
    """Return the ordinals of the cluster's members, regardless of how the StatefulSet is scaled now.

    :param requested_replicas: the member count that the user set; None to infer it from the cluster.
    """
    if hibernation_record := hibernate.read_hibernation_record(state):
        return hibernation_record.ordinals
    count = (
        requested_replicas
        or data_annotations.infer_member_count(state.sts.name, state.statefulset, state.pvcs)
        or len(peers.read_configured_peers(state))
    )
    return range(state.profile.first_ordinal, state.profile.first_ordinal + count)


def read_last_known_good_volumes(state: StepState) -> dict[str, str]:
    """Return the last known good PersistentVolume of each member, keyed by PVC name.

    A StatefulSet annotation records these volumes when the members pass a health check.
    """
    return {
        pvc_name: binding.volume
        for pvc_name, binding in (
            pvc_findings.parse_pvc_bindings_annotation(state.sts.annotations) or {}
        ).items()
    }


def assess_volume_loss(
    state: StepState, ordinals: range, declared_lost: Container[int]
) -> VolumeLossAssessment:
    """Determine which members have lost their volumes, and which can get their last known good volume back.

    A member whose PVC is gone or was deleted always gets that volume back, and so does a member that has
    never started on its recreated PVC. If the member has used another volume, it gets the old volume back
    only if that is needed for a majority. Otherwise the member is given a new volume, which receives more
    recent data from the other members.

    :param declared_lost: the ordinals of the members whose volumes the user declared lost. A member is not
        treated as lost for this reason if it responds and shows no sign of damaged data.
    """
    lost, released, fallback_volumes = {}, {}, {}
    for ordinal in ordinals:
        member, pvc, recorded_volume = (
            members.find_member(state.observation, ordinal),
            state.find_pvc(ordinal),
            find_last_known_good_volume(state, ordinal),
        )
        if ordinal in declared_lost and not (member and _is_responding_with_intact_data(state, member)):
            lost[ordinal] = "the member's volume is declared lost in pc_lost"
        elif recorded_volume and (
            pvc is None
            or _was_deleted_by_mistake(pvc, recorded_volume)
            or _will_bind_to_reserved_volume(pvc, recorded_volume)
            or has_unused_new_volume(state, ordinal)
            or (_does_pvc_point_to_volume(pvc, recorded_volume) and read_pvc_phase(pvc) == "Pending")
        ):
            released[ordinal] = recorded_volume
        elif cause := (
            member and _detect_volume_loss_from_raft_status(state, member, len(ordinals))
        ) or detect_volume_loss_from_pvc(state, ordinal):
            lost[ordinal] = cause
            if recorded_volume and pvc and not _does_pvc_point_to_volume(pvc, recorded_volume):
                fallback_volumes[ordinal] = recorded_volume

    damage = VolumeLossAssessment(
        ordinals, lost, released, not lost and _can_restart_in_turn(state, released)
    )
    if damage.has_surviving_majority or can_survivors_accept_writes(state, damage):
        return damage
    return VolumeLossAssessment(
        ordinals,
        {ordinal: cause for ordinal, cause in lost.items() if ordinal not in fallback_volumes},
        released | fallback_volumes,
    )


def has_unused_new_volume(state: StepState, ordinal: int) -> bool:
    """Return whether the member's PVC was recreated, and the volume guard has kept the new volume empty."""
    volume, recorded = state.find_bound_volume(ordinal), find_last_known_good_volume(state, ordinal)
    if volume is None or recorded is None or volume is recorded:
        return False
    # The recovery sets this annotation before it deletes the pod, which is the only other evidence.
    return names.LEFT_RAFT_ANNOTATION in get_annotations(volume) or empty_start.is_blocked(
        members.find_member(state.observation, ordinal)
    )


def _was_deleted_by_mistake(pvc: Object, volume: Object) -> bool:
    return (
        names.is_terminating(pvc)
        and pvc["spec"].get("volumeName") == volume["metadata"]["name"]
        and names.REPLACING_FINALIZER not in pvc["metadata"].get("finalizers", ())
    )


def _will_bind_to_reserved_volume(pvc: Object, volume: Object) -> bool:
    """Return whether the StatefulSet controller has just created the PVC for which the volume is reserved."""
    is_unbound = not pvc["spec"].get("volumeName") and not names.is_terminating(pvc)
    return is_unbound and parse_persistent_volume(volume).pvc_uid in ("", pvc["metadata"]["uid"])


def _can_restart_in_turn(state: StepState, volumes: Mapping[int, Object]) -> bool:
    """Return whether the cluster serves, and each of these members could catch up after a restart."""
    behavior = state.observation.snapshot_behavior
    return (
        state.can_accept_writes
        and len(state.observation.members) > 1
        and all(member_pvcs.is_large_enough(volume, state.statefulset) for volume in volumes.values())
        and not any(
            content.check_write_rate(state.stability.write_rate, behavior, ordinal, REBIND_SECONDS)
            for ordinal in volumes
        )
    )


def _is_responding_with_intact_data(state: StepState, member: Member) -> bool:
    return bool(member.raft) and not any(
        reason.member == member.ordinal and reason.code in DAMAGED_VOLUME_CODES
        for reason in state.health.reasons
    )


def find_last_known_good_volume(state: StepState, ordinal: int) -> Object | None:
    """Return the PersistentVolume that the member used when it last passed a health check.

    Return None if that volume is gone or no longer belongs to the member.
    """
    pvc_name = state.sts.pvc_name(ordinal)
    raw_volume = state.objects.get((steps.PV_KIND, read_last_known_good_volumes(state).get(pvc_name, "")))
    replacement = names.read_unfinished_replacement(state.sts.annotations)
    if raw_volume is None or (replacement and replacement.ordinal == ordinal):
        return None

    volume = parse_persistent_volume(raw_volume)
    belongs_to_member = (volume.pvc_namespace, volume.pvc) == (state.namespace, pvc_name)
    is_safe_from_deletion = (
        volume.reclaim_policy == "Retain" or state.find_bound_volume(ordinal) is raw_volume
    ) and not volume.terminating
    has_left_raft = names.LEFT_RAFT_ANNOTATION in (raw_volume["metadata"].get("annotations") or {})
    return raw_volume if belongs_to_member and is_safe_from_deletion and not has_left_raft else None


def _does_pvc_point_to_volume(pvc: Object, volume: Object) -> bool:
    return pvc["spec"].get("volumeName") == volume["metadata"]["name"] and not names.is_terminating(pvc)


def read_pvc_phase(pvc: Object) -> str:
    return str(pvc.get("status", {}).get("phase", "Pending"))


def detect_volume_loss_from_pvc(state: StepState, ordinal: int) -> str:
    """Check the member's PVC for signs that the member has lost its volume.

    Return a clause that describes the sign, or an empty string if there is no such sign.
    """
    pvc = state.find_pvc(ordinal)
    replacement = names.read_unfinished_replacement(state.sts.annotations)
    if replacement and replacement.ordinal == ordinal:
        return "the member's volume is already being replaced"
    if pvc is None:
        return "the member has no PVC"
    if read_pvc_phase(pvc) != "Bound":
        return f"the member's PVC is {read_pvc_phase(pvc)}"
    if names.is_terminating(pvc) and not members.is_pod_running_at_ordinal(state.observation, ordinal):
        return "the member's PVC is being deleted"

    bound_volume = pvc["spec"]["volumeName"]
    recorded_volume = read_last_known_good_volumes(state).get(pvc["metadata"]["name"], bound_volume)
    return (
        ""
        if recorded_volume == bound_volume
        else f"the member uses PersistentVolume {bound_volume}, but its last known good volume is"
        f" {recorded_volume}"
    )


def _detect_volume_loss_from_raft_status(state: StepState, member: Member, member_count: int) -> str:
    """Check the member's raft status for signs that the member has lost its volume.

    Return a clause that describes the sign, or an empty string if there is no such sign. In a split brain,
    the side that lists all members as voters counts as the original cluster.
    """
    reasons = state.health.reasons
    if empty_start.is_blocked(member) or any(
        reason.code == "member_empty" and reason.member == member.ordinal for reason in reasons
    ):
        return "the member's volume is empty"

    def lists_every_member_as_voter(candidate: Member) -> bool:
        return all(
            len(config) == member_count for view in (candidate.raft or {}).values() for config in view.voters
        )

    is_split_brain = any(reason.code == "split_brain" for reason in reasons)
    if (
        is_split_brain
        and not lists_every_member_as_voter(member)
        and any(other.raft and lists_every_member_as_voter(other) for other in state.observation.members)
    ):
        return (
            "the member started a separate raft cluster (split brain); the writes to that cluster remain only"
            " on the member's old volume"
        )
    return ""


def can_survivors_accept_writes(state: StepState, damage: VolumeLossAssessment) -> bool:
    """Return whether every raft group accepts writes and has every surviving member as a voter."""
    groups = state.health.groups
    survivor_ids = {state.profile.member_id(ordinal) for ordinal in damage.surviving_ordinals}
    return bool(groups and survivor_ids) and all(
        group.writes_possible and survivor_ids <= set(group.voters) for group in groups
    )


def has_rollout_without_health_checks(state: StepState) -> bool:
    """Return whether a rollout that bypasses this collection's health checks is in progress.

    Also return True if a rollback of the pod template is unfinished.
    """
    sts = state.sts
    if sts.annotations.get(names.STAGED_ANNOTATION) == sts.template_hash:
        return (
            names.ROLLBACK_ANNOTATION in sts.annotations
            and sts.annotations.get(names.STATE_ANNOTATION) != "done"
        )
    return (
        sts.generation_observed
        and bool(members.list_outdated_members(state.observation, sts))
        and sts.partition < sts.replicas
    )


def check_preconditions(state: StepState, damage: VolumeLossAssessment) -> Iterator[Reason]:
    """Yield the reasons why the recovery cannot start.

    A hibernated cluster is rejected only if all its volumes are in place, or were restored by another tool.
    The user only has to wake it.
    """
    affected = {*damage.lost_members, *damage.released_volumes}
    for reason in members.check_unfinished_operations(state.sts.annotations):
        if reason.code != "asleep" or affected <= set(hibernate.list_members_on_restored_volumes(state)):
            yield replace(reason, hint=RESTORED_HINT) if affected and reason.code == "asleep" else reason
    for ordinal in sorted(affected):
        pvc = state.find_pvc(ordinal)
        if pvc and read_pvc_phase(pvc) == "Pending" and data_annotations.was_created_with_data(pvc):
            message = (
                f"PVC {pvc['metadata']['name']} is not lost: it is Pending and waits for the data that"
                " another tool, such as Velero, restores."
            )
            hint = (
                "The PVC is bound when the member's pod starts, so fix anything that keeps the pod from"
                " starting. If the PVC can never be bound, delete the PVC."
            )
            yield Reason("claim_pending", message, ordinal, hint=hint)
    yield from state.observation.read_errors
    yield from (
        reason for reason in state.health.reasons if reason.code in ("claim_shared", "no_claim_template")
    )
    if WHEN_SCALED_IN in state.sts.pvc_deletion_triggers and (
        needs_all_members_stopped(state, damage) or not damage.has_surviving_majority
    ):
        yield from pvc_findings.check_retention_policy([WHEN_SCALED_IN])

    member_count, peer_count = len(damage.ordinals), len(peers.read_configured_peers(state))
    if not damage.surviving_ordinals and state.can_accept_writes:
        message = (
            "Cannot recover the cluster: it is still serving, but no member has a usable PVC. If a member's"
            " pod stops, that member will not be able to restart with its data."
        )
        hint = (
            "Keep the pods running, because they may have the only copy of the data. Run the ``status``"
            " playbook, which reports what is wrong with each PVC."
        )
        yield Reason("quorum_lives", message, hint=hint)
    elif not damage.surviving_ordinals:
        yield Reason("no_survivor", "Cannot recover the cluster: every member has lost its volume.")
    if state.sts.replicas > member_count or peer_count not in (0, member_count):
        message = (
            f"Cannot recover the cluster with a member count of {member_count}: StatefulSet {state.sts.name}"
            f" has replicas={state.sts.replicas}, and the server configuration lists {peer_count} members."
        )
        yield Reason("replicas_changed", message)

    # A server on an unreachable node may still be running and voting.
    yield from (
        reason
        for reason in state.health.reasons
        if reason.code == "node_not_ready" and reason.member in affected
    )
    yield from (
        _check_preconditions_if_majority_survived(state, damage)
        if damage.has_surviving_majority
        else _check_preconditions_if_majority_lost(state, damage)
    )


def _check_preconditions_if_majority_survived(
    state: StepState, damage: VolumeLossAssessment
) -> Iterator[Reason]:
    responding_survivors = [
        member
        for member in state.observation.members
        if member.raft and member.ordinal in damage.surviving_ordinals
    ]
    if can_survivors_accept_writes(state, damage) and 2 * len(responding_survivors) <= len(damage.ordinals):
        yield Reason(
            "would_break_quorum",
            f"Cannot stop members {list(damage.lost_members)} to replace their volumes. The cluster accepts"
            " writes now, but would lose quorum without those members, because too few of the other members"
            " respond.",
        )

    for ordinal in damage.surviving_ordinals:
        pvc, pvc_name = state.find_pvc(ordinal), state.sts.pvc_name(ordinal)
        if (
            pvc
            and not state.find_pod(ordinal)
            and pvc_name not in read_last_known_good_volumes(state)
            and not data_annotations.read_data_annotation(pvc)
        ):
            message = (
                f"Cannot start member {ordinal}: no annotation on the StatefulSet or on PVC {pvc_name}"
                " confirms that the PVC contains this member's data."
            )
            yield Reason("claim_unknown", message, ordinal)


def _check_preconditions_if_majority_lost(state: StepState, damage: VolumeLossAssessment) -> Iterator[Reason]:
    if can_survivors_accept_writes(state, damage):
        message = (
            "Cannot restore the cluster from a surviving volume, because the cluster has not lost its quorum."
            f" Every raft group still accepts writes, although members {list(damage.lost_members)} have lost"
            " their volumes."
        )
        yield Reason("quorum_lives", message, hint_values={"ordinal": min(damage.lost_members, default=None)})
    if not peers.read_configured_peers(state):
        yield Reason(
            "peers_unknown", f"Cannot recover the cluster: ConfigMap {state.sts.config_map} lists no members."
        )
    if state.sts.current_revision != state.sts.update_revision:
        yield Reason(
            "revisions_differ",
            f"Cannot recover the cluster while a rolling update of StatefulSet {state.sts.name} is in"
            " progress: it is unknown which revision the members would start with.",
        )


def needs_all_members_stopped(state: StepState, damage: VolumeLossAssessment) -> bool:
    """Return whether the StatefulSet must be scaled to zero before the recovery can continue.

    That is necessary in three cases:

    - A PVC must be deleted so that the member's own volume can be bound again, and the members cannot
      restart in turn.
    - A lost member's PVC will vanish with its pod. The controller would then start the member empty.
    - A restore will follow, and a restore requires the StatefulSet to run either all members or none.
    """
    has_conflicting_pvc = not damage.keeps_serving and any(
        is_pvc_in_the_way(state, ordinal) for ordinal in damage.released_volumes
    )
    has_conflicting_pvc |= damage.has_surviving_majority and any(
        names.is_terminating(pvc)
        and not names.has_guard_or_replacement_finalizer(pvc["metadata"].get("finalizers", ()))
        for ordinal in list_members_to_block(state, damage)
        if (pvc := state.find_pvc(ordinal))
    )
    is_partly_scaled = 0 < state.sts.replicas < len(damage.ordinals)
    has_wrong_ordinals = is_partly_scaled or state.sts.first_ordinal != damage.ordinals.start
    return (has_conflicting_pvc and state.sts.replicas > 0) or (
        has_wrong_ordinals and not damage.has_surviving_majority
    )


def is_pvc_in_the_way(state: StepState, ordinal: int) -> bool:
    """Return whether the member has a PVC that must go before the last known good volume can be bound."""
    pvc, volume = state.find_pvc(ordinal), find_last_known_good_volume(state, ordinal)
    return bool(
        pvc
        and volume
        and not _does_pvc_point_to_volume(pvc, volume)
        and not _will_bind_to_reserved_volume(pvc, volume)
    )


def list_members_to_block(state: StepState, damage: VolumeLossAssessment) -> list[int]:
    """Return the lost members, except one that an unfinished replacement already controls."""
    replacement = names.read_unfinished_replacement(state.sts.annotations)
    return [each for each in damage.lost_members if not (replacement and replacement.ordinal == each)]


def list_recreated_pvcs(state: StepState, damage: VolumeLossAssessment) -> list[Pvc]:
    """Return the survivors' PVCs that have their own volume again, but are not recorded yet."""
    return [
        member.pvc
        for member in state.observation.members
        if member.pvc
        and member.ordinal in damage.surviving_ordinals
        and any(pvc_findings.check_pvc_not_recreated(member.pvc, state.sts.annotations))
    ]


def format_plan_lines(state: StepState, damage: VolumeLossAssessment) -> list[str]:
    """Return plan lines for the first phase of the recovery, which rebinds volumes and starts members.

    Volumes are replaced or copied only after this phase. The list is empty if the phase has nothing to do.
    """
    lines = [
        f"{state.get_pod_name(ordinal)}  gets its PersistentVolume {volume['metadata']['name']} back"
        for ordinal, volume in damage.released_volumes.items()
    ]
    if needs_all_members_stopped(state, damage):
        is_switched = any(
            (pvc := state.find_pvc(ordinal)) and pvc["spec"].get("volumeName") != volume["metadata"]["name"]
            for ordinal, volume in damage.released_volumes.items()
        )
        dropped = "; data that was written to any other volume will be dropped" if is_switched else ""
        lines.insert(
            0,
            "all members will be stopped, and start again on their last known good volumes" + dropped,
        )
    if damage.keeps_serving and lines:
        lines.append("these members restart one at a time, while the others keep serving")
    if not damage.has_surviving_majority:
        minority_line = (
            "too few members still have their volumes to elect a leader, so the cluster will be restored from"
            f" a copy of the volume of one of the members {damage.surviving_ordinals}"
        )
        return [*lines, f"{minority_line}; that copy may be missing the latest writes"] if lines else []

    if hibernate.restore_client_access(state):
        lines.append("client access is restored")
    for ordinal, cause in damage.lost_members.items():
        lines.append(f"{state.get_pod_name(ordinal)}  gets a new volume: {cause}")
    lines += [
        f"{state.get_pod_name(ordinal)}  starts with its existing volume"
        for ordinal in damage.surviving_ordinals
        if state.find_pod(ordinal) is None
    ]
    lines += [
        f"the recreated PVC {pvc.name} is recorded on the StatefulSet as its member's known good PVC once"
        " the members are healthy"
        for pvc in list_recreated_pvcs(state, damage)
    ]
    volume_count_text = f"{len(damage.surviving_ordinals)} of {len(damage.ordinals)} volumes remain"
    return (
        [
            (
                f"{volume_count_text}, which is a majority, so no raft write that the surviving members"
                " acknowledged is lost"
            ),
            *lines,
        ]
        if lines
        else []
    )
