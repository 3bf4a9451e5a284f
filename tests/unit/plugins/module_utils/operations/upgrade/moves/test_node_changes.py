# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which members change their node when they restart, and what a rolling update does about that."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes.drain import (
    MemberMove,
    NodeLayout,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import Hold
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.restarts.downtime_estimates import (
    RestartCosts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.decide import (
    KeepVolumesMounted,
    ReplacePod,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.moves import (
    node_changes,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.moves.node_changes import (
    NodeChanges,
)

from ....cluster.nodes.test_drain import build_drain_layout
from ....cluster.test_scheduling import Object, build_node_object, build_pinned_volume, build_pod_on_node
from ..test_decide import observe_rollout
from ..test_write_rate import LIMITED, decide_at_write_rate

HOSTNAME = "kubernetes.io/hostname"
LOCAL_VOLUMES = {ordinal: build_pinned_volume(HOSTNAME, name) for ordinal, name in enumerate("abc")}
MOVE_COSTS = node_changes.estimate_move_without_detach(RestartCosts(12_000, (10_000, 20_000)))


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
def test_moving_a_member_needs_a_volume_detach_for_block_storage_but_not_for_nfs_or_efs(
    spec: Object, needs_detach: bool
) -> None:
    layout = build_drain_layout(volumes={0: {"spec": spec}})
    layout.nodes["a"]["status"] = {"volumesAttached": [{"name": "kubernetes.io/csi/ebs^attached"}]}
    assert node_changes.needs_detach(layout, MemberMove(0, "a", ("d",))) == needs_detach


def test_upgrade_keeps_a_restarting_member_on_its_node_if_the_scheduler_could_move_it() -> None:
    options = replace(LIMITED, node_changes=NodeChanges(movable_ordinals=frozenset({2})))
    anchored, free = (
        decide_at_write_rate(observe_rollout("aaa"), 100.0, options),
        decide_at_write_rate(observe_rollout("aab", 2), 100.0, options),
    )
    assert isinstance(anchored, ReplacePod) and anchored.needs_anchor
    assert isinstance(free, ReplacePod) and not free.needs_anchor


def test_a_volume_is_mounted_in_a_helper_pod_before_its_member_restarts():
    options = replace(LIMITED, keeps_volumes=True, node_changes=NodeChanges(movable_ordinals=frozenset({2})))
    assert decide_at_write_rate(observe_rollout("aaa"), 100.0, options) == KeepVolumesMounted(frozenset({2}))
    action = decide_at_write_rate(observe_rollout("aaa"), 100.0, options, mounted_ordinals=frozenset({2}))
    assert isinstance(action, ReplacePod) and not action.needs_anchor


def test_upgrade_does_not_mount_the_volume_in_a_helper_pod_if_the_member_will_change_nodes():
    options = replace(LIMITED, keeps_volumes=True, node_changes=NodeChanges(frozenset({2}), costs=MOVE_COSTS))
    assert isinstance(decide_at_write_rate(observe_rollout("aaa"), 1.0, options), ReplacePod)


@pytest.mark.parametrize(
    "pvc_fields, is_kept",
    [
        ({}, True),
        ({"modes": frozenset({"ReadWriteOncePod"})}, False),
        ({"conditions": {"NodeResizeError": "code = FailedPrecondition"}}, False),
    ],
)
def test_helper_pod_keeps_volumes_mounted_unless_a_pvc_is_readwriteoncepod_or_has_a_resize_error(
    pvc_fields, is_kept
):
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
def test_helper_pod_mount_is_needed_until_the_members_new_pod_runs_or_is_scheduled_on_another_node(
    pod_fields, is_needed
):
    before = observe_rollout("aaa")
    first, *others = before.members
    after = replace(before, members=(replace(first, pod=replace(first.pod, **pod_fields)), *others))
    assert node_changes.needs_mounted_volumes([first], after) == is_needed


def test_an_upgrade_stops_before_its_first_member_if_a_later_member_could_not_move() -> None:
    options = replace(LIMITED, node_changes=NodeChanges(frozenset({0}), costs=MOVE_COSTS))
    action = decide_at_write_rate(observe_rollout("aaa"), 100.0, options)
    assert isinstance(action, Hold) and (action.reasons[0].code, action.reasons[0].member) == (
        "log_window",
        0,
    )
    assert isinstance(
        decide_at_write_rate(observe_rollout("aaa"), 100.0, replace(options, max_updated_members=1)),
        ReplacePod,
    )


def test_upgrade_assumes_a_minute_of_downtime_for_a_member_whose_node_was_cordoned_meanwhile() -> None:
    observation = replace(observe_rollout("aaa"), displaced_ordinals=frozenset({2}))
    assert isinstance(decide_at_write_rate(observation, 16.0, LIMITED), ReplacePod)
    assert isinstance(decide_at_write_rate(observation, 17.0, LIMITED), Hold)


def test_upgrade_stops_if_the_planned_test_writes_would_push_the_write_rate_over_the_safe_limit() -> None:
    assert isinstance(decide_at_write_rate(observe_rollout("aaa"), 320.0, LIMITED), ReplacePod)
    assert isinstance(
        decide_at_write_rate(observe_rollout("aaa"), 320.0, replace(LIMITED, has_write_probe=True)), Hold
    )
