# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A recreated StatefulSet equals the original, except for the size in one volumeClaimTemplate."""

from __future__ import annotations

import copy
import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.expand import plan

from tests.support.messages import are_distinct

LIVE: dict[str, t.Any] = {
    "apiVersion": "apps/v1",
    "kind": "StatefulSet",
    "metadata": {
        "name": "pc",
        "namespace": "n",
        "uid": "old",
        "resourceVersion": "7",
        "generation": 4,
        "creationTimestamp": "2026-01-01T00:00:00Z",
        "labels": {"app": "robustmq"},
        "annotations": {"placement-center.robustmq.io/staged": "d"},
        "managedFields": [
            {"manager": "robustmq.placement_center", "operation": "Apply", "fieldsV1": {}},
            {"manager": "kubectl-edit", "operation": "Update", "fieldsV1": {}},
            {
                "manager": "kube-controller-manager",
                "operation": "Update",
                "subresource": "status",
                "fieldsV1": {},
            },
        ],
    },
    "spec": {
        "template": {"spec": {"containers": []}},
        "volumeClaimTemplates": [
            {
                "metadata": {"name": name, "creationTimestamp": None},
                "spec": {"resources": {"requests": {"storage": "1Gi"}}},
                "status": {"phase": "Pending"},
            }
            for name in ("data", "other")
        ],
    },
    "status": {"replicas": 3},
}


def test_recreated_statefulset_differs_only_in_the_size_of_one_pvc_template() -> None:
    before = copy.deepcopy(LIVE)
    recreated = plan.build_statefulset_with_new_pvc_size(LIVE, "data", "2Gi")
    assert (
        before == LIVE
        and "status" not in recreated
        and set(recreated["metadata"]) == {"name", "namespace", "labels", "annotations"}
    )
    data, other = recreated["spec"].pop("volumeClaimTemplates")
    assert data == {"metadata": {"name": "data"}, "spec": {"resources": {"requests": {"storage": "2Gi"}}}}
    assert other["spec"]["resources"]["requests"]["storage"] == "1Gi"
    assert recreated["spec"] == {"template": LIVE["spec"]["template"]}
    assert (
        plan.rename_statefulset_for_dry_run(recreated)["metadata"]["name"] == "pc-recreate"
        and recreated["metadata"]["name"] == "pc"
    )


def test_recreation_configmap_parses_back_to_the_uid_statefulset_and_field_managers() -> None:
    recreated = plan.build_statefulset_with_new_pvc_size(LIVE, "data", "2Gi")
    uid, desired, managers = plan.parse_recreation_configmap(plan.build_recreation_configmap(LIVE, recreated))
    assert (uid, desired) == ("old", recreated)
    assert [m["manager"] for m in managers] == ["robustmq.placement_center", "kubectl-edit"], (
        "the controller writes the status again"
    )


def test_managed_fields_are_restored_only_on_a_newly_created_statefulset() -> None:
    own = {"manager": "robustmq.placement_center", "operation": "Update"}
    status = {"manager": "kube-controller-manager", "operation": "Update", "subresource": "status"}
    assert plan.needs_managed_fields_restored({"metadata": {"managedFields": [own, status]}})
    assert not plan.needs_managed_fields_restored(LIVE)
    assert plan.build_managed_fields_patch({"metadata": {"resourceVersion": "9"}}, [own])["metadata"] == {
        "resourceVersion": "9",
        "managedFields": [own],
    }


def _build_edited_configmap(field: str, value: t.Any) -> dict[str, t.Any]:
    configmap: dict[str, t.Any] = {
        "metadata": {"name": "pc-recreate", "namespace": "ns"},
        "data": {
            "uid": "u",
            "set": json.dumps(
                {
                    "apiVersion": "apps/v1",
                    "kind": "StatefulSet",
                    "metadata": {"name": "pc", "namespace": "ns"},
                    "spec": {"replicas": 3, "template": {}},
                }
            ),
            "managers": "[]",
        },
    }
    recreated = json.loads(configmap["data"]["set"])
    target = recreated if field in recreated else recreated["metadata"]
    target[field] = value
    configmap["data"]["set"] = json.dumps(recreated)
    return configmap


def test_valid_recreation_configmap_is_parsed_into_its_statefulset() -> None:
    uid, desired, managers = plan.parse_recreation_configmap(_build_edited_configmap("kind", "StatefulSet"))
    assert (uid, desired["metadata"]["name"], managers) == ("u", "pc", [])


@pytest.mark.parametrize(
    "field, value",
    [
        ("kind", "Pod"),
        ("apiVersion", "v1"),
        ("namespace", "kube-system"),
        ("name", "another"),
        ("spec", []),
        ("spec", {}),
        ("spec", {"replicas": "many", "template": {}}),
        ("spec", {"ordinals": 7, "template": {}}),
    ],
)
def test_edited_recreation_configmap_is_rejected(field: str, value: str) -> None:
    with pytest.raises(Refused) as caught:
        plan.parse_recreation_configmap(_build_edited_configmap(field, value))
    assert caught.value.reason == "recreate_pending"


def build_revision(template: dict[str, t.Any], number: int = 1, name: str = "pc-7d9f") -> dict[str, t.Any]:
    data = {"spec": {"template": {**template, "$patch": "replace"}}}
    return {"metadata": {"name": name}, "revision": number, "data": data}


def build_pod(name: str, **meta: str) -> dict[str, t.Any]:
    return {"metadata": {"name": name, **meta}}


POD_TEMPLATE = {
    "metadata": {"creationTimestamp": None},
    "spec": {"containers": [{"image": "pc:1", "resources": {}}]},
}
PLAIN = {"spec": {"containers": [{"image": "pc:1"}]}}
SAVED_STATEFULSET: dict[str, t.Any] = {
    "metadata": {"name": "pc"},
    "spec": {"replicas": 2, "template": POD_TEMPLATE},
}
RUNNING = [build_pod("pc-0"), build_pod("pc-1"), build_pod("other-7")]
PRIVILEGED = {"spec": {"containers": [{"image": "pc:1", "securityContext": {"privileged": True}}]}}
# Case id, changes to the saved spec, existing revisions, existing pods, a word of the expected mismatch.
MISMATCH_CASES: list[tuple[str, dict[str, t.Any], list[dict[str, t.Any]], list[dict[str, t.Any]], str]] = [
    ("unchanged", {}, [build_revision(POD_TEMPLATE)], RUNNING, ""),
    (
        "empty fields omitted",
        {"template": {"spec": {"containers": [{"image": "pc:1"}]}}},
        [build_revision(POD_TEMPLATE)],
        [],
        "",
    ),
    ("a privileged pod", {"template": PRIVILEGED}, [build_revision(POD_TEMPLATE)], RUNNING, "template"),
    (
        "the template of an older revision",
        {},
        [build_revision(POD_TEMPLATE), build_revision(PRIVILEGED, 2, "pc-1")],
        RUNNING,
        "template",
    ),
    (
        "the revision of another StatefulSet",
        {},
        [build_revision(POD_TEMPLATE, name="pc-x-7d9f")],
        RUNNING,
        "template",
    ),
    ("fewer members", {"replicas": 1}, [build_revision(POD_TEMPLATE)], RUNNING, "pc-1"),
    (
        "a terminating member",
        {"replicas": 1},
        [build_revision(POD_TEMPLATE)],
        [build_pod("pc-1", deletionTimestamp="now")],
        "",
    ),
    (
        "PVCs are deleted with the StatefulSet",
        {"persistentVolumeClaimRetentionPolicy": {"whenDeleted": "Delete"}},
        [build_revision(POD_TEMPLATE)],
        RUNNING,
        "Delete",
    ),
]


@pytest.mark.parametrize(
    "changes, revisions, pods, word", [n[1:] for n in MISMATCH_CASES], ids=[n[0] for n in MISMATCH_CASES]
)
def test_saved_statefulset_is_accepted_only_if_it_matches_the_latest_revision_and_the_pods(
    changes: dict[str, t.Any], revisions: list[dict[str, t.Any]], pods: list[dict[str, t.Any]], word: str
) -> None:
    saved = {**SAVED_STATEFULSET, "spec": {**SAVED_STATEFULSET["spec"], **changes}}
    mismatch = plan.describe_statefulset_mismatch(saved, revisions, pods)
    assert bool(mismatch) == bool(word)
    if word == "Delete":
        assert are_distinct(mismatch, plan.describe_statefulset_mismatch(saved, [], pods)), (
            "the template is not the cause"
        )
    else:
        assert word in mismatch
