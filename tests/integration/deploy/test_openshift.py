# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every pod gets a UID that its namespace allows, also when the namespace is new or was recreated."""

from __future__ import annotations

import pathlib

import pytest

from tests.integration.support.access.openshift import assign_uid_ranges
from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.member_processes import find_data_dir
from tests.integration.support.members.raw_grpc import get_key
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.health_cases import read_member_ips, write_key
from tests.integration.support.playbooks.restore_runs import run_restore
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster
from tests.integration.support.services.s3 import S3

pytestmark = pytest.mark.long


def assert_members_run_as(cluster: Cluster, uid: int) -> None:
    """Assert that the members have this UID, may read and write all their files, and accept a write."""
    wait_healthy(cluster)
    for ordinal in cluster.ordinals:
        context = cluster.get("pod", f"{NAME}-{ordinal}")["spec"]["securityContext"]
        assert [context[key] for key in ("runAsUser", "runAsGroup", "fsGroup")] == [uid] * 3
        files = {path: path.stat() for path in find_data_dir(cluster, ordinal).rglob("*")}
        inaccessible = [
            path
            for path, stat in files.items()
            if not (stat.st_uid == uid and stat.st_mode & 0o600 == 0o600)
            and not (stat.st_gid == uid and stat.st_mode & 0o060 == 0o060)
        ]
        assert files and not inaccessible
    write_key(cluster, "written by", str(uid))


def assert_members_have_value(cluster: Cluster, value: str) -> None:
    assert [get_key(ip, "key") for ip in read_member_ips(cluster)] == [value] * 3


def create_signing_key(folder: pathlib.Path) -> dict[str, str]:
    (folder / "key").write_text("0123456789abcdef")
    return {"pc_backup_signing_key_file": str(folder / "key")}


def test_deploy_drill_and_restore_use_the_openshift_uid_range_of_each_new_namespace(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    key = create_signing_key(tmp_path)
    with assign_uid_ranges(cluster) as ranges:
        deploy_cluster(cluster)
        first_uid = ranges.read_first_uid(cluster.namespace)
        assert_members_run_as(cluster, first_uid)
        write_key(cluster, "key", "before the backup")
        backup = create_backup(cluster, **key)
        assert backup["level"] == 2

        kubectl("delete", "namespace", cluster.namespace)
        run = run_restore(cluster, backup["id"], **key)
        assert run.exit_code == 0, run.output
        second_uid = ranges.read_first_uid(cluster.namespace)
        assert second_uid != first_uid and str(second_uid) in run.output
        assert_members_run_as(cluster, second_uid)
        assert_members_have_value(cluster, "before the backup")
        second_deploy = cluster.play("deploy")
        assert second_deploy.exit_code == 0 and second_deploy.changed == 0, second_deploy.output

        # The backup, the movers' namespace and the drill's namespace now have three different ranges.
        drill = cluster.play("drill", **key)
        assert drill.exit_code == 0, drill.output
        assert ranges.read_first_uid(drill.last_result("pc_drill")["scratch"]) not in (first_uid, second_uid)


def test_restic_backup_from_plain_kubernetes_is_restored_into_an_openshift_project(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    storage = Cluster(f"{cluster.namespace}-s3")
    deploy_cluster(cluster)
    kubectl("create", "namespace", storage.namespace)
    try:
        s3 = S3(storage)
        variables = {**s3.backup_variables, **create_signing_key(tmp_path)}
        s3.apply_credentials(cluster=cluster)
        write_key(cluster, "key", "before the backup")
        backup_id = create_backup(cluster, **variables)["id"]
        kubectl("delete", "namespace", cluster.namespace)

        with assign_uid_ranges(cluster) as ranges:
            kubectl("create", "namespace", cluster.namespace)
            s3.apply_credentials(cluster=cluster)
            run = run_restore(cluster, backup_id, pc_restore_clone=True, **variables)
            assert run.exit_code == 0, run.output
            uid = ranges.read_first_uid(cluster.namespace)
            assert any(str(uid) in line for line in run.last_result("pc_restore")["plan"])
            assert_members_run_as(cluster, uid)
            assert_members_have_value(cluster, "before the backup")
    finally:
        storage.remove()


def test_recover_verifies_its_copy_in_a_restore_test_namespace_that_has_another_openshift_uid_range(
    cluster: Cluster,
) -> None:
    scratch = Cluster(f"{cluster.namespace}-drill")
    with assign_uid_ranges(cluster) as ranges:
        kubectl("create", "namespace", scratch.namespace)
        try:
            deploy_cluster(cluster)
            write_key(cluster, "key", "before the loss")
            wait_until(lambda: get_key(read_member_ips(cluster)[0], "key") == "before the loss")
            cluster.scale(0)
            wait_until(lambda: cluster.get("statefulset", NAME)["status"]["observedGeneration"] > 1)
            kubectl("delete", "pods", "-l", f"component={NAME}", "-n", cluster.namespace, check=False)
            wait_until(lambda: not cluster.get("pods")["items"], seconds=90)
            for ordinal in (1, 2):
                volume = cluster.get("pvc", f"data-{NAME}-{ordinal}")["spec"]["volumeName"]
                kubectl("patch", "pv", volume, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}')
                kubectl("delete", "pvc", f"data-{NAME}-{ordinal}", "-n", cluster.namespace)

            run = cluster.play("recover", pc_confirm=NAME, pc_drill_namespace=scratch.namespace)
            assert run.exit_code == 0, run.output
            assert run.last_result("pc_drill")["scratch"] == scratch.namespace
            assert ranges.read_first_uid(scratch.namespace) != ranges.read_first_uid(cluster.namespace)
            assert_members_run_as(cluster, ranges.read_first_uid(cluster.namespace))
            assert_members_have_value(cluster, "before the loss")
        finally:
            scratch.remove()
