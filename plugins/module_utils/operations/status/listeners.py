# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the managed broker's exposed listeners, and the certificate that they serve."""

from __future__ import annotations

import base64
import contextlib
import typing as t
from collections.abc import Iterator
from dataclasses import dataclass, field

from ...base.aliases import Object
from ...base.errors import Forbidden, PcError, Refused
from ...base.wait import describe_wait, wait_scope
from ...broker.listeners.certificate_rules import check_served_certificate
from ...broker.messages.placement_findings import RESTART_HINT
from ...cluster.broker.broker_names import BROKER_ID, get_pod_name
from ...cluster.broker.broker_service import EXTERNAL_LABEL
from ...cluster.broker.certificate import parse_facts
from ...cluster.broker.managed_broker import Broker
from ...cluster.model import Reason
from ...engine.clients.model import ProbeDisconnected, ProbeFailure, ProbeUnusable
from ...engine.clients.pod_stream import read_served_certificate
from ...engine.context import ModuleContext
from ...server import engine_role, shards
from ...server.key_pairs import CertificateFacts
from ...server.listeners import MQTT, Listener, PodPorts, decode_pod_ports
from ...server.mqtt_calls import MqttClient

if t.TYPE_CHECKING:
    from ...engine.clients.probe import ClientProbe

PORT_FORWARD_HINT = (
    "Grant this account the Role in ``docs/permissions/observer.yml``. For a scheduled check, run the"
    " ``schedule`` playbook again."
)


@dataclass
class ListenerCheck:
    """One check of a broker that is Ready. The findings collect in the fields."""

    ctx: ModuleContext
    broker: Broker
    problems: list[Reason] = field(default_factory=list)
    warnings: list[Reason] = field(default_factory=list)
    is_serving: dict[str, bool | None] = field(default_factory=dict)  # by listener; None if not tested
    certificate: Object | None = None

    def run(self, mqtt: MqttClient, probe: ClientProbe | None) -> None:
        """Test the TLS handshakes. With a probe whose messages have flowed, also send messages."""
        try:
            slices = self._list_endpoint_slices()
            ports = self._find_exposed_ports(mqtt, slices)
        except PcError as error:
            self.warnings.append(Reason("unknown_fact", f"Cannot check the broker's listeners. {error}"))
            return
        if not ports:
            text = f"MQTT clients cannot connect, because no Service leads to a listener of pod {self._pod}."
            hint = (
                "Run the ``broker`` playbook. If that changes nothing, set the key listeners in"
                " ``pc_broker_expose``."
            )
            self.problems.append(Reason("clients_stalled", text, hint=hint))
        self._check_external_service(slices)
        for listener, port in ports.items():
            self.is_serving[listener.name] = None
            with wait_scope(), self._record_failure(listener):
                describe_wait(f"The broker's listener {listener.name} has not answered yet.")
                self._test_listener(listener, port, probe)

    @property
    def _pod(self) -> str:
        return get_pod_name(self.broker.name)

    def _list_endpoint_slices(self) -> list[Object]:
        """Return the pod's EndpointSlices. Unlike the Services, these need no further permission."""
        return [
            each
            for each in self.ctx.kube.list_objects("EndpointSlice", self.ctx.namespace).items
            if any(end.get("targetRef", {}).get("name") == self._pod for end in each.get("endpoints") or ())
        ]

    def _check_external_service(self, slices: list[Object]) -> None:
        """Record a problem if the internal Service names an external one that does not lead to the pod."""
        labels = [each["metadata"].get("labels", {}) for each in slices]
        expected = {each[EXTERNAL_LABEL] for each in labels if EXTERNAL_LABEL in each}
        for name in sorted(expected - {each.get("kubernetes.io/service-name") for each in labels}):
            text = (
                f"MQTT clients outside Kubernetes cannot connect, because Service {name} is missing or does"
                f" not lead to pod {self._pod}."
            )
            hint = (
                "Run the ``broker`` playbook with your values of ``pc_broker_service_type`` and"
                " ``pc_broker_expose``. Without them, the broker stays closed to those clients."
            )
            self.problems.append(Reason("clients_stalled", text, hint=hint))

    def _find_exposed_ports(self, mqtt: MqttClient, slices: list[Object]) -> PodPorts:
        """Return the listeners to which any Service leads, including a Service that the user has added."""
        targets = {port.get("port") for each in slices for port in each.get("ports") or ()}
        for node in mqtt.read_list(shards.LIST_NODES, engine_role.decode_registration):
            if node.id == BROKER_ID:
                return {
                    listener: port for listener, port in decode_pod_ports(node).items() if port in targets
                }
        raise Refused("unknown_fact", f"Pod {self._pod} is not registered with the members.")

    @contextlib.contextmanager
    def _record_failure(self, listener: Listener) -> Iterator[None]:
        try:
            yield
        except (ProbeUnusable, ProbeDisconnected, PcError) as error:
            subject = f"listener {listener.name}{' and its certificate' if listener.has_tls else ''}"
            hint = PORT_FORWARD_HINT if isinstance(error, ProbeUnusable) else ""
            self.warnings.append(
                Reason("unknown_fact", f"Cannot check the broker's {subject}. {error}", hint=hint)
            )
        except ProbeFailure as failure:
            text = f"The broker's listener {listener.name} does not serve new clients. {failure}"
            self.problems.append(Reason("clients_stalled", text, hint=RESTART_HINT))
            self.is_serving[listener.name] = False

    def _test_listener(self, listener: Listener, port: int, probe: ClientProbe | None) -> None:
        if listener.has_tls:
            served = parse_facts(read_served_certificate(self.ctx.kube, self.ctx.namespace, self._pod, port))
            if served is None:
                raise ProbeFailure("Its certificate is malformed.")
            self.certificate = self.certificate or self._check_certificate(served)
        if probe and listener != MQTT:  # the probe itself uses that listener
            probe.try_listener(self.ctx.kube, listener, port)
        if probe or listener.has_tls:
            self.is_serving[listener.name] = True

    def _check_certificate(self, served: CertificateFacts) -> Object:
        """Record the findings, and return the result's key ``broker_certificate``."""
        name, now, matches = self.broker.tls_secret, self.ctx.kube.now(), None
        try:
            data = (self.ctx.kube.get("Secret", name, self.ctx.namespace) or {}).get("data") or {}
            matches = parse_facts(base64.b64decode(data.get("tls.crt") or "")) == served
        except Forbidden:
            text = (
                f"Cannot tell whether the broker serves its latest certificate: this account may"
                f" not read Secret {name}."
            )
            hint = (
                f"Grant this account the verb get on Secret {name}. For a scheduled check, run the"
                " ``schedule`` playbook again."
            )
            self.warnings.append(Reason("unknown_fact", text, hint=hint))
        findings = self.warnings if served.is_valid(now) else self.problems
        findings.extend(check_served_certificate(served, name, matches is False, now))
        return {"expires": served.valid_until, "expiring": served.is_expiring(now), "matches_secret": matches}
