# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides how an update between two storage formats may end: by a rollback, and not by continuing. Pure.

A playbook starts such an update only if the new image reads the old format. Another tool or an earlier
release of this collection may have started any.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from ...base.aliases import Object
from ...base.errors import Refused
from ...cluster import history
from ...cluster.image_facts import ImageFacts
from ...cluster.model import Pod
from ...cluster.names import get_annotation
from ...records.manifest import Manifest
from ...server.profiles import Profile


def check_update_can_continue(profile: Profile, statefulset: Object, pods: Sequence[Pod]) -> list[Refused]:
    """Return an error if the pod template would move more members to another storage format."""
    update_revision = statefulset.get("status", {}).get("updateRevision")
    if update_revision == _find_revision_before_update(statefulset, pods):
        return []
    hint = "Undo the unfinished update with the ``rollback`` playbook."
    image = profile.find_template_container(statefulset)["image"]
    facts = ImageFacts.from_statefulset(profile, statefulset)
    running = [pod.image for pod in pods]
    errors = facts.check_storage_format(running, image) or facts.check_rolling_update(running, image)
    return [Refused(error.reason, str(error), hint) for error in errors]


def check_rollback(
    profile: Profile,
    statefulset: Object,
    pods: Sequence[Pod],
    target: Object,
    find_backup: Callable[[str], Manifest | None] = lambda _image: None,
) -> tuple[list[Refused], list[str]]:
    """Return the errors and the warnings about the storage format for a rollback.

    :param target: the ControllerRevision to return to.
    :param find_backup: returns the newest usable backup that was made with an image.
    """
    image = profile.find_container(history.get_revision_template(target)["spec"])["image"]
    facts = ImageFacts.from_statefulset(profile, statefulset)
    errors = facts.check_storage_format([pod.image for pod in pods], image)
    if errors and target["metadata"]["name"] == _find_revision_before_update(statefulset, pods):
        affected = sorted(pod.name for pod in pods if facts.check_storage_format([pod.image], image))
        warning = (
            f"{errors[0].reason}: The unfinished update moved these pods to a server version with another"
            f" storage format: {', '.join(affected)}. The rollback does not convert the data that this"
            " version wrote back to the earlier format. Check your data afterwards. Replace a member that"
            " stays unhealthy, or restore a backup."
        )
        return [], [warning]
    if not errors:
        return facts.check_rolling_update([pod.image for pod in pods], image), []
    backup, subject = find_backup(image), "a backup that was made with it"
    if backup:
        subject = (
            f"backup {backup.id}, which loses all messages, sessions and users from after {backup.created}"
        )
    hint = (
        f"To return to that version, restore {subject}: use the playbooks"
        " ``robustmq.placement_center.destroy``, which keeps the PVCs and backups, and"
        " ``robustmq.placement_center.restore``."
    )
    return [Refused(error.reason, str(error), hint) for error in errors], []


def _find_revision_before_update(statefulset: Object, pods: Sequence[Pod]) -> str:
    """Return the revision from which an unfinished update started; empty if no update is unfinished."""
    if history.has_unfinished_rollout(statefulset):
        return get_annotation(statefulset, "returning") or get_annotation(statefulset, "previous")
    # Another tool's update. With the strategy OnDelete, currentRevision can stay old after it has finished.
    current = str(statefulset.get("status", {}).get("currentRevision", ""))
    return current if any(pod.revision == current or not pod.ready for pod in pods) else ""
