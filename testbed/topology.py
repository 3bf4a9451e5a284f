# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The cluster's nodes: either the host alone, or several nodes in their own Linux namespaces."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from ipaddress import ip_address
from pathlib import Path

from testbed import paths
from testbed.processes import Daemon
from testbed.progress import CommandError
from testbed.settings import BRIDGE_ADDRESS, CGROUP, HOST_NODE_NAME, POD_SUBNET, ZONES


@dataclass(frozen=True)
class Node:
    """A cluster node. Its names, addresses and paths derive from its number. Node 0 is the host."""

    number: int

    @property
    def name(self) -> str:
        """The name of the Kubernetes Node object."""
        return f"node-{self.number}" if self.number else HOST_NODE_NAME

    @property
    def zone(self) -> str:
        """The node's topology zone, or an empty string for the host."""
        return ZONES[self.number - 1] if self.number else ""

    @property
    def address(self) -> str:
        """The node's IP address on the bridge."""
        return str(ip_address(BRIDGE_ADDRESS) + self.number)

    @property
    def pod_subnet(self) -> str:
        """The subnet of the node's pods, in CIDR notation."""
        return POD_SUBNET.replace(".0.0/", f".{self.number}.0/")

    @property
    def cgroup(self) -> str:
        """The node's cgroup root. Two kubelets that shared a root would kill each other's pods."""
        return f"{CGROUP}/{self.name}" if self.number else CGROUP

    @property
    def state_dir(self) -> Path:
        """The directory that simulates the node's disk."""
        return paths.NODES_DIR / self.name if self.number else paths.STATE_DIR

    @property
    def run_dir(self) -> Path:
        """The directory for runtime files, which are deleted when the node stops."""
        return self.state_dir / "run"

    @property
    def kubelet_dir(self) -> Path:
        """The kubelet's root directory."""
        return self.state_dir / "kubelet"

    @property
    def pod_logs_dir(self) -> Path:
        """The directory that contains the logs of the node's pods."""
        return self.state_dir / "pod-logs"

    @property
    def containerd_socket(self) -> Path:
        """The path of the node's containerd socket."""
        return self.run_dir / "containerd.sock"

    @property
    def namespaces_link(self) -> Path:
        """A symlink to /proc/PID/ns of the node's init process."""
        return self.run_dir / "ns"

    def prefix_name(self, name: str) -> str:
        """Prefix a daemon or file name with the node name. The host node uses no prefix."""
        return f"{self.name}-{name}" if self.number else name

    def wrap_command(self, command: Sequence[str]) -> list[str]:
        """Return ``command``, wrapped to run in the node's network and mount namespaces."""
        enter = ["nsenter", f"--net={self.namespaces_link}/net", f"--mount={self.namespaces_link}/mnt"]
        return [*enter, *command] if self.number else list(command)

    def build_daemon(self, name: str, command: Sequence[str], env: Mapping[str, str]) -> Daemon:
        """Return a Daemon that runs in the node's namespaces and cgroup."""
        return Daemon(self.prefix_name(name), self.wrap_command(command), env, self.cgroup)


HOST_NODE = Node(0)


def build_nodes(count: int) -> list[Node]:
    """Return the nodes of a cluster that has ``count`` nodes."""
    return [HOST_NODE] if count == 1 else [Node(number + 1) for number in range(count)]


def list_current_nodes() -> list[Node]:
    """Return the nodes of the existing cluster, or only the host if there is no multi-node cluster."""
    return [node for node in build_nodes(len(ZONES)) if node.state_dir.exists()] or [HOST_NODE]


def find_node(name: str) -> Node:
    """Return the node with this name in a multi-node cluster.

    :raises CommandError: the cluster has no such node.
    """
    nodes_by_name = {node.name: node for node in list_current_nodes() if node != HOST_NODE}
    if name not in nodes_by_name:
        raise CommandError(
            f"Node {name} was not found. Nodes: {', '.join(nodes_by_name) or 'none (run `up --nodes 3`)'}."
        )
    return nodes_by_name[name]
