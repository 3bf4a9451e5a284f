# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions, plan and next action for moving the leadership of all raft groups to one member. Pure.

The server has no API to transfer leadership, and a leader that restarts quickly stays the leader. Each round
therefore stops one leader, and a blocker pod keeps it from starting until the other members have held an
election. The winner cannot be chosen, so several rounds may be needed.
"""

from __future__ import annotations

import math
import typing as t
from collections.abc import Iterator
from dataclasses import dataclass

from ...base.aliases import Object
from ...cluster import members, names, views
from ...cluster.health import content
from ...cluster.members import find_restart_obstacle
from ...cluster.model import Member, Pod, Reason
from ...engine import steps
from ...engine.model import Hold
from ...engine.restarts.downtime_estimates import RestartCosts
from ...engine.steps import Action, Create, Delete, Done, StepState
from ...records import state_annotations
from ...records.state_annotations import StoppedMemberRecord
from ...render import pod_specs

BLOCKED_LEADER_ANNOTATION = f"{names.KEY_PREFIX}held"  # on the blocker pod; records which leader it blocks
# Election results are random. Three rounds are the average, and fewer than 1 run in 1,000 needs this many.
MAX_ELECTION_ROUNDS = 24
# A process picks its election timeouts once, at its start, and never wins with long ones. So every third
# round restarts the member that leads the most groups.
MAIN_LEADER_RESTART_INTERVAL = 3


class GatherLeadersOptions(t.NamedTuple):
    """The settings for moving all raft leaders to one member.

    They say which members must not become the leader, and how long an election takes.
    """

    costs: RestartCosts
    non_leader_ordinals: frozenset[int] = frozenset()  # members that must not end up as the leader
    unhealthy_ordinals: frozenset[int] = frozenset()  # members that were already unhealthy; not waited for
    allow_write_outage: bool = False  # the user has confirmed that all writes may stop
    completed_rounds: int = 0  # election rounds that earlier operations of this run have completed


@dataclass(frozen=True)
class RequestVolumeClone(Done):
    """A final action that asks the caller to replace a leader's volume with a clone of a healthy volume.

    It is used when the leader cannot simply be stopped, because the member would then miss more entries than
    the raft log keeps.
    """

    ordinal: int


def format_leader_blocking_pod_name(statefulset_name: str) -> str:
    """Return the name of the pod that blocks a stopped leader from starting."""
    return f"{statefulset_name}-gather-hold"


def _find_pod_blocking_leader(state: StepState) -> tuple[Object, StoppedMemberRecord] | None:
    """Return the pod that blocks a stopped leader from starting, and that pod's data about the leader.

    Return None if no leader is blocked.
    """
    pod = state.objects.get(("Pod", format_leader_blocking_pod_name(state.sts.name)))
    record = (
        state_annotations.read_record_from_annotation(
            StoppedMemberRecord, pod["metadata"].get("annotations") or {}, BLOCKED_LEADER_ANNOTATION
        )
        if pod
        else None
    )
    return (pod, record) if pod and record else None


def _find_ordinal_of_unfinished_round(state: StepState) -> int | None:
    """Return the ordinal of the leader that an election round has stopped, until its pod is scheduled again.

    After the blocker pod is deleted, some schedulers leave that pod Pending for minutes.
    """
    if blocker := _find_pod_blocking_leader(state):
        return blocker[1].ordinal
    pods = [pod for (kind, _name), pod in state.objects.items() if kind == "Pod"]
    unscheduled = pod_specs.list_pods_left_unscheduled(pods, state.sts.name)
    ordinals = (member.ordinal for member in state.observation.members)
    return next((ordinal for ordinal in ordinals if state.get_pod_name(ordinal) in unscheduled), None)


def find_unhealthy_ordinals(state: StepState) -> frozenset[int]:
    """Return the ordinals of the unhealthy members.

    Problems that exist only because this operation has stopped a leader are ignored.
    """
    stopped = _find_ordinal_of_unfinished_round(state)
    if stopped is None:
        return frozenset(reason.member for reason in state.health.reasons if reason.member is not None)
    # A member that still answers may look unhealthy only because its leader is stopped.
    return frozenset(member.ordinal for member in state.observation.members if not member.raft) - {stopped}


def list_raft_groups_led_by_member(state: StepState, member: Member) -> list[str]:
    """Return the names of the raft groups that a member leads."""
    return [group.name for group in state.health.groups if group.leader == member.id]


def _get_election_round_number(state: StepState, options: GatherLeadersOptions) -> int:
    return options.completed_rounds + sum(isinstance(write, Create) for write in state.completed_writes) + 1


def choose_leader_to_stop(state: StepState, options: GatherLeadersOptions) -> Member | None:
    """Return the raft leader to stop in order to force the next election.

    Return None if the goal is reached: one member leads every raft group, and that member is not excluded
    from leading.
    """
    leaders = [
        member for member in state.observation.members if list_raft_groups_led_by_member(state, member)
    ]
    leaders.sort(key=lambda member: (len(list_raft_groups_led_by_member(state, member)), -member.ordinal))
    if disallowed_leaders := [member for member in leaders if member.ordinal in options.non_leader_ordinals]:
        return disallowed_leaders[0]
    if len(leaders) < 2:
        return None
    return leaders[0 if _get_election_round_number(state, options) % MAIN_LEADER_RESTART_INTERVAL else -1]


def _has_quorum_without_member(state: StepState, member: Member) -> bool:
    """Return whether every raft group keeps its quorum while the member is stopped."""
    return any(safety.is_safe for safety in state.health.restart_safety if safety.ordinal == member.ordinal)


def _estimate_start_seconds(options: GatherLeadersOptions) -> float:
    return content.MEMBER_START_SECONDS + options.costs.replay_ms / 1000


def estimate_write_outage_seconds(state: StepState, options: GatherLeadersOptions, member: Member) -> float:
    """Return how long the raft groups that a member leads accept no writes after the member stops.

    If the other members have no quorum, no leader can be elected until the member has restarted.
    """
    costs = options.costs
    if _has_quorum_without_member(state, member):
        return costs.estimate_election_downtime_ms(len(state.observation.members) - 1) / 1000
    return (
        costs.estimate_election_downtime_ms(1)
        + max(costs.downtime_ms, sum(costs.election_timeout_range_ms) / 2)
    ) / 1000


def _needs_cloned_volume_if_stopped(state: StepState, options: GatherLeadersOptions, member: Member) -> bool:
    """Return whether the member would need a cloned volume after being stopped for one election.

    It would if it missed more entries than the raft log keeps. If the member leads every raft group, it
    misses nothing during the election, because no writes are accepted. If the member is needed for the
    quorum, it misses nothing at all.
    """
    if not _has_quorum_without_member(state, member):
        return False
    election_seconds = (
        estimate_write_outage_seconds(state, options, member)
        if len(list_raft_groups_led_by_member(state, member)) < len(state.health.groups)
        else 0.0
    )
    downtime_seconds = content.DOWNTIME_SAFETY_FACTOR * (election_seconds + _estimate_start_seconds(options))
    return (
        content.check_write_rate(
            state.stability.write_rate, state.observation.snapshot_behavior, member.ordinal, downtime_seconds
        )
        is not None
    )


def find_leader_needing_cloned_volume(state: StepState, options: GatherLeadersOptions) -> Member | None:
    """Return the next leader to stop if that member would then need a cloned volume; otherwise None."""
    if _find_ordinal_of_unfinished_round(state) is not None:
        return None
    member = choose_leader_to_stop(state, options)
    return member if member and _needs_cloned_volume_if_stopped(state, options, member) else None


def check_preconditions(state: StepState, options: GatherLeadersOptions) -> list[Reason]:
    """Return the reasons why no leader can be stopped to force an election.

    The list is empty if an election round has already started, because that round must be able to finish.
    """
    if _find_ordinal_of_unfinished_round(state) is not None:
        return []
    leader = choose_leader_to_stop(state, options)
    return (
        list(_check_leader_can_stop(state, options, leader)) if leader else steps.list_health_problems(state)
    )


def _check_leader_can_stop(
    state: StepState, options: GatherLeadersOptions, leader: Member
) -> Iterator[Reason]:
    yield from steps.list_health_problems(state, options.unhealthy_ordinals - {leader.ordinal})
    # A member that is missing records could win the election.
    yield from content.find_record_differences(state.observation)
    yield from content.find_members_with_unverified_records(state.observation)

    if all(
        member.ordinal in options.non_leader_ordinals | options.unhealthy_ordinals
        for member in state.observation.members
    ):
        yield Reason(
            "too_few_voters",
            "Cannot move the raft leaders: no member can take over, because every member is either unhealthy"
            " or excluded from leading.",
        )
    if obstacle := find_restart_obstacle(leader, state.observation):
        yield Reason("pause_impossible", obstacle, leader.ordinal)
    elif not _has_quorum_without_member(state, leader) and not options.allow_write_outage:
        outage_seconds = estimate_write_outage_seconds(state, options, leader)
        message = (
            f"Cannot stop member {leader.ordinal} to force a leader election without losing the quorum: all"
            f" writes would stop for about {outage_seconds:.0f} s in each election round."
        )
        yield Reason(
            "writes_would_stop",
            f"{message} To accept that, set ``pc_confirm={state.sts.name}``.",
            leader.ordinal,
        )


def build_election_plan(state: StepState, options: GatherLeadersOptions) -> list[str]:
    """Return lines that describe the first election round and its impact; empty if no round is needed."""
    if (stopped := _find_ordinal_of_unfinished_round(state)) is not None:
        return [
            (
                f"{state.get_pod_name(stopped)}  was blocked from starting by an earlier run, so"
                " that the other members would elect a new raft leader; this run finishes that election"
                " round"
            )
        ]
    leader = choose_leader_to_stop(state, options)
    if leader is None:
        return []

    lines = [_describe_write_outage(state, options, leader)]
    if _needs_cloned_volume_if_stopped(state, options, leader):
        lines.append(
            "the member would miss more entries than the raft log keeps, so it restarts on a copy of a"
            " healthy member's volume; its old volume is retained"
        )
    rounds_line = (
        f"election results are random, so expect about 3 rounds of elections, at most {MAX_ELECTION_ROUNDS};"
        " each round can stop writes to any raft group"
    )
    return [*lines, rounds_line]


def _describe_write_outage(state: StepState, options: GatherLeadersOptions, leader: Member) -> str:
    groups = (
        ", ".join(list_raft_groups_led_by_member(state, leader))
        if _has_quorum_without_member(state, leader)
        else "all raft groups"
    )
    return (
        f"{state.get_pod_name(leader.ordinal)}  is stopped to force an election; writes to {groups} stop for"
        f" about {estimate_write_outage_seconds(state, options, leader):.0f} s"
    )


def decide_next_election_action(state: StepState, options: GatherLeadersOptions) -> Action:
    """Return the next action: continue the current election round, start another one, or finish."""
    if blocker := _find_pod_blocking_leader(state):
        return _choose_action_during_election_round(state, options, *blocker)

    expected_ordinals = [
        member.ordinal
        for member in state.observation.members
        if member.ordinal not in options.unhealthy_ordinals
    ]
    if pending_action := steps.plan_start_of_unblocked_members(
        state, expected_ordinals
    ) or steps.check_health_before_next_step(state, options.unhealthy_ordinals):
        return pending_action

    leader = choose_leader_to_stop(state, options)
    if leader is None:
        only_leader = next(
            member for member in state.observation.members if list_raft_groups_led_by_member(state, member)
        )
        return Done(f"{state.get_pod_name(only_leader.ordinal)} leads every raft group.")
    if _get_election_round_number(state, options) > MAX_ELECTION_ROUNDS:
        return Hold.from_reasons(
            Reason(
                "not_gathered",
                f"Could not move all raft leaders to one eligible member in {MAX_ELECTION_ROUNDS}"
                " election rounds.",
            )
        )
    if blockers := tuple(_check_leader_can_stop(state, options, leader)):
        return Hold(blockers)
    if _needs_cloned_volume_if_stopped(state, options, leader):
        return RequestVolumeClone(
            f"round {_get_election_round_number(state, options)}:"
            f" {_describe_write_outage(state, options, leader)};"
            " the member's volume is replaced with a copy",
            leader.ordinal,
        )
    return _start_election_round(state, options, leader)


def build_stopped_member_record(member: Member) -> StoppedMemberRecord:
    """Return the record to store before a member is stopped: its ordinal, pod UID and last log indexes."""
    last_log_indexes = {group_name: view.last_log or 0 for group_name, view in (member.raft or {}).items()}
    return StoppedMemberRecord(member.ordinal, member.pod.uid if member.pod else "", last_log_indexes)


def _start_election_round(state: StepState, options: GatherLeadersOptions, leader: Member) -> Create:
    """Return the action that creates the pod that blocks the leader from restarting during an election.

    The pod's deadline covers the leader's termination grace period and two elections. The deadline is
    shortened if necessary, so that the member restarts while it can still catch up from the raft log.
    """
    grace_seconds = state.statefulset["spec"]["template"]["spec"].get("terminationGracePeriodSeconds", 30)
    deadline_seconds = grace_seconds + math.ceil(2 * options.costs.estimate_election_downtime_ms(1) / 1000)
    write_rate, entries = content.select_tightest_log(
        state.stability.write_rate, state.observation.snapshot_behavior
    )
    if (
        content.has_incomplete_snapshots(state.observation.snapshot_behavior)
        and _has_quorum_without_member(state, leader)
        and any(write_rates := write_rate.entries_per_second)
    ):
        seconds_without_writes = (
            estimate_write_outage_seconds(state, options, leader)
            if len(list_raft_groups_led_by_member(state, leader)) == len(state.health.groups)
            else 0.0
        )
        max_blocked_seconds = (
            seconds_without_writes
            + entries / max(write_rates)
            - _estimate_start_seconds(options)
            - state.observation.snapshot_behavior.dns_cache_seconds
        )
        deadline_seconds = min(deadline_seconds, math.ceil(max_blocked_seconds))

    spec = pod_specs.build_pod_spec_to_block_scheduling(
        state.statefulset, state.profile, [leader.ordinal], t.cast(Pod, leader.pod), deadline_seconds
    )
    metadata = {
        "name": format_leader_blocking_pod_name(state.sts.name),
        "annotations": {
            BLOCKED_LEADER_ANNOTATION: state_annotations.serialize_record_for_annotation(
                build_stopped_member_record(leader)
            )
        },
    }
    return Create(
        f"round {_get_election_round_number(state, options)}:"
        f" {_describe_write_outage(state, options, leader)}",
        pod_specs.build_helper_pod(state.statefulset, metadata, spec),
    )


def _choose_action_during_election_round(
    state: StepState, options: GatherLeadersOptions, blocker_pod: Object, record: StoppedMemberRecord
) -> Action:
    """Return the next action of an election round that has started.

    The steps are: stop the leader, wait for the election, delete the pod that blocks the old leader from
    starting.
    """
    blocker_view = views.parse_pod(blocker_pod, pod_specs.BLOCKER_CONTAINER_NAME)
    member = members.find_member(state.observation, record.ordinal)
    pod = state.find_pod(record.ordinal)
    pod_name = state.get_pod_name(record.ordinal)
    unblock_action = t.cast(
        Action,
        steps.plan_pod_or_pvc_deletion(
            state, blocker_pod, f"{pod_name}  deleting the pod that blocks the member from starting"
        ),
    )
    if member is None:
        return unblock_action

    # The blocker pod records which member's pod may be missing, so keep it until that pod is recreated.
    if pod is None:
        return steps.plan_next_pod_creation(state, [member.ordinal]) or unblock_action
    if names.is_terminating(pod):
        return t.cast(Action, steps.plan_pod_or_pvc_deletion(state, pod, ""))
    if blocker_view.is_terminating_or_ended:
        return unblock_action

    if pod["metadata"]["uid"] == record.pod:
        if not list_raft_groups_led_by_member(state, member) or any(
            _check_leader_can_stop(state, options, member)
        ):
            return unblock_action
        # The blocker pod's container fails with this error on purpose. The error shows that the kubelet is
        # counting down the pod's deadline, and that the node still has the member's image.
        if blocker_view.problem_code != "pod_config":
            message = (
                f"Waiting for the kubelet to process helper pod {blocker_view.name}, which will keep"
                f" {pod_name} from restarting while the other members elect a leader."
            )
            return steps.decide_wait_or_stop(
                state, Reason(blocker_view.problem_code or "not_started", message)
            )
        return Delete(f"{pod_name}  stopping the member", pod)

    would_fall_behind_log = content.would_fall_behind_log_retention(
        state.observation, state.health, state.stability.write_rate, record.marks
    )
    if pod["spec"].get("nodeName") or would_fall_behind_log or _has_lost_leadership(state, options, member):
        return unblock_action
    return steps.decide_wait_or_stop(
        state, Reason("no_leader", f"The other members have not yet elected a leader to replace {pod_name}.")
    )


def _has_lost_leadership(state: StepState, options: GatherLeadersOptions, stopped_member: Member) -> bool:
    """Return whether the other members have elected new leaders.

    If the other members are too few for a quorum, they cannot elect a leader. The result is then True as soon
    as none of them regards the stopped member as the leader.
    """
    other_raft_views = [
        member.raft
        for member in state.observation.members
        if member is not stopped_member and member.raft and member.ordinal not in options.unhealthy_ordinals
    ]
    if 2 * len(other_raft_views) > len(state.observation.members):
        return state.can_accept_writes
    return all(
        view.leader != stopped_member.id
        for views_by_group in other_raft_views
        for view in views_by_group.values()
    )
