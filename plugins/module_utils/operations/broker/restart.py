# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The actions that only restart the broker: ``restart``, ``add_probes`` and the option ``node_off``."""

from __future__ import annotations

import time

from ...base.aliases import Object
from ...base.errors import BadInput
from ...broker import findings
from ...broker.deployment import Deployment, find_tls_secret, try_image
from ...broker.members import read_members
from ...broker.messages import shared_subscriptions
from ...broker.operation import BrokerOperation
from ...broker.runtime import dead_node, last_working, lifecycle
from ...broker.runtime.pod import require_managed_broker
from ...broker.runtime.precautions import plan_precautions
from ...broker.storage.volume import plan_volume
from ...broker.summary import label_steps
from ...cluster.broker import broker_names, certificate
from ...cluster.broker.managed_broker import find_managed_broker, read_settings
from ...cluster.nodes import power_off
from ...engine.locking.lock import raise_if_restore_unfinished
from ...engine.operation import run_operation
from ...migrate.layout_1 import is_broker_restart_needed
from ...render.broker.config import find_missing_defaults
from ...server.command import list_duties
from ...server.duties import LOST_WRITES
from ...server.retention import DEFAULT_SECONDS

UNREAD_VARIABLES_NOTE = "The declared MQTT users and the broker's settings were neither read nor changed."


class Restart(BrokerOperation):
    """Restarts the broker with its current settings."""

    def list_steps(self) -> list[str]:
        """Plan the steps."""
        ctx, members = self.ctx, self.members
        broker = self._broker = require_managed_broker(ctx)
        if ctx.check_mode:
            lifecycle.prepare_start(ctx, members, broker)
        files = last_working.read_files(ctx, broker)
        if broker.is_ready:  # otherwise a failed start returns to the last working certificate
            certificate.check_secret(
                last_working.get_mounted_tls_secret(broker.template), find_tls_secret(ctx, broker, [])
            )
        self._precautions = plan_precautions(ctx, members, broker, broker, files, needs_start=True)
        fit = lifecycle.check_new_pod(ctx, broker, broker)
        finding = findings.check_offsets(members, broker) if broker.is_ready else None
        self._skips_messages = finding is not None and finding.code != "unknown_fact"
        return [
            *fit.describe(),
            *self._precautions.describe(),
            *(["move the consumer offsets back to the last stored messages"] if self._skips_messages else []),
            *lifecycle.describe_new_agent(broker),
            lifecycle.describe_restart(broker.name),
            *shared_subscriptions.describe_repair(ctx, members),
        ]

    def check_steps(self) -> None:
        """Run the tests that need temporary pods."""
        self.members, trial_lines = try_image(
            self.ctx, self.members, self._broker, self._broker, DEFAULT_SECONDS
        )
        self.steps[:0] = trial_lines

    def carry_out(self) -> None:
        """Make the writes."""
        ctx, broker = self.ctx, self._broker
        self._precautions.carry_out(ctx, self.members)
        if self._skips_messages:
            lifecycle.request_offset_check(ctx.kube, broker)
        lifecycle.restart(ctx, self.members, broker)

    def describe(self, lines: list[str]) -> Object:
        """Return the summary."""
        return {"summary": [*label_steps(self.ctx, lines), UNREAD_VARIABLES_NOTE]}


class DeadNodeRelease(BrokerOperation):
    """Starts the broker on another node. The members are read last, because the taint also frees them."""

    def observe(self) -> None:
        """Read the broker."""
        ctx = self.ctx
        self._node, self._started_at = ctx.options.node_off or "", time.monotonic()
        raise_if_restore_unfinished(ctx)
        if ctx.options.action not in ("deploy", "restart"):
            hint = "Unset ``pc_node_off`` or ``pc_broker_action``."
            raise BadInput("node_off", self._node, f"the action {ctx.options.action} does not use it.", hint)
        self._broker = require_managed_broker(ctx)

    def list_steps(self) -> list[str]:
        """Plan the steps."""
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
        """Make the writes."""
        ctx, broker = self.ctx, self._broker
        if self._has_lost_power and LOST_WRITES not in list_duties(broker.container):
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
        """Return the summary."""
        notes = [UNREAD_VARIABLES_NOTE, power_off.describe_taint_removal(self._node)]
        if len(self.members.mqtt.pods) < self.members.spec.replicas:
            notes.append("A member is down too. The ``status`` playbook says how to repair it.")
        return {"summary": [*label_steps(self.ctx, lines), *notes]}


class ProbeAddition(BrokerOperation):
    """Gives a broker from an earlier release the probes and settings that protect its restarts."""

    def needs_healthy_members(self) -> bool:
        """Return whether a quorum of members is not enough."""
        return True

    def list_steps(self) -> list[str]:
        """Plan the steps."""
        template = self.members.statefulset["spec"]["template"]
        broker = find_managed_broker(self.ctx.kube, self.ctx.namespace, self.ctx.name)
        is_due = is_broker_restart_needed(self.members.image_facts, template, broker)
        return ["add the probes that protect the broker's restarts"] if is_due else []

    def carry_out(self) -> None:
        """Make the writes."""
        self._step_result = run_operation(self._choose_step())

    def _choose_step(self) -> BrokerOperation:
        ctx = self.ctx
        settings = read_settings(ctx.kube, ctx.namespace, require_managed_broker(ctx).name)
        missing = find_missing_defaults(settings.config)  # without these, a member's outage stalls clients
        return Deployment(ctx, settings, missing) if missing else Restart(ctx)

    def describe(self, lines: list[str]) -> Object:
        """Return the summary."""
        if not lines:
            return {"summary": []}
        return run_operation(self._choose_step()) if self.ctx.check_mode else self._step_result
