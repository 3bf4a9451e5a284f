# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Permits a member's pod to start on an empty volume, and withdraws that permit."""

from __future__ import annotations

from ...base.errors import Conflict, PcError
from ...cluster.volumes.volume_guard import PERMIT_ANNOTATION
from ...k8s.client import Kube
from .empty_start import GrantPermit, PermitAction, RecreateBlockedPod


def change_permit(kube: Kube, namespace: str, action: PermitAction) -> None:
    """Carry out the action on exactly the observed pod.

    :raises Conflict: that pod is gone.
    """
    metadata = {"name": action.pod.name, "namespace": namespace, "uid": action.pod.uid}
    if isinstance(action, RecreateBlockedPod):
        kube.delete({"kind": "Pod", "metadata": metadata})
        return
    permit = (" ".join(action.peers) or "true") if isinstance(action, GrantPermit) else ""
    patch = {"metadata": metadata | {"annotations": {PERMIT_ANNOTATION: permit}}}
    try:
        kube.merge_patch("Pod", namespace, action.pod.name, patch)
    except PcError as error:  # the API server reports another UID as an invalid change
        current = kube.get("Pod", action.pod.name, namespace)
        if current and current["metadata"]["uid"] == action.pod.uid:
            raise
        raise Conflict(f"Pod {action.pod.name} has been deleted.") from error
