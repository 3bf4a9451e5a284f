# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notes on members' claims which server has written to them, once the members are proven."""

from __future__ import annotations

from dataclasses import replace

from ..cluster.evaluation import evaluate_health
from ..cluster.model import Reason
from ..cluster.observe import COMPARE_AUTO, Observer
from ..cluster.raft import HealthLimits
from ..errors import Refused, call_or_describe_error
from . import data_annotations
from .pvc_writes import PVC_KIND, write_data_annotations


def annotate_member_pvcs(observer: Observer, dry_run: bool) -> tuple[list[str], list[str]]:
    """Note it on the claims of a cluster whose members prove themselves at one look. Where every claim says
    it already, no member is asked.

    :returns: the claims that were written, and those that do not say it yet.
    """
    kube = observer.kube
    namespace = observer.namespace
    live = kube.get("StatefulSet", observer.name, namespace)
    if live is None:  # in a plan it is yet to be made
        return [], []

    profile = observer.profile_of(live) if observer.profile_of else observer.profile
    there = {claim["metadata"]["name"]: claim for claim in kube.list_objects(PVC_KIND, namespace).items}
    silent = data_annotations.list_pvcs_needing_annotation(live, profile, there)
    if not silent or not there.keys() >= set(silent):
        return [], silent

    seen = replace(observer, content=COMPARE_AUTO).observe()
    limits = HealthLimits(max_quorum_ack_ms=profile.quorum_ack_stale_ms, min_free_percent=0)
    if not evaluate_health(seen, limits).healthy:
        return [], silent

    notes = data_annotations.build_annotations_from_members(seen)
    said = call_or_describe_error(Refused, write_data_annotations, kube, namespace, notes, dry_run)
    wrote = [] if isinstance(said, Refused) else said  # the members serve all the same
    return wrote, [name for name in silent if name not in wrote]


def try_annotate_new_pvcs(observer: Observer) -> list[Reason]:
    """Note it after an operation that has made claims, whose success an error does not undo. Members that do
    not prove themselves at this look are noted by the next deployment.
    """
    said = call_or_describe_error(Reason, annotate_member_pvcs, observer, False)
    return [said] if isinstance(said, Reason) else []
