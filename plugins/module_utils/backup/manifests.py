# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The paper of a backup: what was copied of what, proven how far; sealed, so that a changed letter is
noticed. Pure.
"""

from __future__ import annotations

import base64
import gzip
import hashlib
import hmac
import json
import re
import typing as t
import zlib
from dataclasses import dataclass
from datetime import datetime

from ..aliases import Object
from ..cluster.names import KEY_PREFIX
from ..copies.mover_output import HashedFile
from ..k8s.volume_specs import ReadySnapshot
from ..server.content import RecordDigest
from ..server.profiles import INTERNAL_KEY_PREFIX, PROFILES
from ..server.shards import stores_messages
from ..untrusted import has_typed_keys, parse_json, parse_json_object, parse_non_negative_int
from . import coverage
from .layout import RestoreLayout

# Schema 1 describes the copy of one volume. Schema 2 has the same keys for its main copy, and adds the other
# members' volumes (``others``), the way to restore them (``layout``) and the message shards (``shards``).
SCHEMA_ONE_VOLUME, SCHEMA_ALL_VOLUMES = 1, 2
STATEFULSET_LABEL, BACKUP_LABEL, STATE_LABEL = (
    f"{KEY_PREFIX}set",
    f"{KEY_PREFIX}backup",
    f"{KEY_PREFIX}backup-state",
)
MANIFEST_ANNOTATION = f"{KEY_PREFIX}manifest"  # the annotation that carries it on the storage's side
STATE_UNFINISHED, STATE_COMPLETE = "unfinished", "complete"
BACKUP_ID_PATTERN = re.compile(r"[0-9]{8}-[0-9]{6}-[0-9a-f]{4}")
SURVIVOR_KEY = "survivor"  # part of a paper that a recovery has made: the ordinal
RESTORE_TEST_FILE = "proof.json"
GZIP_WBITS = 31  # zlib's word for data with gzip's header
MAX_MANIFEST_BYTES = 900_000  # bytes; an object of Kubernetes holds a million
MAX_DECOMPRESSED_BYTES = (
    4 * MAX_MANIFEST_BYTES
)  # bytes of what was packed for an annotation: texts within a text
MAX_ANNOTATION_BYTES = 250_000  # bytes; all annotations of an object together may have 256 KiB


# How far a backup is proven.
VERIFICATION_LEVELS = (
    "the manifest is whole and signed",
    "every file was read back from the storage",
    "the server opened it",
    "a cluster was restored from it",
)


# The keys that manifests are signed with: the first signs, and each is accepted, so that a new one can be put
# before the old.
SigningKeys = tuple[bytes, ...]
MIN_KEY_BYTES = 16  # bytes
VAULT_HEADER, PEM_HEADER = b"$ANSIBLE_VAULT", b"-----BEGIN"


def parse_signing_keys(content: bytes) -> SigningKeys:
    """Return the keys in a file or a Secret's entry, the signing key first.

    Each line is a key. Earlier releases signed with the entire file, and a new first line may have been added
    since, so the text from each line to the end of the file is accepted too. A file with a line that is too
    short for a key signs as a whole. Binary data and a PEM file, whose header is public, are one key.

    :raises ValueError: the content is too short, or is encrypted by ansible-vault.
    """
    entire = content.strip()
    if VAULT_HEADER in entire:
        raise ValueError("is encrypted by ansible-vault; ``ansible-vault view`` shows the key that is meant")
    if len(entire) < MIN_KEY_BYTES:
        raise ValueError("is too short for a key")
    if PEM_HEADER in entire or not all(32 <= byte < 127 or byte in b"\t\r\n" for byte in entire):
        return (entire,)

    lines = [(found[0].rstrip(), entire[found.start() :]) for found in re.finditer(rb"\S[^\r\n]*", entire)]
    keys = []
    if any(len(line) < MIN_KEY_BYTES for line, _rest in lines):
        keys = [entire]
        lines = [
            (line, rest) for line, rest in lines if len(line) >= MIN_KEY_BYTES and not line.startswith(b"#")
        ]
    keys += [line for line, _rest in lines] + [rest for _line, rest in lines]
    return tuple(dict.fromkeys(keys))


class Signature(t.NamedTuple):
    """What proves that a paper is as it was written."""

    sha256: str
    hmac: str
    key: str = ""  # id of the key that it was made with


@dataclass(frozen=True)
class StoredBackup:
    """One backup as it was found: its paper, or what is wrong with that."""

    id: str
    found_in: str  # cluster, storage or repository
    manifest: Object
    signature: Signature
    is_finished: bool = True
    restore_test_record: str = ""  # words that say when a cluster was restored from it
    problem_code: str = ""  # code of what is wrong with the paper
    is_data_lost: bool = False  # the copy is gone, whatever the paper says


class BackupRef(t.NamedTuple):
    """Which backup: of which StatefulSet, and its id."""

    namespace: str
    name: str
    id: str
    name_suffix: str = ""  # of object names; differs between the volumes of one backup

    @property
    def labels(self) -> dict[str, str]:
        """What every object of it carries."""
        return build_backup_labels(self.name, self.id)

    def object_name(self, part: str) -> str:
        """The name of one of its objects."""
        return build_object_name(self.name, self.id, part + self.name_suffix)


class CopySource(t.NamedTuple):
    """What is to be kept of a member's volume."""

    pvc: str  # through which it is read
    files: tuple[HashedFile, ...]  # none where they may change meanwhile
    member_pvc: str  # the member's own claim
    node: str = ""  # where it has to be read; empty: anywhere
    volume_snapshot: ReadySnapshot | None = None  # what the claim was made of


def to_canonical_json(paper: t.Mapping[str, t.Any]) -> str:
    """The one text of a paper."""
    return json.dumps(paper, sort_keys=True, separators=(",", ":"), ensure_ascii=True)


def sign_manifest(paper: t.Mapping[str, t.Any], key: bytes) -> Signature:
    """Hash and signature (HMAC-SHA256)."""
    text = to_canonical_json(paper).encode()
    good = hmac.new(key, text, hashlib.sha256).hexdigest()
    return Signature(hashlib.sha256(text).hexdigest(), good, compute_key_id(key))


def compute_key_id(key: bytes) -> str:
    """Tells keys apart, and nothing of the key."""
    return hmac.new(key, b"key id", hashlib.sha256).hexdigest()[:8]


def find_signature_problem(paper: t.Mapping[str, t.Any], seal: Signature, known: SigningKeys | None) -> str:
    """The code of what is wrong with a paper; empty where one of the keys has signed it. Without any the
    signature cannot be known.
    """
    text = to_canonical_json(paper).encode()
    if hashlib.sha256(text).hexdigest() != seal.sha256:
        return "manifest_damaged"
    if paper.get("schema") not in (SCHEMA_ONE_VOLUME, SCHEMA_ALL_VOLUMES):
        return "manifest_unknown_schema"
    if not known:
        return "signature_unknown"
    signed = any(_is_same_hmac(hmac.new(key, text, hashlib.sha256).hexdigest(), seal.hmac) for key in known)
    return "" if signed else "signature_bad"


def _is_same_hmac(good: str, said: str) -> bool:
    """Compared as bytes, since of texts only ASCII is taken."""
    return hmac.compare_digest(good.encode(), said.encode())


def sign_restore_test_record(backup: str, at: str, key: bytes) -> str:
    """Words that only who has the key can write: a cluster was restored from this backup then. :param at: RFC
    3339.
    """
    return json.dumps({"at": at, "hmac": _compute_restore_test_hmac(backup, at, key)}, sort_keys=True)


def _compute_restore_test_hmac(backup: str, at: str, key: bytes) -> str:
    return hmac.new(key, f"proof {backup} {at}".encode(), hashlib.sha256).hexdigest()


def read_restore_test_time(text: str, backup: str, known: SigningKeys | None) -> str:
    """When a cluster was restored from this backup; empty for never, or where the words are not what the
    owner of one of the keys wrote.
    """
    try:
        said = parse_json(text or "{}")
        at, mark = str(said["at"]), str(said["hmac"])
    except (ValueError, KeyError, TypeError):
        return ""
    return (
        at
        if any(_is_same_hmac(_compute_restore_test_hmac(backup, at, key), mark) for key in known or ())
        else ""
    )


def serialize_manifest(paper: t.Mapping[str, t.Any], seal: Signature) -> dict[str, str]:
    """Both as the texts of two files."""
    signature = json.dumps(seal._asdict(), sort_keys=True)
    return {"manifest.json": to_canonical_json(paper), "seal.json": signature}


def parse_manifest(texts: t.Mapping[str, str]) -> tuple[Object, Signature]:
    """The reverse of ``data``.

    :raises ValueError: they are no paper.
    """
    paper = parse_json_object(texts.get("manifest.json", ""))
    seal = parse_json(texts.get("seal.json", ""))
    if not BACKUP_ID_PATTERN.fullmatch(str(paper.get("id", ""))):
        raise ValueError("it has no id")

    signed_with = str(seal.get("key", ""))
    signature = Signature(str(seal["sha256"]), str(seal["hmac"]), signed_with[:8])
    return paper, signature


def parse_stored_backup(
    texts: t.Mapping[str, str], backup: str, where: str, finished: bool = True
) -> StoredBackup:
    """A backup as the texts beside it tell it. :param backup: the id that it has where it was found."""
    try:
        paper, seal = parse_manifest(texts)
    except (ValueError, KeyError, TypeError):
        return StoredBackup(backup, where, {}, Signature("", ""), finished, problem_code="manifest_damaged")

    if find_signature_problem(paper, seal, None) == "manifest_damaged":
        return StoredBackup(backup, where, paper, seal, finished, problem_code="manifest_damaged")
    return StoredBackup(paper["id"], where, paper, seal, finished, texts.get(RESTORE_TEST_FILE, ""))


# What every paper of this schema has, and the rows of its lists and tables.
_MANIFEST_SCHEMA: t.Mapping[str, type] = {
    **dict.fromkeys(("created", "grade", "method"), str),
    **dict.fromkeys(("level", "bytes"), int),
    **dict.fromkeys(("cluster", "groups", "fence", "source", "data"), dict),
    **dict.fromkeys(("files", "objects"), list),
}
_FILE_SCHEMA: t.Mapping[str, type] = {"path": str, "size": int, "sha256": str}
_OBJECT_SCHEMA: t.Mapping[str, type] = {"kind": str, "metadata": dict}
_SOURCE_SCHEMA: t.Mapping[str, type] = {
    **dict.fromkeys(("ordinal", "id"), int),
    **dict.fromkeys(("claim", "size", "class", "mode"), str),
}
_GROUP_SCHEMA: t.Mapping[str, type] = {"term": int, "voters": list, "nodes": dict}
_CLUSTER_SCHEMA: t.Mapping[str, type] = {
    **dict.fromkeys(("namespace", "name", "profile"), str),
    "replicas": int,
}
_LAYOUT_SCHEMA: t.Mapping[str, type] = {
    "copy_of": dict,
    "start_first": list,
    "longest": dict,
    "problems": list,
}
MAX_MEMBERS = 1000  # members; whoever goes through more would never end


def is_well_formed(paper: Object) -> bool:
    """Has it all that its readers count on? Of a paper that is not signed a hash that fits says nothing:
    anybody can make one.
    """
    if not has_typed_keys(paper, _MANIFEST_SCHEMA) or not _is_utc_timestamp(paper["created"]):
        return False
    if not has_typed_keys(paper["cluster"], _CLUSTER_SCHEMA) or not all(
        map(_is_valid_volume, list_volumes(paper))
    ):
        return False
    if not 0 <= paper["cluster"]["replicas"] <= MAX_MEMBERS:
        return False

    groups = paper["groups"].values()
    if not all(has_typed_keys(group, _GROUP_SCHEMA) for group in groups):
        return False
    numbers = [parse_non_negative_int(number) for group in groups for number in group["nodes"]]
    return (
        None not in numbers
        and all(has_typed_keys(each, _OBJECT_SCHEMA) for each in paper["objects"])
        and (not has_all_volumes(paper) or _is_valid_layout(paper))
    )


def _is_valid_volume(volume: Object) -> bool:
    return (
        has_typed_keys(volume, _MANIFEST_SCHEMA)
        and has_typed_keys(volume["source"], _SOURCE_SCHEMA)
        and all(has_typed_keys(file, _FILE_SCHEMA) for file in volume["files"])
        and all(has_typed_keys(where, {}) for where in volume["data"].values())
    )


def _is_valid_layout(paper: Object) -> bool:
    if not has_typed_keys(paper, {"others": list, "layout": dict}) or not has_typed_keys(
        paper["layout"], _LAYOUT_SCHEMA
    ):
        return False
    layout = paper["layout"]
    stored_copies = [volume["source"]["ordinal"] for volume in list_volumes(paper)]
    ordinals = [parse_non_negative_int(ordinal) for ordinal in layout["copy_of"]]
    first = layout["start_first"]
    return (
        None not in ordinals
        and len(ordinals) == paper["cluster"]["replicas"]
        and all(copy in stored_copies for copy in layout["copy_of"].values())
        and all(isinstance(ordinal, int) and ordinal in ordinals for ordinal in first)
        and all(_is_index_pair(end) for end in layout["longest"].values())
        and layout["longest"].keys() == paper["fence"].keys()
        and "shards" in paper
        and coverage.is_valid_summary(paper["shards"])
    )


def _is_index_pair(value: object) -> bool:
    return isinstance(value, list) and len(value) == 2 and all(isinstance(index, int) for index in value)


def _is_utc_timestamp(text: str) -> bool:
    try:
        read_as = datetime.strptime(text, "%Y-%m-%dT%H:%M:%SZ")
    except ValueError:
        return False
    return f"{read_as.isoformat()}Z" == text  # strptime takes 7 for 07, and other readers do not


def has_all_volumes(paper: t.Mapping[str, t.Any]) -> bool:
    """Return whether the manifest describes every member's volume, rather than one."""
    return paper.get("schema") == SCHEMA_ALL_VOLUMES


def list_volumes(paper: t.Mapping[str, t.Any]) -> list[Object]:
    """Return one manifest per stored volume, the main copy first. Each has that volume's source and files."""
    others = paper.get("others") if has_all_volumes(paper) else None
    extras = others if isinstance(others, list) else []
    return [dict(paper), *({**paper, **other} for other in extras if isinstance(other, dict))]


def read_layout(paper: t.Mapping[str, t.Any]) -> RestoreLayout:
    """Return the layout. That of a single-volume backup lists no member, and gives each the same copy."""
    if not has_all_volumes(paper):
        return RestoreLayout({})
    layout = paper["layout"]
    copy_of = {int(ordinal): copy for ordinal, copy in layout["copy_of"].items()}
    return RestoreLayout(copy_of, tuple(layout["start_first"]))


def find_volume_for_member(paper: t.Mapping[str, t.Any], ordinal: int) -> Object:
    """Return the manifest of the volume that a member is restored from."""
    wanted = read_layout(paper).copy_of.get(ordinal, paper["source"]["ordinal"])
    return next(volume for volume in list_volumes(paper) if volume["source"]["ordinal"] == wanted)


def restores_every_member(paper: t.Mapping[str, t.Any]) -> bool:
    """Return whether a restore brings back the data of every member, including the messages it stores."""
    if has_all_volumes(paper):
        return not read_layout(paper).members_without_own_copy
    profile = PROFILES.get(paper["cluster"]["profile"])
    return paper["cluster"]["replicas"] == 1 or not (profile and stores_messages(profile))


def count_files(paper: t.Mapping[str, t.Any]) -> int:
    """Return the number of files of all volumes."""
    return sum(len(volume["files"]) for volume in list_volumes(paper))


def total_bytes(paper: t.Mapping[str, t.Any]) -> int:
    """Return the size of all files of all volumes."""
    return sum(volume["bytes"] for volume in list_volumes(paper))


def read_storage_location(paper: t.Mapping[str, t.Any]) -> tuple[str, Object]:
    """The method that keeps the copy, and where it has it.

    Of that three words have one meaning for all methods: ``size`` is what a volume needs at least, in bytes;
    ``driver`` whose volumes alone can be made of it; ``repository`` where the movers find it.
    """
    kept = paper.get("data")
    for method, where in kept.items() if isinstance(kept, dict) else ():
        return method, where if isinstance(where, dict) else {}
    return "", {}


def compress_for_annotation(texts: t.Mapping[str, str]) -> str:
    """Small enough for an annotation."""
    text = json.dumps(texts, sort_keys=True)
    return base64.b64encode(gzip.compress(text.encode(), mtime=0)).decode()


def decompress_annotation(text: str) -> dict[str, str]:
    """The reverse.

    :raises ValueError: it is something else.
    """
    try:
        unpacker = zlib.decompressobj(wbits=GZIP_WBITS)
        whole = unpacker.decompress(base64.b64decode(text, validate=True), MAX_DECOMPRESSED_BYTES)
        found = parse_json_object(whole)
    except (ValueError, zlib.error) as exc:
        raise ValueError("it cannot be unpacked") from exc
    if not unpacker.eof:
        raise ValueError("it was cut short, or is too large")
    return {str(k): str(v) for k, v in found.items()}


def compute_tree_hash(files: t.Sequence[HashedFile]) -> str:
    """One hash over all files: path, size and content of each."""
    lines = []
    for file in sorted(files, key=lambda file: file.path):
        lines.append(f"{file.sha256} {file.size} {file.path}")
    return hashlib.sha256("\n".join(lines).encode()).hexdigest()


def build_file_rows(files: t.Sequence[HashedFile]) -> list[Object]:
    """The files as a paper has them."""
    return [{"path": f.path, "size": f.size, "mode": f.mode, "sha256": f.sha256} for f in files]


def describe_files(files: t.Sequence[HashedFile]) -> Object:
    """Return the manifest's keys that describe the files of one volume."""
    return {
        "files": build_file_rows(files),
        "bytes": sum(file.size for file in files),
        "tree": compute_tree_hash(files),
    }


def list_file_differences(paper: t.Mapping[str, t.Any], files: t.Sequence[HashedFile]) -> list[str]:
    """What is not as the paper says: paths, with what is wrong."""
    wanted = {row["path"]: (row["size"], row["sha256"]) for row in paper["files"]}
    found = {file.path: (file.size, file.sha256) for file in files}

    missing = []
    changed = []
    for path in sorted(wanted):
        if path not in found:
            missing.append(f"{path} is missing")
        elif found[path] != wanted[path]:
            changed.append(f"{path} differs")
    more = [f"{path} is not in the manifest" for path in sorted(found) if path not in wanted]
    return missing + changed + more


def build_backup_labels(name: str, backup: str) -> dict[str, str]:
    """What every object of a backup carries. Never the pair that selects members: a service would send
    clients to a copy.
    """
    return {STATEFULSET_LABEL: name, BACKUP_LABEL: backup}


def build_object_name(name: str, backup: str, part: str = "") -> str:
    """The name of an object of a backup: at most 52 + 29 would not fit a label, so a long set's name is
    cut.
    """
    room = 63 - len(f"-b-{backup}-{part}")
    head = name[:room].rstrip("-")
    whole = f"{head}-b-{backup}"
    return f"{whole}-{part}" if part else whole


def parse_object_name_suffix(name: str, found: str) -> str | None:
    """The reverse: of which part an object is that has this name; None where no backup gives it."""
    for backup in BACKUP_ID_PATTERN.finditer(found):
        part = found[backup.end() :].removeprefix("-")
        if build_object_name(name, backup[0], part) == found:
            return part
    return None


def read_record_digest(paper: t.Mapping[str, t.Any]) -> RecordDigest:
    """What the manifest tells of the copy's records; nothing where its backup was made before there was any
    such thing, or of a server that lists none. The server's own change by themselves as members start.
    """
    records = (paper.get("content") or {}).get("records", {})
    return {initial: told for initial, told in records.items() if initial != INTERNAL_KEY_PREFIX}
