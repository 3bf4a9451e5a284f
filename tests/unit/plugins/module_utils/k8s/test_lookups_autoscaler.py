# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The size of the existing nodes does not matter if an autoscaler creates nodes to fit the pods."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Forbidden, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.lookups import (
    drop_node_size_error_if_autoscaled,
)

NODE_TOO_SMALL, QUOTA_EXCEEDED = (
    Refused("node_too_small", "a member requests 8Gi"),
    Refused("quota_exceeded", "no room"),
)


class FakeKube:
    """Serves one API group. If ``group`` is None, API discovery is forbidden."""

    def __init__(self, group: str | None) -> None:
        self.group, self.request_count = group, 0

    def has_api_group(self, group: str) -> bool:
        self.request_count += 1
        if self.group is None:
            raise Forbidden("may not look")
        return group == self.group


@pytest.mark.parametrize(
    "group, is_autoscaled", [("karpenter.sh", True), ("argoproj.io", False), (None, False)]
)
def test_error_that_nodes_are_too_small_for_the_pods_is_dropped_only_when_karpenter_is_installed(
    group: str | None, is_autoscaled: bool
) -> None:
    errors = drop_node_size_error_if_autoscaled(
        t.cast(t.Any, FakeKube(group)), [NODE_TOO_SMALL, QUOTA_EXCEEDED]
    )
    assert errors == ([QUOTA_EXCEEDED] if is_autoscaled else [NODE_TOO_SMALL, QUOTA_EXCEEDED])


def test_karpenter_is_not_looked_up_when_no_check_reported_that_the_nodes_are_too_small() -> None:
    kube = FakeKube("karpenter.sh")
    assert (
        drop_node_size_error_if_autoscaled(t.cast(t.Any, kube), [QUOTA_EXCEEDED]) == [QUOTA_EXCEEDED]
        and not kube.request_count
    )
