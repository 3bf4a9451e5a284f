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
from .act import VolumeExpansion
from .decide import (
    ExpandHistory,
    ExpandOptions,
    ExpandState,
    find_data_pvc_template,
    has_all_pvcs,
    list_pvcs_in_resize_order,
)

POD_ADOPTION_TIMEOUT_SECONDS = 60.0  # a set that was made again finds its pods within seconds


def expand_volumes(job: ModuleContext) -> Object:
    """Grow the PVCs and return the result of ``pc_pvc_grow``.

    A member whose file system does not grow while it is mounted is restarted, and the expansion continues.
    """
    params = job.params
    goal = ExpandOptions(
        option_validation.validate_size("size", params["size"]), params["measure"], **read_timing(params)
    )
    while True:
        with report_changed_on_error(changed=bool(goal.restarted_ordinals)):
            try:
                result = run_procedure(_ExpandProcedure(job, goal))
                return {**result, "changed": result["changed"] or bool(goal.restarted_ordinals)}
            except Refused as stop:
                if stop.reason != "resize_offline" or not params["restart"]:
                    raise
                ordinal = stop.partial_result["reasons"][0]["member"]

        with report_changed_on_error(changed=True):
            restart_one_member(job, ordinal)
        goal = replace(goal, restarted_ordinals=goal.restarted_ordinals | {ordinal})


class _ExpandProcedure(Procedure[ExpandState]):
    """One run of the expansion loop."""

    title = "the growth"
    receipt_keys = ("plan", "claims", "template")

    def __init__(self, job: ModuleContext, goal: ExpandOptions) -> None:
        super().__init__(RunContext(job, "expand"))
        self._ctx = job
        self._options = goal
        self._refusals: list[Refused] = []
        self._template_name = ""
        self._needs_expansion = False

    @cached_property
    def _expansion(self) -> VolumeExpansion:
        """Built only after a repair, because the profile is read from the StatefulSet."""
        job, run = self._ctx, self.run
        storage = StorageObserver(job.kube, job.namespace, job.name)
        observer, limits = job.new_observer(), job.health_limits()
        return VolumeExpansion(job.kube, storage, observer, limits, self._options, run.log, run.waiter)

    def plan(self) -> Plan:
        """Recreate a StatefulSet that a killed run had deleted, then compare the PVCs with the size."""
        goal = self._options
        repaired = self._finish_interrupted_recreation()
        for _attempt in poll_until_timeout(POD_ADOPTION_TIMEOUT_SECONDS if self.changed else 0.0, 1.0):
            state = self._expansion.observe_once(ExpandHistory(), False)
            quotas = self.run.kube.list_objects("ResourceQuota", self._ctx.namespace).items
            self._refusals = plan.check_preconditions(state, goal, quotas)
            if not self._refusals:
                break

        template = find_data_pvc_template(state.storage)
        steps = plan.build_resize_plan(state, goal)
        self._template_name = template.name if template else ""
        template_differs = template is None or parse_quantity(template.size) != parse_quantity(goal.size)
        self._needs_expansion = template_differs or bool(steps) or not has_all_pvcs(state.storage)
        self.result |= {
            "plan": steps,
            "repaired": repaired,
            "template": {"from": template.size if template else "", "to": goal.size},
            "claims": _build_pvc_rows(state, {}),
        }
        summary = f"every claim {'would have' if self._needs_expansion else 'has'} {goal.size}"
        return Plan(self._needs_expansion or repaired, {"summary": summary})

    def _finish_interrupted_recreation(self) -> bool:
        """Return whether the StatefulSet was recreated, or in check mode may have to be."""
        job, run = self._ctx, self.run
        if act.find_recreation_configmap(job.kube, job.namespace, job.name) is None:
            return False
        if job.check_mode:
            return True
        run.take_lease()
        self.changed = act.finish_recreation(job.kube, job.namespace, job.name, run.log, run.waiter)
        return self.changed

    def check(self) -> None:
        """Check the preconditions, and dry-run the recreation of the StatefulSet."""
        if self._needs_expansion:
            raise_first(self._refusals)
            raise_first(_check_recreation_by_dry_run(self._ctx, self._template_name, self._options))

    def start(self) -> VolumeExpansion:
        """Return the expansion."""
        self._expansion.is_resumed = self.changed
        return self._expansion

    def update_result(self, ended: LoopResult[ExpandState]) -> None:
        """Report each PVC's final size and how long it took to grow."""
        self.result["claims"] = _build_pvc_rows(ended.state, self._expansion.resize_seconds_by_pvc)

    def describe_end(self, ended: LoopResult[ExpandState]) -> Ending:
        """Name the new size."""
        return Ending("done", f"every claim has {self._options.size}")

    def follow_up(self, ended: LoopResult[ExpandState]) -> None:
        """Record which PVCs the members use. A failure to do so is only a warning."""
        if ended.write_count:
            observer = self._ctx.new_observer(content=COMPARE_IF_LOG_PURGED)
            recorded = call_or_describe_error(Reason, pvc_record_act.record_member_pvcs, observer, False)
            warnings = (
                [recorded.message]
                if isinstance(recorded, Reason)
                else pvc_record.format_record_warnings(recorded)
            )
            self.result["concerns"] += warnings


def _check_recreation_by_dry_run(job: ModuleContext, template: str, goal: ExpandOptions) -> list[Refused]:
    """What the API server would say to the set's deletion and to the new one."""
    live = job.kube.get("StatefulSet", job.name, job.namespace)
    if live is None:
        return []
    try:
        act.dry_run_recreation(job.kube, live, template, goal.size)
    except (Conflict, Unreachable):
        raise
    except PcError as exc:
        return [Refused(exc.reason, str(exc), exc.hint)]
    return []


def _build_pvc_rows(look: ExpandState, seconds: t.Mapping[str, float]) -> list[Object]:
    rows = []
    for claim in list_pvcs_in_resize_order(look.storage):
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
