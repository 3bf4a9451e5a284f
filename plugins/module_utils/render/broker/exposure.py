# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which listeners the broker's Services and NetworkPolicy expose. Pure."""

from __future__ import annotations

import copy
from collections.abc import Collection, Iterable, Mapping

from ...base.aliases import Object
from ...base.errors import BadInput
from ...cluster.broker.broker_names import BrokerSettings
from ...cluster.broker.broker_service import (
    HAS_INTERNAL_NAME,
    INTERNAL_PORTS,
    METADATA_FIELDS,
    PLAINTEXT_ANNOTATION,
    SOURCE_RANGES,
    remove_node_ports,
)
from ...cluster.model import Reason
from ...server.listeners import MQTT, MQTTS, Listener, parse_pod_ports
from . import ingress_rules
from .expose_option import ExposeOption
from .ingress_rules import find_listener

DEFAULT_NODE_PORTS = range(30000, 32768)
# Kubernetes rejects these fields in a Service of another type.
_TYPES_BY_FIELD = {
    "loadBalancerClass": ("LoadBalancer",),
    "allocateLoadBalancerNodePorts": ("LoadBalancer",),
    "externalTrafficPolicy": ("LoadBalancer", "NodePort"),
}


def list_internal_ports(settings: BrokerSettings) -> list[Object]:
    """Return the ports for pods. A lost Service gets the listeners that the NetworkPolicy names."""
    if ports := settings.service.get(INTERNAL_PORTS, settings.service.get("ports")):
        return remove_node_ports(ports)
    pod_ports = parse_pod_ports(settings.config)
    named = {find_listener(entry, pod_ports) for entry in _list_policy_ports(settings)}
    listeners = [each for each in pod_ports if each in named] or [MQTT, MQTTS]
    return [_build_service_port(each, pod_ports[each]) for each in listeners]


def list_external_ports(settings: BrokerSettings) -> list[Object]:
    """Return the ports for clients outside Kubernetes."""
    return [] if settings.service_type == "ClusterIP" else list(settings.service.get("ports", ()))


def find_exposed_listeners(
    settings: BrokerSettings, ports: Iterable[Object] | None = None
) -> dict[Listener, Object]:
    """Return the listeners that a Service and the NetworkPolicy both expose, each with its Service port.

    :param ports: those of one Service; None for both Services, of which the internal one is preferred.
    """
    pod_ports, rules = parse_pod_ports(settings.config), settings.policy.get("ingress")
    if ports is None:
        ports = [*list_external_ports(settings), *list_internal_ports(settings)]
    port_by_listener = {find_listener(port, pod_ports): port for port in ports}
    return {
        each: port_by_listener[each]
        for each in pod_ports
        if each in port_by_listener and (rules is None or ingress_rules.is_admitted(rules, each, pod_ports))
    }


def apply_option(
    settings: BrokerSettings, option: ExposeOption, default_metadata: Object, service_type: str = ""
) -> BrokerSettings:
    """Return the settings with the declared values, and without unlisted plaintext outside Kubernetes.

    :param default_metadata: has the labels and annotations that all of the cluster's objects get.
    :param service_type: empty keeps the type.
    :raises BadInput: the result would be contradictory.
    """
    settings = _set_type(_record_deliberate_plaintext(settings), service_type or settings.service_type)
    if option.listeners:
        settings = _apply_listeners(settings, option.listeners, option.internal)
    settings = _remove_unlisted_plaintext(settings)

    service = dict(settings.service)
    for key in METADATA_FIELDS:
        service[key] = service.get(key, {}) | default_metadata.get(key, {})
    annotations = {**service["annotations"], **option.annotations}
    service["annotations"] = {key: text for key, text in annotations.items() if text is not None}
    if option.source_ranges is not None:
        service[SOURCE_RANGES] = option.source_ranges
    _check_service(settings.service_type, service)
    return settings._replace(service=service)


def confine_plaintext(settings: BrokerSettings) -> BrokerSettings:
    """Return the settings with every plaintext listener that the user has not listed open only to pods."""
    return _remove_unlisted_plaintext(_record_deliberate_plaintext(settings))


def replace_config(settings: BrokerSettings, config: str) -> BrokerSettings:
    """Return the settings with a new configuration file. The Services and the policy follow a moved listener.

    :raises BadInput: the file puts two listeners on one port.
    """
    old, new = parse_pod_ports(settings.config), parse_pod_ports(config)
    _check_ports_differ("config", [(each.name, port) for each, port in new.items()])
    result = copy.deepcopy(settings)._replace(config=config)
    for field, entries in (
        ("targetPort", result.service.get("ports", ())),
        ("targetPort", result.service.get(INTERNAL_PORTS, ())),
        ("port", _list_policy_ports(result)),
    ):
        for entry in entries:
            if (listener := find_listener(entry, old)) and old[listener] != new[listener]:
                entry[field] = new[listener]
    return result


def limit_to_cluster(settings: BrokerSettings) -> BrokerSettings:
    """Return the settings without an external Service."""
    service = {"ports": list_internal_ports(settings)}
    service |= {key: value for key, value in settings.service.items() if key == HAS_INTERNAL_NAME}
    return settings._replace(service_type="ClusterIP", service=service)


def check_plaintext(settings: BrokerSettings) -> list[Reason]:
    """Return a warning if a listener without TLS can be reached from outside Kubernetes."""
    plain = [
        f"{listener.name} (port {port['port']})"
        for listener, port in find_exposed_listeners(settings, list_external_ports(settings)).items()
        if not listener.has_tls
    ]
    text = (
        f"The broker's {settings.service_type} Service exposes {' and '.join(plain)} without TLS, so"
        " passwords and messages can be read on the network."
    )
    return [Reason("plaintext_exposed", text)] if plain else []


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


def _set_plaintext_annotation(service: Object, listeners: Iterable[Listener]) -> Object:
    annotations = dict(service.get("annotations", {}))
    annotations.pop(PLAINTEXT_ANNOTATION, None)
    if names := sorted(each.name for each in listeners if not each.has_tls):
        annotations[PLAINTEXT_ANNOTATION] = ",".join(names)
    return {**service, "annotations": annotations}


def _record_deliberate_plaintext(settings: BrokerSettings) -> BrokerSettings:
    """Count the listeners of an external Service without any TLS port as listed. No default gives that."""
    pod_ports = parse_pod_ports(settings.config)
    listeners = {each for port in list_external_ports(settings) if (each := find_listener(port, pod_ports))}
    if not listeners or any(each.has_tls for each in listeners):
        return settings
    return settings._replace(service=_set_plaintext_annotation(settings.service, listeners))


def _remove_unlisted_plaintext(settings: BrokerSettings) -> BrokerSettings:
    if settings.service_type == "ClusterIP":
        return settings
    pod_ports = parse_pod_ports(settings.config)
    listed = str(settings.service.get("annotations", {}).get(PLAINTEXT_ANNOTATION, "")).split(",")
    unlisted = [each for each in pod_ports if not each.has_tls and each.name not in listed]
    ports = [port for port in list_external_ports(settings) if find_listener(port, pod_ports) not in unlisted]
    return settings._replace(
        service={**settings.service, "ports": ports, INTERNAL_PORTS: list_internal_ports(settings)}
    )


def _set_type(settings: BrokerSettings, service_type: str) -> BrokerSettings:
    """Return the settings with this type. A new external Service gets no port that leads to no listener."""
    internal, pod_ports = list_internal_ports(settings), parse_pod_ports(settings.config)
    service = {
        key: value
        for key, value in settings.service.items()
        if key != INTERNAL_PORTS and service_type in _TYPES_BY_FIELD.get(key, (service_type,))
    }
    if service_type == "ClusterIP":
        service = _set_plaintext_annotation(service, ()) | {"ports": internal}
    else:
        ports = list_external_ports(settings) or [each for each in internal if find_listener(each, pod_ports)]
        service |= {"ports": ports, INTERNAL_PORTS: internal}
    return settings._replace(service_type=service_type, service=service)


def _apply_listeners(
    settings: BrokerSettings, declared: Mapping[Listener, Object], only_internal: Collection[Listener]
) -> BrokerSettings:
    service, policy, pod_ports = dict(settings.service), settings.policy, parse_pod_ports(settings.config)
    if policy:
        policy = {"ingress": ingress_rules.set_listeners(policy["ingress"], declared, pod_ports)}
    internal = _set_listeners(list_internal_ports(settings), declared, settings.config)
    if settings.service_type == "ClusterIP":
        return settings._replace(service=service | {"ports": internal}, policy=policy)

    external = {each: fields for each, fields in declared.items() if each not in only_internal}
    present = {find_listener(port, pod_ports) for port in service["ports"]}
    added = [port for port in internal if find_listener(port, pod_ports) in external.keys() - present]
    service["ports"] = _set_listeners([*service["ports"], *added], external, settings.config)
    service[INTERNAL_PORTS] = remove_node_ports(internal)
    return settings._replace(service=_set_plaintext_annotation(service, external), policy=policy)


def _set_listeners(ports: list[Object], declared: Mapping[Listener, Object], config: str) -> list[Object]:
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
    for key, field in (("ports", "port"), ("ports", "nodePort"), (INTERNAL_PORTS, "port")):
        ports = [port for port in service.get(key, ()) if port.get("protocol", "TCP") == "TCP"]
        _check_ports_differ(
            "expose", [(port.get("name", ""), port[field]) for port in ports if field in port]
        )
    if not service["ports"]:
        hint = "List the listeners for devices in ``pc_broker_expose``, such as {listeners: {mqtts: {}}}."
        problem = "the Service would have no port, because every open listener is internal or has no TLS."
        raise BadInput("service_type", service_type, problem, hint)
    if service_type == "ClusterIP" and any("nodePort" in port for port in service["ports"]):
        hint = "Set ``pc_broker_service_type=NodePort``, or remove the node port from ``pc_broker_expose``."
        raise BadInput("service_type", service_type, "such a Service has no node ports.", hint)
    if service_type != "LoadBalancer" and service.get(SOURCE_RANGES):
        hint = (
            "Set ``pc_broker_service_type=LoadBalancer``, or set the source ranges to [] in"
            " ``pc_broker_expose``."
        )
        raise BadInput("service_type", service_type, "only a load balancer enforces source ranges.", hint)


def _check_ports_differ(option: str, ports: Iterable[tuple[str, int]]) -> None:
    name_by_port: dict[int, str] = {}
    for name, port in ports:
        if port in name_by_port:
            problem = f"{name_by_port[port]} and {name} cannot both use this port."
            raise BadInput(option, port, problem, "Give each listener its own port.")
        name_by_port[port] = name
