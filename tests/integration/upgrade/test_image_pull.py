# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An image is brought to the nodes before a member is moved: there, pulled, missing, late, or forbidden."""

from __future__ import annotations

import json
import time

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade import images
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.pull import pre_pull_image

from tests.integration.support.cluster import Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.messages import mentions

CONTRACT = PROFILES["contract"]


@pytest.fixture
def forgetful(monkeypatch: pytest.MonkeyPatch) -> None:
    """Nodes that do not list their images, so that a pod must show it."""
    monkeypatch.setattr(images, "is_image_on_node", lambda node, image: False)


def bring(
    made: Object, image: str, timeout: float = 30.0, kube: Kube | None = None
) -> tuple[dict[str, float], list[str]]:
    told: list[str] = []
    return pre_pull_image(kube or Kube({}), CONTRACT, made, image, [node_name()], timeout, told.append), told


def node_name() -> str:
    return str(json.loads(kubectl("get", "nodes", "-o", "json"))["items"][0]["metadata"]["name"])


def pods(space: str) -> list[Object]:
    return [
        p
        for p in json.loads(kubectl("get", "pods", "-n", space, "-o", "json"))["items"]
        if "deletionTimestamp" not in p["metadata"]
    ]


def test_an_image_that_a_node_lists_needs_no_pod(stateful_set: Object, space: str) -> None:
    assert bring(stateful_set, "robustmq/placement-center:0.4.0") == ({}, [])


@pytest.mark.usefixtures("forgetful")
def test_an_image_is_shown_to_be_there_by_a_pod_that_ends(stateful_set: Object, space: str) -> None:
    left = images.build_image_puller_pod(
        stateful_set, CONTRACT, "robustmq/placement-center:0.3.0", node_name(), 60
    )
    Kube({}).create(left)
    took, told = bring(stateful_set, "robustmq/placement-center:0.4.0")
    assert 0 < took[node_name()] < 20 and len(told) == 2
    assert pods(space) == []


@pytest.mark.core
def test_an_image_that_does_not_exist_is_refused_in_the_kubelets_words(
    stateful_set: Object, space: str
) -> None:
    with pytest.raises(Refused, match=r"localhost:1/no/such:1.*ErrImagePull: .+") as refused:
        bring(stateful_set, "localhost:1/no/such:1")
    assert refused.value.reason == "image_unavailable" and pods(space) == []


def test_a_node_that_does_not_answer_is_a_refusal_in_time(stateful_set: Object, space: str) -> None:
    begun = time.monotonic()
    with pytest.raises(Refused, check=lambda error: mentions(error, "i:2", 3, "nowhere")) as refused:
        pre_pull_image(Kube({}), CONTRACT, stateful_set, "i:2", ["nowhere"], 3, lambda line: None)
    assert refused.value.reason == "image_not_brought" and time.monotonic() - begun < 6 and pods(space) == []


def test_a_quota_that_forbids_the_pod_is_named(stateful_set: Object, space: str) -> None:
    kubectl("create", "quota", "none", "--hard=pods=0", "-n", space)
    wait_until(
        lambda: (
            "pods"
            in json.loads(kubectl("get", "quota", "none", "-n", space, "-o", "json"))["status"].get(
                "hard", {}
            )
        ),
        seconds=10,
    )
    with pytest.raises(Refused, match="exceeded quota") as refused:
        bring(stateful_set, "robustmq/placement-center:9")
    assert refused.value.reason == "image_not_brought"
