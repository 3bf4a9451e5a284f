# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documented Roles are sufficient, each permission is needed, and an error names a missing permission."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Callable
from unittest import mock

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import needs, table
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.check import (
    find_missing_permissions,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import (
    Permission,
    Target,
)

from tests.compatibility.recordings import load_roles_of_0_6_0
from tests.integration.support.access.operator_account import (
    Operator,
    build_role,
    remove_permission,
)
from tests.integration.support.cluster import NAME, XFS, Cluster, kubectl, wait_healthy
from tests.integration.support.playbooks.backup_runs import (
    RESTIC,
    create_backup,
    create_repository,
    expect_backup_failure,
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
from tests.support.messages import mentions
from tests.support.phrases import Phrase

NO_SPACE_CHECK = {"min_free_percent": 0}
HEALTH_PERMISSIONS = [
    *(each for rule in table.MEMBER_HEALTH_RULES for each in rule.list_permissions(Target("any", NAME))),
    Permission("get", "nodes"),
]


@pytest.mark.core
def test_documented_roles_are_enough_for_deploy_status_and_destroy(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    cluster.env["K8S_AUTH_KUBECONFIG"] = operator("operator", table.READ_KUBELETS).kubeconfig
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
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    account = operator("observer")
    cluster.play_successfully("deploy", **XFS)
    check_free_space_without_node_statistics(cluster, account.kubeconfig)
    for permission in HEALTH_PERMISSIONS:
        check_health_without_permission(cluster, account.kubeconfig, permission)

    cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
    account.replace_roles("operator", table.READ_KUBELETS)
    check_upgrade_rollback_and_restart(cluster)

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
    kind = "Role" if permission.namespace else "ClusterRole"
    name = f"placement-center-observer-{cluster.namespace}"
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
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    cluster.env["K8S_AUTH_KUBECONFIG"] = operator("operator", without=Permission("list", "events")).kubeconfig
    failure = cluster.play("deploy").failure()
    assert failure["reason"] == "forbidden" and "list events" in failure["msg"]
    assert cluster.get("configmap")["items"] == [
        c for c in cluster.get("configmap")["items"] if c["metadata"]["name"] == "kube-root-ca.crt"
    ]


def grant_roles_of_0_6_0(account: Operator, *sources: str) -> None:
    """Give the account only what these files or scheduled Jobs of release 0.6.0 had."""
    account.remove()
    for source in sources:
        for kind, rules in load_roles_of_0_6_0()[source].items():
            role = build_role("Role" if kind == "DrillRole" else kind, source.removesuffix(".yml"), rules)
            if kind == "DrillRole":
                role["metadata"]["namespace"] = f"{account.cluster.namespace}-drill"
            account.grant(role)


@pytest.mark.long
def test_account_with_the_roles_of_0_6_0_gets_its_result_or_one_error_before_any_write(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    account = operator()
    cluster.play_successfully("deploy")
    wait_healthy(cluster)
    create_repository(cluster)
    check_error_names_the_role_file_to_apply(cluster, account)
    check_old_jobs_still_run(cluster, account)


def check_error_names_the_role_file_to_apply(cluster: Cluster, account: Operator) -> None:
    grant_roles_of_0_6_0(account, "observe.yml", "upgrade.yml")
    limited = {"pc_kubeconfig": account.kubeconfig}
    cluster.play_successfully("status", pc_must_pass=True, **limited)
    variables = {"pc_image": "robustmq/placement-center:0.4.0", **limited}
    before = cluster.read_resource_versions(), cluster.get("lease")["items"]
    for flags in ((), ("--check",)):
        failure = cluster.play("upgrade", *flags, **variables).failure()
        assert failure["reason"] == "forbidden" and "docs/permissions/operator.yml" in failure["hint"], (
            failure
        )
        assert mentions(failure["msg"], "pods/portforward", "secrets", "list persistentvolumes"), failure
    assert (cluster.read_resource_versions(), cluster.get("lease")["items"]) == before

    # Without the list of rules, as with another authorizer, the access reviews give the same answer.
    kube, target = Kube({"kubeconfig": account.kubeconfig}), Target(cluster.namespace, NAME)
    missing = find_missing_permissions(kube, target, needs.for_operation(ModuleOptions.from_params({})))
    with mock.patch.object(kube, "list_rules", return_value=[]):
        assert (
            find_missing_permissions(kube, target, needs.for_operation(ModuleOptions.from_params({})))
            == missing
            != {}
        )

    account.replace_roles("operator")
    cluster.play_successfully("upgrade", "--check", **variables)


def check_old_jobs_still_run(cluster: Cluster, account: Operator) -> None:
    limited, drill_namespace = {"pc_kubeconfig": account.kubeconfig}, f"{cluster.namespace}-drill"
    grant_roles_of_0_6_0(account, "snapshot-job")
    assert create_backup(cluster, **limited)["level"] == 2
    failure = expect_backup_failure(cluster, **RESTIC, pc_backup_source="cold", **limited)
    assert failure["reason"] == "forbidden" and f"patch statefulsets named {NAME}" in failure["msg"], failure

    grant_roles_of_0_6_0(account, "cold-job")
    kubectl("create", "quota", "members", "-n", cluster.namespace, "--hard=pods=10")
    assert create_backup(cluster, **RESTIC, pc_backup_source="cold", **limited)["level"] == 2

    grant_roles_of_0_6_0(account, "status-job")
    cluster.play_successfully("status", pc_must_pass=True, pc_backup_max_age=1, **limited)

    kubectl("create", "namespace", drill_namespace)
    try:
        grant_roles_of_0_6_0(account, "drill-job")
        cluster.play_successfully("drill", pc_drill_namespace=drill_namespace, **limited)
    finally:
        kubectl("delete", "namespace", drill_namespace, "--wait=false")


@pytest.mark.long
def test_the_documented_roles_are_enough_for_a_backup_of_every_kind(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    kubeconfig = operator("backup").kubeconfig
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
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    kubeconfig = operator("operator").kubeconfig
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
