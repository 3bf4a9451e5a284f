# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes to a StatefulSet that are no matter of its pods."""

from __future__ import annotations

from ..aliases import Object
from ..errors import Refused
from .client import Kube


def patch_without_restart(kube: Kube, live: Object, patch: Object) -> Object:
    """Patch a set whose pods are to stay as they are.

    Every write goes through admission. A policy that came since the last may change the pod template with it,
    and Kubernetes would restart all members by their readiness alone.

    :raises Refused: it would.
    """
    meta = live["metadata"]
    what = "StatefulSet", meta["namespace"], meta["name"], patch
    would_be = kube.merge_patch(*what, dry_run=True)
    if would_be["spec"]["template"] != live["spec"]["template"]:
        text = (
            f"a policy of the cluster changes the pod template of StatefulSet {meta['name']} with any write,"
            " and Kubernetes would restart all members for this one"
        )
        hint = "run ``deploy``, which moves them to it one by one behind proof; then run again"
        raise Refused("template_changed", text, hint)
    return kube.merge_patch(*what)
