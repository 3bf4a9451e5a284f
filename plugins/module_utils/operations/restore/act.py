# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries out the actions of a restore."""

from __future__ import annotations

import contextlib
import threading
import typing as t
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace

from ...base.aliases import Object
from ...base.errors import Conflict, Forbidden, InvalidObject, PcError, Refused, raise_first
from ...broker.runtime import lifecycle
from ...cluster import names
from ...cluster.broker.managed_broker import find_managed_broker
from ...cluster.nodes import spread
from ...cluster.nodes.observe import try_list_nodes
from ...cluster.nodes.scheduling import has_node_in_service
from ...engine.clients import client_access
from ...engine.stepwise import build_member_pod_at_expected_revision
from ...engine.volumes import pvc_writes
from ...k8s.api_server_peers import ApiServerSource
from ...k8s.client import Kube
from ...k8s.objects import replace_pod_template
from ...k8s.openshift import fit_statefulset_to_namespace
from ...k8s.security import describe_security_context_change
from ...k8s.storage.volume_specs import (
    build_pv_deletion_patch,
    build_pv_reservation_patch,
    build_reclaim_policy_patch,
)
from ...k8s.storage.volumes import patch_pv_after_owner_check
from ...records.journal import RestoreJournal
from ...records.manifest import Manifest
from ...records.names import get_restore_journal_config_map_name
from ...render.address_repair import AddressRepair
from . import client_isolation, manifest_objects, model, objects, unfinished_update
from .broker import MqttService
from .journal import is_member_or_staging_pvc
from .model import (
    RestoreState,
)
from .observe import RestoreObserver, read_template_after_update
from .volume_restorer import VolumeRestorer

RETRY_BINDING_ANNOTATION = f"{names.KEY_PREFIX}retry-binding"


@dataclass
class RestoreExecutor:
    """Performs the Kubernetes API writes for each action of a restore or of its rollback."""

    kube: Kube
    observer: RestoreObserver
    volume_restorer: VolumeRestorer
    planned_journal: RestoreJournal  # the journal to write if the restore has not started yet
    api_server_cidrs: tuple[ApiServerSource, ...]
    manifest: Manifest | None  # None for a rollback
    address_repair: AddressRepair
    ends_offline_upgrade: bool = True  # False if the restore is a step of that upgrade
    mqtt_service: MqttService | None = None
    _journal_lock: threading.Lock = field(default_factory=threading.Lock)

    def apply(self, action: model.Action, state: RestoreState) -> bool:
        """Carry out one action, and return True if the action wrote to the Kubernetes API.

        Return False if the action needs no write, or if the API server rejected the write with a conflict.
        """
        if isinstance(action, model.StartHeldBroker):
            self._start_held_broker(state)
            return False  # the members' watch continues
        handler = self._build_action_handlers().get(type(action))
        if handler is None:
            return False
        try:
            handler(state, action)
        except Conflict:
            return False
        return True

    def _build_action_handlers(self) -> dict[type, Callable[[RestoreState, t.Any], None]]:
        """Return the handler for each type of write action."""
        return {
            model.SaveOriginalState: self._save_original_state_in_journal,
            model.RetainVolume: self._set_reclaim_policy_to_retain,
            model.RestoreVolumes: self._restore_volumes,
            model.StopBroker: self._stop_broker,
            model.BlockClients: self._block_clients,
            model.MarkMembersStopping: self._mark_members_stopping_in_journal,
            model.ScaleStatefulSet: self._scale_statefulset,
            model.DeletePods: self._delete_pods,
            model.CreateMemberPods: self._create_member_pods,
            model.DeletePvc: self._delete_pvc,
            model.ReserveVolumeForPvc: self._reserve_volume_for_pvc,
            model.CreateMemberPvc: self._create_member_pvc,
            model.RetryPvcBinding: self._retry_pvc_binding,
            model.UpdateOriginalVolumeLabels: self._update_labels_on_original_volume,
            model.RecreateMissingObject: self._recreate_object_from_backup,
            model.UnblockClients: self._unblock_clients,
            model.DeleteTemporaryObject: self._delete_temporary_object,
            model.RemoveRestoreLabels: self._remove_restore_labels_from_volume,
            model.DeleteRestoredVolume: self._mark_volume_for_deletion,
            model.DeleteStatefulSet: self._delete_statefulset,
            model.MarkRollbackStarted: lambda state, _action: self._update_journal(state, back=True),
            model.MarkRestoreIrreversible: self._open,
            model.MarkRestoreEnded: lambda state, action: self._update_journal(state, ended=action.state),
        }

    # Journal

    def _save_original_state_in_journal(self, state: RestoreState, _action: model.SaveOriginalState) -> None:
        # Fail before anything is changed if an admission policy forbids deleting the members' PVCs.
        for pvc_name in (
            set(map(self.planned_journal.member_pvc_name, self.planned_journal.volume_ordinals))
            & self.observer.raw_objects.pvcs.keys()
        ):
            pvc_writes.delete_pvc(self.kube, self.observer.raw_objects.pvcs[pvc_name], dry_run=True)

        existing_journal = state.journal
        if existing_journal is not None and not existing_journal.ended:
            self._save_journal(self.observer.copy_cluster_state_into_journal(existing_journal))
            return

        journal = self.observer.copy_cluster_state_into_journal(self.planned_journal)
        if self.observer.raw_objects.journal_config_map is None:
            self.kube.create(self.observer.signer.build_signed_config_map(journal))
        else:
            self._save_journal(journal)

    def _mark_members_stopping_in_journal(
        self, state: RestoreState, _action: model.MarkMembersStopping
    ) -> None:
        highest_indexes = _merge_highest_log_indexes(_get_journal(state).newest, state.last_log_indexes)
        self._update_journal(state, stopped=True, newest=highest_indexes)

    def _open(self, state: RestoreState, _action: model.MarkRestoreIrreversible) -> None:
        self._update_journal(state, opened=True)
        if self.mqtt_service:
            self.mqtt_service.admit_clients()

    def _update_journal(self, state: RestoreState, **changes: t.Any) -> None:
        self._save_journal(replace(_get_journal(state), **changes))

    def _save_journal(self, journal: RestoreJournal) -> None:
        metadata = t.cast(Object, self.observer.raw_objects.journal_config_map)["metadata"]
        patch = {
            "metadata": {"resourceVersion": metadata["resourceVersion"], "labels": journal.labels},
            "data": self.observer.signer.build_signed_config_map_data(journal),
        }
        self.observer.raw_objects.journal_config_map = self.kube.merge_patch(
            "ConfigMap", journal.namespace, metadata["name"], patch
        )

    # Restoring the data

    def _restore_volumes(self, state: RestoreState, action: model.RestoreVolumes) -> None:
        journal = _get_journal(state)
        affinities = self._build_affinities_to_spread_volumes(journal)
        for ordinal in action.ordinals:
            original = journal.old.get(ordinal)
            affinity = (
                self._build_node_affinity_from_volume(original.volume)
                if original
                and original.volume in state.volumes
                and original.pvc.spec.get("storageClassName", "") == journal.like.class_name
                else None
            )
            if affinity:
                affinities[ordinal] = affinity

        def add_volume_to_journal(ordinal: int, volume_name: str) -> None:
            nonlocal journal
            label_patch = {"metadata": {"labels": journal.labels}}  # marks the volume as safe to delete
            self._patch_volume_owned_by_cluster(state, volume_name, label_patch)
            with self._journal_lock:  # the volumes are restored in parallel
                journal = replace(journal, new={**journal.new, ordinal: volume_name})
                self._save_journal(journal)

        self.volume_restorer.restore_volumes(journal, action.ordinals, affinities, add_volume_to_journal)

    def _build_affinities_to_spread_volumes(self, journal: RestoreJournal) -> dict[int, Object]:
        """Return a node affinity for each member ordinal, to spread the new volumes across nodes and zones.

        These affinities apply to members that have no original volume. Without them, the scheduler could put
        all new volumes into one zone.
        """
        statefulset = manifest_objects.find_statefulset(self.volume_restorer.manifest)
        return (
            spread.assign_preferred_nodes(
                statefulset["spec"]["template"], try_list_nodes(self.kube) or (), journal.ordinals
            )
            if statefulset
            else {}
        )

    def _build_node_affinity_from_volume(self, volume_name: str) -> Object:
        """Return a node affinity that selects the nodes which can mount the member's original volume.

        The affinity puts the restored volume in the same place, so the members stay spread as before. Return
        an empty dict if every node can mount the original volume, or if all nodes that can are off.
        """
        volume = self.observer.raw_objects.volumes.get(volume_name, {})
        node_selector = volume.get("spec", {}).get("nodeAffinity", {}).get("required")
        nodes = try_list_nodes(self.kube) if node_selector else None
        if not node_selector or (nodes and not has_node_in_service(volume, nodes)):
            return {}
        return {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": node_selector}}

    def _delete_temporary_object(self, state: RestoreState, action: model.DeleteTemporaryObject) -> None:
        kind, name = action.kind_and_name.split("/", 1)
        if kind == "Job":
            self.volume_restorer.job_runner.delete_job_and_wait(name)
            return
        leftover = self.kube.get(kind, name, _get_journal(state).namespace)
        if leftover is not None:
            self.kube.delete({**leftover, "kind": kind})

    # Volumes and PVCs

    def _patch_volume_owned_by_cluster(self, state: RestoreState, volume_name: str, patch: Object) -> None:
        journal = _get_journal(state)
        patch_pv_after_owner_check(
            self.kube,
            volume_name,
            patch,
            lambda ref: is_member_or_staging_pvc(journal, ref.namespace, ref.name),
        )

    def _set_reclaim_policy_to_retain(self, state: RestoreState, action: model.RetainVolume) -> None:
        volume = state.volumes[action.volume]
        self._patch_volume_owned_by_cluster(
            state, action.volume, build_reclaim_policy_patch("Retain", volume.resource_version)
        )

    def _mark_volume_for_deletion(self, state: RestoreState, action: model.DeleteRestoredVolume) -> None:
        volume = state.volumes[action.volume]
        self._patch_volume_owned_by_cluster(
            state, action.volume, build_pv_deletion_patch(volume.resource_version, volume.pvc_uid)
        )

    def _reserve_volume_for_pvc(self, state: RestoreState, action: model.ReserveVolumeForPvc) -> None:
        volume = state.volumes[action.volume]
        patch = build_pv_reservation_patch(volume.resource_version, _get_journal(state).namespace, action.pvc)
        self._patch_volume_owned_by_cluster(state, action.volume, patch)

    def _update_labels_on_original_volume(
        self, state: RestoreState, action: model.UpdateOriginalVolumeLabels
    ) -> None:
        volume = state.volumes[action.volume]
        patch = objects.build_label_patch_for_original_volume(
            volume.resource_version, _get_journal(state), action.ordinal, action.is_retained
        )
        self._patch_volume_owned_by_cluster(state, action.volume, patch)

    def _remove_restore_labels_from_volume(
        self, state: RestoreState, action: model.RemoveRestoreLabels
    ) -> None:
        removed_labels = dict.fromkeys(_get_journal(state).labels)
        resource_version = state.volumes[action.volume].resource_version
        self._patch_volume_owned_by_cluster(
            state,
            action.volume,
            {"metadata": {"resourceVersion": resource_version, "labels": removed_labels}},
        )

    def _create_member_pvc(self, state: RestoreState, action: model.CreateMemberPvc) -> None:
        self.kube.create(objects.build_pvc_for_volume(_get_journal(state), action.ordinal, action.volume))

    def _retry_pvc_binding(self, state: RestoreState, action: model.RetryPvcBinding) -> None:
        """Add an annotation and remove it again, because only a real change wakes the controller."""
        for value in ("true", None):
            patch = {"metadata": {"uid": action.uid, "annotations": {RETRY_BINDING_ANNOTATION: value}}}
            with contextlib.suppress(InvalidObject):  # the binding then only takes longer
                self.kube.merge_patch(
                    "PersistentVolumeClaim", _get_journal(state).namespace, action.pvc, patch
                )

    def _delete_pvc(self, _state: RestoreState, action: model.DeletePvc) -> None:
        pvc_writes.delete_pvc(self.kube, self.observer.raw_objects.pvcs[action.pvc])

    # StatefulSet and client access

    def _scale_statefulset(self, state: RestoreState, action: model.ScaleStatefulSet) -> None:
        if state.sts is None:
            return
        # Every member gets a different volume, so the record of an abandoned replacement is obsolete.
        patch = names.build_replacement_annotation_patch(state.sts.resource_version, None)
        patch["metadata"]["annotations"] |= dict.fromkeys(
            (
                names.HIBERNATION_ANNOTATION,
                names.COLD_REPLICAS_ANNOTATION,
                names.COLD_STRATEGY_ANNOTATION,
                names.SCALING_ANNOTATION,
                names.FENCED_ANNOTATION,
                names.RESTARTING_ANNOTATION,
                *[names.OFFLINE_ANNOTATION] * self.ends_offline_upgrade,
            )
        )
        patch["spec"] = {"replicas": action.replicas}
        first_ordinal = _get_journal(state).first if action.first_ordinal is None else action.first_ordinal
        if first_ordinal != state.sts.first_ordinal:
            patch["spec"]["ordinals"] = {"start": first_ordinal}
            # Without a profile annotation, the raft IDs are derived from the start ordinal and would shift.
            if names.PROFILE_ANNOTATION not in state.sts.annotations:
                usual_first_ordinal = self.observer.cluster_observer.profile.first_ordinal
                patch["metadata"]["annotations"][names.FIRST_ORDINAL_ANNOTATION] = str(usual_first_ordinal)
        statefulset = t.cast(Object, self.observer.raw_objects.statefulset)
        profile = self.observer.cluster_observer.profile
        if template := read_template_after_update(self.kube, statefulset, profile, self.manifest):
            unfinished_update.add_to_scale_patch(patch, statefulset, template)
        pod_spec = (template or statefulset["spec"]["template"])["spec"]
        must_share_a_node = not state.sts.replicas and _get_journal(state).like.lost_copies
        constraints = spread.relax_spread_constraints(pod_spec).get(spread.SPREAD_CONSTRAINTS_KEY)
        if must_share_a_node and constraints:
            pod_patch = patch["spec"].setdefault("template", {}).setdefault("spec", {})
            pod_patch[spread.SPREAD_CONSTRAINTS_KEY] = constraints
        if action.replicas:
            self.address_repair.apply(statefulset, self.volume_restorer.log)
            patch["metadata"]["annotations"] |= model.build_known_good_pvcs_annotation(
                state, _get_journal(state)
            )
        self.kube.merge_patch("StatefulSet", self.planned_journal.namespace, self.planned_journal.name, patch)

    def _stop_broker(self, state: RestoreState, _action: model.StopBroker) -> None:
        journal = _get_journal(state)
        if broker := find_managed_broker(self.kube, journal.namespace, journal.name):
            # The members' preStop sleep outlasts the broker's stop, so nothing waits for that pod here.
            lifecycle.request_stop(self.kube, broker, "restore", replaces_data=True)

    def _start_held_broker(self, state: RestoreState) -> None:
        journal = _get_journal(state)
        broker = find_managed_broker(self.kube, journal.namespace, journal.name)
        if not (broker and self.mqtt_service):
            return
        # After a failure, the broker starts at the restore's end, which also reports the failure.
        with contextlib.suppress(PcError):
            for policy in self.observer.raw_objects.network_policies.values():
                patch = client_access.build_patch_to_admit(policy, broker.statefulset["spec"]["selector"])
                self._patch_network_policy(policy, patch)
            self.mqtt_service.start_held()

    def _delete_pods(self, _state: RestoreState, action: model.DeletePods) -> None:
        for pod in action.pods:
            metadata = {"name": pod.name, "namespace": self.planned_journal.namespace, "uid": pod.uid}
            self.kube.delete({"kind": "Pod", "metadata": metadata})

    def _create_member_pods(self, _state: RestoreState, action: model.CreateMemberPods) -> None:
        """Create the pods. One that is rejected, or that needs a new PVC, is left to the controller."""
        statefulset, raw = t.cast(Object, self.observer.raw_objects.statefulset), self.observer.raw_objects
        profile = self.observer.cluster_observer.profile
        for ordinal in action.ordinals:
            with contextlib.suppress(Conflict, Forbidden, InvalidObject, Refused):
                pod = build_member_pod_at_expected_revision(self.kube, statefulset, profile, ordinal)
                claims = filter(None, (each.get("persistentVolumeClaim") for each in pod["spec"]["volumes"]))
                if all(claim["claimName"] in raw.pvcs for claim in claims):
                    self.kube.create(pod)

    def _delete_statefulset(self, _state: RestoreState, _action: model.DeleteStatefulSet) -> None:
        statefulset = t.cast(Object, self.observer.raw_objects.statefulset)
        self.kube.delete({**statefulset, "kind": "StatefulSet"})

    def _recreate_object_from_backup(self, state: RestoreState, action: model.RecreateMissingObject) -> None:
        saved_object = manifest_objects.index_objects_by_kind_and_name(self.volume_restorer.manifest)[
            action.kind_and_name
        ]
        raise_first(manifest_objects.check_for_added_privileges(saved_object))
        journal = _get_journal(state)
        if saved_object["kind"] == "StatefulSet":
            fitted = fit_statefulset_to_namespace(self.kube, saved_object, journal.namespace)
            for line in describe_security_context_change(saved_object, fitted):
                self.volume_restorer.log(line)
            saved_object = self._fit_spread_to_nodes(fitted, journal)
        if saved_object["kind"] == "Service":
            saved_object = self.address_repair.adapt_saved_service(saved_object, self.volume_restorer.log)
        self.kube.create(
            manifest_objects.prepare_object_to_be_recreated(saved_object, journal, self.api_server_cidrs)
        )

    def _fit_spread_to_nodes(self, statefulset: Object, journal: RestoreJournal) -> Object:
        """Return the StatefulSet, with soft spread constraints if hard ones could keep a pod Pending."""
        template = statefulset["spec"]["template"]
        volumes = [self.observer.raw_objects.volumes[journal.new[ordinal]] for ordinal in journal.ordinals]
        if spread.can_keep_hard_constraints(template, try_list_nodes(self.kube) or (), volumes):
            return statefulset
        self.volume_restorer.log(
            "warning: the members' topology spread constraints become soft (ScheduleAnyway), because the"
            " nodes and the new volumes do not leave a spare place for a member"
        )
        relaxed = {**template, "spec": spread.relax_spread_constraints(template["spec"])}
        return replace_pod_template(statefulset, relaxed)

    def _block_clients(self, state: RestoreState, _action: model.BlockClients) -> None:
        journal = _get_journal(state)
        policy = self.observer.raw_objects.network_policies.get(self.planned_journal.name)
        if policy is None:
            member_labels = journal.like.labels
            self.kube.create(
                client_isolation.build_temporary_network_policy(journal, member_labels, self.api_server_cidrs)
            )
        else:
            self._patch_network_policy(
                policy,
                client_access.build_patch_to_block_clients(policy, journal.backup, self.api_server_cidrs),
            )

    def _unblock_clients(self, state: RestoreState, _action: model.UnblockClients) -> None:
        journal = _get_journal(state)
        policies = self.observer.raw_objects.network_policies
        policy = policies.get(journal.name)
        if policy is not None and client_access.is_blocking_clients(policy):
            self._patch_network_policy(
                policy, client_access.build_patch_to_unblock_clients(policy, journal.policy)
            )

        temporary_policy = policies.get(get_restore_journal_config_map_name(self.planned_journal.name))
        if temporary_policy is not None:
            self.kube.delete({**temporary_policy, "kind": "NetworkPolicy"})

    def describe_clients_not_blocked(self) -> str:
        """Return a warning that lists the clients which can still connect during the restore.

        Return an empty string if the restore blocks all clients.
        """
        journal = self.planned_journal
        exemptions = (
            [client_isolation.describe_cidrs_not_blocked(journal.policy, self.api_server_cidrs)]
            if journal.policy
            else []
        )
        policies = self.kube.list_objects("NetworkPolicy", journal.namespace).items
        exemptions.append(
            client_isolation.describe_other_ingress_policies(policies, journal.name, journal.like.labels)
        )
        clients = ", and ".join(filter(None, exemptions))
        return f"Clients are blocked during the restore, except for {clients}." if clients else ""

    def _patch_network_policy(self, policy: Object, patch: Object) -> None:
        """Patch the NetworkPolicy, provided that it has not changed since it was observed."""
        metadata = policy["metadata"]
        patch["metadata"]["resourceVersion"] = metadata["resourceVersion"]
        self.kube.merge_patch("NetworkPolicy", self.planned_journal.namespace, metadata["name"], patch)


def _get_journal(state: RestoreState) -> RestoreJournal:
    """Return the restore journal from the state.

    The journal exists for every action except the first ``SaveOriginalState``.
    """
    return t.cast(RestoreJournal, state.journal)


def _merge_highest_log_indexes(recorded: Mapping[str, int], observed: Mapping[str, int]) -> dict[str, int]:
    groups = {*recorded, *observed}
    return {group: max(recorded.get(group, 0), observed.get(group, 0)) for group in groups}
