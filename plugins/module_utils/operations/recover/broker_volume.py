# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives the managed broker a new PVC while the members keep running. The recovery then starts the broker."""

from __future__ import annotations

import time
import typing as t
from collections.abc import Sequence

from ...base.aliases import Object
from ...base.errors import Refused, report_changed_on_error, retry_on_conflict
from ...broker.members import read_members
from ...broker.runtime import lifecycle
from ...cluster.broker import broker_names, managed_broker
from ...cluster.broker.broker_names import REBIND_ANNOTATION
from ...cluster.volumes.kept import ClusterVolume, build_replacement_annotation
from ...engine.context import ModuleContext
from ...engine.operation import Operation, Plan, run_operation
from ...engine.volumes import pvc_writes
from ...engine.volumes.broker_pvc_act import plan_pvc_for_volume
from ...engine.volumes.kept_reader import read_cluster_volumes
from ...k8s.storage.volume_specs import build_reclaim_policy_patch
from ...k8s.storage.volumes import ClaimRef, make_claim_ref_matcher, patch_pv_after_owner_check
from ...records.names import list_possible_broker_names
from . import named_volumes, terminating
from .broker_rules import Rebind, choose_rebind
from .volume_switch import forget_last_restore, reserve_kept_volume


def find_named_volume(ctx: ModuleContext, volume_names: Sequence[str]) -> ClusterVolume | None:
    """Return the volume if ``pc_volumes`` names only a volume of the broker.

    :raises Refused: that volume cannot be used alone.
    """
    if len(set(volume_names)) != 1:
        return None
    volumes = read_cluster_volumes(ctx, ctx.kube.get("StatefulSet", ctx.name, ctx.namespace))
    volume = volumes.get(volume_names[0])
    if volume is None or not volume.pvc.endswith(f"-{broker_names.BROKER_ID}"):
        return None
    return named_volumes.select_named_volumes(volume_names, volumes, ())[volume.pvc]


def secure_volume(ctx: ModuleContext) -> bool:
    """Return whether the broker's PVC needs a repair, and let its volume outlive the broker's pod.

    The members' recovery comes first, and may stop that pod.
    """
    return bool(run_operation(BrokerVolumeRetention(ctx))["needs_repair"])


class BrokerVolumeRetention(Operation):
    """Keeps the volume of a broker whose PVC needs a repair."""

    name = "recover"

    def plan(self) -> Plan:
        """Return whether the PVC has to be replaced."""
        repair = self._repair = _Repair(self.ctx, "")
        self.result["needs_repair"] = bool(repair.rebind or repair.recorded)
        return Plan(repair.rebind is not None, {})

    def act(self) -> Object:
        """Retain the volume, and record it for the repair."""
        self._repair.retain_and_record(t.cast(Rebind, self._repair.rebind))
        return self.result


def repair_pvc(ctx: ModuleContext, result: Object, named: ClusterVolume | None = None) -> Object:
    """Replace the broker's PVC if that is needed, except in check mode, and add that to a result."""
    with report_changed_on_error(result["changed"]):
        return run_operation(BrokerPvcRepair(ctx, result, named))


class BrokerPvcRepair(Operation):
    """Stops the broker, and replaces its PVC."""

    name = "recover"

    def __init__(self, ctx: ModuleContext, result: Object, named: ClusterVolume | None) -> None:
        """:param result: the recovery's result so far, to which this operation adds."""
        super().__init__(ctx)
        self.result, self._named = result, named

    def plan(self) -> Plan:
        """Return the volume that the broker gets."""
        named, result = self._named, self.result
        repair = self._repair = _Repair(self.ctx, named.name if named else "")
        if repair.rebind is None:
            return Plan(False, {})
        self._rebind = repair.rebind
        self._lines = [
            *([f"return to {named.describe()}"] if named else []),
            *repair.rebind.describe(repair.pvc_name),
            *([lifecycle.describe_restart(repair.name)] if repair.broker else []),
        ]
        summary = f"{result['summary']} PVC {repair.pvc_name} was replaced."
        if not repair.broker:
            summary += " Run the broker playbook to start the broker."
        self._additions = {
            "changed": True,
            "plan": [*result["plan"], *self._lines],
            "summary": summary.strip(),
        }
        return Plan(True, self._additions)

    def check(self) -> None:
        """Dry-run the writes, and log the plan."""
        self._repair.check(self._rebind)
        self.ctx.progress.log_changes([f"plan: {line}" for line in self._lines])
        if self._repair.broker and not self.ctx.check_mode:
            read_members(self.ctx, must_be_healthy=False)  # the broker could not start again without them

    def act(self) -> Object:
        """Replace the PVC."""
        self.changed = True
        self._repair.carry_out(self._rebind)
        return {**self.result, **self._additions}


class _Repair:
    """One reading of the broker and its PVC, and the steps that replace the PVC."""

    def __init__(self, ctx: ModuleContext, named: str) -> None:
        kube, self._ctx = ctx.kube, ctx
        self.broker = broker = managed_broker.find_managed_broker(kube, ctx.namespace, ctx.name)
        known = (
            broker.name if broker else managed_broker.find_name_of_lost_broker(kube, ctx.namespace, ctx.name)
        )
        self.name = known or list_possible_broker_names(ctx.name)[0]
        self.pvc_name = broker_names.get_pvc_name(self.name)
        if named and not broker and kube.get("StatefulSet", self.name, ctx.namespace):
            text = f"Cannot use pc_volumes: the broker playbook does not manage StatefulSet {self.name}."
            raise Refused("set_foreign", text, "Bind the volume of your own broker by hand.")
        self._pvc = managed_broker.read_pvc(kube, ctx.namespace, self.name) if known or named else None
        self.recorded = broker.annotations.get(REBIND_ANNOTATION, "") if broker else ""
        is_lost = bool(broker and broker.explain_lost_volume(self._pvc))
        self.rebind = choose_rebind(self._pvc, named, self.recorded, is_lost)

    def check(self, rebind: Rebind) -> None:
        """Dry-run the writes that follow the broker's stop."""
        ctx = self._ctx
        if self._pvc:
            pvc_writes.check_replaceable(ctx.kube, [self._pvc])
        if rebind.new_volume:
            pvc = plan_pvc_for_volume(ctx, self.name, rebind.new_volume)
            self._patch_volume(rebind.new_volume, build_reclaim_policy_patch("Retain"), dry_run=True)
            if not self._pvc:  # otherwise a ResourceQuota would count both PVCs
                ctx.kube.create(pvc, dry_run=True)

    def retain_and_record(self, rebind: Rebind) -> None:
        """Keep the current volume, and record the chosen volume for the run after a killed one."""
        if rebind.old_volume:
            self._patch_volume(rebind.old_volume, build_reclaim_policy_patch("Retain"))
        if self.broker and rebind.new_volume != self.recorded:
            managed_broker.patch_statefulset(
                self._ctx.kube, self.broker, {REBIND_ANNOTATION: rebind.new_volume}, {}
            )

    def carry_out(self, rebind: Rebind) -> None:
        """Stop the broker, and replace its PVC."""
        ctx, is_switch = self._ctx, rebind.old_volume != rebind.new_volume
        self.retain_and_record(rebind)
        if self.broker:
            lifecycle.stop(ctx.kube, self.broker, ctx.waiter, "recover", replaces_data=is_switch)
        if is_switch and rebind.old_volume:
            now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(ctx.kube.now()))
            annotations = build_replacement_annotation(now, ctx.namespace, self.pvc_name)
            self._patch_volume(rebind.old_volume, {"metadata": {"annotations": annotations}})
            forget_last_restore(ctx)
        if self._pvc:
            pvc_writes.delete_pvc(ctx.kube, self._pvc)
            terminating.wait_for_deletions(ctx, [self._pvc])
        if rebind.new_volume:
            reserve_kept_volume(ctx, rebind.new_volume, self.pvc_name)
            ctx.kube.create(plan_pvc_for_volume(ctx, self.name, rebind.new_volume))

    def _patch_volume(self, name: str, patch: Object, dry_run: bool = False) -> None:
        is_own_pvc = make_claim_ref_matcher(ClaimRef(self._ctx.namespace, self.pvc_name))
        retry_on_conflict(
            lambda: patch_pv_after_owner_check(self._ctx.kube, name, patch, is_own_pvc, dry_run)
        )
