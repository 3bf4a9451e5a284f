# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One call of ``pc_restore``: runs the plan from ``planning`` and reports the result."""

from __future__ import annotations

import contextlib
import typing as t
from dataclasses import replace

from ..aliases import Object
from ..backup import manifests
from ..backup.store import BackupStore
from ..cluster.model import Reason
from ..context import ModuleContext
from ..copies.job_runner import JobRunner
from ..errors import Conflict, PcError, Refused
from ..k8s.lookups import list_api_server_cidrs_if_allowed
from ..operation.reconcile import LoopResult
from ..operation.run_context import RunContext
from ..operation.runner import Ending, Plan, Procedure, run_procedure
from ..timing import read_timing
from ..volumes import data_annotations_act
from . import backup_source
from . import journal as restore_journal
from . import plan as restore_plan
from .act import RestoreExecutor, RestoreOperation
from .backup_source import VolumeRestorer
from .journal import DONE, ROLLED_BACK, Journal
from .model import RestoreRunOptions, RestoreState
from .planning import (
    RestorePlan,
    build_observer,
    build_restore_plan,
    build_rollback_plan,
    find_profile,
    validate_options,
)


def restore_cluster(job: ModuleContext) -> Object:
    """Return the result of ``pc_restore``: the plan, or with both confirmations the restore itself.

    :raises Refused: the restore cannot start, has stopped, or was rolled back after a failure.
    """
    validate_options(job)
    keys = BackupStore(job.kube, job.namespace, job.name).read_signing_keys(job.params["signing_key_file"])
    make = build_rollback_plan if job.params["rollback"] else build_restore_plan
    return run_procedure(_RestoreProcedure(job, make(job, keys, job.progress)))


class _RestoreProcedure(Procedure[RestoreState]):
    """One run of the restore loop, forwards or as a rollback."""

    title = "the restore"
    receipt_keys = ("backup", "plan", "lost", "kept", "made")

    def __init__(self, job: ModuleContext, plan: RestorePlan) -> None:
        super().__init__(RunContext(job, "restore"))
        self._ctx = job
        self._plan = plan
        self._journal = plan.journal

    def plan(self) -> Plan:
        """Without both confirmations, the run ends with the plan and changes nothing."""
        plan = self._plan
        lines = list(plan.lines)
        if not plan.is_already_restored:
            lines.append(restore_plan.format_confirmation_prompt(plan.journal))
        self.result = _build_result(plan, plan.journal, plan.original_volumes)
        preview = {
            "state": DONE if plan.is_already_restored else "planned",
            "plan": lines,
            "summary": lines[-1],
        }
        return Plan(plan.confirmed and not plan.is_already_restored, preview)

    def prepare(self) -> None:
        """Create the namespace if it was lost."""
        kube, namespace = self.run.kube, self._ctx.namespace
        if kube.get("Namespace", namespace) is None:
            with contextlib.suppress(Conflict):
                kube.create({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": namespace}})

    def start(self) -> RestoreOperation:
        """Return the restoration, and warn if clients cannot be blocked while it runs."""
        restoration = _build_restore_operation(self.run, self._plan)
        text = (
            "there is no network policy to narrow, and where the API server comes from may not be read:"
            " clients are not kept away"
        )
        if restoration.options.can_isolate_clients:
            text = restoration.executor.describe_remaining_client_access()
        if text:
            concerns = (*self._plan.warnings, Reason("clients_not_kept_away", text))
            self._plan = replace(self._plan, warnings=concerns)

        # This is what a run reports if the loop fails. The next run continues from the journal.
        self.result = {**_build_result(self._plan, self._journal, ()), "state": "held"}
        return restoration

    def update_result(self, ended: LoopResult[RestoreState]) -> None:
        """Report what was lost and which old volumes are retained."""
        self._journal = ended.state.journal or self._journal
        self.result = _build_result(self._plan, self._journal, ended.state.volumes)

    def describe_end(self, ended: LoopResult[RestoreState]) -> Ending:
        """A rollback is a success if the user asked for it, and a failure if an error caused it."""
        backup, cause = self._journal.backup, ended.rollback_cause
        if ended.action.state == DONE:
            return Ending(DONE, f"restored from backup {backup}")

        self.result |= {"lost": [], "kept": [], "members": self._journal.before or 0}
        summary = f"the restore from backup {backup} was undone"
        if cause is None:
            return Ending(ROLLED_BACK, summary)
        text = f"nothing was restored, and everything is as it was: {cause}"
        error = Refused(cause.reason, text, cause.hint)
        return Ending(ROLLED_BACK, f"{summary}: {cause}", cause.reason, error)

    def needs_receipt(self, ending: Ending) -> bool:
        """Every restore that got as far as its loop leaves a receipt."""
        return True

    def add_concerns(self, concerns: t.Iterable[Reason]) -> None:
        """Add each warning with its code."""
        self.result["concerns"] += _format_warnings(concerns)

    def follow_up(self, ended: LoopResult[RestoreState]) -> None:
        """Store the manifest in the namespace if it was lost, and annotate the new PVCs."""
        if ended.action.state == DONE:
            job = self._ctx
            self.add_concerns(_store_manifest_in_namespace(job, self._plan))
            self.add_concerns(
                data_annotations_act.try_annotate_new_pvcs(
                    job.new_observer(find_profile(job, self._plan.manifest))
                )
            )


def _build_restore_operation(run: RunContext, plan: RestorePlan) -> RestoreOperation:
    job, kube, params = run.ctx, run.kube, run.ctx.params
    paper, journal = plan.manifest, plan.journal
    mover = backup_source.build_mover(
        job, restore_journal.build_restore_labels(job.name, journal.backup), paper
    )
    runner = JobRunner(kube, mover, run.log, run.waiter, adopt_existing_job=True)
    servers = list_api_server_cidrs_if_allowed(kube)
    eye = build_observer(job, paper, plan.signer)
    filler = VolumeRestorer(kube, runner, paper, eye.cluster_observer.profile, run.log)

    goal = RestoreRunOptions(
        run_id=journal.run,
        rollback=params["rollback"],
        is_quorum_recovery=params["recovery"],
        start_first_ordinals=manifests.read_layout(paper).start_first,
        can_isolate_clients=servers is not None or bool(journal.policy),
        **read_timing(params),
    )
    executor = RestoreExecutor(kube, eye, filler, journal, servers or (), paper)
    return RestoreOperation(eye, executor, goal, rollback_on_failure=params["on_failure"] == "rollback")


def _build_result(plan: RestorePlan, journal: Journal, there: t.Container[str]) -> Object:
    paper = plan.manifest
    backup: Object = {"id": journal.backup}
    lost = list(plan.lost_log_entries)
    if paper:
        backup = {part: paper.get(part) for part in ("id", "created", "grade", "method", "level")}
        if journal.stopped:
            lost = restore_plan.list_lost_log_entries(paper, journal.newest)

    return {
        "backup": backup,
        "plan": list(plan.lines),
        "lost": lost,
        "kept": restore_plan.list_retained_volumes(journal, there),
        "made": list(plan.objects_to_recreate),
        "concerns": _format_warnings(plan.warnings),
        "receipt_path": "",
    }


def _format_warnings(reasons: t.Iterable[Reason]) -> list[Object]:
    return [r.to_dict("code", "message") for r in reasons]


def _store_manifest_in_namespace(job: ModuleContext, plan: RestorePlan) -> tuple[Reason, ...]:
    """A backup whose namespace was lost is known there again."""
    stored = plan.stored_backup
    if stored is None or stored.found_in == "cluster":
        return ()
    try:
        BackupStore(job.kube, job.namespace, job.name).write_manifest(
            stored.manifest, stored.signature, finished=True
        )
    except PcError as exc:
        text = f"the manifest could not be written into the namespace again: {exc}"
        return (Reason("paper_not_kept", text),)
    return ()
