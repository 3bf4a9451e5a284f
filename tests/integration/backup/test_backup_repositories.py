# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restic repositories with credential files, a workload identity, or storage that denies deletions."""

from __future__ import annotations

import typing as t

import pytest

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.members.raw_grpc import get_key
from tests.integration.support.playbooks.backup_runs import (
    PASSWORD,
    apply_restic_secret,
    create_backup,
    expect_backup_failure,
)
from tests.integration.support.playbooks.health_cases import read_member_ips, write_key
from tests.integration.support.playbooks.restore_runs import run_restore
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster
from tests.integration.support.services.s3 import ACCESS_KEY, S3, SECRET_KEY
from tests.integration.support.services.s3_gateway import IDENTITY_PATH, Gateway

pytestmark = pytest.mark.long


def replace_secret(cluster: Cluster, gateway: Gateway, **values: str) -> None:
    """Write restic's Secret without access keys in variables.

    restic asks the EC2 metadata address if it finds no keys. The two variables here send that last attempt
    to the gateway instead.
    """
    host, port = gateway.server_address[:2]
    kubectl("delete", "secret", f"{NAME}-backup", "-n", cluster.namespace)
    apply_restic_secret(
        cluster,
        AWS_CONTAINER_CREDENTIALS_FULL_URI=f"http://{host!s}:{port}{IDENTITY_PATH}",
        AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE="/var/run/secrets/kubernetes.io/serviceaccount/token",
        **values,
    )


def assert_backup_can_be_listed_tested_and_restored(
    cluster: Cluster, backup_id: str, variables: Object, **options: str
) -> None:
    write_key(cluster, "key", "after the backup")
    kubectl("delete", "configmap", f"{NAME}-b-{backup_id}", "-n", cluster.namespace)
    info = cluster.run_module("pc_backup_info", repository=variables["pc_backup_repository"], **options)
    assert [(row["id"], row["where"]) for row in info["backups"]] == [(backup_id, "repository")], info
    for run in (cluster.play("drill", **variables), run_restore(cluster, backup_id, **variables)):
        assert run.exit_code == 0 and SECRET_KEY not in run.output, run.output
    wait_healthy(cluster)
    assert [get_key(ip, "key") for ip in read_member_ips(cluster)] == ["before the backup"] * 3


def test_restic_reads_its_password_and_keys_from_files_in_the_secret(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    s3 = S3(cluster)
    with s3.route_through_gateway() as gateway:
        files = {
            "aws.ini": f"[default]\naws_access_key_id = {ACCESS_KEY}\naws_secret_access_key = {SECRET_KEY}\n",
            "AWS_SHARED_CREDENTIALS_FILE": "/credentials/aws.ini",
            "password": f"{PASSWORD}\n",
            "RESTIC_PASSWORD_FILE": "/credentials/password",
        }
        replace_secret(cluster, gateway, **files)
        write_key(cluster, "key", "before the backup")
        backup = create_backup(cluster, **s3.backup_variables)
        assert backup["level"] == 2
        assert_backup_can_be_listed_tested_and_restored(cluster, backup["id"], s3.backup_variables)
        assert gateway.identified_users == []


def test_only_the_named_service_account_reaches_the_repository(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    account = operator("observe", "backup")
    deploy_cluster(cluster)
    s3 = S3(cluster)
    variables = {**s3.backup_variables, "pc_backup_service_account": "movers"}
    with s3.route_through_gateway() as gateway:
        gateway.trusted_user = f"system:serviceaccount:{cluster.namespace}:movers"
        replace_secret(cluster, gateway, RESTIC_PASSWORD=PASSWORD)
        write_key(cluster, "key", "before the backup")

        cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
        before = cluster.read_resource_versions()
        assert expect_backup_failure(cluster, **variables)["reason"] == "named_missing"
        sftp = {**s3.backup_variables, "pc_backup_repository": "sftp:backup@127.0.0.1:/pc"}
        assert expect_backup_failure(cluster, **sftp)["reason"] == "repository_unsupported"
        assert cluster.read_resource_versions() == before

        assert expect_backup_failure(cluster, **s3.backup_variables)["reason"] == "repository_forbidden"
        kubectl("create", "serviceaccount", "movers", "-n", cluster.namespace)
        backup = create_backup(cluster, **variables)
        del cluster.env["K8S_AUTH_KUBECONFIG"]
        assert_backup_can_be_listed_tested_and_restored(
            cluster, backup["id"], variables, service_account="movers"
        )
        assert set(gateway.identified_users) == {gateway.trusted_user}
    assert cluster.get("pod", f"{NAME}-0")["spec"]["serviceAccountName"] == "default"


def test_retention_removes_and_reports_only_what_the_storage_lets_it_delete(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    s3 = S3(cluster)

    def back_up(**variables: t.Any) -> Object:
        return create_backup(cluster, **s3.backup_variables, **variables)

    def read_retention_warning(result: Object) -> str:
        return " ".join(item["message"] for item in result["concerns"] if item["code"] == "retention_failed")

    with s3.route_through_gateway() as gateway:
        first = back_up(pc_backup_verify=False)["id"]
        first_snapshots = s3.list_repository_files("snapshots")
        second = back_up(pc_backup_verify=False)["id"]

        # Append-only: only lock files can be deleted. A backup adds two index files, a prune more.
        gateway.undeletable = ("/snapshots/", "/index/", "/data/")
        index_count = len(s3.list_repository_files("index"))
        third = back_up(pc_keep_last=1)
        assert third["removed"] == [] and "Access Denied" in read_retention_warning(third), third
        assert len(s3.list_repository_files("index")) == index_count + 2
        assert (len(s3.list_repository_files("snapshots")), s3.list_repository_files("locks")) == (6, set())

        # Only the first backup is protected, as by a legal hold. Its data must survive the prune.
        gateway.undeletable = tuple(first_snapshots)
        packs = s3.list_repository_files("data")
        fourth = back_up(pc_keep_last=1)
        assert fourth["removed"] == [second, third["id"]] and first in read_retention_warning(fourth), fourth
        assert packs - s3.list_repository_files("data")
        listed = cluster.run_module("pc_backup_info", repository=s3.backup_variables["pc_backup_repository"])
        assert [row["id"] for row in listed["backups"]] == [fourth["id"], first], listed
        assert s3.run_restic("check", "--read-data") == 0

        # Not even lock files can be deleted.
        gateway.undeletable = ("/",)
        fifth = back_up(pc_keep_last=1)
        assert fifth["removed"] == [] and "locks/" in read_retention_warning(fifth), fifth

        gateway.undeletable = ()
        assert s3.run_restic("unlock", "--remove-all") == 0
        last = back_up(pc_keep_last=1)
        assert last["removed"] == [first, fourth["id"], fifth["id"]] and not read_retention_warning(last), (
            last
        )
        assert len(s3.list_repository_files("snapshots")) == 2
