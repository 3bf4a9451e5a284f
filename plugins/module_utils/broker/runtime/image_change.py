# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests a new image for the members or the broker, and refuses it if the cluster would lose something."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from ...backups.freshness import check_recent_backup
from ...base.aliases import Object
from ...base.errors import Refused, raise_first
from ...cluster.broker.managed_broker import Broker
from ...copies.trial import rules
from ...copies.trial.records import save_records
from ...copies.trial.run import ImageTrial
from ...server import retention
from ...server.command import list_duties
from ...server.duties import MESSAGE_RETENTION

FRESH_BACKUP_HOURS = 1


def list_broker_protections(broker: Broker | None, retention_seconds: int) -> list[str]:
    """Return the broker's duties that have an effect."""
    idle = MESSAGE_RETENTION if retention_seconds == retention.DEFAULT_SECONDS else ""
    return [name for name in list_duties(broker.container) if name != idle] if broker else []


def approve_image(
    trial: ImageTrial, members: Object, protections: Iterable[str], member_images: Collection[str] = ()
) -> tuple[Object, list[str]]:
    """Carry out a trial. Return the members' StatefulSet with its result, and the lines for the plan.

    :param protections: the duties that the cluster has, and is to keep.
    :param member_images: what the members run, if they are to get the image one by one.
    :raises Refused: the cluster must not get this image.
    """
    ctx, image, running = trial.ctx, trial.image, trial.running_images
    allows_unknown = ctx.options.allow_unknown_version
    try:
        lines = trial.carry_out(is_required=not allows_unknown and bool(running.keys() - {image}))
    finally:
        members = save_records(ctx, trial.facts, members)
    raise_first([error for old in running for error in trial.facts.check_trial(old, image)])
    raise_first(rules.check_protections(trial.facts, image, protections, allows_unknown))
    if member_images:
        raise_first(trial.facts.check_rolling_update(member_images, image, running))
    if text := rules.explain_missing_rollback(trial.facts, image, running):
        for error in check_recent_backup(ctx, ctx.options.backup_max_age or FRESH_BACKUP_HOURS):
            raise Refused(error.reason, f"{text} {error}")
        ctx.warnings.append(f"storage_format_moved: {text}")
    return members, lines
