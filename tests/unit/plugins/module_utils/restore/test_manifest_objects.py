# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A manifest makes nothing that no backup of this cluster has, and no pod that may do more than members."""

from __future__ import annotations

import copy
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import manifest_objects
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ..restore_world import WANTED

Object = dict[str, t.Any]
SPEC: Object = {
    "containers": [{"name": "placement-center", "image": "pc:1"}],
    "volumes": [{"name": "config", "configMap": {"name": "pc-config-0123456789"}}],
}
STS: Object = {
    "apiVersion": "apps/v1",
    "kind": "StatefulSet",
    "metadata": {"name": "pc", "namespace": "ns"},
    "spec": {"replicas": 3, "serviceName": "pc-headless", "template": {"spec": SPEC}},
}


def obj(kind: str, name: str, version: str = "v1") -> Object:
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "namespace": "kube-system"}}


OWN = [
    STS,
    obj("ConfigMap", "pc-config"),
    obj("ConfigMap", "pc-config-0123456789"),
    obj("Service", "pc"),
    obj("Service", "pc-headless"),
    obj("PodDisruptionBudget", "pc", "policy/v1"),
    obj("NetworkPolicy", "pc", "networking.k8s.io/v1"),
]
FOREIGN = [
    obj("Pod", "pc"),
    obj("Secret", "pc-admin"),
    obj("Namespace", "pc"),
    obj("Job", "pc", "batch/v1"),
    obj("ConfigMap", "shop"),
    obj("Service", "shop"),
    obj("NetworkPolicy", "default-deny", "networking.k8s.io/v1"),
    obj("StatefulSet", "pc", "v1"),
    {**STS, "metadata": {"name": "shop"}},
]


def test_a_backup_has_the_set_and_what_it_stands_on() -> None:
    assert manifest_objects.check_for_unexpected_objects({"objects": OWN}, "pc") == []


@pytest.mark.parametrize("planted", FOREIGN, ids=lambda o: f"{o['kind']} {o['metadata']['name']}")
def test_what_no_backup_of_it_has_is_refused(planted: Object) -> None:
    found = manifest_objects.check_for_unexpected_objects({"objects": [*OWN, planted]}, "pc")
    assert [refused.reason for refused in found] == ["object_foreign"]


@pytest.mark.parametrize(
    "damage",
    [
        "text",
        {},
        {"kind": "Service", "metadata": 7},
        {**STS, "spec": []},
        {**STS, "spec": {"template": {"spec": {"containers": 7}}}},
        {**STS, "spec": {"template": {"spec": {"volumes": ["x"]}}}},
    ],
)
def test_what_is_no_object_is_refused(damage: t.Any) -> None:
    found = manifest_objects.check_for_unexpected_objects({"objects": [*OWN, damage]}, "pc")
    assert [refused.reason for refused in found] == ["object_foreign"]


def test_it_is_made_in_the_restores_namespace_whatever_the_manifest_says() -> None:
    made = manifest_objects.prepare_object_to_be_recreated(obj("Service", "pc"), WANTED)
    assert made["metadata"]["namespace"] == WANTED.namespace


def with_pod(**changes: t.Any) -> Object:
    found = copy.deepcopy(STS)
    found["spec"]["template"]["spec"] |= changes
    return found


def container(**security: t.Any) -> Object:
    return {"containers": [{"name": "x", "image": "x", "securityContext": security}]}


PRIVILEGED: list[tuple[Object, str]] = [
    ({"hostNetwork": True}, "hostNetwork"),
    ({"hostPID": True}, "hostPID"),
    ({"hostIPC": True}, "hostIPC"),
    ({"serviceAccountName": "operator"}, "operator"),
    ({"serviceAccount": "operator"}, "operator"),
    ({"volumes": [{"name": "h", "hostPath": {"path": "/etc"}}]}, "hostPath /etc"),
    (container(privileged=True), "privileged"),
    (container(capabilities={"add": ["SYS_ADMIN"]}), "SYS_ADMIN"),
    (container(procMount="Unmasked"), "/proc"),
]


@pytest.mark.parametrize("changes, word", PRIVILEGED, ids=[word for _changes, word in PRIVILEGED])
def test_a_pod_gets_no_privilege_that_the_members_have_not(changes: Object, word: str) -> None:
    wanted = with_pod(**changes)
    for live in (None, STS):
        (refused,) = manifest_objects.check_for_added_privileges(wanted, live)
        assert refused.reason == "pod_privileged" and word in str(refused)
    assert manifest_objects.check_for_added_privileges(wanted, wanted) == []


def test_an_ordinary_pod_has_none() -> None:
    plain = with_pod(serviceAccountName="default", hostNetwork=False, **container(privileged=False))
    assert (
        manifest_objects.check_for_added_privileges(plain)
        == []
        == manifest_objects.check_for_added_privileges(STS)
    )


@pytest.mark.parametrize("ours, made", [(True, ["pc-headless", "pc"]), (False, ["pc-headless"])])
def test_a_service_that_was_gone_when_the_backup_was_made_is_made_with_a_set_of_ours(
    ours: bool, made: list[str]
) -> None:
    notes = {names.PROFILE_ANNOTATION: "contract"} if ours else {}
    deployed = {**STS, "metadata": {**STS["metadata"], "annotations": notes}}
    paper = {"objects": [deployed, obj("Service", "pc-headless")]}
    where = ClusterSpec("ns", "pc", 3, "cluster.local", PROFILES["contract"])
    found = manifest_objects.add_missing_services(paper, where)
    assert [each["metadata"]["name"] for each in found["objects"] if each["kind"] == "Service"] == made
    assert (
        manifest_objects.check_for_unexpected_objects(found, "pc") == []
        and manifest_objects.add_missing_services(found, where) is found
    )
