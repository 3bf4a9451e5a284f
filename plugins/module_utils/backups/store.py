# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and writes one cluster's backup manifests and signing keys."""

from __future__ import annotations

import base64
import contextlib
import os
import secrets
from collections.abc import Iterable
from dataclasses import dataclass, replace

from ..base.aliases import Object
from ..base.errors import BadInput, Conflict, PcError, Refused
from ..cluster import names
from ..copies.job_runner import JobRunner
from ..k8s.client import Kube
from ..records.journal import get_backup_id_of_unfinished_restore
from ..records.manifest import Manifest
from ..records.names import (
    BACKUP_ID_PATTERN,
    BACKUP_LABEL,
    STATEFULSET_LABEL,
    BackupRef,
    build_backup_labels,
    build_object_name,
    get_restore_journal_config_map_name,
    parse_object_name_suffix,
)
from ..records.signed_manifest import (
    MAX_MANIFEST_BYTES,
    SignedManifest,
    SigningKeys,
    accept_guessable_keys,
    read_restore_test_time,
)
from ..records.volumes import Location
from . import catalog, key_files, manifests
from .manifests import RESTORE_TEST_FILE, STATE_COMPLETE, STATE_LABEL, STATE_UNFINISHED, StoredBackup
from .methods import METHODS
from .protected_objects import KINDS_IN_DELETION_ORDER, ProtectedObjects

SIGNING_KEY_ENTRY = "key"
INVALID_KEY_HINT = (
    "Restore the signing key Secret from your copy of the key, or set ``pc_backup_signing_key_file`` to a"
    " file that contains the key. To switch to a new key instead, move the old key to another entry of the"
    " Secret, where it still verifies older backups. Then store the output of ``openssl rand -hex 32`` in"
    " the entry 'key'."
)
INVALID_KEY_FILE_HINT = (
    "Set ``pc_backup_signing_key_file`` to a file with at least 16 random bytes on each line. To generate a"
    " key, run ``openssl rand -hex 32``. Keep the old file while backups exist that were signed with it."
)


@dataclass(frozen=True)
class BackupStore:
    """Access to the backup manifests and signing keys of one cluster."""

    kube: Kube
    namespace: str
    name: str

    # Signing keys

    def read_signing_keys(self, path: str | None) -> SigningKeys | None:
        """Return the keys from the file at ``path``, or else from the Secret ``NAME-backup-key``.

        The first key can sign a new backup. Return None if no path is given and the Secret does not exist.

        :raises BadInput: the file cannot be read, or has no key that can sign.
        :raises Refused: the Secret has no entry ``key``, or that entry has no key that can sign.
        """
        keys, error = self._read_keys(path)
        if error:
            raise error
        return keys

    def read_verification_keys(self, path: str | None) -> SigningKeys | None:
        """Return the same keys as ``read_signing_keys``, even if none of them can sign a new backup.

        An earlier release may have signed with such a key. Call ``reject_unusable_keys`` with the backups.
        """
        keys, error = self._read_keys(path)
        if error and not keys:
            raise error
        return keys

    def reject_unusable_keys(
        self, path: str | None, keys: SigningKeys | None, backups: Iterable[StoredBackup]
    ) -> None:
        """Raise the error of ``read_signing_keys`` if the keys can neither sign nor verify any backup.

        Without this check, a wrong key file would make every backup look forged.
        """
        if not keys or not isinstance(keys[0], key_files.LegacyKey):
            return
        if not any(each.stored.is_signed_by(accept_guessable_keys(keys)) for each in backups):
            self.read_signing_keys(path)

    def _read_keys(self, path: str | None) -> tuple[SigningKeys | None, PcError | None]:
        """Return the keys, and the error to report if none of them can sign a new backup."""
        if path:
            keys, problem = _read_key_file(path)
            error = BadInput("signing_key_file", path, problem, INVALID_KEY_FILE_HINT) if problem else None
            return keys, error

        name = names.get_signing_key_secret_name(self.name)
        secret = self.kube.get("Secret", name, self.namespace)
        if secret is None:
            return None, None
        entries = {
            entry: key_files.parse_key_file(base64.b64decode(value))
            for entry, value in sorted((secret.get("data") or {}).items())
        }
        if SIGNING_KEY_ENTRY not in entries:
            raise Refused(
                "signing_key_invalid",
                f"Cannot read the backup signing key: Secret {name} has no entry '{SIGNING_KEY_ENTRY}'.",
                INVALID_KEY_HINT,
            )

        first = entries.pop(SIGNING_KEY_ENTRY)
        found = (key for entry in (first, *entries.values()) for key in entry.keys)
        keys = tuple(
            sorted(found, key=lambda key: isinstance(key, key_files.ProseKey))
        )  # the first one signs
        if not first.problem:
            return keys, None
        message = f"Cannot use entry '{SIGNING_KEY_ENTRY}' of Secret {name} as a signing key: {first.problem}"
        return keys, Refused("signing_key_invalid", message, INVALID_KEY_HINT)

    def create_signing_key(self) -> SigningKeys:
        """Create the Secret with a random signing key unless it exists, and return the Secret's keys."""
        hex_key = secrets.token_hex(32)  # text, so that the key stays the same when saved to a file
        data = {SIGNING_KEY_ENTRY: base64.b64encode(hex_key.encode()).decode()}
        metadata = {
            "name": names.get_signing_key_secret_name(self.name),
            "namespace": self.namespace,
            "labels": {STATEFULSET_LABEL: self.name},
        }
        with contextlib.suppress(Conflict):
            self.kube.create(
                {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "type": "Opaque", "data": data}
            )
        return self.read_signing_keys(None) or ()

    # Manifests

    def list_backups(
        self, signing_keys: SigningKeys | None, runner: JobRunner | None = None, backup_id: str = ""
    ) -> list[StoredBackup]:
        """Return every backup known to the cluster or the backup storage, newest first and without repeats.

        :param runner: if given, Jobs also search the repository.
        :param backup_id: limits the search of the repository to this backup, or to what ``latest`` needs.
        :raises PcError: the backups could not be read.
        """
        ref = BackupRef(self.namespace, self.name, backup_id)
        from_storage: list[StoredBackup] = []
        for method in METHODS.values():
            from_storage += method.list_stored_backups(self.kube, ref, runner)
        backups = catalog.merge_backup_lists(self.list_backups_from_configmaps(), from_storage, signing_keys)
        return self.mark_lost_backups(backups, runner)

    def mark_lost_backups(
        self, backups: list[StoredBackup], runner: JobRunner | None, listed_ids: set[str] | None = None
    ) -> list[StoredBackup]:
        """Return the backups, with ``is_data_lost`` set on each backup whose stored data no longer exists.

        :param runner: reads a repository. A backup in any other repository keeps its recorded state.
        :param listed_ids: the copies in the runner's repository, if they are known already.
        """
        locations_by_method: dict[str, dict[str, Location]] = {name: {} for name in METHODS}
        for backup in backups:
            # The listing that has found a backup in a repository has shown its data too.
            if backup.found_in == "repository" or not backup.is_readable:
                continue
            for index, volume in enumerate(backup.manifest.volumes):
                if volume.storage_method in locations_by_method:
                    locations_by_method[volume.storage_method][f"{backup.id}/{index}"] = volume.location

        is_lost: dict[str, bool] = {}
        ref = BackupRef(self.namespace, self.name, "")
        for name, locations in locations_by_method.items():
            found = METHODS[name].find_copies(self.kube, ref, locations, runner, listed_ids)
            for key, exists in found.items():
                backup_id = key.rpartition("/")[0]
                is_lost[backup_id] = is_lost.get(backup_id) or not exists
        return [replace(each, is_data_lost=is_lost.get(each.id, each.is_data_lost)) for each in backups]

    def record_data_loss(self, backup: StoredBackup) -> None:
        """Store in the backup's ConfigMap whether the backup's data is lost."""
        self._patch_files(backup.id, {manifests.DATA_LOST_FILE: "true" if backup.is_data_lost else None})

    def _patch_files(self, backup_id: str, files: Object) -> bool:
        """Change entries of the backup's ConfigMap. Return False if there is no such ConfigMap."""
        name = build_object_name(self.name, backup_id)
        if configmap := self.kube.get("ConfigMap", name, self.namespace):
            patch = {"metadata": {"uid": configmap["metadata"]["uid"]}, "data": files}
            self.kube.merge_patch("ConfigMap", self.namespace, name, patch)
        return bool(configmap)

    def list_usable_manifests(self) -> list[Manifest]:
        """Return the manifests of the usable backups, newest first. Their signatures are not checked."""
        backups = self.list_backups_from_configmaps()
        usable = (
            each.manifest for each in backups if not catalog.find_problem_code(each, None, needs_key=False)
        )
        return sorted(usable, key=lambda manifest: manifest.created, reverse=True)

    def find_usable_manifest(self, backup_id: str) -> Manifest | None:
        """Return the manifest of this backup; None if the backup is missing or unusable."""
        return next((each for each in self.list_usable_manifests() if each.id == backup_id), None)

    def list_backups_from_configmaps(self) -> list[StoredBackup]:
        """Return the backups whose manifests are stored in ConfigMaps, with unfinished backups first.

        The ConfigMap's name determines the backup ID and whether the backup is finished. Labels are not
        trusted for this, because anyone who can edit ConfigMaps can change a label, but not a name.
        """
        configmaps = self.kube.list_objects(
            "ConfigMap", self.namespace, f"{STATEFULSET_LABEL}={self.name},{BACKUP_LABEL}"
        ).items
        backups = []
        for configmap in configmaps:
            name = configmap["metadata"]["name"]
            suffix = parse_object_name_suffix(self.name, name)
            if suffix is None:
                continue

            backup_id = BACKUP_ID_PATTERN.findall(name)[-1]
            files = configmap.get("data") or {}
            backups.append(manifests.parse_stored_backup(files, backup_id, "cluster", finished=not suffix))
        # Of two entries with the same ID, callers use the last.
        return sorted(backups, key=lambda stored: stored.is_finished)

    def write_manifest(self, signed: SignedManifest, finished: bool) -> str:
        """Write a manifest to a ConfigMap and return the ConfigMap's name.

        :param finished: False writes a temporary ConfigMap under another name, for the Jobs that store the
            manifest.
        :raises Refused: the manifest is too large for a ConfigMap.
        """
        backup_id, files = signed.header.id, signed.files
        size_bytes = sum(map(len, files.values()))
        if size_bytes > MAX_MANIFEST_BYTES:
            text = f"The backup manifest is too large for a ConfigMap: it takes {size_bytes} bytes."
            raise Refused("manifest_too_large", text)

        name = build_object_name(
            self.name, backup_id, "" if finished else manifests.UNFINISHED_MANIFEST_SUFFIX
        )
        labels = {
            **build_backup_labels(self.name, backup_id),
            STATE_LABEL: STATE_COMPLETE if finished else STATE_UNFINISHED,
        }
        metadata = {"name": name, "namespace": self.namespace, "labels": labels}
        self.kube.apply(
            {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": files}, force=True
        )
        return name

    # Restore tests

    def save_restore_test_record(self, backup: StoredBackup, record: str) -> None:
        """Store a signed restore test record in the backup's ConfigMap, or apart if the backup has none."""
        if not self._patch_files(backup.id, {RESTORE_TEST_FILE: record}):
            self._keep_restore_test(backup.id, record)

    def list_deleted_tested_backups(self) -> list[StoredBackup]:
        """Return at most one entry, which has only the last restore test record of a deleted backup."""
        configmap = self.kube.get("ConfigMap", f"{self.name}-restore-test", self.namespace) or {}
        files = configmap.get("data") or {}
        backup = StoredBackup(files.get("backup", ""), "", SignedManifest())
        return [replace(backup, restore_test_record=files.get(RESTORE_TEST_FILE, ""))] if files else []

    def _keep_restore_test(self, backup_id: str, record: str) -> None:
        metadata = {
            "name": f"{self.name}-restore-test",
            "namespace": self.namespace,
            "labels": {STATEFULSET_LABEL: self.name},
        }
        files = {"backup": backup_id, RESTORE_TEST_FILE: record}
        self.kube.apply(
            {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": files}, force=True
        )

    # Leftover objects

    def list_leftover_objects(self, signing_keys: SigningKeys | None, backup_id: str = "") -> list[Object]:
        """Return the objects of unfinished backups and the temporary objects of finished backups.

        The objects are in the order in which they can be deleted. An unfinished backup is not resumed: a
        new raft leader makes its copies unusable, and restic keeps what it has already stored.

        :param backup_id: limits the result to this backup; empty for all backups.
        """
        backups = self.list_backups_from_configmaps()
        any_backup = BackupRef(self.namespace, self.name, "")
        for method in METHODS.values():
            backups += method.list_stored_backups(self.kube, any_backup, None)

        objects = [
            obj for kind in KINDS_IN_DELETION_ORDER for obj in self._list_backup_objects(kind, backup_id)
        ]
        protected = ProtectedObjects(self.name, backups, signing_keys, objects)
        return [obj for obj in objects if not protected.is_protected(obj)]

    def _list_backup_objects(self, kind: str, backup_id: str = "") -> list[Object]:
        """Return the objects of one kind that a backup created. An empty ID selects all backups."""
        selector = f"{STATEFULSET_LABEL}={self.name},{BACKUP_LABEL}"
        if backup_id:
            selector += f"={backup_id}"
        objects = []
        for obj in self.kube.list_objects(kind, self.namespace, selector).items:
            snapshot_ref = obj.get("spec", {}).get("volumeSnapshotRef")
            # Kubernetes deletes a Job's pods shortly after the Job.
            is_being_deleted = "deletionTimestamp" in obj["metadata"] or _is_owned_by_job(obj)
            if not is_being_deleted and (snapshot_ref is None or snapshot_ref["namespace"] == self.namespace):
                objects.append(obj)
        return objects

    # Deleting

    def list_ids_in_use(self) -> set[str]:
        """Return the IDs of the backups that a restore or a restore test is reading."""
        selector = f"{STATEFULSET_LABEL}={self.name},!{BACKUP_LABEL}"
        pvcs = self.kube.list_objects("PersistentVolumeClaim", self.namespace, selector).items
        journal = self.kube.get("ConfigMap", get_restore_journal_config_map_name(self.name), self.namespace)
        texts = [
            get_backup_id_of_unfinished_restore(journal),
            *(pvc["metadata"]["name"] for pvc in pvcs),
        ]
        return set(BACKUP_ID_PATTERN.findall(" ".join(texts)))

    def delete_manifest(self, backup_id: str, keys: SigningKeys | None) -> None:
        """Delete the backup's ConfigMap, if it exists. The record of a passed restore test is kept."""
        configmap = self.kube.get("ConfigMap", build_object_name(self.name, backup_id), self.namespace)
        if configmap is None:
            return
        record = (configmap.get("data") or {}).get(RESTORE_TEST_FILE, "")
        tested_at = read_restore_test_time(record, backup_id, keys)
        if tested_at and all(
            read_restore_test_time(kept.restore_test_record, kept.id, keys) < tested_at
            for kept in self.list_deleted_tested_backups()
        ):
            self._keep_restore_test(backup_id, record)
        self.kube.delete({**configmap, "kind": "ConfigMap"})


def _read_key_file(path: str) -> key_files.KeyFile:
    """Return the keys in a file.

    :raises BadInput: the file cannot be read.
    """
    try:
        with open(os.path.expanduser(path), "rb") as file:
            return key_files.parse_key_file(file.read(key_files.MAX_LEGACY_FILE_BYTES))
    except OSError as exc:
        problem = f"the file cannot be read: {exc.strerror}."
        raise BadInput(
            "signing_key_file",
            path,
            problem,
            "Set ``pc_backup_signing_key_file`` to a readable file with a key of at least 16 bytes.",
        ) from exc


def _is_owned_by_job(obj: Object) -> bool:
    return any(owner.get("kind") == "Job" for owner in obj["metadata"].get("ownerReferences", []))
