# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What Kubernetes knows around a cluster's set and pods, each part asked at once and unknown by itself."""

from __future__ import annotations

import contextlib
import typing as t
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import replace

from ..aliases import Object
from ..errors import PcError, call_or_describe_error
from ..k8s.client import Kube
from ..k8s.event_messages import get_event_timestamp
from ..k8s.lookups import list_object_events
from ..k8s.pod_diagnosis import CRASH_LOOP_BACKOFF
from ..redact import MAX_EXCERPT_LENGTH, MAX_LINE_LENGTH, format_safe_excerpt
from . import scheduling
from . import views as cluster_views
from .model import Node, Pod, Reason, VolumeUsage
from .views import parse_timestamp

T = t.TypeVar("T")


def value_or_none(said: T | Reason) -> T | None:
    """What was read; None where there is only the reason why it could not be."""
    return None if isinstance(said, Reason) else said


# What autoscalers say of a pod without a node: is one coming for it?
NODE_EXPECTED_BY_EVENT_REASON = {"TriggeredScaleUp": True, "Nominated": True, "NotTriggerScaleUp": False}
NODE_SCALE_UP_TIMEOUT_SECONDS = 900.0  # for which that is believed


def add_autoscaler_status(kube: Kube, namespace: str, pod: Pod) -> Pod:
    """A pod for which there is no room, with an autoscaler's words: while it gets a node it is not stuck."""
    if pod.problem_code != "pod_unschedulable":
        return pod
    told = [
        each
        for each in list_object_events(kube, namespace, pod.uid)
        if each.get("reason") in NODE_EXPECTED_BY_EVENT_REASON
    ]
    if not told:
        return pod

    newest = max(told, key=get_event_timestamp)
    message = f"{pod.message}; {newest.get('message')}"
    at = parse_timestamp(get_event_timestamp(newest))
    fresh = at is None or kube.now() - at < NODE_SCALE_UP_TIMEOUT_SECONDS
    coming = NODE_EXPECTED_BY_EVENT_REASON[newest["reason"]] and fresh
    return replace(pod, problem_code="" if coming else pod.problem_code, message=message)


CRASH_LOG_LINES = 5
CRASH_LOG_TIMEOUT_SECONDS = 1.0  # no look waits for a node that is away
CrashLogCache = dict[tuple[object, ...], str]  # of each end of a container, which says nothing new afterwards


def add_crash_log(kube: Kube, namespace: str, pod: Pod, found: Object, said: CrashLogCache) -> Pod:
    """A pod whose container ends again and again, with what that has said at its end, where it may be read.

    :param found: the pod as Kubernetes has it. :param said: what is known already, and is added to.
    """
    if pod.problem_code != "pod_crashing":
        return pod
    status = found["status"]
    every = [*(status.get("initContainerStatuses") or []), *(status.get("containerStatuses") or [])]
    ended = next(
        each
        for each in every
        if (each.get("state", {}).get("waiting") or {}).get("reason") == CRASH_LOOP_BACKOFF
    )
    end = pod.uid, ended["name"], ended.get("restartCount")
    if end not in said:
        said[end] = ""
        with contextlib.suppress(PcError):
            log = kube.read_pod_log(
                namespace,
                pod.name,
                ended["name"],
                CRASH_LOG_LINES,
                previous=True,
                timeout_seconds=CRASH_LOG_TIMEOUT_SECONDS,
            )
            said[end] = format_safe_excerpt(log, MAX_LINE_LENGTH)[-MAX_EXCERPT_LENGTH:]
    words = said[end]
    return replace(pod, message=f"{pod.message}; its last words: {words}") if words else pod


class RelatedObjectReader:
    """What Kubernetes knows beside the set and its pods; each part is asked at once and may be unknown by
    itself.
    """

    def __init__(self, pool: ThreadPoolExecutor, kube: Kube, namespace: str) -> None:
        def ask(kind: str, **more: str) -> Future[list[Object] | Reason]:
            return pool.submit(
                call_or_describe_error, Reason, lambda: kube.list_objects(kind, namespace, **more).items
            )

        self._now = kube.now
        self.pvcs = ask("PersistentVolumeClaim")
        self.pdbs = ask("PodDisruptionBudget")
        self.endpoint_slices = ask("EndpointSlice")
        self.events = ask("Event", field_selector="type=Warning")

    def build_observation_fields(self, names: t.Collection[str], sts: Object | None) -> dict[str, t.Any]:
        """The fields of an Observation that stand on it; ``names`` are those of the set, its pods and its
        claims.
        """
        labels = sts["spec"]["template"]["metadata"].get("labels", {}) if sts else {}
        budgets = value_or_none(self.pdbs.result())
        slices = value_or_none(self.endpoint_slices.result())
        events = value_or_none(self.events.result()) or []

        return {
            "pdbs": None if budgets is None else cluster_views.parse_matching_pdbs(budgets, labels),
            "ready_endpoints": None
            if slices is None
            else cluster_views.parse_endpoint_slices(slices, ready=True),
            "unready_endpoints": cluster_views.parse_endpoint_slices(slices or [], ready=False),
            "events": cluster_views.parse_recent_events(events, names, self._now()),
        }

    def list_read_errors(self) -> tuple[Reason, ...]:
        """What could not be learned."""
        parts = (self.pvcs, self.pdbs, self.endpoint_slices, self.events)
        answers = [part.result() for part in parts]
        return tuple(answer for answer in answers if isinstance(answer, Reason))


class NodeReader:
    """The nodes that run members, and what their kubelets measured of the members' volumes."""

    def __init__(
        self, pool: ThreadPoolExecutor, kube: Kube, namespace: str, names: t.Collection[str], measure: bool
    ) -> None:
        def measured(node: str) -> dict[str, VolumeUsage]:
            return cluster_views.parse_volume_stats(kube.read_kubelet_stats(node), namespace)

        measuring = names if measure else ()
        self._node_futures = {
            name: pool.submit(call_or_describe_error, Reason, kube.get, "Node", name) for name in names
        }
        self._usage_futures = {
            name: pool.submit(call_or_describe_error, Reason, measured, name) for name in measuring
        }

    def collect_node_views(self) -> tuple[dict[str, Node], tuple[Reason, ...]]:
        """Every node that could be read, and why the others could not."""
        found = {}
        unknown = []
        for name, asked in self._node_futures.items():
            node = asked.result()
            if isinstance(node, Reason):
                unknown.append(node)
            else:
                found[name] = cluster_views.parse_node(name, node)
        return found, tuple(unknown)

    def find_scheduling_obstacles(self, pods: t.Mapping[int, Object]) -> dict[int, str]:
        """Ordinal -> why the node of this member's pod would not take it again; of those that are known."""
        found = {}
        for ordinal, pod in pods.items():
            name = pod["spec"].get("nodeName", "")
            node = value_or_none(self._node_futures[name].result()) if name in self._node_futures else None
            why = scheduling.explain_blocking_taint(node, pod) if node else ""
            if why:
                found[ordinal] = f"node {name} {why}"
        return found

    def collect_volume_usage(self) -> cluster_views.VolumeUsageByNode:
        """Node -> what it has measured of each claim, or why it says nothing."""
        return {name: asked.result() for name, asked in self._usage_futures.items()}
