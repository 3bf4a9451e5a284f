# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build container images from real RobustMQ servers, and import them into the test cluster.

A binary is packed with its libraries in the layout of the published image. An image archive is only renamed.

A binary's generation is detected from the default configuration file in its ``--help`` output. Its release is
read from the name of its file or folder, because ``--version`` prints the version of a library.
"""

import hashlib
import json
import lzma
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from testbed import images, oci, paths
from testbed.progress import CommandError, log_progress
from tools.servers import image_archive

LAYOUT_VERSION = "3"  # increase this whenever the same files would be packed differently
MAX_CACHE_FOLDERS = 8  # an unpacked binary and an image for each of two servers, twice over
ARCHIVE_NAME = "image.tar"
_REGISTRY = "real.testbed"
_RELEASE_PATTERN = re.compile(r"v?(\d+)\.(\d+)\.(\d+)")
# A system account, as useradd -r creates it. Its UID differs from the one that members run as by default.
_PASSWD = b"root:x:0:0:root:/:/bin/sh\nrobustmq:x:999:999:robustmq:/robustmq:/bin/sh\n"
_GROUP = b"root:x:0:\nrobustmq:x:999:\n"

Release = tuple[int, int, int]


@dataclass(frozen=True)
class Generation:
    """A server generation: its profile, binary path, default configuration file and newest release."""

    profile: str
    binary: str
    default_config: str
    newest_release: Release


GENERATIONS = (
    Generation("v0_4", "robustmq/libs/broker-server", "config/server.toml", (0, 4, 11)),
    Generation("v0_1", "robustmq/libs/placement-center", "config/placement-center.toml", (0, 1, 28)),
)


@dataclass(frozen=True)
class ServerFile:
    """A server binary or image archive. ``release`` is empty if no name or tag contains a release number."""

    path: Path
    generation: Generation
    release: str
    is_archive: bool


@dataclass(frozen=True)
class Image:
    """An image in the test cluster, and the profile to deploy it with."""

    name: str
    profile: str


def parse_release(path: Path) -> str:
    """Return the release in the name of the file or its folder, or an empty string if neither has one."""
    for name in (path.name, path.parent.name):
        if match := _RELEASE_PATTERN.search(name):
            return "v" + match[0].removeprefix("v")
    return ""


def format_next_release(release: str) -> str:
    """Return a release name that is newer than ``release``, for a build that has no number of its own."""
    major, minor, patch = (int(number) for number in _RELEASE_PATTERN.fullmatch(release).groups())  # type: ignore[union-attr]
    return f"v{major}.{minor}.{patch + 1}-next"


def inspect_server_file(path: Path) -> ServerFile:
    """Identify the server in a file, without changing the cluster.

    :raises Failure: the file cannot be used. The message is one line.
    """
    if not path.is_file():
        raise CommandError(f"The file {path} does not exist.")
    if path.suffix == ".xz":
        path = decompress_to_cache(path)
    with path.open("rb") as file:
        is_binary = file.read(4) == b"\x7fELF"
    if is_binary:
        return ServerFile(path, _detect_generation(path), parse_release(path), is_archive=False)
    contents = image_archive.inspect_archive(path, [generation.binary for generation in GENERATIONS])
    (generation,) = (candidate for candidate in GENERATIONS if candidate.binary == contents.binary)
    return ServerFile(
        path, generation, parse_release(Path(contents.tag)) or parse_release(path), is_archive=True
    )


def _detect_generation(binary: Path) -> Generation:
    """Detect a binary's generation from its ``--help`` output. The binary must run on this machine."""
    list_libraries(binary)
    try:
        process = subprocess.run(
            [binary.resolve(), "--help"], capture_output=True, text=True, timeout=30, check=False
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise CommandError(
            f"Cannot run {binary} on this machine: {getattr(error, 'strerror', None) or '--help timed out.'}"
        ) from None
    if process.returncode:
        output = (process.stderr or process.stdout).strip().splitlines()
        raise CommandError(
            f"Cannot run {binary} on this machine: it exited with"
            f" {process.returncode}{f': {output[-1]}' if output else ''}"
        )
    for generation in GENERATIONS:
        if f"default: {generation.default_config}]" in process.stdout:
            return generation
    known_names = " nor ".join(known.binary.rpartition("/")[2] for known in GENERATIONS)
    raise CommandError(f"{binary} is neither {known_names}: its --help names neither configuration file.")


def list_libraries(binary: Path) -> list[Path]:
    """Return the shared libraries and the loader that a binary is linked to.

    :raises Failure: a library is missing.
    """
    output = subprocess.run(["ldd", binary.resolve()], capture_output=True, text=True, check=False).stdout
    if missing := re.findall(r"(\S+) => not found", output):
        raise CommandError(f"Cannot run {binary} on this machine: missing libraries {', '.join(missing)}.")
    return [Path(path) for path in re.findall(r"(/\S+) \(0x", output)]


def decompress_to_cache(compressed: Path) -> Path:
    """Decompress an xz file into the cache, keyed by its content, and return the path.

    The new file and its folder are both named after the xz file.
    """

    def unpack(folder: Path) -> None:
        log_progress(f"unpacking {compressed.name}")
        target = folder / compressed.stem / compressed.stem
        target.parent.mkdir()
        try:
            with lzma.open(compressed) as source, target.open("wb") as out:
                shutil.copyfileobj(source, out, 1 << 20)
        except (lzma.LZMAError, EOFError):
            raise CommandError(f"{compressed} is not a complete xz archive.") from None
        target.chmod(0o755)

    return _ensure_cache_folder(_hash_file(compressed), unpack) / compressed.stem / compressed.stem


def _hash_file(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def _ensure_cache_folder(digest: str, populate: Callable[[Path], None]) -> Path:
    """Return the cache folder for a digest, and create it with ``populate`` if it is missing.

    The folder is filled under a temporary name and then renamed, so an interrupted run leaves no partial
    entry.
    """
    folder = paths.CACHE_DIR / f"real-{digest[:16]}"
    if not folder.exists():
        paths.CACHE_DIR.mkdir(parents=True, exist_ok=True)
        partial = Path(tempfile.mkdtemp(prefix=".partial-real-", dir=paths.CACHE_DIR))
        try:
            populate(partial)
            if not folder.exists():
                partial.rename(folder)
        finally:
            shutil.rmtree(partial, ignore_errors=True)
    os.utime(folder)
    _prune_cache()
    return folder


def _prune_cache() -> None:
    folders = sorted(paths.CACHE_DIR.glob("real-*"), key=lambda path: path.stat().st_mtime, reverse=True)
    for old in folders[MAX_CACHE_FOLDERS:]:
        shutil.rmtree(old, ignore_errors=True)


def format_image_name(generation: Generation, release: str) -> str:
    """Return the image's name in the cluster. No registry and no reference member image uses this name."""
    return f"{_REGISTRY}/{generation.binary.rpartition('/')[2]}:{release}"


def build_cached_archive(server: ServerFile, name: str) -> tuple[Path, str]:
    """Return the path of the cached image archive and the image's digest. Build the archive if necessary."""
    files = {} if server.is_archive else _read_image_files(server)
    hashes = [f"{path} {hashlib.sha256(content).hexdigest()}" for path, content in files.items()]
    key_parts = [LAYOUT_VERSION, name, *([_hash_file(server.path)] if server.is_archive else hashes)]

    def write_archive(folder: Path) -> None:
        log_progress(f"packing {server.path} as {name}")
        archive = folder / ARCHIVE_NAME
        digest = (
            image_archive.copy_with_image_name(server.path, archive, name)
            if server.is_archive
            else _pack_files(server, files, archive, name)
        )
        (folder / "image.json").write_text(json.dumps({"digest": digest}))

    folder = _ensure_cache_folder(hashlib.sha256("\n".join(key_parts).encode()).hexdigest(), write_archive)
    return folder / ARCHIVE_NAME, str(json.loads((folder / "image.json").read_text())["digest"])


def _read_image_files(server: ServerFile) -> dict[str, bytes]:
    """Return the published image's layout for a binary, without data or log folders."""
    return images.read_shared_libraries(str(server.path.resolve())) | {
        server.generation.binary: server.path.read_bytes(),
        **images.read_shell_files(),  # the older generation is stopped through a shell
        "etc/passwd": _PASSWD,
        "etc/group": _GROUP,
    }


def _pack_files(server: ServerFile, files: dict[str, bytes], archive: Path, name: str) -> str:
    """Write the image archive, and return the image's digest."""
    entrypoint = (f"./{server.generation.binary.removeprefix('robustmq/')}",)
    spec = oci.ImageSpec(
        name, oci.pack_layer(files, {}), entrypoint, user="robustmq", working_dir="/robustmq"
    )
    archive.write_bytes(oci.pack_archive([spec]))
    return oci.compute_image_digest(spec)


def import_image(server: ServerFile, release: str) -> Image:
    """Import a server's image into the test cluster, unless it is already there with the same digest."""
    name = format_image_name(server.generation, release)
    archive, digest = build_cached_archive(server, name)
    if _read_cluster_image_digests().get(name) != digest:
        images.run_ctr("images", "import", str(archive))
        log_progress(f"imported {name}")
    return Image(name, server.generation.profile)


def add_second_tag(image: Image) -> Image:
    """Tag the image again under the same release, for an upgrade that only replaces the pods."""
    name = f"{image.name}-again"
    digests = _read_cluster_image_digests()
    if digests.get(name) != digests.get(image.name):
        images.run_ctr("images", "tag", "--force", image.name, name)
    return Image(name, image.profile)


def _read_cluster_image_digests() -> dict[str, str]:
    return images.parse_image_digests(images.run_ctr("images", "ls"))


def has_same_content(first: Path, second: Path) -> bool:
    """Return whether two files contain the same bytes."""
    return _hash_file(first) == _hash_file(second)
