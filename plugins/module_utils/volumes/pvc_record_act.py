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
from . import pvc_record
from .observe import parse_statefulset_pvcs, parse_statefulset_storage
from .pvc_record import PvcRecordResult

MEMBER_CATCH_UP_TIMEOUT_SECONDS = (
    60.0  # seconds for a member that has just begun on a claim in the place of a recorded one
)
MAX_CONFLICT_ATTEMPTS = 5  # the controller writes the set's status whenever a pod changes
RETRY_INTERVAL_SECONDS = 0.5


def record_member_pvcs(observer: Observer, check_mode: bool) -> PvcRecordResult:
    """Bring the record up to date. Where it is, no member is asked and nothing is written.

    A deployment asks for health next, which an unknown claim speaks against: so its member is given time to
    follow. What cannot be recorded is told, and is no failure.

    :param observer: compares what all members hold. :raises PcError: the set or its claims cannot be read.
    """
    end = time.monotonic() + MEMBER_CATCH_UP_TIMEOUT_SECONDS
    conflicts = 0
    while True:
        recorded, follows = _try_record_pvcs(observer, check_mode)
        forestalled = any(r.code == Conflict.reason for r in recorded.blockers)
        conflicts += forestalled
        if not (forestalled and conflicts < MAX_CONFLICT_ATTEMPTS) and not (
            follows and time.monotonic() < end
        ):
            return recorded
        time.sleep(RETRY_INTERVAL_SECONDS)


def _try_record_pvcs(observer: Observer, check_mode: bool) -> tuple[PvcRecordResult, bool]:
    """What became of it, and whether to wait for a member on another claim than the recorded one."""
    kube, namespace, name = observer.kube, observer.namespace, observer.name
    live = kube.get("StatefulSet", name, namespace)
    if live is None:  # in a plan it is yet to be made
        return PvcRecordResult(changed=check_mode), False

    owner = parse_statefulset_storage(live, [])
    template = names.find_data_pvc_template(live)
    expected = [names.format_pvc_name(name, ordinal, template) for ordinal in owner.ordinals]
    listed = parse_statefulset_pvcs(kube.list_objects("PersistentVolumeClaim", namespace).items, owner, {})
    now = pvc_findings.collect_pvc_bindings(listed)
    left = pvc_record.list_unrecorded_pvcs(expected, now, owner.annotations)
    if not left:
        return PvcRecordResult(), False

    members = [claim for claim in listed if claim.name in expected]
    follows = not check_mode and pvc_record.has_replaced_pvc(members, owner.annotations)
    if any(claim not in now for claim in expected):
        return PvcRecordResult(unrecorded_pvcs=left), follows
    against = _verify_and_write_record(observer, check_mode)
    if not against:
        return PvcRecordResult(changed=True), False
    return PvcRecordResult(unrecorded_pvcs=left, blockers=against), follows and pvc_record.is_transient(
        against
    )


def _verify_and_write_record(observer: Observer, check_mode: bool) -> tuple[Reason, ...]:
    """Compare the members and write, under the version that was looked at; or why not."""
    seen = call_or_describe_error(Reason, observer.observe)
    if isinstance(seen, Reason):
        return (seen,)
    if seen.sts is None:
        return (Reason("set_missing", "the StatefulSet does not exist"),)

    limits = HealthLimits(max_quorum_ack_ms=PROFILES[seen.profile].quorum_ack_stale_ms, min_free_percent=0)
    against = pvc_record.find_recording_blockers(
        seen, evaluation.evaluate_health(seen, limits), observer.namespace
    )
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
