# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long a starting member reads its write-ahead files."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.sizing import GIB
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import VolumeUsage
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.restarts.downtime_estimates import (
    estimate_replay_ms,
    is_usage_of_volume_alone,
)


def estimate_seconds(*used_gib, capacity_gib=20):
    volumes = [VolumeUsage(capacity_gib * GIB, int((capacity_gib - each) * GIB), 0, 0) for each in used_gib]
    return estimate_replay_ms(volumes) / 1000


@pytest.mark.parametrize("used_gib", [(), (0,), (0.4, 0.1)])
def test_estimated_log_replay_time_is_zero_for_unmeasured_or_nearly_empty_volumes(used_gib):
    assert estimate_seconds(*used_gib) == 0


def test_estimated_log_replay_time_grows_with_the_fullest_volume_and_ignores_the_others():
    assert estimate_seconds(1, 5, 2) == estimate_seconds(5) > 2 * estimate_seconds(2) > 0


def test_estimated_log_replay_time_stops_growing_once_data_exceeds_the_maximum_write_ahead_log_size():
    assert estimate_seconds(15, capacity_gib=100) == estimate_seconds(90, capacity_gib=100)


@pytest.mark.parametrize(
    ("file_system_gib", "pvc_capacity", "expected"),
    [(19.5, "20Gi", True), (21, "20Gi", True), (252, "20Gi", False), (252, "", True)],
)
def test_usage_of_a_disk_that_is_larger_than_the_pvc_is_not_taken_for_write_ahead_files(
    file_system_gib, pvc_capacity, expected
):
    assert (
        is_usage_of_volume_alone(VolumeUsage(int(file_system_gib * GIB), GIB, 0, 0), pvc_capacity) == expected
    )
