# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Why a pod of ours does not run, in the words of whoever keeps it, how long that is worth waiting for, and
the option that helps. Pure.
"""

from __future__ import annotations

import math
import re

from ..aliases import Object
from ..cluster import views
from ..k8s.event_messages import format_relevant_event

# a Secret, a key of it, or a claim that is not there: rarely does anybody bring it meanwhile
CONFIG_ERROR_PATTERN = re.compile(r'CreateContainerConfigError|persistentvolumeclaim "[^"]*" not found')
CONFIG_ERROR_TIMEOUT_SECONDS = 20.0
# an image that no registry gives, or a container beside ours that ends: by then it was tried three times
BACKOFF_CODES = ("pod_image", "pod_crashing")
BACKOFF_TIMEOUT_SECONDS = 60.0
# What refuses the pod of a Job, in the controller's words: a quota that is used up may have room again, and a
# new namespace has its account in a moment; no other refusal passes.
FAILED_CREATE_REASON = "FailedCreate"
POD_REJECTED_PATTERN = re.compile(r"forbidden: |denied|is invalid")
TRANSIENT_REJECTION_PATTERN = re.compile(r"exceeded quota|error looking up service account")
# What stands in the words of a failure -> the option that helps; the first that fits.
HINT_BY_ERROR_TEXT = {
    "must specify": "give the pods requests and limits: mover_resources (pc_mover_resources)",
    "usage per Container": "give the pods what the namespace allows: mover_resources (pc_mover_resources)",
    "is suspended": "name the queue of the namespace: pc_labels with kueue.x-k8s.io/queue-name",
    "pod_image": "name images that the nodes can have: pc_restic_image and pc_rclone_image",
    "StartError": "name images that have the program: pc_restic_image and pc_rclone_image",
    "OOMKilled": "give the pods more memory: mover_resources (pc_mover_resources)",
    "certificate is valid for": "take an address that the storage's certificate names (pc_backup_repository)",
    "certificate for": "take an address that the storage's certificate names (pc_backup_repository)",
    "expired or is not yet valid": "renew the storage's certificate, or set the nodes' clocks",
    "x509: ": "give the certificate of its authority (pc_backup_ca)",
}
IMAGE_PULL_BACKOFF_TEXT = "Back-off pulling image"  # what an older kubelet says of an image, and not why


def find_hint_for_error(words: str) -> str | None:
    """The option that helps, where the words of a failure tell it."""
    return next((way for mark, way in HINT_BY_ERROR_TEXT.items() if mark in words), None)


def explain_pending_pod(pod: Object, program: str, events: list[Object]) -> str:
    """What keeps a pod from running, in Kubernetes' words; empty while nothing does.

    :param events: of its namespace, or its own: the pod does not tell why a volume or a network is not there.
    """
    view = views.parse_pod(pod, program)
    if view.phase != "Pending":
        return ""
    said = format_relevant_event(events, view.uid)
    if view.problem_code and not (IMAGE_PULL_BACKOFF_TEXT in view.message and said):
        return f"{view.problem_code}: {view.message}"
    return f"{view.problem_code}: {said}" if view.problem_code else said


def choose_pending_timeout(stuck: str) -> float:
    """How many seconds a pod that does not run is worth, by what keeps it."""
    if stuck.startswith(FAILED_CREATE_REASON):
        return (
            0.0
            if POD_REJECTED_PATTERN.search(stuck) and not TRANSIENT_REJECTION_PATTERN.search(stuck)
            else CONFIG_ERROR_TIMEOUT_SECONDS
        )
    if CONFIG_ERROR_PATTERN.search(stuck):
        return CONFIG_ERROR_TIMEOUT_SECONDS
    return BACKOFF_TIMEOUT_SECONDS if stuck.startswith(BACKOFF_CODES) else math.inf
