# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Which nodes there are: the machine itself, or several in namespaces of their own."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from ipaddress import ip_address
from pathlib import Path

from testbed import paths
from testbed.processes import Daemon
from testbed.progress import Failure
from testbed.settings import BRIDGE_ADDRESS, CGROUP, NODE, POD_SUBNET, ZONES


@dataclass(frozen=True)
class Node:
    """A node; all of it follows from its number, and 0 is the machine itself."""

    number: int

    @property
    def name(self) -> str:
        """As Kubernetes calls it."""
        return f"node-{self.number}" if self.number else NODE

    @property
    def zone(self) -> str:
        """Empty for the machine itself."""
        return ZONES[self.number - 1] if self.number else ""

    @property
    def address(self) -> str:
        """Its own, on the bridge."""
        return str(ip_address(BRIDGE_ADDRESS) + self.number)

    @property
    def pods(self) -> str:
        """The subnet of its pods."""
        return POD_SUBNET.replace(".0.0/", f".{self.number}.0/")

    @property
    def cgroup(self) -> str:
        """Two kubelets on one root would kill each other's pods."""
        return f"{CGROUP}/{self.name}" if self.number else CGROUP

    @property
    def state(self) -> Path:
        """The folder that stands for its disk."""
        return paths.NODES / self.name if self.number else paths.STATE

    @property
    def run(self) -> Path:
        """The folder of what does not outlive its processes."""
        return self.state / "run"

    @property
    def kubelet(self) -> Path:
        """Its kubelet's root."""
        return self.state / "kubelet"

    @property
    def pod_logs(self) -> Path:
        """The folder of its pods' logs."""
        return self.state / "pod-logs"

    @property
    def socket(self) -> Path:
        """Its containerd's."""
        return self.run / "containerd.sock"

    @property
    def namespaces(self) -> Path:
        """A link to those of its first process."""
        return self.run / "ns"

    def own(self, name: str) -> str:
        """Name its daemon or file of this kind."""
        return f"{self.name}-{name}" if self.number else name

    def inside(self, command: Sequence[str]) -> list[str]:
        """Give the command that runs this one with the node's network and mounts."""
        enter = ["nsenter", f"--net={self.namespaces}/net", f"--mount={self.namespaces}/mnt"]
        return [*enter, *command] if self.number else list(command)

    def daemon(self, name: str, command: Sequence[str], env: Mapping[str, str]) -> Daemon:
        """Describe a daemon that runs in it."""
        return Daemon(self.own(name), self.inside(command), env, self.cgroup)


MACHINE = Node(0)


def of(count: int) -> list[Node]:
    """List the nodes of a cluster of so many."""
    return [MACHINE] if count == 1 else [Node(number + 1) for number in range(count)]


def present() -> list[Node]:
    """List the nodes of the cluster that is there."""
    return [node for node in of(len(ZONES)) if node.state.exists()] or [MACHINE]


def named(name: str) -> Node:
    """Find one of several nodes."""
    several = {node.name: node for node in present() if node != MACHINE}
    if name not in several:
        raise Failure(f"no node {name}; there are {', '.join(several) or 'none without `up --nodes 3`'}")
    return several[name]
