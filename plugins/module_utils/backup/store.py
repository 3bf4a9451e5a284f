# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and writes one cluster's backup manifests and signing keys, and deletes expired backups."""

from __future__ import annotations

import base64
import contextlib
import os
import secrets
import typing as t
from dataclasses import dataclass, replace

from ..aliases import Log, Object
from ..cluster.model import Reason
from ..copies.job_runner import JobRunner
from ..errors import BadInput, Conflict, PcError, Refused, end_sentence
from ..k8s.client import Kube
from . import catalog, key_files, lineage, manifests, methods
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
    "Restore the signing key Secret from your copy of the key, or set ``pc_backup_signing_key_file`` to a"
    " file that contains the key. To replace the key, move it to another entry of the Secret, where it still"
    " verifies older backups. Then store the output of ``openssl rand -hex 32`` in the entry 'key'."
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
        self, path: str | None, keys: SigningKeys | None, backups: t.Iterable[StoredBackup]
    ) -> None:
        """Raise the error of ``read_signing_keys`` if the keys can neither sign nor verify any backup.

        Without this check, a wrong key file would make every backup look forged.
        """
        if not keys or not isinstance(keys[0], key_files.LegacyKey):
            return
        if all(manifests.find_signature_problem(each.manifest, each.signature, keys) for each in backups):
            self.read_signing_keys(path)

    def _read_keys(self, path: str | None) -> tuple[SigningKeys | None, PcError | None]:
        """Return the keys, and the error to report if none of them can sign a new backup."""
        if path:
            keys, problem = _read_key_file(path)
            error = BadInput("signing_key_file", path, problem, INVALID_KEY_FILE_HINT) if problem else None
            return keys, error

        name = self._key_secret_name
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
        keys = (*first.keys, *(key for entry in entries.values() for key in entry.keys))
        if not first.problem:
            return keys, None
        message = f"Cannot use entry '{SIGNING_KEY_ENTRY}' of Secret {name} as a signing key: {first.problem}"
        return keys, Refused("signing_key_invalid", message, INVALID_KEY_HINT)

    def create_signing_key(self) -> SigningKeys:
        """Create the Secret with a random signing key unless it exists, and return the Secret's keys."""
        hex_key = secrets.token_hex(32)  # text, so that the key stays the same when saved to a file
        data = {SIGNING_KEY_ENTRY: base64.b64encode(hex_key.encode()).decode()}
        metadata = {
            "name": self._key_secret_name,
            "namespace": self.namespace,
            "labels": {STATEFULSET_LABEL: self.name},
        }
        with contextlib.suppress(Conflict):
            self.kube.create(
                {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "type": "Opaque", "data": data}
            )
        return self.read_signing_keys(None) or ()

    @property
    def _key_secret_name(self) -> str:
        return f"{self.name}-backup-key"

    # Manifests

    def list_backups(
        self, signing_keys: SigningKeys | None, runner: JobRunner | None = None, backup_id: str = ""
    ) -> list[StoredBackup]:
        """Return every backup known to the cluster or the backup storage, newest first and without repeats.

        :param runner: if given, Jobs also search the repository.
        :param backup_id: limits the search of the repository to this backup.
        :raises PcError: the backups could not be read.
        """
        ref = BackupRef(self.namespace, self.name, backup_id)
        from_storage: list[StoredBackup] = []
        for method in METHODS.values():
            from_storage += method.list_stored_backups(self.kube, ref, runner)
        return self._mark_lost_backups(
            catalog.merge_backup_lists(self.list_backups_from_configmaps(), from_storage, signing_keys)
        )

    def _mark_lost_backups(self, backups: list[StoredBackup]) -> list[StoredBackup]:
        """Return the backups, with ``is_data_lost`` set on each backup whose stored data no longer exists.

        A deleted snapshot is an example of such a loss.
        """
        locations_by_method: dict[str, dict[str, Object]] = {name: {} for name in METHODS}
        for backup in backups:
            for index, volume in enumerate(manifests.list_volumes(backup.manifest)):
                method, location = manifests.read_storage_location(volume)
                if method in locations_by_method:
                    locations_by_method[method][f"{backup.id}/{index}"] = location

        lost_ids: set[str] = set()
        for name, locations in locations_by_method.items():
            lost_ids.update(
                key.rpartition("/")[0] for key in METHODS[name].find_lost_copies(self.kube, locations)
            )
        return [replace(backup, is_data_lost=backup.id in lost_ids) for backup in backups]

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
            suffix = manifests.parse_object_name_suffix(self.name, name)
            if suffix is None:
                continue

            backup_id = manifests.BACKUP_ID_PATTERN.findall(name)[-1]
            files = configmap.get("data") or {}
            backups.append(manifests.parse_stored_backup(files, backup_id, "cluster", finished=not suffix))
        # Of two entries with the same ID, callers use the last.
        return sorted(backups, key=lambda stored: stored.is_finished)

    def write_manifest(self, manifest: Object, signature: Signature, finished: bool) -> str:
        """Write a manifest to a ConfigMap and return the ConfigMap's name.

        :param finished: False writes a temporary ConfigMap under another name, for the Jobs that store the
            manifest.
        :raises Refused: the manifest is too large for a ConfigMap.
        """
        backup_id = manifest["id"]
        files = manifests.serialize_manifest(manifest, signature)
        size_bytes = sum(map(len, files.values()))
        if size_bytes > manifests.MAX_MANIFEST_BYTES:
            text = (
                "The backup manifest is too large for a ConfigMap: it lists"
                f" {manifests.count_files(manifest)} files and takes {size_bytes} bytes."
            )
            raise Refused("manifest_too_large", text)

        name = manifests.build_object_name(
            self.name, backup_id, "" if finished else manifests.UNFINISHED_MANIFEST_SUFFIX
        )
        labels = {
            **manifests.build_backup_labels(self.name, backup_id),
            STATE_LABEL: STATE_COMPLETE if finished else STATE_UNFINISHED,
        }
        metadata = {"name": name, "namespace": self.namespace, "labels": labels}
        self.kube.apply(
            {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": files}, force=True
        )
        return name

    def save_restore_test_record(self, backup: StoredBackup, record: str) -> None:
        """Add a signed restore test record to the backup's ConfigMap, if that ConfigMap exists."""
        name = manifests.build_object_name(self.name, backup.id)
        if self.kube.get("ConfigMap", name, self.namespace) is not None:
            self.kube.merge_patch("ConfigMap", self.namespace, name, {"data": {RESTORE_TEST_FILE: record}})

    # Leftover objects

    def list_leftover_objects(self, signing_keys: SigningKeys | None, backup_id: str = "") -> list[Object]:
        """Return the objects of unfinished backups and the temporary objects of finished backups.

        The objects are in the order in which they can be deleted.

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

    # Retention

    def apply_retention(
        self,
        runner: JobRunner,
        policy: RetentionPolicy,
        signing_keys: SigningKeys,
        latest_manifest: Object,
        log: Log,
    ) -> tuple[list[str], list[Reason]]:
        """Delete expired backups, and return the deleted IDs and any warnings.

        Call this only after a successful backup. Only backups with the same method, repository and lineage
        as ``latest_manifest`` are considered. A backup without a valid signature is ignored: it is not
        deleted, and it does not count towards the backups to keep. A failed deletion is returned as a
        warning, and the next backup run tries again.
        """
        if not policy.is_enabled:
            return [], []
        ref = BackupRef(self.namespace, self.name, latest_manifest["id"])
        deleted_ids = []
        warnings: list[Reason] = []

        try:
            expired, warnings = self._plan_retention(policy, signing_keys, latest_manifest)
            method, _location = methods.find_storage_method_and_location(latest_manifest)
            for manifest in method.delete_backups(runner, ref, latest_manifest["created"], expired):
                self._delete_manifest(manifest["id"])
                deleted_ids.append(manifest["id"])
                log(f"deleted backup {manifest['id']}, which expired under the retention policy")
        except PcError as exc:
            text = f"Could not delete all expired backups: {end_sentence(str(exc))}"
            warnings.append(Reason("retention_failed", text))
        return deleted_ids, warnings

    def _plan_retention(
        self, policy: RetentionPolicy, signing_keys: SigningKeys, latest_manifest: Object
    ) -> tuple[list[Object], list[Reason]]:
        """Return the manifests of the expired backups, and any warning about backups of other lineages."""
        location = _read_method_and_repository(latest_manifest)
        manifest_by_id = {}
        candidates = []
        other_lineage_ids = []
        for backup in self.list_backups(signing_keys):
            if not catalog.is_finished_and_signed(backup, signing_keys):
                continue
            if _read_method_and_repository(backup.manifest) != location:
                continue
            if not lineage.is_same_lineage(latest_manifest, backup.manifest):
                other_lineage_ids.append(backup.id)
                continue
            manifest_by_id[backup.id] = backup.manifest
            is_verified = not catalog.find_problem_code(backup, signing_keys) and not backup.is_data_lost
            is_complete = manifests.restores_every_member(backup.manifest)
            candidates.append(
                RetentionCandidate(backup.id, backup.manifest["created"], is_verified, is_complete)
            )

        expired_ids = catalog.select_expired_backup_ids(candidates, policy)
        expired = [manifest_by_id[backup_id] for backup_id in expired_ids]
        return expired, catalog.warn_about_other_lineages(other_lineage_ids)

    def _delete_manifest(self, backup_id: str) -> None:
        """Delete the backup's manifest ConfigMap, if it exists."""
        configmap = self.kube.get(
            "ConfigMap", manifests.build_object_name(self.name, backup_id), self.namespace
        )
        if configmap is not None:
            self.kube.delete({**configmap, "kind": "ConfigMap"})


def _read_key_file(path: str) -> key_files.KeyFile:
    """Return the keys in a file.

    :raises BadInput: the file cannot be read.
    """
    try:
        with open(os.path.expanduser(path), "rb") as file:
            return key_files.parse_key_file(file.read())
    except OSError as exc:
        problem = f"the file cannot be read: {exc.strerror}."
        raise BadInput(
            "signing_key_file",
            path,
            problem,
            "Set ``pc_backup_signing_key_file`` to a readable file with a key of at least 16 bytes.",
        ) from exc


def _read_method_and_repository(manifest: Object) -> tuple[str, str]:
    """Return a backup's method and repository. The repository is empty if the method uses none."""
    name, location = manifests.read_storage_location(manifest)
    return name, str(location.get("repository", ""))


def _is_owned_by_job(obj: Object) -> bool:
    return any(owner.get("kind") == "Job" for owner in obj["metadata"].get("ownerReferences", []))
