# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inject faults into members from outside their pods. Needs root on the node that runs the members."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import shutil
import signal
import subprocess
from collections.abc import Callable, Iterable, Iterator, Sequence

from tests.integration.support import eventually
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.members.member_processes import (
    find_data_dir,
    list_pod_pids,
    read_node_ip,
    wait_for_server_pid,
)
from tests.integration.support.members.raw_grpc import read_metrics, read_v0_1_metrics

MEMBER_BINARY = "/robustmq/libs/placement-center"
NFT_TABLE = "inet pc_fault"
# The container runtime opens a port-forward as root, inside the pod's network. Members do not run as root.
PORT_FORWARD_PACKETS = 'oifname "lo" meta skuid 0'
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


# Context managers that undo their fault when the block ends


def fail_volume_expansion(
    cluster: Cluster, ordinal: int, stage: str, error: str
) -> contextlib.AbstractContextManager[pathlib.Path]:
    """Make the CSI driver fail to expand a member's volume during the block.

    :param stage: ``controller`` or ``node``.
    :param error: the name of a gRPC status code, followed by the message.
    """
    return _inject_csi_fault(cluster, ordinal, stage, error)


def fail_snapshots(
    cluster: Cluster, ordinal: int, error: str
) -> contextlib.AbstractContextManager[pathlib.Path]:
    """Make snapshots of a member's volume fail until the block ends or the yielded file is deleted."""
    return _inject_csi_fault(cluster, ordinal, "snapshot", error)


@contextlib.contextmanager
def _inject_csi_fault(cluster: Cluster, ordinal: int, operation: str, error: str) -> Iterator[pathlib.Path]:
    volume = cluster.get("pvc", f"data-{NAME}-{ordinal}")["spec"]["volumeName"]
    csi = json.loads(kubectl("get", "pv", volume, "-o", "json"))["spec"]["csi"]
    state = pathlib.Path(os.environ.get("PC_TESTBED_STATE", "/var/lib/robustmq-testbed"))
    file = state / "csi" / csi["driver"] / "volumes" / f"{csi['volumeHandle']}.{operation}-fault"
    try:
        file.write_text(error)
        yield file
    finally:
        file.unlink(missing_ok=True)


@contextlib.contextmanager
def suspend_members(cluster: Cluster, *ordinals: int) -> Iterator[None]:
    """Suspend the members with SIGSTOP. Their ports still accept connections, but never respond."""
    pids = [wait_for_server_pid(cluster, ordinal) for ordinal in ordinals]
    try:
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        yield
    finally:
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGCONT)


@contextlib.contextmanager
def suspend_until_log_is_purged(
    cluster: Cluster, follower: int, leader: int, groups: Sequence[str] = ()
) -> Iterator[None]:
    """Suspend a follower during the block's writes, and until it can only catch up by a snapshot.

    The writes alone are not enough. A leader purges no entry while a request to a follower contains it, and
    fast writers finish before that request times out.

    :param groups: the raft groups that the block writes to; empty for a server that has only one.
    """

    def needs_snapshot(metrics: Object) -> bool:
        replicated = min(position["index"] for position in metrics["replication"].values())
        return metrics["purged"] is not None and metrics["purged"]["index"] > replicated

    read = read_v0_1_metrics if cluster.profile == "v0_1" else read_metrics
    address = cluster.get("pod", f"{NAME}-{leader}")["status"]["podIP"]
    with suspend_members(cluster, follower):
        yield
        eventually.wait_until(
            lambda: read(address), lambda metrics: all(needs_snapshot(metrics[g]) for g in groups or metrics)
        )


@contextlib.contextmanager
def _filter_packets(cluster: Cluster, pods: Iterable[str], **chains: str) -> Iterator[None]:
    # Enter the pod's network namespace through its first process, the sandbox. The sandbox keeps running
    # if the member's container exits.
    nft_commands = [["nsenter", "-t", str(list_pod_pids(cluster, pod)[0]), "-n", "nft"] for pod in pods]
    try:
        for command in nft_commands:
            _run([*command, "-f", "-"], NFT_RULES_TEMPLATE.format(table=NFT_TABLE, **chains))
        yield
    finally:
        for command in nft_commands:
            subprocess.run(
                [*command, "delete", "table", *NFT_TABLE.split()], check=False, capture_output=True
            )


def _match_node_packets(node_ip: str) -> str:
    """Return an nftables expression for the packets that the node sends, such as the API server's.

    A pod that reaches itself through a Service also gets packets from the node's IP address. Those are
    routed, so their TTL is lower.
    """
    ttl = int(pathlib.Path("/proc/sys/net/ipv4/ip_default_ttl").read_text())
    return f"ip saddr {node_ip} ip ttl {ttl}"


def isolate_members(
    cluster: Cluster, *ordinals: int, except_node: bool = False
) -> contextlib.AbstractContextManager[None]:
    """Drop all packets to and from these members. ``except_node`` admits the API server and the kubelet.

    Port-forwards are dropped too, as on a node that has lost its network. The packet filter stays in place
    if a member's process restarts.
    """
    incoming = outgoing = ""
    if except_node:
        node_ip = read_node_ip()
        incoming, outgoing = f"{_match_node_packets(node_ip)} accept", f"ip daddr {node_ip} accept"
    return _filter_packets(
        cluster,
        [f"{NAME}-{ordinal}" for ordinal in ordinals],
        policy="drop",
        incoming=f'iifname "lo" accept\n{incoming}',
        outgoing=f'{PORT_FORWARD_PACKETS} drop\noifname "lo" accept\n{outgoing}',
    )


def block_pod_proxy(
    cluster: Cluster, *ordinals: int, verdict: str = "drop"
) -> contextlib.AbstractContextManager[None]:
    """Block the API server's packets to these members, as an enforced NetworkPolicy does.

    The members still reach each other, and port-forwards work. On one node, the kubelet's probes have the API
    server's address and are blocked too.

    :param verdict: ``drop`` as Calico and Cilium do, or ``reject`` as kube-router does.
    """
    action = {"drop": "drop", "reject": "reject with tcp reset"}[verdict]
    incoming = f"{_match_node_packets(read_node_ip())} tcp dport {{ 1227, 1228, 58080 }} {action}"
    pods = [f"{NAME}-{ordinal}" for ordinal in ordinals]
    return _filter_packets(cluster, pods, policy="accept", incoming=incoming, outgoing="")


def reject_node_connections(
    cluster: Cluster, ordinal: int, *ports: int, state: str = "new"
) -> contextlib.AbstractContextManager[None]:
    """Reject the node's connections and port-forwards to these ports of a member, as if they were closed.

    With ``state="established"``, a connection is accepted and then reset.
    """
    numbers = ", ".join(map(str, ports))
    rejection = f"tcp dport {{ {numbers} }} ct state {state} reject with tcp reset"
    return _filter_packets(
        cluster,
        [f"{NAME}-{ordinal}"],
        policy="accept",
        incoming=f"{_match_node_packets(read_node_ip())} {rejection}",
        outgoing=f"{PORT_FORWARD_PACKETS} {rejection}",
    )


def reject_outgoing_connections(
    cluster: Cluster, ordinal: int, port: int
) -> contextlib.AbstractContextManager[None]:
    """Reject a member's connections to this port of other pods. The member still responds to those pods."""
    outgoing = f'oifname != "lo" tcp dport {port} reject with tcp reset'
    return _filter_packets(cluster, [f"{NAME}-{ordinal}"], policy="accept", incoming="", outgoing=outgoing)


def reject_calls_to_later_pods(cluster: Cluster, port: int) -> contextlib.AbstractContextManager[None]:
    """Reject the members' connections to this port of any pod or Service that does not exist yet."""
    known = [pod["status"]["podIP"] for pod in cluster.get("pods")["items"]]
    known += {service["spec"]["clusterIP"] for service in cluster.get("services")["items"]} - {"None"}
    outgoing = f'oifname != "lo" ip daddr != {{ {", ".join(known)} }} tcp dport {port} reject with tcp reset'
    pods = [f"{NAME}-{ordinal}" for ordinal in cluster.ordinals]
    return _filter_packets(cluster, pods, policy="accept", incoming="", outgoing=outgoing)


def drop_port_packets(cluster: Cluster, pod: str, port: int) -> contextlib.AbstractContextManager[None]:
    """Drop the packets to one port of a pod, as a partition does. Open connections stay open."""
    return _filter_packets(cluster, [pod], policy="accept", incoming=f"tcp dport {port} drop", outgoing="")


def reset_port_connections(cluster: Cluster, pod: str, port: int) -> contextlib.AbstractContextManager[None]:
    """Reset the open connections to a pod's port, and reject new ones."""
    return _filter_packets(
        cluster, [pod], policy="accept", incoming=f"tcp dport {port} reject with tcp reset", outgoing=""
    )


@contextlib.contextmanager
def inject_fault(cluster: Cluster, ordinal: int, *args: str) -> Iterator[None]:
    """Enable one of the reference member's built-in faults, and clear it when the block ends."""
    set_fault(cluster, ordinal, *args)
    try:
        yield
    finally:
        set_fault(cluster, ordinal, "clear", args[0])


@contextlib.contextmanager
def fill_volume(folder: pathlib.Path) -> Iterator[None]:
    """Use up every free block of the volume with a ballast file, and delete the file afterwards."""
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
def fill_all_volumes(cluster: Cluster) -> Iterator[None]:
    """Keep the volume of every member full while the block runs."""
    with contextlib.ExitStack() as stack:
        for ordinal in cluster.ordinals:
            stack.enter_context(fill_volume(find_data_dir(cluster, ordinal)))
        yield


@contextlib.contextmanager
def hide_volume_contents(folder: pathlib.Path) -> Iterator[None]:
    """Move all files into ext4's ``lost+found`` so that the volume looks empty. Open files keep working."""
    hidden = [entry for entry in folder.iterdir() if entry.name != "lost+found"]
    try:
        for entry in hidden:
            entry.rename(folder / "lost+found" / entry.name)
        yield
    finally:
        for entry in hidden:
            (folder / "lost+found" / entry.name).rename(entry)


@contextlib.contextmanager
def freeze_volume(cluster: Cluster, ordinal: int) -> Iterator[None]:
    """Freeze a member's file system, so that writes hang without an error, as on a disconnected disk."""
    mount = str(find_data_dir(cluster, ordinal))
    _run(["fsfreeze", "--freeze", mount])
    try:
        yield
    finally:
        _run(["fsfreeze", "--unfreeze", mount])


# Faults that are not undone


def set_fault(cluster: Cluster, ordinal: int, *args: str) -> None:
    """Set or clear one of the reference member's built-in faults, by running a command in its pod."""
    kubectl("exec", f"{NAME}-{ordinal}", "-n", cluster.namespace, "--", MEMBER_BINARY, "fault", *args)


def kill_member(cluster: Cluster, ordinal: int) -> int:
    """Kill a member's process with SIGKILL and return its PID. The kubelet restarts the container."""
    pid = wait_for_server_pid(cluster, ordinal)
    os.kill(pid, signal.SIGKILL)
    return pid


def restart_with_changed_data(cluster: Cluster, ordinal: int, change: Callable[[pathlib.Path], None]) -> int:
    """Suspend a member, call ``change`` on its data directory, then kill the member so that it restarts.

    :returns: the PID of the killed process.
    """
    pid = wait_for_server_pid(cluster, ordinal)
    os.kill(pid, signal.SIGSTOP)
    change(find_data_dir(cluster, ordinal))
    os.kill(pid, signal.SIGKILL)
    return pid


def corrupt_member(cluster: Cluster, ordinal: int) -> None:
    """Corrupt a member's data as a broken disk would, and wait until its pod is in CrashLoopBackOff."""

    restart_with_changed_data(cluster, ordinal, corrupt_files)
    get_waiting_reason = [
        "get",
        "pod",
        f"{NAME}-{ordinal}",
        "-n",
        cluster.namespace,
        "-o",
        "jsonpath={.status.containerStatuses[0].state.waiting.reason}",
    ]
    eventually.wait_until(
        lambda: kubectl(*get_waiting_reason), lambda reason: reason == "CrashLoopBackOff", 30
    )


def corrupt_files(folder: pathlib.Path) -> None:
    """Overwrite every file in a data directory with invalid content."""
    for file in (f for f in folder.rglob("*") if f.is_file()):
        file.write_bytes(b"nonsense")


def wipe_directory(folder: pathlib.Path) -> None:
    """Delete the contents of a data directory. The directory stays, because it is the mount point."""
    for entry in folder.iterdir():
        if entry.is_dir():
            shutil.rmtree(entry)
        else:
            entry.unlink()


def make_directory_replacer(source: pathlib.Path) -> Callable[[pathlib.Path], None]:
    """Return a function that replaces a directory's contents with a copy of ``source``, with its owners."""

    def change(folder: pathlib.Path) -> None:
        wipe_directory(folder)
        _run(["cp", "-a", f"{source}/.", f"{folder}/"])

    return change


def _run(command: list[str], text: str | None = None) -> None:
    result = subprocess.run(command, check=False, input=text, capture_output=True, text=True)
    assert result.returncode == 0, f"{' '.join(command)}: {result.stderr}"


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
