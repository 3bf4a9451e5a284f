# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a deployment refuses, each with its own code, and what it calls a change."""

from __future__ import annotations

import copy
import dataclasses
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PROFILE_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import plan, settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.plan import (
    DeployFacts,
    ObjectChange,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.messages import mentions

from ..contract import CONTRACT_CLASS, CONTRACT_SET

WHERE = settings.ClusterSpec("robustmq", "placement-center", 3, "cluster.local", PROFILES["contract"])
CLASS = {**CONTRACT_CLASS, "volumeBindingMode": "WaitForFirstConsumer"}
FACTS = DeployFacts(
    namespace={"metadata": {"name": "robustmq"}},
    statefulset=None,
    storage_class=None,
    config_map=None,
    csi_drivers=frozenset({"ebs.csi.aws.com"}),
)


def set_with(**spec: t.Any) -> dict[str, t.Any]:
    return {**CONTRACT_SET, "spec": {**CONTRACT_SET["spec"], **spec}}


def of_profile(name: str) -> dict[str, t.Any]:
    return {
        **CONTRACT_SET,
        "metadata": {**CONTRACT_SET["metadata"], "annotations": {PROFILE_ANNOTATION: name}},
    }


def claims_of(size: str, kind: str = "ssd") -> list[dict[str, t.Any]]:
    made = copy.deepcopy(CONTRACT_SET["spec"]["volumeClaimTemplates"])
    made[0]["spec"]["resources"]["requests"]["storage"] = size
    made[0]["spec"]["storageClassName"] = kind
    return t.cast(list[dict[str, t.Any]], made)


def claim(size: str, kind: str = "ssd") -> dict[str, t.Any]:
    return {"metadata": {"name": "data-placement-center-1"}, "spec": claims_of(size, kind)[0]["spec"]}


def grown(*sizes: str) -> dict[str, t.Any]:
    """The claims of all members, some of which somebody has made larger."""
    names = [f"data-placement-center-{ordinal}" for ordinal in range(len(sizes))]
    return {
        name: {**claim(size), "metadata": {"name": name}} for name, size in zip(names, sizes, strict=True)
    }


FIRST = "data-placement-center-0"
UNSAID = claims_of("20Gi")
del UNSAID[0]["spec"]["storageClassName"]


def quota(**hard: str) -> dict[str, t.Any]:
    return {
        "metadata": {"name": "q"},
        "status": {"hard": {k.replace("_", "."): v for k, v in hard.items()}, "used": {"pods": "1"}},
    }


def node(cpu: str, memory: str, **spec: t.Any) -> dict[str, t.Any]:
    return {"spec": spec, "status": {"allocatable": {"cpu": cpu, "memory": memory}}}


CASES: list[tuple[str, dict[str, t.Any], list[str]]] = [
    ("nothing speaks against it", {}, []),
    (
        "the namespace goes",
        {"namespace": {"metadata": {"name": "n"}, "status": {"phase": "Terminating"}}},
        ["namespace_terminating"],
    ),
    ("no driver", {"csi_drivers": frozenset({"other"})}, ["driver_missing"]),
    ("the class is as wanted", {"storage_class": CLASS}, []),
    (
        "the class has other parameters",
        {"storage_class": {**CLASS, "parameters": {"type": "gp2"}}},
        ["class_differs"],
    ),
    (
        "the class is another's, whose driver is there or not",
        {"storage_class": {**CLASS, "provisioner": "rancher.io/local-path"}, "csi_drivers": frozenset()},
        ["class_differs"],
    ),
    ("the class deletes", {"storage_class": {**CLASS, "reclaimPolicy": "Delete"}}, ["class_differs"]),
    ("not allowed", {"missing_permissions": ("get pods/proxy",)}, ["forbidden"]),
    ("a claim as wanted is left from before", {"pvcs": {"data-placement-center-1": claim("20Gi")}}, []),
    ("the same size in other words", {"pvcs": {"data-placement-center-1": claim("20480Mi")}}, []),
    ("a claim of another size", {"pvcs": {"data-placement-center-1": claim("10Gi")}}, ["claim_taken"]),
    ("some claims have grown", {"pvcs": grown("20Gi", "30Gi", "20Gi")}, []),
    ("all claims have grown", {"pvcs": grown("25Gi", "30Gi", "25Gi")}, ["claim_taken"] * 3),
    (
        "a claim of another class",
        {"pvcs": {"data-placement-center-1": claim("20Gi", "hdd")}},
        ["claim_taken"],
    ),
    ("somebody else's claim", {"pvcs": {"data-other-1": claim("10Gi")}}, []),
    ("too many pods for the quota", {"quotas": (quota(pods="3"),)}, ["quota_exceeded"]),
    ("just enough pods", {"quotas": (quota(pods="4"),)}, []),
    ("too much memory for the quota", {"quotas": (quota(limits_memory="2Gi"),)}, ["quota_exceeded"]),
    ("too much storage for the quota", {"quotas": (quota(requests_storage="50Gi"),)}, ["quota_exceeded"]),
    ("a node that fits", {"nodes": (node("1", "1Gi"),)}, []),
    (
        "only nodes that are too small",
        {"nodes": (node("250m", "8Gi"), node("400m", "8Gi"))},
        ["node_too_small"],
    ),
    (
        "the node that fits is closed",
        {"nodes": (node("250m", "8Gi"), node("4", "8Gi", unschedulable=True))},
        ["node_too_small"],
    ),
    ("nodes are unknown", {"nodes": None}, []),
    ("it runs as wanted", {"statefulset": CONTRACT_SET}, []),
    ("it has five members", {"statefulset": set_with(replicas=5)}, ["replicas_changed"]),
    (
        "its claims are smaller",
        {"statefulset": set_with(volumeClaimTemplates=claims_of("10Gi"))},
        ["claim_template_changed"],
    ),
    (
        "its claims are of another class",
        {"statefulset": set_with(volumeClaimTemplates=claims_of("20Gi", "hdd"))},
        ["claim_template_changed"],
    ),
    (
        "its claims are of the cluster's default class",
        {"statefulset": set_with(volumeClaimTemplates=UNSAID), "pvcs": grown("20Gi", "20Gi", "20Gi")},
        [],
    ),
    (
        "the default class is another",
        {"statefulset": set_with(volumeClaimTemplates=UNSAID), "pvcs": {FIRST: claim("20Gi", "hdd")}},
        ["claim_template_changed"],
    ),
    (
        "its claims have another name",
        {"statefulset": set_with(volumeClaimTemplates=[{"metadata": {"name": "storage"}}])},
        ["claim_template_changed"],
    ),
    (
        "its members have no claims",
        {"statefulset": set_with(volumeClaimTemplates=[])},
        ["claim_template_changed"],
    ),
    ("it has another service", {"statefulset": set_with(serviceName="x")}, ["set_immutable"]),
    ("it is of that profile", {"statefulset": of_profile("contract")}, []),
    ("it is of another profile", {"statefulset": of_profile("v0_4")}, ["profile_differs"]),
    ("it is of a profile that nobody knows", {"statefulset": of_profile("x")}, ["profile_unknown"]),
    (
        "its first deployment had a wrong one and never ran",
        {"statefulset": of_profile("v0_4"), "is_first_start_unfinished": True, "server_never_ran": True},
        [],
    ),
    (
        "that deployment may have run",
        {"statefulset": of_profile("v0_4"), "is_first_start_unfinished": True},
        ["profile_differs"],
    ),
    ("it starts at another ordinal", {"statefulset": set_with(ordinals={"start": 4})}, ["set_immutable"]),
    ("it is to be made again", {"is_recreate_pending": True}, ["recreate_pending"]),
    ("pods look names up where its names end", {"cluster_domain": "cluster.local"}, []),
    ("pods look names up elsewhere", {"cluster_domain": "corp.internal"}, ["domain_differs"]),
    (
        "two things at once",
        {"csi_drivers": frozenset(), "quotas": (quota(pods="3"),)},
        ["driver_missing", "quota_exceeded"],
    ),
]


@pytest.mark.parametrize("change, reasons", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_refusals(change: dict[str, t.Any], reasons: list[str]) -> None:
    found = plan.check_preconditions(
        WHERE, dataclasses.replace(FACTS, **change), [CLASS, CONTRACT_SET], require_driver=True
    )
    assert [r.reason for r in found] == reasons
    assert all(str(r) and r.hint for r in found)


def test_a_single_member_may_have_served_and_keeps_its_profile() -> None:
    alone = {**of_profile("v0_4"), "spec": {**CONTRACT_SET["spec"], "replicas": 1}}
    facts = dataclasses.replace(FACTS, statefulset=alone, is_first_start_unfinished=True)
    found = plan.check_preconditions(
        dataclasses.replace(WHERE, replicas=1), facts, [CLASS, alone], require_driver=True
    )
    assert [r.reason for r in found] == ["profile_differs"]


def test_a_class_alone_does_not_care_about_a_namespace_that_goes() -> None:
    going = {"metadata": {"name": "n"}, "status": {"phase": "Terminating"}}
    assert (
        plan.check_preconditions(
            WHERE, dataclasses.replace(FACTS, namespace=going), [CLASS], require_driver=True
        )
        == []
    )


def test_a_class_is_missed_where_a_claim_is_yet_to_be_made() -> None:
    """Administrators remove a class that they have replaced; its volumes stay."""

    def missed(*sizes: str) -> list[str]:
        facts = dataclasses.replace(FACTS, statefulset=CONTRACT_SET, pvcs=grown(*sizes))
        return [
            r.reason for r in plan.check_preconditions(WHERE, facts, [CONTRACT_SET], require_driver=False)
        ]

    assert missed() == missed("20Gi", "20Gi") == ["class_missing"]
    assert missed("20Gi", "20Gi", "20Gi") == []


@pytest.mark.parametrize(
    "hard, room",
    [({"services": "2"}, True), ({"services": "1"}, False), ({"count/services": "1"}, False), ({}, True)],
)
def test_a_quota_with_room_for_one_and_not_for_all(hard: dict[str, str], room: bool) -> None:
    """Each is let in by a rehearsal; the second would be refused when the first is written."""
    quotas = [{"metadata": {"name": "q"}, "status": {"hard": hard}}]
    service = {"kind": "Service", "metadata": {"name": "s"}}
    there = ObjectChange(service, service, service)
    assert plan.check_object_count_quotas([there, there], quotas) == []
    found = plan.check_object_count_quotas([there, *[ObjectChange(service, None, service)] * 2], quotas)
    assert (found == []) is room
    assert all(each.reason == "quota_exceeded" and mentions(each, "q", 1) for each in found)


def test_another_template_is_refused_with_the_field_and_the_way() -> None:
    other = copy.deepcopy(CONTRACT_SET)
    other["spec"]["template"]["spec"]["containers"][0]["image"] = "robustmq/placement-center:0.4.0"
    step = ObjectChange(other, CONTRACT_SET, other)
    assert (
        plan.find_pod_template_change([ObjectChange(CONTRACT_SET, CONTRACT_SET, CONTRACT_SET), step]) is step
    )
    refusal = plan.build_template_changed_error(step)
    assert (
        refusal.reason == "template_changed"
        and "spec.containers[0].image" in str(refusal)
        and "pc_partition_step" in refusal.hint
    )


def test_what_the_server_keeps_for_itself_is_no_change() -> None:
    live = {
        **CONTRACT_CLASS,
        "metadata": {"name": "ssd", "uid": "1", "resourceVersion": "7", "managedFields": []},
    }
    would_be = {**CONTRACT_CLASS, "metadata": {"name": "ssd", "uid": "1", "resourceVersion": "8"}}
    assert ObjectChange(CONTRACT_CLASS, live, would_be).action == "unchanged"
    assert ObjectChange(CONTRACT_CLASS, live, {**would_be, "allowVolumeExpansion": False}).action == "change"
    assert ObjectChange(CONTRACT_CLASS, None, would_be).action == "create"


PROVISIONERS = [
    ("as asked", "x", None, "x"),
    ("the class's own", "", {"provisioner": "kubernetes.io/aws-ebs"}, "kubernetes.io/aws-ebs"),
    ("today's driver", "", None, "ebs.csi.aws.com"),
]


@pytest.mark.parametrize(
    "given, live, result", [c[1:] for c in PROVISIONERS], ids=[c[0] for c in PROVISIONERS]
)
def test_provisioner(given: str, live: dict[str, t.Any] | None, result: str) -> None:
    assert plan.choose_provisioner(given, dataclasses.replace(FACTS, storage_class=live)) == result
