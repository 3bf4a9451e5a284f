# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The error and the remedy when members were bootstrapped with DNS names that do not resolve."""

from __future__ import annotations

import typing as t
from collections.abc import Callable

import pytest

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster


@pytest.mark.long
def test_wrong_cluster_domain_without_node_access_fails_with_a_hint_to_destroy_and_redeploy(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    cluster.env["K8S_AUTH_KUBECONFIG"] = operator("operator").kubeconfig
    variables: dict[str, t.Any] = {"pc_min_free_percent": 0, "pc_wait_patience": 5}
    failure = cluster.play(
        "deploy", **variables, pc_cluster_domain="corp.internal", pc_step_timeout=60
    ).failure()
    assert failure["reason"] == "founded_apart" and "pc_destroy_claims" in str(failure), failure
    assert cluster.play("destroy", pc_confirm=NAME, pc_destroy_claims=True).exit_code == 0
    redeploy = cluster.play("deploy", **variables)
    assert redeploy.exit_code == 0, redeploy.output
