# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests for `make release`, with real git repositories that contain a part of the collection."""

import io
import json
import os
import shutil
import subprocess
import tarfile
from pathlib import Path

import pytest

from tools.environment import ROOT
from tools.release import __main__ as release
from tools.release import package, version
from tools.support.progress import ToolError

VERSION = version.read_version()
FILES = (
    *("galaxy.yml", "README.md", "CHANGELOG.rst", "changelogs/changelog.yaml", ".gitignore"),
    *("meta/runtime.yml", "plugins/module_utils/base/version.py", "plugins/modules/pc_health.py"),
)
COMMIT_TIME = 1_700_000_000


def run_git(folder: Path, *arguments: str) -> None:
    identity = ("-c", "user.name=Test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false")
    env = {**os.environ, "GIT_COMMITTER_DATE": f"{COMMIT_TIME} +0000"}
    subprocess.run(["git", *identity, *arguments], cwd=folder, env=env, check=True, capture_output=True)


@pytest.fixture
def checkout(tmp_path: Path) -> Path:
    root = tmp_path / "checkout"
    for name in FILES:
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, root / name)
    run_git(root, "init")
    run_git(root, "add", ".")
    run_git(root, "commit", "-m", "Add files")
    return root


def test_release_archive_built_from_another_clone_is_byte_identical(checkout: Path, tmp_path: Path) -> None:
    first = release.build_reproducible_archive(checkout, tmp_path / "first")
    umask = os.umask(0o077)
    try:
        run_git(tmp_path, "clone", "-c", "core.autocrlf=true", str(checkout), "another path")
        (tmp_path / "another path/plugins/ignored.tar.gz").write_text("not in git")
        second = release.build_reproducible_archive(tmp_path / "another path", tmp_path / "second")
    finally:
        os.umask(umask)
    assert first.read_bytes() == second.read_bytes()
    assert first.read_bytes()[4:8] == bytes(4), "the gzip header has a time"
    with tarfile.open(first) as tar:
        assert {member.mtime for member in tar} == {COMMIT_TIME}


def test_repacked_release_archive_is_identical_whatever_the_order_times_and_owners_of_its_files(
    checkout: Path, tmp_path: Path
) -> None:
    built, shuffled = package.build_archive(tmp_path / "built", checkout), tmp_path / "shuffled.tar.gz"
    with tarfile.open(built) as source, tarfile.open(shuffled, "w:gz") as target:
        for member in reversed(source.getmembers()):
            content = file.read() if (file := source.extractfile(member)) else b""
            if member.name == "FILES.json":
                files = json.loads(content)
                content = json.dumps({**files, "files": files["files"][::-1]}).encode()
            member.size, member.mtime, member.uid, member.mode = len(content), 1, 1000, member.mode & 0o700
            target.addfile(member, io.BytesIO(content))
    assert release.repack(shuffled, COMMIT_TIME) == release.repack(built, COMMIT_TIME)


def test_ansible_galaxy_installs_and_verifies_the_archive(checkout: Path, tmp_path: Path) -> None:
    archive = release.build_reproducible_archive(checkout, tmp_path / "built")
    assert archive.name == f"robustmq-placement_center-{VERSION}.tar.gz"
    env = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(tmp_path / "installed")}
    for arguments in (["install", "--no-deps", str(archive)], ["verify", "robustmq.placement_center"]):
        subprocess.run(["ansible-galaxy", "collection", *arguments, "--offline"], env=env, check=True)
    installed = tmp_path / "installed/ansible_collections/robustmq/placement_center"
    assert (installed / "CHANGELOG.rst").read_bytes() == (ROOT / "CHANGELOG.rst").read_bytes()


@pytest.mark.parametrize("name", ["README.md", "untracked.txt"])
def test_make_release_rejects_a_checkout_with_modified_or_untracked_files(checkout: Path, name: str) -> None:
    release.check_checkout(checkout)
    (checkout / name).write_text("changed")
    with pytest.raises(ToolError, match=f"(?s)uncommitted changes.*{name}"):
        release.check_checkout(checkout)


@pytest.mark.parametrize(
    "name, message",
    [
        ("changelogs/changelog.yaml", "changelog has no entry"),
        ("CHANGELOG.rst", "changelog has no entry"),
        ("plugins/module_utils/base/version.py", "make reference"),
    ],
)
def test_make_release_fails_if_the_changelog_or_version_py_does_not_have_the_release_version(
    checkout: Path, name: str, message: str
) -> None:
    path = checkout / name
    path.write_text(path.read_text().replace(VERSION, "0.0.1"))
    run_git(checkout, "commit", "-am", "Lose the version")
    with pytest.raises(ToolError, match=message):
        release.check_checkout(checkout)
