# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The duty that shortens the retention in the broker's memory, against prepared replies."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.duties import message_retention
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.grpc import CallFailed
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import shards

from tests.integration.support.members.broker_records import NO, YES

from .agent_process import create_duty
from .fake_members import TRAILER, build_stream
from .shard_records import build_shard


@pytest.fixture
def run_rounds(servers, tmp_path, monkeypatch):
    """Return a function that runs four rounds, and returns the records that they send."""
    monkeypatch.setattr(message_retention, "LIST_SECONDS", 0)
    server, duty = (
        servers[1],
        create_duty(message_retention.MessageRetention, tmp_path, servers[1].server_port),
    )
    duty.pod.admitted.set()
    server.replies["UpdateCache"] = bytes(5) + TRAILER

    def run(value, records):
        server.requests.clear()
        server.replies |= {"Get": build_stream([value]), "ListShard": build_stream(records)}
        for _round in range(4):
            duty.tick()
        updates = [body[5:] for method, body in server.requests if method == "UpdateCache"]
        fields = [shards.decode_protobuf_fields(each) for each in shards.list_records(updates)]
        assert all(each[3] == 9 for each in fields)
        return [each[4] for each in fields]

    return run


def test_only_the_retention_of_client_topics_with_one_replica_is_shortened(run_rounds):
    topics = ["t", "'\"$(id) a[`id`] \\x00 %s ü\n", "x\0" + "t" * 200, "t" * 65535]
    wanted = [{"topic": topic} for topic in topics] + [{"topic": "free", "limits": NO + NO}]
    unwanted = [
        build_shard("$retain-message"),
        build_shard("system", is_system=YES),
        build_shard("deleted", status=1),
        build_shard("replicated", replicas=2),
        build_shard("own time", seconds=60),
        build_shard("another layout", limits=NO + NO + NO),
        build_shard("longer") + b"\0",
        b"\xff" * 30,
    ]
    sent = run_rounds(b"seconds=86400;", unwanted + [build_shard(**each) for each in wanted])
    assert sent == [build_shard(**each, seconds=86400) for each in wanted] * 2


def test_broker_is_updated_when_a_topic_is_added_or_the_retention_is_raised(run_rounds):
    old, new = build_shard("old"), build_shard("new")
    assert run_rounds(b"seconds=600;", [old]) == [build_shard("old", 600)] * 2
    assert run_rounds(b"seconds=600;", [old, new]) == [build_shard("new", 600)] * 2
    assert run_rounds(b"seconds=604800;", [old, new]) == [old, new]


@pytest.mark.parametrize("value", [b"", b"seconds=0;", b"seconds=599;", b"seconds=604801;", b"seconds=8640"])
def test_missing_or_invalid_retention_changes_no_shard(run_rounds, value):
    assert not run_rounds(value, [build_shard("t")])


def test_shard_is_sent_again_if_the_broker_did_not_accept_it(servers, run_rounds):
    servers[1].replies["UpdateCache"] = b""
    for _attempt in range(3):
        with pytest.raises(CallFailed):
            run_rounds(b"seconds=600;", [build_shard("t")])
    servers[1].replies["UpdateCache"] = bytes(5) + TRAILER
    assert run_rounds(b"seconds=600;", [build_shard("t")]) == [build_shard("t", 600)] * 2
