# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records that an operation stores as JSON in an annotation, so that the next run can continue. Pure."""

from __future__ import annotations

import json
import typing as t

from ..cluster import formats
from ..errors import Refused
from ..untrusted import is_dict_with_value_types, read_json_record

NO_ORDINAL = -1  # the value of an ordinal field that refers to no member
MAX_PLAUSIBLE_MEMBERS = 1000  # a larger ordinal or member count means that the record is damaged

PositionByRaftGroup: t.TypeAlias = dict[str, int]  # raft group -> a log index or a term


class StoppedMemberRecord(t.NamedTuple):
    """The annotation data about a member that an operation has stopped and keeps from starting."""

    ordinal: int
    pod: str  # the UID of the member's last pod
    marks: PositionByRaftGroup  # the member's last log index in each raft group


class ScalingRecord(t.NamedTuple):
    """The record of a scaling operation in progress. At most one member joins or leaves at a time."""

    partition: int  # the StatefulSet's partition before scaling started
    template: str  # hash of the pod template, excluding the server configuration
    joining: int = NO_ORDINAL
    leaving: int = NO_ORDINAL
    seed: str = ""  # the volume cloned from a healthy member for the joining member
    absent: int = NO_ORDINAL  # the lowest ordinal of the voters that had no pod when scaling started


class HibernationRecord(t.NamedTuple):
    """The state of the members just before the cluster hibernated. Each list is ordered by ordinal."""

    first: int  # the lowest ordinal
    leader: int  # the ordinal that stops last
    template: str  # hash of the pod template
    volumes: list[str]
    terms: list[PositionByRaftGroup]
    applied: list[PositionByRaftGroup]

    @property
    def ordinals(self) -> range:
        """The ordinals that the cluster had before it hibernated."""
        return range(self.first, self.first + len(self.volumes))


RecordT = t.TypeVar("RecordT", StoppedMemberRecord, ScalingRecord, HibernationRecord)


def serialize_record_for_annotation(record: StoppedMemberRecord | ScalingRecord | HibernationRecord) -> str:
    """Return the record as the JSON value of its annotation."""
    return json.dumps(formats.add_version(record._asdict()), sort_keys=True)


def read_record_from_annotation(
    record_type: type[RecordT], annotations: t.Mapping[str, str], key: str
) -> RecordT | None:
    """Parse the JSON in the annotation ``key`` into an instance of ``record_type``.

    Return None if the annotation is absent.

    :raises Refused: the annotation does not contain a valid record.
    """
    if key not in annotations:
        return None

    formats.raise_if_newer(annotations[key], f"annotation {key}")
    values = read_json_record(annotations[key]) or {}
    values.setdefault("absent", NO_ORDINAL)  # releases up to 0.2.0 do not write this field
    field_types = t.get_type_hints(record_type)
    if not is_dict_with_value_types(values, field_types) or not all(
        NO_ORDINAL <= value <= MAX_PLAUSIBLE_MEMBERS for value in values.values() if isinstance(value, int)
    ):
        raise Refused(
            "note_damaged",
            f"Annotation {key}, which records an operation's progress, is damaged: its value is not in the"
            " JSON format that this collection writes.",
        )
    return record_type(*(values[name] for name in field_types))
