# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The resources of one run of an operation: API client, progress log, Lease, observer and waiter."""

from __future__ import annotations

import contextlib
import typing as t
from functools import cached_property

from ..aliases import Log
from ..cluster import members
from ..cluster.names import MOUNT_ROLE
from ..cluster.observe import Observer
from ..cluster.raft import MAX_LAG_SPEC
from ..context import ModuleContext
from ..errors import PcError, Refused, raise_first
from ..k8s.client import Kube
from ..timing import STABLE_SECONDS_SPEC, STEP_TIMEOUT_SPEC, STUCK_TIMEOUT_SPEC
from ..wait import Waiter
from . import disruption_budget, helper_pods, pod_specs, service_removal
from .lease import STALE_LEASE_WAIT_SECONDS, Lease, check_for_unfinished_restore
from .lease_rules import find_reason_to_abort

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
        return Waiter(self.ctx.params["step_timeout"], self._raise_if_run_must_stop)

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

    def take_lease(self, keeps_evictions_blocked: bool = False) -> None:
        """Take the Lease, unless this run already has it.

        A killed run may have left evictions blocked, and a member down. A run that blocks evictions itself
        continues that block without a gap. Any other run allows evictions again.

        :param keeps_evictions_blocked: the caller will continue the block with ``block_evictions``.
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
        elif not keeps_evictions_blocked:
            with contextlib.suppress(PcError):  # ``status`` reports a block that stays
                disruption_budget.allow_evictions(self.kube, namespace, self._lease_scope)
        if self._stops_members:
            self.enter_context(service_removal.remove_terminating_pods_from_services(self.ctx))
        if self._lease_scope == self.ctx.name:
            self._release_volumes_of_killed_run()

    def block_evictions(self) -> contextlib.AbstractContextManager[None]:
        """Block evictions of members during a ``with`` block. The run must have taken the Lease."""
        return disruption_budget.block_evictions_temporarily(
            self.kube, self.ctx.namespace, self.ctx.name, self.log, lambda: self.has_lease
        )

    def _release_volumes_of_killed_run(self) -> None:
        """Delete helper pods that keep a volume mounted. Even a terminated one blocks the PVC's deletion."""
        selector = pod_specs.build_helper_selector(self.ctx.name, MOUNT_ROLE)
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

    def _raise_if_run_must_stop(self) -> None:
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
