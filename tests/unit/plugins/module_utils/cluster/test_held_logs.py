# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""When the log hold counts as working, and what it changes in the write rate limits."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import (
    content,
    held_logs,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import (
    metrics,
    profiles,
)

from .test_content_write_rate import EMPTY_SNAPSHOTS, build_observation_at

V0_4 = profiles.PROFILES["v0_4"]


def build_member(member, snapshot, has_hold):
    view = replace(metrics.parse_raft_group_metrics({}), applied=9000, snapshot=snapshot, purged=4000)
    return replace(member, pod=replace(member.pod, has_log_hold=has_hold), raft=snapshot and {"g": view})


@pytest.mark.parametrize(
    "snapshots, in_pods, in_template, expected_headroom",
    [
        pytest.param((5000, 8000, 8500), True, True, {"g": 195_000}, id="every build waits"),
        pytest.param((5000, 8000, None), True, True, {"g": 195_000}, id="a member is absent"),
        pytest.param((5000, 8000, 8900), True, True, {}, id="one member purges"),
        pytest.param((5000, 8000, 8500), False, True, {}, id="the log hold is being installed"),
        pytest.param((5000, 8000, 8500), True, False, {}, id="the log hold is being removed"),
    ],
)
def test_raft_log_hold_counts_as_working_only_if_installed_and_no_answering_member_purges_its_log(
    snapshots, in_pods, in_template, expected_headroom
):
    observation = build_observation_at(0, 9000)
    members = [build_member(*pair, in_pods) for pair in zip(observation.members, snapshots, strict=True)]
    assert (
        held_logs.compute_room_by_group(replace(observation.sts, has_log_hold=in_template), members)
        == expected_headroom
    )


@pytest.mark.parametrize(
    "held_rate, other_rate, headroom_entries, is_refused",
    [(200, 16, 12_001, False), (200, 0, 12_000, True), (200, 17, 190_000, True), (16, 0, 0, False)],
)
def test_each_raft_group_has_its_own_write_rate_limit(held_rate, other_rate, headroom_entries, is_refused):
    rates = {"held": held_rate, "other": other_rate}
    write_rate = content.WriteRate(entries_per_second=(held_rate,), group_rates=(rates,))
    snapshots = EMPTY_SNAPSHOTS._replace(hold_room_entries={"held": headroom_entries})
    assert bool(content.check_write_rate(write_rate, snapshots, 1, 60)) == is_refused


def test_write_rate_check_reports_a_raft_groups_steady_high_rate_despite_a_burst_in_another_group():
    bursts = (0, 0, 0, 0, 0, 300, 0, 0, 0, 0, 0)
    write_rate = content.WriteRate(
        entries_per_second=tuple(max(150, rate) for rate in bursts),
        group_rates=tuple({"held": 0, "bursts": rate, "steady": 150} for rate in bursts),
        sample_seconds=(2,) * len(bursts),
    )
    snapshots = EMPTY_SNAPSHOTS._replace(hold_room_entries={"held": 190_000})
    assert "at 150 log entries" in content.check_write_rate(write_rate, snapshots, 1, 8).message
    assert content.is_write_rate_persistently_high(write_rate, snapshots, 8)


@pytest.mark.parametrize("has_hold", [True, False])
def test_raft_log_purge_counts_as_pending_after_an_old_snapshot_only_if_the_log_hold_is_installed(has_hold):
    observation = build_observation_at(0, 9000)
    observation = replace(
        observation, sts=replace(observation.sts, has_log_hold=has_hold), snapshot_behavior=EMPTY_SNAPSHOTS
    )
    members = tuple(build_member(member, 100, has_hold) for member in observation.members)
    assert held_logs.is_purge_pending(replace(observation, members=members)) == has_hold


@pytest.mark.parametrize("has_hold", [True, False])
def test_plan_for_an_idle_cluster_mentions_the_raft_log_hold_only_if_the_statefulset_has_it(has_hold):
    observation = build_observation_at(0, 10)
    observation = replace(observation, sts=replace(observation.sts, has_log_hold=has_hold))
    assert ("log hold" in " ".join(held_logs.describe_for_plan(observation))) == has_hold
