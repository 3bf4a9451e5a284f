# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a copy that the server has opened to itself. Pure.

It has a member's id and data, and takes writes without a login. So it knows no names, is not started where
raft knows members by addresses, and has a network policy before it has a pod.
"""

from __future__ import annotations

import copy
import ipaddress
import typing as t

from ..aliases import Object
from ..cluster.names import COPY_OF_LABEL, MEMBER_CONTAINER, copy_network_policy_name
from ..cluster.views import find_server_container
from ..operation.pod_specs import build_owner_reference

# A mesh's proxy could not reach its mesh, and the server would wait for it.
MESH_OPT_OUT_METADATA = {
    "labels": {"sidecar.istio.io/inject": "false"},
    "annotations": {"sidecar.istio.io/inject": "false", "linkerd.io/inject": "disabled"},
}


def disable_mesh_injection(meta: Object) -> Object:
    """A pod's metadata by which no mesh takes it in, whatever its namespace says."""
    return {
        **meta,
        **{kind: {**(meta.get(kind) or {}), **marks} for kind, marks in MESH_OPT_OUT_METADATA.items()},
    }


def strip_sidecars(spec: Object) -> Object:
    """A member's pod without what runs beside the server: that would speak for a member which is none, or
    wait for what no copy reaches. Init containers that end stay, since the server may read what they write.
    """
    found = copy.deepcopy(spec)
    prepares = [each for each in found.pop("initContainers", ()) if each.get("restartPolicy") != "Always"]
    if prepares:
        found["initContainers"] = prepares
    found["containers"] = [find_server_container(found, MEMBER_CONTAINER)]

    mounted = set()
    for each in (*prepares, *found["containers"]):
        for port in each.get("ports") or ():  # the node's own may be a member's
            port.pop("hostPort", None)
        mounted |= {mount["name"] for mount in each.get("volumeMounts") or ()}
    found["volumes"] = [volume for volume in found.get("volumes") or () if volume["name"] in mounted]
    return found


def build_placeholder_volumes(set_object: Object, data: str) -> list[Object]:
    """Volumes that go with the pod, for what a set mounts beside its members' data, as claims for logs.

    :param data: the claim template of which a copy is.
    """
    templates = set_object["spec"].get("volumeClaimTemplates") or ()
    names = [str(each["metadata"]["name"]) for each in templates]
    return [{"name": name, "emptyDir": {}} for name in names if name != data]


def build_network_policy_spec(
    copies: t.Mapping[str, str], among: t.Sequence[Object], asking: t.Sequence[Object]
) -> Object:
    """What a policy says: out to nobody, and in for the API server alone.

    :param copies: the labels of the copies. :param among: copies that may speak to one another.
    :param asking: where the API server comes from. Where the members' own policy does not tell, nobody can be
        shut out without it, and a copy is as open as they are.
    """
    found: Object = {
        "podSelector": {"matchLabels": dict(copies)},
        "policyTypes": ["Egress"],
        "egress": [{"to": list(among)}] if among else [],
    }
    if asking:
        found["policyTypes"] = ["Ingress", "Egress"]
        found["ingress"] = [{"from": [*among, *asking]}]
    return found


def build_network_policy(namespace: str, name: str, asking: t.Sequence[Object]) -> Object:
    """The policy of all copies of one cluster. It stays: a pod may outlive whoever has started it."""
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": {"name": copy_network_policy_name(name), "namespace": namespace},
        "spec": build_network_policy_spec({COPY_OF_LABEL: name}, (), asking),
    }


def parse_ip_address(host: str) -> ipaddress.IPv4Address | ipaddress.IPv6Address | None:
    """The address that a host is; None for a name, which can be made to mean something else."""
    try:
        return ipaddress.ip_address(host.strip("[]"))
    except ValueError:
        return None


def explain_isolation_risk(groups: t.Mapping[str, t.Mapping[str, t.Any]]) -> str:
    """Why a copy would find the members by itself; empty where it cannot.

    :param groups: raft's groups as a manifest has them, with the address of each node.
    """
    for group in groups.values():
        for number, address in group["nodes"].items():
            found = parse_ip_address(str(address).rpartition(":")[0])
            if found and not found.is_loopback:
                return (
                    f"raft knows member {number} as {address}, where a copy would find it and be a second one"
                )
    return ""


def build_helper_pod(set_object: Object, meta: Object, pod_spec: Object) -> Object:
    """A pod that goes with the set, and that no mesh takes in. :param meta: its name, labels and notes."""
    own = {
        "namespace": set_object["metadata"]["namespace"],
        "ownerReferences": [build_owner_reference(set_object)],
    }
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": disable_mesh_injection(meta | own),
        "spec": pod_spec,
    }
