# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ways to keep a copy. Each is one file with the functions of ``Method``, and a row of ``METHODS``;
nothing else names one.
"""

from __future__ import annotations

import typing as t

from ..aliases import Object, Options
from ..copies.job_runner import JobRunner
from ..errors import Refused
from ..k8s.client import Kube
from ..untrusted import has_typed_keys
from . import manifests, restic, snapshot
from .manifests import BackupRef, CopySource, Signature, StoredBackup


class BackupMethod(t.Protocol):
    """What a file has that keeps copies. ``where`` is always what its ``store`` has returned; a manifest has
    it under the method's name: see ``manifest.location``.
    """

    STORES_SEPARATE_COPY: bool  # it makes another copy of what was read, so that this has to be read back
    NEEDS_SECRET: bool  # its Jobs take a password from the movers' Secret
    LOCATION_SCHEMA: t.Mapping[str, type]  # what ``where`` has in any case

    # What it refuses

    def validate_params(self, want: Options) -> None:
        """:raises BadInput: options that cannot work."""

    def prepare_storage(self, runner: JobRunner, ref: BackupRef) -> None:
        """Called before anything is copied. :raises Refused: there is no place to keep it."""

    # Keeping

    def store_copy(self, runner: JobRunner, ref: BackupRef, content: CopySource) -> Object:
        """Keeps it, and tells where. :raises Refused: it could not, or has not all of it."""

    def store_manifest(self, runner: JobRunner, ref: BackupRef, paper: Object, seal: Signature) -> None:
        """Beside the data too, for the day when the namespace is gone. A method that is ``APART`` finds it in
        the ConfigMap ``ref.named("papers")``.
        """

    def list_stored_backups(self, kube: Kube, ref: BackupRef, runner: JobRunner | None) -> list[StoredBackup]:
        """Backups of one StatefulSet whose manifest lies there. Without a runner no Job is run for it; with
        one, an id in ``ref`` is the only one that is wanted.
        """

    def is_part_of_copy(self, where: Object, obj: Object) -> bool:
        """Is this object, which carries a backup's label, part of the copy, so that it stays?"""

    def find_lost_copies(self, kube: Kube, kept: t.Mapping[str, Object]) -> t.Iterable[str]:
        """Which copies are seen to be gone, without a Job. :param kept: any key -> where it is."""

    # Giving back, to a restore, a drill, and the proof of a backup

    def explain_unreadable_copy(self, runner: JobRunner, ref: BackupRef, where: Object, clone: bool) -> str:
        """Why it cannot be read now, in words; empty where it can. :param clone: from another cluster."""

    def prepare_pvc_data_source(self, runner: JobRunner, ref: BackupRef, where: Object) -> str:
        """The VolumeSnapshot that claims for it are made of; empty where they are made empty."""

    def restore_into_pvc(
        self, runner: JobRunner, ref: BackupRef, where: Object, part: str, claim: str, place: Object | None
    ) -> None:
        """Brings it to a claim that was made so. It may be there in part already.

        :param part: names the Job. :param place: affinity of its pod.
        """

    # Forgetting

    def delete_backups(
        self, runner: JobRunner, ref: BackupRef, now: str, old: t.Sequence[Object]
    ) -> t.Iterator[Object]:
        """Removes what it keeps of old backups; yields the manifest of each once nothing else is left of it.

        :param ref: of the newest backup. :param now: when that was made, RFC 3339.
        """


METHODS: t.Mapping[str, BackupMethod] = {"snapshot": snapshot, "restic": restic}


def find_method_and_location(paper: Object) -> tuple[BackupMethod, Object]:
    """The method that keeps a backup's copy, and where.

    :raises Refused: only a newer version knows it, or the manifest does not tell where.
    """
    name, where = manifests.read_storage_location(paper)
    if name not in METHODS:
        text = (
            f"backup {paper.get('id')} is kept by method {name or 'none'}, which this version does not know"
        )
        raise Refused("manifest_unknown_schema", text)
    if not has_typed_keys(where, METHODS[name].LOCATION_SCHEMA):
        raise Refused("manifest_damaged", f"backup {paper.get('id')} does not say where its copy is")
    return METHODS[name], where
