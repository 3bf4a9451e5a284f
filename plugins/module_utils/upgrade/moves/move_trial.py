# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures how long a volume takes to move between two nodes, with an empty temporary volume."""

from __future__ import annotations

import time

from ...aliases import Object
from ...cluster import scheduling
from ...cluster.model import Pvc
from ...cluster.names import TRIAL_ROLE
from ...context import ModuleContext
from ...errors import PcError, TimedOut
from ...k8s.objects import get_annotations
from ...k8s.permissions import Permission
from ...k8s.storage.pvc_deletion import PVC_KIND, delete_pvc_and_its_volume
from ...k8s.storage.volumes import set_pv_reclaim_policy_to_delete
from ...nodes.drain import MemberMove, NodeLayout
from ...operation import pod_specs
from ...operation.pod_specs import build_owner_reference
from ...wait import describe_wait
from . import move_helpers, move_pods
from .move_pods import HelperPod

# The rights in docs/permissions/volume-move.yml.
TRIAL_PERMISSIONS = (
    Permission("create", "persistentvolumeclaims"),
    Permission("delete", "persistentvolumeclaims"),
    Permission("list", "persistentvolumes", "", True),
    Permission("patch", "persistentvolumes", "", True),
)
SETUP_TIMEOUT_SECONDS = 300.0  # for provisioning the volume, and again for its first mount
SELECTED_NODE_ANNOTATION = "volume.kubernetes.io/selected-node"


def explain_why_trial_is_impossible(ctx: ModuleContext, pvc: Pvc, volume: Object | None) -> str:
    """Return why no temporary volume like this PVC's can be used, or an empty string. Writes nothing."""
    kube = ctx.kube
    missing = [
        f"{verb} {resource}"
        for verb, resource, group, is_cluster_scoped in TRIAL_PERMISSIONS
        if not kube.is_allowed(verb, group, resource, "" if is_cluster_scoped else ctx.namespace)
    ]
    if missing:
        return f"the account is not allowed to {', '.join(missing)} (see docs/permissions/volume-move.yml)"
    if not pvc.storage_class or "pv.kubernetes.io/provisioned-by" not in get_annotations(volume):
        return f"the volume of PVC {pvc.name} was not provisioned dynamically"
    for other in kube.list_objects("PersistentVolume").items:
        if other["spec"].get("storageClassName") == pvc.storage_class and not other["spec"].get("claimRef"):
            return f"a temporary PVC could bind to the unused PersistentVolume {other['metadata']['name']}"
    return ""


def measure_volume_move(
    ctx: ModuleContext, statefulset: Object, image: str, layout: NodeLayout, move: MemberMove, pvc: Pvc
) -> float:
    """Return the seconds from deleting a pod on one node until its volume is mounted on another node.

    The temporary volume has the StorageClass and size of ``pvc``, and is deleted afterwards. If the move
    does not finish within the step timeout, return that timeout.

    :raises PcError: the volume could not be created or mounted.
    """
    _delete_trial_objects(ctx)
    # A node is often drained because it is unwell, so two destinations are preferred.
    node_names = [*move.to, move.node]
    try:
        trial_pvc = _provision_volume(ctx, statefulset, pvc, node_names[0])
        volume = ctx.kube.get("PersistentVolume", trial_pvc["spec"]["volumeName"])
        usable = [name for name in node_names if scheduling.can_mount_volume(layout.nodes[name], volume)]
        if len(usable) < 2:
            raise PcError(
                "A move between nodes cannot be tested, because fewer than two of the nodes can mount the"
                " temporary test volume."
            )
        destination, source = usable[:2]

        timeout_seconds = ctx.waiter.timeout_seconds
        settings = HelperPod(
            source, image, round(SETUP_TIMEOUT_SECONDS + timeout_seconds), trial_pvc["metadata"]["name"]
        )
        first_pod = ctx.kube.create(move_pods.build_trial_pod(statefulset, ctx.profile, settings))
        move_helpers.wait_for_mount(ctx, first_pod, min(timeout_seconds, SETUP_TIMEOUT_SECONDS))

        started_at = time.monotonic()
        ctx.kube.delete(first_pod)
        second_pod = move_pods.build_trial_pod(statefulset, ctx.profile, settings._replace(node=destination))
        try:
            move_helpers.wait_for_mount(ctx, ctx.kube.create(second_pod), timeout_seconds)
        except TimedOut:
            if time.monotonic() - started_at < timeout_seconds:
                raise
        return time.monotonic() - started_at
    finally:
        _delete_trial_objects(ctx)


def _provision_volume(ctx: ModuleContext, statefulset: Object, like: Pvc, node: str) -> Object:
    """Create the temporary PVC for this node, and return the PVC once it is bound."""
    metadata = {
        **pod_specs.build_helper_metadata(ctx.name, TRIAL_ROLE),
        "namespace": ctx.namespace,
        "annotations": {SELECTED_NODE_ANNOTATION: node},
        "ownerReferences": [build_owner_reference(statefulset)],
    }
    spec = {
        "accessModes": sorted(mode for mode in like.modes if mode.startswith("ReadWrite")),
        "storageClassName": like.storage_class,
        "resources": {"requests": {"storage": like.requested_size}},
    }
    created = ctx.kube.create({"apiVersion": "v1", "kind": PVC_KIND, "metadata": metadata, "spec": spec})

    timeout_seconds = min(ctx.waiter.timeout_seconds, SETUP_TIMEOUT_SECONDS)
    for _attempt in ctx.waiter.poll(move_helpers.POLL_SECONDS, timeout_seconds):
        describe_wait(
            f"PVC {created['metadata']['name']} is not bound yet. It is a temporary PVC for timing a"
            " volume's move between nodes."
        )
        for pvc in _list_trial_pvcs(ctx):
            is_bound = pvc.get("status", {}).get("phase") == "Bound"
            if is_bound and pvc["metadata"]["uid"] == created["metadata"]["uid"]:
                set_pv_reclaim_policy_to_delete(ctx.kube, pvc)  # now, in case this run is killed
                return pvc
    raise TimedOut(
        f"The temporary PVC {created['metadata']['name']} was not bound in {timeout_seconds:.0f} s."
    )


def _list_trial_pvcs(ctx: ModuleContext) -> list[Object]:
    selector = pod_specs.build_helper_selector(ctx.name, TRIAL_ROLE)
    return ctx.kube.list_objects(PVC_KIND, ctx.namespace, selector).items


def _delete_trial_objects(ctx: ModuleContext) -> None:
    move_helpers.delete_helper_pods(ctx, TRIAL_ROLE)
    for pvc in _list_trial_pvcs(ctx):
        delete_pvc_and_its_volume(ctx.kube, pvc)
