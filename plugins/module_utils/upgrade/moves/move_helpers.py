# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Awaits, lists and deletes the helper pods that ``move_pods`` builds."""

from __future__ import annotations

from ...aliases import Object
from ...context import ModuleContext
from ...errors import TimedOut, end_sentence
from ...operation import helper_pods, pod_specs
from ...operation.pending_pods import is_idle

POLL_SECONDS = 0.2


def wait_for_mount(ctx: ModuleContext, pod: Object, timeout_seconds: float) -> None:
    """Wait until the kubelet has mounted a helper pod's volume.

    :raises TimedOut: the pod did not get that far in time, has failed, or was deleted.
    """
    pod = helper_pods.wait_for_pod(ctx.kube, pod, is_idle, ctx.waiter.poll(POLL_SECONDS, timeout_seconds))
    if not is_idle(pod):
        raise TimedOut(
            f"Helper pod {pod['metadata']['name']} did not mount its volume on node"
            f" {pod['spec']['nodeName']}: {end_sentence(helper_pods.explain_failure(ctx.kube, pod))}"
        )


def list_helper_pods(ctx: ModuleContext, *roles: str) -> list[Object]:
    """Return the cluster's helper pods with these roles, including those that a killed run has left."""
    selector = pod_specs.build_helper_selector(ctx.name, *roles)
    return ctx.kube.list_objects("Pod", ctx.namespace, selector).items


def delete_helper_pods(ctx: ModuleContext, *roles: str) -> None:
    """Delete the helper pods with these roles."""
    helper_pods.delete_pods(ctx.kube, ctx.namespace, pod_specs.build_helper_selector(ctx.name, *roles))
