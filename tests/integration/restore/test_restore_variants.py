# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Less common restores: other server generations, S3 only, another cluster's backup, automatic rollback."""

from __future__ import annotations

import json
import os
import signal
import typing as t

import pytest

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.members import member_processes
from tests.integration.support.members.raw_grpc import get_key
from tests.integration.support.playbooks.backup_runs import (
    UNFROZEN_SNAPSHOTS,
    compute_signature,
    create_backup,
    read_verified_manifest,
)
from tests.integration.support.playbooks.health_cases import read_member_ips, write_key
from tests.integration.support.playbooks.restore_runs import (
    deploy_and_read_log_end,
    destroy_members_and_data,
    read_bound_pv_names,
    read_journal,
    run_restore,
    start_restore,
)
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster
from tests.integration.support.services.s3 import S3

VALUE = "written before the backup"


def check_backup_has_every_group(manifest: Object, groups: int) -> None:
    assert manifest["level"] == 2 and len(manifest["fence"]) == groups
    assert manifest["opened"].keys() == manifest["fence"].keys()


@pytest.mark.long
@pytest.mark.parametrize("generation", GENERATIONS[1:], ids=[g[0] for g in GENERATIONS[1:]])
def test_restore_recovers_all_raft_groups_of_every_server_generation(
    cluster: Cluster, generation: tuple[str, str, int]
) -> None:
    profile, image, groups = generation
    variables = {"pc_profile": profile}
    deploy_cluster(cluster, pc_image=image, **variables)
    backup = create_backup(cluster, **variables)
    manifest = read_verified_manifest(cluster, backup["id"])
    check_backup_has_every_group(manifest, groups)
    verified_groups = manifest["opened"]
    destroy_members_and_data(cluster)
    run = run_restore(cluster, backup["id"], **variables)
    assert run.exit_code == 0, run.output
    assert len(run.last_result("pc_restore")["lost"]) == groups
    health = cluster.run_module("pc_health", profile=profile, wait_timeout=60, must_pass=True)
    assert (
        health["healthy"]
        and {g["name"] for g in health["groups"]} == verified_groups.keys()
        and len(verified_groups) == groups
    ), health
    second_manifest = read_verified_manifest(
        cluster, create_backup(cluster, **variables, **UNFROZEN_SNAPSHOTS)["id"]
    )
    check_backup_has_every_group(second_manifest, groups)
    assert all(
        second_manifest["opened"][g]["last_log"] >= verified_groups[g]["last_log"] for g in verified_groups
    ), (
        verified_groups,
        second_manifest["opened"],
    )


@pytest.mark.long
def test_restore_needs_only_the_s3_repository(cluster: Cluster) -> None:
    deploy_and_read_log_end(cluster)
    variables = {**S3(cluster).backup_variables, "pc_backup_after": True}
    write_key(cluster, "it", VALUE)
    backup_id = create_backup(cluster, **variables)["id"]
    write_key(cluster, "it", "written after it")
    destroy_members_and_data(cluster)
    kubectl("delete", "configmap", f"{NAME}-b-{backup_id}", "-n", cluster.namespace)
    run = run_restore(cluster, "latest", confirm=False, **variables)
    assert run.exit_code == 0 and run.last_result("pc_restore")["backup"]["id"] == backup_id, run.output
    run = run_restore(cluster, backup_id, **variables)
    assert run.exit_code == 0, run.output
    wait_healthy(cluster)
    assert [get_key(each, "it") for each in read_member_ips(cluster)] == [VALUE] * 3
    new_backup = run.last_result("pc_backup")
    assert new_backup["id"] != backup_id and new_backup["level"] == 2, (
        "pc_backup_after must create a new backup"
    )


def mark_backup_as_foreign(cluster: Cluster, backup_id: str) -> None:
    """Rewrite the backup manifest as if another Kubernetes cluster had written it, with the same key."""
    name = f"{NAME}-b-{backup_id}"
    manifest: Object = json.loads(cluster.get("configmap", name)["data"]["manifest.json"])
    manifest["cluster"]["uid"] = "00000000-0000-0000-0000-000000000000"
    text = json.dumps(manifest, sort_keys=True, separators=(",", ":"))
    patch = {"data": {"manifest.json": text, "seal.json": json.dumps(compute_signature(cluster, text))}}
    kubectl("patch", "configmap", name, "-n", cluster.namespace, "-p", json.dumps(patch))


def check_backup_of_another_cluster_needs_the_clone_option(cluster: Cluster, backup_id: str) -> None:
    mark_backup_as_foreign(cluster, backup_id)
    old_volumes = read_bound_pv_names(cluster)
    assert (
        run_restore(cluster, backup_id).failure()["reason"] == "other_cluster"
        and read_bound_pv_names(cluster) == old_volumes
    )
    run = run_restore(cluster, backup_id, pc_restore_clone=True)
    assert run.exit_code == 0, run.output
    wait_healthy(cluster)
    assert [get_key(each, "it") for each in read_member_ips(cluster)] == [VALUE] * 3


def check_unhealthy_restore_is_rolled_back(cluster: Cluster, backup_id: str) -> None:
    old_volumes = read_bound_pv_names(cluster)
    old_pids = {member_processes.wait_for_server_pid(cluster, o) for o in range(3)}
    # The timeout is longer than the termination grace period of a suspended member.
    run = start_restore(cluster, backup_id, pc_on_failure="rollback", pc_step_timeout=90)

    def find_new_pid() -> t.Any:
        pid = (
            member_processes.find_server_pid(cluster, 1)
            if f"{NAME}-1" in kubectl("get", "pods", "-n", cluster.namespace, "-o", "name")
            else None
        )
        return pid if pid not in old_pids else None

    run.wait_until(
        lambda: (
            set(read_bound_pv_names(cluster).values()).isdisjoint(old_volumes.values())
            and len(read_bound_pv_names(cluster)) == 3
            and find_new_pid()
        ),
        "the second member runs on its copy",
        180,
    )
    os.kill(int(find_new_pid()), signal.SIGSTOP)
    assert run.wait_for_exit() == 2, run.output
    assert "state rolled_back" in run.output and read_journal(cluster)["ended"] == "rolled_back", run.output
    assert cluster.run_module("pc_health")["healthy"], run.output
    assert (
        read_bound_pv_names(cluster) == old_volumes
        and [get_key(each, "it") for each in read_member_ips(cluster)] == ["written after it"] * 3
    )


@pytest.mark.long
def test_unhealthy_restore_is_rolled_back_and_another_clusters_backup_needs_the_clone_option(
    cluster: Cluster,
) -> None:
    deploy_and_read_log_end(cluster)
    write_key(cluster, "it", VALUE)
    backup_id = create_backup(cluster)["id"]
    write_key(cluster, "it", "written after it")
    check_unhealthy_restore_is_rolled_back(cluster, backup_id)
    check_backup_of_another_cluster_needs_the_clone_option(cluster, backup_id)
