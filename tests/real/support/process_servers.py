# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three members and a broker as plain processes, with the configuration and scripts of a new cluster.

The caller must be in a network namespace that has only a loopback interface.
"""

import contextlib
import os
import signal
import subprocess
import time
import typing as t
from pathlib import Path

from ansible_collections.robustmq.placement_center.plugins.module_utils.broker import certificate
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker import config as broker_config
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import sizing
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker_names import BROKER_ID
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import config, settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import (
    defaults,
    engine_role,
    log_hold,
    pod_scripts,
    toml,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.raw_grpc import put_key
from tests.real.reproduce_empty_snapshot import GRPC_PORTS, LAST_STARTUP_LOG_TEXT

HOST = "127.0.0.1"
PORT_BY_ID = {**GRPC_PORTS, BROKER_ID: 25040}  # for gRPC; the next two ports are HTTP and the storage engine
NAME_BY_ID = {node: "broker" if node == BROKER_ID else f"member {node}" for node in PORT_BY_ID}
LIMIT_BYTES_BY_NAME = {
    name: sizing.get_memory_limit_bytes((sizing.BROKER if node == BROKER_ID else sizing.MEMBER).resources)
    for node, name in NAME_BY_ID.items()
}
USER, PASSWORD = "admin", os.urandom(8).hex()
PROFILE = PROFILES["v0_4"]
SPEC = settings.ClusterSpec("aged", "aged", len(GRPC_PORTS), "cluster.local", PROFILE)
PEERS = {str(member): f"{HOST}:{port}" for member, port in GRPC_PORTS.items()}
# Each server gets its own /dev/shm, as in a pod.
PRIVATE_SHM = ("unshare", "--mount", "sh", "-c", 'mount -t tmpfs shm /dev/shm && exec "$@"', "sh")


class Usage(t.NamedTuple):
    """What one server uses, in bytes."""

    memory: int  # resident and not backed by a file, so the kernel cannot drop it
    write_ahead: int
    volume: int


def build_config(node: int) -> str:
    """Return the collection's configuration for a member or the broker, with local ports and paths."""
    if node == BROKER_ID:
        access = {"cluster_name": SPEC.name, "meta_addrs": PEERS}
        member_settings = defaults.build_new_cluster_settings(PROFILE)
        text = broker_config.render_config(SPEC, access, member_settings, "", {}, None)
    else:
        text = config.render_config_files(SPEC, {}, "", None, has_short_queues=True)[PROFILE.config_file]
    port = PORT_BY_ID[node]
    local = {
        "broker_id": node,
        "broker_ip": HOST,
        "meta_addrs": PEERS,
        "grpc_port": port,
        "http_port": port + 1,
        "data_path": "data",
        "storage_runtime": {"tcp_port": port + 2, "data_path": ["data/engine"]},
        "broker_network": {"tls_cert": "tls.crt", "tls_key": "tls.key"},
        "log": {"log_config": PROFILE.logger_config_file, "log_path": "logs"},
        "admin": {"username": USER, "password": PASSWORD, "jwt_secret": PASSWORD},
        "mqtt_runtime": {"auth": {"default_user": USER, "default_password": PASSWORD}},
    }
    return str(toml.render(config.deep_merge(toml.parse(text), local)))


class Servers(contextlib.ExitStack):
    """The running servers, which end with the ``with`` block."""

    def __init__(self, binary: str, folder: Path) -> None:
        super().__init__()
        self.binary, self.folder = binary, folder
        self.processes: dict[int, subprocess.Popen[bytes]] = {}

    def start_all(self) -> None:
        """Start the members and then the broker, which gets all new topics."""
        files = config.render_logger_config(PROFILE, "") | certificate.create_self_signed([HOST], time.time())
        for node in PORT_BY_ID:
            home = self.folder / str(node)
            home.mkdir()
            for name, text in {**files, PROFILE.config_file: build_config(node)}.items():
                (home / name).write_text(text)
            self.start(node)
        put_key(HOST, engine_role.KEY, engine_role.ON_BROKER, GRPC_PORTS[1])
        for member in GRPC_PORTS:
            self._wait_for_log(member, b"engine role: removed")

    def start(self, node: int, env: t.Mapping[str, str] = {}) -> None:
        """Start one server, and wait until it serves."""
        home, port = self.folder / str(node), PORT_BY_ID[node]
        scripts = [
            *log_hold.build_command_prefix("data", port),
            *pod_scripts.build_words(pod_scripts.ENGINE_ROLE, port),
        ]
        with (home / "log").open("w") as log:
            self.processes[node] = subprocess.Popen(
                [*PRIVATE_SHM, *(scripts if node in GRPC_PORTS else ()), self.binary, "--conf=server.toml"],
                cwd=home,
                env={**os.environ, **env},
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
        self.callback(self.kill, node)
        self._wait_for_log(node, LAST_STARTUP_LOG_TEXT)

    def kill(self, node: int) -> None:
        """Kill a server and its scripts."""
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.processes[node].pid, signal.SIGKILL)
        self.processes[node].wait()

    def measure(self, node: int) -> Usage:
        """Return a server's current usage.

        :raises RuntimeError: the server has exited.
        """
        process, data = self.processes[node], self.folder / str(node) / "data"
        if process.poll() is not None:
            raise RuntimeError(f"Server {node} has exited with code {process.returncode}.")
        memory_kib = Path(f"/proc/{process.pid}/status").read_text().partition("RssAnon:")[2].split()[0]
        write_ahead = volume = 0
        for path in data.rglob("*"):
            with contextlib.suppress(FileNotFoundError):
                size = 512 * path.lstat().st_blocks
                volume += size
                write_ahead += size if path.match("_rocksdb/*.log") else 0
        return Usage(1024 * int(memory_kib), write_ahead, volume)

    def _wait_for_log(self, node: int, text: bytes) -> None:
        log = self.folder / str(node) / "log"
        wait_until(lambda: text in log.read_bytes(), seconds=900, pause=0.5, message=f"{log} lacks {text!r}")
