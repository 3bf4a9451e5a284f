# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state and the actions of a restore, and the decisions that restore and rollback share. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from ...base.timing import Timing
from ...cluster import names
from ...cluster.model import Pod, Pvc, Reason, StatefulSetView
from ...cluster.volumes import pvc_findings
from ...cluster.volumes.model import PersistentVolumeView
from ...engine import model
from ...engine.model import Hold, Wait
from ...records.journal import RestoreJournal

# The states of the members' NetworkPolicy: as the user configured it, blocking clients, or missing.
POLICY_OPEN, POLICY_RESTRICTED, POLICY_MISSING = "open", "narrow", "none"
# A longer gap between two observations was spent restoring volumes, so it does not count as stalled time.
MAX_STALL_SECONDS_PER_POLL = 30.0


@dataclass(frozen=True)
class RestoreRunOptions(Timing):
    """The timeouts and other settings that control one run of a restore."""

    run_id: str  # equals ``RestoreJournal.run``
    rollback: bool = False
    is_quorum_recovery: bool = False  # the restore is valid only while the original members have no quorum
    start_first_ordinals: tuple[int, ...] = ()  # ordinals that must catch up before the other members start
    starts_broker: bool = False  # the managed broker starts while the restored members are watched


@dataclass(frozen=True)
class RestoreProgressTracker:
    """The timers and flags that a restore carries from one observation of the cluster to the next.

    They are kept only in memory, so each new run starts with the defaults.
    """

    observed_at: float | None = None
    stall: model.StallTracker = field(default_factory=model.StallTracker)
    verified_seconds: float = 0.0  # how long the restored members have passed every check without a break
    scaled_to_zero: bool = False  # this run has scaled the StatefulSet to zero
    retried_pvc_uids: frozenset[str] = frozenset()  # this run has asked Kubernetes to bind them again
    started_ordinals: frozenset[int] = frozenset()  # this run has tried to create their pods
    has_tried_broker_start: bool = False


@dataclass(frozen=True)
class RestoreState:
    """One observation of the journal and the cluster, from which the next action is decided."""

    at: float  # the Unix time of the observation
    journal: RestoreJournal | None
    sts: StatefulSetView | None = None
    pvcs: Mapping[str, Pvc] = field(default_factory=dict)
    volumes: Mapping[str, PersistentVolumeView] = field(default_factory=dict)
    pod_names: tuple[str, ...] = ()  # the StatefulSet's pods
    pods_by_pvc: Mapping[str, tuple[str, ...]] = field(default_factory=dict)  # the pods that mount each PVC
    obstacles: tuple[Reason, ...] = ()  # why the PVCs could not be switched after the servers have stopped
    attached_volumes: frozenset[str] = frozenset()  # volumes that have a VolumeAttachment
    retained_volumes: frozenset[str] = frozenset()  # original volumes that are annotated as retained
    disposable_volumes: frozenset[str] = frozenset()  # contain only backup data, and may be deleted
    foreign_volumes: frozenset[str] = frozenset()  # are in the journal, but do not belong to this cluster
    temporary_objects: tuple[str, ...] = ()  # kind/name of this restore's Jobs and their ConfigMaps
    network_policy_state: str = POLICY_MISSING
    # The original PVCs, replica count and NetworkPolicy in the journal still match the cluster.
    is_journal_current: bool = True
    missing_objects: tuple[str, ...] = ()  # kind/name of the objects to recreate from the backup manifest
    # raft group -> the highest log index that an original member reports
    last_log_indexes: Mapping[str, int] = field(default_factory=dict)
    # The checks that the restored members fail. Empty if they pass all; None if they were not checked.
    verification_failures: tuple[Reason, ...] | None = None
    history: RestoreProgressTracker = RestoreProgressTracker()
    live_pods: tuple[Pod, ...] = ()  # the StatefulSet's pods that are not terminating
    helper_pods: tuple[Pod, ...] = ()  # of other, unfinished operations
    first_members_caught_up: bool = False  # the members that start first have the longest restored logs
    old_members_accept_writes: bool = False  # a raft group accepts writes and has every member as a voter
    is_broker_running: bool = False  # the managed broker's StatefulSet has a replica
    broker_pod_names: tuple[str, ...] = ()  # its pod, which may be terminating


def has_running_or_desired_pods(state: RestoreState) -> bool:
    """Return whether a member pod exists, or the StatefulSet will create one."""
    return bool(state.pod_names) or (state.sts is not None and state.sts.replicas > 0)


def are_pvcs_bound_to_volumes(
    state: RestoreState, journal: RestoreJournal, volumes: Mapping[int, str]
) -> bool:
    """Return whether the members' PVCs are bound to the expected volumes, and no PVC is being deleted.

    :param volumes: member ordinal -> name of the expected volume. Only these members are checked.
    """
    for ordinal, volume_name in volumes.items():
        pvc = state.pvcs.get(journal.member_pvc_name(ordinal))
        if pvc is None or pvc.volume != volume_name or pvc.phase != "Bound" or pvc.terminating:
            return False
    return True


def restored_cluster_exists(state: RestoreState, journal: RestoreJournal) -> bool:
    """Return whether the StatefulSet and the PVCs of a finished restore still exist.

    The restore journal alone does not show this, because the journal outlives a deleted cluster.
    """
    pvc_names = {journal.member_pvc_name(ordinal) for ordinal in journal.ordinals}
    return state.sts is not None and not state.sts.terminating and pvc_names <= state.pvcs.keys()


def build_known_good_pvcs_annotation(state: RestoreState, journal: RestoreJournal) -> dict[str, str]:
    """Return the StatefulSet annotation that lists the current PVCs as the ones with the members' data.

    The restore writes this annotation when it starts the members. By then, each volume is either a restored
    volume whose files were all verified, or the member's original volume.
    """
    pvc_names = {journal.member_pvc_name(ordinal) for ordinal in journal.ordinals}
    member_pvcs = [pvc for name, pvc in state.pvcs.items() if name in pvc_names]
    annotations = state.sts.annotations if state.sts else {}
    return pvc_findings.build_pvc_bindings_annotation(
        annotations, pvc_findings.collect_pvc_bindings(member_pvcs)
    )


def check_volumes_belong_to_cluster(state: RestoreState, is_rollback: bool) -> Reason | None:
    """Check that the volumes which the restore journal lists belong to this cluster.

    Return a Reason that names the volumes which do not, or None if all do. The original volumes are checked
    only for a rollback, because a restore does not need them.
    """
    journal = state.journal
    if journal is None or journal.ended or journal.opened:
        return None
    needed_volumes = set(journal.new.values())
    if is_rollback:
        needed_volumes.update(original.volume for original in journal.old.values())
    foreign_volumes = sorted(needed_volumes & state.foreign_volumes)
    if not foreign_volumes:
        return None
    cluster = f"{journal.namespace}/{journal.name}"
    message = (
        "Cannot use the restore journal (the saved progress of the restore): it lists PersistentVolumes that"
        f" do not belong to any PVC of cluster {cluster}: {', '.join(foreign_volumes)}."
    )
    return Reason("volume_foreign", message)


def wait_with_timeout(state: RestoreState, options: RestoreRunOptions, *reasons: Reason) -> Wait | Hold:
    """Return an action that waits (Wait), or one that stops the restore (Hold) if the step has timed out.

    A step times out when it makes no progress for ``step_timeout`` seconds.
    """
    return model.decide_wait_or_timeout(state.history.stall, options.step_timeout, reasons)


def decide_how_to_stop_members(state: RestoreState, options: RestoreRunOptions) -> Action | None:
    """Return the next action that stops all members, so that their PVCs can be switched to other volumes.

    Return None once no member pod exists and no volume is mounted or attached.
    """
    if state.is_broker_running:
        return StopBroker()
    if state.sts is not None and state.sts.replicas:
        if not state.history.scaled_to_zero:
            return ScaleStatefulSet(0)
        subject = f"StatefulSet {state.journal.name}" if state.journal else "the StatefulSet"
        message = (
            f"Another user or controller scaled {subject} up to {state.sts.replicas} during the restore."
        )
        return Hold.from_reasons(Reason("scaled_back", message))

    if state.live_pods and state.sts is not None and state.sts.generation_observed:
        return DeletePods(state.live_pods)
    if pod_names := (*state.pod_names, *state.broker_pod_names):
        message = f"These pods have not terminated yet: {', '.join(pod_names)}."
        return wait_with_timeout(state, options, Reason("pod_terminating", message))
    if state.helper_pods:
        return DeletePods(state.helper_pods)
    if state.pods_by_pvc:
        pvc_name, pod_names = min(state.pods_by_pvc.items())
        message = f"PVC {pvc_name} is still mounted by pod {', '.join(pod_names)}."
        return wait_with_timeout(state, options, Reason("claim_mounted", message))
    if state.obstacles:
        return wait_with_timeout(state, options, *state.obstacles)
    if state.attached_volumes:
        message = f"PersistentVolume {min(state.attached_volumes)} is still attached to a node."
        return wait_with_timeout(state, options, Reason("volume_attached", message))
    return None


def decide_how_to_delete_pvc(
    state: RestoreState, options: RestoreRunOptions, pvc_name: str, ordinal: int
) -> Action:
    """Return the action that deletes an existing PVC, or wait if its deletion is already in progress."""
    pvc = state.pvcs[pvc_name]
    if pvc.terminating and not names.has_guard_or_replacement_finalizer(pvc.finalizers):
        message = f"PVC {pvc_name} is still being deleted."
        return wait_with_timeout(state, options, Reason("claim_terminating", message, ordinal))
    return DeletePvc(pvc_name)


def decide_how_to_bind_volume(
    state: RestoreState, options: RestoreRunOptions, ordinal: int, pvc_name: str, volume_name: str
) -> Action | None:
    """Return the next action that binds an existing volume to a member's PVC.

    The first action reserves the volume by setting its claimRef, and the second creates the PVC. Return None
    once the PVC is bound to the volume.
    """
    pvc, volume = state.pvcs.get(pvc_name), state.volumes.get(volume_name)
    if pvc is not None:
        if pvc.volume != volume_name:
            binding = f"PersistentVolume {pvc.volume}" if pvc.volume else "no volume"
            message = (
                f"PVC {pvc_name} is bound to {binding}, but the restore expects it to be bound to either the"
                " member's original volume or the member's restored volume."
            )
            return Hold.from_reasons(Reason("claim_unexpected", message, ordinal))
        if pvc.phase != "Bound":
            is_half_bound = volume is not None and (volume.phase, volume.pvc_uid) == ("Bound", pvc.uid)
            if is_half_bound and pvc.uid not in state.history.retried_pvc_uids:
                return RetryPvcBinding(pvc_name, pvc.uid)
            message = f"PVC {pvc_name} is not bound to PersistentVolume {volume_name} yet."
            return wait_with_timeout(state, options, Reason("claim_pending", message, ordinal))
        return None

    if volume is None or volume.terminating:
        message = (
            f"Cannot create PVC {pvc_name}: its PersistentVolume {volume_name} no longer exists or is being"
            " deleted."
        )
        return Hold.from_reasons(Reason("volume_gone", message, ordinal))
    if (volume.pvc, volume.pvc_uid) != (pvc_name, ""):
        return ReserveVolumeForPvc(volume_name, pvc_name)
    # A PVC that is created before Kubernetes has seen the reservation is bound up to 15 seconds later.
    if volume.phase in ("Bound", "Released"):
        message = f"PersistentVolume {volume_name} is not Available for PVC {pvc_name} yet."
        return wait_with_timeout(state, options, Reason("claim_pending", message, ordinal))
    return CreateMemberPvc(ordinal, volume_name)


def update_progress_tracker(
    previous: RestoreProgressTracker, state: RestoreState, action: Action, did_write: bool = False
) -> RestoreProgressTracker:
    """Return the restore's timers and flags, updated for the latest observation and action."""
    elapsed_seconds = 0.0 if previous.observed_at is None else state.at - previous.observed_at
    verified_seconds = 0.0
    if state.verification_failures == () and not did_write:
        verified_seconds = model.update_condition_duration_seconds(previous.verified_seconds, elapsed_seconds)
    scaled_to_zero = previous.scaled_to_zero
    if did_write and isinstance(action, ScaleStatefulSet):
        scaled_to_zero = action.replicas == 0
    retried_pvc_uids = previous.retried_pvc_uids
    if did_write and isinstance(action, RetryPvcBinding):
        retried_pvc_uids |= {action.uid}
    started_ordinals = previous.started_ordinals
    if isinstance(action, CreateMemberPods):
        started_ordinals |= set(action.ordinals)

    stall = model.update_stall_tracker(
        previous.stall,
        _list_progress_indicators(state),
        min(elapsed_seconds, MAX_STALL_SECONDS_PER_POLL),
        did_write,
    )
    return RestoreProgressTracker(
        state.at,
        stall,
        verified_seconds,
        scaled_to_zero,
        retried_pvc_uids,
        started_ordinals,
        previous.has_tried_broker_start or isinstance(action, StartHeldBroker),
    )


def _list_progress_indicators(state: RestoreState) -> Iterator[model.ProgressFact]:
    """Yield tuples (facts) that describe how far the restore or its rollback has got.

    The restore has made progress whenever a fact appears for the first time. A fact must therefore not
    contain a generated name or a growing number, or a restore that is stuck in a loop would never time out.
    """
    journal = state.journal
    if journal is None:
        return
    stage = (journal.back, journal.opened, journal.ended)
    yield "journal", stage, journal.stopped, len(journal.new), state.is_journal_current
    replicas = state.sts.replicas if state.sts else None
    yield "statefulset", stage, replicas, len(state.pod_names), state.network_policy_state
    yield "broker", stage, state.is_broker_running, state.broker_pod_names
    yield (
        "remaining",
        stage,
        len(state.temporary_objects),
        len(state.missing_objects),
        len(state.pods_by_pvc),
        len(state.attached_volumes),
    )
    if state.verification_failures is not None:
        yield "verification_failures", stage, len(state.verification_failures)

    restored_volumes = set(journal.new.values())
    original_volumes = {original.volume for original in journal.old.values()}
    for ordinal in journal.volume_ordinals:
        for name in (journal.member_pvc_name(ordinal), journal.staging_pvc_name(ordinal)):
            pvc = state.pvcs.get(name)
            yield "pvc", stage, name, *_summarize_pvc_status(pvc, restored_volumes, original_volumes)

    for name in restored_volumes | original_volumes:
        volume = state.volumes.get(name)
        if volume is None:
            yield "volume", stage, name in restored_volumes, False
            continue

        is_bound = volume.phase == "Bound"
        status = (volume.reclaim_policy, is_bound, name in state.retained_volumes, volume.terminating)
        yield "volume", stage, name in restored_volumes, status

    reclaim_policies = [volume.reclaim_policy for volume in state.volumes.values()]
    for policy in ("Retain", "Delete"):
        yield policy, stage, reclaim_policies.count(policy)
    yield "labelled_volumes", stage, len(state.retained_volumes), len(state.disposable_volumes)


def _summarize_pvc_status(
    pvc: Pvc | None, restored_volumes: set[str], original_volumes: set[str]
) -> tuple[str, bool, bool]:
    """Return three facts about the PVC: its kind of volume, whether it is bound, and whether it is deleted.

    The kind is ``restored``, ``original`` or ``other``, or ``missing`` if the PVC does not exist. The third
    fact is True while the PVC is terminating.
    """
    if pvc is None:
        return "missing", False, False
    volume_kind = "other"
    if pvc.volume in restored_volumes:
        volume_kind = "restored"
    elif pvc.volume in original_volumes:
        volume_kind = "original"
    return volume_kind, pvc.phase == "Bound", pvc.terminating


class SaveOriginalState(t.NamedTuple):
    """Save the cluster's original PVCs, replica count and NetworkPolicy in the restore journal.

    The action is repeated if any of these change before the members are stopped.
    """


class RetainVolume(t.NamedTuple):
    """Set a volume's reclaim policy to Retain, so that it survives the deletion of its PVC."""

    volume: str


class RestoreVolumes(t.NamedTuple):
    """Restore the backup to a new volume for each of these members, and verify every file."""

    ordinals: tuple[int, ...]


class StopBroker(t.NamedTuple):
    """Scale the managed broker to zero, because it caches the members' data."""


class StartHeldBroker(t.NamedTuple):
    """Start the managed broker on its restored volume, and keep its clients out until the restore opens."""


class BlockClients(t.NamedTuple):
    """Block clients from reaching the members, with a NetworkPolicy."""


class MarkMembersStopping(t.NamedTuple):
    """Save in the restore journal that the original members are being stopped.

    The members' last raft log indexes are saved too, to report which log entries are lost.
    """


class ScaleStatefulSet(t.NamedTuple):
    """Set the StatefulSet's replica count."""

    replicas: int
    first_ordinal: int | None = None  # the lowest ordinal; None means the cluster's usual one


class DeletePods(t.NamedTuple):
    """Delete pods directly.

    The StatefulSet controller deletes one pod at a time, and none while two pods are unready.
    """

    pods: tuple[Pod, ...]


class CreateMemberPods(t.NamedTuple):
    """Create the members' pods directly, because the controller waits for each one to become Ready."""

    ordinals: tuple[int, ...]


class DeletePvc(t.NamedTuple):
    """Delete a PVC."""

    pvc: str


class ReserveVolumeForPvc(t.NamedTuple):
    """Set a volume's claimRef, so that only this PVC can bind to it."""

    volume: str
    pvc: str


class CreateMemberPvc(t.NamedTuple):
    """Create a member's PVC for an existing volume."""

    ordinal: int
    volume: str


class RetryPvcBinding(t.NamedTuple):
    """Have Kubernetes finish the binding of a PVC whose volume is already Bound.

    Two workers of the PersistentVolume controller race to set the volume's phase. If the PVC's worker loses,
    it tries again only after 15 seconds, or when the PVC changes.
    """

    pvc: str
    uid: str


class UpdateOriginalVolumeLabels(t.NamedTuple):
    """Mark an original volume as retained, or remove that mark if ``is_retained`` is False."""

    volume: str
    ordinal: int
    is_retained: bool = True


class RecreateMissingObject(t.NamedTuple):
    """Recreate a missing object from the backup manifest."""

    kind_and_name: str


class DeleteTemporaryObject(t.NamedTuple):
    """Delete a temporary Job or ConfigMap that a killed run left behind."""

    kind_and_name: str


class RemoveRestoreLabels(t.NamedTuple):
    """Remove the labels that mark a restored volume as safe to delete, because clients now write to it."""

    volume: str


class MarkRollbackStarted(t.NamedTuple):
    """Record in the journal that a rollback has started."""


class DeleteRestoredVolume(t.NamedTuple):
    """Have Kubernetes delete a restored volume when its PVC is deleted, or at once if it has no PVC."""

    volume: str


class DeleteStatefulSet(t.NamedTuple):
    """Delete the StatefulSet that the restore created."""


class MarkRestoreIrreversible(t.NamedTuple):
    """Save in the restore journal that clients are about to be unblocked.

    After this action, the restore can no longer be rolled back.
    """


class UnblockClients(t.NamedTuple):
    """Let clients connect again, by reverting the NetworkPolicy."""


class MarkRestoreEnded(t.NamedTuple):
    """Record in the journal whether the restore finished or was rolled back."""

    state: str


@dataclass(frozen=True)
class RestoreEnded:
    """The final action: the restore has finished or was rolled back."""

    state: str


WriteAction: t.TypeAlias = (
    SaveOriginalState
    | RetainVolume
    | RestoreVolumes
    | StopBroker
    | StartHeldBroker
    | BlockClients
    | MarkMembersStopping
    | ScaleStatefulSet
    | DeletePods
    | CreateMemberPods
    | DeletePvc
    | ReserveVolumeForPvc
    | CreateMemberPvc
    | RetryPvcBinding
    | UpdateOriginalVolumeLabels
    | RecreateMissingObject
    | DeleteTemporaryObject
    | RemoveRestoreLabels
    | MarkRollbackStarted
    | DeleteRestoredVolume
    | DeleteStatefulSet
    | MarkRestoreIrreversible
    | UnblockClients
    | MarkRestoreEnded
)
Action: t.TypeAlias = WriteAction | Wait | Hold | RestoreEnded
