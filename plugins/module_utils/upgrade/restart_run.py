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
from .run import build_upgrade_options, run_rollout, validate_timing_options

STATE_BY_OPERATION = {"restart": "restarting", "drain": "draining"}  # what the StatefulSet says meanwhile


def restart_members(job: ModuleContext) -> dict[str, t.Any]:
    """Look, then restart members, or those of some nodes."""
    want, progress = job.params, job.progress
    if want["nodes"] is not None and not want["nodes"]:
        raise BadInput("nodes", [], "names no node", "name those that are to be free of members: ``pc_node``")
    if want["nodes"] and want["ordinal"] is not None:
        raise BadInput(
            "ordinal", want["ordinal"], "goes with a restart, and a drain has nodes", "leave it out"
        )
    validate_timing_options(job)

    operation = "drain" if want["nodes"] else "restart"
    if not job.check_mode:  # whoever is at work is named, and not what it makes of the members
        with run_with_lease(job, operation):
            pass
    live = require_statefulset(job.kube, job.namespace, job.name)
    seen, verdict = stage.observe_settled_health(job, records_installs=not job.check_mode)
    return (_run_drain if want["nodes"] else _run_restart)(job, InitialState(live, seen, verdict), progress)


class InitialState(t.NamedTuple):
    """The cluster before anything is done."""

    statefulset: Object  # the StatefulSet as the API server has it
    observation: Observation
    health: Health


def _run_restart(job: ModuleContext, before: InitialState, progress: Progress) -> dict[str, t.Any]:
    seen, ordinal = before.observation, job.params["ordinal"]
    meant = restart.select_ordinals(seen, ordinal)
    what = "all" if ordinal is None else str(ordinal)
    done = restart.list_already_restarted(seen, what)
    chosen = restart.plan_restart(seen, what, [each for each in meant if each not in done])
    raise_first(
        [
            *checks.check_members_schedulable(seen, chosen.list_pending_ordinals(seen)),
            *_check_preconditions(job, before, chosen),
        ]
    )
    if chosen.is_resumed:
        whom = ", ".join(map(str, done)) or "nobody"
        progress.log(f"goes on with the restart that was begun; restarted within the last hour: {whom}")
    return _plan_and_restart_pods(job, before, chosen, "restart", progress)


def _run_drain(job: ModuleContext, before: InitialState, progress: Progress) -> dict[str, t.Any]:
    """Restart who is on these nodes, which take nobody back."""
    seen, cordon = before.observation, job.params["cordon"]
    names = sorted(set(job.params["nodes"]))
    around = read_node_layout(job.kube, before.statefulset, seen)
    moves = drain.plan_member_moves(around, names)
    chosen = restart.plan_restart(seen, f"on:{','.join(names)}", [move.ordinal for move in moves])
    there = [name for name in names if name in around.nodes]  # one may have gone since it was begun
    refusals = drain.check_drain_preconditions(
        job.name, around, there if chosen.is_resumed else names, cordon, moves
    )
    raise_first([*refusals, *(_check_preconditions(job, before, chosen) if moves else ())])

    cordoned = cordon and _cordon_nodes(job, around, there)
    if not moves and not chosen.is_resumed:
        return _build_nothing_to_drain_result(before, names, cordoned)
    if chosen.is_resumed:
        progress.log("goes on with the drain that was begun")
    for line in drain.format_move_plan(job.name, moves):
        progress.log(line)
    with report_changed_on_error(changed=cordoned):
        done = _plan_and_restart_pods(job, before, chosen, "drain", progress)
    done = {**done, "changed": cordoned or done["changed"], "moves": [move._asdict() for move in moves]}
    return (
        done
        if job.check_mode
        else {**done, "free": _verify_drained_nodes(job, before.statefulset, names, done, progress)}
    )


def _check_preconditions(
    job: ModuleContext, before: InitialState, chosen: restart.RestartPlan
) -> list[Refused]:
    """Why a member that goes would not come back as it is, or the others could not do without it.

    What was begun may have a member away, and waits for it.
    """
    as_it_is = stage.StagedTemplate(before.statefulset, before.statefulset, {})
    going = [
        m for m in before.observation.members if m.ordinal in chosen.list_pending_ordinals(before.observation)
    ]
    return [
        *members.check_no_update_in_progress(before.observation),
        *stage.check_pods_can_start(job.kube, as_it_is),
        *(() if chosen.is_resumed else checks.check_cluster_health(before.observation, before.health, going)),
    ]


def _plan_and_restart_pods(
    job: ModuleContext, before: InitialState, chosen: restart.RestartPlan, operation: str, progress: Progress
) -> dict[str, t.Any]:
    """Say who goes and what it costs, and go."""
    seen, sts = before.observation, before.observation.sts
    image, config_map, template = (sts.image, sts.config_map, sts.template_hash) if sts else ("", "", "")
    costs = read_restart_costs(job.kube, job.namespace, seen, job.profile, config_map)
    going = chosen.list_pending_ordinals(seen)
    plan = forecast.build_plan(
        seen, before.health, image, "leader_last", costs, job.profile.client_impact_warning, going
    )
    for line in forecast.format_plan(plan):
        progress.log(line)

    # what an update has left to do is done; else the strategy is not a restart's to change
    rest = job.params["rest_partition"]
    aim = replace(
        build_upgrade_options(job, leader_last=True, max_updated_members=None),
        rest_partition=rest if rest or history.has_unfinished_rollout(before.statefulset) else None,
        required_template_digest=template,
    )
    return {
        **run_rollout(job, lambda _first: aim, STATE_BY_OPERATION[operation], operation, chosen),
        "plan": plan,
    }


def _cordon_nodes(job: ModuleContext, around: drain.NodeLayout, names: t.Iterable[str]) -> bool:
    """Let these nodes take no new pods; True where one of them did."""
    taking = [name for name in names if drain.is_node_schedulable(around, name)]
    patch = {"spec": {"unschedulable": True}}
    for name in taking:
        job.kube.merge_patch("Node", "", name, patch, dry_run=True)
    for name in taking if not job.check_mode else ():
        job.kube.merge_patch("Node", "", name, patch)
    return bool(taking)


def _build_nothing_to_drain_result(
    before: InitialState, names: list[str], cordoned: bool
) -> dict[str, t.Any]:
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
        "summary": report.format_health_summary(before.observation, before.health),
        "healthy": before.health.healthy,
    }


def _verify_drained_nodes(
    job: ModuleContext, live: Object, names: list[str], done: Object, progress: Progress
) -> list[str]:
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
