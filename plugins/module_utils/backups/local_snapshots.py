# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""VolumeSnapshots that are stored with their source volume, and are lost with it or with its node. Pure."""

from __future__ import annotations

from collections.abc import Collection, Container

from ..base.aliases import Object
from ..base.errors import Refused
from ..base.redact import sanitize_line
from ..cluster.broker.broker_names import BROKER_ID
from ..cluster.model import Reason
from ..k8s.storage import locations
from ..k8s.storage.locations import NodeLabel
from ..records.manifest import Manifest
from ..records.volumes import Volume
from ..server.profiles import PROFILES
from . import layout, manifests
from .gaps import format_member_list
from .layout import VolumeCopySet

# Longhorn keeps the first type of snapshot inside the source volume, and the second in other storage.
LONGHORN_HANDLE_PREFIX, LONGHORN_BACKUP_HANDLE_PREFIX = "snap://", "bak://"
TOPOLVM_DRIVER = "topolvm.io"
ZFS_DRIVER = "zfs.csi.openebs.io"  # for manifests that name no node


def _is_in_longhorn_backup_target(volume: Volume) -> bool:
    return volume.location.handle.startswith(LONGHORN_BACKUP_HANDLE_PREFIX)


def find_storing_node(volume: Volume) -> NodeLabel:
    """Return the label of the only node that stores a volume's copy; empty if there is no such node."""
    return {} if _is_in_longhorn_backup_target(volume) else dict(volume.location.node)


def index_node_labels(manifest: Manifest) -> dict[int, NodeLabel]:
    """Return the node of each snapshot that a single node stores, by the ordinal of its volume."""
    return {each.source.ordinal: node for each in manifest.volumes if (node := find_storing_node(each))}


def is_inside_longhorn_volume(volume: Volume) -> bool:
    """Return whether a volume's copy is a snapshot that Longhorn keeps inside the source volume."""
    return volume.location.handle.startswith(LONGHORN_HANDLE_PREFIX)


def depends_on_source_volume(volume: Volume) -> bool:
    """Return whether a volume's copy is a snapshot that shares its storage with the source volume."""
    is_zfs = volume.location.driver == ZFS_DRIVER
    return is_zfs or is_inside_longhorn_volume(volume) or bool(find_storing_node(volume))


def can_grow_on_restore(volume: Volume) -> bool:
    """Return whether a volume's copy is known to restore to a larger volume than the original."""
    if _is_in_longhorn_backup_target(volume):
        return False
    return volume.location.driver == TOPOLVM_DRIVER or not depends_on_source_volume(volume)


def is_at_risk_if_deleted(manifest: Manifest, persistent_volume: Object) -> bool:
    """Return whether deleting the PersistentVolume may destroy one of the backup's snapshots."""
    return any(
        volume.source.volume == persistent_volume["metadata"]["name"]
        and volume.storage_method == "snapshot"
        and not _is_in_longhorn_backup_target(volume)
        and (depends_on_source_volume(volume) or locations.find_node_label(persistent_volume))
        for volume in manifest.volumes
    )


def warn_about_snapshots_on_nodes(manifest: Manifest) -> list[Reason]:
    """Return a warning if the loss of a node destroys one of the backup's snapshots."""
    labels = index_node_labels(manifest)
    nodes = sorted({sanitize_line(name) for label in labels.values() for name in label.values()})
    text = (
        f"Backup {manifest.id} does not protect against the loss of a node: each of its snapshots is on"
        f" the same node as its volume ({', '.join(nodes)})."
    )
    return [Reason("snapshots_on_nodes", text)] if nodes else []


def replace_lost_copies(manifest: Manifest, lost: Collection[int]) -> Manifest:
    """Return the manifest with a restore layout that needs none of the lost copies.

    :raises Refused: the remaining copies cannot restore the cluster.
    """
    used = {volume.source.ordinal for volume in manifest.used_volumes}
    needed = sorted(used.intersection(lost))
    if not needed:
        return manifest
    copies = _read_copy_set(manifest, used.difference(lost))
    if BROKER_ID in needed or copies is None or not copies.caught_up_ordinals:
        text = (
            f"Cannot use backup {manifest.id}: the snapshot of {format_member_list(needed)} is on a node"
            " that is down, and no other copy has that data."
        )
        raise Refused("snapshot_gone", text, "Bring that node back, or restore a restic backup.")
    return manifests.replace_restore_layout(manifest, layout.choose_restore_layout(copies, {}))


def _read_copy_set(manifest: Manifest, ordinals: Container[int]) -> VolumeCopySet | None:
    """Return the raft facts about these copies; None if the manifest does not have them in a valid form."""
    stored, profile = manifest.layout, PROFILES.get(manifest.cluster.profile)
    log_ends = {ordinal: ends for ordinal, ends in stored.log_ends.items() if ordinal in ordinals}
    if profile is None or not all(stored.leaders.keys() <= ends.keys() for ends in log_ends.values()):
        return None
    return VolumeCopySet(
        tuple(sorted(stored.copy_of)),
        stored.leaders,
        log_ends,
        tuple(ordinal for ordinal in stored.caught_up if ordinal in log_ends),
        profile.raft_snapshots.lag_threshold_entries,
    )
