# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The growth of volumes from its first look to its result."""

from __future__ import annotations

import contextlib
import typing as t
from dataclasses import replace

from ..aliases import Object, Say
from ..cluster.model import Reason, Usage
from ..cluster.observe import PURGED, Observer
from ..cluster.raft import Limits
from ..context import ModuleContext
from ..errors import Conflict, PcError, Refused, Unreachable, after, attempt, raise_first
from ..k8s import asked
from ..k8s.quantities import quantity
from ..operation import reconcile
from ..operation.lease import LazyLease, guard, unfinished_restore
from ..operation.model import Hold
from ..operation.reconcile import End, Ended, Loop
from ..progress import Progress
from ..upgrade.run import restart_one
from ..volumes import record, record_act
from ..volumes.observe import Storage
from ..wait import attempts
from . import act, plan
from .act import Expansion
from .decide import Goal, Memory, State, chosen, ordered, whole

SETTLE_SECONDS = 60.0  # a set that was made again finds its pods within seconds


def build_expansion(job: ModuleContext, goal: Goal, say: Say, check_lease: t.Callable[[], None]) -> Expansion:
    """What the loop is to carry out."""
    observer = Observer(job.kube, job.namespace, job.name, job.profile, measure=False)
    limits = Limits(job.params["max_lag"], job.profile.quorum_ack_stale_ms, 0)
    storage = Storage(job.kube, job.namespace, job.name)
    return Expansion(job.kube, storage, observer, limits, goal, say, check_lease)


def grown(job: ModuleContext, loop: Loop[State], expansion: Expansion, repaired: bool) -> dict[str, t.Any]:
    """The growth itself, from the first look on."""
    goal = expansion.goal
    for _attempt in attempts(SETTLE_SECONDS if repaired and not job.check_mode else 0.0, 1.0):
        look, refused = _first(job, expansion)
        if not refused:
            break
    template = chosen(look.claims)
    planned = plan.plan(look, goal)
    facts: Object = {
        "receipt_path": "",
        "concerns": [],
        "plan": planned,
        "repaired": repaired,
        "template": {"from": template.size if template else "", "to": goal.size},
    }
    small = template is None or quantity(template.size) != quantity(goal.size)
    needed = small or bool(planned) or not whole(look.claims)
    if needed:
        raise_first(unfinished_restore(job.kube, job.namespace, job.name))
        raise_first(refused)
        raise_first(_rehearsed(job, template.name if template else "", goal))
    if not (needed or repaired) or job.check_mode:
        told = "would have" if needed else "has"
        return {
            "changed": needed or repaired,
            "state": "planned" if job.check_mode else "done",
            "summary": f"every claim {told} {goal.size}",
            **facts,
            "claims": _claims(look, {}),
        }
    loop.lease.take()  # before the loop's first look, since it may have to be waited for
    began = job.kube.now()
    expansion.resumed = repaired
    ended = loop.run()
    facts |= {"changed": repaired or ended.writes > 0, "claims": _claims(ended.state, expansion.seconds)}
    return _told(job, ended, began, facts)


def _first(job: ModuleContext, expansion: Expansion) -> tuple[State, list[Refused]]:
    look = expansion.look(Memory(), False)
    quotas = job.kube.find("ResourceQuota", job.namespace).items
    return look, plan.refusals(look, expansion.goal, quotas)


def _rehearsed(job: ModuleContext, template: str, goal: Goal) -> list[Refused]:
    """What the API server would say to the set's deletion and to the new one."""
    live = job.kube.get("StatefulSet", job.name, job.namespace)
    if live is None:
        return []
    try:
        act.rehearse(job.kube, live, template, goal.size)
    except (Conflict, Unreachable):
        raise
    except PcError as exc:
        return [Refused(exc.reason, str(exc), exc.hint)]
    return []


def _claims(look: State, seconds: t.Mapping[str, float]) -> list[Object]:
    rows = []
    for claim in ordered(look.claims):
        measured = claim.usage.capacity if isinstance(claim.usage, Usage) else None
        row = {
            "claim": claim.name,
            "ordinal": claim.ordinal,
            "size": claim.size,
            "capacity": claim.capacity,
            "filesystem_bytes": measured,
        }
        rows.append({**row, "seconds": seconds.get(claim.name)})
    return rows


def _told(job: ModuleContext, ended: Ended[State], began: float, facts: Object) -> dict[str, t.Any]:
    """The result; a hold is a failure."""
    text = f"every claim has {facts['template']['to']}"
    if ended.writes:
        end = End.of("expand", began, ended.state.claims.at, ended.action, "done", text)
        kept = {name: facts[name] for name in ("plan", "claims", "template")}
        facts["receipt_path"], concerns = reconcile.record(job, end, kept)
        facts["concerns"] = [r.message for r in concerns]
    if isinstance(ended.action, Hold):
        raise reconcile.refusal("the growth", ended.action, facts)
    if ended.writes:
        facts["concerns"] += _recorded(job)
    return {**facts, "state": "done", "summary": text}


def _recorded(job: ModuleContext) -> list[str]:
    """Record which claims the members stand on, now that all are there; why that failed undoes no growth."""
    observer = Observer(job.kube, job.namespace, job.name, job.profile, measure=False, content=PURGED)
    found = attempt(Reason, record_act.record_claims, observer, job.check_mode)
    return [found.message] if isinstance(found, Reason) else record.warnings(found)


def expand_volumes(job: ModuleContext) -> dict[str, t.Any]:
    """Grow; a member whose file system does not while it is mounted is restarted, and it goes on."""
    want = job.params
    size = asked.size("size", want["size"])
    goal = Goal(size, want["stable_seconds"], want["step_timeout"], want["wait_patience"], want["measure"])
    while True:
        with after(changed=bool(goal.restarted)):
            try:
                done = _grown(job, goal)
                return {**done, "changed": done["changed"] or bool(goal.restarted)}
            except Refused as held:
                if held.reason != "resize_offline" or not want["restart"]:
                    raise
                ordinal = held.partial["reasons"][0]["member"]

        with after(changed=True):
            restart_one(job, ordinal)
        goal = replace(goal, restarted=goal.restarted | {ordinal})


def _grown(job: ModuleContext, goal: Goal) -> dict[str, t.Any]:
    """Finish what was begun, look, refuse; then grow."""
    progress = Progress(job.params["progress_file"])
    say = progress.say
    with contextlib.ExitStack() as stack:
        lease = LazyLease(job, "expand", stack, say)
        check_lease = guard(lease, progress)
        unfinished = act.pending(job.kube, job.namespace, job.name) is not None
        if unfinished and not job.check_mode:
            lease.take()
            unfinished = act.repair(job.kube, job.namespace, job.name, say, check_lease)
        expansion = build_expansion(job, goal, say, check_lease)  # now: the set itself says its profile
        loop = Loop(expansion, lease, progress)
        try:
            return grown(job, loop, expansion, unfinished)
        except PcError as exc:
            exc.partial["changed"] = bool(
                exc.partial.get("changed") or loop.writes or (unfinished and not job.check_mode)
            )
            raise
