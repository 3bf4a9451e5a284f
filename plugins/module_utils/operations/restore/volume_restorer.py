# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores a backup's data to new volumes.

Every restored file is compared with the backup manifest. If a member gets another member's data, the files
that name the member (identity files) are rewritten.

Restoring a volume can be killed at any point and repeated. The next run reuses an existing staging PVC and
waits for a Job that is still running. A volume counts as restored only after every file was verified.
"""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Callable, Collection, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field

from ...backups import local_snapshots, methods
from ...base.aliases import Object
from ...base.errors import Conflict, Forbidden, PcError, Refused
from ...copies import jobs, verification
from ...copies.job_runner import JobRunner
from ...k8s.client import Kube
from ...k8s.storage import locations
from ...k8s.storage.volume_specs import build_reclaim_policy_patch
from ...k8s.storage.volumes import ClaimRef, patch_pv_after_owner_check
from ...records.journal import RestoreJournal
from ...records.manifest import Manifest
from ...records.volumes import HashedFile, Volume, list_file_differences
from ...server.profiles import Profile
from . import objects, verify
from .verify import MemberIdentity

MAX_PARALLEL_VOLUMES = 4  # three members and the broker
MAX_PARALLEL_VOLUMES_IF_LIMITED = 2
FILE_SEPARATOR = "\n-- next file --\n"


@dataclass
class VolumeRestorer:
    """Restores a backup to one new volume for each member, and verifies every file."""

    kube: Kube
    job_runner: JobRunner  # for a restore, it adopts the Jobs that a killed run left running
    planned_manifest: Manifest | None  # None for a rollback, which only uses the runner and the log
    profile: Profile
    log: Callable[[str], None]
    _identity_file_cache: dict[str, str] = field(default_factory=dict)
    _cache_lock: threading.Lock = field(default_factory=threading.Lock)

    @property
    def manifest(self) -> Manifest:
        """The manifest of the backup to restore."""
        if self.planned_manifest is None:
            raise PcError("A rollback has no backup to restore from.")
        return self.planned_manifest

    def restore_volumes(
        self,
        journal: RestoreJournal,
        ordinals: Sequence[int],
        affinities: Mapping[int, Object],
        on_restored: Callable[[int, str], None],
    ) -> None:
        """Restore one volume for each ordinal, several at a time.

        :param affinities: ordinal -> affinity of the Job pods, which decides where the volume is provisioned.
        :param on_restored: called with the ordinal and the volume's name once a volume is verified.
        :raises Refused: a file differs from the manifest, or a Job failed.
        """
        snapshot_names = {}
        for ordinal in ordinals:
            volume = self.manifest.find_volume_for_member(ordinal)
            snapshot_names[ordinal] = methods.find_storage_method(
                journal.backup, volume
            ).prepare_pvc_data_source(self.job_runner, journal.backup_ref, volume.location)

        with ThreadPoolExecutor(max_workers=self._count_parallel_volumes(journal.namespace)) as pool:
            futures = [
                pool.submit(
                    self._restore_volume,
                    journal,
                    ordinal,
                    snapshot_names[ordinal],
                    affinities.get(ordinal),
                    on_restored,
                )
                for ordinal in ordinals
            ]
            try:
                for future in futures:
                    future.result()
            except BaseException:
                for future in futures:
                    future.cancel()
                raise

    def _count_parallel_volumes(self, namespace: str) -> int:
        """Return how many volumes to restore at once.

        A Job times out if it waits too long for a ResourceQuota, or for a repository PVC on another node.
        """
        with contextlib.suppress(Forbidden):  # a scheduled restore test may not list quotas
            has_quota = self.kube.list_objects("ResourceQuota", namespace).items
            if not has_quota and not self.job_runner.mover.parse_pvc_repository():
                return MAX_PARALLEL_VOLUMES
        return MAX_PARALLEL_VOLUMES_IF_LIMITED

    def _restore_volume(
        self,
        journal: RestoreJournal,
        ordinal: int,
        snapshot_name: str,
        affinity: Object | None,
        on_restored: Callable[[int, str], None],
    ) -> None:
        pvc_name = journal.staging_pvc_name(ordinal)
        volume = self.manifest.find_volume_for_member(ordinal)
        affinity = locations.build_node_affinity(local_snapshots.find_storing_node(volume)) or affinity
        if not journal.like.name_suffix:
            self._raise_if_name_was_used(journal.namespace, pvc_name)
        with contextlib.suppress(Conflict):
            self.kube.create(objects.build_staging_pvc(journal, ordinal, snapshot_name))

        files = methods.find_storage_method(journal.backup, volume).restore_into_pvc(
            self.job_runner, journal.backup_ref, volume.location, f"fill{ordinal}", pvc_name, affinity
        )
        self._verify_files_and_set_member_id(journal, ordinal, pvc_name, files)

        volume_name = self._set_reclaim_policy_to_retain(journal.namespace, pvc_name)
        self.log(
            f"restored the data for PVC {journal.member_pvc_name(ordinal)} to volume {volume_name} and"
            f" verified all {len(files)} files"
        )
        on_restored(ordinal, volume_name)

        # The ConfigMap with the identity files must stay until the volume is recorded. Without it, a later
        # run could not tell a rewritten identity file from a damaged one.
        config_map = self.kube.get(
            "ConfigMap", journal.backup_ref.object_name(f"i{ordinal}"), journal.namespace
        )
        if config_map is not None:
            self.kube.delete({**config_map, "kind": "ConfigMap"})

    def _raise_if_name_was_used(self, namespace: str, pvc_name: str) -> None:
        """Refuse to fill a PVC that has, or would get, another volume's folder.

        Up to release 0.5.0, every restore of a backup used the same PVC names.
        """
        pvc = self.kube.get("PersistentVolumeClaim", pvc_name, namespace) or {"spec": {}}
        for volume in self.kube.list_objects("PersistentVolume").items:
            name = volume["metadata"]["name"]
            if name != pvc["spec"].get("volumeName") and locations.is_named_after_pvc(
                volume, namespace, pvc_name
            ):
                text = f"Cannot restore into PVC {pvc_name}: its folder belongs to PersistentVolume {name}."
                hint = "Undo this restore with ``pc_restore_rollback=true``. A new restore uses new folders."
                raise Refused("folder_shared", text, hint)

    def _set_reclaim_policy_to_retain(self, namespace: str, pvc_name: str) -> str:
        """Set the reclaim policy of the PVC's volume to Retain, and return the volume's name."""
        pvc = self.kube.get("PersistentVolumeClaim", pvc_name, namespace) or {"spec": {}}
        volume_name = str(pvc["spec"].get("volumeName", ""))
        if not volume_name:
            raise Refused("claim_pending", f"PVC {pvc_name} is not bound to a volume.")
        claim_ref = ClaimRef(namespace, pvc_name, pvc["metadata"]["uid"])
        patch_pv_after_owner_check(
            self.kube, volume_name, build_reclaim_policy_patch("Retain"), claim_ref.__eq__
        )
        return volume_name

    # Identity files

    def _verify_files_and_set_member_id(
        self, journal: RestoreJournal, ordinal: int, pvc_name: str, files: tuple[HashedFile, ...]
    ) -> None:
        """Compare the restored files with the backup manifest, and correct the member ID in them if needed.

        Some server versions reject data that contains another member's ID. In that case the files that
        contain the ID (identity files) are rewritten for this member, and all files are compared again.
        """
        volume = self.manifest.find_volume_for_member(ordinal)
        paths = verify.list_files_containing_member_id(volume, self.profile.identity_files)
        is_source_member = self.profile.member_id(ordinal) == volume.source.id
        if is_source_member or not paths:
            self._check_files_match_manifest(volume, files, pvc_name)
            return

        self._check_files_match_manifest(volume, files, pvc_name, ignored_paths=paths)
        config_map_name = journal.backup_ref.object_name(f"i{ordinal}")
        rewritten_files = self._stage_member_id_files_in_config_map(
            journal, ordinal, config_map_name, pvc_name, paths, files
        )
        expected = verify.build_expected_volume(volume, rewritten_files)
        if not list_file_differences(expected.files, files, expected.unlisted):
            return

        # Only a directory's owner can set its modification time. If the server runs as root, that owner is
        # not known.
        args = ("copy", jobs.CONFIGMAP_MOUNT, jobs.DATA_MOUNT, "--ignore-times", "--no-update-dir-modtime")
        write_task = jobs.build_rclone_task(
            journal.backup_ref.object_name(f"name{ordinal}"), *args, pvc=pvc_name
        )
        self.job_runner.run_or_raise(
            write_task._replace(is_writable=True, configmap=config_map_name, configmap_paths=paths)
        )

        job_name = journal.backup_ref.object_name(f"again{ordinal}")
        rehashed_files = verification.list_files_with_hashes(self.job_runner, job_name, pvc_name)
        self._check_files_match_manifest(expected, rehashed_files, pvc_name)

    def _check_files_match_manifest(
        self,
        volume: Volume,
        files: Sequence[HashedFile],
        pvc_name: str,
        ignored_paths: Collection[str] = (),
    ) -> None:
        expected_files = [file for file in volume.files if file.path not in ignored_paths]
        actual_files = [file for file in files if file.path not in ignored_paths]
        differences = list_file_differences(expected_files, actual_files, volume.unlisted)

        if not differences:
            return
        others = f" (and {len(differences) - 1} more)" if len(differences) > 1 else ""
        raise Refused(
            "data_damaged",
            f"The restored files on PVC {pvc_name} do not match the backup manifest:"
            f" {differences[0]}{others}.",
        )

    def _stage_member_id_files_in_config_map(
        self,
        journal: RestoreJournal,
        ordinal: int,
        config_map_name: str,
        pvc_name: str,
        paths: tuple[str, ...],
        files: tuple[HashedFile, ...],
    ) -> dict[str, str]:
        """Put this member's ID into the identity files, and store the rewritten files in a ConfigMap.

        Identity files are the data files that contain the member ID. Return the rewritten contents by path.

        The ConfigMap also stores the original files, because the volume's copies are about to be overwritten.
        A later run does not trust the stored rewritten files. That run checks the stored originals against
        the hashes in the backup manifest, and rewrites the originals again.
        """
        volume = self.manifest.find_volume_for_member(ordinal)
        config_map = self.kube.get("ConfigMap", config_map_name, journal.namespace)
        original_files = (
            verify.read_original_member_id_files(config_map.get("data") or {}, volume, paths)
            if config_map
            else None
        )
        if original_files is None:
            if config_map and list_file_differences(volume.files, files, volume.unlisted):
                message = (
                    f"Cannot verify the restored files on PVC {pvc_name}: an earlier run of this restore"
                    " rewrote the member ID in some files. The check needs the originals of those files, but"
                    f" they are missing from ConfigMap {config_map_name}."
                )
                hint = (
                    "The restore has not stopped any member yet. Roll back the unfinished restore with"
                    " ``pc_restore_rollback=true``, then start the restore again."
                )
                raise Refused("identity_unknown", message, hint)
            self._check_files_match_manifest(volume, files, pvc_name)
            original_files = self._read_files_containing_member_id(journal, ordinal, pvc_name, paths)

        rewritten_files = self._replace_member_id_in_files(ordinal, pvc_name, original_files)
        data = verify.build_config_map_data_for_member_id_files(rewritten_files, original_files)
        if config_map is not None and config_map.get("data") != data:
            self.kube.delete({**config_map, "kind": "ConfigMap"})
            config_map = None
        if config_map is None:
            labels = dict(self.job_runner.mover.labels)
            metadata = {"name": config_map_name, "namespace": journal.namespace, "labels": labels}
            self.kube.create({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data})
        return rewritten_files

    def _replace_member_id_in_files(
        self, ordinal: int, pvc_name: str, original_files: Mapping[str, str]
    ) -> dict[str, str]:
        """Replace the member ID in the backed-up files with this member's ID. Return the contents by path.

        :raises Refused: a file does not contain the source member's raft ID, or the manifest does not list
            this member.
        """
        identities = verify.read_member_identities(self.manifest)
        source_id = self.manifest.find_volume_for_member(ordinal).source.id
        source = identities.get(source_id, MemberIdentity(0, ""))
        target = identities.get(self.profile.member_id(ordinal))

        rewritten_files = {}
        for path, text in original_files.items():
            rewritten_text = verify.replace_member_id_in_file(text, source, target) if target else None
            if rewritten_text is None:
                raise Refused(
                    "identity_unknown",
                    f"Cannot set the member ID on PVC {pvc_name}: the file {path} does not contain the"
                    f" expected raft ID {source_id}.",
                )
            rewritten_files[path] = rewritten_text
        return rewritten_files

    def _read_files_containing_member_id(
        self, journal: RestoreJournal, ordinal: int, pvc_name: str, paths: tuple[str, ...]
    ) -> dict[str, str]:
        """Return the contents of the backed-up files that contain the member ID, by path.

        The files are read from the PVC only once and then cached.
        """
        with self._cache_lock:
            if self._identity_file_cache:
                return dict(self._identity_file_cache)

            args = ["cat", jobs.DATA_MOUNT]
            for path in paths:
                args += ["--include", f"/{path}"]
            args += ["--separator", FILE_SEPARATOR]
            read_task = jobs.build_rclone_task(
                journal.backup_ref.object_name(f"read{ordinal}"), *args, pvc=pvc_name
            )
            job_result = self.job_runner.run_or_raise(read_task)

            texts_by_path = verify.extract_files_from_job_log(
                job_result.log, FILE_SEPARATOR, self.manifest.find_volume_for_member(ordinal), paths
            )
            if texts_by_path is None:
                raise Refused(
                    "identity_unknown",
                    f"Cannot read the files that contain the member ID from PVC {pvc_name}:"
                    f" {', '.join(paths)}.",
                )
            self._identity_file_cache.update(texts_by_path)
            return dict(self._identity_file_cache)
