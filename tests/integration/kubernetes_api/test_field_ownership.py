# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Field ownership and resourceVersion preconditions of writes to a real API server."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    Conflict,
    FieldConflict,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube

from tests.integration.support.cluster import Object, kubectl


@pytest.mark.core
def test_server_side_apply_conflicts_with_another_managers_patch_but_not_with_our_own(
    namespace_name: str,
) -> None:
    kube = Kube({})
    configmap: Object = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "x", "namespace": namespace_name},
        "data": {"a": "1", "b": "1"},
    }
    kube.create(configmap)
    with pytest.raises(Conflict):
        kube.create(configmap)
    old_version = kube.apply(configmap)["metadata"]["resourceVersion"]
    assert kube.merge_patch(
        "ConfigMap", namespace_name, "x", {"metadata": {"resourceVersion": old_version}, "data": {"a": "2"}}
    )["data"] == {"a": "2", "b": "1"}
    with pytest.raises(Conflict):
        kube.merge_patch(
            "ConfigMap",
            namespace_name,
            "x",
            {"metadata": {"resourceVersion": old_version}, "data": {"a": "3"}},
        )
    assert kube.apply({**configmap, "data": {"a": "4", "b": "1"}})["data"]["a"] == "4"
    kubectl("patch", "configmap", "x", "-n", namespace_name, "--type=merge", "-p", '{"data":{"b":"9"}}')
    kube.merge_patch("ConfigMap", namespace_name, "x", {"data": {"a": "5"}})
    with pytest.raises(FieldConflict, match=r"\.data\.b"):
        kube.apply({**configmap, "data": {"a": "6", "b": "1"}})
