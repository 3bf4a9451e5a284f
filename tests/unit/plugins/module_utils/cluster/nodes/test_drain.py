# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which members a drain moves, to which nodes, and which preconditions are checked before any change."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes.drain import (
    MemberMove,
    NodeLayout,
    check_drain_preconditions,
    format_move_plan,
    is_node_schedulable,
    plan_member_moves,
)

from tests.support.messages import mentions

from ..test_scheduling import CORDONED, build_node_object, build_pinned_volume, build_pod_on_node

Object = dict[str, t.Any]
ANTI_AFFINITY = {
    "podAntiAffinity": {
        "requiredDuringSchedulingIgnoredDuringExecution": [
            {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "pc"}}}
        ]
    }
}


def build_drain_layout(
    cordoned: str = "", volumes: dict[int, Object] | None = None, names: str = "abcd", **spec: t.Any
) -> NodeLayout:
    """Return a layout of the named nodes, with members 0 to 2 on the first three."""
    nodes = {name: build_node_object(name, **(CORDONED if name in cordoned else {})) for name in names}
    pods = {ordinal: build_pod_on_node(nodeName=name, **spec) for ordinal, name in enumerate("abc")}
    return NodeLayout(nodes, pods, volumes or {})


LOCAL_VOLUMES = {1: build_pinned_volume("kubernetes.io/hostname", "b")}
TOLERATE_ALL = [{"operator": "Exists"}]
CASES: list[tuple[str, NodeLayout, str, bool, dict[int, str], list[str]]] = [
    ("one node", build_drain_layout(), "b", True, {1: "acd"}, []),
    ("anti-affinity between members", build_drain_layout(affinity=ANTI_AFFINITY), "b", True, {1: "d"}, []),
    (
        "two members, one free node",
        build_drain_layout(affinity=ANTI_AFFINITY),
        "ab",
        True,
        {0: "d", 1: ""},
        ["nowhere_to_go"],
    ),
    (
        "the member with the fewest options chooses first",
        build_drain_layout(
            names="abcde",
            volumes={1: build_pinned_volume("kubernetes.io/hostname", "b", "d")},
            affinity=ANTI_AFFINITY,
        ),
        "ab",
        True,
        {0: "e", 1: "d"},
        [],
    ),
    ("no member moves to a node that is also drained", build_drain_layout(), "bd", True, {1: "ac"}, []),
    ("two nodes", build_drain_layout(), "ab", True, {0: "cd", 1: "cd"}, []),
    ("a node that is already cordoned", build_drain_layout("b"), "b", False, {1: "acd"}, []),
    ("a node that is not cordoned", build_drain_layout(), "b", False, {1: "acd"}, ["node_open"]),
    (
        "members that tolerate the cordon",
        build_drain_layout(tolerations=TOLERATE_ALL),
        "b",
        True,
        {1: "abcd"},
        ["node_open"],
    ),
    ("a node without a member", build_drain_layout(), "d", True, {}, []),
    ("a node that does not exist", build_drain_layout(), "x", True, {}, ["node_missing"]),
    ("a node-local volume", build_drain_layout(volumes=LOCAL_VOLUMES), "b", True, {1: ""}, ["nowhere_to_go"]),
    ("the last schedulable node", build_drain_layout("acd"), "b", True, {1: ""}, ["nowhere_to_go"]),
    ("all nodes", build_drain_layout(), "abcd", True, {0: "", 1: "", 2: ""}, ["nowhere_to_go"] * 3),
]


@pytest.mark.parametrize(
    "layout, names, cordon, destinations, codes", [c[1:] for c in CASES], ids=[c[0] for c in CASES]
)
def test_drain_plans_each_members_destinations_and_checks_its_preconditions(
    layout: NodeLayout, names: str, cordon: bool, destinations: dict[int, str], codes: list[str]
) -> None:
    moves = plan_member_moves(layout, set(names))
    assert {move.ordinal: "".join(move.to) for move in moves} == destinations
    assert [error.reason for error in check_drain_preconditions("pc", layout, names, cordon, moves)] == codes


def test_drain_of_a_deleted_node_reports_only_node_missing() -> None:
    layout = build_drain_layout()
    without_node = layout._replace(nodes={name: each for name, each in layout.nodes.items() if name != "b"})
    assert [
        error.reason
        for error in check_drain_preconditions(
            "pc", without_node, "b", True, plan_member_moves(without_node, "b")
        )
    ] == ["node_missing"]


@pytest.mark.parametrize(
    "layout, code, facts",
    [
        (build_drain_layout(volumes=LOCAL_VOLUMES), "nowhere_to_go", ("kubectl cordon b", "pc_discard=pc-1")),
        (build_drain_layout("acd", volumes=LOCAL_VOLUMES), "nowhere_to_go", ("kubectl uncordon",)),
        (build_drain_layout(tolerations=TOLERATE_ALL), "node_open", ("toleration",)),
    ],
    ids=["a node-local volume", "no schedulable node", "the pod tolerates the cordon"],
)
def test_drain_error_for_a_member_that_cannot_move_gives_the_hint_for_that_specific_obstacle(
    layout: NodeLayout, code: str, facts: tuple[str, ...]
) -> None:
    (error,) = check_drain_preconditions("pc", layout, "b", True, plan_member_moves(layout, "b"))
    assert error.reason == code and mentions(error, 1, "b") and mentions(error.hint, *facts)


def test_only_an_existing_uncordoned_node_is_schedulable() -> None:
    assert [name for name in "abx" if is_node_schedulable(build_drain_layout("b"), name)] == ["a"]


def test_move_plan_lists_at_most_three_destination_nodes() -> None:
    lines = format_move_plan("pc", [MemberMove(1, "b", ("a", "c")), MemberMove(0, "a", tuple("cdefg"))])
    first, second = lines
    assert mentions(first, "pc-1", "b", "a, c")
    assert mentions(second, "pc-0", "c, d, e", 2) and not mentions(second, "f")
