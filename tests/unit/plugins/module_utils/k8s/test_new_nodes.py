# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No node that is there is the largest where somebody makes them as pods need them."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Forbidden, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.lookups import (
    drop_node_size_error_if_autoscaled,
)

SMALL, FULL = Refused("node_too_small", "a member requests 8Gi"), Refused("quota_exceeded", "no room")


class Cluster:
    """:param group: of an extension that it has; None where nobody may ask."""

    def __init__(self, group: str | None) -> None:
        self.group, self.asked = group, 0

    def has_api_group(self, group: str) -> bool:
        self.asked += 1
        if self.group is None:
            raise Forbidden("may not look")
        return group == self.group


@pytest.mark.parametrize("group, grows", [("karpenter.sh", True), ("argoproj.io", False), (None, False)])
def test_a_node_that_is_made_is_large_enough(group: str | None, grows: bool) -> None:
    found = drop_node_size_error_if_autoscaled(t.cast(t.Any, Cluster(group)), [SMALL, FULL])
    assert found == ([FULL] if grows else [SMALL, FULL])


def test_nobody_is_asked_where_all_nodes_are_large_enough() -> None:
    cluster = Cluster("karpenter.sh")
    assert drop_node_size_error_if_autoscaled(t.cast(t.Any, cluster), [FULL]) == [FULL] and not cluster.asked
