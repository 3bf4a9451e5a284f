# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Operations that start on Kubernetes 1.33 and end on 1.34, which serves pod templates in another form."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import NAME, Cluster, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks import backup_runs, releases, restore_runs
from tests.integration.support.playbooks.upgrade_runs import (
    read_annotation,
    read_member_versions,
    run_rollback,
    run_upgrade,
    wait_for_writes,
)

from .support import assert_success, read_container_ids, read_server_version, run_testbed, start_kubernetes

HALF_UPGRADED = ["0.3.0", "0.3.0", "0.4.0"]
# The template hashes of this release include the field that Kubernetes 1.34 omits.
EARLIER_RELEASE = "eb03803c"


@pytest.fixture
def earlier_release_cluster(cluster, tmp_path):
    """Yield a second cluster, whose playbooks come from the earlier release until its ``env`` is cleared."""
    second = Cluster(f"{cluster.namespace}-earlier", releases.install_release(EARLIER_RELEASE, tmp_path))
    yield second
    second.remove()


def test_paused_upgrade_rollback_and_restore_work_after_a_kubernetes_control_plane_upgrade(
    cluster, earlier_release_cluster, step
):
    with step("start"):
        start_kubernetes("1.33")

    with step("pause"):
        assert_success(cluster.play("deploy"))
        with Writer(cluster) as writer:
            wait_for_writes(writer)
        backup = backup_runs.create_backup(cluster)
        assert_success(earlier_release_cluster.play("deploy"))
        for each in (cluster, earlier_release_cluster):
            assert_success(run_upgrade(each, "0.4.0", pc_canary=True))
            assert_success(each.play("pause"))
            assert read_member_versions(each) == HALF_UPGRADED
        earlier_release_cluster.env.clear()

    with step("control plane"):
        before = read_container_ids(cluster), read_container_ids(earlier_release_cluster)
        assert "creationTimestamp" in read_template_metadata(cluster)
        run_testbed("upgrade", "1.34")
        assert read_server_version().startswith("v1.34.")
        assert "creationTimestamp" not in read_template_metadata(cluster)
        for each in (cluster, earlier_release_cluster):
            assert assert_success(run_upgrade(each)).last_result("pc_partition_step")["state"] == "paused"
        assert (read_container_ids(cluster), read_container_ids(earlier_release_cluster)) == before

    with step("resume"):
        canary = read_container_ids(cluster)[f"{NAME}-2"]
        assert_success(cluster.play("pause", pc_paused=False))
        assert not assert_success(run_upgrade(cluster, "0.4.0")).last_result("pc_stage")["changed"]
        assert (read_member_versions(cluster), read_annotation(cluster, "state")) == (["0.4.0"] * 3, "done")
        assert read_container_ids(cluster)[f"{NAME}-2"] == canary
        assert assert_success(run_upgrade(cluster, "0.4.0")).changed == 0
        assert writer.find_lost_writes() == []

    with step("rollback"):
        assert_success(earlier_release_cluster.play("pause", pc_paused=False))
        assert_success(run_rollback(earlier_release_cluster))
        assert (
            read_member_versions(earlier_release_cluster),
            read_annotation(earlier_release_cluster, "state"),
        ) == (["0.3.0"] * 3, "done")
        assert assert_success(earlier_release_cluster.play("upgrade", "--check", quick=False)).changed == 0

    with step("restore"):
        restore_runs.destroy_members_and_data(cluster)
        assert_success(restore_runs.run_restore(cluster, backup["id"]))
        wait_healthy(cluster)
        assert restore_runs.list_surviving_writes(cluster, writer) == writer.acknowledged


def read_template_metadata(cluster):
    return cluster.get("statefulset", NAME)["spec"]["template"]["metadata"]
