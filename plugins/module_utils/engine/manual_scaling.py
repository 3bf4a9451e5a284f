# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what is needed to tell whether a StatefulSet was scaled without this collection."""

from __future__ import annotations

from collections.abc import Sequence

from ..base.aliases import Object
from ..cluster.health.evaluation import evaluate_health
from ..cluster.model import Health, Observation
from ..cluster.observe import COMPARE_OFF
from ..cluster.volumes import member_count
from ..cluster.volumes.member_count import ManualScaling
from .context import ModuleContext
from .observers import build_health_limits, create_observer


def detect_manual_scaling(
    ctx: ModuleContext,
    statefulset: Object,
    pvcs: Sequence[Object] | None = None,
    observed: tuple[Observation, Health] | None = None,
) -> ManualScaling | None:
    """Return how the StatefulSet was scaled manually; None if it was not.

    :param pvcs: the namespace's PVCs, if the caller has already read them.
    :param observed: the cluster's state, if the caller has already observed it.
    """
    if pvcs is None:
        pvcs = ctx.kube.list_objects("PersistentVolumeClaim", ctx.namespace).items
    if not member_count.may_be_scaled_manually(statefulset, pvcs):
        return None
    if observed is None:
        profile = ctx.choose_server_profile(statefulset)
        observation = create_observer(ctx, profile, content=COMPARE_OFF).observe()
        observed = observation, evaluate_health(observation, build_health_limits(ctx, profile))
    return member_count.find_manual_scaling(statefulset, pvcs, *observed)
