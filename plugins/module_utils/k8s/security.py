# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Security contexts for member pods and helper pods. Pure."""

from __future__ import annotations

from ..aliases import Object
from ..untrusted import parse_non_negative_int

CONTAINER_SECURITY_CONTEXT = {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}}


def build_pod_security_context(uid: int) -> Object:
    """Return an unprivileged pod security context in which ``uid`` owns the volume.

    ``runAsNonRoot`` is false for UID 0, because the kubelet would otherwise refuse to start the pod.
    """
    return {
        "runAsNonRoot": uid != 0,
        "runAsUser": uid,
        "runAsGroup": uid,
        "fsGroup": uid,
        "fsGroupChangePolicy": "OnRootMismatch",
        "seccompProfile": {"type": "RuntimeDefault"},
    }


DEFAULT_RUN_AS_USER = 1000  # the members' UID unless another one is configured
OPENSHIFT_UID_RANGE_ANNOTATION = "openshift.io/sa.scc.uid-range"  # project annotation: "FIRST_UID/COUNT"
INHERITED_SECURITY_FIELDS = ("runAsGroup", "fsGroup", "supplementalGroups", "seLinuxOptions")


def get_openshift_project_uid(namespace: Object | None) -> int | None:
    """Return the first UID of an OpenShift project's range, or None outside OpenShift.

    OpenShift assigns this UID to pods that do not specify one.
    """
    uid_range = ((namespace or {}).get("metadata", {}).get("annotations") or {}).get(
        OPENSHIFT_UID_RANGE_ANNOTATION, ""
    )
    return parse_non_negative_int(str(uid_range).partition("/")[0].partition("-")[0])


def build_helper_pod_security_context(
    pod_spec: Object, container: Object, default_uid: int = DEFAULT_RUN_AS_USER
) -> Object:
    """Return a security context for a helper pod that reads and writes a member's files.

    The helper is unprivileged and has the member's user, groups and SELinux label.

    :param pod_spec: the spec of the member's pod or pod template.
    :param container: the member's container. Its settings take precedence over the pod's.
    :param default_uid: the UID to use if neither the pod nor the container sets one.
    """
    member_context = {**(pod_spec.get("securityContext") or {}), **(container.get("securityContext") or {})}
    uid = member_context.get("runAsUser", default_uid)
    return build_pod_security_context(uid) | {
        key: member_context[key] for key in INHERITED_SECURITY_FIELDS if key in member_context
    }
