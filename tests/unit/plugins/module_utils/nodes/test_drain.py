# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who leaves a node, where to, and what is refused before anything is changed."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.nodes.drain import (
    MemberMove,
    NodeLayout,
    check_drain_preconditions,
    format_move_plan,
    is_node_schedulable,
    plan_member_moves,
)

from tests.messages import mentions

from ..cluster.test_scheduling import CORDONED, node, pod, volume

Object = dict[str, t.Any]
APART = {
    "podAntiAffinity": {
        "requiredDuringSchedulingIgnoredDuringExecution": [
            {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "pc"}}}
        ]
    }
}


def around(
    cordoned: str = "", volumes: dict[int, Object] | None = None, names: str = "abcd", **spec: t.Any
) -> NodeLayout:
    """Nodes, and members 0 to 2 on the first three."""
    nodes = {name: node(name, **(CORDONED if name in cordoned else {})) for name in names}
    pods = {ordinal: pod(nodeName=name, **spec) for ordinal, name in enumerate("abc")}
    return NodeLayout(nodes, pods, volumes or {})


LOCAL = {1: volume("kubernetes.io/hostname", "b")}
TOLERANT = [{"operator": "Exists"}]
CASES: list[tuple[str, NodeLayout, str, bool, dict[int, str], list[str]]] = [
    ("one node", around(), "b", True, {1: "acd"}, []),
    ("members keep apart", around(affinity=APART), "b", True, {1: "d"}, []),
    ("two have one place", around(affinity=APART), "ab", True, {0: "d", 1: ""}, ["nowhere_to_go"]),
    (
        "who has the fewest ways chooses first",
        around(names="abcde", volumes={1: volume("kubernetes.io/hostname", "b", "d")}, affinity=APART),
        "ab",
        True,
        {0: "e", 1: "d"},
        [],
    ),
    ("nobody moves to a node that is next", around(), "bd", True, {1: "ac"}, []),
    ("two nodes", around(), "ab", True, {0: "cd", 1: "cd"}, []),
    ("one that somebody has cordoned", around("b"), "b", False, {1: "acd"}, []),
    ("one that is open", around(), "b", False, {1: "acd"}, ["node_open"]),
    (
        "members that no cordon keeps away",
        around(tolerations=TOLERANT),
        "b",
        True,
        {1: "abcd"},
        ["node_open"],
    ),
    ("one without a member", around(), "d", True, {}, []),
    ("one that does not exist", around(), "x", True, {}, ["node_missing"]),
    ("the volume stays there", around(volumes=LOCAL), "b", True, {1: ""}, ["nowhere_to_go"]),
    ("it is the last that takes pods", around("acd"), "b", True, {1: ""}, ["nowhere_to_go"]),
    ("all of them", around(), "abcd", True, {0: "", 1: "", 2: ""}, ["nowhere_to_go"] * 3),
]


@pytest.mark.parametrize("seen, names, cordon, to, codes", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_who_leaves_and_where_to(
    seen: NodeLayout, names: str, cordon: bool, to: dict[int, str], codes: list[str]
) -> None:
    found = plan_member_moves(seen, set(names))
    assert {move.ordinal: "".join(move.to) for move in found} == to
    assert [
        refused.reason for refused in check_drain_preconditions("pc", seen, names, cordon, found)
    ] == codes


def test_a_member_on_a_node_that_is_gone_is_not_asked_about() -> None:
    seen = around()
    gone = seen._replace(nodes={name: each for name, each in seen.nodes.items() if name != "b"})
    assert [
        refused.reason
        for refused in check_drain_preconditions("pc", gone, "b", True, plan_member_moves(gone, "b"))
    ] == ["node_missing"]


@pytest.mark.parametrize(
    "seen, code, facts",
    [
        (around(volumes=LOCAL), "nowhere_to_go", ("kubectl cordon b", "pc_discard=pc-1")),
        (around("acd", volumes=LOCAL), "nowhere_to_go", ("kubectl uncordon",)),
        (around(tolerations=TOLERANT), "node_open", ("toleration",)),
    ],
    ids=["its volume keeps it", "no node takes its pod", "it tolerates the cordon"],
)
def test_the_way_out_is_that_of_the_case(seen: NodeLayout, code: str, facts: tuple[str, ...]) -> None:
    (refused,) = check_drain_preconditions("pc", seen, "b", True, plan_member_moves(seen, "b"))
    assert refused.reason == code and mentions(refused, 1, "b") and mentions(refused.hint, *facts)


def test_only_who_takes_pods_is_cordoned() -> None:
    assert [name for name in "abx" if is_node_schedulable(around("b"), name)] == ["a"]


def test_the_plan_names_a_few_nodes() -> None:
    said = format_move_plan("pc", [MemberMove(1, "b", ("a", "c")), MemberMove(0, "a", tuple("cdefg"))])
    first, second = said
    assert mentions(first, "pc-1", "b", "a, c")
    assert mentions(second, "pc-0", "c, d, e", 2) and not mentions(second, "f")
