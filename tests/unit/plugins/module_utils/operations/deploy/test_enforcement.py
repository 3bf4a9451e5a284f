# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which NetworkPolicies make a new test necessary, which ports are tested, and the advice for a platform."""

import tomllib
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.network_test import (
    objects,
    platforms,
    rules,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.plan import (
    check_ip_family,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

LABELS = {"app": "robustmq", "component": "pc"}
CLIENT = {"metadata": {"namespace": "mq", "labels": {"team": "a"}}}
MEMBERS_ONLY = {"from": [{"podSelector": {"matchLabels": LABELS}}], "ports": [{"port": 1228}]}


def build_policy(name, *ingress, selector=None, types=("Ingress",), uid=""):
    spec = {"podSelector": {"matchLabels": selector or {}}, "policyTypes": types, "ingress": ingress}
    return {"metadata": {"name": name, "uid": uid or name}, "spec": spec}


def build_ports(*policies, recorded=""):
    container = {"ports": [{"name": "grpc", "containerPort": 1228}, {"name": "http", "containerPort": 58080}]}
    statefulset = {
        "metadata": {"name": "pc", "annotations": {names.NETWORK_TEST_ANNOTATION: recorded}},
        "spec": {"template": {"metadata": {"labels": LABELS}, "spec": {"containers": [container]}}},
    }
    return rules.GuardedPorts(statefulset, (1228, 1779), policies)


OWN = build_policy("pc", MEMBERS_ONLY)
PASSED = build_ports(OWN).digest


@pytest.mark.parametrize(
    "other, is_due, admits_client",
    [
        (build_policy("other", {}), True, True),
        (build_policy("other", {"from": [{"namespaceSelector": {}}]}), True, True),
        (build_policy("other", {"ports": [{"port": "grpc"}]}), True, True),
        (build_policy("other", {"ports": [{"port": 1500, "endPort": 2000}]}), True, True),
        (build_policy("other", {"ports": [{"protocol": "TCP"}]}), True, True),
        (build_policy("other", {"from": [{"ipBlock": {"cidr": "0.0.0.0/0"}}]}), True, False),
        (build_policy("other", {"from": [{"podSelector": {"matchLabels": {"team": "b"}}}]}), True, False),
        (build_policy("other"), False, False),
        (build_policy("other", {}, types=["Egress"]), False, False),
        (build_policy("other", {}, selector={"app": "web"}), False, False),
        (
            build_policy("other", {"ports": [{"port": "http"}, {"port": 1228, "protocol": "UDP"}]}),
            False,
            False,
        ),
    ],
)
def test_only_a_policy_that_opens_a_guarded_port_needs_a_new_test(other, is_due, admits_client):
    guarded = build_ports(OWN, other, recorded=PASSED)
    assert guarded.is_test_due is is_due
    assert guarded.list_admitting_policies(CLIENT) == (["other"] if admits_client else [])


def test_missing_or_recreated_own_policy_needs_a_new_test_unless_the_network_is_open():
    assert build_ports(recorded=PASSED).is_test_due
    assert build_ports(build_policy("pc", MEMBERS_ONLY, uid="new"), recorded=PASSED).is_test_due
    assert [each.code for each in rules.warn_if_test_is_due(build_ports(OWN))] == ["policy_untested"]
    assert rules.warn_if_test_is_due(build_ports(recorded=rules.OPEN_NETWORK)) == []


@pytest.mark.parametrize("opened, tested", [([], (1228, 1779)), ([1228], (58080,)), ([1228, 58080], ())])
def test_port_that_the_user_has_opened_to_the_test_pod_is_not_tested(opened, tested):
    own = build_policy(
        "pc", MEMBERS_ONLY, *({"from": [{"podSelector": {}}], "ports": [{"port": each}]} for each in opened)
    )
    assert rules.choose_member_ports_to_test(PROFILES["v0_4"], build_ports(own), CLIENT) == tested


@pytest.mark.parametrize(
    "labels, version, advice",
    [
        ({}, "v1.33.0-eks-802817d", "enableNetworkPolicy"),
        ({"eks.amazonaws.com/compute-type": "auto"}, "v1.33.0-eks-802817d", "amazon-vpc-cni"),
        ({}, "v1.33.2-gke.1240000", "gcloud"),
        ({"kubernetes.azure.com/cluster": "group"}, "v1.33.2", "az aks"),
        ({"minikube.k8s.io/name": "minikube"}, "v1.33.1", "--cni=calico"),
        ({}, "v1.33.2+k3s1", "--disable-network-policy"),
        ({}, "v1.33.2", "Install a network plugin"),
    ],
)
def test_advice_fits_the_platform_of_the_node(labels, version, advice):
    node = {"metadata": {"labels": labels}, "status": {"nodeInfo": {"kubeletVersion": version}}}
    assert advice in platforms.advise_on_enforcement(node)


@pytest.mark.parametrize(
    ("role", "phase", "state", "has_ended"),
    [
        (rules.TARGET_ROLE, "Running", {"running": {}}, False),
        (rules.TARGET_ROLE, "Running", {"terminated": {"exitCode": 127}}, True),
        (rules.TARGET_ROLE, "Failed", {}, True),
        ("", "Running", {"terminated": {"exitCode": 1}}, False),  # the kubelet restarts a member
    ],
)
def test_empty_server_has_ended_as_soon_as_its_container_has(role, phase, state, has_ended):
    profile = PROFILES["v0_4"]
    status = {"phase": phase, "containerStatuses": [{"name": profile.container_name, "state": state}]}
    pod = {"metadata": {"labels": {names.ROLE_LABEL: role}}, "status": status}
    assert rules.has_target_ended(pod, profile) is has_ended


@pytest.mark.parametrize("tested, http_port", [((1228, 1779), 1227), ((58080,), 58080)])
def test_empty_server_avoids_the_ephemeral_http_port_unless_that_port_is_tested(tested, http_port):
    profile, members = PROFILES["v0_4"], build_ports().statefulset
    members["metadata"]["namespace"] = "mq"
    server = {"name": profile.container_name, "image": "server", "resources": {}}
    members["spec"]["template"]["spec"]["containers"][0] |= server
    files = objects.build_target(OWN, members, profile, tested)["metadata"]["annotations"]
    assert tomllib.loads(files[profile.config_file])["http_port"] == http_port


@pytest.mark.parametrize(
    "block, pod_fields, is_found",
    [
        ({"cidr": "10.0.0.0/16"}, {}, True),
        ({"cidr": "10.0.1.9/24"}, {}, True),
        ({"cidr": "10.0.0.0/16", "except": ["10.0.1.0/24"]}, {}, False),
        ({"cidr": "10.0.0.0/16"}, {"hostNetwork": True}, False),
        ({"cidr": "10.0.1.5/32"}, {}, False),  # the address of a tunnel pod
        ({"cidr": "10.1.0.0/16"}, {}, False),
        ({"cidr": "fd01::/64"}, {}, False),
    ],
)
def test_pod_in_an_admitted_address_range_is_found(block, pod_fields, is_found):
    status = {"podIP": "fd00::5", "podIPs": [{"ip": "fd00::5"}, {"ip": "10.0.1.5"}]}
    pod = {"metadata": {"name": "web"}, "spec": pod_fields, "status": status}
    found = build_ports(OWN, build_policy("vpc", {"from": [{"ipBlock": block}]})).find_pod_in_ip_block([pod])
    assert found == (("web", "vpc", block["cidr"]) if is_found else None)


@pytest.mark.parametrize(
    "families, codes", [(["IPv6"], ["ip_family_unsupported"]), (["IPv4"], []), (None, [])]
)
def test_new_service_that_would_get_ipv6_is_rejected(families, codes):
    service = {"kind": "Service", "metadata": {"name": "pc"}, "spec": {"ipFamilies": families}}
    change = SimpleNamespace(desired=service, current=None, dry_run_result=service)
    errors = check_ip_family(SimpleNamespace(name="pc", profile=PROFILES["v0_4"]), [change])
    assert [error.reason for error in errors] == codes
