# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates a seed on storage without snapshots, from the files of a running member.

A volume such as local-path's is on one node, and the seed usually belongs on another. So the files are
copied in two steps:

1. To a temporary PVC on the source member's node. ``live_files`` decides whether that copy is sound.
2. From there over the pod network to the seed, on a node that can run the member.

A test server then opens the temporary copy, so the seed stays untouched.
"""

from __future__ import annotations

import time
import typing as t
from collections.abc import Sequence
from dataclasses import dataclass

from ..base.aliases import Object
from ..base.errors import Refused
from ..cluster.health.content import get_leader_log_indexes
from ..cluster.members import list_nodes_of_other_members
from ..cluster.model import EvaluatedState, Member, Pod, Pvc
from ..cluster.nodes import scheduling
from ..k8s.rbac import table
from ..k8s.storage.locations import build_affinity_for_nodes
from ..records.state_annotations import ReplacementRecord
from ..records.volumes import HashedFile
from . import jobs, live_files, verification
from .job_names import shorten_job_name
from .job_runner import MOUNT_REJECTED_PATTERN
from .snapshot_clone import ClonedVolume, VolumeCopier

TRANSFER_PORT = 8080
SERVER_READY_TEXT = "Server started"
# A NetworkPolicy admits a new pod only after some seconds, and the Job's next pod would be new again.
CONNECT_RETRIES = ("--retries", "30", "--retries-sleep", "2s")


def choose_nodes_for_new_volume(copier: VolumeCopier, state: EvaluatedState, ordinal: int | None) -> Object:
    """Return the affinity for the pod that binds a member's new volume. Nodes without a member come first.

    :raises Refused: no node can run the member.
    """
    occupied = list_nodes_of_other_members(state.observation, ordinal)
    template, nodes = copier.read_statefulset()["spec"]["template"], copier.kube.list_objects("Node").items
    possible = scheduling.list_schedulable_nodes(template, None, nodes, occupied)
    if not possible:
        raise Refused("nowhere_to_go", "No node can run the member that needs a new volume.")
    return build_affinity_for_nodes([name for name in possible if name not in occupied] or possible)


def _build_transfer_policy(owner: Object, job_names: Sequence[str]) -> Object:
    """Return the NetworkPolicy that lets only these Jobs reach each other. It is deleted with the PVC."""
    selector = {"key": "batch.kubernetes.io/job-name", "operator": "In", "values": list(job_names)}
    peers = {"podSelector": {"matchExpressions": [selector]}}
    reference = {key: owner["metadata"][key] for key in ("name", "uid")}
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": {
            "name": reference["name"],
            "namespace": owner["metadata"]["namespace"],
            "ownerReferences": [{"apiVersion": "v1", "kind": "PersistentVolumeClaim", **reference}],
        },
        "spec": {**peers, "ingress": [{"from": [peers]}], "egress": [{"to": [peers]}]},
    }


@dataclass(frozen=True)
class LiveFileCopier(VolumeCopier):
    """A VolumeCopier that copies a running member's files instead of taking a VolumeSnapshot."""

    def find_snapshot_class(self, source_pvc: Pvc) -> str:
        """Return an empty name, because this copier needs no class."""
        return ""

    def clone_running_member(
        self, source: Member, state: EvaluatedState, record: ReplacementRecord
    ) -> ClonedVolume:
        """Copy the volume of a running member, and return the verified copy.

        :raises Refused: no sound copy could be made. The copies are deleted.
        """
        self._prepare_source_member(source, state, record)

        def copy(_attempt: int) -> ClonedVolume:
            with self.clone_pvc_name_with_cleanup(record) as name:
                return self._copy_and_verify(name, source, state, record.ordinal)

        try:
            return live_files.repeat_until_sound(copy, self.log)
        except Refused as error:
            if error.reason in verification.UNSYNCED_DISK_CODES:
                error.hint = "Stop the clients that write, and run the playbook again."
            raise

    def _dry_run_copy(
        self, name: str, statefulset: Object, source_pvc: Pvc, state: EvaluatedState, ordinal: int
    ) -> None:
        self.require_permissions(table.BIND_VOLUMES)
        choose_nodes_for_new_volume(self, state, ordinal)
        self.kube.create(self.build_pvc(name, statefulset, source_pvc), dry_run=True)
        task = jobs.build_pvc_copy_task(shorten_job_name(name), source_pvc.name, name)
        self.kube.create(jobs.build_job(self.mover, task), dry_run=True)

    def _copy_and_verify(
        self, name: str, source: Member, state: EvaluatedState, ordinal: int
    ) -> ClonedVolume:
        started_at = time.monotonic()
        required_indexes = get_leader_log_indexes(state.observation, state.health)
        statefulset, source_pvc = self.read_statefulset(), t.cast(Pvc, source.pvc)
        twin = self.kube.create(self.build_pvc(f"{name}-twin", statefulset, source_pvc))
        files = self._copy_running_member(source, twin["metadata"]["name"])

        self.kube.create(self.build_pvc(name, statefulset, source_pvc))
        self._transfer_files(twin, name, choose_nodes_for_new_volume(self, state, ordinal))
        if self._hash_files(name) != files:
            raise Refused("copy_short", f"The files on PVC {name} differ from those that were sent to it.")

        log_ends = self._verify_copy(name, statefulset, source, state, required_indexes)
        volume_name, seconds = self.wait_for_bound_volume(name), time.monotonic() - started_at
        self.log(f"copied the files to PersistentVolume {volume_name} and verified them in {seconds:.0f} s")
        return ClonedVolume(volume_name, log_ends)

    def _hash_files(self, pvc_name: str) -> tuple[HashedFile, ...]:
        return verification.list_files_with_hashes(
            self.runner, shorten_job_name(f"{pvc_name}-hash"), pvc_name
        )

    def _copy_running_member(self, source: Member, pvc_name: str) -> tuple[HashedFile, ...]:
        """Copy a member's files to a new PVC on its node, and return them with their hashes."""
        source_name, node = t.cast(Pvc, source.pvc).name, t.cast(Pod, source.pod).node
        try:
            before = verification.list_files_in_use(
                self.runner, shorten_job_name(f"{pvc_name}-list"), source_name, node
            )
        except Refused as error:
            if MOUNT_REJECTED_PATTERN.search(str(error)):
                error.hint = (
                    "The CSI driver cannot mount a volume that is in use, so its files cannot be copied."
                    " Create a VolumeSnapshotClass for the driver, leave ``pc_fill`` unset, and run the"
                    " playbook again. If the driver has no snapshots, restore a backup."
                )
            raise
        task = jobs.build_pvc_copy_task(shorten_job_name(pvc_name), source_name, pvc_name)
        # The option makes rclone copy a growing file up to the size that it first saw.
        args = (*task.args, "--local-no-check-updated")
        self.runner.run_or_raise(task._replace(args=args, affinity=build_affinity_for_nodes([node])))
        files = self._hash_files(pvc_name)
        live_files.raise_if_reorganized(before, files)
        return files

    def _transfer_files(self, source: Object, pvc_name: str, affinity: Object) -> None:
        """Copy the files of an unused PVC to a new PVC on any node. The log hold recreates its links."""
        server, client = (shorten_job_name(f"{pvc_name}-{role}") for role in ("send", "receive"))
        self.kube.create(_build_transfer_policy(source, (server, client)))
        exclusion = ("--exclude", f"/{jobs.LOST_AND_FOUND_DIR}/**")
        args = ("serve", "http", "--addr", f":{TRANSFER_PORT}", "--skip-links", *exclusion, jobs.DATA_MOUNT)
        task = jobs.DataMoverTask(server, "rclone", args, source["metadata"]["name"])
        with self.runner.run_in_background(task, SERVER_READY_TEXT, self.waiter.timeout_seconds) as pod_name:
            pod = self.kube.get("Pod", pod_name, self.observer.namespace) or {}
            address = pod.get("status", {}).get("podIP", "")
            url = f"http://{f'[{address}]' if ':' in address else address}:{TRANSFER_PORT}"
            options = ("--create-empty-src-dirs", *CONNECT_RETRIES, "--http-url", url)
            task = jobs.build_rclone_task(client, "copy", *options, ":http:", jobs.DATA_MOUNT, pvc=pvc_name)
            self.runner.run_or_raise(task._replace(is_writable=True, affinity=affinity))
