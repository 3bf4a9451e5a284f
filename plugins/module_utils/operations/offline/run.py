# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements ``pc_offline_upgrade``: changes to an image that cannot run beside the current one."""

from __future__ import annotations

from ...base.aliases import Object
from ...base.errors import BadInput, PcError, Refused, end_sentence, raise_first
from ...broker.members import read_members
from ...cluster import history, views
from ...cluster.broker.managed_broker import find_managed_broker
from ...cluster.image_facts import ImageFacts
from ...copies.trial.rules import explain_missing_rollback
from ...engine.context import ModuleContext
from ...engine.loop import Ending, save_receipt_and_event
from ...engine.observers import create_observer
from ...engine.operation import Operation, Plan, is_operation_confirmed, run_operation
from ...engine.receipts.receipt import Receipt
from ...engine.restarts.image_switch import get_image
from ...engine.restarts.restart_costs import read_restart_costs
from ...k8s.client import require_statefulset
from ...records.state_annotations import PHASE_RESTORING, PHASE_STOPPING, OfflineUpgradeRecord
from ..upgrade import patches, stage
from . import checks, decide, other_operations, templates
from .act import Executor, read_record

# The outage has a verified backup, and six steps that each take about as long as a member's restart: the
# followers stop, the leader stops, the members start, they elect leaders, and the broker starts twice.
BACKUP_SECONDS, SERVER_STEPS = 40, 6


def upgrade_offline(ctx: ModuleContext) -> Object:
    """Plan the offline upgrade, carry it out if it is confirmed, and return the module's result."""
    return run_operation(OfflineUpgrade(ctx))


class OfflineUpgrade(Operation):
    """An offline upgrade or rollback. It continues an unfinished one without another confirmation."""

    may_run_during_offline_upgrade = True

    def __init__(self, ctx: ModuleContext) -> None:
        super().__init__(ctx)
        self._playbook = "rollback" if ctx.options.rollback else "upgrade"
        stored = read_record(require_statefulset(ctx.kube, ctx.namespace, ctx.name))
        # Only a restore may take the Lease while a restore is unfinished.
        self.name = "restore" if stored and stored.phase == PHASE_RESTORING else self._playbook
        self._ending: Ending | None = None

    def plan(self) -> Plan:
        """Return the plan of a new upgrade, or of the rest of an unfinished one."""
        ctx = self.ctx
        statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
        stored = read_record(statefulset)
        self._record, self._is_new = stored or self._build_record(statefulset), stored is None
        record = self._record
        self._is_undo_requested = bool(stored and ctx.options.rollback and not stored.rollback_revision)
        self.result = {"plan": [], "backup": record.backup, "receipt_path": ""}
        if record.image == record.previous_image:
            return Plan(
                False, {"state": "done", "summary": [f"The members already have image {record.image}."]}
            )
        if self._is_undo_requested or record.phase == PHASE_RESTORING:
            lines = [f"Undo the unfinished offline upgrade, and return to image {record.previous_image}."]
        else:
            lines = (
                [f"Finish the offline upgrade to image {record.image}."]
                if stored
                else self._check_and_describe(statefulset)
            )
        self.result["plan"] = lines
        return Plan(True, {"state": "planned", "summary": lines})

    def _build_record(self, statefulset: Object) -> OfflineUpgradeRecord:
        ctx, image, revision = self.ctx, self.ctx.options.image, ""
        current = get_image(statefulset["spec"]["template"])
        if ctx.options.rollback:
            listed = ctx.kube.list_objects("ControllerRevision", ctx.namespace).items
            owned = history.list_owned_revisions(listed, statefulset)
            target = history.choose_rollback_revision(owned, statefulset, ctx.options.revision)
            image, revision = get_image(history.get_revision_template(target)), target["metadata"]["name"]
        previous = patches.get_previous_revision(statefulset)
        return OfflineUpgradeRecord(PHASE_STOPPING, image or current, current, previous, "", revision)

    def _check_and_describe(self, statefulset: Object) -> list[str]:
        """Check everything that can be checked without a write, and return the plan's lines."""
        ctx, image, old = self.ctx, self._record.image, self._record.previous_image
        facts, current = (
            ImageFacts.from_statefulset(ctx.profile, statefulset),
            statefulset["spec"]["template"],
        )
        raise_first(facts.check_storage_format([old], image))
        if not (cause := facts.explain_conflict(image, old)):
            hint = "Run the ``upgrade`` playbook, which tests the image and chooses the way to it."
            raise BadInput("image", image, f"no trial has shown that it cannot run beside image {old}.", hint)
        staged = stage.dry_run_pod_template_patch(
            ctx.kube, statefulset, templates.replace_image(facts, current, image), stage.StageOptions()
        )
        raise_first(stage.check_pods_can_start(ctx, staged, [])[0])
        other_operations.stop_members(ctx.with_check_mode(True))
        other_operations.back_up(ctx.with_check_mode(True))
        lines = [
            f"Image {image} keeps the data of image {old}, but cannot run beside it: {cause}",
            "First, the upgrade is rehearsed on a new backup in a test namespace, while the cluster serves.",
            "Then the broker stops, a second backup is taken, and all servers restart with the new image.",
            "If a step fails before clients are let in, the cluster returns to its image and that backup.",
            f"All MQTT clients are disconnected for about {self._forecast_seconds(current):.0f} s.",
        ]
        if find_managed_broker(ctx.kube, ctx.namespace, ctx.name) is None:
            checks.raise_if_own_broker_runs(ctx, read_members(ctx))
            lines.append("Your own brokers must stay stopped, until you start them with the new image.")
        return [*lines, *filter(None, [explain_missing_rollback(facts, image, [old])])]

    def _forecast_seconds(self, template: Object) -> float:
        ctx, config_map = self.ctx, views.find_config_volume(template)["configMap"]["name"]
        costs = read_restart_costs(
            ctx.kube, ctx.namespace, create_observer(ctx).observe(), ctx.profile, config_map
        )
        return float(BACKUP_SECONDS + SERVER_STEPS * costs.downtime_ms / 1000 + ctx.options.stable_seconds)

    def check(self) -> None:
        """Show the plan, and require the confirmation."""
        ctx, lines = self.ctx, self.result["plan"]
        ctx.progress.log_changes([f"plan: {line}" for line in lines])
        if self._is_new and not is_operation_confirmed(ctx) and not ctx.check_mode:
            hint = f"To accept that, run the ``{self._playbook}`` playbook with ``pc_confirm={ctx.name}``."
            outage = next(line for line in lines if line.startswith("All MQTT"))
            text = (
                f"Image {self._record.image} needs an offline {self._playbook}. {outage} Nothing was changed."
            )
            raise Refused("not_confirmed", text, hint, {**self.result, "state": "planned"})

    def act(self) -> Object:
        """Run the steps, and undo them after a failure."""
        self.changed, self._started_at = True, self.ctx.kube.now()
        executor = self._executor = Executor(self.ctx, self._record)
        try:
            progress, failure = decide.run_steps(executor, self._is_undo_requested, self.ctx.log)
        except PcError as error:
            self._ending = Ending("failed", str(error), error.reason)
            raise
        record = executor.record
        result = {**self.result, "backup": record.backup}
        if not progress.is_undone:
            summary = (
                f"All servers run image {record.image}. Backup {record.backup} has the data from before."
            )
            self._ending = Ending("done", summary)
            return {**result, "state": "done", "summary": [summary]}
        summary = f"The cluster runs image {record.previous_image} again, with all its data."
        result |= {"state": "rolled_back", "kept": executor.kept}
        if self._is_undo_requested:
            self._ending = Ending("rolled_back", summary)
            return {**result, "summary": [summary]}
        code = failure.reason if failure else record.failure or "upgrade_unfinished"
        cause = (
            end_sentence(str(failure)) if failure else "The run that began to undo it has reported the cause."
        )
        self._ending = Ending("rolled_back", summary, code)
        hint = "Find the cause before you try this image again. The ``evidence`` playbook collects the logs."
        raise Refused(code, f"The change to image {record.image} failed. {cause} {summary}", hint, result)

    def record(self, result: Object, error: PcError | None) -> None:
        """Store the receipt and an Event, if the run has acted."""
        if (ending := self._ending) is None:
            return
        ctx, record = self.ctx, self._executor.record
        facts = {
            "cluster": ctx.name,
            "backup": {"id": record.backup},
            "image_before": record.previous_image,
            "image": record.image,
        }
        receipt = Receipt(
            f"offline_{self._playbook}",
            ctx.name,
            ctx.namespace,
            self._started_at,
            ctx.kube.now(),
            ending.state,
            ending.code,
            requests=ctx.kube.request_count,
            facts=facts,
            user=ctx.username,
        )
        result["receipt_path"], concerns = save_receipt_and_event(ctx, receipt, ending)
        ctx.warnings.extend(f"{each.code}: {each.message}" for each in concerns)
