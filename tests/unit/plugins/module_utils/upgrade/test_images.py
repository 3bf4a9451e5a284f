# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Is the image on the node? By the node's list, and by the state of the pod that brings it."""

from __future__ import annotations

import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Pod
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade import images

from ..contract import CONTRACT_SET, LABELS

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

LISTED = [
    ("robustmq/placement-center:0.4.0", True),
    ("docker.io/robustmq/placement-center:0.4.0", True),
    ("robustmq/placement-center@sha256:12", True),
    ("robustmq/placement-center:0.4.1", False),
    ("busybox:1", True),
    ("registry:5000/pc:1", True),
    ("ghcr.io/robustmq/robustmq:v0.4.11", True),
    ("other.io/robustmq/placement-center:0.4.0", False),
]


@pytest.mark.parametrize("image, there", LISTED)
def test_listed(image: str, there: bool) -> None:
    assert images.is_image_on_node(NODE, image) is there


SIDECAR = {"name": "mesh-proxy", "state": {"running": {}}}  # put before ours


def status(phase: str, **state: t.Any) -> dict[str, t.Any]:
    return {"phase": phase, "containerStatuses": [SIDECAR, {"name": "pull", "state": state}]}


def waits(reason: str, message: str = "") -> dict[str, t.Any]:
    return status("Pending", waiting={"reason": reason, "message": message})


def ended(phase: str = "Failed", **how: t.Any) -> dict[str, t.Any]:
    return status(phase, terminated=how)


STATES: list[tuple[str, dict[str, t.Any], str]] = [
    ("nothing yet", {"phase": "Pending"}, "coming"),
    ("being made", waits("ContainerCreating"), "coming"),
    ("runs", status("Running", running={}), "here"),
    ("said its version, and its sidecar runs on", ended("Running", exitCode=0, reason="Completed"), "here"),
    ("only its sidecar runs", {"phase": "Pending", "containerStatuses": [SIDECAR]}, "coming"),
    ("said its version", ended(exitCode=0, reason="Completed"), "here"),
    ("does not know --version", ended(exitCode=2, reason="Error"), "here"),
    ("has no such program", ended(exitCode=128, reason="StartError"), "here"),
    ("may not start as configured", waits("CreateContainerConfigError"), "here"),
    ("cannot be made", waits("CreateContainerError"), "here"),
    ("is not in the registry", waits("ErrImagePull", "not found"), "unavailable"),
    ("is still not in the registry", waits("ImagePullBackOff"), "unavailable"),
    ("has a bad name", waits("InvalidImageName"), "unavailable"),
    ("may not be pulled", waits("ErrImageNeverPull"), "unavailable"),
    ("does not fit", {"phase": "Failed", "reason": "OutOfmemory", "message": "no room"}, "failed"),
    (
        "evicted while it came",
        {
            "phase": "Failed",
            "reason": "Evicted",
            "containerStatuses": waits("ContainerCreating")["containerStatuses"],
        },
        "failed",
    ),
    ("out of time before it began", ended(exitCode=137, reason="ContainerStatusUnknown"), "failed"),
]


@pytest.mark.parametrize("found, kind", [s[1:] for s in STATES], ids=[s[0] for s in STATES])
def test_states(found: dict[str, t.Any], kind: str) -> None:
    assert images.read_image_pull_status({"status": found}).phase == kind


def test_words_are_the_kubelets() -> None:
    assert (
        images.read_image_pull_status({"status": waits("ErrImagePull", "not found")}).message
        == "ErrImagePull: not found"
    )
    assert (
        images.read_image_pull_status(
            {"status": {"phase": "Failed", "reason": "OutOfcpu", "message": "m"}}
        ).message
        == "OutOfcpu: m"
    )
    assert images.read_image_pull_status(None).phase == "failed"


def test_the_pod_is_no_member_and_runs_as_one() -> None:
    template = CONTRACT_SET["spec"]["template"]
    more = {"securityContext": {"runAsUser": 7}}
    made = {
        **CONTRACT_SET,
        "metadata": {**CONTRACT_SET["metadata"], "uid": "u"},
        "spec": {**CONTRACT_SET["spec"]},
    }
    made["spec"]["template"] = {**template, "spec": {**template["spec"], **more}}
    pod = images.build_image_puller_pod(made, PROFILES["contract"], "i:2", "node-1", 90)
    assert not set(LABELS.items()) <= set(pod["metadata"]["labels"].items())
    assert pod["metadata"]["ownerReferences"] == [
        {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "placement-center", "uid": "u"}
    ]
    spec = pod["spec"]
    assert {key: spec[key] for key in more} == more
    assert spec["nodeName"] == "node-1" and spec["restartPolicy"] == "Never" and "volumes" not in spec
    assert spec["containers"][0]["command"] == ["/robustmq/libs/placement-center", "--version"]


def test_a_member_of_any_name_is_taken_for_the_pod() -> None:
    template = CONTRACT_SET["spec"]["template"]["spec"]
    secured = {"runAsNonRoot": True}
    member = {**template["containers"][0], "name": "server", "securityContext": secured}
    spec = {**template, "containers": [{"name": "mesh-proxy", "image": "proxy:1"}, member]}
    made = {**CONTRACT_SET, "metadata": {**CONTRACT_SET["metadata"], "uid": "u"}}
    made["spec"] = {**CONTRACT_SET["spec"], "template": {"metadata": {}, "spec": spec}}
    pod = images.build_image_puller_pod(made, PROFILES["contract"], "i:2", "node-1", 90)
    assert pod["spec"]["containers"][0]["securityContext"] == secured


SERVES = Pod("pc-0", "u", "Running", True, False, 0, "i:2", "rev", "n", "", container_running=True)


@pytest.mark.parametrize(
    "change, nodes",
    [({}, {"n"}), ({"image": "i:1"}, set()), ({"ready": False}, set()), ({"node": ""}, set())],
)
def test_only_who_serves_on_another_image_has_to_find_it(change: dict[str, t.Any], nodes: set[str]) -> None:
    assert images.list_nodes_needing_image([replace(SERVES, **change)], "i:1") == nodes
