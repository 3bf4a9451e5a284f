# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One run of a replacement: its plan, what it refuses, its loop, and its result."""

from __future__ import annotations

import time
import typing as t
from functools import cached_property

from ..aliases import Object
from ..cluster import names, shard_loss
from ..cluster.content import MIN_RATE_SAMPLE_SECONDS
from ..cluster.members import find_member
from ..cluster.model import Observation
from ..cluster.observe import Observer
from ..cluster.shard_loss import MessageLoss
from ..context import ModuleContext
from ..copies.seed_options import build_volume_copier, parse_discard_messages
from ..deploy import destroy
from ..errors import Refused, raise_first, report_changed_on_error
from ..operation import raft_membership
from ..operation.reconcile import LoopResult
from ..operation.run_context import RunContext
from ..operation.runner import Ending, Plan, Procedure, run_procedure
from ..operation.stepwise import read_step_options
from ..volumes import data_annotations_act
from . import checks, dead_node, dead_node_run, decide, message_shards, seed
from .act import Replacement, find_message_loss
from .model import ReplaceOptions, ReplaceState, RunHistory
from .progress import summarize_raft_groups


def build_replace_options(
    job: ModuleContext, ordinal: int, discard_volume: bool, source: int | None = None
) -> ReplaceOptions:
    """The goal that the options of ``SEED_SPEC`` mean for a member."""
    times, profile = read_step_options(job), job.profile
    return ReplaceOptions(
        ordinal,
        discard_volume,
        stable_seconds=times.stable_seconds,
        step_timeout=times.step_timeout,
        stuck_timeout=times.stuck_timeout,
        needs_explicit_join=bool(profile.add_learner_path),
        namespace=job.namespace,
        health_limits=times.health_limits,
        max_write_pause_seconds=job.params["pause_writes"],
        restart_downtime_ms=profile.restart_downtime_ms,
        server_syncs_writes=not profile.disk_flush_delay_seconds,
        source_ordinal=source,
        reconnect_seconds=profile.reconnect_seconds,
        discard_messages=ordinal in parse_discard_messages(job),
    )


def replace_member(job: ModuleContext, goal: ReplaceOptions, fill: str) -> dict[str, t.Any]:
    """The result of ``pc_replace_member``.

    :param fill: one of ``seed.FILLS``. :raises PcError: it was refused, or holds.
    """
    return run_procedure(_ReplaceProcedure(job, goal, fill))


class _ReplaceProcedure(Procedure[ReplaceState]):
    """One run of the replacement loop."""

    title = "the replacement"
    receipt_keys = ("member", "plan", "kept", "groups")

    def __init__(self, job: ModuleContext, goal: ReplaceOptions, fill: str) -> None:
        run = RunContext(job, "replace_member", blocks_evictions=True)
        super().__init__(run)
        self._ctx = job
        self._member_name = f"{job.name}-{goal.ordinal}"
        self._statefulset = job.kube.get("StatefulSet", job.name, job.namespace)
        self._replacement = Replacement(
            job.kube, run.observer, build_volume_copier(run, self._statefulset), goal, fill
        )
        self._message_loss_refusals: list[Refused] = []
        self._earlier_retained_volumes: list[str] = []

    @cached_property
    def _initial_state(self) -> ReplaceState:
        return _observe_with_write_rate(self._replacement)

    @property
    def _options(self) -> ReplaceOptions:
        """The first observation completes the goal, so read this only after ``_first``."""
        return self._replacement.options

    def plan(self) -> Plan:
        """List the steps that are left, and the messages that they would lose."""
        state, name = self._initial_state, self._ctx.name
        steps = checks.build_plan(state, self._options)
        loss = MessageLoss()
        if steps:
            loss, self._message_loss_refusals = _assess_message_loss(
                self.run.observer, state.observation, self._options
            )
        steps = [*message_shards.build_plan_steps(loss, name), *steps]

        volumes = self._earlier_retained_volumes = _find_earlier_retained_volumes(
            self._ctx, state, self._options
        )
        if volumes and steps:
            self.run.log(
                f"{self._member_name}  {len(volumes)} of its volumes are set aside already: {', '.join(volumes)}"
            )
        self.result |= {
            "member": self._member_name,
            "plan": steps,
            "concerns": shard_loss.format_plan_lines(loss, name),
            **_report_groups_and_volumes(state, self._options, volumes),
        }
        finished = checks.is_finished(state, self._options)
        summary = f"{self._member_name} {'is whole' if finished else 'would be replaced'}"
        return Plan(not finished, {"summary": summary}, state.observation.evictions_blocked)

    def check(self) -> None:
        """Check the preconditions, dry-run the writes, and show which messages are lost."""
        raise_first(
            [
                *checks.check_preconditions(self._initial_state, self._options, self._statefulset),
                *self._message_loss_refusals,
            ]
        )
        raise_first(self._replacement.dry_run(self._initial_state))
        for line in self.result["concerns"]:
            self.run.log(line)

    def start(self) -> Replacement:
        """Return the replacement."""
        return self._replacement

    def clean_up(self) -> None:
        """Let a source member that was stopped for the copy start again."""
        if not self.run.lease_lost_to:
            self._replacement.end_write_pause()

    def update_result(self, ended: LoopResult[ReplaceState]) -> None:
        """Report the member's raft groups and the volumes that were retained."""
        self.result |= _report_groups_and_volumes(ended.state, self._options, self._earlier_retained_volumes)

    def describe_end(self, ended: LoopResult[ReplaceState]) -> Ending:
        """Name the member and the retained volumes."""
        return Ending("undone" if ended.action.was_cancelled else "done", self._format_summary())

    def _format_summary(self) -> str:
        retained = "".join(f"; volume {each['volume']} is kept" for each in self.result["kept"])
        return f"{self._member_name} serves{retained}"

    def follow_up(self, ended: LoopResult[ReplaceState]) -> None:
        """Annotate the new PVC, and fail if another member is still missing records."""
        if ended.write_count:
            self.add_concerns(data_annotations_act.try_annotate_new_pvcs(self._ctx.new_observer()))
        for other in raft_membership.find_other_members_missing_records(
            self._options.ordinal, ended.state.observation
        ):
            hint = f"run ``replace_member`` for that one now: ``pc_ordinal={other.member}``"
            raise Refused(other.code, f"{self._format_summary()}; but {other.message}", hint)


def _observe_with_write_rate(replacement: Replacement) -> ReplaceState:
    """The look that a plan stands on: how a copy is made hangs on how fast is written."""
    look = replacement.observe_once(RunHistory())
    goal = replacement.options
    urgent = decide.read_replacement_record(look).source is not None
    if goal.use_seed and seed.wait_for_write_rate(look) and not urgent and not checks.is_finished(look, goal):
        time.sleep(MIN_RATE_SAMPLE_SECONDS)
        look = replacement.observe_once(look.history)
        replacement.write_rate = look.history.stability.write_rate
    return look


def _assess_message_loss(
    observer: Observer, seen: Observation, goal: ReplaceOptions
) -> tuple[MessageLoss, list[Refused]]:
    """Return which messages the replacement loses, and the refusal if the user has not confirmed that.

    A replacement that has already begun is not refused: the member is stopped by then, so it can no longer
    report which of its shards are empty.
    """
    m = find_member(seen, goal.ordinal)
    note = names.read_unfinished_replacement(seen.sts.annotations) if seen.sts else None
    if m is None or (note and (note.ordinal != goal.ordinal or note.phase == names.PHASE_RELEASED)):
        return MessageLoss(), []
    loss = find_message_loss(observer, seen, m)
    reasons = [] if note else message_shards.check_message_loss(loss, m, seen, goal)
    return loss, [Refused(reason.code, reason.message) for reason in reasons]


def _find_earlier_retained_volumes(job: ModuleContext, look: ReplaceState, goal: ReplaceOptions) -> list[str]:
    """Volumes that replacements before have set aside: those that a note names, and those that still name the
    member's claim.
    """
    sts, m = look.observation.sts, find_member(look.observation, goal.ordinal)
    note = names.read_unfinished_replacement(sts.annotations) if sts else None
    ours = m.pvc.volume if m and m.pvc else ""
    template = sts.pvc_template if sts else names.DEFAULT_PVC_TEMPLATE
    name = names.format_pvc_name(job.name, goal.ordinal, template)
    left = destroy.find_retained_volumes(job.kube, job.namespace, job.name, (template,))
    found = [volume for volume, claim in left.items() if claim == name and volume != ours]
    return list(dict.fromkeys([*found, *(note.volumes if note and note.ordinal == goal.ordinal else ())]))


def _report_groups_and_volumes(look: ReplaceState, goal: ReplaceOptions, before: list[str]) -> Object:
    sts = look.observation.sts
    return {
        "groups": summarize_raft_groups(look, goal),
        "kept": checks.list_retained_volumes(
            names.read_replacement(sts.annotations) if sts else None, before
        ),
    }


def replace_member_on_dead_node(job: ModuleContext, goal: ReplaceOptions, fill: str) -> dict[str, t.Any]:
    """The result of ``pc_replace_member`` with ``node_off``: a new volume only where its own will not do."""
    wanted = dead_node.DeadNodeOptions(
        goal.ordinal,
        job.params["node_off"],
        goal.health_limits,
        goal.discard_volume,
        stable_seconds=goal.stable_seconds,
        step_timeout=goal.step_timeout,
    )
    observer = job.new_observer()

    def check_messages(seen: Observation) -> list[Object]:
        loss, refusals = _assess_message_loss(observer, seen, goal)
        raise_first(refusals)
        return message_shards.build_plan_steps(loss, job.name)

    left, needs_volume = dead_node_run.evacuate_member(job, wanted, check_messages)
    if not needs_volume:
        return left

    with report_changed_on_error(changed=left["changed"]):
        done = replace_member(job, goal, fill)
    both = {name: [*left[name], *done[name]] for name in ("plan", "concerns")}
    return {**done, **both, "changed": left["changed"] or done["changed"]}
