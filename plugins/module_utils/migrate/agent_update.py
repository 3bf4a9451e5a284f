# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides when a deployment restarts the members to replace an earlier release's agent. Pure.

The deployment marks the pod template that it stages. A killed deployment therefore finishes its own rolling
update when it is repeated, but not a canary update that the user has started.
"""

from __future__ import annotations

from ..base.aliases import Object
from ..cluster.history import has_unfinished_rollout
from ..cluster.members import check_unfinished_operations
from ..cluster.names import KEY_PREFIX, STAGED_ANNOTATION, get_annotation
from ..k8s.objects import get_annotations
from ..render.agent import has_outdated_agent

NEW_AGENT_ANNOTATION = f"{KEY_PREFIX}new-agent"  # the hash of the staged pod template


def is_due(statefulset: Object | None) -> bool:
    """Return whether the members' pod template has an outdated agent."""
    return statefulset is not None and has_outdated_agent(statefulset["spec"]["template"]["spec"])


def explain_delay(statefulset: Object) -> str:
    """Return a clause that says why the members must not restart for the agent now; empty if they may.

    A deployment also repairs a cluster, and a restart that the health checks reject would make it fail.
    """
    status, replicas = statefulset.get("status", {}), statefulset["spec"].get("replicas", 1)
    if _is_paused(statefulset):
        return "updates are paused"
    if not replicas or status.get("readyReplicas", 0) < replicas:
        return "a member is not Ready"
    if any(check_unfinished_operations(get_annotations(statefulset))):
        return "another operation is unfinished"
    if has_unfinished_rollout(statefulset) or status.get("updatedReplicas", 0) < replicas:
        return "an update of the members is unfinished"
    return ""


def build_start_annotations(statefulset: Object, template_hash: str) -> dict[str, str]:
    """Return the annotations to write with a deployment's pod template."""
    return {NEW_AGENT_ANNOTATION: template_hash} if is_due(statefulset) or _is_running(statefulset) else {}


def should_continue(statefulset: Object) -> bool:
    """Return whether a deployment has staged the new agent, and members are waiting to restart with it."""
    return _is_running(statefulset) and not _is_paused(statefulset)


def _is_running(statefulset: Object) -> bool:
    annotations = get_annotations(statefulset)
    is_marked = annotations.get(NEW_AGENT_ANNOTATION) == annotations.get(STAGED_ANNOTATION)
    return is_marked and has_unfinished_rollout(statefulset)


def _is_paused(statefulset: Object) -> bool:
    return get_annotation(statefulset, "paused") == "true"
