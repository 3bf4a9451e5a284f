# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only the account that deployed a protected cluster can delete it."""

from __future__ import annotations

from collections.abc import Callable

from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import table

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.access.protection import can_delete
from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks import restore_runs
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.upgrade_runs import deploy_cluster, list_unready_members


def test_protected_cluster_can_be_deleted_only_by_destroy_with_an_allowed_account(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    account = operator("operator", table.PROTECT)
    cluster.env["K8S_AUTH_KUBECONFIG"] = str(account.kubeconfig)

    assert cluster.play("deploy", "--check", pc_protect=True).last_result("pc_protect")["changed"]
    deploy_cluster(cluster, pc_protect=True)
    wait_until(lambda: not can_delete(cluster, "statefulset", NAME))
    assert not can_delete(cluster, "pvc", f"data-{NAME}-1")
    assert not can_delete(cluster, "namespace", cluster.namespace)
    assert not can_delete(cluster, "--raw", f"/api/v1/namespaces/{cluster.namespace}/persistentvolumeclaims")
    assert can_delete(cluster, "pod", f"{NAME}-1")
    for users in ([], [f"system:serviceaccount:{cluster.namespace}:operator"]):
        assert not cluster.run_module("pc_protect", users=users)["changed"]

    as_other_user = Cluster(cluster.namespace)
    before = list_unready_members(as_other_user), restore_runs.read_bound_pv_names(as_other_user)
    for run in (
        restore_runs.run_restore(as_other_user, create_backup(as_other_user)["id"]),
        as_other_user.play("destroy", pc_confirm=NAME),
    ):
        assert "pc_protect_users" in run.failure()["msg"], run.output
    assert (list_unready_members(as_other_user), restore_runs.read_bound_pv_names(as_other_user)) == before

    run = cluster.play("destroy", pc_confirm=NAME, pc_destroy_claims=True)
    assert run.exit_code == 0, run.output
    assert cluster.namespace not in kubectl(
        "get", "validatingadmissionpolicy,validatingadmissionpolicybinding"
    )
