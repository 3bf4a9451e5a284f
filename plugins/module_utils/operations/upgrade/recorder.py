# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects the receipt of a rolling update, and runs the write probe during the update."""

from __future__ import annotations

import secrets
import typing as t
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from ...base.errors import call_or_return_failure
from ...cluster.model import Health, Observation, Reason
from ...cluster.volumes.data_annotations import build_pvc_annotations_from_members
from ...engine.clients.write_probe import INTERVAL_SECONDS, WriteProbe
from ...engine.context import ModuleContext
from ...engine.loop import LoopResult
from ...engine.receipts import receipt, receipts_and_events
from ...engine.receipts.receipt import Receipt
from ...engine.restarts.restart_costs import read_restart_costs
from ...engine.volumes.pvc_writes import write_data_annotations
from .client_gate import ClientGate
from .decide import Action, ReplacePod, Restart, UpgradeOptions, UpgradeState
from .forecast import estimate_remaining_restart_disruption
from .progress import update_member_restart_records


class UpgradeRecorder:
    """Records a rolling update in a receipt (operation record).

    It also runs the write probe, which sends test writes to measure how long writes are blocked.
    """

    def __init__(self, ctx: ModuleContext, operation: str, client_gate: ClientGate) -> None:
        self._ctx = ctx
        self._client_gate = client_gate
        self._options = UpgradeOptions()
        self._write_probe: WriteProbe | None = None
        self._warnings: list[Reason] = []

        self._receipt = Receipt(
            operation=f"{operation}-{secrets.token_hex(3)}",
            name=ctx.name,
            namespace=ctx.namespace,
            started=ctx.kube.now(),
            ended=None,
            state="rolling",
            clients_feel=ctx.profile.client_impact_warning,
            user=ctx.username,
        )

    def record_update_start(self, first_observation: Observation, options: UpgradeOptions) -> None:
        """Record the update's options, start time and members."""
        self._options = options
        ordinals = tuple(member.ordinal for member in first_observation.members)
        self._receipt = replace(self._receipt, started=first_observation.timestamp, members=ordinals)

    @property
    def receipt(self) -> dict[str, t.Any]:
        """The receipt (operation record) with its warnings. Empty until it has a step or is finished."""
        if not self._receipt.steps and self._receipt.ended is None:
            return {}
        return {
            **receipt.convert_receipt_to_dict(self._receipt),
            "concerns": [warning.message for warning in (*self._client_gate.warnings, *self._warnings)],
        }

    @property
    def operation_id(self) -> str:
        """The ID of this run: the operation's name with a random suffix."""
        return self._receipt.operation

    @property
    def has_recorded_restart(self) -> bool:
        """Whether the restart of any member was recorded."""
        return bool(self._receipt.steps)

    def on_iteration(self, state: UpgradeState, action: Action) -> None:
        """Add the latest observation and the chosen action to the receipt (operation record)."""
        if isinstance(action, Restart):
            self._record_client_figures()
            self._record_member_restart(state, action)

        steps = update_member_restart_records(
            self._receipt.steps, state.observation, state.health, state.stability, action
        )
        if steps and self._write_probe:
            gap_ms = self._write_probe.longest_gap_ms
            latency_ms = self._write_probe.latency_ms
            last_step = replace(steps[-1], write_gap_ms=gap_ms, write_latency_ms=latency_ms)
            steps = (*steps[:-1], last_step)
        self._receipt = replace(self._receipt, steps=steps, requests=self._ctx.kube.request_count)

    def _record_client_figures(self) -> None:
        """Add what MQTT clients have seen since the latest restart began to that restart's step."""
        if steps := self._receipt.steps:
            gap_ms, delay_ms = self._client_gate.measure_restart()
            last_step = replace(steps[-1], publish_gap_ms=gap_ms, delivery_delay_ms=delay_ms)
            self._receipt = replace(self._receipt, steps=(*steps[:-1], last_step))

    def _record_member_restart(self, state: UpgradeState, action: Restart) -> None:
        """Emit a Kubernetes Event for a member's restart, and start measuring how long it blocks writes."""
        steps = self._receipt.steps
        if not steps:
            self._record_forecast_and_start_test_writes(state.observation, state.health, action)

        is_same_member = bool(steps) and steps[-1].ordinal == action.ordinal
        is_deletion = isinstance(action, ReplacePod) and bool(action.uid)
        if self._write_probe and not (is_same_member and is_deletion):
            self._write_probe.start_measurement_window()
        if not is_same_member:
            self._client_gate.record_restart()
        self._emit_step_event(state.observation, f"Restarting member {action.ordinal}: {action.reason}.")

    def list_stop_reasons(self) -> tuple[Reason, ...]:
        """Return a reason to stop the update if a restart blocked writes for over ``max_write_gap_ms``."""
        limit_ms = self._options.max_write_gap_ms
        gap_ms = max((step.write_gap_ms or 0 for step in self._receipt.steps), default=0)
        if limit_ms and gap_ms > limit_ms:
            return (
                Reason(
                    "write_gap",
                    f"Writes were blocked for {gap_ms} ms during a restart. The limit is {limit_ms} ms.",
                ),
            )
        return ()

    def check_for_lost_test_writes(self) -> tuple[Reason, ...]:
        """Stop sending test writes, and return a reason for each acknowledged test write that was lost."""
        if not self._write_probe or not self.has_recorded_restart:
            return ()
        findings = self._write_probe.verify_acknowledged_writes()
        self._receipt = replace(
            self._receipt, writer={**self._write_probe.build_summary(), "lost": _count_lost_writes(findings)}
        )
        self._warnings += [finding for finding in findings if finding.code != "write_lost"]
        return tuple(finding for finding in findings if finding.code == "write_lost")

    def annotate_pvcs(self, loop_result: LoopResult[UpgradeState]) -> None:
        """Annotate each PVC with the server image that now writes to it, even if the update stopped early.

        A failure to write the annotations is only a warning.
        """
        if loop_result.write_count:
            annotations = build_pvc_annotations_from_members(loop_result.state.observation)
            outcome = call_or_return_failure(
                Reason, write_data_annotations, self._ctx.kube, self._ctx.namespace, annotations
            )
            self._warnings += [outcome] if isinstance(outcome, Reason) else []

    def record_update_end(
        self, state: str, code: str, ended_at: float, broker: Mapping[str, t.Any]
    ) -> Receipt:
        """Record how the operation ended, and return the final receipt (operation record)."""
        self._record_client_figures()
        clients = self._client_gate.build_summary() if self._options.probes_clients else {}
        self._receipt = replace(
            self._receipt, ended=ended_at, state=state, reason=code, clients=clients, broker=broker
        )
        return self._receipt

    def add_warnings(self, concerns: Iterable[Reason]) -> None:
        """Add warnings to the receipt (operation record), at most one for each reason code."""
        for concern in concerns:
            if concern.code not in {warning.code for warning in self._warnings}:
                self._warnings.append(concern)

    def _record_forecast_and_start_test_writes(
        self, observation: Observation, health: Health, action: Restart
    ) -> None:
        ctx = self._ctx
        options = self._options
        config_map = observation.sts.config_map if observation.sts else ""
        costs = read_restart_costs(
            ctx.kube, ctx.namespace, observation, ctx.profile, config_map, options.keeps_volumes
        )
        changes = options.node_changes
        if changes.will_move(action.ordinal, observation):
            costs = replace(costs, downtime_ms=round(1000 * changes.costs.expected_seconds))
        forecast = estimate_remaining_restart_disruption(
            observation, health, ctx.profile.kv_raft_group, options.leader_last, options.is_rollback, costs
        )
        self._receipt = replace(self._receipt, forecast=forecast)

        if options.has_write_probe:
            pod_names = [f"{ctx.name}-{ordinal}" for ordinal in self._receipt.members]
            probe = WriteProbe(
                ctx.create_api_client(),
                ctx.namespace,
                ctx.profile,
                pod_names,
                self._receipt.operation,
                idle_seconds=max(0.0, 1 / options.probe_writes_per_second - INTERVAL_SECONDS),
            )
            self._write_probe = probe.start()
            self._ctx.lock.on_release(probe.stop)

    def _emit_step_event(self, observation: Observation, message: str) -> None:
        sts = observation.sts
        if sts is None:
            return

        meta = {
            "name": sts.name,
            "namespace": self._ctx.namespace,
            "uid": sts.uid,
            "resourceVersion": sts.resource_version,
        }

        warning = receipts_and_events.emit_event(
            self._ctx.kube, {"metadata": meta}, "Normal", "step", message
        )
        self.add_warnings([warning] if warning else [])


def _count_lost_writes(findings: Sequence[Reason]) -> int | None:
    """Return how many test keys lost an acknowledged write, or None if the keys could not be verified."""
    codes = [finding.code for finding in findings]
    return None if "write_unverified" in codes else codes.count("write_lost")
