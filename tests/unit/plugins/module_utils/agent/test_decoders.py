# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever a client writes, the agent's decoders return a usable value or reject only that record."""

import contextlib
import io
import json
from unittest import mock

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent import tcp_peers
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.rules import (
    crashed_sessions,
    offset_queries,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import (
    admin_lists,
    client_events,
    consumer_offsets,
    deliveries,
    engine_reads,
    engine_role,
    mqtt_records,
    shard_records,
    shards,
    share_groups,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import MalformedReply
from hypothesis import example, given, settings
from hypothesis import strategies as st

from tests.integration.support.members.broker_records import NO, YES, encode_bincode
from tests.unit.examples import count_examples

from .fake_broker import build_list, build_row
from .fake_engine import encode_record, encode_reply

MANY = settings(max_examples=count_examples(gate=150, thorough=5000))
NAMES = st.text(st.sampled_from('"\\{}[],:/#+$\n\0 u0ü😀'), max_size=12) | st.text()
VALUES = st.recursive(
    st.none()
    | st.booleans()
    | st.integers()
    | st.floats()
    | NAMES
    | st.sampled_from([-1, 2**64, "\ud800", "\ud800" * 300, "1.2.3.4:99999", "\0:1"]),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(NAMES, inner, max_size=3),
    max_leaves=5,
)
TOPIC = mqtt_records.Topic("id", "default", "a/b", False, 1, frozenset({"id-0"}))
SESSION = encode_bincode("default", "client", 60, YES, YES, 5, 100, YES, YES, 7, YES, 101, YES, 100, NO)
RECORDS = {
    mqtt_records.decode_session: SESSION,
    mqtt_records.decode_session_connection: SESSION,
    mqtt_records.decode_subscription: admin_lists.encode_subscription(build_row("client", "a/#"), 100),
    mqtt_records.decode_topic: mqtt_records.encode_topic(TOPIC),
    mqtt_records.decode_stored_topic: mqtt_records.encode_topic(TOPIC),
    shard_records.decode_shard_record: shard_records.encode_local_shard("id-0", 1, shards.STORAGE_ROCKSDB),
    (lambda record: shards.decode_shard(record, has_topic=True)): shard_records.encode_local_shard("s", 1, 0),
    (lambda record: shards.decode_segment_placement(shards.ByteReader(record))): (
        shard_records.encode_local_segment("id-0", 0, 101, True)
    ),
    share_groups.decode_group: encode_bincode("id", "default", "group/a", 101, 0),
    consumer_offsets.decode_offset: b"\x12\x04id-0\x18\x07\x22\x03a/b",
    engine_role.decode_registration: encode_bincode(1, "meta", 0, 0, 0, 0),
    (lambda frame: engine_reads.read_reply(io.BytesIO(frame).read)): encode_reply(
        [encode_record(7, b"{}", False), encode_record(8, b"{}", True)]
    ),
}


def cut(data, size):
    return (data[at : at + size] for at in range(0, len(data), size))


@pytest.mark.parametrize("decode", RECORDS, ids=[str(number) for number in range(len(RECORDS))])
@MANY
@given(st.integers(0, 300), st.integers(0, 9), st.binary(max_size=9))
def test_a_damaged_record_is_decoded_or_rejected_as_malformed(decode, position, length, inserted):
    record = RECORDS[decode]
    position %= len(record)
    for damaged in (record[:position] + inserted + record[position + length :], record[:position], inserted):
        with contextlib.suppress(MalformedReply):
            decode(damaged)


@MANY
@given(
    st.dictionaries(
        st.sampled_from(
            ["node_id", "ts", "clientid", "topic", "ipaddress", "connected_at", "qos", "nl", "rap"]
        ),
        VALUES,
        max_size=3,
    )
)
@example({"node_id": -1})
@example({"clientid": "\ud800" * 300, "connected_at": 1})
@example({"ts": float("inf")})
def test_an_event_with_any_values_is_ignored_or_can_be_used(changes):
    options = {"qos": 1, "nl": 0, "rh": 0, "rap": 0} | changes
    value = {"ts": 1, "clientid": "c", "topic": "t", "ipaddress": "1.2.3.4:5", "subopts": options} | changes
    event = client_events.decode_event(json.dumps({"node_id": 101, "value": value} | changes).encode())
    assert event or changes
    if event:
        admin_lists.build_list_path("client", crashed_sessions.compute_key(event.client_id))
        tcp_peers.encode_peer(event.subject)
        if event.subscription:
            record = admin_lists.encode_subscription(event.subscription, event.time_ms // 1000)
            assert mqtt_records.decode_subscription(record)[1:3] == (event.client_id, event.subject)


@MANY
@given(st.lists(st.tuples(st.binary(), st.booleans()), max_size=5))
def test_no_payload_makes_a_clients_message_count_as_the_servers(messages):
    frame = encode_reply([encode_record(offset, *each) for offset, each in enumerate(messages)])
    expected = [(at, None if is_clients else payload) for at, (payload, is_clients) in enumerate(messages)]
    assert engine_reads.read_reply(io.BytesIO(frame).read) == expected


@MANY
@given(st.lists(st.tuples(VALUES, st.booleans()), max_size=5), st.integers(1, 99))
def test_a_row_that_is_too_long_costs_only_itself(values, chunk_bytes):
    short = [{"value": value} for value, is_long in values if not is_long]
    limit = max(map(len, map(json.dumps, short)), default=0) + 200
    rows = [{"value": [value] * limit if is_long else value} for value, is_long in values]
    with mock.patch.object(admin_lists, "MAX_ROW_CHARACTERS", limit):
        listed = list(admin_lists.split_rows(cut(build_list(rows), chunk_bytes)))
    assert json.dumps(listed) == json.dumps(short)


@MANY
@given(NAMES, NAMES, st.integers(1, 99))
def test_no_other_name_in_the_metrics_hides_a_failed_delivery(client_id, topic, chunk_bytes):
    line = 'subscribe_topic_messages_sent_total{{tenant="default",client_id="{}",path="#",topic_name="{}"'
    line += ',status="failed"}} 2\n'
    text = line.format(client_id, topic) + line.format("own", "a/b") + line.format(topic, client_id)
    counts = deliveries.count_failures(cut(text.encode(), chunk_bytes))
    assert counts[deliveries.Delivery("default", "own", "#", "a/b")] == 2


@MANY
@given(NAMES.filter(bool), NAMES.filter(bool), NAMES)
def test_any_client_id_and_filter_survive_the_records_and_requests(client_id, topic_filter, level):
    row = build_row(client_id, topic_filter)
    assert admin_lists.is_subscription(row)
    assert mqtt_records.decode_subscription(admin_lists.encode_subscription(row, 9))[1:4] == (
        client_id,
        topic_filter,
        9,
    )
    assert deliveries.build_entries_path(row).isascii() and "\n" not in deliveries.build_entries_path(row)
    for query in offset_queries.list_queries("default", client_id, topic_filter, [level]):
        assert query.prefix.build_read_request().body
