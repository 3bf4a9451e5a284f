# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member is not restarted if no node could schedule its new pod."""

from __future__ import annotations

import copy
import typing as t
from collections.abc import Iterator
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.evaluation import (
    evaluate_health,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes import scheduling
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.observe import Observer
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList

from .test_evaluation import LIMITS, build_three_members
from .test_observe_unrelated_objects import LABELS, NAME, PROFILE, FakeNamespaceApi, observe_health

Object = dict[str, t.Any]
CORDONED = {"unschedulable": True}
TAINT = {"key": "maintenance", "value": "now", "effect": "NoSchedule"}
TOLERATION = {"key": "maintenance", "value": "now"}


def build_node_object(name: str, zone: str = "a", **spec: t.Any) -> Object:
    labels = {"kubernetes.io/hostname": name, "zone": zone}
    return {"metadata": {"name": name, "labels": labels}, "spec": spec}


def build_pod_on_node(**spec: t.Any) -> Object:
    return {"metadata": {"labels": {"app": "pc"}}, "spec": {"nodeName": "one", **spec}}


def build_pinned_volume(key: str, *values: str) -> Object:
    rule = {"key": key, "operator": "In", "values": list(values)}
    return {"spec": {"nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [rule]}]}}}}


@pytest.mark.parametrize(
    "spec, tolerations, expected_text",
    [
        ({}, [], ""),
        (CORDONED, [TOLERATION], "cordoned"),
        (CORDONED, [{"operator": "Exists"}], ""),
        ({"taints": [TAINT]}, [], "maintenance"),
        ({"taints": [TAINT]}, [{"key": "maintenance", "value": "later"}], "maintenance"),
        ({"taints": [TAINT]}, [{"key": "maintenance", "operator": "Exists", "effect": "NoExecute"}], "maint"),
        ({"taints": [TAINT]}, [TOLERATION], ""),
        ({"taints": [TAINT]}, [{"operator": "Exists"}], ""),
        ({"taints": [{**TAINT, "effect": "PreferNoSchedule"}]}, [], ""),
    ],
)
def test_cordon_or_taint_blocks_a_pod_unless_tolerated(
    spec: Object, tolerations: list[Object], expected_text: str
) -> None:
    explanation = scheduling.explain_blocking_taint(
        build_node_object("one", **spec), build_pod_on_node(tolerations=tolerations)
    )
    assert bool(explanation) == bool(expected_text) and expected_text in explanation


CORDONED_NODE = build_node_object("one", **CORDONED)
SECOND_NODE, OTHER_ZONE_NODE = build_node_object("two"), build_node_object("far", zone="b")
MEMBER_SELECTOR, OTHER_SELECTOR = {"matchLabels": {"app": "pc"}}, {"matchLabels": {"app": "kafka"}}


def build_anti_affinity(selector: Object) -> Object:
    rule = {"topologyKey": "kubernetes.io/hostname", "labelSelector": selector}
    return {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [rule]}}


def build_spread_constraints(key: str, when: str = "DoNotSchedule") -> list[Object]:
    return [{"topologyKey": key, "whenUnsatisfiable": when, "maxSkew": 1, "labelSelector": MEMBER_SELECTOR}]


HOSTNAME_SPREAD = build_spread_constraints("kubernetes.io/hostname")
RESCHEDULING_CASES: list[tuple[str, Object, Object | None, list[Object], bool]] = [
    ("the only node", build_pod_on_node(), None, [CORDONED_NODE], True),
    ("another node", build_pod_on_node(), None, [CORDONED_NODE, SECOND_NODE], False),
    (
        "another node that is also cordoned",
        build_pod_on_node(),
        None,
        [CORDONED_NODE, build_node_object("two", **CORDONED)],
        True,
    ),
    (
        "a node-local volume",
        build_pod_on_node(),
        build_pinned_volume("kubernetes.io/hostname", "one"),
        [CORDONED_NODE, SECOND_NODE],
        True,
    ),
    (
        "a zonal volume",
        build_pod_on_node(),
        build_pinned_volume("zone", "a"),
        [CORDONED_NODE, SECOND_NODE],
        False,
    ),
    (
        "a zonal volume, and a node in another zone",
        build_pod_on_node(),
        build_pinned_volume("zone", "a"),
        [CORDONED_NODE, OTHER_ZONE_NODE],
        True,
    ),
    (
        "a node selector",
        build_pod_on_node(nodeSelector={"zone": "a"}),
        None,
        [CORDONED_NODE, OTHER_ZONE_NODE],
        True,
    ),
    (
        "anti-affinity between members",
        build_pod_on_node(affinity=build_anti_affinity(MEMBER_SELECTOR)),
        None,
        [CORDONED_NODE, SECOND_NODE],
        True,
    ),
    (
        "anti-affinity, and a free node",
        build_pod_on_node(affinity=build_anti_affinity(MEMBER_SELECTOR)),
        None,
        [CORDONED_NODE, SECOND_NODE, OTHER_ZONE_NODE],
        False,
    ),
    (
        "anti-affinity only to other pods",
        build_pod_on_node(affinity=build_anti_affinity(OTHER_SELECTOR)),
        None,
        [CORDONED_NODE, SECOND_NODE],
        False,
    ),
    (
        "hard spread constraint",
        build_pod_on_node(topologySpreadConstraints=HOSTNAME_SPREAD),
        None,
        [CORDONED_NODE, SECOND_NODE],
        True,
    ),
    (
        "soft spread constraint",
        build_pod_on_node(topologySpreadConstraints=build_spread_constraints("zone", "ScheduleAnyway")),
        None,
        [CORDONED_NODE, SECOND_NODE],
        False,
    ),
    (
        "spread over zones",
        build_pod_on_node(topologySpreadConstraints=build_spread_constraints("zone")),
        None,
        [CORDONED_NODE, SECOND_NODE],
        False,
    ),
    (
        "spread over the nodes that match the selector",
        build_pod_on_node(
            topologySpreadConstraints=HOSTNAME_SPREAD, nodeSelector={"kubernetes.io/hostname": "two"}
        ),
        None,
        [CORDONED_NODE, SECOND_NODE, OTHER_ZONE_NODE],
        False,
    ),
]


@pytest.mark.parametrize(
    "member, member_volume, nodes, is_unschedulable",
    [c[1:] for c in RESCHEDULING_CASES],
    ids=[c[0] for c in RESCHEDULING_CASES],
)
def test_member_is_schedulable_only_if_a_node_meets_all_its_constraints(
    member: Object, member_volume: Object | None, nodes: list[Object], is_unschedulable: bool
) -> None:
    assert (not scheduling.list_schedulable_nodes(member, member_volume, nodes, ["two"])) is is_unschedulable


def test_spread_constraint_allows_a_second_member_on_a_node_within_the_max_skew() -> None:
    """With two nodes and three members, the cordoned node keeps one member and the other takes a second."""
    assert scheduling.list_schedulable_nodes(
        build_pod_on_node(topologySpreadConstraints=HOSTNAME_SPREAD),
        None,
        [CORDONED_NODE, SECOND_NODE],
        ["one", "two"],
    ) == ["two"]


def test_unschedulable_member_is_healthy_but_not_safe_to_restart() -> None:
    state = replace(build_three_members(), unschedulable_reasons={2: "node one is cordoned"})
    health = evaluate_health(state, LIMITS)
    assert health.healthy and [r.ordinal for r in health.restart_safety if not r.is_safe] == [2]
    assert [c.code for c in health.concerns] == ["nowhere_to_go"]
    assert all(each.keeps_quorum for each in health.restart_safety)


class CordonedApi(FakeNamespaceApi):
    """All members run on the only node, which is cordoned."""

    def get(self, kind: str, name: str, _namespace: str = "") -> Object | None:
        obj = super().get(kind, name)
        return {**obj, **build_node_object(name, **CORDONED)} if kind == "Node" and obj else obj

    def iter_pages(self, _kind: str, **_options: t.Any) -> Iterator[ObjectList]:
        yield ObjectList([build_node_object("node", **CORDONED)], "1")


def test_members_are_healthy_but_unsafe_to_restart_if_the_only_node_is_cordoned() -> None:
    health = observe_health(CordonedApi())
    assert health.healthy and not any(member.is_safe for member in health.restart_safety)
    assert "cordoned" in health.restart_safety[0].reason


class TaintedApi(FakeNamespaceApi):
    """All members run on the only node, which has a taint that only the staged template tolerates."""

    NODE = build_node_object("node", taints=[{"key": "pool", "effect": "NoSchedule"}])

    def __init__(self, partition: int) -> None:
        super().__init__()
        spec = self.statefulset["spec"]
        revision = {
            "metadata": {"name": "old", "ownerReferences": [{"uid": "set"}]},
            "data": {"spec": {"template": copy.deepcopy(spec["template"])}},
        }
        self.objects["ControllerRevision"] = [revision]
        spec["template"]["spec"]["tolerations"] = [{"key": "pool", "operator": "Exists"}]
        spec["updateStrategy"] = {"type": "RollingUpdate", "rollingUpdate": {"partition": partition}}
        self.statefulset["metadata"]["generation"] = 1
        self.statefulset["status"] |= {"currentRevision": "old", "updateRevision": "new"}
        for pod in self.members:
            pod["metadata"]["labels"] = {**LABELS, "controller-revision-hash": "old"}

    def get(self, kind: str, name: str, _namespace: str = "") -> Object | None:
        return self.NODE if kind == "Node" else super().get(kind, name)

    def iter_pages(self, _kind: str, **_options: t.Any) -> Iterator[ObjectList]:
        yield ObjectList([self.NODE], "1")


@pytest.mark.parametrize("partition", [0, 2, 3])
def test_only_members_below_the_partition_lack_the_toleration_of_a_staged_template(partition: int) -> None:
    observation = Observer(t.cast(t.Any, TaintedApi(partition)), "ns", NAME, PROFILE).observe()
    assert set(observation.unschedulable_reasons) == set(range(partition))
    assert not observation.displaced_ordinals


@pytest.mark.parametrize("operator, expected", [("In", ["one"]), ("NotIn", ["two"])])
def test_match_fields_restrict_a_pod_but_not_a_volume(operator: str, expected: list[str]) -> None:
    nodes = [build_node_object("one"), build_node_object("two")]
    rule = {"key": "metadata.name", "operator": operator, "values": ["one"]}
    terms = {"nodeSelectorTerms": [{"matchFields": [rule]}]}
    pod = build_pod_on_node(affinity={"nodeAffinity": {scheduling.REQUIRED_AFFINITY_FIELD: terms}})
    assert scheduling.list_schedulable_nodes(pod, None, nodes, ()) == expected
    volume = {"spec": {"nodeAffinity": {"required": terms}}}
    assert scheduling.list_schedulable_nodes(build_pod_on_node(), volume, nodes, ()) == ["one", "two"]
