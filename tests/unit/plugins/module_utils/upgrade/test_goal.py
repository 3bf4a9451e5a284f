# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the options mean for the cluster that is there."""

from __future__ import annotations

import dataclasses
import types
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.decide import UpgradeOptions

from .test_decide import look

CONTRACT = t.cast(t.Any, types.SimpleNamespace(profile=PROFILES["contract"]))


@pytest.mark.parametrize("asked, left", [(0, 0), (3, 5), (7, 7)])
def test_a_partition_that_guards_guards_every_member(asked: int, left: int) -> None:
    seen = look("aaa", 0)
    five = dataclasses.replace(seen, sts=dataclasses.replace(t.cast(t.Any, seen.sts), replicas=5))
    assert (
        run.adapt_options_to_cluster(CONTRACT, five, UpgradeOptions(rest_partition=asked)).rest_partition
        == left
    )
