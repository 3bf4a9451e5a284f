# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspects a copy of each surviving volume by running the server on it, and saves one copy as a backup.

That backup is then tested and restored like any other. The surviving volumes themselves are never written to.
"""

from __future__ import annotations

import typing as t
from collections.abc import Mapping
from dataclasses import dataclass, replace

from ...backups import file_lists
from ...backups.manifests import CopySource
from ...base.aliases import Object
from ...base.errors import Refused, end_sentence, raise_first
from ...cluster import members, views
from ...cluster.image_facts import ImageFacts
from ...cluster.model import Member, Pvc
from ...cluster.observe import CONTAINER_NOT_STARTED
from ...cluster.volumes import data_annotations
from ...cluster.volumes.model import parse_persistent_volume
from ...copies import commit_index, verification
from ...engine.steps import StepState
from ...k8s.storage.volume_specs import ReadySnapshot
from ...records.manifest import Manifest
from ...records.signed_manifest import sign_manifest
from ...records.volumes import SourcePvc, build_volume
from ...server.content import build_record_digest
from ..backup import plan
from ..backup.revisions import SavedRevision
from ..backup.steps import BackupRun, CopyContext, build_manifest
from . import survivors
from .survivors import SurvivingMember


class InspectedVolumeSnapshot(t.NamedTuple):
    """A member that still has its volume, a VolumeSnapshot of that volume, and the snapshot's contents."""

    survivor: SurvivingMember
    member: Member
    snapshot: ReadySnapshot
    source_pvc_info: SourcePvc


@dataclass(frozen=True)
class SurvivingVolumeInspector:
    """A helper that snapshots, inspects and backs up the surviving volumes of one cluster."""

    backup_run: BackupRun
    state: StepState
    peer_addresses: Mapping[str, str]  # raft ID -> address, from the server configuration

    def check_volume_and_choose_snapshot_class(self, ordinal: int) -> str:
        """Check that a member's volume can be inspected, and return the VolumeSnapshotClass to use.

        :raises Refused: there is no suitable VolumeSnapshotClass, or a newer server version wrote the data.
        """
        state = self.state
        if annotation := data_annotations.read_data_annotation(t.cast(Object, state.find_pvc(ordinal))):
            facts = ImageFacts.from_annotations(state.profile, state.sts.annotations)
            raise_first(facts.check_version_change([annotation.image], state.sts.image, False, False))
        volume = state.find_bound_volume(ordinal)
        driver = parse_persistent_volume(volume).driver if volume else ""
        return self.backup_run.snapshots.choose_snapshot_class(driver, self.backup_run.snapshot_class)

    def snapshot_and_inspect_volume(self, ordinal: int) -> InspectedVolumeSnapshot:
        """Snapshot a member's volume, and run a server on a copy to read its raft state and records.

        :raises Refused: the volume cannot be copied, the server cannot open the copy, or the data belongs to
            another cluster.
        """
        is_running = members.is_pod_running_at_ordinal(self.state.observation, ordinal)
        delay_seconds = self.state.profile.disk_flush_delay_seconds if is_running else 0

        def attempt(retry_seconds: int) -> InspectedVolumeSnapshot:
            # The first attempt syncs the disk too, because no other member has the newest writes.
            run = replace(self.backup_run, name_suffix="b" if retry_seconds else "")
            return replace(self, backup_run=run)._snapshot_and_inspect_once(ordinal, delay_seconds)

        return verification.retry_after_disk_sync(attempt, delay_seconds, self.backup_run.log)

    def _snapshot_and_inspect_once(self, ordinal: int, flush_delay_seconds: int) -> InspectedVolumeSnapshot:
        backup = self.backup_run
        member = self._find_or_build_member(ordinal)
        pvc = t.cast(Pvc, member.pvc)
        with verification.keep_disk_synced(
            backup.runner, backup.ref.object_name(f"sync{ordinal}"), member, flush_delay_seconds
        ):
            snapshot_name = backup.ref.object_name(f"s{ordinal}")
            snapshot = backup.snapshots.create_and_wait_until_ready(
                snapshot_name,
                pvc.name,
                self.check_volume_and_choose_snapshot_class(ordinal),
                backup.ref.labels,
            )

        source_pvc_info = plan.describe_source_pvc(member, pvc, snapshot.driver, snapshot.handle)
        survivor = self._inspect_volume_copy(
            ordinal,
            backup.create_temporary_pvc(
                f"twin{ordinal}", source_pvc_info, snapshot.name, snapshot.restore_size_bytes
            ),
        )
        if mismatch := survivors.describe_raft_membership_mismatch(survivor, self.peer_addresses):
            raise Refused(
                "survivor_foreign",
                f"The volume of member {ordinal} does not belong to this cluster: {mismatch}.",
            )

        for group_name, running_status in (member.raft or {}).items():
            copy_status = survivor.raft_groups.get(group_name)
            if copy_status is None or (copy_status.last_log or 0) < (running_status.applied or 0):
                raise Refused(
                    "copy_short",
                    f"The copy of the volume of member {ordinal} is missing entries of raft group"
                    f" {group_name} that the member has already applied.",
                )
        return InspectedVolumeSnapshot(survivor, member, snapshot, source_pvc_info)

    def _find_or_build_member(self, ordinal: int) -> Member:
        """Return the Member with this ordinal.

        If the StatefulSet is scaled so that it has no such ordinal, build a Member that has a PVC but no pod.
        """
        state = self.state
        pvc = views.parse_pvc(t.cast(Object, state.find_pvc(ordinal)), ordinal)
        probe_results = CONTAINER_NOT_STARTED, CONTAINER_NOT_STARTED, None, CONTAINER_NOT_STARTED
        stopped_member = Member(ordinal, state.profile.member_id(ordinal), None, pvc, *probe_results)
        return members.find_member(state.observation, ordinal) or stopped_member

    def _inspect_volume_copy(self, ordinal: int, pvc_name: str) -> SurvivingMember:
        backup, observer = self.backup_run, self.backup_run.raft_monitor.observer
        pod_name, groups = backup.ref.object_name(f"open{ordinal}"), {"": {"nodes": self.peer_addresses}}
        cutoff = backup.record_checker.session_cutoff
        try:
            contents = backup.verifier.inspect_copy(
                self.state.statefulset, ordinal, pvc_name, pod_name, groups, cutoff
            )
        finally:
            backup.delete_temporary_pvc(pvc_name)
        if isinstance(contents, str):
            message = f"The server could not open the copy of the volume of member {ordinal}: {contents}"
            raise Refused("not_opened", end_sentence(message))
        if missing_groups := sorted(set(observer.profile.raft_groups) - contents.raft.keys()):
            raise Refused(
                "copy_short",
                f"These raft groups did not start on the copy of the volume of member {ordinal}:"
                f" {', '.join(missing_groups)}.",
            )

        records = contents.records
        return SurvivingMember(
            ordinal, contents.raft, None if isinstance(records, str) else build_record_digest(records)
        )

    def save_snapshot_as_backup(self, examined: InspectedVolumeSnapshot, ordinals: range) -> str:
        """Save a survivor's snapshot as a signed backup, and return the backup's ID.

        :param ordinals: the ordinals of all the cluster's members.
        """
        backup, (survivor, member, snapshot, source_pvc_info) = self.backup_run, examined
        unmodified_pvc = backup.create_temporary_pvc(
            "source", source_pvc_info, snapshot.name, snapshot.restore_size_bytes
        )
        stored = backup.store_copy(
            CopySource(unmodified_pvc, source_pvc_info.claim, volume_snapshot=snapshot), None
        )

        log_ends = {group_name: view.last_log or 0 for group_name, view in survivor.raft_groups.items()}
        cluster_status = self.state.observation, self.state.health
        statefulset = self.state.statefulset
        full_statefulset = {
            **statefulset,
            "spec": {**statefulset["spec"], "replicas": len(ordinals), "ordinals": {"start": ordinals.start}},
        }
        opened = commit_index.summarize_raft_state_of_copy(survivor.raft_groups)
        data = {backup.options.method: stored.location}
        manifest = build_manifest(
            backup,
            SavedRevision(self.state.sts.update_revision, full_statefulset, member.ordinal),
            CopyContext(member, log_ends, cluster_status, cluster_status, snapshot),
            build_volume(source_pvc_info, data, stored.files, opened, backup.options.consistency_grade),
        )
        manifest = self._add_survivor_to_manifest(manifest, survivor)
        manifest = file_lists.shorten_file_lists(manifest, self.state.profile.identity_files)
        backup.signing_keys = backup.signing_keys or backup.store.create_signing_key()
        signed = sign_manifest(manifest, backup.signing_keys[0])
        backup.method.store_manifest(backup.runner, backup.ref, manifest, signed)
        backup.store.write_manifest(signed, finished=True)
        return backup.id

    def _add_survivor_to_manifest(self, manifest: Manifest, survivor: SurvivingMember) -> Manifest:
        """Return the backup manifest with the raft state and the records of a surviving volume.

        A normal backup reads these fields from the raft leaders. The ``canary`` field, which describes a test
        write, is None because a cluster without quorum cannot accept writes.
        """
        group_name = self.state.profile.kv_raft_group
        view, groups = (
            survivor.raft_groups[group_name],
            survivors.build_raft_groups_for_backup_manifest(survivor),
        )
        content = commit_index.summarize_records_in_copy(
            group_name, view, survivor.record_digest or {}, self.backup_run.record_checker.session_cutoff
        )
        return replace(
            manifest,
            survivor=survivor.ordinal,
            groups=groups,
            after=groups,
            canary=None,
            content=None if survivor.record_digest is None else content,
        )
