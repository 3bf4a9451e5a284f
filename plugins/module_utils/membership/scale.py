# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Another number of members, one at a time: what is refused, planned and done next. Pure."""

from __future__ import annotations

import typing as t

from ..cluster import content, history, members, names, pvc_findings
from ..cluster.members import check_no_update_in_progress
from ..cluster.model import Reason
from ..operation import notes, steps
from ..operation.away import AGE_SECONDS
from ..operation.model import Hold
from ..operation.notes import NOBODY, Scaling
from ..operation.steps import Action, Done, Look, Patch
from ..volumes import data_note
from . import joins, peers
from .joins import Goal, noted
from .shard_moves import NOTHING_TO_MOVE, ShardState


def note_of(look: Look) -> Scaling | None:
    """The note of a change that has not ended."""
    return notes.read(Scaling, look.sts.annotations, names.SCALING_ANNOTATION)


def coming(look: Look, goal: Goal) -> range:
    """The ordinals that the set is yet to get."""
    sts = look.sts
    return range(sts.first_ordinal + sts.replicas, sts.first_ordinal + goal.replicas)


def going(look: Look, goal: Goal) -> list[int]:
    """Those that it is to lose, the highest first."""
    return [m.ordinal for m in reversed(look.seen.members[goal.replicas :])]


def refusals(look: Look, goal: Goal) -> t.Iterator[Reason]:
    """Why nothing is begun; what was begun may have a member on its way, and waits for it."""
    note = note_of(look)
    if note is None:
        yield from steps.ill(look, going(look, goal))
        if look.sts.replicas == goal.replicas:
            return
        yield from filter(None, [content.find_ambiguous_surplus(look.seen)])
        yield from _of_the_set(look, goal)

    voters = max((len(group.voters) for group in look.verdict.groups), default=0)
    if goal.replicas == 1 and (
        voters > 1 or members.is_ordinal_running(look.seen, look.sts.first_ordinal + 1)
    ):
        yield Reason("replicas_too_few", "a second member votes, or is about to; none leaves a group of two")

    for ordinal in coming(look, goal):
        if note is None or ordinal not in (note.joining, note.leaving):
            yield from joins.taken(look, ordinal)

    if goal.by_copy and coming(look, goal):
        first = coming(look, goal)[0]
        yield from filter(
            None, [content.check_write_rate(look.roll.pace, look.seen.snapshot_behavior, first, AGE_SECONDS)]
        )
    if look.sts.replicas != goal.replicas:
        yield from joins.led_wrongly(look, going(look, goal))


def _of_the_set(look: Look, goal: Goal) -> t.Iterator[Reason]:
    yield from (Reason(each.reason, str(each)) for each in check_no_update_in_progress(look.seen))
    if history.has_unfinished_rollout(look.live):
        yield Reason("revisions_differ", "an update has not come to its end")
    if len(look.live["spec"].get("volumeClaimTemplates") or ()) != 1:
        yield Reason("no_claim_template", "only members with one volume each can come and go")
    if not peers.addresses(look, goal.replicas):
        text = f"ConfigMap {look.sts.config_map or '(none)'} does not list the members by their pods' names"
        yield Reason("peers_unknown", text)


def plan(look: Look, goal: Goal) -> list[str]:
    """Who comes and who goes."""
    sts, note = look.sts, note_of(look)
    if note is None and sts.replicas == goal.replicas:
        return []

    lines = [f"{sts.name}: from {sts.replicas} to {goal.replicas} members; nobody restarts, and writes go on"]
    if note:
        lines.append("what a run before this one has begun is brought to its end first")
    volume = "a copy of a whole voter's volume" if goal.by_copy else "an empty volume"
    lines += [f"{look.name(ordinal)}  joins on {volume}" for ordinal in coming(look, goal)]
    lines += [
        f"{look.name(ordinal)}  leaves, then stops; its volume is kept" for ordinal in going(look, goal)
    ]
    return lines


def decide(look: Look, goal: Goal, shards: ShardState = NOTHING_TO_MOVE) -> Action:
    """The next action."""
    sts, note = look.sts, note_of(look)
    if note is None:
        return _begin(look, goal)

    above = sts.first_ordinal + sts.replicas
    if joins.votes(look, above) and look.claim(above):
        line = f"{look.name(above)}  votes, and was scaled away by somebody: it starts again"
        return steps.patch_set(look, line, {}, replicas=sts.replicas + 1)

    on_its_way = max(note.joining, note.leaving)
    if on_its_way != NOBODY and above - on_its_way not in (0, 1):
        return Hold.of(Reason("scaled_back", f"somebody has scaled {sts.name} to {sts.replicas} meanwhile"))
    if not peers.has_shape(look, note.template):
        return Hold.of(Reason("foreign_change", "somebody has changed the pod template meanwhile; undo that"))

    if note.leaving != NOBODY:
        return joins.leave(look, note, shards)
    if note.joining != NOBODY:
        return joins.join(look, note, goal)

    if last := going(look, goal):
        line = f"{look.name(last[0])}  is to leave"
        return steps.unproven(look, last) or noted(look, note._replace(leaving=last[0]), line)
    return peers.update(look, goal.replicas) or steps.unproven(look) or _next(look, note, goal)


def _begin(look: Look, goal: Goal) -> Action:
    sts = look.sts
    if sts.replicas == goal.replicas:
        return Done(f"{sts.name} has {sts.replicas} members")
    if shut := steps.unproven(look, going(look, goal)):
        return shut
    if against := tuple(refusals(look, goal)):
        return Hold(against)

    note = {names.SCALING_ANNOTATION: notes.text(Scaling(sts.partition, peers.shape(look)))}
    guard = peers.guarded(look, max(goal.replicas, sts.replicas))
    return steps.patch_set(
        look, "the change is noted; the controller replaces no pod meanwhile", note, **guard
    )


def _next(look: Look, note: Scaling, goal: Goal) -> Action:
    """All that are there have proven themselves: one more comes, or it ends."""
    if not coming(look, goal):
        return _end(look, note)

    ordinal = coming(look, goal)[0]
    if against := tuple(joins.taken(look, ordinal)):
        return Hold(against)

    recorded = pvc_findings.read_pvc_record(look.sts.annotations) or {}
    recorded.pop(look.sts.pvc_name(ordinal), None)  # of whoever had this ordinal before
    line = f"{look.name(ordinal)}  is to join"
    return noted(
        look, note._replace(joining=ordinal), line, pvc_findings.build_pvc_record_annotation({}, recorded)
    )


def _end(look: Look, note: Scaling) -> Action:
    """The claims say how many members there are now, and the set on which claims they stand."""
    sts = look.sts
    for name, wrote in data_note.of_members(look.seen).items():
        claim = look.objects.get((steps.CLAIM, name))
        if claim and (patch := data_note.patch(claim, wrote)):
            return Patch(f"the claims say that there are {sts.replicas} members", claim, patch)

    own = pvc_findings.collect_pvc_bindings(m.pvc for m in look.seen.members if m.pvc)
    ended = {names.SCALING_ANNOTATION: None, **pvc_findings.build_pvc_record_annotation(sts.annotations, own)}
    at_rest = peers.guarded(look, sts.replicas if note.partition else 0)
    return steps.patch_set(look, "the change has ended", ended, **at_rest)
