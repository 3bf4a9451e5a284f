# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks of an offline upgrade that ask the servers. Each raises Refused if it fails."""

from __future__ import annotations

import contextlib
import secrets
import time

from ...base.errors import Forbidden, Refused, TimedOut, Unreachable, raise_first
from ...base.run_guard import sleep
from ...base.wait import describe_wait
from ...broker.members import Members
from ...broker.messages.offsets import RETRY_SECONDS, list_shortened_topics
from ...broker.users.login import plan_login
from ...cluster.broker.managed_broker import Broker
from ...cluster.model import Observation
from ...engine.clients import broker_pod
from ...engine.clients.model import BrokerLogin, ProbeFailure
from ...engine.clients.mqtt_connection import MqttConnection
from ...engine.context import ModuleContext
from ...engine.observers import create_observer
from ...records.manifest import Manifest
from ...server.listeners import MQTT
from ...server.protocol import MalformedReply
from ...server.shards import format_topics
from ..restore.record_check import find_missing_records
from ..upgrade.stage import observe_health_after_transient_problems

POLL_SECONDS = 0.2


def raise_if_own_broker_runs(ctx: ModuleContext, members: Members) -> None:
    """Check that no registered broker has a running pod. This is for a cluster without a managed broker."""
    for broker in members.mqtt.list_brokers():
        with contextlib.suppress(Forbidden):  # the plan asks the user to stop such a broker
            namespace = broker_pod.get_namespace_of_host(broker.address, ctx.namespace)
            if broker_pod.find_pod(broker.address, ctx.kube.list_objects("Pod", namespace).items):
                text = f"Cannot upgrade offline while {broker} runs, which this collection does not manage."
                hint = (
                    "Stop that broker, and repeat this run. Afterwards, start the broker with the new image."
                )
                raise Refused("offline_upgrade_needed", text, hint)


def wait_until_log_is_applied(ctx: ModuleContext) -> None:
    """Wait until every member has applied every entry. The new image may be unable to apply an old one."""
    observer, text = create_observer(ctx), "Not every member has applied the whole raft log."
    pods = [member.pod.name for member in observer.observe().members if member.pod]
    for _attempt in ctx.waiter.poll(POLL_SECONDS):
        describe_wait(text)
        statuses = [observer.read_raft_status(pod)[0] or {} for pod in pods]
        indexes = {
            (group, index)
            for status in statuses
            for group, view in status.items()
            for index in (view.applied, view.last_log)
        }
        if statuses and all(len(status) == len(indexes) for status in statuses):
            return
    raise TimedOut(text, "Stop everything else that writes to the members, and repeat this run.")


def check_records(ctx: ModuleContext, observation: Observation, manifest: Manifest) -> None:
    """Check that every member has the backup's users, topics, sessions and other records."""
    pods = {member.ordinal: f"{ctx.name}-{member.ordinal}" for member in observation.members}
    raise_first(
        [
            each.to_error()
            for each in find_missing_records(ctx.kube, ctx.namespace, ctx.profile, pods, manifest)
        ]
    )


def check_broker(ctx: ModuleContext, members: Members, broker: Broker, earlier: Manifest) -> None:
    """Check that a broker without clients accepts the superuser, and has an earlier backup's messages."""
    pod, login = (broker.pod or {})["metadata"], plan_login(members).login
    target = BrokerLogin(
        ctx.namespace, pod["name"], pod["uid"], MQTT.closed_port, login.username, login.password
    )
    for _attempt in ctx.waiter.poll(POLL_SECONDS, RETRY_SECONDS):
        try:
            with MqttConnection(target, secrets.token_hex(8)) as connection:
                connection.connect(ctx.kube)
            if not (topics := list_shortened_topics(members.mqtt, pod["name"], earlier.broker_offsets)):
                return
            code, text = (
                "storage_format_moved",
                f"The new broker is missing messages of {format_topics(topics)}.",
            )
        except (ProbeFailure, Refused, Unreachable, MalformedReply) as error:
            code, text = "clients_stalled", f"The new broker does not serve a test client. {error}"
        describe_wait(text)
    raise Refused(code, text)


def check_members_stay_healthy(ctx: ModuleContext, first: Observation, since: float) -> None:
    """Wait for the rest of ``stable_seconds``, and check that the members of ``first`` still run.

    :param since: the ``time.monotonic`` of that observation.
    """
    sleep(max(0.0, since + ctx.options.stable_seconds - time.monotonic()))
    latest, health = observe_health_after_transient_problems(ctx, records_installs=False)
    raise_first([reason.to_error() for reason in health.reasons])
    for before, after in zip(first.members, latest.members, strict=True):
        if (
            before.pod
            and after.pod
            and after.pod.uid == before.pod.uid
            and after.pod.restart_count > before.pod.restart_count
        ):
            raise Refused(
                "pod_crashing", f"The server in pod {after.pod.name} has restarted: {after.pod.last_exit}."
            )
