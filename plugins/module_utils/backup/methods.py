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
from . import manifest, restic, snapshot
from .manifest import BackupRef, Content, Signature, Stored


class Method(t.Protocol):
    """What a file has that keeps copies. ``where`` is always what its ``store`` has returned; a manifest has
    it under the method's name: see ``manifest.location``.
    """

    APART: bool  # it makes another copy of what was read, so that this has to be read back
    SECRET: bool  # its Jobs take a password from the movers' Secret
    PLACE: t.Mapping[str, type]  # what ``where`` has in any case

    # What it refuses

    def check(self, want: Options) -> None:
        """:raises BadInput: options that cannot work."""

    def prepare(self, runner: JobRunner, ref: BackupRef) -> None:
        """Called before anything is copied. :raises Refused: there is no place to keep it."""

    # Keeping

    def store(self, runner: JobRunner, ref: BackupRef, content: Content) -> Object:
        """Keeps it, and tells where. :raises Refused: it could not, or has not all of it."""

    def keep_manifest(self, runner: JobRunner, ref: BackupRef, paper: Object, seal: Signature) -> None:
        """Beside the data too, for the day when the namespace is gone. A method that is ``APART`` finds it in
        the ConfigMap ``ref.named("papers")``.
        """

    def manifests(self, kube: Kube, ref: BackupRef, runner: JobRunner | None) -> list[Stored]:
        """Backups of one StatefulSet whose manifest lies there. Without a runner no Job is run for it; with
        one, an id in ``ref`` is the only one that is wanted.
        """

    def holds(self, where: Object, obj: Object) -> bool:
        """Is this object, which carries a backup's label, part of the copy, so that it stays?"""

    def lost(self, kube: Kube, kept: t.Mapping[str, Object]) -> t.Iterable[str]:
        """Which copies are seen to be gone, without a Job. :param kept: any key -> where it is."""

    # Giving back, to a restore, a drill, and the proof of a backup

    def unusable(self, runner: JobRunner, ref: BackupRef, where: Object, clone: bool) -> str:
        """Why it cannot be read now, in words; empty where it can. :param clone: from another cluster."""

    def data_source(self, runner: JobRunner, ref: BackupRef, where: Object) -> str:
        """The VolumeSnapshot that claims for it are made of; empty where they are made empty."""

    def fill(
        self, runner: JobRunner, ref: BackupRef, where: Object, part: str, claim: str, place: Object | None
    ) -> None:
        """Brings it to a claim that was made so. It may be there in part already.

        :param part: names the Job. :param place: affinity of its pod.
        """

    # Forgetting

    def forget(
        self, runner: JobRunner, ref: BackupRef, now: str, old: t.Sequence[Object]
    ) -> t.Iterator[Object]:
        """Removes what it keeps of old backups; yields the manifest of each once nothing else is left of it.

        :param ref: of the newest backup. :param now: when that was made, RFC 3339.
        """


METHODS: t.Mapping[str, Method] = {"snapshot": snapshot, "restic": restic}


def of(paper: Object) -> tuple[Method, Object]:
    """The method that keeps a backup's copy, and where.

    :raises Refused: only a newer version knows it, or the manifest does not tell where.
    """
    name, where = manifest.location(paper)
    if name not in METHODS:
        text = (
            f"backup {paper.get('id')} is kept by method {name or 'none'}, which this version does not know"
        )
        raise Refused("manifest_unknown_schema", text)
    if not has_typed_keys(where, METHODS[name].PLACE):
        raise Refused("manifest_damaged", f"backup {paper.get('id')} does not say where its copy is")
    return METHODS[name], where
