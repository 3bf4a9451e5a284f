# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Taints a powered-off node as out of service, and waits until a member has left that node."""

from __future__ import annotations

import typing as t
from collections.abc import Callable
from dataclasses import replace

from ...base.aliases import Object
from ...cluster.health.evaluation import evaluate_health
from ...cluster.model import Observation
from ...cluster.nodes import power_off
from ...cluster.nodes.observe import read_node_layout
from ...cluster.nodes.scheduling import is_out_of_service
from ...engine import model
from ...engine.context import ModuleContext
from ...engine.loop import Ending, Iteration, LoopOperation, LoopResult
from ...engine.model import Stability, Wait
from ...engine.observers import create_observer
from ...engine.operation import Plan
from ...engine.receipts.receipt import Receipt
from ...k8s.client import require_statefulset
from . import dead_node
from .dead_node import DeadNodeOptions, DeadNodeState, EvictPod, LeftNode, TaintNode

RECEIPT_NAME = "node_off"


class NodeEvacuation(LoopOperation[DeadNodeState]):
    """Moves one member off a powered-off node."""

    name = "replace_member"
    title = "the replacement"
    blocks_evictions = True
    options: DeadNodeOptions
    final_action_types = (LeftNode,)
    receipt_keys = ("member", "plan", "kept", "groups")
    needs_new_volume = False  # the caller must replace the member's volume next

    def __init__(
        self,
        ctx: ModuleContext,
        options: DeadNodeOptions,
        check_messages: Callable[[Observation], list[Object]],
    ) -> None:
        """Prepare the operation.

        :param check_messages: called before any write if the member cannot keep its volume. It returns plan
            steps about the messages that are lost, or raises Refused.
        """
        super().__init__(ctx)
        self.options = options
        self._check_message_loss = check_messages
        self._observer = create_observer(ctx)
        self._member_name = f"{ctx.name}-{options.ordinal}"
        self._taint_reminder = power_off.describe_taint_removal(options.node)
        self._last_wait_code = ""

    def plan(self) -> Plan:
        """Return the steps that move the member. The node's taint is tested with a server-side dry run.

        :raises Refused: the node is running or is not the member's node, or no other node can run the member.
        """
        options, state = self.options, self.observe(None)
        if reason := dead_node.check_preconditions(state, options):
            raise reason.to_error()
        message_steps = (
            [] if dead_node.can_keep_volume(state, options) else self._check_message_loss(state.observation)
        )
        if not is_out_of_service(node := state.topology.nodes[options.node]):
            self._taint_node(node, dry_run=True)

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

        # Without steps, the member may still be starting on its new node.
        action = dead_node.decide_next_evacuation_action(state, replace(options, stable_seconds=0))
        if steps or self.ctx.check_mode or not isinstance(action, LeftNode):
            return Plan(bool(steps) or not self.ctx.check_mode, preview, state.observation.evictions_blocked)
        self.needs_new_volume = not action.kept_volume
        idle = {"summary": self._format_summary(), "concerns": [self._taint_reminder]}
        return Plan(False, idle, state.observation.evictions_blocked)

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

    def report_progress(self, state: DeadNodeState, action: t.Any) -> None:
        """Log a line when the node is tainted, and when the reason for waiting changes."""
        if isinstance(action, TaintNode):
            self.ctx.log(f"adding the out-of-service taint to node {self.options.node}")
        if isinstance(action, Wait) and action.reasons[0].code != self._last_wait_code:
            self._last_wait_code = action.reasons[0].code
            self.ctx.log(f"waiting: {self._last_wait_code}: {action.reasons[0].message}")

    def apply(self, action: TaintNode | EvictPod, state: DeadNodeState) -> bool:
        """Taint the node or delete the member's pod."""
        if isinstance(action, TaintNode):
            self._taint_node(action.node)
        else:
            metadata = {"name": action.pod.name, "namespace": self.ctx.namespace, "uid": action.pod.uid}
            self.ctx.kube.delete({"kind": "Pod", "metadata": metadata})
        return True

    def _taint_node(self, node: Object, dry_run: bool = False) -> None:
        """Add the out-of-service taint to the node.

        :raises Conflict: the node has changed since it was read, for example because it is running again.
        """
        patch = power_off.build_taint_patch(node, dry_run)
        self.ctx.kube.merge_patch("Node", "", self.options.node, patch, dry_run)

    def clean_up(self) -> None:
        """Remind the user to remove the taint, if this run changed anything."""
        if self.changed:
            self.ctx.log(self._taint_reminder)
            self.result["concerns"] = [self._taint_reminder]

    def update_result(self, outcome: LoopResult[DeadNodeState]) -> None:
        """Return the reminder even if an earlier run added the taint."""
        self.result["concerns"] = [self._taint_reminder]

    def describe_end(self, outcome: LoopResult[DeadNodeState]) -> Ending:
        """Return the successful outcome, with a summary that names the member and the node."""
        return Ending("done", self._format_summary(), event_reason=RECEIPT_NAME)

    def _format_summary(self) -> str:
        return f"Member {self._member_name} has left node {self.options.node} and is serving."

    def build_receipt(self, ending: Ending, started_at: float, ended_at: float) -> Receipt:
        """Return the receipt (operation record) for moving the member, under the name ``node_off``.

        It needs a name of its own, because a volume replacement with another receipt may follow.
        """
        return replace(super().build_receipt(ending, started_at, ended_at), operation=RECEIPT_NAME)

    def follow_up(self, outcome: LoopResult[DeadNodeState]) -> None:
        """Record whether the member still needs a new volume."""
        self.needs_new_volume = not outcome.action.kept_volume
