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
from . import model, pods, steps
from .model import Hold, Stability, Wait
from .receipt import Receipt
from .reconcile import Ended, Operation, Pass
from .run_context import RunContext
from .runner import Ending, Plan, Procedure, run_procedure
from .steps import CLAIM, VOLUME, Action, Ask, Create, Delete, Done, Look, MakePod, Patch, Times, Write

STARTING = ("pod_not_ready", "port_closed", "not_in_service", "leaders_differ", "lagging")  # of one just back


def times_of(job: ModuleContext) -> Times:
    """What the options of ``WAIT_SPEC`` mean."""
    timing = Times(job.health_limits(), **read_timing(job.params))
    timeout = model.lasting(timing.step_timeout, job.profile.reconnect_seconds, timing.stable_seconds)
    return replace(timing, step_timeout=timeout)


def confirmed(job: ModuleContext) -> bool:
    """Has the operator typed the cluster's name? :raises BadInput: another one."""
    typed = job.params["confirm"]
    if typed not in ("", job.name):
        hint = "type the name of the StatefulSet: ``pc_confirm``"
        raise BadInput("confirm", typed, f"is not the cluster's name {job.name}", hint, "not_confirmed")
    return bool(typed)


def next_pod(kube: Kube, live: Object, profile: Profile, ordinal: int) -> Object:
    """The pod that the controller would make for an ordinal now. :raises Refused: nobody knows it."""
    view = views.parse_statefulset(live, profile)
    wanted = members.predict_pod_revision(ordinal, view)
    if view.generation_observed and wanted == view.update_revision:
        return pods.member_pod(live, live["spec"]["template"], wanted, ordinal)

    # Below a partition the controller too has nothing but a revision's word, whose form nobody checks.
    revisions = kube.list_objects("ControllerRevision", live["metadata"]["namespace"]).items
    named = {each["metadata"]["name"]: each for each in history.list_owned_revisions(revisions, live)}
    try:
        return pods.member_pod(live, history.get_revision_template(named[wanted]), wanted, ordinal)
    except (KeyError, TypeError, AttributeError) as exc:
        raise Refused("pause_impossible", f"revision {wanted} is gone, or has no pod template") from exc


class Stepper(Operation[Look]):
    """An operation says what it refuses, plans and does next; all else is here."""

    ends = (Done,)
    pause = 0.5
    goal: Times

    operation: str  # as Lease and receipt name it
    own: tuple[str, ...] = ()  # codes that speak against health by its own doing
    rights: tuple[tuple[str, str], ...] = ()  # verb and kind, asked for before the first write

    def __init__(self, job: ModuleContext) -> None:
        self.job = job
        self.goal = times_of(job)
        self.context = RunContext(job, self.operation, blocks_evictions=True)
        self.progress = job.progress
        self.observer = self.context.observer
        self.written: list[Write] = []
        self._pace = content.WriteRate()
        self._said = ""

    @abc.abstractmethod
    def refusals(self, look: Look) -> t.Iterable[Reason]:
        """Why it neither begins nor goes on."""

    @abc.abstractmethod
    def plan(self, look: Look) -> list[str]:
        """What is left to do and what it costs, line by line; nothing where all is as wanted."""

    @abc.abstractmethod
    def step(self, look: Look) -> Action:
        """The next action. Pure."""

    def reads(self, look: Look) -> t.Iterable[Object | None]:
        """What else its rules stand on."""
        return ()

    # One run

    def first_look(self) -> Look:
        """The look that a plan stands on: an election is waited for, and writers are measured."""
        look = self._look(Stability())
        for _attempt in poll_until_timeout(self.goal.stuck_timeout, self.pause):
            if not any(get_rule(r.code).is_transient or r.code in STARTING for r in look.verdict.reasons):
                break
            look = self._look(look.roll)

        if (
            content.has_incomplete_snapshots(look.seen.snapshot_behavior)
            and look.verdict.groups
            and not look.roll.pace.entries_per_second
        ):
            time.sleep(content.MIN_RATE_SAMPLE_SECONDS)
            look = self._look(look.roll)
        self._pace = look.roll.pace
        return look

    def run(self, look: Look, at_rest: str) -> Object:
        """A module's result. :param at_rest: its summary where nothing is to be done.

        :raises PcError: it is refused, or holds.
        """
        return run_procedure(_StepperProcedure(self, look, at_rest))

    # One pass

    def observe(self, before: Pass[Look] | None) -> Look:
        """One look, judged and remembered."""
        if before is None:
            return self._look(Stability(pace=self._pace))
        return self._look(before.state.roll, before.wrote)

    def _look(self, earlier: Stability, wrote: bool = False) -> Look:
        """Objects are read before the members are asked: their versions are never newer than the verdict."""
        kube, namespace = self.job.kube, self.job.namespace
        live = require_statefulset(kube, namespace, self.job.name)
        listed = _by_name(
            each for kind in ("Pod", CLAIM) for each in kube.list_objects(kind, namespace).items
        )
        seen = self.observer.observe()
        if seen.sts is None or seen.sts.terminating:
            raise Refused("set_missing", f"StatefulSet {self.job.name} is being deleted")

        verdict = without_reasons(evaluate_health(seen, self.goal.limits), self.own)
        tracked = model.track(earlier, seen, verdict)
        look = Look(seen, verdict, live, listed, self.goal, tracked, tuple(self.written))
        roll = model.gained(earlier, tracked, steps.facts(look), wrote)
        return replace(look, roll=roll, objects=listed | _by_name(self.reads(look)))

    def decide(self, state: Look) -> Action:
        """The next action; a write only as long as writes gain anything."""
        action = self.step(state)
        if not isinstance(action, Write):
            return action
        return model.barred(state.roll.gain, self.goal.step_timeout + self.goal.stable_seconds) or action

    def lines(self, state: Look, action: Action) -> t.Iterator[str]:
        """Each write, and each new thing that is waited for."""
        if isinstance(action, (Wait, Hold)):
            first = action.reasons[0]
            news = f"{'waits' if isinstance(action, Wait) else 'holds'}: {first.code}"
            line = f"{news}: {first.message}"
        else:
            news = line = action.line if isinstance(action, Write) else action.summary

        if news != self._said:
            self._said = news
            yield line

    def idle(self, done: Pass[Look]) -> Pass[Look]:
        """Until a pod changes."""
        if not done.wrote:
            self.job.kube.wait_for_change(
                "Pod", self.job.namespace, done.state.seen.pods_resource_version, self.pause
            )
        return done

    def act(self, action: Write, state: Look) -> bool:
        """One write, or one call to the leader."""
        if not isinstance(action, Ask):
            self.write(action, state)
        elif words := self._refused(action, state):
            self.progress.log_changes([f"{state.name(action.leader)} does not do it: {words}"])
            return False
        self.written.append(action)
        return True

    def _refused(self, action: Ask, look: Look) -> str:
        job = self.job
        try:
            said = calls.request_membership_change(
                job.kube, job.namespace, look.name(action.leader), job.profile, action.call
            )
        except Unreachable as silence:
            return str(silence)
        return "" if said.acknowledged else said.message

    def write(self, action: Write, look: Look) -> None:
        """:raises Conflict: its object has changed since it was read."""
        kube = self.job.kube
        if isinstance(action, Patch):
            self._patch(action.live, action.patch)
        elif isinstance(action, Create):
            kube.create(action.wanted)
        elif isinstance(action, Delete):
            kube.delete(action.live)
        elif isinstance(action, MakePod):
            kube.create(next_pod(kube, look.live, look.profile, action.ordinal))

    def _patch(self, live: Object, change: Object) -> None:
        kube, namespace, meta = self.job.kube, self.job.namespace, live["metadata"]
        patch = {
            **change,
            "metadata": {**change.get("metadata", {}), "resourceVersion": meta["resourceVersion"]},
        }
        if live["kind"] == VOLUME:
            patch_owned_pv(kube, meta["name"], patch, lambda ref: ref.namespace == namespace)
        elif live["kind"] == "StatefulSet" and "template" not in patch["spec"] and live["spec"]["replicas"]:
            patch_without_restart(kube, live, patch)
        else:
            kube.merge_patch(live["kind"], namespace, meta["name"], patch)


class _StepperProcedure(Procedure[Look]):
    """Connects a Stepper to the runner."""

    def __init__(self, stepper: Stepper, first: Look, idle_summary: str) -> None:
        super().__init__(stepper.context)
        self.title = stepper.operation
        self._stepper = stepper
        self._first = first
        self._idle_summary = idle_summary

    def plan(self) -> Plan:
        """Check the stepper's preconditions even if nothing is left to do: its plan assumes them."""
        self.run.reject_unfinished_restore()
        raise_first([Refused(r.code, r.message) for r in self._stepper.refusals(self._first)])

        lines = self.result["plan"] = self._stepper.plan(self._first)
        summary = lines[0] if lines else self._idle_summary
        return Plan(bool(lines), {"summary": summary}, self._first.seen.evictions_blocked)

    def check(self) -> None:
        """Check the account's permissions, then show the plan."""
        raise_first(list(self._find_missing_rights()))
        self.run.module.progress.log_changes([f"plan: {line}" for line in self.result["plan"]])

    def _find_missing_rights(self) -> t.Iterator[Refused]:
        job = self.run.module
        for verb, kind in self._stepper.rights:
            group, plural = rest.get_group_and_plural(kind)
            if not job.kube.is_allowed(verb, group, plural, "" if kind == VOLUME else job.namespace):
                hint = "grant ``docs/permissions/membership.yml``"
                yield Refused("forbidden", f"this user may not {verb} {plural}", hint)

    def start(self) -> Stepper:
        """Return the stepper."""
        return self._stepper

    def describe_end(self, ended: Ended[Look]) -> Ending:
        """Use the summary of the last action."""
        return Ending("done", ended.action.summary)

    def build_receipt(self, ending: Ending, started_at: float, ended_at: float) -> Receipt:
        """Return a receipt with the plan and every write."""
        done = [write.line for write in self._stepper.written]
        facts = {"cluster": self.run.module.name, "plan": self.result.get("plan", []), "done": done}
        return replace(super().build_receipt(ending, self._first.at, ended_at), facts=facts)


def _by_name(found: t.Iterable[Object | None]) -> dict[tuple[str, str], Object]:
    return {(each["kind"], each["metadata"]["name"]): each for each in found if each}
