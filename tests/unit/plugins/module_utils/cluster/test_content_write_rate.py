# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The write rate limit: a member must not be down for longer than the raft log reaches back.

The limit applies to servers on which that member would lose records permanently.
"""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.content import (
    WriteRate,
    check_write_rate,
    is_write_rate_persistently_high,
    measure_write_rate,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import (
    DEFAULT_SNAPSHOT_BEHAVIOR,
    SNAPSHOT_EMPTY,
    SNAPSHOT_KEEPS_DELETED,
    RaftSnapshotBehavior,
)

from ..operations.replace.test_decide import observe_cluster
from .test_evaluation import LIMITS

EMPTY_SNAPSHOTS = RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000)


def build_observation_at(second: float, end: int) -> Observation:
    """Return an observation, taken at ``second``, of three members whose last log index is ``end``."""
    state = observe_cluster()
    members = tuple(
        replace(m, raft={name: replace(view, last_log=end) for name, view in (m.raft or {}).items()})
        for m in state.members
    )
    return replace(state, timestamp=second, members=members)


def measure_samples(*samples: tuple[float, int]) -> WriteRate:
    write_rate = WriteRate()
    for second, end in samples:
        observed = build_observation_at(second, end)
        write_rate = measure_write_rate(write_rate, observed, evaluation.evaluate_health(observed, LIMITS))
    return write_rate


@pytest.mark.parametrize(
    "samples, rates",
    [
        ([(100, 0)], ()),
        ([(100, 0), (101, 500)], ()),
        ([(100, 0), (102, 500)], (250,)),
        ([(100, 0), (101, 100), (102, 500)], (250,)),
        ([(100, 0), (102, 500), (104, 500)], (250, 0)),
        ([(100, 900), (102, 500)], (0,)),
        ([(second, second) for second in range(100, 160, 2)], (1,) * 20),
    ],
    ids=[
        "one sample",
        "too short a time",
        "two samples",
        "three samples",
        "writes have slowed down",
        "a new leader has a shorter log",
        "only the last twenty rates are kept",
    ],
)
def test_write_rate_is_measured_from_recent_growth_of_the_raft_log(
    samples: list[tuple[float, int]], rates: tuple[float, ...]
) -> None:
    assert measure_samples(*samples).entries_per_second == rates


@pytest.mark.parametrize(
    "snapshots, rate, is_rejected",
    [
        (EMPTY_SNAPSHOTS, 399, False),
        (EMPTY_SNAPSHOTS, 400, True),
        (RaftSnapshotBehavior(SNAPSHOT_KEEPS_DELETED, 1000), 400, True),
        (EMPTY_SNAPSHOTS, None, False),
        (DEFAULT_SNAPSHOT_BEHAVIOR, 10**6, False),
    ],
)
def test_write_rate_check_fails_if_writes_during_a_members_downtime_would_exceed_the_kept_raft_log(
    snapshots: RaftSnapshotBehavior, rate: float | None, is_rejected: bool
) -> None:
    reason = check_write_rate(
        WriteRate(entries_per_second=() if rate is None else (rate,)), snapshots, 2, downtime_seconds=2.5
    )
    assert (reason is not None and reason.code == "log_window") is is_rejected


def test_write_bursts_fail_the_write_rate_check_but_do_not_count_as_a_persistently_high_rate() -> None:
    bursts = WriteRate(entries_per_second=(900.0, 0.0, 900.0, 900.0, 0.0))
    assert check_write_rate(
        bursts, EMPTY_SNAPSHOTS, 2, downtime_seconds=2.5
    ) and not is_write_rate_persistently_high(bursts, EMPTY_SNAPSHOTS, 2.5)
    assert is_write_rate_persistently_high(
        WriteRate(entries_per_second=(0.0, *(900.0,) * 5)), EMPTY_SNAPSHOTS, 2.5
    )


def test_write_rate_check_fails_on_an_earlier_peak_even_if_the_latest_samples_are_low() -> None:
    waiting = WriteRate(entries_per_second=(900.0, *(20.0,) * 10))
    assert check_write_rate(
        waiting, EMPTY_SNAPSHOTS, 2, downtime_seconds=2.5
    ) and not is_write_rate_persistently_high(waiting, EMPTY_SNAPSHOTS, 2.5)


@pytest.mark.parametrize(
    "rates, peak",
    [
        pytest.param((100, 100, 100, 20, 180, 100, 100, 100), 120, id="a backlog counts with its size"),
        pytest.param((100, 100, 100, 100, 180), 180, id="a rise may last"),
        pytest.param((300, 0, 0, 0, 0), 300, id="stalled clients may resume"),
        pytest.param((0, 200, 200, 200, 200, 0), 200, id="a burst as long as the downtime"),
    ],
)
def test_peak_write_rate_averages_a_burst_over_the_downtime_unless_it_is_the_first_or_last_sample(
    rates, peak
):
    assert WriteRate(entries_per_second=rates, sample_seconds=(2,) * len(rates)).compute_peak(8) == peak


@pytest.mark.parametrize("group, rate", [("metadata", 100), ("data", 110), ("offset", 120), ("unknown", 120)])
def test_write_probes_raise_the_estimated_write_rate_only_of_the_raft_group_that_they_write_to(group, rate):
    measured = WriteRate(entries_per_second=(100,), group_rates=({"metadata": 5, "data": 90, "offset": 100},))
    assert measured.add_writes(group, 20).entries_per_second == (rate,)
