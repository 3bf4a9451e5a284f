# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run one build command and report its progress at regular intervals."""

import subprocess
import threading
import time
from collections import deque
from collections.abc import Mapping, Sequence
from pathlib import Path

from testbed.progress import CommandError, format_duration, log_progress

_PROGRESS_INTERVAL_SECONDS = 10
_ERROR_TAIL_LINES = 15


def is_compiled_package_line(line: str) -> bool:
    """Return whether a line of `go build -v` or `cargo build` output names a compiled package."""
    words = line.split()
    return words[:1] == ["Compiling"] or (len(words) == 1 and not line.startswith("#"))


class _BuildOutputReader(threading.Thread):
    """A thread that counts the packages in a build's output and keeps the last lines for error messages."""

    def __init__(self, process: "subprocess.Popen[str]") -> None:
        super().__init__(daemon=True)
        self._process = process
        self.package_count = 0
        self.last_lines: deque[str] = deque(maxlen=_ERROR_TAIL_LINES)

    def run(self) -> None:
        assert self._process.stdout is not None
        for line in self._process.stdout:
            self.last_lines.append(line)
            self.package_count += is_compiled_package_line(line)


def run_build(title: str, command: Sequence[str], folder: Path, env: Mapping[str, str]) -> float:
    """Run a build in ``folder`` and return its duration in seconds. Show its output only if it fails."""
    start_time = time.monotonic()
    log_progress(f"building {title}")
    with subprocess.Popen(
        command,
        cwd=folder,
        env=env,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as process:
        reader = _BuildOutputReader(process)
        reader.start()
        while reader.is_alive():
            reader.join(_PROGRESS_INTERVAL_SECONDS)
            if reader.is_alive():
                log_progress(
                    f"building {title} ... {format_duration(time.monotonic() - start_time)},"
                    f" {reader.package_count} packages"
                )
    if process.returncode:
        raise CommandError(f"Building {title} failed:\n{''.join(reader.last_lines)}")
    return time.monotonic() - start_time
