# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What members of a real server go through in the makers' own drill: a process at full load beside one, and a
slow network.
"""

from __future__ import annotations

import contextlib
import pathlib
import subprocess
import sys
import typing as t

from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.members.member_processes import list_pod_pids, wait_for_server_pid

PROXY_PORT = 15128  # inside the pod's network, where nobody else listens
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
    """A process that computes until the block ends; beside everybody, or within what one member's pod may
    use.
    """

    def __init__(self, pod_pid: int | None = None) -> None:
        """:param within: a process of the pod."""
        self._pod_pid = pod_pid

    def __enter__(self) -> t.Self:
        self._process = subprocess.Popen([sys.executable, "-c", "while True: pass"])
        if self._pod_pid is not None:
            _join_cpu_cgroup(self._process.pid, self._pod_pid)
        return self

    def __exit__(self, *_failure: object) -> None:
        self._process.kill()
        self._process.wait()


def _join_cpu_cgroup(pid: int, other: int) -> None:
    """Move a process into the control group that limits another's processor time."""
    for line in pathlib.Path(f"/proc/{other}/cgroup").read_text().splitlines():
        _number, controllers, path = line.split(":", 2)
        if "cpu" in controllers.split(",") or not controllers:
            mount = pathlib.Path("/sys/fs/cgroup") / controllers
            (mount / path.lstrip("/") / "cgroup.procs").write_text(str(pid))
            return
    raise AssertionError(f"no control group limits the processor time of {other}")


def saturate_member_cpu(cluster: Cluster, ordinal: int) -> CpuLoad:
    """One member at full processor load, as a process in its own pod would do it."""
    return CpuLoad(wait_for_server_pid(cluster, ordinal))


@contextlib.contextmanager
def delay_peer_traffic(
    cluster: Cluster, ordinal: int, milliseconds: int = 100, jitter: int = 10
) -> t.Iterator[None]:
    """What a member sends to its peers over connections that it opens arrives later. Those that are open
    already end, and are made anew.
    """
    inside = ["nsenter", "-t", str(min(list_pod_pids(cluster, f"{NAME}-{ordinal}"))), "-n"]
    program = [
        sys.executable,
        str(pathlib.Path(__file__).with_name("delay.py")),
        str(PROXY_PORT),
        str(milliseconds),
        str(jitter),
    ]
    with subprocess.Popen([*inside, *program], stdout=subprocess.PIPE, text=True) as proxy:
        try:
            assert proxy.stdout and proxy.stdout.readline() == "listens\n", "the proxy does not listen"
            subprocess.run(
                [*inside, "nft", "-f", "-"],
                check=True,
                input=NFT_REDIRECT_TEMPLATE.format(table=NFT_TABLE, port=PROXY_PORT),
                text=True,
            )
            subprocess.run([*inside, "ss", "-K", "dport", "=", ":1228"], check=False, capture_output=True)
            yield
        finally:
            subprocess.run(
                [*inside, "nft", "delete", "table", *NFT_TABLE.split()], check=False, capture_output=True
            )
            proxy.kill()
