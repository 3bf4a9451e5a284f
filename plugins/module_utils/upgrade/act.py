# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a rolling update: makes each API write with a precondition, and watches each member's restart."""

from __future__ import annotations

import contextlib
import time
import typing as t
from dataclasses import dataclass, field, replace

from ..aliases import Object
from ..cluster import evaluation, members
from ..cluster.model import Member, Observation, Reason
from ..cluster.names import (
    CLIENTS_FLOWED_ANNOTATION,
    FINISHED_ANNOTATION,
    REASON_ANNOTATION,
    STAGED_ANNOTATION,
    STATE_ANNOTATION,
)
from ..cluster.observe import Observer
from ..cluster.raft import HealthLimits
from ..context import ModuleContext
from ..errors import Conflict, PcError, Unreachable
from ..k8s.client import Kube
from ..operation import model
from ..operation.model import Hold, Stability, Wait
from ..operation.reconcile import Iteration, LoopListener, Operation
from ..operation.restart_costs import read_max_downtime_seconds
from ..progress import Progress
from . import candidates, patches
from .client_gate import ClientGate
from .client_rules import NO_CLIENT_WAIT
from .decide import (
    Action,
    Done,
    KeepVolumesMounted,
    RaisePartition,
    ReachedTarget,
    ReplacePod,
    RestoreStrategy,
    UpgradeOptions,
    UpgradeState,
    decide_next_upgrade_action,
    list_pods_to_check,
    update_stability_and_progress,
)
from .moves.volume_keeper import VolumeKeeper
from .progress import LoggedProgress, build_progress_lines

POLL_SECONDS = 0.5  # raft status cannot be watched, so it is polled at this interval
RESTART_POLL_SECONDS = 0.7  # the poll interval for a member that is restarting
# During a restart, the whole cluster is observed at this interval, or earlier if a timeout expires.
FULL_OBSERVATION_SECONDS = 15.0
CONTROLLER_RECHECK_SECONDS = 1.0  # the interval until the StatefulSet controller has deleted the old pod
POD_EVENT_DEBOUNCE_SECONDS = 0.15  # pod changes arrive in bursts, and Service endpoints follow them


class RollingUpdateListener(LoopListener[UpgradeState], t.Protocol):
    """A listener that records the steps of a rolling update, and can ask the update to stop."""

    def list_stop_reasons(self) -> tuple[Reason, ...]:
        """Return the reasons to stop before the next member is restarted. Empty means continue."""


@dataclass
class RollingUpdate(Operation[UpgradeState]):
    """The operation that replaces the members' pods, one at a time.

    The reconcile loop runs it until all requested members are updated, or until a problem stops it.
    """

    kube: Kube
    observer: Observer
    limits: HealthLimits
    options: UpgradeOptions
    ctx: ModuleContext
    recorder: RollingUpdateListener
    progress: Progress
    state_annotation: str = "rolling"  # the value of the StatefulSet's state annotation during the update
    restart_annotation: str = ""  # the value of the restarting annotation until a restart is done
    first_observation: Observation | None = None  # the observation from which the options were derived
    keep_on_node: t.Callable[[Member], None] = lambda _member: None  # creates the member's anchor pod
    initial_stability: Stability = field(default_factory=Stability)  # from observations before the loop
    client_gate: ClientGate | None = None
    volume_keeper: VolumeKeeper | None = None
    # Takes the result of ``list_pods_to_check``, and returns why new pods could not start.
    find_pod_obstacles: t.Callable[[t.Collection[int]], t.Mapping[int, Reason]] = lambda _ordinals: {}
    has_restarted_member: bool = False
    logged_progress: LoggedProgress = field(default_factory=LoggedProgress)
    final_action_types = (Done, ReachedTarget)
    poll_interval_seconds = 1.0

    def observe(self, previous: Iteration[UpgradeState] | None) -> UpgradeState:
        """Observe the cluster, evaluate its health and update how long it has been stable."""
        observation = self.first_observation or self.observer.observe()
        self.first_observation = None
        health = evaluation.evaluate_health(observation, self.limits)

        stability = self.initial_stability
        did_write = False
        if previous:
            stability = previous.state.stability
            did_write = previous.did_write
        gate = self.client_gate
        clients = gate.check(observation, health, self.options) if gate else NO_CLIENT_WAIT
        stability = update_stability_and_progress(
            stability, observation, health, self.options, did_write, clients
        )
        stop_reasons = self.recorder.list_stop_reasons()
        self._release_unneeded_volumes(observation)
        mounted = self.volume_keeper.mounted_ordinals if self.volume_keeper else frozenset()
        state = UpgradeState(
            observation, health, stability, stop_reasons, self.has_restarted_member, clients, mounted
        )
        return self._check_new_pods(state, previous.state if previous else None)

    def _check_new_pods(self, state: UpgradeState, previous: UpgradeState | None) -> UpgradeState:
        """Return the state with the obstacles to the next restart. A helper pod gives up its quota."""
        obstacles = self.find_pod_obstacles(list_pods_to_check(state, self.options))
        lacks_quota = any(each.code == "quota_exceeded" for each in obstacles.values())
        if lacks_quota and self.volume_keeper and state.mounted_ordinals:
            self.progress.log("warning: Restarts take longer, because the quota has no room for helper pods.")
            self.volume_keeper.release()
            self._assume_slow_restarts(state.observation)
        seconds = 0.0
        if obstacles and previous and previous.pod_obstacles:
            seconds = (
                previous.obstructed_seconds + state.observation.timestamp - previous.observation.timestamp
            )
        return replace(state, pod_obstacles=obstacles, obstructed_seconds=seconds)

    def _release_unneeded_volumes(self, observation: Observation) -> None:
        if self.volume_keeper and self.ctx.has_lease:
            self.volume_keeper.release_if_unneeded(observation)

    def handle_failed_observation(self, previous: Iteration[UpgradeState]) -> Iteration[UpgradeState]:
        """Reset the counters of healthy time to zero after the cluster could not be observed.

        The cluster may have been unhealthy meanwhile.
        """
        stability = replace(previous.state.stability, healthy_seconds_by_ordinal={}, healthy_seconds=0.0)
        return previous._replace(state=replace(previous.state, stability=stability))

    def decide(self, state: UpgradeState) -> Action:
        """Return the next action of the rolling update."""
        return decide_next_upgrade_action(state, self.options)

    def format_progress_lines(self, state: UpgradeState, action: Action) -> t.Iterable[str]:
        """Return progress lines for what has changed since the last call."""
        self.logged_progress, lines = build_progress_lines(
            self.logged_progress, state.observation, state.health, state.stability, action
        )
        return lines

    def wait_for_next_iteration(self, iteration: Iteration[UpgradeState]) -> Iteration[UpgradeState]:
        """Wait until a pod changes.

        If exactly one member is restarting, follow that restart and log its progress instead.
        """
        state = iteration.state
        ordinal = self._find_restarting_ordinal(iteration)
        if ordinal is not None:
            stability = self._watch_member_restart(state, ordinal, iteration.did_write)
            return iteration._replace(state=replace(state, stability=stability))

        if not iteration.did_write:
            self._wait_for_pod_change(state.observation, POLL_SECONDS)
        return iteration

    def _find_restarting_ordinal(self, iteration: Iteration[UpgradeState]) -> int | None:
        """Return the ordinal of the only restarting member, or None if there is not exactly one."""
        if isinstance(iteration.action, ReplacePod):
            return iteration.action.ordinal if iteration.did_write else None
        observation = iteration.state.observation
        if observation.sts is None or not isinstance(iteration.action, Wait):
            return None

        restarting = candidates.list_restarting_members(
            observation, observation.sts, iteration.state.stability
        )
        if len(restarting) != 1 or members.is_serving(restarting[0]):
            return None
        return restarting[0].ordinal

    def _watch_member_restart(self, state: UpgradeState, ordinal: int, did_write: bool) -> Stability:
        """Log a restarting member's progress until the next decision is due.

        Return the updated ``Stability``, which tracks how long the members have been healthy. To save API
        requests, this method makes only partial observations. No action is ever based on a partial
        observation.
        """
        stability = state.stability
        observation = state.observation
        started_at = time.monotonic()
        baseline = None if did_write else observation  # this run's own write must not count as a change
        is_catching_up = _is_catching_up(state, ordinal)
        seconds_until_decision = _compute_seconds_until_next_observation(stability, self.options)

        while not self.progress.abandoned:
            watch_seconds = (
                CONTROLLER_RECHECK_SECONDS
                if members.is_pod_ready_at_ordinal(observation, ordinal)
                else seconds_until_decision
            )
            remaining_seconds = started_at + watch_seconds - time.monotonic()
            if remaining_seconds <= 0:
                break

            try:
                refreshed = self._wait_and_refresh(observation, ordinal, is_catching_up, remaining_seconds)
            except Unreachable:
                break
            if refreshed is None:
                break
            observation = refreshed

            self._release_unneeded_volumes(observation)
            health = evaluation.evaluate_health(observation, self.limits)
            latest = UpgradeState(observation, health, model.update_stability(stability, observation, health))
            if is_catching_up:
                stability = replace(stability, catch_up_targets=latest.stability.catch_up_targets)
            self._report_progress(latest)

            baseline = baseline or observation
            if not candidates.can_keep_waiting_for_restart(baseline, observation, ordinal):
                break
            is_catching_up = _is_catching_up(latest, ordinal)
        return stability

    def _wait_and_refresh(
        self, observation: Observation, ordinal: int, is_catching_up: bool, timeout_seconds: float
    ) -> Observation | None:
        """Wait until the restart may have advanced, and read only what may have changed.

        Return the partial observation, or None if a full observation is due.
        """
        member = members.find_member(observation, ordinal)
        if member is None:
            return None
        poll_seconds = min(timeout_seconds, RESTART_POLL_SECONDS)
        if is_catching_up:
            return self._poll_catch_up(observation, member, poll_seconds)

        deadline = time.monotonic() + timeout_seconds
        self._wait_for_pod_change(observation, timeout_seconds)
        if time.monotonic() >= deadline:
            return None
        # A terminating pod changes several times before its replacement can start.
        time.sleep(poll_seconds if member.pod and member.pod.terminating else POD_EVENT_DEBOUNCE_SECONDS)
        is_running = members.is_pod_running_at_ordinal(observation, ordinal)
        if (
            is_running
            and not members.is_serving(member)
            and self.observer.has_statefulset_changed(observation)
        ):
            return None  # the member had already caught up, so its pod has probably become Ready
        return self.observer.refresh_pods(observation)

    def _poll_catch_up(self, observation: Observation, member: Member, poll_seconds: float) -> Observation:
        """Wait for one poll interval, and return the observation with the member's fresh raft status."""
        if member.raft:
            # The pods need no watch now. The StatefulSet's status shows a change of any pod's readiness, and
            # the raft query shows a crash of this member.
            time.sleep(poll_seconds)
        else:
            self._wait_for_pod_change(observation, poll_seconds)
        time.sleep(POD_EVENT_DEBOUNCE_SECONDS)
        if not member.raft or self.observer.has_statefulset_changed(observation):
            observation = self.observer.refresh_pods(observation)
        return self.observer.refresh_raft_progress(observation, member.ordinal)

    def _wait_for_pod_change(self, observation: Observation, timeout_seconds: float) -> None:
        self.kube.wait_for_change(
            "Pod", self.observer.namespace, observation.pods_resource_version, timeout_seconds
        )

    def _report_progress(self, state: UpgradeState) -> None:
        no_action = Wait(())
        for line in self.format_progress_lines(state, no_action):
            self.progress.log(line)
        self.recorder.on_iteration(state, no_action)

    def act(
        self, action: KeepVolumesMounted | ReplacePod | RaisePartition | RestoreStrategy, state: UpgradeState
    ) -> bool:
        """Carry out the action, with the observed resourceVersion as a precondition.

        Return False, without writing anything, if the StatefulSet does not exist.
        """
        sts = state.observation.sts
        if sts is None:
            return False
        if isinstance(action, KeepVolumesMounted):
            self._keep_volumes_mounted(action, state.observation)
            return True
        if isinstance(action, ReplacePod):
            self.has_restarted_member = True
            if action.needs_anchor and (member := members.find_member(state.observation, action.ordinal)):
                self.keep_on_node(member)
                for reason in self.find_pod_obstacles([action.ordinal]).values():
                    raise reason.to_error()  # the anchor has taken the quota that the new pod needs
        if isinstance(action, ReplacePod) and action.uid:
            # Patch first: the pod's UID precondition would not detect a concurrent change of the StatefulSet.
            self._patch_statefulset(
                self._build_state_annotation_patch(sts.resource_version, self.state_annotation)
            )
            self._delete_pod(action.ordinal, action.uid)
            return True

        new_state, finished_digest = self.state_annotation, ""
        if isinstance(action, RestoreStrategy):
            new_state = "done"
            finished_digest = sts.template_hash
        patch = self._build_state_annotation_patch(
            sts.resource_version, new_state, finished_digest=finished_digest
        )
        self._patch_statefulset(
            {**patch, "spec": {"updateStrategy": _build_partition_strategy(action.partition)}}
        )
        return True

    def _keep_volumes_mounted(self, action: KeepVolumesMounted, observation: Observation) -> None:
        """Mount the volumes in helper pods. If that fails, assume slow restarts for the rest of the run."""
        if not (self.volume_keeper and self.volume_keeper.mount(observation, action.ordinals)):
            self._assume_slow_restarts(observation)

    def _assume_slow_restarts(self, observation: Observation) -> None:
        seconds = read_max_downtime_seconds(
            self.kube, self.observer.namespace, observation, self.observer.profile
        )
        self.options = replace(self.options, keeps_volumes=False, max_downtime_seconds=seconds)

    def _delete_pod(self, ordinal: int, uid: str) -> None:
        meta = {"name": f"{self.observer.name}-{ordinal}", "namespace": self.observer.namespace, "uid": uid}
        self.kube.delete({"kind": "Pod", "metadata": meta})

    def record_final_state(self, action: Action) -> str:
        """Write the update's final state, such as ``done``, to the StatefulSet's annotations.

        Return that state, even if the annotations could not be written.
        """
        state, reason_code = _get_final_state_and_reason(action)
        with contextlib.suppress(PcError):
            self._write_final_state(state, reason_code)
        return state

    def _write_final_state(self, state: str, reason_code: str) -> None:
        for _attempt in range(3):
            statefulset = self.kube.get("StatefulSet", self.observer.name, self.observer.namespace)
            if statefulset is None:
                return

            annotations = statefulset["metadata"].get("annotations", {})
            if (annotations.get(STATE_ANNOTATION), annotations.get(REASON_ANNOTATION, "")) == (
                state,
                reason_code,
            ):
                return
            if (
                state == "done"
                and STATE_ANNOTATION not in annotations
                and annotations.get(STAGED_ANNOTATION) == annotations.get(FINISHED_ANNOTATION)
            ):
                return  # there was nothing to update

            self.ctx.take_lease()
            if not self.ctx.has_lease:
                return

            finished_digest = annotations.get(STAGED_ANNOTATION, "") if state == "done" else ""
            try:
                self._patch_statefulset(
                    self._build_state_annotation_patch(
                        statefulset["metadata"]["resourceVersion"], state, reason_code, finished_digest
                    )
                )
                return
            except Conflict:
                continue

    def _build_state_annotation_patch(
        self, resource_version: str, state: str, reason_code: str = "", finished_digest: str = ""
    ) -> Object:
        restart_annotation = "" if state == "done" else self.restart_annotation
        patch = patches.build_state_annotation_patch(
            resource_version, state, reason_code, finished_digest, restart_annotation
        )
        if self.client_gate:
            marker = "" if state == "done" else self.client_gate.flow_marker
            patch["metadata"]["annotations"][CLIENTS_FLOWED_ANNOTATION] = marker or None
        return patch

    def _patch_statefulset(self, patch: Object) -> None:
        self.kube.merge_patch("StatefulSet", self.observer.namespace, self.observer.name, patch)


def _is_catching_up(state: UpgradeState, ordinal: int) -> bool:
    """Return whether the member's server is running, but is not known to have caught up."""
    is_running = members.is_pod_running_at_ordinal(state.observation, ordinal)
    return is_running and ordinal in state.stability.lagging_ordinals


def _compute_seconds_until_next_observation(stability: Stability, options: UpgradeOptions) -> float:
    """Return how many seconds may pass before the next full observation of the cluster.

    The wait is shorter than usual if a timeout is about to expire.
    """
    stuck_seconds_left = (
        options.stuck_timeout - stability.stuck_seconds
        if stability.stuck_reason_code
        else FULL_OBSERVATION_SECONDS
    )
    seconds_left = min(stuck_seconds_left, options.step_timeout - stability.stall.stalled_seconds)
    return min(FULL_OBSERVATION_SECONDS, max(CONTROLLER_RECHECK_SECONDS, seconds_left))


def _build_partition_strategy(partition: int) -> Object:
    return {"type": "RollingUpdate", "rollingUpdate": {"partition": partition}}


def _get_final_state_and_reason(action: Action) -> tuple[str, str]:
    """Return the values of the state and reason annotations for an update that ended with this action."""
    if isinstance(action, Hold):
        code = action.reasons[0].code
        return ("paused", "") if code == "paused" else ("held", code)
    if isinstance(action, ReachedTarget):
        return "canary", ""
    return "done", ""
