# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Saves the collection's own StorageClass in a backup, and builds it again for a restore."""

from __future__ import annotations

import contextlib

from ..base.aliases import Object
from ..base.errors import PcError
from ..k8s.client import Kube
from ..k8s.http.rest import FIELD_MANAGER
from ..records.manifest import SavedStorageClass
from ..render import field_ownership
from ..render.render import build_storage_class
from ..render.storage_class import get_csi_driver, replace_parameters


def read_own_class(kube: Kube, name: str) -> SavedStorageClass | None:
    """Return a StorageClass's settings; None if it cannot be read, or if ``deploy`` does not manage it."""
    found = None
    with contextlib.suppress(PcError):  # the backup works without the StorageClass
        found = kube.get("StorageClass", name) if name else None
    if not found or (FIELD_MANAGER, "Apply") not in field_ownership.list_field_owners(
        found, ("provisioner",)
    ):
        return None
    return SavedStorageClass(
        name,
        found["provisioner"],
        found.get("parameters") or {},
        found["reclaimPolicy"],
        found["volumeBindingMode"],
        bool(found.get("allowVolumeExpansion")),
    )


def plan_lost_class(kube: Kube, saved: SavedStorageClass | None, name: str) -> Object | None:
    """Return the StorageClass to create under this name.

    The result is None if the StorageClass exists, was not saved, or has no provisioner in this cluster.
    """
    if saved is None or saved.name != name or kube.get("StorageClass", name):
        return None
    drivers = {each["metadata"]["name"] for each in kube.list_objects("CSIDriver").items}
    provisioners = {each["provisioner"] for each in kube.list_objects("StorageClass").items}
    if get_csi_driver(saved.provisioner) not in drivers and saved.provisioner not in provisioners:
        return None
    storage_class = build_storage_class(vars(saved) | {"parameters": None}, saved.provisioner)
    return replace_parameters(storage_class, saved.parameters)
