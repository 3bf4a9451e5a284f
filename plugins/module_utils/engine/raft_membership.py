# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member's role in its raft groups, and the safety checks for removing or replacing it. Pure.

A member may be removed, or may start with an empty volume, only while both of these are true:

- One running member leads every raft group.
- A majority of the voters is running and caught up without the affected member.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ..base.errors import end_sentence
from ..base.reasons import get_rule
from ..cluster import names
from ..cluster.health.content import (
    find_members_with_unverified_records,
    find_record_differences,
    has_all_records,
)
from ..cluster.health.evaluation import remove_health_problems
from ..cluster.health.raft import (
    HealthLimits,
    compute_lag,
    get_leader_status_by_group,
    has_empty_log,
    is_caught_up,
    is_following_leader,
)
from ..cluster.model import Health, Member, Observation, Reason
from ..cluster.volumes.pvc_holders import explain_holders
from ..records import state_annotations
from ..server.metrics import RaftGroupView, has_quorum

MIN_VOTERS_FOR_REMOVAL = 3  # a raft group needs this many voters before one can be removed
# The results of ``classify_stalled_join``.
JOIN_STALLED, JOIN_OUTSIDE_CLUSTER = "stalled", "outside"
# The member is empty, and its server version waits for new members to be added explicitly.
JOIN_AWAITING_ADMISSION = "waiting"


@dataclass(frozen=True)
class RaftMembership:
    """Which raft groups list a member, and in which of them it is a voter, as the leaders report it."""

    member: Member
    leader_statuses: Mapping[str, RaftGroupView]  # raft group -> its leader's raft status
    voter_in_groups: frozenset[str]  # raft groups in which the member is a voter
    known_to_groups: frozenset[str]  # raft groups that list the member, as a voter or not
    # The member answers, votes and follows the leader in every group, and is not known to be missing records.
    is_serving: bool

    def is_known_to_have_no_vote(self, health: Health) -> bool:
        """Return whether every raft group has a leader, and no leader lists the member as a voter."""
        return 0 < len(health.groups) == len(self.leader_statuses) and not self.voter_in_groups


def build_raft_membership(member: Member, observation: Observation, health: Health) -> RaftMembership:
    """Return which raft groups list the member, and in which of them it is a voter.

    The information comes from the raft status of each group's leader.
    """
    leaders = get_leader_status_by_group(observation, health)
    voter_groups = set()
    known_groups = set()
    for group_name, leader_status in leaders.items():
        if any(member.id in voters for voters in leader_status.voters):
            voter_groups.add(group_name)
        if group_name in voter_groups or member.id in leader_status.nodes:
            known_groups.add(group_name)

    has_complete_data = has_all_records(
        member, observation
    ) is not False and not is_waiting_for_raft_snapshot(member, health)
    is_serving = has_complete_data and _is_active_voter_in_all_groups(member, leaders, voter_groups, health)
    return RaftMembership(member, leaders, frozenset(voter_groups), frozenset(known_groups), is_serving)


def _is_active_voter_in_all_groups(
    member: Member, leader_statuses: Mapping[str, RaftGroupView], voter_groups: set[str], health: Health
) -> bool:
    if member.pod is None or member.pod.terminating or not member.raft or not health.groups:
        return False
    for group in health.groups:
        view = member.raft.get(group.name)
        if view is None or group.name not in voter_groups:
            return False
        if not is_following_leader(member.id, view, group.leader, leader_statuses[group.name]):
            return False
        if has_empty_log(view):  # the member is still a voter but has lost its data
            return False
    return True


def is_waiting_for_raft_snapshot(member: Member, health: Health) -> bool:
    """Return whether the member is waiting for a raft snapshot transfer that may never finish."""
    return any(
        reason.code == "snapshot_unfinished" and reason.member == member.ordinal for reason in health.reasons
    )


def find_missing_data_on_other_members(ordinal: int, observation: Observation) -> list[Reason]:
    """Return the health problems that report missing data on members other than ``ordinal``.

    The replacement of member ``ordinal`` must not wait for these problems to clear. They are fixed only by
    replacing the other members, and only one replacement can run at a time.
    """
    incomplete_ordinals = {
        member.ordinal
        for member in observation.members
        if member.ordinal != ordinal and has_all_records(member, observation) is False
    }
    return [
        reason
        for reason in (
            *find_record_differences(observation),
            *find_members_with_unverified_records(observation),
        )
        if reason.member in incomplete_ordinals
    ]


def find_problems_caused_by_offline_members(observation: Observation, health: Health) -> list[Reason]:
    """Return the health problems that are caused by members that are offline on purpose.

    A member is offline on purpose if the ``fence`` playbook or its agent stopped it, or if it has a
    terminating PVC and no pod. This happens, for example, when two of five members are lost. These problems
    cannot be fixed until the current member replacement has ended.
    """
    offline_ordinals = {
        member.ordinal
        for member in observation.members
        if member.pod is None and member.pvc and member.pvc.terminating
    }
    offline_ordinals |= {
        member.ordinal
        for member in observation.members
        if member.is_kept_stopped or is_stopped_by_fence_playbook(member, observation)
    }
    return [
        reason
        for reason in health.reasons
        if offline_ordinals and (reason.member in offline_ordinals or get_rule(reason.code).is_side_effect)
    ]


def find_common_leader_id(health: Health) -> int | None:
    """Return the raft ID of the member that leads every raft group, or None if no member does."""
    leader_ids = {group.leader for group in health.groups}
    return leader_ids.pop() if len(leader_ids) == 1 else None


def find_replacement_blockers(
    membership: RaftMembership,
    observation: Observation,
    health: Health,
    limits: HealthLimits,
    keeps_vote: bool = False,
) -> tuple[Reason, ...]:
    """Return every reason why the member cannot be replaced now; empty if it is safe to proceed.

    :param keeps_vote: the member stays a voter and neither leaves nor joins, so it does not matter which
        members lead the raft groups.
    """
    blockers = []
    for reason in health.reasons:
        is_pvc_shared = reason.code == "claim_shared" and reason.member == membership.member.ordinal
        if is_pvc_shared or reason.code in ("split_brain", "asleep"):
            blockers.append(reason)

    if not observation.pvcs_readable:
        blockers += observation.read_errors
    if not health.groups:
        blockers += health.reasons[:1]

    blockers += [
        *_check_pods_that_hold_pvc(membership.member, observation),
        *_check_voter_configuration(membership, health),
    ]
    if keeps_vote:
        return (*blockers, *_check_quorum_without_member(membership, observation, limits))
    return (
        *blockers,
        *_check_member_can_stop(membership, health),
        *find_membership_change_blockers(membership, health),
    )


def is_stopped_by_fence_playbook(member: Member, observation: Observation) -> bool:
    """Return whether the ``fence`` playbook is blocking this member from starting."""
    record = state_annotations.read_record_from_annotation(
        state_annotations.StoppedMemberRecord, observation.annotations, names.FENCED_ANNOTATION
    )
    return record is not None and record.ordinal == member.ordinal


def _check_pods_that_hold_pvc(member: Member, observation: Observation) -> Iterator[Reason]:
    """Yield a reason for each other pod that mounts the member's PVC read-only, or has finished.

    Such a pod cannot damage the data, but it prevents Kubernetes from deleting the PVC.
    """
    fence_pod_name = names.get_fencing_pod_name(observation.sts.name) if observation.sts else ""
    for mount in member.pvc.mounts if member.pvc else ():
        if mount.read_only and mount.ordinal != member.ordinal and mount.pod != fence_pod_name:
            message = (
                f"Cannot delete the PVC of member {member.ordinal} while pod {mount.pod} mounts it read-only."
            )
            yield Reason("claim_shared", message, member.ordinal)
    if member.pvc and (finished := set(member.pvc.holders) - {mount.pod for mount in member.pvc.mounts}):
        yield explain_holders(member.pvc.name, sorted(finished), member.ordinal)


def _check_voter_configuration(membership: RaftMembership, health: Health) -> Iterator[Reason]:
    """Yield a reason for each raft group with no leader, too few voters, or a pending voter change."""
    ordinal = membership.member.ordinal
    for group in health.groups:
        if group.leader is None:
            yield from (reason for reason in group.reasons if reason.code == "no_leader")
            continue
        leader_status = membership.leader_statuses[group.name]
        voters = frozenset().union(*leader_status.voters)

        if group.name in membership.voter_in_groups and len(voters) < MIN_VOTERS_FOR_REMOVAL:
            message = (
                f"Cannot remove member {ordinal} from raft group {group.name}: the group has too few voters"
                f" ({len(voters)}, with the raft IDs {sorted(voters)}). At least {MIN_VOTERS_FOR_REMOVAL} are"
                " needed, because a smaller group could not tolerate another failure."
            )
            yield Reason("too_few_voters", message, ordinal, group.name)

        if (
            leader_status.membership_log_index is None
            or leader_status.applied is None
            or leader_status.applied < leader_status.membership_log_index
        ):
            message = f"Raft group {group.name} has not finished applying a change to its voters."
            yield Reason("membership_changing", message, group=group.name)


def _check_quorum_without_member(
    membership: RaftMembership, observation: Observation, limits: HealthLimits
) -> Iterator[Reason]:
    """Yield a reason for each raft group that has no caught-up majority without the member.

    A member that is missing records still counts towards the majority.
    """
    member = membership.member
    other_members = [other for other in observation.members if other.ordinal != member.ordinal and other.raft]

    for group_name, leader_status in membership.leader_statuses.items():
        caught_up_ids = set()
        for other in other_members:
            view = (other.raft or {}).get(group_name)
            if is_caught_up(other.id, view, leader_status.id, leader_status, limits):
                caught_up_ids.add(other.id)

        if not has_quorum(leader_status.voters, caught_up_ids):
            message = (
                f"Cannot stop member {member.ordinal}: raft group {group_name} would lose quorum. The"
                f" only other members that are caught up have the raft IDs {sorted(caught_up_ids)}."
            )
            yield Reason("would_break_quorum", message, member.ordinal, group_name)


def _check_member_can_stop(membership: RaftMembership, health: Health) -> Iterator[Reason]:
    """Yield a reason if the other members would lose quorum without this member.

    The reason code ``nowhere_to_go``, which means that no node could run the member again, is ignored. The
    usual cause of that problem is the member's volume, and a replacement gives the member a new volume.
    """
    ordinal = membership.member.ordinal
    if any(group.leader is None for group in health.groups):
        return
    for safety in health.restart_safety:
        if safety.ordinal == ordinal and not safety.is_safe and safety.code != "nowhere_to_go":
            message = end_sentence(f"Cannot stop member {ordinal} without risking quorum: {safety.reason}")
            yield Reason("would_break_quorum", message, ordinal)


def find_membership_change_blockers(membership: RaftMembership, health: Health) -> Iterator[Reason]:
    """Yield a reason if no member can join or leave, because the raft groups have different leaders.

    Also yield a reason if the groups will probably elect different leaders once this member stops.

    A join or leave request goes to one server, which applies it to one raft group after another. If that
    server does not lead every group, the request stops half done.
    """
    member = membership.member
    leader_by_group = {group.name: group.leader for group in health.groups if group.leader is not None}
    led_groups = sorted(group_name for group_name, leader in leader_by_group.items() if leader == member.id)

    if led_groups and len(leader_by_group) > 1:
        message = (
            f"Member {member.ordinal} is the raft leader of {', '.join(led_groups)}. If this member stops,"
            " the raft groups will probably elect different leaders. No member could then leave or join,"
            " because the server changes the membership only while one member leads all groups."
        )
        yield Reason("member_leads", message, member.ordinal)
    elif len(set(leader_by_group.values())) > 1:
        leader_list = "; ".join(
            f"{group_name} is led by raft ID {leader}"
            for group_name, leader in sorted(leader_by_group.items())
        )
        message = (
            f"Cannot add or remove a member while the raft groups have different leaders: {leader_list}."
        )
        yield Reason("join_blocked", message)


def classify_stalled_join(
    membership: RaftMembership, limits: HealthLimits, needs_admission: bool = False
) -> str:
    """Return a constant that says why a new member is stuck joining the cluster; empty if it is not stuck.

    A member that is still receiving data is not stuck. The constants are:

    - ``JOIN_STALLED``: some raft group has added the member, but not every group has made it a voter.
    - ``JOIN_OUTSIDE_CLUSTER``: the member has data, but no raft group knows it.
    - ``JOIN_AWAITING_ADMISSION``: the member is empty and no raft group knows it. Any voters that it reports
      come only from its own configuration.

    :param needs_admission: whether new members of this server version wait to be added to the raft groups.
    """
    member = membership.member
    leader_statuses = membership.leader_statuses
    if member.pod is None or not member.pod.container_running or member.raft is None or not leader_statuses:
        return ""

    for group_name in membership.known_to_groups - membership.voter_in_groups:
        lag = compute_lag(member.raft.get(group_name), leader_statuses[group_name])
        if lag is None or lag > limits.max_lag:
            return ""

    if membership.known_to_groups:
        return JOIN_STALLED if membership.voter_in_groups != leader_statuses.keys() else ""
    if needs_admission and all(map(has_empty_log, member.raft.values())):
        return JOIN_AWAITING_ADMISSION
    return JOIN_OUTSIDE_CLUSTER if any(view.voters or view.applied for view in member.raft.values()) else ""


def find_raft_address(membership: RaftMembership, observation: Observation) -> str:
    """Return the member's raft address, or an empty string if it cannot be determined.

    Use the address that a leader has for the member. Otherwise derive it from another member's address,
    because pod names differ only in the ordinal. The address that the member itself reports is not used,
    because the member is new and its identity is not verified yet.
    """
    member = membership.member
    address_maps = [
        leader_status.nodes for _group, leader_status in sorted(membership.leader_statuses.items())
    ]
    for addresses in address_maps:
        if member.id in addresses:
            return addresses[member.id]

    statefulset_name = observation.sts.name if observation.sts else ""
    for addresses in address_maps:
        for other in observation.members:
            pod_name = f"{statefulset_name}-{other.ordinal}"
            address = addresses.get(other.id, "")
            if address.startswith((f"{pod_name}.", f"{pod_name}:")):
                return f"{statefulset_name}-{member.ordinal}{address.removeprefix(pod_name)}"
    return ""


def ignore_unfinished_operation_problems(health: Health) -> Health:
    """Return a copy of ``health`` without the problems that a member replacement must not wait for.

    These problems are an unfinished replacement, an unfinished scaling operation, and a member that the
    ``fence`` playbook stopped. The replacement itself causes the first problem. The other two may clear only
    after the replacement has ended.
    """
    return remove_health_problems(health, ("replacement_unfinished", "scale_unfinished", "member_fenced"))
