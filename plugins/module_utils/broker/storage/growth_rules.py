# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides how the broker's volume grows, and whether the server must restart afterwards. Pure.

Once its volume has been full, the server fails every write until it restarts, even if the volume has grown.
"""

from __future__ import annotations

import enum

from ...base.aliases import Object
from ...cluster.broker.broker_names import SIZE_ANNOTATION
from ...cluster.model import Pvc, VolumeUsage
from ...cluster.volumes import pvc_findings
from ...k8s.quantities import parse_quantity

FULL_PERCENT = 90  # of the PVC's size; the file system needs part of the rest for itself


class Resize(enum.Enum):
    """How far Kubernetes has got with a PVC's request."""

    DONE = enum.auto()
    WAITS_FOR_DRIVER = enum.auto()
    WAITS_FOR_NODE = enum.auto()  # the next mount would finish the resize
    FAILING = enum.auto()


def get_resize_stage(pvc: Pvc, now: float = 0.0) -> Resize:
    """Return the stage of the PVC's resize. ``now`` matters only for a PVC with an Event."""
    if not any(pvc_findings.check_pvc_resize_finished(pvc)):
        return Resize.DONE
    if pvc_findings.needs_remount_to_resize(pvc):
        return Resize.WAITS_FOR_NODE
    return Resize.FAILING if pvc_findings.is_resize_failing(pvc, now) else Resize.WAITS_FOR_DRIVER


def needs_request(pvc: Pvc, size: str, now: float = 0.0) -> bool:
    """Return whether the PVC's request must change to this size. Only a failing request is lowered."""
    if not size or parse_quantity(size) == parse_quantity(pvc.requested_size):
        return False
    is_failing = get_resize_stage(pvc, now) is Resize.FAILING and pvc.capacity
    return parse_quantity(size) > parse_quantity(pvc.capacity if is_failing else pvc.requested_size)


def get_known_size(statefulset: Object) -> str:
    """Return the last size for which the server needed no restart; by default the first size."""
    recorded = str((statefulset["metadata"].get("annotations") or {}).get(SIZE_ANNOTATION, ""))
    try:
        parse_quantity(recorded)
    except ValueError:
        templates = statefulset["spec"].get("volumeClaimTemplates") or ()
        return next((each["spec"]["resources"]["requests"]["storage"] for each in templates), "0")
    return recorded


def build_size_record(pvc: Pvc | None) -> dict[str, str]:
    """Return the annotation for a server that can write to this PVC; empty during a resize."""
    return {SIZE_ANNOTATION: pvc.requested_size} if pvc and get_resize_stage(pvc) is Resize.DONE else {}


def has_been_full(pvc: Pvc, known_size: str, failed_write_count: int | None) -> bool | None:
    """Return whether the volume was full at its earlier size; None if nothing shows that."""
    if failed_write_count is not None:
        return failed_write_count > 0
    if not isinstance(pvc.usage, VolumeUsage):
        return None
    used_bytes = pvc.usage.capacity_bytes - pvc.usage.free_bytes
    return pvc.usage.free_percent < 1 or 100 * used_bytes >= FULL_PERCENT * parse_quantity(known_size)
