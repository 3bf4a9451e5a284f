# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each method stores today's schema and restores from it, beside an earlier release and a later one."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.manifests import (
    MANIFEST_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.signed_manifest import (
    compress_for_annotation,
)

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.members.messages import Messages
from tests.integration.support.playbooks import releases
from tests.integration.support.playbooks.backup_runs import (
    RESTIC,
    change_manifest,
    create_backup,
    create_repository,
    list_backup_leftovers,
    list_snapshot_contents,
    read_verified_manifest,
)
from tests.integration.support.playbooks.restore_runs import read_journal, run_restore
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster

PROFILE, IMAGE, _GROUPS = GENERATIONS[2]


def give_later_schema(cluster: Cluster, backup_id: str) -> None:
    """Make the manifests in Kubernetes look like those of a later release."""
    change_manifest(cluster, backup_id, schema=7, files="in another form")
    annotation = compress_for_annotation(cluster.get("configmap", f"{NAME}-b-{backup_id}")["data"])
    for content in list_snapshot_contents(cluster):
        name = content["metadata"]["name"]
        kubectl(
            "annotate", "volumesnapshotcontent", name, "--overwrite", f"{MANIFEST_ANNOTATION}={annotation}"
        )


@pytest.mark.long
@pytest.mark.parametrize("method", [{}, RESTIC], ids=["snapshot", "restic"])
def test_backup_is_restored_and_no_release_deletes_a_backup_that_it_cannot_read(cluster, tmp_path, method):
    cluster.profile, cluster.ordinals = PROFILE, (1, 2, 3)
    deploy_cluster(cluster, pc_profile=PROFILE, pc_image=IMAGE)
    if method:
        create_repository(cluster)
    messages = Messages(cluster)
    messages.publish()

    later_id = create_backup(cluster, **method)["id"]
    give_later_schema(cluster, later_id)
    run = run_restore(cluster, "latest", pc_confirm_backup=later_id)
    assert run.failure()["reason"] == "manifest_unknown_schema" and "schema 7" in run.failure()["msg"]
    assert not run.changed and read_journal(cluster) == {}

    current = create_backup(cluster, pc_keep_last=1, **method)
    assert current["removed"] == [] and read_verified_manifest(cluster, current["id"])["schema"] == 6

    # This is what a CronJob does until it gets the new image.
    cluster.env = releases.install_release(releases.SEVENTH, tmp_path)
    earlier = create_backup(cluster, pc_keep_last=1, **method)
    assert earlier["removed"] == [] and read_verified_manifest(cluster, earlier["id"])["schema"] == 2
    cluster.env = {}
    assert list_backup_leftovers(cluster) == []
    assert len(list_snapshot_contents(cluster)) == (0 if method else 9)
    rows = cluster.run_module("pc_backup_info")["backups"]
    reasons = {earlier["id"]: "", current["id"]: "", later_id: "manifest_unknown_schema"}
    assert {row["id"]: row["reason"] for row in rows} == reasons

    run = run_restore(cluster, current["id"])
    assert run.exit_code == 0, run.output
    wait_healthy(cluster)
    assert not messages.count_lost()
