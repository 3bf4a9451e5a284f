# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The base class of the duties that sync a volume, because the server acknowledges writes without a sync."""

from __future__ import annotations

import contextlib
import threading
import time

from ...server.broker_volume import SYNC_STALLED
from ..duty import Duty, Pod
from .file_sync import FileSync, WritesLost
from .folder_watch import wake, watch_folder

SYNC_SECONDS = 0.1  # a power loss takes the writes of this time, and those during one sync
IDLE_SECONDS = 10.0  # between two rounds without a write


class SyncingDuty(Duty):
    """Runs rounds of ``sync`` in a thread, because a sync can hang. The server keeps serving meanwhile."""

    def __init__(self, pod: Pod, stall_seconds: float = 5) -> None:
        super().__init__(pod)
        self.files = FileSync(pod.settings.data_dir)
        self._stall_seconds = stall_seconds
        self._syncer: threading.Thread | None = None
        self._due_since: float | None = None  # None while the last round has succeeded
        self._has_exited = False

    def sync(self, has_exited: bool) -> None:
        """Run one round. The last round follows the server's exit."""
        raise NotImplementedError

    def distrust_volume(self) -> None:
        """Make the next start check the volume, because writes may be lost."""
        raise NotImplementedError

    def can_rest(self) -> bool:
        """Return whether only a write to the database needs another round."""
        return self.files.has_write_ahead_file() and not self.pod.stopping.is_set()

    def explain_problem(self) -> str:
        """Return why the volume is not safe; empty if it is."""
        due_since = self._due_since
        is_stalled = due_since is not None and time.monotonic() - due_since > self._stall_seconds
        return f"{SYNC_STALLED}: the syncs of the volume fail or hang" if is_stalled else ""

    def tick(self) -> float:
        """Report the state of the syncs."""
        if self._syncer is None:
            self._syncer = self.start_thread(self._keep_syncing)
        if self._syncer.is_alive():  # otherwise, the thread has reported why it has ended
            self.set_problem(self.explain_problem())
        if not self.pod.stopping.wait(self._stall_seconds / 2):
            return 0
        wake(self._syncer)
        return self._stall_seconds / 2

    def finish(self) -> None:
        """Wait for a last round. The server often exits before the next regular one."""
        self._has_exited = True
        if self._syncer:
            wake(self._syncer)
            self._syncer.join(self._stall_seconds)

    def _keep_syncing(self) -> None:
        while True:
            started_at, is_last = time.monotonic(), self._has_exited
            self._due_since = self._due_since or started_at
            # While the writes continue, a watch would only add to the cost of each round.
            watch = (
                contextlib.nullcontext() if self.files.is_busy() else watch_folder(self.files.database_folder)
            )
            with watch as sleep_until_write:
                if not self._run_round(is_last) or is_last:
                    return
                if sleep_until_write and self._due_since is None and self.can_rest():
                    sleep_until_write(IDLE_SECONDS)
            time.sleep(max(0, started_at + SYNC_SECONDS - time.monotonic()))

    def _run_round(self, is_last: bool) -> bool:
        """Return False if the server had to be killed."""
        try:
            self.sync(is_last)
        except WritesLost as error:
            # The server would go on acknowledging writes.
            self.distrust_volume()
            self.set_problem(f"{SYNC_STALLED}: the server is stopped, because a sync has failed: {error}")
            self.pod.kill_server()
            return False
        except OSError:
            pass  # ``tick`` reports the missing syncs
        else:
            self._due_since = None
            self.counters["sync_rounds"] += 1
        return True
