# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which members change their node when they restart, and what a rolling update does about that."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.nodes.drain import (
    MemberMove,
    NodeLayout,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.downtime_estimates import (
    RestartCosts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import Hold
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.decide import (
    KeepVolumesMounted,
    ReplacePod,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.moves import node_changes
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.moves.node_changes import (
    NodeChanges,
)

from ..cluster.test_scheduling import Object, build_node_object, build_pinned_volume, build_pod_on_node
from ..nodes.test_drain import build_drain_layout
from .test_decide import observe_rollout
from .test_write_pause import NO_PAUSE, decide_at_write_rate

HOSTNAME = "kubernetes.io/hostname"
LOCAL_VOLUMES = {ordinal: build_pinned_volume(HOSTNAME, name) for ordinal, name in enumerate("abc")}
MOVE_COSTS = node_changes.estimate_move_costs(10, RestartCosts(2000, (10_000, 20_000)), "It was measured.")


def place_members(node_names: str, member_nodes: str) -> NodeLayout:
    pods = {ordinal: build_pod_on_node(nodeName=name) for ordinal, name in enumerate(member_nodes)}
    return NodeLayout({name: build_node_object(name) for name in node_names}, pods, {})


@pytest.mark.parametrize(
    "layout, template_spec, moving, movable",
    [
        pytest.param(build_drain_layout(), {}, [], {0, 1, 2}, id="any node can mount the volumes"),
        pytest.param(build_drain_layout(volumes=LOCAL_VOLUMES), {}, [], set(), id="local volumes"),
        pytest.param(place_members("a", "aaa"), {}, [], set(), id="one node"),
        pytest.param(build_drain_layout("b"), {}, [1], {0, 2}, id="a cordoned node"),
        pytest.param(
            build_drain_layout(), {"nodeSelector": {HOSTNAME: "a"}}, [1, 2], set(), id="a new nodeSelector"
        ),
        pytest.param(place_members("abc", "aab"), {}, [0, 1], {2}, id="a shared node and a free one"),
        pytest.param(place_members("ab", "aab"), {}, [], {0, 1, 2}, id="a shared node and no free one"),
    ],
)
def test_node_change_prediction_finds_members_that_must_move_and_members_that_could_move(
    layout: NodeLayout, template_spec: Object, moving: list[int], movable: set[int]
) -> None:
    moves, movable_ordinals = node_changes.predict_node_changes(layout, {"spec": template_spec})
    assert ([move.ordinal for move in moves], movable_ordinals) == (moving, movable)


@pytest.mark.parametrize(
    "spec, needs_detach",
    [
        ({"csi": {"driver": "ebs", "volumeHandle": "attached"}}, True),
        ({"csi": {"driver": "efs", "volumeHandle": "shared"}}, False),
        ({"nfs": {}}, False),
        ({"awsElasticBlockStore": {}}, True),
    ],
)
def test_only_an_attached_volume_must_be_detached(spec: Object, needs_detach: bool) -> None:
    layout = build_drain_layout(volumes={0: {"spec": spec}})
    layout.nodes["a"]["status"] = {"volumesAttached": [{"name": "kubernetes.io/csi/ebs^attached"}]}
    assert node_changes.needs_detach(layout, MemberMove(0, "a", ("d",))) == needs_detach


def test_a_member_that_the_scheduler_could_move_is_anchored() -> None:
    options = replace(NO_PAUSE, node_changes=NodeChanges(movable_ordinals=frozenset({2})))
    anchored, free = (
        decide_at_write_rate(observe_rollout("aaa"), 100.0, options),
        decide_at_write_rate(observe_rollout("aab", 2), 100.0, options),
    )
    assert isinstance(anchored, ReplacePod) and anchored.anchored_ordinals == (2,)
    assert isinstance(free, ReplacePod) and free.anchored_ordinals == ()


def test_a_volume_is_mounted_in_a_helper_pod_before_its_member_restarts():
    options = replace(NO_PAUSE, keeps_volumes=True, node_changes=NodeChanges(movable_ordinals=frozenset({2})))
    assert decide_at_write_rate(observe_rollout("aaa"), 100.0, options) == KeepVolumesMounted(frozenset({2}))
    action = decide_at_write_rate(observe_rollout("aaa"), 100.0, options, mounted_ordinals=frozenset({2}))
    assert isinstance(action, ReplacePod) and action.anchored_ordinals == ()


def test_the_volume_of_a_member_that_moves_is_not_kept_mounted():
    options = replace(
        NO_PAUSE, keeps_volumes=True, node_changes=NodeChanges(frozenset({2}), costs=MOVE_COSTS)
    )
    assert isinstance(decide_at_write_rate(observe_rollout("aaa"), 1.0, options), ReplacePod)


@pytest.mark.parametrize(
    "pvc_fields, is_kept",
    [
        ({}, True),
        ({"modes": frozenset({"ReadWriteOncePod"})}, False),
        ({"conditions": {"NodeResizeError": "code = FailedPrecondition"}}, False),
    ],
)
def test_volumes_stay_mounted_unless_a_pvc_is_readwriteoncepod_or_has_a_resize_error(pvc_fields, is_kept):
    observation = observe_rollout("aaa")
    members = tuple(replace(member, pvc=replace(member.pvc, **pvc_fields)) for member in observation.members)
    assert (
        node_changes.should_keep_volumes_mounted(build_drain_layout(), replace(observation, members=members))
        == is_kept
    )


@pytest.mark.parametrize(
    "pod_fields, is_needed",
    [
        ({"terminating": True}, True),
        ({"uid": "new", "node": "", "container_running": False}, True),
        ({"uid": "new", "container_running": False}, True),
        ({"uid": "new", "node": "another", "container_running": False}, False),
        ({"uid": "new"}, False),
    ],
)
def test_a_volume_is_released_when_the_new_pod_runs_or_gets_another_node(pod_fields, is_needed):
    before = observe_rollout("aaa")
    first, *others = before.members
    after = replace(before, members=(replace(first, pod=replace(first.pod, **pod_fields)), *others))
    assert node_changes.needs_mounted_volumes([first], after) == is_needed


def test_an_upgrade_stops_before_its_first_member_if_a_later_member_could_not_move() -> None:
    options = replace(NO_PAUSE, node_changes=NodeChanges(frozenset({0}), costs=MOVE_COSTS))
    action = decide_at_write_rate(observe_rollout("aaa"), 100.0, options)
    assert isinstance(action, Hold) and (action.reasons[0].code, action.reasons[0].member) == (
        "log_window",
        0,
    )
    assert isinstance(
        decide_at_write_rate(observe_rollout("aaa"), 100.0, replace(options, max_updated_members=1)),
        ReplacePod,
    )
    assert isinstance(
        decide_at_write_rate(observe_rollout("aaa"), 100.0, replace(options, max_write_pause_seconds=20)),
        ReplacePod,
    )


def test_a_member_whose_node_is_cordoned_during_an_upgrade_is_assumed_to_move_for_a_minute() -> None:
    observation = replace(observe_rollout("aaa"), displaced_ordinals=frozenset({2}))
    assert isinstance(decide_at_write_rate(observation, 16.0, NO_PAUSE), ReplacePod)
    assert isinstance(decide_at_write_rate(observation, 17.0, NO_PAUSE), Hold)


def test_write_probe_counts_toward_the_write_rate_before_the_probe_starts() -> None:
    assert isinstance(decide_at_write_rate(observe_rollout("aaa"), 320.0, NO_PAUSE), ReplacePod)
    assert isinstance(
        decide_at_write_rate(observe_rollout("aaa"), 320.0, replace(NO_PAUSE, has_write_probe=True)), Hold
    )


def test_completed_move_is_measured_as_the_sandbox_setup_time_of_a_pod_on_a_new_node() -> None:
    before = observe_rollout("aaa")
    first, *others = before.members
    assert first.pod
    for node_name, seconds in ((first.pod.node, None), ("another", 14)):
        restarted = replace(first, pod=replace(first.pod, node=node_name, sandbox_setup_seconds=14))
        after = replace(before, members=(restarted, *others))
        assert node_changes.find_slowest_completed_move(before, after) == seconds
