# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the part of a manifest that describes the volumes of all members."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import replace

from ...backups import coverage, layout, manifests
from ...copies import commit_index
from ...records.manifest import Difference, LastLogIndexBounds, Manifest, RaftGroup, RecordSummary
from .capture import CapturedVolumes
from .plan import GRADE_BY_SOURCE
from .volume import VolumeCopy


def build_all_volumes_manifest(captured: CapturedVolumes, main_manifest: Manifest) -> Manifest:
    """Return a backup manifest that describes the volumes of all members.

    The result extends ``main_manifest``, which describes only the main volume. It adds the other volumes and
    the restore layout, which says from which copy each member is restored.
    """
    observation, _health = captured.main_copy.state_before
    problems = {
        member.ordinal: _explain_unusable_copy(captured, member.ordinal, main_manifest.groups)
        for member in observation.members
    }
    log_ends = {
        ordinal: _find_last_log_index_bounds(captured, volume)
        for ordinal, volume in captured.volumes.items()
        if not problems[ordinal]
    }
    copies = captured.build_copy_set(log_ends)

    member_ids = {member.ordinal: member.id for member in observation.members}
    shard_counts = Counter(shard.leader for shard in captured.shards or () if not shard.in_memory)
    restore_layout = layout.choose_restore_layout(
        copies, {ordinal: shard_counts[node] for ordinal, node in member_ids.items()}
    )
    used_ordinals = set(restore_layout.copy_of.values())

    problem_messages = [f"Member {ordinal}: {problem}" for ordinal, problem in problems.items() if problem]
    if captured.is_one_member_enough:
        problem_messages = ["Only one member was copied, because no member stored messages before the copy."]
    elif restore_layout.members_without_own_copy and (mismatch := layout.explain_inconsistent_copies(copies)):
        problem_messages.append(mismatch)
    ids_with_own_copy = {
        node for ordinal, node in member_ids.items() if ordinal not in restore_layout.members_without_own_copy
    }
    broker = captured.broker if captured.broker and captured.broker.storage_location else None
    if broker:
        ids_with_own_copy.add(broker.member.id)
    shards = (
        None
        if captured.shards is None
        else coverage.summarize_shard_coverage(captured.shards, member_ids.values(), ids_with_own_copy)
    )

    longest_log_ends = {
        group: LastLogIndexBounds(
            *(max(log_ends[ordinal][group][side] for ordinal in used_ordinals) for side in (0, 1))
        )
        for group in copies.leaders
    }
    used_volumes = [*(captured.volumes[ordinal] for ordinal in used_ordinals), *filter(None, [broker])]
    are_all_opened = all(volume.raft_state is not None for volume in used_volumes)
    manifest = replace(
        main_manifest,
        grade=max(GRADE_BY_SOURCE[volume.source] for volume in used_volumes),
        level=main_manifest.level if are_all_opened else min(main_manifest.level, 1),
        content=_add_log_difference_to_unapplied_count(
            main_manifest.content,
            [log_ends[ordinal] for ordinal in used_ordinals | {copies.caught_up_ordinals[0]}],
        ),
        others=tuple(
            volume.describe()
            for volume in (*captured.volumes.values(), broker)
            if volume and volume.storage_location and not volume.is_main
        ),
        layout=replace(
            restore_layout,
            longest=longest_log_ends,
            problems=tuple(problem_messages),
            log_ends=log_ends,
            caught_up=copies.caught_up_ordinals,
            leaders=copies.leaders,
        ),
        shards=shards,
        difference=_describe_difference(captured),
    )
    return _add_broker(manifest, captured)


def _add_broker(manifest: Manifest, captured: CapturedVolumes) -> Manifest:
    """Return the manifest with the managed broker's settings, or with the cause of its omission."""
    broker = captured.broker
    if broker is None:
        return replace(manifest, broker_omitted=captured.broker_omission or None)
    if not broker.storage_location:
        return replace(manifest, broker_omitted=broker.unusable_reason, broker_failed=broker.is_serving)
    ends = {shard.name: end for shard, end in broker.end_offsets.items()}
    manifest = replace(manifest, broker_offsets=ends, moved=broker.is_moved)
    return manifests.add_broker_settings(manifest, broker.settings)


def _describe_difference(captured: CapturedVolumes) -> Difference | None:
    """Return how the members' records differ; None if they agree."""
    cause = captured.volumes[captured.main_copy.member.ordinal].run.options.difference
    if not cause:
        return None
    observation, _health = captured.main_copy.state_before
    findings = [each.message for each in commit_index.find_members_missing_records(observation).values()]
    restorable = [
        ordinal
        for ordinal, volume in captured.volumes.items()
        if volume.is_main or (volume.is_caught_up and volume.raft_state and not volume.unusable_reason)
    ]
    return Difference(tuple(dict.fromkeys(findings or [cause])), tuple(sorted(restorable)))


def _explain_unusable_copy(captured: CapturedVolumes, ordinal: int, groups: Mapping[str, RaftGroup]) -> str:
    """Return why a member cannot be restored from its own copy, or an empty string if it can.

    This check ignores how the copy relates to the copies of the other members.
    """
    observation, _health = captured.main_copy.state_before
    volume = captured.volumes.get(ordinal)
    if volume is None:
        return "The member's PVC cannot be copied, because it is missing, unbound or being deleted."
    if volume.is_main or volume.unusable_reason:
        return volume.unusable_reason
    differing = commit_index.find_members_missing_records(observation)
    if ordinal in differing:
        return differing[ordinal].message
    if captured.main_copy.member.ordinal in differing:
        return "The member's records may differ from those of the main copy."
    if any(
        group.voters != [sorted(member.id for member in observation.members)] for group in groups.values()
    ):
        return (
            "The volume copy cannot be used, because the voters of a raft group do not match the"
            " StatefulSet's pods."
        )
    if volume.raft_state is None:
        needs_opening = volume.source == "live" or not volume.is_caught_up
        return "The volume copy was not verified by starting a test server on it." if needs_opening else ""
    for name, group in groups.items():
        if not volume.is_caught_up and volume.raft_state[name].applied_term != group.term:
            return (
                "The volume copy is outdated: its data is from before the last leader election in raft"
                f" group {name}."
            )
    return ""


def _find_last_log_index_bounds(
    captured: CapturedVolumes, volume: VolumeCopy
) -> dict[str, LastLogIndexBounds]:
    """Return the lower and upper bound of the last log index of each raft group in a volume copy.

    The bounds are measured if a test server was started on the copy. Otherwise they are estimated from the
    indexes that the member reported before and after it was copied. The time of a copy does not show where
    its log ends, because the server does not sync its log.
    """
    ordinal = volume.member.ordinal
    observed = captured.estimate_last_log_indexes(ordinal)
    if volume.raft_state is None:
        was_on_disk = volume.source == "cold" or (
            volume.source == "snapshot" and volume.run.disk_sync_seconds
        )
        return {group: end if was_on_disk else end._replace(at_least=0) for group, end in observed.items()}

    ends = {}
    for group, end in observed.items():
        raft_state = volume.raft_state[group]
        # A server started on a leader's copy resumes its term and appends entries that were not stored.
        at_least = (raft_state.applied if captured.leaders[group] == ordinal else raft_state.last_log) or 0
        at_most = min(end.at_most, raft_state.last_log or 0)
        ends[group] = LastLogIndexBounds(min(at_least, at_most), at_most)  # a sole voter also applies them
    return ends


def _add_log_difference_to_unapplied_count(
    digest: RecordSummary | None, log_ends: list[dict[str, LastLogIndexBounds]]
) -> RecordSummary | None:
    """Return the digest of the main copy's records, adjusted for copies whose raft logs differ in length.

    The digest's ``unapplied`` value counts the log entries that may still change the records after a restore.
    For each raft group, the difference between the longest and the shortest log is added to that count.

    Return None if the main copy has no digest.
    """
    if digest is None:
        return None
    spread = sum(
        max(ends[group].at_most for ends in log_ends) - min(ends[group].at_least for ends in log_ends)
        for group in log_ends[0]
    )
    return replace(digest, unapplied=digest.unapplied + spread)
