# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a cluster needs a conversion, and builds the annotations that record it. Pure.

A conversion that restarts the members writes ``converting`` together with their pod template. The layout
number is written last. A killed conversion is therefore repeated, and finishes its own rolling update but
not a canary update that the user has started.
"""

from __future__ import annotations

from ..base.aliases import Object
from ..cluster.history import has_unfinished_rollout
from ..cluster.layout import LAYOUT, LAYOUT_ANNOTATION, get_layout
from ..cluster.model import Reason
from ..cluster.names import KEY_PREFIX
from ..k8s.http.rest import FIELD_MANAGER
from ..k8s.objects import get_annotations
from ..render import field_ownership

CONVERTING_ANNOTATION = f"{KEY_PREFIX}converting"
# Releases up to 0.6.0 stored the results of their timing trials.
_UNUSED_ANNOTATIONS = tuple(f"{KEY_PREFIX}measured-{kind}" for kind in ("move", "snapshot-copy", "file-copy"))
FINISHED_ANNOTATIONS: dict[str, str | None] = {
    LAYOUT_ANNOTATION: str(LAYOUT),
    **dict.fromkeys((CONVERTING_ANNOTATION, *_UNUSED_ANNOTATIONS)),
}


def is_outdated(statefulset: Object) -> bool:
    """Return whether an earlier release has deployed the members, and no conversion has finished.

    A pod template that another tool wrote has no layout, and ``deploy`` may be unable to manage it.
    """
    if get_layout(statefulset) >= LAYOUT:
        return False
    owners = field_ownership.list_field_owners(statefulset, ("spec", "selector"))
    # Release 0.1.0 did not record the template's fields.
    return field_ownership.has_deployed_template(statefulset) or owners == {(FIELD_MANAGER, "Apply")}


def check_layout(statefulset: Object | None) -> list[Reason]:
    """Return a reason if the cluster needs a conversion."""
    if statefulset is None or not is_outdated(statefulset):
        return []
    text = (
        f"An earlier release of this collection deployed StatefulSet {statefulset['metadata']['name']}. Until"
        " the cluster is converted, it can lack protections against data loss, and cannot be upgraded."
    )
    return [Reason("layout_outdated", text)]


def build_start_annotations(statefulset: Object) -> dict[str, str]:
    """Return the annotations to write with a deployment's pod template."""
    return {} if get_layout(statefulset) >= LAYOUT else {CONVERTING_ANNOTATION: str(LAYOUT)}


def has_unfinished_restarts(statefulset: Object) -> bool:
    """Return whether a conversion has staged a pod template that not all members run yet."""
    return CONVERTING_ANNOTATION in get_annotations(statefulset) and has_unfinished_rollout(statefulset)
