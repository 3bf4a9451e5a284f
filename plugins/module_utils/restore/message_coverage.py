# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explains which message data a restore brings back and which it does not. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..backup import coverage, gaps, manifests
from ..cluster.model import Reason
from ..server.shards import Shard
from . import verify


def list_warnings(backup: Object, current_shards: t.Sequence[Shard] | None) -> list[Reason]:
    """Return a warning for each part of the message data that the backup does not restore.

    :param current_shards: as the cluster lists them now; None if it cannot. Only a backup of one volume
        needs them, because its manifest lists no shards.
    """
    warnings = gaps.list_warnings(backup)
    if manifests.has_all_volumes(backup) or not warnings:
        return warnings
    summary = None
    if current_shards is not None:
        summary = coverage.summarize_shard_coverage(
            current_shards, verify.read_member_identities(backup), {backup["source"]["id"]}
        )
    return warnings + gaps.warn_about_shards(summary)


def format_plan_lines(backup: Object, warnings: t.Iterable[Reason]) -> list[str]:
    """Return the lines of the restore plan about messages and the start order."""
    lines = []
    if manifests.has_all_volumes(backup):
        covered = sum(row["shards"] for row in (backup["shards"] or {}).get("covered", ()))
        shards = f"{covered} shards" if backup["shards"] else "the shards"
        lines.append(f"messages: {shards} return to their state at the backup; later messages are lost")
        lines.append("afterwards, restart every broker: brokers load topics and offsets only when they start")
    if first := manifests.read_layout(backup).start_first:
        lines.append(
            f"{gaps.format_member_list(first)} start first, because the longest raft log is among them"
        )
    return lines + [f"warning: {warning.code}: {warning.message}" for warning in warnings]
