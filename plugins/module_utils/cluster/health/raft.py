# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluates the health of one raft group from the status that each of its members reports."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass

from ...server.metrics import RaftGroupView, has_majority, has_quorum
from ..model import GroupHealth, Health, Observation, Reason

GroupViewsById = Mapping[int, RaftGroupView]  # a member's expected raft id -> the status that it reports
OrdinalsById = Mapping[int, int]  # raft id -> ordinal


@dataclass(frozen=True)
class HealthLimits:
    """The thresholds within which a cluster counts as healthy."""

    max_lag: int = 100  # log entries behind the leader
    max_quorum_ack_ms: int = 2000  # time since a majority last acknowledged the leader
    min_free_percent: int = 10  # of each volume; 0 disables the check
    require_verified_content: bool = True  # a member is unhealthy unless it is known to have all records


MAX_LAG_SPEC: dict[str, t.Any] = {"max_lag": {"type": "int", "default": HealthLimits.max_lag}}


def get_leader_status_by_group(observation: Observation, health: Health) -> dict[str, RaftGroupView]:
    """Return the raft status that each group's leader reports, by group. Leaderless groups are omitted."""
    status_by_id = {member.id: member.raft or {} for member in observation.members}
    leader_views = {}
    for group in health.groups:
        if group.leader is None:
            continue
        view = status_by_id.get(group.leader, {}).get(group.name)
        if view is not None:
            leader_views[group.name] = view
    return leader_views


def format_raft_member(raft_id: int, ordinals: OrdinalsById) -> str:
    """Return ``member 0 (raft id 1)`` for a message, or only the raft id if the ordinal is unknown."""
    return f"member {ordinals[raft_id]} (raft id {raft_id})" if raft_id in ordinals else f"raft id {raft_id}"


def _format_members(raft_ids: Iterable[int], ordinals: OrdinalsById) -> str:
    return " and ".join(format_raft_member(raft_id, ordinals) for raft_id in raft_ids)


def evaluate_group_health(
    group: str,
    views: GroupViewsById,
    expected_ids: set[int],
    limits: HealthLimits,
    ordinals: OrdinalsById | None = None,
) -> GroupHealth:
    """Return the health of one raft group, based on the members that responded.

    In the returned reasons, ``member`` is a raft id and not an ordinal.

    :param expected_ids: the raft ids that belong to the StatefulSet's ordinals.
    :param ordinals: only used to name the members in messages.
    """
    ordinals = ordinals or {}
    # Only a member's own answer counts, because followers keep naming a dead leader for an election timeout.
    claimed_leaders = [raft_id for raft_id, view in views.items() if view.state == "Leader"]
    deposed = _find_deposed_leaders(views, claimed_leaders, limits)
    leaders = [raft_id for raft_id in claimed_leaders if raft_id not in deposed]
    split_brain = list(_check_split_brain(group, views, leaders, ordinals))

    reasons = [*split_brain, *_check_raft_ids_and_empty_logs(group, views, ordinals)]
    for raft_id in deposed:
        old_term = views[raft_id].term
        text = (
            f"In raft group {group},"
            f" {format_raft_member(raft_id, ordinals)} still acts as the leader of old term"
            f" {old_term}, but no majority acknowledges it. The current leader is"
            f" {_format_members(leaders, ordinals)}."
        )
        reasons.append(Reason("leader_deposed", text, raft_id, group))

    if not leaders:
        reasons.append(_build_no_leader_reason(group, views, ordinals))
    if len(leaders) != 1:
        return GroupHealth(group, None, None, (), False, tuple(reasons))

    leader_id = leaders[0]
    leader_view = views[leader_id]
    reasons += _check_voters(group, leader_view, expected_ids, ordinals)
    for raft_id, view in sorted(views.items()):
        reasons += _check_agreement_with_leader(group, raft_id, view, leader_id, leader_view, ordinals)
        reasons += _check_lag(group, raft_id, view, leader_view, limits, ordinals)

    followers = {
        raft_id
        for raft_id, view in views.items()
        if is_following_leader(raft_id, view, leader_id, leader_view)
    }
    is_acknowledged = _has_recent_quorum_ack(leader_view, limits) or _may_quorum_ack_be_frozen(
        leader_view, views, followers
    )
    if not is_acknowledged:
        age = "yet" if leader_view.quorum_ack_ms is None else f"for {leader_view.quorum_ack_ms} ms"
        text = (
            f"The leader of raft group {group}, {format_raft_member(leader_id, ordinals)}, has not been"
            f" acknowledged by a majority of the voters {age}."
        )
        reasons.append(Reason("quorum_stale", text, group=group))

    writes_possible = is_acknowledged and not split_brain and has_quorum(leader_view.voters, followers)
    voters = tuple(sorted(leader_view.voters[-1])) if leader_view.voters else ()
    return GroupHealth(group, leader_id, leader_view.term, voters, writes_possible, tuple(reasons))


def _build_no_leader_reason(group: str, views: GroupViewsById, ordinals: OrdinalsById) -> Reason:
    reported_leaders = sorted({view.leader for view in views.values() if view.leader is not None})
    text = f"Raft group {group} has no leader among the members that responded."
    if reported_leaders:
        text += (
            f" Their last known leader is {_format_members(reported_leaders, ordinals)}, which is not"
            " responding as leader."
        )
    return Reason("no_leader", text, group=group)


def compute_lag(view: RaftGroupView | None, leader_view: RaftGroupView | None) -> int | None:
    """Return how many of the leader's log entries a member has not applied yet, or None if unknown."""
    if view is None or leader_view is None or view.applied is None or leader_view.last_log is None:
        return None
    return max(0, leader_view.last_log - view.applied)


def is_following_leader(
    raft_id: int, view: RaftGroupView, leader_id: int | None, leader_view: RaftGroupView
) -> bool:
    """Return whether a member runs with its expected raft id and follows the leader in the leader's term.

    The leader counts as following itself.
    """
    if view.id != raft_id or not view.running:
        return False
    same_term = view.term is not None and view.term == leader_view.term
    return same_term and view.leader == leader_id


def has_empty_log(view: RaftGroupView) -> bool:
    """Return whether a member has not received any raft log entry from the cluster.

    A log entry alone, or a list of voters alone, does not show that the member has data. RobustMQ v0.1.28
    starts its log with a local entry, and it reports the voters from its configuration file.
    """
    return not view.applied and not (view.last_log and view.voters)


def is_caught_up(
    raft_id: int,
    view: RaftGroupView | None,
    leader_id: int | None,
    leader_view: RaftGroupView,
    limits: HealthLimits,
) -> bool:
    """Return whether a member follows the leader and lags by at most ``limits.max_lag`` entries."""
    if view is None or not is_following_leader(raft_id, view, leader_id, leader_view):
        return False
    lag = compute_lag(view, leader_view)
    return lag is not None and lag <= limits.max_lag


def _find_deposed_leaders(
    views: GroupViewsById, claimed_leaders: list[int], limits: HealthLimits
) -> list[int]:
    """Return the raft ids of members that still act as leader although a newer term has another leader.

    No majority acknowledges a deposed leader, so it cannot commit writes. The result is empty if any older
    leader still has a majority, or has different voters, because that is a split brain.
    """
    if len(claimed_leaders) < 2:
        return []
    by_term = sorted(((views[raft_id].term or 0, raft_id) for raft_id in claimed_leaders), reverse=True)
    (newest_term, newest_id), *older = by_term
    if older[0][0] == newest_term:
        return []

    for _term, raft_id in older:
        same_voters = views[raft_id].voters == views[newest_id].voters
        if not same_voters or _has_recent_quorum_ack(views[raft_id], limits):
            return []
    return [raft_id for _term, raft_id in older]


def _has_recent_quorum_ack(leader_view: RaftGroupView, limits: HealthLimits) -> bool:
    return leader_view.quorum_ack_ms is not None and leader_view.quorum_ack_ms <= limits.max_quorum_ack_ms


def _may_quorum_ack_be_frozen(leader_view: RaftGroupView, views: GroupViewsById, followers: set[int]) -> bool:
    """Return whether the followers' answers must count instead of the leader's last acknowledgement.

    With more than three voters, openraft 0.9 can stop updating that time once a voter is down, although
    writes are still committed.
    """
    voters = frozenset().union(*leader_view.voters)
    return (
        leader_view.quorum_ack_ms is not None
        and len(voters) > 3
        and not voters <= views.keys()
        and has_quorum(leader_view.voters, followers)
    )


def _check_split_brain(
    group: str, views: GroupViewsById, leaders: list[int], ordinals: OrdinalsById
) -> Iterator[Reason]:
    if len(leaders) > 1:
        details = ", ".join(
            f"{format_raft_member(raft_id, ordinals)} in term {views[raft_id].term}" for raft_id in leaders
        )
        yield Reason("split_brain", f"Raft group {group} has {len(leaders)} leaders: {details}.", group=group)

    for leader_id in leaders:
        leader_voters = frozenset().union(*views[leader_id].voters)
        for raft_id, view in views.items():
            if raft_id == leader_id or view.applied is None:
                continue
            conflicting = [voters for voters in view.voters if not has_majority(voters, leader_voters)]
            if conflicting:
                text = (
                    f"In raft group {group},"
                    f" {format_raft_member(leader_id, ordinals)} is the leader of voters"
                    f" {sorted(leader_voters)}, but {format_raft_member(raft_id, ordinals)} has voters"
                    f" {sorted(conflicting[0])}. This is a split brain, so acknowledged writes are being"
                    " lost. Do not restart any member, and stop all writes."
                )
                yield Reason("split_brain", text, group=group)
                return


def _check_raft_ids_and_empty_logs(
    group: str, views: GroupViewsById, ordinals: OrdinalsById
) -> Iterator[Reason]:
    for reported_id in sorted({view.id for view in views.values() if view.id is not None}):
        reporters = sorted(raft_id for raft_id, view in views.items() if view.id == reported_id)
        if len(reporters) > 1:
            yield Reason(
                "two_of_one_id",
                f"In raft group {group}, {_format_members(reporters, ordinals)} report the same raft id,"
                f" {reported_id}.",
                group=group,
            )

    ids_with_data = [raft_id for raft_id, view in views.items() if view.voters and view.applied]
    for raft_id, view in sorted(views.items()):
        subject = f"In raft group {group}, {format_raft_member(raft_id, ordinals)}"
        if ids_with_data and has_empty_log(view):
            text = (
                f"{subject} has no data, unlike the members with raft ids {sorted(ids_with_data)}. Either"
                " its volume is empty or it has not joined yet."
            )
            yield Reason("member_empty", text, raft_id, group)
        if view.id != raft_id:
            yield Reason("wrong_id", f"{subject} wrongly reports its raft id as {view.id}.", raft_id, group)
        if not view.running:
            yield Reason("raft_stopped", f"{subject} has stopped running raft.", raft_id, group)


def _check_voters(
    group: str, leader_view: RaftGroupView, expected_ids: set[int], ordinals: OrdinalsById
) -> Iterator[Reason]:
    if len(leader_view.voters) != 1:
        text = (
            f"The membership of raft group {group} is changing: the leader still reports"
            f" {len(leader_view.voters)} sets of voters (old and new) instead of one."
        )
        yield Reason("membership_changing", text, group=group)
    voters = frozenset().union(*leader_view.voters)
    for raft_id in sorted(expected_ids - voters):
        text = (
            f"In raft group {group},"
            f" {format_raft_member(raft_id, ordinals)} is not a voter. The voters are raft"
            f" ids {sorted(voters)}."
        )
        yield Reason("voter_missing", text, raft_id, group)
    for raft_id in sorted(voters - expected_ids):
        text = f"Raft group {group} has a voter with raft id {raft_id}, but no member has that id."
        yield Reason("voter_unexpected", text, group=group)


def _check_agreement_with_leader(
    group: str,
    raft_id: int,
    view: RaftGroupView,
    leader_id: int,
    leader_view: RaftGroupView,
    ordinals: OrdinalsById,
) -> Iterator[Reason]:
    subject = f"In raft group {group}, {format_raft_member(raft_id, ordinals)}"
    if view.state == "Learner" or view.state is None:
        state = view.state or "unknown"
        yield Reason("not_voter", f"{subject} is not a voter. Its raft state is {state}.", raft_id, group)

    if view.leader != leader_id:
        reported = "no leader" if view.leader is None else f"raft id {view.leader} as leader"
        text = f"{subject} reports {reported}, but the leader is {format_raft_member(leader_id, ordinals)}."
        yield Reason("leaders_differ", text, raft_id, group)

    if view.term is None or leader_view.term is None or view.term < leader_view.term:
        text = f"{subject} is in term {view.term}, but the leader is in term {leader_view.term}."
        yield Reason("term_behind", text, raft_id, group)

    if view.voters != leader_view.voters:
        text = (
            f"{subject} reports voters {_format_voter_sets(view.voters)}, but the leader reports"
            f" {_format_voter_sets(leader_view.voters)}."
        )
        # The member that reports other voters is not necessarily the member to replace.
        yield Reason("membership_differs", text, raft_id, group, hint_values={"ordinal": None})


def _check_lag(
    group: str,
    raft_id: int,
    view: RaftGroupView,
    leader_view: RaftGroupView,
    limits: HealthLimits,
    ordinals: OrdinalsById,
) -> Iterator[Reason]:
    lag = compute_lag(view, leader_view)
    if lag is None:
        text = f"In raft group {group}, the lag of {format_raft_member(raft_id, ordinals)} is unknown."
        yield Reason("lag_unknown", text, raft_id, group)
    elif lag > limits.max_lag:
        text = (
            f"In raft group {group}, {format_raft_member(raft_id, ordinals)} is {lag} log entries behind the"
            f" leader. The limit is {limits.max_lag}."
        )
        yield Reason("lagging", text, raft_id, group)


def _format_voter_sets(voter_sets: tuple[frozenset[int], ...]) -> str:
    return " + ".join(str(sorted(voters)) for voters in voter_sets) or "none"
