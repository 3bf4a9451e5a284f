# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives the broker a fixed address, in the way that ``render.member_services`` describes for the members.

A subscription, a new topic and a disconnect take effect only when a member sends the broker an update.
A member drops that update if a DNS cache still has the address of the broker's previous pod.
"""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..base.errors import Forbidden, InvalidObject, Refused
from ..cluster.broker.broker_names import BROKER_ID, BrokerSettings
from ..engine.context import ModuleContext
from ..k8s.rbac import table
from ..render import member_dns, member_services
from ..render.broker.render import BrokerObjects
from ..render.changes import ObjectChange
from ..render.settings import ClusterSpec
from ..render.writes import apply_changes
from .members import Members
from .plan import dry_run_object


class AddressPlan(t.NamedTuple):
    """The Service to which the broker's DNS name resolves. Without one, the name has the pod's address."""

    broker: ClusterSpec  # with the broker's name
    service: ObjectChange | None = None
    needs_record: bool = False

    def describe(self) -> list[str]:
        """Return the lines for the plan."""
        if not self.service:
            return []
        action, name = self.service.action, self.service.desired["metadata"]["name"]
        return [
            *([f"{action} Service {name}"] if action != "unchanged" else ()),
            *([f"point the broker's DNS name at Service {name}"] if self.needs_record else ()),
        ]

    def carry_out(self, ctx: ModuleContext) -> None:
        """Write the Service and the DNS record. The headless Service must exist."""
        if not self.service:
            return
        apply_changes(ctx.kube, [self.service], force=True)
        if self.needs_record:
            desired = self.service.desired
            service = ctx.kube.get("Service", desired["metadata"]["name"], ctx.namespace) or ctx.kube.create(
                desired
            )
            member_dns.remove_selector(ctx.kube, self.broker)
            member_dns.write_dns_records(ctx.kube, self.broker, {BROKER_ID: service}, is_switching=False)


def plan_address(ctx: ModuleContext, members: Members, settings: BrokerSettings) -> AddressPlan:
    """Plan a fixed address if the members have fixed addresses. An obstacle causes only a warning."""
    spec, broker = members.spec, replace(members.spec, name=settings.name)
    if not member_dns.read_addresses(ctx.kube, spec, ()).uses_services:
        return AddressPlan(broker)
    desired = BrokerObjects(spec, members.statefulset, settings).build_address_service()
    try:
        service = dry_run_object(ctx.kube, desired, spec.name, adopt=False)
        needs_record = (
            not service.current or not member_dns.read_addresses(ctx.kube, broker, [BROKER_ID]).are_stable
        )
        if needs_record:
            ctx.require_permissions(table.FIX_ADDRESSES)
            endpoints = member_services.build_endpoints(broker, {BROKER_ID: service.dry_run_result}, False)
            ctx.kube.apply(endpoints, dry_run=True, force=True)
    except (Forbidden, InvalidObject, Refused) as error:
        ctx.warnings.append(
            "restart_stalls_clients: The broker has no fixed address, so a new pod can keep MQTT clients"
            f" waiting for 30 seconds longer. {error}"
        )
        return AddressPlan(broker)
    return AddressPlan(broker, service, needs_record)
