# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pods that an operation makes itself: a member's own, and one that keeps members from starting. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster.model import Pod
from ..cluster.names import POD_INDEX_LABEL, format_pvc_name
from ..cluster.object_defaults import HELPER_POD_REQUESTS
from ..server.profiles import Profile, find_server_container

POD_NAME_LABEL = "statefulset.kubernetes.io/pod-name"
REVISION_LABEL = "controller-revision-hash"
ALL_NODES_TOPOLOGY_KEY = "kubernetes.io/os"  # a label that has one value on all nodes where a member can run
BLOCKER_CONTAINER_NAME = "hold"  # the container of the pod that holds members


def build_member_pod(set_object: Object, template: Object, revision: str, ordinal: int) -> Object:
    """A member's pod as the controller makes it, which takes it for its own.

    Under ``OrderedReady`` the controller itself makes none while a lower ordinal is not Ready.

    :param template: the pod template of ``revision``.
    """
    meta, spec = set_object["metadata"], set_object["spec"]
    name = f"{meta['name']}-{ordinal}"
    given = template.get("metadata") or {}
    own = {POD_NAME_LABEL: name, POD_INDEX_LABEL: str(ordinal), REVISION_LABEL: revision}

    claimed = [each["metadata"]["name"] for each in spec["volumeClaimTemplates"]]
    volumes = [each for each in template["spec"].get("volumes") or () if each["name"] not in claimed]
    for each in claimed:
        claim = {"claimName": format_pvc_name(meta["name"], ordinal, each)}
        volumes.append({"name": each, "persistentVolumeClaim": claim})

    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {
            "name": name,
            "namespace": meta["namespace"],
            "labels": {**(given.get("labels") or {}), **own},
            "annotations": given.get("annotations") or {},
            "ownerReferences": [{**build_owner_reference(set_object), "controller": True}],
        },
        "spec": {
            **template["spec"],
            "hostname": name,
            "subdomain": spec.get("serviceName", ""),
            "volumes": volumes,
        },
    }


def build_member_pvc(set_object: Object, template: Object, named: Object) -> Object:
    """A claim as the controller makes it of a claim template. :param named: its name, or ``generateName``."""
    given = template["metadata"]
    selected_by = set_object["spec"].get("selector", {}).get("matchLabels") or {}

    return {
        "apiVersion": "v1",
        "kind": "PersistentVolumeClaim",
        "metadata": {
            **named,
            "namespace": set_object["metadata"]["namespace"],
            "labels": {**(given.get("labels") or {}), **selected_by},
            "annotations": given.get("annotations") or {},
        },
        "spec": template.get("spec") or {},
    }


def build_owner_reference(set_object: Object) -> Object:
    """The reference by which an object goes with the set."""
    meta = set_object["metadata"]
    return {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": meta["name"], "uid": meta["uid"]}


def build_short_lived_pod_spec(
    set_object: Object, profile: Profile, own: Object, node: str, seconds: int
) -> Object:
    """The specification of a pod that is let in where members are, asks the server for its version at most,
    and is ended by its node after ``seconds``.

    :param own: name and image of its container, and what else that has.
    """
    template = set_object["spec"]["template"]["spec"]
    member = find_server_container(template, profile.container_name)
    program = {
        "imagePullPolicy": member.get("imagePullPolicy", "IfNotPresent"),
        "command": [profile.binary_path, "--version"],
        "resources": {"requests": dict(HELPER_POD_REQUESTS), "limits": {"cpu": "100m", "memory": "64Mi"}},
    }

    return {
        **_extract_security_context(template),
        "nodeName": node,
        "restartPolicy": "Never",
        "activeDeadlineSeconds": seconds,
        "terminationGracePeriodSeconds": 0,
        "enableServiceLinks": False,
        "automountServiceAccountToken": False,
        "containers": [{**own, **program, **_extract_security_context(member)}],
    }


def _extract_security_context(part: Object) -> Object:
    return {"securityContext": part["securityContext"]} if part.get("securityContext") else {}


def build_blocker_pod_spec(
    set_object: Object, profile: Profile, held: t.Iterable[int], like: Pod, seconds: int
) -> Object:
    """The specification of a pod beside which the scheduler places no new pod of these ordinals, anywhere.

    Its node ends it after ``seconds``, so that a hold never outlives whoever has made it. It runs nothing:
    its container waits for a ConfigMap that nobody makes.

    :param like: a member's pod, whose image and node it has.
    """
    waits = {
        "name": BLOCKER_CONTAINER_NAME,
        "image": like.image,
        "envFrom": [{"configMapRef": {"name": f"never-{like.uid}"}}],
    }
    spec = build_short_lived_pod_spec(set_object, profile, waits, like.node, seconds)
    return {**spec, "affinity": build_blocking_anti_affinity(set_object, held)}


def build_blocking_anti_affinity(set_object: Object, held: t.Iterable[int]) -> Object:
    """The affinity of a pod that keeps the next pods of these ordinals from every node."""
    name = set_object["metadata"]["name"]
    pods = {"key": POD_NAME_LABEL, "operator": "In", "values": [f"{name}-{ordinal}" for ordinal in held]}
    repels = {"labelSelector": {"matchExpressions": [pods]}, "topologyKey": ALL_NODES_TOPOLOGY_KEY}
    return {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [repels]}}
