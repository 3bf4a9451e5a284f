# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies restored members against the backup manifest, and rewrites their identity files. Pure.

An identity file contains the raft ID of the member that owns the data. Raft's own state (log, term, vote and
membership) is restored exactly as it was backed up, and is never rewritten.
"""

from __future__ import annotations

import hashlib
import json
import re
import typing as t
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from ...base.errors import end_sentence
from ...base.untrusted import parse_json
from ...cluster.health.raft import get_leader_status_by_group
from ...cluster.model import Health, Observation, Reason
from ...copies.jobs import to_configmap_key
from ...records.manifest import Manifest, Marker, RaftGroup
from ...records.volumes import Volume
from ...server.content import (
    RecordLists,
    build_record_digest,
    count_lost_broker_records,
    count_missing_keys,
    count_records_in_digest,
)
from ...server.metrics import RaftGroupView

ORIGINAL_FILE_KEY_PREFIX = "original."  # starts the ConfigMap key of an identity file as the backup has it


class MemberIdentity(t.NamedTuple):
    """A member's raft ID and address."""

    raft_id: int
    address: str


def list_files_containing_member_id(volume: Volume, candidate_paths: Sequence[str]) -> tuple[str, ...]:
    """Return the paths of the backed-up files that contain the member ID (identity files).

    :param candidate_paths: the paths at which this server version can store such files.
    """
    backup_paths = {row.path for row in volume.files}
    return tuple(path for path in candidate_paths if path in backup_paths)


def read_member_identities(manifest: Manifest) -> dict[int, MemberIdentity]:
    """Return the raft ID and address of every member that the backup manifest lists, keyed by raft ID."""
    identities: dict[int, MemberIdentity] = {}
    for group in manifest.groups.values():
        for raft_id, address in group.nodes.items():
            identities.setdefault(raft_id, MemberIdentity(raft_id, address))
    return identities


def replace_member_id_in_file(text: str, source: MemberIdentity, target: MemberIdentity) -> str | None:
    """Return the file's text with the source member's identity replaced by the target member's.

    Return None if the text does not contain the source member's raft ID, because it is then unclear what to
    change.
    """
    try:
        document = parse_json(text)
    except ValueError:
        return _rewrite_node_id_line(text, source, target)
    if not isinstance(document, dict) or document.get("node_id") != source.raft_id:
        return None
    return json.dumps({**document, "node_id": target.raft_id}, indent=2)


def _rewrite_node_id_line(text: str, source: MemberIdentity, target: MemberIdentity) -> str | None:
    node_id_line = re.compile(rf"(?m)^(node_id\s*=\s*){source.raft_id}$")
    rewritten_text, match_count = node_id_line.subn(rf"\g<1>{target.raft_id}", text)
    if match_count != 1:
        return None
    return rewritten_text.replace(f'"{source.address}"', f'"{target.address}"')


def extract_files_from_job_log(
    log: str, separator: str, volume: Volume, paths: Sequence[str]
) -> dict[str, str] | None:
    """Split the log of a Job that printed several files, and return their contents by path.

    Each file is identified by its hash in the manifest. Return None if one of the files is missing.
    """
    paths_by_hash = {row.sha256: row.path for row in volume.files if row.path in paths}
    texts_by_path = {}
    for part in log.split(separator):
        # A pod log does not show whether a file ended with a newline, so try it with and without one.
        for text in (part, part.removesuffix("\n"), f"{part}\n"):
            path = paths_by_hash.get(_compute_sha256(text))
            if path:
                texts_by_path[path] = text

    return texts_by_path if len(texts_by_path) == len(set(paths)) else None


def build_expected_volume(volume: Volume, rewritten_files: Mapping[str, str]) -> Volume:
    """Return the description of a copy, with new sizes and hashes for the rewritten files."""
    files = (
        file
        if (text := rewritten_files.get(file.path)) is None
        else replace(file, size=len(text.encode()), sha256=_compute_sha256(text))
        for file in volume.files
    )
    return replace(volume, files=tuple(files))


def build_config_map_data_for_member_id_files(
    rewritten_files: Mapping[str, str], original_files: Mapping[str, str]
) -> dict[str, str]:
    """Return ConfigMap data with the files that contain the member ID, both rewritten and as backed up."""
    rewritten_data = {to_configmap_key(path): text for path, text in rewritten_files.items()}
    original_data = {
        f"{ORIGINAL_FILE_KEY_PREFIX}{to_configmap_key(path)}": text for path, text in original_files.items()
    }
    return rewritten_data | original_data


def read_original_member_id_files(
    config_map_data: Mapping[str, str], volume: Volume, paths: Sequence[str]
) -> dict[str, str] | None:
    """Read the backed-up versions of the files that contain the member ID from ConfigMap data.

    Return the contents by path. Return None if a file is missing or does not match its hash in the backup
    manifest.
    """
    hashes_by_path = {row.path: row.sha256 for row in volume.files}
    original_files = {}
    for path in paths:
        text = str(config_map_data.get(f"{ORIGINAL_FILE_KEY_PREFIX}{to_configmap_key(path)}", ""))
        if _compute_sha256(text) != hashes_by_path[path]:
            return None
        original_files[path] = text
    return original_files


def _compute_sha256(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


# Each member's value for a marker key. The value is None if the member did not answer.
MarkerValuesByOrdinal: t.TypeAlias = "Mapping[int, str | None]"


def check_raft_state(
    manifest: Manifest,
    observation: Observation,
    health: Health,
    target_indexes: Mapping[str, int],
) -> tuple[Reason, ...]:
    """Check that the restored cluster is healthy and that its raft state matches the backup manifest.

    Return one Reason for each problem; empty if there is none. The stored data is checked separately.

    :param target_indexes: raft group -> the log index that every member must have applied.
    """
    failures = list(health.reasons)
    leaders = get_leader_status_by_group(observation, health)
    for group, expected in sorted(manifest.groups.items()):
        leader_status = leaders.get(group)
        if leader_status is None:
            if not failures:
                message = f"Raft group {group} has no leader among the members that respond."
                failures.append(Reason("no_leader", message, group=group))
            continue

        failures += _check_raft_group_matches_backup(
            group, leader_status, expected, manifest.fence.get(group, 0)
        )
        failures += _check_members_caught_up(group, observation, target_indexes.get(group))
    return tuple(failures)


def read_leader_log_indexes(observation: Observation, health: Health) -> dict[str, int]:
    """Return the leader's last log index for each raft group. Every member must catch up to that index."""
    return {
        group: leader_status.last_log or 0
        for group, leader_status in get_leader_status_by_group(observation, health).items()
    }


def _check_raft_group_matches_backup(
    group: str, leader_status: RaftGroupView, expected: RaftGroup, backup_commit_index: int
) -> Iterator[Reason]:
    voters = [sorted(config) for config in leader_status.voters]
    if voters != expected.voters:
        message = (
            f"Raft group {group} has the voters {voters}, but the backup manifest lists {expected.voters}."
        )
        yield Reason("membership_differs", message, group=group)

    if (leader_status.term or 0) < expected.term:
        message = (
            f"The restored data is older than the backup: raft group {group} is in election term"
            f" {leader_status.term}, but the backup manifest lists term {expected.term}."
        )
        yield Reason("index_behind", message, group=group)
    if (leader_status.applied or 0) < backup_commit_index:
        message = (
            f"The leader of raft group {group} has applied only {leader_status.applied} of the"
            f" {backup_commit_index} log entries that the backup contains."
        )
        yield Reason("index_behind", message, group=group)


def _check_members_caught_up(
    group: str, observation: Observation, target_index: int | None
) -> Iterator[Reason]:
    for member in observation.members:
        status = (member.raft or {}).get(group)
        if status is not None and target_index is not None and (status.applied or 0) >= target_index:
            continue
        applied_index = status.applied if status else "unknown"
        message = (
            f"Member {member.ordinal} has not caught up in raft group {group}: its applied index is"
            f" {applied_index}, and the leader's last log index was {target_index}."
        )
        yield Reason("lagging", message, member.ordinal, group)


def check_members_return_test_value(marker: Marker, values: MarkerValuesByOrdinal) -> tuple[Reason, ...]:
    """Return a failure for each member that did not return the expected value for a test key.

    :param values: member ordinal -> the value that the member returned; None if it did not respond.
    """
    expected_value = marker.value
    failures = []
    for ordinal, value in sorted(values.items()):
        if value == expected_value:
            continue
        outcome = "did not respond" if value is None else f"returned {value or 'no value'}"
        message = (
            f"Member {ordinal} should have the value {expected_value} for the test key {marker.key}, but"
            f" it {outcome}."
        )
        failures.append(Reason("canary_missing", message, ordinal))
    return tuple(failures)


CONTENT_LOST_CODE = "content_lost"
CONTENT_NOT_RECORDED_MESSAGE = (
    "content not recorded: the backup manifest does not say how many records the backup contains, so the"
    " members are not checked for missing records; only their files and raft state are verified"
)


def check_for_missing_records(
    manifest: Manifest,
    records_by_ordinal: Mapping[int, RecordLists | str],
    no_writes_since: bool,
) -> tuple[Reason, ...]:
    """Return a failure for each member that lacks some of the records in the backup.

    The backup's records were listed when the backup was verified. At that time, some entries of its raft log
    may not have been applied yet. Each such entry can have changed one record since, so one missing record is
    tolerated for each entry.

    :param records_by_ordinal: each member's records, or the error message if they could not be read.
    :param no_writes_since: True if no client can have written since the restore. A changed checksum is then a
        failure too.
    """
    if manifest.content is None:
        return ()
    group, unapplied_count = manifest.content.group, manifest.content.unapplied
    backup_digest = manifest.record_digest
    record_count = count_records_in_digest(backup_digest)
    digests = {
        ordinal: build_record_digest(records)
        for ordinal, records in records_by_ordinal.items()
        if not isinstance(records, str)
    }
    failures = []
    for ordinal, records in sorted(records_by_ordinal.items()):
        if isinstance(records, str):
            message = f"Cannot list the records of member {ordinal}: {end_sentence(records)}"
            failures.append(Reason("content_unknown", message, ordinal, group))
            continue
        missing_count = count_missing_keys(
            backup_digest, digests[ordinal], no_writes_since and not unapplied_count
        )
        if missing_count > unapplied_count:
            message = (
                f"Member {ordinal} is missing at least {missing_count} of the backup's {record_count} records"
                f" in raft group {group}."
            )
            failures.append(Reason("content_lost", message, ordinal, group))
        elif lost_by_kind := count_lost_broker_records(
            backup_digest, digests[ordinal], list(digests.values()), unapplied_count
        ):
            counts = ", ".join(f"{count} {kind.replace('_', ' ')}" for kind, count in lost_by_kind.items())
            message = f"Member {ordinal} is missing records that the backup contains: at least {counts}."
            failures.append(Reason("content_lost", message, ordinal))
    return tuple(failures)


def read_highest_log_indexes(observation: Observation) -> dict[str, int]:
    """Return the highest log index that any member reports, for each raft group."""
    indexes: dict[str, int] = {}
    for member in observation.members:
        for group, status in (member.raft or {}).items():
            indexes[group] = max(indexes.get(group, 0), status.last_log or 0)
    return indexes
