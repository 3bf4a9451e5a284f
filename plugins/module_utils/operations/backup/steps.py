# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of one backup: copying a volume, verifying the copy, and building the manifest."""

from __future__ import annotations

import contextlib
import secrets
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from ...backups.manifests import CopySource, StoredCopy
from ...backups.methods import METHODS, BackupMethod
from ...backups.store import BackupStore
from ...base.aliases import Object
from ...base.errors import PcError, Refused, end_sentence, raise_first
from ...base.run_guard import cleaning_up
from ...base.untrusted import read_record
from ...base.version import COLLECTION_VERSION
from ...base.wait import Waiter
from ...cluster.health.content import has_incomplete_snapshots
from ...cluster.model import Member, Reason
from ...cluster.observe import COMPARE_OFF
from ...cluster.volumes import model
from ...cluster.volumes.member_pvcs import is_guard_requested
from ...cluster.volumes.model import StorageClassView
from ...cluster.volumes.observe import StorageObserver
from ...cluster.volumes.shared_disks import check_copies_fit
from ...copies import commit_index, verification
from ...copies.job_runner import JobRunner
from ...copies.verification import VolumeCopyVerifier
from ...engine.steps import PVC_KIND
from ...k8s.client import Kube
from ...k8s.namespace_limits import is_quota_error
from ...k8s.namespaces import read_namespace_uid
from ...k8s.objects import get_container_status
from ...k8s.pod_references import find_configmap_and_secret_references
from ...k8s.quantities import parse_quantity
from ...k8s.storage.snapshots import VolumeSnapshotClient
from ...k8s.storage.volume_specs import ReadySnapshot, build_pvc
from ...records.formats import to_json_value
from ...records.manifest import Manifest, Marker, RaftGroup, RecordSummary, SourceCluster
from ...records.names import BackupRef
from ...records.signed_manifest import SigningKeys
from ...records.volumes import HashedFile, Location, OpenedGroup, SourcePvc, Volume
from ...server.calls import KeyValueClient
from ...server.content import RecordLists, build_record_digest, count_records
from ...server.metrics import RaftGroupView
from ...server.shards import has_message_storage
from . import plan
from .cold import ColdBackupScaler, StoppedMemberLagMonitor
from .plan import BackupOptions
from .revisions import SavedRevision, match_config_to_revision
from .source_member import MissingRecordChecker, ObservationWithHealth, RaftMonitor
from .storage_opener import StorageOpener


@dataclass
class CopyContext:
    """The member that was copied, and the cluster state before and after the copy."""

    member: Member
    start_commit_indexes: dict[str, int]
    state_before: ObservationWithHealth
    state_after: ObservationWithHealth
    volume_snapshot: ReadySnapshot | None = None
    is_caught_up: bool = True  # False if the member lagged or was down; it may lack start_commit_indexes
    was_read_live: bool = False  # the files were read at different moments while the server ran


def generate_backup_id(now: float) -> str:
    """Return a unique backup ID that sorts by creation time."""
    return time.strftime("%Y%m%d-%H%M%S-", time.gmtime(now)) + secrets.token_hex(2)


@dataclass
class BackupRun:
    """The clients, settings and state of one backup, and the steps that use them."""

    kube: Kube
    store: BackupStore
    raft_monitor: RaftMonitor
    record_checker: MissingRecordChecker
    options: BackupOptions
    runner: JobRunner
    snapshots: VolumeSnapshotClient
    scaler: ColdBackupScaler
    kv_client: KeyValueClient
    log: Callable[[str], None]
    waiter: Waiter
    id: str
    clock_offset_seconds: float  # how far the cluster's clock is ahead; backups use the cluster's time
    signing_keys: SigningKeys | None = None  # None until a signing key exists
    snapshot_class: str = ""
    disk_sync_seconds: int = (
        0  # the longest time that committed writes need to reach the disk; 0 skips the sync
    )
    distrusts_agent: bool = False  # an earlier attempt missed writes, so the agent's syncs are not enough
    storage: StorageOpener = field(default_factory=StorageOpener)
    name_suffix: str = ""  # appended to object names; differs between the volumes of one backup
    affinity: Object = field(default_factory=dict)  # of the pods that store and verify the copies
    record_summary: RecordSummary | None = None  # of the verified copy
    has_differing_members: bool = False  # when the preconditions were checked
    warnings: list[Reason] = field(default_factory=list)
    step_seconds: dict[str, float] = field(default_factory=dict)  # how long each step took
    started_at: float = field(default_factory=time.monotonic)

    # Preconditions

    def check_preconditions(self) -> tuple[list[Refused], Member | None]:
        """Return the failed preconditions, and the member to copy (None if no member qualifies).

        For a snapshot source, this also selects the VolumeSnapshotClass.
        """
        observation, health = self.raft_monitor.observe_until_compared()
        self.has_differing_members = bool(commit_index.find_members_missing_records(observation))
        storage = StorageObserver(self.kube, self.store.namespace, self.store.name).observe()
        limits = self.raft_monitor.limits

        choice = (
            plan.choose_source_member(observation, health, limits, self.options) if health.groups else None
        )
        refusals = plan.list_failed_preconditions(observation, health, storage, limits, self.options)
        if not isinstance(choice, Member):
            return refusals, None

        source = self.options.source
        pvc = plan.find_member_pvc(storage, choice)
        if source == "cold" and not refusals:
            refusals = self.stopped_member_lag_monitor.check_write_rate_before_stop(choice.ordinal)
        if source == "snapshot" and pvc and not refusals:
            driver = model.find_csi_driver(pvc, storage) or ""
            self.snapshot_class = self.snapshots.choose_snapshot_class(driver, self.snapshot_class)
        return refusals, choice

    # Copying and verifying

    @property
    def ref(self) -> BackupRef:
        """Return the reference that identifies this backup and names its objects."""
        return BackupRef(self.store.namespace, self.store.name, self.id, self.name_suffix)

    @property
    def method(self) -> BackupMethod:
        """Return the backup method that stores the copies."""
        return METHODS[self.options.method]

    @property
    def has_restore_layout(self) -> bool:
        """Return whether the backup can have several volumes, so that it must say who gets which."""
        return has_message_storage(self.raft_monitor.observer.profile) or bool(self.options.difference)

    @property
    def is_repository_unused(self) -> bool:
        """Return whether the user named a repository that this backup's method does not use."""
        return bool(self.runner.mover.repository) and not self.method.STORES_SEPARATE_COPY

    @property
    def verifier(self) -> VolumeCopyVerifier:
        """Return the helper that starts test servers on this backup's copies."""
        return VolumeCopyVerifier(
            self.raft_monitor.observer,
            self.ref.labels,
            self.waiter,
            waits_for_pod_deletion=False,
            background_affinity=self.affinity,
        )

    @cached_property
    def stopped_member_lag_monitor(self) -> StoppedMemberLagMonitor:
        """Return the monitor that checks that a stopped member can still catch up from the raft log.

        The monitor skips the comparison of the members' metadata records. That comparison runs after the
        member has restarted.
        """
        return StoppedMemberLagMonitor(
            replace(self.raft_monitor, observer=replace(self.raft_monitor.observer, content=COMPARE_OFF))
        )

    @contextlib.contextmanager
    def with_abort_check(self, check: Callable[[], object], is_urgent: bool = False) -> Iterator[None]:
        """Call ``check`` repeatedly while a Job runs inside this context, and abort the Job if it raises.

        For example, ``check`` may raise because the snapshot being read was deleted, or because a stopped
        member must restart.

        :param is_urgent: a member is stopped, so a Job that cannot work must fail soon.
        """
        original_runner = self.runner
        self.runner = replace(
            original_runner, waiter=self.waiter.with_abort_check(check), is_urgent=is_urgent
        )
        try:
            yield
        finally:
            self.runner = original_runner

    def store_copy(self, source: CopySource, previous_bytes: int | None) -> StoredCopy:
        """Store a volume copy with the configured backup method, and check that its size is plausible.

        :raises Refused: the copy is incomplete, empty, or far smaller than in the previous backup.
        """
        start = time.monotonic()
        affinity = {**self.affinity, **(source.affinity or {})}
        source = source._replace(affinity=affinity, reads_all=bool(self.options.repaired_damage))
        stored = self.method.store_copy(self.runner, self.ref, source)
        files = stored.files
        if self.method.STORES_SEPARATE_COPY:
            self.step_seconds[self.options.method] = round(time.monotonic() - start, 1)
        if refusal := plan.check_source_volume_size(files, previous_bytes, self.options):
            raise refusal
        if not source.node:
            size_mib = sum(file.size for file in files) / 2**20
            self.log(f"computed the SHA-256 of {len(files)} files ({size_mib:.1f} MiB)")
        return stored

    def read_back_stored_files(
        self,
        source_pvc: SourcePvc,
        locations: Mapping[str, Location],
        source_files: Sequence[HashedFile],
        empty_pvc: str = "",
    ) -> tuple[HashedFile, ...]:
        """Restore the stored copy into a temporary PVC, and return the restored files with their hashes.

        The name of the temporary PVC ends in ``proof``.

        :param empty_pvc: that PVC, if it exists already.
        :raises Refused: the files could fill a disk that the members use.
        """
        storage = StorageObserver(self.kube, self.store.namespace, self.store.name).observe()
        raise_first(
            check_copies_fit(storage, source_pvc.class_name, [sum(file.size for file in source_files)])
        )
        location = locations[self.options.method]
        snapshot = self.method.prepare_pvc_data_source(self.runner, self.ref, location)
        pvc = empty_pvc or self.create_temporary_pvc("proof", source_pvc, snapshot)

        start = time.monotonic()
        files = self.method.restore_into_pvc(self.runner, self.ref, location, "fill", pvc, self.affinity)
        self.step_seconds["fill"] = round(time.monotonic() - start, 1)
        return files

    def create_proof_pvc_in_advance(self, source_pvc: SourcePvc, volume: Object, max_bytes: int) -> str:
        """Create the PVC for reading a copy back before the copy is stored, so that one pod can do both.

        Return its name; empty if the two PVCs might not fit, or not on one node.

        :param volume: the PersistentVolume of ``source_pvc``; without metadata if it is unknown.
        """
        storage = StorageObserver(self.kube, self.store.namespace, self.store.name).observe()
        storage_class = storage.storage_classes.get(source_pvc.class_name)
        follows_pod = isinstance(storage_class, StorageClassView) and storage_class.waits_for_first_consumer
        fits_any_node = "metadata" in volume and "nodeAffinity" not in volume["spec"]
        if not (follows_pod or fits_any_node) or check_copies_fit(
            storage, source_pvc.class_name, [max_bytes]
        ):
            return ""
        try:
            return self.create_temporary_pvc("proof", source_pvc, quota_wait_seconds=0)
        except PcError as error:
            if not is_quota_error(error):
                raise
        return ""

    def create_temporary_pvc(
        self,
        part: str,
        source_pvc: SourcePvc,
        snapshot: str = "",
        min_bytes: int = 0,
        quota_wait_seconds: float = verification.QUOTA_WAIT_SECONDS,
    ) -> str:
        """Create a temporary PVC with the settings of ``source_pvc``, and return its name.

        :param snapshot: the VolumeSnapshot to create the PVC from; empty for an empty PVC.
        :param min_bytes: the smallest size that the snapshot can be restored to.
        """
        name = self.ref.object_name(part)
        settings = to_json_value(
            replace(source_pvc, size=max(source_pvc.size, str(min_bytes), key=parse_quantity))
        )
        pvc = build_pvc(self.ref.namespace, name, self.ref.labels, settings, snapshot)
        verification.create_object_when_quota_allows(self.kube, pvc, quota_wait_seconds)
        return name

    @cleaning_up()
    def delete_temporary_pvc(self, name: str) -> None:
        """Delete a temporary PVC and its volume, if the PVC exists."""
        pvc = self.kube.get("PersistentVolumeClaim", name, self.ref.namespace)
        if pvc is not None:
            self.snapshots.delete_objects_and_their_data([{**pvc, "kind": "PersistentVolumeClaim"}])

    def verify_copy_with_test_server(
        self, pvc: str, copy_context: CopyContext, statefulset: Object
    ) -> dict[str, OpenedGroup] | None:
        """Start a test server on the copy and return its raft state, or None if its pod could not run.

        :raises Refused: the copy is missing committed data, or the server cannot open it.
        """
        observer = self.raft_monitor.observer
        groups = commit_index.describe_raft_groups(*copy_context.state_before)
        reads_records = self.record_checker.expected_records is not None
        cutoff = self.record_checker.session_cutoff if reads_records else None
        contents = self.verifier.inspect_copy(
            statefulset, copy_context.member.ordinal, pvc, self.ref.object_name("open"), groups, cutoff
        )
        if isinstance(contents, str):
            self.warnings.append(
                Reason(
                    "not_opened",
                    f"Could not start a test server to verify the copy of member"
                    f" {copy_context.member.ordinal}: {end_sentence(contents)}",
                )
            )
            return None

        raft_views = contents.raft
        required_indexes = (
            copy_context.start_commit_indexes
            if copy_context.is_caught_up
            else dict.fromkeys(copy_context.start_commit_indexes, 0)
        )
        problems = commit_index.find_raft_problems_in_copy(raft_views, required_indexes, groups)
        if copy_context.was_read_live:
            problems += commit_index.find_logs_older_than_records(raft_views, observer.profile.raft_snapshots)
        if problems:
            raise problems[0].to_error()

        log_ends = ", ".join(f"{name} at {view.last_log}" for name, view in sorted(raft_views.items()))
        self.log(f"a test server opened the copy; last log index: {log_ends}")
        copy_records = contents.records if reads_records else self.record_checker.skip_reason
        self._check_copy_has_all_records(copy_context, raft_views, copy_records)
        return commit_index.summarize_raft_state_of_copy(raft_views)

    def _check_copy_has_all_records(
        self,
        copy_context: CopyContext,
        raft_views: Mapping[str, RaftGroupView],
        copy_records: RecordLists | str,
    ) -> None:
        """Check that the volume copy contains every expected metadata record.

        A record is expected if the cluster had it both before and after the volume was copied.

        :param copy_records: the records in the copy, or a message that says why they are unknown.
        :raises Refused: records are missing from the copy.
        """
        profile = self.raft_monitor.observer.profile
        if self.record_checker.expected_records is None or isinstance(copy_records, str):
            why = copy_records if isinstance(copy_records, str) else self.record_checker.skip_reason
            text = f"The volume copy was not checked for missing records. {end_sentence(why)}".strip()
            self.log(text)
            if has_incomplete_snapshots(profile.raft_snapshots):
                self.warnings.append(Reason("content_unknown", text))
            return

        group = profile.kv_raft_group
        cutoff = self.record_checker.session_cutoff  # the copy was read with it, and counting may raise it
        missing_count = self.record_checker.count_missing_records(copy_context.member, copy_records)
        if missing_count > sum(
            commit_index.count_unapplied_entries(raft_views[name], end)
            for name, end in copy_context.start_commit_indexes.items()
        ):
            text = (
                f"The volume copy of member {copy_context.member.ordinal} is missing {missing_count} of the"
                f" {count_records(self.record_checker.expected_records)} records that it must contain. The"
                f" running cluster had those records in raft group {group} both before and after the copy"
                " was taken."
            )
            raise Refused("content_missing", text)
        self.record_summary = commit_index.summarize_records_in_copy(
            group, raft_views[group], build_record_digest(copy_records), cutoff
        )
        checked = ", including every record that the cluster had both before and after copying"
        self.log(
            f"the copy contains {count_records(copy_records)} records"
            + ("" if self.options.difference else checked)
        )

    @cleaning_up()
    def delete_temporary_objects(self) -> None:
        """Delete the objects that this run created, except those that store the backup. Ignore errors."""
        with contextlib.suppress(PcError):
            self.snapshots.delete_objects_and_their_data(
                self.store.list_leftover_objects(self.signing_keys, self.id)
            )


def build_manifest(
    backup_run: BackupRun,
    revision: SavedRevision,
    copy_context: CopyContext,
    volume: Volume,
) -> Manifest:
    """Return the backup manifest for a single volume, including its verification level."""
    options = backup_run.options
    level = 0
    if volume.opened:
        level = 2
    elif backup_run.options.should_verify or not backup_run.method.STORES_SEPARATE_COPY:
        level = 1
    if options.consistency_grade == "C":
        level = min(level, 1)

    now = time.gmtime(time.time() + backup_run.clock_offset_seconds)
    return Manifest(
        **vars(replace(volume, grade=options.consistency_grade)),
        id=backup_run.id,
        created=time.strftime("%Y-%m-%dT%H:%M:%SZ", now),
        method=options.method,
        level=level,
        tools={"collection": COLLECTION_VERSION, **backup_run.runner.mover.images},
        cluster=_describe_cluster(backup_run, revision, copy_context),
        groups=read_record(
            dict[str, RaftGroup], commit_index.describe_raft_groups(*copy_context.state_before)
        ),
        after=read_record(dict[str, RaftGroup], commit_index.describe_raft_groups(*copy_context.state_after)),
        fence=copy_context.start_commit_indexes,
        canary=Marker(plan.BACKUP_MARKER_KEY, backup_run.id),
        objects=_export_cluster_objects(backup_run, revision),
        content=backup_run.record_summary,
    )


def _describe_cluster(
    backup_run: BackupRun, revision: SavedRevision, copy_context: CopyContext
) -> SourceCluster:
    kube, statefulset = backup_run.kube, revision.statefulset
    profile = backup_run.raft_monitor.observer.profile
    namespace = backup_run.store.namespace
    name = backup_run.store.name
    cluster_uid = read_namespace_uid(kube, "kube-system")
    namespace_uid = read_namespace_uid(kube, namespace)
    pod = kube.get("Pod", f"{name}-{revision.ordinal}", namespace)
    container_name = profile.find_container(pod["spec"])["name"] if pod else ""

    observation, _health = copy_context.state_before
    return SourceCluster(
        kubernetes=kube.read_server_version().get("gitVersion", ""),
        uid=cluster_uid,
        namespace=namespace,
        namespace_uid=namespace_uid,
        name=name,
        profile=profile.name,
        set_uid=statefulset["metadata"]["uid"],
        pvc_uids=tuple(member.pvc.uid for member in observation.members if member.pvc),
        guarded=is_guard_requested(statefulset, kube.list_objects(PVC_KIND, namespace).items),
        revision=revision.name,
        image=profile.find_container(statefulset["spec"]["template"]["spec"])["image"],
        image_id=get_container_status(pod or {}, container_name).get("imageID", ""),
        replicas=statefulset["spec"]["replicas"],
    )


def _export_cluster_objects(backup_run: BackupRun, revision: SavedRevision) -> list[Object]:
    """Return the Kubernetes objects that a restore into an empty namespace must recreate."""
    cluster_name, statefulset = backup_run.store.name, revision.statefulset
    references = find_configmap_and_secret_references(statefulset["spec"]["template"])
    configmaps = [name for kind, name in references if kind == "ConfigMap"]
    configmaps.append(f"{cluster_name}-config")
    services = [statefulset["spec"]["serviceName"], cluster_name]

    candidates = [("ConfigMap", "v1", name) for name in dict.fromkeys(configmaps)]
    candidates += [("Service", "v1", name) for name in dict.fromkeys(services)]
    candidates.append(("PodDisruptionBudget", "policy/v1", cluster_name))
    candidates.append(("NetworkPolicy", "networking.k8s.io/v1", cluster_name))

    exported = [plan.export_object(statefulset, "StatefulSet", "apps/v1")]
    for kind, api_version, name in candidates:
        obj = backup_run.kube.get(kind, name, backup_run.store.namespace)
        if obj is not None:
            exported.append(plan.export_object(obj, kind, api_version))
    return match_config_to_revision(exported, revision, backup_run.raft_monitor.observer.profile)
