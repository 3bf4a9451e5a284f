# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Switching one of several nodes on and off. Its namespaces end with its processes."""

import shutil
from collections.abc import Sequence

from testbed import cgroups, cleanup, network, paths
from testbed.processes import Daemon, kill_all, run, running_pid, start
from testbed.progress import wait_for
from testbed.topology import Node

# These paths are fixed in kubelet and containerd, so that each node needs others in their place.
_INIT = """
for fixed in /var/lib/kubelet /var/lib/cni /var/log/containers /run/containerd; do
    mkdir -p $fixed
    mount -t tmpfs none $fixed
done
mount --make-rshared /
echo 1 > /proc/sys/net/ipv4/ip_forward
ln -s /proc/$$/ns "$1"
exec sleep infinity
"""


def share_mounts() -> None:
    """Let nodes see the volumes that their drivers mount on the machine, where snapshots are made of them."""
    paths.NODES.mkdir()
    run(["mount", "--bind", "--make-shared", paths.NODES, paths.NODES])


def on(node: Node, nodes: Sequence[Node]) -> None:
    """Make sure that it has its namespaces, and is on the network with the other nodes."""
    apart = ["unshare", "--net", "--mount", "--propagation=slave"]
    init = Daemon(
        node.own("init"), [*apart, "sh", "-euc", _INIT, "sh", str(node.namespaces)], {}, node.cgroup
    )
    wired = node.run / "wired"  # whoever has started it may have been killed before that
    if not running_pid(init) or not wired.exists():
        off(node)
        node.run.mkdir(parents=True)
        cgroups.create(node.cgroup)
        start(init)
        wait_for(f"the namespaces of {node.name}", node.namespaces.exists, seconds=20)
        network.wire(node, int(node.namespaces.readlink().parent.name), nodes)
        wired.touch()
    network.plug(node)


def off(node: Node) -> None:
    """End all that runs on it at once, and let go of its volumes."""
    kill_all(node.cgroup)
    cleanup.unmount(node.state)
    shutil.rmtree(node.run, ignore_errors=True)
