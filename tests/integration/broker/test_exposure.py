# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No run and no restore exposes more of the broker than the user has asked for."""

from __future__ import annotations

import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.signed_manifest import (
    sign_fields,
)

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.killed_runs import rerun_until_complete
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.mqtt import Connection

from .support import create_key_file, is_open, read_pod_uids, restore, run_status

pytestmark = pytest.mark.long
EXTERNAL, INTERNAL = "broker-external", "broker-internal"


def read_exposure(members):
    service = members.find("service", EXTERNAL) or members.get("service", "broker")
    policy = members.get("networkpolicy", "broker")
    return {
        "type": service["spec"]["type"],
        "ports": {port["name"]: port["port"] for port in service["spec"]["ports"]},
        "node_ports": [port.get("nodePort") for port in service["spec"]["ports"]],
        "annotations": service["metadata"].get("annotations"),
        "ranges": service["spec"].get("loadBalancerSourceRanges"),
        "admitted": [port["port"] for port in policy["spec"]["ingress"][0]["ports"]],
    }


def patch(members, kind, name, **fields):
    kubectl("patch", kind, name, "-n", members.namespace, "--type=merge", "-p", json.dumps(fields))


def test_broker_runs_and_restores_keep_the_service_type_and_ports_that_the_user_chose(
    members, operator, tmp_path
):
    account = {"pc_kubeconfig": operator("operator").kubeconfig}
    members.play_successfully("deploy")
    run = members.play_successfully("broker", pc_broker_service_type="NodePort", **account)
    assert "plaintext_exposed" not in run.output
    assert list_services(members) == {"broker": ("ClusterIP", 1883, 1885), EXTERNAL: ("NodePort", 1885)}
    assert_pods_log_in(members, "broker")
    pods = read_pod_uids(members)
    check_plaintext_leaves_only_while_it_is_listed(members, account)
    check_edits_and_variables(members, account)
    assert read_pod_uids(members) == pods
    check_restores(members, tmp_path)

    members.play_successfully("broker", pc_broker_service_type="NodePort", **account)
    kubectl("delete", "service", EXTERNAL, "-n", members.namespace)
    status = run_status(members)
    assert not status["healthy"] and f"Service {EXTERNAL} is missing" in status["output"]
    kubectl("delete", "service", "broker", "-n", members.namespace)
    status = run_status(members)
    assert not status["healthy"] and "no Service leads" in status["output"]
    members.play_successfully("broker", pc_broker_service_type="LoadBalancer", **account)
    members.play_successfully("broker", pc_broker_service_type="ClusterIP", **account)
    assert list_services(members) == {"broker": ("ClusterIP", 1885, 8085)}


def list_services(members):
    """Return the type and the ports of each Service for MQTT clients."""
    return {
        name: (service["spec"]["type"], *sorted(port["port"] for port in service["spec"]["ports"]))
        for name in ("broker", EXTERNAL, INTERNAL)
        if (service := members.find("service", name))
    }


def assert_pods_log_in(members, name):
    address, superuser = members.get("service", name)["spec"]["clusterIP"], ManagedBroker(members).superuser
    wait_until(lambda: is_open(address, 1883))
    Connection(address, superuser).close()


def check_plaintext_leaves_only_while_it_is_listed(members, account):
    def expose(mqtt):
        listeners = {"listeners": {"mqtt": mqtt, "mqtts": {}}}
        return members.play_successfully("broker", pc_broker_expose=listeners, **account)

    before = read_exposure(members)
    expose({})
    run = members.play_successfully("broker", **account)
    assert run.changed == 0 and "plaintext_exposed" in run.output
    assert list_services(members)[EXTERNAL] == ("NodePort", 1883, 1885)
    expose({"internal": True})
    assert read_exposure(members) == before and list_services(members)["broker"] == ("ClusterIP", 1883, 1885)


def check_edits_and_variables(members, account):
    only_tls = {"ports": [{"name": "mqtts", "port": 8883, "targetPort": 1885}]}
    patch(members, "service", EXTERNAL, spec=only_tls, metadata={"annotations": {"kept": "1", "old": "1"}})
    edited, run = read_exposure(members), members.play_successfully("broker", **account)
    assert run.changed == 0 and "plaintext_exposed" not in run.output
    assert run.last_result("pc_broker")["connection"].items() >= {"port": 1883, "tls_port": 1885}.items()

    for fields, code in [({"port": 8883}, "bad_input"), ({"node_port": 80}, "invalid_object")]:
        run = members.play("broker", pc_broker_expose={"listeners": {"mqtts": {}, "wss": fields}})
        assert run.failure()["reason"] == code
    low_port = {"listeners": {"mqtts": {"node_port": 80}}}
    assert "node port 80" in members.play_successfully("broker", "--check", pc_broker_expose=low_port).output
    expose = {
        "listeners": {"mqtts": {}, "wss": {"port": 443}},
        "annotations": {"internal": True, "old": None},
        "source_ranges": ["10.0.0.0/8"],
    }
    variables = {"pc_broker_expose": expose, "pc_broker_service_type": "LoadBalancer", **account}
    planned = members.play_successfully("broker", "--check", "--diff", **variables).last_result("pc_broker")
    assert read_exposure(members) == edited
    assert (
        members.play_successfully("broker", **variables).last_result("pc_broker")["plan"] == planned["plan"]
    )
    assert members.play_successfully("broker", **variables).changed == 0
    declared = read_exposure(members)
    assert declared.pop("node_ports")[0] == edited["node_ports"][0]
    assert declared == {
        "type": "LoadBalancer",
        "ports": {"mqtts": 8883, "wss": 443},
        "annotations": {"kept": "1", "internal": "true"},
        "ranges": ["10.0.0.0/8"],
        "admitted": [1885, 8085],
    }


def check_restores(members, folder):
    key, saved, namespace = create_key_file(folder), read_exposure(members), ("-n", members.namespace)
    backup_id, services = create_backup(members, **key)["id"], list_services(members)
    members.play_successfully("destroy", pc_confirm=NAME)
    assert not list_services(members)
    restore(members, backup_id, **key)
    assert read_exposure(members) == saved and list_services(members) == services

    # A repeated restore only recreates the broker.
    patch(members, "service", EXTERNAL, spec={"loadBalancerSourceRanges": ["10.1.0.0/16"]})
    kubectl("delete", "statefulset/broker", "--cascade=foreground", *namespace)
    restore(members, backup_id, **key)
    assert read_exposure(members) == saved | {"ranges": ["10.1.0.0/16"]}

    lost = ("delete", "statefulset/broker", f"service/{EXTERNAL}", "--cascade=foreground", *namespace)
    kubectl(*lost)
    restore(members, backup_id, **key)
    assert read_exposure(members) == saved

    kubectl(*lost, "service/broker")
    kubectl(
        "create",
        "service",
        "nodeport",
        "other",
        "--tcp=1",
        f"--node-port={saved['node_ports'][0]}",
        *namespace,
    )
    assert "service_not_restored" in restore(members, backup_id, **key).output
    assert list_services(members) == {"broker": services["broker"]}

    kubectl(
        "delete", "statefulset/broker", "service/broker", "service/other", "--cascade=foreground", *namespace
    )
    remove_service_from_manifest(members, backup_id, (folder / "key").read_bytes())
    assert "service_not_restored" in restore(members, backup_id, **key).output
    assert read_exposure(members)["type"] == "ClusterIP"


def remove_service_from_manifest(members, backup_id, key):
    """Remove the broker's Service from the backup manifest, as in a backup of release 0.3.0."""
    name = f"{NAME}-b-{backup_id}"
    manifest = json.loads(members.get("configmap", name)["data"]["manifest.json"])
    del manifest["broker_service"]
    patch(
        members,
        "configmap",
        name,
        data=sign_fields(manifest, key).files,
    )


def test_a_broker_that_release_0_6_0_exposed_loses_plaintext_and_keeps_its_address(members, tmp_path):
    members.play_successfully("deploy")
    members.play_successfully("broker")
    pods, key = read_pod_uids(members), create_key_file(tmp_path)
    check_node_ports_move_although_the_run_is_killed(members)
    members.play_successfully("broker", pc_broker_service_type="ClusterIP")

    patch(members, "service", "broker", spec={"type": "LoadBalancer"})
    before, old_backup = members.get("service", "broker"), create_backup(members, **key)["id"]
    planned, run = (members.play_successfully("broker", *flags) for flags in (["--check"], []))
    assert run.last_result("pc_broker")["plan"] == planned.last_result("pc_broker")["plan"]
    assert f"must connect to Service {INTERNAL}" in planned.output
    assert list_services(members) == {"broker": ("LoadBalancer", 1885), INTERNAL: ("ClusterIP", 1883, 1885)}
    after = members.get("service", "broker")
    assert after["metadata"]["uid"] == before["metadata"]["uid"]
    assert after["spec"]["ports"] == before["spec"]["ports"][1:]
    assert_pods_log_in(members, INTERNAL)
    assert members.play_successfully("broker").changed == 0 and read_pod_uids(members) == pods

    # A lost load balancer has no address to keep, so the pods get the broker's name back.
    separate = {"broker": ("ClusterIP", 1883, 1885), EXTERNAL: ("LoadBalancer", 1885)}
    new_backup = create_backup(members, **key)["id"]
    for backup_id, further in ((new_backup, {INTERNAL: separate["broker"]}), (old_backup, {})):
        members.play_successfully("destroy", pc_confirm=NAME)
        assert not list_services(members)
        restore(members, backup_id, **key)
        assert list_services(members) == separate | further
        assert_pods_log_in(members, "broker")


def check_node_ports_move_although_the_run_is_killed(members):
    patch(members, "service", "broker", spec={"type": "NodePort"})
    before, node = members.get("service", "broker")["spec"], members.get("pod", POD)["status"]["hostIP"]
    plaintext, tls = (port["nodePort"] for port in before["ports"])
    wait_until(lambda: is_open(node, plaintext))
    assert len(rerun_until_complete(members, "pc_broker")) >= 3
    assert list_services(members) == {"broker": ("ClusterIP", 1883, 1885), EXTERNAL: ("NodePort", 1885)}
    assert read_exposure(members).items() >= {"node_ports": [tls], "annotations": None}.items()
    assert members.get("service", "broker")["spec"]["clusterIP"] == before["clusterIP"]
    wait_until(lambda: not is_open(node, plaintext))
    assert_pods_log_in(members, "broker")
    assert members.play_successfully("broker").changed == 0
