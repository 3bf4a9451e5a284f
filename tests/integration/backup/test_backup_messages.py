# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""On RobustMQ 0.4 every member stores messages, so a backup has every volume and a restore loses none."""

from __future__ import annotations

import json

import pytest

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.members import faults
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.messages import RETAINED_TOPIC, Messages
from tests.integration.support.playbooks import releases, restore_runs
from tests.integration.support.playbooks.backup_runs import (
    RESTIC,
    UNFROZEN_SNAPSHOTS,
    create_backup,
    create_repository,
    list_backup_leftovers,
    list_snapshot_contents,
    read_verified_manifest,
    run_backup,
)
from tests.integration.support.playbooks.restore_runs import run_restore
from tests.integration.support.playbooks.upgrade_runs import (
    deploy_cluster,
    wait_for_condition,
    wait_for_writes,
)

PROFILE, IMAGE, _GROUPS = GENERATIONS[2]
QUICK_ELECTIONS = {"REFERENCE_ELECTION_MIN_MS": "3000", "REFERENCE_ELECTION_MAX_MS": "5000"}
# The copies must be at most 800 raft entries apart, which a busy machine cannot ensure at the default rate.
WRITE_PAUSE_SECONDS = 0.05


def deploy_with_messages(cluster: Cluster, **variables) -> Messages:
    cluster.profile, cluster.ordinals = PROFILE, (1, 2, 3)
    deploy_cluster(cluster, pc_profile=PROFILE, pc_image=IMAGE, **variables)
    messages = Messages(cluster)
    messages.publish()
    assert {shard.leader for shard in messages.list_shards()} == {1, 2, 3}
    return messages


def move_leadership_to_last_member(cluster: Cluster) -> None:
    """Make member 3 the leader of the group that clients write to.

    A member keeps its election timeout for life, so the slowest one would never win a fair election.
    """

    def find_leader(ordinals):
        return next(
            (o for o in ordinals if cluster.read_raft_metrics(o)["metadata_0"]["state"] == "Leader"), None
        )

    for _attempt in range(20):
        leader = find_leader(cluster.ordinals)
        if leader == 3:
            return
        with faults.suspend_members(cluster, leader):
            follower = 1 if leader == 2 else 2
            with faults.suspend_members(cluster, follower):
                wait_for_condition(
                    lambda: cluster.read_raft_metrics(3)["metadata_0"]["state"] == "Candidate",
                    "member 3 asks for votes",
                )
            wait_for_condition(lambda follower=follower: find_leader([3, follower]), "another leader")
        wait_healthy(cluster)
    raise AssertionError("member 3 never became the leader")


def list_warning_codes(result) -> list[str]:
    return [concern["code"] for concern in result["concerns"]]


def collect_topics(rows) -> set[str]:
    return {topic for row in rows for topic in row["topics"]}


def restore_and_check(cluster: Cluster, backup_id: str, **variables):
    run = run_restore(cluster, backup_id, **variables)
    assert run.exit_code == 0, run.output
    spec = cluster.get("statefulset", NAME)["spec"]
    assert (spec["ordinals"]["start"], spec["replicas"]) == (1, 3)
    wait_healthy(cluster)
    result = run.last_result("pc_restore")
    assert "Messages" in result["summary"], "the summary must not count only raft entries as lost"
    return result


@pytest.mark.core
def test_every_message_survives_a_backup_under_writes_with_the_leader_on_the_last_member(cluster: Cluster):
    messages = deploy_with_messages(cluster, pc_env=QUICK_ELECTIONS)
    move_leadership_to_last_member(cluster)
    with Writer(cluster, WRITE_PAUSE_SECONDS) as writer:
        wait_for_writes(writer)
        before_backup = list(writer.acknowledged)
        result = create_backup(cluster)

    assert (result["members"], result["complete"], result["level"]) == ([1, 2, 3], True, 2)
    assert result["concerns"] == []
    assert collect_topics(result["shards"]["covered"]) >= {topic for topic, _shard in messages.acknowledged}
    assert read_verified_manifest(cluster, result["id"])["layout"]["start_first"] == [2, 3]
    assert len(list_snapshot_contents(cluster)) == 3 and list_backup_leftovers(cluster) == []

    plan = cluster.play("restore", quick=False, pc_backup_id=result["id"]).last_result("pc_restore")
    assert plan["state"] == "planned" and "Messages" in plan["summary"]
    restore_runs.destroy_members_and_data(cluster)
    assert list_warning_codes(restore_and_check(cluster, result["id"])) == []
    assert messages.count_lost() == {}
    writer.acknowledged = before_backup
    assert writer.find_lost_writes() == []


def test_a_drill_and_a_killed_restore_start_the_member_with_the_longest_log_first(cluster: Cluster):
    messages = deploy_with_messages(cluster, pc_env=QUICK_ELECTIONS)
    move_leadership_to_last_member(cluster)
    with Writer(cluster, WRITE_PAUSE_SECONDS) as writer:
        wait_for_writes(writer)
        result = create_backup(cluster, **UNFROZEN_SNAPSHOTS)
    assert read_verified_manifest(cluster, result["id"])["layout"]["start_first"] == [2, 3]

    drill = cluster.play("drill")
    assert drill.exit_code == 0 and drill.last_result("pc_drill")["proven"], drill.output
    assert restore_runs.list_drill_leftovers(cluster) == []

    run = restore_runs.start_restore(cluster, result["id"])
    run.wait_until(
        lambda: cluster.get("statefulset", NAME)["spec"]["ordinals"]["start"] == 2, "members 2, 3", 300
    )
    run.kill()
    restore_and_check(cluster, result["id"])
    assert messages.count_lost() == {}


@pytest.mark.parametrize("source", ["snapshot", "cold"])
def test_restic_stores_and_restores_every_volume(cluster: Cluster, source: str):
    messages = deploy_with_messages(cluster)
    create_repository(cluster)
    result = create_backup(cluster, **RESTIC, pc_backup_source=source)
    assert (result["members"], result["complete"]) == ([1, 2, 3], True), result
    assert list_backup_leftovers(cluster) == [] and list_snapshot_contents(cluster) == []

    restore_runs.destroy_members_and_data(cluster)
    restore_and_check(cluster, result["id"], **RESTIC)
    assert messages.count_lost() == {}


def test_copies_that_cannot_be_verified_are_stored_and_never_displace_a_complete_backup(cluster: Cluster):
    messages = deploy_with_messages(cluster)
    older = create_backup(cluster, pc_backup_verify=False)
    complete = create_backup(cluster, pc_keep_last=1)
    assert older["complete"] and complete["removed"] == [older["id"]]
    wait_for_condition(
        lambda: len(list_snapshot_contents(cluster)) == 3, "all snapshots of the older backup are deleted"
    )

    with faults.suspend_members(cluster, 2):
        partial = create_backup(cluster, pc_keep_last=1, pc_backup_verify=False)
    assert (partial["members"], partial["complete"], partial["removed"]) == ([1, 2, 3], False, [])
    assert list_warning_codes(partial) == ["copies_inconsistent", "messages_not_covered"]
    announced = collect_topics(partial["shards"]["not_covered"])
    assert announced == {shard.topic for shard in messages.list_shards() if shard.leader == 2}

    planned = run_restore(cluster, "latest", confirm=False)
    assert complete["id"] in planned.output
    assert list_warning_codes(restore_and_check(cluster, partial["id"])) == list_warning_codes(partial)
    assert set(messages.count_lost()) == announced


def check_quota_for_one_more_pvc_is_enough(cluster: Cluster) -> Object:
    """Return the result of the backup."""
    kubectl("create", "quota", "tight", "-n", cluster.namespace, "--hard=persistentvolumeclaims=4,pods=4")
    wait_for_condition(
        lambda: cluster.get("resourcequota", "tight").get("status", {}).get("used"), "the quota is counted"
    )
    result = create_backup(cluster)
    assert (result["complete"], result["level"]) == (True, 2) and list_backup_leftovers(cluster) == []
    kubectl("delete", "quota", "tight", "-n", cluster.namespace)
    return result


def test_backup_needs_quota_for_only_one_more_pvc_and_restore_refuses_missing_members_or_snapshots(
    cluster: Cluster,
):
    deploy_with_messages(cluster)
    planned = run_backup(cluster, "--check").last_result("pc_backup")
    assert planned["members"] == [1, 2, 3] and RETAINED_TOPIC in collect_topics(planned["shards"]["covered"])
    result = check_quota_for_one_more_pvc_is_enough(cluster)

    kubectl("scale", "statefulset", NAME, "-n", cluster.namespace, "--replicas=1")
    volumes = restore_runs.read_bound_pv_names(cluster)
    assert run_restore(cluster, result["id"]).failure()["reason"] == "replicas_differ"
    kubectl("scale", "statefulset", NAME, "-n", cluster.namespace, "--replicas=3")

    snapshot = read_verified_manifest(cluster, result["id"])["others"][0]["data"]["snapshot"]
    policy = json.dumps({"spec": {"deletionPolicy": "Delete"}})
    kubectl("patch", "volumesnapshotcontent", snapshot["content"], "--type=merge", "-p", policy)
    kubectl("delete", "volumesnapshot", snapshot["name"], "-n", cluster.namespace)
    wait_for_condition(lambda: len(list_snapshot_contents(cluster)) == 2, "the snapshot is gone")
    for run in (run_restore(cluster, result["id"]), cluster.play("drill", pc_backup_id=result["id"])):
        assert run.failure()["reason"] == "snapshot_gone" and not run.changed
    assert restore_runs.read_bound_pv_names(cluster) == volumes and restore_runs.read_journal(cluster) == {}


def test_single_volume_backup_of_an_earlier_release_restores_and_names_the_missing_topics(cluster, tmp_path):
    cluster.env = releases.install_release(releases.SINGLE_VOLUME_BACKUP_COMMIT, tmp_path)
    # That release starts a member as soon as the previous one is Ready, which must not be during its join.
    probes = {"preset": "basic", "readiness": {"initialDelaySeconds": 8, "periodSeconds": 1}}
    messages = deploy_with_messages(cluster, pc_probes=probes)
    old = create_backup(cluster)
    assert read_verified_manifest(cluster, old["id"])["schema"] == 1

    cluster.env = {}
    uncovered_topics = {shard.topic for shard in messages.list_shards() if shard.leader != old["member"]}
    result = restore_and_check(cluster, old["id"])
    assert set(list_warning_codes(result)) == {"messages_not_covered"}
    assert all(topic in "\n".join(result["plan"]) for topic in uncovered_topics)
    assert RETAINED_TOPIC in messages.count_lost() and set(messages.count_lost()) <= uncovered_topics
