# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Manifest signing keys: weak keys are rejected, old keys still verify, and a lost key causes a warning."""

from __future__ import annotations

import base64
import pathlib
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import catalog
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.key_files import (
    LegacyKey,
    parse_key_file,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.manifests import StoredBackup
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.store import BackupStore
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.signed_manifest import (
    SignedManifest,
    compute_key_id,
    parse_manifest_files,
    read_restore_test_time,
    sign_fields,
    sign_restore_test_record,
)

from tests.support.manifests import build_fields, store_fields
from tests.support.messages import mentions

Object = dict[str, t.Any]
OLD_KEY, NEW_KEY = b"sixteen bytes...", b"another sixteen."
MANIFEST: Object = build_fields()
BINARY = bytes([200, 10, 7, 32]) * 8
COMMENT = b"# the key of our backups\n"
PEM = b"-----BEGIN PRIVATE KEY-----\nMIIEvQIBADAN\n-----END PRIVATE KEY-----"

KEY_FILE_CASES: list[tuple[str, bytes, tuple[bytes, ...] | None]] = [
    ("one key", OLD_KEY, (OLD_KEY,)),
    ("one key with a trailing newline", OLD_KEY + b"\n", (OLD_KEY,)),
    (
        "a new key before the old key",
        NEW_KEY + b"\r\n\n" + OLD_KEY + b"\n",
        (NEW_KEY, OLD_KEY, NEW_KEY + b"\n" + OLD_KEY),
    ),
    ("a passphrase", b"correct horse battery staple", (b"correct horse battery staple",)),
    ("binary content is one key, even with newlines", BINARY, (BINARY.strip(),)),
    ("an empty file", b"", None),
    ("white space", b" \n ", None),
    ("one byte", b"x", None),
    ("fifteen bytes", OLD_KEY[:15], None),
    ("a weak line is not a key of its own", OLD_KEY + b"\nx\n", (OLD_KEY + b"\nx", OLD_KEY)),
    ("a weak line after a comment", COMMENT + b"x", None),
    ("only a comment", COMMENT, None),
    ("a comment before the key", COMMENT + OLD_KEY, (OLD_KEY,)),
    ("an indented comment after the key", OLD_KEY + b"\n  " + COMMENT, (OLD_KEY,)),
    (
        "other kinds of comments",
        b"// the key of our backups\n; do not lose this file\n" + OLD_KEY,
        (OLD_KEY,),
    ),
    ("a key that is commented out", b"#" + NEW_KEY + b"\n" + OLD_KEY, (OLD_KEY,)),
    ("a generated password that starts with #", b"#k8Fj2mQ9xL4pW7z\n", (b"#k8Fj2mQ9xL4pW7z",)),
    ("base64 that starts with //", b"//k8Fj2mQ9xL4pW7z\n", (b"//k8Fj2mQ9xL4pW7z",)),
    ("invisible characters around the key", b"\xc2\xa0" + OLD_KEY + b"\xe2\x80\x8b\n", (OLD_KEY,)),
    ("a short key that is longer as UTF-16", "ten bytes.".encode("utf-16"), None),
    ("a PEM file is one key", PEM + b"\n", (PEM,)),
    ("a PEM file after a comment is one key", COMMENT + PEM, (PEM,)),
]


@pytest.mark.parametrize(
    "content, expected", [c[1:] for c in KEY_FILE_CASES], ids=[c[0] for c in KEY_FILE_CASES]
)
def test_key_file_yields_its_signing_keys_or_is_rejected_without_a_strong_key(
    content: bytes, expected: tuple[bytes, ...] | None, tmp_path: pathlib.Path
) -> None:
    file = tmp_path / "key"
    file.write_bytes(content)
    store = BackupStore(t.cast(Kube, None), "ns", "pc")
    if expected is None:
        with pytest.raises(BadInput, check=lambda error: mentions(error, "signing_key_file", file)):
            store.read_signing_keys(str(file))
    else:
        keys = store.read_signing_keys(str(file)) or ()
        assert keys[: len(expected)] == expected and all(
            isinstance(key, LegacyKey) for key in keys[len(expected) :]
        )


def test_key_file_encrypted_with_ansible_vault_is_rejected() -> None:
    assert "ansible-vault view" in parse_key_file(b"$ANSIBLE_VAULT;1.1;AES256\n36633833\n").problem


@pytest.mark.parametrize("content", [PEM, OLD_KEY + b"\nx\n", OLD_KEY + b"\nx\n# a comment at the end\n"])
def test_pem_marker_or_short_line_of_a_key_file_is_not_accepted_as_a_key(content: bytes) -> None:
    guesses = {
        b"x",
        b"x\n# a comment at the end",
        b"-----END PRIVATE KEY-----",
        b"-----BEGIN PRIVATE KEY-----",
    }
    assert guesses.isdisjoint(parse_key_file(content).keys)


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "cp1252"])
@pytest.mark.parametrize("line_end", ["\n", "\r\n", " \n\n"])
@pytest.mark.parametrize(
    "above, below",
    [
        (["# the key of our backups"], ["\t  # Schlüssel der Produktion", "#" * 30]),
        (["  // the key of our backups", "; do not lose this file"], []),
        (
            ["Signing key of the cluster", "=" * 26],
            ["[keys-of-earlier-years]", "The key of last year:", "-" * 30],
        ),
        (["# the key of our backups"], ["# padding"] * 8000),
    ],
    ids=["comments", "other comments", "titles", "a large file"],
)
def test_nothing_but_the_key_verifies_a_backup_however_the_file_is_saved(above, below, line_end, encoding):
    key = "5f1c9a7e3b2d4086af5e6c7d8091a2b3"
    keys, problem = parse_key_file(line_end.join([*above, key, *below, ""]).encode(encoding))
    assert problem or keys[0] == key.encode()
    for each in keys:
        backup = sign_fields(MANIFEST, each)
        has_key = key.encode() in each.replace(b"\0", b"")
        assert backup.find_problem(keys) == ("" if has_key else "signature_unknown"), each


class FakeKube:
    """A fake API server that stores at most one Secret."""

    def __init__(self, data: dict[str, bytes] | None) -> None:
        self.live: Object | None = None
        if data is not None:
            self.live = {"data": {name: base64.b64encode(value).decode() for name, value in data.items()}}

    def get(self, kind: str, name: str, namespace: str) -> Object | None:
        assert (kind, name, namespace) == ("Secret", "pc-backup-key", "ns")
        return self.live

    def create(self, obj: Object) -> Object:
        self.live = obj
        return obj


def build_store(data: dict[str, bytes] | None) -> BackupStore:
    return BackupStore(t.cast(Kube, FakeKube(data)), "ns", "pc")


def test_secret_entry_named_key_signs_backups_and_every_entry_verifies_them() -> None:
    keys = build_store({"before": OLD_KEY, "key": NEW_KEY}).read_signing_keys(None) or ()
    assert [key for key in keys if not isinstance(key, LegacyKey)] == [NEW_KEY, OLD_KEY] and keys[
        0
    ] == NEW_KEY
    assert build_store(None).read_signing_keys(None) is None


@pytest.mark.parametrize(
    "data", [{}, {"key": b""}, {"key": b"x"}, {"key": b"x", "a": NEW_KEY}, {"other": OLD_KEY}], ids=str
)
def test_secret_with_a_weak_or_missing_signing_key_is_rejected(data: dict[str, bytes]) -> None:
    with pytest.raises(Refused) as caught:
        build_store(data).read_signing_keys(None)
    assert caught.value.reason == "signing_key_invalid"


def test_generated_signing_key_is_64_bytes_long_and_is_stored() -> None:
    store = build_store(None)
    created = store.create_signing_key()
    assert len(created[0]) == 64 and store.read_signing_keys(None) == created


def test_manifest_and_restore_test_record_verify_while_their_signing_key_is_known() -> None:
    signature = sign_fields(MANIFEST, OLD_KEY).signature
    key_sets = [(OLD_KEY,), (NEW_KEY, OLD_KEY), (NEW_KEY,), (), None]
    expected = ["", "", "signature_bad", "signature_unknown", "signature_unknown"]
    assert [SignedManifest(MANIFEST, signature).find_problem(each) for each in key_sets] == expected
    record = sign_restore_test_record("b", "2026-11-25T07:05:01Z", OLD_KEY)
    assert [bool(read_restore_test_time(record, "b", each)) for each in key_sets] == [
        True,
        True,
        False,
        False,
        False,
    ]


def test_signature_records_its_key_id_and_a_forged_key_id_does_not_verify() -> None:
    signature = sign_fields(MANIFEST, OLD_KEY).signature
    assert signature.key == compute_key_id(OLD_KEY) != compute_key_id(NEW_KEY)
    assert parse_manifest_files(SignedManifest(MANIFEST, signature).files).signature == signature
    forged = replace(sign_fields(MANIFEST, NEW_KEY).signature, key=signature.key)
    assert SignedManifest(MANIFEST, forged).find_problem((OLD_KEY,)) == "signature_bad"


def test_generating_a_new_signing_key_warns_only_if_backups_signed_with_an_earlier_key_exist() -> None:
    signed = store_fields(MANIFEST, OLD_KEY)
    assert [reason.code for reason in catalog.warn_about_lost_signing_key([signed])] == ["signing_key_new"]
    assert (
        catalog.warn_about_lost_signing_key([StoredBackup("b", "cluster", SignedManifest())])
        == catalog.warn_about_lost_signing_key([])
        == []
    )
