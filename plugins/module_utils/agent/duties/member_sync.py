# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Limits what a power loss takes of a member's records, and keeps the members' logs equal afterwards.

The raft log, the vote, the records and the MQTT shards are in one RocksDB, with one sequence of write-ahead
files. So a power loss leaves the state of an earlier moment. The raft snapshot's files are outside RocksDB,
and need no sync: after a power loss, the server builds another snapshot.
"""

from __future__ import annotations

import contextlib
import os
import pathlib
import time

from ...server.duties import MEMBER_SYNC
from ..duty import Pod
from ..rules.member_sync import explain_wait
from ..stopped_member import StoppedMember
from ..volume.syncing_duty import SyncingDuty

MARK_PREFIX = ".unsynced."


class MemberSync(SyncingDuty):
    """A mark is on the volume from the server's start until the sync after its exit.

    The mark has the pod's name, so it does not count on another member's copy. A second mark in the pod's
    memory shows that only the container has ended, which loses no write.
    """

    name = MEMBER_SYNC
    is_required = True  # a leader that starts unchecked can leave the members with different records

    def __init__(self, pod: Pod, stall_seconds: float = 5) -> None:
        super().__init__(pod, stall_seconds)
        self._mark = pathlib.Path(pod.settings.data_dir, MARK_PREFIX + os.uname().nodename)
        self._memory_mark = pathlib.Path(pod.settings.memory_dir, self._mark.name)
        self._is_mark_synced = False

    def prepare(self) -> None:
        if self._mark.exists() and not self._memory_mark.exists():
            self.log(
                "the last stop was not clean, so the raft log is compared with those of the other members"
            )
            self._wait_for_longer_logs()
        with contextlib.suppress(OSError):  # the probes report a volume that is full or read-only
            self._mark.touch()
            self._memory_mark.touch()
            for other in set(self._mark.parent.glob(f"{MARK_PREFIX}*")) - {self._mark}:
                other.unlink()

    def sync(self, has_exited: bool) -> None:
        if has_exited:
            self.files.sync_all()
            self._mark.unlink(missing_ok=True)
        elif not self._is_mark_synced:
            self.files.sync_all()
            self._is_mark_synced = True
        elif not self.files.is_unchanged():
            self.files.sync_database()

    def finish(self) -> None:
        self.distrust_volume()  # unless the last sync works, and removes the volume's mark
        super().finish()

    def distrust_volume(self) -> None:
        self._memory_mark.unlink(missing_ok=True)

    def _wait_for_longer_logs(self) -> None:
        with StoppedMember(self) as member:
            stored, started_at = member.read_stored_status(), time.monotonic()
            while explain_wait(member.id, stored, {}, 0):  # only a leader has to ask
                peers = member.read_peers()
                cause = explain_wait(member.id, stored, peers, time.monotonic() - started_at)
                if not cause:
                    return
                member.wait(cause, peers)
