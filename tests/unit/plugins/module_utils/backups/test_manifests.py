# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backup manifests: signatures detect any change, serialization round-trips, and object names are valid."""

from __future__ import annotations

import base64
import gzip
import json
import re
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import KEY_PREFIX
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.formats import to_json_value
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest_schemas import SCHEMA
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.names import (
    BACKUP_ID_PATTERN,
    build_backup_labels,
    build_object_name,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.signed_manifest import (
    MAX_ANNOTATION_BYTES,
    MAX_MANIFEST_BYTES,
    Signature,
    SignedManifest,
    compress_for_annotation,
    decompress_annotation,
    parse_manifest_files,
    read_restore_test_time,
    sign_fields,
    sign_restore_test_record,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.volumes import (
    HashedFile,
    list_file_differences,
    summarize_files,
)
from hypothesis import assume, given
from hypothesis import strategies as st

from tests.support.manifests import build_fields
from tests.support.messages import are_distinct, mentions

KEY, OTHER_KEY = b"sixteen bytes...", b"another sixteen."
ID = "20261125-070501-4f3a"
MANIFEST = build_fields(note="ü")
SIGNED = sign_fields(MANIFEST, KEY)
SIGNATURE = SIGNED.signature
JSON = st.recursive(
    st.one_of(st.none(), st.booleans(), st.integers(), st.text(max_size=8)),
    lambda inner: st.one_of(
        st.lists(inner, max_size=3), st.dictionaries(st.text(max_size=6), inner, max_size=3)
    ),
    max_leaves=12,
)
MANIFESTS = st.dictionaries(st.text(max_size=6), JSON, max_size=5).map(
    lambda more: {f"x{key}": value for key, value in more.items()} | MANIFEST
)

# The signature


@given(MANIFESTS)
def test_manifest_signature_verifies_only_with_the_key_that_signed_it(manifest: dict[str, t.Any]) -> None:
    problems = [sign_fields(manifest, KEY).find_problem(keys) for keys in ((KEY,), (OTHER_KEY,), None)]
    assert problems == ["", "signature_bad", "signature_unknown"]


@given(st.data())
def test_any_changed_character_in_a_signed_manifest_is_detected(data: st.DataObject) -> None:
    text = SIGNED.text
    position = data.draw(st.integers(0, len(text) - 1))
    character = data.draw(st.characters(codec="ascii"))
    assume(character != text[position])
    texts = {
        **SIGNED.files,
        "manifest.json": text[:position] + character + text[position + 1 :],
    }
    stored = parse_manifest_files(texts)
    assert stored.fields == MANIFEST or stored.find_problem((KEY,)) == "manifest_damaged"


@given(MANIFESTS, MANIFESTS)
def test_signature_of_one_backup_manifest_does_not_verify_a_different_manifest(
    first: dict[str, t.Any], second: dict[str, t.Any]
) -> None:
    assume(SignedManifest(first).text != SignedManifest(second).text)
    assert (
        SignedManifest(second, sign_fields(first, KEY).signature).find_problem((KEY,)) == "manifest_damaged"
    )


def test_changed_manifest_with_a_recomputed_hash_fails_the_signature_check() -> None:
    tampered = sign_fields({**MANIFEST, "level": 3}, OTHER_KEY)
    with_old_hmac = SignedManifest(tampered.fields, Signature(tampered.signature.sha256, SIGNATURE.hmac))
    assert tampered.find_problem((KEY,)) == with_old_hmac.find_problem((KEY,)) == "signature_bad"


def test_manifest_with_a_newer_or_missing_schema_is_reported_as_unknown_schema() -> None:
    newer = {**MANIFEST, "schema": SCHEMA + 1}
    assert sign_fields(newer, KEY).find_problem((KEY,)) == "manifest_unknown_schema"
    older = {k: v for k, v in MANIFEST.items() if k != "schema"}
    assert sign_fields(older, KEY).find_problem((KEY,)) == "manifest_unknown_schema"


def test_manifest_signature_does_not_depend_on_the_order_of_fields() -> None:
    assert sign_fields(dict(reversed(MANIFEST.items())), KEY).signature == SIGNATURE


# The restore test record

TESTED_AT = "2026-11-25T07:05:01Z"


def test_restore_test_record_is_invalid_with_another_key_another_backup_id_or_a_changed_timestamp() -> None:
    record = sign_restore_test_record(ID, TESTED_AT, KEY)
    assert read_restore_test_time(record, ID, (KEY,)) == TESTED_AT
    assert [read_restore_test_time(record, other, (KEY,)) for other in ("20261125-070501-4f3b", "")] == [
        "",
        "",
    ]
    assert [read_restore_test_time(record, ID, key) for key in ((OTHER_KEY,), (), None)] == [
        "",
        "",
        "",
    ]
    assert read_restore_test_time(record.replace("2026", "2027"), ID, (KEY,)) == ""


@given(st.one_of(st.text(max_size=60), JSON.map(json.dumps)))
def test_arbitrary_text_is_not_a_valid_restore_test_record(text: str) -> None:
    assert read_restore_test_time(text, ID, (KEY,)) == ""


# Serialization and compression


@given(MANIFESTS)
def test_manifest_survives_a_serialization_and_compression_round_trip(manifest: dict[str, t.Any]) -> None:
    signed = sign_fields(manifest, KEY)
    assert parse_manifest_files(signed.files) == signed
    assert decompress_annotation(compress_for_annotation(signed.files)) == signed.files


@pytest.mark.parametrize(
    "texts",
    [
        {},
        {"manifest.json": "", "seal.json": ""},
        {"manifest.json": "{}", "seal.json": "{}"},
        {"manifest.json": "[]", "seal.json": "{}"},
        {"manifest.json": '{"id": "latest"}', "seal.json": '{"sha256": "", "hmac": ""}'},
        {"manifest.json": json.dumps({"id": f"{ID}\n"}), "seal.json": '{"sha256": "", "hmac": ""}'},
    ],
    ids=["no files", "empty files", "no id", "a list", "an invalid id", "an id with a trailing newline"],
)
def test_parse_manifest_rejects_missing_files_invalid_json_and_invalid_ids(texts: dict[str, str]) -> None:
    assert parse_manifest_files(texts).find_problem((KEY,)) == "manifest_damaged"


def test_parse_manifest_rejects_a_signature_with_missing_fields() -> None:
    assert (
        parse_manifest_files({"manifest.json": json.dumps(MANIFEST), "seal.json": "{}"}).find_problem((KEY,))
        == "manifest_damaged"
    )


COMPRESSED = compress_for_annotation(SIGNED.files)
INVALID_ANNOTATIONS = {
    "not base64": "?",
    "not compressed": base64.b64encode(b"{}").decode(),
    "truncated": COMPRESSED[: len(COMPRESSED) // 2 // 4 * 4],
    "not JSON": base64.b64encode(gzip.compress(b"x")).decode(),
    "a list": base64.b64encode(gzip.compress(b"[1]")).decode(),
}


@pytest.mark.parametrize("text", INVALID_ANNOTATIONS.values(), ids=INVALID_ANNOTATIONS.keys())
def test_decompressing_an_invalid_manifest_annotation_raises_value_error(text: str) -> None:
    with pytest.raises(ValueError):
        decompress_annotation(text)


@given(st.binary(max_size=100))
def test_decompressing_random_bytes_raises_nothing_but_value_error(blob: bytes) -> None:
    for content in (blob, gzip.compress(b"[" + blob)):  # the bracket rules out a JSON object
        with pytest.raises(ValueError, match="backup manifest"):
            decompress_annotation(base64.b64encode(content).decode())


@given(st.integers(0, len(base64.b64decode(COMPRESSED)) - 1), st.integers(1, 255))
def test_changed_byte_in_a_compressed_manifest_never_yields_a_different_manifest(at: int, by: int) -> None:
    blob = bytearray(base64.b64decode(COMPRESSED))
    blob[at] ^= by
    try:
        decompressed = decompress_annotation(base64.b64encode(blob).decode())
    except ValueError:
        return
    assert decompressed == SIGNED.files  # an unused gzip header byte changed


def test_manifest_with_a_thousand_files_fits_the_annotation_and_manifest_size_limits() -> None:
    manifest = {
        **MANIFEST,
        "files": to_json_value(
            [
                HashedFile(f"storage/kv/{n:06}.sst", 1 << 26, "0644", f"{n * 2**240 // 7:064x}"[-64:])
                for n in range(1000)
            ]
        ),
    }
    texts = sign_fields(manifest, KEY).files
    assert (
        len(compress_for_annotation(texts)) < MAX_ANNOTATION_BYTES
        and sum(map(len, texts.values())) < MAX_MANIFEST_BYTES
    )


# Files

HASHES = st.sampled_from(["a" * 64, "b" * 64, "c" * 64])
FILES = st.lists(
    st.builds(HashedFile, st.text(min_size=1, max_size=6), st.integers(0, 9), st.just("0644"), HASHES),
    max_size=6,
    unique_by=lambda f: f.path,
)
A, B = HashedFile("a", 1, "0644", "a" * 64), HashedFile("b", 2, "0600", "b" * 64)
DIFFERENCES = [
    ("identical", [A, B], []),
    ("another order", [B, A], []),
    (
        "only the mode differs, which a restore may not be allowed to set",
        [A, HashedFile("b", 2, "0644", "b" * 64)],
        [],
    ),
    ("a missing file", [A], ["b"]),
    ("an extra file", [A, B, HashedFile("c", 0, "", "c" * 64)], ["c"]),
    ("different content", [A, HashedFile("b", 2, "0600", "c" * 64)], ["b"]),
    ("another size", [A, HashedFile("b", 3, "0600", "b" * 64)], ["b"]),
    ("another name", [A, HashedFile("B", 2, "0600", "b" * 64)], ["b", "B"]),
    ("no files", [], ["a", "b"]),
]


@pytest.mark.parametrize("files, expected", [c[1:] for c in DIFFERENCES], ids=[c[0] for c in DIFFERENCES])
def test_file_comparison_reports_name_size_and_hash_differences_but_not_order_or_mode(
    files: list[HashedFile], expected: list[str]
) -> None:
    differences = list_file_differences([A, B], files)
    assert all(mentions(line, name) for line, name in zip(differences, expected, strict=True))


def test_comparison_with_a_backup_manifest_gives_distinct_messages_for_missing_extra_and_changed_files() -> (
    None
):
    cases = [([A, B], [A]), ([A], [A, B]), ([A, B], [A, HashedFile("b", 3, "0600", "b" * 64)])]
    assert are_distinct(*(list_file_differences(recorded, current) for recorded, current in cases))


@given(FILES, FILES)
def test_tree_hashes_are_equal_exactly_when_no_file_differs(
    first: list[HashedFile], second: list[HashedFile]
) -> None:
    assert (summarize_files(first) == summarize_files(second)) == (list_file_differences(first, second) == [])


# Names

LABEL = re.compile(r"[a-z0-9]([-a-z0-9]*[a-z0-9])?")
NAMES = st.from_regex(r"[a-z]([-a-z0-9]{0,50}[a-z0-9])?", fullmatch=True)
IDS = st.from_regex(BACKUP_ID_PATTERN, fullmatch=True)
PARTS = (
    "",
    "s1",
    "sync1",
    "source",
    "proof",
    "hash",
    "store",
    "fill",
    "rehash",
    "open",
    "papers",
    "repo2",
    "unlock",
    "forget",
)


@given(NAMES, IDS, st.sampled_from(PARTS))
def test_backup_object_name_is_a_valid_dns_label(name: str, backup: str, part: str) -> None:
    object_name = build_object_name(name, backup, part)
    assert len(object_name) <= 63 and LABEL.fullmatch(object_name), object_name


@given(NAMES, st.lists(st.tuples(IDS, st.sampled_from(PARTS)), unique=True, max_size=6))
def test_backup_object_names_are_unique_per_backup_id_and_suffix(
    name: str, id_and_suffix_pairs: list[tuple[str, str]]
) -> None:
    assert len({build_object_name(name, *thing) for thing in id_and_suffix_pairs}) == len(id_and_suffix_pairs)


def test_backup_labels_all_use_the_collections_key_prefix() -> None:
    assert all(key.startswith(KEY_PREFIX) for key in build_backup_labels("placement-center", ID))
