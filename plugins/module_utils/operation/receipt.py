# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A receipt of an operation: what it did, how long it took, what it found. Pure."""

from __future__ import annotations

import itertools
import json
import re
import typing as t
from dataclasses import asdict, dataclass, field, replace
from datetime import datetime

from ..cluster.model import Health, Observation, Reason
from ..cluster.raft import get_leader_views
from ..compat import UTC
from ..redact import Redactor

STEP_PHASES = ("gate", "gone", "created", "ready", "joined", "caught_up", "stable")
MAX_STORED_RECEIPTS = 10  # receipts
MAX_CONFIGMAP_BYTES = 900_000  # bytes of one ConfigMap
_RECEIPT_FILENAME_PATTERN = r"\d{8}T\d{6}\.\d{3}Z-[\w-]+\.json"  # what ``key`` makes


@dataclass(frozen=True)
class RaftGroupStatus:
    """One raft group at one moment: the leader's raft id, its term, the last index of its log."""

    leader: int | None
    term: int | None
    last_index: int | None


@dataclass(frozen=True)
class RaftLeaderChange:
    """From a Unix time on, who leads a raft group, by ordinal, and in which term; nobody is None."""

    at: float
    group: str
    member: int | None
    term: int | None


@dataclass(frozen=True)
class MemberStatus:
    """A member before or after its step."""

    revision: str
    image: str
    groups: t.Mapping[str, RaftGroupStatus] = field(default_factory=dict)


@dataclass(frozen=True)
class StepReceipt:
    """One member's step. ``reached`` has the Unix time at which each phase was first seen; ``begun`` is the
    start of the first.
    """

    ordinal: int
    started_at: float
    before: MemberStatus
    after: MemberStatus | None = None
    phase_reached_at: t.Mapping[str, float] = field(default_factory=dict)
    delay_reasons: tuple[Reason, ...] = ()
    write_gap_ms: int | None = None
    led_groups: tuple[str, ...] = ()  # the groups that it led when its turn came
    lag_series: LagSeries = ()  # entries behind, by Unix time
    leader_changes: tuple[RaftLeaderChange, ...] = ()  # each change, the first look included
    write_latency_ms: t.Mapping[str, float] | None = None

    def record_phase(self, phase: str, at: float) -> StepReceipt:
        """A phase is over; only the first time counts."""
        if phase in self.phase_reached_at:
            return self
        return replace(self, phase_reached_at={**self.phase_reached_at, phase: at})

    def record_leaders(self, leaders: t.Sequence[RaftLeaderChange]) -> StepReceipt:
        """Who leads now; kept where that is news."""
        known = {lead.group: (lead.member, lead.term) for lead in self.leader_changes}
        told = list(self.leader_changes)
        for lead in leaders:
            if known.get(lead.group) != (lead.member, lead.term):
                told.append(lead)
        return replace(self, leader_changes=tuple(told[:MAX_SERIES_POINTS]))

    def record_delay_reasons(self, *reasons: Reason) -> StepReceipt:
        """What held it up; the same code of the same member and group is kept once."""
        held: dict[t.Hashable, Reason] = {}
        for reason in (*self.delay_reasons, *reasons):
            held.setdefault((reason.code, reason.member, reason.group), reason)
        return replace(self, delay_reasons=tuple(held.values()))

    @property
    def downtime_ms(self) -> int | None:
        """Milliseconds until it was in its groups again; None where it is not."""
        if "joined" not in self.phase_reached_at:
            return None
        seconds = self.phase_reached_at["joined"] - self.started_at
        return round(1000 * seconds)


@dataclass(frozen=True)
class Receipt:
    """A whole operation. Times are Unix seconds."""

    operation: str
    name: str
    namespace: str
    started: float
    ended: float | None
    state: str
    reason: str = ""
    steps: tuple[StepReceipt, ...] = ()
    writer: t.Mapping[str, t.Any] = field(default_factory=dict)
    forecast: t.Mapping[str, t.Any] = field(default_factory=dict)  # of the canary's group
    requests: int = 0
    members: tuple[int, ...] = ()  # all ordinals, also those that did not go
    facts: t.Mapping[str, t.Any] = field(default_factory=dict)  # where it does not go member by member
    clients_feel: str = ""  # what a leader's turn costs clients beyond what the writer measured


def collect_group_statuses(seen: Observation, verdict: Health) -> dict[str, RaftGroupStatus]:
    """What the receipt keeps of every group at this look."""
    leaders = get_leader_views(seen, verdict)
    found = {}
    for group in verdict.groups:
        last = leaders[group.name].last_log if group.name in leaders else None
        found[group.name] = RaftGroupStatus(group.leader, group.term, last)
    return found


def compute_phase_durations(step: StepReceipt) -> dict[str, float]:
    """Seconds that each phase took, from the end of the phase before it that was seen."""
    found = {}
    before = step.started_at
    for phase in STEP_PHASES:
        if phase in step.phase_reached_at:
            at = max(before, step.phase_reached_at[phase])
            found[phase] = round(at - before, 3)
            before = at
    return found


def count_elections(step: StepReceipt) -> dict[str, int | None]:
    """How often each group got a leader who had not led it in that term; None where nobody was seen to lead,
    or the end is not known.

    Terms alone would not do: a member that is cut off goes on raising its own, and the others take that over
    in one step.
    """
    after = step.after.groups if step.after else {}
    names = {lead.group for lead in step.leader_changes}
    names |= step.before.groups.keys() | after.keys()

    found: dict[str, int | None] = dict.fromkeys(sorted(names))
    for name in found:
        turns = [
            (lead.member, lead.term)
            for lead in step.leader_changes
            if lead.group == name and lead.member is not None
        ]
        led_at_the_end = name in after and after[name].leader is not None
        if turns and led_at_the_end:
            found[name] = sum(one != other for one, other in itertools.pairwise(turns))
    return found


def summarize_measurements(receipt: Receipt) -> dict[str, t.Any]:
    """What stands beside the forecast: the same group's elections, and how long its writes waited."""
    group = receipt.forecast.get("group")
    counts = [count_elections(step).get(str(group)) for step in receipt.steps if step.after]
    return {
        "group": group,
        "elections": _sum_known_counts(counts),
        "write_gap_ms": receipt.writer.get("stopped_ms"),
    }


def compute_totals(receipt: Receipt) -> dict[str, t.Any]:
    """The steps together: sums of what adds up, the worst of what does not; None where it is unknown."""
    steps = receipt.steps
    counts = [count for step in steps if step.after for count in count_elections(step).values()]
    lags = [entries for step in steps for _at, entries in step.lag_series if entries is not None]
    away = [step.downtime_ms for step in steps if step.downtime_ms is not None]

    return {
        "members": len({step.ordinal for step in steps}),
        "holds": sum(len(step.delay_reasons) for step in steps),
        "elections": _sum_known_counts(counts),
        "longest_away_ms": max(away, default=None),
        "longest_write_gap_ms": receipt.writer.get("longest_gap_ms"),
        "most_behind": max(lags, default=None),
    }


def _sum_known_counts(counts: t.Iterable[int | None]) -> int | None:
    """Of those that are known; None where none is."""
    known = [count for count in counts if count is not None]
    return sum(known) if known else None


def build_receipt_data(receipt: Receipt) -> dict[str, t.Any]:
    """The receipt as plain data, with nothing secret in it."""
    felt = receipt.clients_feel and any(step.led_groups for step in receipt.steps)
    whole = asdict(receipt)
    del whole["clients_feel"]
    whole |= {
        "started": _format_timestamp(receipt.started),
        "ended": _format_timestamp(receipt.ended),
        "steps": [_build_step_data(step) for step in receipt.steps],
        "measured": summarize_measurements(receipt),
        "totals": compute_totals(receipt),
        "notes": [receipt.clients_feel] if felt else [],
        "seconds": None if receipt.ended is None else round(receipt.ended - receipt.started, 3),
    }

    redactor = Redactor(public_values=(receipt.namespace, receipt.name, receipt.operation))
    return t.cast(dict[str, t.Any], redactor.redact_known_secrets(redactor.redact_object(whole)))


def get_receipt_filename(receipt: Receipt) -> str:
    """Its name in the ConfigMap; names sort by time."""
    return format_receipt_filename(_format_timestamp(receipt.started) or "", receipt.operation)


def format_receipt_filename(started: str, operation: str) -> str:
    """The name of a receipt that says these of itself."""
    return f"{re.sub('[-:]', '', started)}-{operation}.json"


def build_receipts_patch(data: t.Mapping[str, str], new: str, text: str) -> dict[str, str | None]:
    """What to merge into the ConfigMap: the new receipt, and null for each that has no room any more."""
    change: dict[str, str | None] = {new: text}
    room = MAX_CONFIGMAP_BYTES - len(text.encode())
    for at, name in enumerate(sorted(data.keys() - {new}, reverse=True)):
        room -= len(data[name].encode())
        if at >= MAX_STORED_RECEIPTS - 1 or room < 0:
            change[name] = None
    return change


def list_surplus_receipt_files(names: t.Iterable[str], new: str) -> list[str]:
    """Of the files in a folder, the receipts that are too many once ``new`` is there; nothing else is ours to
    remove.
    """
    others = [name for name in names if name != new and re.fullmatch(_RECEIPT_FILENAME_PATTERN, name)]
    return sorted(others, reverse=True)[MAX_STORED_RECEIPTS - 1 :]


def serialize_receipt(receipt: Receipt) -> str:
    """As it is stored."""
    return json.dumps(build_receipt_data(receipt), separators=(",", ":"), sort_keys=True)


def _build_step_data(step: StepReceipt) -> dict[str, t.Any]:
    after = step.after
    return {
        "ordinal": step.ordinal,
        "begun": _format_timestamp(step.started_at),
        "before": asdict(step.before),
        "after": None if after is None else asdict(after),
        "durations": compute_phase_durations(step),
        "holds": [r.to_dict() for r in step.delay_reasons],
        "elections": None if after is None else count_elections(step),
        "write_gap_ms": step.write_gap_ms,
        "led": list(step.led_groups),
        "away_ms": step.downtime_ms,
        "reached": {phase: round(at - step.started_at, 3) for phase, at in step.phase_reached_at.items()},
        "lag": [[round(at - step.started_at, 1), entries] for at, entries in step.lag_series],
        "leaders": [
            {**asdict(lead), "at": round(lead.at - step.started_at, 1)} for lead in step.leader_changes
        ],
        "write_latency_ms": step.write_latency_ms,
    }


def _format_timestamp(at: float | None) -> str | None:
    if at is None:
        return None
    stamp = datetime.fromtimestamp(at, UTC).strftime("%Y-%m-%dT%H:%M:%S.%f")
    return f"{stamp[:-3]}Z"


MAX_SERIES_POINTS = 60
LagPoint: t.TypeAlias = tuple[float, int | None]  # when, and how many; None is silence
LagSeries: t.TypeAlias = tuple[LagPoint, ...]


def append_lag_point(series: LagSeries, at: float, value: int | None) -> LagSeries:
    """The series with one more point; a level stretch is kept as its two ends."""
    last_two = [entries for _at, entries in series[-2:]]
    if last_two == [value, value]:
        series = series[:-1]

    longer = (*series, (at, value))
    return longer if len(longer) <= MAX_SERIES_POINTS else _downsample_series(longer)


def _downsample_series(series: LagSeries) -> LagSeries:
    """The first and the last, and of each two in between the worse: peaks and silences stay."""
    first, *inner, last = series
    worse = []
    for at in range(0, len(inner), 2):
        pair = inner[at : at + 2]
        worse.append(max(pair, key=_rank_lag_point))
    return (first, *worse, last)


def _rank_lag_point(point: LagPoint) -> float:
    return float("inf") if point[1] is None else point[1]
