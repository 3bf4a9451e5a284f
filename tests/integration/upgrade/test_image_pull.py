# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pull an image on the nodes before a member restarts: present, pulled, missing, late or forbidden."""

from __future__ import annotations

import json
import time

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade import images
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.pull import (
    pre_pull_image,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.integration.support.cluster import Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.support.messages import mentions

CONTRACT = PROFILES["contract"]


@pytest.fixture
def unlisted_images(monkeypatch: pytest.MonkeyPatch) -> None:
    """Pretend that nodes do not list their images, so that a pod must verify the image."""
    monkeypatch.setattr(images, "is_image_on_node", lambda node, image: False)


def pull_image(
    statefulset: Object, image: str, timeout: float = 30.0, kube: Kube | None = None
) -> tuple[dict[str, float], list[str]]:
    log_lines: list[str] = []
    return pre_pull_image(
        kube or Kube({}), CONTRACT, statefulset, image, [read_node_name()], timeout, log_lines.append
    ), log_lines


def read_node_name() -> str:
    return str(json.loads(kubectl("get", "nodes", "-o", "json"))["items"][0]["metadata"]["name"])


def list_live_pods(namespace_name: str) -> list[Object]:
    return [
        p
        for p in json.loads(kubectl("get", "pods", "-n", namespace_name, "-o", "json"))["items"]
        if "deletionTimestamp" not in p["metadata"]
    ]


def test_image_pre_pull_creates_no_pod_when_the_node_already_has_the_image(
    stateful_set: Object, namespace_name: str
) -> None:
    assert pull_image(stateful_set, "robustmq/placement-center:0.4.0") == ({}, [])


@pytest.mark.usefixtures("unlisted_images")
def test_pre_pull_verifies_an_unlisted_image_with_a_pod_and_leaves_no_pod(
    stateful_set: Object, namespace_name: str
) -> None:
    leftover_pod = images.build_image_puller_pod(
        stateful_set, CONTRACT, "robustmq/placement-center:0.3.0", read_node_name(), 60
    )
    Kube({}).create(leftover_pod)
    seconds_by_node, log_lines = pull_image(stateful_set, "robustmq/placement-center:0.4.0")
    assert 0 < seconds_by_node[read_node_name()] < 20 and len(log_lines) == 2
    assert list_live_pods(namespace_name) == []


@pytest.mark.core
def test_pre_pull_of_a_missing_image_fails_with_the_kubelets_error(
    stateful_set: Object, namespace_name: str
) -> None:
    with pytest.raises(Refused, match=r"localhost:1/no/such:1.*ErrImagePull: .+") as caught:
        pull_image(stateful_set, "localhost:1/no/such:1")
    assert caught.value.reason == "image_unavailable" and list_live_pods(namespace_name) == []


def test_pre_pull_times_out_on_a_node_that_does_not_answer(stateful_set: Object, namespace_name: str) -> None:
    started_at = time.monotonic()
    with pytest.raises(Refused, check=lambda error: mentions(error, "i:2", 3, "nowhere")) as caught:
        pre_pull_image(Kube({}), CONTRACT, stateful_set, "i:2", ["nowhere"], 3, lambda line: None)
    assert (
        caught.value.reason == "image_not_brought"
        and time.monotonic() - started_at < 6
        and list_live_pods(namespace_name) == []
    )


def test_pre_pull_names_the_resource_quota_that_forbids_its_pod(
    stateful_set: Object, namespace_name: str
) -> None:
    kubectl("create", "quota", "none", "--hard=pods=0", "-n", namespace_name)
    wait_until(
        lambda: (
            "pods"
            in json.loads(kubectl("get", "quota", "none", "-n", namespace_name, "-o", "json"))["status"].get(
                "hard", {}
            )
        ),
        seconds=10,
    )
    with pytest.raises(Refused, match="exceeded quota") as caught:
        pull_image(stateful_set, "robustmq/placement-center:9")
    assert caught.value.reason == "image_not_brought"
