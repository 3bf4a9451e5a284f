# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The members' volume guard, which keeps a server from starting on an empty volume. Pure.

The permit for an empty start is an annotation on one pod, which reaches ``volume-guard.sh`` through an
environment variable. Kubernetes deletes a PVC only when its pod is gone, and the next pod has no permit. So a
permit that a killed run has left never applies to a recreated PVC.
"""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..k8s.objects import get_annotations
from ..server import pod_scripts
from ..server.profiles import Profile
from .names import KEY_PREFIX

PERMIT_ANNOTATION = f"{KEY_PREFIX}allow-empty-volume"
PERMIT_VALUE = "/"  # the script accepts any path that exists
PERMIT_VARIABLE = "EMPTY_VOLUME_PERMIT"
BLOCKED_CODE = "volume_empty"
BLOCKED_MESSAGE = "its volume is empty, and no playbook has asked for a new member"


def is_supported(profile: Profile) -> bool:
    """Return whether the members of this profile run pod scripts."""
    return bool(profile.log_hold_versions)


def build_words(profile: Profile) -> list[str]:
    """Return the words that run the guard. The container also needs ``build_variable``."""
    return pod_scripts.build_words(pod_scripts.VOLUME_GUARD, profile.data_dir, f"$({PERMIT_VARIABLE})")


def build_variable() -> Object:
    """Return the environment variable with the permit. The kubelet reads it at each start of a container."""
    field = {"apiVersion": "v1", "fieldPath": f"metadata.annotations['{PERMIT_ANNOTATION}']"}
    return {"name": PERMIT_VARIABLE, "valueFrom": {"fieldRef": field}}


def has_variable(container: t.Mapping[str, t.Any]) -> bool:
    """Return whether a member's container has the permit's variable. The broker's permit is a file."""
    return any(each["name"] == PERMIT_VARIABLE for each in container.get("env") or ())


def is_guarded(container: t.Mapping[str, t.Any]) -> bool:
    """Return whether a container runs the members' guard."""
    return has_variable(container) and pod_scripts.VOLUME_GUARD in pod_scripts.get_scripts(container)


def has_permit(pod: Object) -> bool:
    """Return whether a pod may start on an empty volume."""
    return get_annotations(pod).get(PERMIT_ANNOTATION) == PERMIT_VALUE


def has_refused_start(container_status: Object) -> bool:
    """Return whether the guard has ended the container's latest start."""
    state = container_status.get("state", {})
    latest = container_status.get("lastState", {}) if "waiting" in state else state
    return bool(latest.get("terminated", {}).get("exitCode") == pod_scripts.EMPTY_VOLUME_EXIT_CODE)
