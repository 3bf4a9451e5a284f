# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the broker from starting on an empty volume unnoticed."""

from __future__ import annotations

import time
import typing as t
from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import Refused, raise_first, retry_on_conflict
from ...base.wait import describe_wait
from ...cluster import names
from ...cluster.broker.broker_names import BROKER_ID, BROKER_LABEL, PERMIT_FILE, get_pvc_name, is_managed
from ...cluster.broker.managed_broker import Broker, read_pvc
from ...cluster.model import Reason
from ...cluster.volumes import used_together
from ...cluster.volumes.broker_pvc import report_loss
from ...cluster.volumes.kept import build_replacement_annotation
from ...engine.context import ModuleContext
from ...engine.volumes import pvc_writes, reclaim_policy
from ...engine.volumes.broker_pvc_act import plan_pvc_for_volume
from ...k8s.rbac import table
from ...k8s.storage import locations
from ...k8s.storage.volume_specs import build_reclaim_policy_patch
from ...k8s.storage.volumes import (
    ClaimRef,
    make_claim_ref_matcher,
    patch_pv_after_owner_check,
    reserve_volume_again,
    try_list_volumes,
)
from ...render import leftover_volumes
from ...server.shards import format_topics
from ..members import Members
from ..messages.topics import list_topics_stored_only_on
from ..runtime.broker_outage import explain_unusable_volume

POLL_SECONDS = 0.5


class VolumePlan(t.NamedTuple):
    """The volume on which the ``broker`` playbook starts the broker. By default, that is its PVC's volume."""

    name: str  # the broker's
    earlier_volume: str = ""  # the PersistentVolume that the missing PVC gets
    is_empty: bool = False
    # The server resets a shard at every start unless it has created that shard on this volume.
    deletes_topics: bool = False
    unusable_pvc: Object | None = None  # the PVC of a volume that no node can mount

    def describe(self) -> list[str]:
        """Return the plan lines."""
        pvc = get_pvc_name(self.name)
        if self.earlier_volume:
            return [f"bind PVC {pvc} to its earlier PersistentVolume {self.earlier_volume}"]
        if self.deletes_topics:
            place = f"a new PVC {pvc}" if self.unusable_pvc else f"PVC {pvc}"
            return [f"delete the broker's topics with their messages, and start it on {place}"]
        return [f"start the broker without stored messages, on PVC {pvc}"] if self.is_empty else []

    def carry_out(self, ctx: ModuleContext) -> None:
        """Prepare the start. The broker's ConfigMap must exist."""
        if self.earlier_volume:
            pvc = ClaimRef(ctx.namespace, get_pvc_name(self.name))
            reserve_volume_again(ctx.kube, self.earlier_volume, pvc, dry_run=False)
            ctx.kube.create(plan_pvc_for_volume(ctx, self.name, self.earlier_volume))
        _set_permit(ctx, self.name, self.is_empty)

    def delete_unusable_pvc(self, ctx: ModuleContext) -> None:
        """Delete that PVC of the stopped broker, if there is one. Its volume is kept."""
        if self.unusable_pvc is None:
            return
        kube, pvc = ctx.kube, ClaimRef(ctx.namespace, get_pvc_name(self.name))
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(kube.now()))
        patch = build_reclaim_policy_patch("Retain") | {
            "metadata": {"annotations": build_replacement_annotation(now, pvc.namespace, pvc.name)}
        }
        volume = self.unusable_pvc["spec"]["volumeName"]
        retry_on_conflict(
            lambda: patch_pv_after_owner_check(kube, volume, patch, make_claim_ref_matcher(pvc))
        )
        pvc_writes.delete_pvc(kube, self.unusable_pvc)
        for _attempt in ctx.waiter.poll(POLL_SECONDS):
            describe_wait(f"PVC {pvc.name} is still being deleted.")
            if read_pvc(kube, pvc.namespace, self.name) is None:
                return
        raise Refused("claim_terminating", f"Kubernetes has not deleted PVC {pvc.name}.")


def plan_volume(ctx: ModuleContext, members: Members, name: str, broker: Broker | None) -> VolumePlan:
    """Return the volume for a new or existing broker.

    :raises Refused: the messages of an earlier broker are gone, and the user has not accepted that. Or a new
        volume would get the folder of an old one.
    """
    pvc = read_pvc(ctx.kube, ctx.namespace, name)
    plan = _choose_volume(ctx, members, name, broker, pvc)
    if not pvc and not plan.earlier_volume:
        volumes = try_list_volumes(ctx.kube)
        raise_first(
            list(locations.check_folders_are_free(volumes, ctx.namespace, [get_pvc_name(name)], None))
        )
    return plan


def plan_reclaim_policy(
    ctx: ModuleContext, members: Members, plan: VolumePlan, broker: Broker, is_repair: bool
) -> list[str]:
    """Return the plan lines for retaining the cluster's volumes, which the broker's start does.

    :param broker: as it will be deployed.
    :param is_repair: MQTT is down, so a volume that cannot be retained only causes a warning.
    :raises Refused: this account cannot retain a volume.
    """
    if plan.earlier_volume or plan.unusable_pvc:
        ctx.require_permissions(table.BIND_VOLUMES)
    if not reclaim_policy.is_retain_requested(members.statefulset):
        return []
    volumes, problems = reclaim_policy.retain_volumes(ctx.kube, members.statefulset, dry_run=True)
    lines = [f"give PersistentVolume {each} the reclaim policy Retain" for each in volumes]
    if plan.is_empty and (plan.unusable_pvc or not read_pvc(ctx.kube, ctx.namespace, plan.name)):
        class_name = broker.statefulset["spec"]["volumeClaimTemplates"][0]["spec"].get("storageClassName")
        storage_class = ctx.kube.get("StorageClass", class_name) if class_name else None
        if not is_repair:
            ctx.require_permissions(*reclaim_policy.list_needs_of_new_volumes(storage_class))
        if storage_class and storage_class.get("reclaimPolicy") != "Retain":
            lines.append("give the broker's volume the reclaim policy Retain")
    if not is_repair:
        raise_first([each.to_error() for each in problems])
    return lines


def _choose_volume(
    ctx: ModuleContext, members: Members, name: str, broker: Broker | None, pvc: Object | None
) -> VolumePlan:
    loss = broker.explain_lost_volume(pvc) if broker else ""
    if pvc and broker and not loss and _is_discarded(ctx) and not broker.is_ready:
        if explain_unusable_volume(ctx.kube, broker):
            pvc_writes.check_replaceable(ctx.kube, [pvc])
            return _plan_discard(members, name, pvc)
        ctx.warnings.append(
            f"pc_discard_messages has no effect, because the broker can still use PVC {get_pvc_name(name)}."
        )
    if pvc and not loss and is_managed(pvc, ctx.name):
        return VolumePlan(name)
    topics = list_topics_stored_only_on(members, {BROKER_ID})
    if not topics and all(each.id != BROKER_ID for each in members.mqtt.list_brokers()):
        return VolumePlan(name, is_empty=True)  # no broker has started yet
    if pvc and not loss:
        return VolumePlan(name)

    earlier = _find_earlier_volume(ctx, members, name, pvc["spec"].get("volumeName", "") if pvc else "")
    if earlier and not pvc:
        return VolumePlan(name, earlier)
    if _is_discarded(ctx):
        return _plan_discard(members, name, None)
    repair = (
        f"To return to the earlier volume, run the ``recover`` playbook with ``pc_volumes={earlier}``."
        if earlier
        else "No earlier PersistentVolume is left. Restore a backup."
    )
    raise Refused(
        "messages_at_risk",
        f"The broker has lost its MQTT messages: {loss or f'PVC {get_pvc_name(name)} is missing'}."
        f" Topics of broker-{BROKER_ID}: {format_topics(each.name for each in topics) or 'none'}.",
        f"{repair} To run the broker without those messages, set ``pc_discard_messages`` to"
        f" broker-{BROKER_ID}.",
    )


def _is_discarded(ctx: ModuleContext) -> bool:
    return f"broker-{BROKER_ID}" in ctx.options.discard_messages


def _plan_discard(members: Members, name: str, unusable_pvc: Object | None) -> VolumePlan:
    if absent := sorted(set(members.pod_by_id.values()) - set(members.mqtt.pods)):
        raise Refused(
            "no_answer",
            f"Cannot discard the broker's messages while pod {absent[0]} is down, because the server deletes"
            " topics only while all members run.",
            "Repair the members first. The ``status`` playbook says how.",
        )
    return VolumePlan(name, is_empty=True, deletes_topics=True, unusable_pvc=unusable_pvc)


def check_not_lost(ctx: ModuleContext, broker: Broker) -> list[Reason]:
    """Return a problem if the broker's PVC no longer has its messages."""
    return report_loss(broker.explain_lost_volume(read_pvc(ctx.kube, ctx.namespace, broker.name)))


def raise_if_lost(ctx: ModuleContext, broker: Broker) -> None:
    """Raise Refused if the broker's PVC no longer has its messages."""
    for reason in check_not_lost(ctx, broker):
        raise reason.to_error()


def raise_if_terminating(ctx: ModuleContext, name: str) -> None:
    """Raise Refused if stopping the broker would complete the deletion of its PVC."""
    pvc = read_pvc(ctx.kube, ctx.namespace, name)
    if pvc and names.is_terminating(pvc):
        raise Refused(
            "claim_terminating",
            f"Cannot restart the broker: PVC {get_pvc_name(name)} is Terminating, so no new pod can use it.",
            "Run the ``recover`` playbook, which binds the PersistentVolume to a new PVC.",
        )


def record_use(ctx: ModuleContext, name: str) -> None:
    """Record that the broker has started on its PVC, so that any other or an empty volume is refused."""
    _set_permit(ctx, name, is_allowed=False)
    pvc = read_pvc(ctx.kube, ctx.namespace, name)
    if pvc and not is_managed(pvc, ctx.name):
        metadata = {"uid": pvc["metadata"]["uid"], "labels": {BROKER_LABEL: ctx.name}}
        ctx.kube.merge_patch(
            "PersistentVolumeClaim", ctx.namespace, get_pvc_name(name), {"metadata": metadata}
        )


def _set_permit(ctx: ModuleContext, name: str, is_allowed: bool) -> None:
    config_map, value = ctx.kube.get("ConfigMap", name, ctx.namespace), "true" if is_allowed else None
    if config_map and config_map.get("data", {}).get(PERMIT_FILE) != value:
        patch = {
            "metadata": {"uid": config_map["metadata"]["uid"]},
            "data": {PERMIT_FILE: value},
        }
        ctx.kube.merge_patch("ConfigMap", ctx.namespace, name, patch)


def _find_earlier_volume(ctx: ModuleContext, members: Members, name: str, current_volume: str) -> str:
    spec = replace(
        members.spec, name=name, replicas=1, profile=replace(members.spec.profile, first_ordinal=BROKER_ID)
    )
    volumes = leftover_volumes.drop_replaced_volumes(
        each
        for each in ctx.kube.list_objects("PersistentVolume").items
        if each["metadata"]["name"] != current_volume
    )
    volumes = used_together.prefer_volume_of_running_cluster(volumes, ctx.namespace, get_pvc_name(name))
    for leftover in leftover_volumes.find_leftover_volumes(spec, (), volumes, include_given_up=True).values():
        return leftover.pv_name
    return ""
