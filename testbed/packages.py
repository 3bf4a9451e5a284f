# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Install or unpack Debian packages. No other file runs apt-get."""

import contextlib
import fcntl
import os
import shutil
import tempfile
from collections.abc import Iterator, Sequence
from pathlib import Path

from testbed import paths
from testbed.processes import run_command
from testbed.progress import CommandError, log_progress

# The Debian package of each program that is only unpacked into the cache. That needs no root, and starts no
# system service.
UNPACKED_PROGRAMS = {
    "promtool": "prometheus",
    "prometheus-alertmanager": "prometheus-alertmanager",
}
# apt-get fails while another apt-get is running, and stages and tests run in parallel.
_APT_LOCK = "apt"
# The timeout is for an installation outside this project, such as a new machine's automatic updates.
_INSTALL_COMMAND = (
    *("env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "install"),
    *("-qq", "--no-install-recommends", "-oDPkg::Lock::Timeout=600"),
)


def parse_package_list(text: str) -> dict[str, str]:
    """Parse debian-packages.txt and return the command that each package provides, by package name.

    Each line has a package and a command. A # starts a comment.
    """
    rows = (line.partition("#")[0].split() for line in text.splitlines())
    return {row[0]: row[1] for row in rows if row}


def list_missing(*packages: str) -> list[str]:
    """Return those of the packages, or of all in debian-packages.txt, whose commands are missing."""
    commands = parse_package_list((paths.TESTBED_DIR / "debian-packages.txt").read_text())
    return [package for package in packages or commands if shutil.which(commands[package]) is None]


def find_debian_mirror() -> str:
    """Return the URL from which this machine gets Debian 12."""
    run_command(["apt-get", "update", "-qq"])
    targets = ["indextargets", "--format", "$(REPO_URI)", "Label: Debian", "Codename: bookworm"]
    if urls := run_command(["apt-get", *targets]).split():
        return urls[0]
    raise CommandError("apt has no source for Debian 12 (bookworm). Run the command on Debian 12.")


def can_install() -> bool:
    """Return whether this machine has Debian's package manager."""
    return shutil.which("apt-get") is not None


def install_missing(*packages: str) -> None:
    """Install those packages of debian-packages.txt whose commands are missing.

    :param packages: the packages to check; without any, all are checked.
    """
    with lock_cache(_APT_LOCK):  # a command can exist before another process has finished installing it
        if missing := list_missing(*packages):
            _run_apt_install(missing)


def install(packages: Sequence[str]) -> None:
    """Install the packages, which need not be in debian-packages.txt."""
    with lock_cache(_APT_LOCK):
        _run_apt_install(packages)


def _run_apt_install(packages: Sequence[str]) -> None:
    names = " ".join(packages)
    if os.geteuid() != 0 or not can_install():
        raise CommandError(
            f"Cannot install packages without root and apt-get. Install these yourself: {names}"
        )
    log_progress(f"installing Debian packages: {names}")
    run_command(["apt-get", "update", "-qq"])
    run_command([*_INSTALL_COMMAND, *packages])


@contextlib.contextmanager
def lock_cache(name: str) -> Iterator[None]:
    """Hold an exclusive file lock during the block, so that parallel tests fill a cache entry only once."""
    paths.CACHE_DIR.mkdir(parents=True, exist_ok=True)
    with open(paths.CACHE_DIR / f"{name}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def ensure_unpacked(package: str) -> Path:
    """Return the cache folder with the files of a Debian package. Download the package if necessary."""
    root = paths.CACHE_DIR / "debian" / package
    if root.exists():
        return root
    with lock_cache(_APT_LOCK):
        if root.exists():  # another process unpacked the package in the meantime
            return root
        if not can_install():
            raise CommandError(f"Cannot download the Debian package {package}: apt-get is not available.")
        log_progress(f"unpacking the Debian package {package}")
        root.parent.mkdir(exist_ok=True)
        with tempfile.TemporaryDirectory(dir=root.parent) as folder:
            download = ["env", "--chdir", folder, "apt-get", "download", "-qq", package]
            try:
                run_command(download)
            except CommandError:  # the system's package lists are outdated, and only root can update those
                Path(folder, "lists/partial").mkdir(parents=True)
                own_lists = [f"-oDir::State::Lists={folder}/lists", f"-oDir::Cache={folder}"]
                run_command(["apt-get", "update", "-qq", *own_lists])
                run_command([*download, *own_lists])
            (archive,) = Path(folder).glob("*.deb")
            run_command(["dpkg-deb", "--extract", archive, f"{folder}/root"])
            Path(folder, "root").rename(root)
    return root


def ensure_program(name: str) -> Path:
    """Return the path of one of ``UNPACKED_PROGRAMS``. Download its package if necessary."""
    return ensure_unpacked(UNPACKED_PROGRAMS[name]) / "usr/bin" / name
