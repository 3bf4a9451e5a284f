# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""On storage without snapshots, another member is stopped so that its files can be copied.

That needs the user's permission, and never lasts longer than permitted, even if the run is killed.
"""

from __future__ import annotations

import typing as t

import pytest

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.health_cases import poll_until_healthy
from tests.integration.support.playbooks.hint_follower import parse_suggested_pause
from tests.integration.support.playbooks.killed_runs import run_replace_until_killed
from tests.integration.support.playbooks.replace_runs import (
    NO_SNAPSHOTS,
    find_member_pvc,
    read_replace_phase,
    run_replace,
)
from tests.integration.support.playbooks.upgrade_runs import read_pod_uid

SEED_LABEL = f"placement-center.robustmq.io/seed={NAME}"
COPY_OPTIONS: Object = {"fill": "seed", "stable_seconds": 1, "step_timeout": 120}
WRITE_INTERVAL_SECONDS = 0.1


def deploy_without_snapshots(cluster: Cluster, **variables: t.Any) -> Cluster:
    """Deploy three members whose raft snapshots contain no records. The first member is the leader."""
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    run = cluster.play(
        "deploy",
        pc_profile=cluster.profile,
        pc_image=image,
        pc_storage_size="128Mi",
        **NO_SNAPSHOTS | variables,
    )
    assert run.exit_code == 0, run.output
    return cluster


def assert_replacement_finished(cluster: Cluster, writer: Writer) -> None:
    health = poll_until_healthy(cluster, request_timeout=5, content="full", min_free_percent=0)
    assert [m["content"]["missing"] for m in health["members"]] == [0, 0, 0]
    assert writer.acknowledged and writer.find_lost_writes() == []
    assert read_replace_phase(cluster) == "done"

    wait_until(lambda: not kubectl("get", "pvc,pod", "-n", cluster.namespace, "-l", SEED_LABEL, "-o", "name"))
    wait_until(lambda: cluster.get("statefulset", NAME)["status"].get("updatedReplicas") == 3)


@pytest.mark.core
def test_replace_member_copies_the_files_of_a_stopped_member_only_with_a_write_pause(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    """The source has a higher ordinal than the replaced member, so the controller does not create its pod."""
    account = operator("observe", "replace_member")
    members = deploy_without_snapshots(cluster, pc_log_hold=False)  # with the hold, no member must stop
    members.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
    options = {"pc_seed_from": 3, "pc_discard": f"{NAME}-2"}
    pod_uids = [read_pod_uid(members, ordinal) for ordinal in members.ordinals]

    refusal = run_replace(members, 2, **options).failure()
    assert refusal["reason"] == "no_snapshot_class" and "128 MiB" in refusal["msg"]
    assert [read_pod_uid(members, ordinal) for ordinal in members.ordinals] == pod_uids

    pause_seconds = 3 * parse_suggested_pause(refusal)  # other tests share the machine
    with Writer(members, WRITE_INTERVAL_SECONDS) as writer:
        run = run_replace(members, 2, **options, pc_pause_writes=pause_seconds)
    assert run.exit_code == 0, run.output

    plan = run.last_result("pc_replace_member")["plan"]
    assert [step["step"] for step in plan][-4:] == ["pause", "copy", "release", "start"]
    assert read_pod_uid(members, 1) == pod_uids[0] and 0 < writer.longest_gap_seconds < pause_seconds
    assert_replacement_finished(members, writer)


@pytest.mark.long
@pytest.mark.parametrize(
    "member, source", [(2, 3), (3, 2)], ids=["source has higher ordinal", "source has lower ordinal"]
)
def test_replacement_with_a_write_pause_resumes_after_a_kill_at_every_api_write(
    cluster: Cluster, member: int, source: int
) -> None:
    members = deploy_without_snapshots(cluster)
    old_uid = find_member_pvc(members, member)["metadata"]["uid"]
    kill_points: list[str] = []
    with Writer(members, WRITE_INTERVAL_SECONDS) as writer:
        while True:
            has_new_pvc = find_member_pvc(members, member).get("metadata", {}).get("uid") not in (
                None,
                old_uid,
            )
            discard = "" if has_new_pvc else f"{NAME}-{member}"
            write = run_replace_until_killed(
                members,
                member,
                kill_points,
                discard=discard,
                seed_from=source,
                pause_writes=200,
                **COPY_OPTIONS,
            )
            if not write:
                break
            kill_points.append(write)

    assert {"CopyVolume: delete Pod a member's", "UnblockMembers: delete Pod the hold"} <= set(kill_points)
    assert_replacement_finished(members, writer)


@pytest.mark.long
def test_write_pause_of_a_killed_replacement_ends_without_another_run(cluster: Cluster) -> None:
    members = deploy_without_snapshots(cluster)
    options = {"discard": f"{NAME}-2", "seed_from": 3, **COPY_OPTIONS}
    with Writer(members, WRITE_INTERVAL_SECONDS) as writer:
        kill_points: list[str] = []
        while "CopyVolume: create PersistentVolumeClaim" not in kill_points:
            kill_points.append(run_replace_until_killed(members, 2, kill_points, pause_writes=40, **options))
            assert kill_points[-1]

        first_reason = probe_health(members.namespace, profile=members.profile)["reasons"][0]
        assert (first_reason["code"], first_reason["member"]) == ("member_held", 3)
        write_count = len(writer.acknowledged)
        wait_until(lambda: len(writer.acknowledged) > write_count, seconds=90)

        run = run_replace(members, 2, pc_pause_writes=90)
    assert run.exit_code == 0, run.output
    assert_replacement_finished(members, writer)
