# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Manage the testbed's cgroups. Every process in them belongs to the testbed, regardless of its name."""

import contextlib
import os
from collections.abc import Iterable, Iterator
from pathlib import Path

from testbed.progress import CommandError, wait_for
from testbed.settings import CGROUP

_CGROUP_ROOT = Path("/sys/fs/cgroup")
# Eight times the default weight, for cgroup v1 and v2. With kernel autogroups, each Ansible task gets as much
# CPU as all pods together. At the default weight, members would miss raft deadlines and the kubelet would
# lag.
_CPU_WEIGHTS = {"cpu.shares": "8192", "cpu.weight": "800"}
# The kubelet exits without these controllers. It also requires hugetlb if the kernel has it.
_REQUIRED_CONTROLLERS = frozenset({"cpu", "cpuset", "memory", "pids"})


def _is_version_2() -> bool:
    return (_CGROUP_ROOT / "cgroup.controllers").exists()


def _list_hierarchies() -> list[Path]:
    """Return the mounted hierarchies: one for cgroup v2, or one per controller plus `unified` for v1."""
    if _is_version_2():
        return [_CGROUP_ROOT]
    return sorted(path for path in _CGROUP_ROOT.iterdir() if path.is_dir() and not path.is_symlink())


def _read_available_controllers() -> set[str]:
    if _is_version_2():
        return set((_CGROUP_ROOT / "cgroup.controllers").read_text().split())
    return {name for path in _CGROUP_ROOT.glob("*") for name in path.name.split(",")}


def list_missing_controllers() -> list[str]:
    """Return the controllers that the kubelet requires and this machine does not offer."""
    return sorted(_REQUIRED_CONTROLLERS - _read_available_controllers())


def is_writable() -> bool:
    """Return whether this process can create cgroups. In most containers they are read-only."""
    return all(os.access(hierarchy, os.W_OK) for hierarchy in _list_hierarchies())


def read_root_controllers() -> set[str]:
    """Return the controllers that the root cgroup passes on to its children; empty with cgroup v1."""
    return set((_CGROUP_ROOT / "cgroup.subtree_control").read_text().split()) if _is_version_2() else set()


def enable_root_controllers() -> None:
    """Make the root cgroup pass on the kubelet's controllers. systemd enables only those that it uses."""
    if not _is_version_2():
        return
    needed = (_REQUIRED_CONTROLLERS | {"hugetlb"}) & _read_available_controllers()
    for name in sorted(needed - read_root_controllers()):
        try:
            (_CGROUP_ROOT / "cgroup.subtree_control").write_text(f"+{name}")
        except OSError as error:
            raise CommandError(
                f"Cannot enable the controller {name} in {_CGROUP_ROOT}: {error.strerror}."
                " Run the command in a virtual machine, not in a container."
            ) from error


def disable_root_controllers(names: Iterable[str]) -> None:
    """Disable controllers in the root cgroup. The kernel keeps those that another cgroup passes on."""
    for name in names:
        with contextlib.suppress(OSError):
            (_CGROUP_ROOT / "cgroup.subtree_control").write_text(f"-{name}")


def _list_cgroup_dirs(cgroup: str = CGROUP) -> list[Path]:
    return [path for hierarchy in _list_hierarchies() if (path := hierarchy / cgroup).is_dir()]


def _walk_bottom_up(top: Path) -> Iterator[Path]:
    """Yield all descendants of a cgroup, deepest first, and then the cgroup itself."""
    for child in top.iterdir():
        if child.is_dir():
            yield from _walk_bottom_up(child)
    yield top


def list_daemon_procs_files(cgroup: str) -> list[Path]:
    """Return the cgroup.procs files to which a daemon writes its PID before it starts.

    The daemon's children inherit these cgroups. With cgroup v1 there are two: the pids cgroup is used to find
    the daemons, and the cpu cgroup gives them the testbed's CPU weight.
    """
    hierarchies = _list_hierarchies()
    chosen = [path for path in hierarchies if {"pids", "cpu"} & set(path.name.split(","))] or hierarchies[:1]
    return [hierarchy / cgroup / "daemons" / "cgroup.procs" for hierarchy in chosen]


def create(cgroup: str = CGROUP) -> None:
    """Create the cgroup in every hierarchy, because the kubelet requires its cgroup root in all of them."""
    for hierarchy in _list_hierarchies():
        group = hierarchy / cgroup
        group.mkdir(exist_ok=True)
        for name in ("cpuset.cpus", "cpuset.mems"):
            inherited = hierarchy / name
            if inherited.exists() and inherited.parent != _CGROUP_ROOT:
                (group / name).write_text(inherited.read_text())
        for name, weight in _CPU_WEIGHTS.items():
            if cgroup == CGROUP and (group / name).exists():
                (group / name).write_text(weight)
        controllers = group / "cgroup.controllers"
        if controllers.exists() and (names := controllers.read_text().split()):
            (group / "cgroup.subtree_control").write_text(" ".join(f"+{name}" for name in names))
    for procs in list_daemon_procs_files(cgroup):
        procs.parent.mkdir(exist_ok=True)


def list_pids(cgroup: str = CGROUP) -> set[int]:
    """Return the PIDs of all daemons, containerd shims and containers in the cgroup and its descendants."""
    pids: set[int] = set()
    for group in _list_cgroup_dirs(cgroup):
        for folder in _walk_bottom_up(group):
            with contextlib.suppress(OSError):  # the kubelet removes a deleted pod's cgroup at any time
                pids.update(int(pid) for pid in (folder / "cgroup.procs").read_text().split())
    return pids


def thaw() -> None:
    """Thaw the testbed's frozen cgroups. With cgroup v1, a frozen process cannot be killed."""
    for group in _list_cgroup_dirs():
        for folder in _walk_bottom_up(group):
            freezer = folder / "freezer.state"
            if freezer.exists():
                freezer.write_text("THAWED")


def remove() -> None:
    """Remove the testbed's cgroups. Retry, because the kernel needs a moment after the last process exits."""

    def try_remove() -> bool:
        for group in _list_cgroup_dirs():
            for folder in _walk_bottom_up(group):
                try:
                    folder.rmdir()
                except OSError:
                    return False
        return True

    wait_for("the testbed's cgroups to become empty", try_remove, timeout_seconds=10)
