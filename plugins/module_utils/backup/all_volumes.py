# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the part of a manifest that describes the volumes of all members (schema 2)."""

from __future__ import annotations

from collections import Counter

from ..aliases import Object
from ..copies import commit_index
from . import coverage, layout, manifests
from .capture import CapturedVolumes
from .layout import LogEnd
from .plan import GRADE_BY_SOURCE
from .volume import VolumeCopy


def describe_all_volumes(captured: CapturedVolumes, main_manifest: Object) -> Object:
    """Return the manifest of the main copy, extended by the other volumes and the way to restore them."""
    observation, _verdict = captured.main_copy.state_before
    problems = {
        member.ordinal: _explain_unusable_copy(captured, member.ordinal, main_manifest["groups"])
        for member in observation.members
    }
    logs = {o: _find_log_ends(captured, volume) for o, volume in captured.volumes.items() if not problems[o]}
    copies = captured.build_copy_set(logs)

    ids = {member.ordinal: member.id for member in observation.members}
    led = Counter(shard.leader for shard in captured.shards or () if not shard.in_memory)
    chosen = layout.choose_layout(copies, {ordinal: led[node] for ordinal, node in ids.items()})
    used = set(chosen.copy_of.values())

    reasons = [f"member {ordinal}: {problem}" for ordinal, problem in problems.items() if problem]
    if chosen.members_without_own_copy and (mismatch := layout.explain_mismatch(copies)):
        reasons.append(mismatch)
    own_copy = {node for ordinal, node in ids.items() if ordinal not in chosen.members_without_own_copy}
    shards = (
        None
        if captured.shards is None
        else coverage.summarize_shard_coverage(captured.shards, ids.values(), own_copy)
    )

    ends = {
        group: LogEnd(*(max(logs[o][group][side] for o in used) for side in (0, 1)))
        for group in copies.leaders
    }
    is_opened = all(captured.volumes[ordinal].raft_state for ordinal in used)
    return {
        **main_manifest,
        "schema": manifests.SCHEMA_ALL_VOLUMES,
        "level": main_manifest["level"] if is_opened else min(main_manifest["level"], 1),
        "content": _add_log_spread_to_digest(
            main_manifest["content"], [logs[o] for o in used | {copies.caught_up_ordinals[0]}]
        ),
        "others": [
            _describe_other_volume(v)
            for v in captured.volumes.values()
            if v.storage_location and not v.is_main
        ],
        "layout": {
            **chosen.to_manifest(),
            "longest": {group: list(end) for group, end in ends.items()},
            "problems": reasons,
        },
        "shards": shards,
    }


def _describe_other_volume(volume: VolumeCopy) -> Object:
    return {
        **volume.to_manifest(),
        **manifests.describe_files(volume.files),
        "grade": GRADE_BY_SOURCE[volume.source],
    }


def _explain_unusable_copy(captured: CapturedVolumes, ordinal: int, groups: Object) -> str:
    """Return why a member cannot be restored from its own copy, whatever the other copies contain."""
    observation, _verdict = captured.main_copy.state_before
    volume = captured.volumes.get(ordinal)
    if volume is None:
        return "it has no bound PVC to copy"
    if volume.is_main or volume.unusable_reason:
        return volume.unusable_reason
    if incomplete := commit_index.find_incomplete_members(observation).get(ordinal):
        return incomplete.message
    if any(group["voters"] != [sorted(m.id for m in observation.members)] for group in groups.values()):
        return "the raft voters are not exactly the members of the StatefulSet"
    if volume.raft_state is None:
        needs_opening = volume.source == "live" or not volume.is_caught_up
        return "the server did not open its copy" if needs_opening else ""
    for name, group in groups.items():
        if not volume.is_caught_up and volume.raft_state[name]["applied_term"] != group["term"]:
            return f"its copy is from an earlier term of {name}"
    return ""


def _find_log_ends(captured: CapturedVolumes, volume: VolumeCopy) -> dict[str, LogEnd]:
    """Return the log ends of a copy: measured if the server opened it, otherwise bounded by observation."""
    ordinal = volume.member.ordinal
    observed = captured.estimate_log_ends(ordinal)
    if volume.raft_state is None:
        was_on_disk = volume.source == "cold" or (
            volume.source == "snapshot" and volume.run.disk_sync_seconds
        )
        return {group: end if was_on_disk else end._replace(at_least=0) for group, end in observed.items()}

    ends = {}
    for group, end in observed.items():
        found = volume.raft_state[group]
        # An opened leader resumes its term and appends entries that the stored copy does not have.
        at_least = found["applied" if captured.leaders[group] == ordinal else "last_log"] or 0
        ends[group] = LogEnd(at_least, min(end.at_most, found["last_log"]))
    return ends


def _add_log_spread_to_digest(content: Object | None, logs: list[dict[str, LogEnd]]) -> Object | None:
    """Return the main copy's record digest, allowing for the entries by which the other copies differ."""
    if content is None:
        return None
    spread = sum(
        max(log[group].at_most for log in logs) - min(log[group].at_least for log in logs)
        for group in logs[0]
    )
    return {**content, "unapplied": content["unapplied"] + spread}
