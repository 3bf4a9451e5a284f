# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record on the StatefulSet which PVC each member uses, after verifying that the members' data matches."""

from __future__ import annotations

import time
import typing as t
from collections.abc import Callable, Collection, Sequence
from dataclasses import replace

from ...base.errors import Conflict, call_or_return_failure
from ...base.run_guard import sleep
from ...base.wait import describe_wait, wait_scope
from ...cluster import names
from ...cluster.health import evaluation
from ...cluster.health.raft import HealthLimits
from ...cluster.model import Observation, Reason, StatefulSetView
from ...cluster.observe import Observer
from ...cluster.volumes import pvc_findings, pvc_record, shard_loss
from ...cluster.volumes.observe import parse_statefulset_pvcs, parse_statefulset_storage
from ...cluster.volumes.pvc_record import PvcRecordUpdateResult
from ...cluster.volumes.shard_loss import MessageLoss
from ...cluster.volumes.shard_survey import read_shard_placement
from ...records.names import format_pvc_name
from ...server.profiles import PROFILES
from ...server.shards import has_message_storage

MEMBER_CATCH_UP_TIMEOUT_SECONDS = 60.0  # time for a member that has just started on a replaced PVC
MAX_CONFLICT_ATTEMPTS = 5  # the controller writes the StatefulSet's status whenever a pod changes
RETRY_INTERVAL_SECONDS = 0.5


@wait_scope()
def record_pvcs_on_statefulset(
    observer: Observer,
    check_mode: bool,
    discarded: Collection[int] = (),
    is_vouched_for: bool = False,
    before_accepting_loss: Callable[[], None] = lambda: None,
) -> PvcRecordUpdateResult:
    """Record in an annotation on the StatefulSet which PVC each member uses.

    If the annotation is up to date, no member is queried and nothing is written.

    If a member's PVC was replaced, wait for that member to catch up. Otherwise its PVC would stay unrecorded
    and fail the deployment's next health check. The result lists any PVCs that could not be recorded; no
    error is raised for them.

    :param observer: an observer that is configured to compare the data of all members.
    :param discarded: the members whose messages the user has agreed to lose.
    :param is_vouched_for: the user has confirmed that the new volumes have the cluster's data.
    :param before_accepting_loss: called before each write that accepts a loss of messages. After that write,
        no later run can detect the loss.
    :raises PcError: the StatefulSet or its PVCs cannot be read.
    """
    deadline = time.monotonic() + MEMBER_CATCH_UP_TIMEOUT_SECONDS
    conflict_count = 0
    while True:
        result, should_wait = _try_to_record_pvcs_once(
            observer, check_mode, discarded, is_vouched_for, before_accepting_loss
        )
        had_conflict = any(reason.code == Conflict.reason for reason in result.blockers)
        conflict_count += had_conflict
        if not (had_conflict and conflict_count < MAX_CONFLICT_ATTEMPTS) and not (
            should_wait and time.monotonic() < deadline
        ):
            return result
        describe_wait(
            "The members have not caught up with the raft leader yet. Once they have, the playbook records"
            " their PVCs on the StatefulSet, so that later health checks notice if a PVC is replaced."
        )
        sleep(RETRY_INTERVAL_SECONDS)


def _try_to_record_pvcs_once(
    observer: Observer,
    check_mode: bool,
    discarded: Collection[int],
    is_vouched_for: bool,
    before_accepting_loss: Callable[[], None],
) -> tuple[PvcRecordUpdateResult, bool]:
    """Make one attempt to record the members' PVCs on the StatefulSet.

    Return the result and a flag. The flag is True if the caller should retry, because a member on a replaced
    PVC may still be starting or catching up.
    """
    kube, namespace, name = observer.kube, observer.namespace, observer.name
    statefulset = kube.get("StatefulSet", name, namespace)
    if statefulset is None:  # in check mode, the StatefulSet may not have been created
        return PvcRecordUpdateResult(changed=check_mode), False

    sts = parse_statefulset_storage(statefulset, [])
    template_name = names.find_data_pvc_template(statefulset)
    expected_names = [format_pvc_name(name, ordinal, template_name) for ordinal in sts.ordinals]
    raw_pvcs = kube.list_objects("PersistentVolumeClaim", namespace).items
    pvcs = parse_statefulset_pvcs(raw_pvcs, sts, {})
    current_bindings = pvc_findings.collect_pvc_bindings(pvcs)
    unrecorded_names = pvc_record.list_unrecorded_pvcs(expected_names, current_bindings, sts.annotations)
    if not unrecorded_names:
        return PvcRecordUpdateResult(), False

    member_pvcs = [pvc for pvc in pvcs if pvc.name in expected_names]
    should_wait = not check_mode and pvc_record.has_replaced_pvc(member_pvcs, sts.annotations)
    if any(pvc_name not in current_bindings for pvc_name in expected_names):
        return PvcRecordUpdateResult(unrecorded_pvcs=unrecorded_names), should_wait
    emptied = [
        pvc.ordinal
        for pvc in member_pvcs
        if not is_vouched_for and any(pvc_findings.check_pvc_volume_unchanged(pvc, sts.annotations))
    ]
    observation = call_or_return_failure(Reason, observer.observe)
    blockers = (
        (observation,)
        if isinstance(observation, Reason)
        else _compare_members(observer, observation, is_vouched_for)
    )
    if isinstance(observation, Observation) and pvc_record.are_explained_by_empty_volumes(blockers, emptied):
        loss = _find_message_loss(observer, observation, emptied)
        if refusals := pvc_record.check_empty_volumes_accepted(observation, loss, discarded):
            return PvcRecordUpdateResult(unrecorded_pvcs=unrecorded_names, blockers=refusals), False
        if not blockers:
            if loss and not check_mode:
                before_accepting_loss()
            blockers = _write_record(observer, observation, check_mode)
        if not blockers:
            return PvcRecordUpdateResult(changed=True, message_loss=loss), False
    return (
        PvcRecordUpdateResult(unrecorded_pvcs=unrecorded_names, blockers=blockers),
        should_wait and evaluation.can_problems_clear_by_themselves(blockers),
    )


def _find_message_loss(observer: Observer, observation: Observation, emptied: Sequence[int]) -> MessageLoss:
    """Return the messages that were on the earlier volumes of members that have started on other volumes."""
    nodes = {member.id: member.ordinal for member in observation.members if member.ordinal in emptied}
    if not nodes or not has_message_storage(PROFILES[observation.profile]):
        return MessageLoss()
    placement = read_shard_placement(
        replace(observer, profile=PROFILES[observation.profile]), observation, emptied
    )
    return shard_loss.predict_message_loss_on_replacement(placement, nodes, hands_over=False)


def _compare_members(
    observer: Observer, observation: Observation, is_vouched_for: bool
) -> tuple[Reason, ...]:
    """Return the reasons not to record the PVCs; empty if the members are healthy and have the same data."""
    if observation.sts is None:
        return (Reason("set_missing", f"StatefulSet {observer.name} does not exist."),)

    limits = HealthLimits(
        max_quorum_ack_ms=PROFILES[observation.profile].quorum_ack_stale_ms, min_free_percent=0
    )
    health = evaluation.evaluate_health(observation, limits)
    return pvc_record.find_reasons_not_to_record_pvcs(observation, health, observer.namespace, is_vouched_for)


def _write_record(observer: Observer, observation: Observation, check_mode: bool) -> tuple[Reason, ...]:
    """Record the observed PVCs, unless the StatefulSet has changed since. Return any error."""
    sts = t.cast(StatefulSetView, observation.sts)
    bindings = pvc_findings.collect_pvc_bindings(member.pvc for member in observation.members if member.pvc)
    annotations = pvc_findings.build_pvc_bindings_annotation(sts.annotations, bindings)
    patch = {"metadata": {"resourceVersion": sts.resource_version, "annotations": annotations}}
    kube, namespace, name = observer.kube, observer.namespace, observer.name
    response_or_error = call_or_return_failure(
        Reason, kube.merge_patch, "StatefulSet", namespace, name, patch, check_mode
    )
    return (response_or_error,) if isinstance(response_or_error, Reason) else ()
