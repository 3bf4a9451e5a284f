# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups of a cluster under writes: their content, their verification, and what they leave behind."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import NAME, Cluster, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.backup_runs import (
    RESTIC,
    UNFROZEN_SNAPSHOTS,
    apply_restic_secret,
    create_backup,
    create_repository,
    expect_backup_failure,
    list_backup_leftovers,
    list_pv_claim_names,
    list_snapshot_contents,
    read_verified_manifest,
    run_backup,
)
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster, wait_for_condition

DATA_PVCS = [f"data-{NAME}-{ordinal}" for ordinal in range(3)]


@pytest.mark.core
def test_snapshot_backup_is_stored_and_verified_while_clients_write(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    before = cluster.read_resource_versions()
    planned = run_backup(cluster, "--check")
    assert (
        planned.exit_code == 0
        and planned.last_result("pc_backup")["state"] == "planned"
        and planned.last_result("pc_backup")["member"] == 2
    ), planned.output
    assert (
        cluster.read_resource_versions() == before
        and list_backup_leftovers(cluster) == []
        and list_snapshot_contents(cluster) == []
    )
    with Writer(cluster) as writer:
        first = create_backup(cluster)
        applied = cluster.read_raft_metrics(0)["metadata_0"]["last_applied"]["index"]
        second = create_backup(cluster, pc_keep_last=1, **UNFROZEN_SNAPSHOTS)
    assert (first["grade"], first["level"]) == ("B", 2) and 0 < first["fence"]["metadata_0"] <= applied
    assert second["removed"] == [first["id"]] and second["fence"]["metadata_0"] > first["fence"]["metadata_0"]
    manifest = read_verified_manifest(cluster, second["id"])
    assert manifest["opened"]["metadata_0"]["last_log"] >= second["fence"]["metadata_0"]
    assert manifest["bytes"] == sum(f["size"] for f in manifest["files"]) and "raft/metadata" in {
        f["path"] for f in manifest["files"]
    }
    copy_policy = cluster.get("networkpolicy", f"{NAME}-copies")["spec"]
    assert copy_policy["policyTypes"] == ["Ingress", "Egress"] and "egress" not in copy_policy, (
        "copies have no egress"
    )
    sources = [source for rule in copy_policy["ingress"] for source in rule["from"]]
    assert all("ipBlock" in source or "namespaceSelector" in source for source in sources)
    wait_for_condition(lambda: len(list_snapshot_contents(cluster)) == 1, "the first snapshot is deleted")
    content = list_snapshot_contents(cluster)[0]
    assert (
        content["spec"]["deletionPolicy"] == "Retain"
        and content["metadata"]["name"] == manifest["data"]["snapshot"]["content"]
    )
    assert list_backup_leftovers(cluster) == []
    wait_for_condition(lambda: list_pv_claim_names(cluster) == DATA_PVCS, "the temporary volumes are deleted")
    assert writer.find_lost_writes() == []


@pytest.mark.core
def test_restic_backup_of_a_snapshot_or_a_stopped_member_is_stored_and_verified(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    create_repository(cluster)
    with Writer(cluster) as writer:
        warm = create_backup(cluster, **RESTIC)
        cold = create_backup(cluster, **RESTIC, pc_backup_source="cold")
        wait_healthy(cluster)
        apply_restic_secret(cluster, RESTIC_PASSWORD="another one")
        failure = expect_backup_failure(cluster, **RESTIC)
        assert failure["reason"] == "repository_password", failure
        assert "another one" not in str(failure)
    assert ((warm["grade"], warm["level"]), (cold["grade"], cold["level"])) == (("B", 2), ("A", 2))
    assert read_verified_manifest(cluster, cold["id"])["source"]["ordinal"] == 2
    assert list_backup_leftovers(cluster) == [] and list_snapshot_contents(cluster) == []
    wait_for_condition(
        lambda: list_pv_claim_names(cluster) == [*DATA_PVCS, "repository"],
        "the temporary volumes are deleted",
    )
    assert writer.find_lost_writes() == []
