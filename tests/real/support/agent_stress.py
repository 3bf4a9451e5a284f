# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Puts the broker's agent under stress, on the reference member or on a real server."""

from __future__ import annotations

import contextlib
import os
import pathlib
import re
import resource
import signal
import socket
import subprocess
import time
from collections.abc import Iterator

from ansible_collections.robustmq.placement_center.plugins.module_utils.agent import settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.grpc import Endpoint

from tests.integration.broker.support import run_status
from tests.integration.support.background import Background
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import unplanned
from tests.integration.support.members.member_processes import find_server_pid_in_pod

from .broker import POD, Broker
from .mqtt import PORT
from .raw_mqtt import RawClient

CLIENT_COUNT, CONTAINERD_SOFT_LIMIT = 1000, 1024


def find_process(broker: Broker) -> pathlib.Path:
    """Return the server's folder in /proc."""
    return pathlib.Path(f"/proc/{find_server_pid_in_pod(broker.cluster, POD)}")


def set_file_limit(process: pathlib.Path, limits: str) -> None:
    """Set ``SOFT:HARD`` as the process's own user, which needs no capability."""
    owner = process.stat()
    command = ["prlimit", f"--pid={process.name}", f"--nofile={limits}"]
    subprocess.run(command, user=owner.st_uid, group=owner.st_gid, extra_groups=[], check=True)


def raise_own_file_limit() -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)


@contextlib.contextmanager
def connect_many_clients(broker: Broker) -> Iterator[list[RawClient]]:
    raise_own_file_limit()
    address, login = broker.address, broker.superuser
    with contextlib.ExitStack() as stack:
        clients = []
        for number in range(CLIENT_COUNT):
            clients.append(RawClient(address, login, f"idle-{number}", clean=True, keep_alive=600))
            stack.callback(clients[-1].drop)
        yield clients


def measure_restart_of_frozen_server(broker: Broker, is_full: bool) -> float:
    """Freeze a server with many clients, and return the seconds until Kubernetes has restarted it.

    :param is_full: the clients use all of the server's files. Until it freezes, it must keep serving them.
    """
    cluster, server = broker.cluster, find_process(broker)
    agent = pathlib.Path("/proc", (server / "stat").read_text().rpartition(")")[2].split()[1])
    set_file_limit(agent, f"{CONTAINERD_SOFT_LIMIT}:")
    with connect_many_clients(broker) as clients, unplanned.expect_restart(cluster, POD):
        restarts = unplanned.read_container(cluster, POD)["restartCount"]
        if is_full:
            set_file_limit(server, f"{CLIENT_COUNT}:")
            time.sleep(75)  # more than three probes
            clients[0].publish("full", "still served")
            assert unplanned.read_container(cluster, POD)["restartCount"] == restarts
        os.kill(int(server.name), signal.SIGSTOP)
        frozen_at = time.monotonic()
        wait_until(lambda: not server.exists(), seconds=100, message="the frozen server is not restarted")
        return time.monotonic() - frozen_at


class SyncWatch(Background):
    """Measures the longest time between two completed rounds of the agent's syncs."""

    def __init__(self, broker: Broker) -> None:
        super().__init__()
        self._agent = Endpoint(f"{broker.address}:{settings.PORT}")
        self.longest_seconds = 0.0

    def run(self) -> None:
        previous, changed_at = None, time.monotonic()
        while not self.stop_event.wait(0.05):
            rounds = re.findall(rb'"sync_rounds"} (\d+)', self._agent.get(settings.METRICS_PATH, 30))
            self.longest_seconds = max(self.longest_seconds, time.monotonic() - changed_at)
            if rounds != previous:
                previous, changed_at = rounds, time.monotonic()


def measure_sync_gap_with_full_accept_queue(broker: Broker) -> float:
    """Return the longest time without a sync while the server accepts no connection for 15 seconds."""
    raise_own_file_limit()
    server, address = find_process(broker), broker.address
    with SyncWatch(broker) as watch, contextlib.ExitStack() as stack:
        stack.callback(os.kill, int(server.name), signal.SIGCONT)
        os.kill(int(server.name), signal.SIGSTOP)
        with contextlib.suppress(TimeoutError):
            while True:
                stack.enter_context(socket.create_connection((address, PORT), 2))
        time.sleep(13)
    token, mark = server / f"root/dev/shm/lost-writes.{POD}/token", server / "root/robustmq/data/.clean-stop"
    assert not mark.exists() or mark.read_text() != token.read_text()
    return watch.longest_seconds


def check_status_reports_failing_syncs(broker: Broker) -> None:
    """Make the volume's folder unreadable. The server keeps using its open files."""
    folder = find_process(broker) / "root/robustmq/data"
    mode = folder.stat().st_mode
    assert "sync_stalled" not in run_status(broker.cluster)["codes"]
    folder.chmod(0)
    try:
        wait_until(lambda: "sync_stalled" in run_status(broker.cluster)["codes"], seconds=90)
    finally:
        folder.chmod(mode)
    wait_until(lambda: "sync_stalled" not in run_status(broker.cluster)["codes"], seconds=90)
