# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No cold copy leaves its member behind the log of a server whose snapshots would not bring what it lacks."""

from __future__ import annotations

import types
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import cold
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.cold import (
    StoppedMemberLagMonitor,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.source_member import (
    RaftMonitor,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.observe import Observer
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused, TimedOut
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.wait import Waiter

from tests.messages import mentions

from ..cluster.test_evaluation import LIMITS
from ..cluster.test_pace import at
from .test_witness import BACKUP_OPTIONS


class Written:
    """Three members of a cluster into which somebody writes; a second passes between two looks."""

    namespace, kube = "mq", types.SimpleNamespace(read_kubelet_stats=lambda _node: {})

    def __init__(self, profile: str, rate: int) -> None:
        self.profile, self.rate, self.now, self.end, self.looks = PROFILES[profile], rate, 100, 5000, 0

    def observe(self) -> Observation:
        self.now, self.end, self.looks = self.now + 1, self.end + self.rate, self.looks + 1
        return at(self.now, self.end)


def away(
    monkeypatch: pytest.MonkeyPatch, profile: str, rate: int, patience: float = 5
) -> tuple[StoppedMemberLagMonitor, Written]:
    monkeypatch.setattr(cold, "POLL_SECONDS", 0)
    monkeypatch.setattr(cold, "CHECK_INTERVAL_SECONDS", 0)
    written = Written(profile, rate)
    observer = t.cast(Observer, written)
    return StoppedMemberLagMonitor(
        RaftMonitor(observer, LIMITS, BACKUP_OPTIONS, lambda line: None, Waiter(patience))
    ), written


@pytest.mark.parametrize(
    "profile, rate, codes",
    [
        ("v0_4", 55, []),
        ("v0_4", 80, ["log_window"]),
        ("v0_1", 80, ["log_window"]),
        ("contract", 10000, []),
    ],
)
def test_nobody_goes_whom_the_shortest_copy_would_keep_away_for_too_long(
    monkeypatch: pytest.MonkeyPatch, profile: str, rate: int, codes: list[str]
) -> None:
    asked, _written = away(monkeypatch, profile, rate)
    assert [refused.reason for refused in asked.check_write_rate_before_stop(2)] == codes


def test_a_member_comes_back_while_the_log_still_has_what_it_lacks(monkeypatch: pytest.MonkeyPatch) -> None:
    """A large volume is read for longer than the forecast of the shortest copy."""
    asked, written = away(monkeypatch, "v0_4", 50)
    assert not asked.check_write_rate_before_stop(2)
    went = written.end
    with pytest.raises(Refused) as told:
        for _second in range(100):
            asked.abort_if_member_lags_too_far()
    missed = written.end - went
    assert told.value.reason == "log_window"
    assert mentions(told.value, missed, written.profile.raft_snapshots.lag_threshold_entries)
    assert (
        missed > 500
        and missed + 50 * written.profile.restart_downtime_ms / 1000
        < written.profile.raft_snapshots.lag_threshold_entries
    )


def test_where_snapshots_are_complete_nobody_is_asked(monkeypatch: pytest.MonkeyPatch) -> None:
    asked, written = away(monkeypatch, "contract", 10000)
    assert not asked.check_write_rate_before_stop(2)
    asked.abort_if_member_lags_too_far()
    assert written.looks == 0


def test_an_unknown_pace_lets_nobody_go(monkeypatch: pytest.MonkeyPatch) -> None:
    asked, written = away(monkeypatch, "v0_4", 50, patience=0.05)
    monkeypatch.setattr(written, "observe", lambda: at(100, 5000))
    with pytest.raises(TimedOut, check=lambda error: mentions(error.hint, "status")):
        asked.check_write_rate_before_stop(2)
