# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three real servers as plain processes. The caller must be in a network namespace with only loopback."""

from __future__ import annotations

import contextlib
import itertools
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

from ansible_collections.robustmq.placement_center.plugins.module_utils.agent import main
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.settings import Settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import log_hold

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.raw_grpc import MemberConnection, list_values, read_metrics
from tests.real.reproduce_empty_snapshot import GRPC_PORTS, LOGGER_CONFIG, build_config, wait_for_startup

HOST = "127.0.0.1"
LIMITS = log_hold.LIMITS
WRITER_COUNT = 8


def _build_agent_command(grpc_port, limits):
    options = {"log-hold": limits._asdict()}
    settings = Settings(["log-hold"], data_dir="data", port=0, grpc_port=grpc_port, options=options)
    return [sys.executable, "-S", "-m", main.__name__, settings.format()]


class ProcessCluster(contextlib.ExitStack):
    """A running cluster, with the log hold unless ``limits`` is None. Use it in a ``with`` block."""

    def __init__(self, binary, limits):
        super().__init__()
        self.binary, self.limits = binary, limits
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.processes = {}
        self.acknowledged = set()
        self._numbers = itertools.count()
        for member in GRPC_PORTS:
            home = self.folder / str(member)
            home.mkdir()
            (home / "logger.toml").write_text(LOGGER_CONFIG)
            (home / "server.toml").write_text(
                build_config(member).replace(
                    "meta_worker", "heartbeat_timeout_ms = 1000000000000, meta_worker"
                )
            )

    def start_all(self):
        for member in GRPC_PORTS:
            self.start(member)
            wait_for_startup(self.folder / str(member))

    def mount_disk(self, member, image):
        """Put a member's data on a copy of this file system image."""
        home = self.folder / str(member)
        subprocess.run(["cp", "--sparse=always", image, home / "disk"], check=True)
        subprocess.run(["mount", "--mkdir", "-o", "loop", home / "disk", home / "data"], check=True)
        self.callback(subprocess.run, ["umount", "--lazy", home / "data"], check=True)

    def copy_disk(self, member, target):
        """Copy what a power loss would leave: the newest file names, but no data that was not synced."""
        home = self.folder / str(member)
        self.signal(member, signal.SIGSTOP)
        subprocess.run(["sync", home / "data"], check=True)
        subprocess.run(["cp", "--sparse=always", home / "disk", target], check=True)
        self.signal(member, signal.SIGCONT)

    def wait_for_applied_indexes(self, member):
        """Wait until a member answers, and return the applied index of each raft group."""

        def read():
            with contextlib.suppress(OSError):
                groups = read_metrics(HOST, GRPC_PORTS[member])
                return {name: (group["last_applied"] or {}).get("index") for name, group in groups.items()}
            return None

        return wait_until(read, seconds=60)

    def start(self, member):
        """Start a member with its own /dev/shm, as in a pod."""
        home = self.folder / str(member)
        is_first_start = member not in self.processes
        hold = _build_agent_command(GRPC_PORTS[member], self.limits) if self.limits else []
        private = ["unshare", "--mount", "sh", "-c", 'mount -t tmpfs shm /dev/shm && exec "$@"', "sh"]
        with (home / "log").open("a") as log:
            self.processes[member] = subprocess.Popen(
                [*private, *hold, self.binary, "--conf=server.toml"],
                cwd=home,
                env=os.environ
                | {"PYTHONPATH": str(pathlib.Path(main.__file__).parents[main.__name__.count(".")])},
                stdout=log,
                start_new_session=True,
            )
        if is_first_start:
            self.callback(self.signal, member, signal.SIGKILL)

    def signal(self, member, number):
        """Send a signal to a member's server and agent."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.processes[member].pid, number)
        if number == signal.SIGKILL:
            self.processes[member].wait()

    def read_metrics(self, member, group="metadata_0"):
        return read_metrics(HOST, GRPC_PORTS[member])[group]

    def write(self, seconds, rate=float("inf"), members=tuple(GRPC_PORTS)):
        """Write new keys through these members, and return the acknowledged writes per second."""
        started_at, before = time.monotonic(), len(self.acknowledged)

        def write_keys(_writer):
            connections = [MemberConnection(HOST, GRPC_PORTS[member], 10) for member in members]
            due_at = started_at
            while (now := time.monotonic()) < started_at + seconds:
                due_at = max(due_at + WRITER_COUNT / rate, now - 1)
                time.sleep(max(0, due_at - now))
                value = str(next(self._numbers))
                try:
                    connections[0].put(f"w{value[-1]}/{value}", value)
                    self.acknowledged.add(value)
                except OSError:
                    connections.append(connections.pop(0))

        with ThreadPoolExecutor(WRITER_COUNT) as pool:
            list(pool.map(write_keys, range(WRITER_COUNT)))
        return (len(self.acknowledged) - before) / seconds

    def count_missing(self, seconds=600):
        """Wait until all members have applied the same entries, and count each member's missing values."""

        def has_caught_up():
            with contextlib.suppress(OSError, TypeError):
                return len({self.read_metrics(member)["last_applied"]["index"] for member in GRPC_PORTS}) == 1
            return False

        wait_until(has_caught_up, seconds=seconds, pause=1)
        return [
            len(self.acknowledged.difference(*(list_values(HOST, f"w{digit}", port) for digit in range(10))))
            for port in GRPC_PORTS.values()
        ]
