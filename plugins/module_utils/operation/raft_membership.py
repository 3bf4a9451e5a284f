# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interlock of a replacement: what a member is to its raft groups, and what speaks against touching it.
Pure.

A member may be taken out, and one with an empty volume may start, only while one live member leads every
group, and a majority of voters lives and is caught up without it.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..cluster import names
from ..cluster.content import find_content_differences, find_unverified_content, has_all_records
from ..cluster.evaluation import without_reasons
from ..cluster.model import Health, Member, Observation, Reason
from ..cluster.raft import (
    HealthLimits,
    compute_lag,
    get_leader_views,
    has_empty_log,
    has_quorum,
    is_caught_up,
    is_following_leader,
)
from ..reasons import get_rule
from ..server.metrics import RaftGroupView
from . import state_annotations

MIN_VOTERS_FOR_REMOVAL = 3  # voters from which one may be taken
# How the new member stands when its join has stopped on the way.
JOIN_STALLED, JOIN_OUTSIDE_CLUSTER = "stalled", "outside"
# Empty, where the server is one whose new members wait to be taken in.
JOIN_AWAITING_ADMISSION = "waiting"


@dataclass(frozen=True)
class RaftMembership:
    """One member as the leaders of the groups see it."""

    member: Member
    leader_statuses: t.Mapping[str, RaftGroupView]  # group -> what its leader says
    voter_in_groups: frozenset[str]  # groups in which it has a vote
    known_to_groups: frozenset[str]  # groups that know it at all
    # it answers as a voter of every group, follows every leader, and is not known to lack anything
    is_serving: bool


def build_raft_membership(m: Member, seen: Observation, verdict: Health) -> RaftMembership:
    """Where a member stands."""
    leaders = get_leader_views(seen, verdict)
    votes = set()
    known = set()
    for name, head in leaders.items():
        if any(m.id in voters for voters in head.voters):
            votes.add(name)
        if name in votes or m.id in head.nodes:
            known.add(name)

    complete = has_all_records(m, seen) is not False and not is_waiting_for_snapshot(m, verdict)
    serves = complete and _is_following_as_voter(m, leaders, votes, verdict)
    return RaftMembership(m, leaders, frozenset(votes), frozenset(known), serves)


def _is_following_as_voter(
    m: Member, heads: t.Mapping[str, RaftGroupView], votes: set[str], verdict: Health
) -> bool:
    if m.pod is None or m.pod.terminating or not m.raft or not verdict.groups:
        return False
    for group in verdict.groups:
        view = m.raft.get(group.name)
        if view is None or group.name not in votes:
            return False
        if not is_following_leader(m.id, view, group.leader, heads[group.name]):
            return False
        if has_empty_log(view):  # what it had is lost, although it votes
            return False
    return True


def is_waiting_for_snapshot(m: Member, verdict: Health) -> bool:
    """Does it wait for a snapshot that may never end?"""
    return any(r.code == "snapshot_unfinished" and r.member == m.ordinal for r in verdict.reasons)


def find_other_members_missing_records(ordinal: int, seen: Observation) -> list[Reason]:
    """What only another member's own replacement mends, which cannot begin before this one has ended."""
    others = {m.ordinal for m in seen.members if m.ordinal != ordinal and has_all_records(m, seen) is False}
    return [
        reason
        for reason in (*find_content_differences(seen), *find_unverified_content(seen))
        if reason.member in others
    ]


def find_reasons_from_offline_members(seen: Observation, verdict: Health) -> list[Reason]:
    """The same of members whose claim is set aside, as where two of five are lost, or that are fenced."""
    aside = {m.ordinal for m in seen.members if m.pod is None and m.pvc and m.pvc.terminating}
    aside |= {m.ordinal for m in seen.members if is_fenced(m, seen)}
    return [r for r in verdict.reasons if aside and (r.member in aside or get_rule(r.code).is_side_effect)]


def find_common_leader_id(verdict: Health) -> int | None:
    """The raft id of the one member that leads every group."""
    ids = {g.leader for g in verdict.groups}
    return ids.pop() if len(ids) == 1 else None


def find_replacement_blockers(
    membership: RaftMembership,
    seen: Observation,
    verdict: Health,
    limits: HealthLimits,
    keeps_vote: bool = False,
) -> tuple[Reason, ...]:
    """Everything against acting on this member now; nothing is a go.

    :param keeps_vote: it neither leaves nor joins, so that who leads the groups does not matter.
    """
    found = []
    for reason in verdict.reasons:
        shared = reason.code == "claim_shared" and reason.member == membership.member.ordinal
        if shared or reason.code in ("split_brain", "asleep"):
            found.append(reason)

    if not seen.pvcs_readable:
        found += seen.read_errors
    if not verdict.groups:
        found += verdict.reasons[:1]

    found += [*_check_pvc_readers(membership.member, seen), *_check_voter_configuration(membership, verdict)]
    if keeps_vote:
        return (*found, *_check_remaining_majority(membership, seen, limits))
    return (*found, *_check_member_can_stop(membership, verdict), *find_join_blockers(membership, verdict))


def is_fenced(m: Member, seen: Observation) -> bool:
    """Is it the member that the playbook ``fence`` keeps from starting?"""
    note = state_annotations.read_record(
        state_annotations.StoppedMemberRecord,
        seen.sts.annotations if seen.sts else {},
        names.FENCED_ANNOTATION,
    )
    return note is not None and note.ordinal == m.ordinal


def _check_pvc_readers(m: Member, seen: Observation) -> t.Iterator[Reason]:
    """Who only reads its volume harms no data, and keeps Kubernetes from taking the claim away."""
    fence = names.fence_pod_name(seen.sts.name) if seen.sts else ""
    for mount in m.pvc.mounts if m.pvc else ():
        if mount.read_only and mount.ordinal != m.ordinal and mount.pod != fence:
            text = f"pod {mount.pod} reads the volume of member {m.ordinal}: its claim cannot go meanwhile"
            yield Reason("claim_shared", text, m.ordinal)


def _check_voter_configuration(membership: RaftMembership, verdict: Health) -> t.Iterator[Reason]:
    ordinal = membership.member.ordinal
    for group in verdict.groups:
        if group.leader is None:
            yield from (r for r in group.reasons if r.code == "no_leader")
            continue
        head = membership.leader_statuses[group.name]
        voters = frozenset().union(*head.voters)

        if group.name in membership.voter_in_groups and len(voters) < MIN_VOTERS_FOR_REMOVAL:
            text = (
                f"{group.name} has the voters {sorted(voters)}: without one of {len(voters)} it could not"
                " lose another"
            )
            yield Reason("too_few_voters", text, ordinal, group.name)

        if (
            head.membership_log_index is None
            or head.applied is None
            or head.applied < head.membership_log_index
        ):
            text = f"{group.name}: who votes is not yet settled"
            yield Reason("membership_changing", text, group=group.name)


def _check_remaining_majority(
    membership: RaftMembership, seen: Observation, limits: HealthLimits
) -> t.Iterator[Reason]:
    """A majority must follow without it; one that lacks records follows as well as any."""
    m = membership.member
    others = [other for other in seen.members if other.ordinal != m.ordinal and other.raft]

    for name, head in membership.leader_statuses.items():
        following = set()
        for other in others:
            view = (other.raft or {}).get(name)
            if is_caught_up(other.id, view, head.id, head, limits):
                following.add(other.id)

        if not has_quorum(head.voters, following):
            text = f"member {m.ordinal} cannot be done without: only {sorted(following)} follow in {name}"
            yield Reason("would_break_quorum", text, m.ordinal, name)


def _check_member_can_stop(membership: RaftMembership, verdict: Health) -> t.Iterator[Reason]:
    """Why the others could not do without it. That no node would take it again says nothing here: that is
    mostly about its volume, and it gets another.
    """
    ordinal = membership.member.ordinal
    if any(group.leader is None for group in verdict.groups):
        return
    for restart in verdict.restart_safety:
        if restart.ordinal == ordinal and not restart.is_safe and restart.code != "nowhere_to_go":
            text = f"member {ordinal} cannot be done without: {restart.reason}"
            yield Reason("would_break_quorum", text, ordinal)


def find_join_blockers(membership: RaftMembership, verdict: Health) -> t.Iterator[Reason]:
    """Joining and leaving go group by group on the member that is asked, and stay half done at the first
    group that it does not lead.
    """
    m = membership.member
    led = {group.name: group.leader for group in verdict.groups if group.leader is not None}
    mine = sorted(name for name, leader in led.items() if leader == m.id)

    if mine and len(led) > 1:
        text = (
            f"member {m.ordinal} itself leads {', '.join(mine)}; when it goes, the groups are mostly"
            " led by different members"
        )
        yield Reason("member_leads", text, m.ordinal)
    elif len(set(led.values())) > 1:
        apart = "; ".join(f"{name} by raft id {leader}" for name, leader in sorted(led.items()))
        text = f"leaving and joining need one leader for all groups, but they are led apart: {apart}"
        yield Reason("join_blocked", text)


def classify_stalled_join(
    membership: RaftMembership, limits: HealthLimits, needs_admission: bool = False
) -> str:
    """How a new member's join has stopped, if it looks so; one that is still being filled is on its way.

    ``STALLED``: some group has taken it and another has not made a voter of it. ``OUTSIDE``: it has data,
    and no group knows it. ``WAITING``: no group knows it, and it is empty; all that such a server says of
    voters then stands in its own configuration.
    """
    m = membership.member
    heads = membership.leader_statuses
    if m.pod is None or not m.pod.container_running or m.raft is None or not heads:
        return ""

    for name in membership.known_to_groups - membership.voter_in_groups:
        entries = compute_lag(m.raft.get(name), heads[name])
        if entries is None or entries > limits.max_lag:
            return ""

    if membership.known_to_groups:
        return JOIN_STALLED if membership.voter_in_groups != heads.keys() else ""
    if needs_admission and all(map(has_empty_log, m.raft.values())):
        return JOIN_AWAITING_ADMISSION
    return JOIN_OUTSIDE_CLUSTER if any(view.voters or view.applied for view in m.raft.values()) else ""


def find_raft_address(membership: RaftMembership, seen: Observation) -> str:
    """Where the groups reach it: as one of them says, else as they reach the others, since pods' names differ
    by the ordinal alone.

    What the member says itself is not asked for: it is new, and nobody has proven yet who it is.
    """
    m = membership.member
    nodes = [head.nodes for _group, head in sorted(membership.leader_statuses.items())]
    for known in nodes:
        if m.id in known:
            return known[m.id]

    name = seen.sts.name if seen.sts else ""
    for known in nodes:
        for other in seen.members:
            pod = f"{name}-{other.ordinal}"
            reached = known.get(other.id, "")
            if reached.startswith((f"{pod}.", f"{pod}:")):
                return f"{name}-{m.ordinal}{reached.removeprefix(pod)}"
    return ""


def ignore_operation_reasons(verdict: Health) -> Health:
    """The verdict without what the replacement itself says, and operations that may wait for it."""
    return without_reasons(verdict, ("replacement_unfinished", "scale_unfinished", "member_fenced"))
