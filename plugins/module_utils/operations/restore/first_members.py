# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks whether the members that a restore starts first have caught up.

``backups/layout`` explains why some members must start before the others.
"""

from __future__ import annotations

from ...backups import layout
from ...cluster.observe import Observer
from ...records.manifest import Manifest


def have_first_members_caught_up(observer: Observer, manifest: Manifest) -> bool:
    """Return whether the members that a restore starts first have caught up with the longest raft log.

    The other members must not start before then.
    """
    log_ends = []
    for ordinal in manifest.layout.start_first:
        views, _failure = observer.read_raft_status(f"{observer.name}-{ordinal}")
        log_ends.append({group: view.last_log or 0 for group, view in views.items()} if views else None)
    longest = {group: at_most for group, (_at_least, at_most) in manifest.layout.longest.items()}
    return layout.have_first_members_caught_up(log_ends, longest)
