# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One call of ``pc_restart``: restarts members one at a time, or moves them off some nodes."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..aliases import Object
from ..cluster import history, members, report, views
from ..cluster.model import Health, Observation, Reason
from ..context import ModuleContext
from ..errors import BadInput, Refused, raise_first, report_changed_on_error
from ..k8s.client import require_statefulset
from ..nodes import drain
from ..nodes.observe import read_node_layout
from ..operation.restart_costs import read_restart_costs
from ..operation.run_context import run_with_lease
from ..progress import Progress
from . import checks, forecast, restart, stage
from .run import check_times, goal_of, roll

STATES = {"restart": "restarting", "drain": "draining"}  # what the StatefulSet says meanwhile


def restart_members(job: ModuleContext) -> dict[str, t.Any]:
    """Look, then restart members, or those of some nodes."""
    want, progress = job.params, job.progress
    if want["nodes"] is not None and not want["nodes"]:
        raise BadInput("nodes", [], "names no node", "name those that are to be free of members: ``pc_node``")
    if want["nodes"] and want["ordinal"] is not None:
        raise BadInput(
            "ordinal", want["ordinal"], "goes with a restart, and a drain has nodes", "leave it out"
        )
    check_times(job)

    operation = "drain" if want["nodes"] else "restart"
    if not job.check_mode:  # whoever is at work is named, and not what it makes of the members
        with run_with_lease(job, operation):
            pass
    live = require_statefulset(job.kube, job.namespace, job.name)
    seen, verdict = stage.look(job, records_installs=not job.check_mode)
    return (_drain if want["nodes"] else _restart)(job, Before(live, seen, verdict), progress)


class Before(t.NamedTuple):
    """The cluster before anything is done."""

    live: Object  # the StatefulSet as the API server has it
    seen: Observation
    verdict: Health


def _restart(job: ModuleContext, before: Before, progress: Progress) -> dict[str, t.Any]:
    seen, ordinal = before.seen, job.params["ordinal"]
    meant = restart.members_of(seen, ordinal)
    what = "all" if ordinal is None else str(ordinal)
    done = restart.had_their_turn(seen, what)
    chosen = restart.begin(seen, what, [each for each in meant if each not in done])
    raise_first([*checks.nowhere_to_go(seen, chosen.left(seen)), *_refusals(job, before, chosen)])
    if chosen.begun:
        whom = ", ".join(map(str, done)) or "nobody"
        progress.log(f"goes on with the restart that was begun; restarted within the last hour: {whom}")
    return _go(job, before, chosen, "restart", progress)


def _drain(job: ModuleContext, before: Before, progress: Progress) -> dict[str, t.Any]:
    """Restart who is on these nodes, which take nobody back."""
    seen, cordon = before.seen, job.params["cordon"]
    names = sorted(set(job.params["nodes"]))
    around = read_node_layout(job.kube, before.live, seen)
    moves = drain.plan_member_moves(around, names)
    chosen = restart.begin(seen, f"on:{','.join(names)}", [move.ordinal for move in moves])
    there = [name for name in names if name in around.nodes]  # one may have gone since it was begun
    refusals = drain.check_drain_preconditions(
        job.name, around, there if chosen.begun else names, cordon, moves
    )
    raise_first([*refusals, *(_refusals(job, before, chosen) if moves else ())])

    cordoned = cordon and _cordon(job, around, there)
    if not moves and not chosen.begun:
        return _nobody_there(before, names, cordoned)
    if chosen.begun:
        progress.log("goes on with the drain that was begun")
    for line in drain.format_move_plan(job.name, moves):
        progress.log(line)
    with report_changed_on_error(changed=cordoned):
        done = _go(job, before, chosen, "drain", progress)
    done = {**done, "changed": cordoned or done["changed"], "moves": [move._asdict() for move in moves]}
    return done if job.check_mode else {**done, "free": _free(job, before.live, names, done, progress)}


def _refusals(job: ModuleContext, before: Before, chosen: restart.Restart) -> list[Refused]:
    """Why a member that goes would not come back as it is, or the others could not do without it.

    What was begun may have a member away, and waits for it.
    """
    as_it_is = stage.Staged(before.live, before.live, {})
    going = [m for m in before.seen.members if m.ordinal in chosen.left(before.seen)]
    return [
        *members.check_no_update_in_progress(before.seen),
        *stage.unable(job.kube, as_it_is),
        *(() if chosen.begun else checks.unhealthy(before.seen, before.verdict, going)),
    ]


def _go(
    job: ModuleContext, before: Before, chosen: restart.Restart, operation: str, progress: Progress
) -> dict[str, t.Any]:
    """Say who goes and what it costs, and go."""
    seen, sts = before.seen, before.seen.sts
    image, config_map, template = (sts.image, sts.config_map, sts.template_hash) if sts else ("", "", "")
    costs = read_restart_costs(job.kube, job.namespace, seen, job.profile, config_map)
    going = chosen.left(seen)
    plan = forecast.plan(
        seen, before.verdict, image, "leader_last", costs, job.profile.client_impact_warning, going
    )
    for line in forecast.lines(plan):
        progress.log(line)

    # what an update has left to do is done; else the strategy is not a restart's to change
    rest = job.params["rest_partition"]
    aim = replace(
        goal_of(job, leader_last=True, most=None),
        rest=rest if rest or history.has_unfinished_rollout(before.live) else None,
        template=template,
    )
    return {**roll(job, lambda _first: aim, STATES[operation], operation, chosen), "plan": plan}


def _cordon(job: ModuleContext, around: drain.NodeLayout, names: t.Iterable[str]) -> bool:
    """Let these nodes take no new pods; True where one of them did."""
    taking = [name for name in names if drain.is_node_schedulable(around, name)]
    patch = {"spec": {"unschedulable": True}}
    for name in taking:
        job.kube.merge_patch("Node", "", name, patch, dry_run=True)
    for name in taking if not job.check_mode else ():
        job.kube.merge_patch("Node", "", name, patch)
    return bool(taking)


def _nobody_there(before: Before, names: list[str], cordoned: bool) -> dict[str, t.Any]:
    nobody = Reason("node_without_member", f"no member is on {', '.join(names)}")
    return {
        "changed": cordoned,
        "state": "done",
        "reason": nobody.code,
        "msg": nobody.message,
        "free": names,
        "moves": [],
        "plan": {},
        "receipt": {},
        "receipt_path": "",
        "summary": report.format_health_summary(before.seen, before.verdict),
        "healthy": before.verdict.healthy,
    }


def _free(job: ModuleContext, live: Object, names: list[str], done: Object, progress: Progress) -> list[str]:
    """The nodes on which no member is now.

    :raises Refused: somebody has opened one that was free.
    """
    pods = views.find_owned_pods(job.kube.list_objects("Pod", job.namespace).items, live).values()
    taken = {pod["spec"].get("nodeName") for pod in pods}
    free = [name for name in names if name not in taken]
    if free:
        progress.log(f"free of members: {', '.join(free)}")
    if done["state"] == "done" and free != names:
        again = ", ".join(name for name in names if name in taken)
        raise Refused(
            "node_open", f"a member has come back to {again}: somebody has opened it", partial_result=done
        )
    return free
