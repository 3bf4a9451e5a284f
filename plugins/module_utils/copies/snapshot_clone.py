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
from . import commit_index, copy, isolation
from .commit_index import Marks
from .copy import Opener
from .jobs import Mover
from .runner import Runner

NODE = "volume.kubernetes.io/selected-node"  # where a claim's volume is to be, without a pod that asks for it

SNAPSHOT_GROUP = "snapshot.storage.k8s.io"
LOOK_SECONDS = 0.2
UNMOUNT_SECONDS = 1  # from the end of a pod until its disk has everything
UNMADE_SECONDS = 60.0  # for a provisioner that fails: it repeats by itself


class Seed(t.NamedTuple):
    """A copy that is ready."""

    volume: str
    marks: Marks  # group -> where its log ends


@dataclass(frozen=True)
class VolumeCopier:
    """Copies volumes of one cluster's members."""

    kube: Kube
    observer: Observer
    snapshot_class: str
    say: Log
    waiter: Waiter
    mover: Mover

    @property
    def runner(self) -> Runner:
        """Of its Jobs."""
        return Runner(self.kube, self.mover, self.say, self.waiter)

    @property
    def snapshots(self) -> VolumeSnapshotClient:
        """Those of its namespace."""
        return VolumeSnapshotClient(self.kube, self.observer.namespace, self.waiter)

    @property
    def labels(self) -> dict[str, str]:
        """What all carries that is made on the way."""
        return {SEED_LABEL: self.observer.name}

    def make(self, source: Member, look: EvaluatedState, note: ReplacementRecord) -> Seed:
        """A copy of ``source``'s volume for the member that has stopped.

        :raises Refused: it could not be made, or lacks what was committed; nothing of it is left.
        """
        self.prepare(source, look, note)

        def attempt(settling: int) -> Seed:
            with self.making(note) as name, copy.on_disk(self.runner, f"{name}-sync", source, settling):
                return self._made(name, source, look, note.node)

        return copy.when_written(attempt, self.observer.profile.disk_flush_delay_seconds, self.say)

    def of_stopped(self, source: Member, look: EvaluatedState, note: ReplacementRecord) -> Seed:
        """The same of a source that was prepared, and has stopped since."""

        def attempt(settling: int) -> Seed:
            self.waiter.sleep(settling)
            with self.making(note) as name:
                return self._made(name, source, look, note.node)

        return copy.when_written(attempt, UNMOUNT_SECONDS, self.say)

    def prepare(self, source: Member, look: EvaluatedState, note: ReplacementRecord) -> None:
        """Back when the source has all that the member may have acknowledged.

        :raises Refused: nobody knows that the member has stopped. :raises TimedOut: the source stays behind.
        """
        self.stopped_for_good(note.node)
        self.clean()
        self._reached(source, get_leader_log_indexes(look.observation, look.health))

    @contextlib.contextmanager
    def making(self, note: ReplacementRecord) -> t.Iterator[str]:
        """The name of a copy's claim; nothing else that is made on the way stays, nor a copy that fails."""
        name = f"{self.observer.name}-seed-{note.ordinal}-{secrets.token_hex(3)}"
        keep = ""
        try:
            yield name
            keep = name
        finally:
            with contextlib.suppress(PcError):  # the next run removes it
                self.clean(keep)

    def stopped_for_good(self, node: str) -> None:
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

    def _made(self, name: str, source: Member, look: EvaluatedState, node: str) -> Seed:
        """Two claims of one snapshot: one to be opened, and one that nobody has ever started on."""
        began = time.monotonic()
        wanted = get_leader_log_indexes(look.observation, look.health)

        sts = require_statefulset(self.kube, self.observer.namespace, self.observer.name)
        origin = t.cast(Pvc, source.pvc)
        taken = self.snapshots.create_and_wait_until_ready(
            name, origin.name, self.class_of(origin), self.labels
        )

        twin = f"{name}-twin"
        self.kube.create(self.claim(twin, sts, origin, taken))
        place = self._place(node)
        if place:
            self.kube.create(self.claim(name, sts, origin, taken, place))

        groups = commit_index.group_facts(look.observation, look.health)
        found = self._opened(sts, source, twin, f"{name}-open", groups)
        doubts = commit_index.doubts(found, wanted, groups)
        if doubts:
            raise Refused(doubts[0].code, doubts[0].message)

        if not place:
            beside_twin = self._place_of(twin)
            self.kube.create(self.claim(name, sts, origin, taken, beside_twin))

        volume = self.bound(name)
        seconds = time.monotonic() - began
        self.say(f"the copy is on {volume}, proven after {seconds:.0f} s")
        ends = {group: view.last_log or 0 for group, view in found.items()}
        return Seed(volume, ends)

    @property
    def _opener(self) -> Opener:
        return Opener(self.observer, self.labels, self.waiter, frees_claim=False)

    def _opened(
        self, sts: Object, source: Member, claim: str, pod: str, groups: Object
    ) -> dict[str, RaftGroupView]:
        """What the server says of every group in a copy. :raises Refused: it cannot be run on it here."""
        found = self._opener.open(sts, source.ordinal, claim, pod, groups)

        if isinstance(found, str):
            raise Refused("not_opened", f"the copy could not be proven: {found}")
        return found

    def rehearse(self, look: EvaluatedState, m: Member) -> list[Refused]:
        """Why no copy could be made once the member has stopped: what is made for one is tried now."""
        sts = require_statefulset(self.kube, self.observer.namespace, self.observer.name)
        origins = [o.pvc for o in look.observation.members if o.pvc and o.ordinal != m.ordinal]
        name = f"{self.observer.name}-seed-{m.ordinal}"
        doubt = isolation.reachable(commit_index.group_facts(look.observation, look.health))
        if doubt:
            return [Refused("not_opened", f"no copy could be proven: {doubt}")]
        if not origins:
            return [Refused("no_voter_fit", "no other member has a claim whose volume could be copied")]
        try:
            self.stopped_for_good(m.pod.node if m.pod else "")
            self._opener.isolate(dry_run=True)
            origin = origins[0]
            snapshot_class = self.class_of(origin)
            snapshot = self.snapshots.build_snapshot_object(name, origin.name, snapshot_class, self.labels)
            self.kube.create(snapshot, True)

            taken = ReadySnapshot(name, "", "", "", "", 0)
            claim = self.claim(name, sts, origin, taken)
            self.kube.create(claim, True)

            pod = copy.pod(sts, m.ordinal, name, name, self.labels)
            self.kube.create(pod, True)
        except Unreachable:
            raise
        except PcError as exc:
            return [Refused(exc.reason, str(exc), exc.hint or None)]
        return []

    def class_of(self, origin: Pvc) -> str:
        """The snapshot class for a claim's volume. :raises Refused: there is none."""
        found = self.kube.get("PersistentVolume", origin.volume) or {"spec": {}}
        csi = found["spec"].get("csi", {})
        driver = csi.get("driver", "")
        return self.snapshots.choose_snapshot_class(str(driver), self.snapshot_class)

    def _reached(self, source: Member, wanted: Marks) -> None:
        """Wait until a member's log has all that its leaders had. :raises TimedOut: it does not get there."""
        pod = source.pod.name if source.pod else ""
        for _attempt in self.waiter.poll(LOOK_SECONDS):
            views, _why = self.observer.read_raft_status(pod)
            has = {group: view.last_log or 0 for group, view in (views or {}).items()}
            if all(has.get(group, -1) >= mark for group, mark in wanted.items()):
                return
        raise TimedOut(f"{pod} does not catch up with its leaders", "see what ``status`` says of it")

    def _place(self, node: str) -> dict[str, str]:
        """The annotation by which the copy is made where the member ran, though no pod asks for it; empty
        where that node is gone.
        """
        live = self.kube.get("Node", node) if node else None
        if live is None or "Ready" not in get_true_conditions(live) or live["spec"].get("unschedulable"):
            return {}
        return {NODE: node}

    def _place_of(self, claim: str) -> dict[str, str]:
        """Where another claim's volume was made."""
        live = self.kube.get("PersistentVolumeClaim", claim, self.observer.namespace) or {"metadata": {}}
        node = live["metadata"].get("annotations", {}).get(NODE)
        return {NODE: node} if node else {}

    def claim(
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
            spec["dataSource"] = {"apiGroup": SNAPSHOT_GROUP, "kind": "VolumeSnapshot", "name": taken.name}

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

    def bound(self, claim: str) -> str:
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
            if waited > min(self.waiter.timeout_seconds, UNMADE_SECONDS):
                said = self._said_of(live)
                if said.startswith("ProvisioningFailed") or waited > self.waiter.timeout_seconds:
                    raise TimedOut(f"{claim} gets no volume: {said}", self._says_why(claim))
            version = live["metadata"]["resourceVersion"]
            namespace = self.observer.namespace
            pause = LOOK_SECONDS if waited < UNMADE_SECONDS else 10 * LOOK_SECONDS
            self.kube.wait_for_change("PersistentVolumeClaim", namespace, version, pause, claim)

    def clean(self, keep: str = "") -> None:
        """Remove what was made on the way, with its volumes. :param keep: a claim that stays."""
        selector = f"{SEED_LABEL}={self.observer.name}"
        for kind in SEED_KINDS:
            for each in self.kube.list_objects(kind, self.observer.namespace, selector).items:
                if kind == "VolumeSnapshot":
                    self.snapshots.delete_snapshot(each)
                elif each["metadata"]["name"] not in (keep, seed_blocker_pod_name(self.observer.name)):
                    self._remove({**each, "kind": kind})

    def _remove(self, each: Object) -> None:
        """Delete a pod, or a claim with its volume, whatever its class says."""
        if each["kind"] == "PersistentVolumeClaim":
            set_pv_to_delete_with_pvc(self.kube, each)
        self.kube.delete(each)

    # Handing it over

    def hand_over(self, volume: str, claim: str) -> None:
        """Have the volume wait for a claim that does not exist yet; may be repeated after any part of it."""
        live = self._copy(volume, claim)
        if live["spec"]["persistentVolumeReclaimPolicy"] != "Retain":
            self._patch(
                volume, claim, build_reclaim_policy_patch("Retain", live["metadata"]["resourceVersion"])
            )

        first = str(live["spec"]["claimRef"]["name"])
        if first == claim:
            return
        self._delete_claim(first)
        live = self._copy(volume, claim)
        patch = build_reserve_for_pvc_patch(
            live["metadata"]["resourceVersion"], self.observer.namespace, claim
        )
        self._patch(volume, claim, patch)
        with contextlib.suppress(PcError):  # what a run before this one could not remove
            self.clean()

    def discard(self, volume: str, claim: str) -> None:
        """Remove a copy that nobody has started on. :param claim: for which it may wait already."""
        if self.kube.get("PersistentVolume", volume) is None:
            return
        live = self._copy(volume, claim)
        reference = live["spec"]["claimRef"]
        patch = build_delete_with_pvc_patch(
            live["metadata"]["resourceVersion"], str(reference.get("uid", ""))
        )
        self._patch(volume, claim, patch)
        self._delete_claim(str(reference["name"]))

    def _copy(self, volume: str, claim: str) -> Object:
        """A volume that this class has made. Its name is an annotation's, which anybody may have written.

        :raises Refused: it is none, or is in use.
        """
        live = self.kube.get("PersistentVolume", volume)
        if live is None:
            raise Refused("claim_missing", f"volume {volume}, the copy, was deleted by somebody")

        if not self._is_copy(get_claim_ref(live), claim):
            text = f"the note of a replacement names volume {volume}, which is no copy that one has made"
            raise Refused("replacement_unfinished", text)
        return live

    def _delete_claim(self, name: str) -> None:
        """Delete a claim of our own, and be back when it is gone."""
        claim: Object = {}
        for _attempt in self.waiter.poll(LOOK_SECONDS):
            live = self.kube.get("PersistentVolumeClaim", name, self.observer.namespace) if name else None
            if live is None or live["metadata"].get("labels", {}).get(SEED_LABEL) != self.observer.name:
                return
            claim = {**live, "kind": "PersistentVolumeClaim"}
            if "deletionTimestamp" not in live["metadata"]:
                self.kube.delete(claim)

        kept = ", ".join(claim["metadata"].get("finalizers") or ()) or self._said_of(claim)
        raise TimedOut(f"claim {name} does not go: {kept}", self._says_why(name))

    def _said_of(self, claim: Object) -> str:
        """The newest warning about a claim, in the provisioner's or controller's words."""
        uid = claim["metadata"]["uid"]
        events = list_object_events(self.kube, self.observer.namespace, uid)
        return format_relevant_event(events, uid) or "nobody says why"

    def _says_why(self, claim: str) -> str:
        return f"``kubectl describe pvc {claim} -n {self.observer.namespace}`` says more"

    def _is_copy(self, ref: ClaimRef, claim: str) -> bool:
        """Does a volume belong to a claim that this class makes, or wait for the member's?"""
        waits = ref.name == claim and not ref.uid
        ours = waits or ref.name.startswith(f"{self.observer.name}-seed-")
        return ours and ref.namespace == self.observer.namespace

    def _patch(self, volume: str, claim: str, patch: Object) -> None:
        patch_owned_pv(self.kube, volume, patch, lambda ref: self._is_copy(ref, claim))
