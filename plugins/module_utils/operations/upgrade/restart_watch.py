# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits between two decisions of a rolling update, and follows a restarting member with few requests."""

from __future__ import annotations

import time
from collections.abc import Callable
from dataclasses import dataclass, replace

from ...base.errors import Unreachable
from ...cluster import members
from ...cluster.health import evaluation
from ...cluster.health.raft import HealthLimits
from ...cluster.model import Member, Observation
from ...cluster.observe import Observer
from ...engine import model
from ...engine.context import ModuleContext
from ...engine.loop import Iteration
from ...engine.model import Stability, Wait
from . import candidates
from .decide import (
    ReplacePod,
    UpgradeOptions,
    UpgradeState,
)

POLL_SECONDS = 0.5  # raft status cannot be watched, so it is polled at this interval
RESTART_POLL_SECONDS = 0.7  # the poll interval for a member that is restarting
# During a restart, the whole cluster is observed at this interval, or earlier if a timeout expires.
FULL_OBSERVATION_SECONDS = 15.0
CONTROLLER_RECHECK_SECONDS = 1.0  # the interval until the StatefulSet controller has deleted the old pod
POD_EVENT_DEBOUNCE_SECONDS = 0.15  # pod changes arrive in bursts, and Service endpoints follow them


@dataclass
class RestartWatch:
    """The wait between two iterations of a rolling update."""

    ctx: ModuleContext
    observer: Observer
    limits: HealthLimits
    on_partial_state: Callable[[UpgradeState], None]  # gets each observation of the restarting member

    def wait(self, iteration: Iteration[UpgradeState], options: UpgradeOptions) -> Iteration[UpgradeState]:
        """Wait until a pod changes.

        If exactly one member is restarting, follow that restart and log its progress instead.
        """
        state = iteration.state
        ordinal = self._find_restarting_ordinal(iteration)
        if ordinal is not None:
            stability = self._watch_member_restart(state, options, ordinal, iteration.did_write)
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
        if candidates.find_partition_after_switch(observation, observation.sts) is not None:
            return None  # that write must not wait for the restart

        restarting = candidates.list_restarting_members(
            observation, observation.sts, iteration.state.stability
        )
        if len(restarting) != 1 or members.is_serving(restarting[0]):
            return None
        return restarting[0].ordinal

    def _watch_member_restart(
        self, state: UpgradeState, options: UpgradeOptions, ordinal: int, did_write: bool
    ) -> Stability:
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
        seconds_until_decision = _compute_seconds_until_next_observation(stability, options)

        while not self.ctx.progress.abandoned:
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

            health = evaluation.evaluate_health(observation, self.limits)
            latest = UpgradeState(observation, health, model.update_stability(stability, observation, health))
            if is_catching_up:
                stability = replace(stability, catch_up_targets=latest.stability.catch_up_targets)
            self.on_partial_state(latest)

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
        self.ctx.kube.wait_for_change(
            "Pod", self.observer.namespace, observation.pods_resource_version, timeout_seconds
        )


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
