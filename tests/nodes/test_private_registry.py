# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""All pods pull from a password-protected registry, and backups go to an S3 service with a private CA."""

from __future__ import annotations

import pathlib

from testbed import registry
from testbed.settings import RCLONE_VERSION, REGISTRY_ADDRESS, RESTIC_VERSION
from tests.integration.support.cluster import Cluster, kubectl
from tests.integration.support.playbooks import backup_runs
from tests.integration.support.playbooks.upgrade_runs import IMAGE_PREFIX, deploy_cluster
from tests.integration.support.services.s3 import deploy_self_signed_s3

from .support import run_successfully


def test_deploy_upgrade_backup_and_drill_work_with_a_private_registry_and_a_private_ca(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    old_image, new_image, restic_image, rclone_image = (
        registry.push_private_copy(f"docker.io/{image}", cluster.namespace)
        for image in (
            f"{IMAGE_PREFIX}0.3.0",
            f"{IMAGE_PREFIX}0.4.0",
            f"restic/restic:{RESTIC_VERSION}",
            f"rclone/rclone:{RCLONE_VERSION}",
        )
    )
    failure = cluster.play("deploy", pc_image=old_image, pc_wait_patience=1).failure()
    assert failure["reason"] == "pod_image" and "auth" in failure["msg"], failure["msg"]

    credential_flags = [
        f"--docker-server={REGISTRY_ADDRESS}",
        f"--docker-username={registry.USER}",
        f"--docker-password={registry.PASSWORD}",
    ]
    kubectl("create", "secret", "docker-registry", "registry", *credential_flags, "-n", cluster.namespace)
    deploy_cluster(cluster, pc_image=old_image, pc_pull_secrets=["registry"])
    run_successfully(cluster, "upgrade", pc_image=new_image)

    variables = deploy_self_signed_s3(cluster, tmp_path)
    variables |= {
        "pc_backup_ca": str(tmp_path / "tls.crt"),
        "pc_restic_image": restic_image,
        "pc_rclone_image": rclone_image,
    }
    backup = backup_runs.create_backup(cluster, **variables)
    assert run_successfully(cluster, "drill", **variables).last_result("pc_drill")["id"] == backup["id"]
