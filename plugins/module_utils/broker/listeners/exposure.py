# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which listeners the broker's Service and NetworkPolicy expose. Pure."""

from __future__ import annotations

import copy
import typing as t

from ...aliases import Object
from ...cluster.broker_names import BrokerSettings
from ...cluster.broker_service import METADATA_FIELDS, SOURCE_RANGES
from ...cluster.model import Reason
from ...errors import BadInput
from ...server.listeners import MQTT, MQTTS, Listener, parse_pod_ports
from . import ingress_rules
from .expose_option import ExposeOption
from .ingress_rules import find_listener

DEFAULT_NODE_PORTS = range(30000, 32768)


def list_service_ports(settings: BrokerSettings) -> list[Object]:
    """Return the Service's ports. A lost Service gets the listeners that the NetworkPolicy names."""
    if settings.service.get("ports"):
        return list(settings.service["ports"])
    pod_ports = parse_pod_ports(settings.config)
    named = {find_listener(entry, pod_ports) for entry in _list_policy_ports(settings)}
    listeners = [each for each in pod_ports if each in named] or [MQTT, MQTTS]
    return [_build_service_port(each, pod_ports[each]) for each in listeners]


def find_exposed_listeners(settings: BrokerSettings) -> dict[Listener, Object]:
    """Return the listeners that the Service and the NetworkPolicy both expose, each with its Service port."""
    pod_ports, rules = parse_pod_ports(settings.config), settings.policy.get("ingress")
    return {
        listener: port
        for port in list_service_ports(settings)
        if (listener := find_listener(port, pod_ports))
        and (rules is None or ingress_rules.is_admitted(rules, listener, pod_ports))
    }


def apply_option(settings: BrokerSettings, option: ExposeOption, default_metadata: Object) -> BrokerSettings:
    """Return the settings with the declared values. Everything else stays as it is.

    :param default_metadata: has the labels and annotations that all of the cluster's objects get.
    :raises BadInput: the result would be contradictory.
    """
    ports, policy = list_service_ports(settings), settings.policy
    if settings.service_type == "ClusterIP":
        ports = _remove_node_ports(ports)
    if option.listeners:
        ports = _set_listeners(ports, option.listeners, settings.config)
        if policy:
            pod_ports = parse_pod_ports(settings.config)
            policy = {"ingress": ingress_rules.set_listeners(policy["ingress"], option.listeners, pod_ports)}

    service: Object = {**settings.service, "ports": ports}
    for key in METADATA_FIELDS:
        service[key] = service.get(key, {}) | default_metadata.get(key, {})
    annotations = {**service["annotations"], **option.annotations}
    service["annotations"] = {key: text for key, text in annotations.items() if text is not None}
    if option.source_ranges is not None:
        service[SOURCE_RANGES] = option.source_ranges
    _check_service(settings.service_type, service)
    return settings._replace(service=service, policy=policy)


def replace_config(settings: BrokerSettings, config: str) -> BrokerSettings:
    """Return the settings with a new configuration file. The Service and the policy follow a moved listener.

    :raises BadInput: the file puts two listeners on one port.
    """
    old, new = parse_pod_ports(settings.config), parse_pod_ports(config)
    _check_ports_differ("config", [(each.name, port) for each, port in new.items()])
    result = copy.deepcopy(settings)._replace(config=config)
    for field, entries in (
        ("targetPort", result.service.get("ports", ())),
        ("port", _list_policy_ports(result)),
    ):
        for entry in entries:
            if (listener := find_listener(entry, old)) and old[listener] != new[listener]:
                entry[field] = new[listener]
    return result


def limit_to_cluster(settings: BrokerSettings) -> BrokerSettings:
    """Return the settings with a ClusterIP Service that has the same ports."""
    return settings._replace(
        service_type="ClusterIP", service={"ports": _remove_node_ports(list_service_ports(settings))}
    )


def check_plaintext(settings: BrokerSettings) -> list[Reason]:
    """Return a warning if a listener without TLS can be reached from outside Kubernetes."""
    plain = [
        f"{listener.name} (port {port['port']})"
        for listener, port in find_exposed_listeners(settings).items()
        if not listener.has_tls
    ]
    text = (
        f"The {settings.service_type} Service {settings.name} exposes {' and '.join(plain)} without TLS, so"
        " passwords and messages can be read on the network."
    )
    return [Reason("plaintext_exposed", text)] if plain and settings.service_type != "ClusterIP" else []


def check_new_node_ports(current_service: Object | None, service: Object) -> list[Reason]:
    """Return a warning about new node ports that most clusters reject. A dry run accepts any node port."""
    current = {port.get("nodePort") for port in current_service["spec"]["ports"]} if current_service else ()
    unusual = [
        str(number)
        for port in service["spec"]["ports"]
        if (number := port.get("nodePort")) and number not in DEFAULT_NODE_PORTS and number not in current
    ]
    text = (
        f"Check mode cannot tell whether this Kubernetes cluster allows node port {' and '.join(unusual)}. By"
        f" default, Kubernetes allows only {DEFAULT_NODE_PORTS[0]} to {DEFAULT_NODE_PORTS[-1]}."
    )
    hint = "Unless your cluster has another range, correct the node port in ``pc_broker_expose``."
    return [Reason("unknown_fact", text, hint=hint)] if unusual else []


def _build_service_port(listener: Listener, pod_port: int) -> Object:
    return {"name": listener.name, "protocol": "TCP", "port": listener.default_port, "targetPort": pod_port}


def _list_policy_ports(settings: BrokerSettings) -> list[Object]:
    return [entry for rule in settings.policy.get("ingress", ()) for entry in rule.get("ports", ())]


def _remove_node_ports(ports: list[Object]) -> list[Object]:
    return [{key: value for key, value in port.items() if key != "nodePort"} for port in ports]


def _set_listeners(ports: list[Object], declared: t.Mapping[Listener, Object], config: str) -> list[Object]:
    """Return the Service's ports. Ports that lead to no listener, and a listener's further ports, stay."""
    pod_ports = parse_pod_ports(config)
    result = [dict(port) for port in ports if find_listener(port, pod_ports) in (None, *declared)]
    for listener, fields in declared.items():
        own = [port for port in result if find_listener(port, pod_ports) == listener]
        if own:
            port = next((each for each in own if each["port"] == fields.get("port")), own[0])
            port.update({"name": listener.name, **port, **fields})
        else:  # a port with the listener's name has a wrong target
            result = [port for port in result if port.get("name") != listener.name]
            result.append(_build_service_port(listener, pod_ports[listener]) | fields)
    return result


def _check_service(service_type: str, service: Object) -> None:
    ports = [port for port in service["ports"] if port.get("protocol", "TCP") == "TCP"]
    for field in ("port", "nodePort"):
        _check_ports_differ(
            "expose", [(port.get("name", ""), port[field]) for port in ports if field in port]
        )
    if service_type == "ClusterIP" and any("nodePort" in port for port in ports):
        hint = "Set ``pc_broker_service_type=NodePort``, or remove the node port from ``pc_broker_expose``."
        raise BadInput("service_type", service_type, "such a Service has no node ports.", hint)
    if service_type != "LoadBalancer" and service.get(SOURCE_RANGES):
        hint = (
            "Set ``pc_broker_service_type=LoadBalancer``, or set the source ranges to [] in"
            " ``pc_broker_expose``."
        )
        raise BadInput("service_type", service_type, "only a load balancer enforces source ranges.", hint)


def _check_ports_differ(option: str, ports: t.Iterable[tuple[str, int]]) -> None:
    name_by_port: dict[int, str] = {}
    for name, port in ports:
        if port in name_by_port:
            problem = f"{name_by_port[port]} and {name} cannot both use this port."
            raise BadInput(option, port, problem, "Give each listener its own port.")
        name_by_port[port] = name
