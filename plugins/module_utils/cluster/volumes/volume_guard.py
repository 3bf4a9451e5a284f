# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The members' volume guard, which keeps a server from starting on an empty volume. Pure.

The permit for an empty start is an annotation on one pod, which the agent reads as a file.
Kubernetes deletes a PVC only when its pod is gone, and the next pod has no permit. So a permit that a killed
run has left never applies to a recreated PVC.
"""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from ...agent.rules.volume_guard import EMPTY_VOLUME_EXIT_CODE, MEMBER_PERMIT_FILE
from ...base.aliases import Object
from ...k8s.objects import get_annotations
from ...server.command import list_duties
from ...server.duties import VOLUME_GUARD
from ..names import KEY_PREFIX

PERMIT_ANNOTATION = f"{KEY_PREFIX}allow-empty-volume"
_VOLUME = "volume-guard"
BLOCKED_CODE = "volume_empty"
BLOCKED_MESSAGE = "its volume is empty, and no playbook has asked for a new member"


def add_permit_volume(spec: Object, container: Object) -> None:
    """Mount the annotation as a file, which the kubelet updates as soon as the pod changes."""
    field = {"apiVersion": "v1", "fieldPath": f"metadata.annotations['{PERMIT_ANNOTATION}']"}
    folder, _slash, file = MEMBER_PERMIT_FILE.rpartition("/")
    volume = {"name": _VOLUME, "downwardAPI": {"items": [{"path": file, "fieldRef": field}]}}
    spec["volumes"] = [*spec.get("volumes", ()), volume]
    mount = {"name": _VOLUME, "mountPath": folder, "readOnly": True}
    container["volumeMounts"] = [*container.get("volumeMounts", ()), mount]


def has_permit_volume(container: Mapping[str, t.Any]) -> bool:
    """Return whether a container mounts a member's permit. The broker's permit is in its ConfigMap."""
    return any(each["name"] == _VOLUME for each in container.get("volumeMounts") or ())


def is_guarded(container: Mapping[str, t.Any]) -> bool:
    """Return whether a container runs the members' guard."""
    return has_permit_volume(container) and VOLUME_GUARD in list_duties(container)


def has_permit(pod: Object) -> bool:
    """Return whether a pod may start on an empty volume. A withdrawn permit has an empty value."""
    return bool(get_annotations(pod).get(PERMIT_ANNOTATION))


def is_blocked(pod: Object, container_status: Object) -> bool:
    """Return whether the guard keeps the server of a pod that is not Ready from starting."""
    state = container_status.get("state", {})
    # After a refusal, a running container is the guard's next wait, unless a permit has come in between.
    is_retrying = "waiting" in state or ("running" in state and PERMIT_ANNOTATION not in get_annotations(pod))
    ended = (container_status.get("lastState", {}) if is_retrying else state).get("terminated", {})
    return ended.get("exitCode") == EMPTY_VOLUME_EXIT_CODE and not has_permit(pod)
