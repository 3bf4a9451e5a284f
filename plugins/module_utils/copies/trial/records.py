# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores the results of trials."""

from __future__ import annotations

from ...base.aliases import Object
from ...cluster.image_facts import ImageFacts
from ...engine.context import ModuleContext
from ...k8s.statefulset_patch import patch_without_restart


def save_records(ctx: ModuleContext, facts: ImageFacts, statefulset: Object) -> Object:
    """Store new records on the members' StatefulSet, and return that StatefulSet."""
    annotations = facts.build_annotation_patch(statefulset)
    if ctx.check_mode or not annotations:
        return statefulset
    metadata = {"uid": statefulset["metadata"]["uid"], "annotations": annotations}
    return patch_without_restart(ctx.kube, statefulset, {"metadata": metadata})
