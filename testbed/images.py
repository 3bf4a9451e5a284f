# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The testbed's images: restic, rclone, and the reference member tagged as several RobustMQ releases.

The reference member is a stand-in for the RobustMQ server. Some of its images inject a fault.
"""

import re
import shutil
from collections.abc import Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from functools import cache
from pathlib import Path

from testbed import oci, topology
from testbed.artifacts import DEMO_RCLONE_NAME
from testbed.processes import run_command
from testbed.progress import CommandError, log_progress
from testbed.settings import DEMO_RCLONE_IMAGE, PAUSE_IMAGE, RCLONE_VERSION, RESTIC_VERSION

_MEMBER_BINARY_PATH = "robustmq/libs/placement-center"
_BROKER_BINARY_PATH = "robustmq/libs/broker-server"
# Match the published image: a system user owns the working directory, and the image has no data or log
# directories.
_USER_ID = 999
_NOBODY_ID = 65534
_WORKING_DIR = "robustmq"
_ETC_PASSWD = (
    f"root:x:0:0:root:/:/sbin/nologin\nrobustmq:x:{_USER_ID}:{_USER_ID}::/home/robustmq:/bin/sh\n".encode()
)
_ETC_GROUP = f"root:x:0:\nrobustmq:x:{_USER_ID}:\n".encode()


@dataclass(frozen=True)
class Release:
    """One image of the reference member: its name, and the server version and fault that it simulates."""

    name: str
    version: str
    shape: str = "contract"
    entrypoint: str = f"/{_MEMBER_BINARY_PATH}"
    user: str = ""
    fault: str = ""
    has_shell: bool = True


PUSHGATEWAY_IMAGE = "docker.io/prom/pushgateway:v1.11.5"

_EARLIER_TAGS = {
    "docker.io/library/python": "3.15.1-slim-trixie",
    "docker.io/rclone/rclone": "1.76.0",
    "docker.io/restic/restic": "0.18.1",
}
_REPOSITORY = "docker.io/robustmq/placement-center"
_FAULT_BY_V0_4_TAG = {
    **dict.fromkeys(("0.4.11", "0.4.11-distroless", "0.4.12", "0.4.13-distroless"), ""),
    "0.4.13-misreads": "other_message_keys",
    "0.4.13-one-way": "migrates_messages",
    "0.4.13-apart": "other_node_record",
    "0.4.13-apart-misreads": "other_node_record,other_message_keys",
    "0.4.13-apart-one-way": "other_node_record,migrates_messages",
    "0.4.13-no-hold": "replaces_pointer",
    "0.4.13-exits": "exit_at_start",
    "0.4.13-hangs": "deadlock",
}
RELEASES = (
    Release(f"{_REPOSITORY}:0.1.28", "0.1.28", shape="v0_1"),
    Release(f"{_REPOSITORY}:0.3.0", "0.3.0"),
    Release(f"{_REPOSITORY}:0.4.0", "0.4.0"),
    Release(f"{_REPOSITORY}:0.4.1", "0.4.1"),
    Release(f"{_REPOSITORY}:0.4.2-never-ready", "0.4.2", fault="never_ready"),
    Release(f"{_REPOSITORY}:0.4.2-exit-at-start", "0.4.2", fault="exit_at_start"),
    *(
        Release(
            f"ghcr.io/robustmq/robustmq:v{tag}",
            tag.partition("-")[0],
            shape="v0_4",
            entrypoint="./libs/broker-server",
            user="robustmq",
            fault=fault,
            has_shell=not tag.endswith("distroless"),
        )
        for tag, fault in _FAULT_BY_V0_4_TAG.items()
    ),
)


@cache
def _build_member_layer(binary: Path, has_shell: bool) -> bytes:
    files = {_MEMBER_BINARY_PATH: binary.read_bytes(), "etc/passwd": _ETC_PASSWD, "etc/group": _ETC_GROUP}
    files |= read_shell_files() if has_shell else {}
    return oci.pack_layer(files, {_BROKER_BINARY_PATH: "placement-center"}, {_WORKING_DIR: _USER_ID})


def _build_release_spec(release: Release, binary: Path) -> oci.ImageSpec:
    env = {"REFERENCE_VERSION": release.version, "REFERENCE_SHAPE": release.shape}
    if release.fault:
        env["REFERENCE_FAULT"] = release.fault
    return oci.ImageSpec(
        release.name,
        _build_member_layer(binary, release.has_shell),
        (release.entrypoint,),
        env,
        release.user,
        working_dir=f"/{_WORKING_DIR}",
    )


def build_pause_spec(binary: Path) -> oci.ImageSpec:
    """Return the spec of the pause image, whose container keeps a pod's namespaces open."""
    return oci.ImageSpec(PAUSE_IMAGE, oci.pack_layer({"pause": binary.read_bytes()}, {}), ("/pause",))


def build_release_specs(binary: Path) -> list[oci.ImageSpec]:
    """Return the image spec of every release that the reference member simulates."""
    return [_build_release_spec(release, binary) for release in RELEASES]


def read_shared_libraries(*programs: str) -> dict[str, bytes]:
    """Return the shared libraries of host binaries, keyed by path in the image.

    An image has no ld.so.cache, so the loader searches only its default folders.
    """
    files = {}
    for path in map(Path, sorted(set(re.findall(r"(/\S+) \(0x", run_command(["ldd", *programs]))))):
        folder = "lib64" if path.is_relative_to("/lib64") else "lib/x86_64-linux-gnu"
        files[f"{folder}/{path.name}"] = path.read_bytes()
    return files


def read_host_binaries(*programs: str) -> dict[str, bytes]:
    """Return the contents of host binaries and their shared libraries, keyed by path in the image."""
    return {path.lstrip("/"): Path(path).read_bytes() for path in programs} | read_shared_libraries(*programs)


def read_shell_files() -> dict[str, bytes]:
    """Return a part of what the published RobustMQ image has from Debian, keyed by path in the image."""
    names = ("curl", "dd", "grep", "ln", "mkdir", "mkfifo", "mv", "od", "rm", "sleep", "stat", "sync")
    programs = [str(shutil.which(name, path="/usr/bin:/bin")) for name in names]
    return read_host_binaries("/bin/sh", "/bin/bash", *programs)


def build_backup_tool_specs(binaries: Mapping[str, Path]) -> list[oci.ImageSpec]:
    """Return the specs of the restic and rclone images whose binaries exist.

    Like the published images, they include a shell.
    """
    shell = read_host_binaries("/bin/sh", "/bin/sync", "/bin/sleep")
    programs = {
        "restic": (f"docker.io/restic/restic:{RESTIC_VERSION}", "usr/bin/restic"),
        "rclone": (f"docker.io/rclone/rclone:{RCLONE_VERSION}", "usr/local/bin/rclone"),
        DEMO_RCLONE_NAME: (DEMO_RCLONE_IMAGE, "usr/local/bin/rclone"),
    }
    return [
        oci.ImageSpec(image, oci.pack_layer({path: binaries[name].read_bytes(), **shell}, {}), (f"/{path}",))
        for name, (image, path) in programs.items()
        if name in binaries
    ]


def build_pushgateway_spec(binary: Path) -> oci.ImageSpec:
    """Return the spec of a Pushgateway image with the published image's user and paths."""
    layer = oci.pack_layer({"bin/pushgateway": binary.read_bytes()}, {}, {"pushgateway": _NOBODY_ID})
    return oci.ImageSpec(
        PUSHGATEWAY_IMAGE, layer, ("/bin/pushgateway",), user=str(_NOBODY_ID), working_dir="/pushgateway"
    )


def build_all_specs(binaries: Mapping[str, Path]) -> list[oci.ImageSpec]:
    """Return the specs of all images that tests use."""
    return [*build_release_specs(binaries["reference-member"]), *build_backup_tool_specs(binaries)]


def add_earlier_tags(specs: list[oci.ImageSpec]) -> list[oci.ImageSpec]:
    """Return the specs, and their copies under the tags that earlier releases of the collection pull."""
    copies = (
        replace(spec, name=f"{repository}:{tag}")
        for spec in specs
        for repository, tag in _EARLIER_TAGS.items()
        if spec.name.startswith(f"{repository}:")
    )
    return [*specs, *copies]


def run_ctr_on_node(node: topology.Node, *args: str, stdin: bytes | None = None) -> str:
    """Run `ctr` against one node's containerd and return its output."""
    return run_command(["ctr", f"--address={node.containerd_socket}", "--namespace=k8s.io", *args], stdin)


def run_ctr(*args: str, stdin: bytes | None = None) -> str:
    """Run the same `ctr` command on every node and return the output from the first node."""
    with ThreadPoolExecutor() as pool:
        first, *_others = pool.map(
            lambda node: run_ctr_on_node(node, *args, stdin=stdin), topology.list_current_nodes()
        )
    return first


def parse_image_digests(text: str) -> dict[str, str]:
    """Parse the output of `ctr images ls` and return the digests by image name."""
    rows = [line.split() for line in text.splitlines()[1:]]
    return {row[0]: row[2] for row in rows if len(row) > 2}


def import_missing(specs: Iterable[oci.ImageSpec]) -> None:
    """Import the images that containerd does not have, or has with a different digest."""
    current_digests = parse_image_digests(run_ctr("images", "ls"))
    missing = [spec for spec in specs if current_digests.get(spec.name) != oci.compute_image_digest(spec)]
    if missing:
        run_ctr("images", "import", "-", stdin=oci.pack_archive(missing))
        log_progress(f"imported {len(missing)} images")


def import_by_name_or_path(name_or_path: str, binaries: Mapping[str, Path]) -> None:
    """Import an image archive by its path, or a testbed image by its full or short name."""
    if Path(name_or_path).is_file():
        log_progress(run_ctr("images", "import", name_or_path).strip())
        return
    available_specs = build_all_specs(binaries)
    specs = [
        spec
        for spec in available_specs
        if spec.name == name_or_path or spec.name.endswith(f"/{name_or_path}")
    ]
    if not specs:
        known = ", ".join(spec.name for spec in available_specs)
        raise CommandError(
            f"Cannot load {name_or_path}: it is neither a file nor one of these images: {known}."
        )
    import_missing(specs)
