# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What others, in the same cluster, did to those who run a quorum there."""

from __future__ import annotations

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import (
    findings,
    object_defaults,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    DisruptionBudget,
    Observation,
)


def test_two_budgets_over_the_same_pods_are_told_before_a_node_is_drained() -> None:
    """https://github.com/kubernetes/kubernetes/issues/75957: no pod with more than one is ever evicted."""
    budgets = (DisruptionBudget("ours", 1), DisruptionBudget("everybodys", 1))
    told = findings.find_health_warnings(Observation(0.0, 1, 1, None, (), pdbs=budgets))
    assert "budget_exhausted" in {reason.code for reason in told}


def test_argo_cd_does_not_take_a_pod_of_ours_for_one_that_left_its_repository() -> None:
    """https://github.com/Altinity/clickhouse-operator/issues/487: it prunes what has its label."""
    labels = {"app": "pc", "app.kubernetes.io/instance": "argo"}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "placement-center"}]}}
    spec = {"selector": {"matchLabels": {"app": "pc"}}, "template": template}
    like: dict[str, t.Any] = {"metadata": {"labels": labels}, "spec": spec}
    pod = {"kind": "Pod", "metadata": {"name": "copy"}, "spec": {"containers": [{"name": "pc"}]}}
    found = object_defaults.apply_defaults(
        pod,
        object_defaults.inherit_from_statefulset(like, object_defaults.parse_object_default_options({})),
        "n",
    )
    assert "app.kubernetes.io/instance" not in found["metadata"].get("labels", {})
