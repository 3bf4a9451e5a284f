# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ``expand`` playbook grows the PVCs of a real cluster while an independent client writes.

No pod is restarted, and no acknowledged write is lost.
"""

from __future__ import annotations

import json
import os
import pathlib
import random
import time
import typing as t

import pytest

from tests.integration.support.cluster import NAME, XFS, Cluster, kubectl, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.faults import fail_volume_expansion
from tests.integration.support.members.member_processes import find_data_dir
from tests.integration.support.playbooks.expand_runs import run_expand, start_expand
from tests.support.messages import mentions

PVC_NAMES = [f"data-{NAME}-{ordinal}" for ordinal in range(3)]
GIB = 1 << 30
FINALIZER = "placement-center.test/hold"


def deploy_on_xfs(cluster: Cluster, **variables: t.Any) -> None:
    """Deploy three members with PVCs of 1Gi on XFS, and wait until the cluster is healthy."""
    run = cluster.play("deploy", **{**XFS, **variables})
    assert run.exit_code == 0, run.output
    wait_healthy(cluster)


def read_pod_states(cluster: Cluster) -> dict[str, tuple[str, int]]:
    """Return each pod's UID and restart count, by name. An expansion must change neither."""
    return {
        pod["metadata"]["name"]: (
            pod["metadata"]["uid"],
            pod["status"]["containerStatuses"][0]["restartCount"],
        )
        for pod in cluster.get("pods")["items"]
    }


def read_pvc_sizes(cluster: Cluster) -> dict[str, tuple[str, str]]:
    """Return the requested size and the actual capacity of each PVC, by name."""
    pvcs = {pvc["metadata"]["name"]: pvc for pvc in cluster.get("pvc")["items"]}
    return {
        name: (pvc["spec"]["resources"]["requests"]["storage"], pvc["status"]["capacity"]["storage"])
        for name, pvc in pvcs.items()
    }


def read_pvc_template_size(cluster: Cluster) -> str:
    return str(
        cluster.get("statefulset", NAME)["spec"]["volumeClaimTemplates"][0]["spec"]["resources"]["requests"][
            "storage"
        ]
    )


def read_field_managers(cluster: Cluster) -> list[tuple[str, str, str]]:
    """Return the StatefulSet's field managers with the fields that each owns, except for the status."""
    entries = json.loads(
        kubectl("get", "statefulset", NAME, "-n", cluster.namespace, "-o", "json", "--show-managed-fields")
    )["metadata"]["managedFields"]
    return sorted(
        (entry["manager"], entry["operation"], json.dumps(entry["fieldsV1"], sort_keys=True))
        for entry in entries
        if not entry.get("subresource")
    )


def list_revisions(cluster: Cluster) -> list[str]:
    return sorted(revision["metadata"]["name"] for revision in cluster.get("controllerrevision")["items"])


def read_object_versions(cluster: Cluster) -> dict[str, str]:
    """Return the resourceVersion of each of the cluster's objects, except for Leases."""
    return {
        key: version
        for key, version in cluster.read_resource_versions().items()
        if not key.startswith("Lease")
    }


def assert_expansion_is_complete(cluster: Cluster, before: dict[str, tuple[str, int]]) -> None:
    """Assert that every PVC, its file system and the PVC template have 2Gi, and the cluster is healthy.

    The pods must be the same as in ``before``, and no temporary object may remain.
    """
    assert (
        read_pvc_sizes(cluster) == dict.fromkeys(PVC_NAMES, ("2Gi", "2Gi"))
        and read_pvc_template_size(cluster) == "2Gi"
    )
    for ordinal in range(3):
        stats = os.statvfs(find_data_dir(cluster, ordinal))
        assert stats.f_blocks * stats.f_frsize > 1.8 * GIB
    assert read_pod_states(cluster) == before
    assert not [name for name in cluster.read_resource_versions() if name.endswith("-recreate")]
    wait_healthy(cluster)


def test_expand_grows_the_pvcs_during_writes_without_restarting_a_pod(cluster: Cluster) -> None:
    deploy_on_xfs(cluster)
    before, versions, field_managers, revision_names = (
        read_pod_states(cluster),
        read_object_versions(cluster),
        read_field_managers(cluster),
        list_revisions(cluster),
    )
    plan = run_expand(cluster, "2Gi", "--check")
    assert (
        plan.exit_code == 0
        and [row["claim"] for row in plan.last_result("pc_pvc_grow")["plan"]] == PVC_NAMES[::-1]
    ), plan.output
    assert read_object_versions(cluster) == versions, "a plan changes nothing"
    refused = cluster.play("deploy", **{**XFS, "pc_storage_size": "2Gi"}).failure()
    assert refused["reason"] == "claim_template_changed" and mentions(refused["hint"], "expand")
    with Writer(cluster) as writer:
        run = run_expand(cluster, "2Gi")
        assert run.exit_code == 0, run.output
    assert_expansion_is_complete(cluster, before)
    result = run.last_result("pc_pvc_grow")
    assert result["state"] == "done" and all(
        row["seconds"] > 0 and row["filesystem_bytes"] > 1.8 * GIB for row in result["claims"]
    )
    receipt = json.loads(pathlib.Path(result["receipt_path"]).read_text())
    assert (receipt["operation"], receipt["state"], receipt["facts"]["template"]["to"]) == (
        "expand",
        "done",
        "2Gi",
    )
    assert f"{PVC_NAMES[2]}  1Gi -> 2Gi  " in run.output, "each PVC change is printed as it happens"
    assert read_field_managers(cluster) == field_managers, "every field keeps its field manager"
    assert list_revisions(cluster) == revision_names, "no rollout was started"
    versions = read_object_versions(cluster)
    second_run = run_expand(cluster, "2Gi")
    assert (
        second_run.exit_code == 0 and second_run.changed == 0 and read_object_versions(cluster) == versions
    ), "a second run writes nothing"
    assert cluster.play("deploy", **{**XFS, "pc_storage_size": "2Gi"}).changed == 0
    assert writer.acknowledged and writer.find_lost_writes() == []
    kubectl("delete", "pod", f"{NAME}-1", "-n", cluster.namespace)
    wait_healthy(cluster)
    assert read_pod_states(cluster)[f"{NAME}-1"] != before[f"{NAME}-1"], (
        "the recreated StatefulSet must replace a deleted pod"
    )


def test_expand_refuses_an_impossible_expansion_and_changes_nothing(cluster: Cluster) -> None:
    storage_class = f"rigid-{cluster.namespace}"
    deploy_on_xfs(cluster, pc_storage_class=storage_class, storage_expandable=False)
    try:
        versions = read_object_versions(cluster)
        for size, reason in (
            ("", "size_invalid"),
            ("much", "size_invalid"),
            ("512Mi", "claim_shrink"),
            ("2Gi", "not_expandable"),
        ):
            failure = run_expand(cluster, size).failure()
            assert failure["reason"] == reason, failure
        kubectl("patch", "storageclass", storage_class, "-p", '{"allowVolumeExpansion":true}')
        kubectl("create", "quota", "small", "--hard=requests.storage=5Gi", "-n", cluster.namespace)
        wait_until(lambda: cluster.get("resourcequota", "small").get("status", {}).get("used"))
        failure = run_expand(cluster, "2Gi").failure()
        assert failure["reason"] == "quota_exceeded" and mentions(failure["msg"], "small"), failure
        kubectl("delete", "quota", "small", "-n", cluster.namespace)
        assert read_object_versions(cluster) == versions
        check_expansion_is_rejected_during_an_update(cluster)
    finally:
        kubectl("delete", "storageclass", storage_class)


def check_expansion_is_rejected_during_an_update(cluster: Cluster) -> None:
    canary = cluster.play(
        "upgrade",
        quick=False,
        pc_image="robustmq/placement-center:0.4.0",
        pc_canary=True,
        pc_stable_seconds=1,
    )
    assert canary.exit_code == 0, canary.output
    versions = read_object_versions(cluster)
    failure = run_expand(cluster, "2Gi").failure()
    assert failure["reason"] == "revisions_differ" and read_object_versions(cluster) == versions, failure


@pytest.mark.long
def test_expand_reports_the_csi_driver_error_and_completes_after_the_driver_recovers(
    cluster: Cluster,
) -> None:
    deploy_on_xfs(cluster)
    before = read_pod_states(cluster)

    def assert_expansion_stops_with(error_text: str) -> None:
        failure = run_expand(cluster, "2Gi", pc_wait_patience=5).failure()
        assert (
            failure["reason"] == "resize_failed"
            and error_text in failure["msg"]
            and failure["state"] == "held"
        ), failure
        assert [requested for requested, _capacity in read_pvc_sizes(cluster).values()] == [
            "1Gi",
            "1Gi",
            "2Gi",
        ]
        assert read_pvc_template_size(cluster) == "1Gi" and read_pod_states(cluster) == before

    with fail_volume_expansion(cluster, 2, "node", "INTERNAL the file system is too old"):
        with fail_volume_expansion(cluster, 2, "controller", "RESOURCE_EXHAUSTED the pool is full"):
            assert_expansion_stops_with("the pool is full")
            assert "the pool is full" in cluster.play_successfully("status").output
            cluster.play_successfully("backup")
        assert_expansion_stops_with("the file system is too old")
        update = cluster.play("upgrade", pc_image="robustmq/placement-center:0.4.0").failure()
        assert "resize_failed" in {refusal["reason"] for refusal in update["refusals"]}, update
    # The kubelet tries again after up to two minutes.
    run = run_expand(cluster, "2Gi", pc_wait_patience=240, pc_step_timeout=300)
    assert run.exit_code == 0, run.output
    assert_expansion_is_complete(cluster, before)


@pytest.mark.core
def test_failed_file_system_expansion_blocks_only_the_stop_of_its_member(cluster: Cluster) -> None:
    deploy_on_xfs(cluster)
    with fail_volume_expansion(cluster, 2, "node", "INTERNAL the file system is too old"):
        failure = run_expand(cluster, "2Gi", pc_wait_patience=5).failure()
        assert failure["reason"] == "resize_failed" and "replace_member" in failure["hint"], failure
        assert failure["msg"].count("the file system is too old") == 1, failure
        assert cluster.play_successfully("backup").last_result("pc_backup")["level"] == 2
        cluster.play_successfully("restart", pc_ordinal=0)
        for playbook in ("restart", "hibernate"):
            assert cluster.play(playbook, "--check").failure()["reason"] == "resize_failed"
        cluster.play_successfully("replace_member", pc_ordinal=2, pc_discard=f"{NAME}-2")
    assert "resize_failed" not in cluster.play_successfully("status").output


@pytest.mark.core
def test_expand_killed_between_deleting_and_recreating_the_statefulset_completes_on_rerun(
    cluster: Cluster,
) -> None:
    deploy_on_xfs(cluster)
    before, field_managers = read_pod_states(cluster), read_field_managers(cluster)
    # A finalizer keeps the deleted StatefulSet in Terminating, which gives the test time to kill the run.
    kubectl(
        "patch",
        "statefulset",
        NAME,
        "-n",
        cluster.namespace,
        "--type=merge",
        "-p",
        json.dumps({"metadata": {"finalizers": [FINALIZER]}}),
    )
    with Writer(cluster) as writer:
        run = start_expand(cluster, "2Gi")
        run.wait_until(
            lambda: "deletionTimestamp" in cluster.get("statefulset", NAME)["metadata"],
            "the deletion of the StatefulSet",
            180,
        )
        run.kill()
        kubectl(
            "patch",
            "statefulset",
            NAME,
            "-n",
            cluster.namespace,
            "--type=merge",
            "-p",
            '{"metadata":{"finalizers":null}}',
            check=False,
        )
        wait_for_statefulset_deletion(cluster)
        assert read_pod_states(cluster) == before, "the pods keep running without their StatefulSet"
        refused = cluster.play("deploy", **{**XFS, "pc_storage_size": "2Gi"}).failure()
        assert refused["reason"] == "recreate_pending", refused
        final_run = run_expand(cluster, "2Gi")
        assert final_run.exit_code == 0 and final_run.last_result("pc_pvc_grow")["repaired"], final_run.output
        kubectl(
            "patch",
            "statefulset",
            NAME,
            "-n",
            cluster.namespace,
            "--type=merge",
            "-p",
            '{"metadata":{"finalizers":null}}',
        )
        assert_expansion_is_complete(cluster, before)
    assert [entry for entry in read_field_managers(cluster) if entry[0] != "kubectl-patch"] == field_managers
    assert writer.find_lost_writes() == []


def wait_for_statefulset_deletion(cluster: Cluster) -> None:
    """Wait until the StatefulSet no longer exists.

    If the test's finalizer was removed early, the garbage collector's own finalizer may still be present.
    """
    wait_until(lambda: not kubectl("get", "statefulset", NAME, "-n", cluster.namespace, "--ignore-not-found"))


@pytest.mark.long
def test_expand_killed_at_random_times_completes_on_rerun_and_loses_no_write(cluster: Cluster) -> None:
    deploy_on_xfs(cluster)
    before = read_pod_states(cluster)
    with Writer(cluster) as writer:
        for _kill in range(int(os.environ.get("KILLS", "2"))):
            run = start_expand(cluster, "2Gi")
            time.sleep(random.uniform(3, 15))
            run.kill()
            assert read_pod_states(cluster) == before
        final_run = run_expand(cluster, "2Gi")
        assert final_run.exit_code == 0, final_run.output
        assert_expansion_is_complete(cluster, before)
    assert writer.find_lost_writes() == []
