# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Playbooks while the API server's packets to the members are blocked, with and without port-forwards.

No NetworkPolicy blocks a pod's own node, so packet filters in the members' pods stand in for the policy.
"""

from __future__ import annotations

import contextlib
import json
import pathlib
import select
import socket
import socketserver
import threading
import urllib.parse
from collections.abc import Callable, Iterator

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.api_server_peers import (
    API_SERVERS_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Permission

from tests.integration.support.access.api_proxy import faulty_api_proxy
from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.members.member_processes import read_node_ip
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.call_health import get_reason_codes_with_members, probe_health
from tests.integration.support.playbooks.health_cases import TOLERANT_PROBES, poll_until_healthy, write_key
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster, read_pod_uid

# The filters also block the kubelet's probes, which a NetworkPolicy never does.
PROBES = {"pc_probes": {**TOLERANT_PROBES, "liveness": {"failureThreshold": 600}}}


def find_warning(health: Object, code: str) -> str:
    """Return the message of the warning with this code; empty if there is none."""
    return "".join(warning["message"] for warning in health["concerns"] if warning["code"] == code)


@contextlib.contextmanager
def run_http_proxy(api_server: tuple[str, int]) -> Iterator[str]:
    """Run an HTTP proxy whose tunnels all lead to the API server, and yield its URL."""

    class Handler(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            while self.rfile.readline().strip():
                pass
            with socket.create_connection(api_server) as upstream, contextlib.suppress(OSError):
                self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
                other_end = {upstream: self.connection, self.connection: upstream}
                while data := (source := select.select(list(other_end), [], [])[0][0]).recv(1 << 16):
                    other_end[source].sendall(data)

    server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler)
    server.daemon_threads = True
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        yield f"http://127.0.0.1:{server.server_address[1]}"
    finally:
        server.shutdown()


def list_connection_options(
    account: Operator, folder: pathlib.Path, stack: contextlib.ExitStack
) -> dict[str, Object]:
    """Return module options for each way of authenticating."""
    config = json.loads(pathlib.Path(account.kubeconfig).read_text(encoding="utf-8"))
    version = "client.authentication.k8s.io/v1"
    credential = {"apiVersion": version, "kind": "ExecCredential", "status": config["users"][0]["user"]}
    (folder / "credential").write_text(json.dumps(credential))
    plugin = {
        "apiVersion": version,
        "command": "cat",
        "args": [str(folder / "credential")],
        "interactiveMode": "Never",
    }
    config["users"][0]["user"] = {"exec": plugin}
    (folder / "exec.kubeconfig").write_text(json.dumps(config))
    url = urllib.parse.urlsplit(config["clusters"][0]["cluster"]["server"])
    return {
        "client certificate": {},
        "token": {"kubeconfig": account.kubeconfig},
        "credential plugin": {"kubeconfig": str(folder / "exec.kubeconfig")},
        "impersonation": {"impersonate_user": f"system:serviceaccount:{account.cluster.namespace}:operator"},
        "HTTP proxy": {"proxy": stack.enter_context(run_http_proxy((str(url.hostname), url.port or 443)))},
    }


@pytest.mark.long
def test_playbooks_work_through_port_forwards_and_deploy_updates_api_server_ips_in_the_network_policy(
    cluster: Cluster, operator: Callable[..., Operator], tmp_path: pathlib.Path
) -> None:
    account = operator("observer")
    deploy_cluster(cluster, **PROBES)
    check_playbooks_work_through_port_forwards(cluster, account, tmp_path)
    poll_until_healthy(cluster)
    check_deploy_renews_stale_addresses_without_a_restart(cluster, account, tmp_path)


def check_playbooks_work_through_port_forwards(
    cluster: Cluster, account: Operator, tmp_path: pathlib.Path
) -> None:
    write_key(cluster, "key", "value")
    assert not find_warning(poll_until_healthy(cluster), "proxy_blocked")

    for fault, code in (
        (faults.isolate_members(cluster, 2), "no_answer"),
        (faults.reject_node_connections(cluster, 2, 1227, 1228), "port_closed"),
    ):
        with fault:  # both paths fail, so the member is at fault and the policy is not blamed
            reported = wait_until(
                lambda: get_reason_codes_with_members(probe_health(cluster.namespace)),
                lambda reported, code=code: (code, 2) in reported,
            )
        assert ("proxy_blocked", None) not in reported

    with faults.block_pod_proxy(cluster, 0, 1, 2, verdict="reject"), contextlib.ExitStack() as stack:
        for method, options in list_connection_options(account, tmp_path, stack).items():
            health = poll_until_healthy(cluster, 30, **options)
            assert f"NetworkPolicy {NAME}" in find_warning(health, "proxy_blocked"), method

    with faults.block_pod_proxy(cluster, 0, 1, 2):
        health = poll_until_healthy(cluster, content="full")
        print(f"a full health check took {health['seconds']:.1f} s: {find_warning(health, 'proxy_blocked')}")
        with faults.suspend_members(cluster, 0, 1, 2):
            hung = probe_health(cluster.namespace)
        assert get_reason_codes_with_members(hung) == {("no_answer", ordinal) for ordinal in range(3)}
        poll_until_healthy(cluster)

        assert create_backup(cluster)["level"] == 2
        run = cluster.play("restart", quick=False, pc_ordinal=2, pc_stable_seconds=1)
        assert run.exit_code == 0, run.output


@pytest.mark.long
def test_blocked_pod_proxy_without_port_forwards_makes_every_playbook_name_the_missing_permission(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    account = operator("operator", without=Permission("get", "pods/portforward"))
    deploy_cluster(cluster, **PROBES)
    uids = [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals]
    cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
    playbooks: dict[str, Object] = {
        "upgrade": {"pc_image": "robustmq/placement-center:0.4.0"},
        "restart": {},
        "backup": {},
        "expand": {"pc_storage_size": "2Gi"},
        "replace_member": {"pc_ordinal": 2},
        "scale": {"pc_replicas": 5},
        "hibernate": {"pc_confirm": NAME},
        "recover": {"pc_confirm": NAME},
        "status": {"pc_must_pass": True},
        "deploy": {"quick": True, **PROBES},
    }
    with faults.block_pod_proxy(cluster, 0, 1, 2):
        messages = {}
        for playbook, variables in playbooks.items():
            failure = cluster.play(playbook, **{"quick": False, **variables}).failure()
            print(f"{playbook}: {failure.get('reason') or failure}: {failure['msg']}", flush=True)
            messages[playbook] = failure["msg"]
        assert not [playbook for playbook, message in messages.items() if "pods/portforward" not in message]
        # Only these two can run without port-forwards, as their scheduled Jobs do.
        assert all(f"NetworkPolicy {NAME}" in messages[playbook] for playbook in ("backup", "status"))

        account.replace_roles("observer")
        wait_until(lambda: probe_health(cluster.namespace, kubeconfig=account.kubeconfig)["healthy"])
    assert [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals] == uids


def put_nodes_on_an_overlay(path: str, response: Object) -> None:
    """Edit a list of nodes, so that each has a flannel pod CIDR and a Calico tunnel address."""
    for node in response.get("items", ()) if path.startswith("/api/v1/nodes?") else ():
        node["spec"]["podCIDRs"] = ["198.51.100.0/24"]
        node["metadata"].setdefault("annotations", {}).update(
            {
                "flannel.alpha.coreos.com/backend-type": "vxlan",
                "projectcalico.org/IPv4IPIPTunnelAddr": "203.0.113.64",
            }
        )


def check_deploy_renews_stale_addresses_without_a_restart(
    cluster: Cluster, account: Operator, tmp_path: pathlib.Path
) -> None:
    uids = [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals]
    policy = cluster.get("networkpolicy", NAME)
    assert policy["metadata"]["annotations"][API_SERVERS_ANNOTATION] == f"{read_node_ip()}/32"

    # Write the policy as a deployment would have done when the API server had another address.
    metadata = {key: policy["metadata"][key] for key in ("name", "namespace", "labels", "annotations")}
    stale_policy = json.dumps({**policy, "metadata": metadata}).replace(read_node_ip(), "192.0.2.1")
    kubectl(
        "apply", "--server-side", "--field-manager=robustmq.placement_center", "-f", "-", text=stale_policy
    )
    status = cluster.play("status")
    assert status.exit_code == 0 and "policy_stale" in status.output, status.output
    observed = probe_health(cluster.namespace, kubeconfig=account.kubeconfig)
    assert read_node_ip() in find_warning(observed, "policy_stale")

    with faulty_api_proxy(edit=put_nodes_on_an_overlay) as (options, _faults):
        (tmp_path / "kubeconfig").write_text(json.dumps(options["kubeconfig"]))
        deploy_cluster(cluster, pc_kubeconfig=str(tmp_path / "kubeconfig"), **PROBES)
    for rule in cluster.get("networkpolicy", NAME)["spec"]["ingress"]:
        cidrs = {peer["ipBlock"]["cidr"] for peer in rule["from"] if "ipBlock" in peer}
        assert cidrs == {f"{read_node_ip()}/32", "198.51.100.0/32", "203.0.113.64/32"}
    assert not find_warning(probe_health(cluster.namespace), "policy_stale")

    tunnel = {"namespaceSelector": {"matchLabels": {"team": "platform"}}, "podSelector": {"matchLabels": {}}}
    deploy_cluster(cluster, pc_api_server_cidrs=["192.0.2.7", tunnel], **PROBES)
    for rule in cluster.get("networkpolicy", NAME)["spec"]["ingress"]:
        assert {"ipBlock": {"cidr": "192.0.2.7/32"}} in rule["from"] and {
            **tunnel,
            "podSelector": {},
        } in rule["from"]
    assert not find_warning(probe_health(cluster.namespace), "policy_stale")
    assert cluster.play("deploy", pc_api_server_cidrs=["192.0.2.7", tunnel], **PROBES).changed == 0
    assert cluster.play("deploy", pc_api_server_cidrs=["pods"], **PROBES).failure()["reason"] == "bad_input"
    assert [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals] == uids
