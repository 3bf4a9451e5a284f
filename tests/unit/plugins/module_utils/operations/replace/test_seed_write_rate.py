# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member stops for a volume copy only if the raft log is expected to outlast the copy."""

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.content import (
    WriteRate,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import Stability
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace import seed
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.model import (
    RunHistory,
)

from .test_seed import SEED_OPTIONS, build_world
from .test_seed_choice import evaluate_state


@pytest.mark.parametrize(
    "rate, options, codes",
    [
        (49, {}, []),
        (50, {}, ["log_window"]),
        (20, {"reconnect_seconds": 140}, ["log_window"]),
        (20, {"replay_seconds": 30}, ["log_window"]),
    ],
)
def test_volume_copy_is_rejected_if_the_member_would_miss_too_many_writes(
    rate: float, options: dict, codes: list[str]
) -> None:
    history = RunHistory(Stability(write_rate=WriteRate(entries_per_second=(rate,))))
    state = replace(evaluate_state(build_world().observe()), history=history)
    reasons = seed.list_reasons_cloning_is_impossible(state, replace(SEED_OPTIONS, **options))
    assert [reason.code for reason in reasons] == codes
