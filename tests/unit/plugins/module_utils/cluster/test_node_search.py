# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A search in a large Kubernetes cluster reads few nodes, and gives the same answer as reading all nodes."""

from __future__ import annotations

import re
import typing as t
from collections.abc import Iterator, Mapping

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.aliases import Object
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.nodes import (
    drain,
    node_search,
    scheduling,
    spread,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import (
    PAGE_SIZE,
    ObjectList,
)

HOSTNAME, ZONE = scheduling.HOSTNAME_LABEL, scheduling.ZONE_LABEL
LABELS = {"app": "pc"}
MEMBER_NODES = ("n4999", "n2000", "n0001")  # in the zones c, b and a


class FakeNodeApi:
    """The nodes of a cluster. They are sorted by zone, as on EKS. The last ten form a pool."""

    def __init__(self, count: int = 5000) -> None:
        self.listed_count = 0
        self.by_name: dict[str, Object] = {}
        for number in range(count):
            name, pool = f"n{number:04}", "mq" if number >= count - 10 else "general"
            labels = {HOSTNAME: name, ZONE: "abc"[3 * number // count], "pool": pool}
            self.by_name[name] = {"metadata": {"name": name, "labels": labels}, "spec": {}}

    def get(self, _kind: str, name: str) -> Object | None:
        return self.by_name.get(name)

    def iter_pages(
        self, _kind: str, label_selector: str = "", first_page_size: int = PAGE_SIZE
    ) -> Iterator[ObjectList]:
        nodes, size = list(self.by_name.values()), first_page_size
        for key, values in re.findall(r"([^,= ]+)(?:=| in \()([^,)]+)", label_selector):
            nodes = [node for node in nodes if node["metadata"]["labels"][key] == values]
        while True:
            page, nodes, size = nodes[:size], nodes[size:], PAGE_SIZE
            self.listed_count += len(page)
            yield ObjectList(page, "1", bool(nodes))
            if not nodes:
                return


def build_volume(key: str, value: str) -> Object:
    term = {"matchExpressions": [{"key": key, "operator": "In", "values": [value]}]}
    return {"spec": {"nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}}


HARD_SPREAD = {
    "topologySpreadConstraints": [
        spread.build_spread_constraint(key, spread.DO_NOT_SCHEDULE, LABELS) | {"minDomains": 3}
        for key in (HOSTNAME, ZONE)
    ]
}
# The pods' spec, the volume of member 0, the place that is lost, and whether member 0 has a destination.
CASES: dict[str, tuple[Object, Object | None, str, bool]] = {
    "any node": ({}, None, "n4999", True),
    "a zonal volume": ({}, build_volume(ZONE, "c"), "n4999", True),
    "a zonal volume and hard constraints": (HARD_SPREAD, build_volume(ZONE, "c"), "n4999", True),
    "a pool at the end of the list": ({"nodeSelector": {"pool": "mq"}}, None, "n4999", True),
    "a local volume": ({}, build_volume(HOSTNAME, "n4999"), "n4999", False),
    "a lost zone": ({}, None, "c", True),
}


@pytest.mark.parametrize("spec, volume, place, can_move", CASES.values(), ids=CASES)
def test_destination_node_for_a_member_is_found_without_listing_every_node(
    spec: Object, volume: Object | None, place: str, can_move: bool
) -> None:
    kube: t.Any = FakeNodeApi()
    pods = {
        ordinal: {"metadata": {"labels": LABELS}, "spec": {**spec, "nodeName": name}}
        for ordinal, name in enumerate(MEMBER_NODES)
    }
    request = node_search.PodToPlace(pods[0], volume, MEMBER_NODES[1:])
    nodes_read = node_search.read_nodes_for_moves(kube, [request], [place])
    assert kube.listed_count <= PAGE_SIZE + node_search.SMALL_PAGE_SIZE

    def list_destinations(nodes: Mapping[str, Object]) -> set[str]:
        lost = {name for name, node in nodes.items() if place in (name, scheduling.get_zone(node))}
        (move,) = drain.plan_member_moves(drain.NodeLayout(nodes, pods, {0: volume}), lost)
        return set(move.to)

    assert bool(list_destinations(nodes_read)) is can_move
    assert list_destinations(nodes_read) <= list_destinations(kube.by_name)


def test_node_search_also_reads_the_nodes_and_zones_to_drain_even_if_no_member_runs_there() -> None:
    kube: t.Any = FakeNodeApi()
    nodes_read = node_search.read_nodes_for_moves(kube, [], ["n3000", "c", "misspelled"])
    assert "n3000" in nodes_read and "c" in map(scheduling.get_zone, nodes_read.values())
    assert len(nodes_read) == PAGE_SIZE + 2


def test_all_nodes_of_a_small_cluster_are_read_with_one_request() -> None:
    kube: t.Any = FakeNodeApi(PAGE_SIZE)
    request = node_search.PodToPlace({"metadata": {}, "spec": {}}, build_volume(ZONE, "nowhere"))
    assert (
        node_search.read_nodes_for_moves(kube, [request]) == kube.by_name and kube.listed_count == PAGE_SIZE
    )


def test_node_listing_reads_further_pages_only_until_the_callers_condition_is_met() -> None:
    kube: t.Any = FakeNodeApi()
    assert len(node_search.read_nodes_until(kube, bool)) == node_search.SMALL_PAGE_SIZE
    assert len(node_search.read_nodes_until(kube, lambda _nodes: False)) == 5000
