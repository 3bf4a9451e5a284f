# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads, guards and creates the managed broker's PVC."""

from __future__ import annotations

from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import Refused, call_or_return_failure, retry_on_conflict
from ...cluster import names, views
from ...cluster.broker import broker_names
from ...cluster.broker.managed_broker import Broker, read_pvc
from ...cluster.model import Pvc, Reason
from ...cluster.volumes import broker_pvc
from ...cluster.volumes.findings import PvcFindings
from ...cluster.volumes.member_pvcs import is_guard_requested
from ...k8s.storage.volumes import get_claim_ref
from ..context import ModuleContext
from .pvc_writes import PVC_KIND


def read_view(ctx: ModuleContext, name: str) -> Pvc | None:
    """Return the PVC of the broker with this name, without its disk usage; None if the PVC is missing."""
    pvc = read_pvc(ctx.kube, ctx.namespace, name)
    return views.parse_pvc(pvc, broker_names.BROKER_ID) if pvc else None


def add_usage(ctx: ModuleContext, broker: Broker, pvc: Pvc) -> Pvc:
    """Return the PVC with its mount, and with the disk usage that the broker's node reports."""
    mounts = views.find_pvc_mounts([broker.pod] if broker.pod else [], broker.statefulset).get(pvc.name, ())
    if not mounts or not mounts[0].node:
        return pvc
    node = mounts[0].node
    usage = call_or_return_failure(
        Reason, lambda: views.parse_volume_stats(ctx.kube.read_kubelet_stats(node), ctx.namespace)
    )
    return replace(pvc, mounts=mounts, usage=views.find_pvc_usage(pvc.name, mounts, {node: usage}))


def check_broker_pvc(ctx: ModuleContext, broker: Broker | None, min_free_percent: int | None) -> PvcFindings:
    """Return what ``status`` reports about the PVC; nothing if the cluster has no managed broker."""
    if broker is None or (pvc := read_view(ctx, broker.name)) is None:
        return PvcFindings(())
    measured = pvc if min_free_percent == 0 else add_usage(ctx, broker, pvc)
    return broker_pvc.check_for_status(measured, ctx.kube.now(), min_free_percent)


def describe_missing_guard(ctx: ModuleContext, members: Object) -> list[str]:
    """Return the plan lines for ``add_guard``. ``members`` is their StatefulSet."""
    return [f"add the guard finalizer to PVC {name}" for name in _plan_guard_patches(ctx, members)]


def add_guard(ctx: ModuleContext, members: Object) -> None:
    """Give the PVC the guard finalizer if the members have it. ``members`` is their StatefulSet."""

    def patch_pvc() -> None:
        for name, patch in _plan_guard_patches(ctx, members).items():
            ctx.kube.merge_patch(PVC_KIND, ctx.namespace, name, patch)

    retry_on_conflict(patch_pvc)


def _plan_guard_patches(ctx: ModuleContext, members: Object) -> dict[str, Object]:
    pvcs = ctx.kube.list_objects(PVC_KIND, ctx.namespace).items
    return {
        pvc["metadata"]["name"]: patch
        for pvc in broker_pvc.filter_broker_pvcs(pvcs, ctx.name)
        if is_guard_requested(members, pvcs) and (patch := names.build_guard_finalizer_patch(pvc, True))
    }


def plan_pvc_for_volume(ctx: ModuleContext, name: str, volume_name: str) -> Object:
    """Return the PVC to create for an earlier volume of the broker with this name.

    :raises Refused: the volume is gone, or is not the broker's.
    """
    pvc_name, volume = broker_names.get_pvc_name(name), ctx.kube.get("PersistentVolume", volume_name)
    if volume is None or get_claim_ref(volume)[:2] != (ctx.namespace, pvc_name):
        text = f"PersistentVolume {volume_name} does not exist, or does not belong to PVC {pvc_name}."
        raise Refused("volume_foreign", text, broker_pvc.LOST_HINT)
    members = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    pvcs = ctx.kube.list_objects(PVC_KIND, ctx.namespace).items
    return broker_pvc.build_for_volume(
        volume, ctx.name, name, bool(members and is_guard_requested(members, pvcs))
    )
