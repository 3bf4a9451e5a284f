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


def list_warnings(manifest: Object, current_shards: t.Sequence[Shard] | None) -> list[Reason]:
    """Return a warning for each part of the message data that the backup does not restore.

    :param current_shards: the shards that the cluster lists now; None if they are unknown. Only a backup of
        one volume needs them, because its manifest lists no shards.
    """
    warnings = gaps.list_warnings(manifest)
    if manifests.has_all_volumes(manifest) or not warnings:
        return warnings
    summary = None
    if current_shards is not None:
        summary = coverage.summarize_shard_coverage(
            current_shards, verify.read_member_identities(manifest), {manifest["source"]["id"]}
        )
    return warnings + gaps.warn_about_shards(summary)


def format_plan_lines(manifest: Object, warnings: t.Iterable[Reason]) -> list[str]:
    """Return the lines of the restore plan about messages and the start order."""
    lines = []
    if manifests.has_all_volumes(manifest):
        shard_count = sum(row["shards"] for row in (manifest["shards"] or {}).get("covered", ()))
        shards = f"{shard_count} shards" if manifest["shards"] else "the shards"
        lines.append(f"messages: {shards} return to their state at the backup; later messages are lost")
        lines.append("afterwards, restart every broker: brokers load topics and offsets only when they start")
    if first_ordinals := manifests.read_layout(manifest).start_first:
        lines.append(
            f"{gaps.format_member_list(first_ordinals)} start first, because one of them has the"
            " longest raft log"
        )
    return lines + [f"warning: {warning.code}: {warning.message}" for warning in warnings]
