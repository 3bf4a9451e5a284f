# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds warnings about the message data that a backup cannot restore. Does no I/O."""

from __future__ import annotations

from collections.abc import Collection

from ..base.errors import end_sentence
from ..base.redact import sanitize_line
from ..cluster.broker.broker_names import BROKER_ID
from ..cluster.model import Reason
from ..records.manifest import ON_BROKER, Manifest, ShardSummary
from . import coverage


def format_member_list(ordinals: Collection[int]) -> str:
    """Format member ordinals for a message, such as ``member 2`` or ``members 1, 2, 3 and the broker``."""
    if BROKER_ID in ordinals:
        members = set(ordinals) - {BROKER_ID}
        return f"{format_member_list(members)} and the broker" if members else "the broker"
    return f"member{'s' if len(ordinals) > 1 else ''} {', '.join(map(str, sorted(ordinals)))}"


def list_message_loss_warnings(manifest: Manifest) -> list[Reason]:
    """Return a warning for each part of the message data that this backup cannot restore."""
    if manifest.has_all_volumes:
        warnings = _warn_about_inconsistent_copies(manifest)
        if manifest.broker_omitted is not None:
            warnings.append(warn_about_omitted_broker(manifest.broker_omitted))
        return warnings + warn_about_uncovered_shards(manifest.shards)
    if manifest.restores_every_member:
        return []
    text = (
        f"Backup {manifest.id} contains only the volume of member {manifest.source.ordinal}."
        " Messages stored on the other members (retained messages, last wills, queued messages) are not"
        " backed up."
    )
    return [Reason("messages_not_covered", text)]


def warn_about_omitted_broker(cause: str) -> Reason:
    """Return the warning for a backup that does not contain the managed broker's volume."""
    return Reason("messages_not_covered", f"The broker's volume could not be copied. {sanitize_line(cause)}")


def may_lack_broker_messages(manifest: Manifest) -> bool:
    """Return whether the cluster may have had messages on a broker's volume that this backup omits.

    The shards show that even if every object of the broker was deleted, or the manifest records no omission.
    """
    if manifest.broker:
        return False
    shards = manifest.shards
    if manifest.broker_omitted is not None or shards is None:
        return True
    return any((row.node, row.reason) == (BROKER_ID, ON_BROKER) for row in shards.not_covered)


def warn_about_uncovered_shards(summary: ShardSummary | None) -> list[Reason]:
    """Return one warning for each group of message shards that the backup cannot restore."""
    extent = (
        "NO MQTT MESSAGES can be restored from this backup, because it omits the broker's volume."
        if summary and summary.omits_all_messages
        else "Some messages cannot be restored from this backup."
    )
    return [
        Reason("messages_not_covered", f"{extent} {gap}")
        for gap in coverage.describe_uncovered_shards(summary)
    ]


def _warn_about_inconsistent_copies(manifest: Manifest) -> list[Reason]:
    layout = manifest.layout
    if not manifest.omits_member_messages:
        return []
    problems = " ".join(end_sentence(sanitize_line(problem)) for problem in manifest.layout.problems)
    donor = layout.copy_of[layout.members_without_own_copy[0]]
    omitted = format_member_list(layout.members_without_own_copy)
    text = (
        f"Could not verify that the volume copies are consistent with each other. {problems} The backup's"
        f" raft data is still safe to restore, because {omitted} will get the volume copy of member {donor}."
        f" However, the MQTT messages stored only on {omitted} are not restored. For a complete backup, make"
        " every member healthy and back up again. If the raft leaders are on different members, first run"
        " the ``gather`` playbook, which moves all leaders to one member."
    )
    return [Reason("copies_inconsistent", text)]
