# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the objects related to a cluster: PVCs, PodDisruptionBudgets, EndpointSlices, events, nodes and logs.

The reads run concurrently, and each one can fail without affecting the others.
"""

from __future__ import annotations

import contextlib
import typing as t
from collections.abc import Collection, Iterable, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import replace
from functools import partial

from ..base.aliases import Object
from ..base.errors import PcError, call_or_return_failure
from ..base.redact import MAX_EXCERPT_LENGTH, MAX_LINE_LENGTH, format_safe_excerpt
from ..base.timestamps import parse_timestamp
from ..k8s.client import Kube
from ..k8s.event_messages import get_event_timestamp
from ..k8s.http.connections import MAX_POOL_CONNECTIONS
from ..k8s.lookups import list_object_events
from ..k8s.pod_diagnosis import CRASH_LOOP_BACKOFF
from . import views as cluster_views
from .member_addresses import parse_statefulset_addresses
from .model import Node, Pod, Reason, VolumeUsage
from .nodes import scheduling

T = t.TypeVar("T")


def get_value_unless_failed(result: T | Reason) -> T | None:
    """Return the value that was read, or None if the result is a Reason for a failed read."""
    return None if isinstance(result, Reason) else result


# Reason of an autoscaler's event about an unschedulable pod -> whether a node is being added for the pod
NODE_EXPECTED_BY_EVENT_REASON = {"TriggeredScaleUp": True, "Nominated": True, "NotTriggerScaleUp": False}
NODE_SCALE_UP_TIMEOUT_SECONDS = 900.0  # how long after such an event the node is still expected


def add_autoscaler_status(kube: Kube, namespace: str, pod: Pod) -> Pod:
    """Add the node autoscaler's latest event to the message of an unschedulable pod, and return the pod.

    While the autoscaler is adding a node, the pod's problem code is cleared, so it does not count as stuck.
    """
    if pod.problem_code != "pod_unschedulable":
        return pod
    events = [
        event
        for event in list_object_events(kube, namespace, pod.uid)
        if event.get("reason") in NODE_EXPECTED_BY_EVENT_REASON
    ]
    if not events:
        return pod

    latest = max(events, key=get_event_timestamp)
    message = f"{pod.message}; {latest.get('message')}"
    timestamp = parse_timestamp(get_event_timestamp(latest))
    is_recent = timestamp is None or kube.now() - timestamp < NODE_SCALE_UP_TIMEOUT_SECONDS
    is_node_expected = NODE_EXPECTED_BY_EVENT_REASON[latest["reason"]] and is_recent
    return replace(pod, problem_code="" if is_node_expected else pod.problem_code, message=message)


CRASH_LOG_LINES = 5
CRASH_LOG_TIMEOUT_SECONDS = 1.0  # an observation must not wait for an unreachable node
# (pod UID, container, restart count) -> last log lines. The log of a terminated container does not change.
CrashLogCache = dict[tuple[object, ...], str]


def add_crash_log(kube: Kube, namespace: str, pod: Pod, raw_pod: Object, cache: CrashLogCache) -> Pod:
    """Add the last log lines to the message of a pod in CrashLoopBackOff, and return the pod.

    A log that cannot be read is skipped.

    :param raw_pod: the same pod as an API object.
    :param cache: the logs that were already read. This function adds to it.
    """
    if pod.problem_code != "pod_crashing":
        return pod
    status = raw_pod["status"]
    containers = [*(status.get("initContainerStatuses") or []), *(status.get("containerStatuses") or [])]
    crashed = next(
        container
        for container in containers
        if (container.get("state", {}).get("waiting") or {}).get("reason") == CRASH_LOOP_BACKOFF
    )
    cache_key = pod.uid, crashed["name"], crashed.get("restartCount")
    if cache_key not in cache:
        cache[cache_key] = ""
        with contextlib.suppress(PcError):
            log = kube.read_pod_log(
                namespace,
                pod.name,
                crashed["name"],
                CRASH_LOG_LINES,
                previous=True,
                timeout_seconds=CRASH_LOG_TIMEOUT_SECONDS,
            )
            cache[cache_key] = format_safe_excerpt(log, MAX_LINE_LENGTH)[-MAX_EXCERPT_LENGTH:]
    excerpt = cache[cache_key]
    return replace(pod, message=f"{pod.message}; last log lines: {excerpt}") if excerpt else pod


class RelatedObjectReader:
    """Lists a namespace's PVCs, PodDisruptionBudgets, EndpointSlices and warning events concurrently."""

    def __init__(self, pool: ThreadPoolExecutor, kube: Kube, namespace: str) -> None:
        def start_list_request(kind: str, **selectors: str) -> Future[list[Object] | Reason]:
            return pool.submit(
                call_or_return_failure, Reason, lambda: kube.list_objects(kind, namespace, **selectors).items
            )

        self._now = kube.now
        self.pvcs = start_list_request("PersistentVolumeClaim")
        self.pdbs = start_list_request("PodDisruptionBudget")
        self.endpoint_slices = start_list_request("EndpointSlice")
        self.events = start_list_request("Event", field_selector="type=Warning")

    def build_observation_fields(
        self, object_names: Collection[str], statefulset: Object | None
    ) -> dict[str, t.Any]:
        """Return the Observation's fields for PodDisruptionBudgets, endpoints and events.

        :param object_names: the names of the StatefulSet, its pods and its PVCs, which select the events.
        """
        labels = statefulset["spec"]["template"]["metadata"].get("labels", {}) if statefulset else {}
        pdbs = get_value_unless_failed(self.pdbs.result())
        slices = get_value_unless_failed(self.endpoint_slices.result())
        events = get_value_unless_failed(self.events.result()) or []

        return {
            "pdbs": None if pdbs is None else cluster_views.parse_matching_pdbs(pdbs, labels),
            "ready_endpoints": None
            if slices is None
            else cluster_views.parse_endpoint_slices(slices, ready=True),
            "unready_endpoints": cluster_views.parse_endpoint_slices(slices or [], ready=False),
            "addresses": parse_statefulset_addresses(slices or [], statefulset),
            "events": cluster_views.parse_recent_events(events, object_names, self._now()),
        }

    def list_read_errors(self) -> tuple[Reason, ...]:
        """Return a Reason for each list request that failed."""
        futures = (self.pvcs, self.pdbs, self.endpoint_slices, self.events)
        results = [future.result() for future in futures]
        return tuple(result for result in results if isinstance(result, Reason))


class NodeReader:
    """Reads the nodes that run members, and optionally their kubelets' volume statistics, concurrently."""

    def __init__(
        self,
        pool: ThreadPoolExecutor,
        kube: Kube,
        namespace: str,
        node_names: Collection[str],
        read_usage: bool,
    ) -> None:
        def read_volume_usage(node: str) -> dict[str, VolumeUsage]:
            return cluster_views.parse_volume_stats(kube.read_kubelet_stats(node), namespace)

        nodes_to_measure = node_names if read_usage else ()
        self._node_futures = {
            name: pool.submit(call_or_return_failure, Reason, kube.get, "Node", name) for name in node_names
        }
        self._usage_futures = {
            name: pool.submit(call_or_return_failure, Reason, read_volume_usage, name)
            for name in nodes_to_measure
        }

    def collect_node_conditions(self) -> tuple[dict[str, Node], tuple[Reason, ...]]:
        """Return the nodes that could be read, by name, and a Reason for each one that could not."""
        nodes = {}
        errors = []
        for name, future in self._node_futures.items():
            node = future.result()
            if isinstance(node, Reason):
                errors.append(node)
            else:
                nodes[name] = cluster_views.parse_node(name, node)
        return nodes, tuple(errors)

    def find_scheduling_obstacles(self, pods: Mapping[int, Object]) -> dict[int, str]:
        """Return why a member's node would reject its pod now, by ordinal. Unreadable nodes are skipped."""
        obstacles = {}
        for ordinal, pod in pods.items():
            name = pod["spec"].get("nodeName", "")
            node = (
                get_value_unless_failed(self._node_futures[name].result())
                if name in self._node_futures
                else None
            )
            obstacle = scheduling.explain_blocking_taint(node, pod) if node else ""
            if obstacle:
                obstacles[ordinal] = f"Node {name} {obstacle}"
        return obstacles

    def collect_volume_usage(self) -> cluster_views.VolumeUsageByNode:
        """Return the disk usage of the PVCs, by node name and then by PVC name.

        A node whose statistics could not be read maps to a Reason instead.
        """
        return {name: future.result() for name, future in self._usage_futures.items()}


def read_node_statistics(kube: Kube, nodes: Iterable[str]) -> list[Object]:
    """Return the statistics of those kubelets that answer. The permission to read them is optional."""
    read = partial(call_or_return_failure, Reason, kube.read_kubelet_stats)
    with ThreadPoolExecutor(MAX_POOL_CONNECTIONS) as pool:
        return [summary for summary in pool.map(read, nodes) if not isinstance(summary, Reason)]
