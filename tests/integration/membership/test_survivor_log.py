# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare what ``pc_recover`` reports about a survivor's raft log with what the writing client knows."""

from __future__ import annotations

import contextlib
import os
import random
import time

import pytest

from tests.integration.support.cluster import Cluster
from tests.integration.support.members import faults
from tests.integration.support.members.raw_grpc import put_key
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.real.support.members import QUICK_VARIABLES, RealCluster
from tests.real.support.missing_records import wait_for_catch_up

from .support import deploy_generation

HISTORY_COUNT = int(os.environ.get("HISTORIES", "20"))
GROUP = "metadata_0"


def write_entries(cluster: RealCluster, leader: int, count: int) -> int:
    """Write ``count`` keys through the leader, and return the leader's last log index."""
    for number in range(count):
        put_key(read_member_ip(cluster, leader), f"h{time.monotonic_ns()}", str(number))
    return int(cluster.read_raft_metrics(leader)[GROUP]["last_log_index"])


@pytest.mark.long
def test_recover_reports_the_true_committed_and_last_raft_log_index_of_the_surviving_member(
    cluster: Cluster,
) -> None:
    """An isolated follower misses the last entries. An isolated leader has unacknowledged entries."""
    members = deploy_generation(
        cluster, "contract", pc_probes={**QUICK_VARIABLES["pc_probes"], "preset": "tcp"}
    )
    for seed in range(HISTORY_COUNT):
        rng = random.Random(seed)
        members.wait_until_healthy()
        leader, survivor = members.wait_for_leaders()[GROUP], rng.choice(members.ordinals)
        others = [ordinal for ordinal in members.ordinals if ordinal != survivor]
        committed_index = write_entries(members, leader, rng.randint(1, 30))
        wait_for_catch_up(members)

        tail_length = rng.randint(0, 4)
        with faults.isolate_members(members, survivor, except_node=True):
            if survivor != leader:
                write_entries(members, leader, tail_length)
            with faults.suspend_members(members, *others):
                for _write in range(tail_length if survivor == leader else 0):
                    with contextlib.suppress(OSError):
                        put_key(read_member_ip(members, leader), "never", "acknowledged", timeout=0.2)
                with faults.suspend_members(
                    members, *[survivor] * rng.randint(0, 1)
                ):  # the disk is then as after a kill
                    result = members.run_module("pc_recover", lost=others, wait_patience=0, request_timeout=2)

        assert not result.get("failed") and not result["changed"], result
        (row,) = result["entries"]
        assert (row["committed"], row["last"]) == (
            committed_index,
            committed_index + tail_length * (survivor == leader),
        ), (
            seed,
            result["plan"],
        )
