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
from . import belongings, clients, model, objects, plan
from .decide import decide
from .journal import Journal, has_claim
from .model import Action, Done, Goal, Memory, State, remember
from .observe import RestoreObserver
from .source import Filler


@dataclass
class Executor:
    """Writes what was decided. ``wanted`` is the journal of a restore that has not begun."""

    kube: Kube
    eye: RestoreObserver
    filler: Filler
    wanted: Journal
    servers: tuple[str, ...]
    paper: Object
    _lock: threading.Lock = field(default_factory=threading.Lock)

    def act(self, action: model.Action, look: State) -> bool:
        """True if it wrote."""
        write = self._writes().get(type(action))
        if write is None:
            return False
        try:
            write(look, action)
        except Conflict:
            return False
        return True

    def _writes(self) -> dict[type, t.Callable[[State, t.Any], None]]:
        """What carries out which action; to wait is none."""
        return {
            model.WriteJournal: self._begin,
            model.RetainVolume: self._retain,
            model.Copy: self._copy,
            model.IsolateClients: self._narrow,
            model.RecordStopping: self._stopped,
            model.Scale: self._scale,
            model.StopPod: self._stop,
            model.Remove: self._remove,
            model.ReserveVolume: self._reserve,
            model.CreateClaim: self._claim,
            model.LabelKeptVolume: self._label,
            model.CreateObject: self._create,
            model.AdmitClients: self._widen,
            model.RemoveLeftover: self._tidy,
            model.UnmarkCopy: self._unmark,
            model.Discard: self._discard,
            model.DeleteSet: self._delete_set,
            model.RecordRollback: lambda look, _action: self._note(look, back=True),
            model.RecordAdmission: lambda look, _action: self._note(look, opened=True),
            model.RecordEnd: lambda look, action: self._note(look, ended=action.state),
        }

    # The journal

    def _begin(self, look: State, _action: model.WriteJournal) -> None:
        for name in set(map(self.wanted.claim, self.wanted.ordinals)) & self.eye.seen.claims.keys():
            pvc_writes.delete_pvc(
                self.kube, self.eye.seen.claims[name], dry_run=True
            )  # a policy may forbid it

        before = look.journal
        if before is not None and not before.ended:
            self._store(self.eye.begun(before))
            return

        journal = self.eye.begun(self.wanted)
        if self.eye.seen.note is None:
            self.kube.create(self.eye.seal.note(journal))
        else:
            self._store(journal)

    def _stopped(self, look: State, _action: model.RecordStopping) -> None:
        newest = _higher(_journal(look).newest, look.newest)
        self._note(look, stopped=True, newest=newest)

    def _note(self, look: State, **changes: t.Any) -> None:
        self._store(replace(_journal(look), **changes))

    def _store(self, journal: Journal) -> None:
        meta = t.cast(Object, self.eye.seen.note)["metadata"]
        patch = {
            "metadata": {"resourceVersion": meta["resourceVersion"], "labels": journal.labels},
            "data": self.eye.seal.data(journal),
        }
        self.eye.seen.note = self.kube.merge_patch("ConfigMap", journal.namespace, meta["name"], patch)

    # The copy

    def _copy(self, look: State, action: model.Copy) -> None:
        journal = _journal(look)
        places = self._apart(journal)
        for ordinal in action.ordinals:
            old = journal.old.get(ordinal)
            place = self._place(old.volume) if old and old.volume in look.volumes else None
            if place:
                places[ordinal] = place

        def done(ordinal: int, volume: str) -> None:
            nonlocal journal
            marked = {"metadata": {"labels": journal.labels}}  # a copy, which may be deleted
            self._volume(look, volume, marked)
            with self._lock:  # two volumes are filled at a time
                journal = replace(journal, new={**journal.new, ordinal: volume})
                self._store(journal)

        self.filler.bring(journal, action.ordinals, places, done)

    def _apart(self, journal: Journal) -> dict[int, Object]:
        """Where volumes are made that have no predecessor: left to itself the scheduler may take one zone."""
        sts = belongings.set_of(self.paper)
        return (
            spread.assign_preferred_nodes(
                sts["spec"]["template"], try_list_nodes(self.kube) or (), journal.ordinals
            )
            if sts
            else {}
        )

    def _place(self, volume: str) -> Object:
        """Where the old volume could be mounted the new one has to be: members stay spread as they were."""
        live = self.eye.seen.volumes.get(volume, {})
        required = live.get("spec", {}).get("nodeAffinity", {}).get("required")
        if not required:
            return {}
        return {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": required}}

    def _tidy(self, look: State, action: model.RemoveLeftover) -> None:
        kind, name = action.what.split("/", 1)
        if kind == "Job":
            self.filler.runner.delete_job_and_wait(name)
            return
        live = self.kube.get(kind, name, _journal(look).namespace)
        if live is not None:
            self.kube.delete({**live, "kind": kind})

    # Volumes and claims

    def _volume(self, look: State, name: str, patch: Object) -> None:
        journal = _journal(look)
        patch_owned_pv(self.kube, name, patch, lambda ref: has_claim(journal, ref.namespace, ref.name))

    def _retain(self, look: State, action: model.RetainVolume) -> None:
        live = look.volumes[action.volume]
        self._volume(look, action.volume, build_reclaim_policy_patch("Retain", live.resource_version))

    def _discard(self, look: State, action: model.Discard) -> None:
        live = look.volumes[action.volume]
        self._volume(look, action.volume, build_delete_with_pvc_patch(live.resource_version, live.pvc_uid))

    def _reserve(self, look: State, action: model.ReserveVolume) -> None:
        live = look.volumes[action.volume]
        patch = build_reserve_for_pvc_patch(live.resource_version, _journal(look).namespace, action.claim)
        self._volume(look, action.volume, patch)

    def _label(self, look: State, action: model.LabelKeptVolume) -> None:
        live = look.volumes[action.volume]
        patch = objects.mark(live.resource_version, _journal(look), action.ordinal, action.on)
        self._volume(look, action.volume, patch)

    def _unmark(self, look: State, action: model.UnmarkCopy) -> None:
        own = dict.fromkeys(_journal(look).labels)
        version = look.volumes[action.volume].resource_version
        self._volume(look, action.volume, {"metadata": {"resourceVersion": version, "labels": own}})

    def _claim(self, look: State, action: model.CreateClaim) -> None:
        self.kube.create(objects.member_claim(_journal(look), action.ordinal, action.volume))

    def _remove(self, _look: State, action: model.Remove) -> None:
        pvc_writes.delete_pvc(self.kube, self.eye.seen.claims[action.claim])

    # The set, and who reaches it

    def _scale(self, look: State, action: model.Scale) -> None:
        if look.set is None:
            return
        # Every member gets another volume, so a replacement that was given up has nothing left to do.
        patch = names.build_replacement_patch(look.set.resource_version, None)
        patch["metadata"]["annotations"] |= dict.fromkeys(
            (names.HIBERNATION_ANNOTATION, names.SCALING_ANNOTATION)
        )
        patch["spec"] = {"replicas": action.replicas}
        first = _journal(look).first if action.first is None else action.first
        if first != look.set.first_ordinal:
            patch["spec"]["ordinals"] = {"start": first}
            if (
                names.PROFILE_ANNOTATION not in look.set.annotations
            ):  # its raft ids would move with the ordinals
                own_first = self.eye.observer.profile.first_ordinal
                patch["metadata"]["annotations"][names.FIRST_ORDINAL_ANNOTATION] = str(own_first)
        if action.replicas:
            patch["metadata"]["annotations"] |= model.recorded_claims(look, _journal(look))
        self.kube.merge_patch("StatefulSet", self.wanted.namespace, self.wanted.name, patch)

    def _stop(self, _look: State, action: model.StopPod) -> None:
        meta = {"name": action.pod.name, "namespace": self.wanted.namespace, "uid": action.pod.uid}
        self.kube.delete({"kind": "Pod", "metadata": meta})

    def _delete_set(self, _look: State, _action: model.DeleteSet) -> None:
        live = t.cast(Object, self.eye.seen.sts)
        self.kube.delete({**live, "kind": "StatefulSet"})

    def _create(self, look: State, action: model.CreateObject) -> None:
        wanted = belongings.described(self.paper)[action.what]
        raise_first(belongings.privilege_refusals(wanted))
        self.kube.create(belongings.again(wanted, _journal(look), self.servers))

    def _narrow(self, look: State, _action: model.IsolateClients) -> None:
        journal = _journal(look)
        live = self.eye.seen.policies.get(self.wanted.name)
        if live is None:
            own = journal.like["labels"]
            self.kube.create(clients.own_policy(journal, own, self.servers))
        else:
            self._patch_policy(
                journal, live, client_access.build_block_clients_patch(live, journal.backup, self.servers)
            )

    def _widen(self, look: State, _action: model.AdmitClients) -> None:
        journal = _journal(look)
        policies = self.eye.seen.policies
        live = policies.get(journal.name)
        if live is not None and client_access.is_blocking_clients(live):
            self._patch_policy(journal, live, client_access.build_unblock_clients_patch(live, journal.policy))

        own = policies.get(names.restore_config_map_name(self.wanted.name))
        if own is not None:
            self.kube.delete({**own, "kind": "NetworkPolicy"})

    def still_admitted(self) -> str:
        """Who reaches the members while others are kept away, in words; empty where nobody does."""
        journal = self.wanted
        found = [clients.admitted(journal.policy, self.servers)] if journal.policy else []
        try:
            policies = self.kube.list_objects("NetworkPolicy", journal.namespace).items
            found.append(clients.others(policies, journal.name, journal.like["labels"]))
        except Forbidden:
            found.append("whom other network policies allow, which may not be listed")
        said = ", and ".join(filter(None, found))
        return f"while the cluster is restored, clients are kept away but for {said}" if said else ""

    def _patch_policy(self, journal: Journal, live: Object, patch: Object) -> None:
        """Under the version that was seen."""
        patch["metadata"]["resourceVersion"] = live["metadata"]["resourceVersion"]
        self.kube.merge_patch("NetworkPolicy", journal.namespace, journal.name, patch)


def _journal(look: State) -> Journal:
    """Every action but the first stands on one."""
    return t.cast(Journal, look.journal)


def _higher(one: t.Mapping[str, int], two: t.Mapping[str, int]) -> dict[str, int]:
    groups = {*one, *two}
    return {group: max(one.get(group, 0), two.get(group, 0)) for group in groups}


LOOK_SECONDS = 0.5


@dataclass
class Restoration(Operation[State]):
    """A restore, as ``reconcile`` carries it out, until it is done, undone, or holds."""

    eye: RestoreObserver
    executor: Executor
    options: Goal
    undo: bool  # what cannot be gone on with is undone
    said: str = ""  # what was last said of it
    final_action_types = (Done,)
    poll_interval_seconds = LOOK_SECONDS

    def observe(self, before: Iteration[State] | None) -> State:
        """One look."""
        memory = Memory()
        if before is not None:
            memory = remember(before.state.memory, before.state, before.action, before.did_write)
        return self.eye.look(memory)

    def decide(self, state: State) -> Action:
        """The next action."""
        return decide(state, self.options)

    def format_progress_lines(self, state: State, action: Action) -> t.Iterable[str]:
        """What is news about it."""
        line, self.said = plan.news(self.said, state, action)
        return [line] if line else []

    def act(self, action: Action, state: State) -> bool:
        """One action; many writes where it fills copies."""
        return self.executor.act(action, state)

    def wait_for_next_iteration(self, done: Iteration[State]) -> Iteration[State]:
        """A restore waits for volumes, pods and the server."""
        if not done.did_write:
            time.sleep(LOOK_SECONDS)
        return done

    def start_rollback(self, state: State, failure: PcError) -> State | None:
        """It is undone from here on, where that was asked for. Damage in the backup always is: nobody has
        been stopped for it yet.
        """
        journal = state.journal
        if journal is None or journal.opened or journal.back or self.options.back:
            return None

        if get_rule(failure.reason).control_lost:
            return None
        if not (self.undo or (failure.reason in ("data_damaged", "quorum_lives") and not journal.stopped)):
            return None
        self.options = replace(self.options, back=True)
        return replace(
            state, memory=replace(state.memory, gain=StallTracker())
        )  # the way back has its own time
