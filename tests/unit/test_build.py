# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The built collection contains the files that a user needs, and no development files."""

import shutil
import subprocess
from pathlib import Path

import pytest

from tools.release import package

ROOT = Path(__file__).resolve().parents[2]


@pytest.fixture(scope="module")
def archive_files(tmp_path_factory: pytest.TempPathFactory) -> list[str]:
    """Build the collection; return the files in the archive."""
    return package.list_archive_files(package.build_archive(tmp_path_factory.mktemp("build")))


def test_collection_archive_contains_no_unexpected_files(archive_files: list[str]) -> None:
    """A new top-level file must be shipped on purpose or be listed in galaxy.yml's build_ignore."""
    assert package.find_unexpected_files(archive_files) == []


def test_a_signing_key_in_the_clone_is_not_shipped_or_committed(tmp_path):
    for name in ("galaxy.yml", "README.md"):
        shutil.copy(ROOT / name, tmp_path)
    key = "placement-center.key"
    (tmp_path / key).write_text("secret")
    subprocess.run(["ansible-galaxy", "collection", "build"], cwd=tmp_path, check=True, capture_output=True)
    files = package.list_archive_files(next(tmp_path.glob("*.tar.gz")))
    assert "README.md" in files and key not in files
    assert subprocess.run(["git", "check-ignore", "-q", key], cwd=ROOT, check=False).returncode == 0


@pytest.mark.parametrize(
    "name",
    [
        "testbed/api.py",
        "tests/output/lint.log",
        "tools/release/package.py",
        "build/package/importer.log",
        "Makefile",
        ".gitignore",
        "plugins/modules/__pycache__/pc_health.cpython-313.pyc",
        "roles/status/.cache",
    ],
)
def test_development_file_in_the_archive_is_reported_as_unexpected(name: str) -> None:
    assert package.find_unexpected_files(["README.md", name]) == [name]


def test_collection_archive_contains_every_tracked_plugin_role_playbook_and_meta_file(
    archive_files: list[str],
) -> None:
    tracked = subprocess.run(
        ["git", "ls-files", "plugins", "roles", "playbooks", "meta", ":!playbooks/collections"],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=True,
    )
    assert set(tracked.stdout.split()) <= set(archive_files)


def test_collection_archive_contains_the_license_that_galaxy_yml_names(archive_files: list[str]) -> None:
    assert "LICENSES/GPL-3.0-or-later.txt" in archive_files
