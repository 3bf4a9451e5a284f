# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates a backup: copies and verifies the volumes, stores the manifest, and deletes expired backups."""

from __future__ import annotations

import contextlib
import time
import typing as t
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

from ...backups import catalog, coverage, file_lists, gaps, key_files, lineage, manifests, stored_secrets
from ...backups.gaps import format_member_list
from ...backups.local_snapshots import warn_about_snapshots_on_nodes
from ...backups.manifests import StoredBackup
from ...backups.outside_copies import list_save_commands
from ...backups.saved_class import read_own_class
from ...backups.store import BackupStore
from ...base.aliases import Object
from ...base.errors import PcError, Refused
from ...base.redact import sanitize_line
from ...base.run_guard import cleaning_up
from ...cluster.model import Member, Reason
from ...cluster.observe import COMPARE_FULL, read_revision_templates
from ...copies.job_runner import JobRunner
from ...copies.mover_options import build_data_mover_config
from ...engine.context import ModuleContext
from ...engine.observers import build_health_limits, create_observer
from ...engine.volumes.reclaim_policy import retain_repositories
from ...k8s.client import require_statefulset
from ...k8s.objects import get_desired_ordinals
from ...k8s.storage.snapshots import VolumeSnapshotClient
from ...records.formats import to_json_value
from ...records.manifest import Manifest, ShardSummary, StoredSecrets
from ...records.names import build_backup_labels
from ...records.signed_manifest import SigningKeys, sign_manifest
from ...server.calls import KeyValueClient
from ...server.mqtt_calls import MqttClient
from ...server.protocol import MalformedReply
from ...server.records import compute_session_cutoff
from ...server.shards import has_message_storage
from . import earlier_backups, plan, retention_run
from .all_volumes import build_all_volumes_manifest
from .broker_certificate import CertificateState, refresh_certificate_copy
from .capture import CapturedVolumes, capture_volumes, plan_volumes, verify_volumes
from .cold import ColdBackupScaler, block_evictions_until_healthy
from .plan import BackupOptions
from .revisions import SavedRevision, choose_saved_revision
from .source_member import MissingRecordChecker, RaftMonitor
from .steps import BackupRun, CopyContext, build_manifest, generate_backup_id
from .storage_opener import StorageOpener

MAX_CLOCK_SKEW_SECONDS = 60  # a larger difference from the cluster's clock causes a warning
# The check of a copy skips the sessions that expire within this time, so that most backups need one cutoff.
USUAL_BACKUP_SECONDS = 900
MAX_NAMED_CONNECTORS = 50  # in the manifest


class CreatedBackup(t.NamedTuple):
    """A backup that has been stored."""

    manifest: Manifest
    broker_hint: str  # what to do if the broker's volume could not be copied
    listed_ids: set[str] | None  # the copies that the repository had afterwards; None if that is unknown


def create_backup(
    ctx: ModuleContext,
    backup_run: BackupRun,
    signing_keys: SigningKeys,
    existing: Sequence[StoredBackup],
    is_key_new: bool,
) -> CreatedBackup:
    """Copy and verify the volumes, then sign and store the manifest. Independent Jobs run side by side.

    :param existing: the cluster's earlier backups, newest first.
    :param is_key_new: this run has generated the signing key.
    """
    signed = [backup for backup in existing if catalog.is_finished_and_signed(backup, signing_keys)]
    previous_manifest = next(
        (backup.manifest for backup in signed if not catalog.find_problem_code(backup, signing_keys)), None
    )
    store = backup_run.store
    method = backup_run.method
    statefulset = require_statefulset(backup_run.kube, store.namespace, store.name)
    pods = [f"{store.name}-{ordinal}" for ordinal in get_desired_ordinals(statefulset)]
    previous, is_restored = earlier_backups.find_previous(backup_run, signed)
    profile = backup_run.raft_monitor.observer.profile
    mqtt = MqttClient(backup_run.kube, store.namespace, profile, pods)
    certificate = refresh_certificate_copy(mqtt, store.name, backup_run.options.includes_secrets)
    # Write the marker before the commit indexes are read, so that every caught-up copy contains it.
    has_previous_marker = write_marker(
        backup_run.kv_client, pods, backup_run.id, previous.id if previous else ""
    )
    if backup_run.options.should_verify:
        backup_run.record_checker.read_records_before_copy()

    previous_bytes = (
        _read_volume_sizes_by_ordinal(previous_manifest, get_desired_ordinals(statefulset))
        if previous_manifest
        else {}
    )
    repository = backup_run.runner.mover.repository
    is_in_use = any(
        each.manifest.location.repository == repository for each in signed if not each.is_data_lost
    )
    backup_run.storage = StorageOpener(lambda: _open_storage(backup_run, is_key_new))
    captured = _open_storage_and_capture(ctx, backup_run, previous_bytes, is_in_use)
    revision = _read_saved_revision(backup_run, statefulset, captured)
    secrets = _verify_and_store_secrets(backup_run, captured, revision.statefulset, certificate)
    main_volume = captured.volumes[captured.main_copy.member.ordinal]

    # Retry, so that a brief API server outage does not waste a copy that may have taken hours.
    manifest = backup_run.waiter.retry(
        lambda: build_manifest(backup_run, revision, captured.main_copy, main_volume.describe())
    )
    if backup_run.has_restore_layout:
        manifest = build_all_volumes_manifest(captured, manifest)
    manifest = replace(
        manifest,
        lineage=lineage.build_lineage(manifest, previous, has_previous_marker, is_restored),
        storage_class=read_own_class(backup_run.kube, manifest.source.class_name),
        repository_unused=backup_run.is_repository_unused,
        scheduled=backup_run.options.is_scheduled,
        connectors=_list_connectors(mqtt),
        certificate=certificate.fingerprint,
        secrets=secrets,
    )
    manifest = file_lists.shorten_file_lists(manifest, profile.identity_files)
    backup_run.name_suffix = ""
    if stored_secrets.TLS not in stored_secrets.list_stored_kinds(manifest):
        backup_run.warnings += certificate.list_warnings()
    signed_manifest = sign_manifest(manifest, signing_keys[0])
    if method.STORES_SEPARATE_COPY:  # the method's Jobs read the manifest from this ConfigMap
        backup_run.waiter.retry(lambda: store.write_manifest(signed_manifest, finished=False))
    listed_ids = method.store_manifest(backup_run.runner, backup_run.ref, manifest, signed_manifest)
    backup_run.waiter.retry(lambda: store.write_manifest(signed_manifest, finished=True))
    return CreatedBackup(manifest, captured.broker.failure_hint if captured.broker else "", listed_ids)


def _open_storage(backup_run: BackupRun, is_key_new: bool) -> None:
    # Both findings are made now, because this backup may still fail.
    if backup_run.method.prepare_storage(backup_run.runner, backup_run.ref):
        retention_run.find_and_record_losses(backup_run)
    elif is_key_new and backup_run.method.STORES_SEPARATE_COPY:
        _warn_about_new_key_in_repository(backup_run)


def _open_storage_and_capture(
    ctx: ModuleContext, backup_run: BackupRun, previous_bytes: Mapping[int, int], is_in_use: bool
) -> CapturedVolumes:
    """Open the storage, and copy the volumes. Only VolumeSnapshots do not have to wait for the storage.

    :param is_in_use: the repository has an earlier backup, so the pods that store the snapshots can test it.
    """
    if backup_run.options.source == "snapshot":
        if is_in_use:
            return capture_volumes(backup_run, previous_bytes)
        with ThreadPoolExecutor(1) as pool:
            return capture_volumes(backup_run, previous_bytes, pool.submit(backup_run.storage.open).result)
    backup_run.storage.open()
    if backup_run.options.source == "live":
        return capture_volumes(backup_run, previous_bytes)
    with block_evictions_until_healthy(ctx, backup_run.raft_monitor):
        return capture_volumes(backup_run, previous_bytes)


def _read_saved_revision(
    backup_run: BackupRun, statefulset: Object, captured: CapturedVolumes
) -> SavedRevision:
    """Return the revision on which the copies are verified, and to which they are restored."""
    templates = backup_run.waiter.retry(lambda: read_revision_templates(backup_run.kube, statefulset))
    copied = [each.member for each in captured.volumes.values() if each.is_main or not each.unusable_reason]
    return choose_saved_revision(statefulset, templates, backup_run.raft_monitor.observer.profile, copied)


def _verify_and_store_secrets(
    backup_run: BackupRun, captured: CapturedVolumes, statefulset: Object, certificate: CertificateState
) -> StoredSecrets | None:
    """Verify the copies, and store the Secrets in an encrypted repository. Return their entry.

    The pod that stores the main VolumeSnapshot stores them too. Any other copy is stored already, so they get
    their own Jobs while the copies are verified.
    """
    runner, ref = backup_run.runner, backup_run.ref  # the verification changes both
    to_store = stored_secrets.SecretsToStore({}, ())
    if certificate.is_wanted and backup_run.method.NEEDS_SECRET:
        tls_secret = captured.broker.settings.tls_secret if captured.broker else ""
        profile = backup_run.raft_monitor.observer.profile
        to_store = stored_secrets.find_secrets(backup_run.kube, tls_secret, statefulset, profile)

    main_volume = captured.volumes[captured.main_copy.member.ordinal]
    if main_volume.source == "snapshot":
        main_volume.extra_steps = to_store.build_steps(ref)
        verify_volumes(backup_run, captured, statefulset)
        secrets, warnings = to_store.store(runner, ref, main_volume.extra_log)
    else:
        with ThreadPoolExecutor(1) as pool:
            first_attempt = pool.submit(to_store.store, runner, ref)
            verify_volumes(backup_run, captured, statefulset)
        secrets, warnings = first_attempt.result()
        if warnings and not secrets:  # a ResourceQuota may not allow both at once
            secrets, warnings = to_store.store(runner, ref._replace(name_suffix="q"))
    backup_run.warnings += warnings
    return secrets


def _warn_about_new_key_in_repository(backup_run: BackupRun) -> None:
    """Replace the warning about the new signing key with one that covers the repository's backups too."""
    with contextlib.suppress(PcError):
        backups = backup_run.store.list_backups(backup_run.signing_keys, backup_run.runner)
        backup_run.warnings[:] = [each for each in backup_run.warnings if each.code != "signing_key_new"]
        backup_run.warnings += catalog.warn_about_lost_signing_key(backups)


def _list_connectors(client: MqttClient) -> tuple[str, ...] | None:
    """Return the connectors' names; None if they are unknown."""
    with contextlib.suppress(PcError):
        if has_message_storage(client.profile):
            return tuple(map(sanitize_line, client.list_connector_names()[:MAX_NAMED_CONNECTORS]))
    return None


def write_marker(client: KeyValueClient, pods: list[str], backup_id: str, previous_id: str) -> bool:
    """Write the backup's ID into the cluster's data. Return whether the previous backup's ID was there."""

    def has_previous_id(key: str, pod: str) -> bool:
        try:
            return client.get(pod, key) == previous_id
        except (PcError, MalformedReply):  # one member may be down
            return False

    keys = (plan.BACKUP_MARKER_KEY, plan.PREVIOUS_MARKER_KEY) if previous_id else ()
    if is_found := any(has_previous_id(key, pod) for key in keys for pod in pods):
        client.put(pods, plan.PREVIOUS_MARKER_KEY, previous_id)
    client.put(pods, plan.BACKUP_MARKER_KEY, backup_id)
    return is_found


def _read_volume_sizes_by_ordinal(previous_manifest: Manifest, ordinals: range) -> dict[int, int]:
    """Return the size in bytes of each member's volume in an earlier backup, by ordinal.

    If the members are replicas of each other, the one stored volume gives the size for all members. Otherwise
    a member whose volume was not backed up is left out.
    """
    if previous_manifest.restores_every_member and not previous_manifest.has_all_volumes:
        return dict.fromkeys(ordinals, previous_manifest.total_bytes)
    return {volume.source.ordinal: volume.bytes for volume in previous_manifest.member_volumes}


def build_backup_run(
    ctx: ModuleContext,
    options: BackupOptions,
    store: BackupStore,
    signing_keys: SigningKeys | None,
    disk_sync_seconds: int = 0,
) -> BackupRun:
    """Return a BackupRun with a new backup ID and all the clients that it needs.

    :param disk_sync_seconds: the longest time that writes need to reach the disk before a snapshot; 0 skips
        the disk sync.
    """
    clock_offset = ctx.kube.clock_offset_seconds()
    backup_id = generate_backup_id(time.time() + clock_offset)
    pod_spec = require_statefulset(ctx.kube, ctx.namespace, ctx.name)["spec"]["template"]["spec"]
    mover = build_data_mover_config(ctx, build_backup_labels(ctx.name, backup_id), pod_spec)
    observer = create_observer(ctx, records_installs=not ctx.check_mode)
    distrusts_agent = bool(disk_sync_seconds)
    if options.difference:  # the check of a copy may have found what no routine comparison looks for
        observer = replace(observer, content=COMPARE_FULL)
    raft_monitor = RaftMonitor(observer, build_health_limits(ctx), options, ctx.log, ctx.waiter)
    if not options.should_verify and has_message_storage(ctx.profile):
        # If no server opens the copies, only syncing the disks ensures that they form one cluster.
        disk_sync_seconds = options.max_unsynced_seconds(ctx.profile)
    return BackupRun(
        kube=ctx.kube,
        store=store,
        raft_monitor=raft_monitor,
        record_checker=MissingRecordChecker(
            raft_monitor, session_cutoff=compute_session_cutoff(ctx.kube.now() + USUAL_BACKUP_SECONDS)
        ),
        options=options,
        runner=JobRunner(ctx.kube, mover, ctx.log, ctx.waiter),
        snapshots=VolumeSnapshotClient(ctx.kube, ctx.namespace, ctx.waiter, ctx.log),
        scaler=ColdBackupScaler(ctx.kube, ctx.namespace, ctx.name, ctx.log, ctx.waiter),
        kv_client=KeyValueClient(ctx.kube, ctx.namespace, ctx.profile),
        log=ctx.log,
        waiter=ctx.waiter,
        id=backup_id,
        signing_keys=signing_keys,
        clock_offset_seconds=clock_offset,
        snapshot_class=options.snapshot_class,
        disk_sync_seconds=disk_sync_seconds,
        distrusts_agent=distrusts_agent,
        warnings=_warn_about_clock_skew(clock_offset) + _warn_about_repair(options.repaired_damage),
    )


def _warn_about_clock_skew(offset_seconds: float) -> list[Reason]:
    if abs(offset_seconds) <= MAX_CLOCK_SKEW_SECONDS:
        return []
    direction = "behind" if offset_seconds > 0 else "ahead of"
    text = (
        f"This machine's clock is {abs(offset_seconds):.0f} s {direction} the Kubernetes cluster's clock."
        " Backups use the cluster's time."
    )
    return [Reason("clock_off", text)]


def _warn_about_repair(damage: str) -> list[Reason]:
    text = (
        "The repository had damaged or missing files, and was repaired. This backup does not depend on them,"
        f" but earlier backups may: test those with the drill playbook. The damage: {damage}"
    )
    return [Reason("data_damaged", text)] if damage else []


def _warn_about_settings(backup_run: BackupRun) -> list[Reason]:
    return [
        *catalog.warn_about_unused_repository(backup_run.is_repository_unused),
        *key_files.warn_about_text_lines(backup_run.signing_keys or ()),
    ]


def build_check_mode_result(backup_run: BackupRun, main_member: Member) -> Object:
    """Return what check mode reports: the volumes that would be copied, and the shards on them."""
    state = backup_run.raft_monitor.observe()
    observation, _health = state
    main_member = next(each for each in observation.members if each.ordinal == main_member.ordinal)
    planned = plan_volumes(backup_run, CopyContext(main_member, {}, state, state), {})
    volumes = [*planned.volumes.values(), *filter(None, [planned.broker])]
    warnings = _warn_about_settings(backup_run)
    if planned.broker_omission:
        warnings.append(gaps.warn_about_omitted_broker(planned.broker_omission))
    shards = None
    if planned.shards is not None:
        member_ids = [member.id for member in observation.members]
        shards = coverage.summarize_shard_coverage(
            planned.shards, member_ids, [each.member.id for each in volumes]
        )
    return {
        "summary": f"The backup would copy {format_member_list([each.member.ordinal for each in volumes])}.",
        "grade": max(plan.GRADE_BY_SOURCE[each.source] for each in volumes),
        "members": sorted(planned.volumes),
        "shards": to_json_value(shards),
        "concerns": [
            warning.to_dict("code", "message")
            for warning in (*warnings, *gaps.warn_about_uncovered_shards(shards))
        ],
    }


def back_up_and_apply_retention(ctx: ModuleContext, backup_run: BackupRun, base_result: Object) -> Object:
    """Create a backup, delete expired backups, and return the module result.

    :param base_result: the result keys that were determined before the backup started.
    """
    start = time.monotonic()
    existing = backup_run.store.list_backups(backup_run.signing_keys)
    is_key_new = backup_run.signing_keys is None
    mover = backup_run.runner.mover
    keep_outside = list_save_commands(
        backup_run.store,
        repository=mover.repository if backup_run.method.NEEDS_SECRET else "",
        repository_secret=mover.secret_name,
        has_key_file=bool(backup_run.options.signing_key_file),
    )
    if backup_run.signing_keys is None:
        backup_run.signing_keys = backup_run.store.create_signing_key()
        backup_run.warnings += catalog.warn_about_lost_signing_key(existing)
    signing_keys = backup_run.signing_keys
    backup_run.warnings += catalog.warn_about_legacy_signatures(existing, signing_keys)
    try:
        manifest, broker_hint, listed_ids = create_backup(ctx, backup_run, signing_keys, existing, is_key_new)
    except PcError as exc:
        exc.partial_result["changed"] = True
        raise
    finally:
        backup_run.delete_temporary_objects()
        if repository := backup_run.runner.mover.parse_pvc_repository():  # a Job has now bound the PVC
            with cleaning_up():
                retention = retain_repositories(ctx.kube, ctx.namespace, repository[:1], dry_run=False)
            backup_run.warnings += retention.warnings

    warnings = [*gaps.list_message_loss_warnings(manifest), *warn_about_snapshots_on_nodes(manifest)]
    for warning in warnings:
        backup_run.log(f"warning: {warning.code}: {warning.message}")
    removed, concerns = retention_run.apply_retention(
        backup_run, backup_run.options.retention, manifest, listed_ids
    )
    concerns = [*_warn_about_settings(backup_run), *dict.fromkeys(backup_run.warnings), *warnings, *concerns]
    copied_ordinals = [volume.source.ordinal for volume in manifest.member_volumes]
    sources = format_member_list([volume.source.ordinal for volume in manifest.volumes])
    result = {
        "changed": True,
        "state": "done",
        **base_result,
        "summary": (
            f"Created backup {manifest.id} of {sources} with verification"
            f" level {manifest.level} ({manifests.VERIFICATION_LEVELS[manifest.level]})."
            f" The backup is stored in {manifests.describe_destination(manifest)}."
            + (f" Deleted the expired {catalog.format_backup_ids(removed)}." if removed else "")
        ),
        "id": manifest.id,
        "level": manifest.level,
        "grade": manifest.grade,
        "fence": manifest.fence,
        "members": sorted(copied_ordinals),
        "complete": manifest.restores_every_member,
        "shards": to_json_value(manifest.shards if manifest.has_all_volumes else ShardSummary((), ())),
        "bytes": manifest.total_bytes,
        "files": manifest.file_count,
        "seconds": {**backup_run.step_seconds, "whole": round(time.monotonic() - start, 1)},
        "removed": removed,
        "keep_outside": keep_outside,
        "concerns": [concern.to_dict("code", "message") for concern in concerns],
    }
    if manifest.broker_failed and not backup_run.options.difference:
        text = (
            f"Backup {manifest.id} has the members' data, but no MQTT messages, so it satisfies no age"
            f" limit. The broker's volume could not be copied: {sanitize_line(manifest.broker_omitted or '')}"
        )
        hint = broker_hint or "Remove that obstacle, and run the playbook again."
        raise Refused("messages_not_covered", text, hint, describe_stored_backup(result))
    return result


def describe_stored_backup(result: Object) -> Object:
    """Return the keys for the result of a run that fails although it has stored a backup."""
    return {key: value for key, value in result.items() if key not in ("state", "summary")}
