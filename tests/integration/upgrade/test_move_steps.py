# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drain's measurement, write rate check and write pause, on one node.

The member "moves" to the node that it is on. Its volume is slow to mount, as if it had to be attached.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
import typing as t
from unittest import mock

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.connection import AUTH_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.context import (
    CLUSTER_SPEC,
    ModuleContext,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.nodes import drain
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade import restart_run
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.moves import node_changes
from ansible_collections.robustmq.placement_center.plugins.modules import pc_restart

from tests.integration.support.access.operator_account import Operator, load_documented_roles
from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.hint_follower import parse_suggested_pause
from tests.integration.support.playbooks.upgrade_runs import (
    deploy_cluster,
    list_unready_members,
    read_annotation,
    read_pod_uid,
    wait_for_writes,
)

MOUNT_SECONDS = 8
MEMBER_PODS = {f"{NAME}-{ordinal}" for ordinal in (1, 2, 3)}


@pytest.fixture
def account(cluster: Cluster, operator: t.Callable[..., Operator]) -> t.Iterator[Operator]:
    """Deploy v0_4 on volumes that are slow to mount. Yield an account that may not measure a move."""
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
        created_account = operator("observe", "upgrade")
        cluster.profile, image, _groups = GENERATIONS[-1]
        cluster.ordinals = (1, 2, 3)
        deploy_cluster(
            cluster,
            pc_image=image,
            pc_storage_class=cluster.namespace,
            pc_storage_class_managed=False,
            pc_log_hold=False,  # so that the duration of a move limits the write rate
        )
        yield created_account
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
        mock.patch.object(restart_run, "_verify_drained_nodes", return_value=[node]),
    ):
        return restart_run.restart_members(ModuleContext(params | options, check_mode))


def list_volume_names(cluster: Cluster) -> set[str]:
    return {
        volume["metadata"]["name"]
        for volume in cluster.get("pv")["items"]
        if volume["spec"].get("storageClassName") == cluster.namespace
    }


def read_pod_nodes(cluster: Cluster) -> dict[str, str]:
    return {pod["metadata"]["name"]: pod["spec"].get("nodeName", "") for pod in cluster.get("pods")["items"]}


@pytest.mark.long
def test_drain_measures_the_volume_move_time_once_and_moves_two_members_without_lost_writes(
    cluster: Cluster, account: Operator
) -> None:
    namespace, kubeconfig = cluster.namespace, str(account.kubeconfig)
    volume_names, versions = list_volume_names(cluster), cluster.read_resource_versions()
    failure = cluster.play("drain", quick=False, pc_node="no-such-node").failure()
    assert failure["reason"] == "node_missing"
    assert drain_member(namespace, 3, check_mode=True)["state"] == "planned"
    (warning,) = drain_member(namespace, 3, check_mode=True, kubeconfig=kubeconfig)["warnings"]
    assert "create persistentvolumeclaims" in warning and cluster.read_resource_versions() == versions

    for role in load_documented_roles("volume-move"):
        account.grant(role)
    with Writer(cluster, 0.025) as writer:
        wait_for_writes(writer)
        follower = drain_member(namespace, 3, kubeconfig=kubeconfig)
        measurement = read_annotation(cluster, "measured-move")
        leader = drain_member(namespace, 1, kubeconfig=kubeconfig)
    assert [(run["state"], run["warnings"]) for run in (follower, leader)] == [("done", [])] * 2
    assert (
        json.loads(measurement)["move_seconds"] > 0
        and read_annotation(cluster, "measured-move") == measurement
    )
    wait_healthy(cluster)
    assert not writer.find_lost_writes() and read_pod_nodes(cluster).keys() == MEMBER_PODS
    wait_until(lambda: list_volume_names(cluster) == volume_names, message="the temporary volume is left")


@pytest.mark.long
def test_drain_needs_a_write_pause_for_a_slow_member_move_and_the_pause_ends_if_drain_is_killed(
    cluster: Cluster, account: Operator
) -> None:
    options: Object = {"kubeconfig": str(account.kubeconfig)}
    # With such slow moves, even a writer on a busy machine is too fast.
    measurement = {"storage": cluster.namespace, "measured_at": time.time(), "move_seconds": 400}
    annotation = f"placement-center.robustmq.io/measured-move={json.dumps(measurement)}"
    kubectl("annotate", "statefulset", NAME, annotation, "-n", cluster.namespace)
    with Writer(cluster, 0.03) as writer:
        wait_for_writes(writer)
        uids = [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals]
        with pytest.raises(Refused) as refusal:
            drain_member(cluster.namespace, 3, **options)
        assert refusal.value.reason == "log_window"
        assert [read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals] == uids

        # The leader is stopped for the pause, so the moving member has the higher ordinal.
        options["pause_writes"] = parse_suggested_pause({"msg": str(refusal.value)})
        result = drain_member(cluster.namespace, 3, **options)
        assert result["state"] == "done" and read_pod_nodes(cluster).keys() == MEMBER_PODS
        assert read_pod_uid(cluster, 1) != uids[0] and read_pod_uid(cluster, 2) == uids[1]

        # Now the stopped member has the higher ordinal, so the controller does not create its pod.
        code = f"from {__name__} import drain_member; drain_member({cluster.namespace!r}, 1, **{options!r})"
        env = {**os.environ, "PYTHONPATH": os.pathsep.join(filter(None, sys.path))}
        with subprocess.Popen([sys.executable, "-c", code], env=env) as process:
            try:
                wait_until(
                    lambda: (
                        len(list_unready_members(cluster)) == 2 and "" in read_pod_nodes(cluster).values()
                    ),
                    seconds=120,
                    message="no member was kept stopped",
                )
            finally:
                process.kill()
        wait_until(lambda: not list_unready_members(cluster), seconds=120)
        assert drain_member(cluster.namespace, None, **options)["state"] == "done"
        wait_for_writes(writer)
    wait_healthy(cluster)
    assert not writer.find_lost_writes()
    assert read_pod_nodes(cluster).keys() == MEMBER_PODS
