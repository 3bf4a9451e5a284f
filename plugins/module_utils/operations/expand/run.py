# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a volume expansion, from the first observation to the module's result."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import (
    Conflict,
    PcError,
    Refused,
    Unreachable,
    call_or_return_failure,
    raise_first,
    report_changed_on_error,
)
from ...base.timing import read_timing_options
from ...base.wait import describe_wait, poll_until_timeout
from ...cluster.health.evaluation import evaluate_health
from ...cluster.model import Reason, VolumeUsage
from ...cluster.observe import COMPARE_IF_LOG_PURGED
from ...cluster.volumes import pvc_record
from ...cluster.volumes.observe import StorageObserver
from ...cluster.volumes.pvc_findings import find_failed_resize
from ...engine.context import ModuleContext
from ...engine.loop import Ending, Iteration, LoopOperation, LoopResult
from ...engine.observers import build_health_limits, create_observer
from ...engine.operation import Operation, Plan, run_operation
from ...engine.volumes import pvc_record_act
from ...k8s import option_validation
from ...k8s.quantities import parse_quantity
from ..upgrade.restart_run import RestartForRepair
from . import act, plan
from .broker_volume import grow_broker_volume, plan_broker_growth
from .decide import (
    Action,
    Expanded,
    ExpandHistory,
    ExpandOptions,
    ExpandState,
    RequestResize,
    decide,
    find_data_pvc_template,
    has_pvc_for_every_member,
    list_pvcs_in_resize_order,
    update_expansion_history,
)

POD_ADOPTION_TIMEOUT_SECONDS = 60.0  # a recreated StatefulSet normally adopts its pods within seconds


def expand_volumes(ctx: ModuleContext) -> Object:
    """Expand the members' PVCs and then the broker's, and return the result of the ``pc_pvc_grow`` module."""
    if ctx.options.size or not ctx.options.broker_size:
        size = option_validation.validate_size("size", ctx.options.size or "")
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
    params = ctx.options
    options = ExpandOptions(size, params.measure, **read_timing_options(params))
    while True:
        with report_changed_on_error(changed=bool(options.restarted_ordinals)):
            try:
                is_repaired = run_operation(FinishRecreation(ctx))["changed"]
                with report_changed_on_error(changed=is_repaired and not ctx.check_mode):
                    result = run_operation(VolumeExpansion(ctx, options, subject, is_repaired))
                return {**result, "changed": result["changed"] or bool(options.restarted_ordinals)}
            except Refused as error:
                if error.reason != "resize_offline" or not params.restart:
                    raise
                ordinal = error.partial_result["reasons"][0]["member"]

        with report_changed_on_error(changed=True):
            run_operation(RestartForRepair(ctx, ordinal))
        options = replace(options, restarted_ordinals=options.restarted_ordinals | {ordinal})


class FinishRecreation(Operation):
    """Recreates a StatefulSet that a killed expansion has left deleted."""

    name = "expand"

    def plan(self) -> Plan:
        """Return whether a killed run has left its saved definition of the StatefulSet."""
        ctx = self.ctx
        return Plan(act.find_recreation_configmap(ctx.kube, ctx.namespace, ctx.name) is not None, {})

    def act(self) -> Object:
        """Finish the recreation. That counts as a change only if the StatefulSet was missing."""
        ctx = self.ctx
        was_missing = act.finish_statefulset_recreation(
            ctx.kube, ctx.namespace, ctx.name, ctx.log, ctx.waiter
        )
        return {"changed": was_missing}


class VolumeExpansion(LoopOperation[ExpandState]):
    """Expands the members' PVCs, and recreates the StatefulSet with the new size."""

    name = "expand"
    title = "the volume expansion"
    options: ExpandOptions
    final_action_types = (Expanded,)
    receipt_keys = ("plan", "claims", "template")
    final_keys = ("claims",)

    def __init__(self, ctx: ModuleContext, options: ExpandOptions, subject: str, is_repaired: bool) -> None:
        """:param is_repaired: this run has recreated the StatefulSet for a killed run, or would do so."""
        super().__init__(ctx)
        self.options = options
        self.changed = is_repaired and not ctx.check_mode
        self._subject = subject
        self._is_repaired = is_repaired
        self._storage_observer = StorageObserver(ctx.kube, ctx.namespace, ctx.name)
        self._observer = create_observer(ctx)
        self._refusals: list[Refused] = []
        self._template_name = ""
        self._needs_expansion = False
        self._logged_phase_by_pvc: dict[str, str] = {}
        self._resize_requested_at: dict[str, float] = {}  # PVC name -> Unix time
        self._resize_seconds_by_pvc: dict[str, float] = {}  # from request to completion

    def plan(self) -> Plan:
        """Return the plan, based on comparing the PVCs with the requested size."""
        ctx, options, repaired = self.ctx, self.options, self._is_repaired
        for _attempt in poll_until_timeout(POD_ADOPTION_TIMEOUT_SECONDS if self.changed else 0.0, 1.0):
            describe_wait("The recreated StatefulSet has not adopted its pods yet.")
            state = self._observe_once(ExpandHistory(), False)
            quotas = ctx.kube.list_objects("ResourceQuota", ctx.namespace).items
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

    def check(self) -> None:
        """Check the preconditions, and dry-run the recreation of the StatefulSet."""
        if self._needs_expansion:
            raise_first(self._refusals)
            raise_first(_check_statefulset_can_be_recreated(self.ctx, self._template_name, self.options))

    def observe(self, previous: Iteration[ExpandState] | None) -> ExpandState:
        """Observe the PVCs and members, continuing the history of the previous iteration."""
        if previous is None:
            return self._observe_once(ExpandHistory(has_written=self._is_repaired), self._is_repaired)
        return self._observe_once(previous.state.history, previous.did_write)

    def _observe_once(self, history: ExpandHistory, did_write: bool) -> ExpandState:
        storage, observation = self._storage_observer.observe(), self._observer.observe()
        health = evaluate_health(observation, build_health_limits(self.ctx))
        state = ExpandState(storage, observation, health, history)
        return replace(state, history=update_expansion_history(history, state, self.options, did_write))

    def decide(self, state: ExpandState) -> Action:
        """Return the next action."""
        return decide(state, self.options)

    def report_progress(self, state: ExpandState, action: Action) -> None:
        """Log each PVC whose phase has changed, and record how long finished resizes took."""
        self._logged_phase_by_pvc, lines = plan.build_progress_lines(
            self._logged_phase_by_pvc, state, self.options, action, self._resize_requested_at
        )
        for line in lines:
            self.ctx.log(line)
        for name, phase in self._logged_phase_by_pvc.items():
            if phase == "grown" and name in self._resize_requested_at:
                resize_seconds = round(state.storage.observed_at - self._resize_requested_at[name], 1)
                self._resize_seconds_by_pvc.setdefault(name, resize_seconds)

    def apply(self, action: Action, state: ExpandState) -> bool:
        """Resize one PVC or recreate the StatefulSet."""
        act.apply_action(self.ctx, action, state, self.options.size)
        if isinstance(action, RequestResize):
            self._resize_requested_at[action.pvc.name] = state.storage.observed_at
        return True

    def update_result(self, outcome: LoopResult[ExpandState]) -> None:
        """Report each PVC's final size and how long it took to grow."""
        self.result["claims"] = _build_pvc_rows(outcome.state, self._resize_seconds_by_pvc)

    def describe_end(self, outcome: LoopResult[ExpandState]) -> Ending:
        """Return a successful Ending that states the new size."""
        return Ending("done", f"{self._subject} has a size of {self.options.size}.")

    def follow_up(self, outcome: LoopResult[ExpandState]) -> None:
        """Record on the StatefulSet which PVC each member uses. If that fails, only add a warning."""
        if outcome.write_count:
            observer = create_observer(self.ctx, content=COMPARE_IF_LOG_PURGED)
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


def _build_pvc_rows(state: ExpandState, resize_seconds_by_pvc: Mapping[str, float]) -> list[Object]:
    rows = []
    for pvc in list_pvcs_in_resize_order(state.storage):
        filesystem_bytes = pvc.usage.capacity_bytes if isinstance(pvc.usage, VolumeUsage) else None
        row = {
            "claim": pvc.name,
            "ordinal": pvc.ordinal,
            "size": pvc.requested_size,
            "capacity": pvc.capacity,
            "filesystem_bytes": filesystem_bytes,
            "error": failure.message if (failure := find_failed_resize(pvc)) else "",
        }
        rows.append({**row, "seconds": resize_seconds_by_pvc.get(pvc.name)})
    return rows
