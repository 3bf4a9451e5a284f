# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements the ``pc_restore`` module: runs the plan from ``planning`` and reports the result."""

from __future__ import annotations

import contextlib
import typing as t
from collections.abc import Container, Iterable
from dataclasses import replace

from ...backups.store import BackupStore
from ...base.aliases import Object
from ...base.errors import Conflict, PcError, Refused, end_sentence, report_changed_on_error
from ...base.reasons import get_rule
from ...base.timing import STABLE_SECONDS_SPEC, read_timing_options
from ...broker.runtime import lifecycle
from ...cluster.model import Reason
from ...cluster.names import get_signing_key_secret_name
from ...copies.job_runner import JobRunner
from ...copies.mover_options import MOVER_SPEC
from ...engine.context import ModuleContext
from ...engine.loop import Ending, Iteration, LoopOperation, LoopResult
from ...engine.model import StallTracker
from ...engine.observers import create_observer
from ...engine.operation import Plan, run_operation
from ...engine.volumes import data_annotations_act
from ...k8s.lookups import read_api_server_sources
from ...k8s.rbac import table
from ...migrate import stamp
from ...records.journal import DONE, ROLLED_BACK, RestoreJournal
from ...records.names import build_restore_labels
from ...render.address_repair import AddressRepair
from ...server.shards import has_message_storage
from . import backup_source
from . import plan as restore_plan
from .act import RestoreExecutor
from .broker import MqttService
from .decide import decide
from .model import (
    Action,
    RestoreEnded,
    RestoreProgressTracker,
    RestoreRunOptions,
    RestoreState,
    update_progress_tracker,
)
from .planning import (
    RestorePlan,
    build_restore_observer,
    build_restore_plan,
    build_rollback_plan,
    find_server_profile,
    validate_options,
)
from .volume_restorer import VolumeRestorer

RESTORE_SPEC: dict[str, t.Any] = {
    "storage_class": {"type": "str", "default": ""},
    "tls_secret": {"type": "str", "default": "", "no_log": False},
    "ordinal": {"type": "int"},
    "backup_id": {"type": "str", "default": ""},
    "confirm_name": {"type": "str", "default": ""},
    "confirm_id": {"type": "str", "default": ""},
    "rollback": {"type": "bool", "default": False},
    "on_failure": {"type": "str", "choices": ["hold", "rollback"], "default": "hold"},
    "again": {"type": "bool", "default": False},
    "admin_secret": {"type": "str", "default": "", "no_log": False},  # the Secret's name, not its content
    "recovery": {"type": "bool", "default": False},
    "clone": {"type": "bool", "default": False},
    "agent_image": {"type": "str"},
    "accept_unsigned": {"type": "bool", "default": False},
    **STABLE_SECONDS_SPEC,
    "receipt_dest": {"type": "path"},
    **MOVER_SPEC,
}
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
    restore = Restore(ctx)
    try:
        result = run_operation(restore)
        if restore.undoes_earlier_restore:
            restore = Restore(ctx)
            with report_changed_on_error(changed=True):
                result = run_operation(restore)
    except PcError as error:
        # A rollback may also have been killed between the journal's end and the broker's start.
        is_repeated = error.reason == "nothing_to_roll_back" and ctx.options.confirm_name
        if is_repeated or error.partial_result.get("state") == ROLLED_BACK:
            error.partial_result = _start_broker_after_rollback(ctx, error.partial_result)
        raise
    if result["state"] == ROLLED_BACK:
        return _start_broker_after_rollback(ctx, result)
    plan = restore.restore_plan
    is_due = plan.confirmed or (plan.is_already_restored and ctx.check_mode)
    if not (is_due and restore.mqtt_service):
        return result
    try:
        mqtt = run_operation(restore.mqtt_service)
    except PcError as error:
        text = f"The members are restored, but the MQTT service (the broker) could not be restored. {error}"
        raise Refused(error.reason, text, error.hint, result) from error
    concerns = [*result["concerns"], *_format_warnings(mqtt["warnings"])]
    return {**result, "changed": result["changed"] or mqtt["changed"], "concerns": concerns}


def _start_broker_after_rollback(ctx: ModuleContext, result: Object) -> Object:
    """Start the managed broker. A failure is only a warning: the cluster may have been down before."""
    try:
        return lifecycle.finish_restart(ctx, result)
    except PcError as error:
        warning = Reason("broker_outdated", f"The broker is still stopped after the rollback. {error}")
        return {**result, "concerns": [*result.get("concerns", ()), *_format_warnings([warning])]}


class Restore(LoopOperation[RestoreState]):
    """A restore, or its rollback."""

    name = "restore"
    title = "the restore"
    may_run_during_offline_upgrade = True
    ends_offline_upgrade = True  # the restore removes the record of an unfinished one
    starts_broker = True  # False if another operation does that afterwards
    mqtt_service: MqttService | None = None  # None for a rollback, and for a server without brokers
    options: RestoreRunOptions
    final_action_types = (RestoreEnded,)
    poll_interval_seconds = 0.5
    receipt_keys = ("backup", "plan", "lost", "kept", "made")
    restore_plan: RestorePlan
    undoes_earlier_restore = False  # an abandoned restore of another backup is rolled back first

    def __init__(self, ctx: ModuleContext) -> None:
        super().__init__(ctx)
        self._last_logged_action = ""  # keeps the same wait from being logged repeatedly

    def plan(self) -> Plan:
        """Return the plan of the restore.

        The plan is carried out only if the user confirmed both the cluster name and the backup ID.
        """
        ctx = self.ctx
        store = BackupStore(ctx.kube, ctx.namespace, ctx.name)
        keys = store.read_verification_keys(ctx.options.signing_key_file)
        build_plan = build_rollback_plan if ctx.options.rollback else build_restore_plan
        plan = build_plan(ctx, keys, ctx.progress)
        self.undoes_earlier_restore = bool(plan.abandoned and plan.confirmed)
        if plan.abandoned and plan.confirmed:
            plan = RestorePlan(None, plan.abandoned, plan.signer, (), confirmed=True)
        self.restore_plan, self._journal = plan, plan.journal
        self.mqtt_service = (
            MqttService(ctx, plan.manifest, plan.journal, plan.certificate, plan.is_already_restored)
            if plan.manifest and has_message_storage(find_server_profile(ctx, plan.manifest))
            else None
        )

        if self.ctx.kube.get("Namespace", self.ctx.namespace) is None:
            self.ctx.require_permissions(table.CREATE_NAMESPACE)
        lines = list(plan.lines)
        warning = ""
        if not plan.is_already_restored:
            lines.append(restore_plan.format_confirmation_prompt(plan.journal))
            if self.mqtt_service:
                warning = "Messages that members or a managed broker stored after the backup would be lost. "
        self.result = _build_result(plan, plan.journal, plan.original_volumes)
        preview = {
            "state": DONE if plan.is_already_restored else "planned",
            "plan": lines,
            "summary": warning + lines[-1],
        }
        return Plan(plan.confirmed and not plan.is_already_restored, preview)

    def prepare_lease(self) -> None:
        """Create the namespace if it no longer exists."""
        kube, namespace = self.ctx.kube, self.ctx.namespace
        if kube.get("Namespace", namespace) is None:
            with contextlib.suppress(Conflict):
                kube.create({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}})

    def start(self) -> None:
        """Create the loop's observer and executor, and warn about clients that cannot be blocked."""
        ctx, kube, params, plan = self.ctx, self.ctx.kube, self.ctx.options, self.restore_plan
        manifest, journal = plan.manifest, plan.journal
        if plan.lost_class:
            kube.apply(plan.lost_class)  # as deploy does, so that it owns the same fields
        mover = backup_source.build_mover_config_for_backup(
            ctx, build_restore_labels(ctx.name, journal.backup), manifest
        )
        job_runner = JobRunner(kube, mover, ctx.log, ctx.waiter, adopt_existing_job=True)
        api_server_cidrs = read_api_server_sources(kube)
        observer = self._observer = build_restore_observer(ctx, manifest, plan.signer)
        volume_restorer = VolumeRestorer(
            kube, job_runner, manifest, observer.cluster_observer.profile, ctx.log
        )

        self.options = RestoreRunOptions(
            run_id=journal.run,
            rollback=not manifest,
            is_quorum_recovery=params.recovery,
            start_first_ordinals=manifest.layout.start_first if manifest else (),
            starts_broker=self.starts_broker,
            **read_timing_options(params),
        )
        repair = AddressRepair(
            kube, ctx.namespace, ctx.name, journal.replicas, observer.cluster_observer.profile
        )
        self._executor = RestoreExecutor(
            kube,
            observer,
            volume_restorer,
            journal,
            api_server_cidrs,
            manifest,
            repair,
            self.ends_offline_upgrade,
            self.mqtt_service,
        )
        self._warn_about_unblocked_clients()
        # This is what a run reports if the loop fails. The next run continues from the journal.
        self.result = {**_build_result(self.restore_plan, journal, ()), "state": "held"}

    def _warn_about_unblocked_clients(self) -> None:
        if message := self._executor.describe_clients_not_blocked():
            warnings = (*self.restore_plan.warnings, Reason("clients_not_kept_away", message))
            self.restore_plan = replace(self.restore_plan, warnings=warnings)

    def observe(self, previous: Iteration[RestoreState] | None) -> RestoreState:
        """Read the restore journal and the cluster, and keep the timers of the previous iteration."""
        history = RestoreProgressTracker()
        if previous is not None:
            history = update_progress_tracker(
                previous.state.history, previous.state, previous.action, previous.did_write
            )
        return self._observer.observe(history)

    def decide(self, state: RestoreState) -> Action:
        """Return the next action."""
        return decide(state, self.options)

    def report_progress(self, state: RestoreState, action: Action) -> None:
        """Log the action, if there is something new to report."""
        line, self._last_logged_action = restore_plan.format_progress_update(
            self._last_logged_action, state, action
        )
        if line:
            self.ctx.log(line)

    def apply(self, action: Action, state: RestoreState) -> bool:
        """Carry out one action, which can make many API writes, and return whether it wrote."""
        return self._executor.apply(action, state)

    def start_rollback(self, state: RestoreState, failure: PcError) -> RestoreState | None:
        """Decide whether a failed restore is rolled back, and if so switch to the rollback.

        The restore is rolled back in two cases:

        - The user set ``on_failure: rollback``.
        - No member has been stopped yet, and the backup is damaged or the cluster has regained its quorum.

        Return the state from which the rollback starts, or None if the restore stops without a rollback.
        """
        journal = state.journal
        if journal is None or journal.opened or journal.back or self.options.rollback:
            return None

        if get_rule(failure.reason).control_lost:
            return None
        if not (
            self.ctx.options.on_failure == "rollback"
            or (failure.reason in ("data_damaged", "quorum_lives") and not journal.stopped)
        ):
            return None
        self.options = replace(self.options, rollback=True)
        # The rollback gets a full step timeout of its own.
        return replace(state, history=replace(state.history, stall=StallTracker()))

    def update_result(self, outcome: LoopResult[RestoreState]) -> None:
        """Add the lost raft log entries and the retained original volumes to the module's result."""
        self._journal = outcome.state.journal or self._journal
        self.result = _build_result(self.restore_plan, self._journal, outcome.state.volumes)

    def describe_end(self, outcome: LoopResult[RestoreState]) -> Ending:
        """Return the outcome of the restore. After a success, also store the manifest in the namespace.

        A rollback counts as a success if the user requested it, and as a failure if an error caused it.
        """
        backup_id, cause = self._journal.backup, outcome.rollback_cause
        if outcome.action.state == DONE:
            # Do this before the receipt is written, because a repeated run would not get this far again.
            self.add_concerns(_store_backup_manifest_in_namespace(self.ctx, self.restore_plan))
            summary = f"The cluster was restored from backup {backup_id}."
            if sts := outcome.state.sts:  # a recreated StatefulSet has the backup's image, which can be older
                summary += f" The members run image {sts.image}."
            if self.mqtt_service:
                summary += " Messages that members or a managed broker stored after that backup are lost."
            if self.restore_plan.stored_backup and self.restore_plan.stored_backup.found_in != "cluster":
                self.result["not_restored"] = list(NOT_IN_BACKUPS)  # the namespace was lost
                summary += (
                    f" No backup has these, so recreate any that you miss: {'; '.join(NOT_IN_BACKUPS)}."
                )
                if self.ctx.options.signing_key_file:
                    secret_name = get_signing_key_secret_name(self.ctx.name)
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

    def add_concerns(self, concerns: Iterable[Reason]) -> None:
        """Add each warning to the result, with its reason code."""
        self.result["concerns"] += _format_warnings(concerns)

    def follow_up(self, outcome: LoopResult[RestoreState]) -> None:
        """After a successful restore, annotate the new PVCs."""
        if outcome.action.state == DONE:
            ctx = self.ctx
            self.add_concerns(stamp.check_layout(ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)))
            self.add_concerns(
                data_annotations_act.try_finish_new_pvcs(
                    create_observer(ctx, find_server_profile(ctx, self.restore_plan.manifest))
                )
            )


def _build_result(plan: RestorePlan, journal: RestoreJournal, existing_volumes: Container[str]) -> Object:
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


def _format_warnings(reasons: Iterable[Reason]) -> list[Object]:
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
