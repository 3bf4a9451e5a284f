# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs an operation of plain writes: refusals, plan, loop and receipt. It decides nothing itself."""

from __future__ import annotations

import abc
import time
import typing as t
from dataclasses import replace

from ..aliases import Object
from ..cluster import content, history, members, views
from ..cluster.evaluation import evaluate_health, without_reasons
from ..cluster.model import Reason
from ..context import ModuleContext
from ..errors import BadInput, Refused, Unreachable, raise_first
from ..k8s import rest
from ..k8s.client import Kube, require_statefulset
from ..k8s.statefulset_patch import patch_without_restart
from ..k8s.volumes import patch_owned_pv
from ..reasons import get_rule
from ..server import calls
from ..server.profiles import Profile
from ..timing import read_timing
from ..wait import poll_until_timeout
from . import model, pod_specs, steps
from .model import Hold, Stability, Wait
from .receipt import Receipt
from .reconcile import Iteration, LoopResult, Operation
from .run_context import RunContext
from .runner import Ending, Plan, Procedure, run_procedure
from .steps import (
    PV_KIND,
    PVC_KIND,
    Action,
    Ask,
    Create,
    Delete,
    Done,
    MakePod,
    Patch,
    StepOptions,
    StepState,
    WriteAction,
)

STARTUP_REASON_CODES = (
    "pod_not_ready",
    "port_closed",
    "not_in_service",
    "leaders_differ",
    "lagging",
)  # of one just back


def read_step_options(job: ModuleContext) -> StepOptions:
    """What the options of ``WAIT_SPEC`` mean."""
    timing = StepOptions(job.health_limits(), **read_timing(job.params))
    timeout = model.compute_effective_step_timeout(
        timing.step_timeout, job.profile.reconnect_seconds, timing.stable_seconds
    )
    return replace(timing, step_timeout=timeout)


def is_confirmed(job: ModuleContext) -> bool:
    """Has the operator typed the cluster's name? :raises BadInput: another one."""
    typed = job.params["confirm"]
    if typed not in ("", job.name):
        hint = "type the name of the StatefulSet: ``pc_confirm``"
        raise BadInput("confirm", typed, f"is not the cluster's name {job.name}", hint, "not_confirmed")
    return bool(typed)


def build_next_member_pod(kube: Kube, live: Object, profile: Profile, ordinal: int) -> Object:
    """The pod that the controller would make for an ordinal now. :raises Refused: nobody knows it."""
    view = views.parse_statefulset(live, profile)
    wanted = members.predict_pod_revision(ordinal, view)
    if view.generation_observed and wanted == view.update_revision:
        return pod_specs.build_member_pod(live, live["spec"]["template"], wanted, ordinal)

    # Below a partition the controller too has nothing but a revision's word, whose form nobody checks.
    revisions = kube.list_objects("ControllerRevision", live["metadata"]["namespace"]).items
    named = {each["metadata"]["name"]: each for each in history.list_owned_revisions(revisions, live)}
    try:
        return pod_specs.build_member_pod(live, history.get_revision_template(named[wanted]), wanted, ordinal)
    except (KeyError, TypeError, AttributeError) as exc:
        raise Refused("pause_impossible", f"revision {wanted} is gone, or has no pod template") from exc


class StepwiseOperation(Operation[StepState]):
    """An operation says what it refuses, plans and does next; all else is here."""

    final_action_types = (Done,)
    poll_interval_seconds = 0.5
    options: StepOptions

    operation_name: str  # as Lease and receipt name it
    ignored_reason_codes: tuple[str, ...] = ()  # codes that speak against health by its own doing
    required_permissions: tuple[tuple[str, str], ...] = ()  # verb and kind, asked for before the first write

    def __init__(self, job: ModuleContext) -> None:
        self.ctx = job
        self.options = read_step_options(job)
        self.run_context = RunContext(job, self.operation_name, blocks_evictions=True)
        self.progress = job.progress
        self.observer = self.run_context.observer
        self.completed_writes: list[WriteAction] = []
        self._initial_write_rate = content.WriteRate()
        self._last_progress_key = ""

    @abc.abstractmethod
    def check_preconditions(self, look: StepState) -> t.Iterable[Reason]:
        """Why it neither begins nor goes on."""

    @abc.abstractmethod
    def describe_plan(self, look: StepState) -> list[str]:
        """What is left to do and what it costs, line by line; nothing where all is as wanted."""

    @abc.abstractmethod
    def choose_next_action(self, look: StepState) -> Action:
        """The next action. Pure."""

    def read_extra_objects(self, look: StepState) -> t.Iterable[Object | None]:
        """What else its rules stand on."""
        return ()

    # One run

    def observe_initial_state(self) -> StepState:
        """The look that a plan stands on: an election is waited for, and writers are measured."""
        look = self._observe_once(Stability())
        for _attempt in poll_until_timeout(self.options.stuck_timeout, self.poll_interval_seconds):
            if not any(
                get_rule(r.code).is_transient or r.code in STARTUP_REASON_CODES for r in look.health.reasons
            ):
                break
            look = self._observe_once(look.stability)

        if (
            content.has_incomplete_snapshots(look.observation.snapshot_behavior)
            and look.health.groups
            and not look.stability.write_rate.entries_per_second
        ):
            time.sleep(content.MIN_RATE_SAMPLE_SECONDS)
            look = self._observe_once(look.stability)
        self._initial_write_rate = look.stability.write_rate
        return look

    def run(self, look: StepState, at_rest: str) -> Object:
        """A module's result. :param at_rest: its summary where nothing is to be done.

        :raises PcError: it is refused, or holds.
        """
        return run_procedure(_StepwiseProcedure(self, look, at_rest))

    # One pass

    def observe(self, before: Iteration[StepState] | None) -> StepState:
        """One look, judged and remembered."""
        if before is None:
            return self._observe_once(Stability(write_rate=self._initial_write_rate))
        return self._observe_once(before.state.stability, before.did_write)

    def _observe_once(self, earlier: Stability, wrote: bool = False) -> StepState:
        """Objects are read before the members are asked: their versions are never newer than the verdict."""
        kube, namespace = self.ctx.kube, self.ctx.namespace
        live = require_statefulset(kube, namespace, self.ctx.name)
        listed = _index_by_kind_and_name(
            each for kind in ("Pod", PVC_KIND) for each in kube.list_objects(kind, namespace).items
        )
        seen = self.observer.observe()
        if seen.sts is None or seen.sts.terminating:
            raise Refused("set_missing", f"StatefulSet {self.ctx.name} is being deleted")

        verdict = without_reasons(
            evaluate_health(seen, self.options.health_limits), self.ignored_reason_codes
        )
        tracked = model.update_stability(earlier, seen, verdict)
        look = StepState(seen, verdict, live, listed, self.options, tracked, tuple(self.completed_writes))
        roll = model.record_progress(earlier, tracked, steps.list_progress_facts(look), wrote)
        return replace(
            look, stability=roll, objects=listed | _index_by_kind_and_name(self.read_extra_objects(look))
        )

    def decide(self, state: StepState) -> Action:
        """The next action; a write only as long as writes gain anything."""
        action = self.choose_next_action(state)
        if not isinstance(action, WriteAction):
            return action
        return (
            model.check_for_stall(
                state.stability.stall, self.options.step_timeout + self.options.stable_seconds
            )
            or action
        )

    def format_progress_lines(self, state: StepState, action: Action) -> t.Iterator[str]:
        """Each write, and each new thing that is waited for."""
        if isinstance(action, (Wait, Hold)):
            first = action.reasons[0]
            news = f"{'waits' if isinstance(action, Wait) else 'holds'}: {first.code}"
            line = f"{news}: {first.message}"
        else:
            news = line = action.description if isinstance(action, WriteAction) else action.summary

        if news != self._last_progress_key:
            self._last_progress_key = news
            yield line

    def wait_for_next_iteration(self, done: Iteration[StepState]) -> Iteration[StepState]:
        """Until a pod changes."""
        if not done.did_write:
            self.ctx.kube.wait_for_change(
                "Pod",
                self.ctx.namespace,
                done.state.observation.pods_resource_version,
                self.poll_interval_seconds,
            )
        return done

    def act(self, action: WriteAction, state: StepState) -> bool:
        """One write, or one call to the leader."""
        if not isinstance(action, Ask):
            self.apply_write(action, state)
        elif words := self._request_membership_change(action, state):
            self.progress.log_changes(
                [f"{state.get_pod_name(action.leader_ordinal)} does not do it: {words}"]
            )
            return False
        self.completed_writes.append(action)
        return True

    def _request_membership_change(self, action: Ask, look: StepState) -> str:
        job = self.ctx
        try:
            said = calls.request_membership_change(
                job.kube, job.namespace, look.get_pod_name(action.leader_ordinal), job.profile, action.call
            )
        except Unreachable as silence:
            return str(silence)
        return "" if said.acknowledged else said.message

    def apply_write(self, action: WriteAction, look: StepState) -> None:
        """:raises Conflict: its object has changed since it was read."""
        kube = self.ctx.kube
        if isinstance(action, Patch):
            self._apply_patch(action.target, action.patch)
        elif isinstance(action, Create):
            kube.create(action.desired)
        elif isinstance(action, Delete):
            kube.delete(action.target)
        elif isinstance(action, MakePod):
            kube.create(build_next_member_pod(kube, look.statefulset, look.profile, action.ordinal))

    def _apply_patch(self, live: Object, change: Object) -> None:
        kube, namespace, meta = self.ctx.kube, self.ctx.namespace, live["metadata"]
        patch = {
            **change,
            "metadata": {**change.get("metadata", {}), "resourceVersion": meta["resourceVersion"]},
        }
        if live["kind"] == PV_KIND:
            patch_owned_pv(kube, meta["name"], patch, lambda ref: ref.namespace == namespace)
        elif live["kind"] == "StatefulSet" and "template" not in patch["spec"] and live["spec"]["replicas"]:
            patch_without_restart(kube, live, patch)
        else:
            kube.merge_patch(live["kind"], namespace, meta["name"], patch)


class _StepwiseProcedure(Procedure[StepState]):
    """Connects a Stepper to the runner."""

    def __init__(self, stepper: StepwiseOperation, first: StepState, idle_summary: str) -> None:
        super().__init__(stepper.run_context)
        self.title = stepper.operation_name
        self._stepwise_operation = stepper
        self._initial_state = first
        self._idle_summary = idle_summary

    def plan(self) -> Plan:
        """Check the stepper's preconditions even if nothing is left to do: its plan assumes them."""
        self.run.reject_unfinished_restore()
        raise_first(
            [
                Refused(r.code, r.message)
                for r in self._stepwise_operation.check_preconditions(self._initial_state)
            ]
        )

        lines = self.result["plan"] = self._stepwise_operation.describe_plan(self._initial_state)
        summary = lines[0] if lines else self._idle_summary
        return Plan(bool(lines), {"summary": summary}, self._initial_state.observation.evictions_blocked)

    def check(self) -> None:
        """Check the account's permissions, then show the plan."""
        raise_first(list(self._find_missing_permissions()))
        self.run.ctx.progress.log_changes([f"plan: {line}" for line in self.result["plan"]])

    def _find_missing_permissions(self) -> t.Iterator[Refused]:
        job = self.run.ctx
        for verb, kind in self._stepwise_operation.required_permissions:
            group, plural = rest.get_group_and_plural(kind)
            if not job.kube.is_allowed(verb, group, plural, "" if kind == PV_KIND else job.namespace):
                hint = "grant ``docs/permissions/membership.yml``"
                yield Refused("forbidden", f"this user may not {verb} {plural}", hint)

    def start(self) -> StepwiseOperation:
        """Return the stepper."""
        return self._stepwise_operation

    def describe_end(self, ended: LoopResult[StepState]) -> Ending:
        """Use the summary of the last action."""
        return Ending("done", ended.action.summary)

    def build_receipt(self, ending: Ending, started_at: float, ended_at: float) -> Receipt:
        """Return a receipt with the plan and every write."""
        done = [write.description for write in self._stepwise_operation.completed_writes]
        facts = {"cluster": self.run.ctx.name, "plan": self.result.get("plan", []), "done": done}
        return replace(super().build_receipt(ending, self._initial_state.at, ended_at), facts=facts)


def _index_by_kind_and_name(found: t.Iterable[Object | None]) -> dict[tuple[str, str], Object]:
    return {(each["kind"], each["metadata"]["name"]): each for each in found if each}
