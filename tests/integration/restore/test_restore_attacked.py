# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Somebody who may edit ConfigMaps, and nothing more, has the operator neither touch a volume of another team
nor start a pod.
"""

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

VOLUME = "pc-restore-volume-of-team-b"


def planted(cluster: Cluster, found: Object) -> None:
    """Left in the cluster's namespace."""
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(found))


def check_forged_journal_changes_no_volume(cluster: Cluster) -> None:
    old = {"uid": "x", "labels": {}, "spec": {}}
    with another_team.temporary_released_pv(VOLUME):
        before = another_team.read_pv_spec(VOLUME)
        for changes in ({"new": {"0": VOLUME}}, {"old": {"0": [old, VOLUME]}}):
            planted(cluster, build_forged_journal(cluster.namespace, **changes))
            assert roll_back_restore(cluster, FAKE_BACKUP_ID).failure()["reason"] == "volume_foreign"
        planted(cluster, build_forged_journal("kube-system"))
        assert roll_back_restore(cluster, FAKE_BACKUP_ID).failure()["reason"] == "journal_foreign"
        assert another_team.read_pv_spec(VOLUME) == before

    kubectl("delete", "configmap", f"{NAME}-restore", "-n", cluster.namespace)
    create_backup(cluster)  # and with it a key
    planted(cluster, build_forged_journal(cluster.namespace))
    assert roll_back_restore(cluster, FAKE_BACKUP_ID).failure()["reason"] == "journal_unproven"
    kubectl("delete", "configmap", f"{NAME}-restore", "-n", cluster.namespace)
    wait_healthy(cluster)


def check_forged_configmap_creates_no_other_statefulset(cluster: Cluster) -> None:
    live = cluster.get("statefulset", NAME)
    kept = {"apiVersion": "apps/v1", "kind": "StatefulSet", "spec": live["spec"]}
    kept["metadata"] = {key: live["metadata"][key] for key in ("name", "namespace", "labels", "annotations")}
    kubectl("delete", "statefulset", NAME, "-n", cluster.namespace, "--cascade=orphan")
    wait_for_condition(
        lambda: not kubectl("get", "statefulset", "-n", cluster.namespace, "-o", "name"), "the set gone"
    )

    evil = json.loads(json.dumps(kept))
    evil["spec"]["template"]["spec"]["hostNetwork"] = True
    note = {"uid": live["metadata"]["uid"], "managers": []}
    planted(cluster, build_config_map(f"{NAME}-recreate", {**note, "set": evil}))
    assert run_expand(cluster, "1Gi").failure()["reason"] == "recreate_pending"
    assert not kubectl("get", "statefulset", "-n", cluster.namespace, "-o", "name")

    planted(cluster, build_config_map(f"{NAME}-recreate", {**note, "set": kept}))
    run = run_expand(cluster, "1Gi")
    assert run.exit_code == 0 and run.last_result("pc_pvc_grow")["repaired"], run.output
    wait_healthy(cluster)


@pytest.mark.long
def test_forged_configmaps_create_no_statefulset_and_change_no_volume(cluster: Cluster) -> None:
    deploy_cluster(cluster)
    wait_healthy(cluster)
    check_forged_configmap_creates_no_other_statefulset(cluster)
    check_forged_journal_changes_no_volume(cluster)
