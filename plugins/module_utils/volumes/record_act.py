# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records on the StatefulSet which claim each member stands on, once all are proven to hold the same."""

from __future__ import annotations

import time

from ..cluster import evaluation, names, pvc_findings
from ..cluster.model import Reason
from ..cluster.observe import Observer
from ..cluster.raft import HealthLimits
from ..errors import Conflict, call_or_describe_error
from ..server.profiles import PROFILES
from . import record
from .observe import claim_views, owner_view
from .record import Recorded

PATIENCE = 60.0  # seconds for a member that has just begun on a claim in the place of a recorded one
CONFLICTS = 5  # the controller writes the set's status whenever a pod changes
PAUSE = 0.5


def record_claims(observer: Observer, check_mode: bool) -> Recorded:
    """Bring the record up to date. Where it is, no member is asked and nothing is written.

    A deployment asks for health next, which an unknown claim speaks against: so its member is given time to
    follow. What cannot be recorded is told, and is no failure.

    :param observer: compares what all members hold. :raises PcError: the set or its claims cannot be read.
    """
    end = time.monotonic() + PATIENCE
    conflicts = 0
    while True:
        recorded, follows = _attempt(observer, check_mode)
        forestalled = any(r.code == Conflict.reason for r in recorded.against)
        conflicts += forestalled
        if not (forestalled and conflicts < CONFLICTS) and not (follows and time.monotonic() < end):
            return recorded
        time.sleep(PAUSE)


def _attempt(observer: Observer, check_mode: bool) -> tuple[Recorded, bool]:
    """What became of it, and whether to wait for a member on another claim than the recorded one."""
    kube, namespace, name = observer.kube, observer.namespace, observer.name
    live = kube.get("StatefulSet", name, namespace)
    if live is None:  # in a plan it is yet to be made
        return Recorded(wrote=check_mode), False

    owner = owner_view(live, [])
    template = names.find_data_pvc_template(live)
    expected = [names.format_pvc_name(name, ordinal, template) for ordinal in owner.ordinals]
    listed = claim_views(kube.list_objects("PersistentVolumeClaim", namespace).items, owner, {})
    now = pvc_findings.collect_pvc_bindings(listed)
    left = record.unrecorded(expected, now, owner.annotations)
    if not left:
        return Recorded(), False

    members = [claim for claim in listed if claim.name in expected]
    follows = not check_mode and record.replaced(members, owner.annotations)
    if any(claim not in now for claim in expected):
        return Recorded(left=left), follows
    against = _write(observer, check_mode)
    if not against:
        return Recorded(wrote=True), False
    return Recorded(left=left, against=against), follows and record.passing(against)


def _write(observer: Observer, check_mode: bool) -> tuple[Reason, ...]:
    """Compare the members and write, under the version that was looked at; or why not."""
    seen = call_or_describe_error(Reason, observer.observe)
    if isinstance(seen, Reason):
        return (seen,)
    if seen.sts is None:
        return (Reason("set_missing", "the StatefulSet does not exist"),)

    limits = HealthLimits(max_quorum_ack_ms=PROFILES[seen.profile].quorum_ack_stale_ms, min_free_percent=0)
    against = record.against(seen, evaluation.evaluate_health(seen, limits), observer.namespace)
    if against:
        return against

    own = pvc_findings.collect_pvc_bindings(m.pvc for m in seen.members if m.pvc)
    note = pvc_findings.build_pvc_record_annotation(seen.sts.annotations, own)
    patch = {"metadata": {"resourceVersion": seen.sts.resource_version, "annotations": note}}
    kube, namespace, name = observer.kube, observer.namespace, observer.name
    wrote = call_or_describe_error(
        Reason, kube.merge_patch, "StatefulSet", namespace, name, patch, check_mode
    )
    return (wrote,) if isinstance(wrote, Reason) else ()
