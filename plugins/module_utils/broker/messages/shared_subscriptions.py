# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks and repairs the assignment of shared subscriptions to the managed broker.

A failure is only a warning, because it must not keep the broker from serving its other clients.
"""

from __future__ import annotations

import contextlib
import dataclasses
import secrets
from collections.abc import Iterator

from ...base.aliases import Object
from ...base.errors import PcError, Refused
from ...base.reasons import get_rule
from ...cluster.broker.broker_names import BROKER_ID
from ...cluster.broker.managed_broker import find_managed_broker
from ...cluster.model import Reason
from ...engine.context import ModuleContext
from ...engine.operation import run_operation
from ...server import shards
from ...server.mqtt_calls import MqttClient
from ...server.protocol import GrpcCall
from ...server.share_groups import (
    LOW_CAPACITY,
    GroupPlan,
    build_group_request,
    build_placeholder_row,
    read_plans,
)
from ..bulk_writes import write_all
from ..members import Members
from ..operation import BrokerOperation
from ..summary import show_steps

RAFT_GROUP = "data_0"
CATCH_UP_SECONDS = 20.0  # short, because the broker can be restarted while a member is down
MAX_ROUNDS = 8  # a repair needs two, unless clients create groups meanwhile
FULL_HINT = (
    "The members store too many shared groups to reserve the broker for more. Let clients reuse their group"
    " names. RobustMQ deletes a group 7 days after its last message."
)
LATER_REPAIR_LINE = "afterwards, reserve the broker for shared subscriptions again if that is necessary"


def check(mqtt: MqttClient) -> list[Reason]:
    """Return the warnings about shared subscriptions that get no messages, now or soon."""
    texts, plans = [], _read_plans(mqtt)
    for plan in plans:
        if plan.unserved:
            texts.append(
                "These shared subscriptions get no messages, because they are assigned to a member or to no"
                f" node: {plan.format_unserved()}."
            )
        if plan.capacity < LOW_CAPACITY:
            texts.append(
                f"The broker is reserved for {plan.capacity} more shared subscriptions{plan.tenant_suffix}."
                " RobustMQ assigns most further ones to members, which deliver no messages."
            )
    hint = FULL_HINT if any(plan.is_full for plan in plans) else ""
    return [Reason("share_groups_at_risk", " ".join(texts), hint=hint)] if texts else []


def describe_repair(ctx: ModuleContext, members: Members) -> list[str]:
    """Return the plan's lines for ``repair``."""
    with _warn_on_error(ctx):
        return [line for plan in _read_plans(members.mqtt) for line in plan.describe()]
    return []


def reserve_for_new_broker(ctx: ModuleContext, members: Members) -> None:
    """Create the placeholders before the broker registers, so that its first clients find them."""
    with _warn_on_error(ctx):
        if not members.mqtt.list_brokers():
            _write(ctx, members, _build_placeholders(_read_plans(members.mqtt)))


def repair(ctx: ModuleContext, members: Members) -> None:
    """Assign all shared subscriptions to the registered broker, and reserve the broker for new ones."""
    with _warn_on_error(ctx):
        if not any(_repair_once(ctx, members) for _round in range(MAX_ROUNDS)):
            raise Refused("share_groups_at_risk", "RobustMQ keeps assigning them to members.")


def repair_after_membership_change(ctx: ModuleContext, result: Object) -> Object:
    """Run ``repair`` if it is needed, and return the operation's result.

    A new member has no placeholders, and the server gives those of a removed member to the broker.
    """
    if result.get("state") not in ("done", "planned") or not shards.has_message_storage(ctx.profile):
        return result
    with _warn_on_error(ctx):
        if not find_managed_broker(ctx.kube, ctx.namespace, ctx.name):
            return result
        if ctx.check_mode and result["changed"]:  # the steps depend on the members after the change
            show_steps(ctx, [LATER_REPAIR_LINE])
        elif run_operation(_Repair(ctx))["changed"]:
            return {**result, "changed": True}
    return result


class _Repair(BrokerOperation):
    def list_steps(self) -> list[str]:
        return describe_repair(self.ctx, self.members) if self.members.mqtt.list_brokers() else []

    def carry_out(self) -> None:
        repair(self.ctx, self.members)


def _read_plans(mqtt: MqttClient) -> list[GroupPlan]:
    return read_plans(mqtt.read_list, BROKER_ID)


def _repair_once(ctx: ModuleContext, members: Members) -> bool:
    """Make the next writes. Return True if there were none left."""
    plans = _read_plans(members.mqtt)
    if placeholders := _build_placeholders(plans):
        _write(ctx, members, placeholders)
        return False
    for plan in plans:
        _write(ctx, members, [[build_group_request("Delete", *each[:2])] for each in plan.to_delete])
        _write(ctx, members, [[build_group_request("Create", plan.tenant, name)] for name in plan.unserved])
    return not any(plan.describe() for plan in plans)


def _build_placeholders(plans: list[GroupPlan]) -> list[list[GrpcCall]]:
    return [
        build_placeholder_row(plan, secrets.token_hex(6))
        for plan in plans
        for _row in range(plan.missing_rows)
    ]


def _write(ctx: ModuleContext, members: Members, sequences: list[list[GrpcCall]]) -> None:
    def write_in_order(mqtt: MqttClient, calls: list[GrpcCall]) -> None:
        for call in calls:
            mqtt.write(call)

    waiter = dataclasses.replace(ctx.waiter, timeout_seconds=CATCH_UP_SECONDS)
    write_all(members, waiter, RAFT_GROUP, write_in_order, sequences)


@contextlib.contextmanager
def _warn_on_error(ctx: ModuleContext) -> Iterator[None]:
    try:
        yield
    except PcError as error:
        if get_rule(error.reason).control_lost:
            raise
        ctx.warnings.append(
            f"share_groups_at_risk: Cannot assign shared subscriptions to the broker. {error}"
        )
