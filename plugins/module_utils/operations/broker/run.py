# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements the module ``pc_broker``."""

from __future__ import annotations

import time
import typing as t

from ...base.aliases import Object
from ...base.errors import BadInput, Refused
from ...broker import findings, plan, removal
from ...broker.deployment import Deployment, find_tls_secret, try_image
from ...broker.members import Members, read_members
from ...broker.messages import shared_subscriptions
from ...broker.messages.topic_move import TopicMove
from ...broker.operation import BrokerOperation
from ...broker.runtime import dead_node, last_working, lifecycle
from ...broker.runtime.pod import require_managed_broker
from ...broker.runtime.precautions import plan_precautions
from ...broker.storage.growth import parse_size
from ...broker.storage.volume import plan_volume
from ...broker.summary import describe_login, label_steps
from ...broker.users import disconnect
from ...broker.users.login import plan_login
from ...broker.users.user_store import record_users
from ...cluster import broker_names, certificate, sizing
from ...cluster.broker_names import BrokerSettings
from ...cluster.managed_broker import find_managed_broker, read_broker, read_settings
from ...cluster.model import Reason
from ...cluster.nodes import power_off
from ...engine.context import ModuleContext
from ...engine.lock import raise_if_restore_unfinished
from ...engine.network_test import run as enforcement
from ...engine.operation import run_operation
from ...k8s.option_validation import validate_resources
from ...migrate.layout_1 import is_broker_restart_needed
from ...records.names import list_possible_broker_names
from ...render import active_config, node_address
from ...render.broker.config import find_missing_defaults, list_unauthenticated_ports
from ...server.pod_scripts import LOST_WRITES, get_scripts
from ...server.retention import DEFAULT_SECONDS

UNREAD_VARIABLES_NOTE = "The declared MQTT users and the broker's settings were neither read nor changed."


def run_action(ctx: ModuleContext) -> Object:
    """Carry out the option ``action``, and return the module's result."""
    operation = (_DeadNodeRelease if ctx.params["node_off"] else ACTIONS[ctx.params["action"]])(ctx)
    result = run_operation(operation)
    concerns = [reason.to_dict("code", "message") for reason in _list_warnings(operation.members)]
    return {**result, "concerns": concerns}


class _Deploy(Deployment):
    """Deploys the broker that the module's options describe, and tests the NetworkPolicies."""

    def needs_healthy_members(self) -> bool:
        broker = find_managed_broker(self.ctx.kube, self.ctx.namespace, self.ctx.name)
        self._is_repair = broker is not None and not broker.has_subscriptions
        return not self._is_repair

    def list_steps(self) -> list[str]:
        ctx = self.ctx
        self.settings, self._is_new = _read_desired_settings(ctx, self.members)
        self.overrides, self.adopts = ctx.params["config"], ctx.params["adopt"]
        self.size = parse_size(ctx, "storage_size")
        return super().list_steps()

    def check_steps(self) -> None:
        if self._is_new:
            self._tests = enforcement.check_members(
                self.ctx, self.members.spec.profile, self.members.statefulset
            )
        super().check_steps()

    def describe(self, lines: list[str]) -> Object:
        ctx, result = self.ctx, super().describe(lines)
        tests = self._tests if self._is_new else []
        with enforcement.only_warn(ctx, self._is_repair):
            tests += _test_network_policies(
                ctx, self.members, self.settings.name, has_tested_members=self._is_new
            )
        return {**result, "summary": result["summary"] + (label_steps(ctx, tests) if ctx.check_mode else [])}


def _read_desired_settings(ctx: ModuleContext, members: Members) -> tuple[BrokerSettings, bool]:
    """Return the broker's settings with the module's options applied, and whether the broker is new."""
    params = ctx.params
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
    settings = settings._replace(tls_secret=params["tls_secret"] or settings.tls_secret)
    settings = plan.apply_expose_option(ctx.kube, settings, params["expose"], params["service_type"] or "")
    if params["resources"]:
        resources = validate_resources("resources", params["resources"])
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
    ports = list_unauthenticated_ports(profile, read_settings(ctx.kube, ctx.namespace, name).config)
    return lines + enforcement.check_broker(ctx, profile, members.statefulset, name, ports)


def _choose_name(ctx: ModuleContext, members: Members) -> str:
    """Return the name under which a broker of this cluster has registered, or else a new broker's name."""
    names = list_possible_broker_names(ctx.name)
    pods = {broker.address.partition(".")[0] for broker in members.mqtt.list_brokers()}
    return next((name for name in names if broker_names.get_pod_name(name) in pods), names[0])


class _Restart(BrokerOperation):
    """Restarts the broker with its current settings."""

    def list_steps(self) -> list[str]:
        ctx, members = self.ctx, self.members
        broker = self._broker = require_managed_broker(ctx)
        if ctx.check_mode:
            lifecycle.prepare_start(ctx, members, broker)
        files = last_working.read_files(ctx, broker)
        if broker.is_ready:  # otherwise a failed start returns to the last working certificate
            certificate.check_secret(
                last_working.get_mounted_tls_secret(broker.template), find_tls_secret(ctx, broker, [])
            )
        self._precautions = plan_precautions(ctx, broker, broker, files, needs_start=True)
        fit = lifecycle.check_new_pod(ctx, broker, broker)
        finding = findings.check_offsets(members, broker) if broker.is_ready else None
        self._skips_messages = finding is not None and finding.code != "unknown_fact"
        return [
            *fit.describe(),
            *self._precautions.describe(),
            *(["move the consumer offsets back to the last stored messages"] if self._skips_messages else []),
            lifecycle.describe_restart(broker.name),
            *shared_subscriptions.describe_repair(ctx, members),
        ]

    def check_steps(self) -> None:
        self.members, trial_lines = try_image(
            self.ctx, self.members, self._broker, self._broker, DEFAULT_SECONDS
        )
        self.steps[:0] = trial_lines

    def carry_out(self) -> None:
        ctx, broker = self.ctx, self._broker
        self._precautions.carry_out(ctx, self.members, has_bash=bool(get_scripts(broker.container)))
        if self._skips_messages:
            lifecycle.request_offset_check(ctx.kube, broker)
        lifecycle.restart(ctx, self.members, broker)

    def describe(self, lines: list[str]) -> Object:
        return {"summary": [*label_steps(self.ctx, lines), UNREAD_VARIABLES_NOTE]}


class _DeadNodeRelease(BrokerOperation):
    """Starts the broker on another node. The members are read last, because the taint also frees them."""

    def observe(self) -> None:
        ctx = self.ctx
        self._node, self._started_at = ctx.params["node_off"], time.monotonic()
        raise_if_restore_unfinished(ctx)
        if ctx.params["action"] not in ("deploy", "restart"):
            hint = "Unset ``pc_node_off`` or ``pc_broker_action``."
            raise BadInput(
                "node_off", self._node, f"the action {ctx.params['action']} does not use it.", hint
            )
        self._broker = require_managed_broker(ctx)

    def list_steps(self) -> list[str]:
        broker = self._broker
        lines = dead_node.plan_release(self.ctx, broker, self._node)
        self._has_lost_power = bool(lines)
        if lines or broker.is_restart_due or not (broker.is_ready and broker.has_subscriptions):
            lines.append(f"start pod {broker_names.get_pod_name(broker.name)}")
        if self.ctx.check_mode or not lines:
            self.members = read_members(self.ctx, must_be_healthy=False)
        if self.ctx.check_mode:
            lines += plan_volume(self.ctx, self.members, broker.name, broker).describe()
        return lines

    def carry_out(self) -> None:
        ctx, broker = self.ctx, self._broker
        if self._has_lost_power and LOST_WRITES not in get_scripts(broker.container):
            lifecycle.request_offset_check(ctx.kube, broker)
        dead_node.taint_node(ctx, broker, self._node, self._started_at)
        self.changed = True
        dead_node.remove_pod(ctx, broker.name, self._node)

        self.members = read_members(ctx, must_be_healthy=False)
        broker = require_managed_broker(ctx)
        volume = plan_volume(ctx, self.members, broker.name, broker)
        self.steps += volume.describe()
        if volume.describe() or broker.is_restart_due or broker.needs_offset_check:
            lifecycle.restart(ctx, self.members, broker, volume)
        else:
            lifecycle.finish_start(ctx, self.members, broker.name)

    def describe(self, lines: list[str]) -> Object:
        notes = [UNREAD_VARIABLES_NOTE, power_off.describe_taint_removal(self._node)]
        if len(self.members.mqtt.pods) < self.members.spec.replicas:
            notes.append("A member is down too. The ``status`` playbook says how to repair it.")
        return {"summary": [*label_steps(self.ctx, lines), *notes]}


class _ProbeAddition(BrokerOperation):
    """Gives a broker from an earlier release the probes and settings that protect its restarts."""

    def needs_healthy_members(self) -> bool:
        return True

    def list_steps(self) -> list[str]:
        template = self.members.statefulset["spec"]["template"]
        broker = find_managed_broker(self.ctx.kube, self.ctx.namespace, self.ctx.name)
        is_due = is_broker_restart_needed(self.members.image_facts, template, broker)
        return ["add the probes that protect the broker's restarts"] if is_due else []

    def carry_out(self) -> None:
        self._step_result = run_operation(self._choose_step())

    def _choose_step(self) -> BrokerOperation:
        ctx = self.ctx
        settings = read_settings(ctx.kube, ctx.namespace, require_managed_broker(ctx).name)
        missing = find_missing_defaults(settings.config)  # without these, a member's outage stalls clients
        return Deployment(ctx, settings, missing) if missing else _Restart(ctx)

    def describe(self, lines: list[str]) -> Object:
        if not lines:
            return {"summary": []}
        return run_operation(self._choose_step()) if self.ctx.check_mode else self._step_result


class _PasswordReplacement(BrokerOperation):
    """Replaces the superuser's published password."""

    corrects_users = True

    def needs_healthy_members(self) -> bool:
        return True

    def list_steps(self) -> list[str]:
        login = self._login = plan_login(self.members, replace_published=True)
        self._restart_lines = disconnect.describe_restart(self.ctx, self.members, login.revoked)
        ledger_lines = self.users.describe_ledger(self.users.corrected, is_due=bool(login.users_to_set))
        self._login_lines = [*login.describe(), *ledger_lines]
        return self._login_lines + self._restart_lines

    def carry_out(self) -> None:
        self.changed = True
        self._login.carry_out(self.ctx, self.members)
        record_users(self.ctx, self.members)
        self._restart_lines = disconnect.finish_restart(self.ctx, self.members, self._restart_lines)
        self.steps = self._login_lines + self._restart_lines

    def describe(self, lines: list[str]) -> Object:
        login_lines = describe_login(self.ctx, self._login.login.username)
        return {"summary": [*label_steps(self.ctx, self._restart_lines), *login_lines]}


def _list_warnings(members: Members) -> list[Reason]:
    profile = members.spec.profile
    config = active_config.read_pod_template_config(members.mqtt.kube, profile, members.statefulset)
    return [
        *findings.check_published_password(members.mqtt),
        *findings.check_access_rules(members.mqtt),
        *node_address.list_unsafe_restart_warnings(profile, config, has_single_copies=True),
    ]


ACTIONS: t.Mapping[str, t.Callable[[ModuleContext], BrokerOperation]] = {
    "deploy": _Deploy,
    "restart": _Restart,
    "add_probes": _ProbeAddition,
    "replace_password": _PasswordReplacement,
    "remove": removal.Removal,
    "move_topics": TopicMove,
}
