# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What somebody with rights in the namespace alone leaves for the next backup to sweep destroys nothing."""

from __future__ import annotations

import json

import pytest

from tests.integration.support.access import another_team, attacks
from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.playbooks.backup_runs import (
    LABEL_PREFIX,
    create_backup,
    list_snapshot_contents,
)
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster

VOLUME = "pc-volume-of-team-b"


def check_edited_configmaps_delete_no_snapshot(cluster: Cluster, labelled: str) -> None:
    emptied = create_backup(cluster)["id"]
    before = {o["metadata"]["uid"] for o in list_snapshot_contents(cluster)}
    assert len(before) == 2

    space = ("-n", cluster.namespace)
    kubectl(
        "label",
        "cm",
        f"{NAME}-b-{labelled}",
        f"{LABEL_PREFIX}/backup-state=unfinished",
        "--overwrite",
        *space,
    )
    told = cluster.get("configmap", f"{NAME}-b-{emptied}")["data"]
    paper = {**json.loads(told["manifest.json"]), "data": {}}
    patch = json.dumps({"data": {"manifest.json": json.dumps(paper)}})
    kubectl("patch", "cm", f"{NAME}-b-{emptied}", "--type=merge", "-p", patch, *space)

    assert create_backup(cluster)["cleaned"] == []
    after = {o["metadata"]["uid"]: o["spec"]["deletionPolicy"] for o in list_snapshot_contents(cluster)}
    assert before < after.keys() and set(after.values()) == {"Retain"}
    assert len(cluster.get("volumesnapshot")["items"]) == 3


def planted(cluster: Cluster, name: str) -> None:
    """A claim that looks like a killed backup's, and names that volume."""
    found = attacks.build_forged_pvc(
        name, VOLUME, {f"{LABEL_PREFIX}/set": NAME, f"{LABEL_PREFIX}/backup": attacks.FAKE_BACKUP_ID}
    )
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(found))


def check_forged_pvc_deletes_no_foreign_volume(cluster: Cluster) -> str:
    """Return the ID of the backup that deleted the forged PVC."""
    like_ours = f"{NAME}-b-{attacks.FAKE_BACKUP_ID}-source"
    with another_team.temporary_released_pv(VOLUME):
        planted(cluster, like_ours)
        planted(cluster, "x")
        backup = create_backup(cluster)
        assert backup["cleaned"] == [f"PersistentVolumeClaim/{like_ours}"]
        assert another_team.read_pv_spec(VOLUME)["persistentVolumeReclaimPolicy"] == "Retain"
        claims = [o["metadata"]["name"] for o in cluster.get("pvc")["items"]]
        assert "x" in claims and like_ours not in claims
    kubectl("delete", "pvc", "x", "-n", cluster.namespace)
    return str(backup["id"])


@pytest.mark.long
def test_forged_objects_make_a_backup_delete_no_volume_or_snapshot(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    backup_id = check_forged_pvc_deletes_no_foreign_volume(cluster)
    check_edited_configmaps_delete_no_snapshot(cluster, backup_id)
