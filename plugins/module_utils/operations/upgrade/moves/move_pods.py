# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the helper pods that keep a member on its node, or its volume mounted. Pure.

The main container of these pods never starts, because it refers to a ConfigMap that does not exist. The
kubelet mounts the pod's volume nevertheless. No process can use the volume, and SELinux does not relabel it.
"""

from __future__ import annotations

import typing as t

from ....base.aliases import Object
from ....cluster.nodes.scheduling import HOSTNAME_LABEL
from ....render import pod_specs
from ....server.profiles import Profile

ANCHOR_ROLE = "anchor"
CONTAINER_NAME = "wait"


class HelperPod(t.NamedTuple):
    """The settings of one helper pod."""

    node: str
    image: str
    deadline_seconds: int  # the kubelet terminates the pod after this time
    pvc_name: str = ""  # the PVC to mount, if any


def build_anchor_pod(
    statefulset: Object, profile: Profile, settings: HelperPod, ordinal: int, role: str = ANCHOR_ROLE
) -> Object:
    """Return a pod that makes the scheduler prefer its node for the member's next pod.

    The scheduler also scores a node by the affinities of the pods that are already there. If the anchor pod
    mounts the member's PVC, the volume stays attached while the member has no running pod.
    """
    pod = _build_pod(statefulset, profile, role, settings)
    member_labels = {pod_specs.POD_NAME_LABEL: f"{statefulset['metadata']['name']}-{ordinal}"}
    term = {"labelSelector": {"matchLabels": member_labels}, "topologyKey": HOSTNAME_LABEL}
    preference = {
        "preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "podAffinityTerm": term}]
    }
    return {**pod, "spec": {**pod["spec"], "affinity": {"podAffinity": preference}}}


def _build_pod(statefulset: Object, profile: Profile, role: str, settings: HelperPod) -> Object:
    metadata = statefulset["metadata"]
    container = pod_specs.build_idle_container(statefulset, CONTAINER_NAME, settings.image)
    volumes = []
    if settings.pvc_name:
        container["volumeMounts"] = [{"name": "data", "mountPath": "/volume", "readOnly": True}]
        volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": settings.pvc_name}}]
    spec = pod_specs.build_short_lived_pod_spec(
        statefulset, profile, container, settings.node, settings.deadline_seconds
    )
    return pod_specs.build_helper_pod(
        statefulset, pod_specs.build_helper_metadata(metadata["name"], role), {**spec, "volumes": volumes}
    )
