# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores that are not the usual one: older and newer generations, a repository in S3 alone, another
Kubernetes' backup, a way back by itself.
"""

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
def test_every_generation_comes_back_with_all_its_groups(
    cluster: Cluster, generation: tuple[str, str, int]
) -> None:
    profile, image, groups = generation
    given = {"pc_profile": profile}
    deploy_cluster(cluster, pc_image=image, **given)
    backup = create_backup(cluster, **given)
    manifest = read_verified_manifest(cluster, backup["id"])
    check_backup_has_every_group(manifest, groups)
    opened = manifest["opened"]
    destroy_members_and_data(cluster)
    run = run_restore(cluster, backup["id"], **given)
    assert run.exit_code == 0, run.output
    assert len(run.last_result("pc_restore")["lost"]) == groups
    found = cluster.run_module("pc_health", profile=profile, wait_timeout=60, must_pass=True)
    assert (
        found["healthy"] and {g["name"] for g in found["groups"]} == opened.keys() and len(opened) == groups
    ), found
    again = read_verified_manifest(cluster, create_backup(cluster, **given, **UNFROZEN_SNAPSHOTS)["id"])
    check_backup_has_every_group(again, groups)
    assert all(again["opened"][g]["last_log"] >= opened[g]["last_log"] for g in opened), (
        opened,
        again["opened"],
    )


@pytest.mark.long
def test_a_repository_in_s3_is_all_that_is_needed(cluster: Cluster) -> None:
    deploy_and_read_log_end(cluster)
    given = {**S3(cluster).backup_variables, "pc_backup_after": True}
    write_key(cluster, "it", VALUE)
    backup = create_backup(cluster, **given)["id"]
    write_key(cluster, "it", "written after it")
    destroy_members_and_data(cluster)
    kubectl("delete", "configmap", f"{NAME}-b-{backup}", "-n", cluster.namespace)
    run = run_restore(cluster, "latest", confirm=False, **given)
    assert run.exit_code == 0 and run.last_result("pc_restore")["backup"]["id"] == backup, run.output
    run = run_restore(cluster, backup, **given)
    assert run.exit_code == 0, run.output
    wait_healthy(cluster)
    assert [get_key(each, "it") for each in read_member_ips(cluster)] == [VALUE] * 3
    fresh = run.last_result("pc_backup")
    assert fresh["id"] != backup and fresh["level"] == 2, "pc_backup_after makes one of what was restored"


def moved_here(cluster: Cluster, backup: str) -> None:
    """The manifest as if another Kubernetes had written it, signed with the same key."""
    name = f"{NAME}-b-{backup}"
    said: Object = json.loads(cluster.get("configmap", name)["data"]["manifest.json"])
    said["cluster"]["uid"] = "00000000-0000-0000-0000-000000000000"
    text = json.dumps(said, sort_keys=True, separators=(",", ":"))
    patch = {"data": {"manifest.json": text, "seal.json": json.dumps(compute_signature(cluster, text))}}
    kubectl("patch", "configmap", name, "-n", cluster.namespace, "-p", json.dumps(patch))


def check_backup_of_another_cluster_needs_the_clone_option(cluster: Cluster, backup: str) -> None:
    moved_here(cluster, backup)
    before = read_bound_pv_names(cluster)
    assert (
        run_restore(cluster, backup).failure()["reason"] == "other_cluster"
        and read_bound_pv_names(cluster) == before
    )
    run = run_restore(cluster, backup, pc_restore_clone=True)
    assert run.exit_code == 0, run.output
    wait_healthy(cluster)
    assert [get_key(each, "it") for each in read_member_ips(cluster)] == [VALUE] * 3


def check_unhealthy_restore_is_rolled_back(cluster: Cluster, backup: str) -> None:
    before = read_bound_pv_names(cluster)
    old = {member_processes.wait_for_server_pid(cluster, o) for o in range(3)}
    # The time is longer than the grace of a member that stands still.
    run = start_restore(cluster, backup, pc_on_failure="rollback", pc_step_timeout=90)

    def new() -> t.Any:
        found = (
            member_processes.find_server_pid(cluster, 1)
            if f"{NAME}-1" in kubectl("get", "pods", "-n", cluster.namespace, "-o", "name")
            else None
        )
        return found if found not in old else None

    run.wait_until(
        lambda: (
            set(read_bound_pv_names(cluster).values()).isdisjoint(before.values())
            and len(read_bound_pv_names(cluster)) == 3
            and new()
        ),
        "the second member runs on its copy",
        180,
    )
    os.kill(int(new()), signal.SIGSTOP)
    assert run.wait_for_exit() == 2, run.output
    assert "state rolled_back" in run.output and read_journal(cluster)["ended"] == "rolled_back", run.output
    assert cluster.run_module("pc_health")["healthy"], run.output
    assert (
        read_bound_pv_names(cluster) == before
        and [get_key(each, "it") for each in read_member_ips(cluster)] == ["written after it"] * 3
    )


@pytest.mark.long
def test_a_failed_restore_rolls_back_and_a_foreign_backup_is_restored_as_a_clone(cluster: Cluster) -> None:
    deploy_and_read_log_end(cluster)
    write_key(cluster, "it", VALUE)
    backup = create_backup(cluster)["id"]
    write_key(cluster, "it", "written after it")
    check_unhealthy_restore_is_rolled_back(cluster, backup)
    check_backup_of_another_cluster_needs_the_clone_option(cluster, backup)
