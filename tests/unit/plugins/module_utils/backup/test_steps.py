# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A storage copies what its disk has. A server that does not sync is given the time after which the disk has
what was acknowledged before the fence.
"""

from __future__ import annotations

import contextlib
import typing as t
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.manifests import BackupRef
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.steps import BackupRun
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.volume import VolumeCopy
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.wait import Waiter

from ..cluster.test_evaluation import three
from .test_witness import BACKUP_OPTIONS


def run(settling: int, **parts: t.Any) -> BackupRun:
    """A backup of which only some parts are needed."""
    none = dict.fromkeys(("kube", "runner", "snapshots", "scaler", "kv_client"))
    given: dict[str, t.Any] = {
        **none,
        "store": SimpleNamespace(namespace="ns", name="pc"),
        "record_checker": SimpleNamespace(read_records_after_copy=lambda _source: None),
        **parts,
    }
    return BackupRun(
        **given,
        options=BACKUP_OPTIONS,
        log=lambda _line: None,
        waiter=Waiter(1.0),
        id="b",
        clock_offset_seconds=0.0,
        disk_sync_seconds=settling,
    )


@pytest.mark.parametrize(
    "profile, source, waits",
    [("v0_4", "snapshot", True), ("contract", "snapshot", False), ("v0_4", "cold", False)],
)
def test_only_a_snapshot_may_lack_what_a_server_does_not_sync(profile: str, source: str, waits: bool) -> None:
    options = replace(BACKUP_OPTIONS, source=source)
    assert bool(options.max_unsynced_seconds(PROFILES[profile])) is waits


@pytest.mark.parametrize("allowed", [True, False], ids=["it is synced", "or waited for"])
def test_the_disk_gets_everything_before_the_cut(monkeypatch: pytest.MonkeyPatch, allowed: bool) -> None:
    done: list[t.Any] = []

    @contextlib.contextmanager
    def beside(*_task: t.Any) -> t.Iterator[None]:
        if not allowed:
            raise Refused("forbidden", "no Jobs")
        done.append("syncs")
        yield
        done.append("no longer")

    waiter = SimpleNamespace(
        timeout_seconds=1, check=lambda: None, sleep=lambda seconds, _purpose: done.append(seconds)
    )
    runner = SimpleNamespace(run_in_background=beside, log=print, waiter=waiter)
    snapshots = SimpleNamespace(create_and_wait_until_taken=lambda name, *_claim: done.append(name))
    backup = run(settling=75, runner=runner, snapshots=snapshots, raft_monitor=None)
    VolumeCopy(backup, three().members[2], "snapshot", None).capture(attempt=1)
    cut = BackupRef("ns", "pc", "b").object_name("s1")
    assert done == (["syncs", cut, "no longer"] if allowed else [pytest.approx(75, abs=5), cut])
