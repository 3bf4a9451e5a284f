# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a volume replacement: plans it, checks its preconditions, runs the loop and builds the result."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import Refused, call_or_return_failure, raise_first, report_changed_on_error
from ...base.run_guard import sleep
from ...cluster import names
from ...cluster.health import evaluation
from ...cluster.health.content import MIN_RATE_SAMPLE_SECONDS, WriteRate
from ...cluster.members import find_member, is_pod_ready_at_ordinal
from ...cluster.model import Member, Observation, Reason
from ...cluster.observe import Observer
from ...cluster.volumes import shard_loss
from ...cluster.volumes.model import PersistentVolumeView, parse_persistent_volume
from ...cluster.volumes.shard_loss import MessageLoss
from ...cluster.volumes.shard_survey import read_shards_with_offsets
from ...copies.seed_options import build_volume_copier, parse_discard_messages_option
from ...engine import raft_membership
from ...engine.context import ModuleContext
from ...engine.loop import Ending, Iteration, LoopOperation, LoopResult
from ...engine.messages.message_watch import warn_before_stopping
from ...engine.model import Stability
from ...engine.new_pods.new_pod_check import check_member_restart
from ...engine.observers import create_observer, create_operation_observer
from ...engine.operation import Plan, run_operation
from ...engine.raft_membership import ignore_unfinished_operation_problems
from ...engine.restarts.restart_costs import read_replay_ms
from ...engine.stepwise import read_step_options
from ...engine.volumes import data_annotations_act
from ...records.names import format_pvc_name
from ...records.state_annotations import PHASE_HELD, PHASE_RELEASED
from ...server import calls
from ..destroy import cluster_objects
from . import checks, dead_node, dead_node_run, decide, message_shards, seed
from .act import ReplacementExecutor, find_message_loss
from .model import Action, Replaced, ReplaceOptions, ReplaceState, RunHistory
from .progress import LoggedProgress, build_progress_lines, summarize_raft_groups


def build_replace_options(
    ctx: ModuleContext, ordinal: int, discard_volume: bool, source: int | None = None
) -> ReplaceOptions:
    """Return the options for replacing one member's volume, built from the module's parameters.

    The module must define the options in ``SEED_SPEC``.

    :param source: the ordinal of the member whose volume is copied; None chooses the best member.
    """
    step_options, profile = read_step_options(ctx), ctx.profile
    return ReplaceOptions(
        ordinal,
        discard_volume,
        stable_seconds=step_options.stable_seconds,
        step_timeout=step_options.step_timeout,
        stuck_timeout=step_options.stuck_timeout,
        needs_explicit_join=bool(profile.add_learner_path),
        namespace=ctx.namespace,
        health_limits=step_options.health_limits,
        source_ordinal=source,
        reconnect_seconds=profile.reconnect_seconds,
        discard_messages=ordinal in parse_discard_messages_option(ctx),
    )


def replace_member(ctx: ModuleContext, options: ReplaceOptions, fill_mode: str) -> dict[str, t.Any]:
    """Replace a member's volume, and return the result of ``pc_replace_member``.

    :param fill_mode: one of ``seed.FILL_MODES``.
    :raises PcError: a precondition failed, or the replacement stopped.
    """
    return run_operation(VolumeReplacement(ctx, options, fill_mode))


class VolumeReplacement(LoopOperation[ReplaceState]):
    """Replaces one member's volume."""

    name = "replace_member"
    title = "the replacement"
    blocks_evictions = True
    options: ReplaceOptions  # each observation sets whether a volume is copied
    final_action_types = (Replaced,)
    poll_interval_seconds = 0.5
    receipt_keys = ("member", "plan", "kept", "groups")
    final_keys = ("kept", "groups")
    _executor: ReplacementExecutor

    def __init__(self, ctx: ModuleContext, options: ReplaceOptions, fill_mode: str) -> None:
        super().__init__(ctx)
        self.options = options
        self._fill_mode = fill_mode
        self._observer = create_operation_observer(ctx)
        self._member_name = f"{ctx.name}-{options.ordinal}"
        self._write_rate = WriteRate()  # measured while planning
        self._auto_chose_seed: bool | None = None  # the choice for fill mode ``auto``; None until it is made
        self._logged_progress = LoggedProgress()
        self._message_loss_refusals: list[Refused] = []
        self._earlier_retained_volumes: list[str] = []

    def plan(self) -> Plan:
        """Return the remaining steps of the replacement, including any loss of messages."""
        ctx, statefulset_name = self.ctx, self.ctx.name
        self._statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
        copier = build_volume_copier(ctx, self._statefulset, copies_files=self._fill_mode == seed.FILL_FILES)
        self._executor = ReplacementExecutor(ctx.kube, self._observer, copier, self.options)
        self._auto_chose_seed, self._message_loss_refusals = None, []
        state = self._initial_state = self._observe_and_measure_write_rate()

        steps = checks.build_replacement_plan(state, self.options)
        loss = MessageLoss()
        if steps:
            loss, self._message_loss_refusals = _assess_message_loss(
                self._observer, state.observation, self.options
            )
        steps = [*message_shards.build_message_loss_plan_steps(loss, statefulset_name), *steps]

        volumes = self._earlier_retained_volumes = _find_earlier_retained_volumes(
            self.ctx, state, self.options
        )
        if volumes and steps:
            self.ctx.log(
                f"{self._member_name}  PersistentVolumes that this member used before still exist:"
                f" {', '.join(volumes)}"
            )
        self.result |= {
            "member": self._member_name,
            "plan": steps,
            "concerns": shard_loss.format_message_loss_lines(loss, statefulset_name),
            **_summarize_raft_groups_and_retained_volumes(state, self.options, volumes),
        }
        is_finished = checks.is_replacement_finished(state, self.options)
        summary = (
            f"The volume of member {self._member_name}"
            f" {'has already been replaced' if is_finished else 'would be replaced'}."
        )
        return Plan(not is_finished, {"summary": summary}, state.observation.evictions_blocked)

    def _observe_and_measure_write_rate(self) -> ReplaceState:
        """Observe the cluster. Before a volume is cloned, also measure the write rate, which must be low."""
        ctx, state = self.ctx, self._observe_once(RunHistory())
        replay_ms = read_replay_ms(ctx.kube, ctx.namespace, state.observation, ctx.profile)
        options = self.options = self._executor.options = replace(
            self.options, replay_seconds=replay_ms / 1000
        )
        if (
            options.use_seed
            and seed.wait_for_write_rate_measurement(state)
            and not checks.is_replacement_finished(state, options)
        ):
            sleep(MIN_RATE_SAMPLE_SECONDS)
            state = self._observe_once(state.history)
            self._write_rate = state.history.stability.write_rate
        return state

    def check(self) -> None:
        """Check the preconditions, dry-run the writes and log any loss."""
        raise_first(self._list_failed_preconditions())
        raise_first(self._executor.dry_run(self._initial_state))
        for line in self.result["concerns"]:
            self.ctx.log(line)
        warn_before_stopping(self.ctx, self._initial_state.observation, [self.options.ordinal])

    def _list_failed_preconditions(self) -> list[Refused]:
        return [
            *checks.check_preconditions(self._initial_state, self.options, self._statefulset),
            *self._message_loss_refusals,
            *self._check_new_pod(),
        ]

    def _check_new_pod(self) -> list[Refused]:
        """Return why a working member could not start again. The repair of a member that is down passes."""
        ordinal = self.options.ordinal
        will_stop = any(step["step"] == "stop" for step in self.result["plan"])
        if not (will_stop and is_pod_ready_at_ordinal(self._initial_state.observation, ordinal)):
            return []
        return check_member_restart(self.ctx, [ordinal], keeps_volume=False)

    def start(self) -> None:
        """Start to count the broker's failed writes."""
        self.write_watch.start(self._initial_state.observation)

    def observe(self, previous: Iteration[ReplaceState] | None) -> ReplaceState:
        """Observe the cluster, and keep the timers and counters of the previous iteration."""
        if previous is None:
            return self._observe_once(RunHistory(Stability(write_rate=self._write_rate)))
        state = self._observe_once(previous.state.history, previous.did_write, self._executor.last_call_error)
        self._executor.last_call_error = ""
        return state

    def _observe_once(
        self, history: RunHistory, did_write: bool = False, call_error: str = ""
    ) -> ReplaceState:
        """Read the cluster, evaluate its health and return the new state.

        This also sets the option that depends on the cluster: whether a volume is copied.
        """
        observation = self._observer.observe()
        health = ignore_unfinished_operation_problems(
            evaluation.evaluate_health(observation, self.options.health_limits)
        )
        member = find_member(observation, self.options.ordinal)
        record = names.parse_replacement_annotation(observation.sts.annotations) if observation.sts else None
        state = ReplaceState(
            observation,
            health,
            self._read_volume(member.pvc.volume if member and member.pvc else ""),
            history,
            self._read_volume(record.seed if record else ""),
        )

        is_stopped = (
            member is not None and member.pod is None and message_shards.can_keep_member_stopped(member)
        )
        if (
            member
            and is_stopped
            and record
            and (record.ordinal, record.phase) == (member.ordinal, PHASE_HELD)
        ):
            state = replace(
                state, shard_placement=read_shards_with_offsets(self._observer, observation, [member.id])
            )

        self.options = self._executor.options = replace(
            self.options, use_seed=self._should_clone_volume(state)
        )
        return replace(
            state, history=decide.update_run_history(history, state, self.options, did_write, call_error)
        )

    def _should_clone_volume(self, state: ReplaceState) -> bool:
        """Return whether the member should get a clone of a healthy volume instead of an empty volume.

        The answer applies to a replacement that starts now.
        """
        target = decide.find_member_to_replace(state, self.options)
        if target is None:
            return False
        choice = seed.should_clone_volume(self._fill_mode, target.membership, state.observation, state.health)
        if choice is None and self._auto_chose_seed is None:
            self._auto_chose_seed = self._is_cloning_useful_and_possible(state, target.membership.member)
        return bool(self._auto_chose_seed if choice is None else choice)

    def _is_cloning_useful_and_possible(self, state: ReplaceState, member: Member) -> bool:
        if self._observer.profile.identity_files:  # such a server cannot start with another member's data
            return False
        if seed.does_cloning_depend_on_data_size(
            member, state.observation, state.health
        ) and self._is_data_small(state, member):
            return False

        return not self._executor.copier.dry_run(state, member)

    def _is_data_small(self, state: ReplaceState, member: Member) -> bool:
        """Return whether the cluster's records take less than ``LARGE_DATA_BYTES``; False if unknown.

        The size is measured on a member other than ``member``.
        """
        observer = self._observer
        for other in state.observation.members:
            if other.ordinal != member.ordinal and other.pod and other.raft:
                record_bytes = calls.measure_record_bytes(
                    self.ctx.kube, observer.namespace, other.pod.name, observer.profile
                )
                return record_bytes is not None and record_bytes < seed.LARGE_DATA_BYTES
        return False

    def _read_volume(self, name: str) -> PersistentVolumeView | Reason | None:
        """Return a PersistentVolume, None if it does not exist, or the Reason why it cannot be read."""
        response = (
            call_or_return_failure(Reason, self.ctx.kube.get, "PersistentVolume", name) if name else None
        )
        return parse_persistent_volume(response) if isinstance(response, dict) else response

    def decide(self, state: ReplaceState) -> Action:
        """Return the next action of the replacement."""
        return decide.decide_next_replacement_action(state, self.options)

    def report_progress(self, state: ReplaceState, action: Action) -> None:
        """Log whatever has changed about the member since the last line."""
        self._logged_progress, lines = build_progress_lines(
            self._logged_progress, state, self.options, action
        )
        for line in lines:
            self.ctx.log(line)

    def apply(self, action: Action, state: ReplaceState) -> bool:
        """Carry out one write or one request to the raft leader. Return False if the request failed."""
        return self._executor.apply(action, state)

    def wait_for_next_iteration(self, iteration: Iteration[ReplaceState]) -> Iteration[ReplaceState]:
        """Block until a pod changes or the poll interval ends. Return immediately after a write."""
        if not iteration.did_write:
            version = iteration.state.observation.pods_resource_version
            self.ctx.kube.wait_for_change("Pod", self.ctx.namespace, version, self.poll_interval_seconds)
        return iteration

    def update_result(self, outcome: LoopResult[ReplaceState]) -> None:
        """Report the member's raft groups and the volumes that were retained."""
        self.result |= _summarize_raft_groups_and_retained_volumes(
            outcome.state, self.options, self._earlier_retained_volumes
        )

    def describe_end(self, outcome: LoopResult[ReplaceState]) -> Ending:
        """Return the replacement's outcome, with a summary that names the member and the retained volumes."""
        return Ending("undone" if outcome.action.was_cancelled else "done", self._format_summary())

    def _format_summary(self) -> str:
        retained = "".join(
            f" PersistentVolume {entry['volume']} is retained." for entry in self.result["kept"]
        )
        return f"Member {self._member_name} is serving.{retained}"

    def follow_up(self, outcome: LoopResult[ReplaceState]) -> None:
        """Annotate the new PVC, and fail if another member is still missing records."""
        if outcome.write_count:
            self.add_concerns(data_annotations_act.try_finish_new_pvcs(create_observer(self.ctx)))
        for reason in raft_membership.find_missing_data_on_other_members(
            self.options.ordinal, outcome.state.observation
        ):
            hint = f"Run the ``replace_member`` playbook again now, with ``pc_ordinal={reason.member}``."
            message = (
                f"{self._format_summary()} However, another member also needs a new volume: {reason.message}"
            )
            raise Refused(reason.code, message, hint)


def _assess_message_loss(
    observer: Observer, observation: Observation, options: ReplaceOptions
) -> tuple[MessageLoss, list[Refused]]:
    """Return the messages that the replacement would lose, and an error unless the user accepted the loss.

    There is no error for a replacement that has already started. The member is stopped by then, so it can no
    longer report which of its shards are empty.
    """
    member = find_member(observation, options.ordinal)
    record = names.read_unfinished_replacement(observation.sts.annotations) if observation.sts else None
    if member is None or (record and (record.ordinal != options.ordinal or record.phase == PHASE_RELEASED)):
        return MessageLoss(), []
    loss = find_message_loss(observer, observation, member)
    reasons = [] if record else message_shards.check_message_loss(loss, member, observation, options)
    return loss, [reason.to_error() for reason in reasons]


def _find_earlier_retained_volumes(
    ctx: ModuleContext, state: ReplaceState, options: ReplaceOptions
) -> list[str]:
    """Return the names of the member's old PersistentVolumes that still exist.

    The names come from the StatefulSet's replacement annotation, and from old volumes whose claimRef names
    the member's PVC.
    """
    sts, member = state.observation.sts, find_member(state.observation, options.ordinal)
    record = names.read_unfinished_replacement(sts.annotations) if sts else None
    current_volume = member.pvc.volume if member and member.pvc else ""
    template = sts.pvc_template if sts else names.DEFAULT_PVC_TEMPLATE
    member_pvc_name = format_pvc_name(ctx.name, options.ordinal, template)
    pvc_by_volume = cluster_objects.find_retained_volumes(ctx.kube, ctx.namespace, ctx.name, (template,))
    old_volumes = [
        volume
        for volume, pvc_name in pvc_by_volume.items()
        if pvc_name == member_pvc_name and volume != current_volume
    ]
    return list(
        dict.fromkeys(
            [*old_volumes, *(record.volumes if record and record.ordinal == options.ordinal else ())]
        )
    )


def _summarize_raft_groups_and_retained_volumes(
    state: ReplaceState, options: ReplaceOptions, earlier_volumes: list[str]
) -> Object:
    sts = state.observation.sts
    return {
        "groups": summarize_raft_groups(state, options),
        "kept": checks.list_retained_volumes(
            names.parse_replacement_annotation(sts.annotations) if sts else None, earlier_volumes
        ),
    }


def replace_member_on_dead_node(
    ctx: ModuleContext, options: ReplaceOptions, fill_mode: str
) -> dict[str, t.Any]:
    """Move a member off a powered-off node, and return the result of ``pc_replace_member``.

    The option ``node_off`` names the node. The member gets a new volume only if it cannot keep its current
    volume.
    """
    dead_node_options = dead_node.DeadNodeOptions(
        options.ordinal,
        ctx.options.node_off or "",
        options.health_limits,
        options.discard_volume,
        stable_seconds=options.stable_seconds,
        step_timeout=options.step_timeout,
    )
    observer = create_observer(ctx)

    def check_messages(observation: Observation) -> list[Object]:
        loss, refusals = _assess_message_loss(observer, observation, options)
        raise_first(refusals)
        return message_shards.build_message_loss_plan_steps(loss, ctx.name)

    evacuation = dead_node_run.NodeEvacuation(ctx, dead_node_options, check_messages)
    evacuation_result = run_operation(evacuation)
    if not evacuation.needs_new_volume:
        return evacuation_result

    with report_changed_on_error(changed=evacuation_result["changed"]):
        replacement_result = replace_member(ctx, options, fill_mode)
    merged_lists = {key: [*evacuation_result[key], *replacement_result[key]] for key in ("plan", "concerns")}
    return {
        **replacement_result,
        **merged_lists,
        "changed": evacuation_result["changed"] or replacement_result["changed"],
    }
