# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A guarded PVC that is deleted while all members are down never leads to a member with an empty volume.

``replace_member`` or ``restore`` repairs the cluster afterwards.
"""

from __future__ import annotations

import json
import time
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import table

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.replace_runs import find_member_pvc, run_replace
from tests.integration.support.playbooks.restore_runs import run_restore
from tests.integration.support.playbooks.upgrade_runs import (
    list_unready_members,
    read_pod_uid,
    wait_for_condition,
)

GUARD_FINALIZER = "placement-center.robustmq.io/guard"
GUARD_ON = {"pc_guard_claims": True}
FIRST_PVC = f"data-{NAME}-0"


def read_guard_states(cluster: Cluster) -> list[bool]:
    return [GUARD_FINALIZER in find_member_pvc(cluster, o)["metadata"]["finalizers"] for o in range(3)]


def set_ordinal_range(cluster: Cluster, start: int, replicas: int) -> None:
    patch = json.dumps({"spec": {"ordinals": {"start": start}, "replicas": replicas}})
    kubectl("patch", "statefulset", NAME, "-n", cluster.namespace, "-p", patch)


def list_pod_names(cluster: Cluster) -> list[str]:
    return [p["metadata"]["name"] for p in cluster.get("pods")["items"]]


def has_only_ready_members(cluster: Cluster, *ordinals: int) -> bool:
    """Return whether exactly these members have pods, and all of them are Ready."""
    names = [f"{NAME}-{o}" for o in ordinals]
    return list_pod_names(cluster) == names and not set(names) & set(list_unready_members(cluster))


def have_caught_up(cluster: Cluster, *ordinals: int) -> bool:
    health = probe_health(cluster.namespace)
    has_leader = health["groups"][0]["leader"] is not None
    return has_leader and not {reason["member"] for reason in health["reasons"]} & set(ordinals)


def test_pvc_deleted_while_all_members_are_down_is_guarded_and_blocks_its_pod_until_replaced(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    kubeconfig = operator("operator", table.READ_KUBELETS).kubeconfig
    cluster.env["K8S_AUTH_KUBECONFIG"] = kubeconfig
    first = cluster.play("deploy", **GUARD_ON)
    assert first.exit_code == 0 and read_guard_states(cluster) == [True] * 3, first.output
    versions = cluster.read_resource_versions()
    second_deploy = cluster.play("deploy", **GUARD_ON)
    assert (
        second_deploy.exit_code == 0
        and second_deploy.changed == 0
        and cluster.read_resource_versions() == versions
    ), second_deploy.output
    with Writer(cluster) as writer:
        wait_for_condition(lambda: len(writer.acknowledged) > 50, "writes are acknowledged")
    old_uid = find_member_pvc(cluster, 0)["metadata"]["uid"]
    set_ordinal_range(cluster, 0, 0)
    wait_for_condition(lambda: not list_pod_names(cluster), "all members are down")
    kubectl("delete", "pvc", FIRST_PVC, "-n", cluster.namespace, "--wait=false")
    set_ordinal_range(cluster, 0, 3)
    for _second in range(10):
        assert f"{NAME}-0" not in list_pod_names(cluster), "no member starts on an empty volume"
        time.sleep(1)
    assert (
        find_member_pvc(cluster, 0)["metadata"]["uid"] == old_uid
        and "deletionTimestamp" in find_member_pvc(cluster, 0)["metadata"]
    )
    health = probe_health(cluster.namespace)
    (reason,) = [r for r in health["reasons"] if r["code"] == "claim_terminating"]
    assert reason["member"] == 0 and "guard" in reason["message"] and not health["healthy"]
    plan_without_guard = cluster.play("deploy", "--check")
    assert [
        a["name"]
        for a in plan_without_guard.last_result("pc_apply")["actions"]
        if a["kind"] == "PersistentVolumeClaim"
    ] == [f"data-{NAME}-{o}" for o in (1, 2)], plan_without_guard.output
    set_ordinal_range(cluster, 1, 2)
    wait_for_condition(lambda: has_only_ready_members(cluster, 1, 2), "the majority that has the data serves")
    set_ordinal_range(cluster, 0, 3)
    wait_for_condition(lambda: have_caught_up(cluster, 1, 2), "members 1 and 2 have caught up")
    other_pod_uids = [read_pod_uid(cluster, o) for o in (1, 2)]
    replacement = run_replace(cluster, 0)
    assert replacement.exit_code == 0, replacement.output
    assert (
        find_member_pvc(cluster, 0)["metadata"]["uid"] != old_uid
        and [read_pod_uid(cluster, o) for o in (1, 2)] == other_pod_uids
    )
    wait_healthy(cluster)
    assert writer.acknowledged and writer.find_lost_writes() == []
    assert read_guard_states(cluster) == [True] * 3
    destroy = cluster.play("destroy", pc_confirm=NAME, pc_destroy_claims=True)
    assert destroy.exit_code == 0, destroy.output
    wait_for_condition(lambda: cluster.get("pvc")["items"] == [], "the guarded PVCs are deleted")


@pytest.mark.long
def test_restore_replaces_guarded_pvcs_that_were_all_deleted(cluster: Cluster) -> None:
    assert cluster.play("deploy", **GUARD_ON).exit_code == 0 and read_guard_states(cluster) == [True] * 3
    with Writer(cluster) as writer:
        wait_for_condition(lambda: len(writer.acknowledged) > 50, "writes are acknowledged")
    backup = create_backup(cluster)["id"]
    old_uids = [find_member_pvc(cluster, o)["metadata"]["uid"] for o in range(3)]
    set_ordinal_range(cluster, 0, 0)
    wait_for_condition(lambda: not list_pod_names(cluster), "all members are down")
    kubectl("delete", "pvc", *(f"data-{NAME}-{o}" for o in range(3)), "-n", cluster.namespace, "--wait=false")
    set_ordinal_range(cluster, 0, 3)
    time.sleep(5)
    assert (
        list_pod_names(cluster) == []
        and [find_member_pvc(cluster, o)["metadata"]["uid"] for o in range(3)] == old_uids
    )
    run = run_restore(cluster, backup)
    assert run.exit_code == 0, run.output
    assert not set(old_uids) & {find_member_pvc(cluster, o)["metadata"]["uid"] for o in range(3)}
    wait_healthy(cluster)
    assert writer.acknowledged and writer.find_lost_writes() == []
    second_deploy = cluster.play("deploy", **GUARD_ON)
    assert second_deploy.exit_code == 0 and read_guard_states(cluster) == [True] * 3, second_deploy.output
