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
    Goal,
    RaisePartition,
    ReachedTarget,
    ReplacePod,
    RestoreStrategy,
    State,
    decide,
    remember,
)
from .progress import Reported, progress_lines
from .standstill import Companion

LOOK_SECONDS = 0.5  # raft says nothing by itself, so it is asked again after this
GLANCE_SECONDS = 0.7  # the same for a member that is on its way
# While one is, everything else is looked at again after this, unless a limit is reached before.
FULL_SECONDS = 15.0
UNTAKEN_SECONDS = 1.0  # or after this, while the controller has not taken it
BURST = 0.15  # changes of a pod come in bursts
ATTEMPTS = 5  # of a write that only the set's own status stands against
NEW_POD_SECONDS = 30.0  # for a pod to stop, and the next one to be made
SETTLE = 0.07  # the services hear of a pod's readiness a little later than we


class Recorder(LoopListener[State], t.Protocol):
    """What accompanies an update; it may speak against going on."""

    def objections(self) -> tuple[Reason, ...]:
        """Reasons to hold before the next member."""


@dataclass
class Update(Operation[State]):
    """One update, as ``reconcile`` carries it out, until it is done, has gone far enough, or holds."""

    kube: Kube
    observer: Observer
    limits: HealthLimits
    options: Goal
    lease: LeaseHolder
    recorder: Recorder
    hearer: ProgressLogger
    state: str = "rolling"  # what the StatefulSet says while it goes on
    restarting: str = ""  # what the set says of a restart until it is done
    first: Observation | None = None  # the look that the goal stands on
    reported: Reported = field(default_factory=Reported)
    final_action_types = (Done, ReachedTarget)
    poll_interval_seconds = 1.0

    def observe(self, before: Iteration[State] | None) -> State:
        """One look, judged and remembered."""
        seen = self.first or self.observer.observe()
        self.first = None
        verdict = cluster_verdict.evaluate_health(seen, self.limits)

        memory = Stability()
        wrote = False
        if before:
            memory = before.state.memory
            wrote = before.did_write
        memory = remember(memory, seen, verdict, self.options, wrote)
        return State(seen, verdict, memory, self.recorder.objections())

    def handle_missed_observation(self, before: Iteration[State]) -> Iteration[State]:
        """Nobody watched meanwhile: no stable window outlives it."""
        memory = replace(before.state.memory, healthy_seconds_by_ordinal={}, healthy_seconds=0.0)
        return before._replace(state=replace(before.state, memory=memory))

    def decide(self, state: State) -> Action:
        """The next action."""
        return decide(state, self.options)

    def format_progress_lines(self, state: State, action: Action) -> t.Iterable[str]:
        """What is news of each member."""
        self.reported, lines = progress_lines(self.reported, state.seen, state.verdict, state.memory, action)
        return lines

    def wait_for_next_iteration(self, done: Iteration[State]) -> Iteration[State]:
        """Until a pod changes; a member that is on its way is followed."""
        state = done.state
        ordinal = self._on_its_way(done)
        if ordinal is not None:
            memory = self._follow(state, ordinal)
            return done._replace(state=replace(state, memory=memory))

        if not done.did_write:
            self.kube.wait_for_change(
                "Pod", self.observer.namespace, state.seen.pods_resource_version, LOOK_SECONDS
            )
        return done

    def _on_its_way(self, done: Iteration[State]) -> int | None:
        """The only member that is: until it is back, little needs to be asked."""
        if isinstance(done.action, ReplacePod):
            return done.action.ordinal if done.did_write else None
        seen = done.state.seen
        if seen.sts is None or not isinstance(done.action, Wait):
            return None

        moving = candidates.moving(seen, seen.sts, done.state.memory)
        if len(moving) != 1 or members.is_serving(moving[0]):
            return None
        return moving[0].ordinal

    def _follow(self, full: State, ordinal: int) -> Stability:
        """Say what becomes of it, until the next decision is due. What is seen here is never acted upon."""
        memory = full.memory
        seen = full.seen
        start = time.monotonic()
        before: Observation | None = None
        ask = ordinal in memory.lagging_ordinals
        due = _due(memory, self.options)

        while not self.hearer.abandoned:
            limit = UNTAKEN_SECONDS if members.is_ordinal_serving(seen, ordinal) else due
            left = start + limit - time.monotonic()
            if left <= 0:
                break

            pause = min(left, GLANCE_SECONDS) if ask else left
            self.kube.wait_for_change("Pod", self.observer.namespace, seen.pods_resource_version, pause)
            if before and members.is_ordinal_running(seen, ordinal) and not ask:
                time.sleep(SETTLE)
                break  # it has caught up, so this was its readiness, or it is time

            time.sleep(BURST)
            try:
                seen = self.observer.refresh_pods(seen, ask)
            except Unreachable:
                break

            verdict = cluster_verdict.evaluate_health(seen, self.limits)
            fresh = model.update_stability(memory, seen, verdict)
            if ask:
                memory = replace(memory, catch_up_targets=fresh.catch_up_targets)
            self._tell(State(seen, verdict, fresh))

            before = before or seen
            if not candidates.uneventful(before, seen, ordinal):
                break
            ask = ordinal in fresh.lagging_ordinals and members.is_ordinal_running(seen, ordinal)
        return memory

    def _tell(self, glimpse: State) -> None:
        nothing = Wait(())
        for line in self.format_progress_lines(glimpse, nothing):
            self.hearer.log(line)
        self.recorder.on_iteration(glimpse, nothing)

    def act(self, action: ReplacePod | RaisePartition | RestoreStrategy, state: State) -> bool:
        """One write, under the version that was observed."""
        sts = state.seen.sts
        if sts is None:
            return False
        if isinstance(action, ReplacePod) and action.companion:
            self._replace_both(action, action.companion, state.seen, sts)
            return True
        if isinstance(action, ReplacePod) and action.uid:
            # The UID alone would not notice that somebody else is at work on the set.
            self._patch(self._notes(sts.resource_version, self.state))
            self._delete_pod(action.ordinal, action.uid)
            return True

        says, finished = self.state, ""
        if isinstance(action, RestoreStrategy):
            says = "done"
            finished = sts.template_hash
        patch = self._notes(sts.resource_version, says, finished=finished)
        self._patch({**patch, "spec": {"updateStrategy": _partition(action.index)}})
        return True

    def _delete_pod(self, ordinal: int, uid: str) -> None:
        meta = {"name": f"{self.observer.name}-{ordinal}", "namespace": self.observer.namespace, "uid": uid}
        self.kube.delete({"kind": "Pod", "metadata": meta})

    def _replace_both(
        self, action: ReplacePod, companion: Companion, seen: Observation, sts: StatefulSetView
    ) -> None:
        """The higher ordinal first, and the other one when that has its new pod: the controller makes none
        above a member that is not ready.
        """
        if companion.ordinal < action.ordinal:
            self._release(action, sts, divide=companion.below)
            self._delete_pod(action.ordinal, action.uid)
            if self._made_anew(seen, action.ordinal, action.uid):
                self._delete_pod(companion.ordinal, companion.uid)
            return

        self._patch(self._notes(sts.resource_version, self.state))
        self._delete_pod(companion.ordinal, companion.uid)
        anew = self._made_anew(seen, companion.ordinal, companion.uid)
        if anew:
            self._release(action, anew)
            self._delete_pod(action.ordinal, action.uid)

    def _release(self, action: ReplacePod, sts: StatefulSetView, divide: bool = False) -> None:
        """Have its next pod made on the wanted revision, and (``divide``) those below on the one before.

        The set's status changes while its pods do: that is no conflict.
        """
        lower = not members.can_update_in_any_order(sts) and action.index < sts.partition
        wanted = {"spec": {"updateStrategy": _partition(action.index)}} if divide or lower else {}
        for _attempt in range(ATTEMPTS):
            try:
                self._patch({**self._notes(sts.resource_version, self.state), **wanted})
                return
            except Conflict:
                live = self.kube.get("StatefulSet", self.observer.name, self.observer.namespace)
                now = parse_statefulset(live, self.observer.profile) if live else None
                if now is None or candidates.asked_of(now) != candidates.asked_of(sts):
                    raise
                sts = now

    def _made_anew(self, seen: Observation, ordinal: int, uid: str) -> StatefulSetView | None:
        """The set as it is when a member has its new pod; None: it has none in time, or something else has
        happened.
        """
        before = seen = self.observer.refresh_pods(seen, query_raft=False)
        end = time.monotonic() + NEW_POD_SECONDS
        while time.monotonic() < end and candidates.uneventful(before, seen, ordinal):
            m = members.find_member(seen, ordinal)
            if m and m.pod and m.pod.uid != uid:
                return seen.sts
            self.kube.wait_for_change(
                "Pod", self.observer.namespace, seen.pods_resource_version, GLANCE_SECONDS
            )
            seen = self.observer.refresh_pods(seen, query_raft=False)
        return None

    def leave_state(self, action: Action) -> str:
        """Leave how it ended where people look for it, if that may be written; returns that state."""
        state, why = _state(action)
        with contextlib.suppress(PcError):
            self._leave(state, why)
        return state

    def _leave(self, state: str, why: str) -> None:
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
                self._patch(self._notes(live["metadata"]["resourceVersion"], state, why, finished))
                return
            except Conflict:
                continue

    def _notes(self, version: str, state: str, why: str = "", finished: str = "") -> Object:
        restarting = "" if state == "done" else self.restarting
        return template.state_patch(version, state, why, finished, restarting)

    def _patch(self, patch: Object) -> None:
        self.kube.merge_patch("StatefulSet", self.observer.namespace, self.observer.name, patch)


def _due(memory: Stability, goal: Goal) -> float:
    """Seconds until a decision may be due though nothing happens: patience ends, or the step's time."""
    patience = goal.stuck_timeout - memory.stuck_seconds if memory.stuck_reason_code else FULL_SECONDS
    left = min(patience, goal.step_timeout - memory.stall.stalled_seconds)
    return min(FULL_SECONDS, max(UNTAKEN_SECONDS, left))


def _partition(index: int) -> Object:
    return {"type": "RollingUpdate", "rollingUpdate": {"partition": index}}


def _state(action: Action) -> tuple[str, str]:
    if isinstance(action, Hold):
        code = action.reasons[0].code
        return ("paused", "") if code == "paused" else ("held", code)
    if isinstance(action, ReachedTarget):
        return "canary", ""
    return "done", ""
