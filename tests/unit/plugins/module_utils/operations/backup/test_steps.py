# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A storage snapshot contains only the data that has reached the disk.

If the server does not sync its writes, the backup syncs the disk or waits. The snapshot then contains every
write that was acknowledged before the backup started.
"""

from __future__ import annotations

import contextlib
import json
import typing as t
from collections.abc import Iterator
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.steps import (
    BackupRun,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.volume import (
    VolumeCopy,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.names import BackupRef
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ...cluster.test_evaluation import build_three_members
from .test_source_member import BACKUP_OPTIONS


def build_backup_run(disk_sync_seconds: int, **parts: t.Any) -> BackupRun:
    """Return a BackupRun that has only the given collaborators, and stubs or None for the others."""
    unused = dict.fromkeys(("kube", "runner", "snapshots", "scaler", "kv_client"))
    collaborators: dict[str, t.Any] = {
        **unused,
        "store": SimpleNamespace(namespace="ns", name="pc"),
        "record_checker": SimpleNamespace(read_records_after_copy=lambda _source: None),
        **parts,
    }
    return BackupRun(
        **collaborators,
        options=BACKUP_OPTIONS,
        log=lambda _line: None,
        waiter=Waiter(1.0),
        id="b",
        clock_offset_seconds=0.0,
        disk_sync_seconds=disk_sync_seconds,
    )


@pytest.mark.parametrize(
    "profile, source, waits",
    [("v0_4", "snapshot", True), ("contract", "snapshot", False), ("v0_4", "cold", False)],
)
def test_backup_allows_for_unsynced_writes_only_in_a_volume_snapshot_of_a_server_that_syncs_late(
    profile: str, source: str, waits: bool
) -> None:
    options = replace(BACKUP_OPTIONS, source=source)
    assert bool(options.max_unsynced_seconds(PROFILES[profile])) is waits


def build_agent(problem: str) -> SimpleNamespace:
    """Return a client that reaches an agent whose syncing duty reports this problem."""
    reply = SimpleNamespace(body=json.dumps({"duties": {"member-sync": problem}}).encode())
    return SimpleNamespace(proxy=lambda *_args, **_options: reply)


def test_backup_starts_no_job_to_sync_a_volume_that_the_agent_syncs() -> None:
    taken: list[str] = []
    snapshots = SimpleNamespace(create_and_wait_until_taken=lambda name, *_pvc: taken.append(name))
    backup = build_backup_run(75, kube=build_agent(""), snapshots=snapshots, raft_monitor=None)
    VolumeCopy(backup, build_three_members().members[2], "snapshot", None).capture(attempt=1)
    assert len(taken) == 1  # the backup has no runner


@pytest.mark.parametrize("can_run_jobs", [True, False], ids=["a Job syncs the disk", "the backup waits"])
def test_backup_runs_a_disk_sync_job_during_the_snapshot_or_waits_first_if_jobs_are_forbidden(
    monkeypatch: pytest.MonkeyPatch, can_run_jobs: bool
) -> None:
    events: list[t.Any] = []

    @contextlib.contextmanager
    def run_in_background(*_task: t.Any) -> Iterator[None]:
        if not can_run_jobs:
            raise Refused("forbidden", "no Jobs")
        events.append("syncs")
        yield
        events.append("no longer")

    waiter = SimpleNamespace(
        timeout_seconds=1, check=lambda: None, sleep=lambda seconds, _purpose: events.append(seconds)
    )
    runner = SimpleNamespace(run_in_background=run_in_background, log=print, waiter=waiter)
    snapshots = SimpleNamespace(create_and_wait_until_taken=lambda name, *_pvc: events.append(name))
    backup = build_backup_run(
        75, kube=build_agent("sync_stalled"), runner=runner, snapshots=snapshots, raft_monitor=None
    )
    VolumeCopy(backup, build_three_members().members[2], "snapshot", None).capture(attempt=1)
    snapshot_name = BackupRef("ns", "pc", "b").object_name("s1")
    assert events == (
        ["syncs", snapshot_name, "no longer"] if can_run_jobs else [pytest.approx(75, abs=5), snapshot_name]
    )
