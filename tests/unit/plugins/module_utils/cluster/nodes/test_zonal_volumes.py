# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A volume that is tied to a zone needs a node in that zone. It is never a reason to discard the volume."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes import drain, scheduling
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace import dead_node

from ...operations.replace import test_dead_node
from ..test_scheduling import Object, build_node_object, build_pinned_volume, build_pod_on_node


@pytest.mark.parametrize(
    "persistent_volume, location",
    [
        (build_pinned_volume("topology.kubernetes.io/zone", "eu-1a"), "in zone eu-1a"),
        (build_pinned_volume("topology.ebs.csi.aws.com/zone", "eu-1a"), "in zone eu-1a"),
        (build_pinned_volume("topology.gke.io/zone", "b", "a"), "in zone a or b"),
        (
            build_pinned_volume("csi.hetzner.cloud/location", "fsn1"),
            "with the label csi.hetzner.cloud/location=fsn1",
        ),
        (build_pinned_volume("topology.disk.csi.azure.com/zone", ""), ""),
        (build_pinned_volume("kubernetes.io/hostname", "a"), ""),
        (build_pinned_volume("topology.topolvm.io/node", "a"), ""),
        ({"spec": {**build_pinned_volume("zone", "a")["spec"], "local": {"path": "/mnt"}}}, ""),
        ({"spec": {}}, ""),
        (None, ""),
    ],
)
def test_the_location_of_a_volume_comes_from_its_node_affinity(
    persistent_volume: Object | None, location: str
) -> None:
    assert scheduling.describe_volume_location(persistent_volume) == location


@pytest.mark.parametrize("others", [{}, {"unschedulable": True}], ids=["other zones", "all cordoned"])
def test_drain_hint_for_a_zonal_volume_asks_for_a_node_in_that_zone(others: Object) -> None:
    nodes = {"a": build_node_object("a", "west", **others), "b": build_node_object("b", "east")}
    layout = drain.NodeLayout(
        nodes, {1: build_pod_on_node(nodeName="b")}, {1: build_pinned_volume("zone", "east")}
    )
    moves = drain.plan_member_moves(layout, "b")

    (refusal,) = drain.check_drain_preconditions("pc", layout, "b", True, moves)
    assert refusal.reason == "nowhere_to_go"
    assert "Add a node in zone east" in refusal.hint and "autoscaler" in refusal.hint
    assert "pc_discard" not in refusal.full_message and "replace_member" not in refusal.full_message
    description = drain.describe_destination_nodes(moves[0])
    assert "zone east" in description and "new volume" not in description


def build_dead_node_state(*zones: str) -> dead_node.DeadNodeState:
    """Return a state in which the dead node is in zone c, and the volume can be mounted in these zones."""
    state = test_dead_node.build_state()
    return replace(
        state,
        topology=state.topology._replace(volumes={3: build_pinned_volume(scheduling.ZONE_LABEL, *zones)}),
    )


def test_dead_node_evacuation_asks_to_add_a_node_only_if_none_is_schedulable_in_the_volumes_zones() -> None:
    state = build_dead_node_state("b", "c")
    assert dead_node.check_preconditions(state, test_dead_node.OPTIONS) is None
    state.topology.nodes["n1"]["spec"]["unschedulable"] = True
    reason = dead_node.check_preconditions(state, test_dead_node.OPTIONS)
    assert reason and reason.code == "nowhere_to_go"
    assert "Add a node in zone b or c" in reason.message and "pc_discard" not in reason.message


def test_replace_member_warns_how_to_keep_the_volume_if_the_dead_node_was_the_last_in_its_zone() -> None:
    (warning,) = dead_node.explain_how_to_keep_volume(build_dead_node_state("c"), test_dead_node.OPTIONS)
    assert "in zone c" in warning
    assert not dead_node.explain_how_to_keep_volume(build_dead_node_state("b", "c"), test_dead_node.OPTIONS)
