# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backups that were taken while the members' records differed. Pure.

Such a backup has a copy of every volume, because it is not known which members are right. It never counts as
a usable backup. A restore gives the records of one side to all members, so that they agree afterwards.
"""

from __future__ import annotations

from dataclasses import replace

from ..base.errors import BadInput, PcError
from ..base.redact import sanitize_line
from ..cluster.model import Reason
from ..records.manifest import Manifest, RestoreLayout
from . import manifests
from .gaps import format_member_list

DIFFERENCE_CODES = (
    "content_missing",
    "content_surplus",
    "content_stale",
    "content_unknown",
    "filled_by_snapshot",
)
MAX_KEPT_BACKUPS = 3


def is_caused_by_difference(error: PcError, has_differing_members: bool) -> bool:
    """Return whether an ordinary backup has failed because the members' records differ, or may differ."""
    return error.reason in DIFFERENCE_CODES or (error.reason == "not_safe_to_stop" and has_differing_members)


def select_records_of_member(manifest: Manifest, ordinal: int | None) -> Manifest:
    """Return the manifest for a restore that gives this member's copy to all members.

    None, and any backup whose members agreed, give the manifest unchanged.

    :raises BadInput: the backup has no verified copy of that member.
    """
    if not manifest.difference or ordinal in (None, manifest.source.ordinal):
        return manifest
    restorable = manifest.difference.restorable
    stored = [volume.source.ordinal for volume in manifest.member_volumes]
    if ordinal is None or ordinal not in restorable or ordinal not in stored:
        raise BadInput(
            "ordinal",
            ordinal,
            f"backup {manifest.id} has verified copies only of {format_member_list(restorable)}.",
            "Set ``pc_ordinal`` to one of the members that the message lists.",
        )
    layout = RestoreLayout(dict.fromkeys(manifest.layout.copy_of, ordinal))
    # The digest counts the main copy's records.
    return replace(manifests.replace_restore_layout(manifest, layout), content=None)


def warn_about_difference(manifest: Manifest) -> list[Reason]:
    """Return a warning that says whose records a restore uses; an empty list if the members agreed."""
    if not manifest.difference:
        return []
    findings = " ".join(map(sanitize_line, manifest.difference.findings))
    sources = set(manifest.layout.copy_of.values())
    text = (
        f"The members' records differed when backup {manifest.id} was taken. {findings} All members get"
        f" the records of {format_member_list(sources)}."
    )
    if others := set(manifest.difference.restorable) - sources:
        text += f" To restore those of {format_member_list(others)} instead, set pc_ordinal to one of them."
    return [Reason("members_differed", text)]
