# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Members that were first started under names that lead nowhere: what is said, and the way back."""

from __future__ import annotations

import typing as t

import pytest

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster


@pytest.mark.long
def test_who_may_not_ask_a_node_is_told_how_to_found_it_anew(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    cluster.env["K8S_AUTH_KUBECONFIG"] = operator("observe", "deploy", "api-server").kubeconfig
    given: dict[str, t.Any] = {"pc_min_free_percent": 0, "pc_wait_patience": 5}
    apart = cluster.play("deploy", **given, pc_cluster_domain="corp.internal", pc_step_timeout=60).failure()
    assert apart["reason"] == "founded_apart" and "pc_destroy_claims" in str(apart), apart
    assert cluster.play("destroy", pc_confirm=NAME, pc_destroy_claims=True).exit_code == 0
    again = cluster.play("deploy", **given)
    assert again.exit_code == 0, again.output
