# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restore must tell the user about backups from another Kubernetes cluster. Pure."""

from __future__ import annotations

import itertools
from collections.abc import Sequence

from ...backups import manifests
from ...backups.manifests import StoredBackup
from ...base.aliases import Object
from ...base.errors import Refused
from ...base.redact import format_safe_excerpt, sanitize_line
from ...records.manifest import Manifest
from ...server.records import CONNECTORS


def get_cluster_uid(manifest: Manifest) -> str:
    """Return the ID of the Kubernetes cluster in which a backup was taken; empty if it is unknown."""
    return manifest.cluster.uid


def check_latest_is_unambiguous(
    usable: Sequence[StoredBackup], own_uid: str, is_clone: bool
) -> list[Refused]:
    """Return an error if the newest backup may be that of a test cluster, and not of production.

    :param usable: the usable backups, newest first.
    :param own_uid: the ID of the Kubernetes cluster to restore into.
    """
    ids_by_cluster: dict[str, list[str]] = {}
    for backup in usable:
        ids_by_cluster.setdefault(get_cluster_uid(backup.manifest), []).append(backup.id)
    # A backup's ID starts with its time.
    periods = sorted((min(ids), max(ids)) for ids in ids_by_cluster.values())
    is_overlapping = any(later[0] < earlier[1] for earlier, later in itertools.pairwise(periods))
    if is_clone:
        is_ambiguous = is_overlapping
    else:
        is_newest_foreign = next(iter(ids_by_cluster), own_uid) != own_uid
        is_ambiguous = is_newest_foreign and (is_overlapping or own_uid in ids_by_cluster)
    if not is_ambiguous:
        return []

    labels = {
        uid: "this cluster" if uid == own_uid else f"cluster {format_safe_excerpt(uid) or 'unknown'}"
        for uid in ids_by_cluster
    }
    listing = "; ".join(
        f"{labels[uid]}, from {min(ids)} to {max(ids)}" for uid, ids in ids_by_cluster.items()
    )
    text = (
        "Cannot choose the latest backup, because it may be that of a clone. Several Kubernetes clusters have"
        f" stored backups under this name: {listing}. A cluster's ID is the UID of its namespace kube-system."
    )
    hint = " ".join(
        f"To see the plan for the newest backup of {labels[uid]}, set ``pc_backup_id={ids[0]}``."
        for uid, ids in ids_by_cluster.items()
    )
    return [Refused("other_cluster", text, hint)]


def list_outside_effects(manifest: Manifest) -> list[str]:
    """Return the plan lines about the parts of a backup that act outside the Kubernetes cluster."""
    lines = []
    if manifest.moved:
        lines.append("the original's broker was stopped for a move, so the backup has its last message")
    elif manifest.broker:
        lines.append(
            "the original's broker may have accepted messages after this backup, and may still run; a planned"
            " move needs the backup that the hibernate playbook takes with pc_move=true"
        )
    if connectors := _describe_connectors(manifest):
        lines.append(
            f"these connectors return, and write to the same databases and queues as in the original cluster:"
            f" {connectors}"
        )
    broker = manifests.read_broker_settings(manifest)
    if broker and (addresses := _describe_addresses(broker.service_type, broker.service)):
        lines.append(
            f"the Service of {broker.name} returns unless it exists, and can take devices away from the"
            f" original cluster: {addresses}"
        )
    return [f"  {sanitize_line(line)}" for line in lines]


def _describe_connectors(manifest: Manifest) -> str:
    """Return the connectors' names. Of a backup of release 0.5.0 or earlier, only their number is known."""
    known = manifest.connectors or ()
    counted = manifest.record_digest.get(CONNECTORS)
    if counted is None and manifest.connectors is None and manifest.can_store_messages:
        return "any that the cluster had, which the backup does not list"
    unnamed_count = counted[0] - len(known) if counted else 0
    unnamed = [f"{unnamed_count} whose names the backup does not list"] if unnamed_count > 0 else []
    return ", ".join([*known, *unnamed])


def _describe_addresses(service_type: str, fields: Object) -> str:
    """Return what makes a Service reachable from outside. Annotations can set a DNS name or an address."""
    parts = [] if service_type == "ClusterIP" else [f"type {service_type}"]
    if address := fields.get("loadBalancerIP"):
        parts.append(f"loadBalancerIP {address}")
    parts += [f"node port {port['nodePort']}" for port in fields.get("ports", ()) if port.get("nodePort")]
    annotations = sorted(fields.get("annotations", {}).items())
    parts += [f"annotation {format_safe_excerpt(f'{key}={value}')}" for key, value in annotations]
    return ", ".join(parts)
