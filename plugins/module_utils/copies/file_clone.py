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
from .snapshot_clone import SeedVolume, VolumeCopier


def estimate_bytes_to_copy(copier: VolumeCopier, source: Member) -> int | None:
    """What a member's volume holds; its size where no kubelet tells that. None: there are snapshots, or a
    class of them was named.
    """
    claim = t.cast(Pvc, source.pvc)
    if copier.snapshot_class or not _has_no_snapshot_class(copier, claim):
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


def _has_no_snapshot_class(copier: VolumeCopier, claim: Pvc) -> bool:
    try:
        copier.find_snapshot_class(claim)
    except Refused as refused:
        return refused.reason == "no_snapshot_class"
    return False


def _bind_task_to_blocker_pod(hold: Object, task: jobs.MoverTask, now: float) -> jobs.MoverTask:
    """A task on the hold's node, which has image and disk; it ends when the source wants its volume."""
    passed = now - (views.parse_timestamp(hold["metadata"]["creationTimestamp"]) or now)
    left = max(1, round(hold["spec"]["activeDeadlineSeconds"] - passed))

    node = {"key": "metadata.name", "operator": "In", "values": [hold["spec"]["nodeName"]]}
    there = {
        "requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [{"matchFields": [node]}]}
    }
    return task._replace(owner_pod=hold, deadline_seconds=left, affinity={"nodeAffinity": there})


@dataclass(frozen=True)
class FileCopier:
    """Copies by a Job that mounts both claims."""

    volume_copier: VolumeCopier

    def dry_run(self, source: Member, m: Member, look: EvaluatedState) -> None:
        """:raises PcError: no copy could be made for ``m``, or its pod could not run on one."""
        copier = self.volume_copier
        origin = t.cast(Pvc, source.pvc)
        name = f"{copier.observer.name}-seed-{m.ordinal}"

        copier.require_node_ready_or_off(m.pod.node if m.pod else "")
        self._check_member_can_be_scheduled(origin, m, look)
        copier.kube.create(copier.build_pvc(name, self._read_statefulset(), origin), dry_run=True)
        copier.kube.create(
            jobs.build_job(copier.mover, jobs.build_copy_task(name, origin.name, name)), dry_run=True
        )

    def pre_pull_image(self, source: Member) -> None:
        """Run the program once on the source's node: nobody is stopped for an image that does not come."""
        node = source.pod.node if source.pod else ""
        task = jobs.build_rclone_task(
            f"{self.volume_copier.observer.name}-seed-trial-{secrets.token_hex(3)}", "version"
        )
        self.volume_copier.runner.run_checked(task._replace(node=node))

    def create_seed(
        self, source: Member, look: EvaluatedState, note: ReplacementRecord, hold: Object
    ) -> SeedVolume:
        """A copy of the source that ``hold`` keeps stopped. :raises PcError: nothing of it is left."""
        copier = self.volume_copier
        origin = t.cast(Pvc, source.pvc)
        began = time.monotonic()

        with copier.seed_name_with_cleanup(note) as name:
            copier.kube.create(copier.build_pvc(name, self._read_statefulset(), origin))
            copier.runner.run_checked(
                _bind_task_to_blocker_pod(
                    hold, jobs.build_copy_task(name, origin.name, name), copier.kube.now()
                )
            )
            volume = copier.wait_for_bound_volume(name)

        copier.log(f"the copy is on {volume}, each file compared, after {time.monotonic() - began:.0f} s")
        return SeedVolume(volume, get_leader_log_indexes(look.observation, look.health))

    def _check_member_can_be_scheduled(self, origin: Pvc, m: Member, look: EvaluatedState) -> None:
        """The copy is made where the source's volume is, and the member has to run there."""
        kube = self.volume_copier.kube
        volume = kube.get("PersistentVolume", origin.volume)
        if volume is None or not volume["spec"].get("nodeAffinity"):
            return

        taken = [
            other.pod.node for other in look.observation.members if other.pod and other.ordinal != m.ordinal
        ]
        if not scheduling.list_schedulable_nodes(
            self._read_statefulset()["spec"]["template"], volume, kube.list_objects("Node").items, taken
        ):
            text = f"a copy of {origin.name} is made where that volume is, and member {m.ordinal} may not run"
            raise Refused(
                "nowhere_to_go", f"{text} there", "install a VolumeSnapshotClass, or add a node there"
            )

    def _read_statefulset(self) -> Object:
        observer = self.volume_copier.observer
        return require_statefulset(observer.kube, observer.namespace, observer.name)
