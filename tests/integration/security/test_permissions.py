# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documented Roles are sufficient, each permission is needed, and an error names a missing permission."""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.permissions import (
    HEALTH_PERMISSIONS,
    Permission,
)

from tests.integration.support.access.operator_account import (
    Operator,
    remove_permission,
)
from tests.integration.support.cluster import NAME, XFS, Cluster, kubectl, wait_healthy
from tests.integration.support.playbooks.backup_runs import (
    RESTIC,
    create_backup,
    create_repository,
    list_backup_leftovers,
)
from tests.integration.support.playbooks.call_health import get_reason_codes, probe_health
from tests.integration.support.playbooks.expand_runs import run_expand
from tests.integration.support.playbooks.restore_runs import (
    list_restore_leftovers,
    read_journal,
    roll_back_restore,
    run_restore,
    start_restore,
)
from tests.support.phrases import Phrase

NO_SPACE_CHECK = {"min_free_percent": 0}


@pytest.mark.core
def test_documented_roles_are_enough_for_deploy_status_and_destroy(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    cluster.env["K8S_AUTH_KUBECONFIG"] = operator(
        "observe", "deploy", "api-server", "node-statistics"
    ).kubeconfig
    run = cluster.play("deploy")
    assert run.exit_code == 0, run.output
    second_deploy = cluster.play("deploy")
    assert second_deploy.exit_code == 0 and second_deploy.changed == 0, second_deploy.output
    kubectl(
        "wait",
        "--for=condition=Ready",
        "pod",
        "-l",
        f"component={NAME}",
        "-n",
        cluster.namespace,
        check=False,
    )
    wait_healthy(cluster)
    status = cluster.play("status", pc_must_pass=True)
    assert status.exit_code == 0, status.output
    pvc_check = cluster.run_module("pc_pvc_check")
    assert pvc_check["ok"], pvc_check
    destroy = cluster.play("destroy", pc_confirm=NAME, pc_destroy_claims=True)
    assert destroy.exit_code == 0, destroy.output


@pytest.mark.long
def test_the_documented_roles_are_enough_to_observe_upgrade_and_expand(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    account = operator("observe")
    cluster.play_successfully("deploy", **XFS)
    check_free_space_without_node_statistics(cluster, account.kubeconfig)
    for permission in HEALTH_PERMISSIONS:
        check_health_without_permission(cluster, account.kubeconfig, permission)

    cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
    account.replace_roles("observe", "upgrade")
    check_upgrade_rollback_and_restart(cluster)

    account.replace_roles("observe", "expand", "node-statistics")
    check_expand(cluster)


def check_free_space_without_node_statistics(cluster: Cluster, kubeconfig: str) -> None:
    """Assert that unknown free space is only a warning, unless a minimum is set."""
    health = probe_health(cluster.namespace, kubeconfig=kubeconfig)
    assert health["healthy"], health["reasons"]
    assert [c["code"] for c in health["concerns"]].count("space_unread") == 3
    health = probe_health(cluster.namespace, kubeconfig=kubeconfig, min_free_percent=10)
    assert get_reason_codes(health) == {"free_space_unknown"} and all(
        "nodes/proxy" in r["message"] for r in health["reasons"]
    )
    assert probe_health(cluster.namespace, kubeconfig=kubeconfig, **NO_SPACE_CHECK)["healthy"]


def check_health_without_permission(cluster: Cluster, kubeconfig: str, permission: Permission) -> None:
    kind = "ClusterRole" if permission.is_cluster_scoped else "Role"
    name = f"placement-center-observe-{cluster.namespace}"
    role = json.loads(kubectl("get", kind, name, "-n", cluster.namespace, "-o", "json"))
    reduced_role = {**role, "metadata": {"name": name}, "rules": remove_permission(role["rules"], permission)}
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(reduced_role))
    health = probe_health(
        cluster.namespace,
        kubeconfig=kubeconfig,
        **NO_SPACE_CHECK,
        wait_timeout=1 if permission.verb == "watch" else 0,
    )
    kubectl(
        "apply", "-n", cluster.namespace, "-f", "-", text=json.dumps({**role, "metadata": {"name": name}})
    )
    # Watching only shortens a wait, and ConfigMaps are only read for a warning.
    if permission.verb == "watch" or permission.resource == "configmaps":
        return
    assert not health["healthy"] and "forbidden" in get_reason_codes(health), (permission, health)
    messages = health.get("msg", "") + " ".join(
        r["message"] for r in health["reasons"] if r["code"] == "forbidden"
    )
    assert permission.verb in messages and permission.resource.split("/")[0] in messages, (
        permission,
        messages,
    )


def check_upgrade_rollback_and_restart(cluster: Cluster) -> None:
    variables: dict[str, t.Any] = {"pc_stable_seconds": 0, "quick": False}
    run = cluster.play("upgrade", pc_image="robustmq/placement-center:0.4.0", **variables)
    assert run.exit_code == 0 and run.last_result("pc_partition_step")["receipt"]["concerns"] == [], (
        run.output
    )
    rollback = cluster.play("rollback", **variables)
    assert rollback.exit_code == 0 and rollback.last_result("pc_rollback")["receipt"]["concerns"] == [], (
        rollback.output
    )
    restart = cluster.play("restart", pc_ordinal=1, **variables)
    assert restart.exit_code == 0 and restart.last_result("pc_restart")["receipt"]["concerns"] == [], (
        restart.output
    )
    assert Phrase.EVICTIONS_NOT_BLOCKED not in restart.output, "evictions could be blocked"


def check_expand(cluster: Cluster) -> None:
    run = run_expand(cluster, "2Gi")
    assert run.exit_code == 0 and run.changed, run.output
    assert [e for e in cluster.get("events")["items"] if e["reason"] == "Expand"], "the Event was written"


def test_deploy_fails_before_any_write_without_a_permission_that_its_health_check_needs(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    cluster.env["K8S_AUTH_KUBECONFIG"] = operator(
        "observe", "deploy", "api-server", without=Permission("list", "events")
    ).kubeconfig
    failure = cluster.play("deploy").failure()
    assert failure["reason"] == "forbidden" and "list events" in failure["msg"]
    assert cluster.get("configmap")["items"] == [
        c for c in cluster.get("configmap")["items"] if c["metadata"]["name"] == "kube-root-ca.crt"
    ]


@pytest.mark.long
def test_the_documented_roles_are_enough_for_a_backup_of_every_kind(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    kubeconfig = operator("observe", "backup").kubeconfig
    assert cluster.play("deploy").exit_code == 0
    wait_healthy(cluster)
    create_repository(cluster)
    cluster.env["K8S_AUTH_KUBECONFIG"] = kubeconfig
    first = create_backup(cluster)
    second = create_backup(cluster, pc_keep_last=1)
    assert second["removed"] == [first["id"]] and second["level"] == 2
    warm = create_backup(cluster, **RESTIC)
    cold = create_backup(cluster, **RESTIC, pc_backup_source="cold", pc_keep_last=1)
    assert cold["removed"] == [warm["id"]] and cold["level"] == 2
    assert [backup["concerns"] for backup in (first, second, warm, cold)] == [[], [], [], []]
    assert list_backup_leftovers(cluster) == [], "the temporary objects could be deleted"
    info = cluster.run_module("pc_backup_info", repository=RESTIC["pc_backup_repository"])
    assert [(b["id"], b["counts"]) for b in info["backups"]] == [
        (cold["id"], True),
        (second["id"], True),
    ] and info["unfinished"] == []


@pytest.mark.long
def test_the_documented_roles_are_enough_for_a_restore_and_its_rollback(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    kubeconfig = operator("observe", "restore", "api-server").kubeconfig
    assert cluster.play("deploy", pc_network_policy=False).exit_code == 0
    wait_healthy(cluster)
    create_repository(cluster)
    first, second = create_backup(cluster)["id"], create_backup(cluster, **RESTIC)["id"]
    cluster.env["K8S_AUTH_KUBECONFIG"] = kubeconfig
    run = run_restore(cluster, first)
    assert run.exit_code == 0 and run.last_result("pc_restore")["concerns"] == [], run.output
    assert [e for e in cluster.get("events")["items"] if e["reason"] == "Restore"], "the Event was written"
    restore = start_restore(cluster, second)
    restore.wait_until(
        lambda: read_journal(cluster).get("stopped") and read_journal(cluster)["backup"] == second,
        "the members stopped",
        240,
    )
    restore.kill()
    rollback = roll_back_restore(cluster, second)
    assert rollback.exit_code == 0 and rollback.last_result("pc_restore")["state"] == "rolled_back", (
        rollback.output
    )
    assert cluster.run_module("pc_health", wait_timeout=90, min_free_percent=0)["healthy"]
    assert list_restore_leftovers(cluster) == [f"configmap/{NAME}-restore"]
