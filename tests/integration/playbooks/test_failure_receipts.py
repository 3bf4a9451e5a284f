# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every operation that fails after its first write leaves a receipt."""

import json
import pathlib
import re

import pytest

from tests.integration.support.access.api_proxy import faulty_api_proxy
from tests.integration.support.cluster import NAME, XFS

NEW_IMAGE = "robustmq/placement-center:0.4.0"
WRITTEN_KINDS = re.compile(r"/(statefulsets|pods|persistentvolumeclaims|configmaps)(/[^/?]+)?(\?|$)")


class RejectAfterFirstWrite:
    """Lets the first write through, then rejects every request that lists pods."""

    def __init__(self):
        self.has_written = False

    def __call__(self, method, path, body):
        if method != "GET" and WRITTEN_KINDS.search(path) and "dryRun" not in path and b"dryRun" not in body:
            self.has_written = True
        return self.has_written and method == "GET" and path.partition("?")[0].endswith("/pods")


def prepare_upgrade(cluster):
    assert cluster.run_module("pc_stage", image=NEW_IMAGE, bring_image=False)["changed"]
    return {"to": "all"}


def prepare_rollback(cluster):
    prepare_upgrade(cluster)
    return {}


def prepare_wake(cluster):
    assert cluster.run_module("pc_hibernate", stable_seconds=1)["changed"]
    return {"state": "awake"}


def prepare_restore(cluster):
    backup_id = cluster.run_module("pc_backup")["id"]
    return {"backup_id": backup_id, "confirm_name": NAME, "confirm_id": backup_id}


# The receipt's operation -> the module, and a function that prepares the cluster and returns the options.
OPERATIONS = {
    "update": ("pc_partition_step", prepare_upgrade),
    "rollback": ("pc_rollback", prepare_rollback),
    "restart": ("pc_restart", lambda _cluster: {"ordinal": 2}),
    "replace_member": ("pc_replace_member", lambda _cluster: {"ordinal": 2, "discard": f"{NAME}-2"}),
    "expand": ("pc_pvc_grow", lambda _cluster: {"size": "2Gi"}),
    "scale": ("pc_scale", lambda _cluster: {"replicas": 5}),
    "fence": ("pc_fence", lambda _cluster: {"ordinal": 2}),
    "hibernate": ("pc_hibernate", lambda _cluster: {}),
    "wake": ("pc_hibernate", prepare_wake),
    "restore": ("pc_restore", prepare_restore),
}


def check_failure_leaves_receipt(cluster, operation, tmp_path):
    module, prepare = OPERATIONS[operation]
    options = {**prepare(cluster), "stable_seconds": 1, "step_timeout": 90, "receipt_dest": str(tmp_path)}

    with faulty_api_proxy(rejects=RejectAfterFirstWrite()) as (connection, _behaviour):
        result = cluster.run_module(module, **connection, **options)

    assert result["failed"] and result["changed"], result
    path = pathlib.Path(result["receipt_path"])
    receipt = json.loads(path.read_text())
    assert receipt["operation"].partition("-")[0] == operation
    assert (receipt["state"], receipt["reason"]) == ("failed", result["reason"])
    assert json.loads(cluster.get("configmap", f"{NAME}-receipts")["data"][path.name]) == receipt
    assert not cluster.get("lease", f"{NAME}-operation")["spec"].get("holderIdentity")
    assert cluster.get("poddisruptionbudget", NAME)["spec"]["maxUnavailable"] == 1


@pytest.mark.parametrize(
    "operation", [pytest.param("replace_member", marks=pytest.mark.core), "expand", "scale"]
)
def test_replace_member_expand_and_scale_save_a_receipt_when_they_fail_after_their_first_api_write(
    cluster, operation, tmp_path
):
    deployed = cluster.play("deploy", **XFS)
    assert deployed.exit_code == 0, deployed.output
    check_failure_leaves_receipt(cluster, operation, tmp_path)


def finish_operation(cluster, module, **options):
    """Run a module that ends a failed operation, so that the next operation finds a healthy cluster."""
    result = cluster.run_module(module, stable_seconds=1, step_timeout=90, **options)
    assert result.get("state") == "done", result


def test_a_failed_rollback_and_a_failed_update_leave_receipts(cluster, tmp_path):
    cluster.play_successfully("deploy", **XFS)
    check_failure_leaves_receipt(cluster, "rollback", tmp_path)
    finish_operation(cluster, "pc_rollback", unfinished_only=True)
    check_failure_leaves_receipt(cluster, "update", tmp_path)


def test_a_failed_fence_hibernate_and_wake_leave_receipts(cluster, tmp_path):
    cluster.play_successfully("deploy", **XFS)
    check_failure_leaves_receipt(cluster, "fence", tmp_path)
    finish_operation(cluster, "pc_fence", ordinal=2, fenced=False)
    check_failure_leaves_receipt(cluster, "hibernate", tmp_path)
    check_failure_leaves_receipt(cluster, "wake", tmp_path)  # prepare_wake finishes the hibernation


def test_a_failed_restart_and_a_failed_restore_leave_receipts(cluster, tmp_path):
    cluster.play_successfully("deploy", **XFS)
    check_failure_leaves_receipt(cluster, "restart", tmp_path)
    finish_operation(cluster, "pc_restart", ordinal=2)
    check_failure_leaves_receipt(cluster, "restore", tmp_path)
