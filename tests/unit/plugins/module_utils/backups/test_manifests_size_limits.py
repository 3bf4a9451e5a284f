# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Key files with titles or of a large size, and manifests of many files."""

from __future__ import annotations

import hashlib
import json
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import file_lists, key_files
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.store import BackupStore
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput, PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login.kubeconfig import (
    read_documents,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest_schemas import (
    to_stored_fields,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.signed_manifest import (
    MAX_ANNOTATION_BYTES,
    MAX_MANIFEST_BYTES,
    compress_for_annotation,
    sign_fields,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.volumes import (
    HashedFile,
    build_volume,
    list_file_differences,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import agent_code
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.duties import MEMBER_DUTIES

from tests.support.manifests import build_manifest

KEY = b"0123456789abcdef" * 4


@pytest.mark.parametrize(
    "title",
    [b"Signing key of the production cluster", b"[placement-center]", b"$ openssl rand -base64 32", b"Key:"],
)
def test_title_line_in_a_key_file_verifies_earlier_backups_but_signs_no_new_backup(title):
    keys, problem = key_files.parse_key_file(title + b"\n" + KEY + b"\n")
    earlier_key = title if len(title) >= 16 else title + b"\n" + KEY
    assert (keys[0], problem) == (KEY, "") and earlier_key in keys
    assert key_files.warn_about_text_lines(keys)


@pytest.mark.parametrize("content, warns", [(b"Error from server (NotFound): secrets", True), (KEY, False)])
def test_a_sentence_as_the_only_signing_key_causes_a_warning(content, warns):
    assert bool(key_files.warn_about_text_lines(key_files.parse_key_file(content).keys)) == warns


def test_signing_key_file_over_64_kib_is_reported_as_too_large_but_its_key_is_still_read():
    keys, problem = key_files.parse_key_file((KEY + b"\n") * 20000)
    assert "64 KiB" in problem and KEY in keys


def test_endless_key_file_or_kubeconfig_is_rejected():
    with pytest.raises(BadInput, match="64 KiB"):
        BackupStore(None, "ns", "pc").read_signing_keys("/dev/zero")
    with pytest.raises(PcError, match="16 MiB"):
        read_documents("/dev/zero", "pc_kubeconfig")


def hash_file(path: str) -> HashedFile:
    return HashedFile(path, 1, "0644", hashlib.sha256(path.encode()).hexdigest())


@pytest.mark.parametrize(
    "count, folder, is_shortened",
    [(1000, "data", False), (2999, "data", True), (20_000, "data", True), (1000, "x" * 1000, True)],
    ids=lambda value: str(value)[:10],
)
def test_manifest_with_the_agent_can_be_stored_whatever_the_files(count, folder, is_shortened):
    settings = [hash_file(str(number)).sha256 for number in range(600)]  # as large as the other objects
    statefulset = {"kind": "StatefulSet", "metadata": {}, "spec": [agent_code.pack(MEMBER_DUTIES), settings]}
    files = tuple(hash_file(f"{folder}/{number * 7919}.sst") for number in range(count))
    manifest = file_lists.shorten_file_lists(
        replace(build_manifest(), files=files, objects=[statefulset]), ()
    )
    stored = sign_fields(to_stored_fields(manifest), KEY).files
    assert bool(manifest.unlisted) == is_shortened and manifest.file_count == count
    assert len(compress_for_annotation(stored)) <= MAX_ANNOTATION_BYTES * 0.8  # room to grow
    assert sum(map(len, stored.values())) <= MAX_MANIFEST_BYTES


def test_manifest_with_shortened_file_lists_still_detects_every_file_difference():
    files = [hash_file(str(number)) for number in range(5000)]
    base = build_manifest()
    other = build_volume(base.source, {}, tuple(files[:2]), None, "B")
    manifest = file_lists.shorten_file_lists(replace(base, files=tuple(files), others=(other,)), ["0"])
    main, second = manifest.volumes
    assert len(json.dumps(to_stored_fields(manifest))) < 1300 and manifest.file_count == 5002
    assert not list_file_differences(main.files, files, main.unlisted)
    assert not list_file_differences(second.files, files[:2], second.unlisted)
    changed = replace(files[-1], sha256="other")
    for damaged in (files[1:], files[:-1], [*files[:-1], changed], [*files, replace(changed, path="new")]):
        assert list_file_differences(main.files, damaged, main.unlisted)
