# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans and changes how long the broker keeps messages."""

from __future__ import annotations

import secrets
import typing as t

from ...base.errors import Refused
from ...base.spelling.durations import SECONDS, convert_duration, format_seconds
from ...cluster.broker.managed_broker import Broker
from ...engine.context import ModuleContext
from ...server import mqtt_records, retention
from ...server.command import list_duties
from ...server.duties import MESSAGE_RETENTION
from ...server.retention import DEFAULT_SECONDS
from ..members import Members
from .placement_findings import OPT_IN_HINT


class RetentionPlan(t.NamedTuple):
    """The stored and the desired retention."""

    stored_seconds: int
    seconds: int
    needs_duty: bool = False  # the broker must restart, because its pod cannot apply the retention

    def describe(self) -> list[str]:
        """Return the plan lines."""
        old_seconds = DEFAULT_SECONDS if self.needs_duty else self.stored_seconds
        if self.seconds == old_seconds:
            return []
        line = f"keep messages for {format_seconds(self.seconds)} instead of {format_seconds(old_seconds)}"
        loss = ", which permanently deletes older messages, even undelivered ones"
        return [line + loss if self.seconds < old_seconds else line]

    def summarize(self) -> list[str]:
        """Return the summary's line about a retention that is not the default."""
        line = f"The broker deletes messages after {format_seconds(self.seconds)}."
        return [line] if self.seconds != DEFAULT_SECONDS else []

    def carry_out(self, members: Members) -> None:
        """Store the retention, which the broker's agent reads every minute."""
        if self.seconds != self.stored_seconds:
            members.mqtt.write(retention.build_write_request(members.spec.profile, self.seconds))


def decide_retention(
    stored_seconds: int, option: str | None, broker: Broker | None, is_on_broker: bool
) -> RetentionPlan:
    """Return the plan. Without the option, the stored retention stays.

    :param is_on_broker: new topics go to the broker alone.
    :raises Refused: the option shortens the retention, and members would keep the messages.
    """
    seconds = convert_duration("message_retention", option, SECONDS) if option else stored_seconds
    if seconds < stored_seconds and not is_on_broker:
        raise Refused(
            "messages_on_members",
            "Cannot shorten the message retention: new topics go to the members or have several replicas,"
            " and members always keep messages for 7 days.",
            f"Unset ``pc_broker_message_retention``, or store topics on the broker alone. {OPT_IN_HINT}",
        )
    lacks_duty = broker is not None and MESSAGE_RETENTION not in list_duties(broker.container)
    return RetentionPlan(stored_seconds, seconds, is_on_broker and lacks_duty and seconds < DEFAULT_SECONDS)


def read_stored_seconds(members: Members) -> int:
    """Return the retention that the members store."""
    request = retention.build_read_request(members.spec.profile)
    return retention.parse_seconds(members.mqtt.read_list(request, bytes))


def plan_retention(
    ctx: ModuleContext, members: Members, broker: Broker | None, is_on_broker: bool
) -> RetentionPlan:
    """Return the plan for the option ``message_retention``, and warn if new topics would ignore it."""
    plan = decide_retention(read_stored_seconds(members), ctx.options.message_retention, broker, is_on_broker)
    cause = members.image_facts.explain_unusable_duty(members.container["image"], MESSAGE_RETENTION)
    if cause and plan.seconds < plan.stored_seconds:
        hint = "Unset ``pc_broker_message_retention``."
        raise Refused("config_other_version", f"Cannot shorten the message retention: {cause}", hint)
    if plan.seconds < DEFAULT_SECONDS and not is_on_broker:
        ctx.warnings.append(
            "messages_on_members: Topics that members store keep their messages for 7 days, not for the"
            f" {format_seconds(plan.seconds)} of pc_broker_message_retention."
        )
    return plan


def create_permanent_topics(members: Members) -> None:
    """Create the missing topics of retained messages and wills. The broker would give them 7 days."""
    mqtt = members.mqtt
    if not mqtt.is_placement_on_broker():
        return
    for name in retention.PERMANENT_TOPICS:
        request = mqtt_records.build_request("ListTopic", mqtt_records.TENANT, name)
        if all(topic.name != name for topic in mqtt.read_list(request, mqtt_records.decode_topic)):
            topic_id, now = secrets.token_hex(10), int(mqtt.kube.now())
            mqtt.write(retention.build_permanent_topic_request(name, topic_id, now))
