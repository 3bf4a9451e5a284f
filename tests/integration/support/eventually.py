# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Poll until a condition is true, and report the last value on a timeout."""

from __future__ import annotations

import pprint
import resource
import time
import typing as t
from collections.abc import Callable

T = t.TypeVar("T")
MAX_PAUSE_SECONDS = 0.5


def wait_until(
    poll: Callable[[], T],
    accept: Callable[[T], t.Any] = bool,
    seconds: float = 60,
    pause: float = 0.1,
    message: str = "",
) -> T:
    """Call ``poll`` until ``accept`` is true for its result, and return that result.

    On a timeout, fail with ``message`` or else with the last result. An expensive ``poll``, such as a health
    check, is called less often, because it would slow down the cluster.
    """
    deadline, cpu = time.monotonic() + seconds, _read_cpu_seconds()
    while not accept(value := poll()):
        assert time.monotonic() < deadline, message or pprint.pformat(value)[-3000:]
        time.sleep(max(pause, min(6 * (_read_cpu_seconds() - cpu), MAX_PAUSE_SECONDS)))
        cpu = _read_cpu_seconds()
    return value


def _read_cpu_seconds() -> float:
    """Return the processor time of this thread and of the commands that have ended, such as kubectl."""
    commands = resource.getrusage(resource.RUSAGE_CHILDREN)
    return time.thread_time() + commands.ru_utime + commands.ru_stime
