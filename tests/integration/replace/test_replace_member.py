# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace a member's destroyed volume while an independent client writes. Killed runs are repeated."""

from __future__ import annotations

import json
import os
import typing as t
from collections.abc import Callable

import pytest

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.members import faults
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.elections import split_leaders
from tests.integration.support.members.raw_grpc import set_voters
from tests.integration.support.playbooks.call_health import get_reason_codes, probe_health
from tests.integration.support.playbooks.replace_runs import (
    find_member_pvc,
    read_replace_phase,
    run_replace,
    start_replace,
)
from tests.integration.support.playbooks.upgrade_runs import (
    list_unready_members,
    read_annotation,
    read_pod_uid,
    wait_for_condition,
)
from tests.support.phrases import Phrase

FINALIZER = "placement-center.robustmq.io/replacing"
THREE_GROUPS: Object = {"pc_env": {"REFERENCE_GROUPS": "3"}}


def read_pvc_uid(cluster: Cluster, ordinal: int) -> str:
    return str(find_member_pvc(cluster, ordinal).get("metadata", {}).get("uid", ""))


def read_pvc_versions(cluster: Cluster) -> dict[str, str]:
    """Return the resourceVersion of every PVC, which any write would change."""
    return {
        name: version
        for name, version in cluster.read_resource_versions().items()
        if name.startswith("PersistentVolumeClaim")
    }


def read_pv(name: str) -> Object:
    return t.cast(Object, json.loads(kubectl("get", "pv", name, "-o", "json")))


def assert_member_replaced(cluster: Cluster, ordinal: int, old_uid: str, other_pod_uids: list[str]) -> None:
    """Assert that the member has a new PVC, the replacement is finished, and no other pod was recreated."""
    wait_healthy(cluster)
    metadata = find_member_pvc(cluster, ordinal)["metadata"]
    assert (
        metadata["uid"] != old_uid
        and "deletionTimestamp" not in metadata
        and FINALIZER not in metadata.get("finalizers", [])
    )
    assert (
        read_replace_phase(cluster) == "done"
        and [read_pod_uid(cluster, o) for o in range(3) if o != ordinal] == other_pod_uids
    )


@pytest.mark.core
def test_replace_member_replaces_a_destroyed_volume_without_lost_writes_and_resumes_after_a_kill(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    kubeconfig = operator("operator").kubeconfig
    assert cluster.play("deploy").exit_code == 0
    wait_healthy(cluster)
    pvc_versions, old_pvc, other_pod_uids = (
        read_pvc_versions(cluster),
        find_member_pvc(cluster, 1),
        [read_pod_uid(cluster, o) for o in (0, 2)],
    )
    lost_volume, uid_before = old_pvc["spec"]["volumeName"], old_pvc["metadata"]["uid"]
    cluster.env["K8S_AUTH_KUBECONFIG"] = kubeconfig
    assert run_replace(cluster, 1).failure()["reason"] == "nothing_to_replace"
    assert run_replace(cluster, 7).failure()["reason"] == "ordinal_unknown"
    kubectl("patch", "pv", lost_volume, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}')
    with Writer(cluster) as writer:
        faults.corrupt_member(cluster, 1)
        plan = run_replace(cluster, 1, "--check")
        assert plan.exit_code == 0 and plan.last_result("pc_replace_member")["plan"][0] == {
            "step": "keep",
            "object": lost_volume,
        }, plan.output
        assert (
            read_pvc_versions(cluster) == pvc_versions
            and read_pv(lost_volume)["spec"]["persistentVolumeReclaimPolicy"] == "Delete"
        )
        assert not read_annotation(cluster, "replacing"), "a dry run must change nothing"
        killed_run = start_replace(cluster, 1)
        killed_run.wait_until(
            lambda: read_replace_phase(cluster) == "held" and not read_pod_uid(cluster, 1),
            "the pod is deleted",
        )
        print(f"killed: {killed_run.kill()}")
        assert "replacement_unfinished" in get_reason_codes(probe_health(cluster.namespace)), (
            "upgrades must be blocked"
        )
        assert list_unready_members(cluster) == [f"{NAME}-1"]
        final_run = run_replace(cluster, 1)
        assert final_run.exit_code == 0, final_run.output
    cluster.env.clear()
    assert_member_replaced(cluster, 1, uid_before, other_pod_uids)
    result = final_run.last_result("pc_replace_member")
    assert (
        result["state"] == "done"
        and [row["volume"] for row in result["kept"]] == [lost_volume]
        and lost_volume in result["kept"][0]["remove"]
    )
    assert [(row["voters"], row["member"]) for row in result["groups"]] == [([1, 2, 3], "voter")]
    assert (
        read_pv(lost_volume)["spec"]["persistentVolumeReclaimPolicy"],
        read_pv(lost_volume)["status"]["phase"],
    ) == (
        "Retain",
        "Released",
    )
    versions = cluster.read_resource_versions()
    second_run = run_replace(cluster, 1)
    assert (
        second_run.exit_code == 0 and second_run.changed == 0 and cluster.read_resource_versions() == versions
    ), "a second run must write nothing"
    assert writer.acknowledged and writer.find_lost_writes() == []
    kubectl("patch", "pv", lost_volume, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}')
    wait_for_condition(
        lambda: not kubectl("get", "pv", lost_volume, "--ignore-not-found"),
        "the reported command removes the old volume",
    )


@pytest.mark.long
def test_replace_member_repairs_a_partly_joined_member_and_is_refused_while_raft_leaders_are_split(
    cluster: Cluster,
) -> None:
    assert cluster.play("deploy", **THREE_GROUPS).exit_code == 0
    check_partly_joined_member_is_repaired(cluster)
    check_replacement_needs_one_leader_and_a_quorum(cluster)


def check_partly_joined_member_is_repaired(cluster: Cluster) -> None:
    """Remove member 1 from some raft groups, before a replacement and during one. Member 0 must lead."""
    wait_healthy(cluster)
    leader_ip = cluster.get("pod", f"{NAME}-0")["status"]["podIP"]
    with Writer(cluster) as writer:
        set_voters(leader_ip, {1, 3})
        old_uid = read_pvc_uid(cluster, 1)
        run = start_replace(cluster, 1, pc_stable_seconds=30)
        run.wait_until(
            lambda: read_replace_phase(cluster) == "released" and not list_unready_members(cluster),
            "the member serves",
        )
        run.kill()
        assert read_pvc_uid(cluster, 1) != old_uid, "a member of only some raft groups must be replaced"
        set_voters(leader_ip, {1, 3})
        old_uid = read_pvc_uid(cluster, 1)
        final_run = run_replace(cluster, 1)
        assert final_run.exit_code == 0 and Phrase.JOIN_RESUMED in final_run.output, final_run.output
        wait_healthy(cluster)
        assert read_pvc_uid(cluster, 1) == old_uid, "a partial join must finish on the same volume"
    assert writer.find_lost_writes() == []


def check_replacement_needs_one_leader_and_a_quorum(cluster: Cluster) -> None:
    wait_healthy(cluster)
    leaders = split_leaders(cluster)
    (lost,) = set(cluster.ordinals) - set(leaders.values())
    faults.corrupt_member(cluster, lost)
    pvc_versions, record = read_pvc_versions(cluster), read_annotation(cluster, "replacing")
    assert run_replace(cluster, lost).failure()["reason"] == "join_blocked"
    with faults.suspend_members(cluster, leaders["metadata_0"]):
        failure = run_replace(cluster, lost).failure()
    assert {r["reason"] for r in failure["refusals"]} & {"no_leader", "would_break_quorum"}, failure
    assert read_pvc_versions(cluster) == pvc_versions and read_annotation(cluster, "replacing") == record, (
        "a refusal must change nothing"
    )
    gather_run = cluster.play("gather", quick=False, pc_confirm=NAME, pc_stable_seconds=1)
    assert gather_run.exit_code == 0, gather_run.output
    old_uid, other_pod_uids = (
        read_pvc_uid(cluster, lost),
        [read_pod_uid(cluster, o) for o in range(3) if o != lost],
    )
    final_run = run_replace(cluster, lost)
    assert final_run.exit_code == 0, final_run.output
    assert_member_replaced(cluster, lost, old_uid, other_pod_uids)
    assert read_annotation(cluster, "replacing") != record, "the phase is from an earlier replacement"
    assert [row["member"] for row in final_run.last_result("pc_replace_member")["groups"]] == ["voter"] * 3


STEPS: list[tuple[str, Callable[[Cluster, str], t.Any]]] = [
    ("the replacement is recorded", lambda c, old_uid: read_replace_phase(c) == "held"),
    (
        "the PVC has the finalizer",
        lambda c, old_uid: FINALIZER in find_member_pvc(c, 1)["metadata"]["finalizers"],
    ),
    ("the PVC is deleted", lambda c, old_uid: "deletionTimestamp" in find_member_pvc(c, 1)["metadata"]),
    ("the pod is deleted", lambda c, old_uid: not read_pod_uid(c, 1)),
    ("the member has left raft", lambda c, old_uid: read_replace_phase(c) == "left"),
    ("the PVC is new", lambda c, old_uid: read_pvc_uid(c, 1) not in ("", old_uid)),
    ("the pod is new", lambda c, old_uid: read_replace_phase(c) == "released" and read_pod_uid(c, 1)),
    (
        "the member serves",
        lambda c, old_uid: read_replace_phase(c) == "released" and not list_unready_members(c),
    ),
    (
        "the replacement is done",
        lambda c, old_uid: read_replace_phase(c) == "done" and read_pvc_uid(c, 1) not in ("", old_uid),
    ),
]
# After these steps, Kubernetes is deleting or creating the PVC. The simulation covers a kill after every
# step, and so does this test if KILLS is set.
PVC_STEPS = ("the PVC is deleted", "the member has left raft", "the PVC is new")
KILLS_AFTER_EVERY_STEP = int(os.environ.get("KILLS", "0")) > 0


@pytest.mark.long
def test_a_replacement_that_is_killed_after_a_step_is_finished_by_the_next_run(cluster: Cluster) -> None:
    assert cluster.play("deploy").exit_code == 0
    wait_healthy(cluster)
    other_pod_uids = [read_pod_uid(cluster, o) for o in (0, 2)]
    with Writer(cluster) as writer:
        for description, is_reached in STEPS:
            if description not in PVC_STEPS and not KILLS_AFTER_EVERY_STEP:
                continue
            old_uid, confirmation = read_pvc_uid(cluster, 1), {"pc_discard": f"{NAME}-1"}
            run = start_replace(cluster, 1, **confirmation)
            run.wait_until(
                lambda is_reached=is_reached, old_uid=old_uid: is_reached(cluster, old_uid),  # type: ignore[misc]
                description,
            )
            print(f"killed when {description}: {run.kill()}")
            assert set(list_unready_members(cluster)) <= {f"{NAME}-1"}
            final_run = run_replace(
                cluster, 1, **(confirmation if read_pvc_uid(cluster, 1) == old_uid else {})
            )
            assert final_run.exit_code == 0, final_run.output
            assert_member_replaced(cluster, 1, old_uid, other_pod_uids)
    assert writer.find_lost_writes() == []
