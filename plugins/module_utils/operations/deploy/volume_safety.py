# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The preconditions and facts by which a deployment keeps the members' volumes safe."""

from __future__ import annotations

from ...base.aliases import Object
from ...base.errors import raise_first
from ...base.options import ModuleOptions
from ...cluster.volumes import pvc_findings
from ...cluster.volumes.data_annotations import read_data_annotation
from ...engine.context import ModuleContext
from ...engine.volumes import reclaim_policy
from ...k8s.objects import get_annotations
from ...k8s.rbac import table
from ...render.settings import ClusterSpec
from .plan import DeployFacts


def is_delete_requested(params: ModuleOptions) -> bool:
    """Return whether the user wants a volume to be deleted with its PVC."""
    return any(part and part["reclaim_policy"] == "Delete" for part in (params.storage, params.statefulset))


def list_pvcs_with_data(cluster: ClusterSpec, facts: DeployFacts) -> list[str]:
    """Return the names of the member PVCs whose volumes a finished cluster has used."""
    recorded = pvc_findings.parse_pvc_bindings_annotation(get_annotations(facts.statefulset)) or {}
    reused = {
        pvc["metadata"]["name"]
        for pvc in facts.list_reusable_pvcs(cluster)
        if pvc["metadata"]["name"] not in facts.pvcs or ((each := read_data_annotation(pvc)) and each.members)
    }
    return [name for name in cluster.pvcs if name in recorded or name in reused]


def check_new_objects(
    ctx: ModuleContext, cluster: ClusterSpec, facts: DeployFacts, objects: list[Object]
) -> None:
    """Raise an error if this account may not create the cluster-scoped objects or retain the volumes."""
    new_class = next((each for each in objects if each["kind"] == "StorageClass"), None)
    needs = [table.CREATE_STORAGE_CLASS] if new_class and not facts.storage_class else []
    if any(each["kind"] == "Namespace" for each in objects):
        needs.append(table.APPLY_NAMESPACE)
    retains = ctx.options.statefulset and not is_delete_requested(ctx.options)
    if retains and facts.is_first_start and len(list_pvcs_with_data(cluster, facts)) < cluster.replicas:
        needs += reclaim_policy.list_needs_of_new_volumes(facts.storage_class or new_class)
    ctx.require_permissions(*needs)

    current = facts.statefulset
    # A deployment that may be the repair only warns about the existing volumes.
    is_repair = current and current.get("status", {}).get("readyReplicas", 0) < cluster.replicas
    if retains and facts.pvcs and not is_repair:
        members = current or next(each for each in objects if each["kind"] == "StatefulSet")
        retention = reclaim_policy.retain_cluster_volumes(ctx.kube, members, dry_run=True)
        raise_first([each.to_error() for each in retention.warnings])
