# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans and writes the Services to which MQTT clients connect.

The Service with the broker's name is the internal one, and ``NAME-external`` is the external one. If the
Service with the broker's name is already exposed, it depends on its type what happens:

- Node ports can move to another Service, so ``NAME-external`` takes them over.
- A load balancer belongs to one Service object, which cannot be renamed. Devices are harder to reconfigure
  than pods, so that Service stays the external one, and pods get plaintext from ``NAME-internal``.
"""

from __future__ import annotations

import copy
import json
import typing as t

from ...base.aliases import Object
from ...cluster.broker import broker_service
from ...cluster.broker.broker_names import BrokerSettings
from ...cluster.broker.broker_service import EXTERNAL_LABEL, METADATA_FIELDS, NODE_PORTS_ANNOTATION
from ...cluster.broker.managed_broker import read_services
from ...cluster.model import Reason
from ...k8s.client import Kube
from ...render.broker import exposure
from ...render.broker.render import BrokerObjects
from ...render.changes import ObjectChange
from ...render.writes import apply_changes
from ..members import Members
from ..plan import dry_run_object


class ServicePlan(t.NamedTuple):
    """The writes to the Services, in an order that keeps every port served for as long as possible."""

    settings: BrokerSettings
    internal_name: str
    external_name: str  # empty if the broker is not exposed
    changes: list[ObjectChange]
    obsolete: Object | None
    with_node_ports: Object | None  # the external Service, once the other Service has freed the node ports

    @property
    def differing(self) -> list[ObjectChange]:
        """The changes that need a write."""
        return [each for each in self.changes if each.action != "unchanged"]

    def describe(self) -> list[str]:
        """Return the plan lines."""
        lines = [f"{each.action} Service {each.desired['metadata']['name']}" for each in self.differing]
        if ports := self._format_closed_ports():
            lines.append(f"close port {ports} to clients outside Kubernetes")
        if self.with_node_ports:
            lines.append(f"move the node ports of Service {self.settings.name} to {self.external_name}")
        return lines + ([f"delete Service {self.obsolete['metadata']['name']}"] if self.obsolete else [])

    def list_warnings(self, is_check_mode: bool) -> list[Reason]:
        """Return the warnings about plaintext, about pods that need another name, and about node ports."""
        warnings, name = exposure.check_plaintext(self.settings), self.settings.name
        if self.internal_name != name and (ports := self._format_closed_ports()):
            text = (
                f"Service {name} keeps its load balancer's address, and loses port {ports}. Pods that use"
                f" such a port must connect to Service {self.internal_name} instead."
            )
            hint = f"Change the host name in those pods from {name} to {self.internal_name}."
            warnings.append(Reason("clients_stalled", text, hint=hint))
        for change in self.changes if is_check_mode else ():
            warnings += exposure.check_new_node_ports(change.current, change.desired)
        return warnings

    def carry_out(self, members: Members) -> None:
        """Write the Services."""
        kube = members.mqtt.kube
        apply_changes(kube, self.changes, force=True)
        if self.with_node_ports:
            change = dry_run_object(kube, self.with_node_ports, members.spec.name, False, is_for_clients=True)
            apply_changes(kube, [change], force=True)
        if self.obsolete:
            kube.delete({**self.obsolete, "kind": "Service"})

    def _format_closed_ports(self) -> str:
        """Return the ports that are exposed now, and will be open only to pods."""
        exposed = {
            port["port"]
            for each in self.changes
            if each.current and each.current["spec"]["type"] != "ClusterIP"
            for port in each.current["spec"]["ports"]
        }
        closed = exposed & _find_internal_only_ports(self.settings) if self.external_name else ()
        return " and ".join(map(str, sorted(closed)))


def choose_names(settings: BrokerSettings, current_type: str, has_external: bool) -> tuple[str, str]:
    """Return the names of the internal and the external Service. They are equal if one Service is enough.

    :param current_type: of the Service with the broker's name; ClusterIP if that Service is missing.
    :param has_external: the Service ``NAME-external`` exists.
    """
    name, external, internal = broker_service.list_service_names(settings.name)
    if settings.service_type == "ClusterIP":
        return name, ""
    if has_external or current_type == "ClusterIP":
        return name, external
    if not _find_internal_only_ports(settings):
        return name, name
    return (internal, name) if current_type == settings.service_type == "LoadBalancer" else (name, external)


def plan_services(members: Members, settings: BrokerSettings, adopt: bool = False) -> ServicePlan:
    """Return the plan, after a dry run of its writes.

    :raises PcError: a Service cannot be written.
    """
    kube, builder = members.mqtt.kube, BrokerObjects(members.spec, members.statefulset, settings)
    name, _external, further_name = broker_service.list_service_names(settings.name)
    named, external, further = read_services(kube, members.spec.namespace, name)
    internal_name, external_name = choose_names(
        settings, named["spec"]["type"] if named else "ClusterIP", external is not None
    )

    services, with_node_ports = [], None
    if internal_name == further_name or settings.service.get(broker_service.HAS_INTERNAL_NAME):
        services.append(_build_internal(kube, builder, further_name, further, external_name))
    ports = exposure.list_external_ports(settings) or exposure.list_internal_ports(settings)
    main = builder.build_client_service(
        external_name or name, settings.service_type, {**settings.service, "ports": ports}
    )
    if external_name in ("", name):
        services.append(main)
    else:
        services += [
            _postpone_node_ports(main, named),
            _build_internal(kube, builder, name, named, external_name),
        ]
        with_node_ports = None if services[-2] == main else main
    changes = [dry_run_object(kube, each, members.spec.name, adopt, is_for_clients=True) for each in services]
    obsolete = None if external_name else external
    return ServicePlan(settings, internal_name, external_name, changes, obsolete, with_node_ports)


def _find_internal_only_ports(settings: BrokerSettings) -> set[int]:
    external = {port["port"] for port in exposure.list_external_ports(settings)}
    return {port["port"] for port in exposure.list_internal_ports(settings)} - external


def _build_internal(
    kube: Kube, builder: BrokerObjects, name: str, current: Object | None, external_name: str
) -> Object:
    """Return a ClusterIP Service that keeps its own labels and annotations."""
    own = current["metadata"] if current else {}
    defaults = kube.inject_defaults({"kind": "Service", "metadata": {}})["metadata"]
    fields = {key: own.get(key, {}) | defaults.get(key, {}) for key in METADATA_FIELDS}
    fields["labels"].pop(EXTERNAL_LABEL, None)
    if external_name:
        fields["labels"][EXTERNAL_LABEL] = external_name
    fields["ports"] = exposure.list_internal_ports(builder.settings)
    return builder.build_client_service(name, "ClusterIP", fields)


def _postpone_node_ports(service: Object, other: Object | None) -> Object:
    """Return the Service with an annotation in place of the node ports that the other Service still has.

    The annotation lets the next run finish the move if this run is killed.
    """
    taken = {port.get("nodePort") for port in other["spec"].get("ports", ())} - {None} if other else set()
    result = copy.deepcopy(service)
    due = {
        port["port"]: port.pop("nodePort")
        for port in result["spec"]["ports"]
        if port.get("nodePort") in taken
    }
    if due:
        result["metadata"].setdefault("annotations", {})[NODE_PORTS_ANNOTATION] = json.dumps(due)
    return result
