# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates a seed: a volume cloned from a VolumeSnapshot of a healthy voter.

The server is run on a second clone of the same snapshot to verify it, so the seed itself stays untouched.
"""

from __future__ import annotations

import contextlib
import secrets
import time
import typing as t
from collections.abc import Iterator, Mapping
from copy import deepcopy
from dataclasses import dataclass

from ..base.aliases import Log, Object
from ..base.errors import Forbidden, PcError, Refused, TimedOut, Unreachable, end_sentence
from ..base.run_guard import cleaning_up
from ..base.wait import Waiter, describe_wait, wait_scope
from ..cluster.health.content import get_leader_log_indexes
from ..cluster.model import EvaluatedState, Member, Pvc
from ..cluster.names import SEED_KINDS, SEED_LABEL, find_data_pvc_template
from ..cluster.nodes.scheduling import is_out_of_service
from ..cluster.observe import Observer
from ..k8s.client import Kube, require_statefulset
from ..k8s.event_messages import format_relevant_event
from ..k8s.lookups import list_object_events
from ..k8s.objects import get_true_condition_types
from ..k8s.quantities import parse_quantity
from ..k8s.rbac import table
from ..k8s.rbac.check import require_permissions
from ..k8s.rbac.model import Need, Target
from ..k8s.storage.pvc_deletion import delete_pvc_and_its_volume, is_unfinished_call
from ..k8s.storage.snapshots import VolumeSnapshotClient
from ..k8s.storage.volume_specs import (
    ReadySnapshot,
    build_pv_deletion_patch,
    build_pv_reservation_patch,
    build_pvc_from_spec,
    build_reclaim_policy_patch,
)
from ..k8s.storage.volumes import (
    ClaimRef,
    get_claim_ref,
    is_bound_after_pvc_deletion,
    make_claim_ref_matcher,
    patch_pv_after_owner_check,
)
from ..records.state_annotations import ReplacementRecord
from ..server.metrics import RaftGroupView
from . import commit_index, isolation, verification
from .commit_index import LogIndexByGroup
from .job_names import shorten_job_name
from .job_runner import JobRunner
from .jobs import DataMoverConfig
from .verification import VolumeCopyVerifier

# Tells the provisioner on which node to create a PVC's volume, even though no pod uses the PVC.
SELECTED_NODE_ANNOTATION = "volume.kubernetes.io/selected-node"

POLL_SECONDS = 0.2
PROVISIONING_RETRY_SECONDS = 60.0  # how long a failing provisioner may keep retrying


class ClonedVolume(t.NamedTuple):
    """A copy of a member's volume that is ready for another member to use."""

    volume: str
    log_ends: LogIndexByGroup  # group -> last log index in the copy


@dataclass(frozen=True)
class VolumeCopier:
    """Clones the volumes of one cluster's members, and hands a clone over to another member."""

    kube: Kube
    observer: Observer
    snapshot_class: str
    log: Log
    waiter: Waiter
    mover: DataMoverConfig

    @property
    def runner(self) -> JobRunner:
        """The runner for the rclone Jobs that copy or sync a volume."""
        return JobRunner(self.kube, self.mover, self.log, self.waiter)

    @property
    def snapshots(self) -> VolumeSnapshotClient:
        """The VolumeSnapshot client for the cluster's namespace."""
        return VolumeSnapshotClient(self.kube, self.observer.namespace, self.waiter, self.log)

    @property
    def labels(self) -> dict[str, str]:
        """The labels of every temporary object that the copier creates."""
        return {SEED_LABEL: self.observer.name}

    def clone_running_member(
        self, source: Member, state: EvaluatedState, record: ReplacementRecord
    ) -> ClonedVolume:
        """Clone the volume of a running member, and return the clone for use by the member being replaced.

        :raises Refused: the clone failed or is missing committed writes. The clone is deleted.
        """
        self._prepare_source_member(source, state, record)

        def attempt(flush_delay_seconds: int) -> ClonedVolume:
            with (
                self.clone_pvc_name_with_cleanup(record) as name,
                verification.keep_disk_synced(
                    self.runner, shorten_job_name(f"{name}-sync"), source, flush_delay_seconds
                ),
            ):
                return self._clone_and_verify(name, source, state, record.node)

        return verification.retry_after_disk_sync(
            attempt, self.observer.profile.disk_flush_delay_seconds, self.log
        )

    def _prepare_source_member(
        self, source: Member, state: EvaluatedState, record: ReplacementRecord
    ) -> None:
        """Wait until the source member has every write that the member being replaced may have acknowledged.

        :raises Refused: it is unknown whether the replaced member has stopped.
        :raises TimedOut: the source does not catch up.
        """
        self.require_node_ready_or_off(record.node)
        self.delete_temporary_objects()
        self._wait_for_catch_up(source, get_leader_log_indexes(state.observation, state.health))

    @contextlib.contextmanager
    def clone_pvc_name_with_cleanup(self, record: ReplacementRecord) -> Iterator[str]:
        """Yield a unique name for the PVC of a new volume clone, and clean up when the context exits.

        The cleanup deletes the copier's temporary objects. The clone's PVC is kept, unless an error occurred.
        """
        name = f"{self.observer.name}-seed-{record.ordinal}-{secrets.token_hex(3)}"
        kept_pvc_name = ""
        try:
            yield name
            kept_pvc_name = name
        finally:
            with contextlib.suppress(PcError), cleaning_up():  # the next run deletes any leftovers
                self.delete_temporary_objects(kept_pvc_name)

    def require_node_ready_or_off(self, node_name: str) -> None:
        """Check that the node of the member being replaced is either Ready or marked out of service.

        On an unreachable node, a force-deleted pod may keep running. That pod could acknowledge writes as the
        same raft voter as the new pod on the cloned volume.

        :raises Refused: the node is neither Ready nor marked out of service.
        """
        node = self.kube.get("Node", node_name) if node_name else None
        if node is None or "Ready" in get_true_condition_types(node):
            return
        if not is_out_of_service(node):
            text = (
                f"Node {node_name} is not Ready, so Kubernetes cannot confirm that the member has stopped."
                " The member's process may still be running on that node."
            )
            raise Refused(
                "node_not_ready",
                text,
                f"Bring the node back, or power it off and set ``pc_node_off={node_name}``.",
            )

    def _clone_and_verify(self, name: str, source: Member, state: EvaluatedState, node: str) -> ClonedVolume:
        """Snapshot the source member's volume, and return a verified clone of it.

        Two PVCs are created from the snapshot. A test server runs on the first PVC to verify the data. The
        second PVC stays untouched, and its volume is returned.
        """
        started_at = time.monotonic()
        required_indexes = get_leader_log_indexes(state.observation, state.health)

        statefulset = self.read_statefulset()
        source_pvc = t.cast(Pvc, source.pvc)
        snapshot = self._create_snapshot(name, source_pvc)

        verification_pvc = f"{name}-twin"
        self.kube.create(self.build_pvc(verification_pvc, statefulset, source_pvc, snapshot))
        node_annotation = self._build_selected_node_annotation(node)
        if node_annotation:
            self.kube.create(self.build_pvc(name, statefulset, source_pvc, snapshot, node_annotation))

        log_ends = self._verify_copy(name, statefulset, source, state, required_indexes)

        if not node_annotation:
            same_node_annotation = self._read_selected_node_annotation(verification_pvc)
            self.kube.create(self.build_pvc(name, statefulset, source_pvc, snapshot, same_node_annotation))

        volume_name = self.wait_for_bound_volume(name)
        seconds = time.monotonic() - started_at
        self.log(f"cloned the volume to PersistentVolume {volume_name} and verified it in {seconds:.0f} s")
        return ClonedVolume(volume_name, log_ends)

    def _verify_copy(
        self,
        name: str,
        statefulset: Object,
        source: Member,
        state: EvaluatedState,
        required_indexes: LogIndexByGroup,
    ) -> LogIndexByGroup:
        """Run a test server on the PVC ``NAME-twin``, and return where its raft logs end.

        :raises Refused: the copy does not open, or is missing entries.
        """
        groups = commit_index.describe_raft_groups(state.observation, state.health)
        views = self._read_raft_status_of_copy(statefulset, source, f"{name}-twin", f"{name}-open", groups)
        if problems := commit_index.find_raft_problems_in_copy(views, required_indexes, groups):
            raise problems[0].to_error()
        return {group: view.last_log or 0 for group, view in views.items()}

    def read_statefulset(self) -> Object:
        """Return the members' StatefulSet."""
        return require_statefulset(self.kube, self.observer.namespace, self.observer.name)

    def _create_snapshot(self, name: str, source_pvc: Pvc) -> ReadySnapshot:
        snapshot_class = self.find_snapshot_class(source_pvc)
        return self.snapshots.create_and_wait_until_ready(name, source_pvc.name, snapshot_class, self.labels)

    @property
    def _verifier(self) -> VolumeCopyVerifier:
        return VolumeCopyVerifier(self.observer, self.labels, self.waiter, waits_for_pod_deletion=False)

    def _read_raft_status_of_copy(
        self, statefulset: Object, source: Member, pvc_name: str, pod_name: str, groups: Object
    ) -> dict[str, RaftGroupView]:
        """Run a server on a copy and return its raft status by group.

        :raises Refused: the server cannot be run on the copy.
        """
        contents = self._verifier.inspect_copy(statefulset, source.ordinal, pvc_name, pod_name, groups)

        if isinstance(contents, str):
            raise Refused(
                "not_opened",
                end_sentence(f"Could not verify the copy of member {source.ordinal}: {contents}"),
            )
        return contents.raft

    def dry_run(self, state: EvaluatedState, member: Member) -> list[Refused]:
        """Check with a server-side dry run that every object needed for a volume clone can be created.

        Return the failed preconditions; an empty list means that a clone is possible. Call this before the
        member is stopped, so that problems are found early.
        """
        statefulset = self.read_statefulset()
        other_pvcs = [
            other.pvc for other in state.observation.members if other.pvc and other.ordinal != member.ordinal
        ]
        name = f"{self.observer.name}-seed-{member.ordinal}"
        isolation_risk = isolation.explain_why_isolation_would_fail(
            commit_index.describe_raft_groups(state.observation, state.health)
        )
        if isolation_risk:
            return [
                Refused(
                    "not_opened",
                    f"Cannot safely start a test server to verify a volume copy: {isolation_risk}",
                )
            ]
        if not other_pvcs:
            return [Refused("no_voter_fit", "No other member has a PVC that could be copied.")]
        try:
            self.require_node_ready_or_off(member.pod.node if member.pod else "")
            self._verifier.apply_network_policy(dry_run=True)
            self._dry_run_copy(name, statefulset, other_pvcs[0], state, member.ordinal)
            pod = verification.build_verification_pod(statefulset, member.ordinal, name, name, self.labels)
            self.kube.create(pod, True)
        except (Forbidden, Unreachable):
            raise
        except PcError as exc:
            return [Refused(exc.reason, str(exc), exc.hint or None)]
        return []

    def require_permissions(self, need: Need) -> None:
        """Raise Forbidden unless the account meets this need of a copy."""
        require_permissions(self.kube, Target(self.observer.namespace, self.observer.name), [need])

    def _dry_run_copy(
        self, name: str, statefulset: Object, source_pvc: Pvc, state: EvaluatedState, ordinal: int
    ) -> None:
        snapshot_class = self.find_snapshot_class(source_pvc)
        self.require_permissions(table.CLONE_VOLUMES)
        self.kube.create(
            self.snapshots.build_snapshot_object(name, source_pvc.name, snapshot_class, self.labels), True
        )
        placeholder_snapshot = ReadySnapshot(name, "", "", "", 0)
        self.kube.create(self.build_pvc(name, statefulset, source_pvc, placeholder_snapshot), True)

    def find_snapshot_class(self, source_pvc: Pvc) -> str:
        """Return the name of the VolumeSnapshotClass for a PVC's volume.

        :raises Refused: there is no suitable VolumeSnapshotClass.
        """
        pv = self.kube.get("PersistentVolume", source_pvc.volume) or {"spec": {}}
        csi = pv["spec"].get("csi", {})
        driver = csi.get("driver", "")
        return self.snapshots.choose_snapshot_class(str(driver), self.snapshot_class)

    def _wait_for_catch_up(self, source: Member, required_indexes: LogIndexByGroup) -> None:
        """Wait until the source's log reaches the required index in every group.

        :raises TimedOut: the source does not catch up.
        """
        pod_name = source.pod.name if source.pod else ""
        for _attempt in self.waiter.poll(POLL_SECONDS):
            describe_wait(f"Pod {pod_name} must catch up with the raft leaders before its volume is copied.")
            views, _failure = self.observer.read_raft_status(pod_name)
            log_ends = {group: view.last_log or 0 for group, view in (views or {}).items()}
            if all(log_ends.get(group, -1) >= index for group, index in required_indexes.items()):
                return
        raise TimedOut(
            f"Timed out waiting for pod {pod_name} to catch up with the raft leaders.",
            "Run the ``status`` playbook to check the member.",
        )

    def _build_selected_node_annotation(self, node_name: str) -> dict[str, str]:
        """Return the PVC annotation that provisions the cloned volume on the member's previous node.

        With this annotation, the provisioner does not wait for a pod to use the PVC. The result is empty if
        the node is deleted, not Ready or cordoned.
        """
        return {SELECTED_NODE_ANNOTATION: node_name} if self._can_provision_on_node(node_name) else {}

    def _can_provision_on_node(self, node_name: str) -> bool:
        """Return whether the node exists, is Ready and is not cordoned."""
        node = self.kube.get("Node", node_name) if node_name else None
        if node is None:
            return False
        return "Ready" in get_true_condition_types(node) and not node["spec"].get("unschedulable")

    def _read_selected_node_annotation(self, pvc_name: str) -> dict[str, str]:
        """Return a PVC's selected-node annotation; empty if it has none."""
        pvc = self.kube.get("PersistentVolumeClaim", pvc_name, self.observer.namespace) or {"metadata": {}}
        node = pvc["metadata"].get("annotations", {}).get(SELECTED_NODE_ANNOTATION)
        return {SELECTED_NODE_ANNOTATION: node} if node else {}

    def build_pvc(
        self,
        name: str,
        statefulset: Object,
        source_pvc: Pvc,
        snapshot: ReadySnapshot | None = None,
        annotations: Mapping[str, str] | None = None,
    ) -> Object:
        """Return a PVC for a copy: empty, or restored from ``snapshot``.

        The PVC follows the StatefulSet's volumeClaimTemplate, so that its volume can later bind to the PVC
        that the controller creates. It is at least as large as the source volume.
        """
        data_template_name = find_data_pvc_template(statefulset)
        spec_by_template = {
            template["metadata"]["name"]: template["spec"]
            for template in statefulset["spec"]["volumeClaimTemplates"]
        }
        spec = deepcopy(spec_by_template[data_template_name])
        requests = spec["resources"]["requests"]
        sizes = [
            requests["storage"],
            source_pvc.capacity or source_pvc.requested_size,
            str(snapshot.restore_size_bytes if snapshot else 0),
        ]
        requests["storage"] = max(sizes, key=parse_quantity)
        spec.setdefault("storageClassName", source_pvc.storage_class)
        metadata = {
            "name": name,
            "namespace": self.observer.namespace,
            "labels": self.labels,
            "annotations": dict(annotations or {}),
        }
        return build_pvc_from_spec(metadata, spec, snapshot.name if snapshot else "")

    @wait_scope()
    def wait_for_bound_volume(self, pvc_name: str) -> str:
        """Wait until a PVC is bound, and return the name of its PersistentVolume.

        :raises TimedOut: provisioning keeps failing or takes too long.
        """
        started_at = time.monotonic()
        while True:
            describe_wait(f"PVC {pvc_name} is not bound yet.")
            pvc = self.kube.get("PersistentVolumeClaim", pvc_name, self.observer.namespace)
            if pvc is None:
                raise Refused("claim_missing", f"PVC {pvc_name} was deleted by another user or controller.")
            if pvc.get("status", {}).get("phase") == "Bound":
                return str(pvc["spec"]["volumeName"])
            waited_seconds = time.monotonic() - started_at
            if waited_seconds > min(self.waiter.timeout_seconds, PROVISIONING_RETRY_SECONDS):
                warning = self._read_latest_pvc_warning(pvc)
                has_failed = warning.startswith("ProvisioningFailed") and not is_unfinished_call(warning)
                if has_failed or waited_seconds > self.waiter.timeout_seconds:
                    raise TimedOut(
                        end_sentence(f"Timed out waiting for PVC {pvc_name} to be bound: {warning}"),
                        self._format_kubectl_describe_hint(pvc_name),
                    )
            version = pvc["metadata"]["resourceVersion"]
            namespace = self.observer.namespace
            poll_seconds = POLL_SECONDS if waited_seconds < PROVISIONING_RETRY_SECONDS else 10 * POLL_SECONDS
            self.kube.wait_for_change("PersistentVolumeClaim", namespace, version, poll_seconds, pvc_name)

    def delete_temporary_objects(self, kept_pvc_name: str = "") -> None:
        """Delete the copier's temporary objects and their volumes, except for ``kept_pvc_name``."""
        selector = f"{SEED_LABEL}={self.observer.name}"
        for kind in SEED_KINDS:
            for obj in self.kube.list_objects(kind, self.observer.namespace, selector).items:
                if kind == "VolumeSnapshot":
                    self.snapshots.delete_snapshot(obj)
                elif obj["metadata"]["name"] != kept_pvc_name:
                    self._delete_object({**obj, "kind": kind})

    def _delete_object(self, obj: Object) -> None:
        """Delete an object. A PVC's volume is deleted too, whatever its StorageClass's reclaim policy is."""
        if obj["kind"] == "PersistentVolumeClaim":
            delete_pvc_and_its_volume(self.kube, obj)
        else:
            self.kube.delete(obj)

    # Handing the seed over to the member

    def reserve_volume_for_pvc(self, volume_name: str, pvc_name: str) -> None:
        """Reserve the cloned PersistentVolume for a member's PVC that does not exist yet.

        It is safe to call this again after an interruption.
        """
        self._unbind_from_deleted_pvc(volume_name, pvc_name)
        pv = self._require_unused_cloned_volume(volume_name, pvc_name)
        if pv["spec"]["persistentVolumeReclaimPolicy"] != "Retain":
            self._patch_cloned_volume(
                volume_name, pvc_name, build_reclaim_policy_patch("Retain", pv["metadata"]["resourceVersion"])
            )

        bound_pvc_name = str(pv["spec"]["claimRef"]["name"])
        if bound_pvc_name == pvc_name:
            return
        self._delete_temporary_clone_pvc(bound_pvc_name)
        pv = self._require_unused_cloned_volume(volume_name, pvc_name)
        patch = build_pv_reservation_patch(
            pv["metadata"]["resourceVersion"], self.observer.namespace, pvc_name
        )
        self._patch_cloned_volume(volume_name, pvc_name, patch)
        with contextlib.suppress(PcError):  # best effort: leftovers of an earlier run
            self.delete_temporary_objects()

    def delete_unused_clone(self, volume_name: str, pvc_name: str) -> None:
        """Delete a cloned volume that no member has used yet.

        :param pvc_name: the member's PVC, for which the volume may already be reserved.
        """
        if self.kube.get("PersistentVolume", volume_name) is None:
            return
        self._unbind_from_deleted_pvc(volume_name, pvc_name)
        pv = self._require_unused_cloned_volume(volume_name, pvc_name)
        claim_ref = pv["spec"]["claimRef"]
        patch = build_pv_deletion_patch(pv["metadata"]["resourceVersion"], str(claim_ref.get("uid", "")))
        self._patch_cloned_volume(volume_name, pvc_name, patch)
        self._delete_temporary_clone_pvc(str(claim_ref["name"]))

    def _unbind_from_deleted_pvc(self, volume_name: str, pvc_name: str) -> None:
        """Reserve the clone again if Kubernetes has bound it to the member's old, terminating PVC.

        The old PVC has the same name as the new PVC. If the old PVC never had a volume, it therefore matches
        the reservation. Kubernetes binds a PVC only once, so the second reservation lasts.
        """
        namespace = self.observer.namespace
        pv = self.kube.get("PersistentVolume", volume_name)
        pvc = self.kube.get("PersistentVolumeClaim", pvc_name, namespace)
        if pv and pvc and is_bound_after_pvc_deletion(pv, pvc):
            patch = build_pv_reservation_patch(pv["metadata"]["resourceVersion"], namespace, pvc_name)
            old_pvc = ClaimRef(namespace, pvc_name, pvc["metadata"]["uid"])
            patch_pv_after_owner_check(self.kube, volume_name, patch, make_claim_ref_matcher(old_pvc))

    def _require_unused_cloned_volume(self, volume_name: str, pvc_name: str) -> Object:
        """Return the PersistentVolume after checking that it is an unused clone that this class created.

        The check is needed because the volume's name comes from an annotation that other users can edit.

        :raises Refused: the volume is missing, is not such a clone, or is in use.
        """
        pv = self.kube.get("PersistentVolume", volume_name)
        if pv is None:
            raise Refused(
                "claim_missing",
                f"PersistentVolume {volume_name}, which contained the copy, was deleted by another user"
                " or controller.",
            )

        if not self._is_claim_ref_of_unused_clone(get_claim_ref(pv), pvc_name):
            text = (
                f"Cannot use PersistentVolume {volume_name} as the member's new volume, although an"
                " annotation on the StatefulSet selects it. The volume's claimRef shows that it is already"
                " in use, or is not a copy that this collection created to replace a member's volume."
            )
            raise Refused("replacement_unfinished", text)
        return pv

    def _delete_temporary_clone_pvc(self, name: str) -> None:
        """Delete the temporary PVC of a cloned volume, and wait until the PVC is gone.

        A PVC without this cluster's ``seed`` label is left alone.
        """
        last_observed: Object = {}
        for _attempt in self.waiter.poll(POLL_SECONDS):
            describe_wait(f"PVC {name} is still being deleted.")
            pvc = self.kube.get("PersistentVolumeClaim", name, self.observer.namespace) if name else None
            if pvc is None or pvc["metadata"].get("labels", {}).get(SEED_LABEL) != self.observer.name:
                return
            last_observed = {**pvc, "kind": "PersistentVolumeClaim"}
            if "deletionTimestamp" not in pvc["metadata"]:
                self.kube.delete(last_observed)

        cause = ", ".join(last_observed["metadata"].get("finalizers") or ()) or self._read_latest_pvc_warning(
            last_observed
        )
        raise TimedOut(
            end_sentence(f"Timed out waiting for PVC {name} to be deleted. It is blocked by: {cause}"),
            self._format_kubectl_describe_hint(name),
        )

    def _read_latest_pvc_warning(self, pvc: Object) -> str:
        """Return the provisioner's or controller's latest warning Event about a PVC."""
        uid = pvc["metadata"]["uid"]
        events = list_object_events(self.kube, self.observer.namespace, uid)
        return format_relevant_event(events, uid) or "Kubernetes reports no reason"

    def _format_kubectl_describe_hint(self, pvc_name: str) -> str:
        return f"For details, run ``kubectl describe pvc {pvc_name} -n {self.observer.namespace}``."

    def _is_claim_ref_of_unused_clone(self, ref: ClaimRef, pvc_name: str) -> bool:
        """Return whether a PersistentVolume's claimRef shows that the volume is an unused clone.

        That is the case if the claimRef points to a clone's temporary PVC, or if it only reserves the volume
        for the member's PVC.
        """
        is_reserved = ref.name == pvc_name and not ref.uid
        is_seed = is_reserved or ref.name.startswith(f"{self.observer.name}-seed-")
        return is_seed and ref.namespace == self.observer.namespace

    def _patch_cloned_volume(self, volume_name: str, pvc_name: str, patch: Object) -> None:
        patch_pv_after_owner_check(
            self.kube, volume_name, patch, lambda ref: self._is_claim_ref_of_unused_clone(ref, pvc_name)
        )
