# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Distinguishes a server's restart with a new image, in its running pod, from a crash. Pure.

Kubernetes counts both as restarts, and shows the pod as Ready until the old container has exited. The patch
that changes the image therefore also annotates the pod with the container that it ends.
"""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass

from ...base.aliases import Object
from ...base.untrusted import try_parse_record
from ...k8s.objects import get_annotations, get_container_status
from ..names import KEY_PREFIX

ANNOTATION = f"{KEY_PREFIX}planned-restart"


@dataclass(frozen=True)
class PlannedRestart:
    """The last change of the image in one pod."""

    image: str = ""  # the new one
    container_id: str = ""  # of the container with the old image
    restart_count: int = 0  # of the first container with the new image

    def format(self) -> str:
        """Return the annotation's value."""
        return json.dumps(asdict(self))

    def is_pending(self, container: Object, status: Object) -> bool:
        """Return whether the old container still runs, although the kubelet must stop it."""
        is_old = (container["image"], status.get("containerID")) == (self.image, self.container_id)
        return is_old and "running" in status.get("state", {})

    def hide_exit(self, status: Object) -> Object:
        """Return a container's status without the old container's exit."""
        planned = [
            key
            for key in ("state", "lastState")
            if status.get(key, {}).get("terminated", {}).get("containerID") == self.container_id
        ]
        return status | {key: {} for key in planned}


def read(pod: Object) -> PlannedRestart:
    """Return a pod's record. Without an intact one, every restart counts as a crash."""
    return try_parse_record(PlannedRestart, get_annotations(pod).get(ANNOTATION)) or PlannedRestart()


def plan(pod: Object, container_name: str, image: str) -> PlannedRestart:
    """Return the record for a change of this pod's image."""
    status = get_container_status(pod, container_name)
    return PlannedRestart(image, status["containerID"], status["restartCount"] + 1)
