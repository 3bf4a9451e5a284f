# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The archive of the collection that the scheduled Jobs run, split into parts that fit a ConfigMap. Pure."""

from __future__ import annotations

import base64
import hashlib
import typing as t
from collections.abc import Mapping

from ...base.aliases import Object

# Names the file in which the action plugin passes the archive to the module.
ARCHIVE_FILE_VARIABLE = "_PC_ARCHIVE_FILE"
PART_BYTES = 512 << 10  # half of a ConfigMap's limit, so that one request stays short
VOLUME, MOUNT_PATH = "collection", "/collection"


class CollectionParts(t.NamedTuple):
    """The ConfigMaps of one archive. A ConfigMap's name has the archive's hash, so it never changes."""

    sha256: str
    data_by_configmap: Mapping[str, Mapping[str, str]]  # the field ``binaryData``

    def build_volume(self) -> Object:
        """Return the volume with all parts, whose file names sort in the order of the parts."""
        # With a missing ConfigMap that is not optional, the pod would wait until the Job's deadline.
        sources = [{"configMap": {"name": name, "optional": True}} for name in self.data_by_configmap]
        return {"name": VOLUME, "projected": {"sources": sources}}


def split_archive(cluster_name: str, archive: bytes) -> CollectionParts:
    """Return the archive's hash and its ConfigMaps."""
    sha256 = hashlib.sha256(archive).hexdigest()
    return CollectionParts(
        sha256,
        {
            f"{cluster_name}-schedule-{sha256[:12]}-{number}": {
                f"part-{number:03}": base64.b64encode(archive[start : start + PART_BYTES]).decode()
            }
            for number, start in enumerate(range(0, len(archive), PART_BYTES))
        },
    )


def has_same_content(stored: Object, desired: Object) -> bool:
    """Return whether a stored ConfigMap has exactly the desired part."""
    return stored.get("binaryData") == desired["binaryData"] and not stored.get("data")


def list_mounted_configmaps(job: Object) -> set[str]:
    """Return the names of the ConfigMaps from which a Job gets the collection."""
    return {
        source["configMap"]["name"]
        for volume in job["spec"]["template"]["spec"].get("volumes") or ()
        for source in volume.get("projected", {}).get("sources") or ()
        if "configMap" in source
    }
