# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates the observer and the health thresholds of a module's cluster."""

from __future__ import annotations

import typing as t

from ..cluster import members
from ..cluster.health.raft import HealthLimits
from ..cluster.observe import Observer
from ..server.profiles import Profile
from .context import ModuleContext


def create_observer(ctx: ModuleContext, profile: Profile | None = None, **settings: t.Any) -> Observer:
    """Return an Observer, which reads the current state of the cluster.

    The observer reads the volumes' free space only if the caller passes ``measure=True``.
    """
    settings.setdefault("measure", False)
    return Observer(ctx.kube, ctx.namespace, ctx.name, profile or ctx.profile, **settings)


def create_operation_observer(ctx: ModuleContext) -> Observer:
    """Return an Observer for an operation that stops and starts members."""
    return create_observer(ctx, leaving=members.is_about_to_terminate, records_installs=not ctx.check_mode)


def build_health_limits(ctx: ModuleContext, profile: Profile | None = None) -> HealthLimits:
    """Return the thresholds for health checks, from the options ``max_lag`` and ``min_free_percent``.

    A module that lacks one of these options gets the default threshold.
    """
    max_lag = ctx.options.max_lag
    min_free_percent = ctx.options.min_free_percent or 0
    return HealthLimits(max_lag, (profile or ctx.profile).quorum_ack_stale_ms, min_free_percent)
