# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps RobustMQ 0.4 from purging raft log entries that a member needs.

The server purges a group's log only at the end of a snapshot build, after it has written the snapshot's ID to
a pointer file. This duty makes that file a FIFO. Each build thus waits until the duty reads the ID, which it
does once all members have caught up. docs/design.md has the reasons for the details.
"""

from __future__ import annotations

import contextlib
import errno
import itertools
import os
import pathlib
import socket
import time

from ...server.duties import LOG_HOLD
from ...server.log_hold import REQUEST_KEY, HoldLimits
from ..duty import Duty, Pod, describe_error
from ..grpc import CallFailed, Endpoint
from ..peers import read_peers, read_status
from ..rules.log_hold import GROUPS, Hold, is_requested
from ..rules.raft_status import list_peers
from ..snapshot_pointer import SnapshotPointer

TURN_SECONDS, CHECK_SECONDS = 1.0, 4.0


class LogHold(Duty):
    """``tick`` decides, and a thread for each raft group serves the FIFOs.

    Those threads call no server. They end the hold if ``tick`` stops deciding, or if their own work fails.
    """

    name = LOG_HOLD
    is_required = False  # the member's vote matters more, and ``record-guard`` stops a peer that gets a gap

    def __init__(self, pod: Pod, **limits: int) -> None:
        super().__init__(pod)
        self._snapshots = pathlib.Path(pod.settings.data_dir, "_snapshot").absolute()
        memory = pathlib.Path(pod.settings.memory_dir).absolute()
        self._holds = [Hold(group, HoldLimits(**limits), self.log) for group in GROUPS]
        self._pointers = [SnapshotPointer(self._snapshots, memory, group) for group in GROUPS]
        self._is_on = self._has_seen_port = False

    def prepare(self) -> None:
        try:
            for pointer in self._pointers:
                pointer.create()
        except OSError as error:
            self.set_problem(f"off, because its files could not be created: {error}")
            for pointer in self._pointers:
                with contextlib.suppress(OSError):
                    pointer.restore()
            return
        self._is_on = True
        for hold, pointer in zip(self._holds, self._pointers):
            # Without a snapshot, the server may build one while it starts. That build must not wait.
            has_snapshot = bool(pointer.find_snapshot_id())
            self.start_thread(self._serve, hold, pointer, has_snapshot)  # before its FIFO is in use
            if has_snapshot:
                pointer.lead_to_fifo(0)

    def tick(self) -> float | None:
        if not self._has_seen_port:  # reading the write-ahead files can take minutes
            self.wait_for_port(self.pod.settings.grpc_port, 0.2)
            self._has_seen_port = True
            if not self._is_on:
                return None
            self.start_thread(self._finish_builds_at_exit)
        member = self.pod.connect(self.pod.settings.grpc_port)
        own, volume = read_status(member), os.statvfs(self._snapshots)
        free_percent = 100 * volume.f_bavail / volume.f_blocks if volume.f_blocks else 100
        if due := [hold for hold in self._holds if hold.check(own, free_percent)]:
            # A new member is not in raft yet while its volume is cloned. The key holds the log for it.
            expected = len(list_peers(own)) + _is_hold_requested(member)
            peers = read_peers(own).values()
            for hold in due:
                hold.compare(own, peers, expected, time.monotonic())
        return CHECK_SECONDS if own else TURN_SECONDS

    def _serve(self, hold: Hold, pointer: SnapshotPointer, has_snapshot: bool) -> None:
        try:
            while has_snapshot and not (hold.has_answered or pointer.answer_reader(0)):
                time.sleep(0.01)  # the starting server reads its pointer once
            for index in itertools.cycle((1, 0)):
                time.sleep(TURN_SECONDS)
                self._serve_fifo(hold, pointer, index)
                if hold.is_ended:
                    pointer.lead_to_file()
                elif has_snapshot or hold.has_answered:
                    pointer.lead_to_fifo(index)
        except Exception as error:
            self.set_problem(f"off for raft group {hold.group}: {describe_error(error)}")
        self._holds = [each for each in self._holds if each is not hold]
        # The server may still wait at a FIFO, or even reach one if the volume's link cannot be replaced.
        for index in itertools.cycle((0, 1)):
            with contextlib.suppress(OSError):
                pointer.restore()
            time.sleep(TURN_SECONDS)
            with contextlib.suppress(OSError):
                if not pointer.answer_reader(index):
                    pointer.finish_build(index)

    def _serve_fifo(self, hold: Hold, pointer: SnapshotPointer, index: int) -> None:
        """Serve the FIFO to which the pointer has not led for a turn, so the server cannot open it now."""
        if self._has_seen_port:
            hold.count_turn()
        if pointer.answer_reader(index):  # a leader reads the pointer only because it must send a snapshot
            hold.end("a member needs entries that were already purged")
        elif (hold.may_finish or hold.is_ended) and pointer.finish_build(index):
            hold.count_finished_build()
            self.counters["builds_finished"] += 1

    def _finish_builds_at_exit(self) -> None:
        """Keep a waiting build from delaying the server's exit by 20 s. Raft stops when the port closes."""
        while True:
            with contextlib.suppress(OSError), socket.socket() as connection:
                if connection.connect_ex(("127.0.0.1", self.pod.settings.grpc_port)) == errno.ECONNREFUSED:
                    for pointer, index in itertools.product(self._pointers, (0, 1)):
                        pointer.finish_build(index)
                while connection.recv(4096):  # returns nothing when the server closes the connection
                    pass
            time.sleep(0.05)


def _is_hold_requested(member: Endpoint) -> bool:
    try:
        return is_requested(member.read_key(REQUEST_KEY), time.time())
    except CallFailed:
        return True
