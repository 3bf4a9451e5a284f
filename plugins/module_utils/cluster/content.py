# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the members hold, where a server's snapshots do not carry it whole: raft does not say it. Pure.

A member that was filled by such a snapshot has the leader's term, its applied index and lag 0 (measured on
RobustMQ v0.4.11 and v0.1.28).
"""

from __future__ import annotations

import json
import re
import typing as t

from ..server.content import RecordComparison
from ..server.metrics import RaftGroupView
from ..server.profiles import (
    INTERNAL_KEY_PREFIX,
    PROFILES,
    SNAPSHOT_COMPLETE,
    SNAPSHOT_EMPTY,
    SNAPSHOT_KEEPS_DELETED,
    RaftSnapshotBehavior,
)
from ..untrusted import parse_json_object
from .model import Health, Member, Observation, Reason
from .names import KEY_PREFIX
from .raft import compute_lag, get_leader_views, is_following_leader

# On the StatefulSet: the raft groups in which a member installed an empty snapshot, by the UID of its PVC.
SNAPSHOT_INSTALLS_ANNOTATION = f"{KEY_PREFIX}snapshot-installs"
_GROUP_NAME_PATTERN = re.compile(r"[a-z]{1,20}_[0-9]{1,5}")

# What a snapshot does, and what then is wrong with whoever was filled by it.
SNAPSHOT_DEFECT_DESCRIPTIONS = {
    SNAPSHOT_EMPTY: ("brings nothing", "lacks what was written meanwhile"),
    SNAPSHOT_KEEPS_DELETED: ("deletes nothing", "still has what was deleted meanwhile"),
}


class ComparableMembers(t.NamedTuple):
    """Members whose content can be compared now: they follow one leader closely."""

    leader_id: int  # raft id
    members: tuple[Member, ...]  # the leader among them
    is_first_term: bool = False  # it has led from the beginning, so that no snapshot has ever filled it


def find_comparable_members(
    members: t.Sequence[Member], group: str, snapshots: RaftSnapshotBehavior, force: bool = False
) -> ComparableMembers | None:
    """None where there is nobody to compare with, or no need.

    Where every log reaches back to its beginning, nobody can have been filled by a snapshot.

    :param group: whose leader the others are compared with. :param always: whether there is a need or not.
    """
    if not force and not has_purged_log(members):
        return None
    views = {m.id: m.raft[group] for m in members if m.raft and group in m.raft}
    leaders = [member for member, view in views.items() if view.state == "Leader"]
    if len(leaders) != 1:
        return None

    leader = leaders[0]
    head = views[leader]
    near = []
    for m in members:
        view = views.get(m.id)
        if view is None or m.pod is None or m.pod.terminating:
            continue
        behind = compute_lag(view, head)
        close = behind is not None and behind <= snapshots.lag_threshold_entries
        if close and is_following_leader(m.id, view, leader, head):
            near.append(m)
    if len(near) < 2 or leader not in {m.id for m in near}:  # a terminating leader still answers
        return None
    return ComparableMembers(leader, tuple(near), head.term == 1)


def has_separate_clusters(members: t.Sequence[Member], group: str) -> bool:
    """Has each member founded a cluster of its own? Who does not answer may be one of another's."""
    there = [m for m in members if m.pod is not None or m.pvc is not None]
    for m in there:
        view = (m.raft or {}).get(group)
        itself = frozenset({m.id})
        if view is None or view.state != "Leader" or view.voters != (itself,):
            return False
    return len(there) > 1


def has_only_empty_separate_clusters(seen: Observation) -> bool:
    """Does each lead a cluster of its own, and hold nothing at all?"""
    there = [m for m in seen.members if m.pod is not None or m.pvc is not None]
    groups = {name for m in there for name in m.raft or {}}
    if not any(has_separate_clusters(there, name) for name in groups):
        return False

    found = seen.content_comparisons or {}
    return all(found.get(m.ordinal) == RecordComparison() for m in there)


def find_content_differences(seen: Observation) -> t.Iterator[Reason]:
    """Members that do not hold what they should; no lag shows it."""
    for m in seen.members:
        found = (seen.content_comparisons or {}).get(m.ordinal)
        if found is None or m.pod is None:
            continue
        if found.missing:
            text = (
                f"{m.pod.name} lacks {found.missing} of the {found.record_count} records that the others hold"
            )
            yield Reason("content_missing", text + _format_difference_location(found, seen), m.ordinal)
        if found.surplus:
            whose = "the others do" if _is_kv_group_leader(m, seen) else "its leader does"
            text = f"{m.pod.name} holds {found.surplus} records that {whose} not hold"
            yield Reason("content_surplus", text + _format_difference_location(found, seen), m.ordinal)
        if found.stale:
            text = f"{m.pod.name} has {found.stale} records in another version than the others hold"
            yield Reason("content_stale", text + _format_difference_location(found, seen), m.ordinal)


def _format_difference_location(found: RecordComparison, seen: Observation) -> str:
    """As much as is known: a server lists values and no keys, and any group may keep its own records."""
    places = [kind.replace("_", " ") for kind in found.differing_record_kinds]
    profile = PROFILES.get(seen.profile)
    if profile and found.differing_key_prefixes:
        group = "" if INTERNAL_KEY_PREFIX in found.differing_key_prefixes else f"{profile.kv_raft_group}, "
        ends = dict.fromkeys([found.differing_key_prefixes[0], found.differing_key_prefixes[-1]])
        places.append(f"{group}keys that begin with {' to '.join(map(repr, ends))}")
    return f" ({'; '.join(places)})" if places else ""


def _is_kv_group_leader(m: Member, seen: Observation) -> bool:
    """Is it the one that the others were compared with?"""
    profile = PROFILES.get(seen.profile)
    view = (m.raft or {}).get(profile.kv_raft_group) if profile else None
    return view is not None and view.state == "Leader"


def find_unverified_content(seen: Observation) -> t.Iterator[Reason]:
    """Why a member is not proven to hold everything; nothing where the server's snapshots are complete."""
    for m in seen.members:
        found = (seen.content_comparisons or {}).get(m.ordinal)
        if found is not None and found.error:
            text = f"what member {m.ordinal} holds could not be compared: {found.error}"
            yield Reason("content_unknown", text, m.ordinal)

        if filled := _list_groups_missing_records(m, seen):
            does, then = SNAPSHOT_DEFECT_DESCRIPTIONS[SNAPSHOT_EMPTY]
            text = (
                f"member {m.ordinal} was filled by a snapshot in {', '.join(filled)}, and one {does}"
                f" on this server: it {then}, which no list shows whole"
            )
            yield Reason("filled_by_snapshot", text, m.ordinal)


def has_all_records(m: Member, seen: Observation) -> bool | None:
    """Has it got what it should have, as far as lists show it? None: it could not be compared.

    Where snapshots bring nothing, one that only holds *more* than its leader is no damaged one: it may be the
    one that still has it.
    """
    found = (seen.content_comparisons or {}).get(m.ordinal)
    if found is not None and found.error:
        return None
    if found is not None and (
        found.missing
        or found.stale
        or (found.surplus and seen.snapshot_behavior.completeness != SNAPSHOT_EMPTY)
    ):
        return False
    return not _list_groups_missing_records(m, seen)


def find_ambiguous_surplus(seen: Observation) -> Reason | None:
    """The member that only holds more than its leader, where snapshots bring nothing: one of both is wrong,
    and nothing here tells which.
    """
    if seen.snapshot_behavior.completeness != SNAPSHOT_EMPTY:
        return None

    content = seen.content_comparisons or {}
    more = {ordinal for ordinal, found in content.items() if found.surplus and not found.missing}
    return next((r for r in find_content_differences(seen) if r.member in more), None)


def check_content_identical(seen: Observation) -> tuple[Reason, ...]:
    """Why the members are not known to hold the same; one that is alone has nobody to differ from."""
    found = [*find_content_differences(seen), *find_unverified_content(seen)]
    if found or len(seen.members) < 2:
        return tuple(found)
    if seen.content_comparisons is None and not has_purged_log(seen.members):
        return ()  # all have it from one log, whole
    compared = seen.content_comparisons or {}
    return tuple(
        Reason("content_unknown", f"member {m.ordinal} was not compared with the others", m.ordinal)
        for m in seen.members
        if m.ordinal not in compared
    )


def warn_if_content_not_compared(seen: Observation) -> t.Iterator[Reason]:
    """One line, which no hint follows, where nothing was compared: it is a fact about the server and stays
    for as long as that runs.
    """
    fault = SNAPSHOT_DEFECT_DESCRIPTIONS.get(seen.snapshot_behavior.completeness)
    if (
        fault is None
        or seen.content_comparisons is not None
        or len(seen.members) < 2
        or not has_purged_log(seen.members)
    ):
        return
    does, then = fault
    text = (
        f"what the members hold is not compared: from {seen.snapshot_behavior.lag_threshold_entries} entries behind on, this server"
        f" fills a member by a snapshot that {does}; with lag 0 it then {then}"
    )
    yield Reason("content_unknown", text)


def has_installed_leader_snapshot(view: RaftGroupView, snapshots: RaftSnapshotBehavior) -> bool:
    """Did this member take its newest snapshot, or one shortly before it, from its leader?

    Whoever makes its own keeps the entries of the window before it; whoever is given one has none of them.
    """
    if view.purged is None or view.snapshot is None:
        return False
    return view.snapshot - view.purged < snapshots.lag_threshold_entries


def needs_leader_snapshot(view: RaftGroupView, head: RaftGroupView) -> bool:
    """Is it to a snapshot of its leader that a member owes its next entry? Then it stands where one ends, or
    lacks entries that the leader's log no longer has.
    """
    return view.applied == view.snapshot or (view.last_log or 0) < (head.purged or 0)


def build_content_cache_key(m: Member, snapshots: RaftSnapshotBehavior) -> tuple[object, ...]:
    """What a member's content hangs on: while this stays the same, it holds what it held before, and what its
    log has brought since.
    """
    if m.pod is None:
        return ()
    return (
        m.pod.uid,
        m.pod.restart_count,
        m.pod.started_at,
        *_list_groups_with_installed_snapshot(m, snapshots),
    )


def _list_groups_with_installed_snapshot(m: Member, snapshots: RaftSnapshotBehavior) -> list[str]:
    """The groups in which a snapshot of the leader filled it."""
    return sorted(
        name for name, view in (m.raft or {}).items() if has_installed_leader_snapshot(view, snapshots)
    )


def _list_groups_missing_records(m: Member, seen: Observation) -> list[str]:
    """Return the raft groups in which the member installed an empty snapshot, now or as recorded earlier."""
    if seen.snapshot_behavior.completeness != SNAPSHOT_EMPTY:
        return []
    recorded = _read_recorded_snapshot_installs(seen).get(m.pvc.uid, []) if m.pvc else []
    return sorted({*_list_groups_with_installed_snapshot(m, seen.snapshot_behavior), *recorded})


def _read_recorded_snapshot_installs(seen: Observation) -> dict[str, list[str]]:
    """Return the raft groups by the UID of the PVC. Invalid parts of the annotation are ignored."""
    try:
        recorded = parse_json_object(
            seen.sts.annotations.get(SNAPSHOT_INSTALLS_ANNOTATION) if seen.sts else None
        )
    except ValueError:
        return {}
    return {
        uid: [name for name in groups if isinstance(name, str) and _GROUP_NAME_PATTERN.fullmatch(name)]
        for uid, groups in recorded.items()
        if isinstance(groups, list)
    }


def build_snapshot_installs_annotation(seen: Observation) -> str | None:
    """Return the new value of ``SNAPSHOT_INSTALLS``, or None if there is no new snapshot install to record.

    Raft's metrics show an install only for the next ``Snapshots.window`` entries, but the records stay
    missing. The annotation names the PVC by its UID, so a repair, which creates a new PVC, ends the finding.
    """
    if seen.sts is None or seen.snapshot_behavior.completeness != SNAPSHOT_EMPTY:
        return None
    recorded = _read_recorded_snapshot_installs(seen)
    current = {}
    for m in seen.members:
        if m.pvc is None or m.pvc.terminating:
            continue
        # A log that is purged beyond the snapshot only means that the snapshot metric is outdated.
        installed = {
            name
            for name, view in (m.raft or {}).items()
            if has_installed_leader_snapshot(view, seen.snapshot_behavior)
            and (view.snapshot or 0) >= (view.purged or 0)
        }
        if groups := installed.union(recorded.get(m.pvc.uid, ())):
            current[m.pvc.uid] = sorted(groups)
    is_new = any(set(groups) - set(recorded.get(uid, ())) for uid, groups in current.items())
    return json.dumps(current, sort_keys=True) if is_new else None


def has_purged_log(members: t.Iterable[Member]) -> bool:
    """Has anybody's log lost its beginning, so that a snapshot may have filled whoever lacked it?"""
    return any(view.purged is not None for m in members for view in (m.raft or {}).values())


def format_log_window_warning(snapshots: RaftSnapshotBehavior, away_ms: int) -> list[str]:
    """A plan's line about it: how fast may be written before whoever is away for so long falls out of the
    log.
    """
    fault = SNAPSHOT_DEFECT_DESCRIPTIONS.get(snapshots.completeness)
    if fault is None:
        return []
    _does, then = fault
    rate = round(1000 * snapshots.lag_threshold_entries / max(1, away_ms))
    return [
        (
            f"a member for whose absence {snapshots.lag_threshold_entries} entries or more are written (here from some"
            f" {rate} a second on) {then}, at lag 0"
        )
    ]


# How fast is written, and who would not find its next entry in the log any more

MIN_RATE_SAMPLE_SECONDS = 2.0  # a shorter time says little
MAX_RATE_SAMPLES = 20  # that are kept: writers who paused for a restart write on as fast as before it
SUSTAINED_RATE_SAMPLES = 5  # measurements that tell how it is now
MEMBER_START_SECONDS = 8.0  # from the release of a member until it follows
DOWNTIME_SAFETY_FACTOR = 1.5  # writers are not steady, nor is an absence


class WriteRate(t.NamedTuple):
    """How fast the groups' logs grow, of the fastest, as last measured."""

    measured_at: float = 0.0  # Unix seconds
    last_log_indexes: t.Mapping[str, int] = {}  # group -> where its log ended then
    entries_per_second: tuple[float, ...] = ()  # entries a second, the newest last


def get_leader_log_indexes(seen: Observation, verdict: Health) -> dict[str, int]:
    """Where the log of every group's leader ends."""
    leaders = get_leader_views(seen, verdict)
    return {name: head.last_log for name, head in leaders.items() if head.last_log is not None}


def measure_write_rate(before: WriteRate, seen: Observation, verdict: Health) -> WriteRate:
    """The pace after this look."""
    passed = seen.timestamp - before.measured_at
    if before.last_log_indexes and passed < MIN_RATE_SAMPLE_SECONDS:
        return before

    ends = get_leader_log_indexes(seen, verdict)
    grown = [
        end - before.last_log_indexes[group]
        for group, end in ends.items()
        if group in before.last_log_indexes
    ]
    if not grown:
        return WriteRate(seen.timestamp, ends, before.entries_per_second)

    rate = max(0.0, *grown) / passed
    rates = (*before.entries_per_second, rate)
    return WriteRate(seen.timestamp, ends, rates[-MAX_RATE_SAMPLES:])


def has_incomplete_snapshots(snapshots: RaftSnapshotBehavior) -> bool:
    """Does whoever falls out of the log lack something for good?"""
    return snapshots.completeness != SNAPSHOT_COMPLETE


def check_write_rate(
    pace: WriteRate, snapshots: RaftSnapshotBehavior, ordinal: int, downtime_seconds: float
) -> Reason | None:
    """Why a member may not be away for so long now: at the highest of the last rates it would fall out of the
    log.

    :param seconds: that it is expected to be away, all told.
    """
    if not has_incomplete_snapshots(snapshots) or not pace.entries_per_second:
        return None
    rate = max(pace.entries_per_second)
    if rate * downtime_seconds < snapshots.lag_threshold_entries:
        return None

    text = (
        f"{rate:.0f} entries a second are written: member {ordinal} would miss some {rate * downtime_seconds:.0f} in"
        f" {downtime_seconds:.0f} s, and the log keeps {snapshots.lag_threshold_entries}"
    )
    return Reason("log_window", text, ordinal)


def is_write_rate_persistently_high(pace: WriteRate, snapshots: RaftSnapshotBehavior, seconds: float) -> bool:
    """Was it so at every one of the last measurements?"""
    newest = pace.entries_per_second[-SUSTAINED_RATE_SAMPLES:]
    if len(newest) < SUSTAINED_RATE_SAMPLES:
        return False
    missed = min(newest) * seconds
    return missed >= snapshots.lag_threshold_entries


def would_miss_log_window(
    seen: Observation,
    verdict: Health,
    pace: WriteRate,
    marks: t.Mapping[str, int],
    seconds: float = MEMBER_START_SECONDS,
) -> bool:
    """Would a member that follows in so many seconds not find its next entry in its leader's log?

    :param marks: group -> where its own log ends.
    """
    if not has_incomplete_snapshots(seen.snapshot_behavior):
        return False

    coming = max(pace.entries_per_second, default=0.0) * seconds
    for name, head in get_leader_views(seen, verdict).items():
        end = marks.get(name)
        if end is None or head.last_log is None:
            continue
        if (
            head.purged or 0
        ) > end or head.last_log - end + coming >= seen.snapshot_behavior.lag_threshold_entries:
            return True
    return False
