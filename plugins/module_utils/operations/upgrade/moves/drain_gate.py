# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that a drain can finish at the current write rate, before any node is cordoned."""

from __future__ import annotations

import time

from ....base.errors import Refused
from ....base.wait import describe_wait_by_reasons, wait_scope
from ....cluster import members
from ....cluster.health import evaluation
from ....cluster.health.content import MIN_RATE_SAMPLE_SECONDS, SUSTAINED_RATE_SAMPLES, select_tightest_log
from ....cluster.model import Health, Observation
from ....engine import model
from ....engine.context import ModuleContext
from ....engine.model import Hold, Stability
from ....engine.observers import build_health_limits, create_operation_observer
from ..candidates import count_ready_time_as_stable
from ..decide import UpgradeOptions, UpgradeState, check_write_rate_allows_restarts

# Long enough to see whether a high write rate persists, and for that rate to confirm the log hold.
CHECK_MODE_TIMEOUT_SECONDS = 40.0
MIN_POLL_SECONDS = 0.1
NEAR_LIMIT_FRACTION = 0.5


@wait_scope()
def wait_until_write_rate_allows_drain(
    ctx: ModuleContext, options: UpgradeOptions, observation: Observation, health: Health
) -> Stability:
    """Measure the write rate until every member can move, starting from this observation.

    Return what the observations have shown.

    :raises Refused: ``log_window``, because a member could not catch up from the raft log after its move.
    """
    observer = create_operation_observer(ctx)
    deadline = time.monotonic() + (CHECK_MODE_TIMEOUT_SECONDS if ctx.check_mode else options.step_timeout)
    stability = count_ready_time_as_stable(
        model.update_stability(Stability(), observation, health), observation, health
    )
    while True:
        pending = [
            member
            for member in observation.members
            if member.ordinal in options.node_changes.moving_ordinals and members.is_serving(member)
        ]
        # Without a leader there is no write rate. The rolling update reports that problem.
        if not pending or not options.max_downtime_seconds or not stability.write_rate.last_log_indexes:
            return stability

        verdict = check_write_rate_allows_restarts(
            UpgradeState(observation, health, stability), options, pending
        )
        if verdict is None and not _needs_more_samples(stability, observation, options):
            return stability
        if verdict and (reason := verdict.reasons[0]).code == "log_window":
            if isinstance(verdict, Hold) or time.monotonic() > deadline:
                raise Refused(reason.code, f"Cannot drain, so no member was moved. {reason.message}")
            ctx.progress.log_changes(["waiting: log_window: Checking whether the write rate stays too high."])

        if verdict:
            describe_wait_by_reasons(verdict.reasons)
        next_sample_at = stability.write_rate.measured_at + MIN_RATE_SAMPLE_SECONDS
        ctx.waiter.sleep(max(MIN_POLL_SECONDS, next_sample_at - ctx.kube.now()))
        observation = observer.observe()
        health = evaluation.evaluate_health(observation, build_health_limits(ctx))
        stability = model.update_stability(stability, observation, health)


def _needs_more_samples(stability: Stability, observation: Observation, options: UpgradeOptions) -> bool:
    """Return whether the write rate is so near its limit that a short lull may have hidden a higher rate."""
    write_rate, entries = select_tightest_log(stability.write_rate, observation.snapshot_behavior)
    samples = write_rate.entries_per_second
    seconds = options.node_changes.costs.max_seconds + observation.snapshot_behavior.dns_cache_seconds
    missed_entries = max(samples) * seconds
    is_near_limit = missed_entries >= NEAR_LIMIT_FRACTION * entries
    return is_near_limit and len(samples) < SUSTAINED_RATE_SAMPLES
