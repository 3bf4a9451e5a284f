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
from . import places
from . import views as cluster_views
from .model import Node, Pod, Reason, Usage
from .views import seconds

T = t.TypeVar("T")


def learned(said: T | Reason) -> T | None:
    """What was read; None where there is only the reason why it could not be."""
    return None if isinstance(said, Reason) else said


# What autoscalers say of a pod without a node: is one coming for it?
SCALING = {"TriggeredScaleUp": True, "Nominated": True, "NotTriggerScaleUp": False}
NODE_SECONDS = 900.0  # for which that is believed


def with_room(kube: Kube, namespace: str, pod: Pod) -> Pod:
    """A pod for which there is no room, with an autoscaler's words: while it gets a node it is not stuck."""
    if pod.trouble != "pod_unschedulable":
        return pod
    told = [each for each in list_object_events(kube, namespace, pod.uid) if each.get("reason") in SCALING]
    if not told:
        return pod

    newest = max(told, key=get_event_timestamp)
    message = f"{pod.message}; {newest.get('message')}"
    at = seconds(get_event_timestamp(newest))
    fresh = at is None or kube.now() - at < NODE_SECONDS
    coming = SCALING[newest["reason"]] and fresh
    return replace(pod, trouble="" if coming else pod.trouble, message=message)


LAST_LINES = 5
LOG_SECONDS = 1.0  # no look waits for a node that is away
Said = dict[tuple[object, ...], str]  # of each end of a container, which says nothing new afterwards


def with_last_words(kube: Kube, namespace: str, pod: Pod, found: Object, said: Said) -> Pod:
    """A pod whose container ends again and again, with what that has said at its end, where it may be read.

    :param found: the pod as Kubernetes has it. :param said: what is known already, and is added to.
    """
    if pod.trouble != "pod_crashing":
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
                namespace, pod.name, ended["name"], LAST_LINES, previous=True, timeout_seconds=LOG_SECONDS
            )
            said[end] = format_safe_excerpt(log, MAX_LINE_LENGTH)[-MAX_EXCERPT_LENGTH:]
    words = said[end]
    return replace(pod, message=f"{pod.message}; its last words: {words}") if words else pod


class KubernetesFacts:
    """What Kubernetes knows beside the set and its pods; each part is asked at once and may be unknown by
    itself.
    """

    def __init__(self, pool: ThreadPoolExecutor, kube: Kube, namespace: str) -> None:
        def ask(kind: str, **more: str) -> Future[list[Object] | Reason]:
            return pool.submit(
                call_or_describe_error, Reason, lambda: kube.list_objects(kind, namespace, **more).items
            )

        self._now = kube.now
        self.claims = ask("PersistentVolumeClaim")
        self.budgets = ask("PodDisruptionBudget")
        self.slices = ask("EndpointSlice")
        self.events = ask("Event", field_selector="type=Warning")

    def facts(self, names: t.Collection[str], sts: Object | None) -> dict[str, t.Any]:
        """The fields of an Observation that stand on it; ``names`` are those of the set, its pods and its
        claims.
        """
        labels = sts["spec"]["template"]["metadata"].get("labels", {}) if sts else {}
        budgets = learned(self.budgets.result())
        slices = learned(self.slices.result())
        events = learned(self.events.result()) or []

        return {
            "budgets": None if budgets is None else cluster_views.budgets(budgets, labels),
            "served": None if slices is None else cluster_views.endpoints(slices, ready=True),
            "withheld": cluster_views.endpoints(slices or [], ready=False),
            "events": cluster_views.events(events, names, self._now()),
        }

    def unknown(self) -> tuple[Reason, ...]:
        """What could not be learned."""
        parts = (self.claims, self.budgets, self.slices, self.events)
        answers = [part.result() for part in parts]
        return tuple(answer for answer in answers if isinstance(answer, Reason))


class Nodes:
    """The nodes that run members, and what their kubelets measured of the members' volumes."""

    def __init__(
        self, pool: ThreadPoolExecutor, kube: Kube, namespace: str, names: t.Collection[str], measure: bool
    ) -> None:
        def measured(node: str) -> dict[str, Usage]:
            return cluster_views.usages(kube.read_kubelet_stats(node), namespace)

        measuring = names if measure else ()
        self._nodes = {
            name: pool.submit(call_or_describe_error, Reason, kube.get, "Node", name) for name in names
        }
        self._usages = {
            name: pool.submit(call_or_describe_error, Reason, measured, name) for name in measuring
        }

    def views(self) -> tuple[dict[str, Node], tuple[Reason, ...]]:
        """Every node that could be read, and why the others could not."""
        found = {}
        unknown = []
        for name, asked in self._nodes.items():
            node = asked.result()
            if isinstance(node, Reason):
                unknown.append(node)
            else:
                found[name] = cluster_views.node_view(name, node)
        return found, tuple(unknown)

    def closed(self, pods: t.Mapping[int, Object]) -> dict[int, str]:
        """Ordinal -> why the node of this member's pod would not take it again; of those that are known."""
        found = {}
        for ordinal, pod in pods.items():
            name = pod["spec"].get("nodeName", "")
            node = learned(self._nodes[name].result()) if name in self._nodes else None
            why = places.closed(node, pod) if node else ""
            if why:
                found[ordinal] = f"node {name} {why}"
        return found

    def measured(self) -> cluster_views.Measured:
        """Node -> what it has measured of each claim, or why it says nothing."""
        return {name: asked.result() for name, asked in self._usages.items()}
