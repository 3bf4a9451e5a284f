# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members of RobustMQ 0.4 keep their address and their shards when they are down for a long time."""

from __future__ import annotations

import time

import pytest

from tests.integration.support.cluster import NAME, Cluster, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.messages import RETAINED_TOPIC, Messages

V0_4 = {"pc_image": "ghcr.io/robustmq/robustmq:v0.4.11"}
DEFAULT_TIMEOUT_SECONDS = 30


def deploy(cluster: Cluster, timeout_ms: int = 0, **runtime: int) -> Messages:
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    timeout = {"meta_runtime": {"heartbeat_timeout_ms": timeout_ms}} if timeout_ms else {}
    run = cluster.play("deploy", **V0_4, pc_config={"runtime": runtime, **timeout})
    assert run.exit_code == 0, run.output
    return Messages(cluster)


def has_restart_warning(cluster: Cluster) -> bool:
    return any(each["code"] == "restart_unsafe" for each in cluster.run_module("pc_health")["concerns"])


def build_dns_names(cluster: Cluster) -> dict[int, str]:
    suffix = f"{NAME}-headless.{cluster.namespace}.svc.cluster.local"
    return {ordinal: f"{NAME}-{ordinal}.{suffix}" for ordinal in cluster.ordinals}


@pytest.mark.core
def test_member_of_a_new_cluster_keeps_its_shards_through_a_long_downtime(cluster: Cluster) -> None:
    messages = deploy(cluster)
    messages.publish(topics=2)
    messages.publish(topics=4, replicas=2)
    assert messages.read_registered_hosts() == build_dns_names(cluster) and not has_restart_warning(cluster)

    # No replica takes over, so a replacement would also make the followers truncate their copies.
    led_topics = {shard.topic for shard in messages.list_shards() if shard.leader == 3}
    assert {topic.split("-")[1] for topic in led_topics} == {"1", "2"}
    failure = cluster.play("replace_member", "--check", pc_ordinal=3, pc_discard=f"{NAME}-3").failure()
    assert failure["reason"] == "messages_at_risk" and all(topic in failure["msg"] for topic in led_topics)

    cluster.scale(2)
    time.sleep(DEFAULT_TIMEOUT_SECONDS + 5)
    cluster.scale(3)
    wait_healthy(cluster)
    assert messages.count_lost() == {}
    assert messages.read_registered_hosts() == build_dns_names(cluster)


def test_status_warns_about_single_copy_shards_that_a_heartbeat_timeout_would_reset(cluster: Cluster) -> None:
    """The control of the test above: with a timeout, the member does lose those shards."""
    messages = deploy(cluster, timeout_ms=8000, default_topic_replica_num=2)
    wait_until(lambda: not has_restart_warning(cluster), message="empty shards have nothing to lose")
    messages.publish(topics=4, replicas=2)
    wait_until(  # a replica does not protect retained messages
        lambda: [row["topics"] for row in cluster.run_module("pc_health")["single_copy_topics"]],
        lambda topics: topics == [[RETAINED_TOPIC]],
    )
    messages.publish(topics=6)
    assert messages.read_registered_hosts() == build_dns_names(cluster) and has_restart_warning(cluster)
    only_copies = {shard.topic for shard in messages.list_shards() if shard.replicas == [3]}
    reported = {row["member"]: row["topics"] for row in cluster.run_module("pc_health")["single_copy_topics"]}
    assert only_copies <= set(reported[3])

    cluster.scale(2)
    wait_until(lambda: 3 not in messages.read_registered_hosts(), message="member 3 does not time out")
    cluster.scale(3)
    wait_healthy(cluster)
    assert only_copies and set(messages.count_lost()) == only_copies


def test_raising_the_heartbeat_timeout_makes_members_register_dns_names_instead_of_ip_addresses(
    cluster: Cluster,
) -> None:
    messages = deploy(cluster, timeout_ms=DEFAULT_TIMEOUT_SECONDS * 1000)
    messages.publish(topics=2)
    addresses = {pod["status"]["podIP"] for pod in cluster.get("pods")["items"]}
    assert set(messages.read_registered_hosts().values()) == addresses and has_restart_warning(cluster)
    assert cluster.play("deploy", **V0_4).changed == 0, "the cluster keeps its timeout"

    deploy(cluster, timeout_ms=1000000000000)
    assert messages.read_registered_hosts() == build_dns_names(cluster) and not has_restart_warning(cluster)
    assert messages.count_lost() == {}

    shorter = {"meta_runtime": {"heartbeat_timeout_ms": 30000}}
    failure = cluster.play("upgrade", pc_config=shorter).failure()
    assert (failure["reason"], failure["changed"]) == ("config_invalid", False)
