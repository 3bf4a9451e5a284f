# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Words the summary of the ``broker`` playbook: the steps, and how clients connect."""

from __future__ import annotations

from ..base.aliases import Object
from ..cluster.broker import broker_names
from ..engine.context import ModuleContext
from ..render.broker import exposure
from ..server.listeners import MQTT, MQTTS
from .listeners.services import ServicePlan


def show_steps(ctx: ModuleContext, lines: list[str]) -> bool:
    """Show the steps as progress lines, and return whether there is a step to carry out now."""
    ctx.progress.log_changes([f"plan: {line}" for line in lines])
    return bool(lines) and not ctx.check_mode


def label_steps(ctx: ModuleContext, lines: list[str]) -> list[str]:
    """Return the plan's lines for the summary, each marked as planned or as done."""
    return [f"{'plan' if ctx.check_mode else 'done'}: {line}" for line in lines]


def describe_connection(ctx: ModuleContext, services: ServicePlan, username: str) -> tuple[Object, list[str]]:
    settings, name = services.settings, services.settings.name
    host = f"{services.internal_name}.{ctx.namespace}.svc"
    tls_secret = settings.tls_secret or broker_names.get_default_tls_secret(name)
    listeners = exposure.find_exposed_listeners(settings, exposure.list_internal_ports(settings))
    ports = {each: port["port"] for each, port in listeners.items()}
    external_name = services.external_name
    external = ctx.kube.get("Service", external_name, ctx.namespace) if external_name else None
    urls = [
        f"{each.name}://{host}:{port}{'/mqtt' if each.is_websocket else ''}" for each, port in ports.items()
    ]
    connection = {
        "host": host,
        "port": ports.get(MQTT),
        "tls_port": ports.get(MQTTS),
        "username": username,
        "secret_name": broker_names.get_login_secret_name(ctx.name),
    }
    if not ports:
        return connection, ["No MQTT listener is exposed. Set the key listeners in ``pc_broker_expose``."]
    forwarded_port = ports.get(MQTT) or max(ports.values())  # a low port would need root
    summary = [
        f"MQTT clients connect to {' or '.join(urls)} (the certificate is in Secret {tls_secret}).",
        *_describe_outside_access(external),
        *describe_login(ctx, username),
        "To connect from this machine, run:",
        f"``kubectl port-forward service/{services.internal_name} {forwarded_port} -n {ctx.namespace}``",
    ]
    if tls_secret != broker_names.get_default_tls_secret(name):
        summary.insert(
            1, "TLS clients must connect to a host name or IP address that this certificate names."
        )
    elif settings.service_type != "ClusterIP":
        summary.insert(
            2,
            "Devices outside Kubernetes need a certificate that names this address, in pc_broker_tls_secret.",
        )
    return connection, summary


def _describe_outside_access(service: Object | None) -> list[str]:
    if service is None or service["spec"]["type"] == "ClusterIP":
        return []
    name, field = service["metadata"]["name"], "nodePort" if service["spec"]["type"] == "NodePort" else "port"
    ports = ", ".join(
        f"{port[field]} ({port.get('name', port['port'])})" for port in service["spec"]["ports"]
    )
    if service["spec"]["type"] == "NodePort":
        return [
            f"From outside Kubernetes, MQTT clients connect to any node, on port {ports} of Service {name}."
        ]
    addresses = [
        each.get("hostname") or each["ip"] for each in service["status"]["loadBalancer"].get("ingress", ())
    ]
    return [
        (
            f"The load balancer of Service {name} offers port {ports}. Its address is"
            f" {', '.join(addresses) or 'not assigned yet'}."
        )
    ]


def describe_login(ctx: ModuleContext, username: str) -> list[str]:
    secret = broker_names.get_login_secret_name(ctx.name)
    return [
        f"The MQTT superuser is {username}. This command prints its password:",
        f"``kubectl get secret {secret} -n {ctx.namespace} -o jsonpath='{{.data.password}}' | base64 -d``",
    ]
