# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Taints a powered-off node as out of service, and waits until a member has left that node."""

from __future__ import annotations

import time
import typing as t
from dataclasses import replace

from ..aliases import Object
from ..cluster.evaluation import evaluate_health
from ..cluster.model import Observation
from ..cluster.scheduling import is_out_of_service
from ..context import ModuleContext
from ..k8s.client import require_statefulset
from ..nodes import power_off
from ..nodes.observe import read_node_layout
from ..observers import create_observer
from ..operation import model
from ..operation.lock import ClusterLock
from ..operation.model import Stability, Wait
from ..operation.receipt import Receipt
from ..operation.reconcile import Iteration, LoopResult, Operation
from ..operation.runner import Ending, Plan, Procedure, run_procedure
from . import dead_node
from .dead_node import DeadNodeOptions, DeadNodeState, Done, EvictPod, TaintNode

RECEIPT_NAME = "node_off"


class NodeEvacuation(Operation[DeadNodeState]):
    """The operation that moves one member off a powered-off node."""

    final_action_types = (Done,)
    poll_interval_seconds = 1.0
    options: DeadNodeOptions

    def __init__(self, ctx: ModuleContext, options: DeadNodeOptions) -> None:
        self.ctx = ctx
        self.options = options
        self._observer = create_observer(ctx)
        self._last_wait_code = ""

    def observe(self, previous: Iteration[DeadNodeState] | None) -> DeadNodeState:
        """Observe the members and then the nodes, so that the taint is based on the newest node status."""
        ctx = self.ctx
        statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
        observation = self._observer.observe()
        state = DeadNodeState(
            observation,
            evaluate_health(observation, self.options.health_limits),
            read_node_layout(ctx.kube, statefulset, observation),
            statefulset["spec"]["template"],
        )

        previous_stability = previous.state.stability if previous else Stability()
        stability = model.update_stability(previous_stability, observation, state.health)
        stability_with_progress = model.record_operation_progress(
            previous_stability,
            stability,
            dead_node.list_reached_milestones(state, self.options),
            bool(previous and previous.did_write),
        )
        silent_seconds = (
            model.update_condition_duration_seconds(
                previous.state.silent_seconds, observation.timestamp - previous.state.at
            )
            if previous
            else 0.0
        )
        return replace(state, stability=stability_with_progress, silent_seconds=silent_seconds)

    def decide(self, state: DeadNodeState) -> t.Any:
        """Return the next action of the evacuation."""
        return dead_node.decide_next_evacuation_action(state, self.options)

    def format_progress_lines(self, state: DeadNodeState, action: t.Any) -> t.Iterator[str]:
        """Yield a line when the node is tainted, and when the reason for waiting changes."""
        if isinstance(action, TaintNode):
            yield f"adding the out-of-service taint to node {self.options.node}"
        if isinstance(action, Wait) and action.reasons[0].code != self._last_wait_code:
            self._last_wait_code = action.reasons[0].code
            yield f"waiting: {self._last_wait_code}: {action.reasons[0].message}"

    def act(self, action: TaintNode | EvictPod, state: DeadNodeState) -> bool:
        """Taint the node or delete the member's pod."""
        if isinstance(action, TaintNode):
            self.taint_node(action.node)
        else:
            metadata = {"name": action.pod.name, "namespace": self.ctx.namespace, "uid": action.pod.uid}
            self.ctx.kube.delete({"kind": "Pod", "metadata": metadata})
        return True

    def taint_node(self, node: Object, dry_run: bool = False) -> None:
        """Add the out-of-service taint to the node.

        :raises Conflict: the node has changed since it was read, for example because it is running again.
        """
        patch = power_off.build_taint_patch(node, dry_run)
        self.ctx.kube.merge_patch("Node", "", self.options.node, patch, dry_run)

    def wait_for_next_iteration(self, iteration: Iteration[DeadNodeState]) -> Iteration[DeadNodeState]:
        """Sleep for the poll interval, except after a write. A silent node produces no event to watch for."""
        time.sleep(0 if iteration.did_write else self.poll_interval_seconds)
        return iteration


class EvacuationResult(t.NamedTuple):
    """The module result of moving a member off a powered-off node.

    If ``needs_new_volume`` is set, the caller must replace the member's volume next.
    """

    result: Object
    needs_new_volume: bool = False


def evacuate_member(
    ctx: ModuleContext, options: DeadNodeOptions, check_messages: t.Callable[[Observation], list[Object]]
) -> EvacuationResult:
    """Move the member off its powered-off node.

    :param check_messages: called before any write if the member cannot keep its volume. It returns plan
        steps about the messages that are lost, or raises Refused.
    :raises PcError: the node is running or is not the member's node, no other node can run the member, or
        the operation stopped.
    """
    procedure = _EvacuationProcedure(NodeEvacuation(ctx, options), check_messages)
    return EvacuationResult(run_procedure(procedure), procedure.needs_new_volume)


class _EvacuationProcedure(Procedure[DeadNodeState]):
    """One run of the loop that moves a member off a powered-off node."""

    title = "the replacement"
    receipt_keys = ("member", "plan", "kept", "groups")
    always_loops = True

    def __init__(
        self, evacuation: NodeEvacuation, check_messages: t.Callable[[Observation], list[Object]]
    ) -> None:
        super().__init__(ClusterLock(evacuation.ctx, "replace_member", blocks_evictions=True))
        self.needs_new_volume = False
        self._evacuation = evacuation
        self._check_message_loss = check_messages
        options = evacuation.options
        self._node_name = options.node
        self._member_name = f"{evacuation.ctx.name}-{options.ordinal}"
        self._taint_reminder = power_off.describe_taint_removal(options.node)

    def plan(self) -> Plan:
        """Return the steps that move the member, after checking that the node is really powered off.

        The node's taint is tested with a server-side dry run.
        """
        evacuation, options = self._evacuation, self._evacuation.options
        state = evacuation.observe(None)
        if reason := dead_node.check_preconditions(state, options):
            raise reason.to_error()
        message_steps = (
            [] if dead_node.can_keep_volume(state, options) else self._check_message_loss(state.observation)
        )
        if not is_out_of_service(node := state.topology.nodes[options.node]):
            evacuation.taint_node(node, dry_run=True)

        steps = dead_node.build_plan(state, options, self._member_name)
        self.result |= {"member": self._member_name, "plan": steps, "groups": [], "kept": []}
        summary = f"Member {self._member_name} {'would leave' if steps else 'has left'} node {options.node}."
        # In a real run, the replacement that follows reports the steps about messages.
        warnings = [step["warning"] for step in steps if "warning" in step]
        warnings += dead_node.explain_how_to_keep_volume(state, options)
        for warning in warnings:
            self.ctx.log(f"warning: {warning}")
        concerns = [*warnings, self._taint_reminder]
        preview = {"summary": summary, "plan": [*message_steps, *steps], "concerns": concerns}
        return Plan(bool(steps), preview, state.observation.evictions_blocked)

    def start(self) -> NodeEvacuation:
        """Return the operation that moves the member off the node. The reconcile loop then runs it."""
        return self._evacuation

    def clean_up(self) -> None:
        """Remind the user to remove the taint, if this run changed anything."""
        if self.changed:
            self.ctx.log(self._taint_reminder)
            self.result["concerns"] = [self._taint_reminder]

    def update_result(self, loop_result: LoopResult[DeadNodeState]) -> None:
        """Return the reminder even if an earlier run added the taint."""
        self.result["concerns"] = [self._taint_reminder]

    def describe_end(self, loop_result: LoopResult[DeadNodeState]) -> Ending:
        """Return the successful outcome, with a summary that names the member and the node."""
        return Ending(
            "done",
            f"Member {self._member_name} has left node {self._node_name} and is serving.",
            event_reason=RECEIPT_NAME,
        )

    def build_receipt(self, ending: Ending, started_at: float, ended_at: float) -> Receipt:
        """Return the receipt (operation record) for moving the member, under the name ``node_off``.

        It needs a name of its own, because a volume replacement with another receipt may follow.
        """
        return replace(super().build_receipt(ending, started_at, ended_at), operation=RECEIPT_NAME)

    def follow_up(self, loop_result: LoopResult[DeadNodeState]) -> None:
        """Record whether the member still needs a new volume."""
        self.needs_new_volume = not loop_result.action.kept_volume
