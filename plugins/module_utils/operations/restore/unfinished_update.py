# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the pod template of the restored members if a rolling update is unfinished. Pure.

A restore stops all members, so it ends the update without a health check of the old members.
"""

from __future__ import annotations

from collections.abc import Sequence

from ...base.aliases import Object
from ...cluster import history, names, views
from ...cluster.image_facts import ImageFacts
from ...k8s.objects import build_merge_patch
from ...render.admin_credentials import keep_current_credentials
from ...server.profiles import Profile


def is_updating(statefulset: Object) -> bool:
    """Return whether the members could start with different templates, or an update was left unfinished."""
    status = statefulset.get("status", {})
    return status.get("currentRevision") != status.get("updateRevision") or history.has_unfinished_rollout(
        statefulset
    )


def is_scaled_in_by_operation(statefulset: Object) -> bool:
    """Return whether an unfinished hibernation, wake or cold backup may have lowered the replica count."""
    annotations = views.read_statefulset_annotations(statefulset)
    return names.HIBERNATION_ANNOTATION in annotations or names.COLD_REPLICAS_ANNOTATION in annotations


def choose_template(
    statefulset: Object,
    revisions: Sequence[Object],
    profile: Profile,
    backup_image: str,
    backup_revision: str,
) -> Object:
    """Return the template from before an unfinished update, because the new template may be broken.

    Return the StatefulSet's own template if all members run it, if it is the target of a rollback, if the
    backup's copied member ran it, or if the earlier image cannot read the backup.
    """
    spec, status = statefulset["spec"], statefulset.get("status", {})
    own_template: Object = spec["template"]
    if min(status.get("updatedReplicas", 0), status.get("readyReplicas", 0)) >= spec.get("replicas", 1):
        return own_template
    if backup_revision == status.get("updateRevision"):
        return own_template
    annotations = views.read_statefulset_annotations(statefulset)
    if history.has_unfinished_rollout(statefulset) and names.ROLLBACK_ANNOTATION in annotations:
        return own_template
    for revision in history.list_owned_revisions(list(revisions), statefulset):
        if revision["metadata"]["name"] == status.get("currentRevision"):
            template = history.get_revision_template(revision)
            image = profile.find_container(template["spec"])["image"]
            facts = ImageFacts.from_statefulset(profile, statefulset)
            if not facts.check_image_can_read_data(backup_image, image):
                return keep_current_credentials(profile, template, own_template)
    return own_template


def add_to_scale_patch(patch: Object, statefulset: Object, template: Object) -> None:
    """Make the patch that stops all members also set the template and end the update.

    One write does both, because Kubernetes forgets the earlier revision once the StatefulSet has no pods.
    """
    patch["spec"]["template"] = build_merge_patch(statefulset["spec"]["template"], template)
    if history.has_unfinished_rollout(statefulset):
        patch["spec"]["updateStrategy"] = {"type": "RollingUpdate", "rollingUpdate": {"partition": 0}}
    patch["metadata"]["annotations"] |= dict.fromkeys(
        (
            names.STAGED_ANNOTATION,
            names.FINISHED_ANNOTATION,
            names.STATE_ANNOTATION,
            names.REASON_ANNOTATION,
            names.ROLLBACK_ANNOTATION,
        )
    )
