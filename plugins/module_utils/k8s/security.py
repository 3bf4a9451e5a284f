# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Security contexts for member pods and helper pods. Pure."""

from __future__ import annotations

from ..aliases import Object
from ..untrusted import parse_non_negative_int

CONTAINER_SECURITY_CONTEXT = {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}}


def build_pod_security_context(user: int) -> Object:
    """Unprivileged, and the owner of the volume; where root is meant no kubelet would start it otherwise."""
    return {
        "runAsNonRoot": user != 0,
        "runAsUser": user,
        "runAsGroup": user,
        "fsGroup": user,
        "fsGroupChangePolicy": "OnRootMismatch",
        "seccompProfile": {"type": "RuntimeDefault"},
    }


DEFAULT_RUN_AS_USER = 1000  # of the members, where nobody says another
OPENSHIFT_UID_RANGE_ANNOTATION = "openshift.io/sa.scc.uid-range"  # annotation of a project: first/number
INHERITED_SECURITY_FIELDS = ("runAsGroup", "fsGroup", "supplementalGroups", "seLinuxOptions")


def get_openshift_project_uid(namespace: Object | None) -> int | None:
    """The first user that an OpenShift project lets its pods run as, which those without one get; None
    elsewhere.
    """
    given = ((namespace or {}).get("metadata", {}).get("annotations") or {}).get(
        OPENSHIFT_UID_RANGE_ANNOTATION, ""
    )
    return parse_non_negative_int(str(given).partition("/")[0].partition("-")[0])


def inherit_security_context(pod: Object, container: Object, user: int = DEFAULT_RUN_AS_USER) -> Object:
    """Of a pod that reads and writes what a member does: unprivileged, as its user, with its groups and its
    label of SELinux.

    :param pod: the member's, or its template's, specification. :param container: the member's, whose word
        counts before the pod's. :param user: where neither names one.
    """
    given = {**(pod.get("securityContext") or {}), **(container.get("securityContext") or {})}
    own = given.get("runAsUser", user)
    return build_pod_security_context(own) | {
        key: given[key] for key in INHERITED_SECURITY_FIELDS if key in given
    }
