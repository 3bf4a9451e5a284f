# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the pod of a trial server, which tests the broker's files as a cluster of its own. Pure."""

from __future__ import annotations

from dataclasses import replace

from ..aliases import Object
from ..cluster.broker_names import CONTAINER
from ..cluster.names import ROLE_LABEL, SEED_LABEL
from ..deploy.config import render_logger_config
from ..k8s.quantities import parse_quantity
from ..operation import pod_specs
from ..server.pod_scripts import SHELL
from ..server.profiles import Profile, find_server_container
from .config import MQTT_PORTS, TLS_DIR, render_trial_config
from .render import INHERITED_FIELDS
from .server_exit import LOG_IN_STATUS
from .server_files import ServerFiles, encode

ROLE = "trial"
DEADLINE_SECONDS = 300  # ends the pod of a killed run
REQUESTS = {"cpu": "100m", "memory": "256Mi"}
RAFT_MEMORY_BYTES = 256 << 20  # unlike the broker, the trial server also runs raft
# Sends an MQTT CONNECT without credentials, and expects any CONNACK.
_CONNECT_COMMAND = (
    f"exec 3<>/dev/tcp/127.0.0.1/{MQTT_PORTS['mqtt']}"
    r" && printf '\x10\x11\x00\x04MQTT\x04\x02\x00\x3c\x00\x05trial' >&3"
    r" && read -r -t 4 -N 1 <&3 && [[ $REPLY == $'\x20' ]]"
)


def build_pod(members: Object, profile: Profile, broker_spec: Object, suffix: str, has_bash: bool) -> Object:
    """Return the pod, which has neither the broker's labels nor its volume or passwords.

    :param members: their StatefulSet.
    :param broker_spec: the spec in the broker's pod template.
    :param suffix: makes the pod's name unique.
    """
    metadata = pod_specs.build_helper_metadata(members["metadata"]["name"], ROLE)
    name = metadata["name"] = metadata.pop("generateName") + suffix
    check = (
        {"exec": {"command": [SHELL, "-c", _CONNECT_COMMAND]}}
        if has_bash
        else {"tcpSocket": {"port": MQTT_PORTS["mqtt"]}}
    )
    server = find_server_container(broker_spec, CONTAINER)
    container = {
        "name": CONTAINER,
        "image": server["image"],
        "command": profile.build_command(),
        "resources": _build_resources(server.get("resources", {}).get("limits", {})),
        # The server opens this port before it loads the key, so one success is not enough.
        "readinessProbe": {**check, "periodSeconds": 1, "timeoutSeconds": 5, "successThreshold": 3},
        "volumeMounts": [
            {"name": "files", "mountPath": profile.config_dir},
            {"name": "files", "mountPath": TLS_DIR},
            {"name": "scratch", "mountPath": profile.data_dir},
        ],
        **LOG_IN_STATUS,
    }
    spec = {
        **pod_specs.build_short_lived_pod_spec(members, profile, container, "", DEADLINE_SECONDS),
        **{key: value for key, value in broker_spec.items() if key in INHERITED_FIELDS},
        "volumes": [{"name": "files", "secret": {"secretName": name}}, {"name": "scratch", "emptyDir": {}}],
    }
    return pod_specs.build_helper_pod(members, metadata, spec)


def build_dependents(pod: Object, profile: Profile, files: ServerFiles, password: str) -> list[Object]:
    """Return the NetworkPolicy and the Secret of a created pod, which Kubernetes deletes with that pod.

    The server cannot start without the Secret, so the policy that denies all traffic comes first.
    """
    owner = {"apiVersion": "v1", "kind": "Pod", **{key: pod["metadata"][key] for key in ("name", "uid")}}
    metadata = {"name": owner["name"], "namespace": pod["metadata"]["namespace"], "ownerReferences": [owner]}
    labels = {key: pod["metadata"]["labels"][key] for key in (SEED_LABEL, ROLE_LABEL)}
    policy = {"podSelector": {"matchLabels": labels}, "policyTypes": ["Ingress", "Egress"]}
    data = replace(files, config=render_trial_config(profile, files.config, password)).to_secret_data()
    data |= {name: encode(text) for name, text in render_logger_config(profile, "error").items()}
    return [
        {"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": metadata, "spec": policy},
        {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": data},
    ]


def _build_resources(limits: Object) -> Object:
    """Return the broker's limits with small requests, so that the pod fits alongside a large broker."""
    if "memory" in limits:
        limits = {**limits, "memory": str(int(parse_quantity(limits["memory"])) + RAFT_MEMORY_BYTES)}
    requests = {
        key: min(value, limits.get(key, value), key=parse_quantity) for key, value in REQUESTS.items()
    }
    return {"requests": requests, "limits": limits}
