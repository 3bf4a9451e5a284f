# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No run and no restore exposes more of the broker than the user has asked for."""

from __future__ import annotations

import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import manifests

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.playbooks.backup_runs import create_backup

from .support import create_key_file, read_pod_uids, restore, run_status

pytestmark = pytest.mark.long


def read_exposure(members):
    service, policy = (members.get(kind, "broker") for kind in ("service", "networkpolicy"))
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
    account = {"pc_kubeconfig": operator("observe", "broker").kubeconfig}
    members.play_successfully("deploy")
    run = members.play_successfully("broker", pc_broker_service_type="NodePort", **account)
    assert "plaintext_exposed" in run.output
    pods = read_pod_uids(members)
    check_edits_and_variables(members, account)
    assert read_pod_uids(members) == pods
    check_restores(members, tmp_path)

    kubectl("delete", "service", "broker", "-n", members.namespace)
    status = run_status(members)
    assert not status["healthy"] and "no Service leads" in status["output"]
    members.play_successfully("broker", pc_broker_service_type="LoadBalancer", **account)
    members.play_successfully("broker", pc_broker_service_type="ClusterIP", **account)
    assert read_exposure(members)["ports"] == {"mqtts": 1885, "wss": 8085}


def check_edits_and_variables(members, account):
    only_tls = {"ports": [{"name": "mqtts", "port": 8883, "targetPort": 1885}]}
    patch(members, "service", "broker", spec=only_tls, metadata={"annotations": {"kept": "1", "old": "1"}})
    edited, run = read_exposure(members), members.play_successfully("broker", **account)
    assert run.changed == 0 and "plaintext_exposed" not in run.output
    assert run.last_result("pc_broker")["connection"].items() >= {"port": None, "tls_port": 8883}.items()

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
    backup_id = create_backup(members, **key)["id"]
    members.play_successfully("destroy", pc_confirm=NAME)
    restore(members, backup_id, **key)
    assert read_exposure(members) == saved

    # A repeated restore only recreates the broker.
    patch(members, "service", "broker", spec={"loadBalancerSourceRanges": ["10.1.0.0/16"]})
    kubectl("delete", "statefulset/broker", "--cascade=foreground", *namespace)
    restore(members, backup_id, **key)
    assert read_exposure(members) == saved | {"ranges": ["10.1.0.0/16"]}

    kubectl("delete", "statefulset,service", "broker", "--cascade=foreground", *namespace)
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
    assert read_exposure(members).items() >= {"type": "ClusterIP", "ports": saved["ports"]}.items()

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
        data=manifests.serialize_manifest(manifest, manifests.sign_manifest(manifest, key)),
    )
