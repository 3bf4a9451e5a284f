# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A node is taken out of service only when the user confirms that it is dead and all checks agree."""

from __future__ import annotations

import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.raft import (
    HealthLimits,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes.scheduling import (
    HOSTNAME_LABEL,
    OUT_OF_SERVICE_TAINT,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import (
    Hold,
    Stability,
    StallTracker,
    Wait,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace import dead_node
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult

from tests.support.messages import mentions

from ...cluster.nodes.test_outage import build_zone_layout
from ...cluster.test_evaluation import load_recorded_observation
from ...cluster.test_scheduling import Object, build_pinned_volume, build_pod_on_node

OPTIONS = dead_node.DeadNodeOptions(3, "n2", stable_seconds=5)


def build_state(
    ready: str = "Unknown",
    tainted: bool = False,
    probe_error: str = "no_answer",
    member_node: str = "n2",
    terminating: bool = False,
    local: bool = False,
    silent_seconds: float = dead_node.REQUIRED_SILENCE_SECONDS,
    problem_code: str = "",
    healthy_seconds: float | None = None,
) -> dead_node.DeadNodeState:
    """Return the state of node n2 and member 3.

    :param probe_error: why the member does not answer; empty if the member answers.
    """
    layout = build_zone_layout("abc", "012")._replace(
        volumes={3: build_pinned_volume(HOSTNAME_LABEL, "n2") if local else {"spec": {}}}
    )
    node = layout.nodes["n2"]
    node["status"]["conditions"][0]["status"] = ready
    node["spec"]["taints"] = [{"key": OUT_OF_SERVICE_TAINT, "effect": "NoExecute"}] if tainted else []

    observed = load_recorded_observation("whole")
    *others, m = observed.members
    assert m.pod
    m = replace(m, pod=replace(m.pod, node=member_node, terminating=terminating, problem_code=problem_code))
    if probe_error:
        m = replace(m, raft=None, raft_error=ProbeResult(False, probe_error))
    observed = replace(observed, members=(*others, m))
    stability = Stability(
        stall=StallTracker(stalled_seconds=silent_seconds),
        healthy_seconds_by_ordinal={} if healthy_seconds is None else {3: healthy_seconds},
    )
    return dead_node.DeadNodeState(
        observed,
        evaluate_health(observed, HealthLimits()),
        layout,
        build_pod_on_node(),
        stability,
        silent_seconds,
    )


MOVED: Object = {"tainted": True, "member_node": "n0", "probe_error": ""}
STRANDED: Object = {"tainted": True, "member_node": "", "local": True, "problem_code": "pod_unschedulable"}
CASES: dict[str, tuple[Object, t.Any]] = {
    "the node is Ready": ({"ready": "True"}, "node_alive"),
    "the node reports NotReady itself": ({"ready": "False"}, "node_alive"),
    "the API server fails": ({"probe_error": "unreachable"}, "unreachable"),
    "only the kubelet has stopped": ({"probe_error": ""}, "node_alive"),
    "the node's kernel refuses a connection": ({"probe_error": "port_closed"}, "node_alive"),
    "the member answers after the taint": ({"tainted": True, "probe_error": ""}, "node_alive"),
    "querying the member is forbidden": ({"probe_error": "forbidden"}, "forbidden"),
    "the member is on another node": ({"member_node": "n0"}, "not_its_node"),
    "one observation is not enough": ({"silent_seconds": 0}, Wait),
    "the node stays silent": ({}, dead_node.TaintNode),
    "the pod tolerates the taint": ({"tainted": True}, dead_node.EvictPod),
    "the pod is not yet removed": ({"tainted": True, "terminating": True}, Wait),
    "a local volume stays on the node": (STRANDED, dead_node.LeftNode(kept_volume=False)),
    "an autoscaler has had no time yet": (STRANDED | {"silent_seconds": 1}, Wait),
    "an autoscaler adds a node": (STRANDED | {"problem_code": ""}, Wait),
    "the volume is moving": ({"tainted": True, "member_node": "n0"}, Wait),
    "the member is not yet stable": (MOVED | {"healthy_seconds": 1}, Wait),
    "the member is stable": (MOVED | {"healthy_seconds": 5}, dead_node.LeftNode(kept_volume=True)),
}


@pytest.mark.parametrize("overrides, expected", CASES.values(), ids=CASES)
def test_dead_node_evacuation_taints_and_evicts_only_while_the_node_shows_no_sign_of_life(
    overrides: Object, expected: t.Any
) -> None:
    action = dead_node.decide_next_evacuation_action(build_state(**overrides), OPTIONS)
    assert expected in ((action.reasons[0].code,) if isinstance(action, Hold) else (action, type(action)))


def test_cordoned_nodes_fail_the_evacuation_checks_instead_of_discarding_the_volume() -> None:
    state = build_state()
    for node in state.topology.nodes.values():
        node["spec"]["unschedulable"] = True
    assert dead_node.can_keep_volume(state, OPTIONS) and dead_node.check_preconditions(state, OPTIONS)


def test_evacuation_continues_if_the_node_is_deleted_but_does_not_start_without_the_node() -> None:
    state, options = build_state(**MOVED, healthy_seconds=5), replace(OPTIONS, node="deleted")
    assert dead_node.decide_next_evacuation_action(state, options) == dead_node.LeftNode(
        kept_volume=True
    ) and dead_node.check_preconditions(state, options)


def build_state_after_forced_deletion(**overrides: t.Any) -> dead_node.DeadNodeState:
    """Return a state in which the member's new pod waits on n0 for the volume that is attached to n2."""
    state = build_state(member_node="n0", **overrides)
    state.topology.nodes["n2"]["status"]["volumesAttached"] = [{"name": "kubernetes.io/csi/ebs^vol-1"}]
    layout = state.topology._replace(
        volumes={3: {"spec": {"csi": {"driver": "ebs", "volumeHandle": "vol-1"}}}}
    )
    *others, member = state.observation.members
    assert member.pod
    member = replace(member, pod=replace(member.pod, phase="Pending", ready=False))
    return replace(state, topology=layout, observation=replace(state.observation, members=(*others, member)))


@pytest.mark.parametrize(
    "overrides, expected",
    [({}, dead_node.TaintNode), ({"silent_seconds": 1}, Wait), ({"ready": "True"}, Hold)],
)
def test_node_that_keeps_the_volume_of_a_force_deleted_pod_is_tainted_only_after_its_silence(
    overrides: Object, expected: type
) -> None:
    state = build_state_after_forced_deletion(**overrides)
    assert isinstance(dead_node.decide_next_evacuation_action(state, OPTIONS), expected)


def test_plan_says_that_only_the_kubelets_silence_shows_that_the_node_is_off() -> None:
    asked, deleted = (
        dead_node.build_plan(state, OPTIONS, "pc-3")[0]["warning"]
        for state in (build_state(), build_state_after_forced_deletion())
    )
    assert mentions(asked, "kubelet", "n2", "NetworkPolicy")
    assert mentions(deleted, "kubelet", "n2") and "NetworkPolicy" not in deleted
