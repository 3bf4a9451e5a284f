# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates, awaits and deletes the helper pods that ``move_pods`` builds."""

from __future__ import annotations

from ....base.aliases import Object
from ....base.errors import InvalidObject, Refused, TimedOut, end_sentence
from ....cluster.model import Member
from ....engine.context import ModuleContext
from ....engine.pods import helper_pods
from ....engine.pods.pending_pods import is_idle
from ....k8s.client import require_statefulset
from ....render import pod_specs
from . import move_pods

ANCHOR_SECONDS = 300  # long enough for an old pod to terminate and for its successor to be scheduled


def keep_on_node(ctx: ModuleContext, member: Member) -> None:
    """Make the scheduler prefer the member's current node for its next pod. The run must hold the Lease.

    :raises Refused: the API server rejects the anchor pod.
    """
    pod = member.pod
    if pod is None:
        return
    delete_helper_pods(ctx, move_pods.ANCHOR_ROLE)
    statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    settings = move_pods.HelperPod(pod.node, pod.image, ANCHOR_SECONDS)
    try:
        ctx.kube.create(move_pods.build_anchor_pod(statefulset, ctx.profile, settings, member.ordinal))
    except InvalidObject as error:
        raise Refused(
            "pod_cannot_be_created",
            f"Cannot create the helper pod that keeps member {member.ordinal} on node {pod.node}: {error}",
            "Change the namespace's quota or admission policy to allow one small helper pod, which keeps the"
            " member on its node. On another node, the restarted member might be down for too long to catch"
            " up from the raft log.",
        ) from error


def wait_for_mount(ctx: ModuleContext, pod: Object, timeout_seconds: float) -> None:
    """Wait until the kubelet has mounted a helper pod's volume.

    :raises TimedOut: the pod did not get that far in time, has failed, or was deleted.
    """
    pod = helper_pods.wait_for_pod(ctx.kube, pod, is_idle, ctx.waiter, timeout_seconds)
    if not is_idle(pod):
        raise TimedOut(
            f"Helper pod {pod['metadata']['name']} did not mount its volume on node"
            f" {pod['spec']['nodeName']}: {end_sentence(helper_pods.explain_failure(ctx.kube, pod))}"
        )


def delete_helper_pods(ctx: ModuleContext, *roles: str) -> None:
    """Delete the helper pods with these roles."""
    helper_pods.delete_pods(ctx.kube, ctx.namespace, pod_specs.build_helper_selector(ctx.name, *roles))
