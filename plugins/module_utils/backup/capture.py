# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies the volumes of one backup in the order that ``layout`` explains, and verifies the copies.

Members that store only raft data are replicas of each other, so one of them is copied. Members that also
store messages are all copied.
"""

from __future__ import annotations

import typing as t
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace

from ..aliases import Object
from ..cluster.model import Member
from ..copies import commit_index
from ..errors import PcError, Refused
from ..k8s.namespace_limits import is_quota_error
from ..reasons import get_rule
from ..server.shard_calls import read_shards
from ..server.shards import Shard, stores_messages
from . import layout
from .layout import CopySet, LogEnd, LogEndsByGroup
from .steps import BackupRun, CopyContext
from .volume import VolumeCopy

MAX_CAPTURE_ATTEMPTS = 3
MAX_PARALLEL_VOLUMES = 5

LogIndexes: t.TypeAlias = "dict[int, dict[str, int]]"  # ordinal -> raft group -> last log index


@dataclass
class CapturedVolumes:
    """The copies of one attempt, and the state of raft around them."""

    main_copy: CopyContext
    volumes: dict[int, VolumeCopy]  # by ordinal; the main copy comes first
    shards: list[Shard] | None  # None if they could not be listed
    leaders: dict[str, int] = field(default_factory=dict)  # raft group -> ordinal
    log_indexes_before: LogIndexes = field(default_factory=dict)  # read just before each member was copied
    log_indexes_after: LogIndexes = field(default_factory=dict)  # an index that each copy cannot go beyond

    def build_copy_set(self, logs: t.Mapping[int, LogEndsByGroup]) -> CopySet:
        """Return the input of the layout decision, given the log ends of the usable copies."""
        observation, _verdict = self.main_copy.state_before
        donors = tuple(o for o, volume in self.volumes.items() if o in logs and volume.is_caught_up)
        ordinals = tuple(member.ordinal for member in observation.members)
        return CopySet(
            ordinals, self.leaders, logs, donors, observation.snapshot_behavior.lag_threshold_entries
        )

    def estimate_log_ends(self, ordinal: int) -> dict[str, LogEnd]:
        """Return the log ends of a copy, provided that the disk had all that its member had written."""
        before = self.log_indexes_before.get(ordinal, {})
        return {
            group: LogEnd(before.get(group, 0), end) for group, end in self.log_indexes_after[ordinal].items()
        }


def capture_volumes(run: BackupRun, previous_bytes: t.Mapping[int, int]) -> CapturedVolumes:
    """Copy the volumes. Snapshots are taken again after an election, or if they cannot fit together.

    :param previous_bytes: by ordinal, the size of each volume in the newest verified backup.
    :raises Refused: raft held an election during every attempt.
    """
    for attempt in range(1, MAX_CAPTURE_ATTEMPTS + 1):
        captured = _capture_once(run, previous_bytes, attempt)
        changes = commit_index.list_raft_changes(
            captured.main_copy.state_before, captured.main_copy.state_after
        )
        if run.options.source != "snapshot":
            for volume in captured.volumes.values():
                if changes and not volume.is_main:
                    volume.unusable_reason = changes[0].message
            return captured

        problem = changes[0].message if changes else ""
        if not problem and attempt < MAX_CAPTURE_ATTEMPTS:
            problem = _explain_retryable_mismatch(captured)
        if not problem:
            return captured
        run.log(f"snapshot {run.ref.object_name(f's{attempt}')}: thrown away: {problem}")
        run.snapshots.delete_with_storage(run.store.list_leftover_objects(run.signing_keys, run.id))
    raise Refused(
        "bracket_broken", f"raft has changed in each of {MAX_CAPTURE_ATTEMPTS} attempts; last: {problem}"
    )


def verify_volumes(run: BackupRun, captured: CapturedVolumes, statefulset: Object) -> None:
    """Store and verify all copies in parallel. Copies that a ResourceQuota blocks are verified one by one."""
    blocked: list[VolumeCopy] = []

    def verify_or_postpone(volume: VolumeCopy) -> None:
        try:
            volume.verify(captured.main_copy, statefulset)
        except PcError as error:
            if len(volumes) == 1 or not is_quota_error(error):
                raise
            blocked.append(volume)

    volumes = [
        volume
        for volume in captured.volumes.values()
        if volume.storage_location or not volume.unusable_reason
    ]
    for volume in volumes:
        if not volume.is_main:
            volume.run.record_checker = replace(run.record_checker)
    _run_in_parallel(verify_or_postpone, volumes)
    for volume in blocked:
        volume.run.log(
            "the ResourceQuota does not allow verifying all copies at once; verifying this one now"
        )
        volume.run.name_suffix += "q"  # the objects of the first try may still be terminating
        _run_in_parallel(lambda volume: volume.verify(captured.main_copy, statefulset), [volume])


def _capture_once(run: BackupRun, previous_bytes: t.Mapping[int, int], attempt: int) -> CapturedVolumes:
    main, commit_indexes, before = run.raft_monitor.wait_for_caught_up_voter()
    observation, verdict = before
    observer = run.raft_monitor.observer
    volumes = {main.ordinal: VolumeCopy(run, main, run.options.source, previous_bytes.get(main.ordinal))}
    captured = CapturedVolumes(CopyContext(main, commit_indexes, before, before), volumes, shards=[])

    if not stores_messages(observer.profile):
        volumes[main.ordinal].capture(attempt)
    else:
        pod = f"{observer.name}-{main.ordinal}"
        captured.shards = read_shards(run.kube, observer.namespace, pod, observer.profile)
        caught_up = commit_index.find_caught_up_ordinals(observation, verdict, run.raft_monitor.limits)
        for member in observation.members:
            if member is not main and commit_index.has_usable_pvc(member):
                volumes[member.ordinal] = _plan_other_volume_copy(
                    run, member, member.ordinal in caught_up, previous_bytes
                )
        _capture_followers_then_leaders(run, captured, attempt)

    captured.main_copy.state_after = run.raft_monitor.observe()
    run.record_checker.read_after_copy(main)
    return captured


def _plan_other_volume_copy(
    run: BackupRun, member: Member, is_caught_up: bool, previous_bytes: t.Mapping[int, int]
) -> VolumeCopy:
    """Return the copy of another volume. A cold backup stops one member and reads the others live."""
    own_run = replace(
        run, name_suffix=f"-m{member.ordinal}", log=lambda line: run.log(f"member {member.ordinal}: {line}")
    )
    source = "snapshot" if run.options.source == "snapshot" else "live"
    return VolumeCopy(own_run, member, source, previous_bytes.get(member.ordinal), False, is_caught_up)


def _capture_followers_then_leaders(run: BackupRun, captured: CapturedVolumes, attempt: int) -> None:
    """Copy followers first and leaders last, and record the log indexes between the stages."""
    observation, verdict = captured.main_copy.state_before
    ordinals = {member.id: member.ordinal for member in observation.members}
    captured.leaders = {group.name: ordinals[group.leader] for group in verdict.groups if group.leader}
    committed = captured.main_copy.start_commit_indexes

    waiting = list(captured.volumes)
    answering = [member.ordinal for member in observation.members if member.raft]
    indexes = _read_log_indexes(run, answering)
    while waiting:
        ends = _find_highest_log_indexes(indexes, committed)
        writes = {group: ends[group] - committed[group] for group in committed}
        stage = layout.plan_copy_order(waiting, captured.leaders, writes)[0]
        # A restarted member writes to raft, which would disturb the live reads of a cold backup.
        stage = [ordinal for ordinal in stage if captured.volumes[ordinal].source != "cold"] or stage
        waiting = [ordinal for ordinal in waiting if ordinal not in stage]
        captured.log_indexes_before |= {ordinal: indexes.get(ordinal, {}) for ordinal in stage}

        _run_in_parallel(lambda volume: volume.capture(attempt), [captured.volumes[o] for o in stage])
        if waiting and captured.volumes[stage[0]].source == "cold":
            run.raft_monitor.wait_until_healthy()

        # The copied members are asked first, so that under writes a leader reports the higher index.
        indexes = _read_log_indexes(run, sorted(answering, key=waiting.__contains__))
        for ordinal in stage:
            leaders_answered = all(leader in indexes for leader in captured.leaders.values())
            limit = (
                _find_highest_log_indexes(indexes, committed)
                if leaders_answered
                else dict.fromkeys(committed, 2**62)
            )
            captured.log_indexes_after[ordinal] = {
                group: indexes.get(ordinal, limit).get(group, 0) for group in committed
            }


def _read_log_indexes(run: BackupRun, ordinals: t.Iterable[int]) -> LogIndexes:
    """Return the last log indexes of those members that answer, asking one after the other."""
    observer = run.raft_monitor.observer
    indexes = {}
    for ordinal in ordinals:
        views, _failure = observer.read_raft_status(f"{observer.name}-{ordinal}")
        if views:
            indexes[ordinal] = {group: view.last_log or 0 for group, view in views.items()}
    return indexes


def _find_highest_log_indexes(indexes: LogIndexes, at_least: t.Mapping[str, int]) -> dict[str, int]:
    return {
        group: max([index, *(member.get(group, 0) for member in indexes.values())])
        for group, index in at_least.items()
    }


def _explain_retryable_mismatch(captured: CapturedVolumes) -> str:
    """Return why another attempt is worthwhile: a write arrived between the copies of two leaders."""
    if len(set(captured.leaders.values())) < 2 or any(v.unusable_reason for v in captured.volumes.values()):
        return ""
    logs = {o: captured.estimate_log_ends(o) for o, volume in captured.volumes.items() if volume.is_caught_up}
    return layout.explain_mismatch(captured.build_copy_set(logs))


def _run_in_parallel(step: t.Callable[[VolumeCopy], None], volumes: t.Sequence[VolumeCopy]) -> None:
    """Run a step for every volume. The first runs in this thread, where a signal reaches its clean-up.

    A volume that the backup can do without is dropped if its step fails.
    """

    def run_step(volume: VolumeCopy) -> None:
        try:
            step(volume)
        except PcError as error:
            if volume.is_required or get_rule(error.reason).control_lost:
                raise
            volume.storage_location, volume.unusable_reason = {}, str(error)

    with ThreadPoolExecutor(max_workers=MAX_PARALLEL_VOLUMES - 1) as pool:
        others = [pool.submit(run_step, volume) for volume in volumes[1:]]
        run_step(volumes[0])
        for future in others:
            future.result()
