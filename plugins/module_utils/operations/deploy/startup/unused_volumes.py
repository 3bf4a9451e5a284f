# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Determine whether no server has run on the PVCs, so that ``deploy`` may change the profile. Does no I/O."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ....base.aliases import Object
from ....base.timestamps import parse_timestamp
from ....cluster import names
from ....cluster.volumes import data_annotations
from ....k8s import pod_diagnosis
from ....k8s.objects import get_container_status
from ....server.profiles import find_server_container

# The controller creates a PVC immediately before its first pod; timestamps have whole seconds.
CREATED_TOGETHER_SECONDS = 3


def are_pvcs_untouched_by_server(pvcs: Iterable[Object], pods: Sequence[Object]) -> bool:
    """Return True only if it is certain that no RobustMQ server has ever run on these PVCs."""
    return all(_is_pvc_untouched_by_server(pvc, find_pod_that_mounts_pvc(pvc, pods)) for pvc in pvcs)


def find_pod_that_mounts_pvc(pvc: Object, pods: Iterable[Object]) -> Object | None:
    """Return the pod that mounts the PVC, if there is one."""
    for pod in pods:
        mounted = (volume.get("persistentVolumeClaim", {}) for volume in pod["spec"].get("volumes") or ())
        if any(volume.get("claimName") == pvc["metadata"]["name"] for volume in mounted):
            return pod
    return None


def build_first_pod_annotation_patch(pvc: Object, pod: Object) -> Object:
    """Return the merge patch that annotates the PVC with the pod's UID.

    The annotation shows that no earlier pod has run a server on the PVC.
    """
    annotations = {names.FIRST_POD_ANNOTATION: pod["metadata"]["uid"]}
    return {"metadata": {"resourceVersion": pvc["metadata"]["resourceVersion"], "annotations": annotations}}


def _is_pvc_untouched_by_server(pvc: Object, pod: Object | None) -> bool:
    spec, meta = pvc["spec"], pvc["metadata"]
    if (
        spec.get("dataSource")
        or spec.get("dataSourceRef")
        or data_annotations.DATA_ANNOTATION_KEY in (meta.get("annotations") or {})
    ):
        return False
    if not spec.get("volumeName"):
        return True
    is_newly_provisioned = spec["volumeName"].endswith(meta["uid"])  # a reused volume can contain any data
    return (
        is_newly_provisioned
        and pod is not None
        and _is_first_pod_to_mount_pvc(pvc, pod)
        and has_pod_never_started(pod)
    )


def _is_first_pod_to_mount_pvc(pvc: Object, pod: Object) -> bool:
    if (pvc["metadata"].get("annotations") or {}).get(names.FIRST_POD_ANNOTATION) == pod["metadata"]["uid"]:
        return True
    pvc_created, pod_created = (
        parse_timestamp(obj["metadata"].get("creationTimestamp")) for obj in (pvc, pod)
    )
    if pvc_created is None or pod_created is None:
        return False
    return abs(pod_created - pvc_created) <= CREATED_TOGETHER_SECONDS


def has_pod_never_started(pod: Object) -> bool:
    """Return whether the pod is unscheduled, or the kubelet reports that it could not start the server."""
    if not pod["spec"].get("nodeName"):
        return True
    status = get_container_status(pod, find_server_container(pod["spec"], names.MEMBER_CONTAINER)["name"])
    state = status.get("state") or {}
    terminations = [
        entry["terminated"] for entry in (state, status.get("lastState") or {}) if "terminated" in entry
    ]
    if "running" in state:
        return False
    if terminations:
        return all(entry.get("reason") in pod_diagnosis.START_FAILURE_REASONS for entry in terminations)
    # The server also cannot start while an init container, such as the agent's, cannot.
    code, _message = pod_diagnosis.diagnose_pod(pod, status, is_ready=False)
    return code in ("pod_image", "pod_config") and "waiting" in state and not status.get("restartCount")
