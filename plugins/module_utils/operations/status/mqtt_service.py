# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the brokers for ``status``: their number, password, listeners, metrics and message flow."""

from __future__ import annotations

import time
import typing as t
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor

from ...base.aliases import Object
from ...base.errors import PcError
from ...base.wait import describe_wait, poll_until_timeout
from ...broker import findings
from ...broker.members import Members, build_members
from ...broker.messages import shared_subscriptions
from ...broker.messages.topics import list_shards
from ...broker.runtime.agent_metrics import read_agent_metrics
from ...broker.runtime.broker_outage import find_outage
from ...broker.runtime.moved_broker import check_not_moved
from ...broker.storage.volume import check_not_lost
from ...cluster.broker import broker_names
from ...cluster.broker.managed_broker import Broker
from ...cluster.model import Observation, Reason
from ...cluster.observe import Observer
from ...engine.clients.model import NoBrokerRegistered, ProbeDisconnected, ProbeUnusable
from ...engine.context import ModuleContext
from ...engine.messages import message_risk, message_watch
from ...engine.messages.message_placement import read_broker_config
from ...server.mqtt_calls import MqttClient
from ...server.shards import Shard
from ...server.write_failures import read_statistics
from .listeners import PORT_FORWARD_HINT, ListenerCheck

if t.TYPE_CHECKING:
    from ...engine.clients.probe import ClientProbe

PUBLISH_INTERVAL_SECONDS = 0.2
# A broker uses four connections to each member in turn, and a fault may affect only one of them.
OBSERVATION_SECONDS = 3.0
STALL_SECONDS = 20.0
MAX_SECONDS = 120.0  # includes the creation of the probe's topics
STALL_HINT = (
    "If all members are healthy, run the ``broker`` playbook with ``pc_broker_action=restart``, which"
    " disconnects all MQTT clients. If you run your own broker, delete its pod instead."
)
_FLOW_TEXTS = {
    True: "flowing",
    False: "NOT flowing",
    None: "not tested (pc_status_probe=true sends test messages)",
}
_LISTENER_TEXTS = {True: "works", False: "does NOT work", None: "not tested"}


class MqttStatus(t.NamedTuple):
    """The findings about the MQTT service."""

    warnings: list[Reason]
    problems: list[Reason]
    messages_flow: bool | None = None  # None if that was not tested
    failed_writes: int | None = None  # since the broker started; None if unknown or without a broker
    details: Object = {}  # the result's keys about a managed broker

    def describe(self) -> list[str]:
        """Return the lines for the status screen."""
        has_probe_failed = self.messages_flow is None and bool(self.problems)
        lines = [f"MQTT messages: {'NOT tested' if has_probe_failed else _FLOW_TEXTS[self.messages_flow]}"]
        if listeners := self.details.get("broker_listeners"):
            states = (f"{name} {_LISTENER_TEXTS[is_serving]}" for name, is_serving in listeners.items())
            lines.append(f"MQTT listeners: {', '.join(states)}")
        return lines


def check_mqtt_service(
    ctx: ModuleContext,
    observer: Observer,
    observation: Observation,
    statefulset: Object,
    broker: Broker | None,
    shards: Sequence[Shard] | None,
) -> MqttStatus:
    """Return the findings. This sends messages only with the option ``probe``, and never in check mode.

    :param broker: the managed broker; None if the cluster has none.
    :param shards: the cluster's shards; None if they have not been read yet.
    """
    members = build_members(observer, observation, statefulset)
    if broker is None:
        return _check_through_members(ctx, observation, members, None, shards)
    if problems := check_not_moved(ctx.kube, ctx.namespace, ctx.name) or check_not_lost(ctx, broker):
        return MqttStatus([], problems, False)
    outage = find_outage(ctx.kube, broker) if statefulset["spec"]["replicas"] else None
    if outage and not broker.is_ready:
        return MqttStatus([], [outage], False)

    warnings = findings.check_managed_broker(broker, statefulset, observer.profile)
    problems = [outage] if outage else []
    can_check_offsets = broker.is_ready and members.mqtt.pods
    with ThreadPoolExecutor(1) as pool:  # a busy broker needs seconds to report its offsets
        offsets = pool.submit(findings.check_offsets, members, broker, shards) if can_check_offsets else None
        status = _check_through_members(ctx, observation, members, broker, shards)
    if offsets and (finding := offsets.result()):
        (warnings if finding.code == "unknown_fact" else problems).append(finding)
    return status._replace(
        warnings=warnings + status.warnings,
        problems=problems + status.problems,
        messages_flow=False if problems else status.messages_flow,
    )


def _check_through_members(
    ctx: ModuleContext,
    observation: Observation,
    members: Members,
    broker: Broker | None,
    shards: Sequence[Shard] | None,
) -> MqttStatus:
    """Return the findings that need the members' records. If no member answers, the health checks say why."""
    mqtt, warnings = members.mqtt, list[Reason]()
    if not mqtt.pods:
        return MqttStatus([], [])
    try:
        warnings += findings.check_broker_count(mqtt)
        warnings += findings.check_published_password(mqtt)
        warnings += findings.check_access_rules(mqtt)
        if broker or mqtt.list_brokers():
            shards = shards or list_shards(mqtt)
            warnings += _check_broker_settings(ctx, members, broker, shards) if broker else []
            warnings += findings.check_topics_have_shards(members, broker, shards)
    except PcError as error:
        warnings.append(Reason("unknown_fact", f"Cannot check the brokers and the MQTT password. {error}"))
    counts = [each.value for each in message_watch.read_failure_counters(ctx, observation).values()]
    failed_writes = message_risk.add_counts(counts) if counts else None
    warnings += message_risk.check_failed_writes(failed_writes, "since it started")
    if broker and failed_writes is None:
        warnings.append(_explain_unknown_count(broker))
    status, probe = MqttStatus(warnings, [], failed_writes=failed_writes), None
    if ctx.options.probe and not ctx.check_mode:
        probe, reason = _run_probe(ctx, observation, mqtt)
        status.problems.extend([reason] if reason else [])
        if reason is None or reason.code != "clients_not_measured":
            status = status._replace(messages_flow=reason is None)
    if broker is None or not broker.is_ready:
        return status
    return _add_broker_checks(ctx, status, broker, mqtt, probe if status.messages_flow else None)


def _check_broker_settings(
    ctx: ModuleContext, members: Members, broker: Broker, shards: Sequence[Shard]
) -> list[Reason]:
    config = read_broker_config(ctx, broker.name)
    return [
        *findings.check_new_defaults(members.container, broker, config),
        *findings.check_power_loss_protection(members, broker),
        *findings.check_placement(members, config, shards),
        *shared_subscriptions.check(members.mqtt),
    ]


def _add_broker_checks(
    ctx: ModuleContext, status: MqttStatus, broker: Broker, mqtt: MqttClient, probe: ClientProbe | None
) -> MqttStatus:
    """Return the status with the managed broker's listeners, certificate and statistics."""
    check = ListenerCheck(ctx, broker)
    check.run(mqtt, probe)
    if probe and not probe.has_topic_on(broker_names.BROKER_ID):
        text = "Cannot test the broker's own volume, because the server has put no usable test topic there."
        hint = "Watch ``broker_failed_writes``, which also counts failed writes to that volume."
        check.warnings.append(Reason("clients_not_measured", text, hint=hint))
    details: Object = {"broker_listeners": check.is_serving, "broker_certificate": check.certificate}
    details["broker_failed_topics"] = failed_topics = read_agent_metrics(ctx.kube, broker).failed_topics
    check.warnings += findings.check_failed_topics(failed_topics)
    if status.failed_writes is not None:  # the broker's metrics can be read
        pod = broker_names.get_pod_name(broker.name)
        details["broker_statistics"] = read_statistics(ctx.kube, ctx.namespace, pod, mqtt.profile)
    return status._replace(
        warnings=status.warnings + check.warnings,
        problems=status.problems + check.problems,
        messages_flow=False if check.problems else status.messages_flow,
        details=details,
    )


def _run_probe(
    ctx: ModuleContext, observation: Observation, mqtt: MqttClient
) -> tuple[ClientProbe, Reason | None]:
    """Return the stopped probe, and why its messages did not flow."""
    # Imported here, so that a status run without the probe does not load this code.
    from ...engine.clients.broker_lookup import BrokerLookup
    from ...engine.clients.probe import ClientProbe

    lookup = BrokerLookup(
        ctx.create_api_client(), ctx.namespace, ctx.name, mqtt.profile, ctx.options.mqtt_secret, mqtt.pods
    )
    probe = ClientProbe(
        lookup,
        {each.id: each.ordinal for each in observation.members},
        lambda _topic_count: PUBLISH_INTERVAL_SECONDS,
    )
    probe.start()
    try:
        return probe, _watch_probe(probe)
    finally:
        probe.stop()


def _explain_unknown_count(broker: Broker) -> Reason:
    text = (
        "Cannot tell whether the broker has failed to store messages, because the metrics of pod"
        f" {broker_names.get_pod_name(broker.name)} could not be read."
    )
    hint = f"The broker's NetworkPolicy admits only a port-forward to its metrics. {PORT_FORWARD_HINT}"
    return Reason("unknown_fact", text, hint=hint)


def _watch_probe(probe: ClientProbe) -> Reason | None:
    """Return None if messages flow twice, some seconds apart, and none is refused or misdelivered."""
    flowed_at = 0.0
    for _attempt in poll_until_timeout(MAX_SECONDS, PUBLISH_INTERVAL_SECONDS):
        status = probe.get_status(flowed_at + OBSERVATION_SECONDS)
        describe_wait(status.problem)
        if isinstance(status.failure, NoBrokerRegistered | ProbeUnusable) or (
            flowed_at and not status.problem
        ):
            break
        if not status.problem:
            flowed_at = time.monotonic()
        elif min(status.seconds_since_progress, time.monotonic() - flowed_at) > STALL_SECONDS:
            break

    problem = status.problem
    if probe.misdelivered_count:
        problem = f"The broker delivered {probe.misdelivered_count} message(s) under the wrong topic."
    elif isinstance(status.failure, NoBrokerRegistered | ProbeUnusable | ProbeDisconnected):
        return Reason("clients_not_measured", f"Cannot test whether MQTT messages flow. {problem}")
    elif refused := probe.measure(flowed_at)["refused"]:
        problem = f"The broker refused {refused} test message(s)."
    return Reason("clients_stalled", problem, hint=STALL_HINT) if problem else None
