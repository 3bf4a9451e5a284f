# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documented Roles are enough, each right in them is needed, and a missing one is said by name."""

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
from tests.integration.support.playbooks.call_health import probe_health, reason_codes
from tests.integration.support.playbooks.expand_runs import run_expand
from tests.integration.support.playbooks.restore_runs import (
    list_restore_leftovers,
    read_journal,
    roll_back_restore,
    run_restore,
    start_restore,
)
from tests.phrases import Phrase

SPACE_OFF = {"min_free_percent": 0}


@pytest.mark.core
def test_the_documented_roles_are_enough_for_every_playbook(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    cluster.env["K8S_AUTH_KUBECONFIG"] = operator(
        "observe", "deploy", "api-server", "node-statistics"
    ).kubeconfig
    run = cluster.play("deploy")
    assert run.exit_code == 0, run.output
    again = cluster.play("deploy")
    assert again.exit_code == 0 and again.changed == 0, again.output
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
    claims = cluster.run_module("pc_pvc_check")
    assert claims["ok"], claims
    gone = cluster.play("destroy", pc_confirm=NAME, pc_destroy_claims=True)
    assert gone.exit_code == 0, gone.output


@pytest.mark.long
def test_the_documented_roles_are_enough_to_observe_upgrade_and_expand(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    account = operator("observe")
    cluster.play_successfully("deploy", **XFS)
    check_free_space_without_node_statistics(cluster, account.kubeconfig)
    for right in HEALTH_PERMISSIONS:
        admin_takes_away_and_gives_back(cluster, account.kubeconfig, right)

    cluster.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
    account.replace_roles("observe", "upgrade")
    check_upgrade_rollback_and_restart(cluster)

    account.replace_roles("observe", "expand", "node-statistics")
    check_expand(cluster)


def check_free_space_without_node_statistics(cluster: Cluster, kubeconfig: str) -> None:
    """Assert that unknown free space is only a warning, unless a minimum is set."""
    found = probe_health(cluster.namespace, kubeconfig=kubeconfig)
    assert found["healthy"], found["reasons"]
    assert [c["code"] for c in found["concerns"]].count("space_unread") == 3
    found = probe_health(cluster.namespace, kubeconfig=kubeconfig, min_free_percent=10)
    assert reason_codes(found) == {"free_space_unknown"} and all(
        "nodes/proxy" in r["message"] for r in found["reasons"]
    )
    assert probe_health(cluster.namespace, kubeconfig=kubeconfig, **SPACE_OFF)["healthy"]


def admin_takes_away_and_gives_back(cluster: Cluster, kubeconfig: str, right: Permission) -> None:
    kind = "ClusterRole" if right.is_cluster_scoped else "Role"
    name = f"placement-center-observe-{cluster.namespace}"
    role = json.loads(kubectl("get", kind, name, "-n", cluster.namespace, "-o", "json"))
    poorer = {**role, "metadata": {"name": name}, "rules": remove_permission(role["rules"], right)}
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(poorer))
    found = probe_health(
        cluster.namespace, kubeconfig=kubeconfig, **SPACE_OFF, wait_timeout=1 if right.verb == "watch" else 0
    )
    kubectl(
        "apply", "-n", cluster.namespace, "-f", "-", text=json.dumps({**role, "metadata": {"name": name}})
    )
    if right.verb == "watch" or right.resource == "configmaps":  # one shortens a wait, one serves a concern
        return
    assert not found["healthy"] and "forbidden" in reason_codes(found), (right, found)
    said = found.get("msg", "") + " ".join(r["message"] for r in found["reasons"] if r["code"] == "forbidden")
    assert right.verb in said and right.resource.split("/")[0] in said, (right, said)


def check_upgrade_rollback_and_restart(cluster: Cluster) -> None:
    given: dict[str, t.Any] = {"pc_stable_seconds": 0, "quick": False}
    run = cluster.play("upgrade", pc_image="robustmq/placement-center:0.4.0", **given)
    assert run.exit_code == 0 and run.last_result("pc_partition_step")["receipt"]["concerns"] == [], (
        run.output
    )
    back = cluster.play("rollback", **given)
    assert back.exit_code == 0 and back.last_result("pc_rollback")["receipt"]["concerns"] == [], back.output
    again = cluster.play("restart", pc_ordinal=1, **given)
    assert again.exit_code == 0 and again.last_result("pc_restart")["receipt"]["concerns"] == [], again.output
    assert Phrase.EVICTIONS_NOT_BLOCKED not in again.output, "the budget could be closed"


def check_expand(cluster: Cluster) -> None:
    run = run_expand(cluster, "2Gi")
    assert run.exit_code == 0 and run.changed, run.output
    assert [e for e in cluster.get("events")["items"] if e["reason"] == "Expand"], "the Event was written"


def test_a_deployment_asks_for_what_its_proof_will_need(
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
    assert [done["concerns"] for done in (first, second, warm, cold)] == [[], [], [], []]
    assert list_backup_leftovers(cluster) == [], "what was made for a moment could be removed"
    known = cluster.run_module("pc_backup_info", repository=RESTIC["pc_backup_repository"])
    assert [(b["id"], b["counts"]) for b in known["backups"]] == [
        (cold["id"], True),
        (second["id"], True),
    ] and known["unfinished"] == []


@pytest.mark.long
def test_the_documented_roles_are_enough_for_a_restore_and_the_way_back(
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
    begun = start_restore(cluster, second)
    begun.wait_until(
        lambda: read_journal(cluster).get("stopped") and read_journal(cluster)["backup"] == second,
        "the members stopped",
        240,
    )
    begun.kill()
    back = roll_back_restore(cluster, second)
    assert back.exit_code == 0 and back.last_result("pc_restore")["state"] == "rolled_back", back.output
    assert cluster.run_module("pc_health", wait_timeout=90, min_free_percent=0)["healthy"]
    assert list_restore_leftovers(cluster) == [f"configmap/{NAME}-restore"]
