# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures how long a volume copy takes on this cluster's storage, while all members keep running.

A snapshot takes a second on some storage and minutes on EBS, so no fixed estimate fits.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..cluster.model import EvaluatedState, Member, Pvc
from ..errors import Refused
from ..operation.copy_estimates import CopyTimings, format_copy_timings
from ..volumes.storage_timings import read_storage_timings, save_storage_timings
from .file_clone import FileCopier
from .snapshot_clone import VolumeCopier

SNAPSHOT_COPY, FILE_COPY = "snapshot-copy", "file-copy"  # the measurements' names in the annotations


@dataclass(frozen=True)
class StorageSpeed:
    """Reads, measures and stores the timings of one way to copy a member's volume."""

    copier: VolumeCopier
    source: Member  # a running member that has a PVC
    copies_files: bool = False
    target_node: str = ""  # the last node of the member that gets the copy; empty if it has none

    def read_stored_timings(self, annotations: t.Mapping[str, str]) -> CopyTimings | None:
        """Return the timings in the StatefulSet's annotations, or None if there are no usable timings."""
        try:
            storage = self._identify_storage()
        except Refused:  # the precondition checks report a missing VolumeSnapshotClass
            return None
        stored = read_storage_timings(
            annotations, self._measurement, storage, CopyTimings._fields, self.copier.kube.now()
        )
        return self._adjust_for_target(CopyTimings(**stored)) if stored else None

    def measure(self, state: EvaluatedState) -> CopyTimings:
        """Make a trial copy, delete it again, and store and return its timings. The run must own the Lease.

        :raises PcError: the trial copy failed, as the real copy would.
        """
        copier = self.copier
        copier.log("measuring the storage speed with a trial copy; no member is stopped for it")
        copier.delete_temporary_objects()
        if self.copies_files:
            timings = FileCopier(copier).time_trial_volume(self.source)
        else:
            timings = copier.time_trial_clone(self.source, state)
        copier.log(f"the storage takes {format_copy_timings(timings)}")
        return self.save(timings)

    def save(self, timings: CopyTimings) -> CopyTimings:
        """Store the timings of a copy for later runs, and return the timings to expect of the next copy."""
        self._write(timings._asdict())
        return self._adjust_for_target(timings)

    def forget(self) -> None:
        """Remove the stored timings, so that the next run measures again."""
        self._write({})

    @property
    def _measurement(self) -> str:
        return FILE_COPY if self.copies_files else SNAPSHOT_COPY

    def _write(self, seconds_by_step: t.Mapping[str, float]) -> None:
        observer = self.copier.observer
        save_storage_timings(
            self.copier.kube,
            observer.namespace,
            observer.name,
            self._measurement,
            self._identify_storage(),
            seconds_by_step,
        )

    def _identify_storage(self) -> str:
        """Return the StorageClass and, for a snapshot, the VolumeSnapshotClass that a copy uses."""
        pvc = t.cast(Pvc, self.source.pvc)
        if self.copies_files:
            return pvc.storage_class or ""
        return f"{pvc.storage_class}/{self.copier.find_snapshot_class(pvc)}"

    def _adjust_for_target(self, timings: CopyTimings) -> CopyTimings:
        """Count the clone twice if the seed can only be provisioned after the verification clone."""
        if self.copies_files or self.copier.can_provision_on_node(self.target_node):
            return timings
        return timings._replace(clone_seconds=2 * timings.clone_seconds)
