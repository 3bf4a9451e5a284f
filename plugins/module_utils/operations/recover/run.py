# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a recovery: finds out what is left of the cluster, reports a plan, and carries it out if confirmed.

If other playbooks must finish the recovery, the result lists them under ``then``.
"""

from __future__ import annotations

import functools
import typing as t
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace

from ...backups import catalog
from ...backups.store import BackupStore
from ...base.aliases import Object
from ...base.errors import Refused, raise_first, report_changed_on_error
from ...base.wait import describe_wait_by_reasons
from ...broker.runtime import broker_outage, lifecycle
from ...cluster import names
from ...cluster.broker.managed_broker import find_managed_broker, request_restart
from ...cluster.model import Reason
from ...cluster.observe import COMPARE_IF_LOG_PURGED
from ...cluster.volumes import member_count, shard_loss
from ...cluster.volumes.data_annotations import was_created_with_data
from ...cluster.volumes.observe import StorageObserver
from ...cluster.volumes.pvc_record import PvcRecordUpdateResult
from ...cluster.volumes.shard_survey import read_shards_with_offsets
from ...copies.seed_options import parse_discard_messages_option
from ...engine.context import ModuleContext
from ...engine.locking.lease import check_for_unfinished_restore
from ...engine.locking.lock import lift_block_of_killed_run
from ...engine.observers import create_observer
from ...engine.operation import Operation, Plan, is_operation_confirmed, run_operation
from ...engine.steps import PV_KIND, Action, StepState
from ...engine.stepwise import StepwiseOperation
from ...engine.volumes import pvc_record_act
from ...engine.volumes.data_annotations_act import try_finish_new_pvcs
from ...k8s import option_validation
from ...k8s.client import require_statefulset
from ...k8s.namespaces import is_namespace_terminating
from ...k8s.objects import get_desired_ordinals
from ...k8s.quantities import parse_quantity
from ...records.journal import get_backup_id_of_unfinished_restore
from ...records.names import get_restore_journal_config_map_name
from ...render import settings
from ...render.active_config import has_shard_failover
from ...render.address_repair import AddressRepair
from ..backup.act import build_backup_run
from ..backup.plan import BackupOptions
from ..expand import decide
from ..gather.run import run_after_moving_leaders_if_needed
from ..hibernate import decide as hibernate
from ..replace.run import build_replace_options, replace_member
from ..replace.seed import FILL_AUTO
from ..scale import peers
from ..upgrade import repair
from . import broker_volume, diagnosis, survivors, unrecorded_volumes, without_statefulset
from .decide import decide_next_recovery_action
from .diagnosis import VolumeLossAssessment
from .examine import SurvivingVolumeInspector
from .options import RecoverOptions, parse_options
from .volume_switch import switch_to_named_volumes

SURVIVOR_BACKUP_OPTIONS = BackupOptions("snapshot", "snapshot", ordinal=None, allow_small=True)
CRASHED_MEMBERS_HINT = (
    "The fix depends on why the members crash. If they run out of memory (OOMKilled) or are misconfigured,"
    " correct ``pc_resources``, ``pc_config`` or ``pc_env`` and run ``robustmq.placement_center.upgrade``,"
    " which works without a quorum. If a member's log shows a damaged volume, list that member's ordinal in"
    " ``pc_lost`` to treat the volume as lost. For any other cause, run the ``status`` playbook and follow"
    " its advice."
)
RESTORE_LINE = (
    "a copy of a surviving volume will be tested in an isolated test cluster, then restored to every"
    " member; the old volumes will be retained"
)
INSTEAD = "instead"  # in the result of an empty plan: the operation that must run in its place
RESULT_DEFAULTS: Object = {"then": [], "id": "", "entries": [], "size": ""}


def recover_cluster(ctx: ModuleContext) -> Object:
    """Plan or carry out a recovery, and return the result of ``pc_recover``.

    :raises PcError: a precondition failed, or the recovery stopped.
    """
    options = parse_options(ctx.options)
    parse_discard_messages_option(ctx)  # a wrong name fails before anything is changed

    # An unconfirmed run only plans. Unlike real check mode, it may create and inspect volume copies for that.
    effective_ctx = ctx.with_check_mode(not is_operation_confirmed(ctx) or ctx.check_mode)
    is_terminating = is_namespace_terminating(effective_ctx.kube, ctx.namespace)
    if backup_id := _find_backup_id_of_unfinished_recovery(effective_ctx):
        result = _log_plan_and_build_result(
            effective_ctx,
            [
                (
                    f"the unfinished restore from backup {backup_id} will be resumed; that backup is a"
                    " copy of a surviving member's volume"
                )
            ],
            "restore",
            id=backup_id,
        )
    elif not effective_ctx.kube.exists("StatefulSet", ctx.name, ctx.namespace):
        reserved = run_operation(
            without_statefulset.VolumeReservation(effective_ctx, options, is_terminating)
        )
        result = _build_result(reserved["plan"], "deploy", changed=reserved["changed"], size=reserved["size"])
    elif is_terminating:
        raise Refused(
            "namespace_terminating",
            f"Cannot recover the cluster yet: namespace {ctx.namespace} is being deleted, and StatefulSet"
            f" {ctx.name} still exists.",
            "Wait until Kubernetes has deleted the StatefulSet, then run the playbook again.",
        )
    else:
        result = _recover_members_and_broker_pvc(effective_ctx, options, may_copy=not ctx.check_mode)
        if not result.get("then"):
            result = lifecycle.finish_restart(effective_ctx, result)
            if not effective_ctx.check_mode:
                lift_block_of_killed_run(effective_ctx, "recover")
            if not result["changed"] and not result["plan"]:
                _raise_if_broker_is_down(effective_ctx, result)

    if effective_ctx.check_mode and result["plan"]:
        summary = f"Nothing was changed. Set pc_confirm={ctx.name} to carry out this plan."
        ctx.progress.log(summary)
        result |= {"changed": ctx.check_mode, "state": "planned", "summary": summary, "then": []}
    return {**RESULT_DEFAULTS, **result}


def _raise_if_broker_is_down(ctx: ModuleContext, result: Object) -> None:
    """Raise Refused with the broker's cause and repair, if the members need no recovery but MQTT is down."""
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    if broker and (outage := broker_outage.find_outage(ctx.kube, broker)):
        raise Refused(outage.code, f"{result['summary']} {outage.message}".strip(), outage.hint)


def _recover_members_and_broker_pvc(ctx: ModuleContext, options: RecoverOptions, may_copy: bool) -> Object:
    """Recover the members and then the broker's PVC; only that PVC if just its volume is named."""
    result: Object = {"changed": False, "state": "done", "summary": "", "plan": []}
    if named := broker_volume.find_named_volume(ctx, options.volumes):
        return broker_volume.repair_pvc(
            ctx, {**result, "summary": f"The broker has volume {named.name}."}, named
        )
    if not broker_volume.secure_volume(ctx):
        return _recover_with_statefulset(ctx, options, may_copy)
    try:
        result = _recover_with_statefulset(ctx, options, may_copy)
    except Refused as error:
        if error.reason != "nothing_to_recover":
            raise
        result["concerns"] = [str(error)]  # the broker needs only a quorum
    if result.get("then"):
        ctx.warnings.append(
            "claim_terminating: Run the recover playbook once more, to repair the broker's PVC."
        )
        return result
    return broker_volume.repair_pvc(ctx, result)


def _recover_with_statefulset(ctx: ModuleContext, options: RecoverOptions, may_copy: bool) -> Object:
    """Switch to the volumes that the user has named, if any, and then recover from the members' volumes."""
    switch_plan = switch_to_named_volumes(ctx, options.volumes)
    plan = switch_plan + _repair_addresses(ctx, options)
    if plan and ctx.check_mode:
        return _build_result(plan)
    with report_changed_on_error(changed=bool(plan)):
        result = _recover_members(ctx, options, may_copy)
    if switch_plan:
        result["summary"] = (
            "The cluster now uses the volumes named in pc_volumes, and the replaced volumes are kept."
            " If you run your own broker, restart it."
        )
    if result["changed"] and not ctx.check_mode and not result.get("then"):
        failures = [each.message for each in try_finish_new_pvcs(create_observer(ctx))]
        result["concerns"] = [*result.get("concerns", ()), *failures]
    return {**result, "plan": [*plan, *result["plan"]], "changed": result["changed"] or bool(plan)}


def _recover_members(ctx: ModuleContext, options: RecoverOptions, may_copy: bool) -> Object:
    """Plan or carry out the recovery that matches the damage, and return the module's result.

    :param may_copy: whether volume copies may be created and inspected, even if this run only plans.
    """
    result: Object = {}
    while True:
        recovery = Recovery(ctx, options, may_copy)
        with report_changed_on_error(changed=bool(result)):
            stage = run_operation(recovery)
            if other_operation := stage.get(INSTEAD):
                return _add_stage(result, run_operation(other_operation))
        result = _add_stage(result, stage)
        if ctx.check_mode or result.get("then"):
            return result
        if recovery.damage.has_surviving_majority:
            with report_changed_on_error(changed=result["changed"]):
                return _add_stage(result, recovery.replace_lost_members())
        # The survivors run again, so the next round can copy their volumes.


def _add_stage(result: Object, stage: Object) -> Object:
    """Return the result with the values of a later stage, which is empty if it had nothing to do."""
    if not (result and stage):
        return result or stage
    return {**result, **stage, "concerns": [*result["concerns"], *stage.get("concerns", ())], "changed": True}


def _repair_addresses(ctx: ModuleContext, options: RecoverOptions) -> list[str]:
    """Let members on restored volumes reach each other: a tool such as Velero omits their DNS names."""
    statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    replicas = statefulset["spec"].get("replicas", 1)
    repair = AddressRepair(ctx.kube, ctx.namespace, ctx.name, replicas, ctx.profile)
    if not replicas or not repair.is_needed():
        return []
    return list(run_operation(RestoredAddressRepair(Recovery(ctx, options), repair))["plan"])


class RestoredAddressRepair(Operation):
    """Repairs the DNS names of members whose volumes another tool has restored."""

    name = "recover"

    def __init__(self, recovery: Recovery, repair: AddressRepair) -> None:
        super().__init__(recovery.ctx)
        self._recovery, self._repair = recovery, repair

    def plan(self) -> Plan:
        """Return the repair if every member runs on a restored volume that is not accepted yet."""
        state = self._recovery.observe(None)
        self._statefulset = state.statefulset
        pvcs = map(state.find_pvc, get_desired_ordinals(state.statefulset))
        is_due = all(map(was_created_with_data, pvcs)) and any(
            reason.code == "claim_unknown" for reason in state.health.reasons
        )
        line = (
            "the members' DNS names are repaired, and the volumes that another tool restored are accepted if"
            " they all contain the same records"
        )
        self.result["plan"] = [line] if is_due else []
        self.ctx.progress.log_changes([f"plan: {line}"] if is_due else [])
        return Plan(is_due, {})

    def act(self) -> Object:
        """Write the Services, and wait until the members have found each other."""
        self.changed = True
        self._repair.apply(self._statefulset, self.ctx.log)
        for _attempt in self.ctx.waiter.poll(1.0):
            health = self._recovery.observe(None).health
            if not (reasons := [each for each in health.reasons if each.code != "claim_unknown"]):
                break
            describe_wait_by_reasons(reasons)
        return self.result


def _log_plan_and_build_result(
    ctx: ModuleContext, plan: list[str], *next_playbooks: str, **extra_results: t.Any
) -> Object:
    ctx.progress.log_changes([f"plan: {line}" for line in plan])
    return _build_result(plan, *next_playbooks, **extra_results)


def _build_result(plan: list[str], *next_playbooks: str, **extra_results: t.Any) -> Object:
    return {
        "changed": False,
        "state": "done",
        "summary": plan[0],
        "plan": plan,
        "then": list(next_playbooks),
        **extra_results,
    }


def _find_backup_id_of_unfinished_recovery(ctx: ModuleContext) -> str:
    """Check whether an earlier recovery left a restore unfinished, and return the ID of its backup.

    Such a backup is a copy of a surviving member's volume. Return an empty string if no restore is
    unfinished.

    :raises Refused: the unfinished restore uses an ordinary backup, so it is not part of a recovery.
    """
    backup_id = get_backup_id_of_unfinished_restore(
        ctx.kube.get("ConfigMap", get_restore_journal_config_map_name(ctx.name), ctx.namespace)
    )
    backups = (
        BackupStore(ctx.kube, ctx.namespace, ctx.name).list_backups_from_configmaps() if backup_id else []
    )
    if backup_id and not any(
        backup.id == backup_id and backup.is_readable and backup.manifest.survivor is not None
        for backup in backups
    ):
        raise_first(check_for_unfinished_restore(ctx.kube, ctx.namespace, ctx.name))
    return backup_id


class Recovery(StepwiseOperation):
    """The operation that recovers a cluster whose StatefulSet still exists."""

    name = "recover"
    damage: VolumeLossAssessment
    message_loss_lines: Sequence[str] = ()

    def __init__(self, ctx: ModuleContext, options: RecoverOptions, may_copy: bool = False) -> None:
        super().__init__(ctx)
        self.recover_options, self._may_copy = options, may_copy

    def plan(self) -> Plan:
        """Assess the damage, and plan the steps that let the surviving members serve again."""
        options = self.recover_options
        state = self.initial_state = self.observe_initial_state()
        ordinals = diagnosis.find_member_ordinals(state, options.replicas)
        if unknown_ordinals := sorted(set(options.lost_ordinals) - set(ordinals)):
            hint = f"Use only ordinals from {list(ordinals)} in ``pc_lost``."
            raise Refused(
                "ordinal_unknown", f"The cluster has no member with ordinal {unknown_ordinals[0]}.", hint
            )

        damage = self.damage = diagnosis.assess_volume_loss(state, ordinals, options.lost_ordinals)
        intact_ordinals = unrecorded_volumes.list_members_on_intact_volumes(
            state, ordinals, options.lost_ordinals
        )
        is_restored = unrecorded_volumes.were_volumes_restored(state, intact_ordinals, options.volumes)
        if is_restored and (plan := self._plan_volume_record(intact_ordinals, is_vouched_for=True)):
            return plan
        raise_first(self._check_volumes_are_really_lost(state, intact_ordinals))
        raise_first([reason.to_error() for reason in self.check_preconditions(state)])
        are_all_intact = intact_ordinals and damage.lost_members.keys() == set(intact_ordinals)
        if are_all_intact and (plan := self._plan_volume_record(intact_ordinals)):
            return plan
        if (
            not damage.lost_members
            and not damage.released_volumes
            and (other_result := self._diagnose_problems_other_than_volume_loss(state))
        ):
            return Plan(False, other_result)

        self.message_loss_lines = ()
        if damage.has_surviving_majority:
            self.message_loss_lines = self.describe_message_loss(
                state, damage.lost_members, shards_can_fail_over=True
            )
        elif not self.describe_plan(state):
            return Plan(False, {INSTEAD: SurvivorBackup(self, self._may_copy)})
        return self.plan_steps(state)

    def describe_idle(self, state: StepState) -> str:
        """Return the summary for a cluster that needs no recovery."""
        return "Every member has its volume and is serving."

    def _plan_volume_record(self, ordinals: list[int], is_vouched_for: bool = False) -> Plan | None:
        """Return the plan that lets these members keep their new volumes; None if they may not."""
        record = VolumeRecord(self, ordinals, is_vouched_for)
        return Plan(False, {INSTEAD: record}) if record.write(dry_run=True).changed else None

    def _check_volumes_are_really_lost(self, state: StepState, intact_ordinals: list[int]) -> list[Refused]:
        """Return an error if there is another explanation for the members that seem to have lost volumes."""
        ctx, damage = self.ctx, self.damage
        scaling = member_count.find_manual_scaling(
            state.statefulset, state.pvcs, state.observation, state.health
        )
        if scaling and scaling.replicas > scaling.member_count:
            return [scaling.reason.to_error()]

        reasons = unrecorded_volumes.check_majority_uses_recorded_volumes(state, damage, intact_ordinals)
        if hibernate.list_members_on_restored_volumes(state):
            return []  # the preconditions refer to the wake playbook
        if (refusals := [reason.to_error() for reason in reasons]) or damage.has_surviving_majority:
            return refusals

        spec = settings.ClusterSpec(ctx.namespace, ctx.name, len(damage.ordinals), "", state.profile)
        accounted_for = {
            *diagnosis.read_last_known_good_volumes(state),
            *(pvc["metadata"]["name"] for pvc in state.pvcs),
            *map(state.sts.pvc_name, self.recover_options.lost_ordinals),
        }
        if not accounted_for.issuperset(spec.pvcs):
            volumes = ctx.kube.list_objects(PV_KIND).items
            return without_statefulset.check_for_unused_volumes(spec, accounted_for, volumes)
        return []

    def describe_message_loss(
        self, state: StepState, ordinals: Collection[int], shards_can_fail_over: bool
    ) -> list[str]:
        """Return plan lines that say which broker messages are lost together with these members' volumes.

        A further line announces the restart of a managed broker.

        A loss never fails the recovery, even if its extent is
        unknown, because the user accepts the whole plan by setting ``pc_confirm``.
        """
        if not ordinals:
            return []
        ordinal_by_raft_id = {state.profile.member_id(ordinal): ordinal for ordinal in ordinals}
        placement = read_shards_with_offsets(
            self.observer, state.observation, ordinal_by_raft_id, distrusted=self.damage.lost_members
        )
        # A member that already runs on an empty volume may have made its followers truncate.
        are_all_stopped = not any(
            member.raft for member in state.observation.members if member.ordinal in ordinals
        )
        has_failover = has_shard_failover(self.ctx.kube, state.profile, self.ctx.namespace, self.ctx.name)
        loss = shard_loss.predict_message_loss_on_replacement(
            placement, ordinal_by_raft_id, shards_can_fail_over and are_all_stopped and has_failover
        )
        lines = shard_loss.format_message_loss_lines(loss, self.ctx.name)
        broker = find_managed_broker(self.ctx.kube, self.ctx.namespace, self.ctx.name)
        return [*lines, lifecycle.describe_restart(broker.name)] if broker else lines

    def prepare_writes(self, state: StepState) -> None:
        """Record that the managed broker must restart, because it caches offsets of the lost messages."""
        broker = find_managed_broker(self.ctx.kube, self.ctx.namespace, self.ctx.name)
        if broker and self.damage.lost_members:
            request_restart(self.ctx.kube, broker)

    def _diagnose_problems_other_than_volume_loss(self, state: StepState) -> Object | None:
        """Diagnose a cluster that has lost no volume, and return a result that names the playbook to run.

        A rollout that bypassed the health checks needs the ``rollback`` playbook. Full volumes need the
        ``expand`` playbook. Return None if nothing is wrong, or if members only need their pods started.

        :raises Refused: volumes are full and no larger size is set, or recovery cannot fix the problem.
        """
        ctx, size = self.ctx, self.recover_options.size
        if diagnosis.has_rollout_without_health_checks(state) and state.observation.members:
            line = (
                "a pod template was rolled out without health checks, so the members will be rolled back to"
                " the previous pod template"
            )
            return _log_plan_and_build_result(ctx, [line], "rollback")

        storage = StorageObserver(ctx.kube, ctx.namespace, ctx.name).observe()
        if (full_ordinals := sorted(decide.find_ordinals_with_nearly_full_volumes(storage))) and (
            template := decide.find_data_pvc_template(storage)
        ):
            problem = f"the volumes of members {full_ordinals} are full"
            if parse_quantity(
                option_validation.validate_size("size", size or template.size)
            ) <= parse_quantity(template.size):
                raise Refused(
                    "volume_full",
                    f"Cannot recover the cluster without a larger volume size: {problem}.",
                    f"Set ``pc_storage_size`` to more than {template.size}.",
                )
            return _log_plan_and_build_result(
                ctx, [f"{problem}, so all volumes will be expanded to {size}"], "expand"
            )

        if state.health.reasons and not self.describe_plan(state):
            crashed_ordinals = {
                member.ordinal for member in repair.list_repairable_members(state.observation, state.health)
            }
            reason = min(state.health.reasons, key=lambda problem: problem.member not in crashed_ordinals)
            hint = CRASHED_MEMBERS_HINT if crashed_ordinals else None
            # The usual hint offers pc_lost, which would discard a volume that is still intact.
            if deleted := [each for each in state.health.reasons if each.code == "claim_terminating"]:
                reason, hint = deleted[0], deleted[0].format_hint()
            raise Refused(
                "nothing_to_recover",
                "Cannot recover the cluster: a recovery repairs lost volumes, and no volume appears to be"
                f" lost. The health check reports {reason.code}: {reason.message}",
                hint,
            )
        return None

    def replace_lost_members(self) -> Object:
        """Give a new volume to each member that has lost its volume.

        If an earlier run left a member's replacement unfinished, that member goes first. Return the values to
        add to the module's result; empty if no member has lost its volume.
        """
        ctx, retained_volumes, concerns = self.ctx, list[Object](), list[str]()
        unfinished = names.read_unfinished_replacement(self.observe(None).sts.annotations)
        for ordinal in sorted(
            self.damage.lost_members,
            key=lambda lost_ordinal: not (unfinished and unfinished.ordinal == lost_ordinal),
        ):
            options = replace(build_replace_options(ctx, ordinal, discard_volume=True), discard_messages=True)
            result = run_after_moving_leaders_if_needed(
                ctx, [ordinal], functools.partial(replace_member, ctx, options, FILL_AUTO)
            )
            retained_volumes += result.get("kept", [])
            concerns += result.get("concerns", [])
        summary = "Every member has a volume and is serving."
        return (
            {"kept": retained_volumes, "concerns": concerns, "summary": summary}
            if self.damage.lost_members
            else {}
        )

    def read_extra_kubernetes_objects(self, state: StepState) -> Iterator[Object | None]:
        """Read the additional objects that a recovery needs.

        These are the members' current and last known good PersistentVolumes, the NetworkPolicy and the
        server's ConfigMap.
        """
        kube, sts = self.ctx.kube, state.sts
        pvcs = names.filter_cluster_pvcs(state.pvcs, sts.name, state.statefulset, ())
        volume_names = {
            *diagnosis.read_last_known_good_volumes(state).values(),
            *(pvc["spec"].get("volumeName") for pvc in pvcs),
        }
        yield from (kube.get(PV_KIND, name) for name in volume_names if name)
        yield kube.get("NetworkPolicy", sts.name, self.ctx.namespace)
        if sts.config_map:
            yield kube.get("ConfigMap", sts.config_map, self.ctx.namespace)

    def check_preconditions(self, state: StepState) -> Iterable[Reason]:
        """Return the reasons why the recovery cannot start; empty if it can."""
        return diagnosis.check_preconditions(state, self.damage)

    def describe_plan(self, state: StepState) -> list[str]:
        """Return plan lines that describe the remaining steps and the broker messages that are lost."""
        return [*diagnosis.format_plan_lines(state, self.damage), *self.message_loss_lines]

    def choose_next_action(self, state: StepState) -> Action:
        """Return the next action of the recovery."""
        return decide_next_recovery_action(state, self.damage, self.recover_options.lost_ordinals)


class VolumeRecord(Operation):
    """Records the members' new volumes on the StatefulSet, if all members are healthy and agree."""

    name = "recover"

    def __init__(self, recovery: Recovery, ordinals: list[int], is_vouched_for: bool) -> None:
        super().__init__(recovery.ctx)
        self._recovery, self._ordinals, self._is_vouched_for = recovery, ordinals, is_vouched_for
        self._observer = create_observer(self.ctx, content=COMPARE_IF_LOG_PURGED)

    def write(self, dry_run: bool) -> PvcRecordUpdateResult:
        """Compare the members' records, and write the annotation if they agree."""
        return pvc_record_act.record_pvcs_on_statefulset(
            self._observer, dry_run, discarded=self._ordinals, is_vouched_for=self._is_vouched_for
        )

    def plan(self) -> Plan:
        """Return the volumes that the members keep, and the messages that were lost with the old ones."""
        state, ordinals = self._recovery.initial_state, self._ordinals
        self._message_loss = self.write(dry_run=True).message_loss
        plan = [
            f"{state.get_pod_name(ordinal)}  keeps its new volume, which has the same records as the other"
            " members' volumes; the volume's name is recorded on the StatefulSet"
            for ordinal in ordinals
        ]
        plan += shard_loss.format_message_loss_lines(self._message_loss, self.ctx.name)
        if self._is_vouched_for:
            plan.append("check the data before you confirm, because all members may be missing the same data")
        plan += unrecorded_volumes.offer_earlier_volumes(state, ordinals)
        self.result = _log_plan_and_build_result(self.ctx, plan, changed=True)
        return Plan(True, {})

    def act(self) -> Object:
        """Request the broker's restart if messages are lost, and write the annotation."""
        if self._message_loss:
            self._recovery.prepare_writes(self._recovery.initial_state)
        raise_first([reason.to_error() for reason in self.write(dry_run=False).blockers])
        return self.result


class SurvivorBackup(Operation):
    """Saves the most complete surviving volume as a backup, if too few volumes remain to elect a leader.

    The ``drill`` (restore test) and ``restore`` playbooks then finish the recovery. An unconfirmed recovery
    also acts, because only copies of the volumes show which data is lost, but it saves no backup.
    """

    name = "recover"

    def __init__(self, recovery: Recovery, may_copy: bool) -> None:
        super().__init__(recovery.ctx.with_check_mode(not may_copy))
        self._recovery = recovery

    def plan(self) -> Plan:
        """Return the volumes that remain, and choose those to inspect."""
        ctx, recovery = self.ctx, self._recovery
        state = self._state = recovery.observe(None)
        damage, options = recovery.damage, recovery.recover_options
        if diagnosis.assess_volume_loss(state, damage.ordinals, options.lost_ordinals).has_surviving_majority:
            raise Refused(
                "changed_meanwhile", "Cannot recover as planned: a majority of the volumes is back."
            )
        self._candidates = self._list_surviving_members_to_inspect()
        self._store = BackupStore(ctx.kube, ctx.namespace, ctx.name)
        self._signing_keys = self._store.read_signing_keys(options.signing_key_file)
        backup_options = replace(SURVIVOR_BACKUP_OPTIONS, snapshot_class=options.snapshot_class)
        self._backup_run = build_backup_run(ctx, backup_options, self._store, self._signing_keys)
        self._examiner = SurvivingVolumeInspector(self._backup_run, state, peers.read_configured_peers(state))

        volume_count_text = f"{len(damage.surviving_ordinals)} of {len(damage.ordinals)} volumes remain"
        self._lines = [
            f"{volume_count_text}, which is too few to elect a leader",
            *(f"{state.get_pod_name(ordinal)}  {cause}" for ordinal, cause in damage.lost_members.items()),
        ]
        return Plan(True, {})

    def check(self) -> None:
        """Check that each candidate's volume can be copied."""
        for ordinal in self._candidates:
            self._examiner.check_volume_and_choose_snapshot_class(ordinal)

    def build_preview(self, plan: Plan) -> Object:
        """Return the plan of check mode, in which any candidate may be chosen, and any may be overwritten."""
        recovery = self._recovery
        overwritten = [ordinal for ordinal in recovery.damage.ordinals if [ordinal] != self._candidates]
        lines = [
            *self._lines,
            *recovery.describe_message_loss(self._state, overwritten, shards_can_fail_over=False),
            RESTORE_LINE,
            "a run without --check inspects copies of the volumes and reports which data is lost",
        ]
        return _log_plan_and_build_result(self.ctx, lines)

    def act(self) -> Object:
        """Inspect a copy of each candidate's volume, and save the best copy if the recovery is confirmed."""
        recovery, state, candidates, plan = self._recovery, self._state, self._candidates, list(self._lines)
        ctx, damage, options = recovery.ctx, recovery.damage, recovery.recover_options
        store, signing_keys = self._store, self._signing_keys
        backup_run, examiner = self._backup_run, self._examiner
        backup_run.snapshots.delete_objects_and_their_data(store.list_leftover_objects(signing_keys))
        latest_manifest = next(
            (
                backup.manifest
                for backup in store.list_backups(signing_keys)
                if not catalog.find_problem_code(backup, signing_keys) and not backup.is_data_lost
            ),
            None,
        )
        try:
            examined = {ordinal: examiner.snapshot_and_inspect_volume(ordinal) for ordinal in candidates}
            all_survivors = [examination.survivor for examination in examined.values()]
            is_chosen_by_user = options.survivor_ordinal is not None
            best = (
                all_survivors[0]
                if is_chosen_by_user
                else survivors.choose_member_with_most_data(all_survivors, latest_manifest, state.profile)
            )
            plan += [
                *map(survivors.describe_surviving_member, all_survivors),
                *survivors.format_plan_lines(best, latest_manifest, state.profile),
                RESTORE_LINE,
            ]
            overwritten_ordinals = [ordinal for ordinal in damage.ordinals if ordinal != best.ordinal]
            plan += recovery.describe_message_loss(state, overwritten_ordinals, shards_can_fail_over=False)
            result = _log_plan_and_build_result(
                ctx, plan, "drill", "restore", entries=survivors.summarize_log_indexes(best, latest_manifest)
            )
            if ctx.check_mode:
                return result
            return {
                **result,
                "changed": True,
                "id": examiner.save_snapshot_as_backup(examined[best.ordinal], damage.ordinals),
            }
        finally:
            backup_run.delete_temporary_objects()

    def _list_surviving_members_to_inspect(self) -> list[int]:
        """Return the ordinals of the members from whose volumes the cluster could be recovered.

        These are all members that still have a volume, or only the member that the user chose.

        :raises Refused: the member that the user chose has no surviving volume.
        """
        surviving_ordinals = self._recovery.damage.surviving_ordinals
        chosen_ordinal = self._recovery.recover_options.survivor_ordinal
        if chosen_ordinal is not None and chosen_ordinal not in surviving_ordinals:
            raise Refused(
                "ordinal_unknown",
                f"Cannot recover from member {chosen_ordinal}: it has no surviving volume.",
                f"Set ``pc_survivor`` to one of the ordinals {surviving_ordinals}.",
            )
        return surviving_ordinals if chosen_ordinal is None else [chosen_ordinal]
