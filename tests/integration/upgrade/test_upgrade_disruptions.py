# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Disruptions during an upgrade. The upgrade waits where it must, and then finishes."""

from __future__ import annotations

import json
import pathlib
import time

import pytest

from testbed import node, paths, processes, topology
from tests.integration.support.access.api_proxy import faulty_api_proxy
from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.faults import kill_member, try_to_evict
from tests.integration.support.playbooks.upgrade_runs import (
    deploy_cluster,
    is_ready_on_version,
    read_member_versions,
    read_pod_uid,
    start_upgrade,
    wait_for_leader_among,
    wait_for_restart,
)


def evict_or_delete_pod(cluster: Cluster, ordinal: int) -> None:
    """Evict a member's pod, or delete the pod if the PodDisruptionBudget refuses the eviction.

    The PodDisruptionBudget refuses shortly after another member has stopped.
    """
    if refusal := try_to_evict(cluster, f"{NAME}-{ordinal}"):
        assert "disruption budget" in refusal, refusal
        kubectl("delete", "pod", f"{NAME}-{ordinal}", "-n", cluster.namespace, "--wait=false")


def test_member_evicted_during_an_upgrade_returns_on_the_version_that_it_ran_before_the_eviction(
    cluster: Cluster,
) -> None:
    """The leader is killed. An upgraded member and a member that is not upgraded yet are evicted."""
    deploy_cluster(cluster)
    wait_healthy(cluster)
    with Writer(cluster) as writer:
        run = start_upgrade(cluster, "0.4.0")
        wait_for_restart(cluster, run, 2)
        kill_member(cluster, wait_for_leader_among(cluster, 0, 1))
        wait_for_restart(cluster, run, 1)
        upgraded_pod_uid = read_pod_uid(cluster, 2)
        evict_or_delete_pod(cluster, 2)
        first_new_uid = wait_until(
            lambda: read_pod_uid(cluster, 2), lambda uid: uid not in ("", upgraded_pod_uid), seconds=120
        )
        assert run.wait_for_exit() == 0 and read_member_versions(cluster) == ["0.4.0"] * 3, run.output
        assert read_pod_uid(cluster, 2) == first_new_uid, "the member must not need a second upgrade"
        run = start_upgrade(cluster, "0.4.1")
        wait_for_restart(cluster, run, 2)
        waiting_pod_uid = read_pod_uid(cluster, 0)
        evict_or_delete_pod(cluster, 0)
        run.wait_until(
            lambda: (
                read_pod_uid(cluster, 0) not in ("", waiting_pod_uid)
                and is_ready_on_version(cluster, 0, "0.4.0")
            ),
            "member 0 is Ready on its previous revision",
        )
        assert run.wait_for_exit() == 0 and read_member_versions(cluster) == ["0.4.1"] * 3, run.output
        wait_healthy(cluster)
    assert writer.find_lost_writes() == []


def restart_kubelet(seconds: float) -> None:
    """Kill the node's kubelet, and start it again as the testbed does."""
    daemon = node.configure_kubelet(topology.HOST_NODE, (paths.BIN_DIR / "kube").resolve())
    assert processes.find_running_pid(daemon), "the node has a kubelet"
    processes.kill_daemon(daemon)
    try:
        time.sleep(seconds)
    finally:
        processes.start_daemon(daemon)


@pytest.mark.long
def test_upgrade_survives_short_kubelet_and_api_outages_and_fails_with_a_receipt_in_a_long_api_outage(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    """First the playbook cannot reach the API server for longer than a Lease lasts.

    Then the kubelet stops for a moment. In a second upgrade, the API server stays unreachable.
    """
    deploy_cluster(cluster)
    wait_healthy(cluster)
    with Writer(cluster) as writer, faulty_api_proxy() as (options, proxy_faults):
        kubeconfig = tmp_path / "kubeconfig"
        kubeconfig.write_text(json.dumps(options["kubeconfig"]))
        cluster.env["K8S_AUTH_KUBECONFIG"] = str(kubeconfig)
        run = start_upgrade(cluster, "0.4.0")
        wait_for_restart(cluster, run, 2)
        proxy_faults.is_down = True
        time.sleep(20)
        assert read_member_versions(cluster)[:2] == ["0.3.0", "0.3.0"], (
            "no member may restart without the API server"
        )
        proxy_faults.is_down = False
        wait_for_restart(cluster, run, 1)
        restart_kubelet(2)
        assert run.wait_for_exit() == 0 and read_member_versions(cluster) == ["0.4.0"] * 3, run.output
        assert proxy_faults.disrupted_requests and any("unreachable" in line for line in run.lines), (
            run.output
        )
        cluster.env["XDG_STATE_HOME"] = str(tmp_path)
        run = start_upgrade(cluster, "0.4.1", pc_step_timeout=10)
        wait_for_restart(cluster, run, 2)
        proxy_faults.is_down = True
        assert run.wait_for_exit() != 0
        proxy_faults.is_down = False
        (receipt_file,) = tmp_path.rglob("receipts/*/*/*.json")
        receipt = json.loads(receipt_file.read_text())
        assert (receipt["state"], receipt["reason"], receipt["steps"][0]["ordinal"]) == (
            "failed",
            "unreachable",
            2,
        ), "the receipt must record the steps before the failure"
        del cluster.env["K8S_AUTH_KUBECONFIG"]
        wait_healthy(cluster)
    assert writer.find_lost_writes() == []
