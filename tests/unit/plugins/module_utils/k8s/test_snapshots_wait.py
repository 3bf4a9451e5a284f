# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An error in a VolumeSnapshot's status is logged, and ends the wait only at the timeout."""

from __future__ import annotations

import typing as t
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.storage import snapshots

ERROR = "the object has been modified"


def wait_for_snapshot(monkeypatch: pytest.MonkeyPatch, ready_at: float, error: str) -> list[str]:
    """Wait with a simulated clock and a timeout of 900 s, and return the logged lines."""
    now = [0.0]
    monkeypatch.setattr(snapshots, "time", SimpleNamespace(monotonic=lambda: now[0]))

    def get(_kind: str, _name: str, _namespace: str = "") -> dict[str, t.Any]:
        status = {"boundVolumeSnapshotContentName": "content", "readyToUse": now[0] >= ready_at}
        return {"metadata": {"resourceVersion": "1"}, "status": {**status, "error": {"message": error}}}

    def wait_for_change(*_arguments: t.Any) -> None:
        now[0] += 5

    lines: list[str] = []
    kube = t.cast(t.Any, SimpleNamespace(get=get, wait_for_change=wait_for_change))
    client = snapshots.VolumeSnapshotClient(kube, "ns", Waiter(900), lines.append)
    client._wait_for_status_field("snapshot", "readyToUse")
    return lines


def test_repeated_volume_snapshot_error_is_logged_once_while_waiting_for_the_snapshot(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    (line,) = wait_for_snapshot(monkeypatch, 600, ERROR)
    assert ERROR in line


@pytest.mark.parametrize("error, reason", [(ERROR, "snapshot_failed"), ("", "timeout")])
def test_a_snapshot_that_never_becomes_ready_fails_at_the_timeout(
    monkeypatch: pytest.MonkeyPatch, error: str, reason: str
) -> None:
    with pytest.raises(PcError) as raised:
        wait_for_snapshot(monkeypatch, 1000, error)
    assert raised.value.reason == reason and error in str(raised.value)
