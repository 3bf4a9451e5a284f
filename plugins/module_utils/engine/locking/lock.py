# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an operation holds while it writes: the Lease, and the block on evictions of members."""

from __future__ import annotations

import contextlib
import typing as t
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from ...base.errors import PcError, raise_first
from ...base.run_guard import cleaning_up
from ...base.wait import Clock, describe_wait_by_reasons, wait_until_stable
from ...cluster.health import evaluation
from ...cluster.model import Reason
from ...cluster.names import MOUNT_ROLE, TRIAL_ROLE, get_operation_lease_name
from ...render import pod_specs
from ..context import ModuleContext
from ..observers import build_health_limits, create_observer
from ..pods import helper_pods
from . import disruption_budget, service_removal
from .lease import Lease, check_for_unfinished_restore
from .lease_rules import get_version_if_free

# How long a run that has restarted members waits for a healthy cluster before it leaves an inherited block.
SETTLE_SECONDS = 10.0


class ClusterLock:
    """The lock of one operation. Inside its ``with`` block, it is ``ctx.lock``.

    Nothing is written before ``acquire``. On exit, the lock allows evictions again and releases the Lease. An
    operation that runs as a step of another operation shares that operation's Lease.

    A killed run may have left evictions blocked, and a member down. The next run that takes the Lease
    inherits that block, and lifts it only when the cluster is healthy.
    """

    def __init__(self, ctx: ModuleContext, operation: str, lease_scope: str = "") -> None:
        """Prepare the lock. Nothing is read or written yet.

        :param operation: the name that the Lease and the receipt show.
        :param lease_scope: lock this name instead of the cluster's, for work that may overlap an operation.
        """
        self.ctx = ctx
        self.operation = operation
        self._scope = lease_scope or ctx.name
        self._lease: Lease | None = None
        self._noted_version: str | None = None
        self.follows_other_run = False  # another run may have held the Lease since ``note_lease_version``
        self._tidies_up = False  # True if this operation itself took the cluster's Lease
        self.has_inherited_block = False
        self._blocks_evictions = self._watches_pods = False
        self._undo = contextlib.ExitStack()

    def __enter__(self) -> ClusterLock:
        self.ctx.locks.append(self)
        return self

    @cleaning_up()
    def __exit__(self, *failure: t.Any) -> None:
        if self._lease and self.ctx.progress.abandoned:  # no later task will take the Lease over
            self._lease.is_handed_over = False
        try:
            self._undo.__exit__(*failure)
        finally:
            self._lease = None
            self.ctx.locks.remove(self)

    @property
    def is_held(self) -> bool:
        """Whether the operation has the Lease and may write."""
        return self._lease is not None and self._lease.is_held

    @property
    def is_overdue(self) -> bool:
        """Whether the Lease was not renewed in time, and is not known to be lost."""
        lease = self._lease
        return lease is not None and not lease.is_held and not lease.lost_to

    @property
    def loss_description(self) -> str:
        """How the operation lost the Lease; empty if the Lease is not lost."""
        lease = self._lease
        return lease.lost_to if lease else ""

    def note_lease_version(self) -> None:
        """Read the Lease, so that this lock can tell later whether another run has held it since."""
        self._noted_version = self._read_lease_version()

    def has_other_run_overlapped(self) -> bool:
        """Return whether another run may have held the Lease at any time since ``note_lease_version``."""
        return self._noted_version is None or self._read_lease_version() != self._noted_version

    def _read_lease_version(self) -> str | None:
        if self._find_lease_of_enclosing_operation():
            return ""
        ctx = self.ctx
        return get_version_if_free(
            ctx.kube.get("Lease", get_operation_lease_name(self._scope), ctx.namespace)
        )

    def acquire(self, predecessor: str = "") -> None:
        """Take the Lease, unless this operation already has it, and remove what a killed run has left.

        :param predecessor: a holder that has kept the Lease for this operation, with ``hand_over``.
        :raises Refused: another operation has the Lease, or a restore is unfinished.
        """
        ctx = self.ctx
        self._lease = self._lease or self._find_lease_of_enclosing_operation()
        if self._lease is not None:
            return
        lease = Lease(ctx.kube, ctx.namespace, self._scope, self.operation, tell=ctx.log)
        lease.predecessor = predecessor
        self._lease = self._undo.enter_context(lease)
        self.follows_other_run = (
            lease.replaced_version is None or lease.replaced_version != self._noted_version
        )
        self._tidies_up = self._scope == ctx.name
        if self._tidies_up:
            _delete_helpers_of_killed_run(ctx)

    def protect_members(self, blocks_evictions: bool = False, stops_members: bool = False) -> None:
        """Prepare for the operation's writes, unless an enclosing operation has already done so.

        :param blocks_evictions: set the PodDisruptionBudget to 0. Otherwise a killed run's block is lifted.
        :param stops_members: take terminating pods out of their Services. ``blocks_evictions`` implies this.
        """
        ctx, undo, locks = self.ctx, self._undo, self._list_locks()
        if blocks_evictions and not any(each._blocks_evictions for each in locks):
            self._blocks_evictions = True
            self.has_inherited_block = undo.enter_context(block_evictions(ctx))
        elif self._tidies_up and not lift_inherited_block(ctx):
            undo.callback(lift_inherited_block, ctx)  # the cluster may be healthy by then
        if (blocks_evictions or stops_members) and not any(each._watches_pods for each in locks):
            self._watches_pods = True
            undo.enter_context(service_removal.remove_terminating_pods_from_services(ctx))

    def hand_over(self) -> str:
        """Keep the Lease for the playbook's next task, and return the holder that the task must name."""
        lease = t.cast(Lease, self._lease)
        lease.is_handed_over = True
        return lease.holder_identity

    def _list_locks(self) -> list[ClusterLock]:
        """Return the locks of all running operations that use the same Lease."""
        return [
            each for each in self.ctx.locks if isinstance(each, ClusterLock) and each._scope == self._scope
        ]

    def _find_lease_of_enclosing_operation(self) -> Lease | None:
        return next((each._lease for each in self._list_locks() if each._lease), None)

    def on_release(self, undo: Callable[[], object]) -> None:
        """Call ``undo`` when the operation ends, before the Lease is released."""
        self._undo.callback(undo)

    def annotate_on_release(self, annotations: Mapping[str, str]) -> None:
        """Add annotations to the Lease when it is released. Do nothing if the Lease was not taken."""
        if self._lease is not None:
            self._lease.release_annotations.update(annotations)


def raise_if_restore_unfinished(ctx: ModuleContext) -> None:
    """Raise Refused if an unfinished restore blocks the running operation."""
    raise_first(check_for_unfinished_restore(ctx.kube, ctx.namespace, ctx.name, ctx.lock.operation))


def block_evictions(ctx: ModuleContext) -> contextlib.AbstractContextManager[bool]:
    """Block evictions of members during a ``with`` block. The run must have taken the Lease."""
    return disruption_budget.block_evictions_temporarily(
        ctx.kube,
        ctx.namespace,
        ctx.name,
        ctx.log,
        lambda: ctx.has_lease,
        lambda: _can_lift_inherited_block(ctx, SETTLE_SECONDS),
    )


def lift_inherited_block(ctx: ModuleContext, wait_seconds: float = 0.0) -> bool:
    """Allow evictions if the cluster is healthy within this time. Return False if a block may remain."""
    try:
        return disruption_budget.allow_evictions(
            ctx.kube, ctx.namespace, ctx.name, lambda: _can_lift_inherited_block(ctx, wait_seconds)
        )
    except PcError:  # ``status`` reports a block that stays
        return False


def lift_block_of_killed_run(
    ctx: ModuleContext, operation: str, wait_seconds: float = SETTLE_SECONDS
) -> bool:
    """Allow evictions once the cluster is healthy, for an operation that ends without holding the Lease.

    Return False if a block may remain. A running operation keeps its Lease, and therefore its block.
    """
    try:
        if not disruption_budget.are_evictions_blocked(ctx.kube, ctx.namespace, ctx.name):
            return True
        with ClusterLock(ctx, operation) as lock:
            lock.acquire()
            return lift_inherited_block(ctx, wait_seconds)
    except PcError:
        return False


def read_reasons_to_keep_block(ctx: ModuleContext) -> tuple[Reason, ...]:
    """Return why an inherited eviction block must stay now. A failed read is such a reason."""
    try:
        observation = create_observer(ctx).observe()
        limits = replace(build_health_limits(ctx), min_free_percent=0)
    except PcError as error:
        return (Reason(error.reason, str(error)),)
    health = evaluation.evaluate_health(observation, limits)
    return disruption_budget.list_reasons_to_keep_block(observation, health)


def _can_lift_inherited_block(ctx: ModuleContext, wait_seconds: float) -> bool:
    def should_give_up(reasons: Sequence[Reason], _elapsed_seconds: float) -> bool:
        describe_wait_by_reasons(reasons)
        must_stop = not ctx.has_lease or ctx.progress.abandoned
        return must_stop or not evaluation.can_problems_clear_by_themselves(reasons)

    reasons = wait_until_stable(
        lambda: read_reasons_to_keep_block(ctx),
        lambda found: not found,
        0,
        wait_seconds,
        Clock(),
        should_give_up,
    ).last_observation
    if reasons:
        ctx.log(
            f"PodDisruptionBudget {ctx.name} still blocks evictions after an interrupted run,"
            f" because the cluster is not healthy: {reasons[0].code}: {reasons[0].message}"
        )
    return not reasons and ctx.has_lease


def _delete_helpers_of_killed_run(ctx: ModuleContext) -> None:
    """Delete trial servers, and helper pods that mount a volume, which block its PVC's deletion."""
    selector = pod_specs.build_helper_selector(ctx.name, MOUNT_ROLE, TRIAL_ROLE)
    helper_pods.delete_pods(ctx.kube, ctx.namespace, selector)
