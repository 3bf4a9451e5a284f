# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops a cluster and hands its PVC names to the volumes that the user named. The recovery then starts it.

Every step can be repeated. All old PVCs are gone before a named volume can be bound, so members never start
on a mixture of both.
"""

from __future__ import annotations

import time
from collections.abc import Container, Iterator, Sequence
from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import raise_first, retry_on_conflict
from ...broker.runtime import lifecycle
from ...cluster import members, names, views
from ...cluster.broker.managed_broker import find_managed_broker
from ...cluster.health.evaluation import evaluate_health
from ...cluster.model import Reason
from ...cluster.names import WHEN_SCALED_IN
from ...cluster.volumes import data_annotations, member_pvcs, pvc_findings
from ...cluster.volumes.kept import ClusterVolume, build_replacement_annotation
from ...engine.context import ModuleContext
from ...engine.observers import build_health_limits, create_operation_observer
from ...engine.operation import Operation, Plan, run_operation
from ...engine.pods.pod_termination import wait_until_pods_are_gone
from ...engine.steps import PVC_KIND
from ...engine.volumes import pvc_writes
from ...engine.volumes.broker_pvc_act import plan_pvc_for_volume
from ...engine.volumes.kept_reader import read_cluster_volumes
from ...k8s.client import require_statefulset
from ...k8s.storage.volume_specs import build_reclaim_policy_patch
from ...k8s.storage.volumes import ClaimRef, get_claim_ref, patch_pv_after_owner_check, reserve_volume_again
from ...records.annotations import PvcBinding
from ...records.names import RESTORE_LABEL, STATEFULSET_LABEL, get_restore_journal_config_map_name
from . import named_volumes, terminating


def switch_to_named_volumes(ctx: ModuleContext, volume_names: Sequence[str]) -> list[str]:
    """Switch the volumes, except in check mode. Return the plan, which is empty if nothing is left to do."""
    return list(run_operation(VolumeSwitch(ctx, volume_names))["plan"]) if volume_names else []


def reserve_kept_volume(ctx: ModuleContext, volume_name: str, pvc_name: str) -> None:
    """Let the next PVC of this name bind to the volume, which then no longer counts as replaced."""
    metadata = {
        "annotations": {names.RETAINED_ANNOTATION: None},
        "labels": {RESTORE_LABEL: None, STATEFULSET_LABEL: None},
    }
    reserve_volume_again(ctx.kube, volume_name, ClaimRef(ctx.namespace, pvc_name), ctx.check_mode, metadata)


def forget_last_restore(ctx: ModuleContext) -> None:
    """Delete a finished restore's journal, so that a restore of the same backup does not count as done."""
    if journal := ctx.kube.get("ConfigMap", get_restore_journal_config_map_name(ctx.name), ctx.namespace):
        ctx.kube.delete(journal)


class VolumeSwitch(Operation):
    """Stops the cluster, and hands its PVC names to the named volumes."""

    name = "recover"

    def __init__(self, ctx: ModuleContext, volume_names: Sequence[str]) -> None:
        super().__init__(ctx)
        self._volume_names = volume_names

    def plan(self) -> Plan:
        """Read the cluster's volumes, and return the steps that remain."""
        ctx = self.ctx
        self._statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
        self._sts = sts = views.parse_statefulset(self._statefulset, ctx.profile)
        self._pvcs = {
            pvc["metadata"]["name"]: pvc for pvc in ctx.kube.list_objects(PVC_KIND, ctx.namespace).items
        }
        self._volumes = read_cluster_volumes(ctx, self._statefulset)
        self._broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)

        bindings = pvc_findings.parse_pvc_bindings_annotation(sts.annotations) or {}
        recorded = {pvc: binding.volume for pvc, binding in bindings.items()}
        count = data_annotations.infer_member_count(ctx.name, self._statefulset, self._pvcs.values())
        first = ctx.profile.first_ordinal
        self._members = [sts.pvc_name(first + index) for index in range(count or len(recorded))]
        chosen = self._chosen = named_volumes.select_named_volumes(
            self._volume_names, self._volumes, self._members
        )
        named_volumes.check_one_history(chosen, recorded, self._members)
        self._pending = {pvc: each for pvc, each in chosen.items() if self._is_pending(each)}
        self.result["plan"] = self._describe()
        return Plan(bool(self._pending), {})

    def _is_pending(self, volume: ClusterVolume) -> bool:
        needs_pvc = bool(self._broker) and volume.pvc not in self._members and volume.pvc not in self._pvcs
        return volume.is_kept or needs_pvc

    def check(self) -> None:
        """Check that the members can stop and that their PVCs can be replaced, and log the plan."""
        reasons = [
            *(
                each
                for each in members.check_unfinished_operations(self._sts.annotations)
                if each.code != "asleep"
            ),
            *pvc_findings.check_retention_policy({WHEN_SCALED_IN} & set(self._sts.pvc_deletion_triggers)),
        ]
        if replacement := names.read_unfinished_replacement(self._sts.annotations):
            reasons.append(pvc_findings.build_unfinished_replacement_finding(replacement))
        reasons += self._check_members(self._chosen)
        raise_first([reason.to_error() for reason in reasons])
        pvc_writes.check_replaceable(self.ctx.kube, self._list_old_pvcs())
        self.ctx.progress.log_changes([f"plan: {line}" for line in self.result["plan"]])

    def _check_members(self, chosen: Container[str]) -> Iterator[Reason]:
        """Yield a reason if a pod cannot be stopped, or a member that keeps its volume is not dependable."""
        ctx = self.ctx
        health = evaluate_health(
            create_operation_observer(self.ctx).observe(),
            replace(build_health_limits(ctx), min_free_percent=0),
        )
        yield from (reason for reason in health.reasons if reason.code == "node_not_ready")
        for ordinal, name in enumerate(self._members, ctx.profile.first_ordinal):
            if name in chosen:
                continue
            if name not in self._pvcs:
                yield pvc_findings.build_missing_pvc_finding(name, ordinal)
                continue
            yield from pvc_findings.check_pvc_volume_unchanged(
                views.parse_pvc(self._pvcs[name], ordinal), self._sts.annotations
            )
            yield from (reason for reason in health.reasons if reason.member == ordinal)

    def _list_old_pvcs(self) -> list[Object]:
        return [self._pvcs[name] for name in self._pending if name in self._pvcs]

    def _list_old_volumes(self) -> list[ClusterVolume]:
        uids = {pvc["metadata"]["uid"] for pvc in self._list_old_pvcs()}
        return [volume for volume in self._volumes.values() if get_claim_ref(volume.raw).uid in uids]

    def _describe(self) -> list[str]:
        if not self._pending:
            return []
        return [
            "all members stop, and start again once the volumes are switched",
            *(f"return to {volume.describe()}" for volume in self._pending.values()),
            *named_volumes.describe_unverified_volumes(self._pending),
            *(
                f"volume {each.name} is kept, but the cluster loses the data that only this volume has"
                for each in self._list_old_volumes()
            ),
            *([lifecycle.describe_restart(self._broker.name)] if self._broker else []),
        ]

    def act(self) -> Object:
        """Keep the current volumes, stop the pods, delete the PVCs and reserve the named volumes."""
        self.changed = True
        ctx, kube = self.ctx, self.ctx.kube
        for volume in self._list_old_volumes():
            self._patch_volume(volume, build_reclaim_policy_patch("Retain"))
        if self._broker:
            lifecycle.stop(kube, self._broker, self.ctx.waiter, "recover", replaces_data=True)
        self._stop_members()
        self._mark_old_volumes()
        forget_last_restore(ctx)
        for pvc in self._list_old_pvcs():
            pvc_writes.delete_pvc(kube, pvc)
        terminating.wait_for_deletions(ctx, self._list_old_pvcs())
        for pvc_name, volume in self._pending.items():
            reserve_kept_volume(ctx, volume.name, pvc_name)
            if self._broker and pvc_name not in self._members:
                kube.create(plan_pvc_for_volume(ctx, self._broker.name, volume.name))
        return self.result

    def _patch_volume(self, volume: ClusterVolume, patch: Object) -> None:
        is_own_pvc = get_claim_ref(volume.raw).__eq__
        retry_on_conflict(lambda: patch_pv_after_owner_check(self.ctx.kube, volume.name, patch, is_own_pvc))

    def _mark_old_volumes(self) -> None:
        ctx, volumes = self.ctx, self._list_old_volumes()
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(ctx.kube.now()))
        since = next((each.replaced_at for each in volumes if each.replaced_at), now)  # a killed run's time
        for volume in volumes:
            annotations = build_replacement_annotation(since, ctx.namespace, volume.pvc)
            self._patch_volume(volume, {"metadata": {"annotations": annotations}})

    def _stop_members(self) -> None:
        """Scale to zero, and record the named volumes as the members' own in the same write."""
        ctx, kube = self.ctx, self.ctx.kube
        bindings = {
            pvc: PvcBinding(get_claim_ref(volume.raw).uid, volume.name)
            for pvc, volume in self._pending.items()
            if pvc in self._members
        }
        # Once the PVCs are gone, only this record shows the number of members.
        recorded = pvc_findings.parse_pvc_bindings_annotation(self._sts.annotations) or {}
        bindings = {pvc: each for pvc, each in (recorded | bindings).items() if pvc in self._members}
        annotations: Object = {
            **pvc_findings.build_pvc_bindings_annotation({}, bindings),
            names.HIBERNATION_ANNOTATION: None,
        }
        if member_pvcs.is_guard_requested(self._statefulset, self._pvcs.values()):
            annotations[names.GUARD_ANNOTATION] = "true"
        patch = {"metadata": {"uid": self._sts.uid, "annotations": annotations}, "spec": {"replicas": 0}}
        kube.merge_patch("StatefulSet", ctx.namespace, ctx.name, patch)
        # The controller would stop one pod at a time, and none while several are not Ready.
        for pod in views.find_owned_pods(
            kube.list_objects("Pod", ctx.namespace).items, self._statefulset
        ).values():
            kube.delete(pod)
        wait_until_pods_are_gone(kube, self._statefulset, self.ctx.waiter)
