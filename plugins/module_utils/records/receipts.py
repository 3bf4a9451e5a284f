# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A stored receipt (operation record), as ``status``, ``report`` and the downtime estimates read it. Pure.

A receipt only informs, so a damaged part gets its default and the rest is still read. Every text is one
printable line, and every list is short enough to show.
"""

from __future__ import annotations

import itertools
import typing as t
from dataclasses import dataclass, field

from ..base.redact import sanitize_line
from ..base.untrusted import Key, between, try_parse_record

MAX_ITEMS = 60  # the most items that are read from a list or an object
MAX_TEXT_CHARS = 600
MAX_NUMBER = 10**15 - 1  # a larger number cannot be plotted, and is treated as unknown
NOT_READ_BACK = -1.0  # the operation did not try to read its test writes back

T = t.TypeVar("T")


def to_printable_line(text: str) -> str:
    """Return the text as one printable line of limited length."""
    return sanitize_line(" ".join(text[: 4 * MAX_TEXT_CHARS].split()), MAX_TEXT_CHARS)


def _keep_first_items(items: tuple[T, ...]) -> tuple[T, ...]:
    return items[:MAX_ITEMS]


def _keep_first_entries(entries: dict[str, T]) -> dict[str, T]:
    return dict(itertools.islice(entries.items(), MAX_ITEMS))


Text: t.TypeAlias = t.Annotated[str, to_printable_line]
Number: t.TypeAlias = t.Annotated[float, between(-MAX_NUMBER, MAX_NUMBER)]
Integer: t.TypeAlias = t.Annotated[int, between(-MAX_NUMBER, MAX_NUMBER)]
Items: t.TypeAlias = t.Annotated[tuple[T, ...], _keep_first_items]
Entries: t.TypeAlias = t.Annotated[dict[Text, T], _keep_first_entries]


@dataclass(frozen=True)
class GroupLeader:
    """A raft group's leader and term."""

    leader: Integer | None = None  # a raft ID
    term: Integer | None = None


@dataclass(frozen=True)
class MemberState:
    """A member's image and the raft leaders, just before or after the member's restart."""

    image: Text = ""
    groups: Entries[GroupLeader] = field(default_factory=dict)


@dataclass(frozen=True)
class StoredLeaderChange:
    """A change of a raft group's leader or term."""

    at: Number  # seconds since the step began
    group: Text = ""
    member: Integer | None = None  # an ordinal; None if the group has no leader
    term: Integer | None = None


@dataclass(frozen=True)
class StopReason:
    """A reason why the operation stopped while it was restarting a member."""

    code: Text = ""
    message: Text = ""
    member: Integer | None = None


@dataclass(frozen=True)
class StoredStep:
    """One member's restart."""

    ordinal: Integer = 0
    begun: Text = ""  # ISO 8601
    before: MemberState = MemberState()
    after: MemberState | None = None  # None if the restart did not finish
    durations: Entries[Number] = field(default_factory=dict)  # seconds, by phase
    reached: Entries[Number] = field(default_factory=dict)  # seconds since the step began, by phase
    holds: Items[StopReason] = ()
    elections: Entries[Integer] = field(default_factory=dict)  # by raft group
    led: Items[Text] = ()  # the raft groups that the member led
    lag: Items[tuple[Number, Integer | None]] = ()  # (seconds, log entries); None if it did not answer
    leaders: Items[StoredLeaderChange] = ()
    in_place: bool = False  # the member kept its pod
    away_ms: Number | None = None
    write_gap_ms: Number | None = None
    write_latency_ms: Entries[Number] = field(default_factory=dict)
    publish_gap_ms: Number | None = None
    delivery_delay_ms: Number | None = None


@dataclass(frozen=True)
class WriteGap:
    """A period in which no test write was acknowledged."""

    after_ms: t.Annotated[Number, between(0, MAX_NUMBER)]  # since the test writes began
    ms: Number


@dataclass(frozen=True)
class WriteProbeSummary:
    """What the test writes showed. All fields have their defaults if the operation wrote none."""

    acknowledged: Number | None = None
    lost: Number | None = NOT_READ_BACK  # None if reading the keys back has failed
    longest_gap_ms: Number | None = None
    latency_ms: Entries[Number] = field(default_factory=dict)
    stops: Items[WriteGap] = ()


@dataclass(frozen=True)
class ClientProbeSummary:
    """What the MQTT test clients saw."""

    measured: bool | None = None
    reason: Text = ""  # why nothing was measured
    flowing: bool | None = None  # when the operation ended
    publish_gap_ms: Number | None = None
    delivery_delay_ms: Number | None = None


@dataclass(frozen=True)
class BrokerSummary:
    """What happened to the broker. Only the receipt of its restart has the fields after the first."""

    failed_writes: Number | None = 0  # None if the number is unknown
    outage_seconds: Number | None = None  # from the stop until the broker was Ready
    image_before: Text = ""
    image: Text = ""
    cause: Text = ""


@dataclass(frozen=True)
class ExpandedPvc:
    """A PVC in the plan or in the result of ``expand``."""

    claim: Text = ""
    ordinal: Integer | None = None
    size_before: t.Annotated[Text, Key("from")] = ""
    size: Text = ""  # as requested
    capacity: Text = ""
    error: Text = ""
    seconds: Number | None = None


@dataclass(frozen=True)
class RestoredBackup:
    """The backup that a restore used."""

    id: Text = ""


@dataclass(frozen=True)
class OperationFacts:
    """The subject of an operation that does not go member by member."""

    member: Text = ""
    cluster: Text = ""
    image: Text = ""  # the target of an offline upgrade
    backup: RestoredBackup = RestoredBackup()
    plan: Items[ExpandedPvc] = ()
    claims: Items[ExpandedPvc] = ()


@dataclass(frozen=True)
class StoredReceipt:
    """The record of one run of an operation."""

    operation: Text = ""  # the operation's name and a random suffix
    state: Text = ""
    reason: Text = ""
    namespace: Text = ""
    name: Text = ""
    started: Text = ""  # ISO 8601
    ended: Text = ""
    user: Text = ""  # the Kubernetes user who ran the operation
    members: Items[Integer] = ()
    steps: Items[StoredStep] = ()
    notes: Items[Text] = ()
    forecast: Entries[Number] = field(default_factory=dict)
    measured: Entries[Number] = field(default_factory=dict)
    writer: WriteProbeSummary = WriteProbeSummary()
    clients: ClientProbeSummary = ClientProbeSummary()
    broker: BrokerSummary = BrokerSummary()
    facts: OperationFacts = OperationFacts()


def parse_stored_receipt(text: object) -> StoredReceipt | None:
    """Return the receipt in this JSON text; None if the text is not a JSON object."""
    return try_parse_record(StoredReceipt, text, skips_damage=True)
