# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The raft index that a backup stands behind, group by group. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import content
from ..cluster.model import Health, Member, Observation, Reason
from ..cluster.raft import HealthLimits, get_leader_views, is_caught_up
from ..reasons import get_rule
from ..server.content import RecordLists, build_record_digest
from ..server.metrics import RaftGroupView
from ..server.profiles import SNAPSHOT_EMPTY, RaftSnapshotBehavior

LogIndexByGroup = t.Mapping[str, int]  # group -> log index


def list_backup_blockers(verdict: Health) -> tuple[Reason, ...]:
    """Why no copy would be worth anything now; where nothing bars, every group has one leader and one
    membership.
    """
    found = tuple(r for r in verdict.reasons if get_rule(r.code).blocks_backup)
    if not verdict.groups and not found:
        return (Reason("no_leader", "no raft group could be read"),)
    return found


def read_commit_indexes(seen: Observation, verdict: Health) -> dict[str, int]:
    """What is committed in every group at least: what its leader has applied."""
    return {name: head.applied or 0 for name, head in get_leader_views(seen, verdict).items()}


def choose_voter_to_copy(
    seen: Observation, verdict: Health, limits: HealthLimits, wanted: int | None = None
) -> Member | Reason:
    """Whom to copy: a voter of every group that is caught up, holds everything and serves; rather one that
    leads nothing; of these the highest ordinal.

    Where two sides disagree, and neither is known to lack anything, a person says which is right, by
    ``wanted``.
    """
    disputed = content.find_ambiguous_surplus(seen)
    if disputed and wanted is None:
        return disputed
    incomplete = find_incomplete_members(seen, wanted)
    if wanted in incomplete:
        return incomplete[wanted]
    fit = _rank_copy_candidates(seen, verdict, limits, incomplete)

    if wanted is not None:
        for m in fit:
            if m.ordinal == wanted:
                return m
        text = f"member {wanted} is no caught-up voter of every group, so its copy would lack writes"
        if wanted in _list_ordinals_with_terminating_pvc(seen):
            text = f"the claim of member {wanted} is being deleted, and nothing is copied of such a one"
        return Reason("voter_not_fit", text, wanted)

    if fit:
        return fit[0]
    if incomplete:
        return next(iter(incomplete.values()))
    text = "no member is a caught-up voter of every group with a volume of its own"
    if going := _list_ordinals_with_terminating_pvc(seen):
        text += f"; the claims of members {', '.join(map(str, going))} are being deleted"
    return Reason("no_voter_fit", text)


def _list_ordinals_with_terminating_pvc(seen: Observation) -> list[int]:
    """Members whose claim somebody has deleted: no snapshot is taken of it, and once its pod has stopped
    nobody mounts it any more.
    """
    return [m.ordinal for m in seen.members if m.pvc and m.pvc.terminating]


def choose_member_for_comparison(
    seen: Observation, verdict: Health, limits: HealthLimits, source: Member | Reason
) -> Member | None:
    """Whose records are held against a copy of ``source``: another's that holds everything, if one does."""
    fit = _rank_copy_candidates(seen, verdict, limits, find_incomplete_members(seen))
    others = fit
    if isinstance(source, Member):
        others = [m for m in fit if m.ordinal != source.ordinal]
    return next(reversed(others or fit), None)


def find_incomplete_members(seen: Observation, wanted: int | None = None) -> dict[int | None, Reason]:
    """Members that lack something, or may; not the one that only holds more, where a person has ``wanted``
    it.
    """
    found = {
        r.member: r for r in (*content.find_content_differences(seen), *content.find_unverified_content(seen))
    }
    disputed = content.find_ambiguous_surplus(seen)
    if disputed and disputed.member == wanted:
        found.pop(wanted)
    return found


def _rank_copy_candidates(
    seen: Observation, verdict: Health, limits: HealthLimits, incomplete: t.Container[int | None]
) -> list[Member]:
    """Whoever can be copied, the best first."""
    leaders = [group.leader for group in verdict.groups]
    fit = [
        m
        for m in seen.members
        if m.ordinal not in incomplete and _is_copy_candidate(m, seen, verdict, limits)
    ]

    def rank(m: Member) -> tuple[int, int]:
        groups_led = leaders.count(m.id)
        return groups_led, -m.ordinal

    return sorted(fit, key=rank)


def find_caught_up_ordinals(seen: Observation, verdict: Health, limits: HealthLimits) -> set[int]:
    """Return the members that vote in every group, are caught up, and have all records."""
    return {m.ordinal for m in _rank_copy_candidates(seen, verdict, limits, find_incomplete_members(seen))}


def has_usable_pvc(member: Member) -> bool:
    """Return whether the member has a bound PVC that is not being deleted."""
    return member.pvc is not None and member.pvc.phase == "Bound" and not member.pvc.terminating


def _is_copy_candidate(m: Member, seen: Observation, verdict: Health, limits: HealthLimits) -> bool:
    if m.pod is None or m.pod.terminating or not m.raft:
        return False
    if not has_usable_pvc(m):
        return False
    leads = get_leader_views(seen, verdict)

    for group in verdict.groups:
        head = leads.get(group.name)
        if head is None or head.applied is None:  # there is no fence to be behind
            return False
        view = m.raft.get(group.name)
        if m.id not in group.voters or not is_caught_up(m.id, view, group.leader, head, limits):
            return False
        if m.raft[group.name].state not in ("Leader", "Follower"):
            return False
    return bool(verdict.groups)


def list_lagging_groups(m: Member, fence: LogIndexByGroup) -> list[Reason]:
    """Groups in which a member has not applied all that the fence asks for."""
    found = []
    for name, mark in sorted(fence.items()):
        view = (m.raft or {}).get(name)
        applied = view.applied if view else None
        if applied is None or applied < mark:
            has = "unknown" if applied is None else applied
            text = f"{name}: member {m.ordinal} has applied {has} of {mark}"
            found.append(Reason("fence_not_reached", text, m.ordinal, name))

    return found


def list_raft_changes(
    before: tuple[Observation, Health], after: tuple[Observation, Health]
) -> tuple[Reason, ...]:
    """What was not the same after a copy as before it; a copy between two looks that agree lies in one term
    of one leader.
    """
    one = get_leader_views(*before)
    two = get_leader_views(*after)
    found = []
    for name in sorted(one.keys() - two.keys()):
        found.append(Reason("bracket_broken", f"{name} could not be read after the copy", group=name))

    for name in sorted(one.keys() & two.keys()):
        then = _read_leadership_state(one[name])
        now = _read_leadership_state(two[name])
        for what, was in then.items():
            if was != now[what]:
                text = f"{name}: its {what} was {was} before the copy and {now[what]} after it"
                found.append(Reason("bracket_broken", text, group=name))

    _seen, verdict = after
    return (*found, *list_backup_blockers(verdict))


def _read_leadership_state(head: RaftGroupView) -> dict[str, object]:
    """What a copy may not see change."""
    return {"leader": head.id, "term": head.term, "voters": _list_voter_sets(head)}


def describe_raft_groups(seen: Observation, verdict: Health) -> Object:
    """Every group as a manifest tells it."""
    told = {}
    for name, head in sorted(get_leader_views(seen, verdict).items()):
        members = {}
        for m in seen.members:
            view = (m.raft or {}).get(name)
            if view:
                state = {"applied": view.applied, "last_log": view.last_log, "state": view.state}
                members[str(m.ordinal)] = state

        told[name] = {
            "leader": head.id,
            "term": head.term,
            "committed": head.applied,
            "last_log": head.last_log,
            "voters": _list_voter_sets(head),
            "nodes": {str(number): address for number, address in sorted(head.nodes.items())},
            "members": members,
        }
    return told


def _list_voter_sets(view: RaftGroupView) -> list[list[int]]:
    return [sorted(c) for c in view.voters]


def list_copy_problems(
    said: t.Mapping[str, RaftGroupView], fence: t.Mapping[str, int], groups: t.Mapping[str, t.Any]
) -> tuple[Reason, ...]:
    """What an opened copy does not have that the manifest demands: every entry up to the fence, the term, the
    voters.
    """
    found = []
    for name, mark in sorted(fence.items()):
        view = said.get(name)
        if view is None or view.last_log is None:
            texts = ["the copy tells no log index"]
        else:
            texts = _list_group_problems(view, view.last_log, mark, groups[name])
        found += [Reason("copy_short", f"{name}: {text}", group=name) for text in texts]

    return tuple(found)


def find_torn_logs(
    opened: t.Mapping[str, RaftGroupView], snapshots: RaftSnapshotBehavior
) -> tuple[Reason, ...]:
    """Return the groups whose log was read before their records were.

    Raft discards such a log, and the restored member would look like one that lost records.
    """
    return tuple(
        Reason("copy_short", f"{name}: the copy's log is older than its records", group=name)
        for name, view in sorted(opened.items())
        if snapshots.completeness == SNAPSHOT_EMPTY and content.has_installed_leader_snapshot(view, snapshots)
    )


def _list_group_problems(
    view: RaftGroupView, end: int, mark: int, wanted: t.Mapping[str, t.Any]
) -> list[str]:
    """The same of one group, whose log ends there."""
    found = []
    if end < mark:
        found.append(f"the copy's log ends at {end}, {mark} was committed before it was made")

    if (view.term or 0) < wanted["term"]:
        found.append(f"the copy is in term {view.term}, the cluster was in {wanted['term']}")
    voters = _list_voter_sets(view)
    if voters != wanted["voters"]:
        found.append(f"the copy knows voters {voters}, the cluster had {wanted['voters']}")
    return found


def describe_copy_raft_state(said: t.Mapping[str, RaftGroupView]) -> Object:
    """What an opened copy has, as a manifest tells it."""
    told = {}
    for name, view in sorted(said.items()):
        told[name] = {
            "last_log": view.last_log,
            "applied": view.applied,
            "applied_term": view.applied_term,
            "voters": _list_voter_sets(view),
        }
    return told


def count_unapplied_entries(view: RaftGroupView, end: int) -> int:
    """How many entries up to this one a copy has in its log alone: what they change, its records lack."""
    return max(0, end - (view.applied or 0))


def describe_copy_records(group: str, view: RaftGroupView, records: RecordLists) -> Object:
    """The records of an opened copy, as a manifest tells them: by the first character of their keys."""
    return {
        "group": group,
        "unapplied": count_unapplied_entries(view, view.last_log or 0),
        "records": build_record_digest(records),
    }
