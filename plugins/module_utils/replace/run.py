# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One run of a replacement: its plan, what it refuses, its loop, and its result."""

from __future__ import annotations

import contextlib
import time
import typing as t

from ..aliases import Object
from ..cluster import names, shard_loss
from ..cluster.content import MEASURE_SECONDS
from ..cluster.members import find, leaving
from ..cluster.model import Observation
from ..cluster.observe import Observer
from ..cluster.shard_loss import Loss
from ..context import ModuleContext
from ..copies.seed_options import copier_of, parse_discard_messages
from ..deploy import destroy
from ..errors import (
    PcError,
    Refused,
    after,
    raise_first,
)
from ..operation import raft_membership, reconcile
from ..operation.lease import LazyLease, guard, unfinished_restore
from ..operation.model import Hold
from ..operation.reconcile import End, Ended, Loop
from ..operation.stepper import times_of
from ..progress import Progress
from ..volumes import data_note_act
from . import checks, dead_node, dead_node_run, decide, messages, seed
from .act import Replacement, find_message_loss
from .model import Done, Goal, Memory, State
from .progress import groups


def goal_of(job: ModuleContext, ordinal: int, discard: bool, source: int | None = None) -> Goal:
    """The goal that the options of ``SEED_SPEC`` mean for a member."""
    times, profile = times_of(job), job.profile
    return Goal(
        ordinal,
        discard,
        times.stable_seconds,
        times.step_timeout,
        times.patience,
        taken_in=bool(profile.learner_path),
        namespace=job.namespace,
        limits=times.limits,
        pause_seconds=job.params["pause_writes"],
        away_ms=profile.away_ms,
        syncs=not profile.unwritten_seconds,
        source=source,
        cut_off_seconds=profile.cut_off_seconds,
        discard_messages=ordinal in parse_discard_messages(job),
    )


def replace_member(job: ModuleContext, goal: Goal, fill: str) -> dict[str, t.Any]:
    """The result of ``pc_replace_member``.

    :param fill: one of ``seed.FILLS``. :raises PcError: it was refused, or holds.
    """
    want = job.params
    observer = Observer(
        job.kube,
        job.namespace,
        job.name,
        job.profile,
        measure=False,
        leaving=leaving,
        records_installs=not job.check_mode,
    )
    progress = Progress(want["progress_file"])
    live = job.kube.get("StatefulSet", job.name, job.namespace)
    with contextlib.ExitStack() as stack:
        lease = LazyLease(job, "replace_member", stack, progress.say, closes=True)
        copier = copier_of(job, observer, live, progress.say, guard(lease, progress))
        replacement = Replacement(job.kube, observer, copier, goal, fill)
        loop = Loop(replacement, lease, progress)
        try:
            return _replaced(job, loop, replacement, live)
        except PcError as exc:
            exc.partial["changed"] = bool(exc.partial.get("changed") or loop.writes)
            raise
        finally:
            if not lease.lost:
                replacement.end_pause()


def _measured(replacement: Replacement) -> State:
    """The look that a plan stands on: how a copy is made hangs on how fast is written."""
    look = replacement.look(Memory())
    goal = replacement.goal
    urgent = decide.note_of(look).source is not None
    if goal.by_copy and seed.unmeasured(look) and not urgent and not checks.finished(look, goal):
        time.sleep(MEASURE_SECONDS)
        look = replacement.look(look.memory)
        replacement.pace = look.memory.roll.pace
    return look


def _replaced(
    job: ModuleContext, loop: Loop[State], replacement: Replacement, live: Object | None
) -> dict[str, t.Any]:
    """The replacement itself, from the first look on."""
    look = _measured(replacement)
    goal = replacement.goal
    planned = checks.plan(look, goal)
    loss, loss_refusals = _assess_messages(replacement.observer, look.seen, goal) if planned else (Loss(), [])
    planned = [*messages.build_plan_steps(loss, job.name), *planned]
    facts: Object = {
        "member": f"{job.name}-{goal.ordinal}",
        "plan": planned,
        "receipt_path": "",
        "concerns": shard_loss.format_plan_lines(loss, job.name),
    }
    before = _left(job, look, goal)
    if before and planned:
        loop.say(
            f"{facts['member']}  {len(before)} of its volumes are set aside already: {', '.join(before)}"
        )
    done = checks.finished(look, goal)
    if not done:
        raise_first(unfinished_restore(job.kube, job.namespace, job.name))
        raise_first([*checks.refusals(look, goal, live), *loss_refusals])
        raise_first(replacement.rehearse(look))
        for line in facts["concerns"]:
            loop.say(line)
    if done and look.seen.budget_closed and not job.check_mode:
        loop.lease.take()  # the run that was killed has left it so, and who has the Lease opens it in the end
    if done or job.check_mode:
        return {
            "changed": not done,
            "state": "planned" if job.check_mode else "done",
            "summary": f"{facts['member']} {'is whole' if done else 'would be replaced'}",
            **facts,
            **_facts(look, goal, before),
        }
    loop.lease.take()  # before the loop's first look, since it may have to be waited for
    began = job.kube.now()
    return _told(job, loop.run(), began, goal, facts, before)


def _assess_messages(observer: Observer, seen: Observation, goal: Goal) -> tuple[Loss, list[Refused]]:
    """Return which messages the replacement loses, and the refusal if the user has not confirmed that.

    A replacement that has already begun is not refused: the member is stopped by then, so it can no longer
    report which of its shards are empty.
    """
    m = find(seen, goal.ordinal)
    note = names.replacement_under_way(seen.set.annotations) if seen.set else None
    if m is None or (note and (note.ordinal != goal.ordinal or note.phase == names.RELEASED)):
        return Loss(), []
    loss = find_message_loss(observer, seen, m)
    reasons = [] if note else messages.check_loss(loss, m, seen, goal)
    return loss, [Refused(reason.code, reason.message) for reason in reasons]


def _left(job: ModuleContext, look: State, goal: Goal) -> list[str]:
    """Volumes that replacements before have set aside: those that a note names, and those that still name the
    member's claim.
    """
    sts, m = look.seen.set, find(look.seen, goal.ordinal)
    note = names.replacement_under_way(sts.annotations) if sts else None
    ours = m.claim.volume if m and m.claim else ""
    template = sts.claim_template if sts else names.TEMPLATE
    name = names.claim_name(job.name, goal.ordinal, template)
    left = destroy.left_behind(job.kube, job.namespace, job.name, (template,))
    found = [volume for volume, claim in left.items() if claim == name and volume != ours]
    return list(dict.fromkeys([*found, *(note.volumes if note and note.ordinal == goal.ordinal else ())]))


def _facts(look: State, goal: Goal, before: list[str]) -> Object:
    sts = look.seen.set
    return {
        "groups": groups(look, goal),
        "kept": checks.kept(names.read_replacement(sts.annotations) if sts else None, before),
    }


def _told(
    job: ModuleContext, ended: Ended[State], began: float, goal: Goal, facts: Object, before: list[str]
) -> dict[str, t.Any]:
    """The result; a hold is a failure."""
    facts = {**facts, **_facts(ended.state, goal, before), "changed": ended.writes > 0}
    undone = isinstance(ended.action, Done) and ended.action.undone
    state = "undone" if undone else "done"
    kept = "".join(f"; volume {each['volume']} is kept" for each in facts["kept"])
    text = f"{facts['member']} serves{kept}"
    if ended.writes:
        end = End.of("replace_member", began, ended.state.seen.at, ended.action, state, text)
        facts["receipt_path"], concerns = reconcile.record(
            job, end, {name: facts[name] for name in ("member", "plan", "kept", "groups")}
        )
        if not isinstance(ended.action, Hold):
            observer = Observer(job.kube, job.namespace, job.name, job.profile, measure=False)
            concerns += data_note_act.note_new(observer)
        facts["concerns"] = [*facts["concerns"], *(r.message for r in concerns)]
    if isinstance(ended.action, Hold):
        raise reconcile.refusal("the replacement", ended.action, facts)

    for left in raft_membership.others_incomplete(goal.ordinal, ended.state.seen):
        way_out = f"run ``replace_member`` for that one now: ``pc_ordinal={left.member}``"
        raise Refused(left.code, f"{text}; but {left.message}", way_out, partial={**facts, "state": state})
    return {**facts, "state": state, "summary": text}


def from_dead_node(job: ModuleContext, goal: Goal, fill: str) -> dict[str, t.Any]:
    """The result of ``pc_replace_member`` with ``node_off``: a new volume only where its own will not do."""
    wanted = dead_node.Goal(
        goal.ordinal,
        job.params["node_off"],
        goal.stable_seconds,
        goal.step_timeout,
        goal.limits,
        goal.discard,
    )
    observer = Observer(job.kube, job.namespace, job.name, job.profile, measure=False)

    def check_messages(seen: Observation) -> list[Object]:
        loss, refusals = _assess_messages(observer, seen, goal)
        raise_first(refusals)
        return messages.build_plan_steps(loss, job.name)

    left, needs_volume = dead_node_run.leave(job, wanted, check_messages)
    if not needs_volume:
        return left

    with after(changed=left["changed"]):
        done = replace_member(job, goal, fill)
    both = {name: [*left[name], *done[name]] for name in ("plan", "concerns")}
    return {**done, **both, "changed": left["changed"] or done["changed"]}
