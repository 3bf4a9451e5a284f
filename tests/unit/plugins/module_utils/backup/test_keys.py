# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keys that sign manifests: none is weak, an old one goes on being accepted, and a lost one is told."""

from __future__ import annotations

import base64
import pathlib
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import catalog, manifests
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.key_files import (
    LegacyKey,
    parse_key_file,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.manifests import (
    Signature,
    StoredBackup,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.store import BackupStore
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube

from tests.messages import mentions

Object = dict[str, t.Any]
OLD, NEW = b"sixteen bytes...", b"another sixteen."
PAPER: Object = {"schema": 1, "id": "20261125-070501-4f3a"}
BINARY = bytes([200, 10, 7, 32]) * 8
COMMENT = b"# the key of our backups\n"
PEM = b"-----BEGIN PRIVATE KEY-----\nMIIEvQIBADAN\n-----END PRIVATE KEY-----"

CONTENTS: list[tuple[str, bytes, tuple[bytes, ...] | None]] = [
    ("one", OLD, (OLD,)),
    ("one with a line's end", OLD + b"\n", (OLD,)),
    ("a new one before the old", NEW + b"\r\n\n" + OLD + b"\n", (NEW, OLD, NEW + b"\n" + OLD)),
    ("a phrase", b"correct horse battery staple", (b"correct horse battery staple",)),
    ("bytes that are no text are one, whatever they have", BINARY, (BINARY.strip(),)),
    ("nothing", b"", None),
    ("white space", b" \n ", None),
    ("one byte", b"x", None),
    ("fifteen bytes", OLD[:15], None),
    ("a weak line is not a key of its own", OLD + b"\nx\n", (OLD + b"\nx", OLD)),
    ("a weak line after a comment", COMMENT + b"x", None),
    ("only a comment", COMMENT, None),
    ("a comment before the key", COMMENT + OLD, (OLD,)),
    ("an indented comment after the key", OLD + b"\n  " + COMMENT, (OLD,)),
    ("other kinds of comments", b"// the key of our backups\n; do not lose this file\n" + OLD, (OLD,)),
    ("a key that is commented out", b"#" + NEW + b"\n" + OLD, (OLD,)),
    ("a generated password that starts with #", b"#k8Fj2mQ9xL4pW7z\n", (b"#k8Fj2mQ9xL4pW7z",)),
    ("base64 that starts with //", b"//k8Fj2mQ9xL4pW7z\n", (b"//k8Fj2mQ9xL4pW7z",)),
    ("invisible characters around the key", b"\xc2\xa0" + OLD + b"\xe2\x80\x8b\n", (OLD,)),
    ("a short key that is longer as UTF-16", "ten bytes.".encode("utf-16"), None),
    ("a PEM file is one key", PEM + b"\n", (PEM,)),
    ("a PEM file after a comment is one key", COMMENT + PEM, (PEM,)),
]


@pytest.mark.parametrize("content, found", [c[1:] for c in CONTENTS], ids=[c[0] for c in CONTENTS])
def test_the_keys_of_a_file(content: bytes, found: tuple[bytes, ...] | None, tmp_path: pathlib.Path) -> None:
    file = tmp_path / "key"
    file.write_bytes(content)
    store = BackupStore(t.cast(Kube, None), "ns", "pc")
    if found is None:
        with pytest.raises(BadInput, check=lambda error: mentions(error, "signing_key_file", file)):
            store.read_signing_keys(str(file))
    else:
        keys = store.read_signing_keys(str(file)) or ()
        assert keys[: len(found)] == found and all(isinstance(key, LegacyKey) for key in keys[len(found) :])


def test_a_file_that_ansible_vault_encrypted_is_not_a_key() -> None:
    assert "ansible-vault view" in parse_key_file(b"$ANSIBLE_VAULT;1.1;AES256\n36633833\n").problem


@pytest.mark.parametrize("content", [PEM, OLD + b"\nx\n", OLD + b"\nx\n# a comment at the end\n"])
def test_a_public_or_short_last_line_verifies_nothing(content: bytes) -> None:
    guesses = {
        b"x",
        b"x\n# a comment at the end",
        b"-----END PRIVATE KEY-----",
        b"-----BEGIN PRIVATE KEY-----",
    }
    assert guesses.isdisjoint(parse_key_file(content).keys)


class Secrets:
    """Holds one Secret, or none."""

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


def of(data: dict[str, bytes] | None) -> BackupStore:
    return BackupStore(t.cast(Kube, Secrets(data)), "ns", "pc")


def test_of_a_secrets_entries_the_one_named_key_signs_and_each_is_accepted() -> None:
    keys = of({"before": OLD, "key": NEW}).read_signing_keys(None) or ()
    assert [key for key in keys if not isinstance(key, LegacyKey)] == [NEW, OLD] and keys[0] == NEW
    assert of(None).read_signing_keys(None) is None


@pytest.mark.parametrize(
    "data", [{}, {"key": b""}, {"key": b"x"}, {"key": b"x", "a": NEW}, {"other": OLD}], ids=str
)
def test_a_weak_key_in_the_secret_signs_nothing(data: dict[str, bytes]) -> None:
    with pytest.raises(Refused) as refused:
        of(data).read_signing_keys(None)
    assert refused.value.reason == "signing_key_invalid"


def test_a_key_that_is_made_is_a_strong_one_and_stays() -> None:
    store = of(None)
    made = store.create_signing_key()
    assert len(made[0]) == 64 and store.read_signing_keys(None) == made


def test_a_backup_counts_as_long_as_its_key_is_among_those_that_are_known() -> None:
    seal = manifests.sign_manifest(PAPER, OLD)
    known = [(OLD,), (NEW, OLD), (NEW,), (), None]
    wanted = ["", "", "signature_bad", "signature_unknown", "signature_unknown"]
    assert [manifests.find_signature_problem(PAPER, seal, each) for each in known] == wanted
    proof = manifests.sign_restore_test_record("b", "2026-11-25T07:05:01Z", OLD)
    assert [bool(manifests.read_restore_test_time(proof, "b", each)) for each in known] == [
        True,
        True,
        False,
        False,
        False,
    ]


def test_a_seal_tells_which_key_it_was_made_with_and_believes_nobody_for_it() -> None:
    seal = manifests.sign_manifest(PAPER, OLD)
    assert seal.key == manifests.compute_key_id(OLD) != manifests.compute_key_id(NEW)
    assert manifests.parse_manifest(manifests.serialize_manifest(PAPER, seal)) == (PAPER, seal)
    forged = manifests.sign_manifest(PAPER, NEW)._replace(key=seal.key)
    assert manifests.find_signature_problem(PAPER, forged, (OLD,)) == "signature_bad"


def test_a_new_key_beside_signed_backups_is_a_concern() -> None:
    signed = StoredBackup(PAPER["id"], "storage", PAPER, manifests.sign_manifest(PAPER, OLD))
    assert [reason.code for reason in catalog.warn_about_lost_signing_key([signed])] == ["signing_key_new"]
    assert (
        catalog.warn_about_lost_signing_key([StoredBackup("b", "cluster", {}, Signature("", ""))])
        == catalog.warn_about_lost_signing_key([])
        == []
    )
