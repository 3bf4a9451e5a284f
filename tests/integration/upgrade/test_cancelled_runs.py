# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A module that outlives its ansible-playbook starts nothing more, and cleans up."""

from __future__ import annotations

import json

import pytest

from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.playbooks.backup_runs import RESTIC, create_repository, list_backup_leftovers
from tests.integration.support.playbooks.upgrade_runs import (
    PlaybookProcess,
    deploy_cluster,
    read_annotation,
    start_upgrade,
    wait_for_condition,
)
from tests.support.phrases import Phrase

LEASE = f"{NAME}-operation"


def patch_lease(cluster: Cluster, **spec: object) -> None:
    kubectl(
        "patch", "lease", LEASE, "-n", cluster.namespace, "--type=merge", "-p", json.dumps({"spec": spec})
    )


def assert_module_cleans_up(cluster: Cluster, run: PlaybookProcess) -> None:
    wait_for_condition(lambda: not run.has_live_processes, "the orphaned processes exit", 60)
    assert not cluster.get("lease", LEASE)["spec"].get("holderIdentity")
    assert cluster.get("poddisruptionbudget", NAME)["spec"]["maxUnavailable"] == 1


@pytest.mark.long
def test_cancelled_upgrade_stages_nothing_and_cancelled_cold_backup_starts_its_member(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster)
    spec = cluster.get("statefulset", NAME)["spec"]

    # The wait for the Lease makes sure that the kill comes before the write of the template.
    patch_lease(cluster, holderIdentity="host:1:0 stage", leaseDurationSeconds=60, renewTime=None)
    upgrade = start_upgrade(cluster, "0.4.0", pc_order="leader_last")
    upgrade.wait_for_output(Phrase.WAITING_FOR_LEASE)
    upgrade.kill_group()
    patch_lease(cluster, holderIdentity=None)
    assert_module_cleans_up(cluster, upgrade)
    assert cluster.get("statefulset", NAME)["spec"] == spec and not read_annotation(cluster, "staged")

    create_repository(cluster)
    backup = PlaybookProcess(cluster, "backup", {**RESTIC, "pc_backup_source": "cold"})
    backup.wait_until(lambda: read_annotation(cluster, "cold-replicas"), "a member is stopped")
    backup.kill_group()
    assert_module_cleans_up(cluster, backup)
    assert cluster.get("statefulset", NAME)["spec"] == spec and not read_annotation(cluster, "cold-replicas")
    assert list_backup_leftovers(cluster) == []
    wait_healthy(cluster)
