# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member's volume is destroyed and replaced on a real cluster, under a writer that knows nothing of it;
killed on the way, and run again.
"""

from __future__ import annotations

import json
import os
import typing as t

import pytest

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl, wait_healthy
from tests.integration.support.members import faults
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.elections import split_leaders
from tests.integration.support.members.raw_grpc import set_voters
from tests.integration.support.playbooks.call_health import probe_health, reason_codes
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
from tests.phrases import Phrase

HOLD = "placement-center.robustmq.io/replacing"
THREE: Object = {"pc_env": {"REFERENCE_GROUPS": "3"}}


def uid(cluster: Cluster, ordinal: int) -> str:
    return str(find_member_pvc(cluster, ordinal).get("metadata", {}).get("uid", ""))


def claims(cluster: Cluster) -> dict[str, str]:
    """Every claim with its version: what a write would move."""
    return {
        name: version
        for name, version in cluster.read_resource_versions().items()
        if name.startswith("PersistentVolumeClaim")
    }


def volume(name: str) -> Object:
    return t.cast(Object, json.loads(kubectl("get", "pv", name, "-o", "json")))


def ends_right(cluster: Cluster, ordinal: int, old: str, others: list[str]) -> None:
    """It has another claim than before, nothing of the replacement is left, and nobody else was touched."""
    wait_healthy(cluster)
    mine = find_member_pvc(cluster, ordinal)["metadata"]
    assert mine["uid"] != old and "deletionTimestamp" not in mine and HOLD not in mine.get("finalizers", [])
    assert (
        read_replace_phase(cluster) == "done"
        and [read_pod_uid(cluster, o) for o in range(3) if o != ordinal] == others
    )


@pytest.mark.core
def test_a_destroyed_volume_is_replaced_while_the_others_serve_and_after_a_kill_too(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    kubeconfig = operator("observe", "replace_member").kubeconfig
    assert cluster.play("deploy").exit_code == 0
    wait_healthy(cluster)
    before, old, others = (
        claims(cluster),
        find_member_pvc(cluster, 1),
        [read_pod_uid(cluster, o) for o in (0, 2)],
    )
    lost, uid_before = old["spec"]["volumeName"], old["metadata"]["uid"]
    cluster.env["K8S_AUTH_KUBECONFIG"] = kubeconfig
    assert run_replace(cluster, 1).failure()["reason"] == "nothing_to_replace"
    assert run_replace(cluster, 7).failure()["reason"] == "ordinal_unknown"
    kubectl("patch", "pv", lost, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}')
    with Writer(cluster) as writer:
        faults.corrupt_member(cluster, 1)
        plan = run_replace(cluster, 1, "--check")
        assert plan.exit_code == 0 and plan.last_result("pc_replace_member")["plan"][0] == {
            "step": "keep",
            "object": lost,
        }, plan.output
        assert claims(cluster) == before and volume(lost)["spec"]["persistentVolumeReclaimPolicy"] == "Delete"
        assert not read_annotation(cluster, "replacing"), "a plan changes nothing"
        held = start_replace(cluster, 1)
        held.wait_until(
            lambda: read_replace_phase(cluster) == "held" and not read_pod_uid(cluster, 1), "its pod is gone"
        )
        print(f"killed: {held.kill()}")
        assert "replacement_unfinished" in reason_codes(probe_health(cluster.namespace)), "no update begins"
        assert list_unready_members(cluster) == [f"{NAME}-1"]
        ended = run_replace(cluster, 1)
        assert ended.exit_code == 0, ended.output
    cluster.env.clear()
    ends_right(cluster, 1, uid_before, others)
    result = ended.last_result("pc_replace_member")
    assert (
        result["state"] == "done"
        and [row["volume"] for row in result["kept"]] == [lost]
        and lost in result["kept"][0]["remove"]
    )
    assert [(row["voters"], row["member"]) for row in result["groups"]] == [([1, 2, 3], "voter")]
    assert (volume(lost)["spec"]["persistentVolumeReclaimPolicy"], volume(lost)["status"]["phase"]) == (
        "Retain",
        "Released",
    )
    written = cluster.read_resource_versions()
    again = run_replace(cluster, 1)
    assert again.exit_code == 0 and again.changed == 0 and cluster.read_resource_versions() == written, (
        "a second run writes nothing"
    )
    assert writer.acknowledged and writer.find_lost_writes() == []
    kubectl("patch", "pv", lost, "-p", '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}')
    wait_for_condition(
        lambda: not kubectl("get", "pv", lost, "--ignore-not-found"),
        "the command that is told removes the old volume",
    )


@pytest.mark.long
def test_replacements_in_a_cluster_with_three_raft_groups(cluster: Cluster) -> None:
    assert cluster.play("deploy", **THREE).exit_code == 0
    check_partly_joined_member_is_repaired(cluster)
    check_replacement_needs_one_leader_and_a_quorum(cluster)


def check_partly_joined_member_is_repaired(cluster: Cluster) -> None:
    """Remove member 1 from some raft groups, before a replacement and during one. Member 0 must lead."""
    wait_healthy(cluster)
    leader = cluster.get("pod", f"{NAME}-0")["status"]["podIP"]
    with Writer(cluster) as writer:
        set_voters(leader, {1, 3})
        old = uid(cluster, 1)
        run = start_replace(cluster, 1, pc_stable_seconds=30)
        run.wait_until(
            lambda: read_replace_phase(cluster) == "released" and not list_unready_members(cluster),
            "it serves",
        )
        run.kill()
        assert uid(cluster, 1) != old, "whom only some groups know is replaced"
        set_voters(leader, {1, 3})
        old = uid(cluster, 1)
        ended = run_replace(cluster, 1)
        assert ended.exit_code == 0 and Phrase.JOIN_RESUMED in ended.output, ended.output
        wait_healthy(cluster)
        assert uid(cluster, 1) == old, "half a join is finished on the volume that it has"
    assert writer.find_lost_writes() == []


def check_replacement_needs_one_leader_and_a_quorum(cluster: Cluster) -> None:
    wait_healthy(cluster)
    led = split_leaders(cluster)
    (lost,) = set(cluster.ordinals) - set(led.values())
    faults.corrupt_member(cluster, lost)
    written, record = claims(cluster), read_annotation(cluster, "replacing")
    assert run_replace(cluster, lost).failure()["reason"] == "join_blocked"
    with faults.suspend_members(cluster, led["metadata_0"]):
        gone = run_replace(cluster, lost).failure()
    assert {r["reason"] for r in gone["refusals"]} & {"no_leader", "would_break_quorum"}, gone
    assert claims(cluster) == written and read_annotation(cluster, "replacing") == record, (
        "a refusal changes nothing"
    )
    gathering = cluster.play("gather", quick=False, pc_confirm=NAME, pc_stable_seconds=1)
    assert gathering.exit_code == 0, gathering.output
    old, others = uid(cluster, lost), [read_pod_uid(cluster, o) for o in range(3) if o != lost]
    ended = run_replace(cluster, lost)
    assert ended.exit_code == 0, ended.output
    ends_right(cluster, lost, old, others)
    assert read_annotation(cluster, "replacing") != record, "the phase is from an earlier replacement"
    assert [row["member"] for row in ended.last_result("pc_replace_member")["groups"]] == ["voter"] * 3


STEPS: list[tuple[str, t.Callable[[Cluster, str], t.Any]]] = [
    ("it is noted", lambda c, old: read_replace_phase(c) == "held"),
    ("its claim is held", lambda c, old: HOLD in find_member_pvc(c, 1)["metadata"]["finalizers"]),
    ("its claim is deleted", lambda c, old: "deletionTimestamp" in find_member_pvc(c, 1)["metadata"]),
    ("its pod is gone", lambda c, old: not read_pod_uid(c, 1)),
    ("it has left", lambda c, old: read_replace_phase(c) == "left"),
    ("its claim is new", lambda c, old: uid(c, 1) not in ("", old)),
    ("its pod is new", lambda c, old: read_replace_phase(c) == "released" and read_pod_uid(c, 1)),
    ("it serves", lambda c, old: read_replace_phase(c) == "released" and not list_unready_members(c)),
    ("it is done", lambda c, old: read_replace_phase(c) == "done" and uid(c, 1) not in ("", old)),
]
# After these steps, Kubernetes is deleting or creating the PVC. The simulation covers a kill after every
# step, and so does this test if KILLS is set.
PVC_STEPS = ("its claim is deleted", "it has left", "its claim is new")
KILLS_AFTER_EVERY_STEP = int(os.environ.get("KILLS", "0")) > 0


@pytest.mark.long
def test_a_replacement_that_is_killed_after_a_step_is_finished_by_the_next_run(cluster: Cluster) -> None:
    assert cluster.play("deploy").exit_code == 0
    wait_healthy(cluster)
    others = [read_pod_uid(cluster, o) for o in (0, 2)]
    with Writer(cluster) as writer:
        for what, seen in STEPS:
            if what not in PVC_STEPS and not KILLS_AFTER_EVERY_STEP:
                continue
            old, meant = uid(cluster, 1), {"pc_discard": f"{NAME}-1"}
            run = start_replace(cluster, 1, **meant)
            run.wait_until(lambda seen=seen, old=old: seen(cluster, old), what)  # type: ignore[misc]
            print(f"killed when {what}: {run.kill()}")
            assert set(list_unready_members(cluster)) <= {f"{NAME}-1"}
            ended = run_replace(cluster, 1, **(meant if uid(cluster, 1) == old else {}))
            assert ended.exit_code == 0, ended.output
            ends_right(cluster, 1, old, others)
    assert writer.find_lost_writes() == []
