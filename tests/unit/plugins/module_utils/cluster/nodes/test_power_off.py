# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node counts as powered off only if nothing on it shows a sign of life."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Pod
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes import power_off
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult

from tests.support.messages import mentions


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


CSI = {"csi": {"driver": "ebs", "volumeHandle": "vol-1"}}


def build_volume(zone=""):
    terms = [{"matchExpressions": [{"key": "zone", "operator": "In", "values": [zone]}]}]
    return {"spec": CSI | ({"nodeAffinity": {"required": {"nodeSelectorTerms": terms}}} if zone else {})}


def build_pod(node, phase="Pending"):
    return Pod("broker-101", "uid", phase, False, False, 0, "image", "revision", node, "", False)


OWNER_CASES = {
    "the pod is still there": (build_pod("one", "Running"), None, "", True),
    "the new pod waits for the attached volume": (build_pod("two"), build_volume(), "vol-1", True),
    "there is no new pod yet": (None, build_volume(), "vol-1", True),
    "the volume ties the new pod to the node": (build_pod(""), build_volume("a"), "", True),
    "the volume is in another zone": (build_pod(""), build_volume("b"), "", False),
    "another volume is attached": (build_pod("two"), build_volume("a"), "vol-2", False),
    "the new pod runs": (build_pod("two", "Running"), build_volume(), "vol-1", False),
    "the volume is unknown": (build_pod("two"), None, "vol-1", False),
    "any node can mount the detached volume": (build_pod(""), build_volume(), "", False),
}


@pytest.mark.parametrize("pod, volume, attached, expected", OWNER_CASES.values(), ids=OWNER_CASES)
def test_node_belongs_to_a_server_if_it_has_the_pod_or_the_volume_for_which_the_pod_waits(
    pod, volume, attached, expected
):
    node = build_node()
    node["metadata"]["labels"] = {"zone": "a"}
    node["status"]["volumesAttached"] = [{"name": f"kubernetes.io/csi/ebs^{attached}"}]
    assert power_off.is_node_of_server(node, pod, volume) is expected


@pytest.mark.parametrize("ready, names_taint", [("Unknown", True), ("True", False)])
def test_hint_for_the_wrong_node_names_the_taint_only_if_that_node_is_silent(ready, names_taint):
    reason = power_off.build_wrong_node_reason(build_node(ready), "the broker", build_pod("two"))
    assert reason.code == "not_its_node" and mentions(reason.message, "one", "two")
    assert ("kubectl taint node one node.kubernetes.io/out-of-service=" in reason.hint) is names_taint
