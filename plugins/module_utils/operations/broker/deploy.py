# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The action ``deploy``."""

from __future__ import annotations

from ...base.aliases import Object
from ...base.errors import Refused
from ...broker import plan
from ...broker.deployment import Deployment
from ...broker.members import Members
from ...broker.storage.growth import parse_size
from ...broker.summary import label_steps
from ...cluster.broker import broker_names
from ...cluster.broker.broker_names import BrokerSettings
from ...cluster.broker.managed_broker import find_managed_broker, read_broker, read_settings
from ...cluster.health import sizing
from ...engine.context import ModuleContext
from ...engine.network_test import run as enforcement
from ...k8s.option_validation import validate_resources
from ...records.names import list_possible_broker_names
from ...render.broker.config import list_unauthenticated_ports


class Deploy(Deployment):
    """Deploys the broker that the module's options describe, and tests the NetworkPolicies."""

    def needs_healthy_members(self) -> bool:
        """Return False if the broker serves no subscriptions, because this run may repair that."""
        broker = find_managed_broker(self.ctx.kube, self.ctx.namespace, self.ctx.name)
        self._is_repair = broker is not None and not broker.has_subscriptions
        return not self._is_repair

    def list_steps(self) -> list[str]:
        """Apply the module's options to the broker's settings, and plan the deployment."""
        ctx = self.ctx
        self.settings, self._is_new = _read_desired_settings(ctx, self.members)
        self.overrides, self.adopts = ctx.options.config or {}, ctx.options.adopt
        self.size = parse_size("storage_size", ctx.options.storage_size)
        return super().list_steps()

    def check_steps(self) -> None:
        """Test the members' NetworkPolicy before a first broker, and test the image."""
        if self._is_new:
            self._tests = enforcement.check_members(
                self.ctx, self.members.spec.profile, self.members.statefulset
            )
        super().check_steps()

    def carry_out(self) -> None:
        """Deploy the broker. A first broker's NetworkPolicy is tested meanwhile."""
        if not self._is_new:
            super().carry_out()
            return
        ctx, members, name = self.ctx, self.members, self.settings.name
        with enforcement.check_broker_during_start(
            ctx,
            members.spec.profile,
            members.statefulset,
            name,
            lambda: _read_guarded_ports(ctx, members, name),
        ):
            super().carry_out()

    def describe(self, lines: list[str]) -> Object:
        """Test the policies whose rules have changed, and return the keys for the result."""
        ctx, result = self.ctx, super().describe(lines)
        tests = self._tests if self._is_new else []
        with enforcement.only_warn(ctx, self._is_repair):
            tests += _test_network_policies(
                ctx, self.members, self.settings.name, has_tested_members=self._is_new
            )
        return {**result, "summary": result["summary"] + (label_steps(ctx, tests) if ctx.check_mode else [])}


def _read_desired_settings(ctx: ModuleContext, members: Members) -> tuple[BrokerSettings, bool]:
    """Return the broker's settings with the module's options applied, and whether the broker is new."""
    params = ctx.options
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    name = broker.name if broker else _choose_name(ctx, members)
    plan.check_no_other_broker(members, name)
    broker = broker or read_broker(ctx.kube, ctx.namespace, name)
    if broker and broker.statefulset["spec"]["replicas"] > 1:
        raise Refused(
            "brokers_several",
            f"StatefulSet {name} has several replicas, but only one broker may run. With more, MQTT clients"
            " can receive other clients' messages.",
        )

    settings = read_settings(ctx.kube, ctx.namespace, name)
    settings = settings._replace(tls_secret=params.tls_secret or settings.tls_secret)
    settings = plan.apply_expose_option(ctx.kube, settings, params.expose, params.service_type or "")
    if params.resources:
        resources = validate_resources("resources", params.resources)
        if sizing.get_memory_limit_bytes(resources) != sizing.get_memory_limit_bytes(
            dict(settings.resources)
        ):
            sizing.reject_limit_below_idle_use(sizing.BROKER, members.spec.profile, resources)
        settings = settings._replace(resources=resources)
    return settings, broker is None


def _test_network_policies(
    ctx: ModuleContext, members: Members, name: str, has_tested_members: bool
) -> list[str]:
    """Test the policies whose rules have changed, and return the lines for the plan."""
    profile = members.spec.profile
    lines = [] if has_tested_members else enforcement.check_members(ctx, profile, members.statefulset)
    ports = _read_guarded_ports(ctx, members, name)
    return lines + enforcement.check_broker(ctx, profile, members.statefulset, name, ports)


def _read_guarded_ports(ctx: ModuleContext, members: Members, name: str) -> tuple[int, ...]:
    return list_unauthenticated_ports(
        members.spec.profile, read_settings(ctx.kube, ctx.namespace, name).config
    )


def _choose_name(ctx: ModuleContext, members: Members) -> str:
    """Return the name under which a broker of this cluster has registered, or else a new broker's name."""
    names = list_possible_broker_names(ctx.name)
    pods = {broker.address.partition(".")[0] for broker in members.mqtt.list_brokers()}
    return next((name for name in names if broker_names.get_pod_name(name) in pods), names[0])
