# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Problems that other controllers in the same cluster caused for projects that run a quorum."""

from __future__ import annotations

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import object_defaults
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import findings
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    DisruptionBudget,
    Observation,
)


def test_health_warns_if_two_pod_disruption_budgets_select_the_same_pods() -> None:
    """A pod with more than one PodDisruptionBudget is never evicted, so a node drain hangs.

    https://github.com/kubernetes/kubernetes/issues/75957
    """
    budgets = (DisruptionBudget("ours", 1), DisruptionBudget("everybodys", 1))
    warnings = findings.find_health_warnings(Observation(0.0, 1, 1, None, (), pdbs=budgets))
    assert "budget_exhausted" in {reason.code for reason in warnings}


def test_helper_pod_does_not_inherit_the_argo_cd_instance_label() -> None:
    """Argo CD prunes objects that have its label but are not in its repository.

    https://github.com/Altinity/clickhouse-operator/issues/487
    """
    labels = {"app": "pc", "app.kubernetes.io/instance": "argo"}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "placement-center"}]}}
    spec = {"selector": {"matchLabels": {"app": "pc"}}, "template": template}
    statefulset: dict[str, t.Any] = {"metadata": {"labels": labels}, "spec": spec}
    pod = {"kind": "Pod", "metadata": {"name": "copy"}, "spec": {"containers": [{"name": "pc"}]}}
    helper_pod = object_defaults.apply_defaults(
        pod,
        object_defaults.inherit_from_statefulset(
            statefulset, object_defaults.parse_object_default_options({})
        ),
        "n",
    )
    assert "app.kubernetes.io/instance" not in helper_pod["metadata"].get("labels", {})
