# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The backup manifest: what was copied from which cluster, and how far the copy was verified. Pure.

The field names are the stored keys. A field that has its default is not stored, so a default never changes.
"""

from __future__ import annotations

import contextlib
import typing as t
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime

from ..base.aliases import Object
from ..base.untrusted import REQUIRED, DamagedRecord, between, matching, read_record
from ..server.profiles import INTERNAL_KEY_PREFIX, PROFILES
from ..server.shards import has_message_storage
from .names import BACKUP_ID_PATTERN, BROKER_ID, list_possible_broker_names
from .volumes import Volume

MAX_MEMBERS = 1000  # limits loops over the members of an untrusted manifest
# Why a backup cannot restore some message shards.
ON_BROKER, IN_MEMORY, NO_OWN_COPY = "on_broker", "in_memory", "no_own_copy"

BackupId: t.TypeAlias = t.Annotated[str, matching(BACKUP_ID_PATTERN.pattern)]
MemberCount: t.TypeAlias = t.Annotated[int, between(0, MAX_MEMBERS)]


@dataclass(frozen=True, kw_only=True)
class SourceCluster:
    """The cluster that was backed up."""

    namespace: str
    name: str
    profile: str
    replicas: MemberCount
    kubernetes: str = ""  # the version
    uid: str = ""  # of the namespace kube-system, which identifies the Kubernetes cluster
    namespace_uid: str = ""
    set_uid: str = ""
    pvc_uids: tuple[str, ...] = ()
    guarded: bool = False  # the PVCs have the guard finalizer
    revision: str = ""
    image: str = ""
    image_id: str = ""


@dataclass(frozen=True, kw_only=True)
class RaftMember:
    """One member's position in a raft group."""

    applied: int | None = None
    last_log: int | None = None
    state: str = ""


@dataclass(frozen=True, kw_only=True)
class RaftGroup:
    """A raft group, as its leader reported it."""

    term: int
    voters: list[list[int]]
    nodes: Mapping[int, str]  # raft ID -> address
    leader: int | None = None
    committed: int | None = None
    last_log: int | None = None
    members: Mapping[int, RaftMember] = field(default_factory=dict)  # by ordinal


@dataclass(frozen=True)
class Marker:
    """A key and its value, written before the copy so that every restored member must have them."""

    key: str
    value: str


@dataclass(frozen=True)
class RecordSummary:
    """The metadata records in the main copy."""

    group: str
    # The log entries that may still change the records. Release 0.2.0 could store -1 for a single member.
    unapplied: t.Annotated[int, lambda count: max(0, count)]
    records: Mapping[str, tuple[int, str]]  # see ``server.content.RecordDigest``
    session_cutoff: int = 0  # the digest omits the sessions that expire by this Unix time


class LastLogIndexBounds(t.NamedTuple):
    """The lower and upper bound for the last index of one raft log in a copy."""

    at_least: int
    at_most: int


LogEndsByGroup: t.TypeAlias = Mapping[str, LastLogIndexBounds]  # by raft group


@dataclass(frozen=True)
class RestoreLayout:
    """The plan for a restore: which volume copy each member gets, and which members start first.

    The layout is empty for a backup of a single volume, because every member is restored from that volume.
    """

    # The ordinal of the restored member -> the ordinal of the copied member
    copy_of: t.Annotated[Mapping[int, int], REQUIRED] = field(default_factory=dict)
    start_first: t.Annotated[tuple[int, ...], REQUIRED] = ()  # consecutive; empty if any start order is safe
    longest: t.Annotated[LogEndsByGroup, REQUIRED] = field(default_factory=dict)  # of the copies in use
    problems: t.Annotated[tuple[str, ...], REQUIRED] = ()  # why some members do not get their own copy
    # With these three, a restore can choose another layout if a copy is lost.
    log_ends: Mapping[int, LogEndsByGroup] = field(default_factory=dict)
    caught_up: tuple[int, ...] = ()
    leaders: Mapping[str, int] = field(default_factory=dict)

    @property
    def members_without_own_copy(self) -> list[int]:
        """The ordinals of the members that get another member's copy, and so lose their message shards."""
        return sorted(ordinal for ordinal, copy in self.copy_of.items() if ordinal != copy)


@dataclass(frozen=True)
class ShardGroup:
    """The message shards that have the same leader and, if they are not covered, the same reason."""

    node: int
    shards: int
    topic_count: int
    topics: tuple[str, ...]  # may be shortened
    reason: str


@dataclass(frozen=True)
class ShardSummary:
    """The message shards that a backup can restore, and those that it cannot."""

    covered: tuple[ShardGroup, ...]
    not_covered: tuple[ShardGroup, ...]

    def __post_init__(self) -> None:
        if any(row.reason not in (ON_BROKER, IN_MEMORY, NO_OWN_COPY) for row in self.not_covered):
            raise DamagedRecord("has an unknown reason", ("not_covered",))

    @property
    def omits_all_messages(self) -> bool:
        """Whether the backup has no messages, because they are on a broker's volume that it omits."""
        return not self.covered and any(row.reason == ON_BROKER for row in self.not_covered)


@dataclass(frozen=True)
class SavedBroker:
    """The managed broker's settings. A manifest has no objects of the broker, so it cannot define its pod."""

    REJECTS_UNKNOWN_KEYS = True

    name: str
    config: str
    resources: Mapping[str, Object]
    tls_secret: str
    service_type: str
    policy: Mapping[str, t.Any]


@dataclass(frozen=True)
class _Port:
    port: int


@dataclass(frozen=True)
class _ServiceFields:
    ports: list[_Port]
    annotations: Object
    labels: Object
    internal_ports: tuple[_Port, ...] = ()


def _drop_damaged_service(fields: t.Any) -> t.Any:
    """Return the fields of the broker's Service, or none: the broker can be restored without them."""
    try:
        read_record(_ServiceFields, fields)
    except DamagedRecord:
        return {}
    return fields


@dataclass(frozen=True)
class Difference:
    """How the members' records differed."""

    findings: tuple[str, ...]
    restorable: tuple[int, ...]  # the members whose copy a restore can give to all members


@dataclass(frozen=True)
class Lineage:
    """A series of backups in which each one continues the data of the previous one."""

    id: str  # of the first backup
    includes_unmarked: bool  # the series began with a backup that has no lineage
    sequence: int  # grows with every backup, whatever the clock shows


@dataclass(frozen=True)
class StoredSecrets:
    """The restic snapshot that has a backup's Secrets."""

    snapshot: str
    kinds: tuple[str, ...]


@dataclass(frozen=True)
class SavedStorageClass:
    """The settings of a StorageClass that ``deploy`` has created. No metadata is saved."""

    name: str
    provisioner: str
    parameters: Mapping[str, str]
    reclaim_policy: str
    binding_mode: str
    expandable: bool


@dataclass(frozen=True)
class _KubernetesObject:
    kind: str
    metadata: Object


def _check_objects(objects: list[Object]) -> list[Object]:
    read_record(list[_KubernetesObject], objects)
    return objects


def _check_utc_timestamp(text: str) -> str:
    with contextlib.suppress(ValueError):
        # strptime accepts 7 for 07, but other parsers do not.
        if f"{datetime.strptime(text, '%Y-%m-%dT%H:%M:%SZ').isoformat()}Z" == text:
            return text
    raise DamagedRecord("is not a time in UTC")


@dataclass(frozen=True, kw_only=True)
class Manifest(Volume):
    """A backup. The fields of ``Volume`` describe its main copy, except for ``grade``, which covers all."""

    id: BackupId
    created: t.Annotated[str, _check_utc_timestamp]
    method: str
    level: int  # how far the backup was verified
    cluster: SourceCluster
    groups: Mapping[str, RaftGroup]  # before the copy
    fence: Mapping[str, int]  # by raft group, the commit index when the backup started
    # What a restore into an empty namespace must recreate. A restore adds Secrets to its own copy.
    objects: t.Annotated[list[Object], _check_objects] = field(repr=False)
    after: Mapping[str, RaftGroup] = field(default_factory=dict)
    tools: Mapping[str, str] = field(default_factory=dict)
    canary: Marker | None = None  # None if the cluster could not accept writes
    content: RecordSummary | None = None  # None if the records were not counted
    lineage: Lineage | None = None  # neither ``recover`` nor the releases up to 0.2.0 store one
    survivor: int | None = None  # if ``recover`` made the backup, the surviving member's ordinal
    repository_unused: bool = False  # the user named a repository that the method does not use
    scheduled: bool = False  # a Job of the ``schedule`` playbook took the backup
    certificate: str = ""  # the fingerprint of the members' copy of the broker's certificate
    secrets: StoredSecrets | None = None
    connectors: tuple[str, ...] | None = None  # None if their names are unknown
    storage_class: SavedStorageClass | None = None  # None if the StorageClass is not the collection's own
    # The remaining fields are only for a backup that can have several volumes.
    others: tuple[Volume, ...] = ()  # the broker's volume comes last
    layout: RestoreLayout = field(default_factory=RestoreLayout)
    shards: ShardSummary | None = None  # None if the shards were not listed
    difference: Difference | None = None  # None if the members' records agreed
    broker: SavedBroker | None = None  # None unless the backup has the broker's volume
    broker_service: t.Annotated[t.Any, _drop_damaged_service] = field(default_factory=dict)
    broker_offsets: Mapping[str, int] = field(default_factory=dict)  # where some shards ended, by name
    broker_omitted: str | None = None  # why the broker's volume could not be copied
    broker_failed: bool = False  # the omitted broker was serving
    moved: bool = False  # a move had stopped the broker, so the backup has its last message

    def check_consistency(self) -> None:
        """Raise DamagedRecord if the layout or the broker does not fit the backup's volumes."""
        layout = self.layout
        if self.broker and (
            self.volumes[-1].source.ordinal != BROKER_ID
            or self.broker.name not in list_possible_broker_names(self.cluster.name)
        ):
            raise DamagedRecord("does not fit the backup's volumes or its cluster", ("broker",))
        if (self.has_all_volumes or self.others or self.difference) and not (
            self.has_all_volumes
            and len(layout.copy_of) == self.cluster.replicas
            and {*layout.copy_of.values()} <= {volume.source.ordinal for volume in self.member_volumes}
            and {*layout.start_first} <= layout.copy_of.keys()
            and layout.longest.keys() == self.fence.keys()
        ):
            raise DamagedRecord("does not fit the backup's volumes", ("layout",))

    @property
    def has_all_volumes(self) -> bool:
        """Whether the manifest says for each member which copy it gets, rather than having one for all."""
        return bool(self.layout.copy_of)

    @property
    def volumes(self) -> list[Volume]:
        """All copies, starting with the main copy."""
        return [self, *self.others]

    @property
    def member_volumes(self) -> list[Volume]:
        """All copies but the broker's."""
        return self.volumes[:-1] if self.broker else self.volumes

    @property
    def used_volumes(self) -> list[Volume]:
        """All copies but those that the restore layout gives to no member."""
        used = {*self.layout.copy_of.values(), BROKER_ID}
        return [each for each in self.volumes if each.source.ordinal in used or not self.has_all_volumes]

    def find_volume_for_member(self, ordinal: int) -> Volume:
        """Return the copy that a member, or the broker, is restored from."""
        if ordinal == BROKER_ID and self.broker:
            return self.volumes[-1]
        source_ordinal = self.layout.copy_of.get(ordinal, self.source.ordinal)
        return next(volume for volume in self.volumes if volume.source.ordinal == source_ordinal)

    @property
    def file_count(self) -> int:
        """The number of files of all volumes."""
        return sum(len(each.files) + (each.unlisted.count if each.unlisted else 0) for each in self.volumes)

    @property
    def total_bytes(self) -> int:
        """The size of all files of all volumes."""
        return sum(volume.bytes for volume in self.volumes)

    @property
    def sequence(self) -> int:
        """The position in the lineage; 0 if the backup has none."""
        return self.lineage.sequence if self.lineage else 0

    @property
    def record_digest(self) -> dict[str, tuple[int, str]]:
        """The digest of the metadata records; empty if they were not counted.

        The server's internal records are left out, because they change whenever members start.
        """
        records = self.content.records if self.content else {}
        return {prefix: digest for prefix, digest in records.items() if prefix != INTERNAL_KEY_PREFIX}

    @property
    def session_cutoff(self) -> int:
        """The Unix time by which the sessions expire that the record digest omits; 0 if it omits none."""
        return self.content.session_cutoff if self.content else 0

    @property
    def can_store_messages(self) -> bool:
        """Whether the backed-up server version can store messages on its members."""
        profile = PROFILES.get(self.cluster.profile)
        return bool(profile and has_message_storage(profile))

    @property
    def omits_member_messages(self) -> bool:
        """Whether a member that may store messages is restored from another member's copy."""
        if not self.layout.members_without_own_copy or not self.can_store_messages:
            return False
        if self.broker is None or self.shards is None:
            return True
        return any(row.reason == NO_OWN_COPY for row in self.shards.not_covered)

    @property
    def restores_every_member(self) -> bool:
        """Whether a restore brings back all data of every member, and of a managed broker."""
        if not self.has_all_volumes:
            return self.cluster.replicas == 1 or not self.can_store_messages
        omits_all_messages = self.shards is not None and self.shards.omits_all_messages
        return not (self.omits_member_messages or self.broker_omitted is not None or omits_all_messages)

    @property
    def satisfies_age_limits(self) -> bool:
        """Whether the backup protects the cluster well enough to count as its recent backup."""
        return not self.difference and not self.broker_failed
