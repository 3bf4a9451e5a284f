# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the StatefulSet patches that stage a pod template and record an update's state. Pure."""

from __future__ import annotations

from ...base.aliases import Object
from ...cluster.names import (
    FINISHED_ANNOTATION,
    PREVIOUS_REVISION_ANNOTATION,
    REASON_ANNOTATION,
    RESTARTING_ANNOTATION,
    ROLLBACK_ANNOTATION,
    STAGED_ANNOTATION,
    STATE_ANNOTATION,
)
from ...k8s.objects import build_merge_patch
from ...render import field_ownership


def build_template_patch_without_restart(
    statefulset: Object,
    template: Object,
    digest: str,
    leader_last: bool,
    state: str,
    rollback_revision: str = "",
) -> Object:
    """Return the merge patch that writes a new pod template to the StatefulSet without restarting a pod.

    The patch sets an update strategy under which the controller replaces no pod. It adds the annotations that
    a later run needs to resume the update or roll it back. The resourceVersion is its precondition.

    :param rollback_revision: the target revision of a rollback. Empty for an update.
    """
    strategy: Object = {"type": "OnDelete", "rollingUpdate": None}
    if not leader_last:
        strategy = {
            "type": "RollingUpdate",
            "rollingUpdate": {"partition": statefulset["spec"].get("replicas", 1)},
        }

    annotations = {
        STAGED_ANNOTATION: digest,
        FINISHED_ANNOTATION: None,
        PREVIOUS_REVISION_ANNOTATION: get_previous_revision(statefulset),
        STATE_ANNOTATION: state,
        REASON_ANNOTATION: None,
        ROLLBACK_ANNOTATION: rollback_revision or None,
        RESTARTING_ANNOTATION: None,
    }
    if not rollback_revision:  # an earlier revision can have fields that no option declared
        annotations |= field_ownership.build_annotation_patch_for_update(statefulset, template)
    return {
        "metadata": {
            "resourceVersion": statefulset["metadata"]["resourceVersion"],
            "annotations": annotations,
        },
        "spec": {
            "updateStrategy": strategy,
            "template": build_merge_patch(statefulset["spec"]["template"], template),
        },
    }


def get_previous_revision(statefulset: Object) -> str:
    """Return the revision to roll back to, which is the StatefulSet's ``status.currentRevision``.

    During an unfinished rollout, that is the revision that the pods ran before the rollout.
    """
    return str(statefulset.get("status", {}).get("currentRevision", ""))


def build_state_annotation_patch(
    resource_version: str,
    state: str,
    reason_code: str = "",
    finished_digest: str = "",
    restart_annotation: str = "",
) -> Object:
    """Return the merge patch that records the operation's state in the StatefulSet's annotations.

    :param finished_digest: the digest of the pod template whose rollout has finished, if any.
    :param restart_annotation: the record from which a later run resumes a restart. An empty string removes
        the record, so any other operation cancels an unfinished restart.
    """
    annotations = {
        STATE_ANNOTATION: state,
        REASON_ANNOTATION: reason_code or None,
        RESTARTING_ANNOTATION: restart_annotation or None,
    }
    if finished_digest:
        annotations[FINISHED_ANNOTATION] = finished_digest
    return {"metadata": {"resourceVersion": resource_version, "annotations": annotations}}
