# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the agents of the members and the broker which of their duties do not work."""

from __future__ import annotations

import typing as t
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from ...base.aliases import Object
from ...cluster import views
from ...cluster.agent_status import PROBLEM_CODES, check_agent
from ...cluster.model import Reason
from ...k8s.client import Kube
from ...server.command import has_agent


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
    if broker_pod:
        pods[None] = broker_pod
    with ThreadPoolExecutor() as pool:
        found = [each for some in pool.map(partial(check_agent, kube), pods, pods.values()) for each in some]
    problems = [each for each in found if each.code in PROBLEM_CODES]
    return AgentFindings(problems, [each for each in found if each not in problems])
