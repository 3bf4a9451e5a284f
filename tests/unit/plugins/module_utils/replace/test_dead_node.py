# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node is taken out of service on a person's word, and only where nothing speaks against that."""

from __future__ import annotations

import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.raft import HealthLimits
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.scheduling import (
    HOSTNAME_LABEL,
    OUT_OF_SERVICE_TAINT,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import (
    Hold,
    Stability,
    StallTracker,
    Wait,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace import dead_node
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult

from ..cluster.test_evaluation import recorded
from ..cluster.test_scheduling import Object, pod, volume
from ..nodes.test_outage import around

GOAL = dead_node.DeadNodeOptions(3, "n2", stable_seconds=5)


def look(
    ready: str = "Unknown",
    tainted: bool = False,
    answer: str = "no_answer",
    on: str = "n2",
    going: bool = False,
    local: bool = False,
    watched: float = dead_node.REQUIRED_SILENCE_SECONDS,
    trouble: str = "",
    steady: float | None = None,
) -> dead_node.DeadNodeState:
    """Of node n2 and member 3. :param answer: why that gives none; empty where it does."""
    places = around("abc", "012")._replace(
        volumes={3: volume(HOSTNAME_LABEL, "n2") if local else {"spec": {}}}
    )
    node = places.nodes["n2"]
    node["status"]["conditions"][0]["status"] = ready
    node["spec"]["taints"] = [{"key": OUT_OF_SERVICE_TAINT, "effect": "NoExecute"}] if tainted else []

    seen = recorded("whole")
    *others, m = seen.members
    assert m.pod
    m = replace(m, pod=replace(m.pod, node=on, terminating=going, problem_code=trouble))
    if answer:
        m = replace(m, raft=None, raft_error=ProbeResult(False, answer))
    seen = replace(seen, members=(*others, m))
    roll = Stability(
        stall=StallTracker(stalled_seconds=watched),
        healthy_seconds_by_ordinal={} if steady is None else {3: steady},
    )
    return dead_node.DeadNodeState(seen, evaluate_health(seen, HealthLimits()), places, pod(), roll, watched)


MOVED: Object = {"tainted": True, "on": "n0", "answer": ""}
STRANDED: Object = {"tainted": True, "on": "", "local": True, "trouble": "pod_unschedulable"}
CASES: dict[str, tuple[Object, t.Any]] = {
    "it is Ready": ({"ready": "True"}, "node_alive"),
    "it says itself that it is not": ({"ready": "False"}, "node_alive"),
    "the API server fails": ({"answer": "unreachable"}, "unreachable"),
    "only its kubelet has stopped": ({"answer": ""}, "node_alive"),
    "its kernel refuses a connection": ({"answer": "port_closed"}, "node_alive"),
    "it is back after the taint": ({"tainted": True, "answer": ""}, "node_alive"),
    "nobody may ask the member": ({"answer": "forbidden"}, "forbidden"),
    "the member is elsewhere": ({"on": "n0"}, "not_its_node"),
    "one look proves nothing": ({"watched": 0}, Wait),
    "it stays silent": ({}, dead_node.TaintNode),
    "the pod tolerates the taint": ({"tainted": True}, dead_node.EvictPod),
    "the pod is not yet removed": ({"tainted": True, "going": True}, Wait),
    "its volume stays behind": (STRANDED, dead_node.Done(kept_volume=False)),
    "an autoscaler has had no time": (STRANDED | {"watched": 1}, Wait),
    "an autoscaler brings a node": (STRANDED | {"trouble": ""}, Wait),
    "its volume is on its way": ({"tainted": True, "on": "n0"}, Wait),
    "it is not yet proven": (MOVED | {"steady": 1}, Wait),
    "it is proven": (MOVED | {"steady": 5}, dead_node.Done(kept_volume=True)),
}


@pytest.mark.parametrize("facts, expected", CASES.values(), ids=CASES)
def test_what_is_done_next(facts: Object, expected: t.Any) -> None:
    action = dead_node.decide_next_evacuation_action(look(**facts), GOAL)
    assert expected in ((action.reasons[0].code,) if isinstance(action, Hold) else (action, type(action)))


def test_no_volume_is_given_up_for_a_cordon() -> None:
    state = look()
    for node in state.topology.nodes.values():
        node["spec"]["unschedulable"] = True
    assert dead_node.can_keep_volume(state, GOAL) and dead_node.check_preconditions(state, GOAL)


def test_it_goes_on_where_the_cloud_deletes_the_node_and_does_not_begin_without_one() -> None:
    state, goal = look(**MOVED, steady=5), replace(GOAL, node="deleted")
    assert dead_node.decide_next_evacuation_action(state, goal) == dead_node.Done(
        kept_volume=True
    ) and dead_node.check_preconditions(state, goal)
