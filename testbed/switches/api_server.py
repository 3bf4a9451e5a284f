# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Change the address from which the API server reaches pods in a running multi-node cluster.

The host's connections to pods are translated to another source address. The nodes route the replies back to
the host, which is their default gateway. Connections to kubelets, and so port-forwards, are not affected.
"""

import argparse
import contextlib
import json
import sys
from collections.abc import Callable, Iterator

from testbed import paths, topology
from testbed.processes import run_command
from testbed.progress import CommandError
from testbed.settings import BRIDGE_ADDRESS

TUNNEL_ADDRESS = "10.231.200.0"
NEW_ADDRESS = "10.231.201.1"
_TABLE = "ip pc-testbed-api-server"
_ENDPOINT_SLICE = "kubernetes-moved"
_CONTROL_PLANE_LABEL = "node-role.kubernetes.io/control-plane"
_TUNNEL_ANNOTATION = "projectcalico.org/IPv4VXLANTunnelAddr"


def translate(is_announced: bool = True) -> None:
    """Make the API server's traffic arrive from a tunnel address, as on an overlay network.

    :param is_announced: mark the last node as a control plane node with that Calico tunnel address. If False,
        nothing in the cluster reveals the address.
    """
    _set_source_address(TUNNEL_ADDRESS)
    if is_announced:
        name = topology.list_current_nodes()[-1].name
        _run_kubectl("label", "node", name, "--overwrite", f"{_CONTROL_PLANE_LABEL}=")
        _run_kubectl("annotate", "node", name, "--overwrite", f"{_TUNNEL_ANNOTATION}={TUNNEL_ADDRESS}")


def move() -> None:
    """Give the API server a new address, as EKS does when it replaces an API server.

    The Service ``kubernetes`` lists the new address, and all traffic to pods comes from there. The old
    address stays listed, because the API server maintains that entry itself.
    """
    _set_source_address(NEW_ADDRESS)
    endpoint_slice = {
        "apiVersion": "discovery.k8s.io/v1",
        "kind": "EndpointSlice",
        "metadata": {"name": _ENDPOINT_SLICE, "labels": {"kubernetes.io/service-name": "kubernetes"}},
        "addressType": "IPv4",
        "endpoints": [{"addresses": [NEW_ADDRESS]}],  # without ports, so that kube-proxy ignores the address
    }
    _run_kubectl("apply", "-n", "default", "-f", "-", stdin=json.dumps(endpoint_slice))


def reset() -> None:
    """Undo ``translate`` and ``move``."""
    run_command(["nft", "-f", "-"], f"add table {_TABLE}\ndelete table {_TABLE}\n".encode())
    name = topology.list_current_nodes()[-1].name
    _run_kubectl("label", "node", name, f"{_CONTROL_PLANE_LABEL}-")
    _run_kubectl("annotate", "node", name, f"{_TUNNEL_ANNOTATION}-")
    _run_kubectl("delete", "endpointslice", _ENDPOINT_SLICE, "-n", "default", "--ignore-not-found")


@contextlib.contextmanager
def reset_afterwards() -> Iterator[None]:
    """Undo ``translate`` and ``move`` when the block ends."""
    try:
        yield
    finally:
        reset()


def _set_source_address(address: str) -> None:
    """Translate new connections from the host to pods, and reset the open ones that have another source."""
    nodes = topology.list_current_nodes()
    if len(nodes) == 1:
        raise CommandError("Only a multi-node cluster enforces NetworkPolicies. Run `up --nodes 4` first.")
    pod_subnets = ", ".join(node.pod_subnet for node in nodes)
    to_pods = f"ip saddr {BRIDGE_ADDRESS} ip daddr {{ {pod_subnets} }} meta l4proto tcp"
    from_other_source = f"ct direction original ct state established ct reply ip daddr != {address}"
    rules = f"""
        add table {_TABLE}
        delete table {_TABLE}
        table {_TABLE} {{
          chain output {{
            type filter hook output priority filter;
            {to_pods} {from_other_source} reject with tcp reset
          }}
          chain postrouting {{
            type nat hook postrouting priority srcnat;
            {to_pods} snat to {address}
          }}
        }}
    """
    run_command(["nft", "-f", "-"], rules.encode())


def _run_kubectl(*args: str, stdin: str = "") -> None:
    run_command(
        [str(paths.BIN_DIR / "kubectl"), f"--kubeconfig={paths.SYSTEM_KUBECONFIG}", *args], stdin.encode()
    )


def main() -> None:
    """Run the switch that the command line names."""
    switches: dict[str, Callable[[], None]] = {"translate": translate, "move": move, "reset": reset}
    parser = argparse.ArgumentParser(prog="python3 -m testbed.switches.api_server", description=__doc__)
    parser.add_argument("switch", choices=switches)
    try:
        switches[parser.parse_args().switch]()
    except CommandError as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
