# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies the volumes of one backup in the order that ``layout`` explains, and verifies the copies.

Members that store only raft data are replicas of each other, so one of them is copied. Members that may also
store messages, whose records differ, or whose snapshots are lost with their nodes are all copied.
"""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace

from ...backups import layout
from ...backups.layout import VolumeCopySet
from ...base.aliases import Object
from ...base.errors import PcError, Refused, end_sentence
from ...base.progress import prefix_lines
from ...base.reasons import get_rule
from ...cluster.model import Member, Observation
from ...cluster.volumes.shard_survey import read_shard_placement
from ...copies import commit_index
from ...k8s.namespace_limits import is_quota_error
from ...records.manifest import LastLogIndexBounds, LogEndsByGroup
from ...server.shards import Shard, has_message_storage
from .broker_volume import BrokerVolumeCopy, plan_broker_copy
from .steps import BackupRun, CopyContext
from .volume import VolumeCopy

MAX_CAPTURE_ATTEMPTS = 3
MAX_PARALLEL_VOLUMES = 5
# These errors are not about one volume, so they end the backup even if it could do without that volume.
REPOSITORY_FAILURE_CODES = (
    "data_damaged",
    "repository_forbidden",
    "repository_full",
    "repository_unreachable",
)

LogIndexes: t.TypeAlias = "dict[int, dict[str, int]]"  # ordinal -> raft group -> last log index


@dataclass
class CapturedVolumes:
    """The result of one attempt to copy the members' volumes: the copies, and the raft state at the time."""

    main_copy: CopyContext
    volumes: dict[int, VolumeCopy]  # by ordinal; the main copy comes first
    shards: list[Shard] | None  # None if the shards could not be listed
    leaders: dict[str, int] = field(default_factory=dict)  # raft group -> ordinal
    log_indexes_before: LogIndexes = field(default_factory=dict)  # read just before each member was copied
    log_indexes_after: LogIndexes = field(default_factory=dict)  # upper bound for each copy's last index
    broker: BrokerVolumeCopy | None = None
    broker_omission: str = ""  # why no copy of the managed broker's volume could be started
    is_one_member_enough: bool = False

    def build_copy_set(self, log_ends: Mapping[int, LogEndsByGroup]) -> VolumeCopySet:
        """Return the facts needed to choose which volume copy each member is restored from.

        :param log_ends: for each usable copy, by ordinal, the last log index of each raft group.
        """
        observation, _health = self.main_copy.state_before
        caught_up_ordinals = tuple(
            ordinal for ordinal, volume in self.volumes.items() if ordinal in log_ends and volume.is_caught_up
        )
        ordinals = tuple(member.ordinal for member in observation.members)
        return VolumeCopySet(
            ordinals,
            self.leaders,
            log_ends,
            caught_up_ordinals,
            observation.snapshot_behavior.lag_threshold_entries,
        )

    def estimate_last_log_indexes(self, ordinal: int) -> dict[str, LastLogIndexBounds]:
        """Estimate the last log index of each raft group in one member's volume copy.

        The estimate assumes that all of the member's writes had reached the disk.
        """
        indexes_before = self.log_indexes_before.get(ordinal, {})
        return {
            group: LastLogIndexBounds(indexes_before.get(group, 0), end)
            for group, end in self.log_indexes_after[ordinal].items()
        }


def capture_volumes(
    run: BackupRun, previous_bytes: Mapping[int, int], wait_for_storage: Callable[[], None] = lambda: None
) -> CapturedVolumes:
    """Copy the members' volumes and return the copies.

    VolumeSnapshots are discarded and taken again in two cases: a raft election took place meanwhile, or the
    snapshots are not consistent enough to be restored together as one cluster.

    :param previous_bytes: by ordinal, the size of each volume in the newest verified backup.
    :param wait_for_storage: called after each attempt, because discarding one also deletes the run's Jobs.
    :raises Refused: every attempt failed, and the raft state changed during the last attempt.
    """
    for attempt in range(1, MAX_CAPTURE_ATTEMPTS + 1):
        captured = _try_capture_volumes(run, previous_bytes, attempt)
        wait_for_storage()
        changes = commit_index.list_raft_changes_during_copy(
            captured.main_copy.state_before, captured.main_copy.state_after
        )
        if run.options.source != "snapshot":
            for volume in captured.volumes.values():
                if changes and not volume.is_main:
                    volume.unusable_reason = changes[0].message
            return captured

        problem = changes[0].message if changes else ""
        if not problem and attempt < MAX_CAPTURE_ATTEMPTS:
            problem = _explain_why_snapshots_need_retry(captured)
        if not problem:
            return captured
        run.log(f"discarding VolumeSnapshot {run.ref.object_name(f's{attempt}')}: {problem}")
        run.snapshots.delete_objects_and_their_data(run.store.list_leftover_objects(run.signing_keys, run.id))
    raise Refused(
        "bracket_broken",
        f"Could not take consistent VolumeSnapshots in {MAX_CAPTURE_ATTEMPTS} attempts. The raft state"
        f" changed during the last attempt: {end_sentence(problem)}",
    )


def verify_volumes(run: BackupRun, captured: CapturedVolumes, statefulset: Object) -> None:
    """Store and verify all volume copies in parallel.

    If a ResourceQuota does not allow that, the rejected copies are verified afterwards, one at a time.
    """
    postponed: list[VolumeCopy] = []

    def verify_or_postpone(volume: VolumeCopy) -> None:
        try:
            volume.verify(captured.main_copy, statefulset)
        except PcError as error:
            if len(volumes) == 1 or not is_quota_error(error):
                raise
            postponed.append(volume)

    volumes = [
        volume
        for volume in (*captured.volumes.values(), captured.broker)
        if volume and (volume.storage_location or not volume.unusable_reason)
    ]
    for volume in volumes:
        if captured.broker:
            volume.run.affinity = captured.broker.build_anti_affinity()
        if not volume.is_main:
            volume.run.record_checker = replace(run.record_checker)
    _run_in_parallel(verify_or_postpone, volumes)
    for volume in postponed:
        run.log(
            f"{_name_owner(volume)}: verifying this volume copy separately, because the ResourceQuota does"
            " not allow verifying all copies at once"
        )
        volume.run.name_suffix += "q"  # the first attempt's objects may still be terminating
        _run_in_parallel(lambda volume: volume.verify(captured.main_copy, statefulset), [volume])


def plan_volumes(
    run: BackupRun, main_copy: CopyContext, previous_bytes: Mapping[int, int]
) -> CapturedVolumes:
    """Return the volumes to copy. Nothing is written."""
    observation, health = main_copy.state_before
    observer, main_member = run.raft_monitor.observer, main_copy.member
    main_volume = VolumeCopy(run, main_member, run.options.source, previous_bytes.get(main_member.ordinal))
    captured = CapturedVolumes(main_copy, {main_member.ordinal: main_volume}, shards=[])
    if has_message_storage(observer.profile):
        captured.shards = _list_shards(run, observation)
        captured.broker, captured.broker_omission = plan_broker_copy(run, main_member)

    member_ids = {member.id for member in observation.members}
    captured.is_one_member_enough = not run.has_restore_layout or bool(
        captured.broker
        and not run.options.difference
        and captured.shards is not None
        and all(member_ids.isdisjoint((shard.leader, *shard.replicas)) for shard in captured.shards)
        and not (main_volume.source == "snapshot" and main_volume.is_stored_on_its_node())
    )
    caught_up = commit_index.find_caught_up_ordinals(
        observation, health, run.raft_monitor.limits, needs_all_records=not run.options.difference
    )
    for member in () if captured.is_one_member_enough else observation.members:
        if member is not main_member and commit_index.has_usable_pvc(member):
            captured.volumes[member.ordinal] = _plan_secondary_volume_copy(
                run, member, member.ordinal in caught_up, previous_bytes
            )
    return captured


def _list_shards(run: BackupRun, observation: Observation) -> list[Shard] | None:
    placement = read_shard_placement(run.raft_monitor.observer, observation)
    return None if placement is None else list(placement.shards)


def _try_capture_volumes(run: BackupRun, previous_bytes: Mapping[int, int], attempt: int) -> CapturedVolumes:
    main_member, commit_indexes, state_before = run.raft_monitor.wait_for_caught_up_voter()
    main_copy = CopyContext(main_member, commit_indexes, state_before, state_before)
    captured = plan_volumes(run, main_copy, previous_bytes)
    if run.options.source != "snapshot":  # before a member is stopped
        for volume in filter(None, (captured.volumes[main_member.ordinal], captured.broker)):
            volume.check_job_can_mount()
    if captured.broker:
        captured.broker.read_end_offsets(captured.shards or ())

    if run.has_restore_layout:
        _capture_followers_then_leaders(run, captured, attempt)
    else:
        _run_in_parallel(lambda volume: volume.capture(attempt), [captured.volumes[main_member.ordinal]])

    main_copy.state_after = run.raft_monitor.observe()
    run.record_checker.read_records_after_copy(main_member)
    if captured.broker:
        if captured.is_one_member_enough:  # a new topic may have landed on a member meanwhile
            captured.shards = _list_shards(run, main_copy.state_after[0]) or captured.shards
        # This comes last, so that no restored consumer offset points beyond the broker's messages.
        _run_in_parallel(lambda volume: volume.capture(attempt), [captured.broker])
    return captured


def _plan_secondary_volume_copy(
    run: BackupRun, member: Member, is_caught_up: bool, previous_bytes: Mapping[int, int]
) -> VolumeCopy:
    """Return a VolumeCopy for one of the members that are copied in addition to the main member.

    A cold backup stops only the main member, so the volumes of the other members are read while in use.
    """
    member_run = replace(run, name_suffix=f"-m{member.ordinal}")
    source = "snapshot" if run.options.source == "snapshot" else "live"
    return VolumeCopy(member_run, member, source, previous_bytes.get(member.ordinal), False, is_caught_up)


def _capture_followers_then_leaders(run: BackupRun, captured: CapturedVolumes, attempt: int) -> None:
    """Copy the volumes of the raft followers first, and those of the leaders last.

    The members' last log indexes are recorded before and after each of these stages.
    """
    observation, health = captured.main_copy.state_before
    ordinal_by_id = {member.id: member.ordinal for member in observation.members}
    captured.leaders = {group.name: ordinal_by_id[group.leader] for group in health.groups if group.leader}
    committed = captured.main_copy.start_commit_indexes

    remaining = list(captured.volumes)
    responding = [member.ordinal for member in observation.members if member.raft]
    indexes = _read_log_indexes(run, responding)
    while remaining:
        highest_indexes = _find_highest_log_indexes(indexes, committed)
        writes = {group: highest_indexes[group] - committed[group] for group in committed}
        stage = layout.plan_copy_order(remaining, captured.leaders, writes)[0]
        # A restarted member writes to raft, which would disturb the live reads of a cold backup.
        stage = [ordinal for ordinal in stage if captured.volumes[ordinal].source != "cold"] or stage
        remaining = [ordinal for ordinal in remaining if ordinal not in stage]
        captured.log_indexes_before |= {ordinal: indexes.get(ordinal, {}) for ordinal in stage}

        _run_in_parallel(
            lambda volume: volume.capture(attempt), [captured.volumes[ordinal] for ordinal in stage]
        )
        if remaining and captured.volumes[stage[0]].source == "cold":
            run.raft_monitor.wait_until_healthy()

        # The copied members are asked first, so that under writes a leader reports the higher index.
        indexes = _read_log_indexes(run, sorted(responding, key=remaining.__contains__))
        for ordinal in stage:
            leaders_answered = all(leader in indexes for leader in captured.leaders.values())
            upper_bounds = (
                _find_highest_log_indexes(indexes, committed)
                if leaders_answered
                else dict.fromkeys(committed, 2**62)
            )
            captured.log_indexes_after[ordinal] = {
                group: indexes.get(ordinal, upper_bounds).get(group, 0) for group in committed
            }


def _read_log_indexes(run: BackupRun, ordinals: Iterable[int]) -> LogIndexes:
    """Return the last log indexes of the members that respond. The members are queried in the given order."""
    observer = run.raft_monitor.observer
    indexes = {}
    for ordinal in ordinals:
        views, _failure = observer.read_raft_status(f"{observer.name}-{ordinal}")
        if views:
            indexes[ordinal] = {group: view.last_log or 0 for group, view in views.items()}
    return indexes


def _find_highest_log_indexes(indexes: LogIndexes, minimums: Mapping[str, int]) -> dict[str, int]:
    return {
        group: max([index, *(member_indexes.get(group, 0) for member_indexes in indexes.values())])
        for group, index in minimums.items()
    }


def _explain_why_snapshots_need_retry(captured: CapturedVolumes) -> str:
    """Return why the volume copies cannot be restored together, if new snapshots may fix the problem.

    New snapshots may help when a write arrived between the snapshots of two different raft leaders. Return an
    empty string if the copies are consistent, or if a retry would not help.
    """
    if (
        captured.is_one_member_enough
        or len(set(captured.leaders.values())) < 2
        or any(volume.unusable_reason for volume in captured.volumes.values())
    ):
        return ""
    log_ends = {
        ordinal: captured.estimate_last_log_indexes(ordinal)
        for ordinal, volume in captured.volumes.items()
        if volume.is_caught_up
    }
    return layout.explain_inconsistent_copies(captured.build_copy_set(log_ends))


def _name_owner(volume: VolumeCopy) -> str:
    return "broker" if isinstance(volume, BrokerVolumeCopy) else f"member {volume.member.ordinal}"


def _run_in_parallel(step: Callable[[VolumeCopy], None], volumes: Sequence[VolumeCopy]) -> None:
    """Run a step for every volume in parallel.

    The first volume runs in the calling thread, so that its cleanup runs when a signal arrives. If the step
    fails for a volume that the backup does not require, that volume is marked as unusable.
    """

    def run_step(volume: VolumeCopy) -> None:
        try:
            with prefix_lines(_name_owner(volume)):
                step(volume)
        except PcError as error:
            ends_run = error.reason in REPOSITORY_FAILURE_CODES or get_rule(error.reason).control_lost
            if volume.is_required_for_backup or ends_run:
                raise
            volume.storage_location, volume.unusable_reason, volume.failure_hint = {}, str(error), error.hint

    with ThreadPoolExecutor(max_workers=MAX_PARALLEL_VOLUMES - 1) as pool:
        others = [pool.submit(run_step, volume) for volume in volumes[1:]]
        run_step(volumes[0])
        for future in others:
            future.result()
