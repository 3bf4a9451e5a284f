# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The members of a drill (restore test) have the production members' names, but cannot reach production."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import objects
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support import manifests

from ...copies.test_verification import build_statefulset_with_sidecars

Object = dict[str, t.Any]
CONTRACT = PROFILES["contract"]


def build_manifest(*addresses):
    nodes = {str(i): address for i, address in enumerate(addresses, 1)}
    return manifests.build_manifest(groups={"metadata_0": {"term": 1, "voters": [], "nodes": nodes}})


def test_member_hostnames_are_read_from_the_backups_raft_membership_by_ordinal() -> None:
    manifest = build_manifest("m-0.h.prod.svc:1228", "m-1.h.prod.svc:1228", "m-2.h.prod.svc:1228")
    assert objects.read_member_hostnames(manifest, CONTRACT) == {
        0: "m-0.h.prod.svc",
        1: "m-1.h.prod.svc",
        2: "m-2.h.prod.svc",
    }
    assert list(objects.read_member_hostnames(manifest, PROFILES["v0_4"])) == [1, 2, 3]


@pytest.mark.parametrize(
    "address", ["10.0.0.7:1228", "[fd00::7]:1228", "m-1.h.prod.svc:1229", "m-1.h.prod.svc", ""]
)
def test_drill_is_refused_for_a_raft_address_that_a_hosts_file_cannot_redirect(address: str) -> None:
    with pytest.raises(Refused) as caught:
        objects.read_member_hostnames(build_manifest("m-0.h.prod.svc:1228", address), CONTRACT)
    assert caught.value.reason == "drill_impossible"


def test_drill_statefulset_disables_dns_and_maps_member_hostnames_to_the_drills_services() -> None:
    pod = {
        "containers": [{"name": "x"}],
        "dnsPolicy": "ClusterFirst",
        "hostNetwork": True,
        "hostAliases": [{"ip": "192.0.2.1", "hostnames": ["other"]}],
    }
    live = {
        "metadata": {"name": "m", "namespace": "prod"},
        "spec": {"replicas": 3, "podManagementPolicy": "OrderedReady", "template": {"spec": pod}},
    }
    statefulset = objects.build_drill_statefulset(live, "scratch", 3, {"m-0.h.prod.svc": "192.0.2.10"})
    spec = statefulset["spec"]["template"]["spec"]
    assert statefulset["metadata"]["namespace"] == "scratch" and live["metadata"]["namespace"] == "prod"
    assert (spec["dnsPolicy"], spec["dnsConfig"]["nameservers"]) == (
        "None",
        ["127.0.0.1"],
    ) and "hostNetwork" not in spec
    assert spec["hostAliases"] == [{"ip": "192.0.2.10", "hostnames": ["m-0.h.prod.svc"]}]


def test_drill_statefulset_drops_sidecars_and_references_only_the_servers_secrets() -> None:
    live = build_statefulset_with_sidecars()
    pod = live["spec"]["template"]["spec"]
    pod["imagePullSecrets"] = [{"name": "registry"}]
    pod["containers"][1]["envFrom"] = [{"secretRef": {"name": "login"}}]
    spec = objects.build_drill_statefulset(live, "scratch", 3, {})["spec"]
    assert [each["name"] for each in spec["template"]["spec"]["containers"]] == ["placement-center"]
    assert [each["metadata"]["name"] for each in spec["volumeClaimTemplates"]] == ["data"]
    assert spec["template"]["metadata"]["labels"].items() > live["spec"]["selector"]["matchLabels"].items()
    assert objects.list_referenced_secrets(spec["template"]) == {"registry": False, "login": True}


def test_drill_pods_can_reach_only_each_other_and_drill_objects_match_the_label_selector() -> None:
    labels = objects.build_drill_labels("prod", "m")
    policy = objects.build_drill_network_policy("scratch", labels)
    drill_pods = {"podSelector": {"matchLabels": labels}}
    assert policy["spec"] == {**drill_pods, "policyTypes": ["Egress"], "egress": [{"to": [drill_pods]}]}
    for obj in (
        policy,
        objects.build_scratch_namespace("scratch", labels),
        objects.build_drill_member_service("scratch", "m", 0, CONTRACT, labels),
    ):
        assert all(
            f"{key}={value}" in objects.build_drill_label_selector("prod", "m")
            for key, value in obj["metadata"]["labels"].items()
        )
    assert not {"app", "component"} & labels.keys(), "the members' Services must not select a drill's pods"


def test_scratch_namespace_copies_the_pod_security_settings_of_the_production_namespace() -> None:
    """OpenShift gives a new project its own UID range, unless the project is created with a range."""
    project = {"openshift.io/sa.scc.uid-range": "1000660000/10000", "openshift.io/sa.scc.mcs": "s0:c26,c0"}
    standard = {"pod-security.kubernetes.io/enforce": "restricted"}
    production_namespace = {
        "metadata": {"labels": {**standard, "team": "a"}, "annotations": {**project, "owner": "b"}}
    }
    metadata = objects.build_scratch_namespace("scratch", {"drill": "prod"}, production_namespace)["metadata"]
    assert metadata["annotations"] == project and metadata["labels"] == {**standard, "drill": "prod"}


def test_drill_labels_are_added_to_a_statefulset_and_its_pod_template() -> None:
    template = {"metadata": {"labels": {"app": "x"}}, "spec": {}}
    live = {"kind": "StatefulSet", "metadata": {"name": "m"}, "spec": {"replicas": 3, "template": template}}
    labeled = objects.add_drill_labels(live, {"drill": "prod"})
    assert labeled["metadata"]["labels"] == {"drill": "prod"} and labeled["spec"]["replicas"] == 3
    assert labeled["spec"]["template"] == {"metadata": {"labels": {"app": "x", "drill": "prod"}}, "spec": {}}
    assert template["metadata"]["labels"] == {"app": "x"}, "the original template is not changed"


def test_scratch_namespace_name_has_at_most_63_characters() -> None:
    assert len(objects.build_scratch_namespace_name("p" * 52, "20261125-070501-4f3a")) <= 63
