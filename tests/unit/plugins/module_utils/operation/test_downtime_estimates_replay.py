# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long a starting member reads its write-ahead files."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import VolumeUsage
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.sizing import GIB
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.downtime_estimates import (
    estimate_replay_ms,
)


def estimate_seconds(*used_gib, capacity_gib=20):
    volumes = [VolumeUsage(capacity_gib * GIB, int((capacity_gib - each) * GIB), 0, 0) for each in used_gib]
    return estimate_replay_ms(volumes) / 1000


@pytest.mark.parametrize("used_gib", [(), (0,), (0.4, 0.1)])
def test_unmeasured_and_nearly_empty_volumes_add_no_replay_time(used_gib):
    assert estimate_seconds(*used_gib) == 0


def test_replay_estimate_depends_on_the_fullest_volume():
    assert estimate_seconds(1, 5, 2) == estimate_seconds(5) > 2 * estimate_seconds(2) > 0


def test_data_beyond_the_largest_write_ahead_files_adds_no_time():
    assert estimate_seconds(15, capacity_gib=100) == estimate_seconds(90, capacity_gib=100)
