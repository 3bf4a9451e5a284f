# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks whether the members have the same records, for servers with incomplete raft snapshots. Does no I/O.

Raft metrics cannot show this. A member that installed an incomplete snapshot has the leader's term, the
leader's applied index and lag 0 (measured on RobustMQ v0.4.11 and v0.1.28).
"""

from __future__ import annotations

import itertools
import typing as t
from collections.abc import Iterable, Iterator, Mapping, Sequence

from ...base.errors import end_sentence
from ...base.reasons import get_hint
from ...base.redact import sanitize_line
from ...base.untrusted import try_parse_record
from ...records.annotations import SnapshotInstalls
from ...records.formats import serialize_record
from ...server import missing_records
from ...server.content import RecordComparison
from ...server.metrics import RaftGroupView
from ...server.profiles import (
    INTERNAL_KEY_PREFIX,
    PROFILES,
    SNAPSHOT_COMPLETE,
    SNAPSHOT_EMPTY,
    SNAPSHOT_KEEPS_DELETED,
    RaftSnapshotBehavior,
)
from ...server.records import SESSIONS
from ..member_addresses import DNS_CACHE_SECONDS, MemberAddresses
from ..model import Health, Member, Observation, Reason
from ..names import KEY_PREFIX
from .raft import compute_lag, get_leader_status_by_group, is_following_leader

# On the StatefulSet: the raft groups in which a member installed an empty snapshot, by the UID of its PVC.
SNAPSHOT_INSTALLS_ANNOTATION = f"{KEY_PREFIX}snapshot-installs"
MISSING_RECORDS_CODES = ("content_missing", "filled_by_snapshot")  # what an empty volume leads to
MAX_RECORD_NAME_LENGTH = 60

# Message fragments: the defect of a snapshot, and its effect on the member that installs the snapshot.
SNAPSHOT_DEFECT_DESCRIPTIONS = {
    SNAPSHOT_EMPTY: ("contains no data", "lacks the records that were written while it was behind"),
    SNAPSHOT_KEEPS_DELETED: ("omits deletions", "keeps the records that were deleted while it was behind"),
}


class ComparableMembers(t.NamedTuple):
    """The members whose records can be compared now, because they follow the same leader with little lag."""

    leader_id: int  # raft id
    members: tuple[Member, ...]  # including the leader
    is_first_term: bool = False  # the leader has led from the start, so it never installed a snapshot


def find_comparable_members(
    members: Sequence[Member], group: str, snapshots: RaftSnapshotBehavior, force: bool = False
) -> ComparableMembers | None:
    """Return the members whose records can be compared with the leader's.

    Return None if a comparison is impossible or unnecessary. A comparison is unnecessary if no raft log has
    been purged, because then no member can have installed a snapshot.

    :param group: the raft group whose leader is the reference.
    :param force: compare even if no raft log has been purged.
    """
    if not force and not has_purged_log(members):
        return None
    views = {member.id: member.raft[group] for member in members if member.raft and group in member.raft}
    leader_ids = [raft_id for raft_id, view in views.items() if view.state == "Leader"]
    if len(leader_ids) != 1:
        return None

    leader_id = leader_ids[0]
    leader_view = views[leader_id]
    comparable = []
    for member in members:
        view = views.get(member.id)
        if view is None or member.pod is None or member.pod.terminating:
            continue
        lag = compute_lag(view, leader_view)
        has_small_lag = lag is not None and lag <= snapshots.lag_threshold_entries
        if has_small_lag and is_following_leader(member.id, view, leader_id, leader_view):
            comparable.append(member)
    # A terminating leader still responds, but the loop has excluded it.
    if len(comparable) < 2 or leader_id not in {member.id for member in comparable}:
        return None
    return ComparableMembers(leader_id, tuple(comparable), leader_view.term == 1)


def is_each_member_its_own_cluster(members: Sequence[Member], group: str) -> bool:
    """Return whether each member has bootstrapped its own single-member cluster.

    Return False if a member does not respond, because it may belong to another member's cluster.
    """
    existing = [member for member in members if member.pod is not None or member.pvc is not None]
    for member in existing:
        view = (member.raft or {}).get(group)
        only_self = frozenset({member.id})
        if view is None or view.state != "Leader" or view.voters != (only_self,):
            return False
    return len(existing) > 1


def is_each_member_its_own_empty_cluster(observation: Observation) -> bool:
    """Return whether every member has formed a cluster of its own, and all those clusters are empty."""
    existing = [member for member in observation.members if member.pod is not None or member.pvc is not None]
    groups = {group for member in existing for group in member.raft or {}}
    if not any(is_each_member_its_own_cluster(existing, group) for group in groups):
        return False

    comparisons = observation.content_comparisons or {}
    return all(comparisons.get(member.ordinal) == RecordComparison() for member in existing)


def find_record_differences(observation: Observation) -> Iterator[Reason]:
    """Yield a finding for each member with missing, extra or stale records. Raft lag does not show these."""
    for member in observation.members:
        comparison = (observation.content_comparisons or {}).get(member.ordinal)
        if comparison is None or member.pod is None:
            continue
        location = _describe_differing_records(comparison, observation)
        # Without evidence, the code's own hint asks the user to decide.
        is_wrong = _is_shown_to_be_wrong(member, comparison, observation)
        hint = get_hint("filled_by_snapshot", ordinal=member.ordinal) if is_wrong else ""
        if comparison.missing:
            text = (
                f"Pod {member.pod.name} is missing {comparison.missing} of the {comparison.record_count}"
                f" records that the other members have{location}."
            )
            yield Reason("content_missing", text, member.ordinal, hint=hint)
        if comparison.surplus:
            reference = (
                "the other members do" if _is_kv_group_leader(member, observation) else "the leader does"
            )
            text = (
                f"Pod {member.pod.name} has {comparison.surplus} records that {reference} not have{location}."
            )
            yield Reason("content_surplus", text, member.ordinal, hint=hint)
        if comparison.stale:
            text = (
                f"Pod {member.pod.name} has {comparison.stale} records whose values differ from those on the"
                f" other members{location}."
            )
            yield Reason("content_stale", text, member.ordinal, hint=hint)


def _is_shown_to_be_wrong(member: Member, comparison: RecordComparison, observation: Observation) -> bool:
    """Return whether the evidence shows that this member is wrong, and not the members that it differs from.

    Raft commits each write on a majority, so a majority that agrees has not missed a write. That says nothing
    about sessions, which members also delete outside raft, or about records that only this member has: all
    others may have joined by an empty snapshot.
    """
    if _list_groups_missing_records(member, observation):
        return True
    if observation.snapshot_behavior.completeness == SNAPSHOT_EMPTY and (
        comparison.differing_record_kinds == (SESSIONS,) or not (comparison.missing or comparison.stale)
    ):
        return False
    agreeing = [
        each
        for each in (observation.content_comparisons or {}).values()
        if not (each.error or each.missing or each.surplus or each.stale)
    ]
    return 2 * len(agreeing) > len(observation.members)


def _describe_differing_records(comparison: RecordComparison, observation: Observation) -> str:
    """Return a note in parentheses that says which records differ, or an empty string if that is unknown.

    The note lists record kinds, some names, and key prefixes. It cannot list exact keys, because the server
    returns only values. It omits the raft group for the server's internal records, which may be in any group.
    """
    locations = [kind.replace("_", " ") for kind in comparison.differing_record_kinds]
    if names := [repr(sanitize_line(name, MAX_RECORD_NAME_LENGTH)) for name in comparison.record_names]:
        locations.append(f"including {', '.join(names)}")
    profile = PROFILES.get(observation.profile)
    if profile and comparison.differing_key_prefixes:
        group = (
            "" if INTERNAL_KEY_PREFIX in comparison.differing_key_prefixes else f"{profile.kv_raft_group}, "
        )
        prefix_range = dict.fromkeys(
            [comparison.differing_key_prefixes[0], comparison.differing_key_prefixes[-1]]
        )
        locations.append(f"{group}keys that begin with {' to '.join(map(repr, prefix_range))}")
    return f" ({'; '.join(locations)})" if locations else ""


def _is_kv_group_leader(member: Member, observation: Observation) -> bool:
    """Return whether the member leads the key-value raft group. The other members are compared with it."""
    profile = PROFILES.get(observation.profile)
    view = (member.raft or {}).get(profile.kv_raft_group) if profile else None
    return view is not None and view.state == "Leader"


def find_members_with_unverified_records(observation: Observation) -> Iterator[Reason]:
    """Yield a finding for each member whose records cannot be verified.

    Either the comparison with the other members failed, or the member installed an empty raft snapshot.
    """
    for member in observation.members:
        comparison = (observation.content_comparisons or {}).get(member.ordinal)
        if comparison is not None and comparison.error:
            text = end_sentence(
                f"Could not compare the records of member {member.ordinal}: {comparison.error}"
            )
            yield Reason("content_unknown", text, member.ordinal)

        if groups := _list_groups_missing_records(member, observation):
            yield explain_damaged_groups(member.ordinal, groups, member.is_kept_stopped)


def explain_damaged_groups(ordinal: int, groups: Iterable[str], is_kept_stopped: bool = False) -> Reason:
    """Return the finding for a member that has needed an empty raft snapshot in these groups."""
    defect, effect = SNAPSHOT_DEFECT_DESCRIPTIONS[SNAPSHOT_EMPTY]
    consequence = (
        "The member's agent keeps the server stopped while the other members have a quorum."
        if is_kept_stopped
        else "Comparing the member with the others may not reveal all of the missing records."
    )
    text = (
        f"Member {ordinal} fell so far behind that it needed a raft snapshot in raft group(s)"
        f" {', '.join(groups)}. On this server version a snapshot {defect}, so the member {effect}."
        f" {consequence}"
    )
    return Reason(missing_records.CODE, text, ordinal)


def has_all_records(member: Member, observation: Observation) -> bool | None:
    """Return whether the member's records are complete and correct, as far as is known.

    Return None if the comparison with the other members failed. Some server versions send empty raft
    snapshots. On those, extra records do not count as damage, because all other members may have lost them.
    """
    comparison = (observation.content_comparisons or {}).get(member.ordinal)
    if comparison is not None and comparison.error:
        return None
    if comparison is not None and (
        comparison.missing
        or comparison.stale
        or (comparison.surplus and observation.snapshot_behavior.completeness != SNAPSHOT_EMPTY)
    ):
        return False
    return not _list_groups_missing_records(member, observation)


def find_unexplained_extra_records(observation: Observation) -> Reason | None:
    """Return the finding for a member that has extra records and no missing ones; otherwise None.

    This only applies to server versions that send empty raft snapshots. On those, either the member's records
    or the leader's are wrong, and the observation cannot show which.
    """
    if observation.snapshot_behavior.completeness != SNAPSHOT_EMPTY:
        return None

    comparisons = observation.content_comparisons or {}
    ordinals = {
        ordinal
        for ordinal, comparison in comparisons.items()
        if comparison.surplus and not comparison.missing
    }
    return next(
        (reason for reason in find_record_differences(observation) if reason.member in ordinals), None
    )


def check_members_have_same_records(observation: Observation) -> tuple[Reason, ...]:
    """Check that all members are known to have the same records, and return the problems found.

    A cluster with a single member needs no comparison.
    """
    reasons = [*find_record_differences(observation), *find_members_with_unverified_records(observation)]
    if reasons or len(observation.members) < 2:
        return tuple(reasons)
    if observation.content_comparisons is None and not has_purged_log(observation.members):
        return ()  # every member got its records from the same complete log
    comparisons = observation.content_comparisons or {}
    return tuple(
        Reason(
            "content_unknown",
            f"The records of member {member.ordinal} were not compared with those of the other members.",
            member.ordinal,
        )
        for member in observation.members
        if member.ordinal not in comparisons
    )


def warn_if_records_not_compared(observation: Observation) -> Iterator[Reason]:
    """Yield a warning if the members' records were not compared although they may differ.

    Records may differ if the server version sends incomplete raft snapshots and a raft log has been purged.
    The warning therefore stays for as long as the cluster runs that version.
    """
    description = SNAPSHOT_DEFECT_DESCRIPTIONS.get(observation.snapshot_behavior.completeness)
    if (
        description is None
        or observation.content_comparisons is not None
        or len(observation.members) < 2
        or not has_purged_log(observation.members)
    ):
        return
    defect, effect = description
    text = (
        "The members' records were not compared, so a difference in their data would go unnoticed. On this"
        f" server version, a member that falls {observation.snapshot_behavior.lag_threshold_entries} or more"
        f" log entries behind gets a raft snapshot that {defect}. The member then shows lag 0 but {effect}."
    )
    yield Reason("content_unknown", text)


def has_installed_leader_snapshot(view: RaftGroupView, snapshots: RaftSnapshotBehavior) -> bool:
    """Return whether the member has recently installed a raft snapshot that it received from the leader.

    The length of the remaining log shows this. A member that builds its own snapshot keeps the preceding
    ``lag_threshold_entries`` log entries. A member that installs the leader's snapshot has none of them.
    """
    if view.purged is None or view.snapshot is None:
        return False
    return view.snapshot - view.purged < snapshots.lag_threshold_entries


def needs_leader_snapshot(view: RaftGroupView, leader_view: RaftGroupView) -> bool:
    """Return whether the member needs a raft snapshot from the leader to catch up.

    That is the case if the member has applied nothing beyond its last snapshot. It is also the case if the
    leader has purged log entries that the member lacks.
    """
    return view.applied == view.snapshot or (view.last_log or 0) < (leader_view.purged or 0)


def build_comparison_cache_key(member: Member, snapshots: RaftSnapshotBehavior) -> tuple[object, ...]:
    """Return a key that changes when the member restarts or installs a snapshot.

    While the key stays the same, the member's records change only through its raft log.
    """
    if member.pod is None:
        return ()
    return (
        member.pod.uid,
        member.pod.restart_count,
        member.pod.started_at,
        *_list_groups_with_installed_snapshot(member, snapshots),
    )


def _list_groups_with_installed_snapshot(member: Member, snapshots: RaftSnapshotBehavior) -> list[str]:
    return sorted(
        group for group, view in (member.raft or {}).items() if has_installed_leader_snapshot(view, snapshots)
    )


def warn_about_differing_offsets(observation: Observation) -> Iterator[Reason]:
    """Yield a warning for each member whose only damage is in the consumer offsets.

    A broker that reads an old or missing offset delivers MQTT messages again, and loses none.
    """
    for member in observation.members:
        comparison = (observation.content_comparisons or {}).get(member.ordinal)
        if comparison and comparison.differing_offsets:
            text = f"{comparison.differing_offsets} consumer offsets are missing or outdated"
        elif _list_damaged_groups(member, observation) and not _list_groups_missing_records(
            member, observation
        ):
            text = (
                "The leader sent a raft snapshot without data, so consumer offsets may be missing or outdated"
            )
        else:
            continue
        yield Reason("offsets_differ", f"{text} on member {member.ordinal}.", member.ordinal)


def _list_groups_missing_records(member: Member, observation: Observation) -> list[str]:
    """Return the member's damaged raft groups; empty if they contain only consumer offsets."""
    groups = _list_damaged_groups(member, observation)
    return [] if all(map(missing_records.has_only_offsets, groups)) else groups


def _list_damaged_groups(member: Member, observation: Observation) -> list[str]:
    """Return the raft groups in which the member installed an empty snapshot.

    This includes earlier installs that an annotation on the StatefulSet lists, or that the agent reports.
    """
    if observation.snapshot_behavior.completeness != SNAPSHOT_EMPTY:
        return []
    recorded = _parse_snapshot_installs_annotation(observation).get(member.pvc.uid, []) if member.pvc else []
    installed = set(_list_groups_with_installed_snapshot(member, observation.snapshot_behavior))
    if len(observation.members) > 1 and all(each.raft for each in observation.members):
        installed = {group for group in installed if not _is_install_shared(group, observation)}
    return sorted({*installed, *recorded, *member.damaged_groups})


def _is_install_shared(group: str, observation: Observation) -> bool:
    """Return whether all members that answer show the same installed snapshot.

    The sender of a snapshot never does. So such members run on copies of one volume, and their records agree.
    """
    views = [member.raft[group] for member in observation.members if member.raft and group in member.raft]
    return len({view.purged for view in views}) == 1 and all(
        has_installed_leader_snapshot(view, observation.snapshot_behavior) for view in views
    )


def _parse_snapshot_installs_annotation(observation: Observation) -> dict[str, list[str]]:
    """Read the StatefulSet annotation that lists which members have installed an empty raft snapshot.

    Return the affected raft groups by the UID of the member's PVC. Invalid entries are ignored.
    """
    text = observation.annotations.get(SNAPSHOT_INSTALLS_ANNOTATION)
    return try_parse_record(SnapshotInstalls, text, skips_damage=True) or {}


def build_snapshot_installs_annotation(observation: Observation) -> str | None:
    """Return a new value for the annotation that lists which members have installed an empty raft snapshot.

    Return None if the annotation already lists every install.

    The annotation is needed because raft's metrics show an install only for the next
    ``lag_threshold_entries`` log entries, while the records stay missing. It identifies a member by the UID
    of its PVC. A repair creates a new PVC, so the entry then no longer applies.
    """
    if observation.sts is None or observation.snapshot_behavior.completeness != SNAPSHOT_EMPTY:
        return None
    recorded = _parse_snapshot_installs_annotation(observation)
    current = {}
    for member in observation.members:
        if member.pvc is None or member.pvc.terminating:
            continue
        # A log that is purged beyond the snapshot only means that the snapshot metric is outdated.
        installed = {
            group
            for group, view in (member.raft or {}).items()
            if has_installed_leader_snapshot(view, observation.snapshot_behavior)
            and (view.snapshot or 0) >= (view.purged or 0)
            and not _is_install_shared(group, observation)
        }
        if groups := installed.union(recorded.get(member.pvc.uid, ())):
            current[member.pvc.uid] = sorted(groups)
    is_new = any(set(groups) - set(recorded.get(uid, ())) for uid, groups in current.items())
    return serialize_record(current) if is_new else None


def has_purged_log(members: Iterable[Member]) -> bool:
    """Return whether any member has purged old raft log entries, so that a snapshot may have been sent."""
    return any(view.purged is not None for member in members for view in (member.raft or {}).values())


def format_write_rate_warning(snapshots: RaftSnapshotBehavior, downtime_seconds: float) -> list[str]:
    """Return a note for the plan with the write rate at which ``check_write_rate`` rejects a restart.

    The list is empty if the server's snapshots are complete, or if ``downtime_seconds`` is 0.
    """
    description = SNAPSHOT_DEFECT_DESCRIPTIONS.get(snapshots.completeness)
    if description is None or not downtime_seconds:
        return []
    _defect, effect = description
    entries = snapshots.lag_threshold_entries
    downtime_seconds += snapshots.dns_cache_seconds
    return [
        (
            f"Keep writes below {int(entries / downtime_seconds)} per second, so that a restarting member"
            f" misses fewer than {entries} log entries. A member that misses more gets an incomplete raft"
            f" snapshot instead. It then reports no lag, but {effect}. A restart may take up to"
            f" {downtime_seconds:.1f} s.{_describe_dns_cache(snapshots)}"
        )
    ]


# The write rate, and whether the leader would purge log entries that a stopped member still needs

MIN_RATE_SAMPLE_SECONDS = 2.0  # shorter samples are too noisy
MAX_RATE_SAMPLES = 20  # old samples matter: clients that paused for a restart resume at their earlier rate
SUSTAINED_RATE_SAMPLES = 5  # the latest samples, which show the current rate
MAX_AVERAGED_SECONDS = 10.0  # a longer mean would include the time in which a restart stalled clients
MEMBER_START_SECONDS = 8.0  # from allowing a member to start until it follows the leader
DOWNTIME_SAFETY_FACTOR = 1.5  # both the write rate and a member's downtime vary


class WriteRate(t.NamedTuple):
    """Recent samples of the write rate. Each sample is the growth of the fastest-growing raft log."""

    measured_at: float = 0.0  # Unix seconds
    last_log_indexes: Mapping[str, int] = {}  # raft group -> its last log index at that time
    entries_per_second: tuple[float, ...] = ()  # oldest sample first
    group_rates: tuple[Mapping[str, float], ...] = ()  # for each sample, the rate of each raft group
    sample_seconds: tuple[float, ...] = ()  # for each sample, its length

    def compute_peak(self, seconds: float) -> float:
        """Return the highest mean rate over any period of this length.

        A short burst, such as a backlog after a restart, thus counts only with its size. The oldest and the
        latest samples count in full, because their rate may last beyond the measured time.
        """
        samples = list(itertools.zip_longest(self.entries_per_second, self.sample_seconds, fillvalue=seconds))
        periods = (ordered[start:] for ordered in (samples, samples[::-1]) for start in range(len(samples)))
        return max((_compute_mean_rate(period, seconds) for period in periods), default=0.0)

    def add_writes(self, group: str, writes_per_second: float) -> WriteRate:
        """Return the samples with further writes to one raft group. An unknown group counts as busiest."""
        samples = tuple(
            max(sample, (rates or {}).get(group, sample) + writes_per_second)
            for sample, rates in itertools.zip_longest(self.entries_per_second, self.group_rates)
        )
        group_rates = tuple(
            {**rates, group: rates.get(group, 0.0) + writes_per_second} for rates in self.group_rates
        )
        return self._replace(entries_per_second=samples, group_rates=group_rates)


def list_log_rates(write_rate: WriteRate, snapshots: RaftSnapshotBehavior) -> list[tuple[WriteRate, int]]:
    """Return each raft log's write rate, and how many of its entries a member may miss.

    Without a log hold, all logs have the same limit and count as one.
    """
    if not snapshots.hold_room_entries or not write_rate.group_rates:
        return [(write_rate, snapshots.lag_threshold_entries)]
    logs = []
    for group in sorted({group for rates in write_rate.group_rates for group in rates}):
        samples = tuple(rates.get(group, 0.0) for rates in write_rate.group_rates)
        logs.append((write_rate._replace(entries_per_second=samples), snapshots.get_missable_entries(group)))
    return logs


def select_tightest_log(write_rate: WriteRate, snapshots: RaftSnapshotBehavior) -> tuple[WriteRate, int]:
    """Return the item of ``list_log_rates`` whose log fills up first at its highest sample."""
    logs = list_log_rates(write_rate, snapshots)
    return max(logs, key=lambda log: max(log[0].entries_per_second, default=0.0) / max(log[1], 1))


def _compute_mean_rate(samples: Sequence[tuple[float, float]], max_seconds: float) -> float:
    """Return the mean rate during the first ``max_seconds`` of these pairs of rate and length."""
    entries = seconds = 0.0
    for rate, length in samples:
        counted_seconds = min(length, max_seconds - seconds)
        entries += rate * counted_seconds
        seconds += counted_seconds
    return entries / seconds if seconds else samples[0][0]


def get_leader_log_indexes(observation: Observation, health: Health) -> dict[str, int]:
    """Return the last log index of each raft group's leader, by group."""
    leader_views = get_leader_status_by_group(observation, health)
    return {group: view.last_log for group, view in leader_views.items() if view.last_log is not None}


def measure_write_rate(previous: WriteRate, observation: Observation, health: Health) -> WriteRate:
    """Return ``previous`` with a new write rate sample added, or unchanged if it is too soon for a sample."""
    elapsed_seconds = observation.timestamp - previous.measured_at
    if previous.last_log_indexes and elapsed_seconds < MIN_RATE_SAMPLE_SECONDS:
        return previous

    indexes = get_leader_log_indexes(observation, health)
    rates = {
        group: max(0, index - previous.last_log_indexes[group]) / elapsed_seconds
        for group, index in indexes.items()
        if group in previous.last_log_indexes
    }
    if not rates:
        return previous._replace(measured_at=observation.timestamp, last_log_indexes=indexes)

    samples = (*previous.entries_per_second, max(rates.values()))[-MAX_RATE_SAMPLES:]
    group_rates = (*previous.group_rates, rates)[-MAX_RATE_SAMPLES:]
    lengths = (*previous.sample_seconds, elapsed_seconds)[-MAX_RATE_SAMPLES:]
    return WriteRate(observation.timestamp, indexes, samples, group_rates, lengths)


def has_incomplete_snapshots(snapshots: RaftSnapshotBehavior) -> bool:
    """Return whether this server version's raft snapshots omit data, so that members get wrong records."""
    return snapshots.completeness != SNAPSHOT_COMPLETE


def add_dns_cache(snapshots: RaftSnapshotBehavior, addresses: MemberAddresses) -> RaftSnapshotBehavior:
    """Return the snapshot behavior with the DNS cache time that every write rate limit must include."""
    if addresses.are_stable or not has_incomplete_snapshots(snapshots):
        return snapshots
    return snapshots._replace(dns_cache_seconds=DNS_CACHE_SECONDS)


def _describe_dns_cache(snapshots: RaftSnapshotBehavior) -> str:
    seconds = snapshots.dns_cache_seconds
    return (
        f" The time includes {seconds} s in which DNS caches may keep the old pod's address."
        if seconds
        else ""
    )


def check_write_rate(
    write_rate: WriteRate, snapshots: RaftSnapshotBehavior, ordinal: int, downtime_seconds: float
) -> Reason | None:
    """Return a finding if the write rate is too high for the member to be down this long, otherwise None.

    The rate is too high if the member would miss more entries than the raft log keeps. The estimate uses the
    highest recent rate. The check only applies to server versions whose raft snapshots are incomplete.

    :param downtime_seconds: the total time for which the member is expected to be down.
    """
    if not has_incomplete_snapshots(snapshots) or not write_rate.entries_per_second:
        return None
    period = min(downtime_seconds, MAX_AVERAGED_SECONDS)
    peaks = [(log.compute_peak(period), room) for log, room in list_log_rates(write_rate, snapshots)]
    rate, entries = max(peaks, key=lambda peak: peak[0] / peak[1])
    downtime_seconds += snapshots.dns_cache_seconds
    if rate * downtime_seconds < entries:
        return None

    text = (
        f"The write rate is too high: at {rate:.0f} log entries per second, member {ordinal} would miss about"
        f" {rate * downtime_seconds:.0f} entries in {downtime_seconds:.0f} s of downtime, but the raft log"
        f" keeps only {entries} entries, so the member could not catch up from it."
    )
    return Reason("log_window", text + _describe_dns_cache(snapshots), ordinal)


def is_write_rate_persistently_high(
    write_rate: WriteRate, snapshots: RaftSnapshotBehavior, downtime_seconds: float
) -> bool:
    """Return whether each of the latest write rate samples is too high for a member to be down this long."""
    seconds = downtime_seconds + snapshots.dns_cache_seconds
    return len(write_rate.entries_per_second) >= SUSTAINED_RATE_SAMPLES and any(
        min(log.entries_per_second[-SUSTAINED_RATE_SAMPLES:]) * seconds >= entries
        for log, entries in list_log_rates(write_rate, snapshots)
    )


def would_fall_behind_log_retention(
    observation: Observation,
    health: Health,
    write_rate: WriteRate,
    member_log_indexes: Mapping[str, int],
    start_seconds: float = MEMBER_START_SECONDS,
) -> bool:
    """Return whether a stopped member would start too late to catch up from the raft log.

    It is too late if a leader purges the next log entry that the member needs before the member has started.

    :param member_log_indexes: the member's last log index, by raft group.
    :param start_seconds: how long it takes until the member follows the leader.
    """
    if not has_incomplete_snapshots(observation.snapshot_behavior):
        return False

    snapshots = observation.snapshot_behavior
    write_rate, entries = select_tightest_log(write_rate, snapshots)
    # The part of a log's room that the writes until the member's start use up.
    used_share = (
        max(write_rate.entries_per_second, default=0.0)
        * (start_seconds + snapshots.dns_cache_seconds)
        / entries
    )
    for group, leader_view in get_leader_status_by_group(observation, health).items():
        last_index = member_log_indexes.get(group)
        if last_index is None or leader_view.last_log is None:
            continue
        if (leader_view.purged or 0) > last_index:
            return True
        # A hold's room already excludes the entries that the member has missed.
        is_held = snapshots.get_missable_entries(group) > snapshots.lag_threshold_entries
        lag = 0 if is_held else leader_view.last_log - last_index
        if lag / snapshots.lag_threshold_entries + used_share >= 1:
            return True
    return False
