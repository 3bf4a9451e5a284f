# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Simulate powering a node of a multi-node cluster on and off.

A node's Linux namespaces disappear when its last process exits.
"""

import shutil
from collections.abc import Sequence

from testbed import cgroups, cleanup, network, paths
from testbed.processes import Daemon, find_running_pid, kill_all, run_command, start_daemon
from testbed.progress import wait_for
from testbed.topology import Node

# The kubelet and containerd hard-code these paths, so each node mounts its own tmpfs over them.
_NODE_INIT_SCRIPT = """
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
    """Create a shared mount, so that nodes see the volumes that their CSI drivers mount on the host.

    The drivers mount volumes on the host because snapshots are taken there.
    """
    paths.NODES_DIR.mkdir()
    run_command(["mount", "--bind", "--make-shared", paths.NODES_DIR, paths.NODES_DIR])


def start_node(node: Node, nodes: Sequence[Node]) -> None:
    """Create the node's Linux namespaces if necessary, and connect the node to the bridge."""
    unshare = ["unshare", "--net", "--mount", "--propagation=slave"]
    init = Daemon(
        node.prefix_name("init"),
        [*unshare, "sh", "-euc", _NODE_INIT_SCRIPT, "sh", str(node.namespaces_link)],
        {},
        node.cgroup,
    )
    # An earlier run may have been killed after it started the node but before it set up the network.
    network_ready_marker = node.run_dir / "wired"
    if not find_running_pid(init) or not network_ready_marker.exists():
        stop_node(node)
        node.run_dir.mkdir(parents=True)
        cgroups.create(node.cgroup)
        start_daemon(init)
        wait_for(f"the namespaces of {node.name}", node.namespaces_link.exists, timeout_seconds=20)
        network.set_up_node_network(node, int(node.namespaces_link.readlink().parent.name), nodes)
        network_ready_marker.touch()
    network.attach_to_bridge(node)


def stop_node(node: Node) -> None:
    """Kill all processes of the node at once and unmount its volumes."""
    kill_all(node.cgroup)
    cleanup.unmount_below(node.state_dir)
    shutil.rmtree(node.run_dir, ignore_errors=True)
