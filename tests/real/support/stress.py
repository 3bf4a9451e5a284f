# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stress conditions of RobustMQ's own failure drill: full CPU load and a slow network."""

from __future__ import annotations

import contextlib
import pathlib
import subprocess
import sys
import typing as t
from collections.abc import Iterator

from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.members.member_processes import list_pod_pids, wait_for_server_pid

PROXY_PORT = 15128  # an unused port in the pod's network namespace
NFT_TABLE = "ip pc_delay"
NFT_REDIRECT_TEMPLATE = """
table {table} {{
  chain output {{
    type nat hook output priority -100;
    ip daddr != 127.0.0.0/8 tcp dport 1228 meta skuid != 0 redirect to :{port}
  }}
}}
"""


class CpuLoad:
    """A context manager that runs a busy loop, either on the host or within one pod's CPU limit."""

    def __init__(self, pod_pid: int | None = None) -> None:
        """Prepare the load.

        :param pod_pid: the PID of a process in the pod whose CPU limit is shared; None to run on the host.
        """
        self._pod_pid = pod_pid

    def __enter__(self) -> t.Self:
        self._process = subprocess.Popen([sys.executable, "-c", "while True: pass"])
        if self._pod_pid is not None:
            _join_cpu_cgroup(self._process.pid, self._pod_pid)
        return self

    def __exit__(self, *_failure: object) -> None:
        self._process.kill()
        self._process.wait()


def _join_cpu_cgroup(pid: int, target_pid: int) -> None:
    """Move process ``pid`` into the CPU cgroup of process ``target_pid``."""
    for line in pathlib.Path(f"/proc/{target_pid}/cgroup").read_text().splitlines():
        _number, controllers, path = line.split(":", 2)
        if "cpu" in controllers.split(",") or not controllers:
            mount = pathlib.Path("/sys/fs/cgroup") / controllers
            (mount / path.lstrip("/") / "cgroup.procs").write_text(str(pid))
            return
    raise AssertionError(f"found no CPU cgroup for process {target_pid}")


def saturate_member_cpu(cluster: Cluster, ordinal: int) -> CpuLoad:
    """Return a context manager that uses up a member's CPU limit, as a busy process in its pod would."""
    return CpuLoad(wait_for_server_pid(cluster, ordinal))


@contextlib.contextmanager
def delay_peer_traffic(
    cluster: Cluster, ordinal: int, milliseconds: int = 100, jitter: int = 10
) -> Iterator[None]:
    """Delay the data that a member sends to its peers over connections that it opens.

    Existing connections are closed, so that the member reconnects through the delay proxy.
    """
    in_pod_network = ["nsenter", "-t", str(list_pod_pids(cluster, f"{NAME}-{ordinal}")[0]), "-n"]
    proxy_command = [
        sys.executable,
        str(pathlib.Path(__file__).with_name("delay.py")),
        str(PROXY_PORT),
        str(milliseconds),
        str(jitter),
    ]
    with subprocess.Popen([*in_pod_network, *proxy_command], stdout=subprocess.PIPE, text=True) as proxy:
        try:
            assert proxy.stdout and proxy.stdout.readline() == "listens\n", "the delay proxy did not start"
            subprocess.run(
                [*in_pod_network, "nft", "-f", "-"],
                check=True,
                input=NFT_REDIRECT_TEMPLATE.format(table=NFT_TABLE, port=PROXY_PORT),
                text=True,
            )
            subprocess.run(
                [*in_pod_network, "ss", "-K", "dport", "=", ":1228"], check=False, capture_output=True
            )
            yield
        finally:
            subprocess.run(
                [*in_pod_network, "nft", "delete", "table", *NFT_TABLE.split()],
                check=False,
                capture_output=True,
            )
            proxy.kill()
