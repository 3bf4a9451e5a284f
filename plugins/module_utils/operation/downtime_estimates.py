# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long a member that is restarted will be away: by its profile, its cluster's pods, and what earlier
operations have seen. Pure.
"""

from __future__ import annotations

import statistics
import typing as t
from dataclasses import dataclass

from ..cluster.content import DOWNTIME_SAFETY_FACTOR
from ..cluster.model import Pod
from ..untrusted import has_typed_keys

# From a pod's place on a node until its volumes and network are there, where a profile's own figure was
# measured.
BASELINE_POD_SETUP_SECONDS = 1
# Operations that are asked how long it was: a kubelet that looks once a second makes one of them half as long
# as another.
RECENT_RECEIPT_COUNT = 5
# No start lasts so long: since then its node was restarted, or it was not ready for a while.
MAX_PLAUSIBLE_STARTUP_SECONDS = 600
# Times what is expected, for what no receipt has seen: another image may start slower, and writers who wait
# for their answers get quicker while a member is away, or once a majority runs a release that does not sync.
INITIAL_ESTIMATE_SAFETY_FACTOR = 3.0
# Where two members go together writes go on for this share of what is expected: until the other one has
# stopped too, and from the return of the first of them to that of the second.
WRITABLE_DOWNTIME_FRACTION = 0.75


class DowntimeLimits(t.NamedTuple):
    """Seconds of a member's absence, where it must not last too long."""

    max_seconds: float = 0.0
    writable_seconds: float = 0.0  # of these, for which writes go on where another member goes with it


NO_DOWNTIME_LIMIT = DowntimeLimits()  # nobody minds for how long


def estimate_restart_downtime_ms(away_ms: int, pods: t.Iterable[Pod | None]) -> int:
    """How long a member will be away that nobody has seen go yet, in milliseconds: the server's own time, and
    what this cluster takes for a pod.

    Whole seconds lie between a pod's place on a node and its volumes and network; an image that was pulled
    then comes after that and does not count.

    :param away_ms: as the profile has it. :param pods: those that serve now.
    """
    prepared = []
    came = []
    for pod in filter(None, pods):
        seconds = pod.sandbox_setup_seconds or 0
        if pod.sandbox_setup_seconds is not None and seconds < MAX_PLAUSIBLE_STARTUP_SECONDS:
            prepared.append(seconds)
        if (
            pod.seconds_to_ready is not None
            and seconds + pod.seconds_to_ready < MAX_PLAUSIBLE_STARTUP_SECONDS
        ):
            came.append(seconds + pod.seconds_to_ready)

    slower = 0.0
    if prepared:
        slower = max(0.0, statistics.mean(prepared) - BASELINE_POD_SETUP_SECONDS)
    quickest = min(came, default=0)  # whoever was not ready for a while since tells more than it took
    return max(away_ms + round(1000 * slower), 1000 * quickest)


def estimate_downtime_ms_from_receipts(
    receipts: t.Sequence[t.Mapping[str, t.Any]], group: str, first: int
) -> int:
    """How long members were away, in milliseconds: the median of the newest operations that tell it and of
    the ``first`` guess, which stays one of them, since one update differs from the next by half.
    """
    told = [away for receipt in receipts if (away := _read_downtime_ms(receipt, group))]
    return round(statistics.median([*told[:RECENT_RECEIPT_COUNT], first]))


def _read_downtime_ms(receipt: t.Mapping[str, t.Any], group: str) -> int:
    """What one receipt tells of it; 0 is nothing.

    The canary knows best: the gap when the leader went and came back without an election. Else what was seen,
    as exactly as looks are apart.
    """
    gaps, seen = [0], [0]
    for step in _list_receipt_steps(receipt):
        if step.get("after") is None:
            continue
        seen.append(step.get("away_ms") or 0)
        elections = step.get("elections") or {}
        if group in step.get("led", ()) and elections.get(group) == 0:
            gaps.append(step.get("write_gap_ms") or 0)

    return int(max(gaps) or max(seen))


def compute_downtime_limits(first: int, receipts: t.Sequence[t.Mapping[str, t.Any]] = ()) -> DowntimeLimits:
    """For how long a member may be away, where it must not be away for longer.

    :param first: what is expected, in milliseconds. :param receipts: the newest operations first; steps that
        were held up tell of something else.
    """
    told = []
    for receipt in receipts[:RECENT_RECEIPT_COUNT]:
        for step in _list_receipt_steps(receipt):
            if not step.get("holds") and has_typed_keys(step, {"away_ms": int}):
                told.append(step["away_ms"])

    expected = max(first, statistics.median_high(told or [0]))
    at_most = max(INITIAL_ESTIMATE_SAFETY_FACTOR * first, DOWNTIME_SAFETY_FACTOR * expected)
    return DowntimeLimits(at_most / 1000, WRITABLE_DOWNTIME_FRACTION * expected / 1000)


def _list_receipt_steps(receipt: t.Mapping[str, t.Any]) -> list[t.Mapping[str, t.Any]]:
    """Of a receipt as it was stored, which others may have edited."""
    steps = receipt.get("steps")
    return [step for step in steps if isinstance(step, dict)] if isinstance(steps, list) else []


SEED_AGE_SECONDS = 20.0  # from the moment that a serving source is copied until a member on the copy follows


MAX_SEEDS_PER_RUN = 3  # of one run


@dataclass(frozen=True)
class RestartCosts:
    """What decides how long writes wait; milliseconds.

    ``away_ms``: from the end of a member's process until it serves again. ``election_ms``: the configured
    shortest and longest timeout. ``settle_ms``: from the first vote until writes are taken. ``upsets``:
    elections that a returning member costs, since it was cut off and has raised its term meanwhile.
    ``cut_off_seconds``: for how long that may be.
    """

    downtime_ms: int
    election_timeout_range_ms: tuple[int, int]
    election_settle_ms: int = 0
    extra_elections_per_restart: float = 0.0
    reconnect_seconds: int = 0

    def estimate_first_vote_ms(self, followers: int) -> int:
        """When the first follower loses patience, on average: after the lease, the least of their draws."""
        shortest, longest = self.election_timeout_range_ms
        return longest + shortest + (longest - shortest) // (followers + 1)

    def estimate_election_ms(self, followers: int) -> int:
        """How long writes wait for another leader."""
        return self.estimate_first_vote_ms(followers) + self.election_settle_ms
