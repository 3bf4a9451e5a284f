# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Monitoring on several nodes, where NetworkPolicies are enforced and members move between nodes."""

from __future__ import annotations

import pathlib

from testbed.settings import BRIDGE_ADDRESS, PAUSE_IMAGE
from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.monitoring_runs import schedule_every_minute, set_up_monitoring
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster

from .support import (
    MOVABLE_STORAGE,
    SPARE_NODE,
    can_connect,
    read_member_nodes,
    run_successfully,
    start_kubectl_drain,
)

SCRAPERS = [
    {"podSelector": {"matchLabels": {"run": "scraper"}}},
    {"ipBlock": {"cidr": f"{BRIDGE_ADDRESS}/32"}},  # the tests' Prometheus runs on the host
]


def assert_only_the_scraper_reaches_the_metrics(cluster: Cluster) -> None:
    expected = {"scraper": {"member metrics", "Pushgateway"}, "stranger": set()}
    for pod in expected:
        kubectl("run", pod, f"--image={PAUSE_IMAGE}", "-n", cluster.namespace)
    kubectl("wait", "pod", *expected, "--for=condition=Ready", "--timeout=90s", "-n", cluster.namespace)
    member_ip = cluster.get("pod", f"{NAME}-1")["status"]["podIP"]
    targets = {
        "member metrics": (member_ip, 58080),
        "member gRPC": (member_ip, 1228),
        "Pushgateway": (cluster.get("service", f"{NAME}-metrics")["spec"]["clusterIP"], 9091),
    }

    def list_reachable(pod: str) -> set[str]:
        return {name for name, target in targets.items() if can_connect(cluster, pod, *target)}

    wait_until(lambda: {pod: list_reachable(pod) for pod in expected}, expected.__eq__)


def test_only_the_prometheus_scraper_reaches_the_metrics_port_and_node_drains_fire_no_alert(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    deploy_cluster(cluster, pc_profile=cluster.profile, pc_image=image, **MOVABLE_STORAGE)
    kubectl("uncordon", SPARE_NODE)
    schedule_every_minute(cluster, "status", pc_http_clients=SCRAPERS)
    monitoring = set_up_monitoring(cluster, tmp_path, pc_http_clients=SCRAPERS)
    assert_only_the_scraper_reaches_the_metrics(cluster)

    before = read_member_nodes(cluster)
    with monitoring, Writer(cluster, pause=0.5):
        monitoring.wait_until_quiet()
        run_successfully(cluster, "drain", pc_node=before[1], pc_cordon=True)
        kubectl("uncordon", before[1])
        assert start_kubectl_drain(before[3]).wait() == 0
        wait_healthy(cluster)
        monitoring.wait_until_quiet()
        monitoring.wait_for_series("placement_center_healthy == 1")
        assert not monitoring.notifications
    after = read_member_nodes(cluster)
    assert after[1] != before[1] and after[3] != before[3]
