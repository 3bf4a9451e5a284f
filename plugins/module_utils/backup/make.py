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
from . import manifest, plan
from .cold import Absence, Cold
from .manifest import BackupRef, Content, Keys
from .member import Fencing, Look, Witness
from .methods import METHODS, Method
from .plan import BackupOptions
from .store import Store

T = t.TypeVar("T")

QUOTA_SECONDS = 20.0  # a ResourceQuota counts a deleted PVC or a finished pod a little longer


@dataclass
class Copy:
    """What was copied, and between which two looks."""

    member: Member
    fence: dict[str, int]
    before: Look
    after: Look
    taken: ReadySnapshot | None = None
    is_caught_up: bool = True  # False: the member was lagging or down, so its log may end before the fence
    was_read_live: bool = False  # its files are from different moments


def new_id(now: float) -> str:
    """Sorts by time, and is nobody else's."""
    return time.strftime("%Y%m%d-%H%M%S-", time.gmtime(now)) + secrets.token_hex(2)


@dataclass
class BackupRun:
    """Makes one backup."""

    kube: Kube
    store: Store
    raft: Fencing
    witness: Witness
    wish: BackupOptions
    runner: JobRunner
    snapshots: VolumeSnapshotClient
    cold: Cold
    marker: KeyValueClient
    say: t.Callable[[str], None]
    waiter: Waiter
    id: str
    clock_offset: float  # seconds by which the cluster's clock is ahead of ours: backups go by the cluster's
    keys: Keys | None = None  # that a manifest may be signed with; None until there is one
    snapshot_class: str = ""
    settling: int = 0  # seconds for which the disk may lack what is behind the fence
    verify: bool = True
    suffix: str = ""  # of object names; differs between the volumes of one backup
    content: Object | None = None  # what the opened copy holds, as the manifest tells it
    concerns: list[Reason] = field(default_factory=list)
    seconds: dict[str, float] = field(default_factory=dict)  # how long each part took
    began: float = field(default_factory=time.monotonic)

    # Looking

    def preflight(self) -> tuple[list[Refused], Member | None]:
        """Why it may not be, and whom it would copy."""
        seen, verdict = self.raft.look()
        claims = StorageObserver(self.kube, self.store.namespace, self.store.name).observe()
        limits = self.raft.limits

        found = plan.member(seen, verdict, limits, self.wish) if verdict.groups else None
        refused = plan.refusals(seen, verdict, claims, limits, self.wish)
        if not isinstance(found, Member):
            return refused, None

        source = self.wish.source
        claim = plan.claim_of(claims, found)
        if source == "cold" and not refused:
            refused = self.absence.refusals(found.ordinal)
        if source == "snapshot" and claim and not refused:
            driver = model.find_csi_driver(claim, claims) or ""
            self.snapshot_class = self.snapshots.choose_snapshot_class(driver, self.snapshot_class)
        return refused, found

    # Making

    @property
    def ref(self) -> BackupRef:
        """The backup that it makes."""
        return BackupRef(self.store.namespace, self.store.name, self.id, self.suffix)

    @property
    def method(self) -> Method:
        """How it is kept."""
        return METHODS[self.wish.method]

    @cached_property
    def absence(self) -> Absence:
        """Watches the log while a member is away; what the others hold is compared when it is back."""
        return Absence(replace(self.raft, observer=replace(self.raft.observer, content=COMPARE_OFF)))

    @contextlib.contextmanager
    def needing(self, check: t.Callable[[], object]) -> t.Iterator[None]:
        """While this lasts, whatever runs ends as soon as ``check`` raises: a snapshot that is read is gone,
        or a member that is away has to come back.
        """
        before = self.runner
        self.runner = replace(before, waiter=self.waiter.with_check(check))
        try:
            yield
        finally:
            self.runner = before

    def listed(self, claim: str, newest: int | None, node: str = "") -> tuple[HashedFile, ...]:
        """The files of the copy, which must look like a copy.

        :raises Refused: it is empty, or far smaller than the one before.
        """
        files = verification.list_files_with_hashes(self.runner, self.ref.named("hash"), claim, node)
        refused = plan.suspicious(files, newest, self.wish)
        if refused:
            raise refused
        size = sum(file.size for file in files) / 2**20
        self.say(f"{len(files)} files, {size:.1f} MiB, each hashed")
        return files

    def keep(self, content: Content) -> Object:
        """Give it to the method; returns what a manifest's ``data`` says.

        :raises Refused: it could not be kept, or not all of it.
        """
        start = time.monotonic()
        where = self.method.store(self.runner, self.ref, content)
        if self.method.APART:
            self.seconds[self.wish.method] = round(time.monotonic() - start, 1)
        return {self.wish.method: where}

    def read_back(self, like: Object, data: Object) -> tuple[HashedFile, ...]:
        """What is kept, in a volume of its own: that of the claim ``proof``."""
        where = data[self.wish.method]
        snapshot = self.method.data_source(self.runner, self.ref, where)
        claim = self.claim("proof", like, snapshot)

        start = time.monotonic()
        self.method.fill(self.runner, self.ref, where, "fill", claim, None)
        self.seconds["fill"] = round(time.monotonic() - start, 1)
        return verification.list_files_with_hashes(self.runner, self.ref.named("rehash"), claim)

    def claim(self, part: str, like: Object, snapshot: str = "", least: int = 0) -> str:
        """Make one for a moment. :param least: bytes that the snapshot needs."""
        name = self.ref.named(part)
        wanted = {**like, "size": max(like["size"], str(least), key=parse_quantity)}
        pvc = build_pvc(self.ref.namespace, name, self.ref.labels, wanted, snapshot)
        verification.create_within_quota(self.kube, pvc, QUOTA_SECONDS, self.waiter)
        return name

    def drop(self, claim: str) -> None:
        """Remove one that was made for a moment, with its volume."""
        live = self.kube.get("PersistentVolumeClaim", claim, self.ref.namespace)
        if live is not None:
            self.snapshots.delete_with_storage([{**live, "kind": "PersistentVolumeClaim"}])

    def opened(self, claim: str, copied: Copy, live: Object) -> Object | None:
        """What the server finds in the copy; None where it could not be run.

        :raises Refused: the copy lacks what was committed, or does not open.
        """
        observer = self.raft.observer
        opener = CopyVerifier(observer, self.ref.labels, self.waiter, quota_wait_seconds=QUOTA_SECONDS)
        listed: list[RecordLists | str] = []

        def ask(pod: str) -> None:
            if self.witness.held is not None:
                listed.append(read_member_records(self.kube, observer.namespace, pod, observer.profile))

        groups = commit_index.describe_raft_groups(*copied.before)
        said = opener.run_server_on_copy(
            live, copied.member.ordinal, claim, self.ref.named("open"), groups, ask
        )
        if isinstance(said, str):
            self.concerns.append(Reason("not_opened", f"the copy was not opened: {said}"))
            return None

        required = copied.fence if copied.is_caught_up else dict.fromkeys(copied.fence, 0)
        doubts = commit_index.list_copy_problems(said, required, groups)
        if copied.was_read_live:
            doubts += commit_index.find_torn_logs(said, observer.profile.raft_snapshots)
        if doubts:
            raise Refused(doubts[0].code, doubts[0].message)

        logs = ", ".join(f"{name} to {view.last_log}" for name, view in sorted(said.items()))
        self.say(f"the server opens the copy: {logs}")
        lists = listed[0] if listed else self.witness.why
        self._hold_against(copied, said, lists)
        return commit_index.describe_copy_raft_state(said)

    def _hold_against(
        self, copied: Copy, said: t.Mapping[str, RaftGroupView], own: RecordLists | str
    ) -> None:
        """Has the copy the records that the members had? :param own: its records, or why they are not known.

        :raises Refused: it lacks some.
        """
        profile = self.raft.observer.profile
        if self.witness.held is None or isinstance(own, str):
            text = f"the copy's records were not compared: {own or self.witness.why}"
            self.say(text)
            if has_incomplete_snapshots(profile.raft_snapshots):
                self.concerns.append(Reason("content_unknown", text))
            return

        group = profile.kv_raft_group
        missing = self.witness.missing(copied.member, own)
        if missing > sum(
            commit_index.count_unapplied_entries(said[name], end) for name, end in copied.fence.items()
        ):
            text = (
                f"{group}: the copy of member {copied.member.ordinal} lacks {missing} of the"
                f" {count_records(self.witness.held)} records that were there before it was made and after it"
            )
            raise Refused("content_missing", text)
        self.content = commit_index.describe_copy_records(group, said[group], own)
        self.say(
            f"the copy has {count_records(own)} records, and all that the members had before it and after it"
        )

    def clean(self) -> None:
        """Remove what was made, but for what the backup is."""
        with contextlib.suppress(PcError):
            self.snapshots.delete_with_storage(self.store.leftovers(self.keys, self.id))


VERSION = "0.1.0"


def describe(
    maker: BackupRun, live: Object, copied: Copy, files: tuple[HashedFile, ...], facts: Object
) -> Object:
    """The paper of a copy. :param facts: where the data is, of which claim it came, and what the server found
    in it.
    """
    wish = maker.wish
    level = 0
    if facts["opened"]:
        level = 2
    elif maker.verify or not maker.method.APART:
        level = 1
    if wish.grade == "C":
        level = min(level, 1)

    now = time.gmtime(time.time() + maker.clock_offset)
    return {
        "schema": manifest.SCHEMA_ONE_VOLUME,
        "id": maker.id,
        "created": time.strftime("%Y-%m-%dT%H:%M:%SZ", now),
        "grade": wish.grade,
        "method": wish.method,
        "level": level,
        "tools": {"collection": VERSION, **maker.runner.mover.images},
        "cluster": _cluster(maker, live, copied),
        "groups": commit_index.describe_raft_groups(*copied.before),
        "after": commit_index.describe_raft_groups(*copied.after),
        "fence": copied.fence,
        "canary": {"key": plan.CANARY, "value": maker.id},
        **manifest.describe_files(files),
        "objects": _belongings(maker, live),
        "content": maker.content,
        **facts,
    }


def _cluster(maker: BackupRun, live: Object, copied: Copy) -> Object:
    kube = maker.kube
    namespace = maker.store.namespace
    name = maker.store.name
    uid = _uid(kube, "kube-system")
    namespace_uid = _uid(kube, namespace)
    pod = kube.get("Pod", f"{name}-{copied.member.ordinal}", namespace)
    member = (
        find_server_container(pod["spec"], maker.raft.observer.profile.container_name)["name"] if pod else ""
    )

    seen, _verdict = copied.before
    sts = seen.sts
    return {
        "kubernetes": kube.read_server_version().get("gitVersion", ""),
        "uid": uid,
        "namespace": namespace,
        "namespace_uid": namespace_uid,
        "name": name,
        "profile": maker.raft.observer.profile.name,
        "set_uid": live["metadata"]["uid"],
        "revision": sts.update_revision if sts else "",
        "image": sts.image if sts else "",
        "image_id": get_container_status(pod or {}, member).get("imageID", ""),
        "replicas": live["spec"]["replicas"],
    }


def _uid(kube: Kube, namespace: str) -> str:
    live = kube.get("Namespace", namespace) or {}
    return str(live.get("metadata", {}).get("uid", ""))


def _belongings(maker: BackupRun, live: Object) -> list[Object]:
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

    found = [plan.without_server_fields(live, "StatefulSet", "apps/v1")]
    for kind, version, each in wanted:
        there = maker.kube.get(kind, each, maker.store.namespace)
        if there is not None:
            found.append(plan.without_server_fields(there, kind, version))
    return found
