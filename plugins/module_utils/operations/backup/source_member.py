# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the member to copy, and reads the records that its copy must contain.

The member must be a raft voter that has applied everything that was committed when the backup started.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass

from ...base.errors import TimedOut, end_sentence
from ...base.reasons import get_rule
from ...base.run_guard import sleep
from ...base.wait import Waiter, describe_wait, describe_wait_by_reasons
from ...cluster.health import evaluation
from ...cluster.health.raft import HealthLimits
from ...cluster.model import Health, Member, Observation, Reason
from ...cluster.observe import Observer
from ...copies import commit_index
from ...server.calls import read_member_records
from ...server.content import RecordLists, count_missing_records, intersect_record_lists
from ...server.records import compute_session_cutoff
from . import plan
from .plan import BackupOptions

ObservationWithHealth = tuple[Observation, Health]


POLL_SECONDS = 0.3
ELECTION_WAIT_SECONDS = 60.0  # RobustMQ's raft elections take up to 36 s
COMPARISON_SECONDS = 30.0  # a comparison fails while a burst of writes keeps a member lagging


@dataclass(frozen=True)
class RaftMonitor:
    """Observes raft before and after a copy, and waits for elections to finish."""

    observer: Observer
    limits: HealthLimits
    options: BackupOptions
    log: Callable[[str], None]
    waiter: Waiter

    def observe(self) -> ObservationWithHealth:
        """Observe the cluster once and return the observation with its health."""
        observation = self.waiter.retry(self.observer.observe)
        return observation, evaluation.evaluate_health(observation, self.limits)

    def observe_until_compared(self) -> ObservationWithHealth:
        """Observe the cluster, and repeat that for a while if only a failed comparison prevents a backup."""
        for _attempt in self.waiter.poll(POLL_SECONDS, min(COMPARISON_SECONDS, self.waiter.timeout_seconds)):
            state = self.observe()
            choice = plan.choose_source_member(*state, self.limits, self.options)
            if isinstance(choice, Member) or choice.code != "content_unknown":
                break
            describe_wait_by_reasons([choice])
        return state

    def wait_until_healthy(self) -> None:
        """Wait until the cluster is healthy again after a member was stopped for a cold copy.

        :raises Refused: the member has returned without some records, which no wait brings back.
        :raises TimedOut: the cluster is still unhealthy when the step timeout expires.
        """
        for _attempt in self.waiter.poll(POLL_SECONDS):
            _observation, health = self.observe()
            describe_wait_by_reasons(health.reasons)
            if health.healthy:
                return
            for reason in health.reasons:
                if reason.code == "filled_by_snapshot":
                    raise reason.to_error()
        reason = health.reasons[0]
        text = (
            "Timed out waiting for the cluster to become healthy after a member was stopped for a cold copy:"
            f" {reason.code}: {end_sentence(reason.message)}"
        )
        raise TimedOut(text, reason.format_hint())

    def wait_for_caught_up_voter(self) -> tuple[Member, dict[str, int], ObservationWithHealth]:
        """Read each raft group's commit index, then wait until a voting member has applied up to that index.

        Return that member, the commit index of each raft group, and the last observation.

        :raises Refused: the state of raft does not allow a backup.
        :raises TimedOut: no voter caught up in time.
        """
        commit_indexes: dict[str, int] = {}
        for _attempt in self.waiter.poll(POLL_SECONDS):
            state = self.wait_for_stable_raft()
            describe_wait("Waiting for a member to apply all committed raft entries before it is copied.")
            commit_indexes = commit_indexes or commit_index.read_commit_indexes(*state)
            choice = plan.choose_source_member(*state, self.limits, self.options)
            problems = (
                commit_index.list_lagging_groups(choice, commit_indexes)
                if isinstance(choice, Member)
                else [choice]
            )
            if isinstance(choice, Member) and not problems:
                index_text = ", ".join(f"{name} at {index}" for name, index in sorted(commit_indexes.items()))
                self.log(f"commit index at backup start: {index_text}; member {choice.ordinal} has caught up")
                return choice, commit_indexes, state

        text = (
            "Timed out waiting for a member to apply everything that was committed when the backup started:"
            f" {problems[0].code}: {end_sentence(problems[0].message)}"
        )
        raise TimedOut(text, problems[0].format_hint())

    def wait_for_stable_raft(self) -> ObservationWithHealth:
        """Wait until the members of every raft group agree on the leader and on the membership.

        Return the last observation of the cluster, with its health.

        :raises Refused: a problem blocks the backup, and it is permanent or did not end in time.
        """
        for _attempt in self.waiter.poll(
            POLL_SECONDS, min(ELECTION_WAIT_SECONDS, self.waiter.timeout_seconds)
        ):
            observation, health = self.observe()
            describe_wait_by_reasons(health.reasons)
            blockers = commit_index.list_backup_blockers(health)
            if not blockers:
                return observation, health
            persistent = [blocker for blocker in blockers if not get_rule(blocker.code).is_transient]
            if persistent:
                break
        reason = (persistent or blockers)[0]
        raise reason.to_error()


# How often to reread the cluster's records if the copy seems to be missing some. Records that keep changing
# are not required.
MAX_RECORD_REREADS = 3


@dataclass
class MissingRecordChecker:
    """Checks that a volume copy contains all of the cluster's metadata records.

    The cluster's records are read before and after the volume is copied. Every record that exists both times
    must be in the copy. Comparing raft indexes is not enough, because a member that is missing records
    reports the same indexes as a healthy member.
    """

    raft_monitor: RaftMonitor
    expected_records: RecordLists | None = None
    skip_reason: str = ""  # why the copy's records cannot be checked
    session_cutoff: int = 0  # sessions that expire by this Unix time are neither expected nor counted

    def read_records_before_copy(self) -> None:
        """Read the cluster's metadata records, which the volume copy is then expected to contain.

        Call this before the commit indexes are read. A copy that has reached those indexes must then contain
        these records.
        """
        monitor = self.raft_monitor
        if monitor.options.difference:  # no member is a reference, so the copies' records are only counted
            self.expected_records = {}
            return
        state = monitor.wait_for_stable_raft()
        source = plan.choose_source_member(*state, monitor.limits, monitor.options)
        self.expected_records = self._read_member_records(
            state, source, monitor.observer.profile.compared_key_prefixes
        )

    def read_records_after_copy(self, source: Member) -> None:
        """Read the cluster's records again after copying, and stop expecting records that were deleted.

        If the records cannot be read, the copy is not expected to contain any particular record. Any record
        may have been deleted before the copy was taken.
        """
        if self.expected_records:
            self.expected_records = self._drop_deleted_records(self.expected_records, source)

    def count_missing_records(self, source: Member, copy_records: RecordLists) -> int:
        """Return how many of the expected records are missing from the copy."""
        expected = self.expected_records or {}
        missing_count = count_missing_records(expected, copy_records)
        for _reading in range(MAX_RECORD_REREADS):
            still_present = self._drop_deleted_records(expected, source) if missing_count else None
            if still_present is None:
                break
            self.expected_records = expected = still_present
            missing_count = count_missing_records(expected, copy_records)
            sleep(POLL_SECONDS)
        return missing_count

    def _drop_deleted_records(self, expected: RecordLists, source: Member) -> RecordLists | None:
        """Return the expected records that the cluster still has, or None if no member could be read."""
        current = self._read_member_records(self.raft_monitor.observe(), source, expected)
        return None if current is None else intersect_record_lists(expected, current)

    def _read_member_records(
        self, state: ObservationWithHealth, source: Member | Reason, key_prefixes: Iterable[str]
    ) -> RecordLists | None:
        observer = self.raft_monitor.observer
        member = commit_index.choose_reference_member(*state, self.raft_monitor.limits, source)
        if member is None or member.pod is None:
            self.skip_reason = (
                "The volume copy must be compared with a member that has all records, and no member is"
                " known to have them all."
            )
            return None

        self.session_cutoff = max(self.session_cutoff, compute_session_cutoff(observer.kube.now()))
        response = read_member_records(
            observer.kube,
            observer.namespace,
            member.pod.name,
            observer.profile,
            key_prefixes,
            self.session_cutoff,
        )
        if isinstance(response, str):
            self.skip_reason = f"Could not list the records of member {member.ordinal}: {response}"
            return None
        return response
