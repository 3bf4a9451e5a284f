# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Record each test as it passes, so that `make test-all` can resume a part that takes hours.

`tests/support/resume.py` is the pytest plugin that reads and writes the record.
"""

import json
import os
from dataclasses import dataclass
from pathlib import Path

from tools.suites.inputs import Digests

VARIABLE = "TEST_RECORD"


@dataclass(frozen=True)
class Record:
    """The on-disk record of which tests a part of `make test-all` has, and which of them have passed."""

    stem: Path  # the files' path without a suffix
    digests: Digests  # of the inputs as they were when the part started
    keeps_earlier: bool  # whether a pass on earlier inputs counts

    @classmethod
    def from_environment(cls) -> "Record | None":
        """Return the record of the part that is running; None outside `make test-all`."""
        if VARIABLE not in os.environ:
            return None
        stem, digests, keeps_earlier = json.loads(os.environ[VARIABLE])
        return cls(Path(stem), Digests(*digests), keeps_earlier)

    def to_environment(self) -> dict[str, str]:
        """Return the variable that `from_environment` reads."""
        return {VARIABLE: json.dumps([str(self.stem), self.digests, self.keeps_earlier])}

    def write_tests(self, tests: list[str]) -> None:
        """Replace the list of the part's tests."""
        write_atomically(self.stem.with_suffix(".tests"), "\n".join(tests))

    def read_tests(self) -> set[str]:
        """Return the part's tests; empty if the part has never started."""
        return set(self._read_lines(".tests"))

    def add_pass(self, test: str) -> None:
        """Record that a test has passed on its current inputs."""
        with self.stem.with_suffix(".passed").open("a") as file:
            file.write(f"{self._get_digest(test)} {test}\n")

    def add_failure(self, test: str, report: str) -> None:
        """Save why a test failed. pytest prints that only at the end, which a killed run never reaches."""
        self._append_section(".failures", test, report)

    def add_figures(self, test: str, figures: list[str]) -> None:
        """Save what a test measured, because a resumed run does not repeat the test."""
        self._append_section(".figures", test, "\n".join(figures))

    def _append_section(self, suffix: str, test: str, text: str) -> None:
        with self.stem.with_suffix(suffix).open("a") as file:
            file.write(f"=== {test} (inputs {self._get_digest(test)})\n{text}\n\n")

    def read_passes(self) -> set[str]:
        """Return the tests that need not run again."""
        lines = (line.partition(" ") for line in self._read_lines(".passed"))
        return {test for digest, _, test in lines if self.keeps_earlier or digest == self._get_digest(test)}

    def _get_digest(self, test: str) -> str:
        return self.digests.by_test_file.get(test.partition("::")[0], self.digests.whole)

    def _read_lines(self, suffix: str) -> list[str]:
        path = self.stem.with_suffix(suffix)
        return path.read_text().splitlines() if path.exists() else []


def write_atomically(path: Path, text: str) -> None:
    """Replace a file so that a killed writer leaves the old or the new text."""
    unfinished = path.with_name(f".{path.name}.{os.getpid()}")
    unfinished.write_text(text)
    unfinished.replace(path)
