# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Security contexts for member pods and helper pods. Pure."""

from __future__ import annotations

import copy
import re

from ..base.aliases import Object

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
# These namespace annotations set the user IDs, group IDs and SELinux level of an OpenShift project's pods.
OPENSHIFT_SCC_ANNOTATION_PREFIX = "openshift.io/sa.scc."
OPENSHIFT_UID_RANGE_ANNOTATION = f"{OPENSHIFT_SCC_ANNOTATION_PREFIX}uid-range"  # FIRST/COUNT or FIRST-LAST
OPENSHIFT_SELINUX_LEVEL_ANNOTATION = f"{OPENSHIFT_SCC_ANNOTATION_PREFIX}mcs"
_UID_RANGE_PATTERN = re.compile(r"(?P<first>[0-9]{1,10})(?P<separator>[/-])(?P<number>[0-9]{1,10})")
INHERITED_SECURITY_FIELDS = ("runAsGroup", "fsGroup", "supplementalGroups", "seLinuxOptions")


def read_uid_range(namespace: Object | None) -> range:
    """Return the UIDs that an OpenShift project allows; empty outside OpenShift."""
    text = _read_annotation(namespace, OPENSHIFT_UID_RANGE_ANNOTATION)
    match = _UID_RANGE_PATTERN.fullmatch(text)
    if not match:
        return range(0)
    first, number = int(match["first"]), int(match["number"])
    return range(first, first + number if match["separator"] == "/" else number + 1)


def _read_annotation(namespace: Object | None, key: str) -> str:
    return str(((namespace or {}).get("metadata", {}).get("annotations") or {}).get(key, ""))


def get_openshift_project_uid(namespace: Object | None) -> int | None:
    """Return the first UID of an OpenShift project's range, or None outside OpenShift.

    OpenShift assigns this UID to pods that do not specify one.
    """
    uids = read_uid_range(namespace)
    return uids.start if uids else None


def fit_statefulset_to_project(statefulset: Object, namespace: Object | None) -> Object:
    """Return the StatefulSet with the user, fsGroup and SELinux level that an OpenShift project allows.

    Use this for a pod template that was written for another namespace. A pod whose user changes always gets
    an fsGroup, so that the kubelet gives the new user access to the previous user's files. Outside OpenShift
    the StatefulSet is returned unchanged. A dry run cannot show whether the earlier user is still allowed,
    because OpenShift also considers the rights of the account that sends the dry run.
    """
    uids = read_uid_range(namespace)
    if not uids:
        return statefulset

    def is_outside_range(value: object) -> bool:
        return isinstance(value, int) and value not in uids

    fitted = copy.deepcopy(statefulset)
    pod_spec = fitted["spec"]["template"]["spec"]
    project_level = _read_annotation(namespace, OPENSHIFT_SELINUX_LEVEL_ANNOTATION)
    needs_fs_group = False
    for owner in (pod_spec, *(pod_spec.get("initContainers") or ()), *pod_spec["containers"]):
        context = owner.get("securityContext") or {}
        needs_fs_group |= is_outside_range(context.get("fsGroup"))
        if is_outside_range(context.get("runAsUser")):
            if context.get("runAsGroup") == context["runAsUser"]:
                context["runAsGroup"] = uids.start
            context["runAsUser"] = uids.start
            needs_fs_group = True
        if project_level and "level" in (context.get("seLinuxOptions") or {}):
            context["seLinuxOptions"]["level"] = project_level
    if needs_fs_group:
        pod_spec["securityContext"] = {**(pod_spec.get("securityContext") or {}), "fsGroup": uids.start}
    return fitted


def describe_security_context_change(saved: Object, fitted: Object) -> list[str]:
    """Return a line that says what ``fit_statefulset_to_project`` changed; empty if nothing changed."""
    if fitted == saved:
        return []
    fs_group = (fitted["spec"]["template"]["spec"].get("securityContext") or {}).get("fsGroup")
    settings = f"user and fsGroup {fs_group}" if fs_group else "SELinux level"
    return [f"the members get the {settings} of this OpenShift project, not the settings in the backup"]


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
