# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tags that tie a restic snapshot to its cluster and its backup. Pure."""

from __future__ import annotations

import hashlib
import json
import re
import typing as t
from collections.abc import Iterable, Mapping

from ..base.aliases import Object
from ..records.manifest import Manifest
from ..records.names import BackupRef
from ..records.signed_manifest import Signature
from .catalog import MIN_VERIFIED_LEVEL

DATA_TAG, MANIFEST_TAG, ID_TAG_PREFIX = "pc-data", "pc-manifest", "pc-id="
CLUSTER_TAG_PREFIX = "pc-set="
_CLUSTER_TAG_PATTERN = re.compile(CLUSTER_TAG_PREFIX + r"([a-z0-9-]{1,63}/[a-z0-9-]{1,63})")
_SERIES_TAG_PATTERN = re.compile(r"pc-series=([0-9a-f]+)-([0-9]{1,18})")


def find_backup_id(snapshot: Mapping[str, t.Any]) -> str:
    """Return the ID of the backup that a restic snapshot belongs to; empty if it has no such tag."""
    for tag in sorted(snapshot.get("tags") or ()):
        if tag.startswith(ID_TAG_PREFIX):
            return str(tag.removeprefix(ID_TAG_PREFIX))
    return ""


def has_tag(snapshot: Mapping[str, t.Any], tag: str) -> bool:
    """Return whether a restic snapshot has the tag."""
    return tag in (snapshot.get("tags") or ())


def build_tags(ref: BackupRef, kind: str) -> list[str]:
    """Return the tags for a backup's snapshot. ``kind`` is ``DATA_TAG`` or ``MANIFEST_TAG``."""
    return [kind, f"{ID_TAG_PREFIX}{ref.id}", build_cluster_tag(ref)]


def build_cluster_tag(ref: BackupRef) -> str:
    """Return the restic tag that all snapshots of one cluster have."""
    return f"{CLUSTER_TAG_PREFIX}{ref.namespace}/{ref.name}"


def list_other_clusters(snapshots: Iterable[Object], ref: BackupRef) -> list[str]:
    """Return ``NAMESPACE/NAME`` for each other cluster that has one of these restic snapshots."""
    tags = {tag for snapshot in snapshots for tag in snapshot["tags"]} - {build_cluster_tag(ref)}
    return sorted(match[1] for match in map(_CLUSTER_TAG_PATTERN.fullmatch, tags) if match)


def select_manifests(snapshots: Iterable[Object]) -> list[Object]:
    """Return the restic snapshots that contain a backup manifest."""
    return [snapshot for snapshot in snapshots if has_tag(snapshot, MANIFEST_TAG)]


def build_series_tag(manifest: Manifest, signature: Signature) -> str:
    """Return the tag that gives a backup's series, and its position in that series.

    The backups of a *series* differ in nothing that the choice of ``latest`` depends on, except their time.
    The tag only spares reading their manifests, so no decision trusts it.
    """
    properties = [
        (manifest.lineage or manifest).id,
        manifest.cluster.uid,
        signature.key,
        manifest.level >= MIN_VERIFIED_LEVEL,
        manifest.difference is not None,
        manifest.restores_every_member,
    ]
    series = hashlib.sha256(json.dumps(properties).encode()).hexdigest()[:12]
    return f"pc-series={series}-{manifest.sequence}"


def select_first_and_last_of_each_series(snapshots: Iterable[Object]) -> list[Object]:
    """Return the manifests that ``latest`` needs. These include all that release 0.5.0 or earlier stored."""
    positions: dict[str, list[tuple[int, Object]]] = {}
    for snapshot in snapshots:
        match = next(filter(None, map(_SERIES_TAG_PATTERN.fullmatch, snapshot["tags"])), None)
        series, position = (match[1], int(match[2])) if match else (snapshot["id"], 0)
        positions.setdefault(series, []).append((position, snapshot))
    ends = (pick(each, key=lambda entry: entry[0])[1] for each in positions.values() for pick in (min, max))
    return list({snapshot["id"]: snapshot for snapshot in ends}.values())
