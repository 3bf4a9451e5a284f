# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits for and deletes the helper pods that ``pod_specs.build_helper_pod`` builds."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Iterable, Iterator

from ...base.aliases import Object
from ...base.errors import PcError
from ...base.run_guard import cleaning_up
from ...base.wait import Waiter, describe_wait
from ...cluster import views
from ...cluster.model import Pod
from ...cluster.names import TRIAL_ROLE
from ...cluster.related_objects import NODE_SCALE_UP_TIMEOUT_SECONDS, add_autoscaler_status
from ...k8s.client import Kube, ObjectList
from ...k8s.lookups import list_object_events
from ...render.pod_specs import build_helper_selector
from .pending_pods import explain_pending_pod, has_ended, has_image_error

POLL_SECONDS = 0.2


def diagnose_pod(kube: Kube, pod: Object, container: str) -> Pod:
    """Return a helper pod's view. Like a member, it has no problem while an autoscaler is adding its node."""
    return add_autoscaler_status(kube, pod["metadata"]["namespace"], views.parse_pod(pod, container))


class StartTimeout:
    """A limit on a helper pod's start. It counts only from the moment when no new node is expected."""

    def __init__(self, kube: Kube) -> None:
        self._kube, self._started_at = kube, time.monotonic()

    def has_expired(self, pod: Object, seconds: float) -> bool:
        """Return whether the pod, in its current state, has used up this time."""
        is_unschedulable = views.parse_pod(pod, "").problem_code == "pod_unschedulable"
        if is_unschedulable and not diagnose_pod(self._kube, pod, "").problem_code:
            self._started_at = time.monotonic()
        return time.monotonic() - self._started_at > seconds


def poll_pods(
    kube: Kube,
    namespace: str,
    attempts: Iterable[object],
    name: str = "",
    labels: str = "",
    watch_seconds: float = 0,
    retry: Callable[[Callable[[], ObjectList]], ObjectList] = lambda request: request(),
) -> Iterator[list[Object]]:
    """Yield the pods with this name or these labels once per attempt. A deleted pod is missing.

    :param attempts: yields before each read, and ends at the timeout.
    :param watch_seconds: how long to wait for a change of the pods between two reads.
    :param retry: ``Waiter.retry``, if the wait must outlast an outage of the API server.
    """
    fields, listed = name and f"metadata.name={name}", None
    for _attempt in attempts:
        if listed and watch_seconds:
            kube.wait_for_change("Pod", namespace, listed.resource_version, watch_seconds, name)
        # Every documented Role can list pods, but not every Role can get them.
        listed = retry(lambda: kube.list_objects("Pod", namespace, labels, fields))
        yield listed.items


def wait_for_pod(
    kube: Kube, pod: Object, is_done: Callable[[Object], bool], waiter: Waiter, timeout_seconds: float
) -> Object:
    """Wait until a helper pod is done, and return the pod as it was last read.

    The wait also ends if the pod has terminated, was deleted or cannot get its image.
    """
    namespace, name = pod["metadata"]["namespace"], pod["metadata"]["name"]
    timeout = StartTimeout(kube)
    attempts = waiter.poll(POLL_SECONDS, timeout_seconds + NODE_SCALE_UP_TIMEOUT_SECONDS)
    for found in poll_pods(kube, namespace, attempts, name):
        describe_wait(f"Helper pod {name} is still starting.")
        pod = found[0] if found else pod
        if not found or is_done(pod) or has_ended(pod) or has_image_error(pod):
            break
        if timeout.has_expired(pod, timeout_seconds):
            break
    return pod


def explain_failure(kube: Kube, pod: Object) -> str:
    """Return Kubernetes' explanation of why a helper pod did not get far enough."""
    events = list_object_events(kube, pod["metadata"]["namespace"], pod["metadata"]["uid"])
    return (
        pod.get("status", {}).get("message")
        or explain_pending_pod(pod, pod["spec"]["containers"][0]["name"], events)
        or "Kubernetes reports no reason"
    )


@cleaning_up()
def delete_pods(kube: Kube, namespace: str, selector: str) -> None:
    """Delete the helper pods with these labels, including those that a killed run has left.

    A failure is ignored, because each pod has a deadline and the next run tries again.
    """
    with contextlib.suppress(PcError):
        for pod in kube.list_objects("Pod", namespace, selector).items:
            with contextlib.suppress(PcError):
                kube.delete({**pod, "kind": "Pod"})


def delete_trial_pods(kube: Kube, namespace: str, cluster_name: str) -> None:
    """Delete a cluster's trial servers. Kubernetes then deletes their Secrets and NetworkPolicies."""
    delete_pods(kube, namespace, build_helper_selector(cluster_name, TRIAL_ROLE))
