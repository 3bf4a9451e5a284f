# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves the topics that members store to the broker. The server can only delete and recreate them."""

from __future__ import annotations

from ...base.aliases import Object
from ...base.errors import Refused
from ...cluster.broker.managed_broker import request_restart
from ...copies.seed_options import parse_discard_messages_option
from ...engine.messages import message_placement
from ...server.shards import PROBE_TOPICS, format_topics
from ..members import Members
from ..operation import BrokerOperation
from ..runtime import lifecycle
from ..runtime.pod import require_managed_broker
from ..summary import label_steps
from . import placement, retention, topics
from .placement_findings import OPT_IN_HINT


class TopicMove(BrokerOperation):
    """Deletes the topics on the members that ``discard_messages`` names."""

    def needs_healthy_members(self) -> bool:
        """Return True, because every member must delete its shards."""
        return True

    def list_steps(self) -> list[str]:
        """Plan the deletions and the broker's restart.

        :raises Refused: members store topics and none is named, or the topics would return to the members.
        """
        ctx, members, broker = self.ctx, self.members, require_managed_broker(self.ctx)
        profile = members.spec.profile
        if not message_placement.is_wanted(
            profile, members.statefulset, message_placement.read_broker_config(ctx, broker.name)
        ):
            raise Refused(
                "messages_on_members", "Cannot move topics: new topics still go to the members.", OPT_IN_HINT
            )
        named = set(map(profile.member_id, parse_discard_messages_option(ctx))) & members.pod_by_id.keys()
        if not named:
            _raise_if_members_store_topics(members)
        moving = topics.list_topics_stored_only_on(members, named)
        if moving and not broker.is_ready:
            raise Refused(
                "clients_stalled",
                "Cannot move topics while the broker is down.",
                "Run the ``broker`` playbook with ``pc_broker_action=deploy``.",
            )

        roles = placement.plan_placement(members, is_wanted=True)
        lines = list(roles.lines)
        if moving:
            lines.append(
                "delete these topics, with their stored messages and any that arrive during the deletion:"
                f" {format_topics(each.name for each in moving)}"
            )
        if moving or broker.is_restart_due:
            lines += lifecycle.check_new_pod(ctx, broker, broker).describe()
            lines.append(lifecycle.describe_restart(broker.name))
        self._broker, self._moving, self._roles = broker, moving, roles
        return lines

    def carry_out(self) -> None:
        """Delete the topics, and restart the broker."""
        ctx, members, broker = self.ctx, self.members, self._broker
        self.changed = True
        self._roles.carry_out(ctx, members)
        if self._moving or broker.is_restart_due:
            # The restart recreates the system topics, and ends the deliveries from the deleted shards.
            request_restart(ctx.kube, broker)
            topics.delete_topics(members, self._moving)
            topics.wait_for_deletions(members, ctx.waiter)
            retention.create_permanent_topics(members)
            lifecycle.restart(ctx, members, broker)

    def describe(self, lines: list[str]) -> Object:
        """Return the summary."""
        return {"summary": label_steps(self.ctx, lines) or ["There is no topic to move."]}


def _raise_if_members_store_topics(members: Members) -> None:
    shards = [each for each in topics.list_shards(members.mqtt) if each.topic not in PROBE_TOPICS]
    stored = {
        pod: names
        for node, pod in members.pod_by_id.items()
        if (names := format_topics(each.topic for each in shards if each.replicas == (node,)))
    }
    if stored:
        raise Refused(
            "messages_at_risk",
            "Moving a topic discards its messages. "
            + " ".join(f"{pod} stores {names}." for pod, names in stored.items()),
            f"To accept that and a restart of the broker, set ``pc_discard_messages`` to {','.join(stored)}.",
        )
