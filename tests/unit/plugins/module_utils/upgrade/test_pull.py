# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which nodes have to show that they can have an image, before a member goes for it."""

from __future__ import annotations

import copy
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import InvalidObject, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.pull import pre_pull_image

from ..contract import CONTRACT_SET

Object = dict[str, t.Any]
IMAGE = "robustmq/placement-center:0.4.0"


class Cluster:
    """Nodes that list the image, whose registry is away.

    :param admission: the pull policy that every pod is given.
    """

    def __init__(self, admission: str = "", refuses: bool = False) -> None:
        self.admission, self.refuses = admission, refuses
        self.pods: list[Object] = []

    def get(self, _kind: str, _name: str) -> Object:
        return {"status": {"images": [{"names": [f"docker.io/{IMAGE}"]}]}}

    def create(self, pod: Object, dry_run: bool = False) -> Object:
        if self.refuses:
            raise InvalidObject("exceeded quota")
        made = copy.deepcopy(pod)
        (container,) = made["spec"]["containers"]
        container["imagePullPolicy"] = self.admission or container["imagePullPolicy"]
        made["metadata"]["uid"] = made["spec"]["nodeName"]
        waiting = {"reason": "ErrImagePull", "message": "connection refused"}
        made["status"] = {"containerStatuses": [{"name": container["name"], "state": {"waiting": waiting}}]}
        if not dry_run:
            self.pods.append(made)
        return made

    def list_objects(self, *_what: str) -> ObjectList:
        return ObjectList(self.pods, "1")

    def delete(self, _pod: Object) -> None:
        self.pods = []


def bring(cluster: Cluster, policy: str = "IfNotPresent", there: t.Container[str] = ()) -> object:
    made = copy.deepcopy(CONTRACT_SET)
    made["metadata"]["uid"] = "u"
    made["spec"]["template"]["spec"]["containers"][0]["imagePullPolicy"] = policy
    kube = t.cast(t.Any, cluster)
    return pre_pull_image(kube, PROFILES["contract"], made, IMAGE, {"a", "b"}, 5, lambda line: None, there)


@pytest.mark.parametrize("cluster", [Cluster(), Cluster(refuses=True)])
def test_a_node_that_has_the_image_is_not_asked(cluster: Cluster) -> None:
    assert bring(cluster) == {} and not cluster.pods


@pytest.mark.parametrize("policy, admission", [("Always", ""), ("IfNotPresent", "Always")])
@pytest.mark.parametrize("there", [(), ("a", "b")])
def test_unless_it_asks_the_registry_for_each_pod(
    policy: str, admission: str, there: t.Container[str]
) -> None:
    """As with the admission plugin AlwaysPullImages: a member that goes now does not come back."""
    with pytest.raises(Refused, match="connection refused") as refused:
        bring(Cluster(admission), policy, there)
    assert refused.value.reason == "image_unavailable"
