# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether an image is on a node, according to the node's image list and the state of the puller pod."""

from __future__ import annotations

import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Pod
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade import images
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ...contract import CONTRACT_SET, LABELS

NODE = {
    "status": {
        "images": [
            {
                "names": [
                    "docker.io/robustmq/placement-center@sha256:12",
                    "docker.io/robustmq/placement-center:0.4.0",
                ]
            },
            {"names": ["docker.io/library/busybox:1"]},
            {"names": ["registry:5000/pc:1", "ghcr.io/robustmq/robustmq:v0.4.11"]},
            {},
        ]
    }
}

IMAGE_CASES = [
    ("robustmq/placement-center:0.4.0", True),
    ("docker.io/robustmq/placement-center:0.4.0", True),
    ("robustmq/placement-center@sha256:12", True),
    ("robustmq/placement-center:0.4.1", False),
    ("busybox:1", True),
    ("registry:5000/pc:1", True),
    ("ghcr.io/robustmq/robustmq:v0.4.11", True),
    ("other.io/robustmq/placement-center:0.4.0", False),
]


@pytest.mark.parametrize("image, is_on_node", IMAGE_CASES)
def test_image_is_found_in_the_node_status_by_its_short_or_qualified_name(
    image: str, is_on_node: bool
) -> None:
    assert images.is_image_on_node(NODE, image) is is_on_node


SIDECAR = {"name": "mesh-proxy", "state": {"running": {}}}  # listed before the pull container


def build_pod_status(phase: str, **state: t.Any) -> dict[str, t.Any]:
    return {"phase": phase, "containerStatuses": [SIDECAR, {"name": "pull", "state": state}]}


def build_waiting_status(reason: str, message: str = "") -> dict[str, t.Any]:
    return build_pod_status("Pending", waiting={"reason": reason, "message": message})


def build_terminated_status(phase: str = "Failed", **terminated_fields: t.Any) -> dict[str, t.Any]:
    return build_pod_status(phase, terminated=terminated_fields)


STATES: list[tuple[str, dict[str, t.Any], str]] = [
    ("no container status yet", {"phase": "Pending"}, "coming"),
    ("container is being created", build_waiting_status("ContainerCreating"), "coming"),
    ("running", build_pod_status("Running", running={}), "here"),
    (
        "printed its version, sidecar still running",
        build_terminated_status("Running", exitCode=0, reason="Completed"),
        "here",
    ),
    ("only its sidecar runs", {"phase": "Pending", "containerStatuses": [SIDECAR]}, "coming"),
    ("printed its version", build_terminated_status(exitCode=0, reason="Completed"), "here"),
    ("does not know --version", build_terminated_status(exitCode=2, reason="Error"), "here"),
    ("binary is missing", build_terminated_status(exitCode=128, reason="StartError"), "here"),
    ("invalid container configuration", build_waiting_status("CreateContainerConfigError"), "here"),
    ("container cannot be created", build_waiting_status("CreateContainerError"), "here"),
    ("is not in the registry", build_waiting_status("ErrImagePull", "not found"), "unavailable"),
    ("is still not in the registry", build_waiting_status("ImagePullBackOff"), "unavailable"),
    ("has a bad name", build_waiting_status("InvalidImageName"), "unavailable"),
    ("may not be pulled", build_waiting_status("ErrImageNeverPull"), "unavailable"),
    (
        "does not fit on the node",
        {"phase": "Failed", "reason": "OutOfmemory", "message": "no room"},
        "failed",
    ),
    (
        "evicted during the pull",
        {
            "phase": "Failed",
            "reason": "Evicted",
            "containerStatuses": build_waiting_status("ContainerCreating")["containerStatuses"],
        },
        "failed",
    ),
    (
        "deadline exceeded before the start",
        build_terminated_status(exitCode=137, reason="ContainerStatusUnknown"),
        "failed",
    ),
]


@pytest.mark.parametrize("pod_status, expected_phase", [s[1:] for s in STATES], ids=[s[0] for s in STATES])
def test_image_pull_phase_is_derived_from_the_status_of_the_puller_pod(
    pod_status: dict[str, t.Any], expected_phase: str
) -> None:
    assert images.read_image_pull_status({"status": pod_status}).phase == expected_phase


def test_image_pull_status_has_the_kubelet_message_and_is_failed_without_a_pod() -> None:
    assert (
        images.read_image_pull_status({"status": build_waiting_status("ErrImagePull", "not found")}).message
        == "ErrImagePull: not found"
    )
    assert (
        images.read_image_pull_status(
            {"status": {"phase": "Failed", "reason": "OutOfcpu", "message": "m"}}
        ).message
        == "OutOfcpu: m"
    )
    assert images.read_image_pull_status(None).phase == "failed"


def test_puller_pod_has_the_security_context_of_a_member_but_not_its_labels_or_volumes() -> None:
    template = CONTRACT_SET["spec"]["template"]
    security_fields = {"securityContext": {"runAsUser": 7}}
    statefulset = {
        **CONTRACT_SET,
        "metadata": {**CONTRACT_SET["metadata"], "uid": "u"},
        "spec": {**CONTRACT_SET["spec"]},
    }
    statefulset["spec"]["template"] = {**template, "spec": {**template["spec"], **security_fields}}
    pod = images.build_image_puller_pod(statefulset, PROFILES["contract"], "i:2", "node-1", 90)
    assert not set(LABELS.items()) <= set(pod["metadata"]["labels"].items())
    assert pod["metadata"]["ownerReferences"] == [
        {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "placement-center", "uid": "u"}
    ]
    spec = pod["spec"]
    assert {key: spec[key] for key in security_fields} == security_fields
    assert spec["nodeName"] == "node-1" and spec["restartPolicy"] == "Never" and "volumes" not in spec
    assert spec["containers"][0]["command"] == ["/robustmq/libs/placement-center", "--version"]


def test_puller_pod_copies_the_member_container_regardless_of_its_name_and_position() -> None:
    template = CONTRACT_SET["spec"]["template"]["spec"]
    security_context = {"runAsNonRoot": True}
    member = {**template["containers"][0], "name": "server", "securityContext": security_context}
    spec = {**template, "containers": [{"name": "mesh-proxy", "image": "proxy:1"}, member]}
    statefulset = {**CONTRACT_SET, "metadata": {**CONTRACT_SET["metadata"], "uid": "u"}}
    statefulset["spec"] = {**CONTRACT_SET["spec"], "template": {"metadata": {}, "spec": spec}}
    pod = images.build_image_puller_pod(statefulset, PROFILES["contract"], "i:2", "node-1", 90)
    assert pod["spec"]["containers"][0]["securityContext"] == security_context


READY_POD = Pod("pc-0", "u", "Running", True, False, 0, "i:2", "rev", "n", "", container_running=True)


@pytest.mark.parametrize(
    "change, nodes",
    [({}, {"n"}), ({"image": "i:1"}, set()), ({"ready": False}, set()), ({"node": ""}, set())],
)
def test_only_nodes_of_ready_members_on_another_image_need_to_pull_the_image(
    change: dict[str, t.Any], nodes: set[str]
) -> None:
    assert images.list_nodes_needing_image([replace(READY_POD, **change)], "i:1") == nodes
