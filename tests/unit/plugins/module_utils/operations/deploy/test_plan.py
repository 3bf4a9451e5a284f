# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The precondition checks of a deployment with their reason codes, and what counts as a change."""

from __future__ import annotations

import copy
import dataclasses
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PROFILE_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy import plan
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.plan import (
    DeployFacts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.changes import ObjectChange
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support.messages import mentions

from ...contract import CONTRACT_CLASS, CONTRACT_SET

CLUSTER = settings.ClusterSpec("robustmq", "placement-center", 3, "cluster.local", PROFILES["contract"])
STORAGE_CLASS = {**CONTRACT_CLASS, "volumeBindingMode": "WaitForFirstConsumer"}
FACTS = DeployFacts(
    namespace={"metadata": {"name": "robustmq"}},
    statefulset=None,
    storage_class=None,
    config_map=None,
    csi_drivers=frozenset({"ebs.csi.aws.com"}),
)


def build_statefulset(**spec: t.Any) -> dict[str, t.Any]:
    return {**CONTRACT_SET, "spec": {**CONTRACT_SET["spec"], **spec}}


def build_statefulset_with_profile(name: str) -> dict[str, t.Any]:
    return {
        **CONTRACT_SET,
        "metadata": {**CONTRACT_SET["metadata"], "annotations": {PROFILE_ANNOTATION: name}},
    }


def build_pvc_templates(size: str, class_name: str = "ssd") -> list[dict[str, t.Any]]:
    templates = copy.deepcopy(CONTRACT_SET["spec"]["volumeClaimTemplates"])
    templates[0]["spec"]["resources"]["requests"]["storage"] = size
    templates[0]["spec"]["storageClassName"] = class_name
    return t.cast(list[dict[str, t.Any]], templates)


def build_pvc(size: str, class_name: str = "ssd") -> dict[str, t.Any]:
    return {
        "metadata": {"name": "data-placement-center-1"},
        "spec": build_pvc_templates(size, class_name)[0]["spec"],
    }


def build_member_pvcs(*sizes: str) -> dict[str, t.Any]:
    """Return one PVC per member, by name, with the given sizes."""
    names = [f"data-placement-center-{ordinal}" for ordinal in range(len(sizes))]
    return {
        name: {**build_pvc(size), "metadata": {"name": name}} for name, size in zip(names, sizes, strict=True)
    }


FIRST_PVC = "data-placement-center-0"
TEMPLATES_WITHOUT_CLASS = build_pvc_templates("20Gi")
del TEMPLATES_WITHOUT_CLASS[0]["spec"]["storageClassName"]


def build_quota(**hard: str) -> dict[str, t.Any]:
    return {
        "metadata": {"name": "q"},
        "status": {"hard": {k.replace("_", "."): v for k, v in hard.items()}, "used": {"pods": "1"}},
    }


def build_node(cpu: str, memory: str, **spec: t.Any) -> dict[str, t.Any]:
    return {"spec": spec, "status": {"allocatable": {"cpu": cpu, "memory": memory}}}


CASES: list[tuple[str, dict[str, t.Any], list[str]]] = [
    ("no problem", {}, []),
    (
        "namespace is Terminating",
        {"namespace": {"metadata": {"name": "n"}, "status": {"phase": "Terminating"}}},
        ["namespace_terminating"],
    ),
    ("no driver", {"csi_drivers": frozenset({"other"})}, ["driver_missing"]),
    ("StorageClass matches", {"storage_class": STORAGE_CLASS}, []),
    (
        "StorageClass has other parameters",
        {"storage_class": {**STORAGE_CLASS, "parameters": {"type": "gp2"}}},
        ["class_differs"],
    ),
    (
        "StorageClass has another provisioner, drivers are not checked",
        {
            "storage_class": {**STORAGE_CLASS, "provisioner": "rancher.io/local-path"},
            "csi_drivers": frozenset(),
        },
        ["class_differs"],
    ),
    (
        "StorageClass has reclaim policy Delete",
        {"storage_class": {**STORAGE_CLASS, "reclaimPolicy": "Delete"}},
        ["class_differs"],
    ),
    ("matching leftover PVC", {"pvcs": {"data-placement-center-1": build_pvc("20Gi")}}, []),
    ("same size in another unit", {"pvcs": {"data-placement-center-1": build_pvc("20480Mi")}}, []),
    ("PVC of another size", {"pvcs": {"data-placement-center-1": build_pvc("10Gi")}}, ["claim_taken"]),
    ("some PVCs were expanded", {"pvcs": build_member_pvcs("20Gi", "30Gi", "20Gi")}, []),
    ("all PVCs were expanded", {"pvcs": build_member_pvcs("25Gi", "30Gi", "25Gi")}, ["claim_taken"] * 3),
    (
        "PVC of another StorageClass",
        {"pvcs": {"data-placement-center-1": build_pvc("20Gi", "hdd")}},
        ["claim_taken"],
    ),
    ("unrelated PVC", {"pvcs": {"data-other-1": build_pvc("10Gi")}}, []),
    ("too many pods for the quota", {"quotas": (build_quota(pods="3"),)}, ["quota_exceeded"]),
    ("just enough pods", {"quotas": (build_quota(pods="4"),)}, []),
    ("too much memory for the quota", {"quotas": (build_quota(limits_memory="2Gi"),)}, ["quota_exceeded"]),
    (
        "too much storage for the quota",
        {"quotas": (build_quota(requests_storage="50Gi"),)},
        ["quota_exceeded"],
    ),
    ("a node that fits", {"nodes": (build_node("1", "1Gi"),)}, []),
    (
        "only nodes that are too small",
        {"nodes": (build_node("250m", "8Gi"), build_node("400m", "8Gi"))},
        ["node_too_small"],
    ),
    (
        "the node that fits is cordoned",
        {"nodes": (build_node("250m", "8Gi"), build_node("4", "8Gi", unschedulable=True))},
        ["node_too_small"],
    ),
    ("nodes are unknown", {"nodes": None}, []),
    ("StatefulSet matches", {"statefulset": CONTRACT_SET}, []),
    ("StatefulSet has five replicas", {"statefulset": build_statefulset(replicas=5)}, ["replicas_changed"]),
    (
        "PVC template is smaller",
        {"statefulset": build_statefulset(volumeClaimTemplates=build_pvc_templates("10Gi"))},
        ["claim_template_changed"],
    ),
    (
        "PVC template has another StorageClass",
        {"statefulset": build_statefulset(volumeClaimTemplates=build_pvc_templates("20Gi", "hdd"))},
        ["claim_template_changed"],
    ),
    (
        "PVC template uses the default StorageClass",
        {
            "statefulset": build_statefulset(volumeClaimTemplates=TEMPLATES_WITHOUT_CLASS),
            "pvcs": build_member_pvcs("20Gi", "20Gi", "20Gi"),
        },
        [],
    ),
    (
        "default StorageClass differs",
        {
            "statefulset": build_statefulset(volumeClaimTemplates=TEMPLATES_WITHOUT_CLASS),
            "pvcs": {FIRST_PVC: build_pvc("20Gi", "hdd")},
        },
        ["claim_template_changed"],
    ),
    (
        "PVC template has another name",
        {"statefulset": build_statefulset(volumeClaimTemplates=[{"metadata": {"name": "storage"}}])},
        ["claim_template_changed"],
    ),
    (
        "no PVC template",
        {"statefulset": build_statefulset(volumeClaimTemplates=[])},
        ["claim_template_changed"],
    ),
    ("another serviceName", {"statefulset": build_statefulset(serviceName="x")}, ["set_immutable"]),
    ("same profile", {"statefulset": build_statefulset_with_profile("contract")}, []),
    ("another profile", {"statefulset": build_statefulset_with_profile("v0_4")}, ["profile_differs"]),
    ("unknown profile", {"statefulset": build_statefulset_with_profile("x")}, ["profile_unknown"]),
    (
        "first deployment had another profile and never ran",
        {
            "statefulset": build_statefulset_with_profile("v0_4"),
            "is_first_start_unfinished": True,
            "server_never_ran": True,
        },
        [],
    ),
    (
        "first deployment had another profile and may have run",
        {"statefulset": build_statefulset_with_profile("v0_4"), "is_first_start_unfinished": True},
        ["profile_differs"],
    ),
    ("another start ordinal", {"statefulset": build_statefulset(ordinals={"start": 4})}, ["set_immutable"]),
    ("recreation is pending", {"is_recreate_pending": True}, ["recreate_pending"]),
    ("cluster domain matches", {"cluster_domain": "cluster.local"}, []),
    ("cluster domain differs", {"cluster_domain": "corp.internal"}, ["domain_differs"]),
    (
        "two problems",
        {"csi_drivers": frozenset(), "quotas": (build_quota(pods="3"),)},
        ["driver_missing", "quota_exceeded"],
    ),
]


@pytest.mark.parametrize("change, reasons", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_each_failed_deploy_precondition_has_a_reason_code_and_a_hint(
    change: dict[str, t.Any], reasons: list[str]
) -> None:
    errors = plan.check_preconditions(
        CLUSTER, dataclasses.replace(FACTS, **change), [STORAGE_CLASS, CONTRACT_SET], require_driver=True
    )
    assert [r.reason for r in errors] == reasons
    assert all(str(r) and r.hint for r in errors)


def test_server_profile_change_is_refused_for_a_single_member_even_if_its_first_start_is_unfinished() -> None:
    single_member = {
        **build_statefulset_with_profile("v0_4"),
        "spec": {**CONTRACT_SET["spec"], "replicas": 1},
    }
    facts = dataclasses.replace(FACTS, statefulset=single_member, is_first_start_unfinished=True)
    errors = plan.check_preconditions(
        dataclasses.replace(CLUSTER, replicas=1), facts, [STORAGE_CLASS, single_member], require_driver=True
    )
    assert [r.reason for r in errors] == ["profile_differs"]


def test_deploying_only_a_storage_class_ignores_a_terminating_namespace() -> None:
    terminating = {"metadata": {"name": "n"}, "status": {"phase": "Terminating"}}
    assert (
        plan.check_preconditions(
            CLUSTER, dataclasses.replace(FACTS, namespace=terminating), [STORAGE_CLASS], require_driver=True
        )
        == []
    )


def test_missing_storage_class_is_an_error_only_when_a_pvc_must_be_created() -> None:
    """Administrators delete a StorageClass after replacing it. Its volumes remain."""

    def list_reasons(*sizes: str) -> list[str]:
        facts = dataclasses.replace(FACTS, statefulset=CONTRACT_SET, pvcs=build_member_pvcs(*sizes))
        return [
            r.reason for r in plan.check_preconditions(CLUSTER, facts, [CONTRACT_SET], require_driver=False)
        ]

    assert list_reasons() == list_reasons("20Gi", "20Gi") == ["class_missing"]
    assert list_reasons("20Gi", "20Gi", "20Gi") == []


@pytest.mark.parametrize(
    "hard, fits",
    [({"services": "2"}, True), ({"services": "1"}, False), ({"count/services": "1"}, False), ({}, True)],
)
def test_object_count_quota_must_fit_all_new_objects_together(hard: dict[str, str], fits: bool) -> None:
    """Each Service passes its dry run, but the second would be rejected once the first is created."""
    quotas = [{"metadata": {"name": "q"}, "status": {"hard": hard}}]
    service = {"kind": "Service", "metadata": {"name": "s"}}
    existing = ObjectChange(service, service, service)
    assert plan.check_object_count_quotas([existing, existing], quotas) == []
    errors = plan.check_object_count_quotas([existing, *[ObjectChange(service, None, service)] * 2], quotas)
    assert (errors == []) is fits
    assert all(each.reason == "quota_exceeded" and mentions(each, "q", 1) for each in errors)


def test_pod_template_change_is_refused_with_the_changed_field_and_a_hint() -> None:
    other = copy.deepcopy(CONTRACT_SET)
    other["spec"]["template"]["spec"]["containers"][0]["image"] = "robustmq/placement-center:0.4.0"
    change = ObjectChange(other, CONTRACT_SET, other)
    assert (
        plan.find_pod_template_change([ObjectChange(CONTRACT_SET, CONTRACT_SET, CONTRACT_SET), change])
        is change
    )
    refusal = plan.build_template_changed_error(change)
    assert (
        refusal.reason == "template_changed"
        and "spec.containers[0].image" in str(refusal)
        and "pc_partition_step" in refusal.hint
    )


def test_server_managed_metadata_does_not_count_as_a_change() -> None:
    live = {
        **CONTRACT_CLASS,
        "metadata": {"name": "ssd", "uid": "1", "resourceVersion": "7", "managedFields": []},
    }
    would_be = {**CONTRACT_CLASS, "metadata": {"name": "ssd", "uid": "1", "resourceVersion": "8"}}
    assert ObjectChange(CONTRACT_CLASS, live, would_be).action == "unchanged"
    assert ObjectChange(CONTRACT_CLASS, live, {**would_be, "allowVolumeExpansion": False}).action == "change"
    assert ObjectChange(CONTRACT_CLASS, None, would_be).action == "create"


PROVISIONERS = [
    ("set by the user", "x", None, "x"),
    ("from the existing StorageClass", "", {"provisioner": "kubernetes.io/aws-ebs"}, "kubernetes.io/aws-ebs"),
    ("default driver", "", None, "ebs.csi.aws.com"),
]


@pytest.mark.parametrize(
    "given, live, expected", [c[1:] for c in PROVISIONERS], ids=[c[0] for c in PROVISIONERS]
)
def test_provisioner_comes_from_the_option_then_the_storage_class_then_the_default(
    given: str, live: dict[str, t.Any] | None, expected: str
) -> None:
    assert plan.choose_provisioner(given, dataclasses.replace(FACTS, storage_class=live)) == expected
