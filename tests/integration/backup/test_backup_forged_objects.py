# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup's cleanup destroys no data, whatever a user with access only to the namespace forges."""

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

FOREIGN_PV = "pc-volume-of-team-b"


def check_edited_configmaps_delete_no_snapshot(cluster: Cluster, relabelled_id: str) -> None:
    emptied_id = create_backup(cluster)["id"]
    before = {o["metadata"]["uid"] for o in list_snapshot_contents(cluster)}
    assert len(before) == 2

    namespace_flags = ("-n", cluster.namespace)
    kubectl(
        "label",
        "cm",
        f"{NAME}-b-{relabelled_id}",
        f"{LABEL_PREFIX}/backup-state=unfinished",
        "--overwrite",
        *namespace_flags,
    )
    data = cluster.get("configmap", f"{NAME}-b-{emptied_id}")["data"]
    manifest = {**json.loads(data["manifest.json"]), "data": {}}
    patch = json.dumps({"data": {"manifest.json": json.dumps(manifest)}})
    kubectl("patch", "cm", f"{NAME}-b-{emptied_id}", "--type=merge", "-p", patch, *namespace_flags)

    assert create_backup(cluster)["cleaned"] == []
    after = {o["metadata"]["uid"]: o["spec"]["deletionPolicy"] for o in list_snapshot_contents(cluster)}
    assert before < after.keys() and set(after.values()) == {"Retain"}
    assert len(cluster.get("volumesnapshot")["items"]) == 3


def create_forged_pvc(cluster: Cluster, name: str) -> None:
    """Create a PVC that looks like the leftover of a killed backup, and that names the foreign PV."""
    pvc = attacks.build_forged_pvc(
        name, FOREIGN_PV, {f"{LABEL_PREFIX}/set": NAME, f"{LABEL_PREFIX}/backup": attacks.FAKE_BACKUP_ID}
    )
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(pvc))


def check_forged_pvc_deletes_no_foreign_volume(cluster: Cluster) -> str:
    """Return the ID of the backup that deleted the forged PVC."""
    forged_name = f"{NAME}-b-{attacks.FAKE_BACKUP_ID}-source"
    with another_team.temporary_released_pv(FOREIGN_PV):
        create_forged_pvc(cluster, forged_name)
        create_forged_pvc(cluster, "x")
        backup = create_backup(cluster)
        assert backup["cleaned"] == [f"PersistentVolumeClaim/{forged_name}"]
        assert another_team.read_pv_spec(FOREIGN_PV)["persistentVolumeReclaimPolicy"] == "Retain"
        pvc_names = [o["metadata"]["name"] for o in cluster.get("pvc")["items"]]
        assert "x" in pvc_names and forged_name not in pvc_names
    kubectl("delete", "pvc", "x", "-n", cluster.namespace)
    return str(backup["id"])


@pytest.mark.long
def test_backup_cleanup_deletes_no_volume_or_snapshot_that_a_forged_pvc_or_config_map_points_to(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    backup_id = check_forged_pvc_deletes_no_foreign_volume(cluster)
    check_edited_configmaps_delete_no_snapshot(cluster, backup_id)
