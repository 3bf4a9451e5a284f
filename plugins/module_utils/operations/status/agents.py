# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the outdated agents of the members and the broker, and asks each agent which duties do not work."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from ...base.aliases import Object
from ...cluster import views
from ...cluster.health.agent_status import PROBLEM_CODES, check_agent
from ...cluster.history import has_unfinished_rollout
from ...cluster.model import Reason
from ...k8s.client import Kube
from ...render.agent import has_outdated_agent
from ...render.changes import is_externally_created
from ...server.command import has_agent

BROKER_HINT = "Run the ``broker`` playbook. It restarts the broker once, which disconnects all MQTT clients."


class AgentFindings(t.NamedTuple):
    """What the agents report. Only the broker's volume can be a problem."""

    problems: list[Reason]
    warnings: list[Reason]


def check_agents(kube: Kube, statefulset: Object, broker_pod: Object | None) -> AgentFindings:
    """Return the findings of all pods' agents."""
    namespace = statefulset["metadata"]["namespace"]
    pods: dict[int | None, Object] = {}
    if any(map(has_agent, statefulset["spec"]["template"]["spec"]["containers"])):
        pods |= sorted(views.find_owned_pods(kube.list_objects("Pod", namespace).items, statefulset).items())
    outdated = find_outdated_agents(statefulset, list(pods.values()), broker_pod)
    if broker_pod:
        pods[None] = broker_pod
    with ThreadPoolExecutor() as pool:
        found = [each for some in pool.map(partial(check_agent, kube), pods, pods.values()) for each in some]
    problems = [each for each in found if each.code in PROBLEM_CODES]
    return AgentFindings(problems, [each for each in found if each not in problems] + outdated)


def find_outdated_agents(
    statefulset: Object, member_pods: Sequence[Object], broker_pod: Object | None
) -> list[Reason]:
    """Return a warning for the members and one for the broker, if they run an earlier release's agent."""
    warnings = []
    for pods, hint in (
        (member_pods, _choose_hint(statefulset)),
        ([broker_pod] if broker_pod else [], BROKER_HINT),
    ):
        if names := [pod["metadata"]["name"] for pod in pods if has_outdated_agent(pod["spec"])]:
            text = (
                f"The agent in pod{'s' if names[1:] else ''} {', '.join(names)} is from an earlier release of"
                " this collection, and lacks this release's fixes."
            )
            warnings.append(Reason("agent_outdated", text, hint=hint))
    return warnings


def _choose_hint(statefulset: Object) -> str:
    """Return how the members get the new agent; empty for the reason code's own hint."""
    if has_unfinished_rollout(statefulset):
        return "Finish the update of the members first: repeat the playbook that started that update."
    if is_externally_created(statefulset):
        return (
            "Another tool wrote the members' pod template. The members get the new agent when"
            " ``robustmq.placement_center.upgrade`` next restarts them, for example for a new entry in"
            " ``pc_env``."
        )
    return ""
