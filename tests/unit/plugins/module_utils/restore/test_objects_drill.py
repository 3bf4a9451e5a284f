# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The copies of a drill: nothing that they know leads to the members whose names they bear."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import objects
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ..copies.test_verification import with_others

Object = dict[str, t.Any]
CONTRACT = PROFILES["contract"]


def paper(*addresses: str) -> Object:
    return {"groups": {"metadata_0": {"nodes": {str(i): a for i, a in enumerate(addresses, 1)}}}}


def test_each_name_that_raft_knows_leads_to_a_copy() -> None:
    said = paper("m-0.h.prod.svc:1228", "m-1.h.prod.svc:1228", "m-2.h.prod.svc:1228")
    assert objects.read_member_hostnames(said, CONTRACT) == {
        0: "m-0.h.prod.svc",
        1: "m-1.h.prod.svc",
        2: "m-2.h.prod.svc",
    }
    assert list(objects.read_member_hostnames(said, PROFILES["v0_4"])) == [1, 2, 3]


@pytest.mark.parametrize(
    "address", ["10.0.0.7:1228", "[fd00::7]:1228", "m-1.h.prod.svc:1229", "m-1.h.prod.svc", ""]
)
def test_what_a_hosts_file_cannot_lead_elsewhere_is_refused(address: str) -> None:
    with pytest.raises(Refused) as refused:
        objects.read_member_hostnames(paper("m-0.h.prod.svc:1228", address), CONTRACT)
    assert refused.value.reason == "drill_impossible"


def test_the_copies_know_no_dns_and_their_names_lead_into_their_own_namespace() -> None:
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
    made = objects.build_drill_statefulset(live, "scratch", 3, {"m-0.h.prod.svc": "192.0.2.10"})
    spec = made["spec"]["template"]["spec"]
    assert made["metadata"]["namespace"] == "scratch" and live["metadata"]["namespace"] == "prod"
    assert (spec["dnsPolicy"], spec["dnsConfig"]["nameservers"]) == (
        "None",
        ["127.0.0.1"],
    ) and "hostNetwork" not in spec
    assert spec["hostAliases"] == [{"ip": "192.0.2.10", "hostnames": ["m-0.h.prod.svc"]}]


def test_copies_are_the_server_alone_with_the_secrets_that_it_names() -> None:
    live = with_others()
    pod = live["spec"]["template"]["spec"]
    pod["imagePullSecrets"] = [{"name": "registry"}]
    pod["containers"][1]["envFrom"] = [{"secretRef": {"name": "login"}}]
    made = objects.build_drill_statefulset(live, "scratch", 3, {})["spec"]
    assert [each["name"] for each in made["template"]["spec"]["containers"]] == ["placement-center"]
    assert [each["metadata"]["name"] for each in made["volumeClaimTemplates"]] == ["data"]
    assert made["template"]["metadata"]["labels"].items() > live["spec"]["selector"]["matchLabels"].items()
    assert objects.list_referenced_secrets(made["template"]) == {"registry": False, "login": True}


def test_a_copy_speaks_to_copies_alone_and_all_of_it_is_found_again() -> None:
    own = objects.build_drill_labels("prod", "m")
    policy = objects.build_drill_network_policy("scratch", own)
    copies = {"podSelector": {"matchLabels": own}}
    assert policy["spec"] == {**copies, "policyTypes": ["Egress"], "egress": [{"to": [copies]}]}
    for made in (
        policy,
        objects.build_scratch_namespace("scratch", own),
        objects.build_drill_member_service("scratch", "m", 0, CONTRACT, own),
    ):
        assert all(
            f"{key}={value}" in objects.build_drill_label_selector("prod", "m")
            for key, value in made["metadata"]["labels"].items()
        )
    assert not {"app", "component"} & own.keys(), "no service of the members' selects by these"


def test_the_namespace_of_copies_takes_whom_the_members_takes() -> None:
    """An OpenShift project has a range of users of its own, unless it has one from the beginning."""
    project = {"openshift.io/sa.scc.uid-range": "1000660000/10000", "openshift.io/sa.scc.mcs": "s0:c26,c0"}
    standard = {"pod-security.kubernetes.io/enforce": "restricted"}
    members = {"metadata": {"labels": {**standard, "team": "a"}, "annotations": {**project, "owner": "b"}}}
    made = objects.build_scratch_namespace("scratch", {"drill": "prod"}, members)["metadata"]
    assert made["annotations"] == project and made["labels"] == {**standard, "drill": "prod"}


def test_a_set_is_labelled_with_its_pods() -> None:
    pods = {"metadata": {"labels": {"app": "x"}}, "spec": {}}
    live = {"kind": "StatefulSet", "metadata": {"name": "m"}, "spec": {"replicas": 3, "template": pods}}
    made = objects.add_drill_labels(live, {"drill": "prod"})
    assert made["metadata"]["labels"] == {"drill": "prod"} and made["spec"]["replicas"] == 3
    assert made["spec"]["template"] == {"metadata": {"labels": {"app": "x", "drill": "prod"}}, "spec": {}}
    assert pods["metadata"]["labels"] == {"app": "x"}, "the backup's own is not changed"


def test_its_namespace_has_a_name_that_kubernetes_takes() -> None:
    assert len(objects.build_scratch_namespace_name("p" * 52, "20261125-070501-4f3a")) <= 63
