# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drill of a backup that has the broker's volume."""

from __future__ import annotations

import json

import pytest

from tests.integration.membership.support import REAL_SERVER
from tests.integration.support.access.api_proxy import faulty_api_proxy
from tests.integration.support.cluster import Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.messages import Messages, call_grpc
from tests.integration.support.playbooks.backup_runs import (
    change_manifest,
    create_backup,
    read_verified_manifest,
)
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.integration.support.playbooks.restore_runs import list_drill_leftovers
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
    account = operator("observe", "backup")
    account.grant_in_namespace(drill_cluster.namespace, "drill")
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
def test_restore_test_on_a_full_node_requests_almost_no_cpu_and_warns_if_that_is_not_enough(
    members, drill_cluster, tmp_path
):
    allocatable = {}

    def shrink_node(path, response):
        if response.get("kind") == "NodeList":
            for node in response["items"]:
                node["status"]["allocatable"] |= allocatable
        elif path.startswith("/api/v1/pods"):  # the pods of other tests
            response["items"] = []

    deploy_with_messages(members)
    create_backup(members)
    with faulty_api_proxy(edit=shrink_node) as (options, _faults):
        kubeconfig = tmp_path / "kubeconfig"
        kubeconfig.write_text(json.dumps(options["kubeconfig"]))
        variables = {"pc_drill_namespace": drill_cluster.namespace, "pc_kubeconfig": str(kubeconfig)}
        assert "almost no CPU" not in members.play_successfully("drill", "--check", **variables).output

        allocatable["cpu"] = "10m"
        drill = members.start_playbook("drill", **variables)
        drill.wait_until(lambda: len(drill_cluster.get("pod")["items"]) == 4, "the test broker", seconds=300)
        containers = [pod["spec"]["containers"][0] for pod in drill_cluster.get("pod")["items"]]
        assert [each["resources"]["requests"]["cpu"] for each in containers] == ["1m"] * 4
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
