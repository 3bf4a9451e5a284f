# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the pods and PVCs that operations create directly, for members and for helper pods. Pure."""

from __future__ import annotations

import copy
from collections.abc import Collection, Iterable

from ..base.aliases import Object
from ..cluster.model import Pod
from ..cluster.names import POD_INDEX_LABEL, POD_NAME_LABEL, ROLE_LABEL, SEED_LABEL
from ..cluster.nodes.scheduling import REQUIRED_AFFINITY_FIELD
from ..cluster.object_defaults import HELPER_POD_REQUESTS
from ..k8s.objects import DISABLED_DNS_SETTINGS
from ..k8s.selectors import matches_selector
from ..records.names import format_pvc_name
from ..server.profiles import Profile

REVISION_LABEL = "controller-revision-hash"
ALL_NODES_TOPOLOGY_KEY = "kubernetes.io/os"  # has the same value on every node that can run a member
BLOCKER_CONTAINER_NAME = "hold"
BLOCKED_BY_OTHER_POD = "existing pods anti-affinity"  # in the scheduler's message


# Helper pods stay out of a service mesh: its proxy would keep a Job running, and could not reach the mesh
# from an isolated pod. The exceptions are Jobs that call a service of the user, which may accept only mesh
# traffic. ``JobRunner`` ends such a Job itself, and a scheduled Job asks for a proxy that the kubelet stops.
NATIVE_SIDECAR_ANNOTATIONS = {
    "sidecar.istio.io/nativeSidecar": "true",
    "config.alpha.linkerd.io/proxy-enable-native-sidecar": "true",
}
MESH_OPT_OUT_METADATA = {
    "labels": {"sidecar.istio.io/inject": "false"},
    "annotations": {"sidecar.istio.io/inject": "false", "linkerd.io/inject": "disabled"},
}


def build_member_pod(statefulset: Object, template: Object, revision: str, ordinal: int) -> Object:
    """Return a member's pod as the StatefulSet controller would create it.

    The controller treats the pod as its own. An operation sometimes has to create the pod, because with the
    ``OrderedReady`` policy the controller waits until all pods with lower ordinals are Ready.

    :param template: the pod template of ``revision``.
    """
    metadata, spec = statefulset["metadata"], statefulset["spec"]
    name = f"{metadata['name']}-{ordinal}"
    template_metadata = template.get("metadata") or {}
    identity_labels = {POD_NAME_LABEL: name, POD_INDEX_LABEL: str(ordinal), REVISION_LABEL: revision}

    pvc_volume_names = [pvc_template["metadata"]["name"] for pvc_template in spec["volumeClaimTemplates"]]
    volumes = [
        volume for volume in template["spec"].get("volumes") or () if volume["name"] not in pvc_volume_names
    ]
    for volume_name in pvc_volume_names:
        pvc_source = {"claimName": format_pvc_name(metadata["name"], ordinal, volume_name)}
        volumes.append({"name": volume_name, "persistentVolumeClaim": pvc_source})

    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {
            "name": name,
            "namespace": metadata["namespace"],
            "labels": {**(template_metadata.get("labels") or {}), **identity_labels},
            "annotations": template_metadata.get("annotations") or {},
            "ownerReferences": [{**build_owner_reference(statefulset), "controller": True}],
        },
        "spec": {
            **template["spec"],
            "hostname": name,
            "subdomain": spec.get("serviceName", ""),
            "volumes": volumes,
        },
    }


def build_owner_reference(owner: Object, api_version: str = "apps/v1", kind: str = "StatefulSet") -> Object:
    """Return an ownerReference that has Kubernetes delete an object together with its owner."""
    metadata = owner["metadata"]
    return {"apiVersion": api_version, "kind": kind, "name": metadata["name"], "uid": metadata["uid"]}


def disable_mesh_injection(metadata: Object) -> Object:
    """Return pod metadata that opts out of service mesh injection, even if the namespace enables it."""
    return {
        **metadata,
        **{
            section: {**(metadata.get(section) or {}), **opt_outs}
            for section, opt_outs in MESH_OPT_OUT_METADATA.items()
        },
    }


def build_helper_metadata(sts_name: str, role: str) -> Object:
    """Return the name prefix and labels of a helper object.

    With the seed label and prefix, ``destroy`` and ``replace_member`` also delete what a killed run has left.
    """
    return {"generateName": f"{sts_name}-seed-{role}-", "labels": {SEED_LABEL: sts_name, ROLE_LABEL: role}}


def build_helper_selector(sts_name: str, *roles: str) -> str:
    """Return the label selector of the helper objects with these roles."""
    return f"{SEED_LABEL}={sts_name},{ROLE_LABEL} in ({','.join(roles)})"


def build_helper_pod(statefulset: Object, metadata: Object, pod_spec: Object) -> Object:
    """Return a pod that the StatefulSet owns and that opts out of service mesh injection.

    :param metadata: the pod's name, labels and annotations.
    """
    ownership = {"namespace": statefulset["metadata"]["namespace"]}
    if "uid" in statefulset["metadata"]:  # otherwise the StatefulSet is still to be created
        ownership["ownerReferences"] = [build_owner_reference(statefulset)]
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": disable_mesh_injection(metadata | ownership),
        "spec": pod_spec,
    }


def build_idle_container(statefulset: Object, name: str, image: str) -> Object:
    """Return the fields of a container that never starts, because its ConfigMap does not exist."""
    missing_name = f"never-{statefulset['metadata']['uid']}"
    return {"name": name, "image": image, "envFrom": [{"configMapRef": {"name": missing_name}}]}


def build_short_lived_pod_spec(
    statefulset: Object, profile: Profile, container_fields: Object, node: str, deadline_seconds: int
) -> Object:
    """Return the spec of a helper pod that does nothing but print the server's version.

    The pod copies the members' security contexts, so it passes the same admission checks. The kubelet
    terminates it after ``deadline_seconds``.

    :param container_fields: the container's name and image, and any other fields, such as another command.
    """
    template = statefulset["spec"]["template"]["spec"]
    server_container = profile.find_container(template)
    version_command_fields = {
        "imagePullPolicy": server_container.get("imagePullPolicy", "IfNotPresent"),
        "command": [profile.binary_path, "--version"],
        "resources": {"requests": dict(HELPER_POD_REQUESTS), "limits": {"cpu": "100m", "memory": "64Mi"}},
    }

    return {
        **_extract_security_context(template),
        "nodeName": node,
        "restartPolicy": "Never",
        "activeDeadlineSeconds": deadline_seconds,
        "terminationGracePeriodSeconds": 0,
        "enableServiceLinks": False,
        "automountServiceAccountToken": False,
        "containers": [
            {**version_command_fields, **container_fields, **_extract_security_context(server_container)}
        ],
    }


def build_isolated_pod_spec(
    statefulset: Object, profile: Profile, container_fields: Object, deadline_seconds: int
) -> Object:
    """Return the spec of a short-lived pod that has no DNS, and that runs where a member could."""
    return {
        **build_short_lived_pod_spec(statefulset, profile, container_fields, "", deadline_seconds),
        **extract_inherited_fields(statefulset["spec"]["template"]["spec"]),
        **copy.deepcopy(DISABLED_DNS_SETTINGS),
    }


def extract_inherited_fields(member_spec: Object) -> Object:
    """Return the fields of the members' pod spec that the broker and the trial servers get too."""
    keys = ("securityContext", "imagePullSecrets", "nodeSelector", "tolerations", "priorityClassName")
    return {key: member_spec[key] for key in keys if key in member_spec}


def _extract_security_context(pod_or_container: Object) -> Object:
    return (
        {"securityContext": pod_or_container["securityContext"]}
        if pod_or_container.get("securityContext")
        else {}
    )


def build_pod_spec_to_block_scheduling(
    statefulset: Object,
    profile: Profile,
    blocked_ordinals: Iterable[int],
    member_pod: Pod,
    deadline_seconds: int,
) -> Object:
    """Return the spec of a blocker pod, whose anti-affinity keeps the given members from being scheduled.

    The block applies to new pods on all nodes. The kubelet terminates the blocker pod after
    ``deadline_seconds``, so the block ends even if the run is killed.

    :param member_pod: a member's pod, whose image and node the blocker pod uses.
    """
    container_fields = build_idle_container(statefulset, BLOCKER_CONTAINER_NAME, member_pod.image)
    spec = build_short_lived_pod_spec(
        statefulset, profile, container_fields, member_pod.node, deadline_seconds
    )
    return {**spec, "affinity": build_anti_affinity_to_block_scheduling(statefulset, blocked_ordinals)}


def build_anti_affinity_to_block_scheduling(statefulset: Object, blocked_ordinals: Iterable[int]) -> Object:
    """Return a pod anti-affinity that keeps new pods of these ordinals off every node."""
    name = statefulset["metadata"]["name"]
    pod_name_expression = {
        "key": POD_NAME_LABEL,
        "operator": "In",
        "values": [f"{name}-{ordinal}" for ordinal in blocked_ordinals],
    }
    affinity_term = {
        "labelSelector": {"matchExpressions": [pod_name_expression]},
        "topologyKey": ALL_NODES_TOPOLOGY_KEY,
    }
    return {"podAntiAffinity": {REQUIRED_AFFINITY_FIELD: [affinity_term]}}


def list_pods_left_unscheduled(pods: Collection[Object], statefulset_name: str) -> list[str]:
    """Return the names of the members' pods that the scheduler reports as blocked, though the block is over.

    :param pods: all pods in the namespace.
    """
    return [
        name
        for pod in pods
        if (name := pod["metadata"]["name"]).rpartition("-")[0] == statefulset_name
        and not any(_is_blocking_pod(other, name) for other in pods)
        and any(
            BLOCKED_BY_OTHER_POD in condition.get("message", "")
            for condition in pod.get("status", {}).get("conditions", ())
        )
    ]


def _is_blocking_pod(blocker: Object, pod_name: str) -> bool:
    """Return whether ``blocker`` may keep the pod with this name from being scheduled.

    A blocker that has ended counts too, because some schedulers retry the blocked pod only minutes later.
    """
    anti_affinity = (blocker["spec"].get("affinity") or {}).get("podAntiAffinity") or {}
    labels = {POD_NAME_LABEL: pod_name}
    return any(
        matches_selector(term.get("labelSelector"), labels)
        for term in anti_affinity.get(REQUIRED_AFFINITY_FIELD) or ()
    )
