# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster of a long run, which keeps the output of every playbook and counts the failures."""

from __future__ import annotations

import json
import pathlib
import time
import typing as t
from dataclasses import dataclass, field

from tests.bench.long_run_tally import Tally
from tests.integration.support.cluster import NAME, PlaybookResult
from tests.real.support.members import RealCluster


@dataclass
class RecordedCluster(RealCluster):
    """A cluster whose playbooks leave their output in ``folder``, and their outcome in ``tally``."""

    folder: pathlib.Path = pathlib.Path()
    tally: Tally = field(default_factory=Tally)
    file_count: int = 0

    def log(self, line: str) -> None:
        """Print a line with the time, and add it to ``run.log``."""
        line = f"{time.strftime('%H:%M:%S')} {line}"
        print(line, flush=True)
        with (self.folder / "run.log").open("a") as log:
            log.write(f"{line}\n")

    def reserve_path(self, name: str) -> pathlib.Path:
        """Return a new path in the folder. The names sort by time."""
        self.file_count += 1
        return self.folder / f"{self.file_count:03}-{name}"

    def play(
        self, playbook: str, *flags: str, quick: bool = False, true_code: str = "", **variables: t.Any
    ) -> PlaybookResult:
        """Run a playbook with default variables. ``true_code`` is passed to ``Tally.record_playbook``."""
        start, path = time.monotonic(), self.reserve_path(f"{playbook}.log")
        run = super().play(playbook, *flags, quick=quick, **variables)
        path.write_text(run.output)
        path.with_suffix(".json").write_text(json.dumps(run.tasks, indent=1))
        command = " ".join([playbook, *(f"{name}={value}" for name, value in variables.items())])
        self.log(f"  {command}: {'FAILED' if run.exit_code else 'ok'} in {time.monotonic() - start:.0f} s")
        for line in self.tally.record_playbook(playbook, run, str(path), true_code):
            self.log(f"  {line}")
        return run

    def refresh_ordinals(self) -> None:
        """Take the number of members from the StatefulSet."""
        self.ordinals = tuple(range(1, self.get("statefulset", NAME)["spec"]["replicas"] + 1))
