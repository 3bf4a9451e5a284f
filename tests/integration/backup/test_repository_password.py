# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""``backup`` changes the repository's password, and no failure on the way locks anybody out."""

from __future__ import annotations

import json

import pytest

from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.members.login import read_secret
from tests.integration.support.playbooks.backup_runs import PASSWORD, create_backup, expect_backup_failure
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster, start_upgrade
from tests.integration.support.services.s3 import S3
from tests.support.phrases import Phrase

SECRET = f"{NAME}-backup"
NEW_PASSWORD = "$(HOME) 'änother' one"


def edit_secret(cluster: Cluster, **values: str) -> None:
    kubectl("patch", "secret", SECRET, "-n", cluster.namespace, "-p", json.dumps({"stringData": values}))


def read_passwords(cluster: Cluster) -> dict[str, str]:
    return {key: value for key, value in read_secret(cluster, SECRET).items() if key.startswith("RESTIC_")}


@pytest.mark.long
def test_rotation_survives_bad_input_a_kill_a_second_run_and_denied_deletions(cluster: Cluster) -> None:
    deploy_cluster(cluster, pc_replicas=1)
    s3 = S3(cluster)
    rotate = {**s3.backup_variables, "pc_rotate_password": True}
    backup = create_backup(cluster, **s3.backup_variables)
    assert len(backup["keep_outside"]) == 2
    old_keys = s3.list_repository_files("keys")

    edit_secret(cluster, RESTIC_PASSWORD="mistyped", RESTIC_NEW_PASSWORD=NEW_PASSWORD)
    assert expect_backup_failure(cluster, **rotate)["reason"] == "repository_password"
    edit_secret(cluster, RESTIC_PASSWORD=PASSWORD)
    assert cluster.play_successfully("backup", "--check", **rotate).changed
    assert s3.list_repository_files("keys") == old_keys

    killed = start_upgrade(cluster, playbook="backup", **rotate)
    try:
        killed.wait_for_output(Phrase.RESTIC_KEY_ADDED)
    finally:
        killed.kill()
    assert s3.run_restic("cat", "config") == 0

    with s3.route_through_gateway() as gateway:
        gateway.undeletable = ("/keys/",)
        assert expect_backup_failure(cluster, **rotate)["reason"] == "repository_forbidden"
    assert read_passwords(cluster) == {"RESTIC_PASSWORD": NEW_PASSWORD, "RESTIC_OLD_PASSWORD": PASSWORD}

    other = start_upgrade(cluster, playbook="backup", **rotate)
    runs = [cluster.play("backup", "-vvv", **rotate).output]
    other.wait_until(lambda: "PLAY RECAP" in other.output, "the other rotation ends", 300)
    runs.append(other.output)
    assert sum(Phrase.RESTIC_KEY_REMOVED in output for output in runs) == 1, runs
    assert not any(password in output for output in runs for password in (PASSWORD, "änother"))
    assert read_passwords(cluster) == {"RESTIC_PASSWORD": NEW_PASSWORD}
    (key,) = s3.list_repository_files("keys")
    assert key not in old_keys

    repeated = cluster.play_successfully("backup", **rotate)
    assert not repeated.changed and '{"RESTIC_NEW_PASSWORD":"VALUE"}' in repeated.output
    cluster.play_successfully(
        "drill", pc_backup_id=backup["id"], pc_backup_repository=rotate["pc_backup_repository"]
    )
    edit_secret(cluster, RESTIC_PASSWORD=PASSWORD)
    assert s3.run_restic("cat", "config") == 12
