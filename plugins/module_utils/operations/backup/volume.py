# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies one member's volume, stores the copy and verifies it."""

from __future__ import annotations

import time
from dataclasses import dataclass, field, replace

from ...backups.manifests import CopySource, ExtraSteps, StoredCopy
from ...base.aliases import Object
from ...base.errors import Refused, raise_first
from ...cluster import views
from ...cluster.broker.broker_names import BROKER_ID
from ...cluster.health.agent_status import is_syncing_volume
from ...cluster.model import Member, Pvc
from ...cluster.volumes.observe import StorageObserver
from ...copies import verification
from ...copies.job_runner import MOUNT_REJECTED_PATTERN
from ...engine.pods.pending_pods import FAILED_CREATE_REASON
from ...k8s.client import require_statefulset
from ...k8s.lookups import try_read_volume
from ...k8s.namespace_limits import is_quota_error
from ...k8s.storage import locations
from ...records.volumes import (
    HashedFile,
    Location,
    OpenedGroup,
    SourcePvc,
    Volume,
    build_volume,
    list_file_differences,
)
from . import plan, revisions
from .steps import BackupRun, CopyContext

# The server opened the copy, or tried to, and the copy cannot be used.
UNUSABLE_COPY_CODES = (*verification.UNSYNCED_DISK_CODES, "content_missing")
# After these errors of a pod with several steps, separate pods repair the cause or find the failing step.
SEPARATE_PODS_CODES = ("repository_missing", "repository_locked", "mover_failed")
AGENT_SYNC_SECONDS = 0.3  # a running sync may have started before the last write, so wait for the next one
SECOND_MOUNT_HINT = (
    "If the driver has a VolumeSnapshotClass, set ``pc_backup_source=snapshot``. Otherwise stop the broker"
    " for the backup: scale its StatefulSet to 0, and afterwards run ``robustmq.placement_center.broker``."
)


@dataclass
class VolumeCopy:
    """The copy of one volume. Call ``capture`` and then ``verify``.

    ``capture`` determines the point in time of the copy. It does as little other work as possible, because
    the copies of one backup must be taken close together.
    """

    run: BackupRun
    member: Member
    source: str  # snapshot, cold or live
    previous_bytes: int | None  # this member's size in the newest verified backup
    is_main: bool = True  # a restore can fall back on the main copy, so a defect in it fails the backup
    is_caught_up: bool = True
    source_pvc: SourcePvc = field(init=False, repr=False, compare=False)  # set when the copy is stored
    storage_location: dict[str, Location] = field(default_factory=dict)  # empty until the copy is stored
    files: tuple[HashedFile, ...] = ()
    raft_state: dict[str, OpenedGroup] | None = None  # None if no server has opened the copy
    unusable_reason: str = ""  # why a restore must not use the copy
    failure_hint: str = ""  # of the error that kept the copy from being stored
    extra_steps: ExtraSteps | None = None  # for the pod that stores a VolumeSnapshot's files
    extra_log: str = ""  # empty if that pod has not run them
    _proof_pvc: str = ""  # if it was created before the copy was stored
    _files_read_back: tuple[HashedFile, ...] | None = None  # by the pod that has stored the copy
    _files_before: tuple[HashedFile, ...] = ()  # of a live copy: what the volume had before restic started
    _snapshot_name: str = ""
    _snapshot_requested_at: float = 0.0

    @property
    def is_required_for_backup(self) -> bool:
        """Return whether the backup fails if this volume cannot be stored."""
        if self.run.options.difference:  # a damaged member must not cost the other copies
            return self.is_main
        return self.is_caught_up and self.source == self.run.options.source

    def is_stored_on_its_node(self) -> bool:
        """Return whether the stored copy would be lost with the volume's node."""
        return not self.run.method.STORES_SEPARATE_COPY and bool(self._find_node_label())

    def _read_volume(self, pvc_name: str = "") -> Object:
        """Return the PersistentVolume of this copy's source, or of another PVC; empty if it is unknown."""
        kube, name = self.run.kube, self.member.pvc.volume if self.member.pvc else ""
        if pvc_name:
            pvc = kube.get("PersistentVolumeClaim", pvc_name, self.run.ref.namespace)
            name = pvc["spec"].get("volumeName", "") if pvc else ""
        return try_read_volume(kube, name) or {"spec": {}}

    def _find_node_label(self) -> locations.NodeLabel:
        return locations.find_node_label(self._read_volume())

    def _choose_affinity_of_clone(self, node_label: locations.NodeLabel) -> Object:
        """Return where to clone the snapshot, so that restic's Job can mount the clone and the repository."""
        repository = self.run.method.STORES_SEPARATE_COPY and self.run.runner.mover.parse_pvc_repository()
        if repository and not node_label:
            return locations.build_affinity_for_volume(self._read_volume(repository[0]))
        if repository:
            self.check_job_can_mount()
        return locations.build_node_affinity(node_label)

    def check_job_can_mount(self) -> None:
        """Check that restic's Job can read the member's own volume.

        :raises Refused: the repository's PVC is elsewhere, or the CSI driver allows no second mount.
        """
        run, volume = self.run, self._read_volume()
        pod, pvc = self.member.pod, self.member.pvc
        repository, _folder = run.runner.mover.parse_pvc_repository() or ("", "")
        if pvc and repository and not locations.can_share_a_node(volume, self._read_volume(repository)):
            text = f"Cannot copy PVC {pvc.name}: no node can mount both it and the repository, {repository}."
            hint = "Set ``pc_backup_repository`` to a repository that all nodes can reach, such as S3."
            raise Refused("repository_unsupported", text, hint)
        if (
            self.source != "live"
            or self.is_main
            or "csi" not in volume["spec"]
            or not (pvc and pod and pod.ready)
        ):
            return
        try:
            verification.list_files_in_use(run.runner, run.ref.object_name("mount"), pvc.name, pod.node)
        except Refused as error:
            if MOUNT_REJECTED_PATTERN.search(str(error)):
                text = f"Cannot copy PVC {pvc.name}: its CSI driver allows no second mount. {error}"
                raise Refused(error.reason, text, SECOND_MOUNT_HINT) from error

    def capture(self, attempt: int) -> None:
        """Take a VolumeSnapshot of the member's volume, or copy the volume's files into the repository."""
        if self.source == "snapshot":
            self._take_snapshot(attempt)
        elif self.source == "cold":
            self._back_up_stopped_member()
        else:
            self._back_up_running_member()

    def verify(self, main_copy: CopyContext, statefulset: Object) -> None:
        """Finish storing the volume copy, and verify it.

        If the source is a VolumeSnapshot, its data is stored first. The stored copy is then read back, and a
        test server is started on it.
        """
        run, self._proof_pvc = self.run, ""
        try:
            if self.source == "snapshot":
                self._store_snapshot()
            if run.method.STORES_SEPARATE_COPY:
                run.delete_temporary_pvc(run.ref.object_name("source"))
                self._read_back_and_compare_hashes()
            if run.options.should_verify or self.source == "live":
                self._verify_with_test_server(
                    run.ref.object_name("proof" if run.method.STORES_SEPARATE_COPY else "source"),
                    main_copy,
                    statefulset,
                )
        finally:
            for part in ("source", "proof"):
                run.delete_temporary_pvc(run.ref.object_name(part))

    def describe(self) -> Volume:
        """Return the manifest's description of the stored copy."""
        grade = plan.GRADE_BY_SOURCE[self.source]
        return build_volume(self.source_pvc, self.storage_location, self.files, self.raft_state, grade)

    def _find_pvc(self) -> Pvc:
        store = self.run.store
        pvc = plan.find_member_pvc(
            StorageObserver(self.run.kube, store.namespace, store.name).observe(), self.member
        )
        if pvc is None:
            raise Refused("claim_missing", f"Cannot back up member {self.member.ordinal}: it has no PVC.")
        return pvc

    def _take_snapshot(self, attempt: int) -> None:
        run = self.run
        self._snapshot_name = run.ref.object_name(f"s{attempt}")
        pvc_name = self.member.pvc.name if self.member.pvc else ""
        pod, is_broker = self.member.pod, self.member.id == BROKER_ID
        sync_seconds = run.disk_sync_seconds if pod and pod.container_running else 0
        may_rely_on_agent = sync_seconds and not run.distrusts_agent
        if pod and may_rely_on_agent and is_syncing_volume(run.kube, run.ref.namespace, pod.name, is_broker):
            run.waiter.sleep(AGENT_SYNC_SECONDS)
            sync_seconds = 0
        with verification.keep_disk_synced(
            run.runner, run.ref.object_name(f"sync{attempt}"), self.member, sync_seconds
        ):
            self._snapshot_requested_at = time.monotonic()
            run.snapshots.create_and_wait_until_taken(
                self._snapshot_name, pvc_name, run.snapshot_class, run.ref.labels
            )

    def _store_snapshot(self) -> None:
        run = self.run
        snapshot = run.snapshots.wait_until_ready(self._snapshot_name, run.ref.labels)
        node_label = self._find_node_label()
        snapshot = snapshot._replace(node_label=node_label)
        run.step_seconds["snapshot"] = round(time.monotonic() - self._snapshot_requested_at, 2)
        run.step_seconds["ready"] = round(time.monotonic() - run.started_at, 2)
        run.log(f"VolumeSnapshot {snapshot.name} is ready, and no raft term has changed (no leader election)")

        pvc = self._find_pvc()
        self.source_pvc = plan.describe_source_pvc(self.member, pvc, snapshot.driver, snapshot.handle)
        temporary_pvc = run.create_temporary_pvc(
            "source", self.source_pvc, snapshot.name, snapshot.restore_size_bytes
        )
        with run.with_abort_check(lambda: run.snapshots.require_snapshot(snapshot.name)):
            affinity = self._choose_affinity_of_clone(node_label)
            source = CopySource(temporary_pvc, pvc.name, volume_snapshot=snapshot, affinity=affinity)
            stored = self._store_with_other_steps(source, snapshot.restore_size_bytes)
            self._keep(stored or run.store_copy(source, self.previous_bytes))

    def _store_with_other_steps(self, source: CopySource, max_bytes: int) -> StoredCopy | None:
        """Test the repository, store the copy and read it back, all in one pod.

        Return None if these steps need separate pods. The storage is then open.
        """
        run = self.run
        # A damaged snapshot of another backup would keep restic from finding the new one by its tags.
        if run.method.STORES_SEPARATE_COPY and not run.options.repaired_damage:
            if run.options.should_verify:
                volume = self._read_volume()
                self._proof_pvc = run.create_proof_pvc_in_advance(self.source_pvc, volume, max_bytes)
            combined = source._replace(
                tests_storage=not run.storage.is_open,
                proof_pvc=self._proof_pvc,
                extra_steps=self.extra_steps,
            )
            try:
                return run.store_copy(combined, self.previous_bytes)
            except Refused as error:
                is_rejected = FAILED_CREATE_REASON in str(error) and not is_quota_error(error)
                is_about_extra = self.extra_steps and self.extra_steps.is_cause_of(str(error))
                if not (error.reason in SEPARATE_PODS_CODES or is_rejected or is_about_extra):
                    raise
            run.runner.delete_job_and_wait(run.ref.object_name("store"))
        run.storage.open()
        return None

    def _keep(self, stored: StoredCopy) -> None:
        self.storage_location = {self.run.options.method: stored.location}
        self.files, self._files_read_back = stored.files, stored.files_read_back
        self.extra_log = stored.extra_log

    def _back_up_stopped_member(self) -> None:
        """Stop the member, read its volume, and start the member again."""
        run = self.run
        raise_first(run.stopped_member_lag_monitor.check_write_rate_before_stop(self.member.ordinal))

        statefulset = require_statefulset(run.kube, run.store.namespace, run.store.name)
        sts = views.parse_statefulset(statefulset, run.raft_monitor.observer.profile)
        try:
            run.scaler.stop_last_member(statefulset, revisions.needs_partition_to_return(self.member, sts))
            check_lag = run.stopped_member_lag_monitor.abort_if_member_lags_too_far
            with run.with_abort_check(check_lag, is_urgent=True):
                self._store_unused_pvc()
        finally:
            run.scaler.restart_stopped_member()

    def _store_unused_pvc(self) -> None:
        pvc = self._find_pvc()
        self.source_pvc = plan.describe_source_pvc(self.member, pvc, "", "")
        source = CopySource(pvc.name, pvc.name)
        self._keep(self.run.store_copy(source, self.previous_bytes))

    def _back_up_running_member(self) -> None:
        """Store the files while the server writes to them. Such a copy may be corrupt and must be tested."""
        pvc = self._find_pvc()
        if self.member.pod is None:
            raise Refused(
                "claim_missing",
                f"Cannot take a live copy of member {self.member.ordinal}: no pod mounts its PVC.",
            )
        self.source_pvc = plan.describe_source_pvc(self.member, pvc, "", "")
        source = CopySource(pvc.name, pvc.name, self.member.pod.node)
        self._keep(self.run.store_copy(source, self.previous_bytes))
        self._files_before = self.files

    def _read_back_and_compare_hashes(self) -> None:
        """Restore the copy from the repository into a temporary PVC, and compare every file's hash."""
        if self.source == "live":
            self.files = self.run.read_back_stored_files(
                self.source_pvc, self.storage_location, self._files_before
            )
        elif self.run.options.should_verify:
            restored_files = self._files_read_back
            if restored_files is None:
                restored_files = self.run.read_back_stored_files(
                    self.source_pvc, self.storage_location, self.files, self._proof_pvc
                )
            differences = list_file_differences(self.files, restored_files)
            if differences:
                text = (
                    f"The data read back from the repository differs from what was stored: {differences[0]}."
                )
                raise Refused("data_damaged", text)
            self.run.log("read every file back from the repository; all hashes match")

    def _verify_with_test_server(self, pvc: str, main_copy: CopyContext, statefulset: Object) -> None:
        is_live = self.source == "live"
        copy_context = replace(
            main_copy, member=self.member, is_caught_up=self.is_caught_up, was_read_live=is_live
        )
        try:
            self.raft_state = self.run.verify_copy_with_test_server(pvc, copy_context, statefulset)
        except Refused as error:
            # The caller repeats the backup with synced disks after such a failure.
            can_sync = (
                self.is_required_for_backup and self.source == "snapshot" and not self.run.disk_sync_seconds
            )
            will_be_retried = can_sync and error.reason in verification.UNSYNCED_DISK_CODES
            if self.is_main or will_be_retried or error.reason not in UNUSABLE_COPY_CODES:
                raise
            self.unusable_reason = str(error)
