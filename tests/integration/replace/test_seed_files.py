# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""On storage without snapshots, the files of a running member are copied, even without the log hold."""

from __future__ import annotations

import typing as t

import pytest

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.health_cases import poll_until_healthy
from tests.integration.support.playbooks.replace_runs import (
    NO_SNAPSHOTS,
    read_replace_phase,
    run_replace,
)
from tests.integration.support.playbooks.upgrade_runs import read_pod_uid

SEED_LABEL = f"placement-center.robustmq.io/seed={NAME}"
WRITE_INTERVAL_SECONDS = 0.3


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
def test_replace_member_copies_the_files_of_a_running_member_without_the_log_hold(cluster: Cluster) -> None:
    members = deploy_without_snapshots(cluster, pc_log_hold=False)
    pod_uids = [read_pod_uid(members, ordinal) for ordinal in (1, 3)]

    with Writer(members, WRITE_INTERVAL_SECONDS) as writer:
        run = run_replace(members, 2, pc_seed_from=3, pc_discard=f"{NAME}-2")
    assert run.exit_code == 0, run.output

    plan = run.last_result("pc_replace_member")["plan"]
    assert [step["step"] for step in plan][-3:] == ["copy", "release", "start"]
    assert [read_pod_uid(members, ordinal) for ordinal in (1, 3)] == pod_uids
    assert_replacement_finished(members, writer)
