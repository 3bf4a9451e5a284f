# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment ignores the eviction block in a PodDisruptionBudget. The next Lease holder lifts the block."""

from __future__ import annotations

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking import (
    disruption_budget,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy import apply
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.plan import (
    DeployFacts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import render
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ...engine import test_disruption_budget

CLUSTER = ClusterSpec("ns", "pc", 3, "cluster.local", PROFILES["contract"])
FACTS = DeployFacts({}, None, None, None)
observe_fake_cluster = test_disruption_budget.observe_fake_cluster  # a fixture


def test_deploy_sees_no_change_in_a_pdb_that_blocks_evictions_and_the_next_operation_unblocks_it() -> None:
    kube = t.cast(t.Any, test_disruption_budget.FakeKube({"maxUnavailable": 1}))
    disruption_budget.block_evictions(kube, "ns", "pc")
    changes = apply.dry_run_objects(kube, CLUSTER, [render.build_pdb(CLUSTER)], FACTS, force=False)
    assert [change.action for change in changes] == ["unchanged"] and kube.is_blocked

    test_disruption_budget.run_operation(kube, blocks_evictions=False)
    assert kube.limit == {"maxUnavailable": 1} and not kube.is_blocked
