# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ways to hurt members from outside, each undone when its block ends. They need root on the node that runs
the members.
"""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import shutil
import signal
import subprocess
import typing as t

from tests.integration.support import eventually
from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.members.member_processes import (
    find_data_dir,
    list_pod_pids,
    read_node_ip,
    wait_for_server_pid,
)

MEMBER_BINARY = "/robustmq/libs/placement-center"
NFT_TABLE = "inet pc_fault"
NFT_RULES_TEMPLATE = """
table {table} {{
  chain input {{
    type filter hook input priority 0; policy {policy};
    {incoming}
  }}
  chain output {{
    type filter hook output priority 0; policy {policy};
    {outgoing}
  }}
}}
"""


# Faults that end with their block


def fail_volume_expansion(
    cluster: Cluster, ordinal: int, where: str, words: str
) -> contextlib.AbstractContextManager[pathlib.Path]:
    """The driver refuses to grow a member's volume, in its ``controller`` or on the ``node``; a gRPC code's
    name comes first.
    """
    return _inject_csi_fault(cluster, ordinal, where, words)


def fail_snapshots(
    cluster: Cluster, ordinal: int, words: str
) -> contextlib.AbstractContextManager[pathlib.Path]:
    """The driver makes no snapshot of a member's volume until the block ends, or the file that it gives is
    removed.
    """
    return _inject_csi_fault(cluster, ordinal, "snapshot", words)


@contextlib.contextmanager
def _inject_csi_fault(cluster: Cluster, ordinal: int, what: str, words: str) -> t.Iterator[pathlib.Path]:
    volume = cluster.get("pvc", f"data-{NAME}-{ordinal}")["spec"]["volumeName"]
    found = json.loads(kubectl("get", "pv", volume, "-o", "json"))["spec"]["csi"]
    state = pathlib.Path(os.environ.get("PC_TESTBED_STATE", "/var/lib/robustmq-testbed"))
    file = state / "csi" / found["driver"] / "volumes" / f"{found['volumeHandle']}.{what}-fault"
    try:
        file.write_text(words)
        yield file
    finally:
        file.unlink(missing_ok=True)


@contextlib.contextmanager
def suspend_members(cluster: Cluster, *ordinals: int) -> t.Iterator[None]:
    """SIGSTOP: the ports are open, connections are made, nobody answers."""
    pids = [wait_for_server_pid(cluster, o) for o in ordinals]
    try:
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        yield
    finally:
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGCONT)


@contextlib.contextmanager
def _filter_packets(cluster: Cluster, pods: t.Iterable[str], **chains: str) -> t.Iterator[None]:
    # A sandbox outlives its container: the first process of it leads to the pod's network, also when the
    # member dies meanwhile.
    inside = [["nsenter", "-t", str(min(list_pod_pids(cluster, pod))), "-n", "nft"] for pod in pods]
    try:
        for words in inside:
            _run([*words, "-f", "-"], NFT_RULES_TEMPLATE.format(table=NFT_TABLE, **chains))
        yield
    finally:
        for words in inside:
            subprocess.run([*words, "delete", "table", *NFT_TABLE.split()], check=False, capture_output=True)


def isolate_members(
    cluster: Cluster, *ordinals: int, keep: tuple[str, ...] = ()
) -> contextlib.AbstractContextManager[None]:
    """Packets of these members are dropped both ways, but for those of the addresses kept; it outlives their
    processes.
    """
    incoming, outgoing = (
        f"ip {side} {{ {', '.join(keep)} }} accept" if keep else "" for side in ("saddr", "daddr")
    )
    return _filter_packets(
        cluster,
        [f"{NAME}-{o}" for o in ordinals],
        policy="drop",
        incoming=f'iifname "lo" accept\n{incoming}',
        outgoing=f'oifname "lo" accept\n{outgoing}',
    )


def reject_node_connections(
    cluster: Cluster, ordinal: int, *ports: int, state: str = "new"
) -> contextlib.AbstractContextManager[None]:
    """The node's connections to these ports are refused, as where nobody listens; with ``established`` they
    are made, and then cut.
    """
    numbers = ", ".join(map(str, ports))
    incoming = f"ip saddr {read_node_ip()} tcp dport {{ {numbers} }} ct state {state} reject with tcp reset"
    return _filter_packets(cluster, [f"{NAME}-{ordinal}"], policy="accept", incoming=incoming, outgoing="")


def reject_outgoing_connections(
    cluster: Cluster, ordinal: int, port: int
) -> contextlib.AbstractContextManager[None]:
    """The member answers other pods, but its own connections to this port of theirs are refused."""
    outgoing = f'oifname != "lo" tcp dport {port} reject with tcp reset'
    return _filter_packets(cluster, [f"{NAME}-{ordinal}"], policy="accept", incoming="", outgoing=outgoing)


def reset_port_connections(cluster: Cluster, pod: str, port: int) -> contextlib.AbstractContextManager[None]:
    """Whoever is connected to a pod's port is cut off, and nobody gets there any more."""
    return _filter_packets(
        cluster, [pod], policy="accept", incoming=f"tcp dport {port} reject with tcp reset", outgoing=""
    )


@contextlib.contextmanager
def inject_fault(cluster: Cluster, ordinal: int, *words: str) -> t.Iterator[None]:
    """A fault that the reference member does to itself, cleared when the block ends."""
    set_fault(cluster, ordinal, *words)
    try:
        yield
    finally:
        set_fault(cluster, ordinal, "clear", words[0])


@contextlib.contextmanager
def fill_volume(folder: pathlib.Path) -> t.Iterator[None]:
    """The volume is full to the last block, by a file of somebody else."""
    ballast = folder / "ballast"
    try:
        with contextlib.suppress(OSError), ballast.open("wb", buffering=0) as file:
            for size in (1 << 20, 1 << 12):
                with contextlib.suppress(OSError):
                    while file.write(bytes(size)):
                        pass
        yield
    finally:
        ballast.unlink(missing_ok=True)


@contextlib.contextmanager
def hide_volume_contents(folder: pathlib.Path) -> t.Iterator[None]:
    """A volume that holds nothing but ext4's own ``lost+found``; who has its files open notices nothing."""
    away = [entry for entry in folder.iterdir() if entry.name != "lost+found"]
    try:
        for entry in away:
            entry.rename(folder / "lost+found" / entry.name)
        yield
    finally:
        for entry in away:
            (folder / "lost+found" / entry.name).rename(entry)


@contextlib.contextmanager
def freeze_volume(cluster: Cluster, ordinal: int) -> t.Iterator[None]:
    """The volume takes no write and refuses none: writers wait, as with a disk that went away."""
    mount = str(find_data_dir(cluster, ordinal))
    _run(["fsfreeze", "--freeze", mount])
    try:
        yield
    finally:
        _run(["fsfreeze", "--unfreeze", mount])


# Faults that stay


def set_fault(cluster: Cluster, ordinal: int, *words: str) -> None:
    """Set a fault of the reference member, or clear it, inside its pod."""
    kubectl("exec", f"{NAME}-{ordinal}", "-n", cluster.namespace, "--", MEMBER_BINARY, "fault", *words)


def kill_member(cluster: Cluster, ordinal: int) -> int:
    """End a member's process without a warning; its container starts again. Returns the process that is
    gone.
    """
    pid = wait_for_server_pid(cluster, ordinal)
    os.kill(pid, signal.SIGKILL)
    return pid


def restart_with_changed_data(
    cluster: Cluster, ordinal: int, change: t.Callable[[pathlib.Path], None]
) -> int:
    """Change a member's data while its process stands still, then end that, so that the next begins with what
    is there.

    :returns: the process that is gone.
    """
    pid = wait_for_server_pid(cluster, ordinal)
    os.kill(pid, signal.SIGSTOP)
    change(find_data_dir(cluster, ordinal))
    os.kill(pid, signal.SIGKILL)
    return pid


def corrupt_member(cluster: Cluster, ordinal: int) -> None:
    """What a broken disk leaves of a member's data: files of nonsense, on which its process ends at every
    start.
    """

    restart_with_changed_data(cluster, ordinal, corrupt_files)
    pod = [
        "get",
        "pod",
        f"{NAME}-{ordinal}",
        "-n",
        cluster.namespace,
        "-o",
        "jsonpath={.status.containerStatuses[0].state.waiting.reason}",
    ]
    eventually.wait_until(lambda: kubectl(*pod), lambda said: said == "CrashLoopBackOff", 30)


def corrupt_files(folder: pathlib.Path) -> None:
    """Nonsense in every file of a data directory."""
    for file in (f for f in folder.rglob("*") if f.is_file()):
        file.write_bytes(b"nonsense")


def wipe_directory(folder: pathlib.Path) -> None:
    """Remove all that is in a data directory; the directory itself is the mount."""
    for entry in folder.iterdir():
        if entry.is_dir():
            shutil.rmtree(entry)
        else:
            entry.unlink()


def make_directory_replacer(source: pathlib.Path) -> t.Callable[[pathlib.Path], None]:
    """Make a data directory a copy of another, owners included."""

    def change(folder: pathlib.Path) -> None:
        wipe_directory(folder)
        _run(["cp", "-a", f"{source}/.", f"{folder}/"])

    return change


def _run(words: list[str], text: str | None = None) -> None:
    done = subprocess.run(words, check=False, input=text, capture_output=True, text=True)
    assert done.returncode == 0, f"{' '.join(words)}: {done.stderr}"


def try_to_evict(cluster: Cluster, pod: str) -> str:
    """Evict a pod as a node drain does. Return the API server's refusal; empty if the pod is evicted."""
    meta = {"name": pod, "namespace": cluster.namespace}
    body = json.dumps({"apiVersion": "policy/v1", "kind": "Eviction", "metadata": meta})
    path = f"/api/v1/namespaces/{cluster.namespace}/pods/{pod}/eviction"
    try:
        kubectl("create", "--raw", path, "-f", "-", text=body)
    except AssertionError as refusal:
        return str(refusal)
    return ""
