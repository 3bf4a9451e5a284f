# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""All nodes get a taint after the members have started."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster
from tests.integration.support.services.admission import build_json_patch, mutate_new_pods

from .support import expect_no_lost_writes, read_member_nodes, run_expecting_refusal, run_successfully

TOLERATION = {"key": "dedicated", "operator": "Exists", "effect": "NoSchedule"}


@pytest.fixture
def tainted_cluster(cluster: Cluster) -> Iterator[Cluster]:
    deploy_cluster(cluster)
    kubectl("taint", "nodes", "--all", "dedicated=mqtt:NoSchedule")
    yield cluster
    kubectl("taint", "nodes", "--all", "dedicated-")


def test_update_can_add_a_needed_toleration_but_cannot_remove_it(tainted_cluster: Cluster) -> None:
    cluster, nodes = tainted_cluster, read_member_nodes(tainted_cluster)
    with expect_no_lost_writes(cluster):
        assert run_expecting_refusal(cluster, "restart") == "nowhere_to_go"
        check_toleration_from_admission_counts(cluster)
        cluster.play_successfully("deploy", "--check", pc_tolerations=[TOLERATION])
        cluster.play_successfully("deploy", pc_tolerations=[TOLERATION])
        for ordinal in cluster.ordinals:
            assert TOLERATION in cluster.get("pod", f"{NAME}-{ordinal}")["spec"]["tolerations"]
        assert run_expecting_refusal(cluster, "rollback") == "nowhere_to_go"
        run_successfully(cluster, "restart", pc_ordinal=0)
    assert read_member_nodes(cluster) == nodes


def check_toleration_from_admission_counts(cluster: Cluster) -> None:
    value = "Object.spec.tolerations{key: 'dedicated', operator: 'Exists'}"
    patch = build_json_patch(f"JSONPatch{{op: 'add', path: '/spec/tolerations/-', value: {value}}}")
    dry_run = ("run", "probe", "--image=none", "--dry-run=server", "-o=json", "-n", cluster.namespace)
    with mutate_new_pods(cluster.namespace, patch):
        wait_until(lambda: "dedicated" in kubectl(*dry_run))
        run_successfully(cluster, "restart", pc_ordinal=2)
