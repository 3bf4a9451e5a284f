# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An upgrade from its goal to its result: forecast, receipt and canary accompany it."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..cluster import evaluation as cluster_verdict
from ..cluster import report
from ..cluster.content import has_incomplete_snapshots
from ..cluster.members import check_no_update_in_progress
from ..cluster.model import Observation, Reason
from ..cluster.names import STAGED_ANNOTATION
from ..context import ModuleContext
from ..deploy.active_config import close_unused_engine_ports
from ..errors import BadInput, Refused, call_or_describe_error, raise_first
from ..k8s.client import require_statefulset
from ..operation import downtime_estimates, model, receipts_and_events
from ..operation.model import Hold, Stability
from ..operation.receipt import Receipt
from ..operation.reconcile import LoopResult
from ..operation.run_context import WAIT_SPEC, RunContext
from ..operation.runner import Ending, Plan, Procedure, build_stop_error, run_procedure
from ..timing import read_timing
from . import stage
from .act import RollingUpdate
from .decide import (
    NEXT_ACTION_NAMES,
    ReplacePod,
    RestoreStrategy,
    UpgradeOptions,
    UpgradeState,
    decide,
    update_stability,
)
from .recorder import UpgradeRecorder
from .restart import RestartPlan, plan_restart

ROLLOUT_SPEC: dict[str, t.Any] = {
    **WAIT_SPEC,
    "min_free_percent": {"type": "int", "default": 0},
    "write_probe": {"type": "bool", "default": True},
    "max_write_gap_ms": {"type": "int", "default": 0},
    "pause_writes": {"type": "int", "default": 0},
    "rest_partition": {"type": "int", "default": 0},
}


NO_RESTART = RestartPlan()


def build_upgrade_options(
    job: ModuleContext, leader_last: bool, max_updated_members: int | None, is_rollback: bool = False
) -> UpgradeOptions:
    """The goal that a module's options mean."""
    want = job.params
    return UpgradeOptions(
        leader_last=leader_last,
        max_updated_members=max_updated_members,
        rest_partition=want["rest_partition"],
        is_rollback=is_rollback,
        max_write_pause_seconds=want["pause_writes"],
        **read_timing(want),
    )


def validate_timing_options(job: ModuleContext) -> None:
    """:raises BadInput: the stable window does not fit into a step."""
    stable, step = job.params["stable_seconds"], job.params["step_timeout"]
    if not 0 <= stable < step:
        problem = f"does not fit into the {step} s of a step"
        raise BadInput("stable_seconds", stable, problem, "give ``step_timeout`` (``pc_step_timeout``) more")


def _adapt_options_to_cluster(job: ModuleContext, seen: Observation, aim: UpgradeOptions) -> UpgradeOptions:
    """With what only the cluster says: how many members a partition guards, where it is to guard any; and for
    how long one may be away, where that matters.
    """
    if aim.rest_partition and seen.sts:
        aim = replace(aim, rest_partition=max(aim.rest_partition, seen.sts.replicas))
    if not has_incomplete_snapshots(job.profile.raft_snapshots):
        return aim
    expected = downtime_estimates.estimate_restart_downtime_ms(
        job.profile.restart_downtime_ms, [m.pod for m in seen.members]
    )
    receipts = call_or_describe_error(
        Refused, receipts_and_events.list_stored_receipts, job.kube, job.namespace, job.name
    )
    known = [] if isinstance(receipts, Refused) else receipts
    return replace(aim, member_downtime=downtime_estimates.compute_downtime_limits(expected, known))


def build_no_rollback_result(job: ModuleContext) -> dict[str, t.Any]:
    """Nothing is taken back; how the members are is told all the same."""
    nothing = Reason(
        "nothing_unfinished", "nothing unfinished: the last update has come to its end, or there was none"
    )
    seen, verdict = stage.observe_settled_health(job, records_installs=False)
    return {
        "changed": False,
        "state": "done",
        "reason": nothing.code,
        "msg": nothing.message,
        "revision": "",
        "changes": [],
        "summary": report.format_health_summary(seen, verdict),
        "healthy": verdict.healthy,
        "receipt": {},
        "receipt_path": "",
    }


def run_rollout(
    job: ModuleContext,
    goal: t.Callable[[Observation], UpgradeOptions],
    state: str,
    operation: str,
    restart: RestartPlan = NO_RESTART,
    changed: bool = False,
) -> dict[str, t.Any]:
    """Replace pods one at a time until the goal is reached. In check mode, report the next action.

    :param goal: returns the goal for the first observation.
    :param state: the value of the StatefulSet's state annotation while the operation runs.
    :param restart: the pods to replace although they run the newest revision.
    :param changed: the caller has already written something that belongs to this operation.
    :raises Refused: the operation stopped, and not because the user paused it.
    """
    if job.check_mode:
        return run_procedure(_Rollout(job, goal, state, operation, restart))

    validate_timing_options(job)
    rollout = _Rollout(job, goal, state, operation, restart)
    rollout.changed = changed
    result = run_procedure(rollout)
    closed = close_unused_engine_ports(job.kube, job.profile, job.namespace, job.name)
    return {**result, "changed": result["changed"] or closed}


class _Rollout(Procedure[UpgradeState]):
    """One run of the loop behind upgrade, rollback, restart and drain."""

    always_loops = True

    def __init__(
        self,
        job: ModuleContext,
        build_goal: t.Callable[[Observation], UpgradeOptions],
        state: str,
        operation: str,
        restart: RestartPlan,
    ) -> None:
        super().__init__(RunContext(job, operation, blocks_evictions=True))
        self.title = f"the {operation}"
        self.result = {"receipt": {}, "receipt_path": ""}
        self._ctx = job
        self._build_options = build_goal
        self._running_state = state
        self._restart_plan = restart
        self._observer = replace(self.run.observer, restart_pod_uids=restart.pod_uids)
        self._recorder = UpgradeRecorder(self.run)
        self.watchers = [self._recorder]
        self._final_state = ""
        self._lost_writes: tuple[Reason, ...] = ()

    def plan(self) -> Plan:
        """Report the next action in check mode. In a real run, the loop decides it."""
        job = self._ctx
        seen = self._first_observation = self._observer.observe()
        if not job.check_mode:
            return Plan(False, {}, seen.evictions_blocked)

        verdict = cluster_verdict.evaluate_health(seen, job.health_limits())
        goal = _adapt_options_to_cluster(job, seen, self._build_options(seen))
        action = decide(UpgradeState(seen, verdict, update_stability(Stability(), seen, verdict, goal)), goal)
        preview: dict[str, t.Any] = {
            "next_action": NEXT_ACTION_NAMES[type(action)],
            "reasons": [r.to_dict() for r in getattr(action, "reasons", ())],
            "summary": report.format_health_summary(seen, verdict),
            "healthy": verdict.healthy,
        }
        if hasattr(action, "ordinal"):
            preview["ordinal"] = action.ordinal
        if hasattr(action, "reason"):
            preview["reason"] = str(action.reason)
        return Plan(isinstance(action, (ReplacePod, RestoreStrategy)), preview)

    def start(self) -> RollingUpdate:
        """Complete the goal from the cluster's state, and return the update."""
        job = self._ctx
        first = (
            self._observer.observe() if self._first_observation.evictions_blocked else self._first_observation
        )  # the Lease took time
        goal = _adapt_options_to_cluster(job, first, self._build_options(first))
        goal = replace(
            goal,
            step_timeout=model.compute_effective_step_timeout(
                goal.step_timeout, job.profile.reconnect_seconds, goal.stable_seconds
            ),
            staged_digest=first.sts.annotations.get(STAGED_ANNOTATION, "") if first.sts else "",
        )
        self._recorder.prepare(first, goal)
        self._rolling_update = RollingUpdate(
            job.kube,
            self._observer,
            job.health_limits(),
            goal,
            self.run,
            self._recorder,
            job.progress,
            self._running_state,
            self._restart_plan.annotation,
            first,
        )
        return self._rolling_update

    def update_result(self, ended: LoopResult[UpgradeState]) -> None:
        """Annotate the StatefulSet and the PVCs, verify the probe's writes, and report the health."""
        self._final_state = self._rolling_update.record_final_state(ended.action)
        self._recorder.annotate_pvcs(ended)
        self._lost_writes = self._recorder.verify_writes()

        seen = ended.state.observation
        # This run blocked evictions itself, and allows them again before it returns.
        verdict = cluster_verdict.without_concern(ended.state.health, "budget_closed")
        self.result |= {
            "summary": report.format_health_summary(seen, verdict),
            "healthy": verdict.healthy,
            "screen": report.build_status_screen(seen, verdict),
        }

    def describe_end(self, ended: LoopResult[UpgradeState]) -> Ending:
        """The run fails even now if the write probe lost an acknowledged write."""
        return self._build_ending((), self._lost_writes)

    def describe_stop(self, hold: Hold) -> Ending:
        """A pause that the user asked for is not a failure."""
        is_plain_pause = self._final_state == "paused" and not self._lost_writes
        return self._build_ending(hold.reasons, () if is_plain_pause else (*self._lost_writes, *hold.reasons))

    def _build_ending(self, stop_reasons: t.Sequence[Reason], failures: t.Sequence[Reason]) -> Ending:
        return Ending(
            self._final_state,
            f"{self._recorder.operation_id} ended: {self._final_state}",
            code=stop_reasons[0].code if stop_reasons else "",
            error=build_stop_error(self.title, failures) if failures else None,
            event_reason=self._final_state,
        )

    def needs_receipt(self, ending: Ending) -> bool:
        """A run leaves a receipt if it followed a member's restart, or failed after a write."""
        has_failed = ending.state == "failed" or ending.error is not None
        return self._recorder.has_steps or (self.changed and has_failed)

    def build_receipt(self, ending: Ending, started_at: float, ended_at: float) -> Receipt:
        """Return the receipt that the recorder has collected."""
        return self._recorder.finish_receipt(ending.state, ending.code, ended_at)

    def add_concerns(self, concerns: t.Iterable[Reason]) -> None:
        """These modules return their warnings inside the receipt."""
        self._recorder.add_concerns(concerns)
        self.result["receipt"] = self._recorder.receipt


def restart_one_member(job: ModuleContext, ordinal: int) -> None:
    """For a module that has only some of ``STEP_SPEC``. :raises Refused: a gate is shut."""
    usual = {name: option.get("default") for name, option in ROLLOUT_SPEC.items()}
    job = replace(job, params=usual | job.params)
    live = require_statefulset(job.kube, job.namespace, job.name)
    seen = job.new_observer(records_installs=True).observe()
    raise_first(
        [
            *check_no_update_in_progress(seen),
            *stage.check_pods_can_start(job.kube, stage.StagedTemplate(live, live, {})),
        ]
    )

    goal = replace(
        build_upgrade_options(job, True, None),
        rest_partition=None,
        required_template_digest=seen.sts.template_hash if seen.sts else "",
    )
    run_rollout(
        job, lambda _first: goal, "restarting", "restart", plan_restart(seen, str(ordinal), [ordinal])
    )
