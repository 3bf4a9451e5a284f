# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the cluster and the backup, and builds the plan of a restore or of its rollback."""

from __future__ import annotations

import secrets
import time
from dataclasses import dataclass, field, replace

from ...backups import catalog, manifests, saved_class
from ...backups.manifests import StoredBackup
from ...base.aliases import Object
from ...base.errors import BadInput, Refused, raise_first
from ...base.options import ModuleOptions
from ...base.progress import Progress
from ...base.reasons import get_hint
from ...broker.runtime.moved_broker import raise_if_moved
from ...cluster import names
from ...cluster.broker.broker_names import BROKER_ID
from ...cluster.model import Observation, Reason
from ...cluster.observe import Observer
from ...cluster.volumes.kept import list_latest_kept_volumes
from ...cluster.volumes.member_pvcs import is_guard_requested
from ...engine import schedules
from ...engine.context import ModuleContext
from ...engine.observers import build_health_limits, create_observer
from ...engine.steps import PVC_KIND
from ...engine.volumes.kept_reader import read_cluster_volumes
from ...k8s.namespaces import read_namespace_uid
from ...k8s.objects import replace_pod_template
from ...k8s.openshift import fit_statefulset_to_namespace
from ...k8s.rbac import table
from ...k8s.security import describe_security_context_change
from ...records.journal import DONE, JOURNAL_KEY, CopyChoice, RestoreJournal
from ...records.manifest import Manifest
from ...records.names import get_restore_journal_config_map_name
from ...records.signed_manifest import SigningKeys, accept_guessable_keys
from ...render import settings
from ...render.address_repair import AddressRepair
from ...server.calls import KeyValueClient
from ...server.profiles import Profile
from ...server.shard_calls import read_shards
from ...server.shards import Shard
from . import (
    backup_source,
    broker,
    class_change,
    clones,
    lost_secrets,
    manifest_objects,
    message_coverage,
    verify,
    volume_plan,
)
from . import plan as restore_plan
from .broker_certificate import CertificatePlan
from .journal import JournalSigner
from .missing_choices import MissingChoices
from .model import RestoreState, check_volumes_belong_to_cluster, restored_cluster_exists
from .observe import RestoreObserver, read_template_after_update
from .plan import TargetClusterState


@dataclass(frozen=True)
class RestorePlan:
    """What a restore or a rollback would do."""

    manifest: Manifest | None  # None for a rollback, which reads no backup
    journal: (
        RestoreJournal  # the journal of the restore in progress, or the one that a new restore would write
    )
    signer: JournalSigner
    lines: tuple[str, ...]
    lost_log_entries: tuple[Object, ...] = ()
    confirmed: bool = False
    original_volumes: frozenset[str] = frozenset()
    objects_to_recreate: tuple[str, ...] = ()
    is_already_restored: bool = False  # the last restore used this backup, so there is nothing to do
    stored_backup: StoredBackup | None = None
    warnings: tuple[Reason, ...] = ()
    abandoned: RestoreJournal | None = None  # an earlier restore that must be rolled back first
    certificate: CertificatePlan = field(default_factory=CertificatePlan)
    lost_class: Object | None = None  # the StorageClass to create first


def validate_options(ctx: ModuleContext) -> None:
    """Raise BadInput if ``confirm_name`` is not the cluster's name, or if a restore has no ``backup_id``."""
    params = ctx.options
    if params.confirm_name and params.confirm_name != ctx.name:
        raise BadInput(
            "confirm_name",
            params.confirm_name,
            f"it must be the name of the cluster, {ctx.name}.",
            "To confirm the restore, set ``pc_confirm`` to the name of the cluster.",
            "not_confirmed",
        )
    if not (params.backup_id or params.rollback):
        raise BadInput(
            "backup_id",
            "",
            "it must name the backup to restore.",
            "Set ``pc_backup_id`` to 'latest', or to a backup ID that the pc_backup_info module lists.",
        )


def _has_user_confirmed(ctx: ModuleContext, backup_id: str) -> bool:
    """Return whether the user confirmed both the cluster name and the backup ID. False in check mode.

    :raises BadInput: the user confirmed a different backup ID.
    """
    params = ctx.options
    if params.confirm_id and params.confirm_id != backup_id:
        raise BadInput(
            "confirm_id",
            params.confirm_id,
            f"it must be the ID of the selected backup, {backup_id}.",
            "Set ``pc_confirm_backup`` to the backup ID that the plan shows.",
            "not_confirmed",
        )
    return bool(params.confirm_name and params.confirm_id) and not ctx.check_mode


def _read_journal_and_build_signer(
    ctx: ModuleContext, keys: SigningKeys | None
) -> tuple[RestoreJournal | None, JournalSigner, tuple[Reason, ...]]:
    """Return the stored restore journal, this cluster's JournalSigner, and warnings about the signature.

    The journal is None if the ConfigMap does not exist.

    :raises Refused: the stored journal cannot be trusted.
    """
    config_map = ctx.kube.get("ConfigMap", get_restore_journal_config_map_name(ctx.name), ctx.namespace)
    data = (config_map or {}).get("data") or {}
    journal_text = data.get(JOURNAL_KEY, "")
    signer = JournalSigner(ctx.namespace, ctx.name, keys or ())
    if ctx.options.accept_unsigned:
        signer = JournalSigner(ctx.namespace, ctx.name, accept_guessable_keys(keys or ()), journal_text)
    journal = signer.read_and_verify_journal(config_map) if config_map else None
    if config_map and journal and not journal.ended:
        return journal, signer, signer.warn_about_legacy_signature(config_map)
    return journal, signer, ()


def build_restore_plan(ctx: ModuleContext, keys: SigningKeys | None, progress: Progress) -> RestorePlan:
    """Build and log the plan of a restore. If a restore is unfinished, the plan resumes it.

    :raises Refused: a precondition failed.
    """
    params = ctx.options
    stored_journal, signer, journal_warnings = _read_journal_and_build_signer(ctx, keys)
    unfinished_journal = stored_journal if stored_journal is not None and not stored_journal.ended else None
    backup_id = _choose_backup_id(params, unfinished_journal)
    cluster_uid = read_namespace_uid(ctx.kube, "kube-system")  # identifies the Kubernetes cluster
    search = backup_source.BackupSearch(keys, params.accept_unsigned, params.clone, cluster_uid)
    backup, problem_code = backup_source.find_backup(ctx, backup_id, search, progress)
    raise_first(
        restore_plan.check_manifest_usable(backup, problem_code, search.may_plan_without_signature(backup))
    )
    manifest = backup.manifest
    profile = restore_plan.resolve_server_profile(manifest, params.profile)
    options = restore_plan.RestoreOptions(profile, params.recovery)
    raise_first(manifest_objects.check_for_unexpected_objects(manifest, ctx.name))
    abandoned = None
    if unfinished_journal and _is_superseded(unfinished_journal, backup.id, params):
        abandoned, unfinished_journal = unfinished_journal, None
    _check_no_second_broker(ctx, manifest, cluster_uid, unfinished_journal)
    lost_class = None if problem_code else _plan_lost_class(ctx, manifest)
    choices = _find_missing_choices(ctx, manifest, cluster_uid, problem_code, unfinished_journal)
    choices = choices._replace(missing_class="", storage_class="") if lost_class else choices
    class_name = params.storage_class or choices.storage_class
    class_name = unfinished_journal.like.class_name if unfinished_journal else class_name
    manifest = class_change.set_class_in_manifest(manifest, class_name)
    choice = unfinished_journal.like if unfinished_journal else volume_plan.choose_copies(ctx, manifest)
    manifest = volume_plan.apply_choice_of_copies(manifest, choice)
    target = backup_source.read_target_cluster_state(ctx, backup, manifest, unfinished_journal is not None)
    target = replace(target, storage_class=target.storage_class or lost_class)
    update_lines = class_change.describe_recreation(lost_class)
    if abandoned:  # its PVCs still count, so the quotas are checked after its rollback
        target = replace(target, quotas=())
        update_lines.append(
            f"  the unfinished restore from backup {abandoned.backup} has stopped no member, and is dropped"
            " in favor of this restore"
        )
    if target.statefulset and (
        template := read_template_after_update(ctx.kube, target.statefulset, profile, manifest)
    ):
        target = replace(target, statefulset=replace_pod_template(target.statefulset, template))
        image = profile.find_container(template["spec"])["image"]
        update_lines += [
            (
                "  The restore ends the StatefulSet's unfinished rolling update. All members"
                f" start with image {image}."
            )
        ]
    refusals = restore_plan.check_preconditions(manifest, target, options)
    statefulset = target.statefulset or manifest_objects.find_statefulset(manifest)
    if statefulset is None:
        raise_first(refusals)

    journal = unfinished_journal or build_new_journal(ctx, manifest, statefulset or {}, choice)
    refusals = _check_requested_class(ctx, manifest, journal, target) + refusals
    cluster_spec = settings.ClusterSpec(ctx.namespace, ctx.name, journal.replicas, "cluster.local", profile)
    secrets_plan = lost_secrets.SecretsPlan(manifest, [], [])
    if not refusals:
        secrets_plan = lost_secrets.plan_secrets(
            ctx,
            backup_source.build_read_only_job_runner(ctx, progress, manifest),
            cluster_spec,
            manifest_objects.add_missing_services(manifest, cluster_spec),
            target.statefulset,
            is_signed=not problem_code,
        )
        manifest = secrets_plan.manifest
        refusals += AddressRepair(ctx.kube, ctx.namespace, ctx.name, journal.replicas, profile).check(
            () if target.statefulset else manifest.objects
        )
    plan = _build_plan_from_cluster_state(ctx, backup, manifest, journal, stored_journal, signer)
    if not plan.is_already_restored:
        update_lines += class_change.format_plan_lines(manifest, journal)
        update_lines += broker.list_plan_lines(ctx, journal, profile)
        update_lines += secrets_plan.lines
        update_lines += clones.list_outside_effects(manifest) if params.clone or choices.is_clone else []
        plan = replace(plan, lines=(*plan.lines, *update_lines))
    if statefulset and target.statefulset is None:
        fitted = fit_statefulset_to_namespace(ctx.kube, statefulset, ctx.namespace)
        user_lines = [f"  {line}" for line in describe_security_context_change(statefulset, fitted)]
        plan = replace(plan, lines=(*plan.lines, *user_lines))
    for line in plan.lines:
        progress.log(line)
    raise_first([*refusals, *choices.list_refusals(ctx.name, backup.id)])

    warnings = (*plan.warnings, *secrets_plan.warnings, *journal_warnings)
    warnings += tuple(catalog.warn_about_legacy_signatures([backup], keys))
    warnings += tuple(schedules.warn_about_suspended_schedules(ctx))
    if problem_code and not keys:  # otherwise a comment has signed the backup, which has its own warning
        problem = restore_plan.MANIFEST_PROBLEM_MESSAGES[problem_code]
        message = (
            f"Backup {backup.id} is accepted because pc_accept_unsigned is set, although {problem}. The next"
            " backup generates a new key, and restore then rejects all older backups while that key exists."
        )
        warnings += (Reason(problem_code, message),)
    plan = replace(plan, confirmed=_has_user_confirmed(ctx, backup.id), abandoned=abandoned)
    plan = replace(plan, certificate=secrets_plan.certificate, lost_class=lost_class)
    return replace(plan, warnings=(*warnings, *_warn_about_kept_volumes(ctx, plan, statefulset)))


def _check_no_second_broker(
    ctx: ModuleContext, manifest: Manifest, cluster_uid: str, unfinished: RestoreJournal | None
) -> None:
    """Raise Refused if this cluster has moved away, unless the backup is that of the move back."""
    if not (unfinished or (manifest.moved and manifest.cluster.uid != cluster_uid)):
        raise_if_moved(ctx.kube, ctx.namespace, ctx.name)


def _plan_lost_class(ctx: ModuleContext, manifest: Manifest) -> Object | None:
    """Return the StorageClass that the new volumes need, if it is missing and the backup has its settings."""
    statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace) or manifest_objects.find_statefulset(
        manifest
    )
    if statefulset is None or manifest.storage_class is None:
        return None
    name = ctx.options.storage_class or class_change.get_class_name(manifest, statefulset)
    if lost_class := saved_class.plan_lost_class(ctx.kube, manifest.storage_class, name):
        ctx.require_permissions(table.MANAGE_STORAGE_CLASS, table.CREATE_STORAGE_CLASS)
    return lost_class


def _find_missing_choices(
    ctx: ModuleContext,
    manifest: Manifest,
    cluster_uid: str,
    problem_code: str,
    unfinished: RestoreJournal | None,
) -> MissingChoices:
    """Return what the user must still decide before this backup can be restored here."""
    params, kube = ctx.options, ctx.kube
    choices = MissingChoices(is_clone=clones.get_cluster_uid(manifest) != cluster_uid and not params.clone)
    if problem_code and not params.accept_unsigned:
        reason = "backup_missing" if params.backup_id == manifests.LATEST else problem_code
        choices = choices._replace(unsigned_reason=reason)

    saved = manifest_objects.find_statefulset(manifest)
    if unfinished or params.storage_class or not saved or kube.get("StatefulSet", ctx.name, ctx.namespace):
        return choices
    name = class_change.get_class_name(manifest, saved)
    if name and not kube.get("StorageClass", name):
        other = class_change.choose_replacement(kube.list_objects("StorageClass").items)
        return choices._replace(missing_class=name, storage_class=other)
    return choices


def _warn_about_kept_volumes(
    ctx: ModuleContext, plan: RestorePlan, statefulset: Object | None
) -> list[Reason]:
    """Return a warning if the cluster's last volumes still exist, because using them would lose no data."""
    if plan.confirmed or plan.journal.stopped or plan.is_already_restored:
        return []
    broker_name = plan.journal.broker.name if plan.journal.broker else ""
    volumes = list_latest_kept_volumes(read_cluster_volumes(ctx, statefulset, broker_name).values())
    message = (
        "These PersistentVolumes of deleted PVCs still exist, and may contain newer data than the backup:"
        f" {', '.join(volumes)}. To use the members' volumes instead of the backup, run the recover playbook"
        " with the deployment's variables. To use a broker's volume, then run the broker playbook."
    )
    return [Reason("volumes_left", message)] if volumes else []


def _check_requested_class(
    ctx: ModuleContext, manifest: Manifest, journal: RestoreJournal, target: TargetClusterState
) -> list[Refused]:
    """Return why the class cannot be used. Defects of the class come before the advice to destroy."""
    name = ctx.options.storage_class
    refusals = class_change.check_class_can_be_used(journal, name)
    if not refusals or journal.stopped:
        return refusals
    afterwards = replace(target, statefulset=None, storage_class=ctx.kube.get("StorageClass", name))
    return [*restore_plan.check_storage_class_and_quota(manifest, afterwards), *refusals]


def _choose_backup_id(params: ModuleOptions, unfinished: RestoreJournal | None) -> str:
    """Return the requested ID, or that of an unfinished restore that must be resumed or was confirmed."""
    requested = str(params.backup_id)
    if unfinished and unfinished.stopped:
        _check_restore_can_resume(unfinished, requested)
        return unfinished.backup
    is_confirmed = unfinished and (requested, params.confirm_id) == ("latest", unfinished.backup)
    return str(params.confirm_id) if is_confirmed else requested


def _is_superseded(journal: RestoreJournal, backup_id: str, params: ModuleOptions) -> bool:
    """Return whether the user wants another restore than this unfinished one, which has changed nothing."""
    is_same = (
        journal.backup == backup_id
        and params.storage_class in ("", journal.like.class_name)
        and (journal.source_ordinal is None or params.ordinal in (None, journal.source_ordinal))
        and not journal.back
    )
    return not is_same and not journal.stopped


def _check_restore_can_resume(journal: RestoreJournal, requested_backup_id: str) -> None:
    """Raise Refused if the unfinished restore is being rolled back, or uses a different backup."""
    message = (
        f"Cannot start a new restore: the restore from backup {journal.backup}, started at {journal.began},"
        f" is unfinished ({restore_plan.describe_restore_stage(journal)})."
    )
    if journal.back:
        raise Refused("rollback_unfinished", message)
    if requested_backup_id not in ("latest", journal.backup):
        raise Refused("restore_unfinished", message, get_hint("restore_unfinished", backup_id=journal.backup))


def _build_plan_from_cluster_state(
    ctx: ModuleContext,
    backup: StoredBackup,
    manifest: Manifest,
    journal: RestoreJournal,
    stored_journal: RestoreJournal | None,
    signer: JournalSigner,
) -> RestorePlan:
    """Observe the cluster and return the restore plan.

    The plan says which data is lost, which volumes are retained and which objects are recreated.

    :param manifest: the backup's manifest, plus the Services and Secrets that the backup does not contain.
    :param journal: the journal of the restore to plan, either new or unfinished.
    :param stored_journal: the journal in the ConfigMap, which may be from a restore that has ended.
    """
    observer = build_restore_observer(ctx, manifest, signer)
    state = _observe_cluster_and_check_volume_ownership(observer, is_rollback=False)
    observation = (
        observer.cluster_observer.observe()
        if observer.raw_objects.statefulset and not journal.stopped
        else None
    )
    planned_journal = journal if journal.stopped else observer.copy_cluster_state_into_journal(journal)
    missing_objects = observer.list_missing_objects()

    must_repeat = ctx.options.again or (
        stored_journal is not None and not restored_cluster_exists(state, stored_journal)
    )
    if (
        stored_journal is not None
        and stored_journal.ended == DONE
        and (stored_journal.backup, stored_journal.source_ordinal) == (backup.id, journal.source_ordinal)
        and not must_repeat
    ):
        message = (
            f"Cluster {ctx.namespace}/{ctx.name} was already restored from backup {backup.id} at"
            f" {stored_journal.began}. To repeat the restore, set pc_restore_again=true (module option:"
            " again=true)."
        )
        return RestorePlan(
            manifest,
            stored_journal,
            signer,
            (message,),
            original_volumes=state.retained_volumes,
            objects_to_recreate=missing_objects,
            is_already_restored=True,
            stored_backup=backup,
        )

    if not journal.stopped:
        raise_first([reason.to_error() for reason in observer.list_obstacles(journal)])
    last_log_indexes = verify.read_highest_log_indexes(observation) if observation else journal.newest
    lost_log_entries = restore_plan.list_lost_log_entries(manifest, last_log_indexes)
    resumed_stage = restore_plan.describe_restore_stage(journal) if journal is stored_journal else ""
    shards = _read_current_message_shards(observer.cluster_observer, observation, manifest)
    if shards and journal.broker:  # a backup of a single volume leaves the managed broker's volume as it is
        shards = [shard for shard in shards if shard.leader != BROKER_ID]
    warnings = list(volume_plan.list_warnings(manifest, journal))
    warnings += message_coverage.list_message_loss_warnings(manifest, shards)
    lines = restore_plan.format_restore_plan(
        manifest,
        planned_journal,
        missing_objects,
        lost_log_entries,
        resumed_stage,
        message_coverage.format_plan_lines(manifest, warnings),
    )
    original_volumes = frozenset(
        original.volume for original in planned_journal.old.values() if original.volume
    )
    return RestorePlan(
        manifest,
        planned_journal,
        signer,
        tuple(lines),
        tuple(lost_log_entries),
        original_volumes=original_volumes,
        objects_to_recreate=missing_objects,
        stored_backup=backup,
        warnings=(*warnings, *filter(None, [observation.blocked_proxy if observation else None])),
    )


def _read_current_message_shards(
    observer: Observer, observation: Observation | None, manifest: Manifest
) -> list[Shard] | None:
    """Ask the running members for the cluster's message shards, and return the shards.

    Return None if no member reports any. Also return None for a backup of all volumes, because the manifest
    of such a backup already lists the shards.
    """
    if observation is None or manifest.has_all_volumes:
        return None
    pod_names = [member.pod.name for member in observation.members if member.pod and member.raft]
    shard_lists = (
        read_shards(observer.kube, observer.namespace, pod_name, observer.profile) for pod_name in pod_names
    )
    # A member that lost its volume lists no shard, although the cluster has some.
    return max(filter(None, shard_lists), key=len, default=None)


def _observe_cluster_and_check_volume_ownership(observer: RestoreObserver, is_rollback: bool) -> RestoreState:
    """Observe the cluster once and return the state.

    :raises Refused: the journal lists volumes that do not belong to this cluster.
    """
    state = observer.observe()
    reason = check_volumes_belong_to_cluster(state, is_rollback)
    if reason is not None:
        raise reason.to_error()
    return state


def build_rollback_plan(ctx: ModuleContext, keys: SigningKeys | None, progress: Progress) -> RestorePlan:
    """Build and log the plan for rolling back the unfinished restore.

    :raises Refused: no restore is in progress, or clients can already write to the restored cluster.
    """
    journal, signer, warnings = _read_journal_and_build_signer(ctx, keys)
    cluster = f"{ctx.namespace}/{ctx.name}"
    if journal is None or (journal.ended and not journal.opened):
        raise Refused(
            "nothing_to_roll_back", f"Cannot roll back: no restore of cluster {cluster} is in progress."
        )
    if journal.opened:
        message = (
            f"Cannot roll back the restore from backup {journal.backup}: clients are already allowed to"
            " use the restored cluster, so a rollback would lose everything they have written since the"
            " restore."
        )
        raise Refused("restore_opened", message)

    lines = restore_plan.format_rollback_plan(
        _observe_cluster_and_check_volume_ownership(
            build_restore_observer(ctx, None, signer), is_rollback=True
        ),
        journal,
    )
    for line in lines:
        progress.log(line)
    confirmed = _has_user_confirmed(ctx, journal.backup)
    return RestorePlan(None, journal, signer, tuple(lines), confirmed=confirmed, warnings=warnings)


def build_new_journal(
    ctx: ModuleContext, manifest: Manifest, statefulset: Object, choice: CopyChoice
) -> RestoreJournal:
    """Return the journal (saved progress) for a new restore.

    The cluster's original PVCs, replica count and NetworkPolicy are added later, after they are observed.
    """
    first = find_server_profile(ctx, manifest).first_ordinal  # a hibernation moves ordinals.start
    ordinals = range(first, first + manifest.cluster.replicas)
    pvc_settings, broker_entry = volume_plan.plan_volumes(ctx, manifest, statefulset, ordinals, choice)
    pvcs = ctx.kube.list_objects(PVC_KIND, ctx.namespace).items
    is_saved = "uid" not in statefulset["metadata"]  # an existing StatefulSet has the user's current choice
    is_guarded = is_guard_requested(statefulset, pvcs) or (is_saved and manifest.cluster.guarded)
    pvc_settings = replace(pvc_settings, guarded=is_guarded)
    if broker_entry and broker_entry.like:
        broker_entry = replace(broker_entry, like=replace(broker_entry.like, guarded=is_guarded))
    return RestoreJournal(
        backup=manifest.id,
        run=secrets.token_hex(4),
        began=time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()),
        namespace=ctx.namespace,
        name=ctx.name,
        template=names.find_data_pvc_template(statefulset),
        first=first,
        replicas=len(ordinals),
        before=None,
        like=pvc_settings,
        broker=broker.complete_journal_entry(ctx, broker_entry),
    )


def find_server_profile(ctx: ModuleContext, manifest: Manifest | None) -> Profile:
    """Return the server profile (the settings for one server version) for this run.

    A restore uses the backup's profile. A rollback has no backup manifest, so it uses the StatefulSet's.
    """
    return restore_plan.resolve_server_profile(manifest, ctx.options.profile) if manifest else ctx.profile


def build_restore_observer(
    ctx: ModuleContext, manifest: Manifest | None, signer: JournalSigner
) -> RestoreObserver:
    """Return the observer for a restore. A rollback has no manifest."""
    profile = find_server_profile(ctx, manifest)
    kv_client = KeyValueClient(ctx.kube, ctx.namespace, profile)
    return RestoreObserver(
        ctx.kube,
        create_observer(ctx, profile),
        build_health_limits(ctx, profile),
        kv_client,
        manifest,
        signer,
    )
