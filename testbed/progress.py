# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Progress output, polling with a timeout, and the error that the command line reports."""

import math
import os
import time
from collections.abc import Callable

from testbed import paths

TIMEOUT_SCALE_VARIABLE = "PC_TESTBED_TIMEOUT_SCALE"
_START_TIME = time.monotonic()


class CommandError(Exception):
    """An expected error. The command line prints its message without a traceback."""


def format_duration(seconds: float) -> str:
    """Format a duration as MM:SS."""
    return f"{int(seconds) // 60:02d}:{int(seconds) % 60:02d}"


def log_progress(text: str) -> None:
    """Print a progress line, prefixed with the seconds since the command started."""
    print(f"[{time.monotonic() - _START_TIME:6.1f}s] {text}", flush=True)


def scale_timeout(seconds: float) -> float:
    """Return a timeout, multiplied by the factor that the user has set for a slow machine.

    :raises CommandError: the factor is not a number, or is less than 1.
    """
    text = os.environ.get(TIMEOUT_SCALE_VARIABLE) or "1"
    try:
        factor = float(text)
    except ValueError:
        factor = 0
    if not 1 <= factor < math.inf:
        raise CommandError(f"{TIMEOUT_SCALE_VARIABLE} is {text!r}. Set a number of 1 or more, such as 10.")
    return seconds * factor


def wait_for(
    description: str, condition: Callable[[], bool], timeout_seconds: float, poll_seconds: float = 0.1
) -> None:
    """Poll until ``condition`` returns True.

    :param description: what is being waited for, used in the error message.
    :raises CommandError: the timeout expired.
    """
    timeout_seconds = scale_timeout(timeout_seconds)
    deadline = time.monotonic() + timeout_seconds
    while not condition():
        if time.monotonic() > deadline:
            raise CommandError(
                f"Timed out after {timeout_seconds:.0f} s waiting for {description}."
                f" See the logs in {paths.LOGS_DIR}. On a slow machine, raise {TIMEOUT_SCALE_VARIABLE}."
            )
        time.sleep(scale_timeout(poll_seconds))
