# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide whether the members' current PVCs may be recorded on the StatefulSet as the expected ones. Pure.

If a PVC is deleted, the StatefulSet controller recreates it and the member starts with an empty volume. The
PVC record is the only way to tell the new PVC from the old one.
"""

from __future__ import annotations

import typing as t
from collections.abc import Collection, Iterable, Mapping

from ...records.annotations import PvcBinding
from ...server.shards import format_topics
from ..health import content
from ..model import Health, Observation, Pvc, Reason, StatefulSetView
from . import pvc_findings, shard_loss
from .shard_loss import MessageLoss

UNKNOWN_PVC_CODE = "claim_unknown"


class PvcRecordUpdateResult(t.NamedTuple):
    """The result of an attempt to update the StatefulSet annotation that records the members' PVCs."""

    changed: bool = False  # whether the record was written, or would be in check mode
    unrecorded_pvcs: tuple[str, ...] = ()  # the names of the PVCs that are still not recorded
    blockers: tuple[Reason, ...] = ()  # why the record was not written, although all PVCs are bound
    message_loss: MessageLoss = MessageLoss()  # what the accepted volumes are missing


def list_unrecorded_pvcs(
    expected_names: Iterable[str],
    current_bindings: Mapping[str, PvcBinding],
    annotations: Mapping[str, str],
) -> tuple[str, ...]:
    """Return the names of the member PVCs that do not match the StatefulSet's annotation of known PVCs.

    PVCs that are missing or unbound are also returned.
    """
    recorded_bindings = pvc_findings.parse_pvc_bindings_annotation(annotations) or {}
    return tuple(
        name
        for name in expected_names
        if name not in current_bindings or recorded_bindings.get(name) != current_bindings[name]
    )


def has_replaced_pvc(pvcs: Iterable[Pvc], annotations: Mapping[str, str]) -> bool:
    """Return whether a PVC was deleted and recreated since its UID was recorded on the StatefulSet."""
    recorded_bindings = pvc_findings.parse_pvc_bindings_annotation(annotations) or {}
    return any(
        pvc.name in recorded_bindings and pvc.uid != recorded_bindings[pvc.name].uid and not pvc.terminating
        for pvc in pvcs
    )


def find_reasons_not_to_record_pvcs(
    observation: Observation, health: Health, namespace: str, is_vouched_for: bool = False
) -> tuple[Reason, ...]:
    """Return the reasons not to record the current PVCs on the StatefulSet; empty if recording is safe.

    A member with a new volume is trusted only if a majority of the members still use their recorded volumes.
    If most volumes are new, the members' data may match only because all of them have lost the same data.

    :param is_vouched_for: the user has confirmed that the new volumes have the cluster's data.
    """
    other_problems = tuple(reason for reason in health.reasons if reason.code != UNKNOWN_PVC_CODE)
    if other_problems:
        return other_problems

    unknown_ordinals = [reason.member for reason in health.reasons]
    if 2 * len(unknown_ordinals) >= len(observation.members) and not is_vouched_for:
        message = (
            f"{len(unknown_ordinals)} of {len(observation.members)} members use different volumes than those"
            " recorded on the StatefulSet. A new volume is normally checked by comparing its records with"
            " the other members' records. With so many new volumes, that check cannot rule out data loss,"
            " because they may all have lost the same records."
        )
        hint = pvc_findings.format_hint_to_accept_volumes(
            observation.sts.name if observation.sts else "", namespace
        )
        return (Reason(UNKNOWN_PVC_CODE, f"{message} {hint}"),)
    return content.check_members_have_same_records(observation)


def are_explained_by_empty_volumes(reasons: Iterable[Reason], emptied: Collection[int]) -> bool:
    """Return whether the only problems, if any, are missing records on members that started on empty volumes.

    A member's earlier volume is then the better repair: a copy of another member's volume has no messages.
    """
    return all(
        reason.code in content.MISSING_RECORDS_CODES and reason.member in emptied for reason in reasons
    )


def check_empty_volumes_accepted(
    observation: Observation, loss: MessageLoss, discarded: Collection[int]
) -> tuple[Reason, ...]:
    """Return a reason unless the user has accepted the loss of the messages on members' earlier volumes."""
    sts = t.cast(StatefulSetView, observation.sts)
    if not loss or set(loss.ordinals) <= set(discarded):
        return ()
    recorded = pvc_findings.parse_pvc_bindings_annotation(sts.annotations) or {}
    volumes = ",".join(recorded[sts.pvc_name(ordinal)].volume for ordinal in loss.ordinals)
    pods = shard_loss.format_pod_names(sts.name, loss.ordinals)
    topics = "unknown topics" if loss.unknown else format_topics(loss.topics)
    text = (
        f"{pods} started on a new volume. The earlier volume {volumes} contained the MQTT messages"
        f" of {topics}."
    )
    hint = (
        "To get the MQTT messages back if the earlier volume still exists, run the ``recover`` playbook with"
        f" ``pc_volumes={volumes}``. To accept the loss of the messages instead, deploy with"
        f" pc_discard_messages={pods}."
    )
    return (Reason("messages_at_risk", text, loss.ordinals[0], hint=hint),)


def build_result_entries_for_updated_record(
    statefulset_name: str, result: PvcRecordUpdateResult
) -> list[dict[str, str]]:
    """Return the entries for the ``actions`` list of a deployment's result.

    The list has one entry if the PVCs were newly recorded on the StatefulSet, and is empty otherwise.
    """
    return [{"action": "record", "kind": "StatefulSet", "name": statefulset_name}] if result.changed else []


def format_unrecorded_pvc_warnings(result: PvcRecordUpdateResult) -> list[str]:
    """Return a list with one warning that says why the PVCs were not recorded on the StatefulSet.

    The warning gives only the first reason. The list is empty if nothing blocked the recording.
    """
    return [
        "The members' current PVCs were not recorded in the StatefulSet's annotation, so health checks may"
        f" not notice if one of them is replaced. Cause: {reason.code}: {reason.message}"
        for reason in result.blockers[:1]
    ]
