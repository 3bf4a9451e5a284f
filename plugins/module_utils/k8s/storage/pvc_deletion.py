# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delete a PVC without leaving behind a disk that is still being provisioned.

A CSI provisioner finishes a volume that it has started, even if the PVC is deleted in the meantime. With the
reclaim policy Retain, that volume stays forever, and nothing leads back to it. So a PVC is deleted only
before its provisioning starts or after its provisioning ends. Searching for such volumes later would need
permission to list all PersistentVolumes.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Sequence

from ...base.aliases import Object
from ...base.errors import Forbidden, TimedOut, retry_on_conflict
from ...base.wait import describe_wait, poll_until_timeout
from ..client import Kube
from ..lookups import list_object_events
from .volumes import set_pv_reclaim_policy_to_delete

PVC_KIND = "PersistentVolumeClaim"
# kube-controller-manager sets this annotation on a PVC to ask a provisioner for a volume.
PROVISIONER_ANNOTATION = "volume.kubernetes.io/storage-provisioner"
PROVISIONING_WAIT_SECONDS = 120.0
PROVISIONER_REACTION_SECONDS = 5.0  # a running provisioner writes its first Event within this time
POLL_SECONDS = 0.3
# After these gRPC errors the storage backend may still be creating the volume.
UNFINISHED_CALL_CODES = ("DeadlineExceeded", "Unavailable", "Aborted", "Canceled")
# Kubernetes drops repeated Events, so attempts and failures can only be compared while there are few.
MAX_COUNTED_FAILURES = 5


def delete_pvc_and_its_volume(kube: Kube, pvc: Object) -> None:
    """Delete a temporary PVC and its volume, whatever the reclaim policy of the StorageClass is.

    :raises TimedOut: the volume is still being provisioned. The PVC is kept, so that a later run finds it.
    """

    def wait_and_delete() -> None:
        current = pvc if _is_bound(pvc) else _wait_for_end_of_provisioning(kube, pvc)
        if current is not None:
            set_pv_reclaim_policy_to_delete(kube, current)
            _delete_unless_provisioning_has_started(kube, current)

    retry_on_conflict(wait_and_delete)


def delete_pvc_and_unused_volume(kube: Kube, pvc: Object) -> None:
    """Delete a PVC whose pod has been stopped, and leave a bound volume to its reclaim policy.

    If the PVC is still waiting for a new volume, that volume has never been used, so it is deleted too.

    :raises TimedOut: the volume is still being provisioned. The PVC is kept, so that a later run finds it.
    """
    discard_volume_being_provisioned(kube, pvc)
    kube.delete({**pvc, "kind": PVC_KIND})


def discard_volume_being_provisioned(kube: Kube, pvc: Object) -> Object | None:
    """If a PVC is waiting for a new volume, wait for that volume and set its reclaim policy to Delete.

    Return the PVC as it was last read, or None if it is gone.

    :raises TimedOut: the volume is still being provisioned.
    """
    if not _has_requested_volume(pvc):
        return pvc
    current = _wait_for_end_of_provisioning(kube, pvc)
    if current and has_newly_provisioned_volume(current):  # any other volume may contain data
        with contextlib.suppress(Forbidden):
            set_pv_reclaim_policy_to_delete(kube, current)
    return current


def has_newly_provisioned_volume(pvc: Object) -> bool:
    """Return whether a PVC's volume was created for it. A provisioner names a volume after the PVC's UID."""
    return bool(pvc["spec"].get("volumeName", "").endswith(pvc["metadata"]["uid"]))


def _is_bound(pvc: Object) -> bool:
    return bool(pvc.get("status", {}).get("phase") != "Pending")


def _has_requested_volume(pvc: Object) -> bool:
    """Return whether a PVC is unbound and a provisioner has been asked to create its volume."""
    return PROVISIONER_ANNOTATION in (pvc["metadata"].get("annotations") or {}) and not _is_bound(pvc)


def _delete_unless_provisioning_has_started(kube: Kube, pvc: Object) -> None:
    """Delete a PVC. Raise Conflict if the PVC is unbound and has changed since it was read."""
    if _is_bound(pvc):
        kube.delete({**pvc, "kind": PVC_KIND})
    else:
        kube.delete({**pvc, "kind": PVC_KIND}, if_unchanged=True)


def _wait_for_end_of_provisioning(kube: Kube, pvc: Object) -> Object | None:
    """Wait until no volume is being created for a PVC. Return the current PVC, or None if it is gone.

    :raises TimedOut: the volume is still being provisioned.
    """
    namespace, name, uid = (pvc["metadata"][key] for key in ("namespace", "name", "uid"))
    started_at = time.monotonic()
    for _attempt in poll_until_timeout(PROVISIONING_WAIT_SECONDS, POLL_SECONDS):
        describe_wait(f"PVC {name} cannot be deleted while its volume is being provisioned.")
        # Every documented Role can list PVCs, but not every Role can get them.
        listing = kube.list_objects(PVC_KIND, namespace, field_selector=f"metadata.name={name}")
        current = next((item for item in listing.items if item["metadata"]["uid"] == uid), None)
        if current is None or not _has_requested_volume(current):
            return current
        events = list_object_events(kube, namespace, uid)
        if not is_provisioner_working(events, time.monotonic() - started_at):
            return current
    raise TimedOut(
        f"Cannot delete PVC {name} yet: its volume is still being provisioned, and would be left behind.",
        "Wait until the PVC is bound, then run the playbook again.",
    )


def is_provisioner_working(events: Sequence[Object], waited_seconds: float) -> bool:
    """Return whether a PVC's Events show that a provisioner may be creating the PVC's volume right now."""
    attempts = failures = 0
    for event in events:
        count = event.get("count") or 1
        if event.get("reason") == "Provisioning":
            attempts += count
        elif event.get("reason") == "ProvisioningFailed" and not is_unfinished_call(event.get("message", "")):
            failures += count
    if not attempts and not failures:
        return waited_seconds < PROVISIONER_REACTION_SECONDS
    return failures < min(attempts, MAX_COUNTED_FAILURES)


def is_unfinished_call(error_message: str) -> bool:
    """Return whether a provisioner's error only says that the storage backend has not answered yet."""
    return any(f"code = {code}" in error_message for code in UNFINISHED_CALL_CODES)
