# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The canary writer of an upgrade on a real cluster: what it measures, what it finds lost, what is no gap."""

from __future__ import annotations

import contextlib
import os
import subprocess
import time
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.write_probe import (
    WriteProbe,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.integration.support.access.api_proxy import faulty_api_proxy
from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import raw_grpc
from tests.integration.support.members.faults import kill_member, suspend_members
from tests.integration.support.playbooks.call_health import probe_health
from tests.messages import mentions

CONTRACT = PROFILES["contract"]


@contextlib.contextmanager
def writing(cluster: Cluster, profile: str = "contract", kube: Kube | None = None) -> t.Iterator[WriteProbe]:
    """A writer on a whole cluster; at the end nothing that it wrote may be missing."""
    shape = PROFILES[profile]
    pods = [f"{NAME}-{shape.first_ordinal + at}" for at in range(3)]
    writer = WriteProbe(kube or Kube({}, 3), cluster.namespace, shape, pods, "test").start()
    try:
        wait_until(lambda: writer.acknowledged_write_count > 20, seconds=20)
        writer.start_measurement_window()
        yield writer
    finally:
        assert writer.verify_acknowledged_writes() == (), writer.build_summary()
    assert writer.request_count > writer.acknowledged_write_count


def lead(cluster: Cluster, profile: str = "contract") -> int:
    """The leader's ordinal, once the members name one."""
    found = probe_health(cluster.namespace, profile=profile)
    return int(next(g["leader"] for g in found["groups"] if g["name"] == PROFILES[profile].kv_raft_group))


def calm(writer: WriteProbe) -> None:
    """Two seconds without a gap, which a busy machine has sooner or later."""

    def longest() -> float:
        writer.start_measurement_window()
        time.sleep(2)
        return writer.longest_gap_ms

    wait_until(longest, lambda gap: gap < 500)


@contextlib.contextmanager
def outage(writer: WriteProbe, longer_than_ms: int) -> t.Iterator[None]:
    """Wait for writes to resume after the block. The writer must report a gap that has ended."""
    started_at = time.monotonic()
    writer.start_measurement_window()
    yield
    before = writer.acknowledged_write_count
    wait_until(lambda: writer.acknowledged_write_count > before + 20, seconds=20)
    assert longer_than_ms < writer.longest_gap_ms < 1000 * (time.monotonic() - started_at), (
        writer.build_summary()
    )
    assert writer.total_gap_ms >= writer.longest_gap_ms - 1, writer.build_summary()


@pytest.mark.core
def test_the_canary_measures_what_clients_see(running: Cluster) -> None:
    with writing(running) as writer:
        calm(writer)
        with outage(writer, longer_than_ms=100):
            kill_member(running, lead(running))
        calm(writer)
        wait_healthy(running)
        with contextlib.ExitStack() as frozen, outage(writer, longer_than_ms=500):
            frozen.enter_context(suspend_members(running, lead(running)))
        calm(writer)


def test_a_write_that_the_cluster_forgot_is_lost_by_number_and_key(running: Cluster) -> None:
    writer = WriteProbe(
        Kube({}, 3), running.namespace, CONTRACT, [f"{NAME}-{o}" for o in range(3)], "test"
    ).start()
    wait_until(lambda: writer.acknowledged_write_count > 5, seconds=20)
    writer.stop()
    host = running.get("pod", f"{NAME}-{lead(running)}")["status"]["podIP"]
    raw_grpc.put_key(host, "placement-center-canary/test/0", "2")
    (lost,) = writer.verify_acknowledged_writes()
    assert (
        lost.code == "write_lost"
        and "placement-center-canary/test/0" in lost.message
        and mentions(lost.message, 2)
    )


def test_silence_of_the_api_server_and_of_ourselves_is_no_gap(running: Cluster) -> None:
    with faulty_api_proxy() as api, writing(running, kube=Kube(api[0], 3)) as writer:
        mood = api[1]
        mood.failure_rate = 1.0
        time.sleep(8)
        mood.failure_rate = 0.0
        before = writer.acknowledged_write_count
        wait_until(lambda: writer.acknowledged_write_count > before + 10, seconds=20)
        assert writer.longest_gap_ms < 3000, writer.build_summary()
        writer.start_measurement_window()
        asleep(8)
        assert writer.longest_gap_ms < 3000, writer.build_summary()


def asleep(seconds: float) -> None:
    """This whole process, stopped and continued from outside."""
    script = f"kill -STOP {os.getpid()}; sleep {seconds}; kill -CONT {os.getpid()}"
    subprocess.run(["setsid", "sh", "-c", script], check=True)
    time.sleep(1)


@pytest.mark.parametrize("profile, image, groups", GENERATIONS[1:], ids=[g[0] for g in GENERATIONS[1:]])
def test_every_generation_takes_the_canarys_writes(
    cluster: Cluster, profile: str, image: str, groups: int
) -> None:
    run = cluster.play("deploy", pc_profile=profile, pc_image=image)
    assert run.exit_code == 0, run.output
    with writing(cluster, profile) as writer:
        kill_member(cluster, lead(cluster, profile))
        before = writer.acknowledged_write_count
        wait_until(lambda: writer.acknowledged_write_count > before + 40, seconds=60)
        assert 100 < writer.longest_gap_ms < 45000, writer.build_summary()
