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

SILENCE = 15.0  # seconds for which a node, or an autoscaler, has to say nothing
UNASKED = ("forbidden", "unreachable")  # silence says nothing where the API server has asked nobody
SIGNS_OF_LIFE = ("port_closed", "garbled")  # only a node that runs refuses a connection, or says anything


@dataclass(frozen=True)
class Goal(Timing):
    """Which member, on which node; times in seconds."""

    ordinal: int
    node: str
    limits: HealthLimits = field(default_factory=HealthLimits)
    discard: bool = False  # its volume is given up, whoever reaches it


@dataclass(frozen=True)
class State:
    """One look, and what those before it have left."""

    seen: Observation
    verdict: Health
    around: NodeLayout
    template: Object  # of the members' pods
    roll: Stability = field(default_factory=Stability)
    watched: float = 0.0  # seconds, in which nothing has spoken against the person's word

    @property
    def at(self) -> float:
        """Unix time of the observation."""
        return self.seen.timestamp


@dataclass(frozen=True)
class Taint:
    """Say that the node is out of service: Kubernetes removes its pods, and detaches their volumes."""

    node: Object


@dataclass(frozen=True)
class Evict:
    """Delete a pod that tolerates the taint."""

    pod: Pod


@dataclass(frozen=True)
class Done:
    """The member has left the node: it serves from its own volume elsewhere (``moved``), or needs another."""

    moved: bool


def refusal(look: State, goal: Goal) -> Reason | None:
    """Why nothing is begun."""
    if goal.node not in look.around.nodes:
        return Reason("not_its_node", f"there is no node {goal.node}", goal.ordinal)
    return _against(look, goal) or _nowhere(look, goal)


def _against(look: State, goal: Goal) -> Reason | None:
    """Why the word that the node is off is not acted on."""
    node = look.around.nodes.get(goal.node)
    m = members.find_member(look.seen, goal.ordinal)
    if m is None:
        return Reason("ordinal_unknown", f"there is no member {goal.ordinal}")
    if node and _reports(node):
        return Reason("node_alive", f"the kubelet of node {goal.node} still reports", m.ordinal)

    there = [each for each in look.seen.members if each.pod and each.pod.node == goal.node]
    for each in there:
        if _lives(each):
            return Reason("node_alive", f"member {each.ordinal} answers from node {goal.node}", each.ordinal)
        if each.raft_error.reason in UNASKED and not is_out_of_service(node):
            return Reason(each.raft_error.reason, each.raft_error.detail, each.ordinal)
    if m not in there and not is_out_of_service(node):
        return Reason("not_its_node", f"member {m.ordinal} is not on node {goal.node}", m.ordinal)
    return None


def _reports(node: Object) -> bool:
    """That it is not Ready a kubelet says itself; of one that is silent it is unknown."""
    said = {each["type"]: each["status"] for each in node["status"].get("conditions") or ()}
    return said.get("Ready") != "Unknown"


def _lives(m: Member) -> bool:
    return m.raft is not None or any(
        a.ok or a.reason in SIGNS_OF_LIFE for a in (m.ready, m.alive, m.raft_error)
    )


def keeps_volume(look: State, goal: Goal) -> bool:
    """Does another node reach its volume? One that is closed or away counts: that may pass."""
    volume = look.around.volumes.get(goal.ordinal)
    if volume is None or goal.discard:
        return False
    others = [
        node for name, node in look.around.nodes.items() if name != goal.node and not is_out_of_service(node)
    ]
    return any(scheduling.can_mount_volume(node, volume) for node in others)


def _nowhere(look: State, goal: Goal) -> Reason | None:
    """Why it would start nowhere, on the volume that it is to have."""
    taken = [m.pod.node for m in look.seen.members if m.pod and m.ordinal != goal.ordinal]

    def has_place(volume: Object | None) -> bool:
        return bool(
            set(scheduling.list_schedulable_nodes(look.template, volume, look.around.nodes.values(), taken))
            - {goal.node}
        )

    text = f"no other node would take member {goal.ordinal}"
    if not has_place(None):
        return Reason("nowhere_to_go", text, goal.ordinal)
    if keeps_volume(look, goal) and not has_place(look.around.volumes[goal.ordinal]):
        return Reason("nowhere_to_go", f"{text} with its volume, which pc_discard gives up", goal.ordinal)
    return None


def plan(look: State, goal: Goal, member: str) -> list[Object]:
    """The steps that are still to be taken. :param member: its pod's name."""
    steps = (
        [] if is_out_of_service(look.around.nodes[goal.node]) else [{"step": "taint", "object": goal.node}]
    )
    if not keeps_volume(look, goal):
        return [*steps, {"step": "replace", "object": member}]
    return (
        steps
        if members.is_ordinal_serving(look.seen, goal.ordinal)
        else [*steps, {"step": "move", "object": member}]
    )


def decide(look: State, goal: Goal) -> Taint | Evict | Done | Wait | Hold:
    """The next action."""
    if reason := _against(look, goal):
        return Hold.from_reasons(reason)

    node = look.around.nodes.get(goal.node)
    if node and not is_out_of_service(node):
        if look.watched < SILENCE:
            return Wait((Reason("node_not_ready", f"node {goal.node} is watched for a sign of life"),))
        return model.check_for_stall(look.roll.stall, goal.step_timeout + SILENCE) or Taint(node)

    m = t.cast(Member, members.find_member(look.seen, goal.ordinal))
    if m.pod and m.pod.node == goal.node:
        return _going(m.pod, look, goal)

    note = names.read_unfinished_replacement(look.seen.sts.annotations) if look.seen.sts else None
    if goal.discard or (note and note.ordinal == m.ordinal):
        return Done(moved=False)
    return _coming(m, look, goal) if keeps_volume(look, goal) else _stranded(m, look, goal)


def _going(pod: Pod, look: State, goal: Goal) -> Evict | Wait | Hold:
    if not pod.terminating:
        return model.check_for_stall(look.roll.stall, goal.step_timeout) or Evict(pod)
    going = Reason("pod_terminating", f"Kubernetes is yet to remove {pod.name}", goal.ordinal)
    return model.wait_or_time_out(look.roll.stall, goal.step_timeout, (going,))


def _stranded(m: Member, look: State, goal: Goal) -> Done | Wait | Hold:
    """No node reaches its volume; a pod is in no trouble while an autoscaler says that it brings one."""
    if look.roll.stall.stalled_seconds >= SILENCE and (m.pod is None or m.pod.problem_code):
        return Done(moved=False)
    text = f"a node may yet be added that reaches the volume of member {m.ordinal}"
    return model.wait_or_time_out(
        look.roll.stall, goal.step_timeout + SILENCE, (Reason("pod_unschedulable", text, m.ordinal),)
    )


def _coming(m: Member, look: State, goal: Goal) -> Done | Wait | Hold:
    """It starts elsewhere; after a long absence it may lack records for good."""
    own = [reason for reason in look.verdict.reasons if reason.member == goal.ordinal]
    if m.ordinal not in look.roll.lagging_ordinals and content.has_all_records(m, look.seen) is False:
        return Done(moved=False)
    if goal.ordinal not in look.roll.healthy_seconds_by_ordinal:
        behind = Reason("not_caught_up", f"member {goal.ordinal} is not yet caught up", goal.ordinal)
        return model.wait_or_time_out(
            look.roll.stall, goal.step_timeout, (*own, *look.verdict.reasons, behind)
        )

    proven = look.roll.healthy_seconds_by_ordinal[goal.ordinal]
    if proven < goal.stable_seconds:
        return model.wait_for_stable_window(look.roll.stall, goal.step_timeout, proven, goal.stable_seconds)
    return Done(moved=True)


def facts(look: State, goal: Goal) -> t.Iterator[model.ProgressFact]:
    """How far it is."""
    yield "node", is_out_of_service(look.around.nodes.get(goal.node))
    yield from (
        (m.ordinal, members.describe_pod_stage(m), m.pod and m.pod.node == goal.node)
        for m in look.seen.members
    )
