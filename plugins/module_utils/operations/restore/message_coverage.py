# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explains which message data a restore brings back and which it does not. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ...backups import coverage, gaps
from ...cluster.model import Reason
from ...records.manifest import Manifest
from ...server.shards import Shard
from . import verify


def list_message_loss_warnings(manifest: Manifest, current_shards: Sequence[Shard] | None) -> list[Reason]:
    """Return warnings about the broker messages that this backup cannot restore.

    :param current_shards: the message shards that the cluster has now; None if they are unknown. They are
        used only for a backup of a single volume, because the manifest of such a backup lists no shards.
    """
    warnings = gaps.list_message_loss_warnings(manifest)
    if manifest.has_all_volumes or not warnings:
        return warnings
    summary = None
    if current_shards is not None:
        summary = coverage.summarize_shard_coverage(
            current_shards, verify.read_member_identities(manifest), {manifest.source.id}
        )
    return warnings + gaps.warn_about_uncovered_shards(summary)


def format_plan_lines(manifest: Manifest, warnings: Iterable[Reason]) -> list[str]:
    """Return restore plan lines that say which broker messages are restored and which members start first."""
    lines = []
    has_shards = manifest.has_all_volumes and manifest.can_store_messages
    summary = manifest.shards
    if has_shards and not (summary and summary.omits_all_messages):
        shards = f"{sum(row.shards for row in summary.covered)} shards" if summary else "the shards"
        lines.append(
            f"messages: {shards} will be reset to the time of the backup, so messages that"
            " were published after the backup will be lost"
        )
    if first_ordinals := manifest.layout.start_first:
        lines.append(
            f"{gaps.format_member_list(first_ordinals)} start first, because one of them has the longest"
            " raft log and must become the leader"
        )
    return lines + [f"warning: {warning.code}: {warning.message}" for warning in warnings]
