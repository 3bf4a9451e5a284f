# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rolling update, which replaces the members' pods one at a time.

The upgrade, rollback, restart and drain are its subclasses. Each of them has its own plan and checks.
"""

from __future__ import annotations

import typing as t
from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import BadInput
from ...base.timing import STABLE_SECONDS, read_timing_options
from ...cluster.health import evaluation, report
from ...cluster.health.content import has_incomplete_snapshots
from ...cluster.members import find_member
from ...cluster.model import Health, Observation, Reason
from ...cluster.names import STAGED_ANNOTATION
from ...engine import model
from ...engine.context import ModuleContext
from ...engine.loop import WAIT_SPEC, Ending, Iteration, LoopOperation, LoopResult, build_stop_error
from ...engine.model import Hold, Stability, Wait
from ...engine.new_pods.new_pod_check import check_member_restart
from ...engine.observers import build_health_limits, create_operation_observer
from ...engine.operation import Plan
from ...engine.receipts.receipt import Receipt
from ...engine.restarts.restart_costs import read_max_downtime_seconds
from ...render.active_config import close_unused_engine_ports
from .act import UpdateExecutor, get_final_state_and_reason, is_final_state_recorded
from .candidates import count_ready_time_as_stable
from .client_gate import ClientGate
from .decide import (
    NEXT_ACTION_NAMES,
    Action,
    Advance,
    KeepVolumesMounted,
    ReachedTarget,
    ReplacePod,
    Restart,
    SwitchImage,
    Updated,
    UpgradeOptions,
    UpgradeState,
    Write,
    decide_action_once_stable,
    decide_next_upgrade_action,
    has_member_to_restart,
    list_pods_to_check,
    raise_rest_partition,
    update_stability_and_progress,
)
from .in_place import ImageSwitches
from .moves import move_helpers
from .moves.move_pods import ANCHOR_ROLE
from .moves.move_preparation import MovePreparation
from .moves.volume_keeper import VolumeKeeper, can_keep_volumes_mounted
from .progress import LoggedProgress, build_progress_lines
from .recorder import UpgradeRecorder
from .restart import RestartPlan
from .restart_watch import RestartWatch

ROLLOUT_SPEC: dict[str, t.Any] = {
    **WAIT_SPEC,
    "min_free_percent": {"type": "int", "default": 0},
    "write_probe": {"type": "bool", "default": True},
    "mqtt_secret": {"type": "str", "default": "", "no_log": False},  # the Secret's name, not its content
    "max_write_gap_ms": {"type": "int", "default": 0},
    "rest_partition": {"type": "int", "default": 0},
}


MAX_OBSERVATION_AGE_SECONDS = 1.0  # the loop starts from an earlier observation that is this recent


def build_upgrade_options(
    ctx: ModuleContext, leader_last: bool, max_updated_members: int | None, is_rollback: bool = False
) -> UpgradeOptions:
    """Return the options of a rolling update, built from the module's parameters."""
    params = ctx.options
    return UpgradeOptions(
        leader_last=leader_last,
        max_updated_members=max_updated_members,
        rest_partition=params.rest_partition,
        is_rollback=is_rollback,
        final_stable_seconds=params.final_stable_seconds,
        has_write_probe=params.write_probe,
        max_write_gap_ms=params.max_write_gap_ms,
        mqtt_secret=params.mqtt_secret,
        may_switch_images=bool(params.in_place),
        **read_timing_options(params),
    )


def validate_timing_options(ctx: ModuleContext) -> None:
    """Check that the cluster can be stable for ``stable_seconds`` within one step's timeout.

    :raises BadInput: ``stable_seconds`` is negative, or is not less than ``step_timeout``.
    """
    stable_seconds, step_timeout = ctx.options.stable_seconds, ctx.options.step_timeout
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

    If this server version's raft snapshots omit data, the options get a member's expected downtime.
    """
    options = raise_rest_partition(options, observation)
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


class RollingUpdate(LoopOperation[UpgradeState]):
    """Replaces the members' pods until all requested members are updated, or until a problem stops it.

    A subclass's ``plan`` or ``check`` sets ``options``.
    """

    blocks_evictions = True
    options: UpgradeOptions
    final_action_types = (Updated, ReachedTarget)
    state_annotation: str  # the value of the StatefulSet's state annotation while the operation runs
    restart_plan = RestartPlan()  # the pods to restart even though they already run the newest revision
    initial_stability = Stability()  # what earlier observations have shown, so that the loop need not wait

    def __init__(self, ctx: ModuleContext) -> None:
        super().__init__(ctx)
        self.title = f"the {self.name}"
        self.result = {"receipt": {}, "receipt_path": ""}
        self.observer = replace(create_operation_observer(ctx), measure=bool(ctx.options.min_free_percent))
        self.recent_observation: Observation | None = None  # saves the next one, while it is recent
        self._limits = build_health_limits(ctx)
        self._volume_keeper = VolumeKeeper(ctx)
        self._switches = ImageSwitches(ctx)
        self._logged_progress = LoggedProgress()
        self._has_restarted_member = False
        self._final_state = ""
        self._lost_writes: tuple[Reason, ...] = ()

    # Planning

    def plan_remaining_update(self, observation: Observation) -> Plan:
        """Return an empty plan if the update has ended as ``options`` ask, and the StatefulSet shows that."""
        ctx, health = self.ctx, evaluation.evaluate_health(observation, self._limits)
        self.recent_observation = observation
        action = decide_action_once_stable(
            observation, health, raise_rest_partition(self.options, observation)
        )
        is_paused = isinstance(action, Hold) and action.reasons[0].code == "paused"
        if (
            not (is_paused or isinstance(action, self.final_action_types))
            or not is_final_state_recorded(observation.annotations, action)
            or close_unused_engine_ports(ctx.kube, ctx.profile, ctx.namespace, ctx.name, dry_run=True)
        ):
            return Plan(True, {})
        ending = {"state": get_final_state_and_reason(action)[0], **_describe_health(observation, health)}
        return Plan(False, {} if ctx.check_mode else ending, observation.evictions_blocked)

    def preview_next_action(self) -> Object:
        """Return what check mode reports: the action that a real run would start with."""
        observation = self._observe_first()
        health = evaluation.evaluate_health(observation, self._limits)
        options = adapt_options_to_cluster(self.ctx, observation, self.options)
        state = UpgradeState(
            observation, health, update_stability_and_progress(Stability(), observation, health, options)
        )
        state = self._add_switchable_members(state)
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
        restarts_after_wait = isinstance(action, Wait) and has_member_to_restart(observation, options)
        return {**preview, "changed": isinstance(action, Advance) or restarts_after_wait}

    def _observe_first(self) -> Observation:
        """Return an observation in which the pods of ``restart_plan`` count as outdated."""
        self.observer = replace(self.observer, restart_pod_uids=self.restart_plan.pod_uids)
        return self._observe_unless_recent()

    def _observe_unless_recent(self) -> Observation:
        recent, self.recent_observation = self.recent_observation, None
        if recent and self.ctx.kube.now() - recent.timestamp <= MAX_OBSERVATION_AGE_SECONDS:
            return recent
        return self.observer.observe()

    def _add_switchable_members(self, state: UpgradeState) -> UpgradeState:
        if not self.options.may_switch_images:
            return state
        return replace(state, switchable_ordinals=self._switches.list_ordinals(state.observation))

    def _find_pod_obstacles(self, ordinals: Collection[int]) -> dict[int, Reason]:
        obstacles = {}
        for ordinal in ordinals:
            for error in check_member_restart(self.ctx, [ordinal], True, is_imminent=True)[:1]:
                # The member still serves and has no progress line. A reason without a member is logged.
                obstacles[ordinal] = Reason.from_error(error)
        return obstacles

    # The loop

    def act(self) -> Object:
        """Run the loop, and then close the storage engine ports that only the old pods used."""
        ctx = self.ctx
        self._client_gate = ClientGate(ctx, self.restart_plan.annotation, ctx.options.write_probe)
        self._recorder = UpgradeRecorder(ctx, self.name, self._client_gate)
        self._executor = UpdateExecutor(
            ctx, self._client_gate, self.state_annotation, self.restart_plan.annotation
        )
        result = super().act()
        self.changed |= close_unused_engine_ports(ctx.kube, ctx.profile, ctx.namespace, ctx.name)
        return {**result, "changed": self.changed}

    def start(self) -> None:
        """Adapt the options to the cluster, and pull the image on the nodes to which members will move."""
        ctx, observation = self.ctx, self._observe_first()
        self.write_watch.start(observation)
        options = adapt_options_to_cluster(ctx, observation, self.options)
        if not options.node_changes.moving_ordinals:  # a drain has already prepared its moves
            preparation = MovePreparation(ctx, observation)
            changes = preparation.predict_node_changes(may_prepare=not options.is_rollback)
            options = replace(options, node_changes=changes)
            ctx.warnings.extend(preparation.warnings)
        self.options = replace(
            options,
            step_timeout=model.compute_effective_step_timeout(
                options.step_timeout, ctx.profile.reconnect_seconds, options.stable_seconds
            ),
            staged_digest=observation.annotations.get(STAGED_ANNOTATION, ""),
        )
        self._recorder.record_update_start(observation, self.options)
        self._restart_watch = RestartWatch(ctx, self.observer, self._limits, self._handle_partial_state)
        self.recent_observation = observation

    def observe(self, previous: Iteration[UpgradeState] | None) -> UpgradeState:
        """Observe the cluster, evaluate its health and update how long it has been stable."""
        observation = self._observe_unless_recent()
        health = evaluation.evaluate_health(observation, self._limits)
        clients = self._client_gate.check(observation, health, self.options)
        stability = update_stability_and_progress(
            previous.state.stability if previous else self.initial_stability,
            observation,
            health,
            self.options,
            bool(previous and previous.did_write),
            clients,
        )
        if previous is None and self.initial_stability.observed_at is None:
            # A time above the default is meant to catch a follower that has lost its leader, but stays Ready.
            stability = count_ready_time_as_stable(stability, observation, health, STABLE_SECONDS)
        stop_reasons = self._recorder.list_stop_reasons()
        self._release_unneeded_volumes(observation)
        mounted = self._volume_keeper.mounted_ordinals
        state = UpgradeState(
            observation, health, stability, stop_reasons, self._has_restarted_member, clients, mounted
        )
        return self._check_new_pods(self._add_switchable_members(state), previous.state if previous else None)

    def _check_new_pods(self, state: UpgradeState, previous: UpgradeState | None) -> UpgradeState:
        """Return the state with the obstacles to the next restart. A helper pod gives up its quota."""
        obstacles = self._find_pod_obstacles(list_pods_to_check(state, self.options))
        lacks_quota = any(each.code == "quota_exceeded" for each in obstacles.values())
        if lacks_quota and state.mounted_ordinals:
            self.ctx.log("warning: Restarts take longer, because the quota has no room for helper pods.")
            self._volume_keeper.release()
            self._assume_slow_restarts(state.observation)
        seconds = 0.0
        if obstacles and previous and previous.pod_obstacles:
            seconds = (
                previous.obstructed_seconds + state.observation.timestamp - previous.observation.timestamp
            )
        return replace(state, pod_obstacles=obstacles, obstructed_seconds=seconds)

    def _release_unneeded_volumes(self, observation: Observation) -> None:
        if self.ctx.has_lease:
            self._volume_keeper.release_if_unneeded(observation)

    def handle_failed_observation(self, previous: Iteration[UpgradeState]) -> Iteration[UpgradeState]:
        """Reset the counters of healthy time to zero after the cluster could not be observed.

        The cluster may have been unhealthy meanwhile.
        """
        stability = replace(previous.state.stability, healthy_seconds_by_ordinal={}, healthy_seconds=0.0)
        return previous._replace(state=replace(previous.state, stability=stability))

    def decide(self, state: UpgradeState) -> Action:
        """Return the next action of the rolling update."""
        return decide_next_upgrade_action(state, self.options)

    def report_progress(self, state: UpgradeState, action: Action) -> None:
        """Log what has changed since the last call, and add it to the receipt."""
        self._logged_progress, lines = build_progress_lines(
            self._logged_progress, state.observation, state.health, state.stability, action
        )
        for line in lines:
            self.ctx.log(line)
        self._recorder.on_iteration(state, action)

    def apply(self, action: Write, state: UpgradeState) -> bool:
        """Carry out the action. Return False, without writing, if the StatefulSet does not exist."""
        observation = state.observation
        if observation.sts is None:
            return False
        if isinstance(action, KeepVolumesMounted):
            if not self._volume_keeper.mount(observation, action.ordinals):
                self._assume_slow_restarts(observation)
            return True
        self._has_restarted_member |= isinstance(action, Restart)
        if isinstance(action, SwitchImage):
            self._executor.confirm_statefulset(observation.sts)
            self._switches.switch(observation, action.ordinal)
            return True
        if isinstance(action, ReplacePod) and action.needs_anchor:
            self._anchor(observation, action.ordinal)
        self._executor.apply(action, observation.sts)
        return True

    def _anchor(self, observation: Observation, ordinal: int) -> None:
        if member := find_member(observation, ordinal):
            move_helpers.keep_on_node(self.ctx, member)
            for reason in self._find_pod_obstacles([ordinal]).values():
                raise reason.to_error()  # the anchor has taken the quota that the new pod needs

    def _assume_slow_restarts(self, observation: Observation) -> None:
        """Expect for the rest of the run that no helper pod keeps a restarting member's volume mounted."""
        ctx = self.ctx
        seconds = read_max_downtime_seconds(ctx.kube, ctx.namespace, observation, ctx.profile)
        self.options = replace(self.options, keeps_volumes=False, max_downtime_seconds=seconds)

    def wait_for_next_iteration(self, iteration: Iteration[UpgradeState]) -> Iteration[UpgradeState]:
        """Wait until a pod changes, or follow the one member that is restarting."""
        return self._restart_watch.wait(iteration, self.options)

    def _handle_partial_state(self, state: UpgradeState) -> None:
        self._release_unneeded_volumes(state.observation)
        self.report_progress(state, Wait(()))

    # After the loop

    def clean_up(self) -> None:
        """Delete the helper pods. Only servers with incomplete raft snapshots need any."""
        if self.ctx.has_lease and has_incomplete_snapshots(self.ctx.profile.raft_snapshots):
            move_helpers.delete_helper_pods(self.ctx, ANCHOR_ROLE)
            self._volume_keeper.release()

    def update_result(self, outcome: LoopResult[UpgradeState]) -> None:
        """Annotate the StatefulSet and the PVCs, check that no test write was lost, and report the health."""
        self._final_state = self._executor.record_final_state(outcome.action)
        self._recorder.annotate_pvcs(outcome)
        self._lost_writes = self._recorder.check_for_lost_test_writes()
        if self.options.is_rollback and not isinstance(outcome.action, Hold):
            self._client_gate.measure_final_stall()
        has_inherited_block = self.ctx.lock.has_inherited_block
        self.result |= _describe_health(outcome.state.observation, outcome.state.health, has_inherited_block)

    def describe_end(self, outcome: LoopResult[UpgradeState]) -> Ending:
        """Return the outcome of a finished update, which is a failure if an acknowledged write was lost."""
        return self._build_outcome((), self._lost_writes)

    def describe_stop(self, hold: Hold) -> Ending:
        """Return the outcome of an update that stopped. A pause that the user requested is not a failure."""
        is_plain_pause = self._final_state == "paused" and not self._lost_writes
        return self._build_outcome(
            hold.reasons, () if is_plain_pause else (*self._lost_writes, *hold.reasons)
        )

    def _build_outcome(self, stop_reasons: Sequence[Reason], failures: Sequence[Reason]) -> Ending:
        return Ending(
            self._final_state,
            f"Operation {self._recorder.operation_id} ended in state {self._final_state}.",
            code=stop_reasons[0].code if stop_reasons else "",
            error=build_stop_error(self.title, failures) if failures else None,
            event_reason=self._final_state,
        )

    def needs_receipt(self, ending: Ending) -> bool:
        """Return whether to store a receipt.

        A receipt is stored if the run restarted a member, or if the run changed something and then failed.
        """
        has_failed = ending.state == "failed" or ending.error is not None
        return self._recorder.has_recorded_restart or (self.changed and has_failed)

    def build_receipt(self, ending: Ending, started_at: float, ended_at: float) -> Receipt:
        """Return the receipt that was collected during the update."""
        return self._recorder.record_update_end(ending.state, ending.code, ended_at, self.broker_figures)

    def add_concerns(self, concerns: Iterable[Reason]) -> None:
        """Add warnings to the receipt, which is part of the module's result."""
        self._recorder.add_warnings(concerns)
        self.result["receipt"] = self._recorder.receipt


def _describe_health(observation: Observation, health: Health, has_inherited_block: bool = True) -> Object:
    """Return the result's keys about health, without a warning about a block that this run will lift."""
    if health.healthy or not has_inherited_block:
        health = evaluation.remove_health_warning(health, "budget_closed")
    return {
        "summary": report.format_health_summary(observation, health),
        "healthy": health.healthy,
        "screen": report.build_status_screen(observation, health),
    }
