# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a node that is off out of service, and waits until a member has left it."""

from __future__ import annotations

import contextlib
import time
import typing as t
from dataclasses import replace

from ..aliases import Object
from ..cluster.model import Observation
from ..cluster.observe import Observer
from ..cluster.places import OUT_OF_SERVICE, out_of_service
from ..cluster.verdict import judge
from ..context import ModuleContext
from ..errors import PcError, Refused
from ..k8s.client import live_set
from ..nodes.observe import surroundings
from ..operation import model, reconcile
from ..operation.lease import LazyLease
from ..operation.model import Hold, Stability, Wait
from ..operation.reconcile import End, Loop, Operation, Pass
from ..progress import Progress
from . import dead_node
from .dead_node import Done, Evict, Goal, State, Taint

TAINT = {"key": OUT_OF_SERVICE, "value": "nodeshutdown", "effect": "NoExecute"}


class Departure(Operation[State]):
    """Of one member from a node that is off."""

    ends = (Done,)
    pause = 1.0
    goal: Goal

    def __init__(self, job: ModuleContext, goal: Goal) -> None:
        self.job = job
        self.goal = goal
        self._observer = Observer(job.kube, job.namespace, job.name, job.profile, measure=False)
        self._waits_for = ""

    def observe(self, before: Pass[State] | None) -> State:
        """The members, and after them the nodes: the taint stands on their newest word."""
        job = self.job
        live = live_set(job.kube, job.namespace, job.name)
        seen = self._observer.look()
        look = State(
            seen, judge(seen, self.goal.limits), surroundings(job.kube, live, seen), live["spec"]["template"]
        )

        earlier = before.state.roll if before else Stability()
        tracked = model.track(earlier, seen, look.verdict)
        roll = model.gained(earlier, tracked, dead_node.facts(look, self.goal), bool(before and before.wrote))
        watched = model.watched(before.state.watched, seen.at - before.state.at) if before else 0.0
        return replace(look, roll=roll, watched=watched)

    def decide(self, state: State) -> t.Any:
        """See ``dead``."""
        return dead_node.decide(state, self.goal)

    def lines(self, state: State, action: t.Any) -> t.Iterator[str]:
        """The taint, and each new thing that is waited for."""
        if isinstance(action, Taint):
            yield f"node {self.goal.node} is taken out of service"
        if isinstance(action, Wait) and action.reasons[0].code != self._waits_for:
            self._waits_for = action.reasons[0].code
            yield f"waits: {self._waits_for}: {action.reasons[0].message}"

    def act(self, action: Taint | Evict, state: State) -> bool:
        """One write."""
        if isinstance(action, Taint):
            self.taint(action.node)
        else:
            meta = {"name": action.pod.name, "namespace": self.job.namespace, "uid": action.pod.uid}
            self.job.kube.delete({"kind": "Pod", "metadata": meta})
        return True

    def taint(self, node: Object, dry_run: bool = False) -> None:
        """:raises Conflict: the node has changed since it was read, as it does when it is back."""
        patch = {
            "metadata": {} if dry_run else {"resourceVersion": node["metadata"]["resourceVersion"]},
            "spec": {"taints": [*(node["spec"].get("taints") or ()), TAINT]},
        }
        self.job.kube.merge("Node", "", self.goal.node, patch, dry_run)

    def idle(self, done: Pass[State]) -> Pass[State]:
        """Nobody says when a node stays silent."""
        time.sleep(0 if done.wrote else self.pause)
        return done


class Left(t.NamedTuple):
    """How it has ended: a module's result, which is not the last word where the member ``needs_volume``."""

    result: Object
    needs_volume: bool = False


def leave(job: ModuleContext, goal: Goal, check_messages: t.Callable[[Observation], list[Object]]) -> Left:
    """Have the member leave the node.

    :param check_messages: called before any write if the member cannot keep its volume. It returns plan
        steps about the messages that are lost, or raises Refused.
    :raises PcError: the node lives, is another's, or the last; or it holds.
    """
    departure = Departure(job, goal)
    look = departure.observe(None)
    if reason := dead_node.refusal(look, goal):
        raise Refused(reason.code, reason.message)
    message_steps = [] if dead_node.keeps_volume(look, goal) else check_messages(look.seen)
    if not out_of_service(node := look.around.nodes[goal.node]):
        departure.taint(node, dry_run=True)

    member = f"{job.name}-{goal.ordinal}"
    plan = dead_node.plan(look, goal, member)
    back = f"once it has been started anew: ``kubectl taint node {goal.node} {OUT_OF_SERVICE}-``"
    facts: Object = {"member": member, "plan": plan, "groups": [], "kept": [], "receipt_path": ""}
    facts["concerns"] = [f"node {goal.node} stays out of service; {back}"]
    if job.check_mode:
        summary = f"{member} {'would leave' if plan else 'has left'} node {goal.node}"
        facts["plan"] = [*message_steps, *plan]  # in a real run the replacement reports them
        return Left({**facts, "changed": bool(plan), "state": "planned", "summary": summary})
    return _run(departure, facts, look.seen.budget_closed)


def _run(departure: Departure, facts: Object, closed: bool) -> Left:
    job = departure.job
    progress = Progress(job.params["progress_file"])
    began = job.kube.now()
    with contextlib.ExitStack() as stack:
        loop = Loop(departure, LazyLease(job, "replace_member", stack, progress.say, closes=True), progress)
        if closed:  # by a run that was killed; who has the Lease opens it in the end
            loop.lease.take()
        try:
            ended = loop.run()
        except PcError as exc:
            exc.partial["changed"] = bool(loop.writes)
            raise

    text = f"{facts['member']} has left node {departure.goal.node}"
    if ended.writes:
        end = End.of("node_off", began, ended.state.at, ended.action, "done", text)
        told = {name: facts[name] for name in ("member", "plan", "kept", "groups")}
        facts["receipt_path"], unkept = reconcile.record(job, end, told)
        progress.tell(facts["concerns"])
        facts["concerns"] += [each.message for each in unkept]

    facts["changed"] = ended.writes > 0
    if isinstance(ended.action, Hold):
        raise reconcile.refusal("the replacement", ended.action, facts)
    return Left({**facts, "state": "done", "summary": f"{text}, and serves"}, not ended.action.moved)
