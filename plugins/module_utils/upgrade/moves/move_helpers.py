# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates, awaits and deletes the helper pods that ``move_pods`` builds."""

from __future__ import annotations

import contextlib

from ...aliases import Object
from ...copies.pending_pods import explain_pending_pod
from ...errors import PcError, TimedOut, end_sentence
from ...k8s.lookups import list_object_events
from ...operation.run_context import RunContext
from ...wait import describe_wait
from .. import images
from . import move_pods

POLL_SECONDS = 0.2


def wait_for_mount(run: RunContext, pod: Object, timeout_seconds: float) -> None:
    """Wait until the kubelet has mounted a helper pod's volume.

    :raises TimedOut: the pod did not get that far in time, has failed, or was deleted.
    """
    namespace, name, uid = (pod["metadata"][key] for key in ("namespace", "name", "uid"))
    for _attempt in run.waiter.poll(POLL_SECONDS, timeout_seconds):
        describe_wait(f"Pod {name} has not mounted its volume yet.")
        current = run.kube.get("Pod", name, namespace)
        pod = current or pod
        if move_pods.has_mounted_volume(pod):
            return
        if current is None or move_pods.has_ended(pod) or images.has_image_error(pod):
            break

    events = list_object_events(run.kube, namespace, uid)
    cause = pod.get("status", {}).get("message") or explain_pending_pod(pod, move_pods.CONTAINER_NAME, events)
    raise TimedOut(
        end_sentence(
            f"Helper pod {name} did not mount its volume on node {pod['spec']['nodeName']}:"
            f" {cause or 'Kubernetes reports no reason'}"
        )
    )


def list_helper_pods(run: RunContext, *roles: str) -> list[Object]:
    """Return the cluster's helper pods with these roles, including those that a killed run has left."""
    selector = move_pods.build_selector(run.ctx.name, *roles)
    return run.kube.list_objects("Pod", run.ctx.namespace, selector).items


def delete_helper_pods(run: RunContext, *roles: str) -> None:
    """Delete the helper pods with these roles. A failure is ignored, because each pod has a deadline."""
    with contextlib.suppress(PcError):
        for pod in list_helper_pods(run, *roles):
            run.kube.delete({**pod, "kind": "Pod"})
