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
from .decide import Action, Goal, ReplacePod, State
from .forecast import rest_of
from .progress import record


class UpgradeRecorder:
    """Records a receipt of the upgrade and runs the canary writer during it."""

    def __init__(self, run: RunContext) -> None:
        job = self._job = run.ctx
        self._run = run
        self._goal = Goal()
        self._writer: WriteProbe | None = None
        self._concerns: list[Reason] = []

        self._receipt = Receipt(
            operation=f"{run.operation}-{secrets.token_hex(3)}",
            name=job.name,
            namespace=job.namespace,
            started=job.kube.now(),
            ended=None,
            state="rolling",
            clients_feel=job.profile.client_impact_warning,
        )

    def prepare(self, first: Observation, goal: Goal) -> None:
        """Record where the loop starts."""
        self._goal = goal
        ordinals = tuple(m.ordinal for m in first.members)
        self._receipt = replace(self._receipt, started=first.timestamp, members=ordinals)

    @property
    def receipt(self) -> dict[str, t.Any]:
        """As far as it is written; empty while nothing was done."""
        if not self._receipt.steps:
            return {}
        return {**receipt.build_receipt_data(self._receipt), "concerns": [r.message for r in self._concerns]}

    @property
    def operation_id(self) -> str:
        """The operation's name with a random suffix, as the receipt has it."""
        return self._receipt.operation

    @property
    def has_steps(self) -> bool:
        """Whether the restart of any member was recorded."""
        return bool(self._receipt.steps)

    def on_iteration(self, state: State, action: Action) -> None:
        """One look and the action that follows."""
        if isinstance(action, ReplacePod):
            self._goes(state, action)

        steps = record(self._receipt.steps, state.seen, state.verdict, state.memory, action)
        if steps and self._writer:
            gap = self._writer.longest_gap_ms
            latency = self._writer.latency_ms
            last = replace(steps[-1], write_gap_ms=gap, write_latency_ms=latency)
            steps = (*steps[:-1], last)
        self._receipt = replace(self._receipt, steps=steps, requests=self._job.kube.request_count)

    def _goes(self, state: State, action: ReplacePod) -> None:
        """A member is told to go, for the first time or once more."""
        steps = self._receipt.steps
        if not steps:
            self._begin(state.seen, state.verdict)

        again = bool(steps) and steps[-1].ordinal == action.ordinal
        if self._writer and not (again and action.uid):
            self._writer.start_measurement_window()
        self._tell(state.seen, "Normal", "step", f"member {action.ordinal} goes: {action.reason}")

    def objections(self) -> tuple[Reason, ...]:
        """A write gap past the limit."""
        limit = self._job.params["max_write_gap_ms"]
        gap = max((step.write_gap_ms or 0 for step in self._receipt.steps), default=0)
        if limit and gap > limit:
            return (Reason("write_gap", f"writes have waited {gap} ms, {limit} ms are allowed"),)
        return ()

    def verify_writes(self) -> tuple[Reason, ...]:
        """Stop the write probe, and return a reason for each acknowledged write that is missing."""
        if not self._writer or not self.has_steps:
            return ()
        findings = self._writer.verify_acknowledged_writes()
        self._receipt = replace(
            self._receipt, writer={**self._writer.build_summary(), "lost": _count(findings)}
        )
        self._concerns += [r for r in findings if r.code != "write_lost"]
        return tuple(r for r in findings if r.code == "write_lost")

    def note_data(self, ended: LoopResult[State]) -> None:
        """Note on the claims what writes to them now, also where it holds half-way; not to be able to is
        worth knowing, and no failure.
        """
        if ended.write_count:
            wrote = build_annotations_from_members(ended.state.seen)
            said = call_or_describe_error(
                Reason, write_data_annotations, self._job.kube, self._job.namespace, wrote
            )
            self._concerns += [said] if isinstance(said, Reason) else []

    def close(self, state: str, code: str, ended_at: float) -> Receipt:
        """Record how the operation ended, and return the final receipt."""
        self._receipt = replace(self._receipt, ended=ended_at, state=state, reason=code)
        return self._receipt

    def add_concerns(self, concerns: t.Iterable[Reason]) -> None:
        """Add warnings, each code only once."""
        for concern in concerns:
            if concern.code not in {known.code for known in self._concerns}:
                self._concerns.append(concern)

    def _begin(self, seen: Observation, verdict: Health) -> None:
        job = self._job
        goal = self._goal
        config_map = seen.sts.config_map if seen.sts else ""
        costs = read_restart_costs(job.kube, job.namespace, seen, job.profile, config_map)
        expected = rest_of(seen, verdict, job.profile.kv_raft_group, goal.leader_last, goal.back, costs)
        self._receipt = replace(self._receipt, forecast=expected)

        if job.params["write_probe"]:
            pods = [f"{job.name}-{ordinal}" for ordinal in self._receipt.members]
            writer = WriteProbe(job.new_client(), job.namespace, job.profile, pods, self._receipt.operation)
            self._writer = writer.start()
            self._run.callback(writer.stop)

    def _tell(self, seen: Observation, kind: str, code: str, message: str) -> None:
        sts = seen.sts
        if sts is None:
            return

        about = {
            "name": sts.name,
            "namespace": self._job.namespace,
            "uid": sts.uid,
            "resourceVersion": sts.resource_version,
        }

        concern = receipts_and_events.emit_event(self._job.kube, {"metadata": about}, kind, code, message)
        self.add_concerns([concern] if concern else [])


def _count(lost: t.Sequence[Reason]) -> int | None:
    """Keys in which an acknowledged write is missing; None where that could not be found out."""
    codes = [r.code for r in lost]
    return None if "write_unverified" in codes else codes.count("write_lost")
