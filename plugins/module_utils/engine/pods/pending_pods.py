# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explains why a helper pod is Pending, how long to wait for it, and which setting may fix it. Pure."""

from __future__ import annotations

import math
import re

from ...base.aliases import Object
from ...cluster import views
from ...k8s.event_messages import format_relevant_event, get_event_timestamp

# A missing Secret, Secret key or PVC. These rarely appear while the pod waits.
CONFIG_ERROR_PATTERN = re.compile(r'CreateContainerConfigError|persistentvolumeclaim "[^"]*" not found')
CONFIG_ERROR_TIMEOUT_SECONDS = 20.0
# An image that cannot be pulled, or a sidecar that crashes. The kubelet tries three times within the timeout.
BACKOFF_CODES = ("pod_image", "pod_crashing")
BACKOFF_TIMEOUT_SECONDS = 60.0
# The Job controller's errors for a rejected pod. Only two rejections are transient: an exhausted quota may
# free up, and a new namespace soon gets its ServiceAccount.
FAILED_CREATE_REASON = "FailedCreate"
POD_REJECTED_PATTERN = re.compile(r"forbidden: |denied|is invalid")
TRANSIENT_REJECTION_PATTERN = re.compile(r"exceeded quota|error looking up service account")
# With these errors, a busy node's container runtime has given up on a start. A new pod may start.
RUNTIME_TIMEOUT_TEXTS = ("task: context canceled", "task: context deadline exceeded")
# With these errors, the CSI driver may still be creating the volume.
SLOW_PROVISIONING_PATTERN = re.compile(r"DeadlineExceeded|deadline exceeded|Aborted|Unavailable")
# Maps a fragment of an error message to a hint. The first match wins.
HINT_BY_ERROR_TEXT = {
    " stays Pending: ": (
        "Fix the cause that the message quotes, and run the playbook again. If the repository's PVC has no"
        " StorageClass or a wrong one, delete that PVC, and create it with the right storageClassName."
    ),
    "must specify": "Set requests and limits for the restic and rclone pods in ``pc_mover_resources``.",
    "usage per Container": "Set ``pc_mover_resources`` to values that the namespace's LimitRange allows.",
    "is suspended": "Set kueue.x-k8s.io/queue-name in ``pc_labels`` to the namespace's Kueue queue.",
    "pod_image": "Set ``pc_restic_image`` and ``pc_rclone_image`` to images that the nodes can pull.",
    **dict.fromkeys(RUNTIME_TIMEOUT_TEXTS, "Check the load and the container runtime of the pod's node."),
    "StartError": "Set ``pc_restic_image`` and ``pc_rclone_image`` to images that contain restic and rclone.",
    "executable file not found": "Set ``pc_restic_image`` to an image that has the missing program.",
    "error looking up service account": "Create the ServiceAccount, or fix ``pc_backup_service_account``.",
    "unable to start the sftp session": (
        "Set ``pc_restic_image`` to an image in which ssh can log in without a prompt, as the members' user."
    ),
    "OOMKilled": "Raise the memory limit of the restic and rclone pods in ``pc_mover_resources``.",
    "certificate is valid for": (
        "In ``pc_backup_repository``, use a host that the repository's TLS certificate is valid for."
    ),
    "certificate for": (
        "In ``pc_backup_repository``, use a host that the repository's TLS certificate is valid for."
    ),
    "expired or is not yet valid": "Renew the repository's TLS certificate, or correct the nodes' clocks.",
    "x509: ": "Set ``pc_backup_ca`` to the certificate of the CA that signed the repository's certificate.",
}
IMAGE_PULL_BACKOFF_TEXT = "Back-off pulling image"  # older kubelets report only this, without the cause


# A container's waiting reasons that mean that the image cannot be pulled.
IMAGE_UNAVAILABLE_REASONS = {
    *("ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull"),
    *("ImageInspectError", "RegistryUnavailable", "SignatureValidationFailed"),
}


def has_image_error(pod: Object) -> bool:
    """Return whether a container of the pod is waiting because its image cannot be pulled."""
    return bool(_get_waiting_reasons(pod) & IMAGE_UNAVAILABLE_REASONS)


def has_ended(pod: Object) -> bool:
    """Return whether the pod has terminated, so that it no longer affects scheduling."""
    return pod.get("status", {}).get("phase") in ("Failed", "Succeeded")


def is_idle(pod: Object) -> bool:
    """Return whether the kubelet has the volumes and the image of a container that never starts."""
    return "CreateContainerConfigError" in _get_waiting_reasons(pod)


def _get_waiting_reasons(pod: Object) -> set[str]:
    keys = "initContainerStatuses", "containerStatuses"
    statuses = (each for key in keys for each in pod.get("status", {}).get(key) or ())
    return {status.get("state", {}).get("waiting", {}).get("reason") for status in statuses}


def find_hint_for_error(error_text: str) -> str | None:
    """Return the hint for a known error message, or None if the message is not recognized."""
    return next((hint for fragment, hint in HINT_BY_ERROR_TEXT.items() if fragment in error_text), None)


def explain_pending_pod(pod: Object, container_name: str, events: list[Object]) -> str:
    """Return Kubernetes' explanation of why a pod is Pending; empty if it is not Pending or there is none.

    :param events: the Events of the pod or of its namespace. Volume and network errors appear only there.
    """
    view = views.parse_pod(pod, container_name)
    if view.phase != "Pending":
        return ""
    event_message = format_relevant_event(events, view.uid)
    if view.problem_code and not (IMAGE_PULL_BACKOFF_TEXT in view.message and event_message):
        return f"{view.problem_code}: {view.message}"
    return f"{view.problem_code}: {event_message}" if view.problem_code else event_message


def explain_unbindable_pvc(events: list[Object], has_known_provisioner: bool) -> str:
    """Return the Event which shows that no volume is being created for an unbound PVC; empty if none does.

    A PVC may wait for a long time for a node, or for a provisioner that has started its work.

    :param has_known_provisioner: the provisioner exists, so its silence only means that it is busy.
    """
    silences = ("FailedBinding",) if has_known_provisioner else ("FailedBinding", "ExternalProvisioning")
    attempts = [each for each in events if each.get("reason") in ("Provisioning", "ProvisioningFailed")]
    unanswered = [each for each in events if each.get("reason") in silences]
    newest = max(
        attempts or unanswered,
        key=lambda each: (get_event_timestamp(each), each["reason"] == "ProvisioningFailed"),
        default=None,
    )
    if newest is None or newest["reason"] == "Provisioning":
        return ""
    text = f"{newest['reason']}: {newest.get('message')}"
    return "" if SLOW_PROVISIONING_PATTERN.search(text) else text


def choose_pending_timeout(stuck_reason: str) -> float:
    """Return how many seconds to wait for a pod that is stuck for the given reason.

    Return infinity if the reason is not recognized.
    """
    if stuck_reason.startswith(FAILED_CREATE_REASON):
        return (
            0.0
            if POD_REJECTED_PATTERN.search(stuck_reason)
            and not TRANSIENT_REJECTION_PATTERN.search(stuck_reason)
            else CONFIG_ERROR_TIMEOUT_SECONDS
        )
    if CONFIG_ERROR_PATTERN.search(stuck_reason):
        return CONFIG_ERROR_TIMEOUT_SECONDS
    return BACKOFF_TIMEOUT_SECONDS if stuck_reason.startswith(BACKOFF_CODES) else math.inf
