# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The restore journal: the record that lets a later run continue or roll back a restore. Pure."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from ..base.aliases import Object
from ..base.reasons import get_hint
from ..base.untrusted import REQUIRED, DamagedRecord, Key, between, parse_record, try_parse_record
from .formats import FORMAT_VERSION, to_json_value
from .names import (
    BROKER_ID,
    BackupRef,
    build_restore_labels,
    format_pvc_name,
    get_restore_journal_config_map_name,
    list_possible_broker_names,
)
from .state_annotations import MAX_PLAUSIBLE_MEMBERS

JOURNAL_KEY = "journal.json"
DONE, ROLLED_BACK = "done", "rolled_back"  # the values of ``RestoreJournal.ended``
UNREADABLE_RESTORE = "(unknown: unreadable journal)"  # shown in place of a backup id

MemberCount: t.TypeAlias = t.Annotated[int, between(0, MAX_PLAUSIBLE_MEMBERS)]


@dataclass(frozen=True)
class SavedPvc:
    """The parts of a PVC from which a rollback can recreate it."""

    uid: str
    spec: Object
    labels: Object = field(default_factory=dict)
    wrote: str = ""  # the data annotation


class OriginalPvc(t.NamedTuple):
    """A member's PVC as it was before the restore."""

    pvc: SavedPvc
    volume: str  # the name of its PersistentVolume; empty if it was not bound

    @property
    def uid(self) -> str:
        """The UID of the original PVC, which distinguishes it from a new PVC with the same name."""
        return self.pvc.uid


@dataclass(frozen=True, kw_only=True)
class CopyChoice:
    """Which of a backup's copies a restore uses. The defaults stand for the backup's own layout."""

    source_ordinal: int | None = None  # if the members differed, the one whose records all members get
    lost_copies: tuple[int, ...] = ()  # the ordinals of the snapshots whose node is down


@dataclass(frozen=True, kw_only=True)
class PvcSettings(CopyChoice):
    """The settings of the PVCs that a restore creates."""

    size: str
    class_name: t.Annotated[str, Key("class")] = ""
    mode: str
    labels: Mapping[str, str]
    guarded: bool = False  # the PVCs get the guard finalizer
    name_suffix: str = ""  # of the temporary PVCs; empty up to release 0.5.0
    sizes: Mapping[int, str] = field(default_factory=dict)  # by ordinal, where storage allows only one size


@dataclass(frozen=True)
class JournalBroker:
    """The managed broker's part in a restore."""

    name: str
    like: PvcSettings | None = None  # None if the broker's volume is not restored
    retention_seconds: int = 0  # of messages, before the restore; 0 if unknown


@dataclass(frozen=True)
class RestoreJournal:
    """The saved progress of one restore, from which a later run can resume it or roll it back.

    The field names are the keys of the stored JSON, so they cannot be renamed.
    """

    REJECTS_UNKNOWN_KEYS = True

    backup: str  # the ID of the backup that is restored
    run: str  # a random ID that distinguishes two restores of one backup; a resumed restore keeps it
    began: str  # the start time, in RFC 3339 format
    namespace: str
    name: str  # the name of the StatefulSet
    template: str  # the name of the volumeClaimTemplate for the members' data
    first: MemberCount  # the lowest member ordinal
    replicas: MemberCount  # the replica count after the restore
    before: MemberCount | None  # the replica count before the restore; None if there was no StatefulSet
    like: PvcSettings  # of the members' new PVCs
    old: t.Annotated[Mapping[int, OriginalPvc], REQUIRED] = field(default_factory=dict)
    # The original NetworkPolicy; empty if there was none.
    policy: t.Annotated[Object, REQUIRED] = field(default_factory=dict)
    # ordinal -> the restored volume, once all of its files are verified
    new: t.Annotated[Mapping[int, str], REQUIRED] = field(default_factory=dict)
    # raft group -> the highest log index that an original member reported before it was stopped
    newest: t.Annotated[Mapping[str, int], REQUIRED] = field(default_factory=dict)
    # The original members may be stopped, so ``old`` and ``before`` are final.
    stopped: t.Annotated[bool, REQUIRED] = False
    back: t.Annotated[bool, REQUIRED] = False  # a rollback has started
    # Clients may have written to the restored members, so no rollback is possible.
    opened: t.Annotated[bool, REQUIRED] = False
    ended: t.Annotated[str, REQUIRED] = ""  # DONE or ROLLED_BACK; empty while the restore is unfinished
    broker: JournalBroker | None = None  # None if neither the cluster nor the backup has a managed broker
    version: int = FORMAT_VERSION

    @property
    def broker_settings(self) -> PvcSettings | None:
        """The settings of the broker's new PVC; None if the broker's volume is not restored."""
        return self.broker.like if self.broker else None

    @property
    def backup_ref(self) -> BackupRef:
        """A reference to the backup that is restored."""
        return BackupRef(self.namespace, self.name, self.backup)

    @property
    def ordinals(self) -> range:
        """The ordinals of the restored members."""
        return range(self.first, self.first + self.replicas)

    @property
    def source_ordinal(self) -> int | None:
        """The member whose records all members get; None if the members agreed when they were backed up."""
        return self.like.source_ordinal

    @property
    def volume_ordinals(self) -> tuple[int, ...]:
        """The ordinals that get a restored volume: the members', and the broker's if the backup has it."""
        return (*self.ordinals, *([BROKER_ID] if self.broker_settings else []))

    def get_pvc_settings(self, ordinal: int) -> PvcSettings:
        """Return the size, StorageClass, access mode and labels of a new PVC."""
        settings = self.broker_settings if ordinal == BROKER_ID and self.broker_settings else self.like
        return replace(settings, size=self.like.sizes.get(ordinal, settings.size))

    @property
    def labels(self) -> dict[str, str]:
        """The labels for the objects that this restore creates."""
        return build_restore_labels(self.name, self.backup)

    def member_pvc_name(self, ordinal: int) -> str:
        """Return the name of the PVC that the member's or the broker's pod mounts."""
        if ordinal == BROKER_ID and self.broker:
            return format_pvc_name(self.broker.name, BROKER_ID)
        return format_pvc_name(self.name, ordinal, self.template)

    def build_metadata(self) -> Object:
        """Return the metadata of the journal's ConfigMap and of the restore's temporary NetworkPolicy."""
        name = get_restore_journal_config_map_name(self.name)
        return {"name": name, "namespace": self.namespace, "labels": self.labels}

    def staging_pvc_name(self, ordinal: int) -> str:
        """Return the name of the temporary PVC into which the member's data is restored first."""
        return self.backup_ref.object_name(f"r{ordinal}{self.like.name_suffix}")


def serialize_journal(journal: RestoreJournal) -> dict[str, str]:
    """Return ConfigMap data that contains the journal as JSON."""
    return {JOURNAL_KEY: json.dumps(to_json_value(journal), sort_keys=True, indent=1)}


def get_journal_text(config_map: Object | None) -> str:
    """Return the journal's JSON in a ConfigMap; empty if there is none."""
    return str(((config_map or {}).get("data") or {}).get(JOURNAL_KEY, ""))


def parse_journal(config_map: Object) -> RestoreJournal:
    """Return the journal that the ConfigMap stores, without checking its signature.

    :raises ValueError: the ConfigMap does not contain a valid journal.
    """
    journal = parse_record(RestoreJournal, get_journal_text(config_map))
    if journal.broker and journal.broker.name not in list_possible_broker_names(journal.name):
        raise DamagedRecord("does not fit the cluster", ("broker", "name"))
    return journal


@dataclass(frozen=True)
class _Progress:
    """The keys by which other operations judge a journal, even one that a restore could not continue."""

    backup: str
    ended: str
    stopped: bool = True
    back: bool = False


def get_backup_id_of_unfinished_restore(config_map: Object | None) -> str:
    """Return the id of the backup that an unfinished restore is using, or an empty string if there is none.

    Return ``UNREADABLE_RESTORE`` if the journal cannot be parsed, because that restore may be unfinished.
    """
    if not config_map:
        return ""
    progress = try_parse_record(_Progress, get_journal_text(config_map), skips_damage=True)
    if progress is None:
        return UNREADABLE_RESTORE
    return "" if progress.ended else progress.backup


def get_backup_id_of_finished_restore(config_map: Object | None) -> str:
    """Return the ID of the backup that the last restore has restored; empty if that restore did not."""
    text = get_journal_text(config_map) if config_map else ""
    progress = try_parse_record(_Progress, text, skips_damage=True)
    return progress.backup if progress and progress.ended == DONE else ""


def format_unfinished_restore_hint(config_map: Object | None) -> str:
    """Return how to end the restore in this journal. A rollback that has started can only be finished."""
    progress = try_parse_record(_Progress, get_journal_text(config_map), skips_damage=True)
    if progress and progress.back:
        return get_hint("rollback_unfinished")
    return get_hint("restore_unfinished", backup_id=get_backup_id_of_unfinished_restore(config_map))


def has_restore_stopped_members(config_map: Object) -> bool:
    """Return False if the restore in this journal has only filled new volumes so far."""
    progress = try_parse_record(_Progress, get_journal_text(config_map), skips_damage=True)
    return progress is None or progress.stopped
