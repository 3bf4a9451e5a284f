# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The growth of volumes from its first look to its result."""

from __future__ import annotations

import typing as t
from dataclasses import replace
from functools import cached_property

from ..aliases import Object
from ..cluster.model import Reason, VolumeUsage
from ..cluster.observe import COMPARE_IF_LOG_PURGED
from ..context import ModuleContext
from ..errors import (
    Conflict,
    PcError,
    Refused,
    Unreachable,
    call_or_describe_error,
    raise_first,
    report_changed_on_error,
)
from ..k8s import option_validation
from ..k8s.quantities import parse_quantity
from ..operation.reconcile import LoopResult
from ..operation.run_context import RunContext
from ..operation.runner import Ending, Plan, Procedure, run_procedure
from ..timing import read_timing
from ..upgrade.run import restart_one_member
from ..volumes import pvc_record, pvc_record_act
from ..volumes.observe import StorageObserver
from ..wait import poll_until_timeout
from . import act, plan
from .act import Expansion
from .decide import Goal, Memory, State, chosen, ordered, whole

SETTLE_SECONDS = 60.0  # a set that was made again finds its pods within seconds


def expand_volumes(job: ModuleContext) -> Object:
    """Grow the PVCs and return the result of ``pc_pvc_grow``.

    A member whose file system does not grow while it is mounted is restarted, and the expansion continues.
    """
    params = job.params
    goal = Goal(
        option_validation.validate_size("size", params["size"]), params["measure"], **read_timing(params)
    )
    while True:
        with report_changed_on_error(changed=bool(goal.restarted)):
            try:
                result = run_procedure(_Expand(job, goal))
                return {**result, "changed": result["changed"] or bool(goal.restarted)}
            except Refused as stop:
                if stop.reason != "resize_offline" or not params["restart"]:
                    raise
                ordinal = stop.partial_result["reasons"][0]["member"]

        with report_changed_on_error(changed=True):
            restart_one_member(job, ordinal)
        goal = replace(goal, restarted=goal.restarted | {ordinal})


class _Expand(Procedure[State]):
    """One run of the expansion loop."""

    title = "the growth"
    receipt_keys = ("plan", "claims", "template")

    def __init__(self, job: ModuleContext, goal: Goal) -> None:
        super().__init__(RunContext(job, "expand"))
        self._job = job
        self._goal = goal
        self._refusals: list[Refused] = []
        self._template_name = ""
        self._needs_growth = False

    @cached_property
    def _expansion(self) -> Expansion:
        """Built only after a repair, because the profile is read from the StatefulSet."""
        job, run = self._job, self.run
        storage = StorageObserver(job.kube, job.namespace, job.name)
        observer, limits = job.new_observer(), job.health_limits()
        return Expansion(job.kube, storage, observer, limits, self._goal, run.log, run.waiter)

    def plan(self) -> Plan:
        """Recreate a StatefulSet that a killed run had deleted, then compare the PVCs with the size."""
        goal = self._goal
        repaired = self._repair()
        for _attempt in poll_until_timeout(SETTLE_SECONDS if self.changed else 0.0, 1.0):
            state = self._expansion.look(Memory(), False)
            quotas = self.run.kube.list_objects("ResourceQuota", self._job.namespace).items
            self._refusals = plan.refusals(state, goal, quotas)
            if not self._refusals:
                break

        template = chosen(state.claims)
        steps = plan.plan(state, goal)
        self._template_name = template.name if template else ""
        template_differs = template is None or parse_quantity(template.size) != parse_quantity(goal.size)
        self._needs_growth = template_differs or bool(steps) or not whole(state.claims)
        self.result |= {
            "plan": steps,
            "repaired": repaired,
            "template": {"from": template.size if template else "", "to": goal.size},
            "claims": _claims(state, {}),
        }
        summary = f"every claim {'would have' if self._needs_growth else 'has'} {goal.size}"
        return Plan(self._needs_growth or repaired, {"summary": summary})

    def _repair(self) -> bool:
        """Return whether the StatefulSet was recreated, or in check mode may have to be."""
        job, run = self._job, self.run
        if act.pending(job.kube, job.namespace, job.name) is None:
            return False
        if job.check_mode:
            return True
        run.take_lease()
        self.changed = act.repair(job.kube, job.namespace, job.name, run.log, run.waiter)
        return self.changed

    def check(self) -> None:
        """Check the preconditions, and dry-run the recreation of the StatefulSet."""
        if self._needs_growth:
            raise_first(self._refusals)
            raise_first(_rehearsed(self._job, self._template_name, self._goal))

    def start(self) -> Expansion:
        """Return the expansion."""
        self._expansion.resumed = self.changed
        return self._expansion

    def update_result(self, ended: LoopResult[State]) -> None:
        """Report each PVC's final size and how long it took to grow."""
        self.result["claims"] = _claims(ended.state, self._expansion.seconds)

    def describe_end(self, ended: LoopResult[State]) -> Ending:
        """Name the new size."""
        return Ending("done", f"every claim has {self._goal.size}")

    def follow_up(self, ended: LoopResult[State]) -> None:
        """Record which PVCs the members use. A failure to do so is only a warning."""
        if ended.write_count:
            observer = self._job.new_observer(content=COMPARE_IF_LOG_PURGED)
            recorded = call_or_describe_error(Reason, pvc_record_act.record_member_pvcs, observer, False)
            warnings = (
                [recorded.message]
                if isinstance(recorded, Reason)
                else pvc_record.format_record_warnings(recorded)
            )
            self.result["concerns"] += warnings


def _rehearsed(job: ModuleContext, template: str, goal: Goal) -> list[Refused]:
    """What the API server would say to the set's deletion and to the new one."""
    live = job.kube.get("StatefulSet", job.name, job.namespace)
    if live is None:
        return []
    try:
        act.rehearse(job.kube, live, template, goal.size)
    except (Conflict, Unreachable):
        raise
    except PcError as exc:
        return [Refused(exc.reason, str(exc), exc.hint)]
    return []


def _claims(look: State, seconds: t.Mapping[str, float]) -> list[Object]:
    rows = []
    for claim in ordered(look.claims):
        measured = claim.usage.capacity_bytes if isinstance(claim.usage, VolumeUsage) else None
        row = {
            "claim": claim.name,
            "ordinal": claim.ordinal,
            "size": claim.requested_size,
            "capacity": claim.capacity,
            "filesystem_bytes": measured,
        }
        rows.append({**row, "seconds": seconds.get(claim.name)})
    return rows
