# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An upgrade's write probe on a cluster: the gaps that it measures or ignores, and lost writes."""

from __future__ import annotations

import contextlib
import os
import subprocess
import time
from collections.abc import Iterator

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.clients.write_probe import (
    WriteProbe,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.integration.support.access.api_proxy import faulty_api_proxy
from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, wait_healthy
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import raw_grpc
from tests.integration.support.members.faults import kill_member, suspend_members
from tests.integration.support.playbooks.call_health import probe_health
from tests.support.messages import mentions

CONTRACT = PROFILES["contract"]


@contextlib.contextmanager
def run_write_probe(
    cluster: Cluster, profile: str = "contract", kube: Kube | None = None
) -> Iterator[WriteProbe]:
    """Yield a write probe on a healthy cluster, then assert that none of its writes is missing."""
    server_profile = PROFILES[profile]
    pods = [f"{NAME}-{server_profile.first_ordinal + offset}" for offset in range(3)]
    writer = WriteProbe(kube or Kube({}, 3), cluster.namespace, server_profile, pods, "test").start()
    try:
        wait_until(lambda: writer.acknowledged_write_count > 20, seconds=20)
        writer.start_measurement_window()
        yield writer
    finally:
        assert writer.verify_acknowledged_writes() == (), writer.build_summary()
    assert writer.request_count > writer.acknowledged_write_count


def read_leader(cluster: Cluster, profile: str = "contract") -> int:
    """Return the ordinal of the leader of the key-value raft group. The group must have a leader."""
    health = probe_health(cluster.namespace, profile=profile)
    return int(next(g["leader"] for g in health["groups"] if g["name"] == PROFILES[profile].kv_raft_group))


def wait_for_steady_writes(writer: WriteProbe) -> None:
    """Wait for two seconds without a write gap, which even a busy machine has sooner or later."""

    def measure_longest_gap_ms() -> float:
        writer.start_measurement_window()
        time.sleep(2)
        return writer.longest_gap_ms

    wait_until(measure_longest_gap_ms, lambda gap: gap < 500)


@contextlib.contextmanager
def expect_write_gap(writer: WriteProbe, longer_than_ms: int) -> Iterator[None]:
    """Wait for writes to resume after the block. The writer must report a gap that has ended."""
    started_at = time.monotonic()
    stopped_ms_before = writer.build_summary()["stopped_ms"]
    writer.start_measurement_window()
    yield
    write_count = writer.acknowledged_write_count
    wait_until(lambda: writer.acknowledged_write_count > write_count + 20, seconds=20)
    assert longer_than_ms < writer.longest_gap_ms < 1000 * (time.monotonic() - started_at), (
        writer.build_summary()
    )
    summary = writer.build_summary()
    assert summary["stopped_ms"] - stopped_ms_before >= writer.longest_gap_ms - 1, summary


@pytest.mark.core
def test_write_probe_measures_how_long_writes_stop_when_the_leader_is_killed_or_suspended(
    running_cluster: Cluster,
) -> None:
    with run_write_probe(running_cluster) as writer:
        wait_for_steady_writes(writer)
        with expect_write_gap(writer, longer_than_ms=100):
            kill_member(running_cluster, read_leader(running_cluster))
        wait_for_steady_writes(writer)
        wait_healthy(running_cluster)
        with contextlib.ExitStack() as stack, expect_write_gap(writer, longer_than_ms=500):
            stack.enter_context(suspend_members(running_cluster, read_leader(running_cluster)))
        wait_for_steady_writes(writer)


def test_write_probe_reports_a_lost_write_with_its_number_and_key(running_cluster: Cluster) -> None:
    writer = WriteProbe(
        Kube({}, 3), running_cluster.namespace, CONTRACT, [f"{NAME}-{o}" for o in range(3)], "test"
    ).start()
    wait_until(lambda: writer.acknowledged_write_count > 5, seconds=20)
    writer.stop()
    host = running_cluster.get("pod", f"{NAME}-{read_leader(running_cluster)}")["status"]["podIP"]
    raw_grpc.put_key(host, "placement-center-canary/test/0", "2")
    (lost,) = writer.verify_acknowledged_writes()
    assert (
        lost.code == "write_lost"
        and "placement-center-canary/test/0" in lost.message
        and mentions(lost.message, 2)
    )


def test_write_probe_counts_neither_an_api_server_failure_nor_its_own_suspension_as_a_write_outage(
    running_cluster: Cluster,
) -> None:
    with faulty_api_proxy() as api, run_write_probe(running_cluster, kube=Kube(api[0], 3)) as writer:
        proxy_faults = api[1]
        proxy_faults.failure_rate = 1.0
        time.sleep(8)
        proxy_faults.failure_rate = 0.0
        write_count = writer.acknowledged_write_count
        wait_until(lambda: writer.acknowledged_write_count > write_count + 10, seconds=20)
        assert writer.longest_gap_ms < 3000, writer.build_summary()
        writer.start_measurement_window()
        suspend_own_process(8)
        assert writer.longest_gap_ms < 3000, writer.build_summary()


def suspend_own_process(seconds: float) -> None:
    """Suspend this entire process from outside, and continue it after this many seconds."""
    script = f"kill -STOP {os.getpid()}; sleep {seconds}; kill -CONT {os.getpid()}"
    subprocess.run(["setsid", "sh", "-c", script], check=True)
    time.sleep(1)


@pytest.mark.parametrize("profile, image, groups", GENERATIONS[1:], ids=[g[0] for g in GENERATIONS[1:]])
def test_write_probe_measures_the_write_outage_after_a_leader_kill_on_each_robustmq_version(
    cluster: Cluster, profile: str, image: str, groups: int
) -> None:
    run = cluster.play("deploy", pc_profile=profile, pc_image=image)
    assert run.exit_code == 0, run.output
    with run_write_probe(cluster, profile) as writer:
        kill_member(cluster, read_leader(cluster, profile))
        write_count = writer.acknowledged_write_count
        wait_until(lambda: writer.acknowledged_write_count > write_count + 40, seconds=60)
        assert 100 < writer.longest_gap_ms < 45000, writer.build_summary()
