# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A PVC that the collection deletes while its volume is being provisioned leaves no disk behind."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.volumes import pvc_writes
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.storage import pvc_deletion
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.storage.volume_specs import (
    build_pvc,
)

from tests.integration.support.cluster import Cluster, Object
from tests.integration.support.eventually import wait_until
from tests.integration.support.services.slow_storage import list_volumes_of_namespace, slow_storage_class


def create_pvc(cluster: Cluster, name: str, storage: Object) -> Object:
    settings = {"size": "16Mi", "class": storage["pc_storage_class"], "mode": ""}
    return Kube({}).create(build_pvc(cluster.namespace, name, {}, settings))


def wait_for_provisioning_to_start(cluster: Cluster, name: str) -> Object:
    def has_started() -> bool:
        events = cluster.get("events")["items"]
        return any(
            (event["involvedObject"]["name"], event["reason"]) == (name, "Provisioning") for event in events
        )

    wait_until(has_started)
    pvc = cluster.get("pvc", name)
    assert pvc["status"]["phase"] == "Pending"
    return pvc


@pytest.mark.usefixtures("namespace_name")
def test_collection_deletes_a_pvc_during_provisioning_without_the_leaked_volume_of_a_plain_delete(
    cluster: Cluster,
) -> None:
    deletions: dict[str, Callable[[Kube, Object], None]] = {
        "temporary": pvc_deletion.delete_pvc_and_its_volume,
        "member": pvc_writes.delete_pvc,
        "plain": Kube.delete,  # last, so that its volume appears after any other
    }
    with slow_storage_class(cluster, "Immediate", createDelay="8s") as storage:
        for name, delete in deletions.items():
            create_pvc(cluster, name, storage)
            delete(Kube({}), wait_for_provisioning_to_start(cluster, name))
        wait_until(lambda: list(list_volumes_of_namespace(cluster).values()) == ["plain"], seconds=90)


@pytest.mark.usefixtures("namespace_name")
@pytest.mark.parametrize(
    "binding_mode, parameters",
    [("WaitForFirstConsumer", {}), ("Immediate", {"unknown": "parameter"})],
    ids=["no pod uses it", "provisioning fails"],
)
def test_pvc_cleanup_deletes_a_pending_pvc_that_no_pod_uses_or_whose_provisioning_fails(
    cluster: Cluster, binding_mode: str, parameters: dict[str, str]
) -> None:
    with slow_storage_class(cluster, binding_mode, **parameters) as storage:
        pvc = create_pvc(cluster, "unbound", storage)
        if parameters:
            pvc = wait_for_provisioning_to_start(cluster, "unbound")
        pvc_deletion.delete_pvc_and_its_volume(Kube({}), pvc)
    wait_until(lambda: not cluster.find("pvc", "unbound"))
