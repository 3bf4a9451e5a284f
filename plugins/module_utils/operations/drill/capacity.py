# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the servers of a drill (restore test) fit on nodes that the production servers have nearly filled."""

from __future__ import annotations

from dataclasses import replace

from ...backups import manifests
from ...base.errors import Forbidden
from ...cluster.health import sizing
from ...copies.isolation import lower_cpu_requests
from ...engine.context import ModuleContext
from ...engine.new_pods import capacity_check
from ...records.manifest import Manifest
from ..restore import manifest_objects, objects

NO_CAPACITY_HINT = (
    "A restore test starts a second set of members. Stop other pods or add a node, or the test will time out."
)


def plan_low_cpu_requests(ctx: ModuleContext, manifest: Manifest, namespace: str) -> bool:
    """Return whether the test servers should request almost no CPU. Warn if they do not fit even so."""
    saved, replicas = manifest_objects.find_statefulset(manifest), manifest.cluster.replicas
    if saved is None:
        return False
    statefulset = objects.build_drill_statefulset(saved, namespace, replicas, {})
    server_count = replicas + bool(manifests.read_broker_settings(manifest))
    if not capacity_check.check_new_pods(ctx, sizing.MEMBER, statefulset, server_count):
        return False
    if is_lowered := _allows_any_request(ctx, namespace):
        lower_cpu_requests(statefulset["spec"]["template"]["spec"])
        ctx.progress.log("the nodes have little free capacity, so the test servers request almost no CPU")
    shortage = capacity_check.check_new_pods(ctx, sizing.MEMBER, statefulset, replicas)
    capacity_check.warn_now(ctx, [replace(warning, hint=NO_CAPACITY_HINT) for warning in shortage])
    return is_lowered


def _allows_any_request(ctx: ModuleContext, namespace: str) -> bool:
    """Return False if a LimitRange could reject a low request. An autoscaler may still add a node."""
    try:
        return not ctx.kube.list_objects("LimitRange", namespace).items
    except Forbidden:  # the Role for a restore test's namespace does not allow this
        return False
