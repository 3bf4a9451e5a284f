# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of a long run's events, and the counts with which the run ends. This module does no I/O."""

from __future__ import annotations

import collections
import itertools
import random
import typing as t
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field

from tests.integration.support.cluster import PlaybookResult


def choose_events(names: Sequence[str], seed: int, rounds: int | None) -> Iterator[str]:
    """Yield rounds in which each event occurs once, in a random order. None means rounds without end."""
    dice = random.Random(seed)
    for _round in itertools.islice(itertools.count(), rounds):
        yield from dice.sample(sorted(names), len(names))


def list_failure_codes(run: PlaybookResult) -> list[str]:
    """Return the reason codes of a failed playbook; empty if it gives none."""
    codes = []
    for task in run.tasks:
        if task.get("failed"):
            codes += [task.get("reason"), *(each["reason"] for each in task.get("refusals") or ())]
            codes += [each["code"] for each in task.get("reasons") or ()]
    return sorted(set(filter(None, codes)))


def read_warnings(run: PlaybookResult) -> dict[str, str]:
    """Return a playbook's warnings by reason code. A warning without a code goes by its first words."""
    warnings: dict[str, str] = {}
    for task in run.tasks:
        for each in (*(task.get("concerns") or ()), *((task.get("receipt") or {}).get("concerns") or ())):
            if isinstance(each, str):
                words = [word for word in each.split() if not any(map(str.isdecimal, word))]
                warnings.setdefault(" ".join(words[:6]), each)
            else:
                warnings.setdefault(each["code"], each["message"])
    return warnings


class Finding(t.NamedTuple):
    """A failed playbook, a warning or another problem, and the file that shows it."""

    subject: str
    path: str

    def __str__(self) -> str:
        return f"{self.subject} ({self.path})"


@dataclass
class Tally:
    """What has happened so far."""

    events: collections.Counter[str] = field(default_factory=collections.Counter)
    status_runs: int = 0
    failed_status: list[Finding] = field(default_factory=list)
    failed_operations: list[Finding] = field(default_factory=list)
    true_alarms: list[Finding] = field(default_factory=list)  # failures whose cause the run has confirmed
    unplanned_restarts: list[Finding] = field(default_factory=list)
    problems: list[Finding] = field(default_factory=list)  # an event broke off, or there was no recovery
    first_warnings: set[str] | None = None  # of the first ``status``; None before it
    new_warnings: dict[str, list[Finding]] = field(default_factory=dict)

    @property
    def alarm_count(self) -> int:
        """The number of findings that fail the run."""
        return len(self.failed_status) + len(self.failed_operations) + len(self.problems)

    def record_playbook(
        self, playbook: str, run: PlaybookResult, path: str, true_code: str = ""
    ) -> list[str]:
        """Count a playbook's run, and return a line for its failure and for each warning that is new.

        :param true_code: the reason code with which this playbook is right to refuse.
        """
        lines, warnings = [], read_warnings(run)
        self.status_runs += playbook == "status"
        if run.exit_code:
            codes = list_failure_codes(run)
            finding = Finding(f"{playbook}: {', '.join(codes) or 'no reason code'}", path)
            if codes == [true_code]:
                self.true_alarms.append(finding)
            else:
                (self.failed_status if playbook == "status" else self.failed_operations).append(finding)
            lines.append(f"{'true refusal' if codes == [true_code] else 'ALARM'}: {finding}")
        if self.first_warnings is None:
            self.first_warnings = set(warnings)
        for name in sorted(warnings.keys() - self.first_warnings):
            findings = self.new_warnings.setdefault(name, [])
            findings.append(Finding(warnings[name], path))
            lines += [f"new warning {name}: {findings[0]}"] if len(findings) == 1 else []
        return lines

    def confirm_failed_status(self) -> None:
        """Count the latest failure of ``status`` as a true alarm."""
        self.true_alarms.append(self.failed_status.pop())

    def format_counts(self) -> list[str]:
        """Return the lines of the final report."""
        kinds = ", ".join(f"{name} {count}" for name, count in sorted(self.events.items()))
        lines = [f"events: {self.events.total()} ({kinds})"]
        for title, findings in (
            (f"failed runs of status, out of {self.status_runs}", self.failed_status),
            ("refused or failed operations", self.failed_operations),
            ("true alarms and refusals", self.true_alarms),
            ("restarts of a server that no event caused", self.unplanned_restarts),
            ("events that broke off, or after which the cluster did not recover", self.problems),
        ):
            lines += [f"{title}: {len(findings)}", *(f"  {finding}" for finding in findings)]
        lines.append(f"new warnings: {len(self.new_warnings)}")
        lines += [
            f"  {name}, {len(each)} times: {each[0]}" for name, each in sorted(self.new_warnings.items())
        ]
        return lines
