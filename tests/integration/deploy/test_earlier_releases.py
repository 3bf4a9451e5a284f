# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Today's playbooks work on clusters that an earlier release has deployed."""

from __future__ import annotations

import types

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.runtime import last_working
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.managed_broker import (
    Broker,
)

from tests.integration.broker.support import can_log_in, read_pod_uids
from tests.integration.support.cluster import NAME
from tests.integration.support.members.duties import list_duties
from tests.integration.support.members.volume_guard import deploy_and_expect_new_guard
from tests.integration.support.playbooks import backup_runs, releases, restore_runs, upgrade_runs
from tests.real.support.broker import ManagedBroker
from tests.real.support.mqtt import Credentials
from tests.scripts.stored_data import BROKER_SETTINGS, V0_4_DEPLOY

pytestmark = pytest.mark.long
WITHOUT_AGENT = (releases.THIRD, releases.FOURTH, releases.FIFTH, releases.SIXTH, releases.SEVENTH)


@pytest.mark.parametrize("release", [*WITHOUT_AGENT, releases.EIGHTH, releases.NINTH])
def test_cluster_and_backup_of_an_earlier_release_allow_deploy_restore_upgrade_and_destroy(
    cluster, release, tmp_path
):
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    cluster.env |= releases.install_release(release, tmp_path)
    cluster.play_successfully("deploy", **V0_4_DEPLOY)
    backup_id = backup_runs.create_backup(cluster)["id"]
    del cluster.env["ANSIBLE_COLLECTIONS_PATH"]

    if release in WITHOUT_AGENT:
        assert "policy_untested" in cluster.play("status").output
        assert "test that NetworkPolicy" in cluster.play_successfully("deploy", "--check").output
        deploy_and_expect_new_guard(cluster)
    else:
        assert "layout_outdated" not in cluster.play_successfully("status").output
        cluster.play_successfully("deploy", **V0_4_DEPLOY)

    run = restore_runs.run_restore(cluster, backup_id)
    assert run.exit_code == 0 and restore_runs.read_journal(cluster)["ended"] == "done", run.output

    image = "ghcr.io/robustmq/robustmq:v0.4.12"
    run = upgrade_runs.run_upgrade(cluster, pc_image=image)
    assert run.exit_code == 0 and upgrade_runs.read_member_versions(cluster) == [image] * 3, run.output

    cluster.play_successfully("destroy", pc_confirm=NAME)
    assert cluster.find("statefulset", NAME) == {} and cluster.get("service")["items"] == []


def read_last_working_copy(cluster):
    """Return what today's code finds in the broker's Secret with its last working settings."""
    kube = types.SimpleNamespace(
        get=lambda kind, name, _namespace: cluster.get(kind.lower(), name),
        list_objects=lambda kind, _namespace: types.SimpleNamespace(items=cluster.get(kind.lower())["items"]),
    )
    ctx = types.SimpleNamespace(kube=kube, namespace=cluster.namespace)
    return last_working.read(ctx, Broker(cluster.get("statefulset", "broker"), None))


def check_conversion_to_the_agent(cluster, users):
    """A Python image that cannot be pulled stops no server. The scripts return with a rollback."""
    pods, variables = read_pod_uids(cluster), {**V0_4_DEPLOY, "pc_probes": "raft"}
    missing = {"pc_agent_image": "127.0.0.1:1/python:3.13"}
    assert cluster.play("deploy", **variables, **missing).failure()["reason"] == "image_unavailable"
    assert cluster.play("broker", pc_broker_users=users, **missing).failure()["reason"] == "image_unavailable"
    assert pods.items() <= read_pod_uids(cluster).items()

    deploy_and_expect_new_guard(cluster, **variables)
    assert "add the agent" in cluster.play_successfully("broker", "--check", pc_broker_users=users).output
    cluster.play_successfully("broker", pc_broker_users=users)
    assert "lost-writes" in list_duties(cluster.get("pod", "broker-101"))
    assert cluster.play_successfully("broker", pc_broker_users=users).changed == 0

    cluster.play_successfully("rollback")
    assert not list_duties(cluster.get("pod", f"{NAME}-1"))


@pytest.mark.parametrize("release", [releases.FIFTH, releases.SIXTH, releases.SEVENTH])
def test_broker_deployed_by_an_earlier_release_keeps_its_users_and_settings(cluster, release, tmp_path):
    """No recording covers this: the members store the users, and the saved settings contain a private key."""
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    cluster.env |= releases.install_release(release, tmp_path)
    cluster.play_successfully("deploy", **V0_4_DEPLOY, pc_probes="raft")
    cluster.play_successfully("broker", **BROKER_SETTINGS)
    del cluster.env["ANSIBLE_COLLECTIONS_PATH"]

    service, saved = cluster.get("service", "broker")["spec"], read_last_working_copy(cluster)
    assert (
        saved.files.certificate and saved.files.config in cluster.get("configmap", "broker")["data"].values()
    )
    (user,) = users = BROKER_SETTINGS["pc_broker_users"]
    check_conversion_to_the_agent(cluster, users)
    result = cluster.play_successfully("broker", pc_broker_users=users).last_result("pc_mqtt_users")
    assert not (result["created"] or result["updated"] or result["removed"])
    cluster.play_successfully("broker", pc_broker_action="restart")
    internal, external = (cluster.get("service", name)["spec"] for name in ("broker", "broker-external"))
    assert (internal["type"], internal["clusterIP"]) == ("ClusterIP", service["clusterIP"])
    assert external["ports"] == [port for port in service["ports"] if port["name"] != "mqtt"]
    assert can_log_in(ManagedBroker(cluster), Credentials(user["name"], user["password"]))


@pytest.mark.parametrize("release", [releases.FIRST])
def test_cluster_of_the_first_collection_release_gets_the_volume_guard_and_its_own_credentials(
    cluster, release, tmp_path
):
    v0_4 = {"pc_profile": "v0_4", "pc_image": "ghcr.io/robustmq/robustmq:v0.4.11"}
    # That release provides neither a writable log folder nor a logging configuration.
    v0_4["pc_config"] = {"log": {"log_path": "/robustmq/data/logs", "log_config": "/dev/null"}}
    cluster.env |= releases.install_release(release, tmp_path)
    cluster.play_successfully("deploy", **v0_4)

    del cluster.env["ANSIBLE_COLLECTIONS_PATH"]
    cluster.ordinals = (1, 2, 3)
    assert (
        "admin API would get generated"
        in cluster.play_successfully("deploy", "--check", **v0_4).last_result("pc_apply")["summary"]
    )
    deploy_and_expect_new_guard(cluster, **v0_4)
    assert f"{NAME}-admin-" in str(cluster.get("pod", f"{NAME}-1")["spec"]["containers"][0]["env"])
