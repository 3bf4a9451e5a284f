# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Download and cache prebuilt conda-forge binaries, as pinned in conda-packages.txt."""

import os
import shutil
import subprocess
import sys
import tempfile
import typing as t
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from hashlib import file_digest, sha256
from pathlib import Path

from testbed import paths
from testbed.progress import CommandError, log_progress

_CHANNEL = "conda-forge"
_MIRROR_VARIABLE = "PC_TESTBED_CONDA_MIRROR"
_KUBERNETES_PACKAGES = ("kubernetes-client", "kubernetes-node", "kubernetes-server")
_KUBERNETES_PROGRAMS = (
    "etcd",
    "kube-apiserver",
    "kube-controller-manager",
    "kube-proxy",
    "kube-scheduler",
    "kubeadm",
    "kubectl",
    "kubelet",
)


class DownloadFailed(CommandError):
    """A package could not be downloaded."""


class Package(t.NamedTuple):
    """One line of conda-packages.txt."""

    name: str
    version: str
    build: str  # with the file's extension
    sha256: str

    @property
    def file_name(self) -> str:
        """Return the name of the package's file in the channel."""
        return f"{self.name}-{self.version}-{self.build}"

    @property
    def subdir(self) -> str:
        """Return the channel's folder that contains the package."""
        return "noarch" if self.name.startswith("rust-std-") else "linux-64"

    @property
    def minor_version(self) -> str:
        """Return the version without its patch number, for example 1.29."""
        return self.version.rpartition(".")[0]


def _read_pins() -> list[Package]:
    lines = (paths.TESTBED_DIR / "conda-packages.txt").read_text().splitlines()
    return [Package(*words) for line in lines if (words := line.partition("#")[0].split())]


def list_kubernetes_versions() -> list[str]:
    """Return the pinned minor versions of Kubernetes, oldest first."""
    versions = {pin.minor_version for pin in _read_pins() if pin.name == "kubernetes-server"}
    return sorted(versions, key=lambda version: [int(number) for number in version.split(".")])


def install_kubernetes(version: str) -> Path:
    """Install a minor version of Kubernetes and etcd in one folder, and return the path of its kubectl."""
    pins = _read_pins()
    packages = [pin for pin in pins if pin.name in _KUBERNETES_PACKAGES and pin.minor_version == version]
    if version not in list_kubernetes_versions():
        available = ", ".join(list_kubernetes_versions())
        raise CommandError(
            f"Kubernetes {version} is not pinned in conda-packages.txt. Choose one of {available}."
        )
    packages += [pin for pin in pins if pin.name == "etcd"]
    return _ensure_downloaded(f"kubernetes-{version}", packages, _KUBERNETES_PROGRAMS) / "kubectl"


def install_kube_proxy(version: str) -> Path:
    """Install only the kube-proxy of a minor version, and return its path."""
    packages = [pin for pin in _read_pins() if (pin.name, pin.minor_version) == ("kubernetes-node", version)]
    return _ensure_downloaded(f"kube-proxy-{version}", packages, ["kube-proxy"]) / "kube-proxy"


def install_program(name: str) -> Path:
    """Install the program that has the same name as its package, and return its path."""
    return _ensure_downloaded(name, [pin for pin in _read_pins() if pin.name == name], [name]) / name


def install_compiler(name: str) -> Path:
    """Install all files of the packages NAME and NAME-*, and return the folder that contains their bin."""
    return _ensure_downloaded(name, [pin for pin in _read_pins() if pin.name.partition("-")[0] == name], [])


def install_python(version: str, libraries: Sequence[str] = ()) -> Path:
    """Install a minor version of Python and the libraries' packages in one folder, and return that folder."""
    packages = [
        pin
        for pin in _read_pins()
        if (pin.name, pin.minor_version) == ("python", version) or pin.name in libraries
    ]
    return _ensure_downloaded(f"python-{version}", packages, [])


def _ensure_downloaded(name: str, packages: Sequence[Package], programs: Sequence[str]) -> Path:
    """Return the cache folder that contains the programs. An interrupted download leaves no such folder.

    :param programs: if empty, the folder gets all files of the packages.
    """
    key = sha256(repr((packages, programs)).encode()).hexdigest()[:16]
    folder = paths.CACHE_DIR / _CHANNEL / f"{name}-{key}"
    if folder.exists():
        return folder

    log_progress(f"downloading {name} from {_CHANNEL} (once)")
    folder.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix=".partial-", dir=folder.parent) as temporary:
        staged = Path(temporary, "programs")
        staged.mkdir()
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda package: _download_and_unpack(package, Path(temporary)), packages))
        for program in programs:
            next(Path(temporary).glob(f"*/bin/{program}")).rename(staged / program)
        for package in () if programs else packages:
            unpacked = Path(temporary, package.name)
            shutil.copytree(unpacked, staged, symlinks=True, copy_function=os.replace, dirs_exist_ok=True)
        if not folder.exists():  # another checkout may have finished first
            staged.rename(folder)
    return folder


def _download_and_unpack(package: Package, folder: Path) -> None:
    """Unpack a package without its dependencies: these programs need only Debian's base libraries.

    :raises DownloadFailed: the file did not arrive completely.
    :raises CommandError: the file does not have its pinned checksum, or cannot be unpacked.
    """
    archive = folder / package.file_name
    channel = os.environ.get(_MIRROR_VARIABLE) or _CHANNEL
    if error := _run_conda_client("download", channel, archive, package.subdir):
        raise DownloadFailed(
            f"Cannot download {archive.name}: {error}. Check the network and run the command again, or set"
            f" {_MIRROR_VARIABLE} to the URL of a mirror of {_CHANNEL}."
        )
    with archive.open("rb") as file:
        checksum = file_digest(file, "sha256").hexdigest()
    if checksum != package.sha256:
        raise CommandError(
            f"The downloaded {archive.name} has the SHA-256 {checksum}, but conda-packages.txt pins"
            f" {package.sha256}. The file was discarded. Check your proxy or mirror and run the command"
            " again. With PC_TESTBED_COMPILE=1 and your own Go and Rust, `up` needs no conda package."
        )
    if error := _run_conda_client("unpack", archive, folder / package.name):
        raise CommandError(
            f"Cannot unpack {archive.name}: {error}. Check the free space in {paths.CACHE_DIR}."
        )


def _run_conda_client(*arguments: str | Path) -> str:
    """Run conda_client.py in the project's Python environment. Return its error; empty after a success."""
    command = [sys.executable, "-m", "tools.environment", "run", "python", "-m", "testbed.conda_client"]
    process = subprocess.run(
        [*command, *arguments], cwd=paths.TESTBED_DIR.parent, stdout=subprocess.PIPE, text=True, check=False
    )
    return (process.stdout.strip() or f"exit code {process.returncode}") if process.returncode else ""
