# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a rolling update and builds the module's result, including the forecast, receipt and write probe."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..cluster import evaluation, report
from ..cluster.content import has_incomplete_snapshots
from ..cluster.members import check_no_update_in_progress, list_outdated_members
from ..cluster.model import Observation, Reason
from ..cluster.names import STAGED_ANNOTATION
from ..context import ModuleContext
from ..definition.active_config import close_unused_engine_ports
from ..definition.new_pod_check import check_member_restart
from ..errors import BadInput, raise_first
from ..k8s.client import require_statefulset
from ..observers import build_health_limits, create_observer, create_operation_observer
from ..operation import model
from ..operation.lock import ClusterLock
from ..operation.message_watch import warn_before_stopping
from ..operation.model import Hold, Stability
from ..operation.receipt import Receipt
from ..operation.reconcile import LoopResult
from ..operation.restart_costs import read_max_downtime_seconds
from ..operation.runner import WAIT_SPEC, Ending, Plan, Procedure, build_stop_error, run_procedure
from ..timing import read_timing_options
from . import checks, stage
from .act import RollingUpdate
from .client_gate import ClientGate
from .decide import (
    NEXT_ACTION_NAMES,
    KeepVolumesMounted,
    ReplacePod,
    RestoreStrategy,
    UpgradeOptions,
    UpgradeState,
    decide_next_upgrade_action,
    list_pods_to_check,
    update_stability_and_progress,
)
from .moves import move_helpers
from .moves.move_pods import ANCHOR_ROLE
from .moves.move_preparation import MovePreparation
from .moves.volume_keeper import VolumeKeeper, can_keep_volumes_mounted
from .recorder import UpgradeRecorder
from .restart import RestartPlan, plan_restart

ROLLOUT_SPEC: dict[str, t.Any] = {
    **WAIT_SPEC,
    "min_free_percent": {"type": "int", "default": 0},
    "write_probe": {"type": "bool", "default": True},
    "mqtt_secret": {"type": "str", "default": "", "no_log": False},  # the Secret's name, not its content
    "max_write_gap_ms": {"type": "int", "default": 0},
    "rest_partition": {"type": "int", "default": 0},
}


NO_RESTART = RestartPlan()


def build_upgrade_options(
    ctx: ModuleContext, leader_last: bool, max_updated_members: int | None, is_rollback: bool = False
) -> UpgradeOptions:
    """Return the options of a rolling update, built from the module's parameters."""
    params = ctx.params
    return UpgradeOptions(
        leader_last=leader_last,
        max_updated_members=max_updated_members,
        rest_partition=params["rest_partition"],
        is_rollback=is_rollback,
        final_stable_seconds=params.get("final_stable_seconds"),
        has_write_probe=params["write_probe"],
        max_write_gap_ms=params["max_write_gap_ms"],
        mqtt_secret=params["mqtt_secret"],
        **read_timing_options(params),
    )


def validate_timing_options(ctx: ModuleContext) -> None:
    """Check that the cluster can be stable for ``stable_seconds`` within one step's timeout.

    :raises BadInput: ``stable_seconds`` is negative, or is not less than ``step_timeout``.
    """
    stable_seconds, step_timeout = ctx.params["stable_seconds"], ctx.params["step_timeout"]
    if not 0 <= stable_seconds < step_timeout:
        problem = f"it must be 0 or more, and less than the step timeout of {step_timeout} s."
        raise BadInput(
            "stable_seconds",
            stable_seconds,
            problem,
            "Change ``pc_stable_seconds``, or increase ``pc_step_timeout`` (module option ``step_timeout``).",
        )


def adapt_options_to_cluster(
    ctx: ModuleContext, observation: Observation, options: UpgradeOptions
) -> UpgradeOptions:
    """Return the options, completed with the values that depend on the cluster.

    ``rest_partition`` is the partition to set after the update. Unless it is 0, it is raised to at least the
    number of members. If this server version's raft snapshots omit data, the options also get a member's
    expected downtime.
    """
    if options.rest_partition and observation.sts:
        options = replace(options, rest_partition=max(options.rest_partition, observation.sts.replicas))
    if not has_incomplete_snapshots(ctx.profile.raft_snapshots):
        return options
    keeps_volumes = can_keep_volumes_mounted(ctx, observation)
    seconds = read_max_downtime_seconds(ctx.kube, ctx.namespace, observation, ctx.profile, keeps_volumes)
    return replace(
        options,
        max_downtime_seconds=seconds,
        keeps_volumes=keeps_volumes,
        probe_raft_group=ctx.profile.kv_raft_group,
        dns_cache_seconds=observation.snapshot_behavior.dns_cache_seconds,
    )


def build_nothing_to_roll_back_result(ctx: ModuleContext) -> dict[str, t.Any]:
    """Return the module result for the case that there is nothing to roll back.

    The result still reports the cluster's health.
    """
    reason = Reason(
        "nothing_unfinished",
        "There is no unfinished update to roll back: the last update finished, or none was started.",
    )
    observation, health = stage.observe_health_after_transient_problems(ctx, records_installs=False)
    return {
        "changed": False,
        "state": "done",
        "reason": reason.code,
        "msg": reason.message,
        "revision": "",
        "changes": [],
        "summary": report.format_health_summary(observation, health),
        "healthy": health.healthy,
        "receipt": {},
        "receipt_path": "",
    }


def run_rollout(
    ctx: ModuleContext,
    build_options: t.Callable[[Observation], UpgradeOptions],
    state: str,
    operation: str,
    restart_plan: RestartPlan = NO_RESTART,
    changed: bool = False,
    stability: Stability | None = None,
) -> dict[str, t.Any]:
    """Replace pods one at a time, and return the module's result. In check mode, report the next action.

    :param build_options: returns the update's options, given the first observation.
    :param state: the value of the StatefulSet's state annotation while the operation runs.
    :param restart_plan: the pods to restart even though they already run the newest revision.
    :param changed: whether the caller has already changed something as part of this operation.
    :param stability: what the caller's own observations have shown, so that the loop need not wait again.
    :raises Refused: the operation stopped for any reason other than a pause by the user.
    """
    if ctx.check_mode:
        return run_procedure(_RolloutProcedure(ctx, build_options, state, operation, restart_plan))

    validate_timing_options(ctx)
    rollout = _RolloutProcedure(ctx, build_options, state, operation, restart_plan)
    rollout.changed = changed
    rollout.initial_stability = stability or Stability()
    result = run_procedure(rollout)
    did_close_ports = close_unused_engine_ports(ctx.kube, ctx.profile, ctx.namespace, ctx.name)
    return {**result, "changed": result["changed"] or did_close_ports}


class _RolloutProcedure(Procedure[UpgradeState]):
    """One run of a rolling update. Upgrades, rollbacks, restarts and drains all use this class."""

    always_loops = True

    def __init__(
        self,
        ctx: ModuleContext,
        build_options: t.Callable[[Observation], UpgradeOptions],
        state: str,
        operation: str,
        restart_plan: RestartPlan,
    ) -> None:
        super().__init__(ClusterLock(ctx, operation, blocks_evictions=True))
        self.title = f"the {operation}"
        self.result = {"receipt": {}, "receipt_path": ""}
        self._ctx = ctx
        self._build_options = build_options
        self._running_state = state
        self._restart_plan = restart_plan
        measure = ctx.params["min_free_percent"] > 0
        self._observer = replace(
            create_operation_observer(self.ctx), measure=measure, restart_pod_uids=restart_plan.pod_uids
        )
        self._client_gate = ClientGate(self.ctx, restart_plan.annotation, ctx.params["write_probe"])
        self._recorder = UpgradeRecorder(self.ctx, operation, self._client_gate)
        self.watchers = [self._recorder]
        self.initial_stability = Stability()
        self._volume_keeper = VolumeKeeper(self.ctx)
        self._final_state = ""
        self._lost_writes: tuple[Reason, ...] = ()

    def plan(self) -> Plan:
        """Report the next action in check mode. In a real run, the reconcile loop chooses the actions."""
        ctx = self._ctx
        observation = self._first_observation = self._observer.observe()
        if not ctx.check_mode:
            return Plan(False, {}, observation.evictions_blocked)

        health = evaluation.evaluate_health(observation, build_health_limits(ctx))
        options = adapt_options_to_cluster(ctx, observation, self._build_options(observation))
        state = UpgradeState(
            observation, health, update_stability_and_progress(Stability(), observation, health, options)
        )
        obstacles = self._find_pod_obstacles(list_pods_to_check(state, options))
        action = decide_next_upgrade_action(replace(state, pod_obstacles=obstacles), options)
        preview: dict[str, t.Any] = {
            "next_action": NEXT_ACTION_NAMES[type(action)],
            "reasons": [reason.to_dict() for reason in getattr(action, "reasons", ())],
            "summary": report.format_health_summary(observation, health),
            "healthy": health.healthy,
        }
        if hasattr(action, "ordinal"):
            preview["ordinal"] = action.ordinal
        if hasattr(action, "reason"):
            preview["reason"] = action.reason.code if isinstance(action.reason, Reason) else action.reason
        return Plan(isinstance(action, (KeepVolumesMounted, ReplacePod, RestoreStrategy)), preview)

    def _find_pod_obstacles(self, ordinals: t.Collection[int]) -> dict[int, Reason]:
        obstacles = {}
        for ordinal in ordinals:
            for error in check_member_restart(self._ctx, [ordinal], True, is_imminent=True)[:1]:
                # The member still serves and has no progress line. A reason without a member is logged.
                obstacles[ordinal] = Reason.from_error(error)
        return obstacles

    def start(self) -> RollingUpdate:
        """Return the rolling update to run, with its options adapted to the cluster."""
        ctx = self._ctx
        observation = self._first_observation
        if (
            self.ctx.lock.operation == "rollback" and observation.sts
        ):  # the other operations warn in their plans
            outdated = list_outdated_members(observation, observation.sts)
            warn_before_stopping(
                ctx, observation, None if self.changed else [each.ordinal for each in outdated]
            )
        # Reading the broker takes time. So did taking the Lease, if evictions were blocked.
        if self.write_watch.start(observation) or observation.evictions_blocked:
            observation = self._observer.observe()
        options = adapt_options_to_cluster(ctx, observation, self._build_options(observation))
        self._move_preparation = MovePreparation(self.ctx, observation)
        if not options.node_changes.moving_ordinals:  # a drain has already prepared its moves
            changes = self._move_preparation.predict_node_changes(may_prepare=not options.is_rollback)
            options = replace(options, node_changes=changes)
            if changes.moving_ordinals:  # the preparation can take minutes
                observation = self._observer.observe()
        options = replace(
            options,
            step_timeout=model.compute_effective_step_timeout(
                options.step_timeout, ctx.profile.reconnect_seconds, options.stable_seconds
            ),
            staged_digest=observation.annotations.get(STAGED_ANNOTATION, ""),
        )
        self._recorder.record_update_start(observation, options)
        self._rolling_update = RollingUpdate(
            ctx.kube,
            self._observer,
            build_health_limits(ctx),
            options,
            self.ctx,
            self._recorder,
            ctx.progress,
            self._running_state,
            self._restart_plan.annotation,
            observation,
            lambda member: move_helpers.keep_on_node(self.ctx, member),
            self.initial_stability,
            self._client_gate,
            self._volume_keeper,
            self._find_pod_obstacles,
        )
        return self._rolling_update

    def clean_up(self) -> None:
        """Delete the helper pods. Only servers with incomplete raft snapshots need any."""
        if self.ctx.has_lease and has_incomplete_snapshots(self._ctx.profile.raft_snapshots):
            move_helpers.delete_helper_pods(self.ctx, ANCHOR_ROLE)
            self._volume_keeper.release()

    def update_result(self, ended: LoopResult[UpgradeState]) -> None:
        """Add the cluster's health to the module's result after the update has ended.

        Also annotate the StatefulSet and the PVCs, and check that no test write was lost.
        """
        had_lease = self.ctx.has_lease
        self._final_state = self._rolling_update.record_final_state(ended.action)
        if not had_lease:  # a resumed run with no member left to restart has only now taken the Lease
            self.clean_up()
        self._recorder.annotate_pvcs(ended)
        self._lost_writes = self._recorder.check_for_lost_test_writes()
        if self._rolling_update.options.is_rollback and not isinstance(ended.action, Hold):
            self._client_gate.measure_final_stall()

        observation = ended.state.observation
        if self._move_preparation.warnings:
            self.result["warnings"] = self._move_preparation.warnings
        health = ended.state.health
        if health.healthy or not self._first_observation.evictions_blocked:
            # This run allows evictions again before it returns.
            health = evaluation.remove_health_warning(health, "budget_closed")
        self.result |= {
            "summary": report.format_health_summary(observation, health),
            "healthy": health.healthy,
            "screen": report.build_status_screen(observation, health),
        }

    def describe_end(self, ended: LoopResult[UpgradeState]) -> Ending:
        """Return the outcome of a finished update, which is a failure if an acknowledged write was lost."""
        return self._build_outcome((), self._lost_writes)

    def describe_stop(self, hold: Hold) -> Ending:
        """Return the outcome of an update that stopped. A pause that the user requested is not a failure."""
        is_plain_pause = self._final_state == "paused" and not self._lost_writes
        return self._build_outcome(
            hold.reasons, () if is_plain_pause else (*self._lost_writes, *hold.reasons)
        )

    def _build_outcome(self, stop_reasons: t.Sequence[Reason], failures: t.Sequence[Reason]) -> Ending:
        return Ending(
            self._final_state,
            f"Operation {self._recorder.operation_id} ended in state {self._final_state}.",
            code=stop_reasons[0].code if stop_reasons else "",
            error=build_stop_error(self.title, failures) if failures else None,
            event_reason=self._final_state,
        )

    def needs_receipt(self, ending: Ending) -> bool:
        """Return whether to store a receipt (operation record).

        A receipt is stored if the run restarted a member, or if the run changed something and then failed.
        """
        has_failed = ending.state == "failed" or ending.error is not None
        return self._recorder.has_recorded_restart or (self.changed and has_failed)

    def build_receipt(self, ending: Ending, started_at: float, ended_at: float) -> Receipt:
        """Return the receipt (operation record) that was collected during the update."""
        return self._recorder.record_update_end(ending.state, ending.code, ended_at, self.broker_figures)

    def add_concerns(self, concerns: t.Iterable[Reason]) -> None:
        """Add warnings to the receipt (operation record), which is part of the module's result."""
        self._recorder.add_warnings(concerns)
        self.result["receipt"] = self._recorder.receipt


def restart_one_member(ctx: ModuleContext, ordinal: int) -> None:
    """Restart one member on behalf of another module.

    If that module does not define the rolling update options (``ROLLOUT_SPEC``), their defaults are used.

    :raises Refused: a precondition or a safety check failed.
    """
    default_params = {name: option.get("default") for name, option in ROLLOUT_SPEC.items()}
    ctx = replace(ctx, params=default_params | ctx.params)
    statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    observation = create_observer(ctx, records_installs=True).observe()
    raise_first(
        [
            *check_no_update_in_progress(observation),
            *checks.check_no_other_operation(statefulset),
            *check_member_restart(ctx, [ordinal]),
        ]
    )

    warn_before_stopping(ctx, observation, [ordinal])
    options = replace(
        build_upgrade_options(ctx, True, None),
        rest_partition=None,
        probes_clients=False,  # the restart may be part of a repair
        required_template_digest=observation.sts.template_hash if observation.sts else "",
    )
    run_rollout(
        ctx,
        lambda _observation: options,
        "restarting",
        "restart",
        plan_restart(observation, str(ordinal), [ordinal]),
    )
