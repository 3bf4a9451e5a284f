# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which nodes must pull an image before a member is restarted with that image."""

from __future__ import annotations

import copy
import typing as t
from collections.abc import Container

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    InvalidObject,
    Refused,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.upgrade.pull import (
    pre_pull_image,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ...contract import CONTRACT_SET

Object = dict[str, t.Any]
IMAGE = "robustmq/placement-center:0.4.0"


class FakeKube:
    """A fake API client. Every node lists the image, and the registry is unreachable.

    :param admission: the pull policy that an admission plugin sets on every pod.
    """

    def __init__(self, admission: str = "", refuses: bool = False) -> None:
        self.admission, self.refuses = admission, refuses
        self.pods: list[Object] = []

    def get(self, _kind: str, _name: str) -> Object:
        return {"status": {"images": [{"names": [f"docker.io/{IMAGE}"]}]}}

    def create(self, pod: Object, dry_run: bool = False) -> Object:
        if self.refuses:
            raise InvalidObject("exceeded quota")
        created = copy.deepcopy(pod)
        (container,) = created["spec"]["containers"]
        container["imagePullPolicy"] = self.admission or container["imagePullPolicy"]
        created["metadata"]["uid"] = created["spec"]["nodeName"]
        waiting = {"reason": "ErrImagePull", "message": "connection refused"}
        created["status"] = {
            "containerStatuses": [{"name": container["name"], "state": {"waiting": waiting}}]
        }
        if not dry_run:
            self.pods.append(created)
        return created

    def list_objects(self, *_args: str) -> ObjectList:
        return ObjectList(self.pods, "1")

    def delete(self, _pod: Object) -> None:
        self.pods = []


def pre_pull(
    cluster: FakeKube, policy: str = "IfNotPresent", nodes_running_image: Container[str] = ()
) -> object:
    statefulset = copy.deepcopy(CONTRACT_SET)
    statefulset["metadata"]["uid"] = "u"
    statefulset["spec"]["template"]["spec"]["containers"][0]["imagePullPolicy"] = policy
    kube = t.cast(t.Any, cluster)
    return pre_pull_image(
        kube, PROFILES["contract"], statefulset, IMAGE, {"a", "b"}, 5, lambda line: None, nodes_running_image
    )


@pytest.mark.parametrize("cluster", [FakeKube(), FakeKube(refuses=True)])
def test_pre_pull_skips_a_node_that_already_has_the_image(cluster: FakeKube) -> None:
    assert pre_pull(cluster) == {} and not cluster.pods


@pytest.mark.parametrize("policy, admission", [("Always", ""), ("IfNotPresent", "Always")])
@pytest.mark.parametrize("nodes_running_image", [(), ("a", "b")])
def test_pre_pull_fails_on_an_unreachable_registry_if_the_pull_policy_is_always(
    policy: str, admission: str, nodes_running_image: Container[str]
) -> None:
    """With the admission plugin AlwaysPullImages, for example, a restarted member could not start again."""
    with pytest.raises(Refused, match="connection refused") as refused:
        pre_pull(FakeKube(admission), policy, nodes_running_image)
    assert refused.value.reason == "image_unavailable"
