# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the preconditions of a restore, and formats its plan and progress lines. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from dataclasses import dataclass

from ...backups.gaps import format_member_list
from ...backups.manifests import StoredBackup
from ...base.aliases import Object
from ...base.errors import Refused, end_sentence
from ...cluster.image_facts import ImageFacts
from ...cluster.names import (
    AUTO_PROFILE,
    DEFAULT_PROFILE,
    check_server_profile_matches,
    find_data_pvc_template,
    get_annotation,
    set_first_ordinal_on_profile,
)
from ...cluster.volumes.model import EBS_PROVISIONERS
from ...engine.model import Hold, Wait
from ...engine.restarts.member_progress import format_wait_or_stop_line
from ...k8s.namespace_limits import compute_quota_needed_for_pvcs, find_exceeded_quotas
from ...k8s.storage.volume_commands import format_delete_pv_command
from ...records.journal import RestoreJournal
from ...records.manifest import Manifest
from ...records.names import parse_object_name_suffix
from ...records.signed_manifest import Defect
from ...records.volumes import OpenedGroup
from ...server.profiles import PROFILES, Profile
from ..report.formatting import BACKUP_GRADE_LABELS
from . import manifest_objects, model, objects, verify
from .model import RestoreState
from .unfinished_update import is_scaled_in_by_operation

# Reason code -> a clause that follows "Cannot use backup ID: ".
MANIFEST_PROBLEM_MESSAGES = {
    "signature_unknown": "no signing key verifies the backup manifest",
    "signature_bad": "the backup manifest was signed with a different key, or modified after it was signed",
    "backup_unfinished": "the backup never finished",
    "backup_unverified": "the backup was never verified by reading it back",
}


@dataclass(frozen=True)
class TargetClusterState:
    """The facts about the cluster to restore into that the precondition checks need."""

    namespace: str
    name: str
    is_namespace_terminating: bool = False
    statefulset: Object | None = None  # None if it does not exist
    storage_class: Object | None = None  # None if it does not exist
    quotas: tuple[Object, ...] = ()
    mover_secret_exists: bool | None = True  # the Secret for the restic repository; None if not checked
    snapshot_problem: str = ""  # why the backup's data cannot be read; empty if it can
    is_resuming: bool = False  # a restore is in progress, and may have started only some members


@dataclass(frozen=True)
class RestoreOptions:
    """The module options that affect the precondition checks."""

    profile: Profile
    is_quorum_recovery: bool = False  # the ``recover`` playbook chose the backup; no user confirmed its ID


def resolve_server_profile(manifest: Manifest, requested_name: str) -> Profile:
    """Return the server profile (the settings for one server version) to use for the restore.

    If ``requested_name`` is ``auto``, return the profile with which the backup was made. If the profile's
    name is unknown, return the default profile; a later check then rejects the backup.
    """
    name = manifest.cluster.profile if requested_name == AUTO_PROFILE else requested_name
    profile = PROFILES.get(name, PROFILES[DEFAULT_PROFILE])
    try:
        statefulset = manifest_objects.find_statefulset(manifest)
        return set_first_ordinal_on_profile(profile, statefulset) if statefulset else profile
    except (AttributeError, KeyError, TypeError, ValueError):  # a damaged manifest is rejected later
        return profile


def check_server_profile_matches_backup(manifest: Manifest, profile: Profile) -> list[Refused]:
    """Return an error if the backup was made with a different server profile; else an empty list.

    A server profile holds the settings for one server version.
    """
    backup_profile_name = manifest.cluster.profile
    if backup_profile_name == profile.name:
        return []
    message = (
        f"Cannot use the backup: it was made with server profile {backup_profile_name}, but this run uses"
        f" profile {profile.name}. Each profile describes a different server version."
    )
    return [Refused("other_profile", message)]


def check_manifest_usable(
    backup: StoredBackup, problem_code: str, accept_unsigned: bool = False
) -> list[Refused]:
    """Return an error if the backup is unusable, for example damaged or unsigned; else an empty list.

    A signature that cannot be verified for lack of a key is accepted if ``accept_unsigned`` is set.
    Call this function before any other check, because an unusable backup's manifest cannot be trusted.

    :param problem_code: the reason code that says what is wrong with the backup; empty if nothing is.
    """
    if not problem_code or (problem_code == "signature_unknown" and accept_unsigned):
        return []
    content = backup.stored.content
    problem = MANIFEST_PROBLEM_MESSAGES.get(problem_code, problem_code)
    if isinstance(content, Defect) and content.code == problem_code:
        problem = content.text
    return [Refused(problem_code, f"Cannot use backup {backup.id}: {problem}.")]


def check_preconditions(
    manifest: Manifest, target: TargetClusterState, options: RestoreOptions
) -> list[Refused]:
    """Return every failed precondition. An empty list means that the restore can start."""
    return [
        *_check_backup_belongs_to_cluster(manifest, target, options),
        *_check_statefulset_can_be_restored(manifest, target, options),
        *check_storage_class_and_quota(manifest, target),
        *_check_backup_readable(target),
    ]


def _check_backup_belongs_to_cluster(
    manifest: Manifest, target: TargetClusterState, options: RestoreOptions
) -> Iterator[Refused]:
    """Yield an error for each mismatch between the backup and the target cluster, such as its name.

    The name and namespace must match, because the raft membership in the backup contains the members' DNS
    names. Members that are restored under another name would try to contact the original members.
    """
    cluster = manifest.cluster
    if target.is_namespace_terminating:
        yield Refused(
            "namespace_terminating",
            f"Cannot restore into namespace {target.namespace}: it is being deleted.",
            "Wait until the namespace is deleted, then run the playbook again.",
        )
    if (cluster.namespace, cluster.name) != (target.namespace, target.name):
        message = (
            f"Cannot restore a backup of cluster {cluster.namespace}/{cluster.name} as"
            f" {target.namespace}/{target.name}: the name and namespace must stay the same, because the raft"
            " membership in the backup contains the members' original DNS names."
        )
        yield Refused("other_names", message)
    if options.is_quorum_recovery and manifest.survivor is None:
        yield Refused(
            "survivor_foreign",
            f"Cannot use backup {manifest.id} to recover from a lost quorum: it is an ordinary backup. A"
            " recovery can use only a backup that the recover playbook itself took from the volume of a"
            " member that kept its data.",
        )
    yield from check_server_profile_matches_backup(manifest, options.profile)


def _check_statefulset_can_be_restored(
    manifest: Manifest, target: TargetClusterState, options: RestoreOptions
) -> Iterator[Refused]:
    statefulset = target.statefulset
    cluster = manifest.cluster
    if statefulset is None:
        if manifest_objects.find_statefulset(manifest) is None:
            message = (
                f"Cannot restore the backup: StatefulSet {target.name} does not exist and cannot be"
                " recreated, because it is not in the backup manifest."
            )
            yield Refused("set_missing", message)
        for saved_object in manifest.objects:
            yield from manifest_objects.check_for_added_privileges(saved_object)
        return

    for mismatch in check_server_profile_matches(statefulset, cluster.profile):
        message = f"Cannot restore a backup that was made with server profile {cluster.profile}. {mismatch}"
        yield Refused("other_profile", message)

    spec = statefulset["spec"]
    replicas = spec.get("replicas", 1)
    first_member_count = len(manifest.layout.start_first) if target.is_resuming else 0
    is_temporary = get_annotation(statefulset, "scaling") or is_scaled_in_by_operation(statefulset)
    if replicas not in (0, first_member_count, cluster.replicas) and not is_temporary:
        message = (
            f"Cannot restore StatefulSet {target.name}: its replica count is {replicas}, but the backup was"
            f" made with a replica count of {cluster.replicas}."
        )
        yield Refused("replicas_differ", message)
    if spec.get("persistentVolumeClaimRetentionPolicy", {}).get("whenScaled") == "Delete":
        message = (
            f"Cannot restore StatefulSet {target.name}: a restore scales the StatefulSet to zero, and its PVC"
            " retention policy would then delete the members' PVCs."
        )
        hint = "Set the StatefulSet's persistentVolumeClaimRetentionPolicy.whenScaled to Retain first."
        yield Refused("retention_delete", message, hint)
    if not spec.get("volumeClaimTemplates"):
        hint = "Use a StatefulSet with a volumeClaimTemplate. A restore needs a PVC for each member."
        yield Refused(
            "no_claim_template",
            f"Cannot restore StatefulSet {target.name}: it has no volumeClaimTemplate.",
            hint,
        )

    image = options.profile.find_container(spec["template"]["spec"])["image"]
    facts = ImageFacts.from_statefulset(options.profile, statefulset)
    yield from facts.check_image_can_read_data(cluster.image, image)


def check_storage_class_and_quota(manifest: Manifest, target: TargetClusterState) -> Iterator[Refused]:
    """Yield an error if the new PVCs cannot be created from this backup."""
    statefulset = target.statefulset or manifest_objects.find_statefulset(manifest)
    if statefulset is None or not statefulset["spec"].get("volumeClaimTemplates"):
        return

    pvc_settings = objects.build_pvc_settings(manifest, statefulset, find_data_pvc_template(statefulset))
    class_name = pvc_settings.class_name
    if class_name and target.storage_class is None:
        hint = "Create the StorageClass, or set ``pc_restore_storage_class`` to one that exists."
        yield Refused(
            "class_missing", f"Cannot restore the backup: StorageClass {class_name} does not exist.", hint
        )

    snapshot_driver = manifest.location.driver
    if snapshot_driver and target.storage_class:
        provisioner = target.storage_class.get("provisioner", "")
        if provisioner in EBS_PROVISIONERS:
            provisioner = EBS_PROVISIONERS[0]
        if provisioner != snapshot_driver:
            message = (
                f"Cannot restore the backup: its snapshot was made by CSI driver {snapshot_driver}, but"
                f" StorageClass {class_name} uses the provisioner {provisioner}."
            )
            yield Refused("driver_differs", message)

    pvc_count = manifest.cluster.replicas
    demand = compute_quota_needed_for_pvcs(class_name, pvc_settings.size, pvc_count)
    needed = f"{pvc_count} additional PVCs of {pvc_settings.size}"
    if (broker := objects.build_broker_entry(manifest, pvc_settings)) and broker.like:
        extra = compute_quota_needed_for_pvcs(class_name, broker.like.size, 1)
        demand = {resource: amount + extra[resource] for resource, amount in demand.items()}
        needed += f" and the broker's PVC of {broker.like.size}"
    for shortage, _amount in find_exceeded_quotas(target.quotas, demand):
        message = f"Cannot create the {needed} that the restore needs: {end_sentence(shortage)}"
        yield Refused("quota_exceeded", message, "Raise the ResourceQuota for the duration of the restore.")


def _check_backup_readable(target: TargetClusterState) -> Iterator[Refused]:
    if target.snapshot_problem:
        yield Refused(
            "snapshot_gone", f"Cannot use the backup's snapshot: {end_sentence(target.snapshot_problem)}"
        )
    if target.mover_secret_exists is False:
        yield Refused(
            "secret_missing",
            "Cannot read the backup: the Secret with the restic repository's password does not exist.",
        )


def list_lost_log_entries(manifest: Manifest, last_log_indexes: Mapping[str, int]) -> list[Object]:
    """Return the raft log entries that the restore would discard, as one dict for each raft group.

    These are the entries that the cluster has and the backup does not. Each dict has the keys ``group``,
    ``first``, ``last`` and ``entries`` (the count). The last two are None if no member reported an index.

    :param last_log_indexes: raft group -> the highest log index that a member of the cluster reported.
    """
    verified_groups = manifest.opened or {}  # what a server found when it was started on the backup
    rows = []
    for group, commit_index in sorted(manifest.fence.items()):
        backup_last_index = verified_groups.get(group, OpenedGroup()).last_log
        # A single member's test server commits entries of its own.
        if backup_last_index is None or manifest.cluster.replicas == 1:
            backup_last_index = commit_index
        if manifest.has_all_volumes:
            backup_last_index = max(commit_index, min(manifest.layout.longest[group]))

        cluster_last_index = last_log_indexes.get(group)
        entry_count = None if cluster_last_index is None else max(0, cluster_last_index - backup_last_index)
        rows.append(
            {
                "group": group,
                "first": backup_last_index + 1,
                "last": cluster_last_index,
                "entries": entry_count,
            }
        )
    return rows


def format_lost_log_entries(row: Mapping[str, t.Any]) -> str:
    """Return a description of the log entries that one raft group loses in the restore."""
    if row["entries"] is None:
        return (
            f"raft group {row['group']} loses all log entries from index {row['first']} onwards; the"
            " number of lost entries is unknown, because no member reports its last log index"
        )
    if not row["entries"]:
        return (
            f"raft group {row['group']} loses nothing, because no member reports a log entry after index"
            f" {row['first'] - 1}"
        )
    return (
        f"raft group {row['group']} loses log entries {row['first']} to {row['last']}"
        f" ({row['entries']} in total)"
    )


VERIFICATION_LEVEL_DESCRIPTIONS = {
    1: "verified by reading back every file",
    2: "verified by starting a server on its data",
    3: "verified by restoring a test cluster from it",
}


def format_restore_plan(
    manifest: Manifest,
    journal: RestoreJournal,
    objects_to_recreate: Sequence[str],
    lost_log_entries: Sequence[Object],
    resumed_stage: str,
    message_data_lines: Sequence[str] = (),
) -> list[str]:
    """Return the lines of the restore plan that the user reviews before confirming.

    :param objects_to_recreate: the missing objects, as ``kind/name`` strings.
    :param resumed_stage: how far an earlier run got; empty for a new restore.
    :param message_data_lines: the plan lines about broker messages and the members' start order.
    """
    source_members = format_member_list([volume.source.ordinal for volume in manifest.volumes])
    cluster = f"{journal.namespace}/{journal.name}"
    verification = VERIFICATION_LEVEL_DESCRIPTIONS.get(manifest.level, "not verified")
    grade = f"{manifest.grade}: {BACKUP_GRADE_LABELS.get(manifest.grade, 'unknown')}"
    heading = (
        f"restore cluster {cluster} from backup {manifest.id} (method {manifest.method}, consistency"
        f" grade {grade}, created {manifest.created} from {source_members}, {verification})"
    )

    lines = [heading]
    if resumed_stage:
        lines.append(f"  this run resumes the restore that started at {journal.began}: {resumed_stage}")
    lines += [f"  data loss: {format_lost_log_entries(row)}" for row in lost_log_entries]
    lines += [f"  {line}" for line in message_data_lines]
    if not manifest.record_digest:
        lines.append(f"  {verify.CONTENT_NOT_RECORDED_MESSAGE}")

    for ordinal in journal.volume_ordinals:
        original = journal.old.get(ordinal)
        old_volume = (
            f"its current volume {original.volume} is kept unchanged"
            if original and original.volume
            else "it currently has no volume"
        )
        new_volume = f"gets a new volume of {journal.get_pvc_settings(ordinal).size}"
        if manifest.has_all_volumes and ordinal in journal.ordinals:
            source_ordinal = manifest.find_volume_for_member(ordinal).source.ordinal
            new_volume += f" with the backed-up data of member {source_ordinal}"
        elif ordinal not in journal.ordinals:
            new_volume += " with the backed-up data of the broker"
        lines.append(f"  PVC {journal.member_pvc_name(ordinal)} {new_volume}; {old_volume}")

    saved_objects = manifest_objects.index_objects_by_kind_and_name(manifest)
    for kind_and_name in objects_to_recreate:
        images = (
            manifest_objects.list_container_images(saved_objects[kind_and_name])
            if kind_and_name.startswith("StatefulSet/")
            else []
        )
        line = f"  {kind_and_name} is missing and will be recreated"
        if images:
            line += f"; its pods will run {', '.join(images)}"
        lines.append(line)

    lines.append(
        f"  the restore can be rolled back until clients are allowed to connect again; after that, cluster"
        f" {cluster} continues from the backup's data"
    )
    return lines


def format_rollback_plan(state: RestoreState, journal: RestoreJournal) -> list[str]:
    """Return the lines of the rollback plan: which volume each PVC gets back, and what is deleted."""
    cluster = f"{journal.namespace}/{journal.name}"
    stage = describe_restore_stage(journal)
    lines = [f"roll back the restore of cluster {cluster} from backup {journal.backup} ({stage})"]
    for ordinal, original in sorted(journal.old.items()):
        if original.volume:
            lines.append(
                f"  PVC {journal.member_pvc_name(ordinal)} will use its original volume {original.volume}"
            )

    lines += [
        f"  volume {volume} will be deleted: it contains only data from the backup"
        for volume in sorted(state.disposable_volumes)
    ]
    unlabelled_volumes = {
        volume for volume in journal.new.values() if volume in state.volumes
    } - state.disposable_volumes
    for volume in sorted(unlabelled_volumes):
        lines.append(
            f"  volume {volume} will be kept: the restore's saved progress lists it as a restored volume, but"
            " the volume's labels do not confirm that"
        )
    return lines


def format_confirmation_prompt(journal: RestoreJournal) -> str:
    """Return the line that tells the user which values confirm the restore or the rollback."""
    return (
        f"To carry out this plan, run the playbook again with pc_confirm={journal.name} and"
        f" pc_confirm_backup={journal.backup} (module options: confirm_name={journal.name} and"
        f" confirm_id={journal.backup})."
    )


def describe_restore_stage(journal: RestoreJournal) -> str:
    """Return a short clause that says how far the restore has progressed."""
    if journal.ended:
        return journal.ended
    if journal.opened:
        return "clients are being allowed to connect again"
    if journal.back:
        return "the restore is being rolled back"
    if journal.stopped:
        return "the original members are being stopped and their PVCs switched to the restored volumes"
    if journal.new:
        return f"{len(journal.new)} of {len(journal.volume_ordinals)} volumes are restored"
    return "no member has been stopped yet"


def format_progress_update(previous_key: str, state: RestoreState, action: model.Action) -> tuple[str, str]:
    """Return the progress line to log for an action, and a key that is used to suppress repeated lines.

    The line is empty if there is nothing to log. While the restore waits, a new line is logged only when the
    reason for waiting changes.

    :param previous_key: the key that the previous call returned.
    """
    if not isinstance(action, (Wait, Hold)):
        return _describe_action(state, action), type(action).__name__

    key = f"{type(action).__name__} {action.reasons[0].code}"
    return "" if key == previous_key else format_wait_or_stop_line(action, "restore"), key


def _describe_action(state: RestoreState, action: model.Action) -> str:
    """Return the progress line for a write action; empty if the action is not worth a line."""
    journal = state.journal
    name = journal.name if journal else ""
    formatters: dict[type, Callable[[t.Any], str]] = {
        model.SaveOriginalState: lambda _action: (
            "recording the cluster's current state in the restore journal, before anything is changed"
            if journal is None or journal.ended
            else ""
        ),
        model.RetainVolume: lambda action: (
            f"setting the reclaim policy of volume {action.volume} to Retain, so that it outlives its PVC"
        ),
        model.RestoreVolumes: lambda action: (
            f"restoring the backup to new volumes for {format_member_list(action.ordinals)}; no member is"
            " stopped during this step"
        ),
        model.StopBroker: lambda _action: "stopping the broker, which disconnects all MQTT clients",
        model.BlockClients: lambda _action: (
            "blocking client connections; the members can still reach each other"
        ),
        model.ScaleStatefulSet: lambda action: (
            f"scaling StatefulSet {name} to {action.replicas} replicas"
            if action.replicas
            else f"scaling StatefulSet {name} to zero to stop all members"
        ),
        model.DeletePvc: lambda action: (
            f"deleting PVC {action.pvc}; its volume is kept"
            if parse_object_name_suffix(name, action.pvc) is None
            else ""
        ),
        model.CreateMemberPvc: lambda action: (
            f"creating PVC {journal.member_pvc_name(action.ordinal) if journal else ''} for volume"
            f" {action.volume}"
        ),
        model.RecreateMissingObject: lambda action: f"recreating {action.kind_and_name}",
        model.MarkRollbackStarted: lambda _action: (
            "rolling back the restore: every PVC gets its original volume back"
        ),
        model.MarkRestoreIrreversible: lambda _action: (
            "allowing clients to connect again, because every member matches the backup manifest and has"
            " applied a test write"
        ),
    }
    formatter = formatters.get(type(action))

    return formatter(action) if formatter else ""


def list_retained_volumes(journal: RestoreJournal, existing_volumes: Container[str]) -> list[Object]:
    """Return one dict for each original volume that still exists after the restore.

    Each dict includes the kubectl command that deletes the volume and its data.
    """
    rows = []
    for ordinal, original in sorted(journal.old.items()):
        if original.volume in existing_volumes:
            row = {"ordinal": ordinal, "claim": journal.member_pvc_name(ordinal), "volume": original.volume}
            rows.append({**row, "remove": format_delete_pv_command(original.volume)})
    return rows
