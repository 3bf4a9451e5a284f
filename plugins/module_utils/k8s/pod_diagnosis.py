# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps a pod from running, from being Ready, or from going, in Kubernetes' own words. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..redact import format_safe_excerpt
from .objects import get_container_status

CRASH_LOOP_BACKOFF = "CrashLoopBackOff"
# What Kubernetes says of a container that waits -> our stable code.
CODE_BY_WAITING_REASON = {
    CRASH_LOOP_BACKOFF: "pod_crashing",
    "CreateContainerConfigError": "pod_config",
    "CreateContainerError": "pod_config",
    "ErrImageNeverPull": "pod_image",
    "ErrImagePull": "pod_image",
    "ImageInspectError": "pod_image",
    "ImagePullBackOff": "pod_image",
    "InvalidImageName": "pod_image",
    "RunContainerError": "pod_config",
}


def diagnose_pod(pod: Object, mine: Object, ready: bool) -> tuple[str, str]:
    """Our stable code, empty where it may pass by itself; and the words.

    :param mine: the status of the member's container.
    """
    status = pod.get("status", {})
    conditions = {c["type"]: c for c in status.get("conditions", [])}
    code, words = _diagnose_container(conditions, mine)
    if code or ready:
        return code, words
    beside = _diagnose_other_containers(status, mine)
    if beside:
        return beside
    if status.get("reason"):  # as Evicted
        words = f"{status['reason']}: {status.get('message', '')}"
    elif words in ("", "PodInitializing"):
        words = _describe_pod_blocker(pod["metadata"], conditions, mine) or words
    return "", words


def format_termination(how: Object | None) -> str:
    """How a container ended before, in words; empty where it did not."""
    if not how:
        return ""
    reason = how.get("reason", "")
    why = f" ({reason})" if reason else ""
    return f"exit code {how.get('exitCode')}{why} at {how.get('finishedAt', '?')}"


OOM_KILLED = "OOMKilled"
START_FAILURE_REASONS = (
    "StartError",
    "ContainerCannotRun",
)  # its image lacks the program, or has it for another processor


def describe_abnormal_termination(pod: Object, name: str) -> str:
    """Why Kubernetes has ended a container or its pod, or could not begin it; empty where it has not."""
    ended = get_container_status(pod, name).get("state", {}).get("terminated") or {}
    if ended.get("reason") == OOM_KILLED:
        return f"{OOM_KILLED}: it took more memory than it may"
    if ended.get("reason") in START_FAILURE_REASONS:
        return f"{ended['reason']}: {format_safe_excerpt(ended.get('message') or 'no words')}"
    status = pod.get("status", {})
    return f"{status['reason']}: {status.get('message', 'no words')}" if status.get("reason") else ""


def _diagnose_container(conditions: Object, container: Object) -> tuple[str, str]:
    scheduled: Object = conditions.get("PodScheduled", {})
    if scheduled.get("status") == "False":
        return "pod_unschedulable", str(scheduled.get("message", scheduled.get("reason", "")))

    waiting = container.get("state", {}).get("waiting", {})
    reason = waiting.get("reason", "")
    if reason not in CODE_BY_WAITING_REASON:
        return "", str(reason)

    text = f"{reason}: {waiting.get('message', '')}"
    last = container.get("lastState", {}).get("terminated", {})
    if "exitCode" in last:
        why = "" if last.get("reason") in (None, "Error", "Completed") else f" ({last['reason']})"
        text += f"; last exit code {last['exitCode']}{why}"
        if said := format_safe_excerpt(
            last.get("message") or ""
        ):  # of a program that never began there is no log
            text += f": {said}"
    return CODE_BY_WAITING_REASON[reason], text


def _diagnose_other_containers(status: Object, mine: Object) -> tuple[str, str] | None:
    """What another container of the pod waits for, without which the member does not start, or is not
    Ready.
    """
    for kind, key in (("init container", "initContainerStatuses"), ("container", "containerStatuses")):
        for each in status.get(key) or []:
            trouble, message = _diagnose_container({}, each) if each is not mine else ("", "")
            if trouble:
                return trouble, f"{kind} {each['name']}: {message}"
    return None


def _describe_pod_blocker(meta: Object, conditions: t.Mapping[str, Object], mine: Object) -> str:
    """What else keeps a pod from being Ready, or from going: an init container that runs on, a sidecar, a
    gate, a finalizer. In Kubernetes' words.
    """
    finalizers = meta.get("finalizers") or ()
    if "deletionTimestamp" in meta and finalizers and "running" not in mine.get("state", {}):
        return f"it has ended, and its finalizers keep it: {', '.join(finalizers)}"
    for kind in ("Initialized", "Ready"):
        condition = conditions.get(kind, {})
        said = str(condition.get("message") or "")
        if condition.get("status") == "False" and said and not said.endswith(f"[{mine.get('name')}]"):
            return said
    return ""
