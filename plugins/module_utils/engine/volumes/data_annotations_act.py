# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the data annotation to the members' PVCs once the cluster is healthy."""

from __future__ import annotations

from dataclasses import replace

from ...base.errors import Refused, call_or_return_failure
from ...cluster.health.evaluation import evaluate_health
from ...cluster.health.raft import HealthLimits
from ...cluster.model import Reason
from ...cluster.observe import COMPARE_AUTO, Observer
from ...cluster.volumes import data_annotations
from .pvc_writes import PVC_KIND, guard_new_pvcs, write_data_annotations
from .reclaim_policy import retain_volumes


def annotate_member_pvcs(observer: Observer, dry_run: bool) -> tuple[list[str], list[str]]:
    """Record the server image and the member count in an annotation on each member's PVC.

    The cluster's health is checked once, and nothing is written if the check fails. The members are not
    queried if every PVC already has the correct annotation.

    :returns: two lists of PVC names: the PVCs that were annotated, and the PVCs that still need annotating.
    """
    kube = observer.kube
    namespace = observer.namespace
    statefulset = kube.get("StatefulSet", observer.name, namespace)
    if statefulset is None:  # in check mode, the StatefulSet may not have been created
        return [], []

    profile = observer.profile_of(statefulset) if observer.profile_of else observer.profile
    pvcs_by_name = {pvc["metadata"]["name"]: pvc for pvc in kube.list_objects(PVC_KIND, namespace).items}
    pending_names = data_annotations.list_pvcs_needing_annotation(statefulset, profile, pvcs_by_name)
    if not pending_names or not pvcs_by_name.keys() >= set(pending_names):
        return [], pending_names

    observation = replace(observer, content=COMPARE_AUTO).observe()
    limits = HealthLimits(max_quorum_ack_ms=profile.quorum_ack_stale_ms, min_free_percent=0)
    if not evaluate_health(observation, limits).healthy:
        return [], pending_names

    annotations = data_annotations.build_pvc_annotations_from_members(observation)
    names_or_error = call_or_return_failure(
        Refused, write_data_annotations, kube, namespace, annotations, dry_run
    )
    # A failed write is not an error, because the members work without the annotation.
    annotated_names = [] if isinstance(names_or_error, Refused) else names_or_error
    return annotated_names, [name for name in pending_names if name not in annotated_names]


def try_finish_new_pvcs(observer: Observer) -> list[Reason]:
    """Guard an operation's new PVCs, retain their volumes, and record the server image and member count.

    Return any error in a list instead of raising it, because the error must not fail an operation that has
    succeeded. If the cluster is not healthy right now, the next deployment annotates the PVCs.
    """
    results = (
        call_or_return_failure(Reason, guard_new_pvcs, observer.kube, observer.namespace, observer.name),
        call_or_return_failure(Reason, annotate_member_pvcs, observer, False),
    )
    return [*try_retain_volumes(observer), *(result for result in results if isinstance(result, Reason))]


def try_retain_volumes(observer: Observer) -> list[Reason]:
    """Retain the cluster's volumes if that is requested. Return the warnings, and any error as a warning."""
    kube = observer.kube
    result = call_or_return_failure(
        Reason, lambda: retain_volumes(kube, kube.get("StatefulSet", observer.name, observer.namespace))
    )
    return [result] if isinstance(result, Reason) else list(result.warnings)
