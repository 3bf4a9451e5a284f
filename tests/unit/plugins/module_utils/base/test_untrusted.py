# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every parser of untrusted text either returns or raises its documented error, whatever the input."""

from __future__ import annotations

import base64
import contextlib
import copy
import functools
import gzip
import json
import os
import random
import typing as t
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import (
    catalog,
    gaps,
    key_files,
    manifests,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.redact import Redactor
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.untrusted import (
    MAX_NESTING_DEPTH,
    parse_json,
    parse_json_object,
    parse_non_negative_int,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import mover_output
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import rest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login import credential_expiry
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.quantities import parse_quantity
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.expand import plan
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import verify
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.verify import (
    MemberIdentity,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records import state_annotations
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.journal import (
    JOURNAL_KEY,
    OriginalPvc,
    PvcSettings,
    RestoreJournal,
    SavedPvc,
    get_backup_id_of_unfinished_restore,
    parse_journal,
    serialize_journal,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.signed_manifest import (
    MAX_DECOMPRESSED_BYTES,
    Signature,
    compress_for_annotation,
    decompress_annotation,
    read_restore_test_time,
    sign_fields,
    sign_restore_test_record,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import metrics, protocol, toml
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from hypothesis import given
from hypothesis import strategies as st

from tests.support.manifests import store_fields
from tests.support.reports import parse_receipt
from tests.unit.examples import choose_seeds

Object = dict[str, t.Any]
KEY = b"sixteen bytes..."

HOSTILE = {
    "not a string": None,
    "nothing": "",
    "not JSON": "{",
    "not UTF-8": b'"\xff"',
    "deep": "[" * 100_000,
    "deep and balanced": "[" * 50_000 + "]" * 50_000,
    "deeper than the limit": "[" * (MAX_NESTING_DEPTH + 1) + "]" * (MAX_NESTING_DEPTH + 1),
    "a number of 5000 digits": "1" * 5000,
    "not a number": "NaN",
    "infinite": "-Infinity",
    "too large for a float": "1e999",
    "a lone surrogate": '"\\ud800"',
    "a lone surrogate as a key": '{"\\uDC00": 1}',
    "an unescaped lone surrogate": '"\ud800"',
}


@pytest.mark.parametrize("text", HOSTILE.values(), ids=HOSTILE)
def test_json_parser_raises_value_error_for_malformed_too_deep_or_out_of_range_input(text: t.Any) -> None:
    with pytest.raises(ValueError):
        parse_json(text)


def test_json_parser_returns_the_same_value_for_valid_json_given_as_text_or_bytes() -> None:
    content = {"a": [1, -2.5, 2**64, None, True, "é 😀"], "b": {"c": {}}}
    assert (
        parse_json(json.dumps(content))
        == parse_json(json.dumps(content, ensure_ascii=False).encode())
        == content
    )
    with pytest.raises(ValueError):
        parse_json_object("[]")


@pytest.mark.parametrize(
    "text, number",
    [
        *[("7", 7), (7, 7), ("007", 7)],
        *[(text, None) for text in ("²", "٣", "-1", "+1", " 1", "1\n", "1_0", "1.0", "1e3", "0x1", "")],
        *[("9" * 5000, None), (None, None), (True, None)],
    ],
)
def test_non_negative_integer_parser_accepts_only_plain_ascii_digits_and_no_huge_number(
    text: object, number: int | None
) -> None:
    assert parse_non_negative_int(text) == number


def test_kubernetes_quantity_with_a_huge_exponent_or_thousands_of_digits_raises_value_error() -> None:
    for text in ("1e999999999", "9" * 5000, "1e-999999999"):
        with pytest.raises(ValueError):
            parse_quantity(text)


# Valid documents. The tests replace each of their values in turn.

MANIFEST: Object = {
    "schema": 1,
    "id": "20261125-070501-4f3a",
    "created": "2026-11-25T07:05:01Z",
    "grade": "B",
    "method": "snapshot",
    "level": 2,
    "bytes": 7,
    "fence": {"g": 812},
    "cluster": {"namespace": "ns", "name": "pc", "profile": "contract", "replicas": 3},
    "source": {"ordinal": 1, "id": 2, "claim": "c", "size": "1Gi", "class": "", "mode": "ReadWriteOnce"},
    "data": {"snapshot": {"name": "s", "content": "c", "handle": "h", "driver": "d"}},
    "groups": {"g": {"term": 3, "voters": [[1]], "nodes": {"1": "pc-0:1228"}}},
    "files": [{"path": "a", "size": 1, "mode": "", "sha256": "0"}],
    "objects": [{"kind": "StatefulSet", "metadata": {"name": "pc"}}],
}
SHARDS: Object = {"node": 9, "shards": 1, "topic_count": 1, "topics": ["a"], "reason": "on_broker"}
ALL_VOLUMES: Object = {
    **MANIFEST,
    "schema": 2,
    "others": [
        {
            "source": {**MANIFEST["source"], "ordinal": 2},
            "data": MANIFEST["data"],
            "files": MANIFEST["files"],
            "bytes": 1,
        }
    ],
    "layout": {
        "copy_of": {"1": 1, "2": 2, "3": 1},
        "start_first": [1, 2],
        "longest": {"g": [812, 813]},
        "problems": ["p"],
    },
    "shards": {"covered": [{**SHARDS, "reason": ""}], "not_covered": [SHARDS]},
}
JOURNAL: Object = json.loads(
    serialize_journal(
        RestoreJournal(
            *(
                "b",
                "r",
                "2026-11-25T07:05:01Z",
                "ns",
                "pc",
                "data",
                0,
                3,
                None,
                PvcSettings(size="1Gi", mode="", labels={}),
            ),
            old={0: OriginalPvc(SavedPvc("u", {}), "v")},
            new={1: "w"},
            newest={"g": 5},
        )
    )[JOURNAL_KEY]
)
GROUP: Object = {
    "id": 1,
    "state": "Leader",
    "current_term": 3,
    "current_leader": 1,
    "last_log_index": 9,
    "last_applied": {"leader_id": {"term": 3, "node_id": 1}, "index": 9},
    "vote": {"leader_id": {"term": 3, "node_id": 1}, "committed": True},
    "membership_config": {"membership": {"configs": [[1, 2]], "nodes": {"1": {"rpc_addr": "pc-0:1228"}}}},
    "running_state": {"Ok": None},
    "replication": {"2": {"index": 9}},
}
STATEFULSET: Object = {"kind": "StatefulSet", "metadata": {"namespace": "ns", "name": "pc"}, "spec": {}}
REPLACEMENT: Object = {"ordinal": 1, "claim": "c", "volumes": ["v"], "phase": "joined", "marks": {"g": 1}}
SNAPSHOT: Object = {"id": "a", "time": "2026-11-25T07:05:01Z", "tags": ["t"]}
STATUS: Object = {
    "message_type": "status",
    "bytes_done": 1,
    "total_bytes": 2,
    "files_done": 1,
    "seconds_remaining": 3,
    "error": {"message": "m"},
}
DOCUMENTS: Mapping[str, t.Any] = {
    "manifest": MANIFEST,
    "all volumes": ALL_VOLUMES,
    "journal": JOURNAL,
    "groups": {"g": GROUP},
    "set": STATEFULSET,
    "replacement": REPLACEMENT,
    "asleep": vars(state_annotations.HibernationRecord(0, 1, "digest", ["pv"], [{"a": 2}], [{"a": 9}])),
    "snapshots": [SNAPSHOT],
    "status": STATUS,
    "health": {"status": "not_ready", "reason": "raft", "checks": {"raft": True}},
    "refusal": {"kind": "Status", "message": "m", "details": {"causes": [{"reason": "r", "message": "m"}]}},
    "who": {"node_id": 1, "node_ip": "a"},
    "proof": json.loads(sign_restore_test_record("b", "2026-11-25T07:05:01Z", KEY)),
}


def read_manifest(content: str) -> None:
    """Parse a manifest that has a correct hash but no trusted signature, which anyone can create."""
    try:
        signature = sign_fields(json.loads(content), KEY).signature
    except (ValueError, RecursionError, TypeError, AttributeError):
        signature = Signature("", "")
    texts = {"manifest.json": content, "seal.json": json.dumps(vars(signature))}
    backup = manifests.parse_stored_backup(texts, "20261125-070501-4f3a", "cluster")
    for known in (None, (KEY[::-1],)):
        row = catalog.build_backup_row(backup, known, 1.8e9)
        if row["reason"] == "signature_unknown":
            verify.read_member_identities(backup.manifest)
            verify.list_files_containing_member_id(backup.manifest.find_volume_for_member(3), ("a",))
            gaps.list_message_loss_warnings(backup.manifest)


def decompress(content: bytes) -> None:
    """Decompress the input as it is, and also after compressing it correctly."""
    for text in (content.decode(errors="replace"), base64.b64encode(gzip.compress(content, 1)).decode()):
        with contextlib.suppress(ValueError):
            decompress_annotation(text)


def read_raft_status(content: bytes) -> None:
    """Parse the input as a member's raft status response, both bare and inside a gRPC frame."""
    for body in (content, protocol.encode_request_with_string_fields(content.decode(errors="replace"))):
        with contextlib.suppress(protocol.MalformedReply):
            metrics.parse_raft_status_reply(PROFILES["contract"], 200, {}, body)


def adapt_text_parser(read: Callable[[str], object]) -> Callable[[bytes], object]:
    return lambda content: read(content.decode(errors="replace"))


def adapt_config_map_parser(
    read: Callable[[Object], object], name: str, key: str
) -> Callable[[bytes], object]:
    meta = {"name": name, "namespace": "ns"}
    return adapt_text_parser(
        lambda content: read({"metadata": meta, "data": {key: content, "uid": "u", "managers": "[]"}})
    )


class Reader(t.NamedTuple):
    """A parser, the name of the document that it reads, and the errors that it may raise."""

    read: Callable[[bytes], object]
    document: str
    allowed_errors: tuple[type[Exception], ...] = ()


READ_RECREATION = adapt_config_map_parser(
    plan.parse_recreation_configmap, names.get_recreation_state_config_map_name("pc"), "set"
)
READERS = {
    "groups": Reader(read_raft_status, "groups"),
    "health": Reader(lambda content: metrics.parse_readiness_reply(200, content), "health"),
    "life": Reader(lambda content: metrics.parse_liveness_reply(503, content), "health"),
    "a call's end": Reader(lambda content: protocol.parse_grpc_status({}, content), "status"),
    "a refusal": Reader(rest.parse_status_object, "refusal"),
    "a manifest": Reader(adapt_text_parser(read_manifest), "manifest"),
    "a manifest of all volumes": Reader(adapt_text_parser(read_manifest), "all volumes"),
    "a restore test record": Reader(
        adapt_text_parser(lambda content: read_restore_test_time(content, "b", (KEY,))), "proof"
    ),
    "a compressed manifest": Reader(decompress, "manifest"),
    "signing keys": Reader(key_files.parse_key_file, "who"),
    "a journal": Reader(
        adapt_config_map_parser(parse_journal, "pc-restore", JOURNAL_KEY),
        "journal",
        (ValueError,),
    ),
    "an unfinished restore": Reader(
        adapt_config_map_parser(get_backup_id_of_unfinished_restore, "pc-restore", JOURNAL_KEY),
        "journal",
    ),
    "a StatefulSet to recreate": Reader(READ_RECREATION, "set", (Refused,)),
    "a replacement": Reader(
        adapt_text_parser(
            lambda content: names.parse_replacement_annotation({names.REPLACING_ANNOTATION: content})
        ),
        "replacement",
    ),
    "a hibernation": Reader(
        adapt_text_parser(
            lambda content: state_annotations.read_record_from_annotation(
                state_annotations.HibernationRecord, {"": content}, ""
            )
        ),
        "asleep",
        (Refused,),
    ),
    "an identity": Reader(
        adapt_text_parser(
            lambda content: verify.replace_member_id_in_file(
                content, MemberIdentity(1, "a"), MemberIdentity(2, "b")
            )
        ),
        "who",
    ),
    "a receipt": Reader(lambda content: parse_receipt(parse_json(content)), "journal", (ValueError,)),
    "a token": Reader(adapt_text_parser(credential_expiry.read_token_expiry), "who"),
    "a certificate": Reader(credential_expiry.read_certificate_expiry, "who"),
    "TOML": Reader(adapt_text_parser(toml.parse), "status", (ValueError,)),
    "settings to show": Reader(
        adapt_text_parser(lambda content: Redactor().redact_config(content)), "refusal"
    ),
    "last words": Reader(adapt_text_parser(mover_output.find_last_log_message), "status"),
    "pace": Reader(adapt_text_parser(mover_output.parse_progress), "status"),
    "files": Reader(adapt_text_parser(mover_output.parse_file_list), "snapshots"),
    "snapshots": Reader(adapt_text_parser(mover_output.parse_snapshot_list), "snapshots"),
    "complaint": Reader(adapt_text_parser(mover_output.find_error_being_retried), "status"),
    "progress": Reader(adapt_text_parser(mover_output.build_progress_fingerprint), "status"),
}


def assert_no_crash(reader: str, content: bytes) -> None:
    read, _document, allowed_errors = READERS[reader]
    try:
        read(content)
    except Exception as error:
        assert isinstance(error, allowed_errors), f"the parser crashed on {content[:300]!r}"


@pytest.mark.parametrize("reader", READERS)
def test_parsers_of_untrusted_input_do_not_crash_on_a_document_meant_for_another_parser(reader: str) -> None:
    for content in DOCUMENTS.values():
        assert_no_crash(reader, json.dumps(content).encode())


@pytest.mark.parametrize("reader", READERS)
def test_parsers_of_untrusted_input_do_not_crash_on_deep_nesting_huge_numbers_or_invalid_json(
    reader: str,
) -> None:
    for content in HOSTILE.values():
        if isinstance(content, str) and content.isascii():
            for text in (content, f'{{"id": {content}}}', f"[{content}]", f"a = {content}"):
                assert_no_crash(reader, text.encode())


@pytest.mark.parametrize("reader", READERS)
@given(st.binary(max_size=200))
def test_parsers_of_untrusted_input_do_not_crash_on_random_bytes(reader: str, raw: bytes) -> None:
    assert_no_crash(reader, raw)


ODD_VALUES = [
    *(None, True, -1, 0, 10**12, 10**30, 1.5),
    *("", "²", "x", "9" * 5000, "\x1b[2J", "é", "2026-99-99T07:05:01Z", "0000-01-01T00:00:00Z"),
    *([], [None], {}, {"²": 1}, {"1": None}, [[["a"]]], {"message": []}),
]


def list_positions(content: t.Any) -> Iterator[tuple[t.Any, t.Any]]:
    """Yield the container and the key or index of every value in a document."""
    for key in (
        list(content)
        if isinstance(content, dict)
        else range(len(content))
        if isinstance(content, list)
        else ()
    ):
        yield content, key
        yield from list_positions(content[key])


@functools.cache
def build_variants(document: str) -> list[bytes]:
    """Return variants of a document in which one value is replaced or removed."""
    root = copy.deepcopy(DOCUMENTS[document])
    variants = []
    for container, key in list(list_positions(root)):
        part = container[key]
        for odd in ODD_VALUES:
            container[key] = odd
            variants.append(json.dumps(root).encode())
        if isinstance(container, dict):
            del container[key]
            variants.append(json.dumps(root).encode())
        container[key] = part
    return variants


@pytest.mark.parametrize("reader", READERS)
def test_parsers_of_untrusted_input_do_not_crash_if_a_field_has_the_wrong_type(reader: str) -> None:
    for content in build_variants(READERS[reader].document):
        assert_no_crash(reader, content)


@pytest.mark.parametrize("reader", READERS)
def test_parsers_of_untrusted_input_do_not_crash_on_randomly_corrupted_documents(reader: str) -> None:
    """Random bytes rarely get past a parser's first check. ``make chaos`` tries 100,000 inputs."""
    (seed,) = choose_seeds(gate=1, thorough=1)
    rng = random.Random(f"{reader} {seed}")
    documents = [variant for variant in build_variants(READERS[reader].document) if len(variant) < 5000]
    for _input in range(int(os.environ.get("INPUTS", "200"))):
        content, other = rng.choices(documents, k=2)
        at, size = rng.randrange(len(content)), rng.randrange(4)
        piece = rng.choice([rng.randbytes(size), other[at : at + size], b""])
        assert_no_crash(reader, content[:at] + piece + content[at + size :])


def test_a_manifest_with_a_truncated_timestamp_is_malformed() -> None:
    assert store_fields(ALL_VOLUMES, KEY).is_readable
    assert store_fields(MANIFEST, KEY).is_readable
    assert not store_fields({**MANIFEST, "created": "2026-11-25T07:05:0Z"}, KEY).is_readable


def test_backup_manifest_signature_with_non_ascii_characters_is_reported_as_signature_bad() -> None:
    signed = sign_fields(MANIFEST, KEY)
    assert signed.find_problem((KEY,)) == ""
    assert (
        replace(signed, signature=replace(signed.signature, hmac="é")).find_problem((KEY,)) == "signature_bad"
    )


def test_manifest_annotation_decompression_is_limited_in_size() -> None:
    files = {"manifest.json": "a" * 1000}
    assert decompress_annotation(compress_for_annotation(files)) == files
    with pytest.raises(ValueError):
        decompress_annotation(compress_for_annotation({"manifest.json": "a" * MAX_DECOMPRESSED_BYTES}))
