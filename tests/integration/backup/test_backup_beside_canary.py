# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups continue while a canary waits, change no member's revision, and restore to the copied member's."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import Cluster, Object
from tests.integration.support.members.elections import make_leader
from tests.integration.support.playbooks.backup_runs import (
    RESTIC,
    create_backup,
    create_repository,
    read_verified_manifest,
)
from tests.integration.support.playbooks.restore_runs import run_restore
from tests.integration.support.playbooks.upgrade_runs import (
    IMAGE_PREFIX,
    deploy_cluster,
    read_annotation,
    read_member_versions,
    read_partition,
    read_pod_uid,
    run_upgrade,
)

OLD, NEW = "0.3.0", "0.4.0"
COLD: Object = {**RESTIC, "pc_backup_source": "cold"}

pytestmark = pytest.mark.long


def assert_backup_has_version(cluster: Cluster, backup: Object, version: str) -> None:
    manifest = read_verified_manifest(cluster, backup["id"])
    spec = next(obj["spec"] for obj in manifest["objects"] if obj["kind"] == "StatefulSet")
    images = {manifest["cluster"]["image"], spec["template"]["spec"]["containers"][0]["image"]}
    assert (images, manifest["level"]) == ({IMAGE_PREFIX + version}, 2)
    assert spec["updateStrategy"] == {"type": "RollingUpdate", "rollingUpdate": {"partition": 0}}


def test_backups_beside_a_canary_restore_to_the_version_of_the_copied_member(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    create_repository(cluster)
    assert run_upgrade(cluster, NEW, pc_canary=True).exit_code == 0

    snapshot = create_backup(cluster)
    assert_backup_has_version(cluster, snapshot, OLD)
    cluster.play_successfully("drill", pc_backup_id=snapshot["id"])
    cold = create_backup(cluster, **COLD)
    assert_backup_has_version(cluster, cold, NEW)
    assert (read_member_versions(cluster), read_partition(cluster)) == ([OLD, OLD, NEW], 2)

    restore = run_restore(cluster, cold["id"], **RESTIC)
    assert restore.exit_code == 0 and read_member_versions(cluster) == [NEW] * 3, restore.output


def test_cold_backup_brings_an_old_member_back_unchanged_under_the_strategy_on_delete(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster)
    create_repository(cluster)
    make_leader(cluster, 2)  # so that the order leader_last chooses another canary
    assert run_upgrade(cluster, NEW, pc_canary=True, pc_order="leader_last").exit_code == 0
    versions, pod = read_member_versions(cluster), read_pod_uid(cluster, 2)
    assert versions.count(NEW) == 1 and versions[2] == OLD

    backup = create_backup(cluster, **COLD)
    assert_backup_has_version(cluster, backup, OLD)
    assert read_member_versions(cluster) == versions and read_pod_uid(cluster, 2) != pod
    assert read_partition(cluster) is None and not read_annotation(cluster, "cold-strategy")

    restore = run_restore(cluster, backup["id"], **RESTIC)
    assert restore.exit_code == 0 and read_member_versions(cluster) == [OLD] * 3, restore.output
