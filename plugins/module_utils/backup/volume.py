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
from . import manifest, plan
from .make import BackupRun, Copy
from .manifest import Content

# The server opened the copy, or tried to, and the copy cannot be used.
DEFECTS = (*verification.UNSYNCED_DISK_CODES, "content_missing")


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
    pvc: Object = field(default_factory=dict)
    data: Object = field(default_factory=dict)  # where the copy is stored; empty until it is
    files: tuple[HashedFile, ...] = ()
    opened: Object | None = None  # what the server found in the copy; None if it did not open the copy
    defect: str = ""  # why a restore must not use the copy
    _snapshot: str = ""
    _requested_at: float = 0.0

    @property
    def is_required(self) -> bool:
        """Return whether the backup fails if this volume cannot be stored."""
        return self.is_caught_up and self.source == self.run.wish.source

    def capture(self, attempt: int) -> None:
        """Take the snapshot, or read the files into the repository."""
        if self.source == "snapshot":
            self._take_snapshot(attempt)
        elif self.source == "cold":
            self._store_stopped()
        else:
            self._store_running()

    def verify(self, main: Copy, statefulset: Object) -> None:
        """Store a snapshot if the method needs that, read the copy back, and let the server open it."""
        run = self.run
        try:
            if self.source == "snapshot":
                self._store_snapshot()
            if run.method.APART:
                run.drop(run.ref.named("source"))
                self._read_back()
            if run.verify or self.source == "live":
                self._open(run.ref.named("proof" if run.method.APART else "source"), main, statefulset)
        finally:
            for part in ("source", "proof"):
                run.drop(run.ref.named(part))

    def to_manifest(self) -> Object:
        """Return the manifest's keys that describe this volume, apart from its files."""
        return {"data": self.data, "source": self.pvc, "opened": self.opened}

    def _find_pvc(self) -> Pvc:
        store = self.run.store
        found = plan.claim_of(
            StorageObserver(self.run.kube, store.namespace, store.name).observe(), self.member
        )
        if found is None:
            raise Refused("claim_missing", f"member {self.member.ordinal} has no PVC")
        return found

    def _take_snapshot(self, attempt: int) -> None:
        run = self.run
        self._snapshot = run.ref.named(f"s{attempt}")
        pvc = self.member.pvc.name if self.member.pvc else ""
        is_running = bool(self.member.pod and self.member.pod.container_running)
        settling = run.settling if is_running else 0
        with verification.keep_disk_synced(
            run.runner, run.ref.named(f"sync{attempt}"), self.member, settling
        ):
            self._requested_at = time.monotonic()
            run.snapshots.create_and_wait_until_taken(self._snapshot, pvc, run.snapshot_class, run.ref.labels)

    def _store_snapshot(self) -> None:
        run = self.run
        taken = run.snapshots.wait_until_ready(self._snapshot, run.ref.labels)
        run.seconds["snapshot"] = round(time.monotonic() - self._requested_at, 2)
        run.seconds["ready"] = round(time.monotonic() - run.began, 2)
        run.say(f"snapshot {taken.name}: ready, and no raft term has changed")

        pvc = self._find_pvc()
        self.pvc = plan.source(self.member, pvc, taken.driver, taken.handle)
        clone = run.claim("source", self.pvc, taken.name, taken.restore_size_bytes)
        with run.needing(lambda: run.snapshots.require_snapshot(taken.name)):
            self.files = run.listed(clone, self.previous_bytes)
            self.data = run.keep(Content(clone, self.files, pvc.name, taken=taken))

    def _store_stopped(self) -> None:
        """Stop the member, read its volume, and start the member again."""
        run = self.run
        pvc = self._find_pvc()
        self.pvc = plan.source(self.member, pvc, "", "")
        raise_first(run.absence.refusals(self.member.ordinal))

        cluster = run.kube, run.store.namespace, run.store.name
        # The PodDisruptionBudget of a scaled-in StatefulSet would allow one more eviction.
        with disruption_budget.block_evictions_temporarily(*cluster, run.say):
            try:
                run.cold.send(require_statefulset(*cluster))
                with run.needing(run.absence.check):
                    self.files = run.listed(pvc.name, self.previous_bytes)
                    self.data = run.keep(Content(pvc.name, self.files, pvc.name))
            finally:
                run.cold.bring()

    def _store_running(self) -> None:
        """Read the files while the server writes them. Only opening such a copy shows whether it works."""
        pvc = self._find_pvc()
        if self.member.pod is None:
            raise Refused("claim_missing", f"member {self.member.ordinal} has no pod that mounts its PVC")
        node = self.member.pod.node
        self.pvc = plan.source(self.member, pvc, "", "")
        self.run.listed(pvc.name, self.previous_bytes, node)
        self.data = self.run.keep(Content(pvc.name, (), pvc.name, node))

    def _read_back(self) -> None:
        """Restore the copy from the repository into the PVC ``proof``, and compare every file."""
        if self.source == "live":
            self.files = self.run.read_back(self.pvc, self.data)
        elif self.run.verify:
            found = self.run.read_back(self.pvc, self.data)
            wrong = manifest.differences({"files": manifest.rows(self.files)}, found)
            if wrong:
                text = f"what the repository gives back is not what was stored: {wrong[0]}"
                raise Refused("data_damaged", text)
            self.run.say("the repository gives back every file as it was")

    def _open(self, pvc: str, main: Copy, statefulset: Object) -> None:
        is_live = self.source == "live"
        copied = replace(main, member=self.member, is_caught_up=self.is_caught_up, was_read_live=is_live)
        try:
            self.opened = self.run.opened(pvc, copied, statefulset)
        except Refused as refused:
            # The caller repeats the backup with synced disks after such a failure.
            can_sync = self.is_required and self.source == "snapshot" and not self.run.settling
            is_retried = can_sync and refused.reason in verification.UNSYNCED_DISK_CODES
            if self.is_main or is_retried or refused.reason not in DEFECTS:
                raise
            self.defect = str(refused)
