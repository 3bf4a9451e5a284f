# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explains, from their Events, why a cluster's pods and PVCs keep a run waiting. Pure."""

from __future__ import annotations

from ..base.aliases import Object
from .event_messages import format_relevant_event
from .objects import get_container_status, get_true_condition_types

TERMINATION_EVENT_REASONS = ("Killing", "FailedKillPod", "FailedPreStopHook", "NodeNotReady")


def explain_unready_objects(
    cluster_name: str, pods: list[Object], pvcs: list[Object], events: list[Object]
) -> list[str]:
    """Return a line for each pod that is not Ready, each unbound PVC, and each of them that is Terminating.

    Objects are selected by name, because helper pods deliberately lack the members' labels.
    """
    lines = []
    for kind, objects, explain in (("Pod", pods, _explain_pod), ("PVC", pvcs, _explain_pvc)):
        for obj in objects:
            meta = obj["metadata"]
            if f"-{cluster_name}-" not in f"-{meta['name']}":
                continue
            state, cause = (_explain_deletion if "deletionTimestamp" in meta else explain)(obj, events)
            if state:
                lines.append(f"{kind} {meta['name']} is {state}{f': {cause}' if cause else '.'}")
    return lines


def _explain_deletion(obj: Object, events: list[Object]) -> tuple[str, str]:
    finalizers = ", ".join(obj["metadata"].get("finalizers") or ())
    events = [event for event in events if event.get("reason") in TERMINATION_EVENT_REASONS]
    state = f"Terminating (finalizers: {finalizers})" if finalizers else "Terminating"
    return state, format_relevant_event(events, obj["metadata"]["uid"])


def _explain_pvc(pvc: Object, events: list[Object]) -> tuple[str, str]:
    phase = pvc.get("status", {}).get("phase", "Pending")
    return "" if phase == "Bound" else phase, format_relevant_event(events, pvc["metadata"]["uid"])


def _explain_pod(pod: Object, events: list[Object]) -> tuple[str, str]:
    phase, uid = pod.get("status", {}).get("phase", "Pending"), pod["metadata"]["uid"]
    # A short-lived helper pod has a readiness gate that keeps it out of all Services.
    condition = "ContainersReady" if "activeDeadlineSeconds" in pod["spec"] else "Ready"
    if phase in ("Succeeded", "Failed") or condition in get_true_condition_types(pod):
        return "", ""
    if pod["spec"].get("nodeName"):
        events = [event for event in events if event.get("reason") != "FailedScheduling"]
    for container in pod["spec"]["containers"]:
        status, probe = get_container_status(pod, container["name"]), container.get("readinessProbe")
        if probe and status.get("started") and not status.get("ready"):
            # Earlier warnings, such as those of the startup probe, no longer apply.
            failures = [event for event in events if str(event.get("message")).startswith("Readiness probe")]
            return "not Ready", format_relevant_event(failures, uid) or (
                f"container {container['name']} has started, and no Event reports that its readiness probe"
                f" failed. The probe's initial delay is {probe.get('initialDelaySeconds', 0)} s."
            )
    return "not Ready" if phase == "Running" else phase, format_relevant_event(events, uid)
