# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waiting for something to become true, with what was seen last where it never does."""

from __future__ import annotations

import pprint
import resource
import time
import typing as t

T = t.TypeVar("T")
MAX_PAUSE_SECONDS = 0.5  # seconds


def wait_until(
    poll: t.Callable[[], T],
    accept: t.Callable[[T], t.Any] = bool,
    seconds: float = 60,
    pause: float = 0.1,
    message: str = "",
) -> T:
    """Return the first answer that is ``true``. On a timeout, fail with ``what`` or with the last answer.

    An expensive question, such as a health check, is asked less often: it would slow down the cluster.
    """
    end, cpu = time.monotonic() + seconds, _read_cpu_seconds()
    while not accept(found := poll()):
        assert time.monotonic() < end, message or pprint.pformat(found)[-3000:]
        time.sleep(max(pause, min(6 * (_read_cpu_seconds() - cpu), MAX_PAUSE_SECONDS)))
        cpu = _read_cpu_seconds()
    return found


def _read_cpu_seconds() -> float:
    """Return the processor time of this thread and of the commands that have ended, such as kubectl."""
    commands = resource.getrusage(resource.RUSAGE_CHILDREN)
    return time.thread_time() + commands.ru_utime + commands.ru_stime
