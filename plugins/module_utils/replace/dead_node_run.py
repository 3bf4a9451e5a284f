# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a node that is off out of service, and waits until a member has left it."""

from __future__ import annotations

import time
import typing as t
from dataclasses import replace

from ..aliases import Object
from ..cluster.evaluation import evaluate_health
from ..cluster.model import Observation
from ..cluster.scheduling import OUT_OF_SERVICE_TAINT, is_out_of_service
from ..context import ModuleContext
from ..errors import Refused
from ..k8s.client import require_statefulset
from ..nodes.observe import read_node_layout
from ..operation import model
from ..operation.model import Stability, Wait
from ..operation.receipt import Receipt
from ..operation.reconcile import Iteration, LoopResult, Operation
from ..operation.run_context import RunContext
from ..operation.runner import Ending, Plan, Procedure, run_procedure
from . import dead_node
from .dead_node import DeadNodeOptions, DeadNodeState, Done, EvictPod, TaintNode

RECEIPT_NAME = "node_off"
SHUTDOWN_TAINT = {"key": OUT_OF_SERVICE_TAINT, "value": "nodeshutdown", "effect": "NoExecute"}


class NodeEvacuation(Operation[DeadNodeState]):
    """Of one member from a node that is off."""

    final_action_types = (Done,)
    poll_interval_seconds = 1.0
    options: DeadNodeOptions

    def __init__(self, job: ModuleContext, goal: DeadNodeOptions) -> None:
        self.ctx = job
        self.options = goal
        self._observer = job.new_observer()
        self._last_wait_code = ""

    def observe(self, before: Iteration[DeadNodeState] | None) -> DeadNodeState:
        """The members, and after them the nodes: the taint stands on their newest word."""
        job = self.ctx
        live = require_statefulset(job.kube, job.namespace, job.name)
        seen = self._observer.observe()
        look = DeadNodeState(
            seen,
            evaluate_health(seen, self.options.health_limits),
            read_node_layout(job.kube, live, seen),
            live["spec"]["template"],
        )

        earlier = before.state.stability if before else Stability()
        tracked = model.update_stability(earlier, seen, look.health)
        roll = model.record_progress(
            earlier,
            tracked,
            dead_node.list_progress_facts(look, self.options),
            bool(before and before.did_write),
        )
        watched = (
            model.extend_observed_duration(before.state.silent_seconds, seen.timestamp - before.state.at)
            if before
            else 0.0
        )
        return replace(look, stability=roll, silent_seconds=watched)

    def decide(self, state: DeadNodeState) -> t.Any:
        """See ``dead``."""
        return dead_node.decide(state, self.options)

    def format_progress_lines(self, state: DeadNodeState, action: t.Any) -> t.Iterator[str]:
        """The taint, and each new thing that is waited for."""
        if isinstance(action, TaintNode):
            yield f"node {self.options.node} is taken out of service"
        if isinstance(action, Wait) and action.reasons[0].code != self._last_wait_code:
            self._last_wait_code = action.reasons[0].code
            yield f"waits: {self._last_wait_code}: {action.reasons[0].message}"

    def act(self, action: TaintNode | EvictPod, state: DeadNodeState) -> bool:
        """One write."""
        if isinstance(action, TaintNode):
            self.taint_node(action.node)
        else:
            meta = {"name": action.pod.name, "namespace": self.ctx.namespace, "uid": action.pod.uid}
            self.ctx.kube.delete({"kind": "Pod", "metadata": meta})
        return True

    def taint_node(self, node: Object, dry_run: bool = False) -> None:
        """:raises Conflict: the node has changed since it was read, as it does when it is back."""
        patch = {
            "metadata": {} if dry_run else {"resourceVersion": node["metadata"]["resourceVersion"]},
            "spec": {"taints": [*(node["spec"].get("taints") or ()), SHUTDOWN_TAINT]},
        }
        self.ctx.kube.merge_patch("Node", "", self.options.node, patch, dry_run)

    def wait_for_next_iteration(self, done: Iteration[DeadNodeState]) -> Iteration[DeadNodeState]:
        """Nobody says when a node stays silent."""
        time.sleep(0 if done.did_write else self.poll_interval_seconds)
        return done


class EvacuationResult(t.NamedTuple):
    """How it has ended: a module's result, which is not the last word where the member ``needs_volume``."""

    result: Object
    needs_new_volume: bool = False


def evacuate_member(
    job: ModuleContext, goal: DeadNodeOptions, check_messages: t.Callable[[Observation], list[Object]]
) -> EvacuationResult:
    """Have the member leave the node.

    :param check_messages: called before any write if the member cannot keep its volume. It returns plan
        steps about the messages that are lost, or raises Refused.
    :raises PcError: the node lives, is another's, or the last; or it holds.
    """
    procedure = _EvacuationProcedure(NodeEvacuation(job, goal), check_messages)
    return EvacuationResult(run_procedure(procedure), procedure.needs_new_volume)


class _EvacuationProcedure(Procedure[DeadNodeState]):
    """One run of the loop that moves a member off a node that is switched off."""

    title = "the replacement"
    receipt_keys = ("member", "plan", "kept", "groups")
    always_loops = True

    def __init__(
        self, departure: NodeEvacuation, check_messages: t.Callable[[Observation], list[Object]]
    ) -> None:
        super().__init__(RunContext(departure.ctx, "replace_member", blocks_evictions=True))
        self.needs_new_volume = False
        self._evacuation = departure
        self._check_message_loss = check_messages
        goal = departure.options
        self._node_name = goal.node
        self._member_name = f"{departure.ctx.name}-{goal.ordinal}"
        command = f"kubectl taint node {goal.node} {OUT_OF_SERVICE_TAINT}-"
        self._taint_reminder = (
            f"node {goal.node} stays out of service; once it has been started anew: ``{command}``"
        )

    def plan(self) -> Plan:
        """Check that the node is really off, and dry-run its taint."""
        departure, goal = self._evacuation, self._evacuation.options
        state = departure.observe(None)
        if reason := dead_node.check_preconditions(state, goal):
            raise Refused(reason.code, reason.message)
        message_steps = (
            [] if dead_node.can_keep_volume(state, goal) else self._check_message_loss(state.observation)
        )
        if not is_out_of_service(node := state.topology.nodes[goal.node]):
            departure.taint_node(node, dry_run=True)

        steps = dead_node.build_plan(state, goal, self._member_name)
        self.result |= {"member": self._member_name, "plan": steps, "groups": [], "kept": []}
        self.result["concerns"] = [self._taint_reminder]
        summary = f"{self._member_name} {'would leave' if steps else 'has left'} node {goal.node}"
        # In a real run, the replacement that follows reports the steps about messages.
        preview = {"summary": summary, "plan": [*message_steps, *steps]}
        return Plan(bool(steps), preview, state.observation.evictions_blocked)

    def start(self) -> NodeEvacuation:
        """Return the operation."""
        return self._evacuation

    def update_result(self, ended: LoopResult[DeadNodeState]) -> None:
        """Remind the user of the taint."""
        if ended.write_count:
            self.run.log(self._taint_reminder)

    def describe_end(self, ended: LoopResult[DeadNodeState]) -> Ending:
        """Name the member and the node."""
        return Ending(
            "done",
            f"{self._member_name} has left node {self._node_name}, and serves",
            event_reason=RECEIPT_NAME,
        )

    def build_receipt(self, ending: Ending, started_at: float, ended_at: float) -> Receipt:
        """Return a receipt with its own name, because a replacement of the volume may follow."""
        return replace(super().build_receipt(ending, started_at, ended_at), operation=RECEIPT_NAME)

    def follow_up(self, ended: LoopResult[DeadNodeState]) -> None:
        """Remember whether the member could take its volume along."""
        self.needs_new_volume = not ended.action.kept_volume
