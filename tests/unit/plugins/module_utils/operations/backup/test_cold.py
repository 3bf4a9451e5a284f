# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cold backup must not let the stopped member lag beyond the raft log if raft snapshots are incomplete."""

from __future__ import annotations

import types
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused, TimedOut
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.observe import Observer
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup import cold
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.cold import (
    StoppedMemberLagMonitor,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.source_member import (
    RaftMonitor,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support.messages import mentions

from ...cluster.test_content_write_rate import build_observation_at
from ...cluster.test_evaluation import LIMITS
from .test_source_member import BACKUP_OPTIONS


def replace_hold(behavior, room):
    groups = build_observation_at(0, 0).members[0].raft
    return behavior._replace(hold_room_entries=dict.fromkeys(groups, room) if room else {})


class BusyClusterObserver:
    """Observes three members under a constant write rate. One second passes between two observations."""

    namespace, kube = "mq", types.SimpleNamespace(read_kubelet_stats=lambda _node: {})

    hold_room = 0  # how many more entries the log hold can keep

    def __init__(self, profile: str, rate: int) -> None:
        self.profile, self.rate, self.now, self.last_log_index, self.observation_count = (
            PROFILES[profile],
            rate,
            100,
            5000,
            0,
        )

    def observe(self) -> Observation:
        self.now, self.last_log_index, self.observation_count = (
            self.now + 1,
            self.last_log_index + self.rate,
            self.observation_count + 1,
        )
        behavior = replace_hold(self.profile.raft_snapshots, self.hold_room)
        return replace(build_observation_at(self.now, self.last_log_index), snapshot_behavior=behavior)


def build_lag_monitor(
    monkeypatch: pytest.MonkeyPatch, profile: str, rate: int, timeout_seconds: float = 5
) -> tuple[StoppedMemberLagMonitor, BusyClusterObserver]:
    monkeypatch.setattr(cold, "POLL_SECONDS", 0)
    monkeypatch.setattr(cold, "CHECK_INTERVAL_SECONDS", 0)
    cluster = BusyClusterObserver(profile, rate)
    observer = t.cast(Observer, cluster)
    return StoppedMemberLagMonitor(
        RaftMonitor(observer, LIMITS, BACKUP_OPTIONS, lambda line: None, Waiter(timeout_seconds))
    ), cluster


@pytest.mark.parametrize(
    "profile, rate, codes",
    [
        ("v0_4", 55, []),
        ("v0_4", 80, ["log_window"]),
        ("v0_1", 80, ["log_window"]),
        ("contract", 10000, []),
    ],
)
def test_cold_backup_refuses_to_stop_a_member_when_the_write_rate_is_too_high(
    monkeypatch: pytest.MonkeyPatch, profile: str, rate: int, codes: list[str]
) -> None:
    monitor, _cluster = build_lag_monitor(monkeypatch, profile, rate)
    assert [error.reason for error in monitor.check_write_rate_before_stop(2)] == codes


def test_cold_backup_aborts_before_the_stopped_member_lags_too_far_to_catch_up_from_the_raft_log(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """Copying a large volume takes longer than the shortest copy, which the initial check assumes."""
    monitor, cluster = build_lag_monitor(monkeypatch, "v0_4", 50)
    assert not monitor.check_write_rate_before_stop(2)
    index_at_stop = cluster.last_log_index
    with pytest.raises(Refused) as caught:
        for _second in range(100):
            monitor.abort_if_member_lags_too_far()
    missed = cluster.last_log_index - index_at_stop
    assert caught.value.reason == "log_window"
    assert mentions(caught.value, missed, cluster.profile.raft_snapshots.lag_threshold_entries)
    assert (
        missed > 500
        and missed + 50 * cluster.profile.restart_downtime_ms / 1000
        < cluster.profile.raft_snapshots.lag_threshold_entries
    )


def test_log_hold_allows_a_long_copy_under_load_until_the_hold_ends(monkeypatch):
    monitor, cluster = build_lag_monitor(monkeypatch, "v0_4", 100)
    cluster.hold_room = 200_000
    assert not monitor.check_write_rate_before_stop(2)
    for _second in range(600):
        cluster.hold_room -= 100
        monitor.abort_if_member_lags_too_far()

    cluster.hold_room = 0
    with pytest.raises(Refused, check=lambda error: error.reason == "log_window"):
        monitor.abort_if_member_lags_too_far()


def test_cold_backup_does_not_check_member_lag_on_a_server_whose_raft_snapshots_contain_all_records(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monitor, cluster = build_lag_monitor(monkeypatch, "contract", 10000)
    assert not monitor.check_write_rate_before_stop(2)
    monitor.abort_if_member_lags_too_far()
    assert cluster.observation_count == 0


def test_cold_backup_times_out_when_the_write_rate_cannot_be_measured(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monitor, cluster = build_lag_monitor(monkeypatch, "v0_4", 50, timeout_seconds=0.05)
    monkeypatch.setattr(cluster, "observe", lambda: build_observation_at(100, 5000))
    with pytest.raises(TimedOut, check=lambda error: mentions(error.hint, "status")):
        monitor.check_write_rate_before_stop(2)
