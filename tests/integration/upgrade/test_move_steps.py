# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drain's write rate check, on one node.

The member "moves" to the node that it is on. Its volume is slow to mount, as if it had to be attached.
"""

from __future__ import annotations

import json
import typing as t
from collections.abc import Iterator
from unittest import mock

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes import drain
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.connection import AUTH_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.context import (
    CLUSTER_SPEC,
    ModuleContext,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade import (
    drain as drain_run,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.moves import (
    node_changes,
)
from ansible_collections.robustmq.placement_center.plugins.modules import pc_restart

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.upgrade_runs import (
    deploy_cluster,
    read_pod_uid,
    wait_for_writes,
)

MOUNT_SECONDS = 8
MEMBER_PODS = {f"{NAME}-{ordinal}" for ordinal in (1, 2, 3)}


@pytest.fixture
def slow_volumes(cluster: Cluster) -> Iterator[Object]:
    """Yield the variables for deploying v0_4 on volumes that are slow to mount."""
    storage_class = {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": cluster.namespace},
        "provisioner": "ebs.csi.aws.com",
        "parameters": {"attachDelay": f"{MOUNT_SECONDS}s"},
        "reclaimPolicy": "Retain",
        "volumeBindingMode": "WaitForFirstConsumer",
    }
    kubectl("create", "-f", "-", text=json.dumps(storage_class))
    try:
        cluster.profile, image, _groups = GENERATIONS[-1]
        cluster.ordinals = (1, 2, 3)
        yield {"pc_image": image, "pc_storage_class": cluster.namespace, "pc_storage_class_managed": False}
    finally:
        kubectl("delete", "storageclass", cluster.namespace)


def drain_member(namespace: str, ordinal: int | None, check_mode: bool = False, **options: t.Any) -> Object:
    """Run the code of a drain that moves one member, or none. Only the choice of nodes is replaced."""
    node = kubectl("get", "nodes", "-o", "jsonpath={.items[0].metadata.name}")
    spec = AUTH_SPEC | CLUSTER_SPEC | pc_restart.SPEC
    params = {name: option.get("default") for name, option in spec.items()} | {
        "namespace": namespace,
        "nodes": [node],
        "stable_seconds": 1,
        "final_stable_seconds": 0,
        "step_timeout": 150,
        "receipt_dest": "",
    }
    moves = [] if ordinal is None else [drain.MemberMove(ordinal, node, (node,))]
    with (
        mock.patch.object(drain, "plan_member_moves", return_value=moves),
        mock.patch.object(drain, "check_drain_preconditions", return_value=[]),
        mock.patch.object(node_changes, "needs_detach", return_value=True),
        mock.patch.object(drain_run, "_verify_drained_nodes", return_value=[node]),
    ):
        ctx = ModuleContext(ModuleOptions.from_params(params | options), check_mode)
        return {**drain_run.restart_or_drain(ctx), "warnings": ctx.warnings}


def read_pod_nodes(cluster: Cluster) -> dict[str, str]:
    return {pod["metadata"]["name"]: pod["spec"].get("nodeName", "") for pod in cluster.get("pods")["items"]}


@pytest.mark.long
def test_drain_of_a_new_cluster_moves_two_members_under_writes(
    cluster: Cluster, slow_volumes: Object
) -> None:
    """The write rate is too high for a move until the metrics have confirmed the log hold."""
    deploy_cluster(cluster, **slow_volumes)
    versions = cluster.read_resource_versions()
    failure = cluster.play("drain", quick=False, pc_node="no-such-node").failure()
    assert failure["reason"] == "node_missing"
    assert drain_member(cluster.namespace, 3, check_mode=True)["state"] == "planned"
    assert cluster.read_resource_versions() == versions

    with Writer(cluster, 0.025) as writer:
        wait_for_writes(writer)
        runs = [drain_member(cluster.namespace, ordinal) for ordinal in (3, 1)]
    assert [(run["state"], run["warnings"]) for run in runs] == [("done", [])] * 2
    wait_healthy(cluster)
    assert not writer.find_lost_writes() and read_pod_nodes(cluster).keys() == MEMBER_PODS


@pytest.mark.long
def test_drain_without_the_log_hold_moves_no_member_until_the_clients_have_stopped(
    cluster: Cluster, slow_volumes: Object
) -> None:
    deploy_cluster(cluster, pc_log_hold=False, **slow_volumes)
    uids = [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals]
    with Writer(cluster, 0.01) as writer:
        wait_for_writes(writer)
        with pytest.raises(Refused) as refusal:
            drain_member(cluster.namespace, 3)
    assert refusal.value.reason == "log_window"
    assert [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals] == uids

    assert drain_member(cluster.namespace, 3)["state"] == "done"
    wait_healthy(cluster)
    assert not writer.find_lost_writes()
