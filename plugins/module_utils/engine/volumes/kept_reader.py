# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a cluster's PersistentVolumes, including those whose PVCs are gone."""

from __future__ import annotations

from ...base.aliases import Object
from ...cluster import names
from ...cluster.broker.managed_broker import find_managed_broker
from ...cluster.volumes.kept import ClusterVolume, index_cluster_volumes
from ...records.names import list_possible_broker_names
from ..context import ModuleContext


def read_cluster_volumes(
    ctx: ModuleContext, statefulset: Object | None, broker_name: str = ""
) -> dict[str, ClusterVolume]:
    """Return the volumes by name.

    :param broker_name: the name that the broker had, in case its StatefulSet is gone.
    :raises Forbidden: the account may not list PersistentVolumes.
    """
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    return index_cluster_volumes(
        ctx.kube.list_objects("PersistentVolume").items,
        ctx.namespace,
        ctx.name,
        names.find_data_pvc_template(statefulset) if statefulset else names.DEFAULT_PVC_TEMPLATE,
        broker.name if broker else broker_name or list_possible_broker_names(ctx.name)[0],
    )
