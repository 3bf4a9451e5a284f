# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The pod network: each node routes its pods' packets, and one bridge on the host connects the nodes."""

import json
import re
import shutil
import socket
from collections.abc import Sequence
from pathlib import Path

from testbed.processes import run_command
from testbed.progress import CommandError
from testbed.settings import (
    BRIDGE_ADDRESS,
    BRIDGE_NAME,
    CLUSTER_SUBNET,
    FIRST_POD_ADDRESS,
    POD_SUBNET,
    SERVICE_SUBNET,
)
from testbed.topology import HOST_NODE, Node

# Only traffic within the testbed is accepted. The comment marks the rule as the testbed's.
_FORWARD_RULE = (
    f"FORWARD -s {CLUSTER_SUBNET} -d {CLUSTER_SUBNET} -m comment --comment {BRIDGE_NAME} -j ACCEPT"
)
_FIREWALL_NAME_PATTERN = re.compile(r"KUBE-(ROUTER|POD-FW|NWPLCY|SRC|DST)-|--mark 0x20000/0x20000 -j ACCEPT")


def has_link(link: str) -> bool:
    """Return whether the host has a network interface with this name."""
    return any(name == link for _index, name in socket.if_nameindex())


def create(nodes: Sequence[Node]) -> None:
    """Create the bridge and the host's routes to pods and Services.

    Traffic from the host to a Service goes through the first node's kube-proxy.
    """
    if not has_link(BRIDGE_NAME):
        # A bridge without a fixed MAC address uses a port's address, and changes it when that port is
        # removed.
        run_command(
            ["ip", "link", "add", BRIDGE_NAME, "address", _format_mac_address(HOST_NODE), "type", "bridge"]
        )
        run_command(["ip", "address", "add", f"{BRIDGE_ADDRESS}/24", "dev", BRIDGE_NAME])
        run_command(["ip", "link", "set", BRIDGE_NAME, "up"])
        next_hop = ["dev", BRIDGE_NAME] if HOST_NODE in nodes else ["via", nodes[0].address]
        run_command(["ip", "route", "add", SERVICE_SUBNET, *next_hop])
        for node in set(nodes) - {HOST_NODE}:
            run_command(["ip", "route", "add", node.pod_subnet, "via", node.address])
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
    # Unlike a real node, the host routes Service addresses back to the bridge. The resulting ICMP redirects
    # would use up the rate limit of the ICMP errors with which a Service without endpoints refuses. Other
    # interfaces keep their behaviour, because the kernel sends redirects if either setting is on.
    for interface in ("all", BRIDGE_NAME):
        Path(f"/proc/sys/net/ipv4/conf/{interface}/send_redirects").write_text("0")
    rules = _list_forward_rules()
    if "-P FORWARD DROP" in rules and f"-A {_FORWARD_RULE}" not in rules:  # Docker sets this policy
        # The rule is last, so that NetworkPolicies come first.
        run_command(["iptables", "--wait", "--append", *_FORWARD_RULE.split()])


def _list_forward_rules() -> list[str]:
    """Return the policy and rules of iptables' FORWARD chain; empty if iptables does not work here."""
    if shutil.which("iptables") is None:
        return []
    try:
        return run_command(["iptables", "--wait", "--list-rules", "FORWARD"]).splitlines()
    except CommandError:
        return []


def _format_mac_address(node: Node) -> str:
    """Return the node's MAC address. It is the same after a restart, because other nodes cache it."""
    return f"02:00:0a:e7:00:{node.number + 1:02x}"


def write_cni_config(node: Node) -> None:
    """Write the CNI configuration for the node's containerd.

    Every packet is routed, so that it passes the node's firewall and keeps its source address.
    """
    addresses = {"subnet": node.pod_subnet}
    if node == HOST_NODE:
        addresses |= {"rangeStart": FIRST_POD_ADDRESS, "gateway": BRIDGE_ADDRESS}
    ipam = {
        "type": "host-local",
        "dataDir": str(node.run_dir / "cni"),
        "ranges": [[addresses]],
        "routes": [{"dst": "0.0.0.0/0"}],
    }

    folder = node.run_dir / "cni.d"
    folder.mkdir(exist_ok=True)
    config = {"cniVersion": "1.0.0", "name": BRIDGE_NAME, "plugins": [{"type": "ptp", "ipam": ipam}]}
    (folder / "10-testbed.conflist").write_text(json.dumps(config, indent=2))


def _format_veth_name(node: Node) -> str:
    return f"{BRIDGE_NAME}-{node.number}"


def set_up_node_network(node: Node, pid: int, nodes: Sequence[Node]) -> None:
    """Add a veth link, an IP address and routes to the other nodes to a node's new network namespace.

    :param pid: a process in that network namespace.
    """
    _remove_link(_format_veth_name(node))
    peer = ["peer", "eth0", "address", _format_mac_address(node), "netns", str(pid)]
    run_command(["ip", "link", "add", _format_veth_name(node), "up", "type", "veth", *peer])
    commands = [
        "link set lo up",
        "link set eth0 up",
        f"address add {node.address}/24 dev eth0",
        f"route add default via {BRIDGE_ADDRESS}",
        f"route add blackhole {node.pod_subnet}",  # prevents a routing loop for deleted pods
        *(f"route add {other.pod_subnet} via {other.address}" for other in nodes if other != node),
    ]
    run_command(node.wrap_command(["ip", "-batch", "-"]), "\n".join(commands).encode())


def attach_to_bridge(node: Node) -> None:
    """Attach a node to the bridge."""
    run_command(["ip", "link", "set", _format_veth_name(node), "master", BRIDGE_NAME])


def detach_from_bridge(node: Node) -> None:
    """Detach a node from the bridge. The node keeps running, but all its traffic is dropped."""
    run_command(["ip", "link", "set", _format_veth_name(node), "nomaster"])


def remove() -> None:
    """Remove the bridge, the nodes' and pods' veth links, and the testbed's firewall rules."""
    if has_link(BRIDGE_NAME):
        for link in json.loads(run_command(["ip", "-json", "link", "show", "master", BRIDGE_NAME])):
            _remove_link(link["ifname"])
        # A killed pod's link lasts as long as the pod's closing connections, and would block the next start.
        for route in json.loads(run_command(["ip", "-json", "route", "show", "root", POD_SUBNET])):
            if route.get("dev", "").startswith("veth"):
                _remove_link(route["dev"])
        _remove_link(BRIDGE_NAME)
    _remove_kube_proxy_tables()
    _remove_firewall()
    if f"-A {_FORWARD_RULE}" in _list_forward_rules():
        run_command(["iptables", "--wait", "--delete", *_FORWARD_RULE.split()])
    for result in Path("/var/lib/cni/results").glob(f"{BRIDGE_NAME}-*"):
        result.unlink()


def _remove_link(name: str) -> None:
    """Delete a network link. Ignore a link that was already removed with its network namespace."""
    try:
        run_command(["ip", "link", "delete", name])
    except CommandError:
        if has_link(name):
            raise


def _remove_firewall() -> None:
    """Delete the host's chains and IP sets for NetworkPolicies, unless they belong to another cluster."""
    if not any("KUBE-ROUTER-FORWARD" in rule for rule in _list_forward_rules()):
        return
    saved = run_command(["iptables-save", "--table", "filter"])
    if SERVICE_SUBNET not in saved:
        return
    kept = [line for line in saved.splitlines() if not _FIREWALL_NAME_PATTERN.search(line)]
    run_command(["iptables-restore", "--wait"], "\n".join([*kept, ""]).encode())
    for name in run_command(["ipset", "list", "-name"]).split():
        if _FIREWALL_NAME_PATTERN.match(name):
            run_command(["ipset", "destroy", name])


def _remove_kube_proxy_tables() -> None:
    """Delete kube-proxy's nftables tables, unless they belong to another cluster."""
    tables = [
        entry.get("table", {})
        for entry in json.loads(run_command(["nft", "--json", "list", "tables"]))["nftables"]
    ]
    families = {table["family"] for table in tables if table.get("name") == "kube-proxy"}
    if "ip" not in families or BRIDGE_ADDRESS not in run_command(
        ["nft", "list", "table", "ip", "kube-proxy"]
    ):
        return
    # Only the IPv4 table contains an address that identifies the testbed, so delete the IPv6 table first.
    for family in sorted(families, reverse=True):
        run_command(["nft", "delete", "table", family, "kube-proxy"])
