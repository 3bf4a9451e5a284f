# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries out the steps of an offline upgrade."""

from __future__ import annotations

import time
from dataclasses import replace

from ...backups.store import BackupStore
from ...base.aliases import Object
from ...base.errors import Refused, retry_on_conflict
from ...broker.members import read_members
from ...broker.runtime import lifecycle, outages
from ...cluster import history, names, views
from ...cluster.broker.managed_broker import Broker, find_managed_broker
from ...cluster.image_facts import ImageFacts
from ...cluster.volumes.data_annotations import build_pvc_annotations_from_members
from ...engine.context import ModuleContext
from ...engine.observers import create_observer
from ...engine.volumes.pvc_writes import write_data_annotations
from ...k8s.client import require_statefulset
from ...k8s.objects import get_annotations, get_condition
from ...k8s.statefulset_patch import patch_unless_edited, patch_without_restart
from ...records import state_annotations
from ...records.manifest import Manifest
from ...records.state_annotations import PHASE_RESTORING, PHASE_STARTING, OfflineUpgradeRecord
from ..upgrade import stage
from ..upgrade.pull import pre_pull_image
from . import checks, decide, other_operations, templates
from .decide import Step


def read_record(statefulset: Object) -> OfflineUpgradeRecord | None:
    """Return the record of an unfinished offline upgrade; None if there is none."""
    return state_annotations.read_record_from_annotation(
        OfflineUpgradeRecord, get_annotations(statefulset), names.OFFLINE_ANNOTATION
    )


class Executor:
    """The steps of one run. ``record`` outlasts its annotation, so that a failed last step can be undone."""

    def __init__(self, ctx: ModuleContext, record: OfflineUpgradeRecord) -> None:
        self._ctx, self.record = ctx, record
        self.kept: list[Object] = []  # the volumes that a restore has replaced

    def read_phase(self) -> str:
        """Return the recorded phase; empty if the cluster has no record."""
        stored = read_record(self._ctx.waiter.retry(self._read_statefulset))
        self.record = stored or self.record
        return stored.phase if stored else ""

    def carry_out(self, step: Step, failure_code: str) -> None:
        """Carry out a step. ``failure_code`` says why the upgrade is undone."""
        {
            Step.PREPARE: self._prepare,
            Step.SWITCH: self._switch,
            Step.VERIFY: self._verify,
            Step.OPEN: self._open,
            Step.CANCEL: self._cancel,
            Step.REVERT: lambda: self._revert(failure_code),
            Step.RESTORE: self._restore,
        }[step]()

    def may_have_served(self) -> bool:
        """Return False only if no client can have reached the broker since this run has verified it."""
        broker = self._find_broker()
        if broker is None or broker.has_closed_ports:
            return broker is None
        status, ready = (broker.pod or {}).get("status"), get_condition(broker.pod or {}, "Ready")
        return (
            not status
            or ready.get("status") == "True"
            or ready.get("lastTransitionTime", "") > status.get("startTime", "")
        )

    def _prepare(self) -> None:
        ctx, image = self._ctx, self.record.image
        if (broker := self._find_broker()) and outages.is_stopped_for_offline_upgrade(broker):
            self._open()  # an earlier run was killed at the end of its undoing
        if ctx.options.bring_image:
            statefulset = self._read_statefulset()
            pods = views.find_owned_pods(ctx.kube.list_objects("Pod", ctx.namespace).items, statefulset)
            member_nodes = {pod["spec"].get("nodeName", "") for pod in pods.values()}
            nodes = {*member_nodes, broker.node_name if broker else ""} - {""}
            pre_pull_image(
                ctx.kube, ctx.profile, statefulset, image, nodes, ctx.options.image_timeout, ctx.log
            )
        ctx.log("rehearsing the upgrade on a copy of the volumes, while the cluster serves")
        backup_id = other_operations.back_up(ctx)["id"]
        other_operations.rehearse(ctx, backup_id, image)
        self._store(replace(self.record, rehearsed_backup=backup_id))

    def _switch(self) -> None:
        ctx = self._ctx
        # A killed run's backup is not used, because another tool may have started the broker since.
        self._wake_if_stopped()
        ctx.log("stopping the broker, which disconnects all MQTT clients")
        self._stop_broker()
        checks.wait_until_log_is_applied(ctx)
        backup = other_operations.back_up(ctx)
        manifest = self._read_manifest(backup["id"])
        if manifest.broker_omitted or not manifest.restores_every_member:
            text = f"Backup {backup['id']} is missing stored messages, so it could not undo the upgrade."
            raise Refused("messages_not_covered", text)
        checks.wait_until_log_is_applied(ctx)
        other_operations.stop_members(ctx)
        record = replace(self.record, phase=PHASE_STARTING, backup=backup["id"])
        self._write_template(record, record.image, "", record.rollback_revision)

    def _verify(self) -> None:
        ctx, record = self._ctx, self.record
        manifest = self._read_manifest(record.backup)
        ctx.log(f"starting all members with image {record.image}")
        self._stop_broker()  # a killed run may have started it
        other_operations.start_members(ctx)
        if decide.members_may_store_messages(manifest.shards):  # see ``Servers.restart_all_twice``
            ctx.log("restarting all members, so that their storage engines find each other")
            other_operations.stop_members(ctx)
            other_operations.start_members(ctx)
        observation, started_at = create_observer(ctx).observe(), time.monotonic()
        checks.check_records(ctx, observation, manifest)
        if broker := self._find_broker():
            ctx.log("starting the broker without clients, to check its login and its messages")
            members = read_members(ctx, must_be_healthy=False)
            broker = lifecycle.start_without_clients(ctx, members, broker)
            checks.check_broker(ctx, members, broker, self._read_manifest(record.rehearsed_backup))
        checks.check_members_stay_healthy(ctx, observation, started_at)
        write_data_annotations(ctx.kube, ctx.namespace, build_pvc_annotations_from_members(observation))
        self._store(None)

    def _open(self) -> None:
        lifecycle.finish_restart(self._ctx, {})

    def _cancel(self) -> None:
        self._wake_if_stopped()
        self._store(None)

    def _revert(self, failure_code: str) -> None:
        record = replace(self.record, phase=PHASE_RESTORING, failure=failure_code)
        self._ctx.log(f"returning to image {record.previous_image} and backup {record.backup}")
        self._stop_broker()
        self._write_template(
            record, record.previous_image, record.previous_revision, record.previous_revision
        )

    def _restore(self) -> None:
        self.kept = other_operations.restore(self._ctx, self.record.backup)["kept"]
        self._store(None)

    def _wake_if_stopped(self) -> None:
        if names.HIBERNATION_ANNOTATION in get_annotations(self._read_statefulset()):
            other_operations.start_members(self._ctx)

    def _stop_broker(self) -> None:
        if broker := self._find_broker():
            lifecycle.stop(self._ctx.kube, broker, self._ctx.waiter, outages.OFFLINE_UPGRADE)

    def _write_template(
        self, record: OfflineUpgradeRecord, image: str, revision: str, rollback_revision: str
    ) -> None:
        """Write a revision's template, or else the current one with this image, together with the record."""
        ctx, kube = self._ctx, self._ctx.kube

        def write() -> None:
            statefulset = self._read_statefulset()
            revisions = kube.list_objects("ControllerRevision", ctx.namespace).items if revision else []
            template = history.index_revision_templates(revisions, statefulset).get(
                revision
            ) or templates.replace_image(
                ImageFacts.from_statefulset(ctx.profile, statefulset), statefulset["spec"]["template"], image
            )
            options = stage.StageOptions(rollback_revision=rollback_revision)
            staged = stage.dry_run_pod_template_patch(kube, statefulset, template, options)
            patch_unless_edited(
                kube, statefulset, templates.build_patch_for_all_members(statefulset, staged.patch, record)
            )

        retry_on_conflict(write)

    def _store(self, record: OfflineUpgradeRecord | None) -> None:
        """Write the record, or remove it."""
        statefulset = self._read_statefulset()
        text = record and state_annotations.serialize_record_for_annotation(record)
        metadata = {"uid": statefulset["metadata"]["uid"], "annotations": {names.OFFLINE_ANNOTATION: text}}
        patch_without_restart(self._ctx.kube, statefulset, {"metadata": metadata})

    def _read_manifest(self, backup_id: str) -> Manifest:
        ctx = self._ctx
        if manifest := BackupStore(ctx.kube, ctx.namespace, ctx.name).find_usable_manifest(backup_id):
            return manifest
        raise Refused("backup_missing", f"Backup {backup_id} of this upgrade no longer exists.")

    def _read_statefulset(self) -> Object:
        return require_statefulset(self._ctx.kube, self._ctx.namespace, self._ctx.name)

    def _find_broker(self) -> Broker | None:
        return find_managed_broker(self._ctx.kube, self._ctx.namespace, self._ctx.name)
