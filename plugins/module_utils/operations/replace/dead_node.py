# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the actions that move a member off a node that the user has confirmed is powered off. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Iterator
from dataclasses import dataclass, field

from ...base.aliases import Object
from ...base.timing import Timing
from ...cluster import members, names
from ...cluster.health import content
from ...cluster.health.raft import HealthLimits
from ...cluster.model import Health, Member, Observation, Pod, Reason
from ...cluster.nodes import power_off, scheduling
from ...cluster.nodes.drain import NodeLayout
from ...cluster.nodes.power_off import REQUIRED_SILENCE_SECONDS
from ...cluster.nodes.scheduling import is_out_of_service
from ...engine import model
from ...engine.model import Hold, Stability, Wait


@dataclass(frozen=True)
class DeadNodeOptions(Timing):
    """The member to move, its powered-off node, and the timeouts in seconds."""

    ordinal: int
    node: str
    health_limits: HealthLimits = field(default_factory=HealthLimits)
    discard_volume: bool = False  # replace the member's volume even if another node can mount it


@dataclass(frozen=True)
class DeadNodeState:
    """The state of moving a member off a powered-off node: the latest observation and this run's timers."""

    observation: Observation
    health: Health
    topology: NodeLayout
    pod_template: Object  # the StatefulSet's pod template
    stability: Stability = field(default_factory=Stability)
    silent_seconds: float = 0.0  # how long this run has watched the node without seeing a sign of life

    @property
    def at(self) -> float:
        """Unix time of the observation."""
        return self.observation.timestamp


@dataclass(frozen=True)
class TaintNode:
    """Add the out-of-service taint, so that Kubernetes removes the node's pods and detaches their volumes."""

    node: Object


@dataclass(frozen=True)
class EvictPod:
    """Delete a pod that tolerates the out-of-service taint."""

    pod: Pod


@dataclass(frozen=True)
class LeftNode:
    """The final action: the member has left the node.

    With ``kept_volume``, the member is serving from its own volume on another node. Otherwise the member
    still needs a new volume.
    """

    kept_volume: bool


def check_preconditions(state: DeadNodeState, options: DeadNodeOptions) -> Reason | None:
    """Return the reason why the member cannot be moved off the node, or None if it can."""
    if options.node not in state.topology.nodes:
        return Reason("not_its_node", f"Node {options.node} does not exist.", options.ordinal)
    return _check_node_is_off(state, options) or _check_other_node_available(state, options)


def _check_node_is_off(state: DeadNodeState, options: DeadNodeOptions) -> Reason | None:
    """Return a reason if the node may still be running or is not the member's node; otherwise None."""
    node = state.topology.nodes.get(options.node)
    member = members.find_member(state.observation, options.ordinal)
    if member is None:
        return Reason("ordinal_unknown", f"The cluster has no member with ordinal {options.ordinal}.")
    residents = power_off.list_members_on_node(state.observation.members, options.node)
    if reason := power_off.find_sign_of_life(options.node, node, residents, member.ordinal):
        return reason
    volume = state.topology.volumes.get(member.ordinal)
    if node and not is_out_of_service(node) and not power_off.is_node_of_server(node, member.pod, volume):
        return power_off.build_wrong_node_reason(node, f"member {member.ordinal}", member.pod)
    return None


def can_keep_volume(state: DeadNodeState, options: DeadNodeOptions) -> bool:
    """Return whether the member can keep its volume, because another node can mount that volume.

    Return False if the user asked to discard the volume. A node that is cordoned or not Ready still counts,
    because that condition may be temporary.
    """
    volume = state.topology.volumes.get(options.ordinal)
    if volume is None or options.discard_volume:
        return False
    other_nodes = [
        node
        for name, node in state.topology.nodes.items()
        if name != options.node and not is_out_of_service(node)
    ]
    return any(scheduling.can_mount_volume(node, volume) for node in other_nodes)


def _check_other_node_available(state: DeadNodeState, options: DeadNodeOptions) -> Reason | None:
    """Return a reason if the member's pod cannot be scheduled on any other node; otherwise None.

    If the member keeps its volume, the other node must also be able to mount that volume.
    """
    occupied_nodes = members.list_nodes_of_other_members(state.observation, options.ordinal)

    def can_schedule_elsewhere(volume: Object | None) -> bool:
        return bool(
            set(
                scheduling.list_schedulable_nodes(
                    state.pod_template, volume, state.topology.nodes.values(), occupied_nodes
                )
            )
            - {options.node}
        )

    problem = f"Cannot move member {options.ordinal}: its pod cannot be scheduled on any other node"
    if not can_schedule_elsewhere(None):
        return Reason("nowhere_to_go", f"{problem}.", options.ordinal)
    if can_keep_volume(state, options) and not can_schedule_elsewhere(
        state.topology.volumes[options.ordinal]
    ):
        location = scheduling.describe_volume_location(state.topology.volumes[options.ordinal])
        advice = (
            f"Add a node {location}, or uncordon a node there."
            if location
            else "To discard that volume and get a new one, set pc_discard to the name of the member's pod."
        )
        return Reason("nowhere_to_go", f"{problem} that can mount its volume. {advice}", options.ordinal)
    return None


def explain_how_to_keep_volume(state: DeadNodeState, options: DeadNodeOptions) -> list[str]:
    """Return a warning if the member gets a new volume only because its zone has no other node."""
    location = scheduling.describe_volume_location(state.topology.volumes.get(options.ordinal))
    if not location or options.discard_volume or can_keep_volume(state, options):
        return []
    message = (
        f"Member {options.ordinal} keeps its volume only if there is another node {location}. Otherwise the"
        " member gets a new volume. Add such a node first, unless that whole zone or location is lost. A"
        " node autoscaler may be too slow: after the old pod is gone, the playbook waits only"
        f" {REQUIRED_SILENCE_SECONDS:.0f} s for it to report a new node."
    )
    return [message]


def build_plan(state: DeadNodeState, options: DeadNodeOptions, pod_name: str) -> list[Object]:
    """Return the remaining steps that move the member off the node, in order."""
    steps = []
    if not is_out_of_service(state.topology.nodes[options.node]):
        residents = power_off.list_members_on_node(state.observation.members, options.node)
        warning = power_off.explain_weak_evidence(options.node, residents)
        steps.append({"step": "taint", "object": options.node, "warning": warning})
    if not can_keep_volume(state, options):
        return [*steps, {"step": "replace", "object": pod_name}]
    return (
        steps
        if members.is_pod_ready_at_ordinal(state.observation, options.ordinal)
        else [*steps, {"step": "move", "object": pod_name}]
    )


def decide_next_evacuation_action(
    state: DeadNodeState, options: DeadNodeOptions
) -> TaintNode | EvictPod | LeftNode | Wait | Hold:
    """Return the next action that moves the member off the powered-off node."""
    if reason := _check_node_is_off(state, options):
        return Hold.from_reasons(reason)

    node = state.topology.nodes.get(options.node)
    if node and not is_out_of_service(node):
        if state.silent_seconds < REQUIRED_SILENCE_SECONDS:
            return Wait((Reason("node_not_ready", power_off.describe_silence_wait(options.node)),))
        return model.check_for_stall(
            state.stability.stall, options.step_timeout + REQUIRED_SILENCE_SECONDS
        ) or TaintNode(node)

    member = t.cast(Member, members.find_member(state.observation, options.ordinal))
    if member.pod and member.pod.node == options.node:
        return _choose_action_to_remove_old_pod(member.pod, state, options)

    record = names.read_unfinished_replacement(state.observation.annotations)
    if options.discard_volume or (record and record.ordinal == member.ordinal):
        return LeftNode(kept_volume=False)
    return (
        _choose_action_for_rescheduled_member(member, state, options)
        if can_keep_volume(state, options)
        else _choose_action_for_unreachable_volume(member, state, options)
    )


def _choose_action_to_remove_old_pod(
    pod: Pod, state: DeadNodeState, options: DeadNodeOptions
) -> EvictPod | Wait | Hold:
    if not pod.terminating:
        return model.check_for_stall(state.stability.stall, options.step_timeout) or EvictPod(pod)
    reason = Reason("pod_terminating", f"Kubernetes has not removed pod {pod.name} yet.", options.ordinal)
    return model.decide_wait_or_timeout(state.stability.stall, options.step_timeout, (reason,))


def _choose_action_for_unreachable_volume(
    member: Member, state: DeadNodeState, options: DeadNodeOptions
) -> LeftNode | Wait | Hold:
    """Return the next action when no other node can mount the member's volume.

    The run waits briefly for an autoscaler to add such a node, and then decides on a new volume. It keeps
    waiting while an autoscaler reports that it is adding a node; the pod has no ``problem_code`` then.
    """
    if state.stability.stall.stalled_seconds >= REQUIRED_SILENCE_SECONDS and (
        member.pod is None or member.pod.problem_code
    ):
        return LeftNode(kept_volume=False)
    message = (
        f"No other node can mount the volume of member {member.ordinal}, but an autoscaler may still add"
        " such a node."
    )
    return model.decide_wait_or_timeout(
        state.stability.stall,
        options.step_timeout + REQUIRED_SILENCE_SECONDS,
        (Reason("pod_unschedulable", message, member.ordinal),),
    )


def _choose_action_for_rescheduled_member(
    member: Member, state: DeadNodeState, options: DeadNodeOptions
) -> LeftNode | Wait | Hold:
    """Return the next action while the member starts on another node with its own volume.

    After a long downtime the member may be permanently missing records. It then needs a new volume after all.
    """
    member_reasons = [reason for reason in state.health.reasons if reason.member == options.ordinal]
    if (
        member.ordinal not in state.stability.lagging_ordinals
        and content.has_all_records(member, state.observation) is False
    ):
        return LeftNode(kept_volume=False)
    if options.ordinal not in state.stability.healthy_seconds_by_ordinal:
        lag_reason = Reason(
            "not_caught_up",
            f"Member {options.ordinal} has not caught up with the leader yet.",
            options.ordinal,
        )
        return model.decide_wait_or_timeout(
            state.stability.stall, options.step_timeout, (*member_reasons, *state.health.reasons, lag_reason)
        )

    healthy_seconds = state.stability.healthy_seconds_by_ordinal[options.ordinal]
    if healthy_seconds < options.stable_seconds:
        return model.decide_wait_until_stable(
            state.stability.stall, options.step_timeout, healthy_seconds, options.stable_seconds
        )
    return LeftNode(kept_volume=True)


def list_reached_milestones(state: DeadNodeState, options: DeadNodeOptions) -> Iterator[model.ProgressFact]:
    """Yield the milestones reached so far in moving the member off the node.

    The caller counts a milestone that it has not seen before as progress.
    """
    yield "node", is_out_of_service(state.topology.nodes.get(options.node))
    yield from (
        (
            member.ordinal,
            members.get_pod_lifecycle_stage(member),
            member.pod and member.pod.node == options.node,
        )
        for member in state.observation.members
    )
