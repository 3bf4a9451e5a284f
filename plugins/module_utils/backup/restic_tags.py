# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tags that tie a restic snapshot to its cluster and its backup. Pure."""

from __future__ import annotations

import typing as t

from .manifests import BackupRef

DATA_TAG, MANIFEST_TAG, ID_TAG_PREFIX = "pc-data", "pc-manifest", "pc-id="


def find_backup_id(snapshot: t.Mapping[str, t.Any]) -> str:
    """Return the ID of the backup that a restic snapshot belongs to; empty if it has no such tag."""
    for tag in sorted(snapshot.get("tags") or ()):
        if tag.startswith(ID_TAG_PREFIX):
            return str(tag.removeprefix(ID_TAG_PREFIX))
    return ""


def has_tag(snapshot: t.Mapping[str, t.Any], tag: str) -> bool:
    """Return whether a restic snapshot has the tag."""
    return tag in (snapshot.get("tags") or ())


def build_tags(ref: BackupRef, kind: str) -> list[str]:
    """Return the tags for a backup's snapshot. ``kind`` is ``DATA_TAG`` or ``MANIFEST_TAG``."""
    return [kind, f"{ID_TAG_PREFIX}{ref.id}", build_cluster_tag(ref)]


def build_cluster_tag(ref: BackupRef) -> str:
    """Return the restic tag that all snapshots of one cluster have."""
    return f"pc-set={ref.namespace}/{ref.name}"
