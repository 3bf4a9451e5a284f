# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects the receipt of an upgrade, and runs the write probe during it."""

from __future__ import annotations

import secrets
import typing as t
from dataclasses import replace

from ..cluster.model import Health, Observation, Reason
from ..errors import call_or_describe_error
from ..operation import receipt, receipts_and_events
from ..operation.receipt import Receipt
from ..operation.reconcile import LoopResult
from ..operation.restart_costs import read_restart_costs
from ..operation.run_context import RunContext
from ..operation.write_probe import WriteProbe
from ..volumes.data_annotations import build_annotations_from_members
from ..volumes.pvc_writes import write_data_annotations
from .decide import Action, ReplacePod, UpgradeOptions, UpgradeState
from .forecast import estimate_remaining_cost
from .progress import update_step_receipts


class UpgradeRecorder:
    """Records a receipt of the upgrade and runs the canary writer during it."""

    def __init__(self, run: RunContext) -> None:
        job = self._ctx = run.ctx
        self._run = run
        self._options = UpgradeOptions()
        self._write_probe: WriteProbe | None = None
        self._warnings: list[Reason] = []

        self._receipt = Receipt(
            operation=f"{run.operation}-{secrets.token_hex(3)}",
            name=job.name,
            namespace=job.namespace,
            started=job.kube.now(),
            ended=None,
            state="rolling",
            clients_feel=job.profile.client_impact_warning,
        )

    def prepare(self, first: Observation, goal: UpgradeOptions) -> None:
        """Record where the loop starts."""
        self._options = goal
        ordinals = tuple(m.ordinal for m in first.members)
        self._receipt = replace(self._receipt, started=first.timestamp, members=ordinals)

    @property
    def receipt(self) -> dict[str, t.Any]:
        """As far as it is written; empty while nothing was done."""
        if not self._receipt.steps:
            return {}
        return {**receipt.build_receipt_data(self._receipt), "concerns": [r.message for r in self._warnings]}

    @property
    def operation_id(self) -> str:
        """The operation's name with a random suffix, as the receipt has it."""
        return self._receipt.operation

    @property
    def has_steps(self) -> bool:
        """Whether the restart of any member was recorded."""
        return bool(self._receipt.steps)

    def on_iteration(self, state: UpgradeState, action: Action) -> None:
        """One look and the action that follows."""
        if isinstance(action, ReplacePod):
            self._record_member_restart(state, action)

        steps = update_step_receipts(
            self._receipt.steps, state.observation, state.health, state.stability, action
        )
        if steps and self._write_probe:
            gap = self._write_probe.longest_gap_ms
            latency = self._write_probe.latency_ms
            last = replace(steps[-1], write_gap_ms=gap, write_latency_ms=latency)
            steps = (*steps[:-1], last)
        self._receipt = replace(self._receipt, steps=steps, requests=self._ctx.kube.request_count)

    def _record_member_restart(self, state: UpgradeState, action: ReplacePod) -> None:
        """A member is told to go, for the first time or once more."""
        steps = self._receipt.steps
        if not steps:
            self._start_forecast_and_probe(state.observation, state.health)

        again = bool(steps) and steps[-1].ordinal == action.ordinal
        if self._write_probe and not (again and action.uid):
            self._write_probe.start_measurement_window()
        self._emit_event(
            state.observation, "Normal", "step", f"member {action.ordinal} goes: {action.reason}"
        )

    def list_stop_reasons(self) -> tuple[Reason, ...]:
        """A write gap past the limit."""
        limit = self._ctx.params["max_write_gap_ms"]
        gap = max((step.write_gap_ms or 0 for step in self._receipt.steps), default=0)
        if limit and gap > limit:
            return (Reason("write_gap", f"writes have waited {gap} ms, {limit} ms are allowed"),)
        return ()

    def verify_writes(self) -> tuple[Reason, ...]:
        """Stop the write probe, and return a reason for each acknowledged write that is missing."""
        if not self._write_probe or not self.has_steps:
            return ()
        findings = self._write_probe.verify_acknowledged_writes()
        self._receipt = replace(
            self._receipt, writer={**self._write_probe.build_summary(), "lost": _count_lost_writes(findings)}
        )
        self._warnings += [r for r in findings if r.code != "write_lost"]
        return tuple(r for r in findings if r.code == "write_lost")

    def annotate_pvcs(self, ended: LoopResult[UpgradeState]) -> None:
        """Note on the claims what writes to them now, also where it holds half-way; not to be able to is
        worth knowing, and no failure.
        """
        if ended.write_count:
            wrote = build_annotations_from_members(ended.state.observation)
            said = call_or_describe_error(
                Reason, write_data_annotations, self._ctx.kube, self._ctx.namespace, wrote
            )
            self._warnings += [said] if isinstance(said, Reason) else []

    def finish_receipt(self, state: str, code: str, ended_at: float) -> Receipt:
        """Record how the operation ended, and return the final receipt."""
        self._receipt = replace(self._receipt, ended=ended_at, state=state, reason=code)
        return self._receipt

    def add_concerns(self, concerns: t.Iterable[Reason]) -> None:
        """Add warnings, each code only once."""
        for concern in concerns:
            if concern.code not in {known.code for known in self._warnings}:
                self._warnings.append(concern)

    def _start_forecast_and_probe(self, seen: Observation, verdict: Health) -> None:
        job = self._ctx
        goal = self._options
        config_map = seen.sts.config_map if seen.sts else ""
        costs = read_restart_costs(job.kube, job.namespace, seen, job.profile, config_map)
        expected = estimate_remaining_cost(
            seen, verdict, job.profile.kv_raft_group, goal.leader_last, goal.is_rollback, costs
        )
        self._receipt = replace(self._receipt, forecast=expected)

        if job.params["write_probe"]:
            pods = [f"{job.name}-{ordinal}" for ordinal in self._receipt.members]
            writer = WriteProbe(job.new_client(), job.namespace, job.profile, pods, self._receipt.operation)
            self._write_probe = writer.start()
            self._run.callback(writer.stop)

    def _emit_event(self, seen: Observation, kind: str, code: str, message: str) -> None:
        sts = seen.sts
        if sts is None:
            return

        about = {
            "name": sts.name,
            "namespace": self._ctx.namespace,
            "uid": sts.uid,
            "resourceVersion": sts.resource_version,
        }

        concern = receipts_and_events.emit_event(self._ctx.kube, {"metadata": about}, kind, code, message)
        self.add_concerns([concern] if concern else [])


def _count_lost_writes(lost: t.Sequence[Reason]) -> int | None:
    """Keys in which an acknowledged write is missing; None where that could not be found out."""
    codes = [r.code for r in lost]
    return None if "write_unverified" in codes else codes.count("write_lost")
