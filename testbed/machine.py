# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Check that this machine can build and run the testbed. The checks change nothing."""

import contextlib
import os
import platform
import re
import shutil
import sys
from collections.abc import Iterator
from ipaddress import IPv4Address, IPv4Network
from pathlib import Path

from testbed import cgroups, network, packages, paths, settings
from testbed.progress import CommandError, scale_timeout

_PROC = Path("/proc")
_GB = 10**9
_FIRST_BUILD_BYTES = 10 * _GB  # the compilers' caches, the Python environments and a cluster
_CLUSTER_BYTES = 3 * _GB
_CAP_NET_ADMIN, _CAP_SYS_ADMIN = 12, 21
_KUBELET_PROGRAMS = ("kubelet", "k3s", "k3s-server", "k3s-agent", "kubelite")  # kubelite is MicroK8s
_TCP_LISTEN_STATE = "0A"
_LOOPBACK_PORTS = (
    settings.ETCD_PORT,
    settings.ETCD_PEER_PORT,
    settings.KUBELET_HEALTH_PORT,
    settings.PROXY_METRICS_PORT,
    settings.PROXY_HEALTH_PORT,
    settings.CONTROLLER_MANAGER_PORT,
    settings.SCHEDULER_PORT,
)
_BRIDGE_PORTS = (53, settings.API_PORT, settings.KUBELET_PORT)
_USE_A_VM = "Use a virtual machine with Debian 12."


def check_requirements() -> None:
    """Raise a CommandError that lists every problem of this machine, each with its remedy."""
    if problems := list(_find_problems()):
        raise CommandError(
            "Cannot run the test cluster on this machine. Nothing was changed.\n"
            + "".join(f"- {problem}\n" for problem in problems)
            + "`make unit` runs the tests that need no cluster and no root."
        )


def _find_problems() -> Iterator[str]:
    if (platform.system(), platform.machine()) != ("Linux", "x86_64"):
        yield (
            f"The test cluster runs only on Linux on x86-64, and this is {platform.system()} on"
            f" {platform.machine()}. Use an x86-64 machine with Debian 12."
        )
    if platform.system() != "Linux":
        return
    if os.geteuid() == 0:
        yield from _check_root_privileges()
        yield from _check_programs()
    else:
        yield (
            "The test cluster needs root, because it creates mounts, a bridge and cgroups."
            " Run the command with sudo, or as root."
        )
    if missing := cgroups.list_missing_controllers():
        yield f"The kubelet needs the missing cgroup controllers {', '.join(missing)}. {_USE_A_VM}"
    yield from _check_other_kubelets()
    yield from _check_network()
    if not any(paths.CACHE_DIR.glob("reference-member-*")):
        yield from _check_free_space(paths.CACHE_DIR, _FIRST_BUILD_BYTES, "XDG_CACHE_HOME")
    yield from _check_free_space(paths.STATE_DIR, _CLUSTER_BYTES, "PC_TESTBED_STATE")
    try:
        scale_timeout(1)
    except CommandError as error:
        yield str(error)


def _check_root_privileges() -> Iterator[str]:
    (effective,) = re.findall(r"^CapEff:\s*(\w+)", (_PROC / "self/status").read_text(), re.MULTILINE)
    has_capabilities = all(int(effective, 16) >> bit & 1 for bit in (_CAP_NET_ADMIN, _CAP_SYS_ADMIN))
    if not has_capabilities or not cgroups.is_writable():
        yield f"Root cannot create mounts, bridges or cgroups here, as in most containers. {_USE_A_VM}"


def _check_programs() -> Iterator[str]:
    if Path("/sbin/ldconfig").exists() and shutil.which("ldconfig") is None:
        yield "/usr/sbin is not on the PATH. Run the command with sudo, or after `su -` instead of `su`."
    elif not packages.can_install() and (missing := packages.list_missing()):
        yield f"apt-get is missing. Install the equivalents of these Debian packages: {' '.join(missing)}"


def _check_other_kubelets() -> Iterator[str]:
    """Report another kubelet in the host's network namespace. kind and k3d have their own namespaces."""
    for process in _PROC.glob("[0-9]*"):
        with contextlib.suppress(OSError):  # the process has ended, or belongs to another user
            name = (process / "comm").read_text(errors="replace").strip()
            if (
                name in _KUBELET_PROGRAMS
                and f"/{settings.CGROUP}/" not in (process / "cgroup").read_text()
                and (process / "ns/net").readlink() == (_PROC / "self/ns/net").readlink()
            ):
                yield (
                    f"Another Kubernetes node runs on this machine ({name}, PID {process.name}), and the test"
                    f" cluster would overwrite its firewall rules. {_USE_A_VM}"
                )
                return


def _check_network() -> Iterator[str]:
    listeners = {
        listener for table in _PROC.glob("net/tcp*") for listener in parse_listeners(table.read_text())
    }
    routes = parse_routes((_PROC / "net/route").read_text())
    if network.has_link(settings.BRIDGE_NAME):  # the ports and routes are those of an existing test cluster
        return
    for port in (*_LOOPBACK_PORTS, *_BRIDGE_PORTS):
        if ("0.0.0.0", port) in listeners or (port in _LOOPBACK_PORTS and ("127.0.0.1", port) in listeners):
            yield (
                f"The test cluster needs the TCP port {port}, which is in use."
                f" Stop the program that `ss -ltnp sport = {port}` shows."
            )
    own_subnets = [IPv4Network(settings.POD_SUBNET), IPv4Network(settings.SERVICE_SUBNET)]
    for interface, subnet in routes:
        if any(subnet.subnet_of(own) for own in own_subnets):
            yield (
                f"The test cluster needs the addresses {subnet}, which are routed to {interface}. {_USE_A_VM}"
            )


def _parse_address(hexadecimal: str) -> str:
    return str(IPv4Address(int(hexadecimal, 16).to_bytes(4, sys.byteorder)))


def parse_listeners(text: str) -> Iterator[tuple[str, int]]:
    """Yield the IPv4 address and port of each listener in /proc/net/tcp or tcp6. :: counts as 0.0.0.0."""
    for row in map(str.split, text.splitlines()[1:]):
        address, port = row[1].split(":")
        if row[3] == _TCP_LISTEN_STATE and not address[:-8].strip("0"):
            yield _parse_address(address[-8:]), int(port, 16)


def parse_routes(text: str) -> list[tuple[str, IPv4Network]]:
    """Return the interface and destination of each route in /proc/net/route."""
    rows = map(str.split, text.splitlines()[1:])
    return [(row[0], IPv4Network((_parse_address(row[1]), _parse_address(row[7])))) for row in rows]


def _check_free_space(folder: Path, needed_bytes: int, variable: str) -> Iterator[str]:
    existing = next(path for path in (folder, *folder.parents) if os.path.exists(path))
    free_bytes = shutil.disk_usage(existing).free
    if free_bytes < needed_bytes:
        problem = f"{folder} needs {needed_bytes // _GB} GB, but only {free_bytes / _GB:.1f} GB are free."
        yield f"{problem} Free some space, or set {variable} to a folder on a larger disk."
