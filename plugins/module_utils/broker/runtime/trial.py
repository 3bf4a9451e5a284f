# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a trial server, to find out whether the broker can start with new files."""

from __future__ import annotations

import secrets
from dataclasses import replace

from ...agent.settings import Settings
from ...base.aliases import Object
from ...base.errors import InvalidObject, Refused, end_sentence
from ...cluster.broker.broker_names import CONTAINER
from ...cluster.broker.managed_broker import Broker
from ...cluster.broker.server_files import ServerFiles
from ...cluster.health.server_exit import explain_exit
from ...copies.trial import objects
from ...engine.context import ModuleContext
from ...engine.pods import helper_pods
from ...engine.pods.pending_pods import has_image_error
from ...k8s.objects import get_container_status, get_true_condition_types
from ...k8s.quantities import parse_quantity
from ...render import agent, pod_specs
from ...render.broker.config import MQTT_PORTS, render_trial_config
from ...server.profiles import Profile
from ..members import Members
from .pod import choose_python_image

PENDING_TIMEOUT_SECONDS = 120  # includes the image pull
START_TIMEOUT_SECONDS = 120
REQUESTS = {"cpu": "100m", "memory": "256Mi"}
RAFT_MEMORY_BYTES = 256 << 20  # the trial server also runs raft, without which it would not load the TLS key
# Sends an MQTT CONNECT without credentials, and expects any CONNACK.
_CONNECT_PROGRAM = (
    f"import socket; broker = socket.create_connection(('127.0.0.1', {MQTT_PORTS['mqtt']}), 4);"
    r" broker.sendall(b'\x10\x11\x00\x04MQTT\x04\x02\x00\x3c\x00\x05trial');"
    r" raise SystemExit(broker.recv(1) != b'\x20')"
)


def explain_failed_start(ctx: ModuleContext, members: Members, broker: Broker, files: ServerFiles) -> str:
    """Return a clause that says why a trial server does not serve; empty if it serves.

    If Kubernetes does not run the pod, the result is empty too, and the run gets a warning.

    :raises Refused: an image cannot be pulled.
    """
    kube, profile = ctx.kube, members.spec.profile
    files = replace(files, config=render_trial_config(profile, files.config, secrets.token_hex(32)))
    try:
        pod = kube.create(
            build_pod(members.statefulset, profile, broker, choose_python_image(ctx, members, broker))
        )
        ctx.log(f"testing the broker's settings and certificate in pod {pod['metadata']['name']}")
        for dependent in objects.build_dependents(pod, profile, files):
            kube.create(dependent)
        pod = helper_pods.wait_for_pod(kube, pod, _is_running, ctx.waiter, PENDING_TIMEOUT_SECONDS)
        if _is_running(pod):
            pod = helper_pods.wait_for_pod(kube, pod, _is_serving, ctx.waiter, START_TIMEOUT_SECONDS)
        if _is_serving(pod):
            return ""
        is_evicted = pod["status"].get("reason") or "DisruptionTarget" in get_true_condition_types(pod)
        if not is_evicted and (_is_running(pod) or explain_exit(pod)):
            return explain_exit(pod) or "the server does not answer MQTT clients"
        obstacle = helper_pods.explain_failure(kube, pod)
        if has_image_error(pod):
            text = f"Cannot pull an image of the broker's pod: {end_sentence(obstacle)}"
            hint = "Check ``pc_agent_image``, the registry and the image pull secret. Nothing was changed."
            raise Refused("image_unavailable", text, hint)
    except InvalidObject as error:
        obstacle = str(error)
    finally:
        helper_pods.delete_trial_pods(kube, ctx.namespace, ctx.name)
    ctx.warnings.append(
        "unknown_fact: The broker's new settings and certificate were not tested in advance, because"
        f" the trial server could not run: {end_sentence(obstacle)}"
    )
    return ""


def build_pod(members: Object, profile: Profile, broker: Broker, python_image: str) -> Object:
    """Return the trial server's pod. ``members`` is their StatefulSet."""
    check = {"exec": {"command": [*agent.PYTHON_COMMAND, "-c", _CONNECT_PROGRAM]}}
    fields = {
        "image": broker.container["image"],
        "resources": _build_resources(broker.container.get("resources", {}).get("limits", {})),
        # The server opens this port before it loads the key, so one success is not enough.
        "readinessProbe": {**check, "periodSeconds": 1, "timeoutSeconds": 5, "successThreshold": 3},
    }
    pod = objects.build_pod(members, profile, secrets.token_hex(3), fields)
    pod["spec"] |= pod_specs.extract_inherited_fields(broker.template["spec"])
    # The agent has no duties here. It brings the Python that the probe needs.
    agent.add_agent(pod["spec"], pod["spec"]["containers"][0], Settings(()), python_image)
    return pod


def _build_resources(limits: Object) -> Object:
    """Return the broker's limits with small requests, so that the pod fits alongside a large broker."""
    if "memory" in limits:
        limits = {**limits, "memory": str(int(parse_quantity(limits["memory"])) + RAFT_MEMORY_BYTES)}
    requests = {
        key: min(value, limits.get(key, value), key=parse_quantity) for key, value in REQUESTS.items()
    }
    return {"requests": requests, "limits": limits}


def _is_running(pod: Object) -> bool:
    return "running" in get_container_status(pod, CONTAINER).get("state", {})


def _is_serving(pod: Object) -> bool:
    return bool(get_container_status(pod, CONTAINER).get("ready"))
