# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The layout number, which says how a release of this collection has set up a cluster. Pure.

The package ``migrate`` converts a cluster to the current layout.
"""

from __future__ import annotations

from ..base.aliases import Object
from ..base.errors import Refused
from ..base.untrusted import parse_non_negative_int
from ..k8s.objects import get_annotations
from .names import KEY_PREFIX

LAYOUT = 1
LAYOUT_ANNOTATION = f"{KEY_PREFIX}layout"  # on the members' StatefulSet


def get_layout(statefulset: Object | None) -> int:
    """Return the StatefulSet's layout number; 0 if the annotation is missing or damaged."""
    return parse_non_negative_int(get_annotations(statefulset).get(LAYOUT_ANNOTATION, "")) or 0


def check_layout_is_known(statefulset: Object) -> list[Refused]:
    """Return an error if a later release has converted the cluster."""
    layout = get_layout(statefulset)
    if layout <= LAYOUT:
        return []
    text = (
        f"A newer release of this collection has set up StatefulSet {statefulset['metadata'].get('name')}:"
        f" the cluster has layout {layout}, and this release knows layout {LAYOUT}."
    )
    return [Refused("format_newer", text, "Upgrade this collection, then run the playbook again.")]
