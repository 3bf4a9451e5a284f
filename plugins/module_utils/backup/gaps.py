# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Warnings about the message data that a backup cannot bring back. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster.model import Reason
from ..redact import sanitize_line
from . import coverage, manifests


def format_member_list(ordinals: t.Collection[int]) -> str:
    """Return ``member 2`` or ``members 1, 2, 3``."""
    return f"member{'s' if len(ordinals) > 1 else ''} {', '.join(map(str, sorted(ordinals)))}"


def list_warnings(backup: Object) -> list[Reason]:
    """Return a warning for each part of the message data that a restore of this backup would lack."""
    if manifests.has_all_volumes(backup):
        return [*_warn_about_layout(backup), *warn_about_shards(backup["shards"])]
    if manifests.restores_every_member(backup):
        return []
    text = (
        f"Backup {backup['id']} contains only the volume of member {backup['source']['ordinal']}. Messages"
        " stored on the other members (retained messages, last wills, queued messages) are not in it."
    )
    return [Reason("messages_not_covered", text)]


def warn_about_shards(summary: Object | None) -> list[Reason]:
    """Return one warning for each group of shards that is not covered."""
    return [
        Reason("messages_not_covered", f"messages that this backup does not restore: {gap}")
        for gap in coverage.describe_gaps(summary)
    ]


def _warn_about_layout(backup: Object) -> list[Reason]:
    layout = manifests.read_layout(backup)
    if not layout.members_without_own_copy:
        return []
    problems = "; ".join(sanitize_line(problem) for problem in backup["layout"]["problems"])
    donor = layout.copy_of[layout.members_without_own_copy[0]]
    text = (
        f"Cannot verify that all copies form one raft cluster ({problems}). A restore is safe, but gives the"
        f" copy of member {donor} to {format_member_list(layout.members_without_own_copy)}, whose own messages are then missing."
        " For a complete backup, make every member healthy, run the playbook gather if different members lead"
        " the raft groups, and back up again."
    )
    return [Reason("copies_inconsistent", text)]
