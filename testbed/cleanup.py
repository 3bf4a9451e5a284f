# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tear down the cluster, whether it is still running or was killed earlier."""

import contextlib
import json
import re
import shutil
import socket
from pathlib import Path

from testbed import cgroups, kernel, network, packages, paths
from testbed.processes import kill_all, run_command
from testbed.progress import CommandError


def parse_mounts(text: str, root: Path, device_prefix: str = "") -> list[str]:
    """Return the mount points at or below ``root``, newest first.

    :param text: the contents of /proc/self/mounts.
    :param device_prefix: if not empty, include only devices whose path starts with this prefix.
    """
    points = [
        _unescape_mount_point(line.split()[1]) for line in text.splitlines() if line.startswith(device_prefix)
    ]
    matching = [point for point in points if Path(point) == root or root in Path(point).parents]
    return matching[::-1]


def _unescape_mount_point(point: str) -> str:
    return re.sub(r"\\([0-7]{3})", lambda match: chr(int(match[1], 8)), point)


def tear_down() -> None:
    """Remove the testbed's processes, mounts, loop devices, network, cgroups and files.

    Restore the kernel settings from before the cluster was created.
    """
    packages.install_missing("iproute2", "mount", "nftables")
    kill_all()
    _unfreeze_volumes()
    unmount_below(paths.STATE_DIR)
    _detach_loop_devices()
    network.remove()
    cgroups.remove()
    kernel.restore_settings()
    _remove_files_outside_state_dir()
    if paths.STATE_DIR.exists():
        shutil.rmtree(paths.STATE_DIR)


def _unfreeze_volumes() -> None:
    """Unfreeze volumes whose snapshot was interrupted. A frozen filesystem outlives its last unmount."""
    for point in parse_mounts(Path("/proc/self/mounts").read_text(), paths.STATE_DIR, "/dev/loop"):
        # fsfreeze fails if the filesystem is not frozen, which is the usual case.
        with contextlib.suppress(CommandError):
            run_command(["fsfreeze", "--unfreeze", point])


def unmount_below(folder: Path) -> None:
    """Unmount everything below a directory: volumes, pod files, container roots and network namespaces."""
    for point in parse_mounts(Path("/proc/self/mounts").read_text(), folder):
        try:
            run_command(["umount", point])
        except CommandError:
            run_command(["umount", "--lazy", point])


def _detach_loop_devices() -> None:
    """Detach the remaining loop devices whose backing file is in the state directory."""
    listing = json.loads(run_command(["losetup", "--list", "--json", "--output", "NAME,BACK-FILE"]) or "{}")
    for device in listing.get("loopdevices", []):
        if str(device["back-file"]).startswith(f"{paths.STATE_DIR}/"):
            run_command(["losetup", "--detach", device["name"]])


def _is_socket_listening(path: Path) -> bool:
    """Return whether a process listens on the Unix socket. Another kubelet's socket must not be deleted."""
    with socket.socket(socket.AF_UNIX) as client:
        return client.connect_ex(str(path)) == 0


def _remove_files_outside_state_dir() -> None:
    """Remove the files that containerd and the kubelet create outside the state directory."""
    for address in (paths.RUN_DIR / "containerd").glob("io.containerd.runtime.v2.task/*/*/address"):
        listener = Path(address.read_text().removeprefix("unix://"))
        if listener.parent == Path("/run/containerd/s"):
            listener.unlink(missing_ok=True)
    device_plugins = Path("/var/lib/kubelet/device-plugins")
    if device_plugins.is_dir() and not _is_socket_listening(device_plugins / "kubelet.sock"):
        shutil.rmtree(device_plugins)
    # Remove FIXED_POD_LOGS last, because the other symlinks may resolve through it.
    for link in (*Path("/var/log/containers").glob("*.log"), paths.FIXED_POD_LOGS):
        if link.is_symlink() and paths.STATE_DIR in link.resolve().parents:
            link.unlink()
