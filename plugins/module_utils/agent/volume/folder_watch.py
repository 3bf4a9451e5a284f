# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets a thread sleep until a file in a folder changes. inotify would need ctypes, so this uses dnotify."""

from __future__ import annotations

import contextlib
import fcntl
import os
import signal
import struct
import threading
from collections.abc import Callable, Iterator

POLL_SECONDS = 0.1  # where the folder cannot be watched
_SIGNAL = signal.SIGURG  # ignored by every thread that does not wait for it
_F_SETOWN_EX, _F_OWNER_TID = 15, 0


@contextlib.contextmanager
def watch_folder(folder: str) -> Iterator[Callable[[float], object]]:
    """Yield a function that sleeps for at most some seconds, and not at all after a change in this block.

    The function may return without a change. That is the rule if the folder is missing, or under gVisor.
    """
    signal.pthread_sigmask(signal.SIG_BLOCK, [_SIGNAL])
    with contextlib.ExitStack() as stack:
        is_watched = False
        with contextlib.suppress(OSError):
            descriptor = os.open(folder, os.O_RDONLY | os.O_DIRECTORY)
            stack.callback(os.close, descriptor)
            fcntl.fcntl(descriptor, _F_SETOWN_EX, struct.pack("ii", _F_OWNER_TID, threading.get_native_id()))
            fcntl.fcntl(descriptor, fcntl.F_SETSIG, _SIGNAL)
            fcntl.fcntl(descriptor, fcntl.F_NOTIFY, fcntl.DN_MODIFY | fcntl.DN_CREATE | fcntl.DN_DELETE)
            is_watched = True
        yield lambda seconds: signal.sigtimedwait(
            [_SIGNAL], seconds if is_watched else min(seconds, POLL_SECONDS)
        )


def wake(thread: threading.Thread) -> None:
    """End a thread's current or next sleep in ``watch_folder``."""
    if thread.ident and thread.is_alive():
        with contextlib.suppress(ProcessLookupError):
            signal.pthread_kill(thread.ident, _SIGNAL)
