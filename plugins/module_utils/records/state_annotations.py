# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records that an operation stores as JSON in an annotation, so that the next run can continue. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping
from dataclasses import dataclass, field

from ..base.errors import Refused, end_sentence
from ..base.untrusted import REQUIRED, between, matching, parse_record
from . import formats

NO_ORDINAL = -1  # the value of an ordinal field that refers to no member
MAX_PLAUSIBLE_MEMBERS = 1000  # a larger ordinal or member count means that the record is damaged

Ordinal: t.TypeAlias = t.Annotated[int, between(NO_ORDINAL, MAX_PLAUSIBLE_MEMBERS)]
PositionByRaftGroup: t.TypeAlias = dict[str, int]  # raft group -> a log index or a term


@dataclass(frozen=True)
class StoppedMember:
    """The part of a ``StoppedMemberRecord`` that names the member, even if the rest is damaged."""

    ordinal: Ordinal


@dataclass(frozen=True)
class StoppedMemberRecord(StoppedMember):
    """The annotation data about a member that an operation has stopped and keeps from starting."""

    pod: str  # the UID of the member's last pod
    marks: PositionByRaftGroup  # the member's last log index in each raft group


@dataclass(frozen=True)
class ScalingRecord:
    """The record of a scaling operation in progress. At most one member joins or leaves at a time."""

    partition: Ordinal  # the StatefulSet's partition before scaling started
    template: str  # hash of the pod template, excluding the server configuration
    joining: t.Annotated[Ordinal, REQUIRED] = NO_ORDINAL
    leaving: t.Annotated[Ordinal, REQUIRED] = NO_ORDINAL
    seed: t.Annotated[str, REQUIRED] = ""  # the volume cloned from a healthy member for the joining member
    absent: Ordinal = NO_ORDINAL  # the lowest ordinal of the voters that had no pod when scaling started


@dataclass(frozen=True)
class HibernatedRange:
    """The part of a ``HibernationRecord`` that decides the raft IDs, even if the rest is damaged."""

    first: Ordinal  # the lowest ordinal


@dataclass(frozen=True)
class HibernationRecord(HibernatedRange):
    """The state of the members just before the cluster hibernated. Each list is ordered by ordinal."""

    leader: Ordinal  # the ordinal that stops last
    template: str  # hash of the pod template
    volumes: list[str]
    terms: list[PositionByRaftGroup]
    applied: list[PositionByRaftGroup]

    @property
    def ordinals(self) -> range:
        """The ordinals that the cluster had before it hibernated."""
        return range(self.first, self.first + len(self.volumes))


PHASE_STOPPING, PHASE_STARTING, PHASE_RESTORING = OFFLINE_PHASES = ("stopping", "starting", "restoring")


@dataclass(frozen=True)
class OfflineUpgradeRecord:
    """The progress of an offline upgrade, from before the broker stops until clients may connect.

    The phases are:

    - ``stopping``: the pod template has the old image, and no new server has touched the volumes.
    - ``starting``: the template has the new image, and ``backup`` has everything that clients have written.
    - ``restoring``: the template has the old image again, and the volumes must get that backup.
    """

    phase: t.Annotated[str, matching("|".join(OFFLINE_PHASES))]
    image: str
    previous_image: str
    previous_revision: str
    rehearsed_backup: str
    rollback_revision: str = ""  # the target of a rollback; empty for an upgrade
    backup: str = ""
    failure: t.Annotated[str, matching("[a-z_]{0,40}")] = ""  # the reason code that has caused ``restoring``


REPLACEMENT_PHASES = ("held", "left", "seeded", "released", "done")
PHASE_HELD, PHASE_LEFT, PHASE_SEEDED, PHASE_RELEASED, PHASE_DONE = REPLACEMENT_PHASES


@dataclass(frozen=True)
class ReplacementRecord:
    """The progress of replacing one member's volume. The field names are stored as JSON keys.

    The phases are:

    - ``held``: the old PVC is kept in Terminating.
    - ``left``: the member is no longer a voter in any raft group.
    - ``seeded``: the member is still a voter, and a clone of a healthy voter's volume is ready for it.
    - ``released``: any PVC that the member has now is a new one.
    - ``done``: the member is serving from the PVC in ``claim``.
    """

    ordinal: int
    # UID of the old PVC, or of the new PVC in phase ``done``. Empty if the member had no PVC.
    claim: t.Annotated[str, REQUIRED] = ""
    volumes: t.Annotated[tuple[str, ...], REQUIRED] = ()  # the retained volumes of the old PVCs
    phase: t.Annotated[str, matching("|".join(REPLACEMENT_PHASES)), REQUIRED] = PHASE_HELD
    rounds: int = 0  # number of attempts, including the current one; 0 stands for one for each volume
    by_copy: bool = False  # the member stays a voter and gets a clone of another member's volume
    node: str = ""  # the node that ran the member's pod
    seed: str = ""  # name of the cloned volume
    seeds: int = 0  # number of clones created so far
    marks: Mapping[str, int] = field(default_factory=dict)  # raft group -> last log index in the clone
    source: int | None = None  # the member that a release up to 0.6.0 stopped for cloning; see ``migrate``
    discard_messages: bool = False  # the run that started this attempt accepted the loss of messages

    def __post_init__(self) -> None:
        if not self.rounds:  # the first release does not write this field
            object.__setattr__(self, "rounds", max(1, len(self.volumes)))


UNREADABLE_REPLACEMENT = ReplacementRecord(NO_ORDINAL)  # no member has this ordinal, so no run resumes it

RecordT = t.TypeVar("RecordT", StoppedMemberRecord, ScalingRecord, HibernationRecord, OfflineUpgradeRecord)


def serialize_record_for_annotation(
    record: StoppedMemberRecord | ScalingRecord | HibernationRecord | OfflineUpgradeRecord,
) -> str:
    """Return the record as the JSON value of its annotation."""
    return formats.serialize_with_version(record)


def read_record_from_annotation(
    record_type: type[RecordT], annotations: Mapping[str, str], key: str
) -> RecordT | None:
    """Parse the JSON in the annotation ``key`` into an instance of ``record_type``.

    Return None if the annotation is absent.

    :raises Refused: the annotation does not contain a valid record.
    """
    if key not in annotations:
        return None

    formats.raise_if_newer(annotations[key], f"annotation {key}")
    try:
        return parse_record(record_type, annotations[key])
    except ValueError as error:
        text = f"Annotation {key}, which records an operation's progress, is damaged: {error}"
        raise Refused("note_damaged", end_sentence(text)) from error
