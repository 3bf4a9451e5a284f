#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_restart
short_description: Restarts members as they are, one at a time, each behind proof
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - Makes the pods of members anew from the template that they have, through the same gates as
    M(robustmq.placement_center.pc_partition_step). Nothing of the template changes, so no revision is added.
  - Whoever leads most raft groups goes last, and a member that is broken first, where a new pod may cure it.
  - A pod is deleted with its UID as the precondition. The StatefulSet says which pods were to go, so that a
    run that follows within the hour one that was killed restarts nobody twice.
  - With O(nodes) only the members go that are on these, to other nodes. It refuses before anything is
    changed where one of them could go nowhere. A node that has no member is well (V(node_without_member)).
  - Nobody else may evict a member meanwhile - the cluster's disruption budget is closed. Where a run was
    killed the next operation opens it.
  - The update strategy stays as it is, unless O(rest_partition) gives it another partition.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
  - robustmq.placement_center.lag
  - robustmq.placement_center.steps
options:
  ordinal:
    description: Restart this member alone.
    type: int
  nodes:
    description: Names of nodes that are to be free of members. They must take no new pods, or O(cordon) be
      set.
    type: list
    elements: str
  cordon:
    description: Cordon these nodes first. They stay so.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Every member once
  robustmq.placement_center.pc_restart:
    namespace: robustmq

- name: Have a node free of members, so that it can be patched
  robustmq.placement_center.pc_restart:
    namespace: robustmq
    nodes: [worker-3]
    cordon: true

- name: What would it cost?
  robustmq.placement_center.pc_restart:
    namespace: robustmq
  check_mode: true
  register: planned
"""

RETURN = r"""
state:
  description: V(done), V(paused), or V(held); in check mode V(planned).
  type: str
  returned: always
next_action:
  description: In check mode, what would be done first.
  type: str
  returned: check mode
plan:
  description: Who goes when, what it is expected to cost, and in C(notes) what no order spares.
  type: dict
  returned: success
moves:
  description: Of a drain, the members that had to leave, and the nodes that would take each. With C(bound)
    another would take its pod, and none reaches its volume.
  type: list
  elements: dict
  returned: when O(nodes) is given
  sample: [{"ordinal": 2, "node": "worker-3", "to": ["worker-1", "worker-4"], "bound": false}]
free:
  description: Of a drain, the nodes that have no member now.
  type: list
  elements: str
  returned: when O(nodes) is given
receipt:
  description: What each step took, caused and cost, as M(robustmq.placement_center.pc_partition_step) has it.
  type: dict
  returned: always
receipt_path:
  description: The file that holds it; empty where nothing was done, none was wanted, or none could be
    written.
  type: str
  returned: always
  sample: /var/tmp/receipts/robustmq/placement-center/20260101T000000.000Z-restart-1a2b3c.json
summary:
  description: The verdict at the end, in one sentence.
  type: str
  returned: always
healthy:
  description: Nothing speaks against the cluster's health at the end.
  type: bool
  returned: always
reason:
  description: Stable code of the refusal, hold or failure; without one V(node_without_member).
  type: str
  returned: failure, or no member was there
"""

import typing as t
from dataclasses import replace

from ansible_collections.robustmq.placement_center.plugins.module_utils.aliases import Object
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import history, report, views
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.dress import LABELS_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Observation,
    Reason,
    Verdict,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.raft import Limits
from ansible_collections.robustmq.placement_center.plugins.module_utils.context import ModuleContext
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import (
    BadInput,
    Refused,
    after,
    raise_first,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import live_set
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import run
from ansible_collections.robustmq.placement_center.plugins.module_utils.nodes import drain
from ansible_collections.robustmq.placement_center.plugins.module_utils.nodes.observe import surroundings
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.lease import Lease
from ansible_collections.robustmq.placement_center.plugins.module_utils.progress import Progress
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade import (
    checks,
    forecast,
    restart,
    stage,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.costs import read_costs
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.run import (
    STEP_SPEC,
    check_times,
    goal_of,
    roll,
    would_do,
)

SPEC: dict[str, t.Any] = {
    "ordinal": {"type": "int"},
    "nodes": {"type": "list", "elements": "str"},
    "cordon": {"type": "bool", "default": False},
    **STEP_SPEC,
    **LABELS_SPEC,
}
STATES = {"restart": "restarting", "drain": "draining"}  # what the StatefulSet says meanwhile


def work(job: ModuleContext) -> dict[str, t.Any]:
    """Look, then restart members, or those of some nodes."""
    want, progress = job.params, Progress(job.params["progress_file"])
    if want["nodes"] is not None and not want["nodes"]:
        raise BadInput("nodes", [], "names no node", "name those that are to be free of members: ``pc_node``")
    if want["nodes"] and want["ordinal"] is not None:
        raise BadInput(
            "ordinal", want["ordinal"], "goes with a restart, and a drain has nodes", "leave it out"
        )
    check_times(job)

    operation = "drain" if want["nodes"] else "restart"
    if not job.check_mode:  # whoever is at work is named, and not what it makes of the members
        with Lease(job.kube, job.namespace, job.name, operation, tell=progress.say):
            pass
    live = live_set(job.kube, job.namespace, job.name)
    limits = Limits(want["max_lag"], job.profile.quorum_ack_stale_ms, want["min_free_percent"])
    seen, verdict = stage.look(
        job.kube, job.namespace, job.name, job.profile, limits, records_installs=not job.check_mode
    )
    return (_drain if want["nodes"] else _restart)(job, Before(live, seen, verdict), progress)


class Before(t.NamedTuple):
    """The cluster before anything is done."""

    live: Object  # the StatefulSet as the API server has it
    seen: Observation
    verdict: Verdict


def _restart(job: ModuleContext, before: Before, progress: Progress) -> dict[str, t.Any]:
    seen, ordinal = before.seen, job.params["ordinal"]
    meant = restart.members_of(seen, ordinal)
    what = "all" if ordinal is None else str(ordinal)
    done = restart.had_their_turn(seen, what)
    chosen = restart.begin(seen, what, [each for each in meant if each not in done])
    raise_first([*checks.nowhere_to_go(seen, chosen.left(seen)), *_refusals(job, before, chosen)])
    if chosen.begun:
        whom = ", ".join(map(str, done)) or "nobody"
        progress.say(f"goes on with the restart that was begun; restarted within the last hour: {whom}")
    return _go(job, before, chosen, "restart", progress)


def _drain(job: ModuleContext, before: Before, progress: Progress) -> dict[str, t.Any]:
    """Restart who is on these nodes, which take nobody back."""
    seen, cordon = before.seen, job.params["cordon"]
    names = sorted(set(job.params["nodes"]))
    around = surroundings(job.kube, before.live, seen)
    moves = drain.moves(around, names)
    chosen = restart.begin(seen, f"on:{','.join(names)}", [move.ordinal for move in moves])
    there = [name for name in names if name in around.nodes]  # one may have gone since it was begun
    refusals = drain.refusals(job.name, around, there if chosen.begun else names, cordon, moves)
    raise_first([*refusals, *(_refusals(job, before, chosen) if moves else ())])

    cordoned = cordon and _cordon(job, around, there)
    if not moves and not chosen.begun:
        return _nobody_there(before, names, cordoned)
    if chosen.begun:
        progress.say("goes on with the drain that was begun")
    for line in drain.lines(job.name, moves):
        progress.say(line)
    with after(changed=cordoned):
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
        *checks.update_under_way(before.seen),
        *stage.unable(job.kube, as_it_is),
        *(() if chosen.begun else checks.unhealthy(before.seen, before.verdict, going)),
    ]


def _go(
    job: ModuleContext, before: Before, chosen: restart.Restart, operation: str, progress: Progress
) -> dict[str, t.Any]:
    """Say who goes and what it costs, and go."""
    seen, sts = before.seen, before.seen.set
    image, config_map, template = (sts.image, sts.config_map, sts.template) if sts else ("", "", "")
    costs = read_costs(job.kube, job.namespace, seen, job.profile, config_map)
    going = chosen.left(seen)
    plan = forecast.plan(seen, before.verdict, image, "leader_last", costs, job.profile.clients_feel, going)
    for line in forecast.lines(plan):
        progress.say(line)

    # what an update has left to do is done; else the strategy is not a restart's to change
    rest = job.params["rest_partition"]
    aim = replace(
        goal_of(job, leader_last=True, most=None),
        rest=rest if rest or history.unfinished(before.live) else None,
        template=template,
    )
    if job.check_mode:
        return {**would_do(job, lambda _first: aim, chosen), "plan": plan}
    return {**roll(job, lambda _first: aim, STATES[operation], operation, chosen), "plan": plan}


def _cordon(job: ModuleContext, around: drain.Surroundings, names: t.Iterable[str]) -> bool:
    """Let these nodes take no new pods; True where one of them did."""
    taking = [name for name in names if drain.takes_pods(around, name)]
    patch = {"spec": {"unschedulable": True}}
    for name in taking:
        job.kube.merge("Node", "", name, patch, dry_run=True)
    for name in taking if not job.check_mode else ():
        job.kube.merge("Node", "", name, patch)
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
        "summary": report.summary(before.seen, before.verdict),
        "healthy": before.verdict.healthy,
    }


def _free(job: ModuleContext, live: Object, names: list[str], done: Object, progress: Progress) -> list[str]:
    """The nodes on which no member is now.

    :raises Refused: somebody has opened one that was free.
    """
    pods = views.owned(job.kube.find("Pod", job.namespace).items, live).values()
    taken = {pod["spec"].get("nodeName") for pod in pods}
    free = [name for name in names if name not in taken]
    if free:
        progress.say(f"free of members: {', '.join(free)}")
    if done["state"] == "done" and free != names:
        again = ", ".join(name for name in names if name in taken)
        raise Refused("node_open", f"a member has come back to {again}: somebody has opened it", partial=done)
    return free


def main() -> None:
    """Entry point."""
    run(work, SPEC)


if __name__ == "__main__":
    main()
