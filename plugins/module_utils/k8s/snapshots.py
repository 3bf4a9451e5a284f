# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""VolumeSnapshots: made of a claim, kept whatever becomes of their namespace, bound again where that is gone,
and removed for good.
"""

from __future__ import annotations

import contextlib
import time
import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..errors import Conflict, PcError, Refused, TimedOut, retry_on_conflict
from ..wait import Waiter
from .client import Kube
from .volume_specs import ReadySnapshot
from .volumes import set_pv_to_delete_with_pvc

SNAPSHOT_API_VERSION = "snapshot.storage.k8s.io/v1"
DEFAULT_CLASS_ANNOTATION = "snapshot.storage.kubernetes.io/is-default-class"  # annotation of a class
POLL_INTERVAL_SECONDS = 0.2
DRIVER_ERROR_TIMEOUT_SECONDS = 10.0  # seconds that a driver may go on failing: it repeats by itself
SNAPSHOT_CONTROLLER_TIMEOUT_SECONDS = (
    60.0  # seconds in which a snapshot controller would have put its finalizer on a new one
)


@dataclass(frozen=True)
class VolumeSnapshotClient:
    """The snapshots of one namespace."""

    kube: Kube
    namespace: str
    waiter: Waiter

    def choose_snapshot_class(self, driver: str, wanted: str) -> str:
        """The class to use: the one that is named, else the only one of the driver or its default.

        :raises Refused: there is none.
        """
        every = self.kube.list_objects("VolumeSnapshotClass").items
        found = {each["metadata"]["name"]: each for each in every if each.get("driver") == driver}
        if wanted:
            if wanted not in found:
                there = ", ".join(sorted(found)) or "none"
                text = f"VolumeSnapshotClass {wanted} is none of {driver}'s: {there}"
                raise Refused("no_snapshot_class", text)
            return wanted

        if not found:
            raise Refused("no_snapshot_class", f"no VolumeSnapshotClass names the driver {driver}")
        for name, each in found.items():
            if each["metadata"].get("annotations", {}).get(DEFAULT_CLASS_ANNOTATION) == "true":
                return name
        return min(found)

    def create_and_wait_until_ready(
        self, name: str, claim: str, snapshot_class: str, labels: t.Mapping[str, str]
    ) -> ReadySnapshot:
        """Snapshot a claim, and wait until it can be used and would outlive its namespace.

        :raises Refused: the driver fails; the words are its own. :raises TimedOut: it does not get ready.
        """
        self.kube.create(self.build_snapshot_object(name, claim, snapshot_class, labels))
        return self.wait_until_ready(name, labels)

    def create_and_wait_until_taken(
        self, name: str, claim: str, snapshot_class: str, labels: t.Mapping[str, str]
    ) -> None:
        """Snapshot a PVC, and return once its content is fixed. It may need minutes more to get ready."""
        self.kube.create(self.build_snapshot_object(name, claim, snapshot_class, labels))
        self._wait_for_status_field(name, "creationTime", "readyToUse")

    def build_snapshot_object(
        self, name: str, claim: str, snapshot_class: str, labels: t.Mapping[str, str]
    ) -> Object:
        """The VolumeSnapshot of a claim, as it is made."""
        spec = {"volumeSnapshotClassName": snapshot_class, "source": {"persistentVolumeClaimName": claim}}
        meta = {"name": name, "namespace": self.namespace, "labels": dict(labels)}
        return {"apiVersion": SNAPSHOT_API_VERSION, "kind": "VolumeSnapshot", "metadata": meta, "spec": spec}

    def import_snapshot(
        self, name: str, handle: str, driver: str, labels: t.Mapping[str, str]
    ) -> ReadySnapshot:
        """Make a snapshot that the storage still has known here again; one that is bound already is as
        good.
        """
        content = f"{self.namespace}-{name}"
        spec: Object = {
            "deletionPolicy": "Retain",
            "driver": driver,
            "source": {"snapshotHandle": handle},
            "volumeSnapshotRef": {"name": name, "namespace": self.namespace},
        }
        meta: Object = {"name": content, "labels": dict(labels)}
        with contextlib.suppress(Conflict):
            self.kube.create(
                {
                    "apiVersion": SNAPSHOT_API_VERSION,
                    "kind": "VolumeSnapshotContent",
                    "metadata": meta,
                    "spec": spec,
                }
            )

        spec = {"source": {"volumeSnapshotContentName": content}}
        meta = {"name": name, "namespace": self.namespace, "labels": dict(labels)}
        with contextlib.suppress(Conflict):
            self.kube.create(
                {"apiVersion": SNAPSHOT_API_VERSION, "kind": "VolumeSnapshot", "metadata": meta, "spec": spec}
            )
        return self.wait_until_ready(name, labels)

    def wait_until_ready(self, name: str, labels: t.Mapping[str, str]) -> ReadySnapshot:
        """Wait until a snapshot can be used, and set it to outlive its namespace."""
        found = self._wait_for_status_field(name, "readyToUse")
        return self._retain_content(name, found["status"]["boundVolumeSnapshotContentName"], found, labels)

    def _wait_for_status_field(self, name: str, *fields: str) -> Object:
        """Return the VolumeSnapshot once it is bound and one of these status fields is set."""
        start = asked = time.monotonic()
        failing = 0.0
        behind = ""
        while True:
            self.waiter.check()
            found = self.require_snapshot(name)
            status = found.get("status", {})
            content = status.get("boundVolumeSnapshotContentName", "")
            if content and any(map(status.get, fields)):
                return found

            now = time.monotonic()
            if now - asked > DRIVER_ERROR_TIMEOUT_SECONDS:  # some drivers' words stay on the storage's side
                asked, behind = now, self._read_content_error(content)
            words = status.get("error", {}).get("message", "") or behind
            if not words:
                failing = 0.0
            elif not failing:
                failing = now
            if words and now - failing > DRIVER_ERROR_TIMEOUT_SECONDS:
                raise Refused("snapshot_failed", f"VolumeSnapshot {name}: {words}")

            if (
                now - start > SNAPSHOT_CONTROLLER_TIMEOUT_SECONDS
                and not status
                and not found["metadata"].get("finalizers")
            ):
                text = f"VolumeSnapshot {name}: no snapshot controller has looked at it for {SNAPSHOT_CONTROLLER_TIMEOUT_SECONDS:.0f} s"
                raise Refused("snapshot_failed", text, "install one, or bring it back; then run again")
            if now - start > self.waiter.timeout_seconds:
                text = f"VolumeSnapshot {name} is not ready after {self.waiter.timeout_seconds:.0f} s"
                raise TimedOut(text, "look after the snapshot controller and the driver; then run again")

            version = found["metadata"]["resourceVersion"]
            self.kube.wait_for_change("VolumeSnapshot", self.namespace, version, POLL_INTERVAL_SECONDS, name)

    def _read_content_error(self, content: str) -> str:
        """What a driver says of a snapshot beside its content, where that may be read."""
        live = None
        with contextlib.suppress(PcError):
            live = self.kube.get("VolumeSnapshotContent", content) if content else None
        return str((live or {}).get("status", {}).get("error", {}).get("message", ""))

    def require_snapshot(self, name: str) -> Object:
        """One that nobody is deleting.

        :raises Refused: somebody is, or has.
        """
        found = self.waiter.retry(lambda: self.kube.get("VolumeSnapshot", name, self.namespace))
        if found is None or "deletionTimestamp" in found["metadata"]:
            raise Refused("snapshot_gone", f"VolumeSnapshot {name} was deleted by somebody")
        return found

    def _retain_content(
        self, name: str, content: str, found: Object, labels: t.Mapping[str, str]
    ) -> ReadySnapshot:
        """Whatever the class says, this one is not deleted with its object."""
        patch = {"metadata": {"labels": dict(labels)}, "spec": {"deletionPolicy": "Retain"}}
        live = self._patch_content_or_fail(content, name, patch)
        return ReadySnapshot(
            name=name,
            content_name=content,
            handle=get_snapshot_handle(live) or "",
            driver=live["spec"]["driver"],
            creation_time=found.get("status", {}).get("creationTime", ""),
            restore_size_bytes=int(live.get("status", {}).get("restoreSize") or 0),
        )

    def annotate_content(self, content: str, snapshot: str, annotations: t.Mapping[str, str]) -> None:
        """Keep these words on the storage's side, where they outlive the namespace.

        :raises Refused: the content is gone, or another snapshot's.
        """
        self._patch_content_or_fail(content, snapshot, {"metadata": {"annotations": dict(annotations)}})

    def delete_snapshot(self, snapshot: Object, keep: bool = False) -> None:
        """Delete one with what the storage keeps of it, or (``keep``) only its objects here."""
        content = snapshot.get("status", {}).get("boundVolumeSnapshotContentName")
        if not content:
            content = f"snapcontent-{snapshot['metadata']['uid']}"
        name = snapshot["metadata"]["name"]
        uid = snapshot["metadata"]["uid"]
        # First: a run that ends here is finished by the next, which still finds the snapshot.
        self._patch_content(content, name, _build_deletion_policy_patch(keep), uid)
        self.kube.delete({**snapshot, "kind": "VolumeSnapshot"})
        self.delete_content(content, name, keep, uid)

    def delete_content(self, content: str, snapshot: str, keep: bool = False, uid: str = "") -> None:
        """Delete what stands for a snapshot in the storage, with it or (``keep``) without.

        :param snapshot: name of that VolumeSnapshot, and ``uid`` where it is known: a content that is
            another's stays as it is.
        """
        live = self._patch_content(content, snapshot, _build_deletion_policy_patch(keep), uid)
        if live is not None:
            self.kube.delete({**live, "kind": "VolumeSnapshotContent"})

    def delete_with_storage(self, objects: t.Iterable[Object]) -> None:
        """Delete what was made for a copy, in this order, with the volumes and snapshots behind it."""
        for each in objects:
            if each["kind"] == "VolumeSnapshot":
                self.delete_snapshot(each)
                continue
            if each["kind"] == "VolumeSnapshotContent":
                self.delete_content(each["metadata"]["name"], each["spec"]["volumeSnapshotRef"]["name"])
                continue
            if each["kind"] == "PersistentVolumeClaim":
                set_pv_to_delete_with_pvc(self.kube, each)
            self.kube.delete(each)

    def _patch_content_or_fail(self, content: str, snapshot: str, patch: Object) -> Object:
        live = self._patch_content(content, snapshot, patch)
        if live is None:
            text = f"VolumeSnapshotContent {content} is gone, or does not belong to {snapshot}"
            raise Refused("snapshot_gone", text)
        return live

    def _patch_content(self, content: str, snapshot: str, patch: Object, uid: str = "") -> Object | None:
        """Patch a content, which has no namespace, under the version that was seen to be our snapshot's; None
        where it is gone or is not.
        """

        def write() -> Object | None:
            live = self.kube.get("VolumeSnapshotContent", content) if content else None
            if live is None or not self._is_content_of_snapshot(live, snapshot, uid):
                return None
            meta = {**patch.get("metadata", {}), "resourceVersion": live["metadata"]["resourceVersion"]}
            try:
                return self.kube.merge_patch(
                    "VolumeSnapshotContent", "", content, {**patch, "metadata": meta}
                )
            except Conflict:
                raise
            except PcError:
                if self.kube.get("VolumeSnapshotContent", content) is not None:
                    raise
                return None  # the snapshot controller has been quicker

        return retry_on_conflict(write)

    def _is_content_of_snapshot(self, content: Object, snapshot: str, uid: str) -> bool:
        ref = content["spec"].get("volumeSnapshotRef") or {}
        same_name = (ref.get("namespace"), ref.get("name")) == (self.namespace, snapshot)
        another_uid = uid and ref.get("uid") not in (None, "", uid)
        return same_name and not another_uid


def _build_deletion_policy_patch(keep: bool) -> Object:
    return {"spec": {"deletionPolicy": "Retain" if keep else "Delete"}}


def get_snapshot_handle(content: Object) -> str | None:
    """The storage's own name of a snapshot."""
    status, source = content.get("status", {}), content["spec"].get("source", {})
    return status.get("snapshotHandle") or source.get("snapshotHandle")
