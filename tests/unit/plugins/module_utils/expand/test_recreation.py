# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A set that is made again is the one that was read, but for the size of one claim template."""

from __future__ import annotations

import copy
import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.expand import plan

from tests.messages import are_distinct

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


def test_only_one_templates_size_differs() -> None:
    before = copy.deepcopy(LIVE)
    made = plan.build_statefulset_with_new_pvc_size(LIVE, "data", "2Gi")
    assert (
        before == LIVE
        and "status" not in made
        and set(made["metadata"]) == {"name", "namespace", "labels", "annotations"}
    )
    data, other = made["spec"].pop("volumeClaimTemplates")
    assert data == {"metadata": {"name": "data"}, "spec": {"resources": {"requests": {"storage": "2Gi"}}}}
    assert other["spec"]["resources"]["requests"]["storage"] == "1Gi"
    assert made["spec"] == {"template": LIVE["spec"]["template"]}
    assert (
        plan.rename_statefulset_for_dry_run(made)["metadata"]["name"] == "pc-recreate"
        and made["metadata"]["name"] == "pc"
    )


def test_the_note_gives_back_what_it_was_given() -> None:
    made = plan.build_statefulset_with_new_pvc_size(LIVE, "data", "2Gi")
    uid, wanted, managers = plan.parse_recreation_configmap(plan.build_recreation_configmap(LIVE, made))
    assert (uid, wanted) == ("old", made)
    assert [m["manager"] for m in managers] == ["robustmq.placement_center", "kubectl-edit"], (
        "the status is the controller's to say again"
    )


def test_fields_are_given_back_only_on_a_set_that_was_just_made() -> None:
    own = {"manager": "robustmq.placement_center", "operation": "Update"}
    status = {"manager": "kube-controller-manager", "operation": "Update", "subresource": "status"}
    assert plan.needs_managed_fields_restored({"metadata": {"managedFields": [own, status]}})
    assert not plan.needs_managed_fields_restored(LIVE)
    assert plan.build_managed_fields_patch({"metadata": {"resourceVersion": "9"}}, [own])["metadata"] == {
        "resourceVersion": "9",
        "managedFields": [own],
    }


def _changed(field: str, value: t.Any) -> dict[str, t.Any]:
    found: dict[str, t.Any] = {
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
    made = json.loads(found["data"]["set"])
    target = made if field in made else made["metadata"]
    target[field] = value
    found["data"]["set"] = json.dumps(made)
    return found


def test_a_note_makes_its_own_set() -> None:
    uid, wanted, managers = plan.parse_recreation_configmap(_changed("kind", "StatefulSet"))
    assert (uid, wanted["metadata"]["name"], managers) == ("u", "pc", [])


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
def test_a_note_that_was_edited_makes_nothing(field: str, value: str) -> None:
    with pytest.raises(Refused) as refused:
        plan.parse_recreation_configmap(_changed(field, value))
    assert refused.value.reason == "recreate_pending"


def revision(template: dict[str, t.Any], number: int = 1, name: str = "pc-7d9f") -> dict[str, t.Any]:
    data = {"spec": {"template": {**template, "$patch": "replace"}}}
    return {"metadata": {"name": name}, "revision": number, "data": data}


def pod(name: str, **meta: str) -> dict[str, t.Any]:
    return {"metadata": {"name": name, **meta}}


POD = {"metadata": {"creationTimestamp": None}, "spec": {"containers": [{"image": "pc:1", "resources": {}}]}}
PLAIN = {"spec": {"containers": [{"image": "pc:1"}]}}
NOTED: dict[str, t.Any] = {"metadata": {"name": "pc"}, "spec": {"replicas": 2, "template": POD}}
RUNNING = [pod("pc-0"), pod("pc-1"), pod("other-7")]
PRIVILEGED = {"spec": {"containers": [{"image": "pc:1", "securityContext": {"privileged": True}}]}}
# what the note has in place of the set's own, what is there, and a word of the doubt
NOTES: list[tuple[str, dict[str, t.Any], list[dict[str, t.Any]], list[dict[str, t.Any]], str]] = [
    ("the set as it was", {}, [revision(POD)], RUNNING, ""),
    (
        "without what is empty",
        {"template": {"spec": {"containers": [{"image": "pc:1"}]}}},
        [revision(POD)],
        [],
        "",
    ),
    ("a privileged pod", {"template": PRIVILEGED}, [revision(POD)], RUNNING, "template"),
    ("a template of long ago", {}, [revision(POD), revision(PRIVILEGED, 2, "pc-1")], RUNNING, "template"),
    ("that of another set", {}, [revision(POD, name="pc-x-7d9f")], RUNNING, "template"),
    ("fewer members", {"replicas": 1}, [revision(POD)], RUNNING, "pc-1"),
    ("a member that goes", {"replicas": 1}, [revision(POD)], [pod("pc-1", deletionTimestamp="now")], ""),
    (
        "claims that go with it",
        {"persistentVolumeClaimRetentionPolicy": {"whenDeleted": "Delete"}},
        [revision(POD)],
        RUNNING,
        "Delete",
    ),
]


@pytest.mark.parametrize("changes, revisions, pods, word", [n[1:] for n in NOTES], ids=[n[0] for n in NOTES])
def test_a_noted_set_is_made_only_where_it_is_the_one_that_the_members_had(
    changes: dict[str, t.Any], revisions: list[dict[str, t.Any]], pods: list[dict[str, t.Any]], word: str
) -> None:
    noted = {**NOTED, "spec": {**NOTED["spec"], **changes}}
    doubt = plan.describe_statefulset_mismatch(noted, revisions, pods)
    assert bool(doubt) == bool(word)
    if word == "Delete":
        assert are_distinct(doubt, plan.describe_statefulset_mismatch(noted, [], pods)), (
            "the template is not the cause"
        )
    else:
        assert word in doubt
