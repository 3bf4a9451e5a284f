# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shards with two replicas survive scaling in and a replacement, without a confirmation.

Messages are written and read through a member's admin API, so no broker is needed.
"""

from __future__ import annotations

import json
import typing as t
import urllib.request

from tests.integration.membership.support import assert_member_count, run_successfully
from tests.integration.support.cluster import NAME, Object
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.messages import Messages, Shard
from tests.real.support.broker import forward_port
from tests.real.support.members import RealCluster

from .conftest import RecordFigure

TOPICS = [f"orders{number}" for number in range(5)]


def call_for_each_topic(cluster: RealCluster, method: str, **fields: t.Any) -> list[Object]:
    """Call the message API of member 2 for each topic, until it succeeds. Return the answers."""
    with forward_port(cluster.namespace, f"{NAME}-2") as address:

        def call(topic: str) -> Object:
            body = json.dumps({"tenant": "default", "topic": topic, **fields}).encode()
            url = f"http://{address}/api/cluster/message/{method}"
            request = urllib.request.Request(url, body, {"Content-Type": "application/json"})
            with urllib.request.urlopen(request, timeout=60) as response:
                return t.cast(Object, json.load(response))

        return [
            wait_until(lambda x=x: call(x), lambda answer: answer["code"] == 0, 60, 1)["data"] for x in TOPICS
        ]


def count_readable(cluster: RealCluster) -> int:
    answers = call_for_each_topic(cluster, "read", offset=0)
    return sum(any(row["content"] == "kept" for row in answer["messages"]) for answer in answers)


def wait_for_replicas(cluster: RealCluster) -> list[Shard]:
    """Return the shards of the test's topics, once every shard has two in-sync replicas."""
    shards = wait_until(
        Messages(cluster).list_shards, lambda listed: all(len(s.in_sync) == 2 for s in listed), 180, 2
    )
    return [shard for shard in shards if shard.topic in TOPICS]


def test_messages_with_two_replicas_survive_scaling_in_and_the_replacement_of_their_shard_leader(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    fresh_cluster.server.skip_unless_profile("v0_4", "its members store no messages")
    fresh_cluster.play_successfully(
        "deploy", pc_replicas=5, pc_config={"runtime": {"default_topic_replica_num": 2}}
    )
    scale_in(fresh_cluster, row)
    replace_leader(fresh_cluster, row)


def scale_in(cluster: RealCluster, row: RecordFigure) -> None:
    call_for_each_topic(cluster, "send", payload="kept")
    assert any(shard.leader in (4, 5) for shard in wait_for_replicas(cluster))
    assert count_readable(cluster) == len(TOPICS)

    print(run_successfully(cluster, "scale", pc_replicas=3, pc_gather=True).output)
    assert_member_count(cluster, 3)
    assert not any({4, 5} & set(shard.replicas) for shard in wait_for_replicas(cluster))
    row("after scale", f"{(readable := count_readable(cluster))} of {len(TOPICS)} topics")
    assert readable == len(TOPICS)


def replace_leader(cluster: RealCluster, row: RecordFigure) -> None:
    leader = max(shard.leader for shard in wait_for_replicas(cluster))
    assert cluster.probe_health()["single_copy_topics"] == []
    options = {"pc_ordinal": leader, "pc_discard": f"{NAME}-{leader}", "pc_fill": "seed"}
    print(run_successfully(cluster, "replace_member", **options).output)
    wait_for_replicas(cluster)
    row("after replace_member", f"{(readable := count_readable(cluster))} of {len(TOPICS)} topics")
    assert readable == len(TOPICS)
