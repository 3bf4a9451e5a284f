# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restarts the broker after a revocation, in a run that changes nothing else about the broker."""

from __future__ import annotations

from collections.abc import Collection

from ...cluster.broker.managed_broker import find_managed_broker
from ...engine.context import ModuleContext
from ..members import Members
from ..runtime import lifecycle
from .revocation import explain_restart


def describe_restart(ctx: ModuleContext, members: Members, revoked: Collection[str]) -> list[str]:
    """Return a plan line if the broker will restart when these users' credentials are revoked."""
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    if not (broker and broker.is_ready):
        return []
    cause = "an earlier run has left that restart due" if broker.is_restart_due else ""
    cause = cause or explain_restart(members, broker, revoked)
    return [f"{lifecycle.describe_restart(broker.name)}, because {cause}"] if cause else []


def finish_restart(ctx: ModuleContext, members: Members, planned: list[str]) -> list[str]:
    """Restart the broker if that is due, and return its line. Clients may have come or gone."""
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    if not (broker and broker.is_restart_due and broker.pod):
        return []
    if not broker.is_ready:  # the start may need a repair first
        ctx.warnings.append(
            "broker_outdated: The broker is not ready, so its restart is left to the module pc_broker. Until"
            " then, a connected client can keep using its old credentials."
        )
        return []
    lifecycle.restart(ctx, members, broker)
    return planned or [lifecycle.describe_restart(broker.name)]
