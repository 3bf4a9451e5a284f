# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the events that make a cluster unhealthy or block it, and that change what the user should do."""

from __future__ import annotations

import contextlib
from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import PcError
from ...cluster.health.advice import adapt_hints_to_cluster
from ...cluster.members import find_unfinished_offline_upgrade
from ...cluster.model import Health, Observation, Reason
from ...cluster.names import is_terminating
from ...engine.context import ModuleContext
from ...engine.manual_scaling import detect_manual_scaling
from ...records.journal import format_unfinished_restore_hint, get_backup_id_of_unfinished_restore
from ...records.names import get_restore_journal_config_map_name


def explain_health_problems(
    ctx: ModuleContext, statefulset: Object | None, observation: Observation, health: Health
) -> Health:
    """Return a copy of the health result with any underlying cause as its first reason.

    An account that is not allowed to read the evidence for a cause gets only the other findings.
    """
    health = adapt_hints_to_cluster(observation, health, ctx.namespace)
    # Also with healthy members, which serve while a restore fills volumes.
    cause = find_unfinished_offline_upgrade(statefulset) or find_unfinished_restore(ctx)
    with contextlib.suppress(PcError):
        if statefulset is None:
            cause = cause or _find_namespace_deletion(ctx)
        elif (
            cause is None
            and not health.healthy
            and (scaling := detect_manual_scaling(ctx, statefulset, observed=(observation, health)))
        ):
            return _put_manual_scaling_first(health, scaling.reason)
    if cause is None:
        return health
    others = (reason for reason in health.reasons if reason.code != cause.code)
    return replace(health, healthy=False, reasons=(cause, *others))


def find_unfinished_restore(ctx: ModuleContext) -> Reason | None:
    """Return the finding for an unfinished restore; None if there is none, or the journal is unreadable."""
    with contextlib.suppress(PcError):
        journal = ctx.kube.get("ConfigMap", get_restore_journal_config_map_name(ctx.name), ctx.namespace)
        if backup_id := get_backup_id_of_unfinished_restore(journal):
            text = f"A restore from backup {backup_id} has not finished."
            return Reason("restore_unfinished", text, hint=format_unfinished_restore_hint(journal))
    return None


def _find_namespace_deletion(ctx: ModuleContext) -> Reason | None:
    namespace = ctx.kube.get("Namespace", ctx.namespace)
    if namespace is None:
        hint = (
            'Check ``pc_namespace``. If the namespace was deleted, follow "The namespace was deleted" in the'
            " disaster runbook. Only for a new cluster, run the ``deploy`` playbook."
        )
        return Reason("set_missing", f"Namespace {ctx.namespace} does not exist.", hint=hint)
    if not is_terminating(namespace):
        return None
    hint = (
        "To get the cluster back, run the ``recover`` playbook. It keeps the volumes, lets the deletion of"
        " the namespace finish, and deploys the cluster again on those volumes."
    )
    return Reason("namespace_terminating", f"Namespace {ctx.namespace} is being deleted.", hint=hint)


def _put_manual_scaling_first(health: Health, scaling: Reason) -> Health:
    """Return the health result with the manual scaling first, unless a split brain is more urgent."""
    position = int(health.reasons[0].code == "split_brain")
    return replace(health, reasons=(*health.reasons[:position], scaling, *health.reasons[position:]))
