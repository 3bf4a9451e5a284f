# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backup manifests for tests."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.manifests import StoredBackup
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.untrusted import read_record
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest import Manifest
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest_schemas import SCHEMA
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.signed_manifest import (
    sign_fields,
)

Object = dict[str, t.Any]
FIELDS: Object = {
    "schema": SCHEMA,
    "id": "20261125-070501-4f3a",
    "created": "2026-11-25T07:05:01Z",
    "grade": "B",
    "method": "snapshot",
    "level": 2,
    "bytes": 7,
    "cluster": {"namespace": "ns", "name": "pc", "profile": "contract", "replicas": 3},
    "source": {"ordinal": 1, "id": 2, "claim": "c", "size": "1Gi", "class": "ssd", "mode": "ReadWriteOnce"},
    **{part: {} for part in ("groups", "data", "fence")},
    **{part: [] for part in ("files", "objects")},
}


def build_fields(**changes: t.Any) -> Object:
    """Return the JSON of a valid manifest. Changes to ``cluster`` and ``source`` are merged into them."""
    return FIELDS | changes | {key: FIELDS[key] | changes.get(key, {}) for key in ("cluster", "source")}


def build_manifest(**changes: t.Any) -> Manifest:
    """Return the manifest of ``build_fields``. Its parts need not fit each other."""
    return read_record(Manifest, build_fields(**changes))


def store_fields(fields: Object, key: bytes, found_in: str = "cluster", **more: t.Any) -> StoredBackup:
    """Return a backup with this JSON as its signed manifest."""
    return StoredBackup(fields["id"], found_in, sign_fields(fields, key), **more)


@dataclass(frozen=True)
class ReadableBackup:
    """What retention reads of a StoredBackup. The ID can have any form."""

    manifest: Manifest
    is_data_lost: bool = False

    @property
    def id(self) -> str:
        """The backup's ID."""
        return self.manifest.id
