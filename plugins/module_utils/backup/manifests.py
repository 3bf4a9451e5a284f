# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Signs, parses and validates backup manifests. Does no I/O.

A manifest records what was copied from which cluster, and how far the copy was verified. Its hash and
signature reveal any later change.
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
from ..cluster import broker_service
from ..cluster.broker_names import BROKER_ID, BrokerSettings, are_valid_settings
from ..cluster.names import KEY_PREFIX
from ..copies.mover_output import HashedFile
from ..k8s.storage.volume_specs import ReadySnapshot
from ..server.content import RecordDigest
from ..server.profiles import INTERNAL_KEY_PREFIX, PROFILES
from ..server.shards import has_message_storage
from ..untrusted import is_dict_with_value_types, parse_json, parse_json_object, parse_non_negative_int
from . import coverage
from .layout import RestoreLayout

# Schema 1 describes the copy of one volume. Schema 2 has the same keys for its main copy, and adds the other
# members' volumes (``others``), the way to restore them (``layout``) and the message shards (``shards``).
# Schema 3 adds the managed broker's settings (``broker``). Its volume is the last entry of ``others``.
# If that volume could not be copied, the manifest has schema 2, and the cause in ``broker_omitted``.
# Schema 4 has the keys of any of these, but one hash (``unlisted``) stands for most of each volume's files.
# Any schema can have the keys ``secrets`` and ``connectors``, which releases up to 0.5.0 ignore.
SCHEMAS = (1, 2, 3, 4, 5)
SCHEMA_ONE_VOLUME, SCHEMA_ALL_VOLUMES, SCHEMA_WITH_BROKER, SCHEMA_MANY_FILES, SCHEMA_MEMBERS_DIFFERED = (
    SCHEMAS
)
STATEFULSET_LABEL, BACKUP_LABEL, STATE_LABEL = (
    f"{KEY_PREFIX}set",
    f"{KEY_PREFIX}backup",
    f"{KEY_PREFIX}backup-state",
)
MANIFEST_ANNOTATION = f"{KEY_PREFIX}manifest"  # stores the manifest on a VolumeSnapshotContent
STATE_UNFINISHED, STATE_COMPLETE = "unfinished", "complete"
BACKUP_ID_PATTERN = re.compile(r"[0-9]{8}-[0-9]{6}-[0-9a-f]{4}")
LATEST = "latest"  # in place of an ID: the newest usable backup
SURVIVOR_KEY = "survivor"  # in a manifest written by ``recover``: the surviving member's ordinal
UNFINISHED_MANIFEST_SUFFIX = "papers"  # name suffix of the ConfigMap from which Jobs read the manifest
RESTORE_TEST_FILE = "proof.json"
DATA_LOST_FILE = "lost"  # in a backup's ConfigMap: the repository did not have the data at the last check
GZIP_WBITS = 31  # the zlib ``wbits`` value for data with a gzip header
MAX_MANIFEST_BYTES = 900_000  # a Kubernetes object is limited to about 1 MB
MAX_DECOMPRESSED_BYTES = 4 * MAX_MANIFEST_BYTES  # the annotation nests JSON in JSON, which adds escaping
MAX_ANNOTATION_BYTES = 250_000  # all annotations of one object together are limited to 256 KiB


# What each verification level means, indexed by level.
VERIFICATION_LEVELS = (
    "the manifest is signed, but the data was not read back",
    "every file was read back from storage",
    "a test server opened the copy",
    "a cluster was restored from the backup",
)


# The first key signs new manifests, and every key is accepted for verification. To rotate keys, put the new
# key before the old one.
SigningKeys = tuple[bytes, ...]


class Signature(t.NamedTuple):
    """The hash and HMAC that show that a manifest has not been changed."""

    sha256: str
    hmac: str
    key: str = ""  # ID of the signing key


@dataclass(frozen=True)
class StoredBackup:
    """A backup as found in one storage location.

    It contains the backup manifest and its signature, or a reason code if the manifest is unusable.
    """

    id: str
    found_in: str  # cluster, storage or repository
    manifest: Object
    signature: Signature
    is_finished: bool = True
    restore_test_record: str = ""  # signed JSON with the time of the last restore test
    problem_code: str = ""  # reason code if the manifest is unusable
    is_data_lost: bool = False  # the stored copy no longer exists, even if the manifest is valid


class BackupRef(t.NamedTuple):
    """Identifies a backup by its StatefulSet's namespace and name, and by the backup ID."""

    namespace: str
    name: str
    id: str
    name_suffix: str = ""  # appended to object names; differs between the volumes of one backup

    @property
    def labels(self) -> dict[str, str]:
        """Return the labels that every object of this backup has."""
        return build_backup_labels(self.name, self.id)

    def object_name(self, part: str) -> str:
        """Return the name for one of this backup's Kubernetes objects.

        :param part: a suffix that says what the object is for, such as ``hash`` for the Job that hashes
            files.
        """
        return build_object_name(self.name, self.id, part + self.name_suffix)


class CopySource(t.NamedTuple):
    """The PVC that a backup method reads to store one member's volume."""

    pvc: str  # the PVC to read the data from
    member_pvc: str  # the member's own PVC
    node: str = ""  # for a live copy, the node of the server that uses the PVC; otherwise empty
    volume_snapshot: ReadySnapshot | None = None  # the snapshot that ``pvc`` was created from
    affinity: Object | None = None  # of the pod that reads the PVC


def to_canonical_json(manifest: t.Mapping[str, t.Any]) -> str:
    """Return the manifest as deterministic JSON, the form that is hashed and signed."""
    return json.dumps(manifest, sort_keys=True, separators=(",", ":"), ensure_ascii=True)


def sign_manifest(manifest: t.Mapping[str, t.Any], key: bytes) -> Signature:
    """Return the SHA-256 hash and the HMAC-SHA256 signature of a manifest."""
    payload = to_canonical_json(manifest).encode()
    digest = hmac.new(key, payload, hashlib.sha256).hexdigest()
    return Signature(hashlib.sha256(payload).hexdigest(), digest, compute_key_id(key))


def compute_key_id(key: bytes) -> str:
    """Return a short ID that identifies a signing key without revealing it."""
    return hmac.new(key, b"key id", hashlib.sha256).hexdigest()[:8]


def find_signature_problem(
    manifest: t.Mapping[str, t.Any], signature: Signature, signing_keys: SigningKeys | None
) -> str:
    """Check a backup manifest's hash and signature, and return the reason code of the first problem.

    Return an empty string if one of the keys signed the manifest. If there are no keys, the signature cannot
    be checked, so an otherwise valid manifest gives ``signature_unknown``.
    """
    payload = to_canonical_json(manifest).encode()
    if hashlib.sha256(payload).hexdigest() != signature.sha256:
        return "manifest_damaged"
    if manifest.get("schema") not in SCHEMAS:
        return "manifest_unknown_schema"
    if not signing_keys:
        return "signature_unknown"
    is_signed = any(
        _is_same_hmac(hmac.new(key, payload, hashlib.sha256).hexdigest(), signature.hmac)
        for key in signing_keys
    )
    return "" if is_signed else "signature_bad"


def _is_same_hmac(expected: str, actual: str) -> bool:
    """Return whether two HMACs are equal, comparing them in constant time.

    The values are compared as bytes, because ``compare_digest`` rejects non-ASCII strings.
    """
    return hmac.compare_digest(expected.encode(), actual.encode())


def sign_restore_test_record(backup_id: str, tested_at: str, key: bytes) -> str:
    """Return a signed JSON record that says when a cluster was restored from this backup.

    :param tested_at: the time of the restore test, in RFC 3339 format.
    """
    return json.dumps(
        {"at": tested_at, "hmac": _compute_restore_test_hmac(backup_id, tested_at, key)}, sort_keys=True
    )


def _compute_restore_test_hmac(backup_id: str, tested_at: str, key: bytes) -> str:
    return hmac.new(key, f"proof {backup_id} {tested_at}".encode(), hashlib.sha256).hexdigest()


def read_restore_test_time(text: str, backup_id: str, signing_keys: SigningKeys | None) -> str:
    """Return when a cluster was restored from this backup, according to its restore test record.

    Return an empty string if there is no record, or if none of the keys signed it.
    """
    try:
        record = parse_json(text or "{}")
        tested_at, record_hmac = str(record["at"]), str(record["hmac"])
    except (ValueError, KeyError, TypeError):
        return ""
    return (
        tested_at
        if any(
            _is_same_hmac(_compute_restore_test_hmac(backup_id, tested_at, key), record_hmac)
            for key in signing_keys or ()
        )
        else ""
    )


def serialize_manifest(manifest: t.Mapping[str, t.Any], signature: Signature) -> dict[str, str]:
    """Return the manifest and its signature as file contents, by file name."""
    signature_json = json.dumps(signature._asdict(), sort_keys=True)
    return {"manifest.json": to_canonical_json(manifest), "seal.json": signature_json}


def parse_manifest(files: t.Mapping[str, str]) -> tuple[Object, Signature]:
    """Return the manifest and signature from the files that ``serialize_manifest`` produces.

    :raises ValueError: the files do not contain a manifest.
    """
    manifest = parse_json_object(files.get("manifest.json", ""))
    signature_fields = parse_json(files.get("seal.json", ""))
    if not BACKUP_ID_PATTERN.fullmatch(str(manifest.get("id", ""))):
        raise ValueError("The backup manifest has no valid ID.")

    key_id = str(signature_fields.get("key", ""))
    signature = Signature(str(signature_fields["sha256"]), str(signature_fields["hmac"]), key_id[:8])
    return manifest, signature


def parse_stored_backup(
    files: t.Mapping[str, str], backup_id: str, found_in: str, finished: bool = True
) -> StoredBackup:
    """Parse a backup's manifest and signature files, and return the backup.

    If the files are corrupt, the backup is returned with the problem code ``manifest_damaged``.

    :param backup_id: the ID under which the files were found.
    """
    try:
        manifest, signature = parse_manifest(files)
    except (ValueError, KeyError, TypeError):
        return StoredBackup(
            backup_id, found_in, {}, Signature("", ""), finished, problem_code="manifest_damaged"
        )

    if find_signature_problem(manifest, signature, None) == "manifest_damaged":
        return StoredBackup(
            backup_id, found_in, manifest, signature, finished, problem_code="manifest_damaged"
        )
    return StoredBackup(
        manifest["id"],
        found_in,
        manifest,
        signature,
        finished,
        files.get(RESTORE_TEST_FILE, ""),
        is_data_lost=DATA_LOST_FILE in files,
    )


# The required keys of a manifest and of its nested entries, with their types.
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
MAX_MEMBERS = 1000  # limits loops over the members of an untrusted manifest


def is_well_formed(manifest: Object) -> bool:
    """Return whether a backup manifest has all required keys, with values of the right types.

    An unsigned manifest needs this check, because anyone can edit it and compute a matching hash.
    """
    if not is_dict_with_value_types(manifest, _MANIFEST_SCHEMA) or not _is_utc_timestamp(manifest["created"]):
        return False
    if not is_dict_with_value_types(manifest["cluster"], _CLUSTER_SCHEMA) or not all(
        map(_is_valid_volume, list_volumes(manifest))
    ):
        return False
    if not 0 <= manifest["cluster"]["replicas"] <= MAX_MEMBERS:
        return False

    groups = manifest["groups"].values()
    if not all(is_dict_with_value_types(group, _GROUP_SCHEMA) for group in groups):
        return False
    node_ids = [parse_non_negative_int(node_id) for group in groups for node_id in group["nodes"]]
    return (
        None not in node_ids
        and all(is_dict_with_value_types(obj, _OBJECT_SCHEMA) for obj in manifest["objects"])
        and (not has_all_volumes(manifest) or _is_valid_restore_layout(manifest))
        and (not _has_broker(manifest) or _is_valid_broker(manifest))
        and (not has_differing_members(manifest) or _is_valid_difference(manifest.get("difference")))
    )


def _is_valid_difference(difference: t.Any) -> bool:
    return is_dict_with_value_types(difference, {"findings": list, "restorable": list}) and all(
        isinstance(ordinal, int) for ordinal in difference["restorable"]
    )


def _is_valid_broker(manifest: Object) -> bool:
    has_volume = list_volumes(manifest)[-1]["source"]["ordinal"] == BROKER_ID
    return has_volume and are_valid_settings(manifest.get("broker"), manifest["cluster"]["name"])


def _is_valid_volume(volume: Object) -> bool:
    return (
        is_dict_with_value_types(volume, _MANIFEST_SCHEMA)
        and is_dict_with_value_types(volume["source"], _SOURCE_SCHEMA)
        and all(is_dict_with_value_types(file, _FILE_SCHEMA) for file in volume["files"])
        and ("unlisted" not in volume or is_dict_with_value_types(volume["unlisted"], {"count": int}))
        and all(is_dict_with_value_types(location, {}) for location in volume["data"].values())
    )


def _is_valid_restore_layout(manifest: Object) -> bool:
    if not is_dict_with_value_types(
        manifest, {"others": list, "layout": dict}
    ) or not is_dict_with_value_types(manifest["layout"], _LAYOUT_SCHEMA):
        return False
    layout = manifest["layout"]
    stored_copies = [volume["source"]["ordinal"] for volume in list_member_volumes(manifest)]
    ordinals = [parse_non_negative_int(ordinal) for ordinal in layout["copy_of"]]
    start_first = layout["start_first"]
    return (
        None not in ordinals
        and len(ordinals) == manifest["cluster"]["replicas"]
        and all(copy in stored_copies for copy in layout["copy_of"].values())
        and all(isinstance(ordinal, int) and ordinal in ordinals for ordinal in start_first)
        and all(_is_pair_of_integers(end) for end in layout["longest"].values())
        and layout["longest"].keys() == manifest["fence"].keys()
        and "shards" in manifest
        and coverage.is_valid_shard_summary(manifest["shards"])
    )


def _is_pair_of_integers(value: object) -> bool:
    return isinstance(value, list) and len(value) == 2 and all(isinstance(index, int) for index in value)


def _is_utc_timestamp(text: str) -> bool:
    try:
        parsed = datetime.strptime(text, "%Y-%m-%dT%H:%M:%SZ")
    except ValueError:
        return False
    return f"{parsed.isoformat()}Z" == text  # strptime accepts 7 for 07, but other parsers do not


def has_all_volumes(manifest: t.Mapping[str, t.Any]) -> bool:
    """Return whether the manifest describes every member's volume, rather than one."""
    if manifest.get("schema") == SCHEMA_MANY_FILES:
        return "others" in manifest
    return manifest.get("schema") in (SCHEMA_ALL_VOLUMES, SCHEMA_WITH_BROKER, SCHEMA_MEMBERS_DIFFERED)


def has_differing_members(manifest: t.Mapping[str, t.Any]) -> bool:
    """Return whether the backup was taken although the members' records differed."""
    return bool(manifest.get("schema") == SCHEMA_MEMBERS_DIFFERED)


def _has_broker(manifest: t.Mapping[str, t.Any]) -> bool:
    schema = manifest.get("schema")
    may_have_broker = schema in (SCHEMA_MANY_FILES, SCHEMA_MEMBERS_DIFFERED)
    return bool(schema == SCHEMA_WITH_BROKER or (may_have_broker and "broker" in manifest))


def build_broker_keys(settings: BrokerSettings) -> Object:
    """Return a manifest's keys for the broker's settings. Release 0.3.0 rejects a new field in ``broker``."""
    fields = settings._asdict()
    return {"broker_service": fields.pop("service"), "broker": fields}


def read_broker_settings(manifest: t.Mapping[str, t.Any]) -> BrokerSettings | None:
    """Return the settings of the broker whose volume is in the backup; None if there is no such broker."""
    if not _has_broker(manifest):
        return None
    service = manifest.get("broker_service", {})
    return BrokerSettings(
        **manifest["broker"], service=service if broker_service.are_valid_fields(service) else {}
    )


def list_member_volumes(manifest: t.Mapping[str, t.Any]) -> list[Object]:
    """Return the result of ``list_volumes`` without the broker's volume."""
    volumes = list_volumes(manifest)
    return volumes[:-1] if _has_broker(manifest) else volumes


def list_volumes(manifest: t.Mapping[str, t.Any]) -> list[Object]:
    """Return one manifest for each volume in a backup, starting with the main volume.

    Each result is a copy of the backup manifest with that volume's source and files.
    """
    others = manifest.get("others") if has_all_volumes(manifest) else None
    other_volumes = others if isinstance(others, list) else []
    return [dict(manifest), *({**manifest, **other} for other in other_volumes if isinstance(other, dict))]


def list_used_volumes(manifest: t.Mapping[str, t.Any]) -> list[Object]:
    """Return the result of ``list_volumes`` without the copies that the restore layout gives to no member."""
    used = {*read_restore_layout(manifest).copy_of.values(), BROKER_ID}
    volumes = list_volumes(manifest)
    return (
        [each for each in volumes if each["source"]["ordinal"] in used]
        if has_all_volumes(manifest)
        else volumes
    )


def read_restore_layout(manifest: t.Mapping[str, t.Any]) -> RestoreLayout:
    """Return the manifest's restore layout, which says from which volume copy each member is restored.

    The layout is empty for a backup of a single volume, because every member is restored from that volume.
    """
    if not has_all_volumes(manifest):
        return RestoreLayout({})
    layout = manifest["layout"]
    copy_of = {int(ordinal): copy for ordinal, copy in layout["copy_of"].items()}
    return RestoreLayout(copy_of, tuple(layout["start_first"]))


def replace_restore_layout(manifest: Object, layout: RestoreLayout) -> Object:
    """Return the manifest with another restore layout, and with the shards that this layout restores."""
    member_ids = {int(raft_id) for group in manifest["groups"].values() for raft_id in group["nodes"]}
    ids_with_own_copy = {
        volume["source"]["id"]
        for volume in list_member_volumes(manifest)
        if layout.copy_of.get(volume["source"]["ordinal"]) == volume["source"]["ordinal"]
    }
    return {
        **manifest,
        "layout": {**manifest["layout"], **layout.to_manifest(), "problems": []},
        "shards": coverage.reassign_member_shards(manifest["shards"], member_ids, ids_with_own_copy),
    }


def find_volume_for_member(manifest: t.Mapping[str, t.Any], ordinal: int) -> Object:
    """Return the manifest of the volume that a member, or the broker, is restored from."""
    if ordinal == BROKER_ID and read_broker_settings(manifest):
        return list_volumes(manifest)[-1]
    source_ordinal = read_restore_layout(manifest).copy_of.get(ordinal, manifest["source"]["ordinal"])
    return next(volume for volume in list_volumes(manifest) if volume["source"]["ordinal"] == source_ordinal)


def restores_every_member(manifest: t.Mapping[str, t.Any]) -> bool:
    """Return whether a restore brings back all data of every member, and of a managed broker."""
    if has_all_volumes(manifest):
        return (
            not omits_member_messages(manifest)
            and "broker_omitted" not in manifest
            and not coverage.omits_all_messages(manifest["shards"])
        )
    return manifest["cluster"]["replicas"] == 1 or not can_store_messages(manifest)


def satisfies_age_limits(manifest: t.Mapping[str, t.Any]) -> bool:
    """Return whether the backup protects the cluster well enough to count as its recent backup."""
    return not has_differing_members(manifest) and "broker_failed" not in manifest


def read_broker_offsets(manifest: t.Mapping[str, t.Any]) -> dict[str, int]:
    """Return the end offsets of some shards from before the broker's volume was copied, by shard name."""
    offsets = manifest.get("broker_offsets")
    return (
        {name: end for name, end in offsets.items() if isinstance(end, int)}
        if isinstance(offsets, dict)
        else {}
    )


def can_store_messages(manifest: t.Mapping[str, t.Any]) -> bool:
    """Return whether the backed-up server version can store messages on its members."""
    profile = PROFILES.get(manifest["cluster"]["profile"])
    return bool(profile and has_message_storage(profile))


def omits_member_messages(manifest: t.Mapping[str, t.Any]) -> bool:
    """Return whether a member that may store messages is restored from another member's copy."""
    if not read_restore_layout(manifest).members_without_own_copy or not can_store_messages(manifest):
        return False
    shards = manifest["shards"]
    if "broker" not in manifest or shards is None:
        return True
    return any(row["reason"] == coverage.NO_OWN_COPY for row in shards["not_covered"])


def count_files(manifest: t.Mapping[str, t.Any]) -> int:
    """Return the number of files of all volumes."""
    return sum(
        len(volume["files"]) + volume.get("unlisted", {}).get("count", 0) for volume in list_volumes(manifest)
    )


def compute_total_bytes(manifest: t.Mapping[str, t.Any]) -> int:
    """Return the size of all files of all volumes."""
    return sum(volume["bytes"] for volume in list_volumes(manifest))


def read_storage_location(manifest: t.Mapping[str, t.Any]) -> tuple[str, Object]:
    """Return the name of the backup's storage method, and the location of the stored data.

    Both values are empty if the manifest names no method. Three keys of a location have the same meaning for
    all methods:

    - ``size``: the minimum volume size in bytes.
    - ``driver``: the only CSI driver that can create volumes from the stored data.
    - ``repository``: the repository from which Jobs read the stored data.
    """
    locations = manifest.get("data")
    for method, location in locations.items() if isinstance(locations, dict) else ():
        return method, location if isinstance(location, dict) else {}
    return "", {}


def read_method_and_repository(manifest: Object) -> tuple[str, str]:
    """Return a backup's method and repository. The repository is empty if the method uses none."""
    name, location = read_storage_location(manifest)
    return name, str(location.get("repository", ""))


def describe_destination(manifest: Object) -> str:
    """Return where a backup is stored, for a message."""
    method, repository = read_method_and_repository(manifest)
    return f"the {method} repository {repository}" if repository else "VolumeSnapshots"


def compress_for_annotation(files: t.Mapping[str, str]) -> str:
    """Return the manifest files as base64-encoded, gzipped JSON, for storage in an annotation."""
    text = json.dumps(files, sort_keys=True)
    return base64.b64encode(gzip.compress(text.encode(), mtime=0)).decode()


def decompress_annotation(text: str) -> dict[str, str]:
    """Return the manifest files from an annotation that ``compress_for_annotation`` produced.

    :raises ValueError: the annotation is corrupt, truncated or too large.
    """
    try:
        decompressor = zlib.decompressobj(wbits=GZIP_WBITS)
        decompressed = decompressor.decompress(base64.b64decode(text, validate=True), MAX_DECOMPRESSED_BYTES)
        files = parse_json_object(decompressed)
    except (ValueError, zlib.error) as exc:
        raise ValueError(
            "The backup manifest in the VolumeSnapshotContent's annotation cannot be decompressed."
        ) from exc
    if not decompressor.eof:
        raise ValueError(
            "The backup manifest in the VolumeSnapshotContent's annotation is truncated or too large."
        )
    return {str(name): str(content) for name, content in files.items()}


def compute_tree_hash(files: t.Sequence[HashedFile]) -> str:
    """Return one SHA-256 hash that covers the path, size and content of every file."""
    lines = []
    for file in sorted(files, key=lambda file: file.path):
        lines.append(f"{file.sha256} {file.size} {file.path}")
    return hashlib.sha256("\n".join(lines).encode()).hexdigest()


def build_manifest_file_entries(files: t.Sequence[HashedFile]) -> list[Object]:
    """Return the entries of a manifest's ``files`` list."""
    return [
        {"path": file.path, "size": file.size, "mode": file.mode, "sha256": file.sha256} for file in files
    ]


def build_manifest_file_fields(files: t.Sequence[HashedFile]) -> Object:
    """Return the backup manifest fields for one volume's files: the file list, total size and tree hash."""
    return {
        "files": build_manifest_file_entries(files),
        "bytes": sum(file.size for file in files),
        "tree": compute_tree_hash(files),
    }


def list_file_differences(manifest: t.Mapping[str, t.Any], files: t.Sequence[HashedFile]) -> list[str]:
    """Return one phrase for each file that is missing, changed or not listed in the manifest."""
    expected = {row["path"]: (row["size"], row["sha256"]) for row in manifest["files"]}
    actual = {file.path: (file.size, file.sha256) for file in files}

    missing = []
    changed = []
    for path in sorted(expected):
        if path not in actual:
            missing.append(f"{path} is missing")
        elif actual[path] != expected[path]:
            changed.append(f"{path} has different content")
    unexpected = [f"{path} is not in the manifest" for path in sorted(actual) if path not in expected]
    if "unlisted" in manifest:
        is_same = manifest["unlisted"] == summarize_files(
            [file for file in files if file.path not in expected]
        )
        count = manifest["unlisted"]["count"]
        unexpected = (
            []
            if is_same
            else [
                (
                    f"the combined hash of {len(unexpected)} files differs from that of the {count} files"
                    " that were stored"
                )
            ]
        )
    return missing + changed + unexpected


def summarize_files(files: t.Sequence[HashedFile]) -> Object:
    """Return the value of a manifest's key ``unlisted``."""
    return {"count": len(files), "tree": compute_tree_hash(files)}


def build_backup_labels(cluster_name: str, backup_id: str) -> dict[str, str]:
    """Return the labels for every Kubernetes object that belongs to a backup.

    The labels never include the members' selector labels. Otherwise a Service would route clients to a pod
    that runs on a volume copy.
    """
    return {STATEFULSET_LABEL: cluster_name, BACKUP_LABEL: backup_id}


def build_object_name(cluster_name: str, backup_id: str, part: str = "") -> str:
    """Return the name of a Kubernetes object that belongs to a backup.

    The name must fit into a label value of 63 characters. A cluster name can have 52 characters and the
    suffix 29, so a long cluster name is truncated.
    """
    max_prefix_length = 63 - len(f"-b-{backup_id}-{part}")
    prefix = cluster_name[:max_prefix_length].rstrip("-")
    base_name = f"{prefix}-b-{backup_id}"
    return f"{base_name}-{part}" if part else base_name


def parse_object_name_suffix(cluster_name: str, object_name: str) -> str | None:
    """Return the suffix that follows the backup ID in the name of a backup's Kubernetes object.

    Return None if ``build_object_name`` could not have produced the name.
    """
    for match in BACKUP_ID_PATTERN.finditer(object_name):
        part = object_name[match.end() :].removeprefix("-")
        if build_object_name(cluster_name, match[0], part) == object_name:
            return part
    return None


def read_record_digest(manifest: t.Mapping[str, t.Any]) -> RecordDigest:
    """Return the digest of the backed-up metadata records, as stored in the backup manifest.

    The digest is empty if the backup was made before manifests had digests, or if the server cannot list its
    records. The server's internal records are left out, because they change whenever members start.
    """
    records = (manifest.get("content") or {}).get("records", {})
    return {prefix: digest for prefix, digest in records.items() if prefix != INTERNAL_KEY_PREFIX}


def read_session_cutoff(manifest: t.Mapping[str, t.Any]) -> int:
    """Return the Unix time by which the sessions expire that the record digest omits; 0 if it omits none."""
    cutoff = (manifest.get("content") or {}).get("session_cutoff")
    return cutoff if isinstance(cutoff, int) else 0
