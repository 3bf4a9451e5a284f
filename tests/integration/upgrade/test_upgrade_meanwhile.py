# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What happens to a cluster while its members are moved: the update waits where it must, goes on, and ends
right.
"""

from __future__ import annotations

import json
import pathlib
import time

import pytest

from testbed import node, paths, processes, topology
from tests.integration.support.access.api_proxy import faulty_api_proxy
from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.faults import kill_member, try_to_evict
from tests.integration.support.playbooks.upgrade_runs import (
    deploy_cluster,
    is_ready_on_version,
    read_member_versions,
    read_pod_uid,
    start_upgrade,
    wait_for_leader_among,
    wait_for_pod_deletion,
)


def taken_away(cluster: Cluster, ordinal: int) -> None:
    """Evicted, and where the disruption budget refuses that, as it does soon after another has gone,
    deleted.
    """
    if refusal := try_to_evict(cluster, f"{NAME}-{ordinal}"):
        assert "disruption budget" in refusal, refusal
        kubectl("delete", "pod", f"{NAME}-{ordinal}", "-n", cluster.namespace, "--wait=false")


def test_members_that_others_take_meanwhile_come_back_on_the_revision_that_is_theirs(
    cluster: Cluster,
) -> None:
    """The leader is killed; a member that was not updated yet, and one that was, are taken away."""
    deploy_cluster(cluster)
    wait_healthy(cluster)
    with Writer(cluster) as writer:
        run = start_upgrade(cluster, "0.4.0")
        wait_for_pod_deletion(cluster, run, 2)
        kill_member(cluster, wait_for_leader_among(cluster, 0, 1))
        wait_for_pod_deletion(cluster, run, 1)
        updated = read_pod_uid(cluster, 2)
        taken_away(cluster, 2)
        assert run.wait_for_exit() == 0 and read_member_versions(cluster) == ["0.4.0"] * 3, run.output
        assert read_pod_uid(cluster, 2) not in ("", updated)
        run = start_upgrade(cluster, "0.4.1")
        wait_for_pod_deletion(cluster, run, 2)
        waiting = read_pod_uid(cluster, 0)
        taken_away(cluster, 0)
        run.wait_until(
            lambda: (
                read_pod_uid(cluster, 0) not in ("", waiting) and is_ready_on_version(cluster, 0, "0.4.0")
            ),
            "member 0 back on the revision that it had",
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
def test_kubelet_and_api_server_may_go_away_in_the_middle(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    """The API server for longer than a Lease lasts, as far as the one who updates can see; the kubelet for a
    moment; at last the API server for good.
    """
    deploy_cluster(cluster)
    wait_healthy(cluster)
    with Writer(cluster) as writer, faulty_api_proxy() as (options, way):
        kubeconfig = tmp_path / "kubeconfig"
        kubeconfig.write_text(json.dumps(options["kubeconfig"]))
        cluster.env["K8S_AUTH_KUBECONFIG"] = str(kubeconfig)
        run = start_upgrade(cluster, "0.4.0")
        wait_for_pod_deletion(cluster, run, 2)
        way.is_down = True
        time.sleep(20)
        assert read_member_versions(cluster)[:2] == ["0.3.0", "0.3.0"], "who sees nothing moves nobody"
        way.is_down = False
        wait_for_pod_deletion(cluster, run, 1)
        restart_kubelet(2)
        assert run.wait_for_exit() == 0 and read_member_versions(cluster) == ["0.4.0"] * 3, run.output
        assert way.disrupted_requests and any("unreachable" in line for line in run.lines), run.output
        cluster.env["XDG_STATE_HOME"] = str(tmp_path)
        run = start_upgrade(cluster, "0.4.1", pc_step_timeout=10)
        wait_for_pod_deletion(cluster, run, 2)
        way.is_down = True
        assert run.wait_for_exit() != 0
        way.is_down = False
        (receipt,) = tmp_path.rglob("receipts/*/*/*.json")
        told = json.loads(receipt.read_text())
        assert (told["state"], told["reason"], told["steps"][0]["ordinal"]) == (
            "failed",
            "unreachable",
            2,
        ), "what was done is worth keeping"
        del cluster.env["K8S_AUTH_KUBECONFIG"]
        wait_healthy(cluster)
    assert writer.find_lost_writes() == []
