# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""``deploy`` and ``broker`` pass only if a pod that is not a client cannot reach the servers."""

import ipaddress
import json
import time
import tomllib
from concurrent.futures import ThreadPoolExecutor

import pytest

from testbed.settings import POD_SUBNET
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks import backup_runs
from tests.integration.support.playbooks.killed_runs import run_until_killed
from tests.integration.support.quotas import limit_namespace
from tests.integration.support.services.admission import keep_deleted_network_policies, reject_pods

ADMISSION = f"{NAME}-test-ingress"  # the temporary policy that admits the test pod
ALLOW_ALL = {"podSelector": {}, "ingress": [{}]}


@pytest.fixture
def members(cluster, namespace_name):
    """Return a cluster for the default image, whose namespace is empty."""
    cluster.profile, cluster.ordinals = "v0_4", (1, 2, 3)
    return cluster


def build_policy(name, spec):
    return json.dumps(
        {
            "apiVersion": "networking.k8s.io/v1",
            "kind": "NetworkPolicy",
            "metadata": {"name": name},
            "spec": spec,
        }
    )


def apply_policy(cluster, name, spec):
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=build_policy(name, spec))


def list_names(cluster, kind):
    return sorted(each["metadata"]["name"] for each in cluster.get(kind)["items"])


def assert_first_deploy_fails(cluster, reason):
    failure = cluster.play("deploy", pc_evidence=False).failure()
    assert failure["reason"] == reason and "pc_network_policy" in failure["hint"], failure
    assert [list_names(cluster, kind) for kind in ("secret", "statefulset", "pvc", "pod")] == [[]] * 4
    return failure


@pytest.mark.core
def test_policy_that_admits_every_pod_fails_deploy_and_broker_but_no_backup_or_repair(members):
    apply_policy(members, "allow-all", ALLOW_ALL)
    assert "allow-all" in assert_first_deploy_fails(members, "policies_unenforced")["hint"]

    apply_policy(
        members, "allow-all", {"podSelector": {}, "policyTypes": ["Ingress", "Egress"]}
    )  # denies all
    members.play_successfully("deploy")
    members.play_successfully("broker")
    assert list_names(members, "networkpolicy") == ["allow-all", "broker", NAME]
    config = tomllib.loads(members.get("configmap", "broker")["data"]["server.toml"])
    assert config["kafka_runtime"]["sasl"]["enabled"] and config["nats_runtime"]["auth_required"]

    versions, events = members.read_resource_versions(), list_names(members, "events")
    assert [members.play_successfully(each).changed for each in ("deploy", "broker")] == [0, 0]
    assert members.read_resource_versions() == versions
    assert not [name for name in list_names(members, "events") if "network" in name and name not in events]
    assert "policy_untested" not in members.play("status").output

    apply_policy(members, "allow-all", {**ALLOW_ALL, "podSelector": {"matchLabels": {"component": "broker"}}})
    failure = members.play("broker").failure()
    assert failure["reason"] == "policies_unenforced" and "StatefulSet broker" in failure["msg"]

    apply_policy(members, "allow-all", ALLOW_ALL)
    assert "policy_untested" in members.play("status").output
    assert members.play("deploy").failure()["reason"] == "policies_unenforced"
    backup_runs.create_backup(members)
    kubectl("scale", "statefulset", "broker", "--replicas=0", "-n", members.namespace)
    wait_until(lambda: not members.find("pod", "broker-101"))
    assert "policies_unenforced" in members.play_successfully("broker").output

    members.play_successfully("deploy", pc_network_policy=False)
    assert members.play_successfully("broker").changed == 0


def test_rejected_test_pod_fails_the_first_deploy_and_a_killed_test_is_repeated(members):
    with reject_pods(members.namespace, "object.metadata.name.contains('network-client')"):
        probe = ("run", "network-client", "--image=none", "--dry-run=server", "-n", members.namespace)
        wait_until(lambda: not kubectl(*probe, check=False))
        assert "rejected by a test" in assert_first_deploy_fails(members, "policy_untested")["msg"]
    with limit_namespace(members, "policies", "count/networkpolicies.networking.k8s.io=1"):
        assert "exceeded quota" in assert_first_deploy_fails(members, "policy_untested")["msg"]

    members.play_successfully("deploy", pc_clients=[{"podSelector": {}}])  # the user admits the namespace
    members.play_successfully("deploy")
    kubectl(
        "annotate", "statefulset", NAME, "-n", members.namespace, "placement-center.robustmq.io/network-test-"
    )
    kill_points = [f"create NetworkPolicy {NAME}-test-egress"]
    assert ADMISSION in run_until_killed(
        members, "pc_apply", kill_points, record_claims=True, kill_kinds=["NetworkPolicy"]
    )
    assert "testing that NetworkPolicy" in members.play_successfully("deploy").output
    assert list_names(members, "networkpolicy") == [NAME]
    assert list_names(members, "pod") == [f"{NAME}-{ordinal}" for ordinal in members.ordinals]


def test_network_plugin_may_apply_a_change_ten_seconds_late_but_must_apply_it(members):
    """A finalizer keeps the deleted admission in effect, as a slow or missing network plugin would."""

    def release_admission():
        patch = '{"metadata": {"finalizers": null}}'
        kubectl("patch", "networkpolicy", ADMISSION, "-n", members.namespace, "--type=merge", "-p", patch)

    with keep_deleted_network_policies(members.namespace, "-test-ingress"), ThreadPoolExecutor() as pool:
        probe = ("create", "--dry-run=server", "-o", "yaml", "-n", members.namespace, "-f", "-")
        wait_until(lambda: "finalizers" in kubectl(*probe, text=build_policy(ADMISSION, ALLOW_ALL)))
        try:
            assert "network plugin" in assert_first_deploy_fails(members, "policies_unenforced")["hint"]
        finally:
            release_admission()

        run = pool.submit(members.play, "deploy")
        wait_until(
            lambda: "deletionTimestamp" in members.find("networkpolicy", ADMISSION).get("metadata", {}),
            seconds=120,
        )
        time.sleep(10)
        assert not members.find("statefulset", NAME)
        release_admission()
        assert run.result().exit_code == 0, run.result().output


@pytest.mark.core
def test_address_range_that_admits_pods_fails_deploy_wherever_the_test_pod_lands(members):
    failure = members.play("deploy", pc_evidence=False, pc_api_server_cidrs=[POD_SUBNET]).failure()
    assert failure["reason"] == "policies_unenforced" and POD_SUBNET in failure["msg"], failure
    assert "pc_api_server_cidrs" in failure["hint"]

    members.play_successfully("deploy")
    addresses = [pod["status"]["podIP"] for pod in members.get("pods")["items"] if pod["status"].get("podIP")]
    # New pods get higher addresses, so the test pod is outside this range.
    cidr = str(ipaddress.ip_network(f"{min(addresses, key=ipaddress.ip_address)}/31", strict=False))
    apply_policy(members, "range", {"podSelector": {}, "ingress": [{"from": [{"ipBlock": {"cidr": cidr}}]}]})
    failure = members.play("deploy", pc_evidence=False).failure()
    assert failure["reason"] == "policies_unenforced" and cidr in failure["msg"], failure
