# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Progress output for the tools. It goes to stderr, because stdout is reserved for results."""

import subprocess
import sys
import time
from collections.abc import Mapping
from pathlib import Path

_STARTED = time.monotonic()
_HEARTBEAT_SECONDS = 10


class ToolError(Exception):
    """An error that the user must fix. It is shown without a traceback."""


def log_progress(text: str) -> None:
    """Print a line to stderr, prefixed with the seconds since the tool started."""
    print(f"[{time.monotonic() - _STARTED:5.0f} s] {text}", file=sys.stderr, flush=True)


def format_duration(seconds: float) -> str:
    """Return a duration as ``MM:SS``."""
    return f"{int(seconds) // 60:02}:{int(seconds) % 60:02}"


def run_quietly(
    command: list[str],
    description: str,
    log_file: Path,
    folder: Path | None = None,
    environment: Mapping[str, str] | None = None,
) -> None:
    """Run a command with its output in a log file, and print a progress line every 10 seconds.

    :raises ToolError: the command failed. The message includes the last 20 lines of the log.
    """
    with open(log_file, "wb") as output:
        process = subprocess.Popen(
            command,
            cwd=folder,
            env=environment,
            stdout=output,
            stderr=subprocess.STDOUT,
            stdin=subprocess.DEVNULL,
        )
        while True:
            try:
                exit_code = process.wait(_HEARTBEAT_SECONDS)
                break
            except subprocess.TimeoutExpired:
                log_progress(f"{description} ...")
            except BaseException:
                process.kill()
                raise
    if exit_code != 0:
        tail = "\n".join(log_file.read_text(errors="replace").splitlines()[-20:])
        raise ToolError(
            f"Step '{description}' failed. The full output is in {log_file} and ends with:\n{tail}"
        )
