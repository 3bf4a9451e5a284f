# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes one backup: a consistent copy, its proof, its manifest."""

from __future__ import annotations

import contextlib
import secrets
import time
import typing as t
from dataclasses import dataclass, field, replace
from functools import cached_property

from ..aliases import Object
from ..cluster.content import has_incomplete_snapshots
from ..cluster.model import Member, Reason
from ..cluster.observe import COMPARE_OFF
from ..copies import commit_index, verification
from ..copies.job_runner import JobRunner
from ..copies.mover_output import HashedFile
from ..copies.verification import CopyVerifier
from ..errors import PcError, Refused
from ..k8s.client import Kube
from ..k8s.objects import get_container_status
from ..k8s.pod_references import find_config_references
from ..k8s.quantities import parse_quantity
from ..k8s.snapshots import VolumeSnapshotClient
from ..k8s.volume_specs import ReadySnapshot, build_pvc
from ..server.calls import KeyValueClient, read_member_records
from ..server.content import RecordLists, count_records
from ..server.metrics import RaftGroupView
from ..server.profiles import find_server_container
from ..volumes import model
from ..volumes.observe import StorageObserver
from ..wait import Waiter
from . import manifests, plan
from .cold import ColdCopyScaler, LogWindowMonitor
from .manifests import BackupRef, CopySource, SigningKeys
from .methods import METHODS, BackupMethod
from .plan import BackupOptions
from .source_member import ObservationWithHealth, RaftMonitor, RecordChecker
from .store import BackupStore

T = t.TypeVar("T")

QUOTA_WAIT_SECONDS = 20.0  # a ResourceQuota counts a deleted PVC or a finished pod a little longer


@dataclass
class CopyContext:
    """What was copied, and between which two looks."""

    member: Member
    start_commit_indexes: dict[str, int]
    state_before: ObservationWithHealth
    state_after: ObservationWithHealth
    volume_snapshot: ReadySnapshot | None = None
    is_caught_up: bool = True  # False: the member was lagging or down, so its log may end before the fence
    was_read_live: bool = False  # its files are from different moments


def generate_backup_id(now: float) -> str:
    """Sorts by time, and is nobody else's."""
    return time.strftime("%Y%m%d-%H%M%S-", time.gmtime(now)) + secrets.token_hex(2)


@dataclass
class BackupRun:
    """Makes one backup."""

    kube: Kube
    store: BackupStore
    raft_monitor: RaftMonitor
    record_checker: RecordChecker
    options: BackupOptions
    runner: JobRunner
    snapshots: VolumeSnapshotClient
    scaler: ColdCopyScaler
    kv_client: KeyValueClient
    log: t.Callable[[str], None]
    waiter: Waiter
    id: str
    clock_offset_seconds: (
        float  # seconds by which the cluster's clock is ahead of ours: backups go by the cluster's
    )
    signing_keys: SigningKeys | None = None  # that a manifest may be signed with; None until there is one
    snapshot_class: str = ""
    disk_sync_seconds: int = 0  # seconds for which the disk may lack what is behind the fence
    should_verify: bool = True
    name_suffix: str = ""  # of object names; differs between the volumes of one backup
    record_summary: Object | None = None  # what the opened copy holds, as the manifest tells it
    warnings: list[Reason] = field(default_factory=list)
    step_seconds: dict[str, float] = field(default_factory=dict)  # how long each part took
    started_at: float = field(default_factory=time.monotonic)

    # Looking

    def check_preconditions(self) -> tuple[list[Refused], Member | None]:
        """Why it may not be, and whom it would copy."""
        seen, verdict = self.raft_monitor.observe()
        claims = StorageObserver(self.kube, self.store.namespace, self.store.name).observe()
        limits = self.raft_monitor.limits

        found = plan.choose_source_member(seen, verdict, limits, self.options) if verdict.groups else None
        refused = plan.list_refusals(seen, verdict, claims, limits, self.options)
        if not isinstance(found, Member):
            return refused, None

        source = self.options.source
        claim = plan.find_member_pvc(claims, found)
        if source == "cold" and not refused:
            refused = self.log_window_monitor.check_before_stop(found.ordinal)
        if source == "snapshot" and claim and not refused:
            driver = model.find_csi_driver(claim, claims) or ""
            self.snapshot_class = self.snapshots.choose_snapshot_class(driver, self.snapshot_class)
        return refused, found

    # Making

    @property
    def ref(self) -> BackupRef:
        """The backup that it makes."""
        return BackupRef(self.store.namespace, self.store.name, self.id, self.name_suffix)

    @property
    def method(self) -> BackupMethod:
        """How it is kept."""
        return METHODS[self.options.method]

    @cached_property
    def log_window_monitor(self) -> LogWindowMonitor:
        """Watches the log while a member is away; what the others hold is compared when it is back."""
        return LogWindowMonitor(
            replace(self.raft_monitor, observer=replace(self.raft_monitor.observer, content=COMPARE_OFF))
        )

    @contextlib.contextmanager
    def with_abort_check(self, check: t.Callable[[], object]) -> t.Iterator[None]:
        """While this lasts, whatever runs ends as soon as ``check`` raises: a snapshot that is read is gone,
        or a member that is away has to come back.
        """
        before = self.runner
        self.runner = replace(before, waiter=self.waiter.with_check(check))
        try:
            yield
        finally:
            self.runner = before

    def list_and_check_files(self, claim: str, newest: int | None, node: str = "") -> tuple[HashedFile, ...]:
        """The files of the copy, which must look like a copy.

        :raises Refused: it is empty, or far smaller than the one before.
        """
        files = verification.list_files_with_hashes(self.runner, self.ref.object_name("hash"), claim, node)
        refused = plan.check_source_size(files, newest, self.options)
        if refused:
            raise refused
        size = sum(file.size for file in files) / 2**20
        self.log(f"{len(files)} files, {size:.1f} MiB, each hashed")
        return files

    def store_copy(self, content: CopySource) -> Object:
        """Give it to the method; returns what a manifest's ``data`` says.

        :raises Refused: it could not be kept, or not all of it.
        """
        start = time.monotonic()
        where = self.method.store_copy(self.runner, self.ref, content)
        if self.method.STORES_SEPARATE_COPY:
            self.step_seconds[self.options.method] = round(time.monotonic() - start, 1)
        return {self.options.method: where}

    def read_back_stored_files(self, like: Object, data: Object) -> tuple[HashedFile, ...]:
        """What is kept, in a volume of its own: that of the claim ``proof``."""
        where = data[self.options.method]
        snapshot = self.method.prepare_pvc_data_source(self.runner, self.ref, where)
        claim = self.create_temporary_pvc("proof", like, snapshot)

        start = time.monotonic()
        self.method.restore_into_pvc(self.runner, self.ref, where, "fill", claim, None)
        self.step_seconds["fill"] = round(time.monotonic() - start, 1)
        return verification.list_files_with_hashes(self.runner, self.ref.object_name("rehash"), claim)

    def create_temporary_pvc(self, part: str, like: Object, snapshot: str = "", least: int = 0) -> str:
        """Make one for a moment. :param least: bytes that the snapshot needs."""
        name = self.ref.object_name(part)
        wanted = {**like, "size": max(like["size"], str(least), key=parse_quantity)}
        pvc = build_pvc(self.ref.namespace, name, self.ref.labels, wanted, snapshot)
        verification.create_within_quota(self.kube, pvc, QUOTA_WAIT_SECONDS, self.waiter)
        return name

    def delete_temporary_pvc(self, claim: str) -> None:
        """Remove one that was made for a moment, with its volume."""
        live = self.kube.get("PersistentVolumeClaim", claim, self.ref.namespace)
        if live is not None:
            self.snapshots.delete_with_storage([{**live, "kind": "PersistentVolumeClaim"}])

    def verify_with_server(self, claim: str, copied: CopyContext, live: Object) -> Object | None:
        """What the server finds in the copy; None where it could not be run.

        :raises Refused: the copy lacks what was committed, or does not open.
        """
        observer = self.raft_monitor.observer
        opener = CopyVerifier(observer, self.ref.labels, self.waiter, quota_wait_seconds=QUOTA_WAIT_SECONDS)
        listed: list[RecordLists | str] = []

        def ask(pod: str) -> None:
            if self.record_checker.expected_records is not None:
                listed.append(read_member_records(self.kube, observer.namespace, pod, observer.profile))

        groups = commit_index.describe_raft_groups(*copied.state_before)
        said = opener.run_server_on_copy(
            live, copied.member.ordinal, claim, self.ref.object_name("open"), groups, ask
        )
        if isinstance(said, str):
            self.warnings.append(Reason("not_opened", f"the copy was not opened: {said}"))
            return None

        required = (
            copied.start_commit_indexes
            if copied.is_caught_up
            else dict.fromkeys(copied.start_commit_indexes, 0)
        )
        doubts = commit_index.list_copy_problems(said, required, groups)
        if copied.was_read_live:
            doubts += commit_index.find_torn_logs(said, observer.profile.raft_snapshots)
        if doubts:
            raise Refused(doubts[0].code, doubts[0].message)

        logs = ", ".join(f"{name} to {view.last_log}" for name, view in sorted(said.items()))
        self.log(f"the server opens the copy: {logs}")
        lists = listed[0] if listed else self.record_checker.skip_reason
        self._compare_records(copied, said, lists)
        return commit_index.describe_copy_raft_state(said)

    def _compare_records(
        self, copied: CopyContext, said: t.Mapping[str, RaftGroupView], own: RecordLists | str
    ) -> None:
        """Has the copy the records that the members had? :param own: its records, or why they are not known.

        :raises Refused: it lacks some.
        """
        profile = self.raft_monitor.observer.profile
        if self.record_checker.expected_records is None or isinstance(own, str):
            text = f"the copy's records were not compared: {own or self.record_checker.skip_reason}"
            self.log(text)
            if has_incomplete_snapshots(profile.raft_snapshots):
                self.warnings.append(Reason("content_unknown", text))
            return

        group = profile.kv_raft_group
        missing = self.record_checker.count_missing_records(copied.member, own)
        if missing > sum(
            commit_index.count_unapplied_entries(said[name], end)
            for name, end in copied.start_commit_indexes.items()
        ):
            text = (
                f"{group}: the copy of member {copied.member.ordinal} lacks {missing} of the"
                f" {count_records(self.record_checker.expected_records)} records that were there before it was made and after it"
            )
            raise Refused("content_missing", text)
        self.record_summary = commit_index.describe_copy_records(group, said[group], own)
        self.log(
            f"the copy has {count_records(own)} records, and all that the members had before it and after it"
        )

    def delete_temporary_objects(self) -> None:
        """Remove what was made, but for what the backup is."""
        with contextlib.suppress(PcError):
            self.snapshots.delete_with_storage(self.store.list_leftover_objects(self.signing_keys, self.id))


COLLECTION_VERSION = "0.1.0"


def build_manifest(
    maker: BackupRun, live: Object, copied: CopyContext, files: tuple[HashedFile, ...], facts: Object
) -> Object:
    """The paper of a copy. :param facts: where the data is, of which claim it came, and what the server found
    in it.
    """
    wish = maker.options
    level = 0
    if facts["opened"]:
        level = 2
    elif maker.should_verify or not maker.method.STORES_SEPARATE_COPY:
        level = 1
    if wish.grade == "C":
        level = min(level, 1)

    now = time.gmtime(time.time() + maker.clock_offset_seconds)
    return {
        "schema": manifests.SCHEMA_ONE_VOLUME,
        "id": maker.id,
        "created": time.strftime("%Y-%m-%dT%H:%M:%SZ", now),
        "grade": wish.grade,
        "method": wish.method,
        "level": level,
        "tools": {"collection": COLLECTION_VERSION, **maker.runner.mover.images},
        "cluster": _describe_cluster(maker, live, copied),
        "groups": commit_index.describe_raft_groups(*copied.state_before),
        "after": commit_index.describe_raft_groups(*copied.state_after),
        "fence": copied.start_commit_indexes,
        "canary": {"key": plan.BACKUP_MARKER_KEY, "value": maker.id},
        **manifests.describe_files(files),
        "objects": _export_cluster_objects(maker, live),
        "content": maker.record_summary,
        **facts,
    }


def _describe_cluster(maker: BackupRun, live: Object, copied: CopyContext) -> Object:
    kube = maker.kube
    namespace = maker.store.namespace
    name = maker.store.name
    uid = _read_namespace_uid(kube, "kube-system")
    namespace_uid = _read_namespace_uid(kube, namespace)
    pod = kube.get("Pod", f"{name}-{copied.member.ordinal}", namespace)
    member = (
        find_server_container(pod["spec"], maker.raft_monitor.observer.profile.container_name)["name"]
        if pod
        else ""
    )

    seen, _verdict = copied.state_before
    sts = seen.sts
    return {
        "kubernetes": kube.read_server_version().get("gitVersion", ""),
        "uid": uid,
        "namespace": namespace,
        "namespace_uid": namespace_uid,
        "name": name,
        "profile": maker.raft_monitor.observer.profile.name,
        "set_uid": live["metadata"]["uid"],
        "revision": sts.update_revision if sts else "",
        "image": sts.image if sts else "",
        "image_id": get_container_status(pod or {}, member).get("imageID", ""),
        "replicas": live["spec"]["replicas"],
    }


def _read_namespace_uid(kube: Kube, namespace: str) -> str:
    live = kube.get("Namespace", namespace) or {}
    return str(live.get("metadata", {}).get("uid", ""))


def _export_cluster_objects(maker: BackupRun, live: Object) -> list[Object]:
    """What a namespace that is empty lacks before a restored volume is of any use."""
    name = maker.store.name
    mounted = find_config_references(live["spec"]["template"])
    maps = [each for kind, each in mounted if kind == "ConfigMap"]
    maps.append(f"{name}-config")
    services = [live["spec"]["serviceName"], name]

    wanted = [("ConfigMap", "v1", each) for each in dict.fromkeys(maps)]
    wanted += [("Service", "v1", each) for each in dict.fromkeys(services)]
    wanted.append(("PodDisruptionBudget", "policy/v1", name))
    wanted.append(("NetworkPolicy", "networking.k8s.io/v1", name))

    found = [plan.strip_server_fields(live, "StatefulSet", "apps/v1")]
    for kind, version, each in wanted:
        there = maker.kube.get(kind, each, maker.store.namespace)
        if there is not None:
            found.append(plan.strip_server_fields(there, kind, version))
    return found
