# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members of RobustMQ 0.4 keep one address, the ClusterIP of their own Service, through every operation."""

from __future__ import annotations

import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Permission
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.settings import (
    STATEFULSET_SPEC,
)

from testbed import dns
from tests.integration.support.cluster import NAME, kubectl, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.messages import Messages
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.killed_runs import rerun_until_complete
from tests.integration.support.playbooks.restore_runs import run_restore

V0_4 = {"pc_image": "ghcr.io/robustmq/robustmq:v0.4.11"}
STALL = "restart_stalls_clients"


def deploy(cluster, **variables):
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    return cluster.play_successfully("deploy", **V0_4, **variables)


def read_pod_uids(cluster):
    return {cluster.get("pod", f"{NAME}-{ordinal}")["metadata"]["uid"] for ordinal in cluster.ordinals}


def list_member_services(cluster):
    names = [service["metadata"]["name"] for service in cluster.get("services")["items"]]
    return [name for name in names if "-member-" in name]


def read_service_addresses(cluster):
    return [cluster.get("service", f"{NAME}-member-{each}")["spec"]["clusterIP"] for each in cluster.ordinals]


def assert_names_resolve_to(cluster, kind):
    """Assert that each member's DNS name has the address of its "service" or of its "pod"."""
    for ordinal in cluster.ordinals:
        if kind == "service":
            address = cluster.get("service", f"{NAME}-member-{ordinal}")["spec"]["clusterIP"]
        else:
            address = cluster.get("pod", f"{NAME}-{ordinal}")["status"]["podIP"]
        name = f"{NAME}-{ordinal}.{NAME}-headless.{cluster.namespace}.svc.cluster.local"
        wait_until(lambda name=name, address=address: dns.resolve(name) == address, message=name)
    concerns = {concern["code"] for concern in cluster.run_module("pc_health")["concerns"]}
    assert kind == "service" or STALL in concerns
    return concerns


def test_members_keep_their_addresses_through_killed_restarts_and_the_repair_of_another_members_service(
    cluster,
):
    deploy(cluster)
    assert STALL not in assert_names_resolve_to(cluster, "service")
    assert deploy(cluster).changed == 0
    addresses = read_service_addresses(cluster)
    messages = Messages(cluster)
    messages.publish(topics=3)

    old_pods = read_pod_uids(cluster)
    kills = rerun_until_complete(cluster, "pc_restart", stable_seconds=1)
    assert {f"delete Pod {NAME}-{ordinal}" for ordinal in cluster.ordinals} <= set(kills)
    assert not old_pods & read_pod_uids(cluster)

    old_pods = read_pod_uids(cluster)
    assert cluster.run_module("pc_stage", env={"CHANGED": "1"})["changed"]
    kills = rerun_until_complete(cluster, "pc_partition_step", stable_seconds=1, to="all")
    assert {f"patch Pod {NAME}-{ordinal}" for ordinal in cluster.ordinals} <= set(kills)
    assert not old_pods & read_pod_uids(cluster)
    assert_names_resolve_to(cluster, "service")
    assert read_service_addresses(cluster) == addresses

    kubectl("delete", "service", f"{NAME}-member-2", "-n", cluster.namespace)
    wait_until(lambda: not cluster.run_module("pc_health")["healthy"], message="the deletion is not reported")
    assert cluster.run_module("pc_health")["reasons"][0]["code"] == "service_missing"
    old_pods = read_pod_uids(cluster)
    deploy(cluster, pc_env={"CHANGED": "1"})
    assert_names_resolve_to(cluster, "service")
    assert read_service_addresses(cluster)[::2] == addresses[::2]  # a recreated Service has a new address
    assert read_pod_uids(cluster) == old_pods and messages.count_lost() == {}

    cluster.play_successfully("destroy", pc_confirm=NAME)
    assert cluster.get("services")["items"] == []


@pytest.mark.long
@pytest.mark.usefixtures("long_dns_cache")
def test_existing_cluster_switches_to_member_services_despite_killed_runs_and_switches_back(cluster):
    deploy(cluster, pc_member_services=False)
    assert deploy(cluster).changed == 0
    assert_names_resolve_to(cluster, "pod")
    plan = cluster.play_successfully("deploy", "--check", **V0_4, pc_member_services=True)
    assert "Endpoints" in {action["kind"] for action in plan.last_result("pc_apply")["actions"]}
    assert list_member_services(cluster) == []

    old_pods = read_pod_uids(cluster)
    options = {key: spec.get("default") for key, spec in STATEFULSET_SPEC.items()} | {"member_services": True}
    kills = rerun_until_complete(cluster, "pc_apply", statefulset=options, stage=True)
    assert {kill.split()[1] for kill in kills} == {"Service", "Endpoints", "EndpointSlice"}
    assert STALL in assert_names_resolve_to(cluster, "service"), "the pods have no preStop handler yet"
    assert read_pod_uids(cluster) == old_pods

    deploy(cluster, pc_member_services=True)
    assert STALL not in assert_names_resolve_to(cluster, "service")
    assert deploy(cluster).changed == 0

    deploy(cluster, pc_member_services=False)
    assert_names_resolve_to(cluster, "pod")
    assert list_member_services(cluster) == []


def test_taken_service_name_warns_on_a_new_cluster_and_blocks_a_switch_to_member_services(
    cluster, namespace_name
):
    kubectl("create", "service", "clusterip", f"{NAME}-member-2", "--tcp=80", "-n", namespace_name)
    output = deploy(cluster).output
    assert STALL in output and f"{NAME}-member-2" in output
    assert_names_resolve_to(cluster, "pod")
    old_pods = read_pod_uids(cluster)

    failure = cluster.play("deploy", **V0_4, pc_member_services=True).failure()
    assert (failure["reason"], failure["changed"]) == ("service_name_taken", False)

    kubectl("delete", "service", f"{NAME}-member-2", "-n", namespace_name)
    kubectl("create", "quota", "few", "--hard=services=4", "-n", namespace_name)
    wait_until(lambda: cluster.get("resourcequota", "few")["status"].get("used"))
    failure = cluster.play("deploy", **V0_4, pc_member_services=True).failure()
    assert (failure["reason"], failure["changed"]) == ("quota_exceeded", False)
    assert read_pod_uids(cluster) == old_pods and list_member_services(cluster) == []


@pytest.mark.long
def test_account_that_may_not_write_endpoints_gets_an_error_whose_advice_works(cluster, operator):
    account = operator("operator", without=Permission("patch", "endpoints"))
    limited = {"pc_kubeconfig": account.kubeconfig}
    failure = cluster.play("deploy", **V0_4, **limited).failure()
    assert failure["reason"] == "forbidden" and "pc_member_services=false" in failure["hint"], failure
    deploy(cluster, **limited, pc_member_services=False)
    plan = json.dumps(cluster.play_successfully("restart", **limited).last_result("pc_restart")["plan"])
    assert "DNS caches" in plan and "stall MQTT clients" in plan
    failure = cluster.play("deploy", **V0_4, **limited, pc_member_services=True).failure()
    assert (failure["reason"], failure["changed"]) == ("forbidden", False)

    account.replace_roles("operator")
    deploy(cluster, **limited, pc_member_services=True)
    assert STALL not in assert_names_resolve_to(cluster, "service")

    account.replace_roles("operator", without=Permission("patch", "endpoints"))
    assert deploy(cluster, **limited).changed == 0
    assert STALL not in cluster.play_successfully("restart", **limited, pc_ordinal=3).output


@pytest.mark.long
def test_restore_creates_member_services_or_uses_pod_addresses_if_a_quota_prevents_them(cluster):
    deploy(cluster)
    messages = Messages(cluster)
    messages.publish(topics=3)
    backup = create_backup(cluster)["id"]
    cluster.play_successfully("drill")

    for kind in ("service", "pod"):
        cluster.play_successfully("destroy", pc_confirm=NAME, pc_destroy_claims=True)
        if kind == "pod":
            kubectl("create", "quota", "few", "--hard=services=2", "-n", cluster.namespace)
        run = run_restore(cluster, backup)
        assert run.exit_code == 0, run.output
        wait_healthy(cluster)
        assert_names_resolve_to(cluster, kind)
        old_pods = read_pod_uids(cluster)
        deploy(cluster)
        assert messages.count_lost() == {} and read_pod_uids(cluster) == old_pods


def test_wake_recreates_member_dns_records_and_upgrade_adds_a_new_storage_port_to_member_services(cluster):
    deploy(cluster)
    cluster.play_successfully("hibernate", pc_confirm=NAME)
    kubectl("delete", "endpoints", f"{NAME}-headless", "-n", cluster.namespace)
    cluster.play_successfully("wake")
    assert_names_resolve_to(cluster, "service")

    config = {"storage_runtime": {"tcp_port": 1700}}
    cluster.play_successfully("upgrade", pc_config=config)
    assert 1700 in [port["port"] for port in cluster.get("service", f"{NAME}-member-1")["spec"]["ports"]]
    actions = deploy(cluster, pc_config=config).last_result("pc_apply")["actions"]
    assert {action["action"] for action in actions if action["kind"] == "Service"} == {"unchanged"}
