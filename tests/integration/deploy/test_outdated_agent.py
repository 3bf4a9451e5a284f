# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""``deploy`` and ``broker`` replace the agent of an earlier release. Other playbooks leave it."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.agent import has_outdated_agent
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import duties

from tests.integration.broker.support import read_pod_uids
from tests.integration.support.cluster import NAME
from tests.integration.support.members.duties import list_duties
from tests.integration.support.playbooks import backup_runs, releases, restore_runs, upgrade_runs
from tests.scripts.stored_data import V0_4_DEPLOY, V0_4_UPGRADE

pytestmark = pytest.mark.long
BROKER, WARNING = "broker-101", "agent_outdated"


def use_earlier_release(cluster, tmp_path, ordinals=(1, 2, 3)):
    cluster.profile, cluster.ordinals = "v0_4", ordinals
    cluster.env |= releases.install_release(releases.EIGHTH, tmp_path)
    return [f"{NAME}-{ordinal}" for ordinal in ordinals]


def list_named_pods(cluster):
    """Return the pods that ``status`` names for their outdated agent. The cluster must be healthy."""
    concerns = cluster.play_successfully("status").last_result("pc_health")["concerns"]
    words = " ".join(each["message"] for each in concerns if each["code"] == WARNING).replace(",", "").split()
    return [word for word in words if word.startswith((NAME, BROKER))]


def check_members_have_the_new_agent(cluster, members, variables):
    for pod in (cluster.get("pod", name) for name in members):
        assert not has_outdated_agent(pod["spec"]) and set(list_duties(pod)) == set(duties.MEMBER_DUTIES)
    before = cluster.get("statefulset", NAME)["metadata"]["resourceVersion"]
    for flags in (["--check"], []):
        assert cluster.play_successfully("deploy", *flags, **variables).changed == 0
    assert cluster.get("statefulset", NAME)["metadata"]["resourceVersion"] == before


def check_other_runs_restart_nothing(cluster, variables):
    pods = read_pod_uids(cluster)
    assert cluster.play_successfully("upgrade", **variables).changed == 0
    backup_runs.create_backup(cluster)
    cluster.play_successfully("pause")
    assert WARNING in cluster.play_successfully("deploy", **variables).output
    cluster.play_successfully("pause", pc_paused=False)
    plan = cluster.play_successfully("deploy", "--check", **variables)
    assert plan.changed and "this release's agent" in plan.last_result("pc_apply")["summary"]
    plan = cluster.play_successfully("broker", "--check")
    assert plan.changed and "outdated agent" in plan.output
    assert pods.items() >= {name: uid for name, uid in read_pod_uids(cluster).items() if name in pods}.items()


def test_deploy_and_broker_replace_the_agent_once_also_after_a_kill_and_a_rollback_returns_it(
    cluster, tmp_path
):
    members, variables = use_earlier_release(cluster, tmp_path), {**V0_4_DEPLOY, "pc_probes": "raft"}
    cluster.play_successfully("deploy", **variables)
    cluster.play_successfully("broker")
    earlier_release = cluster.env.pop("ANSIBLE_COLLECTIONS_PATH")
    assert list_named_pods(cluster) == [*members, BROKER]
    check_other_runs_restart_nothing(cluster, variables)

    pods = read_pod_uids(cluster)
    run = upgrade_runs.start_upgrade(cluster, playbook="deploy", **variables)
    try:
        run.wait_until(
            lambda: any(read_pod_uids(cluster).get(each) != pods[each] for each in members), "a restart"
        )
    finally:
        run.kill()
    assert any(
        has_outdated_agent(pod["spec"])
        for pod in cluster.get("pod")["items"]
        if pod["metadata"]["name"] in members
    )
    assert cluster.play_successfully("deploy", "--check", **variables).changed
    cluster.play_successfully("deploy", **variables)
    check_members_have_the_new_agent(cluster, members, variables)
    assert read_pod_uids(cluster)[BROKER] == pods[BROKER] and list_named_pods(cluster) == [BROKER]

    cluster.play_successfully("broker")
    assert list_duties(cluster.get("pod", BROKER)) == list(duties.BROKER_DUTIES)
    assert cluster.play_successfully("broker").changed == 0 and not list_named_pods(cluster)

    # Scheduled Jobs run the earlier release until ``schedule`` is repeated.
    cluster.env["ANSIBLE_COLLECTIONS_PATH"] = earlier_release
    cluster.play_successfully("status")
    backup_runs.create_backup(cluster)
    del cluster.env["ANSIBLE_COLLECTIONS_PATH"]

    cluster.play_successfully("rollback")
    assert list_named_pods(cluster) == members


def test_waiting_canary_stays_and_an_image_that_needed_a_trial_gets_all_duties(cluster, tmp_path):
    members, variables = use_earlier_release(cluster, tmp_path), {**V0_4_DEPLOY, "pc_probes": "raft"}
    cluster.play_successfully("deploy", **variables)
    variables |= V0_4_UPGRADE
    cluster.play_successfully("upgrade", **variables, pc_canary=True)
    del cluster.env["ANSIBLE_COLLECTIONS_PATH"]

    pods = read_pod_uids(cluster)
    assert WARNING in cluster.play_successfully("deploy", **variables).output
    assert pods == read_pod_uids(cluster)
    cluster.play_successfully("upgrade", **variables)
    assert list_named_pods(cluster) == members
    cluster.play_successfully("deploy", **variables)
    check_members_have_the_new_agent(cluster, members, variables)


def test_single_member_restored_with_the_earlier_agent_gets_the_new_agent(cluster, tmp_path):
    members = use_earlier_release(cluster, tmp_path, ordinals=(1,))
    variables = {**V0_4_DEPLOY, "pc_probes": "raft", "pc_replicas": 1}
    cluster.play_successfully("deploy", **variables)
    backup_id = backup_runs.create_backup(cluster)["id"]
    del cluster.env["ANSIBLE_COLLECTIONS_PATH"]

    cluster.play_successfully("drill")
    cluster.play_successfully("destroy", pc_confirm=NAME)
    run = restore_runs.run_restore(cluster, backup_id)
    assert run.exit_code == 0 and list_named_pods(cluster) == members, run.output
    cluster.play_successfully("deploy", **variables)
    check_members_have_the_new_agent(cluster, members, variables)
