# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes against a real API server: who owns a field, and which version a write was made for."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Conflict, FieldConflict
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube

from tests.integration.support.cluster import Object, kubectl


@pytest.mark.core
def test_our_own_patch_is_no_foreign_owner(space: str) -> None:
    kube = Kube({})
    wish: Object = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "x", "namespace": space},
        "data": {"a": "1", "b": "1"},
    }
    kube.create(wish)
    with pytest.raises(Conflict):
        kube.create(wish)
    stale = kube.apply(wish)["metadata"]["resourceVersion"]
    assert kube.merge_patch(
        "ConfigMap", space, "x", {"metadata": {"resourceVersion": stale}, "data": {"a": "2"}}
    )["data"] == {"a": "2", "b": "1"}
    with pytest.raises(Conflict):
        kube.merge_patch(
            "ConfigMap", space, "x", {"metadata": {"resourceVersion": stale}, "data": {"a": "3"}}
        )
    assert kube.apply({**wish, "data": {"a": "4", "b": "1"}})["data"]["a"] == "4"
    kubectl("patch", "configmap", "x", "-n", space, "--type=merge", "-p", '{"data":{"b":"9"}}')
    kube.merge_patch("ConfigMap", space, "x", {"data": {"a": "5"}})
    with pytest.raises(FieldConflict, match=r"\.data\.b"):
        kube.apply({**wish, "data": {"a": "6", "b": "1"}})
