# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the pod of a trial server, which has no label, volume or password of the cluster. Pure."""

from __future__ import annotations

from ...base.aliases import Object
from ...cluster.broker.broker_names import CONTAINER
from ...cluster.broker.server_files import TLS_DIR, ServerFiles, encode
from ...cluster.health.server_exit import LOG_IN_STATUS
from ...cluster.names import ROLE_LABEL, SEED_LABEL, TRIAL_ROLE
from ...render import pod_specs
from ...server import toml
from ...server.profiles import Profile

DEADLINE_SECONDS = 1200  # ends the pod of a killed run


def build_pod(
    members: Object, profile: Profile, suffix: str, fields: Object, volume: Object | None = None
) -> Object:
    """Return the pod, which runs where a member could, and has no DNS.

    :param members: their StatefulSet.
    :param suffix: makes the pod's name unique.
    :param fields: the container's image and resources, and any other fields.
    :param volume: the source of the data folder; an emptyDir by default.
    """
    metadata = pod_specs.build_helper_metadata(members["metadata"]["name"], TRIAL_ROLE)
    name = metadata["name"] = metadata.pop("generateName") + suffix
    container = {
        "name": CONTAINER,
        "command": profile.build_command(),
        "volumeMounts": [
            {"name": "files", "mountPath": profile.config_dir},
            {"name": "files", "mountPath": TLS_DIR},
            {"name": "data", "mountPath": profile.data_dir},
        ],
        **LOG_IN_STATUS,
        **fields,
    }
    spec = {
        **pod_specs.build_isolated_pod_spec(members, profile, container, DEADLINE_SECONDS),
        "volumes": [
            {"name": "files", "secret": {"secretName": name}},
            {"name": "data", **(volume or {"emptyDir": {}})},
        ],
    }
    return pod_specs.build_helper_pod(members, metadata, spec)


def build_dependents(
    pod: Object, profile: Profile, files: ServerFiles, has_peers: bool = False
) -> list[Object]:
    """Return the NetworkPolicy and the Secret of a created pod, which Kubernetes deletes with that pod.

    The server cannot start without the Secret, so the policy comes first.

    :param has_peers: the trial servers may connect to each other. All other traffic is denied.
    """
    owner = pod_specs.build_owner_reference(pod, "v1", "Pod")
    metadata = {"name": owner["name"], "namespace": pod["metadata"]["namespace"], "ownerReferences": [owner]}
    labels = {key: pod["metadata"]["labels"][key] for key in (SEED_LABEL, ROLE_LABEL)}
    trial_pods = {"podSelector": {"matchLabels": labels}}
    policy: Object = {**trial_pods, "policyTypes": ["Ingress", "Egress"]}
    if has_peers:
        policy |= {"ingress": [{"from": [trial_pods]}], "egress": [{"to": [trial_pods]}]}
    logger = toml.render(profile.build_logger_file_config("error"))
    data = files.to_secret_data() | {profile.logger_config_file: encode(logger)}
    return [
        {"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": metadata, "spec": policy},
        {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": data},
    ]
