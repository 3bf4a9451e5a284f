# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delete a PVC without leaving behind a disk that is still being provisioned.

A CSI provisioner finishes a volume that it has started, even if the PVC is deleted in the meantime. With the
reclaim policy Retain, that volume stays forever, and nothing leads back to it. So a PVC is deleted only
before its provisioning starts or after its provisioning ends.
"""

from __future__ import annotations

import contextlib
import time
import typing as t

from ..aliases import Object
from ..errors import Forbidden, TimedOut, retry_on_conflict
from ..wait import poll_until_timeout
from .client import Kube
from .lookups import list_object_events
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


def delete_pvc_and_its_volume(
    kube: Kube, pvc: Object, timeout_seconds: float = PROVISIONING_WAIT_SECONDS
) -> None:
    """Delete a temporary PVC and its volume, whatever the reclaim policy of the StorageClass is.

    :raises TimedOut: the volume is still being provisioned. The PVC is kept, so that a later run finds it.
    """
    if pvc["spec"].get("volumeName"):
        set_pv_reclaim_policy_to_delete(kube, pvc)
        kube.delete({**pvc, "kind": PVC_KIND})
    else:
        _delete_unbound_pvc(
            kube, pvc, timeout_seconds, lambda bound: set_pv_reclaim_policy_to_delete(kube, bound)
        )


def delete_pvc_and_unused_volume(
    kube: Kube, pvc: Object, timeout_seconds: float = PROVISIONING_WAIT_SECONDS
) -> None:
    """Delete a PVC on which no pod can start any more, and leave a bound volume to its reclaim policy.

    If the PVC is still waiting for a new volume, that volume has never been used, so it is deleted too.

    :raises TimedOut: the volume is still being provisioned. The PVC is kept, so that a later run finds it.
    """

    def discard_volume_if_new(bound: Object) -> None:
        if bound["spec"]["volumeName"].endswith(bound["metadata"]["uid"]):  # as provisioners name a volume
            with contextlib.suppress(Forbidden):
                set_pv_reclaim_policy_to_delete(kube, bound)

    if has_requested_volume(pvc):
        _delete_unbound_pvc(kube, pvc, timeout_seconds, discard_volume_if_new)
    else:
        kube.delete({**pvc, "kind": PVC_KIND})


def has_requested_volume(pvc: Object) -> bool:
    """Return whether a PVC is unbound and a provisioner has been asked to create its volume."""
    annotations = pvc["metadata"].get("annotations") or {}
    return PROVISIONER_ANNOTATION in annotations and not pvc.get("spec", {}).get("volumeName")


def wait_for_end_of_provisioning(
    kube: Kube, pvc: Object, timeout_seconds: float = PROVISIONING_WAIT_SECONDS
) -> Object | None:
    """Wait until no volume is being created for a PVC. Return the current PVC, or None if it is gone.

    :raises TimedOut: the volume is still being provisioned.
    """
    namespace, name, uid = (pvc["metadata"][key] for key in ("namespace", "name", "uid"))
    started_at = time.monotonic()
    for _attempt in poll_until_timeout(timeout_seconds, POLL_SECONDS):
        # Every documented Role can list PVCs, but not every Role can get them.
        listing = kube.list_objects(PVC_KIND, namespace, field_selector=f"metadata.name={name}")
        current = next((item for item in listing.items if item["metadata"]["uid"] == uid), None)
        if current is None or not has_requested_volume(current):
            return current
        events = list_object_events(kube, namespace, uid)
        if not is_provisioner_working(events, time.monotonic() - started_at):
            return current
    raise TimedOut(
        f"Cannot delete PVC {name} yet: its volume is still being provisioned, and would be left behind.",
        "Wait until the PVC is bound, then run the playbook again.",
    )


def is_provisioner_working(events: t.Sequence[Object], waited_seconds: float) -> bool:
    """Return whether a PVC's Events show that a provisioner may be creating the PVC's volume right now."""
    attempts = failures = 0
    for event in events:
        count = event.get("count") or 1
        if event.get("reason") == "Provisioning":
            attempts += count
        elif event.get("reason") == "ProvisioningFailed" and not any(
            f"code = {code}" in event.get("message", "") for code in UNFINISHED_CALL_CODES
        ):
            failures += count
    if not attempts and not failures:
        return waited_seconds < PROVISIONER_REACTION_SECONDS
    return failures < min(attempts, MAX_COUNTED_FAILURES)


def _delete_unbound_pvc(
    kube: Kube, pvc: Object, timeout_seconds: float, handle_bound_pvc: t.Callable[[Object], None]
) -> None:
    def wait_and_delete() -> None:
        current = wait_for_end_of_provisioning(kube, pvc, timeout_seconds)
        if current is None:
            return
        if current["spec"].get("volumeName"):
            handle_bound_pvc(current)
            kube.delete(current)
        else:  # the precondition fails if provisioning has started since the PVC was read
            kube.delete(current, if_unchanged=True)

    retry_on_conflict(wait_and_delete)
