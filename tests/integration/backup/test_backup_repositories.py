# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restic repositories with credential files, a workload identity, or storage that denies deletions."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import restic
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.job_runner import JobRunner
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.jobs import DataMoverConfig
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.mover_options import (
    DEFAULT_RESTIC_IMAGE,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.security import (
    build_pod_security_context,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.names import BackupRef

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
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


def list_backup_ids(cluster: Cluster, **options: str) -> list[str]:
    info = cluster.run_module("pc_backup_info", **options)
    assert "backups" in info, info
    return [row["id"] for row in info["backups"]]


def read_retention_warning(result: Object) -> str:
    return " ".join(item["message"] for item in result["concerns"] if item["code"] == "retention_failed")


def check_restic_reads_credentials_from_files(cluster: Cluster, s3: S3, gateway: Gateway) -> None:
    gateway.identified_users.clear()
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

    write_key(cluster, "key", "after the backup")
    kubectl("delete", "configmap", f"{NAME}-b-{backup['id']}", "-n", cluster.namespace)
    run = run_restore(cluster, backup["id"], **s3.backup_variables)
    assert run.exit_code == 0 and SECRET_KEY not in run.output, run.output
    assert [get_key(ip, "key") for ip in read_member_ips(cluster)] == ["before the backup"] * 3
    assert gateway.identified_users == []


def test_restic_authenticates_with_the_named_service_account_or_with_files_in_the_secret(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    account = operator("backup")
    deploy_cluster(cluster)
    s3 = S3(cluster)
    variables = {**s3.backup_variables, "pc_backup_service_account": "movers"}
    with s3.route_through_gateway() as gateway:
        gateway.trusted_user = f"system:serviceaccount:{cluster.namespace}:movers"
        replace_secret(cluster, gateway, RESTIC_PASSWORD=PASSWORD)

        cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
        before = cluster.read_resource_versions()
        assert expect_backup_failure(cluster, **variables)["reason"] == "named_missing"
        sftp = {**s3.backup_variables, "pc_backup_repository": "sftp:backup@127.0.0.1:/pc"}
        assert expect_backup_failure(cluster, **sftp)["reason"] == "repository_unsupported"
        assert cluster.read_resource_versions() == before

        assert expect_backup_failure(cluster, **s3.backup_variables)["reason"] == "repository_forbidden"
        kubectl("create", "serviceaccount", "movers", "-n", cluster.namespace)
        backup = create_backup(cluster, **variables)
        options = {"repository": variables["pc_backup_repository"], "service_account": "movers"}
        assert list_backup_ids(cluster, **options) == [backup["id"]]
        del cluster.env["K8S_AUTH_KUBECONFIG"]
        drill = cluster.play("drill", **variables)
        assert drill.exit_code == 0, drill.output
        assert set(gateway.identified_users) == {gateway.trusted_user}
        assert cluster.get("pod", f"{NAME}-0")["spec"]["serviceAccountName"] == "default"

        check_restic_reads_credentials_from_files(cluster, s3, gateway)


def test_backup_retention_changes_nothing_until_the_storage_allows_deletions(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    s3 = S3(cluster)
    with s3.route_through_gateway() as gateway:
        # The repository is append-only.
        gateway.undeletable = ("/snapshots/", "/index/", "/data/")
        first = create_backup(cluster, **s3.backup_variables, pc_backup_verify=False)["id"]
        second = create_backup(cluster, **s3.backup_variables, pc_keep_last=1)
        assert second["removed"] == [] and "Access Denied" in read_retention_warning(second), second
        assert list_backup_ids(cluster) == [second["id"], first]
        # Each backup has two snapshots and two index files. A prune would have added index files.
        assert [len(s3.list_repository_files(name)) for name in ("snapshots", "index", "locks")] == [4, 4, 0]

        # restic may not even delete its lock files.
        gateway.undeletable = ("/",)
        third = create_backup(cluster, **s3.backup_variables, pc_keep_last=1)
        assert third["removed"] == [] and "locks/" in read_retention_warning(third), third

        # Deletions are allowed. The third backup stays, because the fourth is not verified.
        gateway.undeletable = ()
        assert s3.run_restic("unlock", "--remove-all") == 0
        fourth = create_backup(cluster, **s3.backup_variables, pc_backup_verify=False, pc_keep_last=1)
        assert fourth["removed"] == [first, second["id"]] and not read_retention_warning(fourth), fourth
        assert len(s3.list_repository_files("snapshots")) == 4


def test_undeletable_backup_keeps_its_data_while_another_backup_is_pruned(
    cluster: Cluster, namespace_name: str
) -> None:
    assert not cluster.run_module("pc_apply", storage={}).get("failed")
    s3 = S3(cluster)

    def store_snapshot(backup_id: str, kind: str) -> None:
        tags = f"pc-{kind},pc-id={backup_id},pc-set={namespace_name}/{NAME}"
        assert s3.run_restic("backup", "--tag", tags, "/etc/hostname") == 0  # differs from pod to pod

    with s3.route_through_gateway() as gateway:
        assert s3.run_restic("init") == 0
        store_snapshot("protected", "manifest")
        gateway.undeletable = tuple(s3.list_repository_files("snapshots"))  # as by a legal hold
        store_snapshot("protected", "data")
        protected_snapshots = s3.list_repository_files("snapshots")
        for backup_id, kind in (("expired", "manifest"), ("expired", "data"), ("new", "manifest")):
            store_snapshot(backup_id, kind)
        packs = s3.list_repository_files("data")

        repository = s3.backup_variables["pc_backup_repository"]
        images = {"restic": DEFAULT_RESTIC_IMAGE}
        mover = DataMoverConfig(
            namespace_name, {}, build_pod_security_context(1000), images, {}, repository, f"{NAME}-backup"
        )
        removal = restic.delete_backups(
            JobRunner(Kube({}), mover, print, Waiter(120)),
            BackupRef(namespace_name, NAME, "new"),
            "2000-01-01T00:00:00Z",
            [{"id": "protected"}, {"id": "expired"}],
        )
        assert next(removal) == {"id": "expired"}
        with pytest.raises(Refused, match=r"backup protected: .*Access Denied") as caught:
            next(removal)
        assert "could not free" not in str(caught.value)
        snapshots = s3.list_repository_files("snapshots")
        assert protected_snapshots < snapshots and len(snapshots) == 3
        assert packs - s3.list_repository_files("data")
        assert s3.run_restic("check", "--read-data") == 0
