# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever a member, a program or an editor of ConfigMaps writes, its reader ends as it says."""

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

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import catalog, gaps, manifests
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.manifests import Signature
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import mover_output
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.expand import plan
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s import credential_expiry, rest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.quantities import parse_quantity
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation import state_annotations
from ansible_collections.robustmq.placement_center.plugins.module_utils.redact import Redactor
from ansible_collections.robustmq.placement_center.plugins.module_utils.report import model
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import journal, verify
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.verify import MemberIdentity
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import metrics, protocol, toml
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.untrusted import (
    MAX_NESTING_DEPTH,
    has_typed_keys,
    parse_json,
    parse_json_object,
    parse_non_negative_int,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.unit.examples import choose_seeds

Object = dict[str, t.Any]
KEY = b"sixteen bytes..."

HOSTILE = {
    "no text": None,
    "nothing": "",
    "no JSON": "{",
    "no UTF-8": b'"\xff"',
    "deep": "[" * 100_000,
    "deep and whole": "[" * 50_000 + "]" * 50_000,
    "deeper than anybody needs": "[" * (MAX_NESTING_DEPTH + 1) + "]" * (MAX_NESTING_DEPTH + 1),
    "a number of 5000 digits": "1" * 5000,
    "no number": "NaN",
    "without end": "-Infinity",
    "too large for a float": "1e999",
    "half a character": '"\\ud800"',
    "half a character as a key": '{"\\uDC00": 1}',
    "half a character as it is": '"\ud800"',
}


@pytest.mark.parametrize("text", HOSTILE.values(), ids=HOSTILE)
def test_what_nobody_could_use_is_no_json(text: t.Any) -> None:
    with pytest.raises(ValueError):
        parse_json(text)


def test_what_an_object_of_kubernetes_has_is_read() -> None:
    said = {"a": [1, -2.5, 2**64, None, True, "é 😀"], "b": {"c": {}}}
    assert parse_json(json.dumps(said)) == parse_json(json.dumps(said, ensure_ascii=False).encode()) == said
    with pytest.raises(ValueError):
        parse_json_object("[]")


@pytest.mark.parametrize(
    "text, number",
    [("7", 7), (7, 7), ("007", 7), ("²", None), ("٣", None), ("-1", None), ("9" * 5000, None), (None, None)],
)
def test_a_whole_number_in_a_text(text: object, number: int | None) -> None:
    assert parse_non_negative_int(text) == number


def test_a_truth_value_is_no_number() -> None:
    assert has_typed_keys({"a": 1, "b": True}, {"a": int, "b": bool})
    assert (
        not has_typed_keys({"a": True}, {"a": int})
        and not has_typed_keys([], {})
        and not has_typed_keys({}, {"a": str})
    )


def test_a_quantity_has_a_size_that_can_be_counted() -> None:
    for text in ("1e999999999", "9" * 5000, "1e-999999999"):
        with pytest.raises(ValueError):
            parse_quantity(text)


# Documents as they are written, of which a part may have become anything.

PAPER: Object = {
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
    "files": [{"path": "a", "size": 1, "sha256": "0"}],
    "objects": [{"kind": "StatefulSet", "metadata": {"name": "pc"}}],
}
SHARDS: Object = {"node": 9, "shards": 1, "topic_count": 1, "topics": ["a"], "reason": "on_broker"}
ALL_VOLUMES: Object = {
    **PAPER,
    "schema": 2,
    "others": [{"source": {**PAPER["source"], "ordinal": 2}, "files": PAPER["files"], "bytes": 1}],
    "layout": {
        "copy_of": {"1": 1, "2": 2, "3": 1},
        "start_first": [1, 2],
        "longest": {"g": [812, 813]},
        "problems": ["p"],
    },
    "shards": {"covered": [{**SHARDS, "reason": ""}], "not_covered": [SHARDS]},
}
JOURNAL: Object = json.loads(
    journal.serialize_journal(
        journal.Journal(
            *("b", "r", "2026-11-25T07:05:01Z", "ns", "pc", "data", 0, 3, None, {"size": "1Gi"}),
            old={0: journal.OriginalPvc({"uid": "u"}, "v")},
            new={1: "w"},
            newest={"g": 5},
        )
    )[names.JOURNAL_KEY]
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
SET: Object = {"kind": "StatefulSet", "metadata": {"namespace": "ns", "name": "pc"}, "spec": {}}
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
DOCUMENTS: t.Mapping[str, t.Any] = {
    "paper": PAPER,
    "all volumes": ALL_VOLUMES,
    "journal": JOURNAL,
    "groups": {"g": GROUP},
    "set": SET,
    "replacement": REPLACEMENT,
    "asleep": state_annotations.HibernationRecord(0, 1, "digest", ["pv"], [{"a": 2}], [{"a": 9}])._asdict(),
    "snapshots": [SNAPSHOT],
    "status": STATUS,
    "health": {"status": "not_ready", "reason": "raft", "checks": {"raft": True}},
    "refusal": {"kind": "Status", "message": "m", "details": {"causes": [{"reason": "r", "message": "m"}]}},
    "who": {"node_id": 1, "node_ip": "a"},
    "proof": json.loads(manifests.sign_restore_test_record("b", "2026-11-25T07:05:01Z", KEY)),
}


def paper(said: str) -> None:
    """A manifest of which only the hash is right, as anybody can make one."""
    try:
        seal = manifests.sign_manifest(json.loads(said), KEY)
    except (ValueError, RecursionError, TypeError, AttributeError):
        seal = Signature("", "")
    texts = {"manifest.json": said, "seal.json": json.dumps(seal._asdict())}
    backup = manifests.parse_stored_backup(texts, "20261125-070501-4f3a", "cluster")
    for known in (None, (KEY[::-1],)):
        row = catalog.build_backup_row(backup, known, 1.8e9)
        if row["reason"] == "signature_unknown":
            verify.read_member_identities(backup.manifest)
            verify.list_identity_file_paths(manifests.find_volume_for_member(backup.manifest, 3), ("a",))
            gaps.list_warnings(backup.manifest)


def unpacked(said: bytes) -> None:
    """As it is, and as the content of what was packed rightly."""
    for text in (said.decode(errors="replace"), base64.b64encode(gzip.compress(said, 1)).decode()):
        with contextlib.suppress(ValueError):
            manifests.decompress_annotation(text)


def answers(said: bytes) -> None:
    """A member's answer to the question for its groups: as it is, and within a frame."""
    for body in (said, protocol.encode_string_request(said.decode(errors="replace"))):
        with contextlib.suppress(protocol.MalformedReply):
            metrics.parse_raft_status_reply(PROFILES["contract"], 200, {}, body)


def text(read: t.Callable[[str], object]) -> t.Callable[[bytes], object]:
    return lambda said: read(said.decode(errors="replace"))


def note(read: t.Callable[[Object], object], name: str, key: str) -> t.Callable[[bytes], object]:
    meta = {"name": name, "namespace": "ns"}
    return text(lambda said: read({"metadata": meta, "data": {key: said, "uid": "u", "managers": "[]"}}))


class Reader(t.NamedTuple):
    """:param of: the document that it is for. :param refuses: how it may end instead of an answer."""

    read: t.Callable[[bytes], object]
    of: str
    refuses: tuple[type[Exception], ...] = ()


SET_AGAIN = note(plan.parse_recreation_configmap, names.recreate_config_map_name("pc"), "set")
READERS = {
    "groups": Reader(answers, "groups"),
    "health": Reader(lambda said: metrics.parse_readiness_reply(200, said), "health"),
    "life": Reader(lambda said: metrics.parse_liveness_reply(503, said), "health"),
    "a call's end": Reader(lambda said: protocol.parse_grpc_status({}, said), "status"),
    "a refusal": Reader(rest.parse_status_object, "refusal"),
    "a paper": Reader(text(paper), "paper"),
    "a manifest of all volumes": Reader(text(paper), "all volumes"),
    "a proof": Reader(text(lambda said: manifests.read_restore_test_time(said, "b", (KEY,))), "proof"),
    "a packed paper": Reader(unpacked, "paper"),
    "signing keys": Reader(manifests.parse_signing_keys, "who", (ValueError,)),
    "a journal": Reader(
        note(journal.parse_journal, "pc-restore", names.JOURNAL_KEY), "journal", (ValueError,)
    ),
    "an unfinished restore": Reader(
        note(names.get_unfinished_restore_backup, "pc-restore", names.JOURNAL_KEY), "journal"
    ),
    "a set to make again": Reader(SET_AGAIN, "set", (Refused,)),
    "a replacement": Reader(
        text(lambda said: names.read_replacement({names.REPLACING_ANNOTATION: said})), "replacement"
    ),
    "a hibernation": Reader(
        text(lambda said: state_annotations.read_record(state_annotations.HibernationRecord, {"": said}, "")),
        "asleep",
        (Refused,),
    ),
    "an identity": Reader(
        text(lambda said: verify.rewrite_identity_file(said, MemberIdentity(1, "a"), MemberIdentity(2, "b"))),
        "who",
    ),
    "a receipt": Reader(lambda said: model.parse_receipt(parse_json(said)), "journal", (ValueError,)),
    "a token": Reader(text(credential_expiry.read_token_expiry), "who"),
    "a certificate": Reader(credential_expiry.read_certificate_expiry, "who"),
    "TOML": Reader(text(toml.parse), "status", (ValueError,)),
    "settings to show": Reader(text(lambda said: Redactor().redact_config(said)), "refusal"),
    "last words": Reader(text(mover_output.find_last_message), "status"),
    "pace": Reader(text(mover_output.parse_progress), "status"),
    "files": Reader(text(mover_output.parse_file_list), "snapshots"),
    "snapshots": Reader(text(mover_output.parse_snapshot_list), "snapshots"),
    "complaint": Reader(text(mover_output.find_retried_error), "status"),
    "progress": Reader(text(mover_output.build_progress_fingerprint), "status"),
}


def ends(reader: str, said: bytes) -> None:
    read, _of, refuses = READERS[reader]
    with contextlib.suppress(*refuses):
        read(said)


@pytest.mark.parametrize("reader", READERS)
def test_a_document_of_another_kind_ends_no_reader(reader: str) -> None:
    for said in DOCUMENTS.values():
        ends(reader, json.dumps(said).encode())


@pytest.mark.parametrize("reader", READERS)
def test_hostile_texts_end_no_reader(reader: str) -> None:
    for said in HOSTILE.values():
        if isinstance(said, str) and said.isascii():
            for whole in (said, f'{{"id": {said}}}', f"[{said}]", f"a = {said}"):
                ends(reader, whole.encode())


@pytest.mark.parametrize("reader", READERS)
@given(st.binary(max_size=200))
def test_raw_bytes_end_no_reader(reader: str, raw: bytes) -> None:
    ends(reader, raw)


ODD = [
    *(None, True, -1, 0, 10**12, 10**30, 1.5),
    *("", "²", "x", "9" * 5000, "\x1b[2J", "é", "2026-99-99T07:05:01Z", "0000-01-01T00:00:00Z"),
    *([], [None], {}, {"²": 1}, {"1": None}, [[["a"]]], {"message": []}),
]


def places(said: t.Any) -> t.Iterator[tuple[t.Any, t.Any]]:
    """Where something stands in a document: what holds it, and its key or number there."""
    for key in list(said) if isinstance(said, dict) else range(len(said)) if isinstance(said, list) else ():
        yield said, key
        yield from places(said[key])


@functools.cache
def altered(of: str) -> list[bytes]:
    """A document with each of its parts as something else, and without it."""
    whole = copy.deepcopy(DOCUMENTS[of])
    found = []
    for holder, key in list(places(whole)):
        part = holder[key]
        for odd in ODD:
            holder[key] = odd
            found.append(json.dumps(whole).encode())
        if isinstance(holder, dict):
            del holder[key]
            found.append(json.dumps(whole).encode())
        holder[key] = part
    return found


@pytest.mark.parametrize("reader", READERS)
def test_a_part_of_another_type_ends_no_reader(reader: str) -> None:
    for said in altered(READERS[reader].of):
        ends(reader, said)


@pytest.mark.parametrize("reader", READERS)
def test_damaged_documents_end_no_reader(reader: str) -> None:
    """Raw bytes seldom get past a parser's first line. ``make chaos`` asks for 100,000."""
    (seed,) = choose_seeds(gate=1, thorough=1)
    chance = random.Random(f"{reader} {seed}")
    documents = [each for each in altered(READERS[reader].of) if len(each) < 5000]
    for _input in range(int(os.environ.get("INPUTS", "200"))):
        said, other = chance.choices(documents, k=2)
        at, size = chance.randrange(len(said)), chance.randrange(4)
        piece = chance.choice([chance.randbytes(size), other[at : at + size], b""])
        ends(reader, said[:at] + piece + said[at + size :])


def test_a_time_that_lacks_a_digit_is_none() -> None:
    assert manifests.is_well_formed(ALL_VOLUMES)
    assert manifests.is_well_formed(PAPER) and not manifests.is_well_formed(
        {**PAPER, "created": "2026-11-25T07:05:0Z"}
    )


def test_a_signature_in_another_alphabet_is_a_bad_one() -> None:
    seal = manifests.sign_manifest(PAPER, KEY)
    assert manifests.find_signature_problem(PAPER, seal, (KEY,)) == ""
    assert manifests.find_signature_problem(PAPER, seal._replace(hmac="é"), (KEY,)) == "signature_bad"


def test_what_was_packed_is_unpacked_up_to_a_limit() -> None:
    whole = {"manifest.json": "a" * 1000}
    assert manifests.decompress_annotation(manifests.compress_for_annotation(whole)) == whole
    with pytest.raises(ValueError):
        manifests.decompress_annotation(
            manifests.compress_for_annotation({"manifest.json": "a" * manifests.MAX_DECOMPRESSED_BYTES})
        )
