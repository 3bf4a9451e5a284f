# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The pods' network: one bridge on the host, with the pods on it or with nodes that route to theirs."""

import json
import socket
from collections.abc import Sequence
from pathlib import Path

from testbed.processes import run
from testbed.progress import Failure
from testbed.settings import BRIDGE, BRIDGE_ADDRESS, FIRST_POD_ADDRESS, SERVICE_SUBNET
from testbed.topology import MACHINE, Node


def _exists(link: str) -> bool:
    return any(name == link for _index, name in socket.if_nameindex())


def create(nodes: Sequence[Node]) -> None:
    """Make the bridge, and let the host reach pods and services: those by the first node's kube-proxy."""
    if not _exists(BRIDGE):
        # Without an address of its own it takes a port's, and another when that port goes.
        run(["ip", "link", "add", BRIDGE, "address", _hardware_address(MACHINE), "type", "bridge"])
        run(["ip", "address", "add", f"{BRIDGE_ADDRESS}/24", "dev", BRIDGE])
        run(["ip", "link", "set", BRIDGE, "up"])
        way = ["dev", BRIDGE] if MACHINE in nodes else ["via", nodes[0].address]
        run(["ip", "route", "add", SERVICE_SUBNET, *way])
        for node in set(nodes) - {MACHINE}:
            run(["ip", "route", "add", node.pods, "via", node.address])
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")


def _hardware_address(node: Node) -> str:
    """The same after each start, since the others remember it."""
    return f"02:00:0a:e7:00:{node.number + 1:02x}"


def configure_pods(node: Node) -> None:
    """Tell containerd how a pod gets its network. Between several nodes every packet is routed, so that it
    passes their firewalls and keeps its sender's address.
    """
    plugin: dict[str, object] = {"type": "ptp"}
    addresses = {"subnet": node.pods}
    if node == MACHINE:
        # By the hairpin a pod may reach itself through its service.
        plugin = {"type": "bridge", "bridge": BRIDGE, "hairpinMode": True}
        addresses |= {"rangeStart": FIRST_POD_ADDRESS, "gateway": BRIDGE_ADDRESS}
    plugin["ipam"] = {
        "type": "host-local",
        "dataDir": str(node.run / "cni"),
        "ranges": [[addresses]],
        "routes": [{"dst": "0.0.0.0/0"}],
    }

    folder = node.run / "cni.d"
    folder.mkdir(exist_ok=True)
    config = {"cniVersion": "1.0.0", "name": BRIDGE, "plugins": [plugin]}
    (folder / "10-testbed.conflist").write_text(json.dumps(config, indent=2))


def _cable(node: Node) -> str:
    return f"{BRIDGE}-{node.number}"


def wire(node: Node, pid: int, nodes: Sequence[Node]) -> None:
    """Give the new network namespace of this process a link, an address, and the ways to all others."""
    _remove_link(_cable(node))
    peer = ["peer", "eth0", "address", _hardware_address(node), "netns", str(pid)]
    run(["ip", "link", "add", _cable(node), "up", "type", "veth", *peer])
    commands = [
        "link set lo up",
        "link set eth0 up",
        f"address add {node.address}/24 dev eth0",
        f"route add default via {BRIDGE_ADDRESS}",
        f"route add blackhole {node.pods}",  # or what is sent to a pod that is gone goes round
        *(f"route add {other.pods} via {other.address}" for other in nodes if other != node),
    ]
    run(node.inside(["ip", "-batch", "-"]), "\n".join(commands).encode())


def plug(node: Node) -> None:
    """Put a node on the bridge."""
    run(["ip", "link", "set", _cable(node), "master", BRIDGE])


def unplug(node: Node) -> None:
    """Take it off: it runs on, and what it sends or is sent gets lost."""
    run(["ip", "link", "set", _cable(node), "nomaster"])


def remove() -> None:
    """Remove the bridge, the ends of pods still on it, and kube-proxy's table if it is ours."""
    if _exists(BRIDGE):
        for link in json.loads(run(["ip", "-json", "link", "show", "master", BRIDGE])):
            _remove_link(link["ifname"])
        _remove_link(BRIDGE)
    _remove_tables()
    for result in Path("/var/lib/cni/results").glob(f"{BRIDGE}-*"):
        result.unlink()


def _remove_link(name: str) -> None:
    """Delete a link; one that went away with its network namespace is as good."""
    try:
        run(["ip", "link", "delete", name])
    except Failure:
        if _exists(name):
            raise


def _remove_tables() -> None:
    """Delete kube-proxy's tables if they serve our addresses and not another cluster's."""
    tables = [
        entry.get("table", {}) for entry in json.loads(run(["nft", "--json", "list", "tables"]))["nftables"]
    ]
    families = {table["family"] for table in tables if table.get("name") == "kube-proxy"}
    if "ip" not in families or BRIDGE_ADDRESS not in run(["nft", "list", "table", "ip", "kube-proxy"]):
        return
    # The IPv6 table names no address of ours: it goes first, while the other still tells whose it is.
    for family in sorted(families, reverse=True):
        run(["nft", "delete", "table", family, "kube-proxy"])
