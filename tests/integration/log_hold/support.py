# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Load for the log hold's tests, and checks of what the members have."""

from __future__ import annotations

import contextlib
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import broker_records
from tests.integration.support.members.raw_grpc import put_key
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.real.support.members import RealWriter

MORE_THAN_THE_LOG_KEEPS = 1300
WRITER_COUNT = 8
WRITE_BY_GROUP = {
    "metadata_0": lambda host, name: put_key(host, f"k{name}", name),
    "data_0": broker_records.create_session,
    "offset_0": lambda host, name: broker_records.commit_offset(host, name, 1),
}


def write_entries(members, groups=("metadata_0",), count=MORE_THAN_THE_LOG_KEEPS):
    """Write new records to these raft groups, through their leaders."""
    leaders = members.wait_for_leaders()
    for group in groups:
        hosts = [read_member_ip(members, leaders[group])] * count
        with ThreadPoolExecutor(WRITER_COUNT) as pool:
            list(pool.map(WRITE_BY_GROUP[group], hosts, [uuid.uuid4().hex for _host in hosts]))


def write_until(members, condition):
    """Write keys until the condition is true."""
    wait_until(lambda: write_entries(members, count=200) or condition(), seconds=180, pause=1)


def read_purged_index(members, ordinal=1):
    return (members.read_raft_metrics(ordinal)["metadata_0"]["purged"] or {"index": 0})["index"]


def read_hold_log(members, ordinal=1):
    lines = kubectl("logs", f"{NAME}-{ordinal}", "-n", members.namespace).splitlines()
    return "\n".join(line for line in lines if "log hold:" in line)


def list_warning_codes(members):
    return {warning["code"] for warning in members.probe_health()["concerns"]}


def wait_for_damage(members):
    wait_until(
        lambda: "content_missing" in {reason["code"] for reason in members.probe_health()["reasons"]},
        seconds=120,
    )


def assert_members_complete(members):
    """Assert that all members have the same records, and that none has installed a snapshot."""
    members.wait_until_healthy()
    # A healthy member may still be catching up, and its records are compared only afterwards.
    health = wait_until(
        lambda: members.probe_health(content="full", request_timeout=10),
        lambda health: all(member["content"] for member in health["members"]),
        seconds=60,
    )
    assert all(member["content"]["missing"] == 0 for member in health["members"]), health["members"]
    assert not {warning["code"] for warning in health["concerns"]} & {"filled_by_snapshot", "offsets_differ"}


@contextlib.contextmanager
def write_under_load(members):
    """Write up to 400 keys a second, and yield the writers."""
    writers = [RealWriter(members) for _number in range(WRITER_COUNT)]
    with contextlib.ExitStack() as stack:
        for writer in writers:
            writer.pause = 0.02
            stack.enter_context(writer)
        yield writers


@contextlib.contextmanager
def expect_no_loss_under_load(members):
    """Run the block under load, as soon as the log hold is observed to work."""
    started_at = time.monotonic()
    with write_under_load(members) as writers:
        wait_until(
            lambda: read_purged_index(members) and members.probe_health()["log_hold_room"],
            seconds=120,
            pause=2,
        )
        yield
    count, seconds = sum(len(writer.acknowledged) for writer in writers), time.monotonic() - started_at
    gap = max(writer.longest_gap_seconds for writer in writers)
    print(f"{count} writes, {count / seconds:.0f} per second; longest gap {gap:.1f} s")
    assert [writer.count_lost_by_member() for writer in writers] == [{}] * WRITER_COUNT
    assert_members_complete(members)
