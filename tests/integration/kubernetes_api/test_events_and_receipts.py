# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Events and receipts (operation records) that an operation leaves on a real cluster."""

from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.receipts import (
    receipts_and_events,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.receipts.receipt import Receipt
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.receipts.receipts_and_events import (
    list_stored_receipts,
    store_receipt_in_configmap,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube

from tests.integration.support.cluster import NAME, Object, kubectl


def test_event_appears_in_kubectl_describe_and_a_missing_event_permission_is_only_a_warning(
    stateful_set: Object, namespace_name: str
) -> None:
    assert (
        receipts_and_events.emit_event(Kube({}), stateful_set, "Warning", "write_lost", "a write is gone")
        is None
    )
    assert "WriteLost" in kubectl("describe", "statefulset", NAME, "-n", namespace_name)
    kubectl("create", "serviceaccount", "nobody", "-n", namespace_name)
    token = kubectl("create", "token", "nobody", "-n", namespace_name).strip()
    config = json.loads(kubectl("config", "view", "--raw", "-o", "json"))
    unprivileged_kube = Kube(
        {
            "kubeconfig": {
                **config,
                "users": [{"name": u["name"], "user": {"token": token}} for u in config["users"]],
            }
        }
    )
    concern = receipts_and_events.emit_event(unprivileged_kube, stateful_set, "Normal", "done", "all is well")
    assert concern and concern.code == "event_not_written" and "cannot create resource" in concern.message


@pytest.mark.core
def test_receipts_configmap_keeps_the_newest_ten_after_concurrent_writes(namespace_name: str) -> None:
    kube = Kube({})
    receipts = [
        Receipt("upgrade", NAME, namespace_name, 1_800_000_000.0 + offset, None, "done")
        for offset in range(12)
    ]
    for receipt in receipts[:8]:
        store_receipt_in_configmap(kube, receipt)
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda r: store_receipt_in_configmap(kube, r), receipts[8:]))
    store_receipt_in_configmap(kube, replace(receipts[11], state="held"))
    config_map = kube.get("ConfigMap", f"{NAME}-receipts", namespace_name)
    assert max(config_map["data"]) == "20270115T080011.000Z-upgrade.json"
    stored = list_stored_receipts(kube, namespace_name, NAME)
    assert (
        len(stored) == 10 and stored[0].state == "held" and stored[-1].started == "2027-01-15T08:00:02.000Z"
    )
