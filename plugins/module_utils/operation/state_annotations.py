# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an operation notes in an annotation, so that the next run goes on from it. Pure."""

from __future__ import annotations

import json
import typing as t

from ..errors import Refused
from ..untrusted import parse_json_object

NO_ORDINAL = -1  # in place of an ordinal
MAX_PLAUSIBLE_MEMBERS = 1000  # that an ordinal, or a number of members, is believed to be

PositionByRaftGroup: t.TypeAlias = dict[str, int]  # raft group -> an index of its log, or a term


class StoppedMemberRecord(t.NamedTuple):
    """A member that is kept from starting."""

    ordinal: int
    pod: str  # UID of the one that it had
    marks: PositionByRaftGroup  # where its log ended


class ScalingRecord(t.NamedTuple):
    """A change of the number of members; one of them is on its way at most."""

    partition: int  # at rest
    template: str  # digest of the pod template but for its configuration
    joining: int = NO_ORDINAL
    leaving: int = NO_ORDINAL
    seed: str = ""  # the volume with the copy for whoever joins


class HibernationRecord(t.NamedTuple):
    """The members of a cluster that hibernates, as they were; each list is in the order of ordinals."""

    first: int
    leader: int  # the ordinal that stops last
    template: str  # digest of the pod template
    volumes: list[str]
    terms: list[PositionByRaftGroup]
    applied: list[PositionByRaftGroup]

    @property
    def ordinals(self) -> range:
        """Those that there were."""
        return range(self.first, self.first + len(self.volumes))


RecordT = t.TypeVar("RecordT", StoppedMemberRecord, ScalingRecord, HibernationRecord)


def serialize_record(note: StoppedMemberRecord | ScalingRecord | HibernationRecord) -> str:
    """The annotation's value."""
    return json.dumps(note._asdict(), sort_keys=True)


def read_record(kind: type[RecordT], annotations: t.Mapping[str, str], key: str) -> RecordT | None:
    """The note; None where there is none. :raises Refused: somebody has written something else there."""
    if key not in annotations:
        return None

    try:
        said = parse_json_object(annotations[key])
    except ValueError:
        said = {}

    fields = t.get_type_hints(kind)
    whole = all(_has_type(said.get(name), wanted) for name, wanted in fields.items())
    if not whole or not all(
        NO_ORDINAL <= value <= MAX_PLAUSIBLE_MEMBERS for value in said.values() if isinstance(value, int)
    ):
        raise Refused("note_damaged", f"the annotation {key} is not as it was written")
    return kind(*(said[name] for name in fields))


def _has_type(value: t.Any, wanted: t.Any) -> bool:
    """Is it of that type, and all that is in it?"""
    outer = t.get_origin(wanted)
    if not isinstance(value, outer or wanted) or isinstance(value, bool):
        return False
    if outer is None:
        return not isinstance(value, int) or value.bit_length() <= 64
    return all(
        _has_type(each, t.get_args(wanted)[-1]) for each in (value.values() if outer is dict else value)
    )
