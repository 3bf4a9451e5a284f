# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Limits what a power loss takes, and keeps the broker from skipping or overwriting messages after a loss."""

from __future__ import annotations

import time

from ...server.broker_volume import HELD, HOLD_KEY, VOLUME_DELETED
from ...server.duties import LOST_WRITES
from ..duty import Pod
from ..leaders import Leaders
from ..rules.raft_status import METADATA
from ..volume.offset_check import move_offsets
from ..volume.shard_check import ShardCheck
from ..volume.start_token import StartToken
from ..volume.syncing_duty import SyncingDuty
from ..volume_state import is_deleted

OFFSETS_SECONDS = 0.3  # for the last consumer offsets, which the server stores every 0.02 seconds


class LostWrites(SyncingDuty):
    """Checks the volume before the server starts, and syncs the volume while the server runs."""

    name = LOST_WRITES
    is_required = True  # with an unchecked offset or shard, subscribers skip acknowledged messages
    _shards: ShardCheck  # set by ``prepare``, like ``_leaders``
    _leaders: Leaders

    def __init__(self, pod: Pod, stall_seconds: float = 5, record_seconds: float = 10) -> None:
        super().__init__(pod, stall_seconds)
        self._record_seconds = record_seconds
        self._token = StartToken(pod.settings)
        self._has_listened = self._is_deleted = self._is_marked = self._is_held = False

    def prepare(self) -> None:
        """Check the volume. This waits for the members, without which the server could not start either."""
        leaders = self._leaders = Leaders.from_config(self.pod.settings.config_file)
        shards = ShardCheck(self, leaders, self._token.memory_folder)
        has_all_writes = self.retry(lambda: self._token.has_previous(leaders.find(METADATA)))
        self.retry(lambda: self._token.store(leaders.find(METADATA)))
        self.retry(self._read_hold)
        checks_all = not has_all_writes or shards.has_damaged_shards()
        ends = shards.prepare(checks_all)
        if checks_all and ends.topics:
            self.log("the last stop was not clean, so the consumer offsets are compared with the volume")
            self.retry(lambda: move_offsets(self, leaders, ends))
        self._token.validate()
        self._shards = shards

    def admit(self) -> None:
        """Restart a server that has emptied a shard, which would otherwise happen at every start.

        Then wait while a restore can be rolled back, which would lose the clients' messages.
        """
        self.wait_for_port(self.pod.settings.mqtt_port)
        if not self._shards.confirm():
            self.log(
                "the server has emptied a shard without stored offsets, and restarts to repair the shard"
            )
            self.pod.kill_server()
            while True:
                self.wait("starting: the server restarts to repair a shard", 1)
        self.start_thread(self._shards.keep_recording, self._record_seconds)
        while self._is_held:
            self.wait("starting: a restore is still verifying the members", 0.1)
            self.retry(self._read_hold)

    def _read_hold(self) -> None:
        self._is_held = self._leaders.find(METADATA).read_key(HOLD_KEY) == HELD

    def explain_problem(self) -> str:
        if self._is_deleted:
            return f"{VOLUME_DELETED}: the data folder has been deleted"
        return super().explain_problem()

    def distrust_volume(self) -> None:
        self._token.withdraw()

    def can_rest(self) -> bool:
        return self._has_listened and super().can_rest()

    def sync(self, has_exited: bool) -> None:
        pod, settings = self.pod, self.pod.settings
        # A start that never opens the MQTT port leaves no token. Such a server may have missed the creation
        # of the shard for retained messages, which the next start then prepares.
        if not self._has_listened and pod.is_listening(settings.mqtt_port):
            self._has_listened = True
            self._token.mark_running()
        # The server closes its MQTT port and stops delivering as soon as it gets SIGTERM.
        # The port of a server that is still starting is closed too.
        is_stopping = self._has_listened and pod.stopping.is_set() and not self._is_marked
        has_stopped = is_stopping and (has_exited or not pod.is_listening(settings.mqtt_port))
        if not has_stopped and self.files.is_unchanged():
            return
        self._is_deleted = is_deleted(settings.data_dir)
        self.files.sync_database()
        if has_stopped:
            self.files.sync_all()
            self._token.mark_clean_stop()
            self._is_marked = True
            self.start_thread(self._cut_stop_short)

    def _cut_stop_short(self) -> None:
        """Kill the server, which has closed its MQTT port and would idle for ten more seconds."""
        time.sleep(OFFSETS_SECONDS)
        self.pod.is_stop_complete = True
        self.pod.kill_server()
