# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which network plugins are taken to enforce policies."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.nodes import network_policies

from ..cluster.test_scheduling import pod


@pytest.mark.parametrize(
    "name, pods, args, enforced",
    [
        ("cilium", 3, [], True),
        ("kube-flannel-ds", 3, [], False),
        ("calico-node", 0, [], False),
        ("aws-node", 3, ["--enable-network-policy=false"], False),
        ("aws-node", 3, ["--enable-network-policy=true"], True),
    ],
)
def test_a_plugin_counts_where_it_runs(name: str, pods: int, args: list[str], enforced: bool) -> None:
    spec = {"template": pod(containers=[{"args": args}])}
    found = {
        "metadata": {"name": name, "namespace": "kube-system"},
        "spec": spec,
        "status": {"numberReady": pods},
    }
    assert (network_policies.warn_if_policies_not_enforced([found], ()) is None) == enforced
    assert network_policies.warn_if_policies_not_enforced(
        [found | {"metadata": {"name": name, "namespace": "tenant"}}], ()
    )
