# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment opens a budget that a killed operation has left closed, and none of one that is at work."""

from __future__ import annotations

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import apply, render
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.plan import DeployFacts
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation import disruption_budget
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ..operation import test_disruption_budget

WHERE = ClusterSpec("ns", "pc", 3, "cluster.local", PROFILES["contract"])
FACTS = DeployFacts({}, None, None, None)


def test_a_closed_budget_is_none_that_differs_and_the_next_lease_opens_it() -> None:
    kube = t.cast(t.Any, test_disruption_budget.Cluster({"maxUnavailable": 1}))
    disruption_budget.block_evictions(kube, "ns", "pc")
    steps = apply.dry_run_objects(kube, WHERE, [render.build_pdb(WHERE)], FACTS, force=False)
    assert [step.action for step in steps] == ["unchanged"] and kube.closed

    test_disruption_budget.run(kube, closes=False)
    assert kube.allows == {"maxUnavailable": 1} and not kube.closed
