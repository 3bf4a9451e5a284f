# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports the PVCs whose folder another PersistentVolume has too."""

from __future__ import annotations

from collections.abc import Iterable

from ...k8s.client import Kube
from ...k8s.lookups import try_read_volume
from ...k8s.storage import locations
from ...k8s.storage.volumes import try_list_volumes
from ..model import Pvc, Reason


def warn_about_shared_folders(kube: Kube, pvcs: Iterable[Pvc | None]) -> list[Reason]:
    """Return a warning for each such PVC; none if this account may not read PersistentVolumes."""
    volumes = [try_read_volume(kube, pvc.volume) for pvc in pvcs if pvc and pvc.volume]
    suspects = [volume for volume in volumes if volume and locations.may_reuse_folders(volume)]
    all_volumes = try_list_volumes(kube) if suspects else []
    return [
        Reason(error.reason, str(error))
        for volume in suspects
        for error in locations.check_folder_not_shared(volume, all_volumes, "safely use")
    ]
