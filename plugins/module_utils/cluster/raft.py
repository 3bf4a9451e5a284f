# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One raft group, judged over what all its members say of it."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..server.metrics import RaftGroupView
from .model import GroupHealth, Health, Observation, Reason

GroupViewsById = t.Mapping[int, RaftGroupView]  # raft id expected there -> what that member says


@dataclass(frozen=True)
class HealthLimits:
    """What still counts as healthy: entries behind the leader, age of the leader's last quorum in
    milliseconds, free space.
    """

    max_lag: int = 100
    max_quorum_ack_ms: int = 2000
    min_free_percent: int = 10  # 0: nothing is asked of the volumes
    require_verified_content: bool = (
        True  # a member that is not proven to hold everything is not healthy either
    )


MAX_LAG_SPEC: dict[str, t.Any] = {"max_lag": {"type": "int", "default": HealthLimits.max_lag}}


def get_leader_views(seen: Observation, verdict: Health) -> dict[str, RaftGroupView]:
    """Every group's leader, as it describes itself."""
    said = {m.id: m.raft or {} for m in seen.members}
    found = {}
    for group in verdict.groups:
        if group.leader is None:
            continue
        view = said.get(group.leader, {}).get(group.name)
        if view is not None:
            found[group.name] = view
    return found


def evaluate_group_health(
    name: str, views: GroupViewsById, ids: set[int], limits: HealthLimits
) -> GroupHealth:
    """One group over the members that answered; ``ids`` are those that the set's ordinals demand.

    ``member`` of the reasons is a raft id here.
    """
    claims = [i for i, v in views.items() if v.state == "Leader"]
    deposed = _find_deposed_leaders(views, claims, limits)
    leaders = [i for i in claims if i not in deposed]
    split = list(_check_split_brain(name, views, leaders))

    reasons = [*split, *_check_member_ids_and_data(name, views)]
    for i in deposed:
        old_term = views[i].term
        text = (
            f"{name}: raft id {i} still leads in term {old_term}, and no majority hears it; {leaders}"
            " leads now"
        )
        reasons.append(Reason("leader_deposed", text, i, name))

    if not leaders:
        reasons.append(_build_no_leader_reason(name, views))
    if len(leaders) != 1:
        return GroupHealth(name, None, None, (), False, tuple(reasons))

    lead = leaders[0]
    head = views[lead]
    reasons += _check_voters(name, head, ids)
    for i, v in sorted(views.items()):
        reasons += _check_agreement_with_leader(name, i, v, lead, head)
        reasons += _check_lag(name, i, v, head, limits)

    fresh = _has_recent_quorum_ack(head, limits)
    if not fresh:
        age = "never" if head.quorum_ack_ms is None else f"{head.quorum_ack_ms} ms ago"
        text = f"{name}: a majority last acknowledged leader {lead} {age}"
        reasons.append(Reason("quorum_stale", text, group=name))

    followers = {i for i, v in views.items() if is_following_leader(i, v, lead, head)}
    writes_possible = fresh and not split and has_quorum(head.voters, followers)
    voters = tuple(sorted(head.voters[-1])) if head.voters else ()
    return GroupHealth(name, lead, head.term, voters, writes_possible, tuple(reasons))


def _build_no_leader_reason(name: str, views: GroupViewsById) -> Reason:
    named = sorted({v.leader for v in views.values() if v.leader is not None})
    text = f"no member that answers leads {name}"
    if named:
        text += f"; they still name {named}, which does not answer as leader"
    return Reason("no_leader", text, group=name)


def compute_lag(view: RaftGroupView | None, head: RaftGroupView | None) -> int | None:
    """Entries that a member has still to apply, measured against its leader's log; None is unknown."""
    if view is None or head is None or view.applied is None or head.last_log is None:
        return None
    return max(0, head.last_log - view.applied)


def is_following_leader(i: int, v: RaftGroupView, leader: int | None, head: RaftGroupView) -> bool:
    """It is who it should be, and follows that leader in that term; the leader follows itself."""
    if v.id != i or not v.running:
        return False
    same_term = v.term is not None and v.term == head.term
    return same_term and v.leader == leader


def has_empty_log(view: RaftGroupView) -> bool:
    """It has no entry, or none that anybody would know: v0.1.28 begins its log with an entry of its own, and
    names voters out of its configuration.
    """
    return not view.applied and not (view.last_log and view.voters)


def is_caught_up(
    i: int, view: RaftGroupView | None, leader: int | None, head: RaftGroupView, limits: HealthLimits
) -> bool:
    if view is None or not is_following_leader(i, view, leader, head):
        return False
    behind = compute_lag(view, head)
    return behind is not None and behind <= limits.max_lag


def has_quorum(configs: tuple[frozenset[int], ...], have: set[int]) -> bool:
    """A majority of every configuration in force (two while membership changes); none known is none."""
    return bool(configs) and all(_has_majority(config, have) for config in configs)


def _has_majority(config: frozenset[int], have: t.AbstractSet[int]) -> bool:
    return len(config & have) > len(config) // 2


def _find_deposed_leaders(views: GroupViewsById, claims: list[int], limits: HealthLimits) -> list[int]:
    """Leaders of an older term whom no majority hears any more, beside the one of the newest: they can
    acknowledge nothing.
    """
    if len(claims) < 2:
        return []
    by_term = sorted(((views[i].term or 0, i) for i in claims), reverse=True)
    (newest_term, newest), *older = by_term
    if older[0][0] == newest_term:
        return []

    for _term, i in older:
        same_voters = views[i].voters == views[newest].voters
        if not same_voters or _has_recent_quorum_ack(views[i], limits):
            return []
    return [i for _term, i in older]


def _has_recent_quorum_ack(head: RaftGroupView, limits: HealthLimits) -> bool:
    """A majority has acknowledged this leader lately."""
    return head.quorum_ack_ms is not None and head.quorum_ack_ms <= limits.max_quorum_ack_ms


def _check_split_brain(name: str, views: GroupViewsById, leaders: list[int]) -> t.Iterator[Reason]:
    if len(leaders) > 1:
        said = ", ".join(f"raft id {i} in term {views[i].term}" for i in leaders)
        yield Reason("split_brain", f"{name} has {len(leaders)} leaders: {said}", group=name)

    for lead in leaders:
        rule = frozenset().union(*views[lead].voters)
        for i, v in views.items():
            if i == lead or v.applied is None:
                continue
            lost = [c for c in v.voters if not _has_majority(c, rule)]
            if lost:
                text = (
                    f"{name}: raft id {lead} leads with voters {sorted(rule)} while {i} holds voters"
                    f" {sorted(lost[0])}: acknowledged writes are being lost; restart nothing, write nothing"
                )
                yield Reason("split_brain", text, group=name)
                return


def _check_member_ids_and_data(name: str, views: GroupViewsById) -> t.Iterator[Reason]:
    for said in sorted({v.id for v in views.values() if v.id is not None}):
        same = sorted(i for i, v in views.items() if v.id == said)
        if len(same) > 1:
            yield Reason(
                "two_of_one_id",
                f"{name}: the members that should be raft ids {same} all say that they are {said}",
                group=name,
            )

    settled = [i for i, v in views.items() if v.voters and v.applied]
    for i, v in sorted(views.items()):
        if settled and has_empty_log(v):
            text = (
                f"{name}: raft id {i} has no data while {sorted(settled)} have some: its volume is empty, or"
                " it has not joined"
            )
            yield Reason("member_empty", text, i, name)
        if v.id != i:
            yield Reason("wrong_id", f"{name}: the member that should be {i} says that it is {v.id}", i, name)
        if not v.running:
            yield Reason("raft_stopped", f"{name}: raft of member {i} has stopped", i, name)


def _check_voters(name: str, head: RaftGroupView, ids: set[int]) -> t.Iterator[Reason]:
    if len(head.voters) != 1:
        yield Reason(
            "membership_changing", f"{name}: {len(head.voters)} voter configurations are in force", group=name
        )
    voters = frozenset().union(*head.voters)
    for i in sorted(ids - voters):
        yield Reason(
            "voter_missing", f"{name}: raft id {i} is no voter; voters are {sorted(voters)}", i, name
        )
    for i in sorted(voters - ids):
        yield Reason("voter_unexpected", f"{name}: voter {i} belongs to no ordinal", group=name)


def _check_agreement_with_leader(
    name: str, i: int, v: RaftGroupView, lead: int, head: RaftGroupView
) -> t.Iterator[Reason]:
    who = f"{name}: raft id {i}"
    if v.state == "Learner" or v.state is None:
        state = v.state or "in an unknown state"
        yield Reason("not_voter", f"{who} is {state}, not a voter", i, name)

    if v.leader != lead:
        yield Reason("leaders_differ", f"{who} names {v.leader} as leader, {lead} leads", i, name)

    if v.term is None or head.term is None or v.term < head.term:
        yield Reason("term_behind", f"{who} is in term {v.term}, the leader in {head.term}", i, name)

    if v.voters != head.voters:
        text = (
            f"{who} knows voters {_format_voter_sets(v.voters)}, the leader {_format_voter_sets(head.voters)}"
        )
        yield Reason("membership_differs", text, i, name)


def _check_lag(
    name: str, i: int, v: RaftGroupView, head: RaftGroupView, limits: HealthLimits
) -> t.Iterator[Reason]:
    behind = compute_lag(v, head)
    if behind is None:
        yield Reason("lag_unknown", f"{name}: how far raft id {i} is behind is unknown", i, name)
    elif behind > limits.max_lag:
        yield Reason(
            "lagging",
            f"{name}: raft id {i} is {behind} entries behind, {limits.max_lag} are allowed",
            i,
            name,
        )


def _format_voter_sets(configs: tuple[frozenset[int], ...]) -> str:
    return " + ".join(str(sorted(c)) for c in configs) or "none"
