# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a broker whose PVC is gone from starting on an empty volume unnoticed."""

from __future__ import annotations

import contextlib
from dataclasses import replace

from ..cluster.broker_names import BROKER_ID, get_pvc_name
from ..context import ModuleContext
from ..deploy.storage import leftover_volumes
from ..errors import Forbidden, Refused
from ..server.shards import format_topics
from ..volumes import used_together
from .members import Members
from .removal import describe_topics, list_topics_stored_only_on


def find_earlier_volume(ctx: ModuleContext, members: Members, name: str) -> str:
    """Return the PersistentVolume that the broker's missing PVC must get; empty for a new volume.

    :raises Refused: the messages of an earlier broker are gone, and the user has not accepted that.
    """
    registered = next((each for each in members.mqtt.list_brokers() if each.id == BROKER_ID), None)
    if registered:
        at_risk = describe_topics(members, registered)
    elif topics := list_topics_stored_only_on(members, {BROKER_ID}):
        # The heartbeat timeout ends a stopped broker's registration, but its topics stay.
        at_risk = f"broker-{BROKER_ID} stores these topics: {format_topics(each.name for each in topics)}"
    else:
        return ""
    spec = replace(
        members.spec, name=name, replicas=1, profile=replace(members.spec.profile, first_ordinal=BROKER_ID)
    )
    with contextlib.suppress(Forbidden):
        volumes = leftover_volumes.drop_replaced_volumes(ctx.kube.list_objects("PersistentVolume").items)
        volumes = used_together.prefer_volume_of_running_cluster(volumes, ctx.namespace, get_pvc_name(name))
        for leftover in leftover_volumes.find_leftover_volumes(
            spec, (), volumes, include_given_up=True
        ).values():
            return leftover.pv_name
    if f"broker-{BROKER_ID}" in ctx.params.get("discard_messages", ()):
        return ""
    raise Refused(
        "messages_at_risk",
        f"PVC {get_pvc_name(name)} is gone, and its PersistentVolume was either deleted or is not visible to"
        f" this account. MQTT messages are at risk: {at_risk}.",
        "Restore a backup. To start the broker without the MQTT messages of its lost volume, set"
        f" ``pc_discard_messages`` to broker-{BROKER_ID}.",
    )
