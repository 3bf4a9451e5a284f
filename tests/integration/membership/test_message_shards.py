# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No operation discards a message shard without naming its topic and getting a confirmation."""

from __future__ import annotations

import typing as t

import pytest

from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.members.messages import RETAINED_TOPIC, Messages
from tests.integration.support.playbooks.killed_runs import rerun_until_complete, run_until_killed
from tests.real.support.members import STEP_TIMEOUTS, RealCluster
from tools.support.stages import NOT_APPLICABLE

from .support import (
    KILLED_RUN_OPTIONS,
    REAL_SERVER,
    assert_member_count,
    delete_member_volumes,
    deploy_generation,
    list_pod_restarts,
    read_pv_name,
    run_expecting_refusal,
    run_successfully,
    stop_all_members,
    write_past_log_retention,
)

pytestmark = pytest.mark.skipif(
    bool(REAL_SERVER), reason=f"{NOT_APPLICABLE}: these messages use the reference member's own protocol"
)


def deploy(cluster: Cluster, **variables: t.Any) -> tuple[RealCluster, Messages]:
    """Deploy members whose system topics have one copy, as in a cluster with the server's defaults."""
    config = {
        "runtime": {"default_topic_replica_num": 1, "default_topic_partition_num": 1},
        "meta_runtime": {"heartbeat_timeout_ms": 30000},
    }
    members = deploy_generation(cluster, "v0_4", pc_config=config, **variables)
    return members, Messages(members)


def list_topics_only_on(messages: Messages, *nodes: int) -> set[str]:
    """Return the topics with messages whose replicas are all on these nodes."""
    written_topics = {topic for topic, _shard in messages.acknowledged}
    return {
        shard.topic for shard in messages.list_shards() if set(shard.replicas) <= set(nodes)
    } & written_topics


def assert_refused(
    members: RealCluster, topics: set[str], playbook: str, *flags: str, **variables: t.Any
) -> None:
    before = list_pod_restarts(members), members.get("statefulset", NAME)["metadata"]["annotations"]
    failure = members.play(playbook, *flags, quick=False, **{**STEP_TIMEOUTS, **variables}).failure()
    assert (failure["reason"], failure["changed"]) == ("messages_at_risk", False), failure
    assert topics and all(topic in failure["msg"] for topic in topics), failure
    assert (list_pod_restarts(members), members.get("statefulset", NAME)["metadata"]["annotations"]) == before


@pytest.mark.core
def test_replace_member_loses_only_the_topics_that_its_plan_names(cluster: Cluster) -> None:
    members, messages = deploy(cluster)
    assert members.probe_health()["single_copy_topics"] == [], "the system shards are empty"
    messages.publish(topics=2, replicas=1)
    messages.publish(topics=4, replicas=2)
    topics_at_risk = list_topics_only_on(messages, 2)
    assert any(shard.leader == 2 and len(shard.in_sync) == 2 for shard in messages.list_shards())

    health = members.wait_until_healthy()
    at_risk = {row["member"]: set(row["topics"]) for row in health["single_copy_topics"]}
    assert (
        at_risk == {node: list_topics_only_on(messages, node) for node in (1, 2, 3)}
        and RETAINED_TOPIC in at_risk[1]
    )
    assert {each["member"] for each in health["concerns"] if each["code"] == "single_copy_topics"} == {
        1,
        2,
        3,
    }

    variables = {"pc_ordinal": 2, "pc_discard": f"{NAME}-2"}
    assert_refused(members, topics_at_risk, "replace_member", **variables, pc_discard_messages=f"{NAME}-3")
    run = run_successfully(members, "replace_member", **variables, pc_discard_messages=f"{NAME}-2")
    step = run.last_result("pc_replace_member")["plan"][0]
    assert (step["step"], set(step["topics"])) == ("discard_messages", topics_at_risk)
    assert set(messages.count_lost()) == topics_at_risk, "followers did not truncate the replicated shards"


def test_killed_replace_member_resumes_without_a_second_confirmation_to_discard_messages(
    cluster: Cluster,
) -> None:
    members, messages = deploy(cluster)
    messages.publish(topics=2, replicas=1)
    messages.publish(topics=4, replicas=2)
    topics_at_risk, pod = list_topics_only_on(messages, 2), f"{NAME}-2"
    variables = {"pc_ordinal": 2, "pc_discard": pod, "pc_fill": "seed"}
    assert_refused(members, topics_at_risk, "replace_member", "--check", **variables)
    assert (
        run_expecting_refusal(members, "replace_member", **variables, pc_discard_messages="true")
        == "not_confirmed"
    )
    dry_run = run_successfully(members, "replace_member", "--check", **variables, pc_discard_messages=pod)
    assert set(dry_run.last_result("pc_replace_member")["plan"][0]["topics"]) == topics_at_risk

    options = {"ordinal": 2, "discard": pod, "fill": "seed", **KILLED_RUN_OPTIONS}
    kill_points = [run_until_killed(members, "pc_replace_member", [], discard_messages=[pod], **options)]
    while not kill_points[-1].startswith("StopMember"):
        kill_points.append(run_until_killed(members, "pc_replace_member", kill_points, **options))
    run_successfully(members, "replace_member", **variables)
    assert set(messages.count_lost()) == topics_at_risk


def test_scale_in_moves_replicated_shards_and_names_the_topics_that_would_be_lost(cluster: Cluster) -> None:
    members, messages = deploy(cluster, pc_replicas=5)
    messages.publish(topics=4, replicas=2)
    assert list_topics_only_on(messages, 4, 5), "a shard has both copies on the members that leave"
    rerun_until_complete(members, "pc_scale", replicas=3, gather=True, **KILLED_RUN_OPTIONS)
    assert_member_count(members, 3)
    assert messages.count_lost() == {}
    assert not [shard for shard in messages.list_shards() if {4, 5} & set(shard.replicas)]
    assert messages.read_registered_hosts().keys() == {1, 2, 3}

    run_successfully(members, "scale", pc_replicas=5, pc_gather=True)
    messages.publish(topics=2, replicas=1)
    topics_at_risk, leaving_pods = list_topics_only_on(messages, 4, 5), f"{NAME}-4,{NAME}-5"
    assert_refused(members, topics_at_risk, "scale", pc_replicas=3, pc_discard_messages=f"{NAME}-5")
    plan = run_successfully(members, "scale", pc_replicas=3, pc_discard_messages=leaving_pods).last_result(
        "pc_scale"
    )["plan"]
    assert all(topic in plan[-1] for topic in topics_at_risk)
    assert set(messages.count_lost()) == topics_at_risk
    assert messages.read_registered_hosts().keys() == {1, 2, 3}, (
        "new topics would go to a member that is gone"
    )
    assert_refused(members, topics_at_risk, "scale", pc_replicas=5)


def test_member_stopped_by_fence_keeps_its_messages_unless_it_needs_a_volume_copy_to_rejoin(
    cluster: Cluster,
) -> None:
    members, messages = deploy(cluster, pc_log_hold=False)  # so that the fenced member needs a copy
    messages.publish(topics=2, replicas=1)
    topics_at_risk, confirmation = list_topics_only_on(messages, 3), {"pc_discard_messages": f"{NAME}-3"}
    assert_refused(members, topics_at_risk, "fence", pc_ordinal=3)
    run_successfully(members, "fence", pc_ordinal=3, **confirmation)
    run_successfully(members, "fence", pc_ordinal=3, pc_fence=False)
    assert messages.count_lost() == {}

    run_successfully(members, "fence", pc_ordinal=3, **confirmation)
    write_past_log_retention(members)
    assert run_expecting_refusal(members, "fence", pc_ordinal=3, pc_fence=False) == "messages_at_risk"
    run_successfully(members, "fence", pc_ordinal=3, pc_fence=False, **confirmation)
    assert set(messages.count_lost()) == topics_at_risk


def test_recover_of_a_stopped_cluster_keeps_the_message_shards_of_the_surviving_members(
    cluster: Cluster,
) -> None:
    members, messages = deploy(cluster)
    messages.publish(topics=2, replicas=1)
    messages.publish(topics=4, replicas=2)
    topics_at_risk, survivor_volumes = (
        list_topics_only_on(messages, 3),
        [read_pv_name(members, ordinal) for ordinal in (1, 2)],
    )
    stop_all_members(members)
    delete_member_volumes(members, 3)

    plan = run_successfully(members, "recover").last_result("pc_recover")["plan"]
    assert "unknown" in plan[-1] and f"{NAME}-3" in plan[-1]
    result = run_successfully(members, "recover", pc_confirm=NAME).last_result("pc_recover")
    assert topics_at_risk and all(topic in " ".join(result["concerns"]) for topic in topics_at_risk)
    assert [read_pv_name(members, ordinal) for ordinal in (1, 2)] == survivor_volumes
    assert set(messages.count_lost()) == topics_at_risk
