# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The resources of one run of an operation: API client, progress log, Lease, observer and waiter."""

from __future__ import annotations

import contextlib
import typing as t
from dataclasses import replace
from functools import cached_property

from ..aliases import Log
from ..cluster import evaluation, members
from ..cluster.model import Reason
from ..cluster.names import MOUNT_ROLE, TRIAL_ROLE
from ..cluster.observe import Observer
from ..cluster.raft import MAX_LAG_SPEC
from ..context import ModuleContext
from ..errors import PcError, Refused, raise_first
from ..k8s.client import Kube
from ..timing import STABLE_SECONDS_SPEC, STEP_TIMEOUT_SPEC, STUCK_TIMEOUT_SPEC
from ..wait import Clock, Waiter, describe_wait_by_reasons, wait_until_stable
from . import disruption_budget, helper_pods, pod_specs, service_removal
from .lease import STALE_LEASE_WAIT_SECONDS, Lease, check_for_unfinished_restore
from .lease_rules import find_reason_to_abort

# How long a run that has restarted members waits for a healthy cluster before it leaves an inherited block.
SETTLE_SECONDS = 10.0

# The module options of every operation that waits for members and writes a receipt.
WAIT_SPEC: dict[str, t.Any] = {
    **STABLE_SECONDS_SPEC,
    **STEP_TIMEOUT_SPEC,
    **STUCK_TIMEOUT_SPEC,
    **MAX_LAG_SPEC,
    "receipt_dest": {"type": "path"},
    "progress_file": {"type": "path"},
}


class RunContext(contextlib.ExitStack):
    """The resources of one run of an operation: the API client, progress log, Lease, observer and waiter.

    Use it as a context manager. On exit, it allows pod evictions again and releases the Lease. The Lease is
    taken only when a write is needed, so a run that has nothing to do writes nothing.

    A killed run may have left evictions blocked, and a member down. The next run that takes the Lease
    inherits that block, and lifts it only when the cluster is healthy.
    """

    def __init__(
        self,
        ctx: ModuleContext,
        operation: str,
        blocks_evictions: bool = False,
        lease_scope: str = "",
        lease_wait_seconds: float = STALE_LEASE_WAIT_SECONDS,
        stops_members: bool = False,
    ) -> None:
        """Prepare a run. Nothing is read or written yet.

        :param operation: the name that the Lease and the receipt show.
        :param blocks_evictions: set the PodDisruptionBudget to 0 while the Lease is held.
        :param lease_scope: lock this name instead of the cluster's, for work that may overlap an operation.
        :param lease_wait_seconds: how long to wait for another run's Lease that is no longer renewed.
        :param stops_members: take terminating pods out of their Services. ``blocks_evictions`` implies this.
        """
        super().__init__()
        self.ctx = ctx
        self.operation = operation
        self.log: Log = ctx.progress.log
        self._blocks_evictions = blocks_evictions
        self._stops_members = stops_members or blocks_evictions
        self._lease_scope = lease_scope or ctx.name
        self._lease_wait_seconds = lease_wait_seconds
        self._lease: Lease | None = None

    @property
    def kube(self) -> Kube:
        """The API client."""
        return self.ctx.kube

    @cached_property
    def waiter(self) -> Waiter:
        """The polling helper for this run, which times out after ``step_timeout``.

        It also aborts a wait if the run loses its Lease or the playbook ends.
        """
        return Waiter(self.ctx.params["step_timeout"], self.raise_if_run_must_stop)

    @cached_property
    def observer(self) -> Observer:
        """The Observer that reads the cluster's state, configured for a run that stops and starts members."""
        ctx = self.ctx
        return ctx.create_observer(
            leaving=members.is_about_to_terminate,
            records_installs=not ctx.check_mode,
        )

    def raise_if_restore_unfinished(self) -> None:
        """Raise Refused if an unfinished restore blocks this operation."""
        raise_first(
            check_for_unfinished_restore(self.kube, self.ctx.namespace, self.ctx.name, self.operation)
        )

    def take_lease(self) -> None:
        """Take the Lease, unless this run already has it.

        :raises Refused: another operation has the Lease, or a restore is unfinished.
        """
        if self._lease is not None:
            return
        namespace = self.ctx.namespace
        lease = Lease(
            self.kube, namespace, self._lease_scope, self.operation, self._lease_wait_seconds, self.log
        )
        self._lease = self.enter_context(lease)
        if self._blocks_evictions:
            self.enter_context(self.block_evictions())
        elif self._lease_scope == self.ctx.name and not self.lift_inherited_block():
            self.callback(self.lift_inherited_block)  # the cluster may be healthy when this run ends
        if self._stops_members:
            self.enter_context(service_removal.remove_terminating_pods_from_services(self.ctx))
        if self._lease_scope == self.ctx.name:
            self._delete_helpers_of_killed_run()

    def announce_plan(self, lines: list[str]) -> bool:
        """Show the plan. If it is to be carried out, take the Lease and return True."""
        self.ctx.progress.log_changes([f"plan: {line}" for line in lines])
        if not lines or self.ctx.check_mode:
            return False
        self.take_lease()
        return True

    def block_evictions(self) -> contextlib.AbstractContextManager[None]:
        """Block evictions of members during a ``with`` block. The run must have taken the Lease."""
        return disruption_budget.block_evictions_temporarily(
            self.kube,
            self.ctx.namespace,
            self.ctx.name,
            self.log,
            lambda: self.has_lease,
            lambda: self._can_lift_inherited_block(SETTLE_SECONDS),
        )

    def lift_inherited_block(self, wait_seconds: float = 0.0) -> bool:
        """Allow evictions if the cluster is healthy within this time. Return False if a block may remain."""
        try:
            return disruption_budget.allow_evictions(
                self.kube,
                self.ctx.namespace,
                self.ctx.name,
                lambda: self._can_lift_inherited_block(wait_seconds),
            )
        except PcError:  # ``status`` reports a block that stays
            return False

    def _can_lift_inherited_block(self, wait_seconds: float) -> bool:
        def should_give_up(reasons: t.Sequence[Reason], _elapsed_seconds: float) -> bool:
            describe_wait_by_reasons(reasons)
            must_stop = not self.has_lease or self.ctx.progress.abandoned
            return must_stop or not evaluation.can_problems_clear_by_themselves(reasons)

        reasons = wait_until_stable(
            self.read_reasons_to_keep_block, lambda found: not found, 0, wait_seconds, Clock(), should_give_up
        ).last_observation
        if reasons:
            self.log(
                f"PodDisruptionBudget {self.ctx.name} still blocks evictions after an interrupted run,"
                f" because the cluster is not healthy: {reasons[0].code}: {reasons[0].message}"
            )
        return not reasons and self.has_lease

    def read_reasons_to_keep_block(self) -> tuple[Reason, ...]:
        """Return why an inherited eviction block must stay now. A failed read is such a reason."""
        try:
            observation = self.ctx.create_observer().observe()
            limits = replace(self.ctx.build_health_limits(), min_free_percent=0)
        except PcError as error:
            return (Reason(error.reason, str(error)),)
        health = evaluation.evaluate_health(observation, limits)
        return disruption_budget.list_reasons_to_keep_block(observation, health)

    def _delete_helpers_of_killed_run(self) -> None:
        """Delete trial servers, and helper pods that mount a volume, which block its PVC's deletion."""
        selector = pod_specs.build_helper_selector(self.ctx.name, MOUNT_ROLE, TRIAL_ROLE)
        helper_pods.delete_pods(self.kube, self.ctx.namespace, selector)

    def annotate_lease_on_release(self, annotations: t.Mapping[str, str]) -> None:
        """Add annotations to the Lease when it is released. Do nothing if this run has not taken it."""
        if self._lease is not None:
            self._lease.release_annotations.update(annotations)

    @property
    def lease_loss_description(self) -> str:
        """Text that says who took the Lease from this run, or how else the run lost it.

        The text is empty if the run has not lost the Lease.
        """
        return self._lease.lost_to if self._lease else ""

    @property
    def has_lease(self) -> bool:
        """Whether this run has the Lease and may write."""
        return self._lease is not None and self._lease.is_held

    def raise_if_run_must_stop(self) -> None:
        """Raise Refused if this run has lost its Lease or the playbook has ended."""
        reason = find_reason_to_abort(not self.lease_loss_description, self.ctx.progress.abandoned)
        if reason is not None:
            raise Refused(reason.code, f"The {self.operation} operation stopped: {reason.message}")


@contextlib.contextmanager
def run_with_lease(ctx: ModuleContext, operation: str, **settings: t.Any) -> t.Iterator[RunContext]:
    """Hold the Lease for the duration of a ``with`` block. ``settings`` are passed to ``RunContext``."""
    with RunContext(ctx, operation, **settings) as run:
        run.take_lease()
        yield run


def lift_block_of_killed_run(
    ctx: ModuleContext, operation: str, wait_seconds: float = SETTLE_SECONDS
) -> bool:
    """Allow evictions once the cluster is healthy, for an operation that ends without holding the Lease.

    Return False if a block may remain. A running operation keeps its Lease, and therefore its block.
    """
    try:
        if not disruption_budget.are_evictions_blocked(ctx.kube, ctx.namespace, ctx.name):
            return True
        with run_with_lease(ctx, operation) as run:
            return run.lift_inherited_block(wait_seconds)
    except PcError:
        return False
