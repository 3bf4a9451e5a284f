# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A support bundle has the cluster's objects and existing logs, and contains no secrets."""

from __future__ import annotations

import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.redact import REDACTED, Redactor
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.evidence import selection

from ...contract import CONTRACT_SET, LABELS, Object

NAME = "placement-center"
STATEFULSET: Object = {**CONTRACT_SET, "metadata": {**CONTRACT_SET["metadata"], "uid": "u1"}}
CLUSTER = selection.build_cluster_identity(NAME, [STATEFULSET])


def build_object(
    name: str, spec: Object | None = None, labels: Object | None = None, owner: str = ""
) -> Object:
    meta = {"name": name, "labels": labels, "ownerReferences": [{"uid": owner}] if owner else []}
    return {"metadata": meta, "spec": spec or {}}


CLUSTER_OBJECTS = [
    ("Pod", build_object("placement-center-0", owner="u1")),
    ("Pod", build_object("by-hand", labels=LABELS)),
    ("PersistentVolumeClaim", build_object("data-placement-center-12")),
    ("PodDisruptionBudget", build_object("any-name", {"selector": {"matchLabels": {"app": "robustmq"}}})),
    ("NetworkPolicy", build_object("deny-all", {"podSelector": {}})),
    ("Service", build_object("clients", {"selector": LABELS})),
    ("EndpointSlice", build_object("placement-center-headless-x7k2p", labels=LABELS)),
    ("ConfigMap", build_object("placement-center-receipts")),
    ("ControllerRevision", build_object("placement-center-6d5f", owner="u1")),
    ("Lease", build_object("placement-center-operation")),
]
UNRELATED_OBJECTS = [
    (
        "Pod",
        build_object(
            "placement-center-two-0",
            labels={"app": "robustmq", "component": "placement-center-two"},
            owner="u2",
        ),
    ),
    ("PersistentVolumeClaim", build_object("data-placement-center-two-0")),
    ("PodDisruptionBudget", build_object(NAME, {"selector": {"matchLabels": {"app": "other"}}})),
    ("NetworkPolicy", build_object("other", {"podSelector": {"matchLabels": {"app": "other"}}})),
    ("Service", build_object("external", {"type": "ExternalName"})),
    ("ConfigMap", build_object("placement-center-two-config", labels={"component": "placement-center-two"})),
    ("ConfigMap", build_object("kube-root-ca.crt")),
    ("ControllerRevision", build_object("placement-center-9c1d", owner="u2")),
]
CASES = [(kind, obj, True) for kind, obj in CLUSTER_OBJECTS] + [
    (kind, obj, False) for kind, obj in UNRELATED_OBJECTS
]


@pytest.mark.parametrize(
    "kind, obj, is_selected", CASES, ids=[f"{k} {o['metadata']['name']}" for k, o, _is_selected in CASES]
)
def test_support_bundle_selects_only_the_clusters_objects(kind: str, obj: Object, is_selected: bool) -> None:
    assert selection.belongs_to_cluster(kind, obj, CLUSTER) is is_selected


def test_support_bundle_selects_pods_by_label_when_the_statefulset_is_missing() -> None:
    cluster = selection.build_cluster_identity(NAME, [])
    assert selection.belongs_to_cluster("Pod", build_object("placement-center-0", labels=LABELS), cluster)
    assert not selection.belongs_to_cluster(
        "ControllerRevision", build_object("placement-center-6d5f", owner=""), cluster
    )


def test_resource_names_include_their_api_group_and_archive_paths_do_not() -> None:
    assert (selection.get_qualified_resource_name("Pod"), selection.get_qualified_resource_name("Lease")) == (
        "pods",
        "leases.coordination.k8s.io",
    )
    assert selection.get_archive_path("EndpointSlice") == "objects/endpointslices.json"


def test_support_bundle_lists_each_node_volume_and_storage_class_in_use_once() -> None:
    pods = [{"spec": {"nodeName": "n1"}}, {"spec": {"nodeName": "n1"}}, {"spec": {}}]
    pvcs = [
        {"spec": {"volumeName": "v1", "storageClassName": "ssd"}},
        {"spec": {"storageClassName": "ssd"}},
    ]
    assert selection.find_nodes_and_storage_in_use(pods, pvcs) == {
        "Node": ["n1"],
        "PersistentVolume": ["v1"],
        "StorageClass": ["ssd"],
    }
    assert selection.find_nodes_and_storage_in_use([{"spec": {}}], []) == {}


STATES = [
    ("running", {"state": {"running": {}}, "lastState": {}}, ["pc.log"]),
    (
        "running again",
        {"state": {"running": {}}, "lastState": {"terminated": {}}},
        ["pc.log", "pc.previous.log"],
    ),
    (
        "waits after a crash",
        {"state": {"waiting": {}}, "lastState": {"terminated": {}}},
        ["pc.log", "pc.previous.log"],
    ),
    ("ended", {"state": {"terminated": {}}}, ["pc.log"]),
    ("never started", {"state": {"waiting": {}}}, []),
]


@pytest.mark.parametrize("status, entries", [s[1:] for s in STATES], ids=[s[0] for s in STATES])
def test_support_bundle_requests_only_container_logs_that_exist(status: Object, entries: list[str]) -> None:
    pod = {"metadata": {"name": "p"}, "status": {"containerStatuses": [{"name": "pc", **status}]}}
    assert [log.archive_path for log in selection.list_container_logs([pod])] == [
        f"logs/p/{e}" for e in entries
    ]


def test_support_bundle_requests_no_log_of_a_pod_without_a_status() -> None:
    assert selection.list_container_logs([{"metadata": {"name": "p"}}]) == []


def test_secret_value_from_a_pod_spec_is_redacted_in_every_bundle_entry() -> None:
    entries_by_path = {
        "logs/a/pc.log": "said swordfish at the start",
        "objects/pods.json": [
            {"spec": {"containers": [{"env": [{"name": "MQ_PASSWORD", "value": "swordfish"}]}]}}
        ],
        "health.json": {"events": [{"message": "swordfish"}]},
    }
    files = selection.render_redacted_files(entries_by_path, Redactor())
    assert list(files) == sorted(entries_by_path) and not any(
        b"swordfish" in content for content in files.values()
    )
    assert files["logs/a/pc.log"].decode() == f"said {REDACTED} at the start"
    assert json.loads(files["health.json"]) == {"events": [{"message": REDACTED}]}


def test_support_bundle_includes_only_this_clusters_receipts() -> None:
    configmaps = [{"metadata": {"name": "placement-center-receipts"}, "data": {"1": "{}"}}]
    assert (
        selection.find_receipts(configmaps, NAME) == {"1": "{}"}
        and selection.find_receipts(configmaps, "another") is None
    )
