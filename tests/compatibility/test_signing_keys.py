# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever an earlier release signed with a key still verifies, and a comment's signature needs consent.

``key_files.json`` has, for each key file that a release accepted, the signatures that the release's own code
made with it: of the manifest in ``backup.json``, of a restore test, and of the first journal in
``restore.json``. The first release did not sign journals.
"""

from __future__ import annotations

import base64
import json
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import catalog, manifests
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.store import BackupStore
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.journal import (
    JournalSigner,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.plan import (
    check_manifest_usable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status.protection import (
    find_last_successes,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.signed_manifest import (
    accept_guessable_keys,
)

from tests.integration.support.playbooks.releases import RELEASES
from tests.support.messages import mentions

FIRST, SECOND = "a44cf7e2", "eb03803c"
FILES = {
    release: json.loads((RELEASES / release / "key_files.json").read_text()) for release in (FIRST, SECOND)
}
KEY = b"5f1c9a7e3b2d4086af5e6c7d8091a2b3"  # the key in most of the files
NEW_KEY = "a-key-that-was-added-later"
WITHOUT_WARNING = {"plain", "two lines", "a short last line", "a PEM file", "binary", "an umlaut in the key"}
WITHOUT_USABLE_KEY = {"only a comment", "a comment and a short key", "a short key", "an encrypted file"}
SIGNED_BY_COMMENT = {
    (FIRST, "only a comment"),
    *((SECOND, name) for name in ("only a comment", "a comment", "a comment and CRLF")),
}
CASES = [(release, name) for release in FILES for name in FILES[release]]


def read_content(release, name):
    return base64.b64decode(FILES[release][name]["content"])


def find_config_maps(release, step, entry):
    objects = json.loads((RELEASES / release / f"{step}.json").read_text())
    return [obj for obj in objects if entry in obj.get("data", {})]


def load_backup(release, name):
    data = find_config_maps(release, "backup", "manifest.json")[-1]["data"]
    return manifests.parse_stored_backup({**data, **FILES[release][name]}, "", "cluster")


def build_store(**entries):
    secret = {"data": {name: base64.b64encode(value).decode() for name, value in entries.items()}}
    return BackupStore(SimpleNamespace(get=lambda *_names: secret), "ns", "pc")


def check_signatures(release, name, keys):
    backup = load_backup(release, name)
    row = catalog.build_backup_row(backup, keys, now=0)
    is_comment = (release, name) in SIGNED_BY_COMMENT
    assert (row["reason"], row["proven"]) == (
        ("signature_unknown", "") if is_comment else ("", "2026-11-25T07:05:01Z")
    )
    assert bool(check_manifest_usable(backup, row["reason"])) == is_comment
    assert not check_manifest_usable(backup, row["reason"], accept_unsigned=True)
    assert (find_last_successes([backup], keys).backup is None) == is_comment


@pytest.mark.parametrize("source", ["file", "Secret"])
@pytest.mark.parametrize("release, name", CASES)
def test_backup_and_restore_test_signatures_of_an_earlier_release_verify_with_the_original_key(
    release, name, source, tmp_path
):
    store, path = build_store(key=read_content(release, name)), None
    if source == "file":
        (tmp_path / "key").write_bytes(read_content(release, name))
        store, path = build_store(), str(tmp_path / "key")
    backup, keys = load_backup(release, name), store.read_verification_keys(path)

    store.reject_unusable_keys(path, keys, [backup])
    check_signatures(release, name, keys)
    warnings = catalog.warn_about_legacy_signatures([backup], keys)
    assert [each.code for each in warnings] == ([] if name in WITHOUT_WARNING else ["signing_key_legacy"])
    assert all(mentions(each.message, backup.id) for each in warnings)


@pytest.mark.parametrize("name", FILES[SECOND])
def test_unfinished_restore_journal_signed_by_an_earlier_release_passes_the_signature_check(name):
    config_map = find_config_maps(SECOND, "restore", "journal.json")[0]
    config_map["data"]["journal.hmac"] = FILES[SECOND][name]["journal.hmac"]
    keys = build_store(key=read_content(SECOND, name)).read_verification_keys(None)
    signer = JournalSigner(f"stored-{SECOND}", "placement-center", keys)

    if (SECOND, name) in SIGNED_BY_COMMENT:
        with pytest.raises(Refused, check=lambda error: error.reason == "journal_unproven"):
            signer.read_and_verify_journal(config_map)
        signer = replace(signer, signing_keys=accept_guessable_keys(keys))
        assert not signer.read_and_verify_journal(config_map).ended
        return
    assert not signer.read_and_verify_journal(config_map).ended
    assert bool(signer.warn_about_legacy_signature(config_map)) == (name not in WITHOUT_WARNING)


@pytest.mark.parametrize("name", sorted(FILES[FIRST].keys() - WITHOUT_WARNING - WITHOUT_USABLE_KEY))
def test_new_backups_are_signed_with_the_bare_key_without_the_key_files_comments_or_encoding(name):
    assert build_store(key=read_content(FIRST, name)).read_signing_keys(None)[0] == KEY


@pytest.mark.parametrize("name", sorted(WITHOUT_USABLE_KEY))
def test_secret_or_file_without_a_usable_backup_signing_key_is_rejected(name, tmp_path):
    content, path = read_content(FIRST, name), tmp_path / "key"
    with pytest.raises(Refused, check=lambda error: error.reason == "signing_key_invalid"):
        build_store(key=content).read_signing_keys(None)

    # For a backup with another key, the error is about the file. The backup is not called forged.
    path.write_bytes(content)
    store = build_store()
    keys = store.read_verification_keys(str(path))
    with pytest.raises(BadInput, check=lambda error: mentions(error, path)):
        store.reject_unusable_keys(str(path), keys, [load_backup(FIRST, "plain")])


@pytest.mark.parametrize("release, name", CASES)
def test_old_backup_verifies_after_its_signing_key_moves_to_another_entry_of_the_secret(release, name):
    keys = build_store(key=NEW_KEY.encode(), old=read_content(release, name)).read_signing_keys(None)
    assert keys[0] == NEW_KEY.encode()
    check_signatures(release, name, keys)


@pytest.mark.parametrize(
    "release, name", [case for case in CASES if case[1] not in {"binary", *WITHOUT_USABLE_KEY}]
)
def test_old_backup_verifies_after_its_key_file_gets_a_new_first_key_and_is_saved_as_utf8(release, name):
    encoding = {"UTF-16": "utf-16", "a Windows umlaut in a comment": "cp1252"}.get(name, "utf-8-sig")
    text = read_content(release, name).decode(encoding).replace("\r\n", "\n")
    keys = build_store(key=f"{NEW_KEY}\n{text}".encode()).read_signing_keys(None)
    check_signatures(release, name, keys)


@pytest.mark.parametrize("release, name", CASES)
def test_backup_of_an_earlier_release_reports_signature_bad_when_checked_with_the_wrong_key(release, name):
    keys = build_store(key=f"# another comment of some length\n{NEW_KEY}\n".encode()).read_signing_keys(None)
    assert catalog.find_problem_code(load_backup(release, name), keys) == "signature_bad"


def test_restore_test_signed_with_a_key_file_comment_does_not_count_even_if_the_backup_key_is_good():
    files = {**FILES[SECOND]["plain"], "proof.json": FILES[SECOND]["a comment"]["proof.json"]}
    data = find_config_maps(SECOND, "backup", "manifest.json")[-1]["data"]
    backup = manifests.parse_stored_backup({**data, **files}, "", "cluster")
    keys = build_store(key=read_content(SECOND, "a comment")).read_signing_keys(None)
    row = catalog.build_backup_row(backup, keys, now=0)
    assert row["counts"] and not row["proven"]
