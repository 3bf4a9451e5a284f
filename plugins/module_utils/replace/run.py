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
from . import checks, dead_node, dead_node_run, decide, messages, seed
from .act import Replacement, find_message_loss
from .model import Goal, Memory, State
from .progress import groups


def goal_of(job: ModuleContext, ordinal: int, discard: bool, source: int | None = None) -> Goal:
    """The goal that the options of ``SEED_SPEC`` mean for a member."""
    times, profile = read_step_options(job), job.profile
    return Goal(
        ordinal,
        discard,
        stable_seconds=times.stable_seconds,
        step_timeout=times.step_timeout,
        stuck_timeout=times.stuck_timeout,
        taken_in=bool(profile.add_learner_path),
        namespace=job.namespace,
        limits=times.health_limits,
        pause_seconds=job.params["pause_writes"],
        away_ms=profile.restart_downtime_ms,
        syncs=not profile.disk_flush_delay_seconds,
        source=source,
        cut_off_seconds=profile.reconnect_seconds,
        discard_messages=ordinal in parse_discard_messages(job),
    )


def replace_member(job: ModuleContext, goal: Goal, fill: str) -> dict[str, t.Any]:
    """The result of ``pc_replace_member``.

    :param fill: one of ``seed.FILLS``. :raises PcError: it was refused, or holds.
    """
    return run_procedure(_Replace(job, goal, fill))


class _Replace(Procedure[State]):
    """One run of the replacement loop."""

    title = "the replacement"
    receipt_keys = ("member", "plan", "kept", "groups")

    def __init__(self, job: ModuleContext, goal: Goal, fill: str) -> None:
        run = RunContext(job, "replace_member", blocks_evictions=True)
        super().__init__(run)
        self._job = job
        self._member = f"{job.name}-{goal.ordinal}"
        self._statefulset = job.kube.get("StatefulSet", job.name, job.namespace)
        self._replacement = Replacement(
            job.kube, run.observer, build_volume_copier(run, self._statefulset), goal, fill
        )
        self._loss_refusals: list[Refused] = []
        self._earlier_volumes: list[str] = []

    @cached_property
    def _first(self) -> State:
        return _measured(self._replacement)

    @property
    def _goal(self) -> Goal:
        """The first observation completes the goal, so read this only after ``_first``."""
        return self._replacement.options

    def plan(self) -> Plan:
        """List the steps that are left, and the messages that they would lose."""
        state, name = self._first, self._job.name
        steps = checks.plan(state, self._goal)
        loss = MessageLoss()
        if steps:
            loss, self._loss_refusals = _assess_messages(self.run.observer, state.seen, self._goal)
        steps = [*messages.build_plan_steps(loss, name), *steps]

        volumes = self._earlier_volumes = _left(self._job, state, self._goal)
        if volumes and steps:
            self.run.log(
                f"{self._member}  {len(volumes)} of its volumes are set aside already: {', '.join(volumes)}"
            )
        self.result |= {
            "member": self._member,
            "plan": steps,
            "concerns": shard_loss.format_plan_lines(loss, name),
            **_facts(state, self._goal, volumes),
        }
        finished = checks.finished(state, self._goal)
        summary = f"{self._member} {'is whole' if finished else 'would be replaced'}"
        return Plan(not finished, {"summary": summary}, state.seen.evictions_blocked)

    def check(self) -> None:
        """Check the preconditions, dry-run the writes, and show which messages are lost."""
        raise_first([*checks.refusals(self._first, self._goal, self._statefulset), *self._loss_refusals])
        raise_first(self._replacement.rehearse(self._first))
        for line in self.result["concerns"]:
            self.run.log(line)

    def start(self) -> Replacement:
        """Return the replacement."""
        return self._replacement

    def clean_up(self) -> None:
        """Let a source member that was stopped for the copy start again."""
        if not self.run.lease_lost_to:
            self._replacement.end_pause()

    def update_result(self, ended: LoopResult[State]) -> None:
        """Report the member's raft groups and the volumes that were retained."""
        self.result |= _facts(ended.state, self._goal, self._earlier_volumes)

    def describe_end(self, ended: LoopResult[State]) -> Ending:
        """Name the member and the retained volumes."""
        return Ending("undone" if ended.action.undone else "done", self._format_summary())

    def _format_summary(self) -> str:
        retained = "".join(f"; volume {each['volume']} is kept" for each in self.result["kept"])
        return f"{self._member} serves{retained}"

    def follow_up(self, ended: LoopResult[State]) -> None:
        """Annotate the new PVC, and fail if another member is still missing records."""
        if ended.write_count:
            self.add_concerns(data_annotations_act.try_annotate_new_pvcs(self._job.new_observer()))
        for other in raft_membership.find_other_members_missing_records(self._goal.ordinal, ended.state.seen):
            hint = f"run ``replace_member`` for that one now: ``pc_ordinal={other.member}``"
            raise Refused(other.code, f"{self._format_summary()}; but {other.message}", hint)


def _measured(replacement: Replacement) -> State:
    """The look that a plan stands on: how a copy is made hangs on how fast is written."""
    look = replacement.look(Memory())
    goal = replacement.options
    urgent = decide.note_of(look).source is not None
    if goal.by_copy and seed.unmeasured(look) and not urgent and not checks.finished(look, goal):
        time.sleep(MIN_RATE_SAMPLE_SECONDS)
        look = replacement.look(look.memory)
        replacement.pace = look.memory.roll.write_rate
    return look


def _assess_messages(observer: Observer, seen: Observation, goal: Goal) -> tuple[MessageLoss, list[Refused]]:
    """Return which messages the replacement loses, and the refusal if the user has not confirmed that.

    A replacement that has already begun is not refused: the member is stopped by then, so it can no longer
    report which of its shards are empty.
    """
    m = find_member(seen, goal.ordinal)
    note = names.read_unfinished_replacement(seen.sts.annotations) if seen.sts else None
    if m is None or (note and (note.ordinal != goal.ordinal or note.phase == names.PHASE_RELEASED)):
        return MessageLoss(), []
    loss = find_message_loss(observer, seen, m)
    reasons = [] if note else messages.check_loss(loss, m, seen, goal)
    return loss, [Refused(reason.code, reason.message) for reason in reasons]


def _left(job: ModuleContext, look: State, goal: Goal) -> list[str]:
    """Volumes that replacements before have set aside: those that a note names, and those that still name the
    member's claim.
    """
    sts, m = look.seen.sts, find_member(look.seen, goal.ordinal)
    note = names.read_unfinished_replacement(sts.annotations) if sts else None
    ours = m.pvc.volume if m and m.pvc else ""
    template = sts.pvc_template if sts else names.DEFAULT_PVC_TEMPLATE
    name = names.format_pvc_name(job.name, goal.ordinal, template)
    left = destroy.find_retained_volumes(job.kube, job.namespace, job.name, (template,))
    found = [volume for volume, claim in left.items() if claim == name and volume != ours]
    return list(dict.fromkeys([*found, *(note.volumes if note and note.ordinal == goal.ordinal else ())]))


def _facts(look: State, goal: Goal, before: list[str]) -> Object:
    sts = look.seen.sts
    return {
        "groups": groups(look, goal),
        "kept": checks.kept(names.read_replacement(sts.annotations) if sts else None, before),
    }


def from_dead_node(job: ModuleContext, goal: Goal, fill: str) -> dict[str, t.Any]:
    """The result of ``pc_replace_member`` with ``node_off``: a new volume only where its own will not do."""
    wanted = dead_node.Goal(
        goal.ordinal,
        job.params["node_off"],
        goal.limits,
        goal.discard,
        stable_seconds=goal.stable_seconds,
        step_timeout=goal.step_timeout,
    )
    observer = job.new_observer()

    def check_messages(seen: Observation) -> list[Object]:
        loss, refusals = _assess_messages(observer, seen, goal)
        raise_first(refusals)
        return messages.build_plan_steps(loss, job.name)

    left, needs_volume = dead_node_run.leave(job, wanted, check_messages)
    if not needs_volume:
        return left

    with report_changed_on_error(changed=left["changed"]):
        done = replace_member(job, goal, fill)
    both = {name: [*left[name], *done[name]] for name in ("plan", "concerns")}
    return {**done, **both, "changed": left["changed"] or done["changed"]}
