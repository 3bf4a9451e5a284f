# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks Kubernetes to change the CPU and memory of a running server."""

from __future__ import annotations

from collections.abc import Iterable

from ...base.aliases import Object
from ...base.errors import Forbidden, InvalidObject, PcError, Unreachable, end_sentence
from ...k8s.objects import get_true_condition_types
from ...k8s.rbac import table
from ..context import ModuleContext
from . import resize_rules


def explain_why_pods_cannot_resize(ctx: ModuleContext, pods: Iterable[Object], template: Object) -> str:
    """Return why one of the pods cannot be resized in place, or an empty string if all of them can.

    A server-side dry run detects an API server that is too old, a change of the QoS class and an exceeded
    quota. The result is then the API server's error message.
    """
    ctx.require_permissions(table.RESIZE_PODS)
    for pod in pods:
        if "Ready" not in get_true_condition_types(pod):
            return f"pod {pod['metadata']['name']} is not Ready, and replacing the pod may fix that"
        try:
            request_resize(ctx, pod, resize_rules.get_server_resources(template), dry_run=True)
            ctx.kube.merge_patch("Pod", ctx.namespace, pod["metadata"]["name"], {}, dry_run=True)
        except (Forbidden, Unreachable):
            raise
        except PcError as exc:
            return str(exc)
    return ""


def request_resize(ctx: ModuleContext, pod: Object, resources: Object, dry_run: bool = False) -> None:
    """Ask the kubelet to give the server these resources, unless the pod has changed since it was read."""
    meta = {} if dry_run else {"resourceVersion": pod["metadata"]["resourceVersion"]}
    patch = {
        "metadata": meta,
        "spec": {
            "containers": resize_rules.copy_pod_with_new_resources(pod, resources)["spec"]["containers"]
        },
    }
    ctx.kube.merge_patch("Pod", ctx.namespace, pod["metadata"]["name"], patch, dry_run, subresource="resize")


def cancel_resize(ctx: ModuleContext, pod: Object) -> str:
    """Return the pod's spec to the resources that it has. Return a warning if the resize stays pending.

    Kubernetes 1.33 does not let a memory limit be lowered, even to the value that is still in effect.
    """
    try:
        request_resize(ctx, pod, resize_rules.get_actual_resources(pod))
    except InvalidObject as error:
        return (
            f"The resize of pod {pod['metadata']['name']} could not be cancelled. Until that pod is replaced,"
            f" the kubelet applies the resize as soon as the node has capacity. {end_sentence(str(error))}"
        )
    return ""
