# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries out an update: one write with a precondition, and what is watched while a member is away."""

from __future__ import annotations

import contextlib
import time
import typing as t
from dataclasses import dataclass, field, replace

from ..aliases import Object
from ..cluster import evaluation as cluster_verdict
from ..cluster import members
from ..cluster.model import Observation, Reason, StatefulSetView
from ..cluster.names import FINISHED_ANNOTATION, REASON_ANNOTATION, STAGED_ANNOTATION, STATE_ANNOTATION
from ..cluster.observe import Observer
from ..cluster.raft import HealthLimits
from ..cluster.views import parse_statefulset
from ..errors import Conflict, PcError, Unreachable
from ..k8s.client import Kube
from ..operation import model
from ..operation.lease import LeaseHolder
from ..operation.model import Hold, Stability, Wait
from ..operation.reconcile import Iteration, LoopListener, Operation, ProgressLogger
from . import candidates, template
from .decide import (
    Action,
    Done,
    RaisePartition,
    ReachedTarget,
    ReplacePod,
    RestoreStrategy,
    UpgradeOptions,
    UpgradeState,
    decide,
    update_stability,
)
from .progress import LoggedProgress, build_progress_lines
from .write_pause import CompanionPod

POLL_SECONDS = 0.5  # raft says nothing by itself, so it is asked again after this
RESTART_POLL_SECONDS = 0.7  # the same for a member that is on its way
# While one is, everything else is looked at again after this, unless a limit is reached before.
FULL_OBSERVATION_SECONDS = 15.0
CONTROLLER_RECHECK_SECONDS = 1.0  # or after this, while the controller has not taken it
POD_EVENT_DEBOUNCE_SECONDS = 0.15  # changes of a pod come in bursts
MAX_PATCH_ATTEMPTS = 5  # of a write that only the set's own status stands against
NEW_POD_TIMEOUT_SECONDS = 30.0  # for a pod to stop, and the next one to be made
ENDPOINT_DELAY_SECONDS = 0.07  # the services hear of a pod's readiness a little later than we


class Recorder(LoopListener[UpgradeState], t.Protocol):
    """What accompanies an update; it may speak against going on."""

    def list_stop_reasons(self) -> tuple[Reason, ...]:
        """Reasons to hold before the next member."""


@dataclass
class RollingUpdate(Operation[UpgradeState]):
    """One update, as ``reconcile`` carries it out, until it is done, has gone far enough, or holds."""

    kube: Kube
    observer: Observer
    limits: HealthLimits
    options: UpgradeOptions
    lease: LeaseHolder
    recorder: Recorder
    progress: ProgressLogger
    state_annotation: str = "rolling"  # what the StatefulSet says while it goes on
    restart_annotation: str = ""  # what the set says of a restart until it is done
    first_observation: Observation | None = None  # the look that the goal stands on
    logged_progress: LoggedProgress = field(default_factory=LoggedProgress)
    final_action_types = (Done, ReachedTarget)
    poll_interval_seconds = 1.0

    def observe(self, before: Iteration[UpgradeState] | None) -> UpgradeState:
        """One look, judged and remembered."""
        seen = self.first_observation or self.observer.observe()
        self.first_observation = None
        verdict = cluster_verdict.evaluate_health(seen, self.limits)

        memory = Stability()
        wrote = False
        if before:
            memory = before.state.stability
            wrote = before.did_write
        memory = update_stability(memory, seen, verdict, self.options, wrote)
        return UpgradeState(seen, verdict, memory, self.recorder.list_stop_reasons())

    def handle_missed_observation(self, before: Iteration[UpgradeState]) -> Iteration[UpgradeState]:
        """Nobody watched meanwhile: no stable window outlives it."""
        memory = replace(before.state.stability, healthy_seconds_by_ordinal={}, healthy_seconds=0.0)
        return before._replace(state=replace(before.state, stability=memory))

    def decide(self, state: UpgradeState) -> Action:
        """The next action."""
        return decide(state, self.options)

    def format_progress_lines(self, state: UpgradeState, action: Action) -> t.Iterable[str]:
        """What is news of each member."""
        self.logged_progress, lines = build_progress_lines(
            self.logged_progress, state.observation, state.health, state.stability, action
        )
        return lines

    def wait_for_next_iteration(self, done: Iteration[UpgradeState]) -> Iteration[UpgradeState]:
        """Until a pod changes; a member that is on its way is followed."""
        state = done.state
        ordinal = self._find_restarting_ordinal(done)
        if ordinal is not None:
            memory = self._watch_member_restart(state, ordinal)
            return done._replace(state=replace(state, stability=memory))

        if not done.did_write:
            self.kube.wait_for_change(
                "Pod", self.observer.namespace, state.observation.pods_resource_version, POLL_SECONDS
            )
        return done

    def _find_restarting_ordinal(self, done: Iteration[UpgradeState]) -> int | None:
        """The only member that is: until it is back, little needs to be asked."""
        if isinstance(done.action, ReplacePod):
            return done.action.ordinal if done.did_write else None
        seen = done.state.observation
        if seen.sts is None or not isinstance(done.action, Wait):
            return None

        moving = candidates.list_restarting_members(seen, seen.sts, done.state.stability)
        if len(moving) != 1 or members.is_serving(moving[0]):
            return None
        return moving[0].ordinal

    def _watch_member_restart(self, full: UpgradeState, ordinal: int) -> Stability:
        """Say what becomes of it, until the next decision is due. What is seen here is never acted upon."""
        memory = full.stability
        seen = full.observation
        start = time.monotonic()
        before: Observation | None = None
        ask = ordinal in memory.lagging_ordinals
        due = _seconds_until_next_decision(memory, self.options)

        while not self.progress.abandoned:
            limit = CONTROLLER_RECHECK_SECONDS if members.is_ordinal_serving(seen, ordinal) else due
            left = start + limit - time.monotonic()
            if left <= 0:
                break

            pause = min(left, RESTART_POLL_SECONDS) if ask else left
            self.kube.wait_for_change("Pod", self.observer.namespace, seen.pods_resource_version, pause)
            if before and members.is_ordinal_running(seen, ordinal) and not ask:
                time.sleep(ENDPOINT_DELAY_SECONDS)
                break  # it has caught up, so this was its readiness, or it is time

            time.sleep(POD_EVENT_DEBOUNCE_SECONDS)
            try:
                seen = self.observer.refresh_pods(seen, ask)
            except Unreachable:
                break

            verdict = cluster_verdict.evaluate_health(seen, self.limits)
            fresh = model.update_stability(memory, seen, verdict)
            if ask:
                memory = replace(memory, catch_up_targets=fresh.catch_up_targets)
            self._report_progress(UpgradeState(seen, verdict, fresh))

            before = before or seen
            if not candidates.is_restart_still_pending(before, seen, ordinal):
                break
            ask = ordinal in fresh.lagging_ordinals and members.is_ordinal_running(seen, ordinal)
        return memory

    def _report_progress(self, glimpse: UpgradeState) -> None:
        nothing = Wait(())
        for line in self.format_progress_lines(glimpse, nothing):
            self.progress.log(line)
        self.recorder.on_iteration(glimpse, nothing)

    def act(self, action: ReplacePod | RaisePartition | RestoreStrategy, state: UpgradeState) -> bool:
        """One write, under the version that was observed."""
        sts = state.observation.sts
        if sts is None:
            return False
        if isinstance(action, ReplacePod) and action.companion:
            self._replace_pod_with_companion(action, action.companion, state.observation, sts)
            return True
        if isinstance(action, ReplacePod) and action.uid:
            # The UID alone would not notice that somebody else is at work on the set.
            self._patch_statefulset(self._build_state_patch(sts.resource_version, self.state_annotation))
            self._delete_pod(action.ordinal, action.uid)
            return True

        says, finished = self.state_annotation, ""
        if isinstance(action, RestoreStrategy):
            says = "done"
            finished = sts.template_hash
        patch = self._build_state_patch(sts.resource_version, says, finished_digest=finished)
        self._patch_statefulset(
            {**patch, "spec": {"updateStrategy": _build_partition_strategy(action.partition)}}
        )
        return True

    def _delete_pod(self, ordinal: int, uid: str) -> None:
        meta = {"name": f"{self.observer.name}-{ordinal}", "namespace": self.observer.namespace, "uid": uid}
        self.kube.delete({"kind": "Pod", "metadata": meta})

    def _replace_pod_with_companion(
        self, action: ReplacePod, companion: CompanionPod, seen: Observation, sts: StatefulSetView
    ) -> None:
        """The higher ordinal first, and the other one when that has its new pod: the controller makes none
        above a member that is not ready.
        """
        if companion.ordinal < action.ordinal:
            self._prepare_partition(action, sts, force_partition=companion.needs_partition)
            self._delete_pod(action.ordinal, action.uid)
            if self._wait_for_new_pod(seen, action.ordinal, action.uid):
                self._delete_pod(companion.ordinal, companion.uid)
            return

        self._patch_statefulset(self._build_state_patch(sts.resource_version, self.state_annotation))
        self._delete_pod(companion.ordinal, companion.uid)
        anew = self._wait_for_new_pod(seen, companion.ordinal, companion.uid)
        if anew:
            self._prepare_partition(action, anew)
            self._delete_pod(action.ordinal, action.uid)

    def _prepare_partition(
        self, action: ReplacePod, sts: StatefulSetView, force_partition: bool = False
    ) -> None:
        """Have its next pod made on the wanted revision, and (``divide``) those below on the one before.

        The set's status changes while its pods do: that is no conflict.
        """
        lower = not members.can_update_in_any_order(sts) and action.partition < sts.partition
        wanted = (
            {"spec": {"updateStrategy": _build_partition_strategy(action.partition)}}
            if force_partition or lower
            else {}
        )
        for _attempt in range(MAX_PATCH_ATTEMPTS):
            try:
                self._patch_statefulset(
                    {**self._build_state_patch(sts.resource_version, self.state_annotation), **wanted}
                )
                return
            except Conflict:
                live = self.kube.get("StatefulSet", self.observer.name, self.observer.namespace)
                now = parse_statefulset(live, self.observer.profile) if live else None
                if now is None or candidates.get_desired_state(now) != candidates.get_desired_state(sts):
                    raise
                sts = now

    def _wait_for_new_pod(self, seen: Observation, ordinal: int, uid: str) -> StatefulSetView | None:
        """The set as it is when a member has its new pod; None: it has none in time, or something else has
        happened.
        """
        before = seen = self.observer.refresh_pods(seen, query_raft=False)
        end = time.monotonic() + NEW_POD_TIMEOUT_SECONDS
        while time.monotonic() < end and candidates.is_restart_still_pending(before, seen, ordinal):
            m = members.find_member(seen, ordinal)
            if m and m.pod and m.pod.uid != uid:
                return seen.sts
            self.kube.wait_for_change(
                "Pod", self.observer.namespace, seen.pods_resource_version, RESTART_POLL_SECONDS
            )
            seen = self.observer.refresh_pods(seen, query_raft=False)
        return None

    def record_final_state(self, action: Action) -> str:
        """Leave how it ended where people look for it, if that may be written; returns that state."""
        state, why = _final_state_for_action(action)
        with contextlib.suppress(PcError):
            self._write_final_state(state, why)
        return state

    def _write_final_state(self, state: str, why: str) -> None:
        for _attempt in range(3):
            live = self.kube.get("StatefulSet", self.observer.name, self.observer.namespace)
            if live is None:
                return

            notes = live["metadata"].get("annotations", {})
            if (notes.get(STATE_ANNOTATION), notes.get(REASON_ANNOTATION, "")) == (state, why):
                return
            if (
                state == "done"
                and STATE_ANNOTATION not in notes
                and notes.get(STAGED_ANNOTATION) == notes.get(FINISHED_ANNOTATION)
            ):
                return  # there was nothing to do

            self.lease.take_lease()
            if not self.lease.has_lease:
                return

            finished = notes.get(STAGED_ANNOTATION, "") if state == "done" else ""
            try:
                self._patch_statefulset(
                    self._build_state_patch(live["metadata"]["resourceVersion"], state, why, finished)
                )
                return
            except Conflict:
                continue

    def _build_state_patch(
        self, version: str, state: str, why: str = "", finished_digest: str = ""
    ) -> Object:
        restarting = "" if state == "done" else self.restart_annotation
        return template.build_state_patch(version, state, why, finished_digest, restarting)

    def _patch_statefulset(self, patch: Object) -> None:
        self.kube.merge_patch("StatefulSet", self.observer.namespace, self.observer.name, patch)


def _seconds_until_next_decision(memory: Stability, goal: UpgradeOptions) -> float:
    """Seconds until a decision may be due though nothing happens: patience ends, or the step's time."""
    patience = (
        goal.stuck_timeout - memory.stuck_seconds if memory.stuck_reason_code else FULL_OBSERVATION_SECONDS
    )
    left = min(patience, goal.step_timeout - memory.stall.stalled_seconds)
    return min(FULL_OBSERVATION_SECONDS, max(CONTROLLER_RECHECK_SECONDS, left))


def _build_partition_strategy(index: int) -> Object:
    return {"type": "RollingUpdate", "rollingUpdate": {"partition": index}}


def _final_state_for_action(action: Action) -> tuple[str, str]:
    if isinstance(action, Hold):
        code = action.reasons[0].code
        return ("paused", "") if code == "paused" else ("held", code)
    if isinstance(action, ReachedTarget):
        return "canary", ""
    return "done", ""
