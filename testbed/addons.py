# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Cluster add-ons: ClusterRoleBindings and the DNS Service."""

import json
import typing as t

from testbed.api import ApiClient
from testbed.settings import BRIDGE_ADDRESS, DNS_SERVICE_IP

_RBAC_API_GROUP = "rbac.authorization.k8s.io"


def _build_cluster_role_binding(
    name: str, role: str, subject: dict[str, str]
) -> tuple[str, dict[str, t.Any]]:
    return f"/apis/{_RBAC_API_GROUP}/v1/clusterrolebindings/{name}", {
        "apiVersion": f"{_RBAC_API_GROUP}/v1",
        "kind": "ClusterRoleBinding",
        "metadata": {"name": name},
        "roleRef": {"apiGroup": _RBAC_API_GROUP, "kind": "ClusterRole", "name": role},
        "subjects": [{"apiGroup": _RBAC_API_GROUP, **subject}],
    }


def _build_dns_objects() -> list[tuple[str, dict[str, t.Any]]]:
    """Return the DNS Service and its EndpointSlice, which is static because CoreDNS runs on the host."""
    protocols = {"dns": "UDP", "dns-tcp": "TCP"}
    ports = [{"name": name, "protocol": protocol, "port": 53} for name, protocol in protocols.items()]
    namespace = "namespaces/kube-system"
    service = {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": "kube-dns", "namespace": "kube-system"},
        "spec": {"clusterIP": DNS_SERVICE_IP, "ports": ports},
    }
    endpoint = {
        "apiVersion": "discovery.k8s.io/v1",
        "kind": "EndpointSlice",
        "metadata": {
            "name": "kube-dns-host",
            "namespace": "kube-system",
            "labels": {"kubernetes.io/service-name": "kube-dns"},
        },
        "addressType": "IPv4",
        "endpoints": [{"addresses": [BRIDGE_ADDRESS], "conditions": {"ready": True}}],
        "ports": ports,
    }
    return [
        (f"/api/v1/{namespace}/services/kube-dns", service),
        (f"/apis/discovery.k8s.io/v1/{namespace}/endpointslices/kube-dns-host", endpoint),
    ]


def apply_objects(api: ApiClient) -> None:
    """Apply the two ClusterRoleBindings that kubeadm would create, and the DNS Service."""
    objects = [
        _build_cluster_role_binding(
            "kubeadm:cluster-admins", "cluster-admin", {"kind": "Group", "name": "kubeadm:cluster-admins"}
        ),
        # Without this binding, the kubelet forbids logs, exec, port-forward and node statistics.
        _build_cluster_role_binding(
            "testbed:apiserver-kubelet",
            "system:kubelet-api-admin",
            {"kind": "User", "name": "kube-apiserver-kubelet-client"},
        ),
        *_build_dns_objects(),
    ]
    for path, manifest in objects:
        api.apply(path, json.dumps(manifest))
