# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Preconditions that are checked before the first member is restarted. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ...base.aliases import Object
from ...base.errors import Refused
from ...cluster.members import check_unfinished_operations
from ...cluster.model import Health, Member, Observation
from ...cluster.names import STAGED_ANNOTATION
from ...cluster.volumes.data_annotations import is_bootstrap_incomplete
from . import candidates, repair


def check_external_template_change(observation: Observation, namespace: str) -> Iterator[Refused]:
    """Yield an error if another tool changed the pod template and only some pods run the new template."""
    sts = observation.sts
    if sts is None:
        return

    has_mixed_revisions = len({member.pod.revision for member in observation.members if member.pod}) > 1
    if has_mixed_revisions and sts.annotations.get(STAGED_ANNOTATION, "") != sts.template_hash:
        hint = (
            "Finish or undo the other rollout first. To see its revisions, run"
            f" ``kubectl rollout history statefulset {sts.name} -n {namespace}``. To undo it, run"
            f" ``kubectl rollout undo statefulset {sts.name} -n {namespace}``."
        )
        yield Refused(
            "foreign_change",
            f"Cannot update StatefulSet {sts.name}: another rollout is unfinished. The members run different"
            " revisions, and their new pod template was not written by this collection.",
            hint,
        )


def check_no_other_operation(statefulset: Object) -> list[Refused]:
    """Return an error for each unfinished operation that changes which members run."""
    annotations = statefulset["metadata"].get("annotations") or {}
    return [reason.to_error() for reason in check_unfinished_operations(annotations)]


def must_repair_first(observation: Observation, health: Health) -> bool:
    """Return whether a new pod template must go to crashed members before the others can be updated."""
    return repair.can_new_template_repair_cluster(observation, health) and any(
        check_cluster_health(observation, health, observation.members[-1:])
    )


def check_update_can_start(
    observation: Observation, health: Health, statefulset: Object, image: str
) -> Iterator[Refused]:
    """Yield an error if the cluster's health or another rollout does not allow a new pod template.

    Members that crash do not block the template, because the template may be what repairs them.

    :param image: the server image in the new template.
    """
    is_repair = must_repair_first(observation, health)
    if not is_repair or any(group.writes_possible for group in health.groups):
        yield from check_external_template_change(observation, statefulset["metadata"]["namespace"])
    if not is_repair or _is_first_deployment_unfinished(observation, statefulset):
        yield from check_cluster_health(observation, health, observation.members[-1:], statefulset)
    elif blockers := repair.find_repair_blockers(observation, health, image):
        yield blockers[0].to_error()


def _is_first_deployment_unfinished(observation: Observation, statefulset: Object) -> bool:
    return is_bootstrap_incomplete(
        statefulset, [member.pvc.volume for member in observation.members if member.pvc]
    )


def check_cluster_health(
    observation: Observation,
    health: Health,
    first_candidates: Iterable[Member],
    statefulset: Object | None = None,
) -> Iterator[Refused]:
    """Yield an error if the cluster is unhealthy, unless restarting the first member may fix the cluster.

    :param first_candidates: the members that could be restarted first. One of them is allowed to be broken.
    :param statefulset: used only for the hint, which suggests deploying again if the first deployment never
        finished.
    """
    if health.healthy or not observation.members:
        return

    safe_ordinals = {safety.ordinal for safety in health.restart_safety if safety.keeps_quorum}
    if not any(
        member.ordinal in safe_ordinals and candidates.is_only_broken_member(health, member)
        for member in first_candidates
    ):
        reason = health.reasons[0]
        hint = "Repair the cluster first. The ``status`` playbook shows each problem and how to fix it."
        if statefulset and _is_first_deployment_unfinished(observation, statefulset):
            hint = (
                "Repair the cluster first. Because its first deployment never finished, you can also start"
                " over: run the ``destroy`` playbook, which keeps the PVCs, and then the ``deploy`` playbook."
            )
        yield Refused(
            reason.code,
            f"Cannot restart members while the cluster is not healthy: {reason.code}: {reason.message}",
            reason.hint or hint,
        )
