# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The volume of a deleted broker is found by the name that the broker had."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.volumes import kept_reader
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList


def build_released_volume(name, pvc_name):
    spec = {"claimRef": {"namespace": "mq", "name": pvc_name, "uid": "u"}, "capacity": {"storage": "1Gi"}}
    return {"metadata": {"name": name}, "spec": spec, "status": {"phase": "Released"}}


@pytest.mark.parametrize("broker_name, expected", [("", "default"), ("broker", "adopted")])
def test_deleted_brokers_volume_is_found_by_its_former_name_or_else_the_default_name(broker_name, expected):
    volumes = [
        build_released_volume("default", "data-pc-broker-101"),
        build_released_volume("adopted", "data-broker-101"),
    ]
    kube = SimpleNamespace(get=lambda *_args: None, list_objects=lambda _kind: ObjectList(volumes, "1"))
    ctx = SimpleNamespace(kube=kube, namespace="mq", name="pc")
    assert list(kept_reader.read_cluster_volumes(ctx, None, broker_name)) == [expected]
