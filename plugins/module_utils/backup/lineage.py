# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a backup continues the data of an earlier backup. Does no I/O.

A *lineage* is a series of backups in which each one continues the previous one. A cluster that was recreated
or restored starts a new lineage. Each manifest stores its lineage, because retention may delete the backup
that showed the break.
"""

from __future__ import annotations

from ..aliases import Object
from . import manifests


def build_lineage(manifest: Object, previous: Object | None) -> Object:
    """Return the value of a new manifest's key ``lineage``.

    :param previous: the newest signed manifest, of any backup method; None if there is none.
    """
    if previous is None or not _is_continuation(manifest, previous):
        return {"id": manifest["id"], "includes_unmarked": False}
    return previous.get("lineage") or {"id": previous["id"], "includes_unmarked": True}


def is_same_lineage(latest: Object, earlier: Object) -> bool:
    """Return whether the backup that was just created may replace an earlier one. If in doubt, it may not."""
    if "lineage" in earlier:
        return bool(earlier["lineage"]["id"] == latest["lineage"]["id"])
    # Neither ``recover`` nor the versions up to 0.2.0 mark their manifests with a lineage.
    return bool(latest["lineage"]["includes_unmarked"]) and _is_continuation(latest, earlier)


def _is_continuation(later: Object, earlier: Object) -> bool:
    """Return whether a member still has its PVC, and no raft group's commit index has decreased.

    The StatefulSet's UID is no evidence: ``expand`` changes that UID, and ``restore`` does not.
    """
    return not _collect_pvc_uids(later).isdisjoint(_collect_pvc_uids(earlier)) and all(
        later["fence"].get(group, -1) >= index for group, index in earlier["fence"].items()
    )


def _collect_pvc_uids(manifest: Object) -> set[str]:
    """Return the UIDs of the members' PVCs. Up to version 0.2.0, a manifest names only the copied PVCs."""
    copied = (volume["source"].get("claim_uid", "") for volume in manifests.list_member_volumes(manifest))
    return {*copied, *manifest["cluster"].get("pvc_uids", ())} - {""}
