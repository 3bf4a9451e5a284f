# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a member that is missing records stopped, for as long as the other members have a quorum.

A raft snapshot of RobustMQ 0.4 restores no records, so a member that needs one has a gap for good. The broker
reads from the first member whose port is open, and replaces every session that this member does not have.

The member keeps running if the members store MQTT topics, whose messages would be lost while it is stopped.
"""

from __future__ import annotations

import contextlib
import pathlib
import time

from ...server import engine_role
from ...server.duties import RECORD_GUARD
from ...server.missing_records import format_problem
from ..duty import Duty, Pod
from ..grpc import CallFailed, Endpoint
from ..leaders import Leaders
from ..peers import read_peers, read_status
from ..record_marks import RecordMarks
from ..rules import record_guard as rules
from ..rules.member_probes import explain_lag, find_targets
from ..rules.raft_status import METADATA, Status, get_applied, get_log_ends, get_own_id, list_peers
from ..stopped_member import StoppedMember
from ..volume.folder_watch import watch_folder

PEER_SECONDS = 3.0  # a new pod's network can block its first calls
CHECK_SECONDS, HURRY_SECONDS = 5.0, 0.05
IDLE_FACTOR = 4  # the checks of a member that has applied nothing are this much rarer
CATCH_UP_SECONDS = 2.0
# The key is a mark's name. A restore checks the keys by their first character, and no other key has the dot.
ACCEPTED = "accepted"


class RecordGuard(Duty):
    """Checks before the start whether the member would need a snapshot, and later whether it has got one.

    A restore can give a marked volume to all members, whose records then agree. The other members find the
    mark, and store its name as a raft key. That key ends the mark on the member that it names.
    """

    name = RECORD_GUARD
    is_required = True  # the member would make the broker replace sessions

    def __init__(self, pod: Pod) -> None:
        super().__init__(pod)
        self._marks = RecordMarks(pod.settings.data_dir)
        self._snapshots = pathlib.Path(pod.settings.data_dir, "_snapshot")
        self._quorum_since: float | None = None
        self._targets: dict[str, int] = {}
        self._applied: dict[str, int] = {}  # at the last check

    def prepare(self) -> None:
        if self._marks.checked or self._marks.list_own():
            with StoppedMember(self) as member:
                if not self._marks.list_own():
                    self._mark_purged_entries(member)
                self._wait_while_others_have_quorum(member)

    def tick(self) -> float:
        member = self.pod.connect(self.pod.settings.grpc_port)
        own = read_status(member)  # the probes report a server that does not answer
        if not get_applied(own):
            return 0.2
        installed = rules.find_installed_snapshots(own, self._marks.checked)
        self._marks.add(installed)
        self._marks.advance(get_applied(own) | installed, bool(installed))
        if self._report_marks(member):
            return self._stop_if_others_have_quorum(own)
        for name in self._marks.list_copied():
            Leaders([member.address]).find(METADATA).write_key(name, ACCEPTED)
            self._marks.remove(name)
        is_idle, self._applied = get_applied(own) == self._applied, get_applied(own)
        self._wait_for_snapshot(CHECK_SECONDS * (IDLE_FACTOR if is_idle else 1))
        return HURRY_SECONDS

    def _mark_purged_entries(self, member: StoppedMember) -> None:
        deadline = time.monotonic() + PEER_SECONDS
        while not (peers := member.read_peers()) and member.addresses and time.monotonic() < deadline:
            self.wait("starting: no other member answers", 0.2)
        if rules.find_purged_entries(self._marks.checked, peers.values()):  # the log is longer than that
            log_ends = get_log_ends(member.read_stored_status())
            self._marks.add(rules.find_purged_entries(log_ends, member.read_peers().values()))

    def _wait_while_others_have_quorum(self, member: StoppedMember) -> None:
        had_quorum_at = time.monotonic()
        while self._report_marks(None):
            peers = member.read_peers()
            if rules.have_quorum(peers):
                had_quorum_at = time.monotonic()
                with contextlib.suppress(CallFailed):
                    leader = Leaders(list(member.addresses.values())).find(METADATA)
                    if not (self._report_marks(leader) and _are_topics_on_broker(leader)):
                        return
            elif time.monotonic() - had_quorum_at > rules.compute_start_delay(member.id, member.addresses):
                self.log("the server starts, because the other members have no quorum")
                return
            member.wait("the server stays stopped, unless the other members lose their quorum", peers)

    def _report_marks(self, member: Endpoint | None) -> bool:
        """Remove the marks that this member knows as accepted, and return whether any is left."""
        for name in self._marks.list_own():
            with contextlib.suppress(CallFailed):
                if member and member.read_key(name) == ACCEPTED:
                    self._marks.remove(name)
        groups = self._marks.list_own().values()
        self.set_problem(format_problem(groups) if groups else "")
        return bool(groups)

    def _stop_if_others_have_quorum(self, own: Status) -> float:
        """Return the seconds until the next check."""
        peers, now = read_peers(own), time.monotonic()
        if not rules.may_stop(own, peers):
            self._quorum_since = None
            return 0.5
        if self._quorum_since is None:
            if not _are_topics_on_broker(Leaders(list(list_peers(own).values())).find(METADATA)):
                return CHECK_SECONDS
            self._quorum_since, self._targets = now, find_targets(own, peers.values())
        seconds = now - self._quorum_since - rules.compute_stop_delay(get_own_id(own) or 0, list_peers(own))
        # Without a recent answer from this member, the leader would also send a snapshot to its seed.
        if seconds >= (CATCH_UP_SECONDS if explain_lag(own, self._targets, None) else 0):
            self.log("the server is stopped, because the other members have a quorum")
            self.pod.kill_server()
        return HURRY_SECONDS

    def _wait_for_snapshot(self, max_seconds: float) -> None:
        """Sleep until the next check, unless the server is receiving a snapshot or has just received one."""
        deadline = time.monotonic() + max_seconds
        while (seconds := deadline - time.monotonic()) > 0:
            with watch_folder(str(self._snapshots)) as sleep_until_write:
                received = self._snapshots.glob("*.recv.bin")
                if any(abs(time.time() - each.stat().st_mtime) < CHECK_SECONDS for each in received):
                    return
                sleep_until_write(seconds)


def _are_topics_on_broker(leader: Endpoint) -> bool:
    return leader.read_key(engine_role.KEY) == engine_role.ON_BROKER
