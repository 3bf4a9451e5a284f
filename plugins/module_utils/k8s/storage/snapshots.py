# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create, import and delete VolumeSnapshots.

Snapshots are retained in the storage backend even if their namespace is deleted, and can be imported again
afterwards.
"""

from __future__ import annotations

import contextlib
import time
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from ...base.aliases import Log, Object
from ...base.errors import Conflict, PcError, Refused, TimedOut, end_sentence, retry_on_conflict
from ...base.redact import MAX_LINE_LENGTH, format_safe_excerpt
from ...base.wait import Waiter, describe_wait, wait_scope
from ..client import Kube
from .pvc_deletion import delete_pvc_and_its_volume
from .volume_specs import ReadySnapshot

SNAPSHOT_API_VERSION = "snapshot.storage.k8s.io/v1"
DEFAULT_CLASS_ANNOTATION = "snapshot.storage.kubernetes.io/is-default-class"  # on a VolumeSnapshotClass
DELETE_POLICY_PATCH: Object = {"spec": {"deletionPolicy": "Delete"}}
POLL_INTERVAL_SECONDS = 0.2
SLOW_SNAPSHOT_SECONDS = 10.0  # after this long, the wait is logged and the snapshot is read less often
SLOW_POLL_INTERVAL_SECONDS = 2.0
# A running snapshot controller adds its finalizer to a new VolumeSnapshot within this time.
SNAPSHOT_CONTROLLER_TIMEOUT_SECONDS = 60.0


@dataclass(frozen=True)
class VolumeSnapshotClient:
    """A client for the VolumeSnapshots of one namespace."""

    kube: Kube
    namespace: str
    waiter: Waiter
    log: Log = lambda _line: None

    def choose_snapshot_class(self, driver: str, requested: str) -> str:
        """Return the name of the VolumeSnapshotClass to use with this CSI driver.

        Use the requested class if there is one. Otherwise use the driver's default class or, if it has no
        default, its alphabetically first class.

        :raises Refused: the CSI driver has no class, or none with the requested name.
        """
        all_classes = self.kube.list_objects("VolumeSnapshotClass").items
        driver_classes = {
            snapshot_class["metadata"]["name"]: snapshot_class
            for snapshot_class in all_classes
            if snapshot_class.get("driver") == driver
        }
        if requested:
            if requested not in driver_classes:
                available = ", ".join(sorted(driver_classes)) or "none"
                message = (
                    f"CSI driver {driver} has no VolumeSnapshotClass named {requested}."
                    f" Available classes: {available}."
                )
                raise Refused("no_snapshot_class", message)
            return requested

        if not driver_classes:
            raise Refused("no_snapshot_class", f"No VolumeSnapshotClass exists for CSI driver {driver}.")
        for name, snapshot_class in driver_classes.items():
            if snapshot_class["metadata"].get("annotations", {}).get(DEFAULT_CLASS_ANNOTATION) == "true":
                return name
        return min(driver_classes)

    def create_and_wait_until_ready(
        self, name: str, pvc_name: str, snapshot_class: str, labels: Mapping[str, str]
    ) -> ReadySnapshot:
        """Create a VolumeSnapshot of a PVC, and wait until it is ready to use.

        The deletion policy is set to Retain, so the stored snapshot survives the deletion of the namespace.

        :raises Refused: the CSI driver still reports an error at the timeout. The message quotes the error.
        :raises TimedOut: the snapshot does not become ready in time.
        """
        self.kube.create(self.build_snapshot_object(name, pvc_name, snapshot_class, labels))
        return self.wait_until_ready(name, labels)

    def create_and_wait_until_taken(
        self, name: str, pvc_name: str, snapshot_class: str, labels: Mapping[str, str]
    ) -> None:
        """Create a VolumeSnapshot of a PVC, and wait until the CSI driver has taken the snapshot.

        Later writes to the PVC are not in the snapshot. It can take minutes more to become ready to use.
        """
        self.kube.create(self.build_snapshot_object(name, pvc_name, snapshot_class, labels))
        self._wait_for_status_field(name, "creationTime", "readyToUse")

    def build_snapshot_object(
        self, name: str, pvc_name: str, snapshot_class: str, labels: Mapping[str, str]
    ) -> Object:
        """Return the VolumeSnapshot object to create for a PVC."""
        spec = {"volumeSnapshotClassName": snapshot_class, "source": {"persistentVolumeClaimName": pvc_name}}
        meta = {"name": name, "namespace": self.namespace, "labels": dict(labels)}
        return {"apiVersion": SNAPSHOT_API_VERSION, "kind": "VolumeSnapshot", "metadata": meta, "spec": spec}

    def import_snapshot(
        self, name: str, handle: str, driver: str, labels: Mapping[str, str]
    ) -> ReadySnapshot:
        """Create a VolumeSnapshot and a VolumeSnapshotContent for a snapshot in the storage backend.

        The unbound VolumeSnapshotContent of an interrupted import is reused.
        """
        content_name = self._choose_name_for_import(name)
        spec: Object = {
            "deletionPolicy": "Retain",
            "driver": driver,
            "source": {"snapshotHandle": handle},
            "volumeSnapshotRef": {"name": name, "namespace": self.namespace},
        }
        meta: Object = {"name": content_name, "labels": dict(labels)}
        with contextlib.suppress(Conflict):
            self.kube.create(
                {
                    "apiVersion": SNAPSHOT_API_VERSION,
                    "kind": "VolumeSnapshotContent",
                    "metadata": meta,
                    "spec": spec,
                }
            )

        spec = {"source": {"volumeSnapshotContentName": content_name}}
        meta = {"name": name, "namespace": self.namespace, "labels": dict(labels)}
        with contextlib.suppress(Conflict):
            self.kube.create(
                {"apiVersion": SNAPSHOT_API_VERSION, "kind": "VolumeSnapshot", "metadata": meta, "spec": spec}
            )
        return self.wait_until_ready(name, labels)

    def _choose_name_for_import(self, name: str) -> str:
        """Return the name of a VolumeSnapshotContent that is missing or can still be bound.

        The content of an earlier import stays bound to its VolumeSnapshot after the namespace is lost again.
        """
        content_name, number = f"{self.namespace}-{name}", 1
        while content := self.kube.get("VolumeSnapshotContent", content_name):
            if not content["spec"]["volumeSnapshotRef"].get("uid"):
                break
            number += 1
            content_name = f"{self.namespace}-{name}-{number}"
        return content_name

    def wait_until_ready(self, name: str, labels: Mapping[str, str]) -> ReadySnapshot:
        """Wait until a VolumeSnapshot is ready to use, then set its deletion policy to Retain.

        The stored snapshot then survives the deletion of the namespace.
        """
        snapshot = self._wait_for_status_field(name, "readyToUse")
        return self._retain_snapshot_content(
            name, snapshot["status"]["boundVolumeSnapshotContentName"], labels
        )

    @wait_scope()
    def _wait_for_status_field(self, name: str, *fields: str) -> Object:
        """Return the VolumeSnapshot once it is bound and one of these status fields is set.

        An error in the status does not end the wait. The CSI sidecar retries after every error, and clears
        the error only when the snapshot is ready, even if a retry has succeeded long before.
        """
        start = content_checked_at = time.monotonic()
        content_error = logged_line = ""
        while True:
            snapshot = self.require_snapshot(name)
            status = snapshot.get("status", {})
            content_name = status.get("boundVolumeSnapshotContentName", "")
            if content_name and any(map(status.get, fields)):
                return snapshot

            now = time.monotonic()
            # Some drivers report errors only on the VolumeSnapshotContent.
            if now - content_checked_at > min(SLOW_SNAPSHOT_SECONDS, self.waiter.timeout_seconds / 2):
                content_checked_at, content_error = now, self._read_snapshot_content_error(content_name)
            error = status.get("error", {}).get("message", "") or content_error
            describe_wait(f"VolumeSnapshot {name} is not ready: {error or 'the driver reports no error'}")
            is_slow = now - start > SLOW_SNAPSHOT_SECONDS
            if (error or is_slow) and (line := _format_waiting_line(name, error)) != logged_line:
                logged_line = line
                self.log(line)

            if (
                now - start > SNAPSHOT_CONTROLLER_TIMEOUT_SECONDS
                and not status
                and not snapshot["metadata"].get("finalizers")
            ):
                message = (
                    f"No snapshot controller has processed VolumeSnapshot {name} within"
                    f" {SNAPSHOT_CONTROLLER_TIMEOUT_SECONDS:.0f} s."
                )
                raise Refused(
                    "snapshot_failed",
                    message,
                    "Install or repair the CSI snapshot controller, then run the playbook again.",
                )
            if now - start > self.waiter.timeout_seconds:
                raise _build_timeout_error(name, error, self.waiter.timeout_seconds)

            version = snapshot["metadata"]["resourceVersion"]
            poll_seconds = SLOW_POLL_INTERVAL_SECONDS if is_slow else POLL_INTERVAL_SECONDS
            self.kube.wait_for_change("VolumeSnapshot", self.namespace, version, poll_seconds, name)

    def _read_snapshot_content_error(self, content_name: str) -> str:
        """Return the error in a VolumeSnapshotContent's status; empty if absent or unreadable."""
        content = None
        with contextlib.suppress(PcError):
            content = self.kube.get("VolumeSnapshotContent", content_name) if content_name else None
        return str((content or {}).get("status", {}).get("error", {}).get("message", ""))

    def require_snapshot(self, name: str) -> Object:
        """Return a VolumeSnapshot that must exist.

        :raises Refused: the VolumeSnapshot is missing or is being deleted.
        """
        snapshot = self.waiter.retry(lambda: self.kube.get("VolumeSnapshot", name, self.namespace))
        if snapshot is None or "deletionTimestamp" in snapshot["metadata"]:
            raise Refused(
                "snapshot_gone", f"VolumeSnapshot {name} was deleted by another user or controller."
            )
        return snapshot

    def _retain_snapshot_content(
        self, name: str, content_name: str, labels: Mapping[str, str]
    ) -> ReadySnapshot:
        """Label the VolumeSnapshotContent and set its deletion policy to Retain.

        This overrides the policy from the VolumeSnapshotClass.
        """
        patch = {"metadata": {"labels": dict(labels)}, "spec": {"deletionPolicy": "Retain"}}
        content = self._patch_snapshot_content_or_fail(content_name, name, patch)
        return ReadySnapshot(
            name=name,
            content_name=content_name,
            handle=get_snapshot_handle(content) or "",
            driver=content["spec"]["driver"],
            restore_size_bytes=int(content.get("status", {}).get("restoreSize") or 0),
        )

    def annotate_snapshot_content(
        self, content_name: str, snapshot_name: str, annotations: Mapping[str, str]
    ) -> None:
        """Add annotations to a VolumeSnapshotContent, where they survive the deletion of the namespace.

        :raises Refused: the content no longer exists, or belongs to another VolumeSnapshot.
        """
        self._patch_snapshot_content_or_fail(
            content_name, snapshot_name, {"metadata": {"annotations": dict(annotations)}}
        )

    def delete_snapshot(self, snapshot: Object) -> None:
        """Delete a VolumeSnapshot, its VolumeSnapshotContent and the snapshot in the storage backend."""
        content_name = snapshot.get("status", {}).get("boundVolumeSnapshotContentName")
        if not content_name:
            content_name = f"snapcontent-{snapshot['metadata']['uid']}"
        name = snapshot["metadata"]["name"]
        uid = snapshot["metadata"]["uid"]
        # Set the policy first. If the run is interrupted here, the next run still finds the VolumeSnapshot
        # and finishes the deletion.
        self._patch_snapshot_content(content_name, name, DELETE_POLICY_PATCH, uid)
        self.kube.delete({**snapshot, "kind": "VolumeSnapshot"})
        self.delete_snapshot_content(content_name, name, uid)

    def delete_snapshot_content(self, content_name: str, snapshot_name: str, snapshot_uid: str = "") -> None:
        """Delete a VolumeSnapshotContent and the stored snapshot.

        A content that belongs to another VolumeSnapshot is left unchanged.

        :param snapshot_uid: the UID of the VolumeSnapshot, or an empty string if it is unknown.
        """
        content = self._patch_snapshot_content(content_name, snapshot_name, DELETE_POLICY_PATCH, snapshot_uid)
        if content is not None:
            self.kube.delete({**content, "kind": "VolumeSnapshotContent"})

    def delete_objects_and_their_data(self, objects: Iterable[Object]) -> None:
        """Delete the objects in the given order, including the volumes and stored snapshots behind them."""
        for obj in objects:
            if obj["kind"] == "VolumeSnapshot":
                self.delete_snapshot(obj)
                continue
            if obj["kind"] == "VolumeSnapshotContent":
                self.delete_snapshot_content(
                    obj["metadata"]["name"], obj["spec"]["volumeSnapshotRef"]["name"]
                )
                continue
            if obj["kind"] == "PersistentVolumeClaim":
                delete_pvc_and_its_volume(self.kube, obj)
                continue
            self.kube.delete(obj)

    def _patch_snapshot_content_or_fail(self, content_name: str, snapshot_name: str, patch: Object) -> Object:
        content = self._patch_snapshot_content(content_name, snapshot_name, patch)
        if content is None:
            message = (
                f"VolumeSnapshotContent {content_name} no longer exists, or does not belong to"
                f" VolumeSnapshot {snapshot_name}."
            )
            raise Refused("snapshot_gone", message)
        return content

    def _patch_snapshot_content(
        self, content_name: str, snapshot_name: str, patch: Object, snapshot_uid: str = ""
    ) -> Object | None:
        """Patch a VolumeSnapshotContent. Return None if it is gone or belongs to another VolumeSnapshot.

        A VolumeSnapshotContent is cluster-scoped, so this method first checks which VolumeSnapshot it belongs
        to. The patch applies only if the object has not changed since that check.
        """

        def check_owner_and_patch() -> Object | None:
            content = self.kube.get("VolumeSnapshotContent", content_name) if content_name else None
            if content is None or not self._is_content_bound_to_snapshot(
                content, snapshot_name, snapshot_uid
            ):
                return None
            meta = {**patch.get("metadata", {}), "resourceVersion": content["metadata"]["resourceVersion"]}
            try:
                return self.kube.merge_patch(
                    "VolumeSnapshotContent", "", content_name, {**patch, "metadata": meta}
                )
            except Conflict:
                raise
            except PcError:
                if self.kube.get("VolumeSnapshotContent", content_name) is not None:
                    raise
                return None  # the snapshot controller deleted the content in the meantime

        return retry_on_conflict(check_owner_and_patch)

    def _is_content_bound_to_snapshot(self, content: Object, snapshot_name: str, snapshot_uid: str) -> bool:
        ref = content["spec"].get("volumeSnapshotRef") or {}
        has_same_name = (ref.get("namespace"), ref.get("name")) == (self.namespace, snapshot_name)
        has_other_uid = snapshot_uid and ref.get("uid") not in (None, "", snapshot_uid)
        return has_same_name and not has_other_uid


def _format_waiting_line(name: str, error: str) -> str:
    line = f"waiting for VolumeSnapshot {name} to become ready"
    if not error:
        return line
    return f"{line}; the CSI driver retries after this error: {format_safe_excerpt(error, MAX_LINE_LENGTH)}"


def _build_timeout_error(name: str, error: str, timeout_seconds: float) -> PcError:
    message = f"VolumeSnapshot {name} is not ready after {timeout_seconds:.0f} s."
    if not error:
        hint = (
            "Check the snapshot controller and the CSI driver, then run the playbook again. If snapshots are"
            " only slow on this storage, increase ``pc_step_timeout``."
        )
        return TimedOut(message, hint)
    excerpt = format_safe_excerpt(error, MAX_LINE_LENGTH)
    return Refused("snapshot_failed", end_sentence(f"{message} The CSI driver's last error was: {excerpt}"))


def get_snapshot_handle(content: Object) -> str | None:
    """Return the storage backend's ID of a snapshot, or None if the VolumeSnapshotContent has no ID yet."""
    status, source = content.get("status", {}), content["spec"].get("source", {})
    return status.get("snapshotHandle") or source.get("snapshotHandle")
