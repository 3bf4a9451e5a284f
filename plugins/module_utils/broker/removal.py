# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deletes the managed broker's objects, and unregisters brokers."""

from __future__ import annotations

from ..base.aliases import Object
from ..base.errors import Refused
from ..base.wait import Waiter
from ..cluster.broker import broker_names, broker_service
from ..cluster.broker.broker_names import BROKER_ID, BROKER_LABEL, is_managed
from ..cluster.broker.managed_broker import find_managed_broker
from ..cluster.member_addresses import format_service_name
from ..engine.clients import broker_pod
from ..engine.context import ModuleContext
from ..engine.pods.pod_termination import wait_until_pods_are_gone
from ..engine.volumes.pvc_writes import PVC_KIND, delete_pvc
from ..records.names import list_possible_broker_names
from ..server import shards
from ..server.shard_calls import read_shards
from ..server.shards import RegisteredBroker
from .members import Members
from .messages import placement, topics
from .operation import BrokerOperation
from .runtime import lifecycle
from .summary import label_steps


def find_objects(ctx: ModuleContext) -> list[Object]:
    """Return the managed broker's objects in the order of deletion. Its Secrets are never deleted."""
    objects = []
    for name in list_possible_broker_names(ctx.name):
        names = (*broker_service.list_service_names(name), format_service_name(name, BROKER_ID))
        services = [("Service", each) for each in names]
        kinds = [("StatefulSet", name), *services, ("NetworkPolicy", name)]
        for kind, object_name in (*kinds, ("Service", f"{name}-headless"), ("ConfigMap", name)):
            obj = ctx.kube.get(kind, object_name, ctx.namespace)
            if obj and is_managed(obj, ctx.name):
                objects.append({**obj, "kind": kind})
    return objects


def find_pvcs(ctx: ModuleContext) -> list[Object]:
    """Return the managed broker's PVC, if it exists."""
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    names = [broker.name] if broker else list_possible_broker_names(ctx.name)
    pvcs = ctx.kube.list_objects(
        "PersistentVolumeClaim", ctx.namespace, "" if broker else f"{BROKER_LABEL}={ctx.name}"
    )
    return [pvc for pvc in pvcs.items if pvc["metadata"]["name"] in map(broker_names.get_pvc_name, names)]


def delete_objects(ctx: ModuleContext, objects: list[Object], waiter: Waiter) -> None:
    """Delete these objects. The NetworkPolicy stays for as long as the server runs."""
    for obj in objects:
        ctx.kube.delete(obj, dry_run=True)
    for obj in () if ctx.check_mode else objects:
        if obj["kind"] == PVC_KIND:
            delete_pvc(ctx.kube, obj)
        else:
            ctx.kube.delete(obj)
        if obj["kind"] == "StatefulSet":
            wait_until_pods_are_gone(ctx.kube, obj, waiter)


class Removal(BrokerOperation):
    """Unregisters the brokers that ``discard_messages`` names.

    The managed broker is deleted first. Any other broker must already be stopped.
    """

    def needs_healthy_members(self) -> bool:
        """Return True, because a removal repairs nothing."""
        return True

    def list_steps(self) -> list[str]:
        """Plan the deletions.

        :raises Refused: the option names no broker, or names one that still runs.
        """
        ctx, members = self.ctx, self.members
        registered = members.mqtt.list_brokers()
        named = set(filter(None, map(str.strip, ctx.options.discard_messages)))
        objects = [*find_objects(ctx), *find_pvcs(ctx)]
        is_valid = named and all(name.removeprefix("broker-").isdecimal() and "-" in name for name in named)
        if not is_valid and (registered or objects):
            losses = " ".join(f"{_describe_topics(members, broker)}." for broker in registered)
            hint = (
                f"List the brokers to remove in ``pc_discard_messages``, such as broker-{BROKER_ID}. This"
                " confirms that their messages may be lost."
            )
            hint += (
                " Use the broker names from the error, not pod names. If you run one of these brokers"
                " yourself, stop it first."
            )
            raise Refused("messages_at_risk", f"Removing a broker discards its messages. {losses}", hint)

        leaving = [broker for broker in registered if f"broker-{broker.id}" in named]
        objects = objects if f"broker-{BROKER_ID}" in named else []
        managed = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
        for broker in leaving:
            if not (managed and objects and broker.id == BROKER_ID):
                _check_stopped(members, broker)
        undo = (
            placement.plan_placement(members, is_wanted=False)
            if f"broker-{BROKER_ID}" in named
            else placement.PlacementPlan()
        )
        self._objects, self._leaving, self._undo = objects, leaving, undo
        return [
            *([lifecycle.describe_restart(managed.name, "delete")] if managed and objects else []),
            *(f"delete {obj['kind']} {obj['metadata']['name']}" for obj in objects),
            *(
                f"unregister a broker and delete its topics: {_describe_topics(members, broker)}"
                for broker in leaving
            ),
            *undo.lines,
        ]

    def carry_out(self) -> None:
        """Delete the managed broker, and then unregister the brokers."""
        delete_objects(self.ctx, self._objects, self.ctx.waiter)
        topics.unregister_with_topics(self.members, {each.id for each in self._leaving})
        # Last, because the members' agents act while a broker is registered.
        self._undo.carry_out(self.ctx, self.members)

    def describe(self, lines: list[str]) -> Object:
        """Return the summary."""
        return {"summary": label_steps(self.ctx, lines) or ["No such broker exists."]}


def _describe_topics(members: Members, broker: RegisteredBroker) -> str:
    """Return a clause that names a broker and the topics on its volume."""
    mqtt = members.mqtt
    listed = read_shards(mqtt.kube, mqtt.namespace, mqtt.pods[0], mqtt.profile)
    names = (
        "unknown"
        if listed is None
        else shards.format_topics(s.topic for s in listed if s.leader == broker.id)
    )
    return f"{broker} stores these topics: {names or 'none'}"


def _check_stopped(members: Members, broker: RegisteredBroker) -> None:
    """Raise Refused if the broker runs, because it would register again, or if it is also a member."""
    if broker.id in map(members.spec.profile.member_id, members.spec.ordinals):
        hint = "Keep that broker, and remove its name from ``pc_discard_messages``."
        raise Refused("messages_at_risk", f"Cannot unregister {broker}: it is also a raft member.", hint)
    namespace = broker_pod.get_namespace_of_host(broker.address, members.spec.namespace)
    if broker_pod.find_pod(broker.address, members.mqtt.kube.list_objects("Pod", namespace).items):
        hint = "Stop that broker first, for example by scaling its StatefulSet down."
        raise Refused("messages_at_risk", f"Cannot unregister {broker}: it is still running.", hint)
