# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies one member's volume, stores the copy and verifies it."""

from __future__ import annotations

import time
from dataclasses import dataclass, field, replace

from ..aliases import Object
from ..cluster.model import Member, Pvc
from ..copies import verification
from ..copies.mover_output import HashedFile
from ..errors import Refused, raise_first
from ..k8s.client import require_statefulset
from ..operation import disruption_budget
from ..volumes.observe import StorageObserver
from . import manifests, plan
from .manifests import CopySource
from .steps import BackupRun, CopyContext

# The server opened the copy, or tried to, and the copy cannot be used.
UNUSABLE_COPY_CODES = (*verification.UNSYNCED_DISK_CODES, "content_missing")


@dataclass
class VolumeCopy:
    """The copy of one volume. Call ``capture`` and then ``verify``.

    ``capture`` fixes the moment that the copy shows. It does as little else as the source allows, because
    the copies of one backup must be close together.
    """

    run: BackupRun
    member: Member
    source: str  # snapshot, cold or live
    previous_bytes: int | None  # of this member in the newest verified backup
    is_main: bool = True  # a restore can fall back on the main copy, so a defect in it fails the backup
    is_caught_up: bool = True
    source_pvc: Object = field(default_factory=dict)
    storage_location: Object = field(default_factory=dict)  # where the copy is stored; empty until it is
    files: tuple[HashedFile, ...] = ()
    raft_state: Object | None = None  # what the server found in the copy; None if it did not open the copy
    unusable_reason: str = ""  # why a restore must not use the copy
    _snapshot_name: str = ""
    _snapshot_requested_at: float = 0.0

    @property
    def is_required(self) -> bool:
        """Return whether the backup fails if this volume cannot be stored."""
        return self.is_caught_up and self.source == self.run.options.source

    def capture(self, attempt: int) -> None:
        """Take the snapshot, or read the files into the repository."""
        if self.source == "snapshot":
            self._take_snapshot(attempt)
        elif self.source == "cold":
            self._store_cold_copy()
        else:
            self._store_live_copy()

    def verify(self, main: CopyContext, statefulset: Object) -> None:
        """Store a snapshot if the method needs that, read the copy back, and let the server open it."""
        run = self.run
        try:
            if self.source == "snapshot":
                self._store_snapshot()
            if run.method.STORES_SEPARATE_COPY:
                run.delete_temporary_pvc(run.ref.object_name("source"))
                self._read_back_and_compare()
            if run.should_verify or self.source == "live":
                self._verify_with_server(
                    run.ref.object_name("proof" if run.method.STORES_SEPARATE_COPY else "source"),
                    main,
                    statefulset,
                )
        finally:
            for part in ("source", "proof"):
                run.delete_temporary_pvc(run.ref.object_name(part))

    def to_manifest(self) -> Object:
        """Return the manifest's keys that describe this volume, apart from its files."""
        return {"data": self.storage_location, "source": self.source_pvc, "opened": self.raft_state}

    def _find_pvc(self) -> Pvc:
        store = self.run.store
        found = plan.find_member_pvc(
            StorageObserver(self.run.kube, store.namespace, store.name).observe(), self.member
        )
        if found is None:
            raise Refused("claim_missing", f"member {self.member.ordinal} has no PVC")
        return found

    def _take_snapshot(self, attempt: int) -> None:
        run = self.run
        self._snapshot_name = run.ref.object_name(f"s{attempt}")
        pvc = self.member.pvc.name if self.member.pvc else ""
        is_running = bool(self.member.pod and self.member.pod.container_running)
        settling = run.disk_sync_seconds if is_running else 0
        with verification.keep_disk_synced(
            run.runner, run.ref.object_name(f"sync{attempt}"), self.member, settling
        ):
            self._snapshot_requested_at = time.monotonic()
            run.snapshots.create_and_wait_until_taken(
                self._snapshot_name, pvc, run.snapshot_class, run.ref.labels
            )

    def _store_snapshot(self) -> None:
        run = self.run
        taken = run.snapshots.wait_until_ready(self._snapshot_name, run.ref.labels)
        run.step_seconds["snapshot"] = round(time.monotonic() - self._snapshot_requested_at, 2)
        run.step_seconds["ready"] = round(time.monotonic() - run.started_at, 2)
        run.log(f"snapshot {taken.name}: ready, and no raft term has changed")

        pvc = self._find_pvc()
        self.source_pvc = plan.describe_source_pvc(self.member, pvc, taken.driver, taken.handle)
        clone = run.create_temporary_pvc("source", self.source_pvc, taken.name, taken.restore_size_bytes)
        with run.with_abort_check(lambda: run.snapshots.require_snapshot(taken.name)):
            self.files = run.list_and_check_files(clone, self.previous_bytes)
            self.storage_location = run.store_copy(
                CopySource(clone, self.files, pvc.name, volume_snapshot=taken)
            )

    def _store_cold_copy(self) -> None:
        """Stop the member, read its volume, and start the member again."""
        run = self.run
        pvc = self._find_pvc()
        self.source_pvc = plan.describe_source_pvc(self.member, pvc, "", "")
        raise_first(run.log_window_monitor.check_before_stop(self.member.ordinal))

        cluster = run.kube, run.store.namespace, run.store.name
        # The PodDisruptionBudget of a scaled-in StatefulSet would allow one more eviction.
        with disruption_budget.block_evictions_temporarily(*cluster, run.log):
            try:
                run.scaler.stop_last_member(require_statefulset(*cluster))
                with run.with_abort_check(run.log_window_monitor.check_log_window):
                    self.files = run.list_and_check_files(pvc.name, self.previous_bytes)
                    self.storage_location = run.store_copy(CopySource(pvc.name, self.files, pvc.name))
            finally:
                run.scaler.restart_stopped_member()

    def _store_live_copy(self) -> None:
        """Read the files while the server writes them. Only opening such a copy shows whether it works."""
        pvc = self._find_pvc()
        if self.member.pod is None:
            raise Refused("claim_missing", f"member {self.member.ordinal} has no pod that mounts its PVC")
        node = self.member.pod.node
        self.source_pvc = plan.describe_source_pvc(self.member, pvc, "", "")
        self.run.list_and_check_files(pvc.name, self.previous_bytes, node)
        self.storage_location = self.run.store_copy(CopySource(pvc.name, (), pvc.name, node))

    def _read_back_and_compare(self) -> None:
        """Restore the copy from the repository into the PVC ``proof``, and compare every file."""
        if self.source == "live":
            self.files = self.run.read_back_stored_files(self.source_pvc, self.storage_location)
        elif self.run.should_verify:
            found = self.run.read_back_stored_files(self.source_pvc, self.storage_location)
            wrong = manifests.list_file_differences({"files": manifests.build_file_rows(self.files)}, found)
            if wrong:
                text = f"what the repository gives back is not what was stored: {wrong[0]}"
                raise Refused("data_damaged", text)
            self.run.log("the repository gives back every file as it was")

    def _verify_with_server(self, pvc: str, main: CopyContext, statefulset: Object) -> None:
        is_live = self.source == "live"
        copied = replace(main, member=self.member, is_caught_up=self.is_caught_up, was_read_live=is_live)
        try:
            self.raft_state = self.run.verify_with_server(pvc, copied, statefulset)
        except Refused as refused:
            # The caller repeats the backup with synced disks after such a failure.
            can_sync = self.is_required and self.source == "snapshot" and not self.run.disk_sync_seconds
            is_retried = can_sync and refused.reason in verification.UNSYNCED_DISK_CODES
            if self.is_main or is_retried or refused.reason not in UNUSABLE_COPY_CODES:
                raise
            self.unusable_reason = str(refused)
