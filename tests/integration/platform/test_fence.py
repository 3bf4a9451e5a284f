# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The shipped policy keeps rights that have no namespace to the namespaces that it names."""

from __future__ import annotations

import json
import typing as t

import pytest

from tests.integration.support.access import another_team
from tests.integration.support.access.operator_account import POLICY_DENIAL, Operator, run_kubectl_as
from tests.integration.support.cluster import Cluster, Object, kubectl

TRIAL = "--dry-run=server"
DELETE = {"spec": {"persistentVolumeReclaimPolicy": "Delete"}}


def content(namespace: str) -> Object:
    """What would make a snapshot of the storage readable in a namespace."""
    spec = {
        "deletionPolicy": "Retain",
        "driver": "team-b.example.com",
        "source": {"snapshotHandle": "1"},
        "volumeSnapshotRef": {"name": "x", "namespace": namespace},
    }
    api, meta = "snapshot.storage.k8s.io/v1", {"name": f"{namespace}-x"}
    return {"apiVersion": api, "kind": "VolumeSnapshotContent", "metadata": meta, "spec": spec}


@pytest.mark.core
def test_an_account_reaches_no_further_than_its_namespaces(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    account = operator("observe", "backup", "restore", "restore-lost", "drill-anywhere", "node-statistics")
    own, ours, theirs = cluster.namespace, f"ours-{cluster.namespace}", f"theirs-{cluster.namespace}"

    def told(*words: str, text: Object | None = None) -> str:
        return run_kubectl_as(account.kubeconfig, *words, text=json.dumps(text) if text else None)

    def patch(volume: str, change: Object) -> str:
        return told("patch", "pv", volume, "--type=merge", "-p", json.dumps(change), TRIAL)

    def create(namespace: str) -> str:
        return told("create", "-f", "-", TRIAL, text=content(namespace))

    with another_team.temporary_released_pv(ours, own), another_team.temporary_released_pv(theirs):
        assert "patched" in patch(theirs, DELETE), "so far the right holds everywhere"
        account.apply_admission_policy(own)
        assert POLICY_DENIAL in patch(theirs, DELETE)
        assert POLICY_DENIAL in patch(theirs, {"spec": {"claimRef": {"namespace": own}}}), "nothing is taken"
        assert POLICY_DENIAL in patch(
            ours, {"spec": {"claimRef": {"namespace": another_team.OTHER_NAMESPACE}}}
        ), "nor given"
        assert "patched" in patch(ours, DELETE)

    assert POLICY_DENIAL in create(another_team.OTHER_NAMESPACE) and "created" in create(own)
    kubectl("create", "-f", "-", text=json.dumps(content(f"theirs-{own}")))
    try:
        assert POLICY_DENIAL in told("delete", "volumesnapshotcontent", f"theirs-{own}-x", TRIAL)
    finally:
        kubectl("delete", "volumesnapshotcontent", f"theirs-{own}-x", "--wait=false")

    assert POLICY_DENIAL in told(
        "create", "service", "clusterip", "x", "--tcp=80", "-n", "kube-system", TRIAL
    )
    assert POLICY_DENIAL in told("delete", "namespace", "kube-node-lease", TRIAL)
    assert "created" in told("create", "namespace", "pc-b-20261125-070501-4f3a-drill", TRIAL)


@pytest.mark.core
def test_of_a_kubelet_it_asks_statistics_alone(cluster: Cluster, operator: t.Callable[..., Operator]) -> None:
    account = operator("observe", "node-statistics")
    node = kubectl("get", "nodes", "-o", "jsonpath={.items[0].metadata.name}")

    def asked(path: str) -> str:
        return run_kubectl_as(account.kubeconfig, "get", "--raw", f"/api/v1/nodes/{node}/proxy/{path}")

    assert '"items"' in asked("pods")
    account.apply_admission_policy(cluster.namespace)
    assert "statistics and its configuration alone" in asked("pods")
    assert '"node"' in asked("stats/summary") and "kubeletconfig" in asked("configz")
