# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The backups of one cluster: their manifests, the key that signs them, and what is removed."""

from __future__ import annotations

import base64
import contextlib
import os
import secrets
from dataclasses import dataclass, replace

from ..aliases import Log, Object
from ..cluster.model import Reason
from ..copies.job_runner import JobRunner
from ..errors import BadInput, Conflict, PcError, Refused
from ..k8s.client import Kube
from . import catalog, manifests, methods
from .catalog import RetentionCandidate, RetentionPolicy
from .manifests import (
    BACKUP_LABEL,
    RESTORE_TEST_FILE,
    STATE_COMPLETE,
    STATE_LABEL,
    STATE_UNFINISHED,
    STATEFULSET_LABEL,
    BackupRef,
    Signature,
    SigningKeys,
    StoredBackup,
)
from .methods import METHODS
from .protected_objects import KINDS_IN_DELETION_ORDER, ProtectedObjects

SIGNING_KEY_ENTRY = "key"
INVALID_KEY_HINT = (
    "put the copy back that you kept, or name it with ``signing_key_file`` (``pc_backup_signing_key_file``)"
)
UNFINISHED_MANIFEST_SUFFIX = "papers"  # part of a manifest that Jobs still store


@dataclass(frozen=True)
class BackupStore:
    """The papers of one cluster."""

    kube: Kube
    namespace: str
    name: str

    # The keys

    def read_signing_keys(self, path: str | None) -> SigningKeys | None:
        """The keys that manifests may be signed with: of a file, else of the Secret ``NAME-backup-key``,
        where the entry ``key`` comes first. None where there is neither.

        :raises BadInput: the file cannot be read, or has one that is too short. :raises Refused: the Secret
            has such a one, or none.
        """
        if path:
            return _read_key_file(path)

        name = self._key_secret_name
        live = self.kube.get("Secret", name, self.namespace)
        if live is None:
            return None
        data = live.get("data") or {}
        found: SigningKeys = ()
        for entry in sorted(data, key=lambda entry: (entry != SIGNING_KEY_ENTRY, entry)):
            try:
                found += manifests.parse_signing_keys(base64.b64decode(data[entry]))
            except ValueError as exc:
                raise Refused(
                    "signing_key_invalid", f"Secret {name}, entry {entry}: {exc}", INVALID_KEY_HINT
                ) from exc
        if SIGNING_KEY_ENTRY not in data:
            raise Refused(
                "signing_key_invalid", f"Secret {name} has no entry {SIGNING_KEY_ENTRY}", INVALID_KEY_HINT
            )
        return found

    def create_signing_key(self) -> SigningKeys:
        """Make the Secret with a new key, unless somebody just has; returns what is in it."""
        letters = secrets.token_hex(32)  # so that a copy in a file is the same
        data = {SIGNING_KEY_ENTRY: base64.b64encode(letters.encode()).decode()}
        meta = {
            "name": self._key_secret_name,
            "namespace": self.namespace,
            "labels": {STATEFULSET_LABEL: self.name},
        }
        with contextlib.suppress(Conflict):
            self.kube.create(
                {"apiVersion": "v1", "kind": "Secret", "metadata": meta, "type": "Opaque", "data": data}
            )
        return self.read_signing_keys(None) or ()

    @property
    def _key_secret_name(self) -> str:
        return f"{self.name}-backup-key"

    # The papers

    def list_backups(
        self, known: SigningKeys | None, runner: JobRunner | None = None, wanted: str = ""
    ) -> list[StoredBackup]:
        """Every backup that the cluster or its storage knows, the newest first; one in both is told once.

        :param known: the keys that a manifest may be signed with. :param runner: asks the movers' repository
            too; :param wanted: there for this id alone.
        :raises PcError: it could not be read.
        """
        ref = BackupRef(self.namespace, self.name, wanted)
        beside: list[StoredBackup] = []
        for method in METHODS.values():
            beside += method.list_stored_backups(self.kube, ref, runner)
        return self._mark_lost_backups(
            catalog.merge_backup_lists(self.list_configmap_backups(), beside, known)
        )

    def _mark_lost_backups(self, papers: list[StoredBackup]) -> list[StoredBackup]:
        """The same; a paper outlives its copy, as where somebody has deleted the snapshots."""
        kept: dict[str, dict[str, Object]] = {name: {} for name in METHODS}
        for each in papers:
            for number, volume in enumerate(manifests.list_volumes(each.manifest)):
                method, where = manifests.read_storage_location(volume)
                if method in kept:
                    kept[method][f"{each.id}/{number}"] = where

        lost: set[str] = set()
        for name, copies in kept.items():
            lost.update(key.rpartition("/")[0] for key in METHODS[name].find_lost_copies(self.kube, copies))
        return [replace(each, is_data_lost=each.id in lost) for each in papers]

    def list_configmap_backups(self) -> list[StoredBackup]:
        """Those that have a ConfigMap. Its name tells of which backup, and whether that was finished: a label
        can be changed by whoever may edit ConfigMaps, and a name by nobody.
        """
        found = self.kube.list_objects(
            "ConfigMap", self.namespace, f"{STATEFULSET_LABEL}={self.name},{BACKUP_LABEL}"
        ).items
        told = []
        for each in found:
            name = each["metadata"]["name"]
            part = manifests.parse_object_name_suffix(self.name, name)
            if part is None:
                continue

            backup = manifests.BACKUP_ID_PATTERN.findall(name)[-1]
            texts = each.get("data") or {}
            told.append(manifests.parse_stored_backup(texts, backup, "cluster", finished=not part))
        return sorted(told, key=lambda each: each.is_finished)  # of two with one id the last is what counts

    def write_manifest(self, paper: Object, seal: Signature, finished: bool) -> str:
        """Keep a paper in the cluster; returns the ConfigMap's name. One that is not ``finished`` is only
        there for the Jobs that store it, under a name of its own.

        :raises Refused: it is too large for one.
        """
        backup = paper["id"]
        texts = manifests.serialize_manifest(paper, seal)
        size = sum(map(len, texts.values()))
        if size > manifests.MAX_MANIFEST_BYTES:
            text = f"the manifest has {size} bytes: it lists {manifests.count_files(paper)} files"
            raise Refused("manifest_too_large", text)

        name = manifests.build_object_name(self.name, backup, "" if finished else UNFINISHED_MANIFEST_SUFFIX)
        labels = {
            **manifests.build_backup_labels(self.name, backup),
            STATE_LABEL: STATE_COMPLETE if finished else STATE_UNFINISHED,
        }
        meta = {"name": name, "namespace": self.namespace, "labels": labels}
        self.kube.apply(
            {"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": texts}, force=True
        )
        return name

    def record_restore_test(self, backup: StoredBackup, proof: str) -> None:
        """Note beside a paper that a cluster was restored from it."""
        name = manifests.build_object_name(self.name, backup.id)
        if self.kube.get("ConfigMap", name, self.namespace) is not None:
            self.kube.merge_patch("ConfigMap", self.namespace, name, {"data": {RESTORE_TEST_FILE: proof}})

    # What was left behind

    def list_leftover_objects(self, known: SigningKeys | None, only: str = "") -> list[Object]:
        """Objects of backups that were never finished, and tools of those that were, in the order in which
        they may be removed.

        :param known: the keys that a manifest may be signed with. :param only: the id of one backup.
        """
        papers = self.list_configmap_backups()
        any_backup = BackupRef(self.namespace, self.name, "")
        for method in METHODS.values():
            papers += method.list_stored_backups(self.kube, any_backup, None)

        made = [each for kind in KINDS_IN_DELETION_ORDER for each in self._list_backup_objects(kind, only)]
        protected = ProtectedObjects(self.name, papers, known, made)
        return [each for each in made if not protected.is_protected(each)]

    def _list_backup_objects(self, kind: str, backup: str = "") -> list[Object]:
        """What a backup, or any, has made of a kind."""
        selector = f"{STATEFULSET_LABEL}={self.name},{BACKUP_LABEL}"
        if backup:
            selector += f"={backup}"
        made = []
        for each in self.kube.list_objects(kind, self.namespace, selector).items:
            snapshot = each.get("spec", {}).get("volumeSnapshotRef")
            # A Job's pods go with it, a little later.
            going = "deletionTimestamp" in each["metadata"] or _is_owned_by_job(each)
            if not going and (snapshot is None or snapshot["namespace"] == self.namespace):
                made.append(each)
        return made

    # What the rules let go

    def apply_retention(
        self, runner: JobRunner, rules: RetentionPolicy, known: SigningKeys, latest: Object, say: Log
    ) -> tuple[list[str], list[Reason]]:
        """Called after a good backup only, and among those that were kept in the same way and place as this
        ``latest``. Ids of what was removed, and what kept others from it.

        A manifest that is not as it was signed neither protects another backup nor is a reason to delete
        anything. What cannot be removed now is told, and is tried again by the next.
        """
        if not rules.is_enabled:
            return [], []
        ref = BackupRef(self.namespace, self.name, latest["id"])
        gone = []

        try:
            old = self._list_expired_manifests(rules, known, latest)
            method, _where = methods.find_method_and_location(latest)
            for paper in method.delete_backups(runner, ref, latest["created"], old):
                self._delete_manifest(paper["id"])
                gone.append(paper["id"])
                say(f"removed {paper['id']}, as the rules say")
        except PcError as exc:
            return [], [Reason("retention_failed", f"old backups could not be removed: {exc}")]
        return gone, []

    def _list_expired_manifests(
        self, rules: RetentionPolicy, known: SigningKeys, latest: Object
    ) -> list[Object]:
        """Manifests of the backups that may go."""
        papers = {}
        kept = []
        for backup in self.list_backups(known):
            wrong = catalog.find_problem_code(backup, known)
            if wrong in ("", "backup_unverified") and _read_method_and_repository(
                backup.manifest
            ) == _read_method_and_repository(latest):
                papers[backup.id] = backup.manifest
                good = not wrong and not backup.is_data_lost
                complete = manifests.restores_every_member(backup.manifest)
                kept.append(RetentionCandidate(backup.id, backup.manifest["created"], good, complete))

        return [papers[backup] for backup in catalog.select_expired_ids(kept, rules)]

    def _delete_manifest(self, backup: str) -> None:
        """Remove a manifest."""
        live = self.kube.get("ConfigMap", manifests.build_object_name(self.name, backup), self.namespace)
        if live is not None:
            self.kube.delete({**live, "kind": "ConfigMap"})


def _read_key_file(path: str) -> SigningKeys:
    """The keys that a file holds."""
    try:
        with open(os.path.expanduser(path), "rb") as file:
            return manifests.parse_signing_keys(file.read())
    except OSError as exc:
        why = f"cannot be read: {exc.strerror}"
        raise BadInput("signing_key_file", path, why, "name a file with at least 16 bytes") from exc
    except ValueError as exc:
        hint = "name one with at least 16 random bytes in each line: ``openssl rand -hex 32``"
        raise BadInput("signing_key_file", path, str(exc), hint) from exc


def _read_method_and_repository(paper: Object) -> tuple[str, str]:
    """The method, and the repository where it has one."""
    name, where = manifests.read_storage_location(paper)
    return name, str(where.get("repository", ""))


def _is_owned_by_job(obj: Object) -> bool:
    return any(owner.get("kind") == "Job" for owner in obj["metadata"].get("ownerReferences", []))
