# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a seed: a volume of a snapshot of a whole voter's, proven by a twin that the server has opened."""

from __future__ import annotations

import contextlib
import secrets
import time
import typing as t
from copy import deepcopy
from dataclasses import dataclass

from ..aliases import Log, Object
from ..cluster.content import get_leader_log_indexes
from ..cluster.model import EvaluatedState, Member, Pvc
from ..cluster.names import (
    SEED_KINDS,
    SEED_LABEL,
    ReplacementRecord,
    find_data_pvc_template,
    seed_blocker_pod_name,
)
from ..cluster.observe import Observer
from ..cluster.scheduling import is_out_of_service
from ..errors import PcError, Refused, TimedOut, Unreachable
from ..k8s.client import Kube, require_statefulset
from ..k8s.event_messages import format_relevant_event
from ..k8s.lookups import list_object_events
from ..k8s.objects import get_true_conditions
from ..k8s.quantities import parse_quantity
from ..k8s.snapshots import VolumeSnapshotClient
from ..k8s.volume_specs import (
    ReadySnapshot,
    build_delete_with_pvc_patch,
    build_reclaim_policy_patch,
    build_reserve_for_pvc_patch,
)
from ..k8s.volumes import ClaimRef, get_claim_ref, patch_owned_pv, set_pv_to_delete_with_pvc
from ..server.metrics import RaftGroupView
from ..wait import Waiter
from . import commit_index, isolation, verification
from .commit_index import LogIndexByGroup
from .job_runner import JobRunner
from .jobs import MoverConfig
from .verification import CopyVerifier

SELECTED_NODE_ANNOTATION = (
    "volume.kubernetes.io/selected-node"  # where a claim's volume is to be, without a pod that asks for it
)

SNAPSHOT_API_GROUP = "snapshot.storage.k8s.io"
POLL_SECONDS = 0.2
UNMOUNT_SECONDS = 1  # from the end of a pod until its disk has everything
PROVISIONING_RETRY_SECONDS = 60.0  # for a provisioner that fails: it repeats by itself


class SeedVolume(t.NamedTuple):
    """A copy that is ready."""

    volume: str
    log_ends: LogIndexByGroup  # group -> where its log ends


@dataclass(frozen=True)
class VolumeCopier:
    """Copies volumes of one cluster's members."""

    kube: Kube
    observer: Observer
    snapshot_class: str
    log: Log
    waiter: Waiter
    mover: MoverConfig

    @property
    def runner(self) -> JobRunner:
        """Of its Jobs."""
        return JobRunner(self.kube, self.mover, self.log, self.waiter)

    @property
    def snapshots(self) -> VolumeSnapshotClient:
        """Those of its namespace."""
        return VolumeSnapshotClient(self.kube, self.observer.namespace, self.waiter)

    @property
    def labels(self) -> dict[str, str]:
        """What all carries that is made on the way."""
        return {SEED_LABEL: self.observer.name}

    def clone_running_member(
        self, source: Member, look: EvaluatedState, note: ReplacementRecord
    ) -> SeedVolume:
        """A copy of ``source``'s volume for the member that has stopped.

        :raises Refused: it could not be made, or lacks what was committed; nothing of it is left.
        """
        self.prepare_source(source, look, note)

        def attempt(settling: int) -> SeedVolume:
            with (
                self.seed_name_with_cleanup(note) as name,
                verification.keep_disk_synced(self.runner, f"{name}-sync", source, settling),
            ):
                return self._clone_and_verify(name, source, look, note.node)

        return verification.retry_after_disk_sync(
            attempt, self.observer.profile.disk_flush_delay_seconds, self.log
        )

    def clone_stopped_member(
        self, source: Member, look: EvaluatedState, note: ReplacementRecord
    ) -> SeedVolume:
        """The same of a source that was prepared, and has stopped since."""

        def attempt(settling: int) -> SeedVolume:
            self.waiter.sleep(settling)
            with self.seed_name_with_cleanup(note) as name:
                return self._clone_and_verify(name, source, look, note.node)

        return verification.retry_after_disk_sync(attempt, UNMOUNT_SECONDS, self.log)

    def prepare_source(self, source: Member, look: EvaluatedState, note: ReplacementRecord) -> None:
        """Back when the source has all that the member may have acknowledged.

        :raises Refused: nobody knows that the member has stopped. :raises TimedOut: the source stays behind.
        """
        self.require_node_ready_or_off(note.node)
        self.delete_temporary_objects()
        self._wait_for_catch_up(source, get_leader_log_indexes(look.observation, look.health))

    @contextlib.contextmanager
    def seed_name_with_cleanup(self, note: ReplacementRecord) -> t.Iterator[str]:
        """The name of a copy's claim; nothing else that is made on the way stays, nor a copy that fails."""
        name = f"{self.observer.name}-seed-{note.ordinal}-{secrets.token_hex(3)}"
        keep = ""
        try:
            yield name
            keep = name
        finally:
            with contextlib.suppress(PcError):  # the next run removes it
                self.delete_temporary_objects(keep)

    def require_node_ready_or_off(self, node: str) -> None:
        """A pod that was deleted by force may still run on a node that nobody reaches, and acknowledge writes
        with the vote that the copy has too.

        :raises Refused: nobody can tell.
        """
        live = self.kube.get("Node", node) if node else None
        if live is None or "Ready" in get_true_conditions(live):
            return
        if not is_out_of_service(live):
            text = f"node {node} is not Ready: nobody knows whether the member's process there has ended"
            raise Refused(
                "node_not_ready", text, f"bring it back; or switch it off, and say ``pc_node_off={node}``"
            )

    def _clone_and_verify(self, name: str, source: Member, look: EvaluatedState, node: str) -> SeedVolume:
        """Two claims of one snapshot: one to be opened, and one that nobody has ever started on."""
        began = time.monotonic()
        wanted = get_leader_log_indexes(look.observation, look.health)

        sts = require_statefulset(self.kube, self.observer.namespace, self.observer.name)
        origin = t.cast(Pvc, source.pvc)
        taken = self.snapshots.create_and_wait_until_ready(
            name, origin.name, self.find_snapshot_class(origin), self.labels
        )

        twin = f"{name}-twin"
        self.kube.create(self.build_pvc(twin, sts, origin, taken))
        place = self._build_node_annotation(node)
        if place:
            self.kube.create(self.build_pvc(name, sts, origin, taken, place))

        groups = commit_index.describe_raft_groups(look.observation, look.health)
        found = self._read_copy_raft_status(sts, source, twin, f"{name}-open", groups)
        doubts = commit_index.list_copy_problems(found, wanted, groups)
        if doubts:
            raise Refused(doubts[0].code, doubts[0].message)

        if not place:
            beside_twin = self._read_node_annotation(twin)
            self.kube.create(self.build_pvc(name, sts, origin, taken, beside_twin))

        volume = self.wait_for_bound_volume(name)
        seconds = time.monotonic() - began
        self.log(f"the copy is on {volume}, proven after {seconds:.0f} s")
        ends = {group: view.last_log or 0 for group, view in found.items()}
        return SeedVolume(volume, ends)

    @property
    def _verifier(self) -> CopyVerifier:
        return CopyVerifier(self.observer, self.labels, self.waiter, waits_for_pod_deletion=False)

    def _read_copy_raft_status(
        self, sts: Object, source: Member, claim: str, pod: str, groups: Object
    ) -> dict[str, RaftGroupView]:
        """What the server says of every group in a copy. :raises Refused: it cannot be run on it here."""
        found = self._verifier.run_server_on_copy(sts, source.ordinal, claim, pod, groups)

        if isinstance(found, str):
            raise Refused("not_opened", f"the copy could not be proven: {found}")
        return found

    def dry_run(self, look: EvaluatedState, m: Member) -> list[Refused]:
        """Why no copy could be made once the member has stopped: what is made for one is tried now."""
        sts = require_statefulset(self.kube, self.observer.namespace, self.observer.name)
        origins = [o.pvc for o in look.observation.members if o.pvc and o.ordinal != m.ordinal]
        name = f"{self.observer.name}-seed-{m.ordinal}"
        doubt = isolation.explain_isolation_risk(
            commit_index.describe_raft_groups(look.observation, look.health)
        )
        if doubt:
            return [Refused("not_opened", f"no copy could be proven: {doubt}")]
        if not origins:
            return [Refused("no_voter_fit", "no other member has a claim whose volume could be copied")]
        try:
            self.require_node_ready_or_off(m.pod.node if m.pod else "")
            self._verifier.apply_network_policy(dry_run=True)
            origin = origins[0]
            snapshot_class = self.find_snapshot_class(origin)
            snapshot = self.snapshots.build_snapshot_object(name, origin.name, snapshot_class, self.labels)
            self.kube.create(snapshot, True)

            taken = ReadySnapshot(name, "", "", "", "", 0)
            claim = self.build_pvc(name, sts, origin, taken)
            self.kube.create(claim, True)

            pod = verification.build_verification_pod(sts, m.ordinal, name, name, self.labels)
            self.kube.create(pod, True)
        except Unreachable:
            raise
        except PcError as exc:
            return [Refused(exc.reason, str(exc), exc.hint or None)]
        return []

    def find_snapshot_class(self, origin: Pvc) -> str:
        """The snapshot class for a claim's volume. :raises Refused: there is none."""
        found = self.kube.get("PersistentVolume", origin.volume) or {"spec": {}}
        csi = found["spec"].get("csi", {})
        driver = csi.get("driver", "")
        return self.snapshots.choose_snapshot_class(str(driver), self.snapshot_class)

    def _wait_for_catch_up(self, source: Member, wanted: LogIndexByGroup) -> None:
        """Wait until a member's log has all that its leaders had. :raises TimedOut: it does not get there."""
        pod = source.pod.name if source.pod else ""
        for _attempt in self.waiter.poll(POLL_SECONDS):
            views, _why = self.observer.read_raft_status(pod)
            has = {group: view.last_log or 0 for group, view in (views or {}).items()}
            if all(has.get(group, -1) >= mark for group, mark in wanted.items()):
                return
        raise TimedOut(f"{pod} does not catch up with its leaders", "see what ``status`` says of it")

    def _build_node_annotation(self, node: str) -> dict[str, str]:
        """The annotation by which the copy is made where the member ran, though no pod asks for it; empty
        where that node is gone.
        """
        live = self.kube.get("Node", node) if node else None
        if live is None or "Ready" not in get_true_conditions(live) or live["spec"].get("unschedulable"):
            return {}
        return {SELECTED_NODE_ANNOTATION: node}

    def _read_node_annotation(self, claim: str) -> dict[str, str]:
        """Where another claim's volume was made."""
        live = self.kube.get("PersistentVolumeClaim", claim, self.observer.namespace) or {"metadata": {}}
        node = live["metadata"].get("annotations", {}).get(SELECTED_NODE_ANNOTATION)
        return {SELECTED_NODE_ANNOTATION: node} if node else {}

    def build_pvc(
        self,
        name: str,
        sts: Object,
        origin: Pvc,
        taken: ReadySnapshot | None = None,
        annotations: t.Mapping[str, str] | None = None,
    ) -> Object:
        """A claim, empty or of a snapshot, that is what the set's template asks for: only then its volume
        fits the claim that the controller makes. No smaller than the volume that is copied.
        """
        template = find_data_pvc_template(sts)
        templates = {each["metadata"]["name"]: each["spec"] for each in sts["spec"]["volumeClaimTemplates"]}
        spec = deepcopy(templates[template])
        requests = spec["resources"]["requests"]
        sizes = [
            requests["storage"],
            origin.capacity or origin.requested_size,
            str(taken.restore_size_bytes if taken else 0),
        ]
        requests["storage"] = max(sizes, key=parse_quantity)
        spec.setdefault("storageClassName", origin.storage_class)
        if taken:
            spec["dataSource"] = {
                "apiGroup": SNAPSHOT_API_GROUP,
                "kind": "VolumeSnapshot",
                "name": taken.name,
            }

        return {
            "apiVersion": "v1",
            "kind": "PersistentVolumeClaim",
            "metadata": {
                "name": name,
                "namespace": self.observer.namespace,
                "labels": self.labels,
                "annotations": dict(annotations or {}),
            },
            "spec": spec,
        }

    def wait_for_bound_volume(self, claim: str) -> str:
        """The volume behind a claim. :raises TimedOut: it gets none."""
        start = time.monotonic()
        while True:
            self.waiter.check()
            live = self.kube.get("PersistentVolumeClaim", claim, self.observer.namespace)
            if live is None:
                raise Refused("claim_missing", f"{claim} was deleted by somebody")
            if live.get("status", {}).get("phase") == "Bound":
                return str(live["spec"]["volumeName"])
            waited = time.monotonic() - start
            if waited > min(self.waiter.timeout_seconds, PROVISIONING_RETRY_SECONDS):
                said = self._read_latest_pvc_warning(live)
                if said.startswith("ProvisioningFailed") or waited > self.waiter.timeout_seconds:
                    raise TimedOut(f"{claim} gets no volume: {said}", self._format_describe_pvc_hint(claim))
            version = live["metadata"]["resourceVersion"]
            namespace = self.observer.namespace
            pause = POLL_SECONDS if waited < PROVISIONING_RETRY_SECONDS else 10 * POLL_SECONDS
            self.kube.wait_for_change("PersistentVolumeClaim", namespace, version, pause, claim)

    def delete_temporary_objects(self, keep: str = "") -> None:
        """Remove what was made on the way, with its volumes. :param keep: a claim that stays."""
        selector = f"{SEED_LABEL}={self.observer.name}"
        for kind in SEED_KINDS:
            for each in self.kube.list_objects(kind, self.observer.namespace, selector).items:
                if kind == "VolumeSnapshot":
                    self.snapshots.delete_snapshot(each)
                elif each["metadata"]["name"] not in (keep, seed_blocker_pod_name(self.observer.name)):
                    self._delete_object({**each, "kind": kind})

    def _delete_object(self, each: Object) -> None:
        """Delete a pod, or a claim with its volume, whatever its class says."""
        if each["kind"] == "PersistentVolumeClaim":
            set_pv_to_delete_with_pvc(self.kube, each)
        self.kube.delete(each)

    # Handing it over

    def reserve_volume_for_pvc(self, volume: str, claim: str) -> None:
        """Have the volume wait for a claim that does not exist yet; may be repeated after any part of it."""
        live = self._require_seed_volume(volume, claim)
        if live["spec"]["persistentVolumeReclaimPolicy"] != "Retain":
            self._patch_seed_volume(
                volume, claim, build_reclaim_policy_patch("Retain", live["metadata"]["resourceVersion"])
            )

        first = str(live["spec"]["claimRef"]["name"])
        if first == claim:
            return
        self._delete_seed_pvc(first)
        live = self._require_seed_volume(volume, claim)
        patch = build_reserve_for_pvc_patch(
            live["metadata"]["resourceVersion"], self.observer.namespace, claim
        )
        self._patch_seed_volume(volume, claim, patch)
        with contextlib.suppress(PcError):  # what a run before this one could not remove
            self.delete_temporary_objects()

    def discard_seed(self, volume: str, claim: str) -> None:
        """Remove a copy that nobody has started on. :param claim: for which it may wait already."""
        if self.kube.get("PersistentVolume", volume) is None:
            return
        live = self._require_seed_volume(volume, claim)
        reference = live["spec"]["claimRef"]
        patch = build_delete_with_pvc_patch(
            live["metadata"]["resourceVersion"], str(reference.get("uid", ""))
        )
        self._patch_seed_volume(volume, claim, patch)
        self._delete_seed_pvc(str(reference["name"]))

    def _require_seed_volume(self, volume: str, claim: str) -> Object:
        """A volume that this class has made. Its name is an annotation's, which anybody may have written.

        :raises Refused: it is none, or is in use.
        """
        live = self.kube.get("PersistentVolume", volume)
        if live is None:
            raise Refused("claim_missing", f"volume {volume}, the copy, was deleted by somebody")

        if not self._is_seed_claim_ref(get_claim_ref(live), claim):
            text = f"the note of a replacement names volume {volume}, which is no copy that one has made"
            raise Refused("replacement_unfinished", text)
        return live

    def _delete_seed_pvc(self, name: str) -> None:
        """Delete a claim of our own, and be back when it is gone."""
        claim: Object = {}
        for _attempt in self.waiter.poll(POLL_SECONDS):
            live = self.kube.get("PersistentVolumeClaim", name, self.observer.namespace) if name else None
            if live is None or live["metadata"].get("labels", {}).get(SEED_LABEL) != self.observer.name:
                return
            claim = {**live, "kind": "PersistentVolumeClaim"}
            if "deletionTimestamp" not in live["metadata"]:
                self.kube.delete(claim)

        kept = ", ".join(claim["metadata"].get("finalizers") or ()) or self._read_latest_pvc_warning(claim)
        raise TimedOut(f"claim {name} does not go: {kept}", self._format_describe_pvc_hint(name))

    def _read_latest_pvc_warning(self, claim: Object) -> str:
        """The newest warning about a claim, in the provisioner's or controller's words."""
        uid = claim["metadata"]["uid"]
        events = list_object_events(self.kube, self.observer.namespace, uid)
        return format_relevant_event(events, uid) or "nobody says why"

    def _format_describe_pvc_hint(self, claim: str) -> str:
        return f"``kubectl describe pvc {claim} -n {self.observer.namespace}`` says more"

    def _is_seed_claim_ref(self, ref: ClaimRef, claim: str) -> bool:
        """Does a volume belong to a claim that this class makes, or wait for the member's?"""
        waits = ref.name == claim and not ref.uid
        ours = waits or ref.name.startswith(f"{self.observer.name}-seed-")
        return ours and ref.namespace == self.observer.namespace

    def _patch_seed_volume(self, volume: str, claim: str, patch: Object) -> None:
        patch_owned_pv(self.kube, volume, patch, lambda ref: self._is_seed_claim_ref(ref, claim))
