# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup as found in the cluster or in its storage, and values derived from its manifest. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping
from dataclasses import dataclass, replace

from ..base.aliases import Object
from ..base.errors import Refused
from ..cluster.broker.broker_names import BrokerSettings
from ..copies.jobs import DataMoverTask
from ..k8s.storage.volume_specs import ReadySnapshot
from ..records.manifest import Manifest, RestoreLayout, SavedBroker
from ..records.names import KEY_PREFIX
from ..records.signed_manifest import Defect, SignedManifest, parse_manifest_files
from ..records.volumes import HashedFile, Location
from . import coverage

STATE_LABEL = f"{KEY_PREFIX}backup-state"
MANIFEST_ANNOTATION = f"{KEY_PREFIX}manifest"  # stores the manifest on a VolumeSnapshotContent
STATE_UNFINISHED, STATE_COMPLETE = "unfinished", "complete"
LATEST = "latest"  # in place of an ID: the newest usable backup
UNFINISHED_MANIFEST_SUFFIX = "papers"  # name suffix of the ConfigMap from which Jobs read the manifest
RESTORE_TEST_FILE = "proof.json"
DATA_LOST_FILE = "lost"  # in a backup's ConfigMap: the repository did not have the data at the last check

# What each verification level means, indexed by level.
VERIFICATION_LEVELS = (
    "the manifest is signed, but the data was not read back",
    "every file was read back from storage",
    "a test server opened the copy",
    "a cluster was restored from the backup",
)


@dataclass(frozen=True)
class StoredBackup:
    """A backup as found in one storage location."""

    id: str
    found_in: str  # cluster, storage or repository
    stored: SignedManifest
    is_finished: bool = True
    restore_test_record: str = ""  # signed JSON with the time of the last restore test
    is_data_lost: bool = False  # the stored copy no longer exists, even if the manifest is valid

    @property
    def is_readable(self) -> bool:
        """Whether the manifest is undamaged and has a known schema. It may still be forged."""
        return not isinstance(self.stored.content, Defect)

    @property
    def manifest(self) -> Manifest:
        """The manifest, whose signature the caller must check.

        :raises Refused: the manifest is not readable.
        """
        content = self.stored.content
        if isinstance(content, Defect):
            raise Refused(content.code, f"Cannot use backup {self.id}: {content.text}.")
        return content


class ExtraSteps(t.NamedTuple):
    """The steps with which the pod that stores a volume also stores other files."""

    store: DataMoverTask
    read_back: DataMoverTask

    def is_cause_of(self, error: str) -> bool:
        """Return whether the kubelet's error is about a volume that only these steps mount."""
        return any(f'"{volume["name"]}"' in error for volume in self.store.extra_volumes)


class CopySource(t.NamedTuple):
    """The PVC that a backup method reads to store one member's volume."""

    pvc: str  # the PVC to read the data from
    member_pvc: str  # the member's own PVC
    node: str = ""  # for a live copy, the node of the server that uses the PVC; otherwise empty
    volume_snapshot: ReadySnapshot | None = None  # the snapshot that ``pvc`` was created from
    affinity: Object | None = None  # of the pod that reads the PVC
    reads_all: bool = False  # no earlier copy may stand in for unchanged files
    # The remaining fields add steps to the pod that stores a separate copy.
    tests_storage: bool = False  # the first step checks that the storage opens
    proof_pvc: str = ""  # an empty PVC into which the copy is read back
    extra_steps: ExtraSteps | None = None


class StoredCopy(t.NamedTuple):
    """What a backup method reports after it has stored a volume."""

    location: Location
    files: tuple[HashedFile, ...]  # what the PVC had just before; with hashes, except for a live copy
    files_read_back: tuple[HashedFile, ...] | None = None  # None without a ``proof_pvc``
    extra_log: str = ""  # of the step that has stored the files of ``extra_steps``


def parse_stored_backup(
    files: Mapping[str, str], backup_id: str, found_in: str, finished: bool = True
) -> StoredBackup:
    """Return the backup that these files describe, also if they are damaged.

    :param backup_id: the ID under which the files were found.
    """
    stored = parse_manifest_files(files)
    if not stored.is_intact:
        return StoredBackup(backup_id, found_in, stored, finished)
    record = files.get(RESTORE_TEST_FILE, "")
    return StoredBackup(stored.header.id, found_in, stored, finished, record, DATA_LOST_FILE in files)


def add_broker_settings(manifest: Manifest, settings: BrokerSettings) -> Manifest:
    """Return the manifest with the settings of the broker whose volume it has."""
    fields = settings._asdict()
    return replace(manifest, broker_service=fields.pop("service"), broker=SavedBroker(**fields))


def read_broker_settings(manifest: Manifest) -> BrokerSettings | None:
    """Return the settings of the broker whose volume is in the backup; None if there is no such broker."""
    return (
        BrokerSettings(**vars(manifest.broker), service=manifest.broker_service) if manifest.broker else None
    )


def replace_restore_layout(manifest: Manifest, layout: RestoreLayout) -> Manifest:
    """Return the manifest with another restore layout, and with the shards that this layout restores."""
    member_ids = {raft_id for group in manifest.groups.values() for raft_id in group.nodes}
    sources = (volume.source for volume in manifest.member_volumes)
    ids_with_own_copy = {each.id for each in sources if layout.copy_of.get(each.ordinal) == each.ordinal}
    return replace(
        manifest,
        layout=replace(manifest.layout, copy_of=layout.copy_of, start_first=layout.start_first, problems=()),
        shards=coverage.reassign_member_shards(manifest.shards, member_ids, ids_with_own_copy),
    )


def describe_destination(manifest: Manifest) -> str:
    """Return where a backup is stored, for a message."""
    repository = manifest.location.repository
    return f"the {manifest.storage_method} repository {repository}" if repository else "VolumeSnapshots"
