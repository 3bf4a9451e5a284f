# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The shipped admission policy limits cluster-wide permissions to the namespaces that the policy lists."""

from __future__ import annotations

import json
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import table

from tests.integration.support.access import another_team
from tests.integration.support.access.operator_account import POLICY_DENIAL, Operator, run_kubectl_as
from tests.integration.support.cluster import Cluster, Object, kubectl

DRY_RUN = "--dry-run=server"
RECLAIM_DELETE = {"spec": {"persistentVolumeReclaimPolicy": "Delete"}}


@pytest.mark.core
def test_admission_policy_limits_cluster_wide_permissions_to_the_listed_namespaces(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    account = operator(
        "operator",
        table.CREATE_NAMESPACE,
        table.IMPORT_SNAPSHOTS,
        table.DRILL_ANYWHERE,
        table.TEST_BROKER_ANYWHERE,
        table.READ_KUBELETS,
    )
    own_namespace, own_pv, foreign_pv = (
        cluster.namespace,
        f"ours-{cluster.namespace}",
        f"theirs-{cluster.namespace}",
    )

    def run_kubectl(*args: str, text: Object | None = None) -> str:
        return run_kubectl_as(account.kubeconfig, *args, text=json.dumps(text) if text else None)

    def patch(volume: str, change: Object) -> str:
        return run_kubectl("patch", "pv", volume, "--type=merge", "-p", json.dumps(change), DRY_RUN)

    def create(namespace: str) -> str:
        return run_kubectl("create", "-f", "-", DRY_RUN, text=another_team.build_snapshot_content(namespace))

    with (
        another_team.temporary_released_pv(own_pv, own_namespace),
        another_team.temporary_released_pv(foreign_pv),
    ):
        assert "patched" in patch(foreign_pv, RECLAIM_DELETE), "without the policy, any PV can be patched"
        account.apply_admission_policy(own_namespace)
        assert POLICY_DENIAL in patch(foreign_pv, RECLAIM_DELETE)
        assert POLICY_DENIAL in patch(foreign_pv, {"spec": {"claimRef": {"namespace": own_namespace}}}), (
            "another team's PV cannot be taken"
        )
        assert POLICY_DENIAL in patch(
            own_pv, {"spec": {"claimRef": {"namespace": another_team.OTHER_NAMESPACE}}}
        ), "a PV cannot be given to another team"
        assert "patched" in patch(own_pv, RECLAIM_DELETE)

    assert POLICY_DENIAL in create(another_team.OTHER_NAMESPACE) and "created" in create(own_namespace)
    kubectl(
        "create", "-f", "-", text=json.dumps(another_team.build_snapshot_content(f"theirs-{own_namespace}"))
    )
    try:
        assert POLICY_DENIAL in run_kubectl(
            "delete", "volumesnapshotcontent", f"theirs-{own_namespace}-x", DRY_RUN
        )
    finally:
        kubectl("delete", "volumesnapshotcontent", f"theirs-{own_namespace}-x", "--wait=false")

    assert POLICY_DENIAL in run_kubectl(
        "create", "service", "clusterip", "x", "--tcp=80", "-n", "kube-system", DRY_RUN
    )
    assert POLICY_DENIAL in run_kubectl("delete", "namespace", "kube-node-lease", DRY_RUN)
    assert "created" in run_kubectl("create", "namespace", "pc-b-20261125-070501-4f3a-drill", DRY_RUN)


@pytest.mark.core
def test_admission_policy_limits_node_proxy_requests_to_the_kubelets_statistics_and_configuration(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    account = operator("observer", table.READ_KUBELETS)
    node = kubectl("get", "nodes", "-o", "jsonpath={.items[0].metadata.name}")

    def get_from_kubelet(path: str) -> str:
        return run_kubectl_as(account.kubeconfig, "get", "--raw", f"/api/v1/nodes/{node}/proxy/{path}")

    assert '"items"' in get_from_kubelet("pods")
    account.apply_admission_policy(cluster.namespace)
    assert "only for its statistics and its configuration" in get_from_kubelet("pods")
    assert '"node"' in get_from_kubelet("stats/summary") and "kubeletconfig" in get_from_kubelet("configz")
