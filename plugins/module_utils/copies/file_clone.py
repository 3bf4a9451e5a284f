# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A seed where the storage makes no snapshots: a pod copies the files of a stopped source."""

from __future__ import annotations

import contextlib
import secrets
import time
import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..cluster import scheduling, views
from ..cluster.content import get_leader_log_indexes
from ..cluster.model import EvaluatedState, Member, Pvc
from ..cluster.names import ReplacementRecord
from ..errors import PcError, Refused
from ..k8s.client import require_statefulset
from ..k8s.quantities import parse_quantity
from . import jobs
from .snapshot_clone import Seed, VolumeCopier


def bytes_to_copy(copier: VolumeCopier, source: Member) -> int | None:
    """What a member's volume holds; its size where no kubelet tells that. None: there are snapshots, or a
    class of them was named.
    """
    claim = t.cast(Pvc, source.pvc)
    if copier.snapshot_class or not _lacks_class(copier, claim):
        return None

    usage = None
    with contextlib.suppress(PcError):
        stats = copier.kube.read_kubelet_stats(source.pod.node) if source.pod else {}
        usage = views.parse_volume_stats(stats, copier.observer.namespace).get(claim.name)
    if usage is None:
        return int(parse_quantity(claim.capacity or claim.requested_size))
    return min(
        usage.capacity_bytes - usage.free_bytes, int(parse_quantity(claim.capacity or claim.requested_size))
    )


def _lacks_class(copier: VolumeCopier, claim: Pvc) -> bool:
    try:
        copier.class_of(claim)
    except Refused as refused:
        return refused.reason == "no_snapshot_class"
    return False


def _within(hold: Object, task: jobs.Task, now: float) -> jobs.Task:
    """A task on the hold's node, which has image and disk; it ends when the source wants its volume."""
    passed = now - (views.parse_timestamp(hold["metadata"]["creationTimestamp"]) or now)
    left = max(1, round(hold["spec"]["activeDeadlineSeconds"] - passed))

    node = {"key": "metadata.name", "operator": "In", "values": [hold["spec"]["nodeName"]]}
    there = {
        "requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [{"matchFields": [node]}]}
    }
    return task._replace(owner=hold, seconds=left, affinity={"nodeAffinity": there})


@dataclass(frozen=True)
class FileCopier:
    """Copies by a Job that mounts both claims."""

    copier: VolumeCopier

    def rehearse(self, source: Member, m: Member, look: EvaluatedState) -> None:
        """:raises PcError: no copy could be made for ``m``, or its pod could not run on one."""
        copier = self.copier
        origin = t.cast(Pvc, source.pvc)
        name = f"{copier.observer.name}-seed-{m.ordinal}"

        copier.stopped_for_good(m.pod.node if m.pod else "")
        self._has_place(origin, m, look)
        copier.kube.create(copier.claim(name, self._set(), origin), dry_run=True)
        copier.kube.create(jobs.job(copier.mover, jobs.copying(name, origin.name, name)), dry_run=True)

    def warm_up(self, source: Member) -> None:
        """Run the program once on the source's node: nobody is stopped for an image that does not come."""
        node = source.pod.node if source.pod else ""
        task = jobs.rclone(f"{self.copier.observer.name}-seed-trial-{secrets.token_hex(3)}", "version")
        self.copier.runner.good(task._replace(node=node))

    def make(self, source: Member, look: EvaluatedState, note: ReplacementRecord, hold: Object) -> Seed:
        """A copy of the source that ``hold`` keeps stopped. :raises PcError: nothing of it is left."""
        copier = self.copier
        origin = t.cast(Pvc, source.pvc)
        began = time.monotonic()

        with copier.making(note) as name:
            copier.kube.create(copier.claim(name, self._set(), origin))
            copier.runner.good(_within(hold, jobs.copying(name, origin.name, name), copier.kube.now()))
            volume = copier.bound(name)

        copier.say(f"the copy is on {volume}, each file compared, after {time.monotonic() - began:.0f} s")
        return Seed(volume, get_leader_log_indexes(look.observation, look.health))

    def _has_place(self, origin: Pvc, m: Member, look: EvaluatedState) -> None:
        """The copy is made where the source's volume is, and the member has to run there."""
        kube = self.copier.kube
        volume = kube.get("PersistentVolume", origin.volume)
        if volume is None or not volume["spec"].get("nodeAffinity"):
            return

        taken = [
            other.pod.node for other in look.observation.members if other.pod and other.ordinal != m.ordinal
        ]
        if not scheduling.list_schedulable_nodes(
            self._set()["spec"]["template"], volume, kube.list_objects("Node").items, taken
        ):
            text = f"a copy of {origin.name} is made where that volume is, and member {m.ordinal} may not run"
            raise Refused(
                "nowhere_to_go", f"{text} there", "install a VolumeSnapshotClass, or add a node there"
            )

    def _set(self) -> Object:
        observer = self.copier.observer
        return require_statefulset(observer.kube, observer.namespace, observer.name)
