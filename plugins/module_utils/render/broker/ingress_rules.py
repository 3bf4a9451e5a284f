# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Opens and closes listeners in the ingress rules of the broker's NetworkPolicy, which users edit. Pure."""

from __future__ import annotations

import copy
from collections.abc import Collection, Sequence

from ...base.aliases import Object
from ...server.listeners import MQTT, MQTTS, Listener, PodPorts


def find_listener(entry: Object, pod_ports: PodPorts) -> Listener | None:
    """Return the listener to which one port of a Service or NetworkPolicy leads."""
    if entry.get("protocol", "TCP") != "TCP" or "endPort" in entry:
        return None
    target = entry.get("targetPort", entry.get("port"))
    named = [(each, each.name) for each in (MQTT, MQTTS)]  # the container declares only these two ports
    return next((each for each, port in [*pod_ports.items(), *named] if port == target), None)


def is_admitted(rules: Sequence[Object], listener: Listener, pod_ports: PodPorts) -> bool:
    """Return whether a rule admits any source to the listener."""
    return any(
        "port" not in entry
        or find_listener(entry, pod_ports) == listener
        or ("endPort" in entry and entry["port"] <= pod_ports[listener] <= entry["endPort"])
        for rule in rules
        for entry in rule.get("ports") or [{}]
    )


def build_port(port: int) -> Object:
    """Return one port of a rule."""
    return {"port": port, "protocol": "TCP"}


def set_listeners(
    rules: Sequence[Object], listeners: Collection[Listener], pod_ports: PodPorts
) -> list[Object]:
    """Return rules that name only these listeners. A new listener gets the sources of the existing ones."""
    result = copy.deepcopy(list(rules))
    named = [{find_listener(entry, pod_ports) for entry in rule.get("ports", ())} for rule in rules]
    for listener in listeners:
        if any(listener in each for each in named):
            continue
        # Plaintext often has fewer sources than TLS, so a listener with the same encryption is preferred.
        similar = [each for each in pod_ports if each.has_tls == listener.has_tls]
        preferred, others = (
            [result[index] for index, each in enumerate(named) if each.intersection(models)]
            for models in (similar, pod_ports)
        )
        for rule in preferred or others:
            rule["ports"].append(build_port(pod_ports[listener]))
        if not is_admitted(result, listener, pod_ports):
            result.append({"ports": [build_port(pod_ports[listener])]})

    for rule in result:
        if "ports" in rule:
            rule["ports"] = [
                each for each in rule["ports"] if find_listener(each, pod_ports) in (None, *listeners)
            ]
    return [rule for rule in result if rule.get("ports") != []]  # a rule without ports would open every port
