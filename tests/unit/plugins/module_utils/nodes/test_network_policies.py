# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which network plugins are assumed to enforce NetworkPolicies."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.nodes import network_policies

from ..cluster.test_scheduling import build_pod_on_node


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
def test_network_policies_count_as_enforced_only_if_a_capable_plugin_runs_in_kube_system(
    name: str, pods: int, args: list[str], enforced: bool
) -> None:
    spec = {"template": build_pod_on_node(containers=[{"args": args}])}
    daemonset = {
        "metadata": {"name": name, "namespace": "kube-system"},
        "spec": spec,
        "status": {"numberReady": pods},
    }
    assert (network_policies.warn_if_policies_not_enforced([daemonset], ()) is None) == enforced
    assert network_policies.warn_if_policies_not_enforced(
        [daemonset | {"metadata": {"name": name, "namespace": "tenant"}}], ()
    )
