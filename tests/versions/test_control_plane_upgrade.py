# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Operations that start on Kubernetes 1.33 and end on 1.34, which serves pod templates in another form."""

from __future__ import annotations

import pytest

from tests.integration.support.cluster import NAME, Cluster, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks import backup_runs, releases, restore_runs
from tests.integration.support.playbooks.upgrade_runs import images, note, rollback, serving, upgrade

from .support import containers, run_testbed, server_version, start_kubernetes, succeeded

HALF_UPGRADED = ["0.3.0", "0.3.0", "0.4.0"]
# Its template hashes include the field that Kubernetes 1.34 omits.
EARLIER_RELEASE = "eb03803c"


@pytest.fixture
def earlier(cluster, tmp_path):
    """A second deployment, whose playbooks come from the earlier release until its ``env`` is cleared."""
    second = Cluster(f"{cluster.namespace}-earlier", releases.install_release(EARLIER_RELEASE, tmp_path))
    yield second
    second.remove()


def test_control_plane_upgrade(cluster, earlier, step):
    with step("start"):
        start_kubernetes("1.33")

    with step("pause"):
        succeeded(cluster.play("deploy"))
        with Writer(cluster, pause=0.1) as writer:
            serving(writer)
        backup = backup_runs.made(cluster)
        succeeded(earlier.play("deploy"))
        for each in (cluster, earlier):
            succeeded(upgrade(each, "0.4.0", pc_canary=True))
            succeeded(each.play("pause"))
            assert images(each) == HALF_UPGRADED
        earlier.env.clear()

    with step("control plane"):
        before = containers(cluster), containers(earlier)
        assert "creationTimestamp" in template_metadata(cluster)
        run_testbed("upgrade", "1.34")
        assert server_version().startswith("v1.34.")
        assert "creationTimestamp" not in template_metadata(cluster)
        for each in (cluster, earlier):
            assert succeeded(upgrade(each)).last("pc_partition_step")["state"] == "paused"
        assert (containers(cluster), containers(earlier)) == before

    with step("resume"):
        canary = containers(cluster)[f"{NAME}-2"]
        succeeded(cluster.play("pause", pc_paused=False))
        assert not succeeded(upgrade(cluster, "0.4.0")).last("pc_stage")["changed"]
        assert (images(cluster), note(cluster, "state")) == (["0.4.0"] * 3, "done")
        assert containers(cluster)[f"{NAME}-2"] == canary
        assert succeeded(upgrade(cluster, "0.4.0")).changed == 0
        assert writer.missing() == []

    with step("rollback"):
        succeeded(earlier.play("pause", pc_paused=False))
        succeeded(rollback(earlier))
        assert (images(earlier), note(earlier, "state")) == (["0.3.0"] * 3, "done")
        assert succeeded(earlier.play("upgrade", "--check", quick=False)).changed == 0

    with step("restore"):
        restore_runs.destroyed(cluster)
        succeeded(restore_runs.restore(cluster, backup["id"]))
        wait_healthy(cluster)
        assert restore_runs.there(cluster, writer) == writer.acknowledged


def template_metadata(cluster):
    return cluster.get("statefulset", NAME)["spec"]["template"]["metadata"]
