# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explain from a pod's status why it is not running, not Ready, or stuck in Terminating. Pure."""

from __future__ import annotations

from collections.abc import Mapping

from ..base.aliases import Object
from ..base.redact import format_safe_excerpt
from .objects import get_container_status

CRASH_LOOP_BACKOFF = "CrashLoopBackOff"
# A container's waiting reason in Kubernetes -> this collection's reason code.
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


def diagnose_pod(pod: Object, member_status: Object, is_ready: bool) -> tuple[str, str]:
    """Return the reason code and message for a pod's problem.

    The code is empty if there is no problem, or if the problem may resolve by itself.

    :param member_status: the status of the member's container.
    """
    status = pod.get("status", {})
    conditions = {condition["type"]: condition for condition in status.get("conditions", [])}
    code, message = _diagnose_container(conditions, member_status)
    if code or is_ready:
        return code, message
    other_problem = _diagnose_init_and_sidecar_containers(status, member_status)
    if other_problem:
        return other_problem
    if status.get("reason"):  # for example Evicted
        message = f"{status['reason']}: {status.get('message', '')}"
    elif message in ("", "PodInitializing"):
        message = _explain_unready_or_terminating_pod(pod["metadata"], conditions, member_status) or message
    return "", message


def format_container_termination(terminated: Object | None) -> str:
    """Format the exit code, reason and time of a container's termination; empty if there was none."""
    if not terminated:
        return ""
    reason = terminated.get("reason", "")
    reason_suffix = f" ({reason})" if reason else ""
    return f"exit code {terminated.get('exitCode')}{reason_suffix} at {terminated.get('finishedAt', '?')}"


# A container's exit code is 128 plus the number of the signal that has ended it.
_CRASH_SIGNAL_BY_EXIT_CODE = {132: "SIGILL", 134: "SIGABRT", 135: "SIGBUS", 136: "SIGFPE", 139: "SIGSEGV"}


def is_crash(exit_code: int | None) -> bool:
    """Return whether a program was ended by a signal that its own fault has caused."""
    return exit_code in _CRASH_SIGNAL_BY_EXIT_CODE


def describe_exit_code(exit_code: int | None) -> str:
    """Return the predicate of a sentence that says how a program has ended."""
    if name := _CRASH_SIGNAL_BY_EXIT_CODE.get(exit_code or 0):
        return f"crashed with signal {name} (exit code {exit_code})"
    return f"exited with code {exit_code}"


OOM_KILLED = "OOMKilled"
# The image does not contain the binary, or the binary is built for another CPU architecture.
START_FAILURE_REASONS = ("StartError", "ContainerCannotRun")


def describe_abnormal_termination(pod: Object, container_name: str) -> str:
    """Describe why a container was killed or failed to start, for example OOMKilled or an eviction.

    Return an empty string if neither happened to the container or its pod.
    """
    terminated = get_container_status(pod, container_name).get("state", {}).get("terminated") or {}
    if terminated.get("reason") == OOM_KILLED:
        return f"{OOM_KILLED}: the container exceeded its memory limit"
    if terminated.get("reason") in START_FAILURE_REASONS:
        return f"{terminated['reason']}: {format_safe_excerpt(terminated.get('message') or 'no message')}"
    status = pod.get("status", {})
    if status.get("reason"):
        return f"{status['reason']}: {format_safe_excerpt(status.get('message') or 'no message')}"
    return ""


def _diagnose_container(conditions: Object, container: Object) -> tuple[str, str]:
    scheduled: Object = conditions.get("PodScheduled", {})
    if scheduled.get("status") == "False":
        return "pod_unschedulable", str(scheduled.get("message", scheduled.get("reason", "")))

    waiting = container.get("state", {}).get("waiting", {})
    reason = waiting.get("reason", "")
    if reason not in CODE_BY_WAITING_REASON:
        return "", str(reason)

    message = f"{reason}: {waiting.get('message', '')}"
    last_termination = container.get("lastState", {}).get("terminated", {})
    if "exitCode" in last_termination:
        reason_suffix = (
            ""
            if last_termination.get("reason") in (None, "Error", "Completed")
            else f" ({last_termination['reason']})"
        )
        message += f"; last exit code {last_termination['exitCode']}{reason_suffix}"
        # A process that never started has no log, so the termination message is the only explanation.
        if excerpt := format_safe_excerpt(last_termination.get("message") or ""):
            message += f": {excerpt}"
    return CODE_BY_WAITING_REASON[reason], message


def _diagnose_init_and_sidecar_containers(status: Object, member_status: Object) -> tuple[str, str] | None:
    """Return the reason code and message of a failing init container or sidecar, or None.

    Such a container keeps the member from starting or from becoming Ready.
    """
    for kind, key in (("init container", "initContainerStatuses"), ("container", "containerStatuses")):
        for container in status.get(key) or []:
            code, message = _diagnose_container({}, container)
            if code and container["name"] != member_status.get("name"):
                return code, f"{kind} {container['name']}: {message}"
    return None


def _explain_unready_or_terminating_pod(
    meta: Object, conditions: Mapping[str, Object], member_status: Object
) -> str:
    """Return any other reason why a pod is not Ready or not yet deleted, or an empty string.

    Examples are an init container that is still running, a sidecar, a readiness gate and a finalizer.
    """
    finalizers = meta.get("finalizers") or ()
    if "deletionTimestamp" in meta and finalizers and "running" not in member_status.get("state", {}):
        return f"the pod has stopped, but finalizers block its deletion: {', '.join(finalizers)}"
    for condition_type in ("Initialized", "Ready"):
        condition = conditions.get(condition_type, {})
        message = str(condition.get("message") or "")
        if (
            condition.get("status") == "False"
            and message
            and not message.endswith(f"[{member_status.get('name')}]")
        ):
            return message
    return ""
