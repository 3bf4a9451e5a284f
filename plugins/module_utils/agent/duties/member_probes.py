# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member's readiness and liveness probes."""

from __future__ import annotations

import time

from ...server.duties import MEMBER_PROBES
from ..duty import Duty
from ..grpc import CallFailed, NoAnswer
from ..peers import read_peers, read_status
from ..rules.member_probes import explain_lag, find_targets, may_block_later_pod
from ..rules.raft_status import Status, find_stopped_group, get_applied, get_own_id, list_peers
from ..volume_state import explain_unwritable_volume

READY_TIMEOUT_SECONDS, ALIVE_TIMEOUT_SECONDS = 9.0, 8.0  # for the member's own answer
PEER_SECONDS = 4.0  # a new pod's network can block its first calls
LAG_SECONDS = 15.0
POLL_SECONDS = 0.1


class MemberProbes(Duty):
    """A member is ready if raft runs, the volume is writable, and the member has caught up with its peers.

    The readiness probe waits for a lagging member, so the probe's period delays no restart.
    """

    name = MEMBER_PROBES
    is_required = True  # a member whose port is closed must not count as started
    _has_caught_up = _is_starting = False

    def prepare(self) -> None:
        self._is_starting = True

    def admit(self) -> None:
        self.wait_for_port(self.pod.settings.grpc_port)
        self._is_starting = False

    def check_ready(self) -> str:
        if self.pod.admitted.is_set() and not self.pod.server_pid:
            return ""  # a duty waits for a later pod; see ``StoppedMember.wait``
        had_caught_up, self._has_caught_up = self._has_caught_up, False
        own = self._read_own_status()
        if get_own_id(own) is None:
            return "no_answer: the server reports no raft status"
        peers = read_peers(own)
        objection = self._explain_failure(own)
        deadline = time.monotonic() + PEER_SECONDS
        while not (objection or peers or (get_applied(own) and not list_peers(own))):
            if time.monotonic() > deadline:
                return ""  # the first member of a stopped cluster must become Ready without its peers
            self.wait("no peer answers", POLL_SECONDS)
            own = self._read_own_status() or own
            peers = read_peers(own)
        objection = objection or self._wait_for_targets(own, find_targets(own, peers.values()), had_caught_up)
        if not objection:
            self._has_caught_up = True
            self.counters["caught_up"] += not had_caught_up
        return "" if may_block_later_pod(own, peers) else objection

    def check_alive(self) -> str:
        """Object only if a restart helps. This never asks a peer."""
        if self._is_starting:  # ``StoppedMember.wait`` can pass the startup probe before the server starts
            return ""
        try:
            status = self.pod.connect(self.pod.settings.grpc_port).read_status(ALIVE_TIMEOUT_SECONDS)
        except NoAnswer:
            return f"no_answer: the server has not answered within {ALIVE_TIMEOUT_SECONDS:.0f} seconds"
        except CallFailed:
            return ""
        # On an unwritable volume, the server would only stop again.
        if find_stopped_group(status) and not explain_unwritable_volume(self.pod.settings.data_dir):
            return "raft_stopped: raft has stopped in at least one group"
        return ""

    def _read_own_status(self) -> Status:
        status = read_status(self.pod.connect(self.pod.settings.grpc_port), READY_TIMEOUT_SECONDS)
        self.report_progress()
        return status

    def _explain_failure(self, own: Status) -> str:
        self.report_progress()
        if cause := explain_unwritable_volume(self.pod.settings.data_dir):
            return f"storage_error: {cause}"
        group = find_stopped_group(own)
        return f"raft_stopped: raft has stopped in group {group}" if group else ""

    def _wait_for_targets(self, first: Status, targets: dict[str, int], had_caught_up: bool) -> str:
        """Return how the member still lags after the wait; empty if it does not."""
        earlier, deadline = first if had_caught_up else None, time.monotonic() + LAG_SECONDS
        own, pause_seconds = first, 0.0  # the peers were read later, so a second reading is often enough
        while (lag := explain_lag(own, targets, earlier)) and time.monotonic() < deadline:
            self.wait(lag, pause_seconds)
            own, pause_seconds = self._read_own_status() or own, POLL_SECONDS
        return lag
