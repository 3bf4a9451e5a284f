# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node counts as powered off only if nothing on it shows a sign of life."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.nodes import power_off
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult


def build_node(ready="Unknown", taints=()):
    return {
        "metadata": {"name": "one", "resourceVersion": "7"},
        "spec": {"taints": list(taints)},
        "status": {"conditions": [{"type": "Ready", "status": ready}]},
    }


@pytest.mark.parametrize(
    "node, is_responding, error, expected_code",
    [
        (build_node(), False, "timeout", None),
        (None, False, "timeout", None),
        (build_node("True"), False, "timeout", "node_alive"),
        (build_node(), True, "", "node_alive"),
        (build_node(), False, "forbidden", "forbidden"),
        (build_node(taints=[power_off.SHUTDOWN_TAINT]), False, "forbidden", None),
    ],
)
def test_node_counts_as_powered_off_only_if_neither_its_kubelet_nor_its_broker_responds(
    node, is_responding, error, expected_code
):
    broker = power_off.Resident("the broker", is_responding, ProbeResult(ok=False, reason=error))
    problem = power_off.find_sign_of_life("one", node, [broker])
    assert (problem and problem.code) == expected_code


def test_taint_patch_keeps_other_taints_and_fails_if_the_node_has_changed():
    other = {"key": "pool", "effect": "NoSchedule"}
    assert power_off.build_taint_patch(build_node(taints=[other]), is_dry_run=False) == {
        "metadata": {"resourceVersion": "7"},
        "spec": {"taints": [other, power_off.SHUTDOWN_TAINT]},
    }
