# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A user who can edit only ConfigMaps cannot make a playbook change another team's volume or start a pod."""

from __future__ import annotations

import json

import pytest

from tests.integration.support.access import another_team
from tests.integration.support.access.attacks import FAKE_BACKUP_ID, build_config_map, build_forged_journal
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.expand_runs import run_expand
from tests.integration.support.playbooks.restore_runs import roll_back_restore
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster, wait_for_condition

FOREIGN_VOLUME = "pc-restore-volume-of-team-b"


def apply_object(cluster: Cluster, manifest: Object) -> None:
    """Apply an object in the cluster's namespace."""
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(manifest))


def check_forged_journal_changes_no_volume(cluster: Cluster) -> None:
    old_pvc = {"uid": "x", "labels": {}, "spec": {}}
    with another_team.temporary_released_pv(FOREIGN_VOLUME):
        before = another_team.read_pv_spec(FOREIGN_VOLUME)
        for changes in ({"new": {"0": FOREIGN_VOLUME}}, {"old": {"0": [old_pvc, FOREIGN_VOLUME]}}):
            apply_object(cluster, build_forged_journal(cluster.namespace, **changes))
            assert roll_back_restore(cluster, FAKE_BACKUP_ID).failure()["reason"] == "volume_foreign"
        apply_object(cluster, build_forged_journal("kube-system"))
        assert roll_back_restore(cluster, FAKE_BACKUP_ID).failure()["reason"] == "journal_foreign"
        assert another_team.read_pv_spec(FOREIGN_VOLUME) == before

    kubectl("delete", "configmap", f"{NAME}-restore", "-n", cluster.namespace)
    create_backup(cluster)  # also creates the signing key
    apply_object(cluster, build_forged_journal(cluster.namespace))
    assert roll_back_restore(cluster, FAKE_BACKUP_ID).failure()["reason"] == "journal_unproven"
    kubectl("delete", "configmap", f"{NAME}-restore", "-n", cluster.namespace)
    wait_healthy(cluster)


def check_forged_configmap_creates_no_other_statefulset(cluster: Cluster) -> None:
    live = cluster.get("statefulset", NAME)
    original = {"apiVersion": "apps/v1", "kind": "StatefulSet", "spec": live["spec"]}
    original["metadata"] = {
        key: live["metadata"][key] for key in ("name", "namespace", "labels", "annotations")
    }
    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace, "--cascade=orphan")
    wait_for_condition(
        lambda: not kubectl("get", "statefulset", "-n", cluster.namespace, "-o", "name"),
        "the StatefulSet is deleted",
    )

    forged = json.loads(json.dumps(original))
    forged["spec"]["template"]["spec"]["hostNetwork"] = True
    record = {"uid": live["metadata"]["uid"], "managers": []}
    apply_object(cluster, build_config_map(f"{NAME}-recreate", {**record, "set": forged}))
    assert run_expand(cluster, "1Gi").failure()["reason"] == "recreate_pending"
    assert not kubectl("get", "statefulset", "-n", cluster.namespace, "-o", "name")

    apply_object(cluster, build_config_map(f"{NAME}-recreate", {**record, "set": original}))
    run = run_expand(cluster, "1Gi")
    assert run.exit_code == 0 and run.last_result("pc_pvc_grow")["repaired"], run.output
    wait_healthy(cluster)


@pytest.mark.long
def test_forged_configmaps_cannot_make_expand_create_a_statefulset_or_restore_change_a_foreign_pv(
    cluster: Cluster,
) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    check_forged_configmap_creates_no_other_statefulset(cluster)
    check_forged_journal_changes_no_volume(cluster)
