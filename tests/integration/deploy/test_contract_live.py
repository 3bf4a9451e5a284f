# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""With only the namespace set, the deployed objects match the contract field by field."""

from __future__ import annotations

import json
import pathlib
import sys
import typing as t
from collections.abc import Iterator

import pytest

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl

sys.path.insert(0, str(pathlib.Path(__file__).parents[2] / "unit/plugins/module_utils"))
from contract import ADDED, CONTRACT_CLASS, CONTRACT_SET, overlay

# What the API server adds by itself to fields that are not set.
DEFAULTED = {
    "creationTimestamp",
    "dnsPolicy",
    "maxUnavailable",
    "persistentVolumeClaimRetentionPolicy",
    "restartPolicy",
    "revisionHistoryLimit",
    "schedulerName",
    "scheme",
    "serviceAccount",
    "status",
    "terminationMessagePath",
    "terminationMessagePolicy",
    "volumeMode",
    "defaultMode",
    "apiVersion",
    "kind",
}


def find_differences(path: str, expected: t.Any, live: t.Any) -> Iterator[str]:
    """Yield each difference between the live object and the expected object.

    The live object may have an additional field only if the API server defaults that field.
    """
    if isinstance(expected, dict) and isinstance(live, dict):
        for key in expected.keys() - live.keys():
            yield f"{path}.{key} is missing"
        for key in live.keys() - expected.keys() - DEFAULTED:
            yield f"{path}.{key} is not in the contract: {live[key]!r}"
        for key in expected.keys() & live.keys():
            yield from find_differences(f"{path}.{key}", expected[key], live[key])
    elif isinstance(expected, list) and isinstance(live, list) and len(expected) == len(live):
        for index, (a, b) in enumerate(zip(expected, live)):
            yield from find_differences(f"{path}[{index}]", a, b)
    elif normalize_quantity(expected) != normalize_quantity(live):
        yield f"{path}: {live!r}, the contract has {expected!r}"


def normalize_quantity(value: t.Any) -> t.Any:
    """Return "1" for "1000m". They are the same quantity, and the API server stores the shorter form."""
    return "1" if value == "1000m" else value


@pytest.mark.core
@pytest.mark.usefixtures("default_requests")
def test_deploy_with_default_variables_creates_exactly_the_specified_statefulset_and_storage_class(
    cluster: Cluster,
) -> None:
    cluster.namespace = "robustmq"
    run = cluster.play("deploy", quick=False)
    assert run.exit_code == 0, run.output
    live = cluster.get("statefulset", NAME)
    config = live["spec"]["template"]["spec"]["volumes"][0]["configMap"]["name"]
    copy, plain = cluster.get("configmap", config), cluster.get("configmap", f"{NAME}-config")
    assert config.startswith(f"{NAME}-config-") and copy["immutable"] and copy["data"] == plain["data"]
    expected: Object = overlay(CONTRACT_SET, ADDED)
    expected["spec"]["template"]["spec"]["volumes"][0]["configMap"]["name"] = config
    assert list(find_differences("spec", expected["spec"], live["spec"])) == []
    assert live["metadata"]["labels"] == expected["metadata"]["labels"]
    storage_class = json.loads(kubectl("get", "storageclass", "ssd", "-o", "json"))
    storage_class.pop("metadata")
    expected_class = {k: v for k, v in CONTRACT_CLASS.items() if k != "metadata"} | {
        "parameters": {**CONTRACT_CLASS["parameters"], "encrypted": "true"},
        "volumeBindingMode": "WaitForFirstConsumer",
    }
    assert list(find_differences("class", expected_class, storage_class)) == []
    for pvc in cluster.get("pvc")["items"]:
        assert pvc["status"]["capacity"]["storage"] == "20Gi" and pvc["spec"]["accessModes"] == [
            "ReadWriteOnce"
        ]
        volume = json.loads(kubectl("get", "pv", pvc["spec"]["volumeName"], "-o", "json"))
        assert volume["spec"]["persistentVolumeReclaimPolicy"] == "Retain"
    headless, client = cluster.get("service", f"{NAME}-headless"), cluster.get("service", NAME)
    assert headless["spec"]["clusterIP"] == "None" and headless["spec"]["publishNotReadyAddresses"]
    assert [p["port"] for p in client["spec"]["ports"]] == [1228, 1227]
    assert cluster.get("pdb", NAME)["spec"]["maxUnavailable"] == 1
    assert run.last_result("pc_health")["healthy"]
