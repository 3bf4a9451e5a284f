# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a recovery tells of a survivor's log, beside what a client knows that has written it."""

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

HISTORIES = int(os.environ.get("HISTORIES", "20"))
GROUP = "metadata_0"


def acknowledged(cluster: RealCluster, leader: int, count: int) -> int:
    """So many are written; returns the index of the last."""
    for number in range(count):
        put_key(read_member_ip(cluster, leader), f"h{time.monotonic_ns()}", str(number))
    return int(cluster.read_raft_metrics(leader)[GROUP]["last_log_index"])


@pytest.mark.long
def test_the_told_entries_are_those_that_the_writer_knows_of(cluster: Cluster) -> None:
    """A follower that is cut off loses the tail; a leader that is has entries which nobody acknowledged."""
    three = deploy_generation(
        cluster, "contract", pc_probes={**QUICK_VARIABLES["pc_probes"], "preset": "tcp"}
    )
    for seed in range(HISTORIES):
        chance = random.Random(seed)
        three.wait_until_healthy()
        leader, survivor = three.wait_for_leaders()[GROUP], chance.choice(three.ordinals)
        others = [ordinal for ordinal in three.ordinals if ordinal != survivor]
        sure = acknowledged(three, leader, chance.randint(1, 30))
        wait_for_catch_up(three)

        tail = chance.randint(0, 4)
        with faults.isolate_members(three, survivor, except_node=True):
            if survivor != leader:
                acknowledged(three, leader, tail)
            with faults.suspend_members(three, *others):
                for _write in range(tail if survivor == leader else 0):
                    with contextlib.suppress(OSError):
                        put_key(read_member_ip(three, leader), "never", "acknowledged", timeout=0.2)
                with faults.suspend_members(
                    three, *[survivor] * chance.randint(0, 1)
                ):  # as a kill leaves its disk
                    told = three.run_module("pc_recover", lost=others, wait_patience=0, request_timeout=2)

        assert not told.get("failed") and not told["changed"], told
        (row,) = told["entries"]
        assert (row["committed"], row["last"]) == (sure, sure + tail * (survivor == leader)), (
            seed,
            told["plan"],
        )
