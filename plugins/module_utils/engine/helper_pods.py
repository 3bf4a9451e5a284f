# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits for and deletes the helper pods that ``pod_specs.build_helper_pod`` builds."""

from __future__ import annotations

import contextlib
import typing as t

from ..base.aliases import Object
from ..base.errors import PcError
from ..base.run_guard import cleaning_up
from ..base.wait import describe_wait
from ..cluster.names import TRIAL_ROLE
from ..k8s.client import Kube, ObjectList
from ..k8s.lookups import list_object_events
from ..render.pod_specs import build_helper_selector
from .pending_pods import explain_pending_pod, has_ended, has_image_error


def poll_pods(
    kube: Kube,
    namespace: str,
    attempts: t.Iterable[object],
    name: str = "",
    labels: str = "",
    watch_seconds: float = 0,
    retry: t.Callable[[t.Callable[[], ObjectList]], ObjectList] = lambda request: request(),
) -> t.Iterator[list[Object]]:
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
    kube: Kube, pod: Object, is_done: t.Callable[[Object], bool], attempts: t.Iterable[object]
) -> Object:
    """Wait until a helper pod is done, and return the pod as it was last read.

    The wait also ends if the pod has terminated, was deleted or cannot get its image.
    """
    namespace, name = pod["metadata"]["namespace"], pod["metadata"]["name"]
    for found in poll_pods(kube, namespace, attempts, name):
        describe_wait(f"Helper pod {name} is still starting.")
        pod = found[0] if found else pod
        if not found or is_done(pod) or has_ended(pod) or has_image_error(pod):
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
