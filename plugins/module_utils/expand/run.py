# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a volume expansion, from the first observation to the module's result."""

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
    call_or_return_failure,
    raise_first,
    report_changed_on_error,
)
from ..k8s import option_validation
from ..k8s.quantities import parse_quantity
from ..observers import build_health_limits, create_observer
from ..operation.lock import ClusterLock
from ..operation.reconcile import LoopResult
from ..operation.runner import Ending, Plan, Procedure, run_procedure
from ..timing import read_timing_options
from ..upgrade.run import restart_one_member
from ..volumes import pvc_record, pvc_record_act
from ..volumes.observe import StorageObserver
from ..wait import describe_wait, poll_until_timeout
from . import act, plan
from .act import VolumeExpansion
from .broker_volume import grow_broker_volume, plan_broker_growth
from .decide import (
    ExpandHistory,
    ExpandOptions,
    ExpandState,
    find_data_pvc_template,
    has_pvc_for_every_member,
    list_pvcs_in_resize_order,
)

POD_ADOPTION_TIMEOUT_SECONDS = 60.0  # a recreated StatefulSet normally adopts its pods within seconds


def expand_volumes(ctx: ModuleContext) -> Object:
    """Expand the members' PVCs and then the broker's, and return the result of the ``pc_pvc_grow`` module."""
    if ctx.params["size"] or not ctx.params["broker_size"]:
        size = option_validation.validate_size("size", ctx.params["size"] or "")
        growth = plan_broker_growth(ctx)
        subject = "Every PVC" if growth is None else "Every member's PVC"
        return grow_broker_volume(ctx, growth, _expand_member_volumes(ctx, size, subject))
    result: Object = {
        "changed": False,
        "state": "planned" if ctx.check_mode else "done",
        "summary": "",
        "plan": [],
        "claims": [],
        "template": {},
        "repaired": False,
        "receipt_path": "",
        "concerns": [],
    }
    return grow_broker_volume(ctx, plan_broker_growth(ctx), result)


def _expand_member_volumes(ctx: ModuleContext, size: str, subject: str) -> Object:
    """Expand the members' PVCs and return the result.

    Some file systems do not grow while they are mounted. If the ``restart`` option is set, the affected
    member is restarted and the expansion continues.

    :param subject: what the summary calls the members' PVCs.
    """
    params = ctx.params
    options = ExpandOptions(size, params["measure"], **read_timing_options(params))
    while True:
        with report_changed_on_error(changed=bool(options.restarted_ordinals)):
            try:
                result = run_procedure(_ExpandProcedure(ctx, options, subject))
                return {**result, "changed": result["changed"] or bool(options.restarted_ordinals)}
            except Refused as error:
                if error.reason != "resize_offline" or not params["restart"]:
                    raise
                ordinal = error.partial_result["reasons"][0]["member"]

        with report_changed_on_error(changed=True):
            restart_one_member(ctx, ordinal)
        options = replace(options, restarted_ordinals=options.restarted_ordinals | {ordinal})


class _ExpandProcedure(Procedure[ExpandState]):
    """The steps of one volume expansion run: planning, precondition checks and reporting the result."""

    title = "the volume expansion"
    receipt_keys = ("plan", "claims", "template")
    final_keys = ("claims",)

    def __init__(self, ctx: ModuleContext, options: ExpandOptions, subject: str) -> None:
        super().__init__(ClusterLock(ctx, "expand"))
        self._ctx = ctx
        self._options = options
        self._subject = subject
        self._refusals: list[Refused] = []
        self._template_name = ""
        self._needs_expansion = False

    @cached_property
    def _expansion(self) -> VolumeExpansion:
        """The VolumeExpansion operation, which is created on first use.

        It reads the server profile from the StatefulSet, so a deleted StatefulSet must be recreated first.
        """
        ctx = self._ctx
        storage = StorageObserver(ctx.kube, ctx.namespace, ctx.name)
        observer, limits = create_observer(ctx), build_health_limits(ctx)
        return VolumeExpansion(ctx.kube, storage, observer, limits, self._options, ctx.log, ctx.waiter)

    def plan(self) -> Plan:
        """Return the plan, based on comparing the PVCs with the requested size.

        If a killed run left the StatefulSet deleted, recreate the StatefulSet first.
        """
        options = self._options
        repaired = self._finish_interrupted_recreation()
        for _attempt in poll_until_timeout(POD_ADOPTION_TIMEOUT_SECONDS if self.changed else 0.0, 1.0):
            describe_wait("The recreated StatefulSet has not adopted its pods yet.")
            state = self._expansion.observe_once(ExpandHistory(), False)
            quotas = self.ctx.kube.list_objects("ResourceQuota", self._ctx.namespace).items
            self._refusals = plan.check_preconditions(state, options, quotas)
            if not self._refusals:
                break

        template = find_data_pvc_template(state.storage)
        steps = plan.build_resize_plan(state, options)
        self._template_name = template.name if template else ""
        template_differs = template is None or parse_quantity(template.size) != parse_quantity(options.size)
        self._needs_expansion = template_differs or bool(steps) or not has_pvc_for_every_member(state.storage)
        self.result |= {
            "plan": steps,
            "repaired": repaired,
            "template": {"from": template.size if template else "", "to": options.size},
            "claims": _build_pvc_rows(state, {}),
        }
        verb = "would have" if self._needs_expansion else "has"
        summary = f"{self._subject} {verb} a size of {options.size}."
        return Plan(self._needs_expansion or repaired, {"summary": summary})

    def _finish_interrupted_recreation(self) -> bool:
        """Recreate the StatefulSet if a killed run left it deleted, and return whether that was necessary.

        In check mode, change nothing and return True if a killed run left its saved StatefulSet definition.
        """
        ctx = self._ctx
        if act.find_recreation_configmap(ctx.kube, ctx.namespace, ctx.name) is None:
            return False
        if ctx.check_mode:
            return True
        ctx.take_lease()
        self.changed = act.finish_statefulset_recreation(
            ctx.kube, ctx.namespace, ctx.name, ctx.log, ctx.waiter
        )
        return self.changed

    def check(self) -> None:
        """Check the preconditions, and dry-run the recreation of the StatefulSet."""
        if self._needs_expansion:
            raise_first(self._refusals)
            raise_first(_check_statefulset_can_be_recreated(self._ctx, self._template_name, self._options))

    def start(self) -> VolumeExpansion:
        """Return the expansion operation for the loop to run."""
        self._expansion.is_resumed = self.changed
        return self._expansion

    def update_result(self, loop_result: LoopResult[ExpandState]) -> None:
        """Report each PVC's final size and how long it took to grow."""
        self.result["claims"] = _build_pvc_rows(loop_result.state, self._expansion.resize_seconds_by_pvc)

    def describe_end(self, loop_result: LoopResult[ExpandState]) -> Ending:
        """Return a successful Ending that states the new size."""
        return Ending("done", f"{self._subject} has a size of {self._options.size}.")

    def follow_up(self, loop_result: LoopResult[ExpandState]) -> None:
        """Record on the StatefulSet which PVC each member uses. If that fails, only add a warning."""
        if loop_result.write_count:
            observer = create_observer(self._ctx, content=COMPARE_IF_LOG_PURGED)
            recorded = call_or_return_failure(
                Reason, pvc_record_act.record_pvcs_on_statefulset, observer, False
            )
            warnings = (
                [recorded.message]
                if isinstance(recorded, Reason)
                else pvc_record.format_unrecorded_pvc_warnings(recorded)
            )
            self.result["concerns"] += warnings


def _check_statefulset_can_be_recreated(
    ctx: ModuleContext, template_name: str, options: ExpandOptions
) -> list[Refused]:
    """Dry-run the deletion and the recreation of the StatefulSet.

    Return a list with one Refused error if the API server rejects either request, or else an empty list.
    """
    statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    if statefulset is None:
        return []
    try:
        act.dry_run_statefulset_recreation(ctx.kube, statefulset, template_name, options.size)
    except (Conflict, Unreachable):
        raise
    except PcError as exc:
        return [Refused(exc.reason, str(exc), exc.hint)]
    return []


def _build_pvc_rows(state: ExpandState, resize_seconds_by_pvc: t.Mapping[str, float]) -> list[Object]:
    rows = []
    for pvc in list_pvcs_in_resize_order(state.storage):
        filesystem_bytes = pvc.usage.capacity_bytes if isinstance(pvc.usage, VolumeUsage) else None
        row = {
            "claim": pvc.name,
            "ordinal": pvc.ordinal,
            "size": pvc.requested_size,
            "capacity": pvc.capacity,
            "filesystem_bytes": filesystem_bytes,
        }
        rows.append({**row, "seconds": resize_seconds_by_pvc.get(pvc.name)})
    return rows
