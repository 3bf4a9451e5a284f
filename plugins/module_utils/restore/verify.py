# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Is it the cluster that the manifest tells of, and is it whole? Pure.

Raft's own state (log, term, vote, membership) is the same in every copy and is never touched.
"""

from __future__ import annotations

import hashlib
import json
import re
import typing as t

from ..aliases import Object
from ..backup.manifests import read_record_digest
from ..cluster.model import Health, Observation, Reason
from ..cluster.raft import get_leader_views
from ..copies.jobs import to_configmap_key
from ..server.content import (
    RecordLists,
    build_record_digest,
    count_lost_broker_records,
    count_missing_keys,
    count_records_in_digest,
)
from ..server.metrics import RaftGroupView
from ..untrusted import parse_json

ORIGINAL_FILE_KEY_PREFIX = "original."  # before the key of a file that is kept as the backup has it


class MemberIdentity(t.NamedTuple):
    """A member: raft id and address."""

    raft_id: int
    address: str


def list_identity_file_paths(paper: t.Mapping[str, t.Any], known: t.Sequence[str]) -> tuple[str, ...]:
    """Which of the files that may name a member the copy has."""
    there = {f["path"] for f in paper["files"]}
    return tuple(path for path in known if path in there)


def read_member_identities(paper: t.Mapping[str, t.Any]) -> dict[int, MemberIdentity]:
    """Every voter that the manifest knows, by raft id."""
    found: dict[int, MemberIdentity] = {}
    for group in paper["groups"].values():
        for number, address in group["nodes"].items():
            found.setdefault(int(number), MemberIdentity(int(number), str(address)))
    return found


def rewrite_identity_file(text: str, source: MemberIdentity, target: MemberIdentity) -> str | None:
    """The text for another member; None where it does not name the source, so that it cannot be told what to
    change.
    """
    try:
        said = parse_json(text)
    except ValueError:
        return _rewrite_node_id_line(text, source, target)
    if not isinstance(said, dict) or said.get("node_id") != source.raft_id:
        return None
    return json.dumps({**said, "node_id": target.raft_id}, indent=2)


def _rewrite_node_id_line(text: str, source: MemberIdentity, target: MemberIdentity) -> str | None:
    own_id = re.compile(rf"(?m)^(node_id\s*=\s*){source.raft_id}$")
    changed, times = own_id.subn(rf"\g<1>{target.raft_id}", text)
    if times != 1:
        return None
    return changed.replace(f'"{source.address}"', f'"{target.address}"')


def split_log_into_files(
    log: str, separator: str, paper: t.Mapping[str, t.Any], wanted: t.Sequence[str]
) -> dict[str, str] | None:
    """What was read of several files, each known by its hash; None where one is missing."""
    paths = {row["sha256"]: row["path"] for row in paper["files"] if row["path"] in wanted}
    found = {}
    for part in log.split(separator):
        # A log is lines: whether a file's last one had an end is not told.
        for text in (part, part.removesuffix("\n"), f"{part}\n"):
            path = paths.get(_compute_sha256(text))
            if path:
                found[path] = text

    return found if len(found) == len(set(wanted)) else None


def build_expected_file_list(paper: t.Mapping[str, t.Any], texts: t.Mapping[str, str]) -> Object:
    """The manifest's files once these texts are among them."""
    rows = []
    for row in paper["files"]:
        text = texts.get(row["path"])
        if text is not None:
            row = {**row, "size": len(text.encode()), "sha256": _compute_sha256(text)}
        rows.append(row)
    return {"files": rows}


def build_identity_config_map_data(
    texts: t.Mapping[str, str], originals: t.Mapping[str, str]
) -> dict[str, str]:
    """They as a ConfigMap's, with those that they were made of."""
    written = {to_configmap_key(path): text for path, text in texts.items()}
    kept = {f"{ORIGINAL_FILE_KEY_PREFIX}{to_configmap_key(path)}": text for path, text in originals.items()}
    return written | kept


def read_original_identity_files(
    said: t.Mapping[str, str], paper: t.Mapping[str, t.Any], wanted: t.Sequence[str]
) -> dict[str, str] | None:
    """The backup's own texts out of such a ConfigMap, each known by its hash; None where one is missing."""
    hashes = {row["path"]: row["sha256"] for row in paper["files"]}
    found = {}
    for path in wanted:
        text = str(said.get(f"{ORIGINAL_FILE_KEY_PREFIX}{to_configmap_key(path)}", ""))
        if _compute_sha256(text) != hashes[path]:
            return None
        found[path] = text
    return found


def _compute_sha256(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


# What a member has under the canary's key; None: it could not be asked.
MarkerValuesByOrdinal: t.TypeAlias = "t.Mapping[int, str | None]"


def check_raft_state(
    paper: t.Mapping[str, t.Any], seen: Observation, verdict: Health, marks: t.Mapping[str, int]
) -> tuple[Reason, ...]:
    """Why not; none is a proof but for the canary. :param marks: raft group -> index that every member has to
    have applied.
    """
    found = list(verdict.reasons)
    leaders = get_leader_views(seen, verdict)
    for name, wanted in sorted(paper["groups"].items()):
        head = leaders.get(name)
        if head is None:
            if not found:
                found.append(Reason("no_leader", f"{name}: no member that answers leads it", group=name))
            continue

        found += _check_group_against_manifest(name, head, wanted, paper["fence"].get(name, 0))
        found += _check_members_caught_up(name, seen, marks.get(name))
    return tuple(found)


def read_leader_log_indexes(seen: Observation, verdict: Health) -> dict[str, int]:
    """What every group's leader has in its log now: equal members all get there."""
    return {name: head.last_log or 0 for name, head in get_leader_views(seen, verdict).items()}


def _check_group_against_manifest(
    name: str, head: RaftGroupView, wanted: t.Mapping[str, t.Any], fence: int
) -> t.Iterator[Reason]:
    voters = [sorted(config) for config in head.voters]
    if voters != wanted["voters"]:
        text = f"{name}: its voters are {voters}, the manifest has {wanted['voters']}"
        yield Reason("membership_differs", text, group=name)

    if (head.term or 0) < wanted["term"]:
        text = f"{name}: it is in term {head.term}, the manifest in {wanted['term']}"
        yield Reason("index_behind", text, group=name)
    if (head.applied or 0) < fence:
        text = f"{name}: it has applied {head.applied} of the {fence} entries that the backup holds"
        yield Reason("index_behind", text, group=name)


def _check_members_caught_up(name: str, seen: Observation, mark: int | None) -> t.Iterator[Reason]:
    for m in seen.members:
        view = (m.raft or {}).get(name)
        if view is not None and mark is not None and (view.applied or 0) >= mark:
            continue
        has = view.applied if view else "nothing"
        text = f"{name}: member {m.ordinal} has applied {has}, the leader had {mark}"
        yield Reason("lagging", text, m.ordinal, name)


def check_marker_values(mark: t.Mapping[str, str], said: MarkerValuesByOrdinal) -> tuple[Reason, ...]:
    """Whoever does not have what was written under a key. :param mark: ``key`` and ``value``."""
    wanted = mark["value"]
    found = []
    for ordinal, value in sorted(said.items()):
        if value == wanted:
            continue
        does = "does not answer" if value is None else f"has {value or 'nothing'}"
        text = f"member {ordinal}: {mark['key']} should be {wanted}, it {does}"
        found.append(Reason("canary_missing", text, ordinal))
    return tuple(found)


CONTENT_LOST_CODE = "content_lost"
CONTENT_NOT_RECORDED_MESSAGE = (
    "content not recorded: whether the members hold every record is told by files and raft alone"
)


def check_for_missing_records(
    paper: t.Mapping[str, t.Any], said: t.Mapping[int, RecordLists | str], no_writes_since: bool
) -> tuple[Reason, ...]:
    """Whoever lacks records that the server had found in the copy.

    What the copy had in its log alone has changed as many records at most since.

    :param said: what each member holds, or why it does not say. :param alone: nobody can have written since.
    """
    group = paper["content"]["group"]
    later = paper["content"]["unapplied"]
    wanted = read_record_digest(paper)
    number = count_records_in_digest(wanted)
    digests = {
        ordinal: build_record_digest(lists) for ordinal, lists in said.items() if not isinstance(lists, str)
    }
    found = []
    for ordinal, lists in sorted(said.items()):
        if isinstance(lists, str):
            text = f"member {ordinal} does not list its records: {lists}"
            found.append(Reason("content_unknown", text, ordinal, group))
            continue
        missing = count_missing_keys(wanted, digests[ordinal], no_writes_since and not later)
        if missing > later:
            text = f"{group}: member {ordinal} lacks {missing} or more of the {number} records of the backup"
            found.append(Reason("content_lost", text, ordinal, group))
        elif lost := count_lost_broker_records(wanted, digests[ordinal], list(digests.values()), later):
            kinds = ", ".join(f"{count} {kind.replace('_', ' ')}" for kind, count in lost.items())
            text = f"member {ordinal} is missing records of the backup: at least {kinds}"
            found.append(Reason("content_lost", text, ordinal))
    return tuple(found)


def read_highest_log_indexes(seen: Observation) -> dict[str, int]:
    """Raft group -> the last log index that any member tells."""
    found: dict[str, int] = {}
    for m in seen.members:
        for name, view in (m.raft or {}).items():
            found[name] = max(found.get(name, 0), view.last_log or 0)
    return found
