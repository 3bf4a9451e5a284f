# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a volume replacement: plans it, checks its preconditions, runs the loop and builds the result."""

from __future__ import annotations

import time
import typing as t
from dataclasses import replace
from functools import cached_property

from ..aliases import Object
from ..cluster import names, shard_loss
from ..cluster.content import MIN_RATE_SAMPLE_SECONDS
from ..cluster.members import find_member, is_pod_ready_at_ordinal
from ..cluster.model import Observation
from ..cluster.observe import Observer
from ..cluster.shard_loss import MessageLoss
from ..context import ModuleContext
from ..copies.seed_options import build_volume_copier, parse_discard_messages_option
from ..definition.new_pod_check import check_member_restart
from ..destroy import cluster_objects
from ..errors import Refused, raise_first, report_changed_on_error
from ..observers import create_observer, create_operation_observer
from ..operation import raft_membership
from ..operation.lock import ClusterLock
from ..operation.message_watch import warn_before_stopping
from ..operation.reconcile import LoopResult
from ..operation.restart_costs import read_replay_ms
from ..operation.runner import Ending, Plan, Procedure, run_procedure
from ..operation.stepwise import read_step_options
from ..records.state_annotations import PHASE_RELEASED
from ..volumes import data_annotations_act
from . import checks, dead_node, dead_node_run, message_shards, seed
from .act import VolumeReplacement, find_message_loss
from .model import ReplaceOptions, ReplaceState, RunHistory
from .progress import summarize_raft_groups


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
    return run_procedure(_ReplaceProcedure(ctx, options, fill_mode))


class _ReplaceProcedure(Procedure[ReplaceState]):
    """One run of a volume replacement, from its plan to the module's result."""

    title = "the replacement"
    receipt_keys = ("member", "plan", "kept", "groups")
    final_keys = ("kept", "groups")

    def __init__(self, ctx: ModuleContext, options: ReplaceOptions, fill_mode: str) -> None:
        super().__init__(ClusterLock(ctx, "replace_member", blocks_evictions=True))
        self._observer = create_operation_observer(ctx)
        self._ctx = ctx
        self._member_name = f"{ctx.name}-{options.ordinal}"
        self._statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
        copier = build_volume_copier(ctx, self._statefulset, copies_files=fill_mode == seed.FILL_FILES)
        self._replacement = VolumeReplacement(ctx.kube, self._observer, copier, options, fill_mode)
        self._message_loss_refusals: list[Refused] = []
        self._earlier_retained_volumes: list[str] = []

    @cached_property
    def _initial_state(self) -> ReplaceState:
        return _observe_cluster_and_measure_write_rate(self._replacement)

    @property
    def _options(self) -> ReplaceOptions:
        """The replacement's current options.

        Some options are filled in by the first observation, so read ``_initial_state`` before this property.
        """
        return self._replacement.options

    def plan(self) -> Plan:
        """Return the remaining steps of the replacement, including any loss of messages."""
        state, statefulset_name = self._initial_state, self._ctx.name
        steps = checks.build_replacement_plan(state, self._options)
        loss = MessageLoss()
        if steps:
            loss, self._message_loss_refusals = _assess_message_loss(
                self._observer, state.observation, self._options
            )
        steps = [*message_shards.build_message_loss_plan_steps(loss, statefulset_name), *steps]

        volumes = self._earlier_retained_volumes = _find_earlier_retained_volumes(
            self._ctx, state, self._options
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
            **_summarize_raft_groups_and_retained_volumes(state, self._options, volumes),
        }
        is_finished = checks.is_replacement_finished(state, self._options)
        summary = (
            f"The volume of member {self._member_name}"
            f" {'has already been replaced' if is_finished else 'would be replaced'}."
        )
        return Plan(not is_finished, {"summary": summary}, state.observation.evictions_blocked)

    def check(self) -> None:
        """Check the preconditions, dry-run the writes and log any loss."""
        raise_first(self._list_failed_preconditions())
        raise_first(self._replacement.dry_run(self._initial_state))
        for line in self.result["concerns"]:
            self.ctx.log(line)
        warn_before_stopping(self._ctx, self._initial_state.observation, [self._options.ordinal])

    def _list_failed_preconditions(self) -> list[Refused]:
        return [
            *checks.check_preconditions(self._initial_state, self._options, self._statefulset),
            *self._message_loss_refusals,
            *self._check_new_pod(),
        ]

    def _check_new_pod(self) -> list[Refused]:
        """Return why a working member could not start again. The repair of a member that is down passes."""
        ordinal = self._options.ordinal
        will_stop = any(step["step"] == "stop" for step in self.result["plan"])
        if not (will_stop and is_pod_ready_at_ordinal(self._initial_state.observation, ordinal)):
            return []
        return check_member_restart(self._ctx, [ordinal], keeps_volume=False)

    def start(self) -> VolumeReplacement:
        """Return the operation that replaces the volume. The reconcile loop then runs it."""
        self.write_watch.start(self._initial_state.observation)
        return self._replacement

    def update_result(self, loop_result: LoopResult[ReplaceState]) -> None:
        """Report the member's raft groups and the volumes that were retained."""
        self.result |= _summarize_raft_groups_and_retained_volumes(
            loop_result.state, self._options, self._earlier_retained_volumes
        )

    def describe_end(self, loop_result: LoopResult[ReplaceState]) -> Ending:
        """Return the replacement's outcome, with a summary that names the member and the retained volumes."""
        return Ending("undone" if loop_result.action.was_cancelled else "done", self._format_summary())

    def _format_summary(self) -> str:
        retained = "".join(
            f" PersistentVolume {entry['volume']} is retained." for entry in self.result["kept"]
        )
        return f"Member {self._member_name} is serving.{retained}"

    def follow_up(self, loop_result: LoopResult[ReplaceState]) -> None:
        """Annotate the new PVC, and fail if another member is still missing records."""
        if loop_result.write_count:
            self.add_concerns(data_annotations_act.try_finish_new_pvcs(create_observer(self._ctx)))
        for reason in raft_membership.find_missing_data_on_other_members(
            self._options.ordinal, loop_result.state.observation
        ):
            hint = f"Run the ``replace_member`` playbook again now, with ``pc_ordinal={reason.member}``."
            message = (
                f"{self._format_summary()} However, another member also needs a new volume: {reason.message}"
            )
            raise Refused(reason.code, message, hint)


def _observe_cluster_and_measure_write_rate(replacement: VolumeReplacement) -> ReplaceState:
    """Observe the cluster for planning, and return its state.

    If a volume will be cloned, also measure the write rate, which must be low enough for a copy.
    """
    state = replacement.observe_once(RunHistory())
    observer = replacement.observer
    replay_ms = read_replay_ms(observer.kube, observer.namespace, state.observation, observer.profile)
    options = replacement.options = replace(replacement.options, replay_seconds=replay_ms / 1000)
    if (
        options.use_seed
        and seed.wait_for_write_rate_measurement(state)
        and not checks.is_replacement_finished(state, options)
    ):
        time.sleep(MIN_RATE_SAMPLE_SECONDS)
        state = replacement.observe_once(state.history)
        replacement.write_rate = state.history.stability.write_rate
    return state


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
    member_pvc_name = names.format_pvc_name(ctx.name, options.ordinal, template)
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
        ctx.params["node_off"],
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

    evacuation_result, needs_new_volume = dead_node_run.evacuate_member(
        ctx, dead_node_options, check_messages
    )
    if not needs_new_volume:
        return evacuation_result

    with report_changed_on_error(changed=evacuation_result["changed"]):
        replacement_result = replace_member(ctx, options, fill_mode)
    merged_lists = {key: [*evacuation_result[key], *replacement_result[key]] for key in ("plan", "concerns")}
    return {
        **replacement_result,
        **merged_lists,
        "changed": evacuation_result["changed"] or replacement_result["changed"],
    }
