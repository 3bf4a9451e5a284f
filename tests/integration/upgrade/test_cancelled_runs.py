# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A module that outlives its ansible-playbook starts nothing more, and cleans up."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import NAME, Cluster, wait_healthy
from tests.integration.support.playbooks.backup_runs import RESTIC, create_repository, list_backup_leftovers
from tests.integration.support.playbooks.upgrade_runs import (
    PlaybookProcess,
    deploy_cluster,
    read_annotation,
    start_upgrade,
    wait_for_condition,
)


def read_lease_holder(cluster: Cluster) -> str:
    return str(cluster.get("lease", f"{NAME}-operation")["spec"].get("holderIdentity") or "")


def cancel(cluster: Cluster, run: PlaybookProcess) -> None:
    """Kill only ansible-playbook, and assert that the module releases the Lease and allows evictions."""
    run.kill_group()
    wait_for_condition(lambda: not run.has_live_processes, "the orphaned processes exit", 60)
    assert not read_lease_holder(cluster)
    assert cluster.get("poddisruptionbudget", NAME)["spec"]["maxUnavailable"] == 1


@pytest.mark.long
def test_cancelled_upgrade_stages_nothing_and_cancelled_cold_backup_starts_its_member(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster)
    spec = cluster.get("statefulset", NAME)["spec"]

    upgrade = start_upgrade(cluster, "0.4.0", pc_order="leader_last")
    upgrade.wait_until(lambda: read_lease_holder(cluster), "the upgrade has the Lease")
    cancel(cluster, upgrade)
    assert cluster.get("statefulset", NAME)["spec"] == spec and not read_annotation(cluster, "staged")

    create_repository(cluster)
    backup = PlaybookProcess(cluster, "backup", {**RESTIC, "pc_backup_source": "cold"})
    backup.wait_until(lambda: read_annotation(cluster, "cold-replicas"), "a member is stopped")
    cancel(cluster, backup)
    assert cluster.get("statefulset", NAME)["spec"] == spec and not read_annotation(cluster, "cold-replicas")
    assert list_backup_leftovers(cluster) == []
    wait_healthy(cluster)
