# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The loop of operations whose actions are single writes. The subclasses make all the decisions."""

from __future__ import annotations

import abc
from collections.abc import Collection, Iterable
from dataclasses import replace

from ..base.aliases import Object
from ..base.errors import Refused, Unreachable, raise_first
from ..base.reasons import get_rule
from ..base.run_guard import sleep
from ..base.timing import read_timing_options
from ..base.wait import describe_wait_by_reasons, poll_until_timeout
from ..cluster import history, members, views
from ..cluster.health import content
from ..cluster.health.evaluation import evaluate_health, remove_health_problems
from ..cluster.model import Reason
from ..k8s.client import Kube, require_statefulset
from ..k8s.statefulset_patch import patch_without_restart
from ..k8s.storage.pvc_deletion import delete_pvc_and_unused_volume
from ..k8s.storage.volumes import patch_pv_after_owner_check
from ..render import pod_specs
from ..server import calls
from ..server.profiles import Profile
from . import model, steps
from .context import ModuleContext
from .locking.lock import raise_if_restore_unfinished
from .loop import Ending, Iteration, LoopOperation
from .messages import message_watch
from .model import Hold, Stability, Wait
from .observers import build_health_limits, create_operation_observer
from .operation import Plan
from .receipts.receipt import Receipt
from .steps import (
    PV_KIND,
    PVC_KIND,
    Action,
    ChangeVoters,
    Create,
    CreateMemberPod,
    Delete,
    Done,
    Patch,
    StepOptions,
    StepState,
    WriteAction,
)

# Health problems that are normal for a member that has just restarted.
STARTUP_REASON_CODES = ("pod_not_ready", "port_closed", "not_in_service", "leaders_differ", "lagging")


def read_step_options(ctx: ModuleContext) -> StepOptions:
    """Return the timeouts and health limits from the module options.

    The step timeout is increased if a restarted member of this server version needs longer to reconnect.
    """
    limits = replace(build_health_limits(ctx), min_free_percent=0)  # the observer does not measure volumes
    timing = StepOptions(limits, **read_timing_options(ctx.options))
    timeout = model.compute_effective_step_timeout(
        timing.step_timeout, ctx.profile.reconnect_seconds, timing.stable_seconds
    )
    return replace(timing, step_timeout=timeout)


def build_member_pod_at_expected_revision(
    kube: Kube, statefulset: Object, profile: Profile, ordinal: int
) -> Object:
    """Return the pod that the StatefulSet controller would create for an ordinal now.

    :raises Refused: the pod's ControllerRevision is missing or has no pod template.
    """
    sts = views.parse_statefulset(statefulset, profile)
    revision_name = members.predict_pod_revision(ordinal, sts)
    if sts.generation_observed and revision_name == sts.update_revision:
        return pod_specs.build_member_pod(
            statefulset, statefulset["spec"]["template"], revision_name, ordinal
        )

    # Below the partition, the controller also takes the pod template from a ControllerRevision. The API
    # server does not validate a revision's data, so the data can have any shape.
    revisions = kube.list_objects("ControllerRevision", statefulset["metadata"]["namespace"]).items
    revisions_by_name = {
        revision["metadata"]["name"]: revision
        for revision in history.list_owned_revisions(revisions, statefulset)
    }
    try:
        return pod_specs.build_member_pod(
            statefulset,
            history.get_revision_template(revisions_by_name[revision_name]),
            revision_name,
            ordinal,
        )
    except (KeyError, TypeError, AttributeError) as error:
        raise Refused(
            "revision_missing",
            f"Cannot create the pod of member {ordinal}: ControllerRevision {revision_name} no longer"
            " exists or has no pod template.",
            "Finish any unfinished update with the ``upgrade`` playbook, and run this playbook again.",
        ) from error


class StepwiseOperation(LoopOperation[StepState]):
    """The base class for operations in which each step is one write, such as scaling.

    A subclass provides the preconditions, the plan and the choice of the next action.
    """

    final_action_types = (Done,)
    poll_interval_seconds = 0.5
    options: StepOptions

    blocks_evictions = True
    ignored_reason_codes: tuple[str, ...] = ()  # health problems that the operation itself causes
    initial_state: StepState  # the state on which the plan is based

    def __init__(self, ctx: ModuleContext) -> None:
        super().__init__(ctx)
        self.title = f"the {self.name} operation"
        self.options = read_step_options(ctx)
        self.observer = create_operation_observer(ctx)
        self.completed_writes: list[WriteAction] = []
        self._initial_write_rate = content.WriteRate()
        self._last_progress_key = ""

    def assess(self, state: StepState) -> None:
        """Work out from the initial state what the preconditions, the plan and the decisions depend on."""

    @abc.abstractmethod
    def check_preconditions(self, state: StepState) -> Iterable[Reason]:
        """Return the reasons why the operation cannot start or continue; empty if it can."""

    @abc.abstractmethod
    def describe_plan(self, state: StepState) -> list[str]:
        """Return lines that describe the remaining steps and their impact; empty if nothing is left to do."""

    def describe_idle(self, state: StepState) -> str:
        """Return the summary of a run that has nothing to do."""
        return ""

    @abc.abstractmethod
    def choose_next_action(self, state: StepState) -> Action:
        """Return the next action. This method must not do any I/O."""

    def read_extra_kubernetes_objects(self, state: StepState) -> Iterable[Object | None]:
        """Read any objects that the decisions need besides the StatefulSet, pods and PVCs."""
        return ()

    def list_members_to_stop(self, state: StepState) -> Collection[int]:
        """Return the ordinals of the members that the operation may stop while the broker serves clients."""
        return ()

    def prepare_writes(self, state: StepState) -> None:
        """Create what the steps depend on. The run has the Lease."""

    # Plan, check and start

    def plan(self) -> Plan:
        """Observe the cluster, and return the plan."""
        self.initial_state = self.observe_initial_state()
        self.assess(self.initial_state)
        return self.plan_steps(self.initial_state)

    def plan_steps(self, state: StepState) -> Plan:
        """Return the plan for this state.

        Only a cluster that meets the preconditions has a valid plan, even an empty one.
        """
        raise_if_restore_unfinished(self.ctx)
        failed = list(self.check_preconditions(state))
        if failed and (blocked_proxy := state.observation.blocked_proxy):
            # Checks of the members fail because nothing is known about them, so report that cause first.
            failed = [blocked_proxy, *(reason for reason in failed if reason != blocked_proxy)]
        raise_first([reason.to_error() for reason in failed])

        lines = self.result["plan"] = self.describe_plan(state)
        summary = lines[0] if lines else self.describe_idle(state)
        return Plan(bool(lines), {"summary": summary}, state.observation.evictions_blocked)

    def check(self) -> None:
        """Log the plan, and warn about the messages on the members that stop."""
        state = self.initial_state
        self.ctx.progress.log_changes([f"plan: {line}" for line in self.result["plan"]])
        message_watch.warn_before_stopping(self.ctx, state.observation, self.list_members_to_stop(state))

    def start(self) -> None:
        """Create what the steps depend on, and watch the broker if members will stop."""
        self.prepare_writes(self.initial_state)
        if self.list_members_to_stop(self.initial_state):
            self.write_watch.start(self.initial_state.observation)

    def build_receipt(self, ending: Ending, started_at: float, ended_at: float) -> Receipt:
        """Return a receipt that lists the plan and every completed write."""
        done = [write.description for write in self.completed_writes]
        facts = {"cluster": self.ctx.name, "plan": self.result["plan"], "done": done}
        return replace(super().build_receipt(ending, self.initial_state.at, ended_at), facts=facts)

    def observe_initial_state(self) -> StepState:
        """Observe the cluster and return the state on which the plan is based.

        First wait for any election to finish and for starting members to come up. If this server version's
        raft snapshots leave out some data, also measure how fast clients write.
        """
        state = self._observe_once(Stability())
        for _attempt in poll_until_timeout(self.options.stuck_timeout, self.poll_interval_seconds):
            describe_wait_by_reasons(state.health.reasons)
            if not any(
                get_rule(reason.code).is_transient or reason.code in STARTUP_REASON_CODES
                for reason in state.health.reasons
            ):
                break
            state = self._observe_once(state.stability)

        if (
            content.has_incomplete_snapshots(state.observation.snapshot_behavior)
            and state.health.groups
            and not state.stability.write_rate.entries_per_second
        ):
            sleep(content.MIN_RATE_SAMPLE_SECONDS)
            state = self._observe_once(state.stability)
        self._initial_write_rate = state.stability.write_rate
        return state

    # One loop iteration

    def observe(self, previous: Iteration[StepState] | None) -> StepState:
        """Observe the cluster, and carry the history over from the previous iteration."""
        if previous is None:
            return self._observe_once(Stability(write_rate=self._initial_write_rate))
        return self._observe_once(previous.state.stability, previous.did_write)

    def _observe_once(self, previous_stability: Stability, did_write: bool = False) -> StepState:
        """Read the cluster, evaluate its health and return the new state.

        The Kubernetes objects are read before the members are queried. If an object changes after the health
        check, a write that uses the resourceVersion read here therefore fails with a conflict.
        """
        kube, namespace = self.ctx.kube, self.ctx.namespace
        statefulset = require_statefulset(kube, namespace, self.ctx.name)
        objects = _index_by_kind_and_name(
            obj for kind in ("Pod", PVC_KIND) for obj in kube.list_objects(kind, namespace).items
        )
        observation = self.observer.observe()
        if observation.sts is None or observation.sts.terminating:
            raise Refused("set_missing", f"StatefulSet {self.ctx.name} is being deleted.")

        health = remove_health_problems(
            evaluate_health(observation, self.options.health_limits), self.ignored_reason_codes
        )
        stability = model.update_stability(previous_stability, observation, health)
        state = StepState(
            observation, health, statefulset, objects, self.options, stability, tuple(self.completed_writes)
        )
        stability_with_progress = model.record_operation_progress(
            previous_stability, stability, steps.list_progress_facts(state), did_write
        )
        return replace(
            state,
            stability=stability_with_progress,
            objects=objects | _index_by_kind_and_name(self.read_extra_kubernetes_objects(state)),
        )

    def decide(self, state: StepState) -> Action:
        """Return the next action.

        If that action is a write and earlier writes made no progress, return a Hold (stop action) instead.
        """
        action = self.choose_next_action(state)
        if not isinstance(action, WriteAction):
            return action
        return (
            model.check_for_stall(
                state.stability.stall, self.options.step_timeout + self.options.stable_seconds
            )
            or action
        )

    def report_progress(self, state: StepState, action: Action) -> None:
        """Log the action, unless the previous line reported the same write or the same reason code."""
        if isinstance(action, (Wait, Hold)):
            reason = action.reasons[0]
            progress_key = f"{'waiting' if isinstance(action, Wait) else 'stopped'}: {reason.code}"
            line = f"{progress_key}: {reason.message}"
        else:
            progress_key = line = action.description if isinstance(action, WriteAction) else action.summary

        if progress_key != self._last_progress_key:
            self._last_progress_key = progress_key
            self.ctx.log(line)

    def wait_for_next_iteration(self, iteration: Iteration[StepState]) -> Iteration[StepState]:
        """Block until a pod changes or the poll interval ends. Return immediately after a write."""
        if not iteration.did_write:
            self.ctx.kube.wait_for_change(
                "Pod",
                self.ctx.namespace,
                iteration.state.observation.pods_resource_version,
                self.poll_interval_seconds,
            )
        return iteration

    def apply(self, action: WriteAction, state: StepState) -> bool:
        """Carry out one API write or one request to the raft leader. Return False if the request failed."""
        if not isinstance(action, ChangeVoters):
            self.apply_write(action, state)
        elif error_text := self._request_membership_change(action, state):
            self.ctx.progress.log_changes(
                [f"{state.get_pod_name(action.leader_ordinal)}  raft membership change failed: {error_text}"]
            )
            return False
        self.completed_writes.append(action)
        return True

    def _request_membership_change(self, action: ChangeVoters, state: StepState) -> str:
        """Send the request to the raft leader. Return the error text, or an empty string on success."""
        ctx = self.ctx
        try:
            response = calls.request_membership_change(
                ctx.kube, ctx.namespace, state.get_pod_name(action.leader_ordinal), ctx.profile, action.call
            )
        except Unreachable as error:
            return str(error)
        return "" if response.acknowledged else response.message

    def apply_write(self, action: WriteAction, state: StepState) -> None:
        """Send one write to the API server.

        :raises Conflict: the target object has changed since it was read.
        """
        kube = self.ctx.kube
        if isinstance(action, Patch):
            self._apply_patch(action.target, action.patch)
        elif isinstance(action, Create):
            kube.create(action.desired)
        elif isinstance(action, Delete) and action.target["kind"] == PVC_KIND:
            delete_pvc_and_unused_volume(kube, action.target)
        elif isinstance(action, Delete):
            kube.delete(action.target)
        elif isinstance(action, CreateMemberPod):
            kube.create(
                build_member_pod_at_expected_revision(kube, state.statefulset, state.profile, action.ordinal)
            )

    def _apply_patch(self, target: Object, change: Object) -> None:
        kube, namespace, metadata = self.ctx.kube, self.ctx.namespace, target["metadata"]
        patch = {
            **change,
            "metadata": {**change.get("metadata", {}), "resourceVersion": metadata["resourceVersion"]},
        }
        if target["kind"] == PV_KIND:
            patch_pv_after_owner_check(kube, metadata["name"], patch, lambda ref: ref.namespace == namespace)
        elif (
            target["kind"] == "StatefulSet" and "template" not in patch["spec"] and target["spec"]["replicas"]
        ):
            patch_without_restart(kube, target, patch)
        else:
            kube.merge_patch(target["kind"], namespace, metadata["name"], patch)


def _index_by_kind_and_name(objects: Iterable[Object | None]) -> dict[tuple[str, str], Object]:
    return {(obj["kind"], obj["metadata"]["name"]): obj for obj in objects if obj}
