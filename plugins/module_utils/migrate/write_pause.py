# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ends a write pause that a killed run of release 0.6.0 or earlier has left.

Those releases stopped a second member while a volume was moved or copied. A helper pod's anti-affinity kept
that member from being scheduled. The helper pod ends by itself, but the member may have no pod, and the
StatefulSet controller creates none while a lower ordinal is not Ready. The cluster then has no quorum.
"""

from __future__ import annotations

import contextlib
import typing as t

from ..base.aliases import Object
from ..base.errors import Conflict, report_changed_on_error
from ..base.wait import describe_wait, poll_until_timeout
from ..cluster import names
from ..cluster.layout import get_layout
from ..engine.context import ModuleContext
from ..engine.operation import Operation, Plan, run_operation
from ..engine.stepwise import build_member_pod_at_expected_revision
from ..k8s.objects import get_annotations, get_desired_ordinals, get_true_condition_types
from ..render.pod_specs import is_blocking_pod

PAUSE_ROLE = "pause"
POLL_SECONDS = 0.2
SCHEDULING_SECONDS = 3.0
START_SECONDS = 90.0


def end_write_pause_before(work: t.Callable[[ModuleContext], Object]) -> t.Callable[[ModuleContext], Object]:
    """Return a module's work, preceded by ``end_write_pause``. Without a quorum, its checks would fail."""

    def end_pause_and_work(ctx: ModuleContext) -> Object:
        has_ended_pause = end_write_pause(ctx)
        with report_changed_on_error(has_ended_pause and not ctx.check_mode):
            result = work(ctx)
        return {**result, "changed": result["changed"] or has_ended_pause}

    return end_pause_and_work


def end_write_pause(ctx: ModuleContext) -> bool:
    """Start the member that was stopped to pause writes. Return whether there was a pause.

    :raises Refused: the run that has paused the writes still has the Lease.
    """
    return bool(run_operation(WritePauseEnd(ctx))["changed"])


class WritePauseEnd(Operation):
    """Deletes the helper pods of a pause, and starts the members that they kept stopped."""

    name = "migrate"
    may_run_during_offline_upgrade = True  # this precedes the tasks that end it, and has no work then

    def plan(self) -> Plan:
        """Return whether there is a pause, which only a cluster without a layout number can have."""
        ctx = self.ctx
        statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
        if statefulset is None or get_layout(statefulset):
            return Plan(False, {})
        self._statefulset = statefulset
        self._helpers, self._stopped = _read_pause(ctx, statefulset)
        has_pause = bool(self._helpers or self._stopped)
        if has_pause and ctx.check_mode:
            ctx.warnings.append(
                "A real run would first end the write pause that an interrupted run has left."
            )
        return Plan(has_pause, {})

    def act(self) -> Object:
        """End the pause."""
        ctx, self.changed = self.ctx, True
        ctx.log("ending the write pause that an interrupted run has left")
        for ordinal in self._stopped:  # first, because only the helper pods show which member was stopped
            _create_pod(ctx, self._statefulset, ordinal)
        for pod in self._helpers:
            ctx.kube.delete({**pod, "kind": "Pod"})
        for ordinal in self._stopped:
            _start_member(ctx, self._statefulset, ordinal)
        return {}


def _read_pause(ctx: ModuleContext, statefulset: Object) -> tuple[list[Object], list[int]]:
    """Return the helper pods of a pause, and the ordinals of the members that the pause keeps stopped."""
    pods = ctx.kube.list_objects("Pod", ctx.namespace).items
    helpers = [pod for pod in pods if _is_pause_helper(pod, ctx.name)]
    scheduled = {
        pod["metadata"]["name"]
        for pod in pods
        if pod["spec"].get("nodeName") and not names.is_terminating(pod)
    }
    replacement = names.read_unfinished_replacement(get_annotations(statefulset))

    def is_stopped(ordinal: int) -> bool:
        pod_name = f"{ctx.name}-{ordinal}"
        if pod_name in scheduled or (replacement and replacement.ordinal == ordinal):
            return False
        is_source = replacement is not None and replacement.source == ordinal
        return is_source or any(is_blocking_pod(helper, pod_name) for helper in helpers)

    return helpers, list(filter(is_stopped, get_desired_ordinals(statefulset)))


def _is_pause_helper(pod: Object, name: str) -> bool:
    role = (pod["metadata"].get("labels") or {}).get(names.ROLE_LABEL)
    is_pause = role == PAUSE_ROLE or pod["metadata"]["name"] == f"{name}-seed-hold"
    return is_pause and names.is_volume_clone_object(pod, name) and not names.is_terminating(pod)


def _create_pod(ctx: ModuleContext, statefulset: Object, ordinal: int) -> None:
    with contextlib.suppress(Conflict):  # the pod exists
        ctx.kube.create(build_member_pod_at_expected_revision(ctx.kube, statefulset, ctx.profile, ordinal))


def _start_member(ctx: ModuleContext, statefulset: Object, ordinal: int) -> None:
    """Wait until the member is Ready. If it does not start, the caller's health check reports why."""
    name = f"{ctx.name}-{ordinal}"
    pod = None
    for _attempt in poll_until_timeout(SCHEDULING_SECONDS, POLL_SECONDS):
        pod = ctx.kube.get("Pod", name, ctx.namespace)
        if pod is None or pod["spec"].get("nodeName"):
            break
    # Some schedulers do not notice that a pod with anti-affinity is gone (kubernetes/kubernetes#134393).
    if pod and not pod["spec"].get("nodeName"):
        ctx.kube.delete({**pod, "kind": "Pod"})

    for _attempt in poll_until_timeout(START_SECONDS, POLL_SECONDS):
        describe_wait(f"Member {ordinal} has not started after the write pause yet.")
        pod = ctx.kube.get("Pod", name, ctx.namespace)
        if pod is None:
            _create_pod(ctx, statefulset, ordinal)
        elif "Ready" in get_true_condition_types(pod) and not names.is_terminating(pod):
            return
