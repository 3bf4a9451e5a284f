# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements the ``pc_restore`` module: runs the plan from ``planning`` and reports the result."""

from __future__ import annotations

import contextlib
import typing as t
from dataclasses import replace

from ..aliases import Object
from ..backup.store import BackupStore
from ..broker.runtime import lifecycle
from ..cluster.model import Reason
from ..cluster.names import get_signing_key_secret_name
from ..context import ModuleContext
from ..copies.job_runner import JobRunner
from ..definition.address_repair import AddressRepair
from ..errors import Conflict, PcError, Refused, end_sentence, report_changed_on_error
from ..k8s.lookups import read_api_server_sources
from ..k8s.rbac import table
from ..migrate import stamp
from ..observers import create_observer
from ..operation.lock import ClusterLock
from ..operation.reconcile import LoopResult
from ..operation.runner import Ending, Plan, Procedure, run_procedure
from ..records.journal import DONE, ROLLED_BACK, RestoreJournal
from ..records.names import build_restore_labels
from ..server.shards import has_message_storage
from ..timing import read_timing_options
from ..volumes import data_annotations_act
from . import backup_source
from . import plan as restore_plan
from .act import RestoreExecutor, RestoreOperation
from .broker import restore_mqtt_service
from .model import RestoreRunOptions, RestoreState
from .planning import (
    RestorePlan,
    build_restore_observer,
    build_restore_plan,
    build_rollback_plan,
    find_server_profile,
    validate_options,
)
from .volume_restorer import VolumeRestorer

NOT_IN_BACKUPS = (
    "schedules",
    "alert rules",
    "the admission policy of pc_protect",
    "the backup signing key",
    "your own Roles and Secrets, such as those with the devices' passwords",
)


def restore_cluster(ctx: ModuleContext) -> Object:
    """Plan the restore, carry it out if it is confirmed, and return the module's result.

    The user must confirm both the cluster name and the backup ID.

    :raises Refused: the restore cannot start, has stopped, or was rolled back after a failure.
    """
    validate_options(ctx)
    store = BackupStore(ctx.kube, ctx.namespace, ctx.name)
    keys = store.read_verification_keys(ctx.params["signing_key_file"])
    build_plan = build_rollback_plan if ctx.params["rollback"] else build_restore_plan
    try:
        plan = build_plan(ctx, keys, ctx.progress)
        if plan.abandoned and plan.confirmed:
            rollback = RestorePlan(None, plan.abandoned, plan.signer, (), confirmed=True)
            run_procedure(_RestoreProcedure(ctx, rollback))
            with report_changed_on_error(changed=True):
                plan = build_plan(ctx, keys, ctx.progress)
        result = run_procedure(_RestoreProcedure(ctx, plan))
    except PcError as error:
        # A rollback may also have been killed between the journal's end and the broker's start.
        is_repeated = error.reason == "nothing_to_roll_back" and ctx.params["confirm_name"]
        if is_repeated or error.partial_result.get("state") == ROLLED_BACK:
            error.partial_result = _start_broker_after_rollback(ctx, error.partial_result)
        raise
    if result["state"] == ROLLED_BACK:
        return _start_broker_after_rollback(ctx, result)
    is_due = plan.confirmed or (plan.is_already_restored and ctx.check_mode)
    if (
        not is_due
        or plan.manifest is None
        or not has_message_storage(find_server_profile(ctx, plan.manifest))
    ):
        return result
    try:
        with ClusterLock(ctx, "broker"):
            lines, warnings = restore_mqtt_service(
                ctx, plan.manifest, plan.journal, plan.certificate, plan.is_already_restored
            )
    except PcError as error:
        text = f"The members are restored, but the MQTT service (the broker) could not be restored. {error}"
        raise Refused(error.reason, text, error.hint, result) from error
    concerns = [*result["concerns"], *_format_warnings(warnings)]
    return {**result, "changed": result["changed"] or bool(lines), "concerns": concerns}


def _start_broker_after_rollback(ctx: ModuleContext, result: Object) -> Object:
    """Start the managed broker. A failure is only a warning: the cluster may have been down before."""
    try:
        return lifecycle.finish_restart(ctx, result)
    except PcError as error:
        warning = Reason("broker_outdated", f"The broker is still stopped after the rollback. {error}")
        return {**result, "concerns": [*result.get("concerns", ()), *_format_warnings([warning])]}


class _RestoreProcedure(Procedure[RestoreState]):
    """One run of a restore or of its rollback."""

    title = "the restore"
    receipt_keys = ("backup", "plan", "lost", "kept", "made")

    def __init__(self, ctx: ModuleContext, plan: RestorePlan) -> None:
        super().__init__(ClusterLock(ctx, "restore"))
        self._ctx = ctx
        self._plan = plan
        self._journal = plan.journal

    def plan(self) -> Plan:
        """Return the plan of the restore.

        The plan is carried out only if the user confirmed both the cluster name and the backup ID.
        """
        plan = self._plan
        if self._ctx.kube.get("Namespace", self._ctx.namespace) is None:
            self._ctx.require_permissions(table.CREATE_NAMESPACE)
        lines = list(plan.lines)
        warning = ""
        if not plan.is_already_restored:
            lines.append(restore_plan.format_confirmation_prompt(plan.journal))
            if self._can_lose_messages():
                warning = "Messages that members or a managed broker stored after the backup would be lost. "
        self.result = _build_result(plan, plan.journal, plan.original_volumes)
        preview = {
            "state": DONE if plan.is_already_restored else "planned",
            "plan": lines,
            "summary": warning + lines[-1],
        }
        return Plan(plan.confirmed and not plan.is_already_restored, preview)

    def _can_lose_messages(self) -> bool:
        manifest = self._plan.manifest  # None for a rollback
        return bool(manifest) and has_message_storage(find_server_profile(self._ctx, manifest))

    def prepare(self) -> None:
        """Create the namespace if it no longer exists."""
        kube, namespace = self.ctx.kube, self._ctx.namespace
        if kube.get("Namespace", namespace) is None:
            with contextlib.suppress(Conflict):
                kube.create({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}})

    def start(self) -> RestoreOperation:
        """Return the restore operation, and add a warning if clients cannot be blocked while it runs."""
        operation = _build_restore_operation(self.ctx, self._plan)
        if message := operation.executor.describe_clients_not_blocked():
            warnings = (*self._plan.warnings, Reason("clients_not_kept_away", message))
            self._plan = replace(self._plan, warnings=warnings)

        # This is what a run reports if the loop fails. The next run continues from the journal.
        self.result = {**_build_result(self._plan, self._journal, ()), "state": "held"}
        return operation

    def update_result(self, ended: LoopResult[RestoreState]) -> None:
        """Add the lost raft log entries and the retained original volumes to the module's result."""
        self._journal = ended.state.journal or self._journal
        self.result = _build_result(self._plan, self._journal, ended.state.volumes)

    def describe_end(self, ended: LoopResult[RestoreState]) -> Ending:
        """Return the outcome of the restore. After a success, also store the manifest in the namespace.

        A rollback counts as a success if the user requested it, and as a failure if an error caused it.
        """
        backup_id, cause = self._journal.backup, ended.rollback_cause
        if ended.action.state == DONE:
            # Do this before the receipt is written, because a repeated run would not get this far again.
            self.add_concerns(_store_backup_manifest_in_namespace(self._ctx, self._plan))
            summary = f"The cluster was restored from backup {backup_id}."
            if sts := ended.state.sts:  # a recreated StatefulSet has the backup's image, which can be older
                summary += f" The members run image {sts.image}."
            if self._can_lose_messages():
                summary += " Messages that members or a managed broker stored after that backup are lost."
            if self._plan.stored_backup and self._plan.stored_backup.found_in != "cluster":
                self.result["not_restored"] = list(NOT_IN_BACKUPS)  # the namespace was lost
                summary += f" If the cluster had these, they did not return: {'; '.join(NOT_IN_BACKUPS)}."
                if self._ctx.params["signing_key_file"]:
                    secret_name = get_signing_key_secret_name(self._ctx.name)
                    summary += (
                        " Give the key file to later backups too, or store it as the entry key of the Secret"
                        f" {secret_name}. Otherwise they create another signing key."
                    )
            return Ending(DONE, summary)

        self.result |= {"lost": [], "kept": [], "members": self._journal.before or 0}
        summary = f"The restore from backup {backup_id} was rolled back."
        if cause is None:
            return Ending(ROLLED_BACK, summary)
        cause_message = end_sentence(str(cause))
        message = (
            f"The restore failed and was rolled back, so the cluster is as it was before. {cause_message}"
        )
        error = Refused(cause.reason, message, cause.hint)
        return Ending(ROLLED_BACK, f"{summary} {cause_message}", cause.reason, error)

    def needs_receipt(self, ending: Ending) -> bool:
        """Return True, because every restore that has started writes a receipt (operation record)."""
        return True

    def add_concerns(self, concerns: t.Iterable[Reason]) -> None:
        """Add each warning to the result, with its reason code."""
        self.result["concerns"] += _format_warnings(concerns)

    def follow_up(self, ended: LoopResult[RestoreState]) -> None:
        """After a successful restore, annotate the new PVCs."""
        if ended.action.state == DONE:
            ctx = self._ctx
            self.add_concerns(stamp.check_layout(ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)))
            self.add_concerns(
                data_annotations_act.try_finish_new_pvcs(
                    create_observer(ctx, find_server_profile(ctx, self._plan.manifest))
                )
            )


def _build_restore_operation(ctx: ModuleContext, plan: RestorePlan) -> RestoreOperation:
    kube, params = ctx.kube, ctx.params
    manifest, journal = plan.manifest, plan.journal
    mover = backup_source.build_mover_config_for_backup(
        ctx, build_restore_labels(ctx.name, journal.backup), manifest
    )
    job_runner = JobRunner(kube, mover, ctx.log, ctx.waiter, adopt_existing_job=True)
    api_server_cidrs = read_api_server_sources(kube)
    observer = build_restore_observer(ctx, manifest, plan.signer)
    volume_restorer = VolumeRestorer(kube, job_runner, manifest, observer.cluster_observer.profile, ctx.log)

    options = RestoreRunOptions(
        run_id=journal.run,
        rollback=not manifest,
        is_quorum_recovery=params["recovery"],
        start_first_ordinals=manifest.layout.start_first if manifest else (),
        **read_timing_options(params),
    )
    repair = AddressRepair(kube, ctx.namespace, ctx.name, journal.replicas, observer.cluster_observer.profile)
    executor = RestoreExecutor(kube, observer, volume_restorer, journal, api_server_cidrs, manifest, repair)
    return RestoreOperation(
        observer, executor, options, rollback_on_failure=params["on_failure"] == "rollback"
    )


def _build_result(plan: RestorePlan, journal: RestoreJournal, existing_volumes: t.Container[str]) -> Object:
    manifest = plan.manifest
    backup: Object = {"id": journal.backup}
    lost_log_entries = list(plan.lost_log_entries)
    if manifest:
        backup = {key: getattr(manifest, key) for key in ("id", "created", "grade", "method", "level")}
        if journal.stopped:
            lost_log_entries = restore_plan.list_lost_log_entries(manifest, journal.newest)

    return {
        "backup": backup,
        "plan": list(plan.lines),
        "lost": lost_log_entries,
        "kept": restore_plan.list_retained_volumes(journal, existing_volumes),
        "managed_broker": bool(journal.broker),
        "made": list(plan.objects_to_recreate),
        "concerns": _format_warnings(plan.warnings),
        "receipt_path": "",
    }


def _format_warnings(reasons: t.Iterable[Reason]) -> list[Object]:
    return [reason.to_dict("code", "message") for reason in reasons]


def _store_backup_manifest_in_namespace(ctx: ModuleContext, plan: RestorePlan) -> tuple[Reason, ...]:
    """Copy the backup manifest into the cluster's namespace if it was found only in the backup repository.

    Return a warning if the copy fails, and otherwise an empty tuple.
    """
    backup = plan.stored_backup
    if backup is None or backup.found_in == "cluster":
        return ()
    try:
        BackupStore(ctx.kube, ctx.namespace, ctx.name).write_manifest(backup.stored, finished=True)
    except PcError as exc:
        message = (
            f"The manifest of backup {backup.id} could not be stored in namespace {ctx.namespace}: {exc}"
        )
        return (Reason("paper_not_kept", end_sentence(message)),)
    return ()
