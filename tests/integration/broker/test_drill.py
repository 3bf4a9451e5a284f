# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drill of a backup that has the broker's volume."""

from __future__ import annotations

import json

import pytest

from tests.integration.membership.support import REAL_SERVER
from tests.integration.support.access.laptop_proxy import CONTROL_PLANE_REQUESTS, laptop_proxy
from tests.integration.support.cluster import Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.messages import Messages, call_grpc
from tests.integration.support.playbooks.backup_runs import (
    PASSWORD,
    RESTIC,
    apply_restic_secret,
    change_manifest,
    create_backup,
    create_pvc,
    read_verified_manifest,
)
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.integration.support.playbooks.restore_runs import list_drill_leftovers
from tests.integration.support.services.local_path import LOCAL_PATH_CLASS
from tests.integration.trial.support import format_faulty_image_name

from .support import MQTT_SERVICE, assert_messages_kept, create_connector, deploy_with_messages


@pytest.fixture
def drill_cluster(members):
    """Yield the namespace for the test cluster."""
    cluster = Cluster(f"{members.namespace}-drill")
    kubectl("create", "namespace", cluster.namespace)
    yield cluster
    cluster.remove()


def list_connectors(cluster):
    return call_grpc(read_member_ip(cluster, 1), f"{MQTT_SERVICE}/ListConnectors").get(1, [])


@pytest.mark.long
def test_restore_test_reads_the_brokers_messages_starts_no_connector_and_tries_the_next_image(
    members, drill_cluster, operator
):
    account = operator("backup")
    account.grant_drill_role(drill_cluster.namespace)
    broker = deploy_with_messages(members)
    create_connector(members, broker)
    create_backup(members)
    variables = {"pc_drill_namespace": drill_cluster.namespace, "pc_kubeconfig": account.kubeconfig}

    drill = members.start_playbook("drill", pc_drill_next_image=members.server.next, **variables)
    drill.wait_until(lambda: len(drill_cluster.get("pod")["items"]) == 4, "the test broker", seconds=300)
    assert list_connectors(members) and not list_connectors(drill_cluster)
    assert drill.process.wait(600) == 0, drill.output
    assert "10 of 10 sampled" in drill.output and drill.output.count("upgrading test pod") == 4

    if not REAL_SERVER:
        run = members.play("drill", pc_drill_next_image=format_faulty_image_name("misreads"), **variables)
        assert run.failure()["reason"] == "drill_failed" and "were lost" in run.failure()["msg"], run.output
        kubectl("create", "quota", "members-only", "--hard=pods=3", "-n", drill_cluster.namespace)
        run = members.play_successfully("drill", **variables)
        assert "members-only" in run.output and "topics_read" not in run.last_result("pc_drill")
    wait_until(
        lambda: not list_drill_leftovers(members) and not drill_cluster.get("pod")["items"], seconds=90
    )
    assert_messages_kept(broker)


@pytest.mark.long
def test_restore_test_on_a_full_node_requests_almost_no_cpu_and_warns_if_that_is_not_allowed(
    members, drill_cluster, tmp_path
):
    def list_cpu_requests(cluster):
        pods = cluster.get("pod")["items"]
        return [pod["spec"]["containers"][0]["resources"]["requests"]["cpu"] for pod in pods]

    with laptop_proxy(members.namespace, tmp_path) as laptop:
        deploy_with_messages(members, pc_kubeconfig=laptop.kubeconfig)
        used = [CONTROL_PLANE_REQUESTS["cpu"], *list_cpu_requests(members)]
        create_pvc(members, "repository", "1Gi", storageClassName=LOCAL_PATH_CLASS)
        apply_restic_secret(members, RESTIC_PASSWORD=PASSWORD)
        create_backup(members, **RESTIC)
        variables = {"pc_drill_namespace": drill_cluster.namespace, "pc_kubeconfig": laptop.kubeconfig}
        assert "almost no CPU" not in members.play_successfully("drill", "--check", **variables).output

        laptop.allocatable["cpu"] = f"{sum(int(each.removesuffix('m')) for each in used) + 10}m"
        drill = members.start_playbook("drill", **variables)
        drill.wait_until(lambda: len(list_cpu_requests(drill_cluster)) == 4, "the test broker", seconds=300)
        assert list_cpu_requests(drill_cluster) == ["1m"] * 4
        assert drill.process.wait(600) == 0 and "node_too_small" not in drill.output, drill.output

        limits = {"limits": [{"type": "Container", "min": {"cpu": "20m"}}]}
        limit_range = {"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "min"}, "spec": limits}
        kubectl("create", "-n", drill_cluster.namespace, "-f", "-", text=json.dumps(limit_range))
        planned = members.play_successfully("drill", "--check", **variables)
        assert "node_too_small" in planned.output and "almost no CPU" not in planned.output


@pytest.mark.long
def test_restore_test_fails_if_a_topic_of_the_copy_ends_before_its_offset_from_before_the_backup(members):
    deploy_with_messages(members)
    backup_id = create_backup(members)["id"]
    (shard,) = [each.name for each in Messages(members).list_shards() if each.topic == "saved/3"]
    offsets = read_verified_manifest(members, backup_id)["broker_offsets"]
    change_manifest(members, backup_id, broker_offsets=offsets | {shard: offsets[shard] + 1})
    failure = members.play("drill").failure()
    assert failure["reason"] == "drill_failed" and "missing in saved/3." in failure["msg"]
