# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Has one member lead every raft group: what is refused, planned and done next. Pure.

No call moves a leader, and one that is back in time leads on. So a leader is kept from starting until the
others have elected; whom, nobody can choose, and it may take several rounds.
"""

from __future__ import annotations

import math
import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..cluster import content, members, names, views
from ..cluster.members import find_restart_obstacle
from ..cluster.model import Member, Pod, Reason
from ..copies.isolation import build_helper_pod
from ..operation import pod_specs, state_annotations, steps
from ..operation.downtime_estimates import RestartCosts
from ..operation.model import Hold
from ..operation.state_annotations import StoppedMemberRecord
from ..operation.steps import Action, Create, Delete, Done, StepState

BLOCKED_LEADER_ANNOTATION = f"{names.KEY_PREFIX}held"  # annotation of the pod that holds a leader
# Election results are random. Three rounds are the average, and about 1 run in 10,000 needs more than this.
MAX_ELECTION_ROUNDS = 24
# A process picks its election timeouts once, at its start, and never wins with long ones. So every third
# round restarts the member that leads the most groups.
MAIN_LEADER_RESTART_INTERVAL = 3


class GatherOptions(t.NamedTuple):
    """Who may lead, and what an election costs."""

    costs: RestartCosts
    non_leader_ordinals: frozenset[int] = frozenset()  # ordinals that are not to lead
    unhealthy_ordinals: frozenset[int] = frozenset()  # that were not well before, and are not waited for
    allow_write_outage: bool = False  # all writes may stop
    completed_rounds: int = 0  # that there were already


@dataclass(frozen=True)
class Reseed(Done):
    """This member would miss more than the log keeps: its round is a replacement by a copy."""

    ordinal: int


def format_blocker_pod_name(name: str) -> str:
    """The pod that holds a leader of this StatefulSet."""
    return f"{name}-gather-hold"


def _find_blocker_pod(look: StepState) -> tuple[Object, StoppedMemberRecord] | None:
    live = look.objects.get(("Pod", format_blocker_pod_name(look.sts.name)))
    note = (
        state_annotations.read_record(
            StoppedMemberRecord, live["metadata"].get("annotations") or {}, BLOCKED_LEADER_ANNOTATION
        )
        if live
        else None
    )
    return (live, note) if live and note else None


def find_unhealthy_ordinals(look: StepState) -> frozenset[int]:
    """The members that are not well, and not by a hold."""
    hold = _find_blocker_pod(look)
    ill = {r.member for r in look.health.reasons if r.member is not None}
    if hold:  # whoever answers beside a leader that is held may have reasons for that alone
        ill = {m.ordinal for m in look.observation.members if not m.raft} - {hold[1].ordinal}
    return frozenset(ill)


def list_groups_led_by(look: StepState, m: Member) -> list[str]:
    """The groups that a member leads."""
    return [group.name for group in look.health.groups if group.leader == m.id]


def _get_round_number(look: StepState, goal: GatherOptions) -> int:
    return goal.completed_rounds + sum(isinstance(each, Create) for each in look.completed_writes) + 1


def choose_leader_to_stop(look: StepState, goal: GatherOptions) -> Member | None:
    """Who gives up its groups next; None where one leads that may."""
    leaders = [m for m in look.observation.members if list_groups_led_by(look, m)]
    leaders.sort(key=lambda m: (len(list_groups_led_by(look, m)), -m.ordinal))
    if unwanted := [m for m in leaders if m.ordinal in goal.non_leader_ordinals]:
        return unwanted[0]
    if len(leaders) < 2:
        return None
    return leaders[0 if _get_round_number(look, goal) % MAIN_LEADER_RESTART_INTERVAL else -1]


def _has_quorum_without(look: StepState, m: Member) -> bool:
    """Does every group keep a majority without it?"""
    return any(each.is_safe for each in look.health.restart_safety if each.ordinal == m.ordinal)


def estimate_write_outage_seconds(look: StepState, goal: GatherOptions, m: Member) -> float:
    """For how long its groups take no writes; without a majority nobody is elected before it is back."""
    costs = goal.costs
    if _has_quorum_without(look, m):
        return costs.estimate_election_ms(len(look.observation.members) - 1) / 1000
    return (
        costs.estimate_election_ms(1) + max(costs.downtime_ms, sum(costs.election_timeout_range_ms) / 2)
    ) / 1000


def _needs_seed_after_stop(look: StepState, goal: GatherOptions, m: Member) -> bool:
    """A member that leads every group, or that no majority does without, misses nothing meanwhile."""
    if not _has_quorum_without(look, m):
        return False
    waits = (
        estimate_write_outage_seconds(look, goal, m)
        if len(list_groups_led_by(look, m)) < len(look.health.groups)
        else 0.0
    )
    away = content.DOWNTIME_SAFETY_FACTOR * (waits + content.MEMBER_START_SECONDS)
    return (
        content.check_write_rate(
            look.stability.write_rate, look.observation.snapshot_behavior, m.ordinal, away
        )
        is not None
    )


def find_member_to_reseed(look: StepState, goal: GatherOptions) -> Member | None:
    """Return the member that gets a new volume in the next round, or None if that round only restarts one."""
    m = None if _find_blocker_pod(look) else choose_leader_to_stop(look, goal)
    return m if m and _needs_seed_after_stop(look, goal, m) else None


def check_preconditions(look: StepState, goal: GatherOptions) -> list[Reason]:
    """Why no round begins; nothing keeps anybody from ending a hold."""
    if _find_blocker_pod(look):
        return []
    m = choose_leader_to_stop(look, goal)
    return list(_check_leader_can_stop(look, goal, m)) if m else steps.list_health_problems(look)


def _check_leader_can_stop(look: StepState, goal: GatherOptions, m: Member) -> t.Iterator[Reason]:
    yield from steps.list_health_problems(look, goal.unhealthy_ordinals - {m.ordinal})
    yield from content.find_content_differences(look.observation)  # whoever lacks records may be elected
    yield from content.find_unverified_content(look.observation)

    if all(
        other.ordinal in goal.non_leader_ordinals | goal.unhealthy_ordinals
        for other in look.observation.members
    ):
        yield Reason("too_few_voters", "no member is left that may lead")
    if why := find_restart_obstacle(m, look.observation):
        yield Reason("pause_impossible", why, m.ordinal)
    elif not _has_quorum_without(look, m) and not goal.allow_write_outage:
        seconds = estimate_write_outage_seconds(look, goal, m)
        text = f"without member {m.ordinal} there is no majority: all writes stop for some {seconds:.0f} s"
        yield Reason("writes_would_stop", f"{text} in each round (pc_confirm={look.sts.name})", m.ordinal)


def build_plan(look: StepState, goal: GatherOptions) -> list[str]:
    """The first round, and what it costs."""
    if hold := _find_blocker_pod(look):
        return [
            f"{look.get_pod_name(hold[1].ordinal)}  was held by a run before this one, which is gone on with"
        ]
    m = choose_leader_to_stop(look, goal)
    if m is None:
        return []

    lines = [_describe_write_outage(look, goal, m)]
    if _needs_seed_after_stop(look, goal, m):
        lines.append("it misses more than the log keeps, and comes back on a copy; its own volume is kept")
    rounds = f"elections are random: about 3 rounds, at most {MAX_ELECTION_ROUNDS}; each can stop writes to any raft group"
    return [*lines, rounds]


def _describe_write_outage(look: StepState, goal: GatherOptions, m: Member) -> str:
    groups = ", ".join(list_groups_led_by(look, m)) if _has_quorum_without(look, m) else "all groups"
    return f"{look.get_pod_name(m.ordinal)}  is held: no writes to {groups} for some {estimate_write_outage_seconds(look, goal, m):.0f} s"


def decide(look: StepState, goal: GatherOptions) -> Action:
    """The next action."""
    if hold := _find_blocker_pod(look):
        return _decide_while_leader_blocked(look, goal, *hold)

    present = [m.ordinal for m in look.observation.members if m.ordinal not in goal.unhealthy_ordinals]
    if first := steps.plan_start_after_unblocking(look, present) or steps.check_health_gate(
        look, goal.unhealthy_ordinals
    ):
        return first

    m = choose_leader_to_stop(look, goal)
    if m is None:
        leader = next(each for each in look.observation.members if list_groups_led_by(look, each))
        return Done(f"{look.get_pod_name(leader.ordinal)} leads every group")
    if _get_round_number(look, goal) > MAX_ELECTION_ROUNDS:
        return Hold.from_reasons(
            Reason("not_gathered", f"the leaders are not together after {MAX_ELECTION_ROUNDS} rounds")
        )
    if against := tuple(_check_leader_can_stop(look, goal, m)):
        return Hold(against)
    if _needs_seed_after_stop(look, goal, m):
        return Reseed(
            f"round {_get_round_number(look, goal)}: {_describe_write_outage(look, goal, m)}, and gets a copy",
            m.ordinal,
        )
    return _start_election_round(look, goal, m)


def build_blocked_member_record(m: Member) -> StoppedMemberRecord:
    """What is noted of a member before it is held."""
    marks = {name: view.last_log or 0 for name, view in (m.raft or {}).items()}
    return StoppedMemberRecord(m.ordinal, m.pod.uid if m.pod else "", marks)


def _start_election_round(look: StepState, goal: GatherOptions, m: Member) -> Create:
    """The hold ends by itself, after a stop that takes all of its time and two elections; and before the
    log has passed the member by.
    """
    grace = look.statefulset["spec"]["template"]["spec"].get("terminationGracePeriodSeconds", 30)
    seconds = grace + math.ceil(2 * goal.costs.estimate_election_ms(1) / 1000)
    if (
        content.has_incomplete_snapshots(look.observation.snapshot_behavior)
        and _has_quorum_without(look, m)
        and any(rates := look.stability.write_rate.entries_per_second)
    ):
        still = (
            estimate_write_outage_seconds(look, goal, m)
            if len(list_groups_led_by(look, m)) == len(look.health.groups)
            else 0.0
        )
        within = (
            still
            + look.observation.snapshot_behavior.lag_threshold_entries / max(rates)
            - content.MEMBER_START_SECONDS
        )
        seconds = min(seconds, math.ceil(within))

    spec = pod_specs.build_blocker_pod_spec(
        look.statefulset, look.profile, [m.ordinal], t.cast(Pod, m.pod), seconds
    )
    meta = {
        "name": format_blocker_pod_name(look.sts.name),
        "annotations": {
            BLOCKED_LEADER_ANNOTATION: state_annotations.serialize_record(build_blocked_member_record(m))
        },
    }
    return Create(
        f"round {_get_round_number(look, goal)}: {_describe_write_outage(look, goal, m)}",
        build_helper_pod(look.statefulset, meta, spec),
    )


def _decide_while_leader_blocked(
    look: StepState, goal: GatherOptions, live: Object, note: StoppedMemberRecord
) -> Action:
    hold = views.parse_pod(live, pod_specs.BLOCKER_CONTAINER_NAME)
    m, pod, name = (
        members.find_member(look.observation, note.ordinal),
        look.find_pod(note.ordinal),
        look.get_pod_name(note.ordinal),
    )
    end = t.cast(Action, steps.plan_deletion(look, live, f"{name}  is held no longer"))
    if m is None:
        return end

    # The hold says whose pod may be missing, and stays until that has its next one.
    if pod is None:
        return steps.plan_next_pod_creation(look, [m.ordinal]) or end
    if names.is_pvc_terminating(pod):
        return t.cast(Action, steps.plan_deletion(look, pod, ""))
    if hold.terminating or hold.phase in ("Failed", "Succeeded"):
        return end

    if pod["metadata"]["uid"] == note.pod:
        if not list_groups_led_by(look, m) or any(_check_leader_can_stop(look, goal, m)):
            return end
        if hold.problem_code != "pod_config":  # its node counts the time, and still has the member's image
            return steps.wait_or_stop(
                look, Reason(hold.problem_code or "not_started", f"{hold.name} is not in place")
            )
        return Delete(f"{name}  stops", pod)

    late = content.would_miss_log_window(look.observation, look.health, look.stability.write_rate, note.marks)
    if pod["spec"].get("nodeName") or late or _has_lost_leadership(look, goal, m):
        return end
    return steps.wait_or_stop(look, Reason("no_leader", f"the others are yet to elect in place of {name}"))


def _has_lost_leadership(look: StepState, goal: GatherOptions, m: Member) -> bool:
    """Have the others elected? Too few for that have at least begun a term in which it does not lead."""
    others = [
        o.raft
        for o in look.observation.members
        if o is not m and o.raft and o.ordinal not in goal.unhealthy_ordinals
    ]
    if 2 * len(others) > len(look.observation.members):
        return look.can_accept_writes
    return all(view.leader != m.id for said in others for view in said.values())
