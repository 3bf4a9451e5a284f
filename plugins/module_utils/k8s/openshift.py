# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits for the UID range that OpenShift assigns to a namespace shortly after its creation."""

from __future__ import annotations

from datetime import datetime

from ..base.aliases import Object
from ..base.errors import Forbidden, InvalidObject
from ..base.wait import describe_wait, poll_until_timeout
from .client import Kube
from .security import (
    CONTAINER_SECURITY_CONTEXT,
    OPENSHIFT_SCC_ANNOTATION_PREFIX,
    build_pod_security_context,
    fit_statefulset_to_project,
    read_uid_range,
)

MAX_NEW_NAMESPACE_AGE_SECONDS = 60.0  # an older namespace without a range is not expected to get one
RANGE_TIMEOUT_SECONDS = 30.0
SERVICE_ACCOUNT_TIMEOUT_SECONDS = 5.0
POLL_SECONDS = 0.1
MISSING_SERVICE_ACCOUNT_TEXT = "error looking up service account"


def wait_for_uid_range(kube: Kube, namespace: Object | None) -> Object | None:
    """Return the Namespace as it is once OpenShift has assigned its UID range.

    Only a new namespace on OpenShift causes a wait. If no range arrives in time, the result has none, and
    the API server's rejection of the first pod reports that.
    """
    if namespace is None or read_uid_range(namespace) or not _is_new(namespace, kube.now()):
        return namespace

    name = namespace["metadata"]["name"]
    expects_range = _has_system_namespace_uid_range(kube) or _is_pod_rejected_for_uid_range(kube, name)
    for _attempt in poll_until_timeout(RANGE_TIMEOUT_SECONDS, POLL_SECONDS):
        describe_wait(f"OpenShift has not assigned user IDs to namespace {name} yet.")
        namespace = kube.get("Namespace", name)
        if namespace is None or read_uid_range(namespace) or not expects_range:
            break
    return namespace


def fit_statefulset_to_namespace(kube: Kube, statefulset: Object, namespace: str) -> Object:
    """Return a backup's StatefulSet with a user that the namespace allows. Only OpenShift changes it."""
    return fit_statefulset_to_project(statefulset, wait_for_uid_range(kube, kube.get("Namespace", namespace)))


def _is_new(namespace: Object, now: float) -> bool:
    created = namespace.get("metadata", {}).get("creationTimestamp")
    if not created:
        return False
    created_at = datetime.fromisoformat(created.replace("Z", "+00:00")).timestamp()
    return bool(now - created_at < MAX_NEW_NAMESPACE_AGE_SECONDS)


def _has_system_namespace_uid_range(kube: Kube) -> bool:
    return bool(read_uid_range(kube.get("Namespace", "kube-system")))


def _is_pod_rejected_for_uid_range(kube: Kube, namespace: str) -> bool:
    """Return whether the dry run of a pod is rejected because the namespace has no UID range yet."""
    container = {
        "name": "probe",
        "image": "probe.invalid/none:1",
        "securityContext": CONTAINER_SECURITY_CONTEXT,
    }
    pod = {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"generateName": "uid-range-probe-", "namespace": namespace},
        "spec": {"securityContext": build_pod_security_context(1), "containers": [container]},
    }
    for _attempt in poll_until_timeout(SERVICE_ACCOUNT_TIMEOUT_SECONDS, POLL_SECONDS):
        try:
            kube.create(pod, dry_run=True)
            return False
        except (Forbidden, InvalidObject) as exc:  # a restore test without a broker needs to create no pod
            if MISSING_SERVICE_ACCOUNT_TEXT not in str(exc):
                return OPENSHIFT_SCC_ANNOTATION_PREFIX in str(exc)
    return False
