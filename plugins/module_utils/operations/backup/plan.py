# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks a backup's preconditions, chooses the member to copy, and builds manifest entries. Does no I/O."""

from __future__ import annotations

import copy
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace

from ...backups.catalog import RetentionPolicy
from ...base.aliases import Object
from ...base.errors import Refused, end_sentence
from ...base.reasons import get_hint
from ...cluster.health import content
from ...cluster.health.raft import HealthLimits
from ...cluster.layout import LAYOUT_ANNOTATION
from ...cluster.model import Health, Member, Observation, Pvc, Reason
from ...cluster.names import (
    DECLARED_FIELDS_ANNOTATION,
    GUARD_ANNOTATION,
    KEY_PREFIX,
    PROFILE_ANNOTATION,
    WHEN_SCALED_IN,
)
from ...cluster.volumes import model
from ...cluster.volumes.model import StorageObservation
from ...cluster.volumes.pvc_findings import check_no_resize_in_progress
from ...copies import commit_index
from ...k8s.api_server_peers import API_SERVERS_ANNOTATION, CONFIGURED_SOURCES_ANNOTATION
from ...records.names import TRIAL_ANNOTATION_PREFIX
from ...records.volumes import HashedFile, SourcePvc
from ...server.profiles import Profile
from . import revisions

# The record in the cluster's data to which each backup writes its ID.
BACKUP_MARKER_KEY = "placement-center-backup"
PREVIOUS_MARKER_KEY = f"{BACKUP_MARKER_KEY}-previous"  # keeps the last marker, in case this backup fails
SOURCE_CHOICES = ("auto", "snapshot", "cold", "live")
GRADE_BY_SOURCE = {"cold": "A", "snapshot": "B", "live": "C"}
MIN_SIZE_PERCENT = 50  # a volume below this share of its size in the newest verified backup is rejected


@dataclass(frozen=True)
class BackupOptions:
    """The validated options of a backup."""

    method: str
    source: str
    ordinal: int | None
    allow_small: bool
    snapshot_class: str = ""  # empty to choose the VolumeSnapshotClass by the volume's driver
    should_verify: bool = True
    retention: RetentionPolicy = field(default_factory=RetentionPolicy)
    is_scheduled: bool = False  # a Job of the ``schedule`` playbook takes the backup
    signing_key_file: str | None = None
    includes_secrets: bool | None = None  # None follows the broker playbook's last choice
    difference: str = ""  # why an ordinary backup has failed. If set, members that differ are copied too
    repaired_damage: str = ""  # the error of this run's first attempt, after which the storage was repaired

    def accept_difference(self, message: str) -> BackupOptions:
        """Return the options for copying every volume as it is, without stopping a member."""
        source = "live" if self.source == "cold" else self.source
        return replace(self, source=source, allow_small=True, difference=message)

    @property
    def consistency_grade(self) -> str:
        """Return the consistency grade: A (stopped member), B (snapshot) or C (files read while in use)."""
        return GRADE_BY_SOURCE[self.source]

    def max_unsynced_seconds(self, profile: Profile) -> int:
        """Return how many seconds an acknowledged write may take to reach the disk that is snapshotted.

        Return 0 if the backup does not use a snapshot, or if the server's writes have no such delay.
        """
        return profile.disk_flush_delay_seconds if self.source == "snapshot" else 0


def choose_source_member(
    observation: Observation, health: Health, limits: HealthLimits, options: BackupOptions
) -> Member | Reason:
    """Return the member to copy, or the reason why no member can be copied.

    A cold copy always uses the highest ordinal, because scaling down a StatefulSet can stop no other member.
    """
    if options.difference:
        return commit_index.choose_least_damaged_voter(observation, health, limits)
    if options.source != "cold":
        canaries = revisions.list_canary_ordinals(observation)
        return commit_index.choose_voter_to_copy(observation, health, limits, options.ordinal, canaries)

    highest_ordinal = observation.members[-1].ordinal if observation.members else None
    if options.ordinal not in (None, highest_ordinal):
        text = (
            f"Cannot take a cold copy (a backup of a stopped member) from member {options.ordinal}. Only the"
            f" member with the highest ordinal ({highest_ordinal}) can be stopped for a backup, because it"
            " is stopped by scaling the StatefulSet down."
        )
        return Reason("voter_not_fit", text, options.ordinal)
    if options.ordinal is None and (surplus := content.find_unexplained_extra_records(observation)):
        return surplus  # only the user can decide that this member's records are the right ones
    choice = commit_index.choose_voter_to_copy(observation, health, limits, highest_ordinal)
    if isinstance(choice, Reason):
        if choice.code != "voter_not_fit":
            return choice
        text = choice.message + _describe_unhealthy_members(observation, health)
        return replace(choice, message=text, hint=get_hint("not_safe_to_stop"))

    restart_safety = next(safety for safety in health.restart_safety if safety.ordinal == choice.ordinal)
    if not restart_safety.is_safe:
        text = f"Cannot stop member {choice.ordinal} for a cold copy: {end_sentence(restart_safety.reason)}"
        return Reason(
            "not_safe_to_stop", text + _describe_unhealthy_members(observation, health), choice.ordinal
        )
    return choice


def _describe_unhealthy_members(observation: Observation, health: Health) -> str:
    """Return sentences to append, with the first problem of each member that has one."""
    problems = (
        next((reason for reason in health.reasons if reason.member == member.ordinal), None)
        for member in observation.members
    )
    return "".join(
        f" Member {each.member} is not healthy: {each.code}: {end_sentence(each.message)}"
        for each in filter(None, problems)
    )


def list_failed_preconditions(
    observation: Observation,
    health: Health,
    storage: StorageObservation,
    limits: HealthLimits,
    options: BackupOptions,
) -> list[Refused]:
    """Return the failed preconditions of a backup. An empty list means that the backup can start."""
    refusals = [reason.to_error() for reason in commit_index.list_backup_blockers(health)]
    if refusals:
        return refusals

    choice = choose_source_member(observation, health, limits, options)
    if isinstance(choice, Reason):
        return [choice.to_error()]
    pvc = find_member_pvc(storage, choice)
    if pvc is None:
        return [Refused("claim_missing", f"Cannot back up member {choice.ordinal}: it has no PVC.")]
    update_refusals = list(revisions.check_update_is_at_rest(observation))
    if options.source == "cold" and not update_refusals:
        update_refusals += revisions.check_member_returns_unchanged(choice, observation)
    return [
        *update_refusals,
        *(finding.to_error() for finding in check_no_resize_in_progress(pvc)),
        *_check_snapshot_support(pvc, storage, options),
        *_check_pvc_retention_policy(storage, options),
    ]


def find_member_pvc(storage: StorageObservation, member: Member) -> Pvc | None:
    """Return the member's PVC from the storage observation, or None if the member has no PVC."""
    return storage.pvcs.get(member.pvc.name) if member.pvc else None


def _check_snapshot_support(
    pvc: Pvc, storage: StorageObservation, options: BackupOptions
) -> Iterator[Refused]:
    if options.source != "snapshot":
        return
    is_supported = model.can_snapshot_pvc(pvc, storage)
    if is_supported:
        return
    driver = model.find_csi_driver(pvc, storage) or "name unknown"
    text = (
        f"Cannot snapshot PVC {pvc.name}: could not determine whether its CSI driver ({driver}) supports"
        " snapshots."
    )
    if is_supported is False:
        text = (
            f"Cannot snapshot PVC {pvc.name}: there is no VolumeSnapshotClass for its CSI driver ({driver})."
        )
    yield Refused("no_snapshot_class", text)


def _check_pvc_retention_policy(storage: StorageObservation, options: BackupOptions) -> Iterator[Refused]:
    if (
        options.source == "cold"
        and storage.sts is not None
        and WHEN_SCALED_IN in storage.sts.deletes_pvcs_when
    ):
        text = (
            "Cannot take a cold copy (a backup of a stopped member): the member is stopped by scaling the"
            " StatefulSet down, and the StatefulSet's PVC retention policy would then delete the member's"
            " PVC."
        )
        yield Refused(
            "retention_delete",
            text,
            "Set the StatefulSet's persistentVolumeClaimRetentionPolicy.whenScaled to ``Retain``.",
        )


def check_source_volume_size(
    files: Sequence[HashedFile], previous_bytes: int | None, options: BackupOptions
) -> Refused | None:
    """Check that the volume to back up is not empty and has not shrunk to less than half its earlier size.

    Return the failed precondition, or None if the size is acceptable. The ``allow_small`` option accepts a
    volume that has shrunk, but never an empty volume.

    :param previous_bytes: the volume's size in the newest verified backup; None if there is none.
    """
    total_bytes = sum(file.size for file in files)
    if not files or not total_bytes:
        return Refused(
            "source_empty",
            f"Cannot back up an empty volume: it has {len(files)} files and {total_bytes} bytes.",
        )
    if previous_bytes and not options.allow_small and total_bytes * 100 < previous_bytes * MIN_SIZE_PERCENT:
        text = (
            f"Cannot back up the volume: it contains {total_bytes} bytes, less than {MIN_SIZE_PERCENT}% of"
            f" the {previous_bytes} bytes in the newest verified backup."
        )
        return Refused("source_small", text)
    return None


_EXPORTED_METADATA_KEYS = ("name", "namespace", "labels", "annotations")
_DROPPED_ANNOTATION_PREFIXES = (KEY_PREFIX, "kubectl.kubernetes.io/")
# This collection's annotations that ``deploy`` writes. Its other annotations contain operation state.
_EXPORTED_ANNOTATIONS = (
    GUARD_ANNOTATION,
    LAYOUT_ANNOTATION,
    PROFILE_ANNOTATION,
    API_SERVERS_ANNOTATION,
    CONFIGURED_SOURCES_ANNOTATION,
    DECLARED_FIELDS_ANNOTATION,
)


def export_object(obj: Object, kind: str, api_version: str) -> Object:
    """Return a copy of a Kubernetes object from which a restore can recreate the object.

    The copy omits the fields that the API server sets, and the annotations that contain operation state.
    """
    metadata = {
        key: copy.deepcopy(value) for key, value in obj["metadata"].items() if key in _EXPORTED_METADATA_KEYS
    }
    annotations = {}
    for key, value in metadata.pop("annotations", {}).items():
        is_exported = key in _EXPORTED_ANNOTATIONS or key.startswith(TRIAL_ANNOTATION_PREFIX)
        if is_exported or not key.startswith(_DROPPED_ANNOTATION_PREFIXES):
            annotations[key] = value
    if annotations:
        metadata["annotations"] = annotations

    exported: Object = {"apiVersion": api_version, "kind": kind, "metadata": metadata}
    for section in ("spec", "data", "binaryData", "immutable"):
        if section in obj:
            exported[section] = copy.deepcopy(obj[section])

    if kind == "Service" and exported["spec"].get("clusterIP") != "None":
        for assigned_key in ("clusterIP", "clusterIPs"):
            exported["spec"].pop(assigned_key, None)
    if kind == "StatefulSet":
        for template in exported["spec"].get("volumeClaimTemplates", []):
            template.pop("status", None)
    return exported


def describe_source_pvc(member: Member, pvc: Pvc, driver: str, handle: str) -> SourcePvc:
    """Return the manifest's description of the copied member and its PVC."""
    access_modes = sorted(pvc.modes - {"Filesystem", "Block"})
    return SourcePvc(
        ordinal=member.ordinal,
        id=member.id,
        claim=pvc.name,
        claim_uid=pvc.uid,
        size=pvc.requested_size,
        capacity=pvc.capacity,
        class_name=pvc.storage_class or "",
        mode=access_modes[0] if access_modes else "",
        volume=pvc.volume,
        driver=driver,
        handle=handle,
    )


def resolve_source(source: str) -> str:
    """Return the backup source that a value of the option ``source`` selects."""
    return "snapshot" if source == "auto" else source
