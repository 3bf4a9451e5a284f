# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An enforced NetworkPolicy, while the API server's traffic is translated or its address changes."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Iterator

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import Permission

from testbed.settings import PAUSE_IMAGE
from testbed.switches import api_server
from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster, read_pod_uid

from .support import can_connect, run_successfully

PORT_FORWARD = Permission("get", "pods/portforward")
NETWORK_CODES = {"proxy_blocked", "policy_stale"}


@pytest.fixture(autouse=True)
def original_address(nodes: None) -> Iterator[None]:
    with api_server.reset_afterwards():
        yield


def read_network_codes(cluster: Cluster, **options: t.Any) -> tuple[set[str], set[str]]:
    """Return the codes about the NetworkPolicy in a health check's problems and in its warnings."""
    health = probe_health(cluster.namespace, min_free_percent=0, **options)
    problems, warnings = ({entry["code"] for entry in health[key]} for key in ("reasons", "concerns"))
    return problems & NETWORK_CODES, warnings & NETWORK_CODES


def test_network_policy_admits_the_api_server_and_no_other_pod_on_an_overlay_network(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    kubeconfig = operator("operator", without=PORT_FORWARD).kubeconfig
    api_server.translate(is_announced=False)
    deploy_cluster(cluster)
    assert read_network_codes(cluster, kubeconfig=kubeconfig)[0] == {"proxy_blocked"}
    api_server.translate()
    deploy_cluster(cluster)
    assert read_network_codes(cluster, kubeconfig=kubeconfig) == (set(), set())
    assert create_backup(cluster, pc_kubeconfig=kubeconfig)["level"] == 2, (
        "the policy of the copy blocks the API server"
    )

    kubectl("run", "stranger", f"--image={PAUSE_IMAGE}", "-n", cluster.namespace)
    kubectl("wait", "pod", "stranger", "--for=condition=Ready", "--timeout=90s", "-n", cluster.namespace)
    assert not can_connect(cluster, "stranger", cluster.get("pod", f"{NAME}-0")["status"]["podIP"], 1228)


def test_port_forwards_work_and_deploy_renews_the_policy_after_the_api_server_address_changes(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    kubeconfig = operator("operator", without=PORT_FORWARD).kubeconfig
    deploy_cluster(cluster)
    api_server.move()
    wait_until(lambda: read_network_codes(cluster, kubeconfig=kubeconfig), ({"policy_stale"}, set()).__eq__)

    assert read_network_codes(cluster) == (set(), {"policy_stale"})
    first_uid = read_pod_uid(cluster, 1)
    run_successfully(cluster, "restart", pc_ordinal=1)
    uids = [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals]
    assert first_uid not in uids

    deploy_cluster(cluster)
    assert read_network_codes(cluster, kubeconfig=kubeconfig) == (set(), set())
    assert [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals] == uids
