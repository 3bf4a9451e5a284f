# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read as few nodes as a question needs. A list of 5,000 nodes takes seconds and hundreds of megabytes."""

from __future__ import annotations

import contextlib
import typing as t
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence

from ...base.aliases import Object
from ...base.errors import InvalidObject
from ...k8s.client import PAGE_SIZE, Kube
from . import scheduling

SMALL_PAGE_SIZE = 50  # for a question that the first few nodes usually answer


class PodToPlace(t.NamedTuple):
    """A member's pod or pod template, its PersistentVolume, and the node of each other member."""

    pod: Object
    volume: Object | None = None
    peer_nodes: Sequence[str] = ()


def iter_node_pages(
    kube: Kube, label_selector: str = "", first_page_size: int = PAGE_SIZE
) -> Iterator[list[Object]]:
    """Yield the nodes page by page, without their bulkiest parts: cached images and managed fields."""
    for page in kube.iter_pages("Node", label_selector=label_selector, first_page_size=first_page_size):
        for node in page.items:
            node["metadata"].pop("managedFields", None)
            node.get("status", {}).pop("images", None)
        yield page.items


def list_all_nodes(kube: Kube) -> list[Object]:
    """Return every node, without cached images and managed fields."""
    return [node for page in iter_node_pages(kube) for node in page]


def read_nodes_until(kube: Kube, is_enough: Callable[[list[Object]], bool]) -> list[Object]:
    """Return the first nodes for which ``is_enough`` is true, or else all nodes."""
    nodes: list[Object] = []
    for page in iter_node_pages(kube, first_page_size=SMALL_PAGE_SIZE):
        nodes += page
        if is_enough(nodes):
            break
    return nodes


def read_node(kube: Kube, name: str) -> Object | None:
    """Return a node, or None if it does not exist."""
    return kube.get("Node", name)


def find_schedulable_nodes(
    kube: Kube,
    request: PodToPlace,
    known: Mapping[str, Object],
    count: int,
    avoided: Collection[str] = (),
) -> dict[str, Object]:
    """Return ``known`` with more nodes, until ``count`` of them could run the pod or there are no more.

    :param avoided: the names of nodes and zones that do not count.
    """
    pod, volume, peer_nodes = request
    nodes = dict(known)

    def is_enough() -> bool:
        names = scheduling.list_schedulable_nodes(pod, volume, nodes.values(), peer_nodes)
        places = ({name, scheduling.get_zone(nodes[name])} for name in names)
        return sum(place.isdisjoint(avoided) for place in places) >= count

    if is_enough():
        return nodes
    for page in iter_node_pages(kube, scheduling.build_node_label_selector(pod, volume), SMALL_PAGE_SIZE):
        candidates = set(scheduling.list_schedulable_nodes(pod, volume, page, ()))
        nodes = {name: node for node in page if (name := node["metadata"]["name"]) in candidates} | nodes
        if is_enough():
            break
    return nodes


def read_nodes_for_moves(
    kube: Kube, requests: Sequence[PodToPlace], places: Collection[str] = (), page_size: int = PAGE_SIZE
) -> dict[str, Object]:
    """Return, by name, the nodes that show whether these pods can move.

    A cluster of up to ``page_size`` nodes is read completely. Of a larger cluster, the result has the first
    page, the members' nodes, a node of each place, and a destination for every member if there is one.

    :param places: the names of the nodes and zones that the pods must leave.
    :raises Forbidden: the user may not list nodes.
    """
    first_page = next(kube.iter_pages("Node", first_page_size=page_size))
    nodes = {node["metadata"]["name"]: node for node in first_page.items}
    if not first_page.has_more:
        return nodes

    member_nodes = {
        name for each in requests for name in (each.pod["spec"].get("nodeName"), *each.peer_nodes) if name
    }
    for name in sorted({*member_nodes, *filter(None, places)} - nodes.keys()):
        if node := read_node(kube, name) or _read_node_of_zone(kube, name):
            nodes[node["metadata"]["name"]] = node
    for request in requests:
        # Each member may need a destination that no other member takes.
        count = len(request.peer_nodes) + 1
        nodes = find_schedulable_nodes(kube, request, nodes, count, {*places, *member_nodes})
    return nodes


def _read_node_of_zone(kube: Kube, zone: str) -> Object | None:
    with contextlib.suppress(InvalidObject):  # the name is not a valid label value
        pages = iter_node_pages(kube, f"{scheduling.ZONE_LABEL}={zone}", SMALL_PAGE_SIZE)
        return next((node for page in pages for node in page), None)
    return None
