# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No member is let go that no node would take again."""

from __future__ import annotations

import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import scheduling
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.checks import (
    check_members_schedulable,
)

from .test_evaluation import LIMITS, three
from .test_neighbours import Api, look

Object = dict[str, t.Any]
CORDONED = {"unschedulable": True}
TAINT = {"key": "maintenance", "value": "now", "effect": "NoSchedule"}
TOLERATED = {"key": "maintenance", "value": "now"}


def node(name: str, zone: str = "a", **spec: t.Any) -> Object:
    labels = {"kubernetes.io/hostname": name, "zone": zone}
    return {"metadata": {"name": name, "labels": labels}, "spec": spec}


def pod(**spec: t.Any) -> Object:
    return {"metadata": {"labels": {"app": "pc"}}, "spec": {"nodeName": "one", **spec}}


def volume(key: str, *values: str) -> Object:
    rule = {"key": key, "operator": "In", "values": list(values)}
    return {"spec": {"nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [rule]}]}}}}


@pytest.mark.parametrize(
    "spec, tolerations, why",
    [
        ({}, [], ""),
        (CORDONED, [TOLERATED], "cordoned"),
        (CORDONED, [{"operator": "Exists"}], ""),
        ({"taints": [TAINT]}, [], "maintenance"),
        ({"taints": [TAINT]}, [{"key": "maintenance", "value": "later"}], "maintenance"),
        ({"taints": [TAINT]}, [{"key": "maintenance", "operator": "Exists", "effect": "NoExecute"}], "maint"),
        ({"taints": [TAINT]}, [TOLERATED], ""),
        ({"taints": [TAINT]}, [{"operator": "Exists"}], ""),
        ({"taints": [{**TAINT, "effect": "PreferNoSchedule"}]}, [], ""),
    ],
)
def test_whether_a_node_takes_new_pods(spec: Object, tolerations: list[Object], why: str) -> None:
    said = scheduling.explain_blocking_taint(node("one", **spec), pod(tolerations=tolerations))
    assert bool(said) == bool(why) and why in said


ONE = node("one", **CORDONED)
TWO, FAR = node("two"), node("far", zone="b")
MEMBERS, OTHERS = {"matchLabels": {"app": "pc"}}, {"matchLabels": {"app": "kafka"}}


def apart(selector: Object) -> Object:
    rule = {"topologyKey": "kubernetes.io/hostname", "labelSelector": selector}
    return {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [rule]}}


def spread(key: str, when: str = "DoNotSchedule") -> list[Object]:
    return [{"topologyKey": key, "whenUnsatisfiable": when, "maxSkew": 1, "labelSelector": MEMBERS}]


EVENLY = spread("kubernetes.io/hostname")
LEFT: list[tuple[str, Object, Object | None, list[Object], bool]] = [
    ("the only node", pod(), None, [ONE], True),
    ("another one", pod(), None, [ONE, TWO], False),
    ("another one, which is cordoned too", pod(), None, [ONE, node("two", **CORDONED)], True),
    ("a volume of the node", pod(), volume("kubernetes.io/hostname", "one"), [ONE, TWO], True),
    ("a volume of the zone", pod(), volume("zone", "a"), [ONE, TWO], False),
    ("a volume of the zone, and another zone", pod(), volume("zone", "a"), [ONE, FAR], True),
    ("a selector of nodes", pod(nodeSelector={"zone": "a"}), None, [ONE, FAR], True),
    ("each member on a node of its own", pod(affinity=apart(MEMBERS)), None, [ONE, TWO], True),
    ("each member on a node, and one is free", pod(affinity=apart(MEMBERS)), None, [ONE, TWO, FAR], False),
    ("kept apart from others alone", pod(affinity=apart(OTHERS)), None, [ONE, TWO], False),
    ("spread without an exception", pod(topologySpreadConstraints=EVENLY), None, [ONE, TWO], True),
    (
        "spread if it can be",
        pod(topologySpreadConstraints=spread("zone", "ScheduleAnyway")),
        None,
        [ONE, TWO],
        False,
    ),
    ("spread over zones", pod(topologySpreadConstraints=spread("zone")), None, [ONE, TWO], False),
    (
        "spread over the nodes that it may have",
        pod(topologySpreadConstraints=EVENLY, nodeSelector={"kubernetes.io/hostname": "two"}),
        None,
        [ONE, TWO, FAR],
        False,
    ),
]


@pytest.mark.parametrize("member, its, nodes, nowhere", [c[1:] for c in LEFT], ids=[c[0] for c in LEFT])
def test_whether_another_node_would_take_it(
    member: Object, its: Object | None, nodes: list[Object], nowhere: bool
) -> None:
    assert (not scheduling.list_schedulable_nodes(member, its, nodes, ["two"])) is nowhere


def test_where_members_share_nodes_one_more_may_fit_as_evenly() -> None:
    """Two nodes and three members: the one that is cordoned keeps one, the other takes a second."""
    assert scheduling.list_schedulable_nodes(
        pod(topologySpreadConstraints=EVENLY), None, [ONE, TWO], ["one", "two"]
    ) == ["two"]


def test_a_member_that_no_node_would_take_may_not_go_and_is_well() -> None:
    seen = replace(three(), unschedulable_reasons={2: "node one is cordoned"})
    verdict = evaluate_health(seen, LIMITS)
    assert verdict.healthy and [r.ordinal for r in verdict.restart_safety if not r.is_safe] == [2]
    assert [c.code for c in verdict.concerns] == ["nowhere_to_go"]
    (refused,) = check_members_schedulable(seen, {0, 1, 2})
    assert not list(check_members_schedulable(seen, {0, 1})), "who stays is not asked"
    assert refused.reason == "nowhere_to_go" and "uncordon" in refused.hint


class Closed(Api):
    """All members run on the only node, which is cordoned."""

    def get(self, kind: str, name: str, _namespace: str = "") -> Object | None:
        found = super().get(kind, name)
        return {**found, **node(name, **CORDONED)} if kind == "Node" and found else found

    def iter_pages(self, _kind: str, **_options: t.Any) -> t.Iterator[ObjectList]:
        yield ObjectList([node("node", **CORDONED)], "1")


def test_it_is_seen_at_one_look() -> None:
    verdict = look(Closed())
    assert verdict.healthy and not any(member.is_safe for member in verdict.restart_safety)
    assert "cordoned" in verdict.restart_safety[0].reason
