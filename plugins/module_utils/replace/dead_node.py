# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member on a node that a person has said to be off: what is done next. Pure.

Kubernetes cannot tell a node that is off from one that is cut off, and so keeps its pods and volumes for
ever. The taint says it; on a node that still runs it would make two members of one.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from ..aliases import Object
from ..cluster import content, members, names, scheduling
from ..cluster.model import Health, Member, Observation, Pod, Reason
from ..cluster.raft import HealthLimits
from ..cluster.scheduling import is_out_of_service
from ..nodes.drain import NodeLayout
from ..operation import model
from ..operation.model import Hold, Stability, Wait
from ..timing import Timing

REQUIRED_SILENCE_SECONDS = 15.0  # seconds for which a node, or an autoscaler, has to say nothing
INCONCLUSIVE_ERROR_CODES = (
    "forbidden",
    "unreachable",
)  # silence says nothing where the API server has asked nobody
NODE_ALIVE_ERROR_CODES = (
    "port_closed",
    "garbled",
)  # only a node that runs refuses a connection, or says anything


@dataclass(frozen=True)
class DeadNodeOptions(Timing):
    """Which member, on which node; times in seconds."""

    ordinal: int
    node: str
    health_limits: HealthLimits = field(default_factory=HealthLimits)
    discard_volume: bool = False  # its volume is given up, whoever reaches it


@dataclass(frozen=True)
class DeadNodeState:
    """One look, and what those before it have left."""

    observation: Observation
    health: Health
    topology: NodeLayout
    pod_template: Object  # of the members' pods
    stability: Stability = field(default_factory=Stability)
    silent_seconds: float = 0.0  # seconds, in which nothing has spoken against the person's word

    @property
    def at(self) -> float:
        """Unix time of the observation."""
        return self.observation.timestamp


@dataclass(frozen=True)
class TaintNode:
    """Say that the node is out of service: Kubernetes removes its pods, and detaches their volumes."""

    node: Object


@dataclass(frozen=True)
class EvictPod:
    """Delete a pod that tolerates the taint."""

    pod: Pod


@dataclass(frozen=True)
class Done:
    """The member has left the node: it serves from its own volume elsewhere (``moved``), or needs another."""

    kept_volume: bool


def check_preconditions(look: DeadNodeState, goal: DeadNodeOptions) -> Reason | None:
    """Why nothing is begun."""
    if goal.node not in look.topology.nodes:
        return Reason("not_its_node", f"there is no node {goal.node}", goal.ordinal)
    return _check_node_is_off(look, goal) or _check_other_node_available(look, goal)


def _check_node_is_off(look: DeadNodeState, goal: DeadNodeOptions) -> Reason | None:
    """Why the word that the node is off is not acted on."""
    node = look.topology.nodes.get(goal.node)
    m = members.find_member(look.observation, goal.ordinal)
    if m is None:
        return Reason("ordinal_unknown", f"there is no member {goal.ordinal}")
    if node and _is_kubelet_reporting(node):
        return Reason("node_alive", f"the kubelet of node {goal.node} still reports", m.ordinal)

    there = [each for each in look.observation.members if each.pod and each.pod.node == goal.node]
    for each in there:
        if _is_member_responding(each):
            return Reason("node_alive", f"member {each.ordinal} answers from node {goal.node}", each.ordinal)
        if each.raft_error.reason in INCONCLUSIVE_ERROR_CODES and not is_out_of_service(node):
            return Reason(each.raft_error.reason, each.raft_error.detail, each.ordinal)
    if m not in there and not is_out_of_service(node):
        return Reason("not_its_node", f"member {m.ordinal} is not on node {goal.node}", m.ordinal)
    return None


def _is_kubelet_reporting(node: Object) -> bool:
    """That it is not Ready a kubelet says itself; of one that is silent it is unknown."""
    said = {each["type"]: each["status"] for each in node["status"].get("conditions") or ()}
    return said.get("Ready") != "Unknown"


def _is_member_responding(m: Member) -> bool:
    return m.raft is not None or any(
        a.ok or a.reason in NODE_ALIVE_ERROR_CODES for a in (m.ready, m.alive, m.raft_error)
    )


def can_keep_volume(look: DeadNodeState, goal: DeadNodeOptions) -> bool:
    """Does another node reach its volume? One that is closed or away counts: that may pass."""
    volume = look.topology.volumes.get(goal.ordinal)
    if volume is None or goal.discard_volume:
        return False
    others = [
        node
        for name, node in look.topology.nodes.items()
        if name != goal.node and not is_out_of_service(node)
    ]
    return any(scheduling.can_mount_volume(node, volume) for node in others)


def _check_other_node_available(look: DeadNodeState, goal: DeadNodeOptions) -> Reason | None:
    """Why it would start nowhere, on the volume that it is to have."""
    taken = [m.pod.node for m in look.observation.members if m.pod and m.ordinal != goal.ordinal]

    def has_place(volume: Object | None) -> bool:
        return bool(
            set(
                scheduling.list_schedulable_nodes(
                    look.pod_template, volume, look.topology.nodes.values(), taken
                )
            )
            - {goal.node}
        )

    text = f"no other node would take member {goal.ordinal}"
    if not has_place(None):
        return Reason("nowhere_to_go", text, goal.ordinal)
    if can_keep_volume(look, goal) and not has_place(look.topology.volumes[goal.ordinal]):
        return Reason("nowhere_to_go", f"{text} with its volume, which pc_discard gives up", goal.ordinal)
    return None


def build_plan(look: DeadNodeState, goal: DeadNodeOptions, member: str) -> list[Object]:
    """The steps that are still to be taken. :param member: its pod's name."""
    steps = (
        [] if is_out_of_service(look.topology.nodes[goal.node]) else [{"step": "taint", "object": goal.node}]
    )
    if not can_keep_volume(look, goal):
        return [*steps, {"step": "replace", "object": member}]
    return (
        steps
        if members.is_ordinal_serving(look.observation, goal.ordinal)
        else [*steps, {"step": "move", "object": member}]
    )


def decide(look: DeadNodeState, goal: DeadNodeOptions) -> TaintNode | EvictPod | Done | Wait | Hold:
    """The next action."""
    if reason := _check_node_is_off(look, goal):
        return Hold.from_reasons(reason)

    node = look.topology.nodes.get(goal.node)
    if node and not is_out_of_service(node):
        if look.silent_seconds < REQUIRED_SILENCE_SECONDS:
            return Wait((Reason("node_not_ready", f"node {goal.node} is watched for a sign of life"),))
        return model.check_for_stall(
            look.stability.stall, goal.step_timeout + REQUIRED_SILENCE_SECONDS
        ) or TaintNode(node)

    m = t.cast(Member, members.find_member(look.observation, goal.ordinal))
    if m.pod and m.pod.node == goal.node:
        return _decide_old_pod_removal(m.pod, look, goal)

    note = (
        names.read_unfinished_replacement(look.observation.sts.annotations) if look.observation.sts else None
    )
    if goal.discard_volume or (note and note.ordinal == m.ordinal):
        return Done(kept_volume=False)
    return (
        _decide_for_rescheduled_member(m, look, goal)
        if can_keep_volume(look, goal)
        else _decide_for_unreachable_volume(m, look, goal)
    )


def _decide_old_pod_removal(pod: Pod, look: DeadNodeState, goal: DeadNodeOptions) -> EvictPod | Wait | Hold:
    if not pod.terminating:
        return model.check_for_stall(look.stability.stall, goal.step_timeout) or EvictPod(pod)
    going = Reason("pod_terminating", f"Kubernetes is yet to remove {pod.name}", goal.ordinal)
    return model.wait_or_time_out(look.stability.stall, goal.step_timeout, (going,))


def _decide_for_unreachable_volume(
    m: Member, look: DeadNodeState, goal: DeadNodeOptions
) -> Done | Wait | Hold:
    """No node reaches its volume; a pod is in no trouble while an autoscaler says that it brings one."""
    if look.stability.stall.stalled_seconds >= REQUIRED_SILENCE_SECONDS and (
        m.pod is None or m.pod.problem_code
    ):
        return Done(kept_volume=False)
    text = f"a node may yet be added that reaches the volume of member {m.ordinal}"
    return model.wait_or_time_out(
        look.stability.stall,
        goal.step_timeout + REQUIRED_SILENCE_SECONDS,
        (Reason("pod_unschedulable", text, m.ordinal),),
    )


def _decide_for_rescheduled_member(
    m: Member, look: DeadNodeState, goal: DeadNodeOptions
) -> Done | Wait | Hold:
    """It starts elsewhere; after a long absence it may lack records for good."""
    own = [reason for reason in look.health.reasons if reason.member == goal.ordinal]
    if (
        m.ordinal not in look.stability.lagging_ordinals
        and content.has_all_records(m, look.observation) is False
    ):
        return Done(kept_volume=False)
    if goal.ordinal not in look.stability.healthy_seconds_by_ordinal:
        behind = Reason("not_caught_up", f"member {goal.ordinal} is not yet caught up", goal.ordinal)
        return model.wait_or_time_out(
            look.stability.stall, goal.step_timeout, (*own, *look.health.reasons, behind)
        )

    proven = look.stability.healthy_seconds_by_ordinal[goal.ordinal]
    if proven < goal.stable_seconds:
        return model.wait_for_stable_window(
            look.stability.stall, goal.step_timeout, proven, goal.stable_seconds
        )
    return Done(kept_volume=True)


def list_progress_facts(look: DeadNodeState, goal: DeadNodeOptions) -> t.Iterator[model.ProgressFact]:
    """How far it is."""
    yield "node", is_out_of_service(look.topology.nodes.get(goal.node))
    yield from (
        (m.ordinal, members.describe_pod_stage(m), m.pod and m.pod.node == goal.node)
        for m in look.observation.members
    )
