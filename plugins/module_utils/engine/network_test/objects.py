# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the pods and the temporary NetworkPolicies of the test. Pure."""

from __future__ import annotations

from collections.abc import Container, Sequence

from ...base.aliases import Object
from ...cluster.health import sizing
from ...cluster.health.server_exit import LOG_IN_STATUS
from ...cluster.names import KEY_PREFIX
from ...render import pod_specs
from ...render.config import render_logger_config
from ...server import toml
from ...server.profiles import Profile
from .rules import CLIENT_ROLE, TARGET_ROLE

DEADLINE_SECONDS = 1200  # ends the pods of a killed run
TARGET_HTTP_PORT = 1227  # below the ports that Linux gives to outgoing connections
CONNECTS, BLOCKED = "connects", "blocked"  # the client's containers, which run in this order
RUN_LABEL = f"{KEY_PREFIX}network-test"  # identifies the client of one test

# The arguments are addresses in the form HOST/PORT. The attempts on a port that drops packets are killed,
# because they would use up the pod's memory while another port keeps answering.
_TRY = """\
connect() {
  trap 'kill $(jobs -p); exit' TERM
  for to; do { : <>"/dev/tcp/$to" && echo; } & done
  wait
}
try() {
  read -rt 2 < <(connect "$@" 2>/dev/null)
  local status=$?
  kill $! 2>/dev/null
  return $status
}
"""
_UNTIL_ALL_CONNECT = _TRY + 'for address; do until try "$address"; do sleep 0.1; done; done'
# One failure could be a network plugin that reloads its rules.
_UNTIL_NONE_CONNECTS = _TRY + 'while try "$@" || { sleep 0.5; try "$@"; }; do sleep 0.1; done'


def _build_pod(owner: Object, statefulset: Object, profile: Profile, role: str, container: Object) -> Object:
    """Return a helper pod that runs where the StatefulSet's pods could.

    :param owner: a NetworkPolicy. Amazon's network plugin may ignore a pod without an owner.
    """
    spec = pod_specs.build_isolated_pod_spec(statefulset, profile, container, DEADLINE_SECONDS)
    metadata = pod_specs.build_helper_metadata(statefulset["metadata"]["name"], role)
    metadata["labels"]["istio.io/dataplane-mode"] = "none"  # Istio's node proxy accepts every connection
    pod = pod_specs.build_helper_pod(statefulset, metadata, spec)
    pod["metadata"]["ownerReferences"] = [
        pod_specs.build_owner_reference(owner, "networking.k8s.io/v1", "NetworkPolicy")
    ]
    return pod


def build_target(policy: Object, members: Object, profile: Profile, tested_ports: Container[int]) -> Object:
    """Return an empty server with the members' labels, which stands in for them before their first start."""
    # A server that is not given its raft id finds its host name among the peers.
    hostname = f"{members['metadata']['name']}-{profile.first_ordinal}"
    host = "127.0.0.1" if profile.node_id_env_var else hostname
    config = profile.build_base_config("network-test", {1: f"{host}:{profile.grpc_port}"})
    if "http_port" in config and config["http_port"] not in tested_ports:
        config["http_port"] = TARGET_HTTP_PORT  # the server's own connections could take the usual one first
    files = {
        profile.config_file: toml.render(config | profile.build_log_config_section()),
        **render_logger_config(profile, "error"),
    }
    server, env = profile.find_template_container(members), {**sizing.ALLOCATOR_ENV, **profile.env}
    container = {
        **{key: server[key] for key in ("name", "image", "ports", "resources")},
        "command": profile.build_command(),
        "env": [{"name": name, "value": value} for name, value in env.items()],
        "volumeMounts": [
            {"name": "config", "mountPath": profile.config_dir},
            {"name": "data", "mountPath": profile.data_dir},
        ],
        **LOG_IN_STATUS,
    }
    pod = _build_pod(policy, members, profile, TARGET_ROLE, container)
    pod["metadata"]["labels"] |= members["spec"]["template"]["metadata"]["labels"]
    pod["metadata"]["annotations"] |= files
    items = [{"path": name, "fieldRef": {"fieldPath": f"metadata.annotations['{name}']"}} for name in files]
    pod["spec"] |= {
        "hostname": hostname,
        "readinessGates": [{"conditionType": RUN_LABEL}],  # never met, so that no Service sends it clients
        "volumes": [{"name": "config", "downwardAPI": {"items": items}}, {"name": "data", "emptyDir": {}}],
    }
    return pod


def build_client(
    policy: Object,
    members: Object,
    profile: Profile,
    run_id: str,
    hosts: Sequence[str],
    ports: Sequence[int],
) -> Object:
    """Return a pod that waits until it reaches each host's first port, and then until it reaches no port."""
    image = profile.find_template_container(members)["image"]
    pod = _build_pod(policy, members, profile, CLIENT_ROLE, {"name": BLOCKED, "image": image})
    pod["metadata"]["labels"][RUN_LABEL] = run_id

    def build_container(name: str, script: str, numbers: Sequence[int]) -> Object:
        addresses = [f"{host}/{port}" for host in hosts for port in numbers]
        return {
            **pod["spec"]["containers"][0],
            "name": name,
            "command": ["/bin/bash", "-c", script, name, *addresses],
        }

    pod["spec"] |= {
        "initContainers": [build_container(CONNECTS, _UNTIL_ALL_CONNECT, ports[:1])],
        "containers": [build_container(BLOCKED, _UNTIL_NONE_CONNECTS, ports)],
    }
    return pod


def build_policies(client: Object, statefulset: Object) -> tuple[Object, Object]:
    """Return the policy that lets the created client reach the servers, and the one that admits it to them.

    The first one stays for the whole test, so that no egress rule can be what blocks the client.
    """
    metadata, servers = client["metadata"], statefulset["spec"]["selector"]
    selector = {"matchLabels": {RUN_LABEL: metadata["labels"][RUN_LABEL]}}

    def build(direction: str, spec: Object) -> Object:
        return {
            "apiVersion": "networking.k8s.io/v1",
            "kind": "NetworkPolicy",
            "metadata": {
                "name": f"{statefulset['metadata']['name']}-test-{direction.lower()}",
                "namespace": metadata["namespace"],
                "labels": metadata["labels"],
                "ownerReferences": [pod_specs.build_owner_reference(client, "v1", "Pod")],
            },
            "spec": {"policyTypes": [direction], **spec},
        }

    return (
        build("Egress", {"podSelector": selector, "egress": [{"to": [{"podSelector": servers}]}]}),
        build("Ingress", {"podSelector": servers, "ingress": [{"from": [{"podSelector": selector}]}]}),
    )
