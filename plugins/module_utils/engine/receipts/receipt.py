# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The receipt: a stored record of what an operation did, how long it took and what it measured. Pure."""

from __future__ import annotations

import itertools
import json
import re
import typing as t
from collections.abc import Hashable, Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from datetime import datetime

from ...base.compat import UTC
from ...base.redact import Redactor
from ...cluster.health.raft import get_leader_status_by_group
from ...cluster.model import Health, Observation, Reason

STEP_PHASES = ("gate", "gone", "created", "ready", "joined", "caught_up", "stable")
MAX_STORED_RECEIPTS = 10
MAX_CONFIGMAP_BYTES = 900_000  # total size of the receipts in one ConfigMap
_RECEIPT_FILENAME_PATTERN = r"\d{8}T\d{6}\.\d{3}Z-[\w-]+\.json"  # matches ``get_receipt_filename``


@dataclass(frozen=True)
class RaftGroupStatus:
    """A raft group's status at one moment: the leader's raft ID, the term, and the last log index."""

    leader: int | None
    term: int | None
    last_index: int | None


@dataclass(frozen=True)
class RaftLeaderChange:
    """A change of a raft group's leader or term, observed at the Unix time ``at``.

    ``member`` is the new leader's ordinal, or None if the group has no leader.
    """

    at: float
    group: str
    member: int | None
    term: int | None


@dataclass(frozen=True)
class MemberStatus:
    """The state just before or just after a member's restart.

    It contains the member's pod revision and image, and the status of each raft group.
    """

    revision: str
    image: str
    groups: Mapping[str, RaftGroupStatus] = field(default_factory=dict)


@dataclass(frozen=True)
class MemberRestartRecord:
    """The record of one member's restart, which is one step in a receipt (operation record).

    Times are Unix seconds.
    """

    ordinal: int
    started_at: float
    before: MemberStatus
    after: MemberStatus | None = None
    phase_reached_at: Mapping[str, float] = field(default_factory=dict)  # when first observed
    delay_reasons: tuple[Reason, ...] = ()
    write_gap_ms: int | None = None
    led_groups: tuple[str, ...] = ()  # the raft groups that the member led when its step started
    lag_series: LagSeries = ()  # the member's lag in log entries over time
    leader_changes: tuple[RaftLeaderChange, ...] = ()  # the initial leaders, then every change
    write_latency_ms: Mapping[str, float] | None = None
    publish_gap_ms: int | None = None  # None if MQTT clients were not measured
    delivery_delay_ms: int | None = None
    stop_delay_seconds: float = 0.0  # how long the member still served after the step began
    in_place: bool = False  # the member kept its pod

    def record_phase_reached(self, phase: str, at: float) -> MemberRestartRecord:
        """Return a copy that records when the member's restart reached ``phase``.

        If the phase already has a time, that time is kept.
        """
        if phase in self.phase_reached_at:
            return self
        return replace(self, phase_reached_at={**self.phase_reached_at, phase: at})

    def record_leader_changes(self, leaders: Sequence[RaftLeaderChange]) -> MemberRestartRecord:
        """Return a copy with an entry added for each raft group whose leader or term has changed.

        :param leaders: the current leader of each raft group.
        """
        latest_by_group = {change.group: (change.member, change.term) for change in self.leader_changes}
        changes = list(self.leader_changes)
        for change in leaders:
            if latest_by_group.get(change.group) != (change.member, change.term):
                changes.append(change)
        return replace(self, leader_changes=tuple(changes[:MAX_SERIES_POINTS]))

    def record_delay_reasons(self, *reasons: Reason) -> MemberRestartRecord:
        """Return a copy that also lists these reasons why the member's restart was delayed.

        Reasons with the same code, member and raft group are recorded only once.
        """
        unique_reasons: dict[Hashable, Reason] = {}
        for reason in (*self.delay_reasons, *reasons):
            unique_reasons.setdefault((reason.code, reason.member, reason.group), reason)
        return replace(self, delay_reasons=tuple(unique_reasons.values()))

    @property
    def downtime_ms(self) -> int | None:
        """Milliseconds from the member's stop until it rejoined its raft groups; None until it has."""
        if "joined" not in self.phase_reached_at:
            return None
        seconds = self.phase_reached_at["joined"] - self.started_at - self.stop_delay_seconds
        return max(0, round(1000 * seconds))


@dataclass(frozen=True)
class Receipt:
    """The record of one run of an operation. Times are Unix seconds."""

    operation: str
    name: str
    namespace: str
    started: float
    ended: float | None
    state: str
    reason: str = ""
    steps: tuple[MemberRestartRecord, ...] = ()
    writer: Mapping[str, t.Any] = field(default_factory=dict)  # the write probe's summary
    forecast: Mapping[str, t.Any] = field(default_factory=dict)  # for the write probe's raft group
    requests: int = 0  # the number of API requests
    members: tuple[int, ...] = ()  # all ordinals, including members that were not restarted
    facts: Mapping[str, t.Any] = field(default_factory=dict)  # for operations without per-member steps
    clients_feel: str = ""  # effects of a leader's restart on clients that the write probe does not measure
    clients: Mapping[str, t.Any] = field(default_factory=dict)  # the client probe's summary
    broker: Mapping[str, t.Any] = field(default_factory=dict)  # see ``BrokerSummary``
    user: str = ""  # the Kubernetes user who ran the operation


def collect_raft_group_statuses(observation: Observation, health: Health) -> dict[str, RaftGroupStatus]:
    """Return the current status of every raft group, by group name."""
    leaders = get_leader_status_by_group(observation, health)
    statuses = {}
    for group in health.groups:
        last_index = leaders[group.name].last_log if group.name in leaders else None
        statuses[group.name] = RaftGroupStatus(group.leader, group.term, last_index)
    return statuses


def compute_phase_durations(step: MemberRestartRecord) -> dict[str, float]:
    """Return how many seconds each phase of a member's restart took, by phase name.

    Phases that were not observed are left out. Each duration starts where the last observed phase ended.
    """
    durations = {}
    phase_started_at = step.started_at
    for phase in STEP_PHASES:
        if phase in step.phase_reached_at:
            phase_ended_at = max(phase_started_at, step.phase_reached_at[phase])
            durations[phase] = round(phase_ended_at - phase_started_at, 3)
            phase_started_at = phase_ended_at
    return durations


def count_elections(step: MemberRestartRecord) -> dict[str, int | None]:
    """Return the number of elections in each raft group during one member's restart.

    Each observed change of the leader or of its term counts as one election. A group's count is None if no
    leader was observed, or if no leader is known at the end of the restart.

    Subtracting the first term from the last term would give too high a count. An isolated member keeps
    raising its term, and the other members later adopt that term in one jump.
    """
    final_groups = step.after.groups if step.after else {}
    group_names = {change.group for change in step.leader_changes}
    group_names |= step.before.groups.keys() | final_groups.keys()

    counts: dict[str, int | None] = dict.fromkeys(sorted(group_names))
    for group_name in counts:
        leaderships = [
            (change.member, change.term)
            for change in step.leader_changes
            if change.group == group_name and change.member is not None
        ]
        has_final_leader = group_name in final_groups and final_groups[group_name].leader is not None
        if leaderships and has_final_leader:
            counts[group_name] = sum(earlier != later for earlier, later in itertools.pairwise(leaderships))
    return counts


def summarize_elections_and_write_gap(receipt: Receipt) -> dict[str, t.Any]:
    """Return how many elections took place during the operation, and for how long writes were interrupted.

    Both values are for the raft group that the receipt's forecast covers, so that a user can compare the
    measurements with the forecast.
    """
    group = receipt.forecast.get("group")
    counts = [count_elections(step).get(str(group)) for step in receipt.steps if step.after]
    return {
        "group": group,
        "elections": _sum_known_counts(counts),
        "write_gap_ms": receipt.writer.get("stopped_ms"),
    }


def compute_totals_over_steps(receipt: Receipt) -> dict[str, t.Any]:
    """Return totals over all member restarts, such as the number of elections and the longest downtime.

    A value is None if it is unknown.
    """
    steps = receipt.steps
    counts = [count for step in steps if step.after for count in count_elections(step).values()]
    lags = [lag for step in steps for _at, lag in step.lag_series if lag is not None]
    downtimes_ms = [step.downtime_ms for step in steps if step.downtime_ms is not None]

    return {
        "members": len({step.ordinal for step in steps}),
        "holds": sum(len(step.delay_reasons) for step in steps),
        "elections": _sum_known_counts(counts),
        "longest_away_ms": max(downtimes_ms, default=None),
        "longest_write_gap_ms": receipt.writer.get("longest_gap_ms"),
        "most_behind": max(lags, default=None),
    }


def _sum_known_counts(counts: Iterable[int | None]) -> int | None:
    """Return the sum of the counts that are not None, or None if there are no such counts."""
    known_counts = [count for count in counts if count is not None]
    return sum(known_counts) if known_counts else None


def convert_receipt_to_dict(receipt: Receipt) -> dict[str, t.Any]:
    """Return the receipt as JSON-compatible data, with secrets redacted."""
    has_client_warning = (
        receipt.clients_feel
        and not receipt.clients.get("measured")
        and any(step.led_groups for step in receipt.steps)
    )
    data = asdict(receipt)
    del data["clients_feel"]
    data |= {
        "started": _format_timestamp(receipt.started),
        "ended": _format_timestamp(receipt.ended),
        "steps": [_convert_step_to_dict(step) for step in receipt.steps],
        "measured": summarize_elections_and_write_gap(receipt),
        "totals": compute_totals_over_steps(receipt),
        "notes": [receipt.clients_feel] if has_client_warning else [],
        "seconds": None if receipt.ended is None else round(receipt.ended - receipt.started, 3),
    }

    redactor = Redactor(public_values=(receipt.namespace, receipt.name, receipt.operation))
    return t.cast(dict[str, t.Any], redactor.redact_known_secrets(redactor.redact_object(data)))


def get_receipt_filename(receipt: Receipt) -> str:
    """Return the receipt's file name, which is also its ConfigMap key. The names sort by start time."""
    return format_receipt_filename(_format_timestamp(receipt.started) or "", receipt.operation)


def format_receipt_filename(started: str, operation: str) -> str:
    """Return the file name for a receipt with this ISO 8601 start time and operation name."""
    return f"{re.sub('[-:]', '', started)}-{operation}.json"


def build_patch_to_add_receipt(data: Mapping[str, str], new_key: str, text: str) -> dict[str, str | None]:
    """Return a merge patch that adds a receipt (operation record) to a ConfigMap's data.

    The patch also deletes the oldest receipts if the ConfigMap would exceed the count or size limit.
    """
    patch: dict[str, str | None] = {new_key: text}
    free_bytes = MAX_CONFIGMAP_BYTES - len(text.encode())
    for index, key in enumerate(sorted(data.keys() - {new_key}, reverse=True)):
        free_bytes -= len(data[key].encode())
        if index >= MAX_STORED_RECEIPTS - 1 or free_bytes < 0:
            patch[key] = None
    return patch


def list_receipt_files_to_delete(file_names: Iterable[str], new_name: str) -> list[str]:
    """Return the names of the old receipt files to delete when the file ``new_name`` is added.

    At most ``MAX_STORED_RECEIPTS`` files are kept. Files that are not named like receipts are never returned.
    """
    older_receipts = [
        name for name in file_names if name != new_name and re.fullmatch(_RECEIPT_FILENAME_PATTERN, name)
    ]
    return sorted(older_receipts, reverse=True)[MAX_STORED_RECEIPTS - 1 :]


def serialize_receipt(receipt: Receipt) -> str:
    """Return the receipt as the compact JSON text that is stored."""
    return json.dumps(convert_receipt_to_dict(receipt), separators=(",", ":"), sort_keys=True)


def _convert_step_to_dict(step: MemberRestartRecord) -> dict[str, t.Any]:
    after = step.after
    return {
        "ordinal": step.ordinal,
        "begun": _format_timestamp(step.started_at),
        "before": asdict(step.before),
        "after": None if after is None else asdict(after),
        "durations": compute_phase_durations(step),
        "holds": [reason.to_dict() for reason in step.delay_reasons],
        "elections": None if after is None else count_elections(step),
        "write_gap_ms": step.write_gap_ms,
        "led": list(step.led_groups),
        "in_place": step.in_place,
        "away_ms": step.downtime_ms,
        "reached": {phase: round(at - step.started_at, 3) for phase, at in step.phase_reached_at.items()},
        "lag": [[round(at - step.started_at, 1), lag] for at, lag in step.lag_series],
        "leaders": [
            {**asdict(change), "at": round(change.at - step.started_at, 1)} for change in step.leader_changes
        ],
        "write_latency_ms": step.write_latency_ms,
        "publish_gap_ms": step.publish_gap_ms,
        "delivery_delay_ms": step.delivery_delay_ms,
    }


def _format_timestamp(at: float | None) -> str | None:
    if at is None:
        return None
    timestamp = datetime.fromtimestamp(at, UTC).strftime("%Y-%m-%dT%H:%M:%S.%f")
    return f"{timestamp[:-3]}Z"


MAX_SERIES_POINTS = 60
LagPoint: t.TypeAlias = tuple[float, int | None]  # (Unix time, lag in entries or None if no answer)
LagSeries: t.TypeAlias = tuple[LagPoint, ...]


def append_replication_lag_point(series: LagSeries, at: float, lag: int | None) -> LagSeries:
    """Return the series of replication lag measurements with one point added.

    If several consecutive points have the same lag, only the first and the last of them are kept.
    """
    last_two = [earlier_lag for _at, earlier_lag in series[-2:]]
    if last_two == [lag, lag]:
        series = series[:-1]

    extended = (*series, (at, lag))
    return extended if len(extended) <= MAX_SERIES_POINTS else _downsample_lag_series(extended)


def _downsample_lag_series(series: LagSeries) -> LagSeries:
    """Return the series of lag measurements with about half as many points.

    The first and the last point are kept. The other points are taken in pairs, and the point with the higher
    lag is kept from each pair. A point at which the member did not answer counts as the highest lag.
    """
    first, *inner, last = series
    kept_points = []
    for index in range(0, len(inner), 2):
        pair = inner[index : index + 2]
        kept_points.append(max(pair, key=_get_lag_sort_key))
    return (first, *kept_points, last)


def _get_lag_sort_key(point: LagPoint) -> float:
    return float("inf") if point[1] is None else point[1]
