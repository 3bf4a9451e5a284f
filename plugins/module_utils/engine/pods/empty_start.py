# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides when a member's pod gets and loses the permit to start on an empty volume. Pure."""

from __future__ import annotations

from dataclasses import dataclass

from ...cluster.model import Member, Observation, Pod
from ...cluster.volumes.volume_guard import BLOCKED_CODE
from ..steps import WriteAction


@dataclass(frozen=True)
class PermitAction(WriteAction):
    """An action about one pod's permit, which ``member_pods.change_permit`` carries out."""

    pod: Pod


@dataclass(frozen=True)
class GrantPermit(PermitAction):
    """Let the pod start on an empty volume, as soon as it reaches one of the running members."""

    peers: tuple[str, ...]  # as HOST/PORT; empty for the first member


@dataclass(frozen=True)
class WithdrawPermit(PermitAction):
    """Remove the pod's permit."""


@dataclass(frozen=True)
class RecreateBlockedPod(PermitAction):
    """Delete a blocked pod, whose back-off can last minutes. Its successor gets the permit."""


def is_blocked(member: Member | None) -> bool:
    """Return whether the guard keeps the member from starting."""
    return bool(member and member.pod and member.pod.problem_code == BLOCKED_CODE and not member.raft)


def decide_permit(observation: Observation, member: Member, may_start_empty: bool) -> PermitAction | None:
    """Return the next action for the member's permit; None if the pod already has what it should have."""
    pod = member.pod
    if pod is None or pod.terminating or not pod.has_volume_guard:
        return None
    needs_permit = may_start_empty and not (member.raft or pod.ready)
    if pod.may_start_empty:
        return None if needs_permit else WithdrawPermit("withdrawing the permit for an empty volume", pod)
    if not needs_permit:
        return None
    if is_blocked(member):
        return RecreateBlockedPod("recreating the pod, which has waited for the permit to start", pod)
    return GrantPermit("permitting the member's start on an empty volume", pod, _list_peers(observation))


def _list_peers(observation: Observation) -> tuple[str, ...]:
    """Return the raft addresses of the members that answer."""
    views = ((each.id, view) for each in observation.members for view in (each.raft or {}).values())
    return tuple(sorted({view.nodes[node].replace(":", "/") for node, view in views if node in view.nodes}))
