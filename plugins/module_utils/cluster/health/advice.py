# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives health findings a hint that fits the cluster's state, if their usual hint would mislead. Pure."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from ...base.reason_hints import CODES_WITHOUT_PLAYBOOK
from ...base.reasons import get_hint
from .. import names
from ..members import read_fenced_ordinal
from ..model import Health, Observation, Reason
from ..volumes import pvc_findings
from ..volumes.volume_guard import BLOCKED_CODE
from . import content

# Replacing the member would lose the messages that its earlier volume may still have.
EMPTY_VOLUME_HINT = (
    "The member has started on a new volume. First run the ``deploy`` playbook. If the member's earlier"
    " volume had MQTT messages, that playbook offers to reuse the volume. If it offers no volume, run"
    " ``robustmq.placement_center.replace_member`` with ``pc_ordinal`` set to the member's ordinal."
)
COLD_BACKUP_HINT = (
    "If no backup is running, run ``robustmq.placement_center.backup`` again, which first starts that member."
)
POSTPONED_HINT = "Finish the unfinished operation first. This finding may then be gone."
# Unlike a restore or a cold backup, these operations can continue only while the members accept writes.
RESUMED_WITH_QUORUM_CODES = ("bootstrap_unfinished", "replacement_unfinished", "scale_unfinished")
BLOCKING_OPERATION_CODES = ("restore_unfinished", "upgrade_unfinished")  # no other playbook can run meanwhile


def put_unfinished_operation_first(health: Health) -> Health:
    """Return a copy that starts with an unfinished operation, and advises no playbook that it would block.

    A restore and an offline upgrade block every playbook. The other operations allow repairs, so their
    problems keep their hints.
    """
    has_quorum = bool(health.groups) and all(group.writes_possible for group in health.groups)
    has_split_brain = any(reason.code in ("split_brain", "founded_apart") for reason in health.reasons)
    operation = next((reason for reason in health.reasons if reason.code in BLOCKING_OPERATION_CODES), None)
    blocks_all = operation is not None
    for reason in () if has_split_brain else health.reasons:
        if reason.hint == COLD_BACKUP_HINT or (has_quorum and reason.code in RESUMED_WITH_QUORUM_CODES):
            operation = operation or reason
    if operation is None:
        return health
    others = [reason for reason in health.reasons if reason is not operation]
    return replace(
        health,
        reasons=(operation, *(postpone_playbook_hints(others) if blocks_all else others)),
        concerns=postpone_playbook_hints(health.concerns),
    )


def postpone_playbook_hints(findings: Iterable[Reason]) -> tuple[Reason, ...]:
    """Return the findings with advice that needs no playbook: their code's hint, or ``POSTPONED_HINT``."""
    return tuple(
        replace(each, hint="" if each.code in CODES_WITHOUT_PLAYBOOK else POSTPONED_HINT) for each in findings
    )


def adapt_hints_to_cluster(observation: Observation, health: Health, namespace: str) -> Health:
    """Return a copy of the health result in which findings have a hint of their own where they need one."""
    if observation.sts is None:
        return health

    unrecorded = [reason.member for reason in health.reasons if reason.code == "claim_unknown"]
    fenced_ordinal = read_fenced_ordinal(observation.sts.annotations)
    blocked = [reason.member for reason in health.reasons if reason.code == BLOCKED_CODE]
    reasons = []
    for reason in health.reasons:
        hint = ""
        if reason.code == "claim_unknown" and reason.member in blocked:
            hint = get_hint(BLOCKED_CODE)
        elif reason.code == "claim_unknown" and 2 * len(unrecorded) >= len(observation.members):
            hint = pvc_findings.format_hint_to_accept_volumes(observation.sts.name, namespace)
        elif reason.code in content.MISSING_RECORDS_CODES and reason.member in unrecorded:
            hint = EMPTY_VOLUME_HINT
        elif reason.code == "asleep" and observation.members:
            reason = _describe_start_during_hibernation(observation.sts.name, len(observation.members))
        elif (
            reason.code == "voter_unexpected"
            and names.COLD_REPLICAS_ANNOTATION in observation.sts.annotations
        ):
            ordinal = observation.sts.first_ordinal + observation.sts.replicas
            message = f"A cold backup has stopped pod {observation.sts.name}-{ordinal}. {reason.message}"
            reason = replace(reason, message=message, member=ordinal, hint=COLD_BACKUP_HINT)
        elif fenced_ordinal is not None and reason.code in ("pod_missing", "pod_unschedulable"):
            hint = _build_hint_for_pod_during_fence(reason, fenced_ordinal)
        reasons.append(replace(reason, hint=hint or reason.hint))
    return replace(health, reasons=tuple(reasons))


def _describe_start_during_hibernation(name: str, replicas: int) -> Reason:
    message = (
        f"The cluster is marked as hibernating (annotation {names.HIBERNATION_ANNOTATION}), but StatefulSet"
        f" {name} has {replicas} replicas. Either the cluster has not finished hibernating or waking up, or"
        " another user or tool, such as a GitOps controller, has started the members."
    )
    hint = (
        "To put the cluster back in service, run the ``wake`` playbook, which checks the members and lets"
        " clients in again. To keep the cluster stopped instead, first stop the tool that scales the"
        " StatefulSet, and then run ``robustmq.placement_center.hibernate``."
    )
    return Reason("asleep", message, hint=hint)


def _build_hint_for_pod_during_fence(reason: Reason, fenced_ordinal: int) -> str:
    """Return the hint for a pod that is down because a member is fenced; empty for any other cause."""
    if reason.member == fenced_ordinal:
        return (
            "The member is stopped on purpose, because it is fenced. To let it start again, run the ``fence``"
            f" playbook with ``pc_fence=false`` and ``pc_ordinal={fenced_ordinal}``."
        )
    if reason.code == "pod_missing" and (reason.member or 0) > fenced_ordinal:
        return (
            f"Kubernetes does not recreate this pod while member {fenced_ordinal}, which has a lower"
            " ordinal, is fenced (stopped on purpose). Run the ``fence`` playbook again with"
            f" ``pc_ordinal={fenced_ordinal}``, which keeps that member stopped and creates the missing pod."
        )
    return ""
