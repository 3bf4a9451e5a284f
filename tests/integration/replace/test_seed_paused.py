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
from tests.integration.support.eventually import until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.call_health import look
from tests.integration.support.playbooks.health_rows import whole
from tests.integration.support.playbooks.killed_runs import begin
from tests.integration.support.playbooks.replace_runs import NO_SNAPSHOTS, claim, phase, replace
from tests.integration.support.playbooks.typed_advice import named_pause
from tests.integration.support.playbooks.upgrade_runs import identity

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
    assert run.code == 0, run.screen
    return cluster


def ended_right(cluster: Cluster, writer: Writer) -> None:
    found = whole(cluster, request_timeout=5, content="full", min_free_percent=0)
    assert [m["content"]["missing"] for m in found["members"]] == [0, 0, 0]
    assert writer.acknowledged and writer.missing() == []
    assert phase(cluster) == "done"

    until(lambda: not kubectl("get", "pvc,pod", "-n", cluster.namespace, "-l", LABEL, "-o", "name"))
    until(lambda: cluster.get("statefulset", NAME)["status"].get("updatedReplicas") == 3)


@pytest.mark.core
def test_the_files_of_a_stopped_member_are_copied_once_that_is_allowed(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    """The source is above the member, where the controller makes no pod."""
    account = operator("observe", "replace_member")
    members = deployed(cluster)
    members.env["K8S_AUTH_KUBECONFIG"] = account.kubeconfig
    asked = {"pc_seed_from": 3, "pc_discard": f"{NAME}-2"}
    pods = [identity(members, ordinal) for ordinal in members.ordinals]

    refusal = replace(members, 2, **asked).failure()
    assert refusal["reason"] == "no_snapshot_class" and "128 MiB" in refusal["msg"]
    assert [identity(members, ordinal) for ordinal in members.ordinals] == pods

    allowed = 3 * named_pause(refusal)  # other tests share the machine
    with Writer(members, PAUSE) as writer:
        run = replace(members, 2, **asked, pc_pause_writes=allowed)
    assert run.code == 0, run.screen

    plan = run.last("pc_replace_member")["plan"]
    assert [step["step"] for step in plan][-4:] == ["pause", "copy", "release", "start"]
    assert identity(members, 1) == pods[0] and 0 < writer.gap < allowed
    ended_right(members, writer)


@pytest.mark.long
@pytest.mark.parametrize("member, source", [(2, 3), (3, 2)], ids=["from above", "from below"])
def test_killed_after_every_write_of_a_pause_the_next_run_goes_on(
    cluster: Cluster, member: int, source: int
) -> None:
    members = deployed(cluster)
    old = claim(members, member)["metadata"]["uid"]
    died: list[str] = []
    with Writer(members, PAUSE) as writer:
        while True:
            given_up = claim(members, member).get("metadata", {}).get("uid") not in (None, old)
            discard = "" if given_up else f"{NAME}-{member}"
            write = begin(members, member, died, discard=discard, seed_from=source, pause_writes=200, **COPY)
            if not write:
                break
            died.append(write)

    assert {"CopyVolume: delete Pod a member's", "EndHold: delete Pod the hold"} <= set(died)
    ended_right(members, writer)


@pytest.mark.long
def test_writes_go_on_by_themselves_where_nobody_runs_it_again(cluster: Cluster) -> None:
    members = deployed(cluster)
    asked = {"discard": f"{NAME}-2", "seed_from": 3, **COPY}
    with Writer(members, PAUSE) as writer:
        died: list[str] = []
        while "CopyVolume: create PersistentVolumeClaim" not in died:
            died.append(begin(members, 2, died, pause_writes=40, **asked))
            assert died[-1]

        first = look(members.namespace, profile=members.profile)["reasons"][0]
        assert (first["code"], first["member"]) == ("member_held", 3)
        before = len(writer.acknowledged)
        until(lambda: len(writer.acknowledged) > before, seconds=90)

        run = replace(members, 2, pc_pause_writes=90)
    assert run.code == 0, run.screen
    ended_right(members, writer)
