# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the storage makes no snapshots, another member is stopped and copied: with consent, and for no longer
than that, whatever becomes of the run.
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

LABEL = f"placement-center.robustmq.io/seed={NAME}"
COPY: Object = {"fill": "seed", "stable_seconds": 1, "step_timeout": 120}
PAUSE = 0.1  # seconds between two writes


def deployed(cluster: Cluster) -> Cluster:
    """Three of a server whose snapshots bring nothing; the first one leads."""
    cluster.profile, image, _groups = GENERATIONS[-1]
    cluster.ordinals = (1, 2, 3)
    run = cluster.play(
        "deploy", pc_profile=cluster.profile, pc_image=image, pc_storage_size="128Mi", **NO_SNAPSHOTS
    )
    assert run.exit_code == 0, run.output
    return cluster


def ended_right(cluster: Cluster, writer: Writer) -> None:
    found = poll_until_healthy(cluster, request_timeout=5, content="full", min_free_percent=0)
    assert [m["content"]["missing"] for m in found["members"]] == [0, 0, 0]
    assert writer.acknowledged and writer.find_lost_writes() == []
    assert read_replace_phase(cluster) == "done"

    wait_until(lambda: not kubectl("get", "pvc,pod", "-n", cluster.namespace, "-l", LABEL, "-o", "name"))
    wait_until(lambda: cluster.get("statefulset", NAME)["status"].get("updatedReplicas") == 3)


@pytest.mark.core
def test_the_files_of_a_stopped_member_are_copied_once_that_is_allowed(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    """The source is above the member, where the controller makes no pod."""
    account = operator("observe", "replace_member")
    members = deployed(cluster)
    members.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
    asked = {"pc_seed_from": 3, "pc_discard": f"{NAME}-2"}
    pods = [read_pod_uid(members, ordinal) for ordinal in members.ordinals]

    refusal = run_replace(members, 2, **asked).failure()
    assert refusal["reason"] == "no_snapshot_class" and "128 MiB" in refusal["msg"]
    assert [read_pod_uid(members, ordinal) for ordinal in members.ordinals] == pods

    allowed = 3 * parse_suggested_pause(refusal)  # other tests share the machine
    with Writer(members, PAUSE) as writer:
        run = run_replace(members, 2, **asked, pc_pause_writes=allowed)
    assert run.exit_code == 0, run.output

    plan = run.last_result("pc_replace_member")["plan"]
    assert [step["step"] for step in plan][-4:] == ["pause", "copy", "release", "start"]
    assert read_pod_uid(members, 1) == pods[0] and 0 < writer.longest_gap_seconds < allowed
    ended_right(members, writer)


@pytest.mark.long
@pytest.mark.parametrize("member, source", [(2, 3), (3, 2)], ids=["from above", "from below"])
def test_killed_after_every_write_of_a_pause_the_next_run_goes_on(
    cluster: Cluster, member: int, source: int
) -> None:
    members = deployed(cluster)
    old = find_member_pvc(members, member)["metadata"]["uid"]
    died: list[str] = []
    with Writer(members, PAUSE) as writer:
        while True:
            given_up = find_member_pvc(members, member).get("metadata", {}).get("uid") not in (None, old)
            discard = "" if given_up else f"{NAME}-{member}"
            write = run_replace_until_killed(
                members, member, died, discard=discard, seed_from=source, pause_writes=200, **COPY
            )
            if not write:
                break
            died.append(write)

    assert {"CopyVolume: delete Pod a member's", "UnblockMembers: delete Pod the hold"} <= set(died)
    ended_right(members, writer)


@pytest.mark.long
def test_writes_go_on_by_themselves_where_nobody_runs_it_again(cluster: Cluster) -> None:
    members = deployed(cluster)
    asked = {"discard": f"{NAME}-2", "seed_from": 3, **COPY}
    with Writer(members, PAUSE) as writer:
        died: list[str] = []
        while "CopyVolume: create PersistentVolumeClaim" not in died:
            died.append(run_replace_until_killed(members, 2, died, pause_writes=40, **asked))
            assert died[-1]

        first = probe_health(members.namespace, profile=members.profile)["reasons"][0]
        assert (first["code"], first["member"]) == ("member_held", 3)
        before = len(writer.acknowledged)
        wait_until(lambda: len(writer.acknowledged) > before, seconds=90)

        run = run_replace(members, 2, pc_pause_writes=90)
    assert run.exit_code == 0, run.output
    ended_right(members, writer)
