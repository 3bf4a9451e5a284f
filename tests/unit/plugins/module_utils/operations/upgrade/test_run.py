# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adapting the upgrade options to the running cluster."""

from __future__ import annotations

import dataclasses
import types
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.decide import (
    UpgradeOptions,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from .test_decide import observe_rollout

CONTRACT_CONTEXT = t.cast(t.Any, types.SimpleNamespace(profile=PROFILES["contract"]))


@pytest.mark.parametrize("requested, expected", [(0, 0), (3, 5), (7, 7)])
def test_nonzero_partition_to_set_after_an_upgrade_is_raised_to_at_least_the_replica_count(
    requested: int, expected: int
) -> None:
    observed = observe_rollout("aaa", 0)
    five_replicas = dataclasses.replace(
        observed, sts=dataclasses.replace(t.cast(t.Any, observed.sts), replicas=5)
    )
    assert (
        run.adapt_options_to_cluster(
            CONTRACT_CONTEXT, five_replicas, UpgradeOptions(rest_partition=requested)
        ).rest_partition
        == expected
    )
