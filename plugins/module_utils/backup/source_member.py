# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The member that is copied: a voter that has all that was committed when the copy was asked for. And what
the others held, which its copy must have.
"""

from __future__ import annotations

import time
import typing as t
from dataclasses import dataclass

from ..cluster import evaluation as cluster_verdict
from ..cluster.model import Health, Member, Observation, Reason
from ..cluster.observe import Observer
from ..cluster.raft import HealthLimits
from ..copies import commit_index
from ..errors import Refused, TimedOut
from ..reasons import get_hint, get_rule
from ..server.calls import read_member_records
from ..server.content import RecordLists, count_missing_records, intersect_record_lists
from ..wait import Waiter
from . import plan
from .plan import BackupOptions

ObservationWithHealth = tuple[Observation, Health]


POLL_SECONDS = 0.3
ELECTION_WAIT_SECONDS = 60.0  # that an election may last; RobustMQ's take up to 36


@dataclass(frozen=True)
class RaftMonitor:
    """Looks at raft around a copy; elections are waited for."""

    observer: Observer
    limits: HealthLimits
    options: BackupOptions
    log: t.Callable[[str], None]
    waiter: Waiter

    def observe(self) -> ObservationWithHealth:
        """One look, judged."""
        seen = self.waiter.retry(self.observer.observe)
        return seen, cluster_verdict.evaluate_health(seen, self.limits)

    def wait_until_healthy(self) -> None:
        """Wait until the member that was away is one of them again.

        :raises TimedOut: it is not.
        """
        for _attempt in self.waiter.poll(POLL_SECONDS):
            _seen, verdict = self.observe()
            if verdict.healthy:
                return
        first = verdict.reasons[0]
        text = f"the member that was stopped for the copy is not well: {first.code}: {first.message}"
        raise TimedOut(text, get_hint(first.code))

    def wait_for_caught_up_voter(self) -> tuple[Member, dict[str, int], ObservationWithHealth]:
        """A voter that has all that was committed when it was asked for.

        :raises Refused: there is none. :raises TimedOut: it does not catch up.
        """
        fence: dict[str, int] = {}
        for _attempt in self.waiter.poll(POLL_SECONDS):
            look = self.wait_for_stable_raft()
            fence = fence or commit_index.read_commit_indexes(*look)
            found = plan.choose_source_member(*look, self.limits, self.options)
            behind = commit_index.list_lagging_groups(found, fence) if isinstance(found, Member) else [found]
            if isinstance(found, Member) and not behind:
                told = ", ".join(f"{name} at {mark}" for name, mark in sorted(fence.items()))
                self.log(f"fence: {told}; member {found.ordinal} has it all")
                return found, fence, look

        text = f"no member got to the fence: {behind[0].code}: {behind[0].message}"
        raise TimedOut(text, get_hint(behind[0].code))

    def wait_for_stable_raft(self) -> ObservationWithHealth:
        """A look at a raft whose groups have one leader and one membership each; an election is waited
        for.
        """
        for _attempt in self.waiter.poll(
            POLL_SECONDS, min(ELECTION_WAIT_SECONDS, self.waiter.timeout_seconds)
        ):
            seen, verdict = self.observe()
            bars = commit_index.list_backup_blockers(verdict)
            if not bars:
                return seen, verdict
            lasting = [r for r in bars if not get_rule(r.code).is_transient]
            if lasting:
                break
        first = (lasting or bars)[0]
        raise Refused(first.code, first.message)


MAX_RECORD_REREADS = 3  # after a copy that seems to lack something: what changes all the time is not demanded


@dataclass
class RecordChecker:
    """What the members hold before a copy is cut and after it. Whatever both readings have must be in the
    copy: raft has the same numbers for a member that lacks it.
    """

    raft_monitor: RaftMonitor
    expected_records: RecordLists | None = None
    skip_reason: str = ""  # nothing is held against the copy

    def read_before_copy(self) -> None:
        """The first reading, before the fence: whatever has all of the fence has this."""
        raft = self.raft_monitor
        look = raft.wait_for_stable_raft()
        source = plan.choose_source_member(*look, raft.limits, raft.options)
        self.expected_records = self._read_member_records(
            look, source, raft.observer.profile.compared_key_prefixes
        )

    def read_after_copy(self, source: Member) -> None:
        """The reading after the cut. Without it nothing is demanded: it may have been deleted before."""
        if self.expected_records is not None:
            self.expected_records = self._filter_still_present(self.expected_records, source)

    def count_missing_records(self, source: Member, copy: RecordLists) -> int:
        """How many of the records that are demanded the copy does not have."""
        held = self.expected_records or {}
        lacks = count_missing_records(held, copy)
        for _reading in range(MAX_RECORD_REREADS):
            again = self._filter_still_present(held, source) if lacks else None
            if again is None:
                break
            self.expected_records = held = again
            lacks = count_missing_records(held, copy)
            time.sleep(POLL_SECONDS)
        return lacks

    def _filter_still_present(self, held: RecordLists, source: Member) -> RecordLists | None:
        """What one more reading has, too; None where nobody could be read."""
        now = self._read_member_records(self.raft_monitor.observe(), source, held)
        return None if now is None else intersect_record_lists(held, now)

    def _read_member_records(
        self, look: ObservationWithHealth, source: Member | Reason, initials: t.Iterable[str]
    ) -> RecordLists | None:
        observer = self.raft_monitor.observer
        asked = commit_index.choose_member_for_comparison(*look, self.raft_monitor.limits, source)
        if asked is None or asked.pod is None:
            self.skip_reason = "no member is known to hold everything"
            return None

        said = read_member_records(
            observer.kube, observer.namespace, asked.pod.name, observer.profile, initials
        )
        if isinstance(said, str):
            self.skip_reason = f"member {asked.ordinal} does not list its records: {said}"
            return None
        return said
