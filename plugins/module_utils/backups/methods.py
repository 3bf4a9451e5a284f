# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Defines the interface of a backup storage method, and the table of all methods.

Each method is a module that implements ``BackupMethod`` and has an entry in ``METHODS``. No other code refers
to a method by name.
"""

from __future__ import annotations

import typing as t
from collections.abc import Iterator, Mapping, Sequence

from ..base.aliases import Object
from ..base.errors import Refused
from ..base.options import ModuleOptions
from ..copies.job_runner import JobRunner
from ..k8s.client import Kube
from ..records.manifest import Manifest
from ..records.names import BackupRef
from ..records.signed_manifest import SignedManifest
from ..records.volumes import HashedFile, Location, Volume
from . import restic, snapshot
from .manifests import CopySource, StoredBackup, StoredCopy


class BackupMethod(t.Protocol):
    """The interface of a backup storage method, such as restic or VolumeSnapshots.

    A ``location`` argument says where a volume copy is stored. It is always a value that the same method's
    ``store_copy`` returned. The backup manifest keeps the location under the method's name.
    """

    STORES_SEPARATE_COPY: bool  # the method stores a second copy of the data, which must be read back
    NEEDS_SECRET: bool  # the method's Jobs read a password from the mover Secret
    LOCATION_FIELDS: tuple[str, ...]  # the fields of a Location that must not be empty

    # Preconditions

    def validate_params(self, params: ModuleOptions) -> None:
        """Check the module parameters that this method uses.

        :raises BadInput: a parameter is invalid for this method.
        """

    def check_storage_access(self, runner: JobRunner) -> None:
        """Check, without writing anything, that the Jobs have what they need to use the storage.

        :raises Refused: the Jobs cannot use the storage.
        """

    def prepare_storage(self, runner: JobRunner, ref: BackupRef) -> bool:
        """Prepare the backup storage before any data is copied. Return whether it had to be created.

        :raises Refused: the storage is not usable.
        """

    def repair_storage(self, runner: JobRunner, ref: BackupRef) -> None:
        """Make new copies independent of stored data that is damaged or missing.

        :raises PcError: the repair has failed.
        """

    # Storing

    def store_copy(self, runner: JobRunner, ref: BackupRef, source: CopySource) -> StoredCopy:
        """Store the copy of a volume.

        :raises Refused: the copy could not be stored completely.
        """

    def store_manifest(
        self, runner: JobRunner, ref: BackupRef, manifest: Manifest, signed: SignedManifest
    ) -> set[str] | None:
        """Store the backup manifest with the data, so that it survives the deletion of the namespace.

        If the method sets ``STORES_SEPARATE_COPY``, the caller has already written the manifest to a
        temporary ConfigMap that Jobs can mount. Its name ends in ``manifests.UNFINISHED_MANIFEST_SUFFIX``.

        Return the IDs of all copies in the repository, if the same pod has listed them; otherwise None.
        """

    def list_stored_backups(self, kube: Kube, ref: BackupRef, runner: JobRunner | None) -> list[StoredBackup]:
        """Return the StatefulSet's backups whose manifests are in this method's storage.

        :param runner: None means that no Job may run. With a runner, a non-empty ``ref.id`` limits the search
            to that backup, and ``LATEST`` allows leaving out those that cannot be the newest usable one.
        """

    def is_part_of_copy(self, location: Location, obj: Object) -> bool:
        """Return whether an object with a backup label belongs to the stored copy and must be kept."""

    def find_copies(
        self,
        kube: Kube,
        ref: BackupRef,
        locations: Mapping[str, Location],
        runner: JobRunner | None,
        listed_ids: set[str] | None = None,
    ) -> dict[str, bool]:
        """Return whether each stored copy still exists. Leave out the copies that cannot be checked.

        :param locations: the location of each copy, under a key that the caller chooses.
        :param runner: None means that no Job may run.
        :param listed_ids: what ``store_manifest`` has just returned, which saves a Job.
        """

    # Reading, for a restore, a restore test or the verification of a backup

    def explain_unreadable_copies(
        self, runner: JobRunner, ref: BackupRef, locations: Sequence[Location], is_clone: bool
    ) -> list[str]:
        """Return for each stored copy why it cannot be read now, or an empty string if it can.

        :param is_clone: whether the backup comes from another cluster.
        """

    def prepare_pvc_data_source(self, runner: JobRunner, ref: BackupRef, location: Location) -> str:
        """Return the name of the VolumeSnapshot that restored PVCs must use as their data source.

        Return an empty string if this method restores into empty PVCs.
        """

    def restore_into_pvc(
        self,
        runner: JobRunner,
        ref: BackupRef,
        location: Location,
        job_suffix: str,
        pvc: str,
        affinity: Object | None,
    ) -> tuple[HashedFile, ...]:
        """Write the stored copy into a PVC, and return the files that the PVC then has, with their hashes.

        The PVC was created as ``prepare_pvc_data_source`` specifies, and may already have part of the data.

        :param job_suffix: the last part of the Job's name.
        :param affinity: the affinity of the Job's pod.
        """

    # Deleting

    def delete_backups(
        self, runner: JobRunner, ref: BackupRef, now: str, expired: Sequence[Manifest]
    ) -> Iterator[Manifest]:
        """Delete the stored data of expired backups, and yield each manifest once its data is deleted.

        :param ref: names the Jobs.
        :param now: when the newest backup was created, in RFC 3339 format.
        :raises PcError: some data was not deleted.
        """


METHODS: Mapping[str, BackupMethod] = {"snapshot": snapshot, "restic": restic}
DEFAULT_METHOD, REPOSITORY_METHOD = "snapshot", "restic"


def find_storage_method(backup_id: str, volume: Volume) -> BackupMethod:
    """Return the method that stores a copy.

    :raises Refused: this version does not know the method, or the manifest has no valid location.
    """
    method = METHODS.get(volume.storage_method)
    if method is None:
        text = (
            f"Cannot use backup {backup_id}: this version of the collection does not support its"
            f" storage method ({volume.storage_method or 'none'})."
        )
        raise Refused("manifest_unknown_schema", text)
    if not all(getattr(volume.location, name) for name in method.LOCATION_FIELDS):
        text = f"Cannot use backup {backup_id}: its manifest has no valid storage location."
        raise Refused("manifest_damaged", text)
    return method
