# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shortens a list of warnings for the screen. Results and metrics keep each member's warning. Pure."""

from __future__ import annotations

from collections.abc import Sequence

from ...base.aliases import ReadOnlyDict


def merge_by_code(warnings: Sequence[ReadOnlyDict]) -> list[ReadOnlyDict]:
    """Return the warnings, with only one for each reason code that applies to several members."""
    members_by_code: dict[object, dict[int, None]] = {}
    for warning in warnings:
        if warning.get("member") is not None:
            members_by_code.setdefault(warning.get("code"), {})[warning["member"]] = None

    merged = []
    for warning in warnings:
        member, members = warning.get("member"), list(members_by_code.get(warning.get("code"), ()))
        if member is None or len(members) == 1:
            merged.append(warning)
        elif member == members[0]:
            others = f"member{'s' * (len(members) > 2)} {', '.join(map(str, members[1:]))}"
            merged.append({**warning, "message": f"{warning['message']} This also affects {others}."})
    return merged
