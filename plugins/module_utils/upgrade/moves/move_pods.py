# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the helper pods that measure a volume move, keep a member on its node, or pause writes. Pure.

The main container of these pods never starts, because it refers to a ConfigMap that does not exist. The
kubelet mounts the pod's volume nevertheless. No process can use the volume, and SELinux does not relabel it.
"""

from __future__ import annotations

import typing as t

from ...aliases import Object
from ...cluster.names import TRIAL_ROLE
from ...cluster.scheduling import HOSTNAME_LABEL
from ...operation import pod_specs
from ...server.profiles import Profile

ANCHOR_ROLE, PAUSE_ROLE = "anchor", "pause"
CONTAINER_NAME = "wait"


class HelperPod(t.NamedTuple):
    """The settings of one helper pod."""

    node: str
    image: str
    deadline_seconds: int  # the kubelet terminates the pod after this time
    pvc_name: str = ""  # the PVC to mount, if any


def build_trial_pod(statefulset: Object, profile: Profile, settings: HelperPod) -> Object:
    """Return a pod that only has its node attach and mount a volume."""
    return _build_pod(statefulset, profile, TRIAL_ROLE, settings)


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


def build_pause_pod(
    statefulset: Object, profile: Profile, settings: HelperPod, blocked_ordinal: int
) -> Object:
    """Return a pod that keeps a member from being scheduled until the volume in ``settings`` is mounted.

    The kubelet starts the pod's init container once the volume is there. That container fails at once,
    because the server does not know its argument. The pod has then ended, and so has its anti-affinity. The
    pause therefore ends at the right moment even if the run is killed.
    """
    pod = _build_pod(statefulset, profile, PAUSE_ROLE, settings)
    (container,) = pod["spec"]["containers"]
    init_container = {
        **{key: value for key, value in container.items() if key not in ("envFrom", "volumeMounts")},
        "name": "end-pause",
        "command": [profile.binary_path, "--end-write-pause"],
    }
    affinity = pod_specs.build_anti_affinity_to_block_scheduling(statefulset, [blocked_ordinal])
    return {**pod, "spec": {**pod["spec"], "initContainers": [init_container], "affinity": affinity}}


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
