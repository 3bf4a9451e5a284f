# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Limits what a power loss takes, and keeps the broker from skipping or overwriting messages after a loss."""

from __future__ import annotations

import threading
import time

from ...server.broker_volume import SYNC_STALLED, VOLUME_DELETED
from ...server.duties import LOST_WRITES
from ..duty import Duty, Pod
from ..leaders import METADATA, Leaders
from ..supervisor import start_thread
from ..volume.file_sync import FileSync, WritesLost
from ..volume.offset_check import move_offsets
from ..volume.shard_check import ShardCheck
from ..volume.start_token import StartToken
from ..volume_state import is_deleted

# The server acknowledges a message before it is on disk. A power loss takes this time, and that of one sync.
SYNC_SECONDS = 0.1


class LostWrites(Duty):
    """Checks the volume before the server starts, and syncs the volume while the server runs."""

    name = LOST_WRITES

    def __init__(self, pod: Pod, stall_seconds: float = 5, record_seconds: float = 10) -> None:
        super().__init__(pod)
        self._stall_seconds, self._record_seconds = stall_seconds, record_seconds
        self._token, self._files = StartToken(pod.settings), FileSync(pod.settings.data_dir)
        self._shards: ShardCheck | None = None
        self._syncer: threading.Thread | None = None
        self._synced_at = 0.0
        self._has_listened = self._has_exited = self._is_deleted = self._is_marked = False

    def prepare(self) -> None:
        """Check the volume. This waits for the members, without which the server could not start either."""
        leaders = Leaders.from_config(self.pod.settings.config_file)
        shards = ShardCheck(self, leaders, self._token.memory_folder)
        has_all_writes = self.retry(lambda: self._token.has_previous(leaders.find(METADATA)))
        self.retry(lambda: self._token.store(leaders.find(METADATA)))
        checks_all = not has_all_writes or shards.has_damaged_shards()
        ends = shards.prepare(checks_all)
        if checks_all and ends.topics:
            self.log("the last stop was not clean, so the consumer offsets are compared with the volume")
            self.retry(lambda: move_offsets(self, leaders, ends))
        self._token.validate()
        self._shards = shards

    def admit(self) -> None:
        """Restart a server that has emptied a shard, which would otherwise happen at every start."""
        if self._shards is None:
            return
        self.wait_for_port(self.pod.settings.mqtt_port)
        if not self._shards.confirm():
            self.log(
                "the server has emptied a shard without stored offsets, and restarts to repair the shard"
            )
            self.pod.kill_server()
            while True:
                self.wait("starting: the server restarts to repair a shard", 1)
        start_thread(self._shards.keep_recording, self._record_seconds)

    def tick(self) -> float:
        """Report the state of the syncs. They have their own thread, because a sync can hang."""
        if self._syncer is None:
            self._synced_at = time.monotonic()
            self._syncer = start_thread(self._keep_syncing)
        if self._is_deleted:
            self.set_problem(f"{VOLUME_DELETED}: the data folder has been deleted")
        elif time.monotonic() - self._synced_at > self._stall_seconds:
            self.set_problem(f"{SYNC_STALLED}: the syncs of the volume fail or hang")
        elif self.problem.startswith((VOLUME_DELETED, SYNC_STALLED)):
            self.set_problem("")
        return self._stall_seconds / 2

    def finish(self) -> None:
        """Wait for a last sync. The server often exits before the next regular one."""
        self._has_exited = True
        if self._syncer:
            self._syncer.join(self._stall_seconds)

    def _keep_syncing(self) -> None:
        is_last = False
        while not is_last:
            started_at, is_last = time.monotonic(), self._has_exited
            try:
                self._sync(is_last)
            except WritesLost as error:
                # The server would go on acknowledging messages. It starts again only if it can sync.
                self._token.withdraw()
                self.set_problem(f"{SYNC_STALLED}: the server is stopped, because a sync has failed: {error}")
                self.pod.kill_server()
                return
            except OSError:
                pass  # ``tick`` reports the missing syncs
            else:
                self._synced_at = time.monotonic()
                self.counters["sync_rounds"] += 1
            if not is_last:
                time.sleep(max(0, started_at + SYNC_SECONDS - time.monotonic()))

    def _sync(self, has_exited: bool) -> None:
        pod, settings = self.pod, self.pod.settings
        # A start that never opens the MQTT port leaves no token. Such a server may have missed the creation
        # of the shard for retained messages, which the next start then prepares.
        if not self._has_listened and pod.is_listening(settings.mqtt_port):
            self._has_listened = True
            self._token.mark_running()
        # The server is usually killed before it has exited, but it closes its MQTT port and stops delivering
        # as soon as it gets SIGTERM. The port of a server that is still starting is closed too.
        is_stopping = self._has_listened and pod.stopping.is_set() and not self._is_marked
        has_stopped = is_stopping and (has_exited or not pod.is_listening(settings.mqtt_port))
        if not has_stopped and self._files.is_unchanged():
            return
        self._is_deleted = is_deleted(settings.data_dir)
        self._files.sync_messages()
        if has_stopped:
            self._files.sync_all()
            self._token.mark_clean_stop()
            self._is_marked = True
