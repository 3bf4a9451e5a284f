# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries out a restore, action by action, until it is done or undone."""

from __future__ import annotations

import threading
import time
import typing as t
from dataclasses import dataclass, field, replace

from ..aliases import Object
from ..cluster import names
from ..errors import Conflict, Forbidden, PcError, raise_first
from ..k8s.client import Kube
from ..k8s.volume_specs import (
    build_delete_with_pvc_patch,
    build_reclaim_policy_patch,
    build_reserve_for_pvc_patch,
)
from ..k8s.volumes import patch_owned_pv
from ..nodes import spread
from ..nodes.observe import try_list_nodes
from ..operation import client_access
from ..operation.model import StallTracker
from ..operation.reconcile import Iteration, Operation
from ..reasons import get_rule
from ..volumes import pvc_writes
from . import client_isolation, manifest_objects, model, objects, plan
from .backup_source import VolumeRestorer
from .decide import decide
from .journal import Journal, is_member_or_staging_pvc
from .model import Action, Done, RestoreHistory, RestoreRunOptions, RestoreState, update_history
from .observe import RestoreObserver


@dataclass
class RestoreExecutor:
    """Writes what was decided. ``wanted`` is the journal of a restore that has not begun."""

    kube: Kube
    observer: RestoreObserver
    volume_restorer: VolumeRestorer
    planned_journal: Journal
    api_server_cidrs: tuple[str, ...]
    manifest: Object
    _journal_lock: threading.Lock = field(default_factory=threading.Lock)

    def act(self, action: model.Action, look: RestoreState) -> bool:
        """True if it wrote."""
        write = self._build_action_handlers().get(type(action))
        if write is None:
            return False
        try:
            write(look, action)
        except Conflict:
            return False
        return True

    def _build_action_handlers(self) -> dict[type, t.Callable[[RestoreState, t.Any], None]]:
        """What carries out which action; to wait is none."""
        return {
            model.WriteJournal: self._write_initial_journal,
            model.RetainVolume: self._retain_volume,
            model.Copy: self._restore_volumes,
            model.IsolateClients: self._isolate_clients,
            model.RecordStopping: self._record_stopping,
            model.Scale: self._scale_statefulset,
            model.StopPod: self._delete_pod,
            model.Remove: self._delete_pvc,
            model.ReserveVolume: self._reserve_volume,
            model.CreateClaim: self._create_member_pvc,
            model.LabelKeptVolume: self._label_retained_volume,
            model.CreateObject: self._recreate_object,
            model.AdmitClients: self._restore_client_access,
            model.RemoveLeftover: self._delete_temporary_object,
            model.UnmarkCopy: self._remove_restore_labels,
            model.Discard: self._discard_volume,
            model.DeleteSet: self._delete_statefulset,
            model.RecordRollback: lambda look, _action: self._update_journal(look, back=True),
            model.RecordAdmission: lambda look, _action: self._update_journal(look, opened=True),
            model.RecordEnd: lambda look, action: self._update_journal(look, ended=action.state),
        }

    # The journal

    def _write_initial_journal(self, look: RestoreState, _action: model.WriteJournal) -> None:
        for name in (
            set(map(self.planned_journal.member_pvc_name, self.planned_journal.ordinals))
            & self.observer.raw_objects.pvcs.keys()
        ):
            pvc_writes.delete_pvc(
                self.kube, self.observer.raw_objects.pvcs[name], dry_run=True
            )  # a policy may forbid it

        before = look.journal
        if before is not None and not before.ended:
            self._save_journal(self.observer.build_initial_journal(before))
            return

        journal = self.observer.build_initial_journal(self.planned_journal)
        if self.observer.raw_objects.journal_config_map is None:
            self.kube.create(self.observer.signer.build_signed_config_map(journal))
        else:
            self._save_journal(journal)

    def _record_stopping(self, look: RestoreState, _action: model.RecordStopping) -> None:
        newest = _merge_highest_indexes(_require_journal(look).newest, look.last_log_indexes)
        self._update_journal(look, stopped=True, newest=newest)

    def _update_journal(self, look: RestoreState, **changes: t.Any) -> None:
        self._save_journal(replace(_require_journal(look), **changes))

    def _save_journal(self, journal: Journal) -> None:
        meta = t.cast(Object, self.observer.raw_objects.journal_config_map)["metadata"]
        patch = {
            "metadata": {"resourceVersion": meta["resourceVersion"], "labels": journal.labels},
            "data": self.observer.signer.build_signed_data(journal),
        }
        self.observer.raw_objects.journal_config_map = self.kube.merge_patch(
            "ConfigMap", journal.namespace, meta["name"], patch
        )

    # The copy

    def _restore_volumes(self, look: RestoreState, action: model.Copy) -> None:
        journal = _require_journal(look)
        places = self._build_spread_affinities(journal)
        for ordinal in action.ordinals:
            old = journal.old.get(ordinal)
            place = (
                self._build_affinity_from_volume(old.volume) if old and old.volume in look.volumes else None
            )
            if place:
                places[ordinal] = place

        def done(ordinal: int, volume: str) -> None:
            nonlocal journal
            marked = {"metadata": {"labels": journal.labels}}  # a copy, which may be deleted
            self._patch_cluster_volume(look, volume, marked)
            with self._journal_lock:  # two volumes are filled at a time
                journal = replace(journal, new={**journal.new, ordinal: volume})
                self._save_journal(journal)

        self.volume_restorer.restore_volumes(journal, action.ordinals, places, done)

    def _build_spread_affinities(self, journal: Journal) -> dict[int, Object]:
        """Where volumes are made that have no predecessor: left to itself the scheduler may take one zone."""
        sts = manifest_objects.find_statefulset(self.manifest)
        return (
            spread.assign_preferred_nodes(
                sts["spec"]["template"], try_list_nodes(self.kube) or (), journal.ordinals
            )
            if sts
            else {}
        )

    def _build_affinity_from_volume(self, volume: str) -> Object:
        """Where the old volume could be mounted the new one has to be: members stay spread as they were."""
        live = self.observer.raw_objects.volumes.get(volume, {})
        required = live.get("spec", {}).get("nodeAffinity", {}).get("required")
        if not required:
            return {}
        return {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": required}}

    def _delete_temporary_object(self, look: RestoreState, action: model.RemoveLeftover) -> None:
        kind, name = action.kind_and_name.split("/", 1)
        if kind == "Job":
            self.volume_restorer.job_runner.delete_job_and_wait(name)
            return
        live = self.kube.get(kind, name, _require_journal(look).namespace)
        if live is not None:
            self.kube.delete({**live, "kind": kind})

    # Volumes and claims

    def _patch_cluster_volume(self, look: RestoreState, name: str, patch: Object) -> None:
        journal = _require_journal(look)
        patch_owned_pv(
            self.kube, name, patch, lambda ref: is_member_or_staging_pvc(journal, ref.namespace, ref.name)
        )

    def _retain_volume(self, look: RestoreState, action: model.RetainVolume) -> None:
        live = look.volumes[action.volume]
        self._patch_cluster_volume(
            look, action.volume, build_reclaim_policy_patch("Retain", live.resource_version)
        )

    def _discard_volume(self, look: RestoreState, action: model.Discard) -> None:
        live = look.volumes[action.volume]
        self._patch_cluster_volume(
            look, action.volume, build_delete_with_pvc_patch(live.resource_version, live.pvc_uid)
        )

    def _reserve_volume(self, look: RestoreState, action: model.ReserveVolume) -> None:
        live = look.volumes[action.volume]
        patch = build_reserve_for_pvc_patch(
            live.resource_version, _require_journal(look).namespace, action.pvc
        )
        self._patch_cluster_volume(look, action.volume, patch)

    def _label_retained_volume(self, look: RestoreState, action: model.LabelKeptVolume) -> None:
        live = look.volumes[action.volume]
        patch = objects.build_retained_volume_patch(
            live.resource_version, _require_journal(look), action.ordinal, action.is_retained
        )
        self._patch_cluster_volume(look, action.volume, patch)

    def _remove_restore_labels(self, look: RestoreState, action: model.UnmarkCopy) -> None:
        own = dict.fromkeys(_require_journal(look).labels)
        version = look.volumes[action.volume].resource_version
        self._patch_cluster_volume(
            look, action.volume, {"metadata": {"resourceVersion": version, "labels": own}}
        )

    def _create_member_pvc(self, look: RestoreState, action: model.CreateClaim) -> None:
        self.kube.create(objects.build_member_pvc(_require_journal(look), action.ordinal, action.volume))

    def _delete_pvc(self, _look: RestoreState, action: model.Remove) -> None:
        pvc_writes.delete_pvc(self.kube, self.observer.raw_objects.pvcs[action.pvc])

    # The set, and who reaches it

    def _scale_statefulset(self, look: RestoreState, action: model.Scale) -> None:
        if look.sts is None:
            return
        # Every member gets another volume, so a replacement that was given up has nothing left to do.
        patch = names.build_replacement_patch(look.sts.resource_version, None)
        patch["metadata"]["annotations"] |= dict.fromkeys(
            (names.HIBERNATION_ANNOTATION, names.SCALING_ANNOTATION)
        )
        patch["spec"] = {"replicas": action.replicas}
        first = _require_journal(look).first if action.first_ordinal is None else action.first_ordinal
        if first != look.sts.first_ordinal:
            patch["spec"]["ordinals"] = {"start": first}
            if (
                names.PROFILE_ANNOTATION not in look.sts.annotations
            ):  # its raft ids would move with the ordinals
                own_first = self.observer.cluster_observer.profile.first_ordinal
                patch["metadata"]["annotations"][names.FIRST_ORDINAL_ANNOTATION] = str(own_first)
        if action.replicas:
            patch["metadata"]["annotations"] |= model.build_pvc_record_annotation(
                look, _require_journal(look)
            )
        self.kube.merge_patch("StatefulSet", self.planned_journal.namespace, self.planned_journal.name, patch)

    def _delete_pod(self, _look: RestoreState, action: model.StopPod) -> None:
        meta = {"name": action.pod.name, "namespace": self.planned_journal.namespace, "uid": action.pod.uid}
        self.kube.delete({"kind": "Pod", "metadata": meta})

    def _delete_statefulset(self, _look: RestoreState, _action: model.DeleteSet) -> None:
        live = t.cast(Object, self.observer.raw_objects.statefulset)
        self.kube.delete({**live, "kind": "StatefulSet"})

    def _recreate_object(self, look: RestoreState, action: model.CreateObject) -> None:
        wanted = manifest_objects.index_by_kind_and_name(self.manifest)[action.kind_and_name]
        raise_first(manifest_objects.check_for_added_privileges(wanted))
        self.kube.create(
            manifest_objects.prepare_for_recreation(wanted, _require_journal(look), self.api_server_cidrs)
        )

    def _isolate_clients(self, look: RestoreState, _action: model.IsolateClients) -> None:
        journal = _require_journal(look)
        live = self.observer.raw_objects.network_policies.get(self.planned_journal.name)
        if live is None:
            own = journal.like["labels"]
            self.kube.create(
                client_isolation.build_temporary_network_policy(journal, own, self.api_server_cidrs)
            )
        else:
            self._patch_network_policy(
                journal,
                live,
                client_access.build_block_clients_patch(live, journal.backup, self.api_server_cidrs),
            )

    def _restore_client_access(self, look: RestoreState, _action: model.AdmitClients) -> None:
        journal = _require_journal(look)
        policies = self.observer.raw_objects.network_policies
        live = policies.get(journal.name)
        if live is not None and client_access.is_blocking_clients(live):
            self._patch_network_policy(
                journal, live, client_access.build_unblock_clients_patch(live, journal.policy)
            )

        own = policies.get(names.restore_config_map_name(self.planned_journal.name))
        if own is not None:
            self.kube.delete({**own, "kind": "NetworkPolicy"})

    def describe_remaining_client_access(self) -> str:
        """Who reaches the members while others are kept away, in words; empty where nobody does."""
        journal = self.planned_journal
        found = (
            [client_isolation.describe_allowed_cidrs(journal.policy, self.api_server_cidrs)]
            if journal.policy
            else []
        )
        try:
            policies = self.kube.list_objects("NetworkPolicy", journal.namespace).items
            found.append(
                client_isolation.describe_other_ingress_policies(
                    policies, journal.name, journal.like["labels"]
                )
            )
        except Forbidden:
            found.append("whom other network policies allow, which may not be listed")
        said = ", and ".join(filter(None, found))
        return f"while the cluster is restored, clients are kept away but for {said}" if said else ""

    def _patch_network_policy(self, journal: Journal, live: Object, patch: Object) -> None:
        """Under the version that was seen."""
        patch["metadata"]["resourceVersion"] = live["metadata"]["resourceVersion"]
        self.kube.merge_patch("NetworkPolicy", journal.namespace, journal.name, patch)


def _require_journal(look: RestoreState) -> Journal:
    """Every action but the first stands on one."""
    return t.cast(Journal, look.journal)


def _merge_highest_indexes(one: t.Mapping[str, int], two: t.Mapping[str, int]) -> dict[str, int]:
    groups = {*one, *two}
    return {group: max(one.get(group, 0), two.get(group, 0)) for group in groups}


POLL_INTERVAL_SECONDS = 0.5


@dataclass
class RestoreOperation(Operation[RestoreState]):
    """A restore, as ``reconcile`` carries it out, until it is done, undone, or holds."""

    observer: RestoreObserver
    executor: RestoreExecutor
    options: RestoreRunOptions
    rollback_on_failure: bool  # what cannot be gone on with is undone
    last_logged_action: str = ""  # what was last said of it
    final_action_types = (Done,)
    poll_interval_seconds = POLL_INTERVAL_SECONDS

    def observe(self, before: Iteration[RestoreState] | None) -> RestoreState:
        """One look."""
        memory = RestoreHistory()
        if before is not None:
            memory = update_history(before.state.history, before.state, before.action, before.did_write)
        return self.observer.observe(memory)

    def decide(self, state: RestoreState) -> Action:
        """The next action."""
        return decide(state, self.options)

    def format_progress_lines(self, state: RestoreState, action: Action) -> t.Iterable[str]:
        """What is news about it."""
        line, self.last_logged_action = plan.format_progress_update(self.last_logged_action, state, action)
        return [line] if line else []

    def act(self, action: Action, state: RestoreState) -> bool:
        """One action; many writes where it fills copies."""
        return self.executor.act(action, state)

    def wait_for_next_iteration(self, done: Iteration[RestoreState]) -> Iteration[RestoreState]:
        """A restore waits for volumes, pods and the server."""
        if not done.did_write:
            time.sleep(POLL_INTERVAL_SECONDS)
        return done

    def start_rollback(self, state: RestoreState, failure: PcError) -> RestoreState | None:
        """It is undone from here on, where that was asked for. Damage in the backup always is: nobody has
        been stopped for it yet.
        """
        journal = state.journal
        if journal is None or journal.opened or journal.back or self.options.rollback:
            return None

        if get_rule(failure.reason).control_lost:
            return None
        if not (
            self.rollback_on_failure
            or (failure.reason in ("data_damaged", "quorum_lives") and not journal.stopped)
        ):
            return None
        self.options = replace(self.options, rollback=True)
        return replace(
            state, history=replace(state.history, stall=StallTracker())
        )  # the way back has its own time
