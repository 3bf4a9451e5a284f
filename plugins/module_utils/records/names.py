# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that records need. ``cluster.names`` has all other names. Pure."""

from __future__ import annotations

import re
import typing as t

from ..server import broker_volume

KEY_PREFIX = "placement-center.robustmq.io/"
TRIAL_ANNOTATION_PREFIX = f"{KEY_PREFIX}trial-"  # followed by the checksum of an image trial's result
STATEFULSET_LABEL, BACKUP_LABEL = f"{KEY_PREFIX}set", f"{KEY_PREFIX}backup"
# On every object that a restore creates, and on the volumes that it retains. The value is the backup id.
RESTORE_LABEL = f"{KEY_PREFIX}restore"
BACKUP_ID_PATTERN = re.compile(r"[0-9]{8}-[0-9]{6}-[0-9a-f]{4}")
DEFAULT_PVC_TEMPLATE = "data"
BROKER_ID = broker_volume.BROKER_ID  # also the pod's ordinal; lower ids are reserved for members
DEFAULT_BROKER_NAME = "broker"


def format_pvc_name(name: str, ordinal: int, template: str = DEFAULT_PVC_TEMPLATE) -> str:
    """Return the name of the PVC that StatefulSet ``name`` mounts in the pod with this ordinal."""
    return f"{template}-{name}-{ordinal}"


def get_restore_journal_config_map_name(name: str) -> str:
    """Return the name of the ConfigMap in which a restore saves its progress (the restore journal)."""
    return f"{name}-restore"


def list_possible_broker_names(cluster_name: str) -> list[str]:
    """Return the name of a new broker, and then the name of an adopted one if that differs."""
    if cluster_name == "placement-center":
        return [DEFAULT_BROKER_NAME]
    return [f"{cluster_name[:45]}-{DEFAULT_BROKER_NAME}", DEFAULT_BROKER_NAME]


class BackupRef(t.NamedTuple):
    """Identifies a backup by its StatefulSet's namespace and name, and by the backup ID."""

    namespace: str
    name: str
    id: str
    name_suffix: str = ""  # appended to object names; differs between the volumes of one backup

    @property
    def labels(self) -> dict[str, str]:
        """Return the labels that every object of this backup has."""
        return build_backup_labels(self.name, self.id)

    def object_name(self, part: str) -> str:
        """Return the name for one of this backup's Kubernetes objects.

        :param part: a suffix that says what the object is for, such as ``hash`` for the Job that hashes
            files.
        """
        return build_object_name(self.name, self.id, part + self.name_suffix)


def build_backup_labels(cluster_name: str, backup_id: str) -> dict[str, str]:
    """Return the labels for every Kubernetes object that belongs to a backup.

    The labels never include the members' selector labels. Otherwise a Service would route clients to a pod
    that runs on a volume copy.
    """
    return {STATEFULSET_LABEL: cluster_name, BACKUP_LABEL: backup_id}


def build_object_name(cluster_name: str, backup_id: str, part: str = "") -> str:
    """Return the name of a Kubernetes object that belongs to a backup.

    The name must fit into a label value of 63 characters. A cluster name can have 52 characters and the
    suffix 29, so a long cluster name is truncated.
    """
    max_prefix_length = 63 - len(f"-b-{backup_id}-{part}")
    prefix = cluster_name[:max_prefix_length].rstrip("-")
    base_name = f"{prefix}-b-{backup_id}"
    return f"{base_name}-{part}" if part else base_name


def parse_object_name_suffix(cluster_name: str, object_name: str) -> str | None:
    """Return the suffix that follows the backup ID in the name of a backup's Kubernetes object.

    Return None if ``build_object_name`` could not have produced the name.
    """
    for match in BACKUP_ID_PATTERN.finditer(object_name):
        part = object_name[match.end() :].removeprefix("-")
        if build_object_name(cluster_name, match[0], part) == object_name:
            return part
    return None


def build_restore_labels(name: str, backup_id: str) -> dict[str, str]:
    """Return the labels for the objects that a restore creates.

    The label that marks a backup's objects is left out. Otherwise the cleanup of backups would delete the
    restore's objects too.
    """
    return {STATEFULSET_LABEL: name, RESTORE_LABEL: backup_id}
