# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""VolumeSnapshots that are stored with their source volume, and are lost with it or with its node. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster.broker_names import BROKER_ID
from ..cluster.model import Reason
from ..errors import Refused
from ..k8s.storage import locations
from ..k8s.storage.locations import NodeLabel
from ..redact import sanitize_line
from ..server.profiles import PROFILES
from ..untrusted import is_dict_with_value_types
from . import layout, manifests
from .gaps import format_member_list
from .layout import LastLogIndexBounds, VolumeCopySet

# Longhorn keeps the first type of snapshot inside the source volume, and the second in other storage.
LONGHORN_HANDLE_PREFIX, LONGHORN_BACKUP_HANDLE_PREFIX = "snap://", "bak://"
TOPOLVM_DRIVER = "topolvm.io"
ZFS_DRIVER = "zfs.csi.openebs.io"  # for manifests that name no node


def get_node_label(volume: Object) -> NodeLabel:
    """Return the label of the node that stores a volume's snapshot; empty if no single node does."""
    _method, location = manifests.read_storage_location(volume)
    label = location.get("node")
    return {str(key): str(value) for key, value in label.items()} if isinstance(label, dict) else {}


def index_node_labels(manifest: Object) -> dict[int, NodeLabel]:
    """Return the node of each snapshot that a single node stores, by the ordinal of its volume."""
    labels = {
        volume["source"]["ordinal"]: get_node_label(volume) for volume in manifests.list_volumes(manifest)
    }
    return {ordinal: label for ordinal, label in labels.items() if label}


def is_inside_longhorn_volume(volume: Object) -> bool:
    """Return whether a volume's copy is a snapshot that Longhorn keeps inside the source volume."""
    return str(manifests.read_storage_location(volume)[1].get("handle")).startswith(LONGHORN_HANDLE_PREFIX)


def depends_on_source_volume(volume: Object) -> bool:
    """Return whether a volume's copy is a snapshot that shares its storage with the source volume."""
    is_zfs = manifests.read_storage_location(volume)[1].get("driver") == ZFS_DRIVER
    return is_zfs or is_inside_longhorn_volume(volume) or bool(get_node_label(volume))


def can_grow_on_restore(volume: Object) -> bool:
    """Return whether a volume's copy is known to restore to a larger volume than the original."""
    location = manifests.read_storage_location(volume)[1]
    if str(location.get("handle")).startswith(LONGHORN_BACKUP_HANDLE_PREFIX):
        return False
    return location.get("driver") == TOPOLVM_DRIVER or not depends_on_source_volume(volume)


def is_at_risk_if_deleted(manifest: Object, persistent_volume: Object) -> bool:
    """Return whether deleting the PersistentVolume may destroy one of the backup's snapshots."""
    return any(
        volume["source"].get("volume") == persistent_volume["metadata"]["name"]
        and manifests.read_storage_location(volume)[0] == "snapshot"
        and (depends_on_source_volume(volume) or locations.find_node_label(persistent_volume))
        for volume in manifests.list_volumes(manifest)
    )


def warn_about_snapshots_on_nodes(manifest: Object) -> list[Reason]:
    """Return a warning if the loss of a node destroys one of the backup's snapshots."""
    labels = index_node_labels(manifest)
    nodes = sorted({sanitize_line(name) for label in labels.values() for name in label.values()})
    text = (
        f"Backup {manifest['id']} does not protect against the loss of a node: each of its snapshots is on"
        f" the same node as its volume ({', '.join(nodes)})."
    )
    return [Reason("snapshots_on_nodes", text)] if nodes else []


def replace_lost_copies(manifest: Object, lost: t.Collection[int]) -> Object:
    """Return the manifest with a restore layout that needs none of the lost copies.

    :raises Refused: the remaining copies cannot restore the cluster.
    """
    used = {volume["source"]["ordinal"] for volume in manifests.list_used_volumes(manifest)}
    needed = sorted(used.intersection(lost))
    if not needed:
        return manifest
    copies = _read_copy_set(manifest, used.difference(lost))
    if BROKER_ID in needed or copies is None or not copies.caught_up_ordinals:
        text = (
            f"Cannot use backup {manifest['id']}: the snapshot of {format_member_list(needed)} is on a node"
            " that is down, and no other copy has that data."
        )
        raise Refused("snapshot_gone", text, "Bring that node back, or restore a restic backup.")
    return manifests.replace_restore_layout(manifest, layout.choose_restore_layout(copies, {}))


def _read_copy_set(manifest: Object, ordinals: t.Container[int]) -> VolumeCopySet | None:
    """Return the raft facts about these copies; None if the manifest does not have them in a valid form."""
    stored = manifest.get("layout")
    if not is_dict_with_value_types(stored, {"log_ends": dict, "caught_up": list, "leaders": dict}):
        return None
    try:
        log_ends = {
            int(ordinal): {group: LastLogIndexBounds(*map(int, ends[group])) for group in stored["leaders"]}
            for ordinal, ends in stored["log_ends"].items()
            if int(ordinal) in ordinals
        }
        return VolumeCopySet(
            tuple(sorted(manifests.read_restore_layout(manifest).copy_of)),
            {group: int(ordinal) for group, ordinal in stored["leaders"].items()},
            log_ends,
            tuple(ordinal for ordinal in stored["caught_up"] if ordinal in log_ends),
            PROFILES[manifest["cluster"]["profile"]].raft_snapshots.lag_threshold_entries,
        )
    except (KeyError, TypeError, ValueError):
        return None
