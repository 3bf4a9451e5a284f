# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates a seed volume without a snapshot, by copying the files of a stopped member in a Job."""

from __future__ import annotations

import contextlib
import secrets
import time
import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..cluster import scheduling, views
from ..cluster.content import get_leader_log_indexes
from ..cluster.members import list_nodes_of_other_members
from ..cluster.model import EvaluatedState, Member, Pod, Pvc
from ..errors import PcError, Refused
from ..k8s.quantities import parse_quantity
from ..k8s.storage.locations import build_affinity_for_nodes
from ..operation.copy_estimates import CopyTimings
from ..records.state_annotations import ReplacementRecord
from . import jobs
from .job_names import shorten_job_name
from .snapshot_clone import ClonedVolume, VolumeCopier


def estimate_bytes_to_copy(copier: VolumeCopier, source: Member, is_requested: bool = False) -> int | None:
    """Estimate how many bytes a file-by-file copy of the source member's volume must transfer.

    The estimate is the volume's used space, or its full size if the kubelet reports no usage. Return None if
    no file copy is needed, because a VolumeSnapshotClass is available or was configured.

    :param is_requested: the user has chosen the file copy, even if snapshots are available.
    """
    pvc = t.cast(Pvc, source.pvc)
    if not is_requested and (copier.snapshot_class or not _has_no_snapshot_class(copier, pvc)):
        return None

    usage = None
    with contextlib.suppress(PcError):
        stats = copier.kube.read_kubelet_stats(source.pod.node) if source.pod else {}
        usage = views.parse_volume_stats(stats, copier.observer.namespace).get(pvc.name)
    if usage is None:
        return int(parse_quantity(pvc.capacity or pvc.requested_size))
    return min(
        usage.capacity_bytes - usage.free_bytes, int(parse_quantity(pvc.capacity or pvc.requested_size))
    )


def _has_no_snapshot_class(copier: VolumeCopier, pvc: Pvc) -> bool:
    try:
        copier.find_snapshot_class(pvc)
    except Refused as error:
        return error.reason == "no_snapshot_class"
    return False


def _limit_task_to_pod_node_and_lifetime(
    blocker_pod: Object, task: jobs.DataMoverTask, now: float
) -> jobs.DataMoverTask:
    """Return the copy task, changed to run on the blocker pod's node and to end when that pod ends.

    The blocker pod keeps the source member stopped while its volume is copied. Its node already has the image
    and the source disk. The task must end with the blocker pod, because the source member then needs its
    volume again.
    """
    elapsed_seconds = now - (views.parse_timestamp(blocker_pod["metadata"]["creationTimestamp"]) or now)
    remaining_seconds = max(1, round(blocker_pod["spec"]["activeDeadlineSeconds"] - elapsed_seconds))

    affinity = build_affinity_for_nodes([blocker_pod["spec"]["nodeName"]])
    return task._replace(owner_pod=blocker_pod, deadline_seconds=remaining_seconds, affinity=affinity)


def _build_copy_task(source_pvc: Pvc, target_pvc_name: str) -> jobs.DataMoverTask:
    return jobs.build_pvc_copy_task(shorten_job_name(target_pvc_name), source_pvc.name, target_pvc_name)


@dataclass(frozen=True)
class FileCopier:
    """Copies a member's volume with a Job that mounts the source PVC and the new PVC."""

    volume_copier: VolumeCopier

    def dry_run(self, source: Member, member: Member, state: EvaluatedState) -> None:
        """Check that the source member's volume could be copied for ``member``, without changing anything.

        :raises PcError: the copy cannot be created, or the member's pod could not run on it.
        """
        copier = self.volume_copier
        source_pvc = t.cast(Pvc, source.pvc)
        name = f"{copier.observer.name}-seed-{member.ordinal}"

        copier.require_node_ready_or_off(member.pod.node if member.pod else "")
        self._check_member_can_be_scheduled(source_pvc, member, state)
        copier.kube.create(copier.build_pvc(name, copier.read_statefulset(), source_pvc), dry_run=True)
        copier.kube.create(jobs.build_job(copier.mover, _build_copy_task(source_pvc, name)), dry_run=True)

    def pre_pull_image(self, source: Member) -> None:
        """Pull the rclone image onto the source member's node by running rclone there once.

        A problem with the image is then found before any member is stopped.
        """
        node = source.pod.node if source.pod else ""
        name = shorten_job_name(f"{self.volume_copier.observer.name}-seed-trial-{secrets.token_hex(3)}")
        self.volume_copier.runner.run_or_raise(jobs.build_rclone_task(name, "version")._replace(node=node))

    def time_trial_volume(self, source: Member) -> CopyTimings:
        """Run rclone on a new, empty volume on the source member's node, and return how long each step took.

        The volume is deleted again.
        """
        copier = self.volume_copier
        self.pre_pull_image(source)  # the real copy does not wait for the image either

        with copier.trial_pvc_name_with_cleanup() as name:
            started_at = time.monotonic()
            copier.kube.create(copier.build_pvc(name, copier.read_statefulset(), t.cast(Pvc, source.pvc)))
            task = jobs.build_rclone_task(shorten_job_name(name), "version", pvc=name)
            copier.runner.run_or_raise(
                task._replace(affinity=build_affinity_for_nodes([t.cast(Pod, source.pod).node]))
            )
            return copier.build_timings(name, 0.0, time.monotonic() - started_at)

    def copy_files_to_new_volume(
        self, source: Member, state: EvaluatedState, record: ReplacementRecord, blocker_pod: Object
    ) -> ClonedVolume:
        """Copy the files of the source member's volume to a new volume, and return the new volume.

        :param blocker_pod: the pod that keeps the source member stopped during the copy.
        :raises PcError: the copy failed. The partial copy is deleted.
        """
        copier = self.volume_copier
        source_pvc = t.cast(Pvc, source.pvc)
        started_at = time.monotonic()

        with copier.clone_pvc_name_with_cleanup(record) as name:
            copier.kube.create(copier.build_pvc(name, copier.read_statefulset(), source_pvc))
            task = _build_copy_task(source_pvc, name)
            self._run_copy_task(
                source, _limit_task_to_pod_node_and_lifetime(blocker_pod, task, copier.kube.now())
            )
            volume = copier.wait_for_bound_volume(name)

        copier.log(
            f"copied the files to PersistentVolume {volume} and compared their hashes in"
            f" {time.monotonic() - started_at:.0f} s"
        )
        return ClonedVolume(volume, get_leader_log_indexes(state.observation, state.health))

    def _run_copy_task(self, source: Member, task: jobs.DataMoverTask) -> None:
        """Run the Job that copies the files.

        :raises Refused: the Job failed. The code is ``pause_exceeded`` if its deadline ended the Job.
        """
        deadline = time.monotonic() + task.deadline_seconds - 1  # Kubernetes counts in whole seconds
        try:
            self.volume_copier.runner.run_or_raise(task)
        except Refused as error:
            if error.reason != "mover_killed" or time.monotonic() < deadline:
                raise
            text = (
                f"Member {source.ordinal} was stopped to copy its files, but Job {task.name} did not finish"
                " within the write pause that pc_pause_writes allows. The member is starting again."
            )
            raise Refused("pause_exceeded", text) from error

    def _check_member_can_be_scheduled(self, source_pvc: Pvc, member: Member, state: EvaluatedState) -> None:
        """Check that the member's pod can be scheduled in the node or zone of the source volume.

        The copy is created in the same place as the source volume, so the member will have to run there.

        :raises Refused: no node with access to the source volume can run the member's pod.
        """
        kube = self.volume_copier.kube
        volume = kube.get("PersistentVolume", source_pvc.volume)
        if volume is None or not volume["spec"].get("nodeAffinity"):
            return

        occupied_nodes = list_nodes_of_other_members(state.observation, member.ordinal)
        if not scheduling.list_schedulable_nodes(
            self.volume_copier.read_statefulset()["spec"]["template"],
            volume,
            kube.list_objects("Node").items,
            occupied_nodes,
        ):
            text = (
                f"Cannot copy PVC {source_pvc.name} for member {member.ordinal}: the copy would be created"
                " in the same node or zone as the source volume, and the member's pod cannot be scheduled"
                " there."
            )
            raise Refused(
                "nowhere_to_go",
                text,
                "Add a node that can access the source volume. Or unset ``pc_fill`` and ``pc_pause_writes``"
                " to copy a running member, which needs a VolumeSnapshotClass or the log hold.",
            )
