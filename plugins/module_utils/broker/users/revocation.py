# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether the broker must restart, because a client may use credentials that are no longer valid.

The broker checks a password only when a client connects, and has no call that disconnects a client. The
restart is recorded as due before the credentials change, so that a killed run cannot lose it. The record is
withdrawn once the broker has shown that it rejects the credentials, and that no client has used them.
"""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Iterator

from ...base.run_guard import sleep
from ...base.wait import describe_wait
from ...cluster.broker.broker_names import RESTART_ANNOTATION
from ...cluster.broker.managed_broker import Broker, find_managed_broker, patch_statefulset, request_restart
from ...engine.context import ModuleContext
from ...server.mqtt_records import TENANT
from ...server.shards import format_topics
from ..members import Members
from .connections import NoAnswer, find_connected_users, read_cached_users

CACHE_SECONDS = 10
LOGIN_SECONDS = 1  # the broker lists a client only some time after it has checked the password


def explain_restart(members: Members, broker: Broker | None, names: Collection[str]) -> str:
    """Return a clause that says why revoking these users needs a restart; empty if it does not."""
    if not (names and broker and broker.pod):
        return ""
    try:
        connected = find_connected_users(members, broker.name, names)
    except NoAnswer as error:
        return f"a client may be connected with the old credentials, and {error}"
    return f"a client is connected as {format_topics(sorted(connected))}" if connected else ""


@contextlib.contextmanager
def revoke(ctx: ModuleContext, members: Members, names: Collection[str]) -> Iterator[None]:
    """Let the block revoke these users' credentials. Afterwards, a restart is due if it is needed."""
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name) if names else None
    if names and broker is None and members.mqtt.list_brokers():
        ctx.warnings.append(
            f"broker_outdated: Clients of the MQTT users {format_topics(sorted(names))} stay connected with"
            " their old credentials until you restart your own broker."
        )
    if broker is None or broker.is_restart_due or not broker.statefulset["spec"]["replicas"]:
        yield
        return
    request_restart(ctx.kube, broker)
    yield
    cause = _wait_for_cache(ctx, members, broker, names) or explain_restart(members, broker, names)
    if cause:
        ctx.log(f"the broker must restart, because {cause}")
    else:
        patch_statefulset(ctx.kube, broker, {RESTART_ANNOTATION: None}, {})


def _wait_for_cache(ctx: ModuleContext, members: Members, broker: Broker, names: Collection[str]) -> str:
    """Wait until the broker has the members' version of these users. Return a clause if it does not."""
    for _attempt in ctx.waiter.poll(0.5, CACHE_SECONDS):
        stored = {user.name: user.created_at for user in members.mqtt.list_users() if user.tenant == TENANT}
        try:
            cached = read_cached_users(members, broker.name)
        except NoAnswer as error:
            return str(error)
        if all(cached.get(name) == stored.get(name) for name in names):
            sleep(LOGIN_SECONDS)
            return ""
        describe_wait("The broker still accepts the old credentials.")
    return "the broker still accepts the old credentials"
