# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a duty can read and do while it keeps a member's server from starting."""

from __future__ import annotations

import contextlib
import os
import pathlib
import socket
import time

from ..server.duties import MEMBER_PROBES
from .duty import Duty
from .grpc import Endpoint
from .leaders import read_config
from .peers import read_status
from .rules.raft_status import Status, get_own_id, list_peers
from .settings import PROFILE
from .volume.private_server import run_with_private_server

ANSWER_SECONDS, POLL_SECONDS, STARTUP_PROBE_SECONDS = 1.0, 0.5, 10.0
OUTSIDER_ID = 999_999  # no raft group lists this id


class StoppedMember(contextlib.AbstractContextManager["StoppedMember"]):
    """Use it as a context manager in ``Duty.prepare``."""

    def __init__(self, duty: Duty) -> None:
        self._duty, self._pod = duty, duty.pod
        self._config = read_config(self._pod.settings.config_file)
        self.id = int(os.environ.get(str(PROFILE.node_id_env_var)) or self._config["broker_id"])
        configured = self._config.get("meta_addrs", {})
        self.addresses = {int(node): each for node, each in configured.items() if int(node) != self.id}
        self._has_opened_port = False

    def __exit__(self, *_error: object) -> None:
        self._pod.admitted.clear()

    def read_stored_status(self) -> Status:
        """Return the raft status that the volume has; empty if the configuration allows no private server.

        That server runs under an id without a vote, so it neither leads nor sends anything. It builds a new
        raft snapshot, because the files of the last one may not match the log.
        """
        if not self._config.keys() >= {
            "broker_id",
            "grpc_port",
            "meta_addrs",
        }:  # only these can be overridden
            return {}
        for pointer in pathlib.Path(self._pod.settings.data_dir).glob("_snapshot/*.last_snapshot_id"):
            pointer.unlink()
        # A server without raft data would bootstrap a cluster unless a peer accepts its connection.
        with socket.create_server(("127.0.0.1", 0)) as silent_peer:
            peers = f'{{{OUTSIDER_ID}="127.0.0.1:1",1="127.0.0.1:{silent_peer.getsockname()[1]}"}}'
            keys = {"broker_id": str(OUTSIDER_ID), "meta_addrs": peers}
            return run_with_private_server(
                self._duty, lambda port: self._pod.connect(port).read_status(), keys
            )

    def read_peers(self) -> dict[int, Status]:
        """Return the raft status of the peers that answer in time, by raft id."""
        statuses: list[Status] = []
        deadline = time.monotonic() + ANSWER_SECONDS
        for thread in [
            self._duty.start_thread(lambda each: statuses.append(read_status(Endpoint(each))), address)
            for address in self.addresses.values()
        ]:
            thread.join(max(0, deadline - time.monotonic()))
        peers = {node: status for status in statuses.copy() if (node := get_own_id(status)) is not None}
        if peers:  # the configuration can list members that have left, or not joined yet
            listed = {node: each for status in peers.values() for node, each in list_peers(status).items()}
            known = self.addresses | listed
            self.addresses = {node: known[node] for node in known.keys() & {*listed, *peers} - {self.id}}
        return peers

    def wait(self, cause: str, peers: dict[int, Status]) -> None:
        """Sleep for one turn. The pod is Ready only while the StatefulSet may need that for a later pod."""
        if cause != self._duty.waiting_for:
            self._duty.log(cause)
        blocks_pod = any(node > self.id and node not in peers for node in self.addresses)
        if blocks_pod and MEMBER_PROBES in self._pod.settings.duties:
            self._pod.admitted.set()
            self._pass_startup_probe()
        else:
            self._pod.admitted.clear()
        self._duty.wait(cause, POLL_SECONDS)

    def _pass_startup_probe(self) -> None:
        """Open the server's port until the kubelet has connected, which sends nothing. Answer no call."""
        if self._has_opened_port:
            return
        self._has_opened_port, deadline = True, time.monotonic() + STARTUP_PROBE_SECONDS
        with socket.create_server(("", self._pod.settings.grpc_port)) as listener:
            listener.settimeout(POLL_SECONDS)
            while time.monotonic() < deadline:
                with contextlib.suppress(TimeoutError), listener.accept()[0] as connection:
                    connection.settimeout(POLL_SECONDS)
                    with contextlib.suppress(ConnectionResetError):
                        if connection.recv(1):
                            continue
                    return
