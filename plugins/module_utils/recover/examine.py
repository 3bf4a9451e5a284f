# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the server open a copy of each surviving volume, and keeps one of them as a backup.

That is drilled and restored like any other. No survivor's volume is written to.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..backup import manifests, plan
from ..backup.manifests import SURVIVOR_KEY, CopySource
from ..backup.steps import BackupRun, CopyContext, build_manifest
from ..cluster import members, views
from ..cluster.model import Member, Pvc
from ..cluster.observe import CONTAINER_NOT_STARTED
from ..copies import commit_index, verification
from ..copies.verification import CopyVerifier
from ..errors import Refused, raise_first
from ..k8s.volume_specs import ReadySnapshot
from ..operation.steps import StepState
from ..server import versions
from ..server.calls import read_member_records
from ..server.content import RecordLists, build_record_digest
from ..volumes import data_annotations
from ..volumes.model import parse_persistent_volume
from . import survivors
from .survivors import Survivor


class ExaminedSurvivor(t.NamedTuple):
    """A survivor, and the snapshot of it that was opened."""

    survivor: Survivor
    member: Member
    snapshot: ReadySnapshot
    source_pvc_info: Object  # its claim, as a manifest tells it


@dataclass(frozen=True)
class SurvivorExaminer:
    """Of one cluster's volumes; ``peers`` are raft id -> address, as its configuration has them."""

    backup_run: BackupRun
    state: StepState
    peer_addresses: t.Mapping[str, str]

    def dry_run(self, ordinal: int) -> str:
        """The snapshot class for a volume. :raises Refused: there is none, or a newer server wrote it."""
        look = self.state
        if note := data_annotations.read_data_annotation(t.cast(Object, look.find_pvc(ordinal))):
            raise_first(
                list(versions.check_version_change(look.profile, [note.image], look.sts.image, False, False))
            )
        volume = look.find_bound_volume(ordinal)
        driver = parse_persistent_volume(volume).driver if volume else ""
        return self.backup_run.snapshots.choose_snapshot_class(driver, self.backup_run.snapshot_class)

    def snapshot_and_inspect(self, ordinal: int) -> ExaminedSurvivor:
        """:raises Refused: it cannot be copied or opened, or is of another cluster."""
        maker, look = self.backup_run, self.state
        m = self._find_or_build_member(ordinal)
        claim = t.cast(Pvc, m.pvc)

        settling = (
            look.profile.disk_flush_delay_seconds
            if members.is_ordinal_running(look.observation, ordinal)
            else 0
        )
        with verification.keep_disk_synced(
            maker.runner, maker.ref.object_name(f"sync{ordinal}"), m, settling
        ):
            name = maker.ref.object_name(f"s{ordinal}")
            taken = maker.snapshots.create_and_wait_until_ready(
                name, claim.name, self.dry_run(ordinal), maker.ref.labels
            )

        like = plan.describe_source_pvc(m, claim, taken.driver, taken.handle)
        survivor = self._inspect_volume_copy(
            ordinal, maker.create_temporary_pvc(f"twin{ordinal}", like, taken.name, taken.restore_size_bytes)
        )
        if why := survivors.describe_membership_mismatch(survivor, self.peer_addresses):
            raise Refused("survivor_foreign", f"the volume of member {ordinal} is not this cluster's: {why}")

        for group, view in (m.raft or {}).items():
            copied = survivor.raft_groups.get(group)
            if copied is None or (copied.last_log or 0) < (view.applied or 0):
                raise Refused("copy_short", f"{group}: the copy lacks what member {ordinal} has applied")
        return ExaminedSurvivor(survivor, m, taken, like)

    def _find_or_build_member(self, ordinal: int) -> Member:
        """Also one that the set does not have now."""
        look = self.state
        claim = views.parse_pvc(t.cast(Object, look.find_pvc(ordinal)), ordinal)
        silent = CONTAINER_NOT_STARTED, CONTAINER_NOT_STARTED, None, CONTAINER_NOT_STARTED
        stopped = Member(ordinal, look.profile.member_id(ordinal), None, claim, *silent)
        return members.find_member(look.observation, ordinal) or stopped

    def _inspect_volume_copy(self, ordinal: int, claim: str) -> Survivor:
        maker, observer = self.backup_run, self.backup_run.raft_monitor.observer
        listed: list[RecordLists | str] = []

        def ask(pod: str) -> None:
            listed.append(read_member_records(maker.kube, observer.namespace, pod, observer.profile))

        opener = CopyVerifier(observer, maker.ref.labels, maker.waiter)
        known = {"": {"nodes": self.peer_addresses}}
        said = opener.run_server_on_copy(
            self.state.statefulset, ordinal, claim, maker.ref.object_name(f"open{ordinal}"), known, ask
        )
        maker.delete_temporary_pvc(claim)
        if isinstance(said, str):
            raise Refused("not_opened", f"the copy of member {ordinal} could not be opened: {said}")
        if missing := sorted(set(observer.profile.raft_groups) - said.keys()):
            raise Refused("copy_short", f"the copy of member {ordinal} does not run {', '.join(missing)}")

        (records,) = listed
        return Survivor(ordinal, said, None if isinstance(records, str) else build_record_digest(records))

    def save_as_backup(self, examined: ExaminedSurvivor, every: range) -> str:
        """Make a signed backup of it; returns its id. :param every: the cluster's ordinals."""
        maker, (survivor, m, taken, like) = self.backup_run, examined
        untouched = maker.create_temporary_pvc("source", like, taken.name, taken.restore_size_bytes)
        files = maker.list_and_check_files(untouched, None)
        data = maker.store_copy(CopySource(untouched, files, like["claim"], volume_snapshot=taken))

        ends = {name: view.last_log or 0 for name, view in survivor.raft_groups.items()}
        then = self.state.observation, self.state.health
        live = self.state.statefulset
        whole = {**live, "spec": {**live["spec"], "replicas": len(every), "ordinals": {"start": every.start}}}
        facts = {"data": data, "source": like, **self._build_manifest_fields(survivor)}
        paper = build_manifest(maker, whole, CopyContext(m, ends, then, then, taken), files, facts)

        maker.signing_keys = maker.signing_keys or maker.store.create_signing_key()
        seal = manifests.sign_manifest(paper, maker.signing_keys[0])
        maker.waiter.check()
        maker.method.store_manifest(maker.runner, maker.ref, paper, seal)
        maker.store.write_manifest(paper, seal, finished=True)
        return maker.id

    def _build_manifest_fields(self, survivor: Survivor) -> Object:
        """What a manifest has of leaders elsewhere; nobody could write a canary."""
        group = self.state.profile.kv_raft_group
        view, groups = survivor.raft_groups[group], survivors.build_manifest_groups(survivor)
        held = {
            "group": group,
            "unapplied": commit_index.count_unapplied_entries(view, view.last_log or 0),
            "records": survivor.record_digest,
        }
        return {
            SURVIVOR_KEY: survivor.ordinal,
            "opened": commit_index.describe_copy_raft_state(survivor.raft_groups),
            "groups": groups,
            "after": groups,
            "canary": None,
            "content": None if survivor.record_digest is None else held,
        }
