# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The implementation of ``pc_hibernate``, which stops all members or starts them again."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ...base.aliases import Object
from ...broker.runtime import lifecycle
from ...broker.storage.volume import raise_if_terminating
from ...cluster.broker.managed_broker import find_managed_broker
from ...cluster.model import Reason
from ...engine.context import ModuleContext
from ...engine.loop import LoopResult
from ...engine.operation import is_operation_confirmed, run_operation
from ...engine.steps import Action, StepState
from ...engine.stepwise import StepwiseOperation
from ...engine.volumes.data_annotations_act import try_finish_new_pvcs
from ...k8s.lookups import list_api_server_cidrs_if_allowed
from ...render.address_repair import AddressRepair
from . import decide, move
from .restored_volumes import check_restored_volumes


class HibernateOperation(StepwiseOperation):
    """The operation that stops all members and keeps their volumes."""

    name = "hibernate"
    ignored_reason_codes = ("asleep",)

    def assess(self, state: StepState) -> None:
        """Report whether the cluster was serving."""
        self.result["served"] = decide.find_active_hibernation(state) is None

    def describe_idle(self, state: StepState) -> str:
        """Return the summary for a cluster that is already hibernating."""
        return f"{self.ctx.name} is hibernating."

    def check_preconditions(self, state: StepState) -> Iterable[Reason]:
        """Return the reasons why the cluster cannot hibernate."""
        return decide.check_hibernate_preconditions(state)

    def describe_plan(self, state: StepState) -> list[str]:
        """Return lines that describe the order in which the members stop."""
        lines = decide.build_hibernate_plan(state)
        broker = find_managed_broker(self.ctx.kube, self.ctx.namespace, self.ctx.name) if lines else None
        return [lifecycle.describe_restart(broker.name, "stop"), *lines] if broker and broker.pod else lines

    def prepare_writes(self, state: StepState) -> None:
        """Stop the managed broker, so that no client writes while the members stop."""
        if broker := find_managed_broker(self.ctx.kube, self.ctx.namespace, self.ctx.name):
            if broker.pod:
                raise_if_terminating(self.ctx, broker.name)
            lifecycle.stop(self.ctx.kube, broker, self.ctx.waiter, self.name)

    def choose_next_action(self, state: StepState) -> Action:
        """Return the next action to hibernate the cluster."""
        return decide.choose_action_to_hibernate_cluster(state)


class WakeOperation(StepwiseOperation):
    """The operation that starts the members of a hibernating cluster."""

    name = "wake"
    ignored_reason_codes: tuple[str, ...] = ("asleep",)

    def __init__(self, ctx: ModuleContext) -> None:
        super().__init__(ctx)
        self._api_server_addresses = list_api_server_cidrs_if_allowed(ctx.kube) or ()
        self._is_confirmed = False

    def assess(self, state: StepState) -> None:
        """Read the user's confirmation if another tool has restored the members' volumes."""
        if decide.list_members_on_restored_volumes(state):
            self._is_confirmed = is_operation_confirmed(self.ctx)
            self.ignored_reason_codes += ("claim_unknown",)

    def describe_idle(self, state: StepState) -> str:
        """Return the summary for a cluster that is not hibernating."""
        return f"{self.ctx.name} is awake."

    def follow_up(self, outcome: LoopResult[StepState]) -> None:
        """Annotate the restored PVCs that the user has accepted."""
        if self._is_confirmed:
            self.add_concerns(try_finish_new_pvcs(self.observer))

    def prepare_writes(self, state: StepState) -> None:
        """Check the volumes and repair the DNS names, in case another tool has restored the namespace."""
        if not state.sts.replicas and (restored := decide.list_members_on_restored_volumes(state)):
            check_restored_volumes(self.ctx, state, restored)
        ctx = self.ctx
        if hibernation := decide.find_active_hibernation(state):
            repair = AddressRepair(ctx.kube, ctx.namespace, ctx.name, len(hibernation.ordinals), ctx.profile)
            repair.apply(state.statefulset, self.ctx.log)

    def read_extra_kubernetes_objects(self, state: StepState) -> Iterator[Object | None]:
        """Read the NetworkPolicy, which blocks clients while the members start."""
        yield self.ctx.kube.get("NetworkPolicy", self.ctx.name, self.ctx.namespace)

    def check_preconditions(self, state: StepState) -> Iterable[Reason]:
        """Return the reasons why the cluster cannot be woken."""
        return decide.check_wake_preconditions(state, self._is_confirmed)

    def describe_plan(self, state: StepState) -> list[str]:
        """Return lines that describe how the members start and whether clients are blocked meanwhile."""
        return decide.build_wake_plan(state)

    def choose_next_action(self, state: StepState) -> Action:
        """Return the next action to wake the cluster."""
        return decide.choose_action_to_wake_cluster(state, self._api_server_addresses, self._is_confirmed)


def hibernate_or_wake(ctx: ModuleContext) -> Object:
    """Stop or start all members, and return the result of ``pc_hibernate``."""
    if ctx.options.state == "moving":
        return run_operation(move.BrokerStop(ctx))
    if ctx.options.state == "asleep":
        return _hibernate(ctx)
    is_cancelled = run_operation(move.MoveCancellation(ctx))["changed"]
    result = lifecycle.finish_restart(ctx, run_operation(WakeOperation(ctx)))
    return {**result, "changed": result["changed"] or is_cancelled}


def _hibernate(ctx: ModuleContext) -> Object:
    if ctx.options.last_backup:
        run_operation(move.LastBackupRecord(ctx))
    result = run_operation(HibernateOperation(ctx))
    return {**result, "last_backup": move.read_last_backup_id(ctx)}
