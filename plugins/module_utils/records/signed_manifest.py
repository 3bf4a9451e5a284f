# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup manifest as it is stored, with its hash and signature, and the record of a restore test. Pure.

The hash and the signature cover the stored JSON, and never a converted manifest.
"""

from __future__ import annotations

import base64
import gzip
import hashlib
import hmac
import json
import typing as t
import zlib
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property

from ..base.aliases import Object
from ..base.errors import PcError
from ..base.untrusted import DamagedRecord, parse_record, read_record, try_parse_record
from .formats import serialize_record
from .manifest import BackupId, Manifest
from .manifest_schemas import READABLE_SCHEMAS, SCHEMA, convert_stored_fields, to_stored_fields

MANIFEST_FILE, SIGNATURE_FILE = "manifest.json", "seal.json"
GZIP_WBITS = 31  # the zlib ``wbits`` value for data with a gzip header
MAX_MANIFEST_BYTES = 900_000  # a Kubernetes object is limited to about 1 MB
MAX_DECOMPRESSED_BYTES = 4 * MAX_MANIFEST_BYTES  # the annotation nests JSON in JSON, which adds escaping
MAX_ANNOTATION_BYTES = 250_000  # all annotations of one object together are limited to 256 KiB

# The first key signs new manifests, and every key is accepted for verification. To rotate keys, put the new
# key before the old one.
SigningKeys = tuple[bytes, ...]


class GuessableKey:
    """Marks text that an earlier release took for a key, such as a comment. Its signatures count as none.

    Python 3.11 allows only one base class that derives from ``bytes``.
    """


@dataclass(frozen=True)
class Signature:
    """The hash and HMAC that show that a manifest has not been changed."""

    sha256: str
    hmac: str
    key: t.Annotated[str, lambda key_id: key_id[:8]] = ""  # ID of the signing key


@dataclass(frozen=True)
class _HeaderCluster:
    namespace: str | None = None


@dataclass(frozen=True)
class ManifestHeader:
    """The keys that every schema has, also a future one. A missing or damaged key has its default."""

    id: BackupId = ""
    schema: int | None = None
    cluster: _HeaderCluster = _HeaderCluster()


class Defect(t.NamedTuple):
    """Why a manifest cannot be read: a reason code, and a clause for a message."""

    code: str
    text: str


@dataclass(frozen=True)
class SignedManifest:
    """The two files of a backup manifest. Both values are empty if the files are not JSON objects."""

    fields: Object = field(default_factory=dict)
    signature: Signature = Signature("", "")

    @cached_property
    def text(self) -> str:
        """The manifest as deterministic JSON, the form that is hashed and signed."""
        return json.dumps(self.fields, sort_keys=True, separators=(",", ":"), ensure_ascii=True)

    @property
    def files(self) -> dict[str, str]:
        """The contents to store, by file name."""
        return {MANIFEST_FILE: self.text, SIGNATURE_FILE: serialize_record(self.signature)}

    @cached_property
    def header(self) -> ManifestHeader:
        """What is known about the backup even if its manifest cannot be read."""
        return read_record(ManifestHeader, self.fields, skips_damage=True)

    @cached_property
    def is_intact(self) -> bool:
        """Whether the manifest names a backup and matches its hash. Anyone can compute that hash."""
        return (
            bool(self.header.id) and hashlib.sha256(self.text.encode()).hexdigest() == self.signature.sha256
        )

    def is_signed_by(self, keys: SigningKeys | None) -> bool:
        """Return whether one of the keys signed the manifest, whatever its schema."""
        return self.is_intact and is_valid_hmac(self.signature.hmac, self.text, keys)

    def has_guessable_signature(self, keys: SigningKeys | None) -> bool:
        """Return whether only a ``GuessableKey`` among the keys matches the signature."""
        return not self.is_signed_by(keys) and self.is_signed_by(accept_guessable_keys(keys or ()))

    @cached_property
    def content(self) -> Manifest | Defect:
        """The manifest in today's form, or why it cannot be read. The signature is not checked."""
        if defect := self._find_defect_before_conversion():
            return defect
        try:
            return convert_stored_fields(self.header.schema or 0, self.fields)
        except DamagedRecord as error:
            return Defect("manifest_damaged", f"the backup manifest is damaged: {error}")

    def find_problem(self, keys: SigningKeys | None) -> str:
        """Return the reason code of the first problem; empty if a key signed the manifest and it is readable.

        Without keys the signature cannot be checked, so a readable manifest gives ``signature_unknown``.
        So does a signature that anyone could have made.
        """
        if defect := self._find_defect_before_conversion():
            return defect.code
        is_signed = self.is_signed_by(keys)
        if keys and not is_signed and not self.has_guessable_signature(keys):
            return "signature_bad"
        if isinstance(self.content, Defect):
            return self.content.code
        return "" if is_signed else "signature_unknown"

    def _find_defect_before_conversion(self) -> Defect | None:
        if not self.is_intact:
            return Defect("manifest_damaged", "the backup manifest is damaged or was modified")
        if (schema := self.header.schema) not in READABLE_SCHEMAS:
            found = "no valid schema" if schema is None else f"schema {schema}"
            text = f"the backup manifest has {found}, and this release reads schemas 1 to {SCHEMA}"
            return Defect("manifest_unknown_schema", text)
        return None


def sign_manifest(manifest: Manifest, key: bytes) -> SignedManifest:
    """Return the manifest in today's schema, with its hash and signature.

    :raises PcError: a restore could not read the result, so it must not be stored as a backup.
    """
    signed = sign_fields(to_stored_fields(manifest), key)
    if isinstance(signed.content, Defect):
        raise PcError(f"Cannot store backup {manifest.id}: {signed.content.text}.")
    return signed


def sign_fields(fields: Object, key: bytes) -> SignedManifest:
    """Return the JSON object of a manifest with its SHA-256 hash and its HMAC-SHA256 signature."""
    text = SignedManifest(fields).text
    digest = hashlib.sha256(text.encode()).hexdigest()
    return SignedManifest(fields, Signature(digest, compute_hmac(text, key), compute_key_id(key)))


def parse_manifest_files(files: Mapping[str, str]) -> SignedManifest:
    """Return what the stored files contain. ``find_problem`` reports any damage."""
    fields = try_parse_record(Object, files.get(MANIFEST_FILE))
    signature = try_parse_record(Signature, files.get(SIGNATURE_FILE))
    return SignedManifest(fields, signature) if fields and signature else SignedManifest()


def compute_hmac(text: str, key: bytes) -> str:
    """Return the HMAC-SHA256 signature of a text."""
    return hmac.new(key, text.encode(), hashlib.sha256).hexdigest()


def is_valid_hmac(signature: str, text: str, keys: SigningKeys | None) -> bool:
    """Return whether one of the keys made this signature of the text. The comparison takes constant time."""
    # ``compare_digest`` rejects strings that are not ASCII.
    return any(
        hmac.compare_digest(compute_hmac(text, key).encode(), signature.encode())
        for key in keys or ()
        if not isinstance(key, GuessableKey)
    )


def accept_guessable_keys(keys: SigningKeys) -> SigningKeys:
    """Return the keys, with an ordinary key in place of each ``GuessableKey``."""
    return tuple(bytes(key) if isinstance(key, GuessableKey) else key for key in keys)


def compute_key_id(key: bytes) -> str:
    """Return a short ID that identifies a signing key without revealing it."""
    return compute_hmac("key id", key)[:8]


@dataclass(frozen=True)
class RestoreTestRecord:
    """When a cluster was last restored from a backup in a test."""

    at: str  # RFC 3339
    hmac: str = ""


def sign_restore_test_record(backup_id: str, tested_at: str, key: bytes) -> str:
    """Return the JSON of a signed ``RestoreTestRecord``."""
    return serialize_record(RestoreTestRecord(tested_at, compute_hmac(f"proof {backup_id} {tested_at}", key)))


def read_restore_test_time(text: str, backup_id: str, signing_keys: SigningKeys | None) -> str:
    """Return the time in a ``RestoreTestRecord``; empty if there is none, or if no key signed it."""
    record = try_parse_record(RestoreTestRecord, text)
    if record and is_valid_hmac(record.hmac, f"proof {backup_id} {record.at}", signing_keys):
        return record.at
    return ""


def compress_for_annotation(files: Mapping[str, str]) -> str:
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
        files = parse_record(dict[str, str], decompressed)
    except (ValueError, zlib.error) as exc:
        raise ValueError(
            "The backup manifest in the VolumeSnapshotContent's annotation cannot be decompressed."
        ) from exc
    if not decompressor.eof:
        raise ValueError(
            "The backup manifest in the VolumeSnapshotContent's annotation is truncated or too large."
        )
    return files
