# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""CoreDNS: its configuration, with a cache time for the cluster and for single namespaces."""

import json
import socket
import struct
from collections.abc import Mapping
from pathlib import Path

from testbed import paths
from testbed.processes import Daemon
from testbed.progress import scale_timeout
from testbed.settings import BRIDGE_ADDRESS, DNS_CACHE_SECONDS, DNS_DOMAIN, DNS_SERVICE_IP

CACHE_TIMES_FILE = paths.CONFIG_DIR / "dns-cache.json"

# Names outside the cluster return NXDOMAIN, so that no test depends on the host's resolver.
_EXTERNAL_NAMES = f"""\
. {{
    bind {BRIDGE_ADDRESS}
    errors
    template ANY ANY {{
        rcode NXDOMAIN
    }}
}}
"""


def _render_zone(zone: str, cache_seconds: int) -> str:
    reverse_zone = " in-addr.arpa" if zone == DNS_DOMAIN else ""
    return f"""\
{zone}{reverse_zone} {{
    bind {BRIDGE_ADDRESS}
    errors
    kubernetes {DNS_DOMAIN}{reverse_zone} {{
        kubeconfig {paths.SYSTEM_KUBECONFIG}
        pods insecure
        ttl {cache_seconds}
    }}
    cache {cache_seconds}
    loadbalance
}}
"""


def read_cache_times() -> dict[str, int]:
    """Return the cache time in seconds by DNS zone. The longest zone that contains a name applies."""
    switched = json.loads(CACHE_TIMES_FILE.read_text()) if CACHE_TIMES_FILE.exists() else {}
    return {DNS_DOMAIN: DNS_CACHE_SECONDS, **switched}


def write_corefile(cache_times: Mapping[str, int]) -> Path:
    """Write the Corefile and return its path."""
    zones = "".join(_render_zone(zone, seconds) for zone, seconds in cache_times.items())
    return paths.write_config("Corefile", zones + _EXTERNAL_NAMES)


def configure_coredns(binary: Path) -> Daemon:
    """Write the Corefile and return the CoreDNS daemon, which listens on the host's bridge address."""
    config = write_corefile(read_cache_times())
    return Daemon("coredns", [str(binary), f"-conf={config}"], {"GOGC": "60", "GOMEMLIMIT": "60MiB"})


def build_dns_query(name: str) -> bytes:
    """Build a DNS query for the IPv4 address of ``name``."""
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    return struct.pack(">6H", 1, 0x0100, 1, 0, 0, 0) + labels + b"\0" + struct.pack(">2H", 1, 1)


def query(name: str) -> bytes | None:
    """Ask the DNS Service, through kube-proxy, for an address. Return None if there is no response."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(scale_timeout(0.5))
        try:
            client.sendto(build_dns_query(name), (DNS_SERVICE_IP, 53))
            return client.recv(512)
        except OSError:
            return None


def resolve(name: str) -> str | None:
    """Return an IPv4 address of a full name, or None if the name has none or DNS does not respond."""
    response = query(name)
    if response is None:
        return None
    _, flags, _, answer_count = struct.unpack(">4H", response[:8])
    return socket.inet_ntoa(response[-4:]) if flags & 0x000F == 0 and answer_count > 0 else None


def is_working() -> bool:
    """Return whether the DNS Service resolves the API server's name."""
    return resolve(f"kubernetes.default.svc.{DNS_DOMAIN}") is not None
