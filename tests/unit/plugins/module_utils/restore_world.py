# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Simulates the PVCs, PersistentVolumes and StatefulSet of a cluster, for the tests of the restore decisions.

Time advances in ticks. The simulation has the Kubernetes behaviour that a restore depends on:

- When its PVC is gone, a volume is released (Retain) or deleted with its data (Delete).
- A deleted PVC disappears only when no pod mounts it.
- A StatefulSet would create an empty PVC for a member that has none. The simulation fails the test instead.

The safety invariants of a restore are asserted at every tick.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Pod,
    Pvc,
    Reason,
    StatefulSetView,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.model import (
    PersistentVolumeView,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import model
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.model import (
    POLICY_OPEN,
    POLICY_RESTRICTED,
    RestoreProgressTracker,
    RestoreState,
    are_pvcs_bound_to_volumes,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.journal import (
    OriginalPvc,
    PvcSettings,
    RestoreJournal,
    SavedPvc,
)

PVC_SETTINGS = PvcSettings(size="1Gi", class_name="ssd", mode="ReadWriteOnce", labels={})
# The journal of a new restore of the three-member cluster ns/pc.
NEW_JOURNAL = RestoreJournal(
    "20261125-070501-4f3a", "new", "2026-11-25T07:05:01Z", "ns", "pc", "data", 0, 3, None, PVC_SETTINGS
)
MISSING_SERVICE = "Service/pc"


@dataclass
class SimulatedPvc:
    """A PVC in the simulation."""

    uid: str
    volume: str
    terminating: bool = False
    is_binding_stuck: bool = False  # the controller has bound only the volume


@dataclass
class SimulatedVolume:
    """A PersistentVolume in the simulation."""

    content: str  # "original", "restored", or "partial" while the backup is being copied to it
    reclaim_policy: str
    claim_ref: tuple[str, str]  # the PVC's name and UID; the UID is empty if the volume is only reserved
    is_marked_retained: bool = False
    has_restore_labels: bool = False
    released_until: float = 0  # the controller sees a reservation only after a delay


class World:
    """A simulated three-member cluster that can be observed and that carries out restore actions."""

    def __init__(
        self,
        running: bool = True,
        has_statefulset: bool = True,
        has_volumes: bool = True,
        reclaim_policy: str = "Delete",
    ) -> None:
        """Create the cluster as it is before the restore.

        :param running: the StatefulSet has three replicas instead of zero.
        :param has_volumes: the members' original PVCs and volumes exist.
        """
        self.now, self.uid_count = 0.0, 0
        self.pvcs: dict[str, SimulatedPvc] = {}
        self.volumes: dict[str, SimulatedVolume] = {}
        self.replicas: int | None = (3 if running else 0) if has_statefulset else None
        self.pods: set[int] = set()
        self.first_ordinal = 0
        self.journal: RestoreJournal | None = None
        self.policy = POLICY_OPEN
        self.missing_objects = [MISSING_SERVICE] if not has_statefulset else []
        self.temporary_objects = set[str]()
        self.last_pod_started_at, self.is_unhealthy = 0.0, False
        self.original_replicas = self.replicas
        if has_volumes:
            for ordinal in range(3):
                self.volumes[f"old-{ordinal}"] = SimulatedVolume(
                    "original", reclaim_policy, (f"data-pc-{ordinal}", f"u{ordinal}")
                )
                self.pvcs[f"data-pc-{ordinal}"] = SimulatedPvc(f"u{ordinal}", f"old-{ordinal}")
        self.original_volumes = set(self.volumes)
        self.pods = set(range(self.replicas or 0))

    # Observation

    def observe(self, history: RestoreProgressTracker) -> RestoreState:
        """Advance by one tick and return the state that a restore would observe."""
        self.tick()
        journal = self.journal
        pvcs = {
            name: Pvc(
                name,
                int(name[-1]),
                pvc.uid,
                "Pending" if pvc.is_binding_stuck else self.get_phase(name),
                "1Gi",
                "1Gi",
                pvc.volume,
                terminating=pvc.terminating,
            )
            for name, pvc in self.pvcs.items()
        }
        volumes = {
            name: PersistentVolumeView(
                "Released" if self.now < volume.released_until else self.get_phase(volume.claim_ref[0]),
                volume.reclaim_policy,
                "ebs",
                volume.claim_ref[1],
                pvc=volume.claim_ref[0],
            )
            for name, volume in self.volumes.items()
        }
        sts = None
        if self.replicas is not None:
            sts = StatefulSetView("pc", "set", self.replicas, self.first_ordinal, True, 0, "r", "r", "image")
        state = RestoreState(
            self.now,
            journal,
            sts,
            pvcs,
            volumes,
            tuple(f"pc-{ordinal}" for ordinal in sorted(self.pods)),
            live_pods=tuple(
                Pod(f"pc-{ordinal}", "u", "Running", True, False, 0, "image", "r", "node", "", True)
                for ordinal in sorted(self.pods)
            ),
            network_policy_state=self.policy,
            history=history,
            temporary_objects=tuple(self.temporary_objects),
            retained_volumes=frozenset(
                name for name, volume in self.volumes.items() if volume.is_marked_retained
            ),
            disposable_volumes=frozenset(
                name
                for name, volume in self.volumes.items()
                if volume.has_restore_labels or "-b-" in volume.claim_ref[0]
            ),
        )
        if journal is None:
            return state
        are_pvcs_swapped = len(journal.new) == 3 and are_pvcs_bound_to_volumes(state, journal, journal.new)
        can_verify = are_pvcs_swapped and self.replicas == 3
        return replace(
            state,
            is_journal_current=self.build_initial_journal(journal) == journal,
            missing_objects=tuple(self.missing_objects) if len(journal.new) == 3 else (),
            first_members_caught_up=len(self.pods) == 2 and self.now - self.last_pod_started_at > 2,
            last_log_indexes={"g": 100} if self.pods and not are_pvcs_swapped else {},
            verification_failures=(
                ()
                if len(self.pods) == 3 and not self.is_unhealthy and self.now - self.last_pod_started_at > 3
                else (Reason("no_leader", "Raft group g has no leader."),)
            )
            if can_verify
            else None,
        )

    def is_bound(self, pvc_name: str) -> bool:
        pvc = self.pvcs.get(pvc_name)
        volume = self.volumes.get(pvc.volume) if pvc else None
        return pvc is not None and volume is not None and volume.claim_ref == (pvc_name, pvc.uid)

    def get_phase(self, pvc_name: str) -> str:
        """Return the phase of the PVC, which the simulation also uses for its volume."""
        return "Bound" if self.is_bound(pvc_name) else "Pending"

    def build_initial_journal(self, journal: RestoreJournal) -> RestoreJournal:
        """Return the journal with the current PVCs and replica count as the originals."""
        original_pvcs = {
            ordinal: OriginalPvc(SavedPvc(pvc.uid, {}), pvc.volume)
            for ordinal in range(3)
            if (pvc := self.pvcs.get(f"data-pc-{ordinal}"))
        }
        return replace(journal, old=original_pvcs, before=self.replicas, policy={"spec": {}})

    # Kubernetes controllers

    def tick(self) -> None:
        """Advance by one second, in which the controllers start or stop one pod and update the storage."""
        self.now += 1
        desired_pods = set(range(self.first_ordinal, self.first_ordinal + (self.replicas or 0)))
        if surplus_pods := self.pods - desired_pods:
            self.pods.discard(max(surplus_pods))
        elif self.pods != desired_pods:
            self.start_pod(min(desired_pods - self.pods))
        for name, pvc in list(self.pvcs.items()):
            is_mounted = any(name == f"data-pc-{ordinal}" for ordinal in self.pods)
            if pvc.terminating and not is_mounted:
                del self.pvcs[name]
            volume = self.volumes.get(pvc.volume)
            if volume is not None and volume.claim_ref == (name, ""):
                volume.claim_ref = (name, pvc.uid)
        for name, volume in list(self.volumes.items()):
            pvc_name, uid = volume.claim_ref
            current_pvc = self.pvcs.get(pvc_name)
            if uid and (current_pvc is None or current_pvc.uid != uid) and volume.reclaim_policy == "Delete":
                assert name not in self.original_volumes, "an original volume was deleted"
                del self.volumes[name]
        self.assert_invariants()

    def start_pod(self, ordinal: int) -> None:
        pvc_name = f"data-pc-{ordinal}"
        assert pvc_name in self.pvcs, "the StatefulSet would create an empty PVC"
        if self.is_bound(pvc_name) and not self.pvcs[pvc_name].terminating:
            self.pods.add(ordinal)
            self.last_pod_started_at = self.now

    def assert_invariants(self) -> None:
        """Assert that members never run on mixed data, originals are intact, and clients stay blocked."""
        contents = {self.volumes[self.pvcs[f"data-pc-{ordinal}"].volume].content for ordinal in self.pods}
        assert len(contents) <= 1 and contents <= {"original", "restored"}, f"members run on {contents} data"
        for name in self.original_volumes:
            assert name in self.volumes and self.volumes[name].content == "original"
            assert self.volumes[name].claim_ref[0] == f"data-pc-{name[-1]}", (
                "an original volume was assigned to another PVC"
            )
        if self.pods and contents == {"restored"}:
            assert self.journal is not None and (self.policy == POLICY_RESTRICTED or self.journal.opened), (
                "clients can reach restored members that are not verified yet"
            )

    # Restore actions

    def act(self, action: model.Action, max_copy_steps: int = 99) -> bool:
        """Carry out the action, and return whether it was a completed write.

        :param max_copy_steps: a RestoreVolumes action is interrupted after this many steps, as if killed.
        """
        if isinstance(action, model.RestoreVolumes):
            for index, step in enumerate(self.list_copy_steps(action.ordinals)):
                if index >= max_copy_steps:
                    return False
                step()
            return True
        handler = getattr(self, f"do_{type(action).__name__.lower()}", None)
        if handler is not None:
            handler(action)
        return handler is not None

    def list_copy_steps(self, ordinals: Sequence[int]) -> Iterator[Callable[[], None]]:
        """Yield one function for each API write of a RestoreVolumes action."""
        for ordinal in ordinals:
            name, volume = (
                self.active_journal.staging_pvc_name(ordinal),
                f"new-{ordinal}-{self.generate_uid()}",
            )
            if name not in self.pvcs:
                yield lambda name=name, volume=volume: self.create_pvc_with_volume(name, volume)
            job = f"Job/{name}"
            yield lambda job=job: self.temporary_objects.add(job)
            yield lambda name=name: setattr(self.volumes[self.pvcs[name].volume], "content", "restored")
            yield lambda name=name: setattr(self.volumes[self.pvcs[name].volume], "reclaim_policy", "Retain")
            yield lambda name=name: setattr(self.volumes[self.pvcs[name].volume], "has_restore_labels", True)
            yield lambda ordinal=ordinal, name=name: setattr(
                self,
                "journal",
                replace(
                    self.active_journal, new={**self.active_journal.new, ordinal: self.pvcs[name].volume}
                ),
            )
            yield lambda job=job: self.temporary_objects.discard(job)

    def create_pvc_with_volume(self, pvc_name: str, volume_name: str) -> None:
        uid = self.generate_uid()
        self.pvcs[pvc_name] = SimulatedPvc(uid, volume_name)
        self.volumes[volume_name] = SimulatedVolume("partial", "Retain", (pvc_name, uid))

    def generate_uid(self) -> str:
        self.uid_count += 1
        return f"uid{self.uid_count}"

    @property
    def active_journal(self) -> RestoreJournal:
        assert self.journal is not None, "an action was carried out before the journal was written"
        return self.journal

    # ``act`` finds each handler by the lower-case name of the action's class.

    def do_saveoriginalstate(self, _action: model.SaveOriginalState) -> None:
        self.journal = self.build_initial_journal(
            self.journal if self.journal and not self.journal.ended else NEW_JOURNAL
        )

    def do_retainvolume(self, action: model.RetainVolume) -> None:
        self.volumes[action.volume].reclaim_policy = "Retain"

    def do_deleterestoredvolume(self, action: model.DeleteRestoredVolume) -> None:
        assert action.volume not in self.original_volumes
        volume = self.volumes[action.volume]
        volume.reclaim_policy = "Delete"
        volume.claim_ref = (volume.claim_ref[0], volume.claim_ref[1] or "discarded")

    def do_blockclients(self, _action: model.BlockClients) -> None:
        self.policy = POLICY_RESTRICTED

    def do_unblockclients(self, _action: model.UnblockClients) -> None:
        self.policy = POLICY_OPEN

    def do_markmembersstopping(self, _action: model.MarkMembersStopping) -> None:
        self.journal = replace(self.active_journal, stopped=True, newest={"g": 100})

    def do_scalestatefulset(self, action: model.ScaleStatefulSet) -> None:
        self.replicas, self.first_ordinal = action.replicas, action.first_ordinal or 0

    def do_deletepods(self, action: model.DeletePods) -> None:
        assert not self.replicas, "the StatefulSet would create the pods again"
        self.pods -= {int(pod.name[-1]) for pod in action.pods}

    def do_creatememberpods(self, action: model.CreateMemberPods) -> None:
        for ordinal in action.ordinals:
            self.start_pod(ordinal)

    def do_deletepvc(self, action: model.DeletePvc) -> None:
        pvc = self.pvcs[action.pvc]
        volume = self.volumes.get(pvc.volume)
        assert volume is None or pvc.volume not in self.original_volumes or volume.reclaim_policy == "Retain"
        pvc.terminating = True

    def do_reservevolumeforpvc(self, action: model.ReserveVolumeForPvc) -> None:
        self.volumes[action.volume].claim_ref = (action.pvc, "")
        self.volumes[action.volume].released_until = self.now + 2

    def do_creatememberpvc(self, action: model.CreateMemberPvc) -> None:
        pvc_name = f"data-pc-{action.ordinal}"
        assert pvc_name not in self.pvcs
        assert self.now >= self.volumes[action.volume].released_until, "the PVC would be bound 15 s late"
        self.pvcs[pvc_name] = SimulatedPvc(self.generate_uid(), action.volume)
        self.pvcs[pvc_name].is_binding_stuck = action.ordinal == 1

    def do_retrypvcbinding(self, action: model.RetryPvcBinding) -> None:
        assert self.pvcs[action.pvc].uid == action.uid
        self.pvcs[action.pvc].is_binding_stuck = False

    def do_updateoriginalvolumelabels(self, action: model.UpdateOriginalVolumeLabels) -> None:
        self.volumes[action.volume].is_marked_retained = action.is_retained

    def do_recreatemissingobject(self, action: model.RecreateMissingObject) -> None:
        self.missing_objects.remove(action.kind_and_name)
        self.replicas = 0 if self.replicas is None else self.replicas
        self.policy = POLICY_RESTRICTED

    def do_removerestorelabels(self, action: model.RemoveRestoreLabels) -> None:
        self.volumes[action.volume].has_restore_labels = False

    def do_deletetemporaryobject(self, action: model.DeleteTemporaryObject) -> None:
        self.temporary_objects.discard(action.kind_and_name)

    def do_markrollbackstarted(self, _action: model.MarkRollbackStarted) -> None:
        self.journal = replace(self.active_journal, back=True)

    def do_deletestatefulset(self, _action: model.DeleteStatefulSet) -> None:
        assert not self.pods
        self.replicas = None

    def do_markrestoreirreversible(self, _action: model.MarkRestoreIrreversible) -> None:
        self.journal = replace(self.active_journal, opened=True)

    def do_markrestoreended(self, action: model.MarkRestoreEnded) -> None:
        self.journal = replace(self.active_journal, ended=action.state)
