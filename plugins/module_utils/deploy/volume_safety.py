# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The preconditions and facts by which a deployment keeps the members' volumes safe."""

from __future__ import annotations

from ..aliases import Object, Options
from ..cluster import pvc_findings, volume_guard
from ..cluster.model import Reason
from ..context import ModuleContext
from ..definition.settings import ClusterSpec
from ..errors import raise_first
from ..k8s.objects import get_annotations
from ..volumes import reclaim_policy
from ..volumes.data_annotations import read_data_annotation
from .plan import DeployFacts, build_permission_error


def is_delete_requested(params: Options) -> bool:
    """Return whether the user wants a volume to be deleted with its PVC."""
    return any((params[part] or {}).get("reclaim_policy") == "Delete" for part in ("storage", "statefulset"))


def list_pvcs_with_data(cluster: ClusterSpec, facts: DeployFacts) -> list[str]:
    """Return the names of the member PVCs whose volumes a finished cluster has used."""
    recorded = pvc_findings.parse_pvc_bindings_annotation(get_annotations(facts.statefulset)) or {}
    reused = {
        pvc["metadata"]["name"]
        for pvc in facts.list_reusable_pvcs(cluster)
        if pvc["metadata"]["name"] not in facts.pvcs or ((each := read_data_annotation(pvc)) and each.members)
    }
    return [name for name in cluster.pvcs if name in recorded or name in reused]


def check_permissions(
    ctx: ModuleContext, cluster: ClusterSpec, facts: DeployFacts, objects: list[Object]
) -> None:
    """Raise Refused if this account could not start the members on new volumes, or not retain the volumes."""
    if not ctx.params["statefulset"]:
        return
    if (
        facts.needs_bootstrap
        and volume_guard.is_supported(cluster.profile)
        and not ctx.kube.is_allowed("patch", "", "pods", ctx.namespace)
    ):
        raise build_permission_error(f"patch pods in namespace {ctx.namespace}")
    if not is_delete_requested(ctx.params):
        raise_first([each.to_error() for each in _check_retention(ctx, cluster, facts, objects)])


def _check_retention(
    ctx: ModuleContext, cluster: ClusterSpec, facts: DeployFacts, objects: list[Object]
) -> list[Reason]:
    reasons: list[Reason] = []
    if facts.is_first_start and len(list_pvcs_with_data(cluster, facts)) < cluster.replicas:
        new_class = next((each for each in objects if each["kind"] == "StorageClass"), None)
        reasons += reclaim_policy.check_new_volumes(ctx.kube, facts.storage_class or new_class)
    current = facts.statefulset
    if current and current.get("status", {}).get("readyReplicas", 0) < cluster.replicas:
        return reasons  # this deployment may be the repair, so it only warns about the existing volumes
    members = current or next(each for each in objects if each["kind"] == "StatefulSet")
    if facts.pvcs:
        reasons += reclaim_policy.retain_cluster_volumes(ctx.kube, members, dry_run=True).warnings
    return reasons
