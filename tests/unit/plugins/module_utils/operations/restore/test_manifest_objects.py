# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore creates only this cluster's own objects, and no pod with more privileges than the members."""

from __future__ import annotations

import copy
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import (
    manifest_objects,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support.manifests import build_manifest

from ...restore_world import NEW_JOURNAL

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


def with_objects(objects):
    return replace(build_manifest(), objects=objects)


def build_object(kind: str, name: str, version: str = "v1") -> Object:
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "namespace": "kube-system"}}


OWN_OBJECTS = [
    STS,
    build_object("ConfigMap", "pc-config"),
    build_object("ConfigMap", "pc-config-0123456789"),
    build_object("Service", "pc"),
    build_object("Service", "pc-headless"),
    build_object("PodDisruptionBudget", "pc", "policy/v1"),
    build_object("NetworkPolicy", "pc", "networking.k8s.io/v1"),
]
FOREIGN_OBJECTS = [
    build_object("Pod", "pc"),
    build_object("Secret", "pc-admin"),
    build_object("Namespace", "pc"),
    build_object("Job", "pc", "batch/v1"),
    build_object("ConfigMap", "shop"),
    build_object("Service", "shop"),
    build_object("NetworkPolicy", "default-deny", "networking.k8s.io/v1"),
    build_object("StatefulSet", "pc", "v1"),
    {**STS, "metadata": {"name": "shop"}},
]


def test_restore_accepts_a_backup_manifest_with_only_the_clusters_statefulset_and_supporting_objects() -> (
    None
):
    assert manifest_objects.check_for_unexpected_objects(with_objects(OWN_OBJECTS), "pc") == []


@pytest.mark.parametrize(
    "foreign_object", FOREIGN_OBJECTS, ids=lambda o: f"{o['kind']} {o['metadata']['name']}"
)
def test_restore_refuses_a_backup_manifest_with_an_object_of_an_unexpected_kind_or_name(
    foreign_object: Object,
) -> None:
    errors = manifest_objects.check_for_unexpected_objects(with_objects([*OWN_OBJECTS, foreign_object]), "pc")
    assert [error.reason for error in errors] == ["object_foreign"]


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
def test_restore_refuses_a_backup_manifest_with_a_malformed_object(damage: t.Any) -> None:
    errors = manifest_objects.check_for_unexpected_objects(with_objects([*OWN_OBJECTS, damage]), "pc")
    assert [error.reason for error in errors] == ["object_foreign"]


def test_object_is_restored_into_the_target_namespace_even_if_the_backup_manifest_names_another() -> None:
    prepared = manifest_objects.prepare_object_to_be_recreated(build_object("Service", "pc"), NEW_JOURNAL)
    assert prepared["metadata"]["namespace"] == NEW_JOURNAL.namespace


def build_statefulset(**changes: t.Any) -> Object:
    statefulset = copy.deepcopy(STS)
    statefulset["spec"]["template"]["spec"] |= changes
    return statefulset


def build_containers(**security: t.Any) -> Object:
    return {"containers": [{"name": "x", "image": "x", "securityContext": security}]}


PRIVILEGED: list[tuple[Object, str]] = [
    ({"hostNetwork": True}, "hostNetwork"),
    ({"hostPID": True}, "hostPID"),
    ({"hostIPC": True}, "hostIPC"),
    ({"serviceAccountName": "operator"}, "operator"),
    ({"serviceAccount": "operator"}, "operator"),
    ({"volumes": [{"name": "h", "hostPath": {"path": "/etc"}}]}, "hostPath /etc"),
    (build_containers(privileged=True), "privileged"),
    (build_containers(capabilities={"add": ["SYS_ADMIN"]}), "SYS_ADMIN"),
    (build_containers(procMount="Unmasked"), "/proc"),
]


@pytest.mark.parametrize("changes, word", PRIVILEGED, ids=[word for _changes, word in PRIVILEGED])
def test_restore_refuses_a_pod_template_with_a_privilege_that_the_members_do_not_have(
    changes: Object, word: str
) -> None:
    desired = build_statefulset(**changes)
    for live in (None, STS):
        (error,) = manifest_objects.check_for_added_privileges(desired, live)
        assert error.reason == "pod_privileged" and word in str(error)
    assert manifest_objects.check_for_added_privileges(desired, desired) == []


def test_restore_privilege_check_accepts_a_pod_template_without_host_access_or_privileged_containers() -> (
    None
):
    plain = build_statefulset(
        serviceAccountName="default", hostNetwork=False, **build_containers(privileged=False)
    )
    assert (
        manifest_objects.check_for_added_privileges(plain)
        == []
        == manifest_objects.check_for_added_privileges(STS)
    )


@pytest.mark.parametrize(
    "is_managed, expected_services", [(True, ["pc-headless", "pc"]), (False, ["pc-headless"])]
)
def test_service_missing_from_a_backup_is_added_only_if_the_collection_deployed_the_cluster(
    is_managed: bool, expected_services: list[str]
) -> None:
    annotations = {names.PROFILE_ANNOTATION: "contract"} if is_managed else {}
    deployed = {**STS, "metadata": {**STS["metadata"], "annotations": annotations}}
    manifest = with_objects([deployed, build_object("Service", "pc-headless")])
    cluster_spec = ClusterSpec("ns", "pc", 3, "cluster.local", PROFILES["contract"])
    completed = manifest_objects.add_missing_services(manifest, cluster_spec)
    assert [
        each["metadata"]["name"] for each in completed.objects if each["kind"] == "Service"
    ] == expected_services
    assert (
        manifest_objects.check_for_unexpected_objects(completed, "pc") == []
        and manifest_objects.add_missing_services(completed, cluster_spec) == completed
    )
