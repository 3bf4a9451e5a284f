# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Let only one `make demo` or `make test` run on a machine, because each may remove the test cluster."""

import fcntl
import os
from pathlib import Path

from testbed.progress import CommandError

LOCK_FILE = Path("/run/robustmq-testbed.lock")


def reserve_machine(command: str) -> None:
    """Lock the machine until this process ends in any way. The lock survives an exec.

    :param command: what the user has typed, for the message that a second command gets.
    :raises CommandError: another process has the lock.
    """
    lock = os.open(LOCK_FILE, os.O_RDWR | os.O_CREAT, 0o600)
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        owner = LOCK_FILE.read_text() or "Another command"
        os.close(lock)
        raise CommandError(
            f"{owner} is already using this machine's test cluster. Nothing was changed."
            " Wait until that command ends, or stop it."
        ) from None
    LOCK_FILE.write_text(f"`{command}` (PID {os.getpid()})")
    os.set_inheritable(lock, True)  # subprocess still closes it, so no daemon keeps the lock
