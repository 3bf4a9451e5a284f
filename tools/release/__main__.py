# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make release`: build a reproducible archive of the current commit, with its checksum and its SBOM.

ansible-galaxy chooses the files and writes the manifests. Its archive depends on the clock and on the order
of directory entries, so this module repacks it. Nothing is tagged or uploaded.
"""

import gzip
import hashlib
import io
import json
import os
import shutil
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

import yaml

from tools.environment import ROOT
from tools.release import bill, package, version
from tools.support.progress import ToolError, log_progress

BUILD = ROOT / "build" / "release"
MANIFESTS = ("MANIFEST.json", "FILES.json")  # ansible-galaxy puts these first


def main() -> None:
    """Replace the contents of build/release, unless a check fails."""
    check_checkout(ROOT)
    if any(ROOT.glob("changelogs/fragments/*.y*ml")):
        log_progress("warning: the changelog does not include the fragments in changelogs/fragments yet")
    with tempfile.TemporaryDirectory() as scratch:
        built = build_reproducible_archive(ROOT, Path(scratch))
        package.check_contents(built)
        package.install_and_check(built, dict(os.environ), Path(scratch))
        shutil.rmtree(BUILD, ignore_errors=True)
        BUILD.mkdir(parents=True)
        archive = Path(shutil.move(built, BUILD))
    bill.write_checksum_and_sbom(archive)
    for path in sorted(BUILD.iterdir()):
        print(path.relative_to(ROOT))


def check_checkout(root: Path) -> None:
    """Check that everything is committed, and that the changelog and the code have galaxy.yml's version.

    :raises ToolError: the checkout cannot be released.
    """
    if changes := _run_git(root, "status", "--porcelain", "--untracked-files=normal").decode():
        raise ToolError(f"The checkout has uncommitted changes. Commit or remove them:\n{changes.rstrip()}")
    number = version.read_version(root)
    releases = yaml.safe_load((root / "changelogs/changelog.yaml").read_text())["releases"]
    if number not in releases or f"v{number}" not in _read_changelog_lines(root):
        raise ToolError(
            f"The changelog has no entry for version {number}."
            " Run `antsibull-changelog release`, and commit the result."
        )
    if f'"{number}"' not in (root / version.VERSION_MODULE.relative_to(ROOT)).read_text():
        raise ToolError(
            f"The code does not have version {number}. Run `make reference`, and commit the result."
        )


def _read_changelog_lines(root: Path) -> list[str]:
    """Return the lines of CHANGELOG.rst; empty if the file is missing."""
    path = root / "CHANGELOG.rst"
    return path.read_text().splitlines() if path.exists() else []


def build_reproducible_archive(root: Path, folder: Path) -> Path:
    """Build the archive of a checkout's current commit in a folder, and return its path.

    The files come from git, so ignored files and local permissions have no effect.
    """
    commit_time = int(_run_git(root, "log", "-1", "--no-show-signature", "--format=%ct"))
    exported = _run_git(root, "-c", "core.autocrlf=false", "-c", "tar.umask=022", "archive", "HEAD")
    with tempfile.TemporaryDirectory() as source:
        subprocess.run(["tar", "-x", "-C", source], input=exported, check=True)
        archive = package.build_archive(folder, Path(source))
    archive.write_bytes(repack(archive, commit_time))
    return archive


def repack(archive: Path, timestamp: int) -> bytes:
    """Return the archive with sorted entries, and with fixed times, owners and permissions."""
    with tarfile.open(archive) as tar:
        members = {member.name: member for member in tar}
        contents = {
            name: file.read()
            for name, member in members.items()
            if member.isfile() and (file := tar.extractfile(member))
        }
    contents.update(_sort_manifests(contents))

    packed = io.BytesIO()
    with (
        gzip.GzipFile(fileobj=packed, mode="wb", mtime=0) as compressed,
        tarfile.open(fileobj=compressed, mode="w", format=tarfile.PAX_FORMAT) as tar,
    ):
        for name in (*MANIFESTS, *sorted(members.keys() - set(MANIFESTS))):
            original, content = members[name], contents.get(name, b"")
            entry = tarfile.TarInfo(name)  # owned by root, without user and group names
            entry.type, entry.linkname = original.type, original.linkname
            entry.size, entry.mtime = len(content), timestamp
            entry.mode = 0o755 if original.isdir() or original.mode & 0o100 else 0o644
            tar.addfile(entry, io.BytesIO(content))
    return packed.getvalue()


def _sort_manifests(contents: dict[str, bytes]) -> dict[str, bytes]:
    """Return FILES.json with its files sorted, and MANIFEST.json with the new checksum of FILES.json."""
    manifest, files = (json.loads(contents[name]) for name in MANIFESTS)
    files["files"].sort(key=lambda file: file["name"])
    files_json = json.dumps(files, indent=1, sort_keys=True).encode()
    manifest["file_manifest_file"]["chksum_sha256"] = hashlib.sha256(files_json).hexdigest()
    return {
        "MANIFEST.json": json.dumps(manifest, indent=1, sort_keys=True).encode(),
        "FILES.json": files_json,
    }


def _run_git(root: Path, *arguments: str) -> bytes:
    process = subprocess.run(["git", *arguments], cwd=root, capture_output=True, check=False)
    if process.returncode:
        raise ToolError(f"A release needs a git checkout, but git failed: {process.stderr.decode().strip()}")
    return process.stdout


if __name__ == "__main__":
    try:
        main()
    except ToolError as problem:
        sys.exit(f"release: {problem}")
