# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests that an artifact's cache key depends on its build inputs and on nothing else."""

from pathlib import Path

import pytest

from testbed import artifacts, paths, settings
from testbed.artifacts import compute_content_key, list_source_files
from testbed.building import is_compiled_package_line


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    (tmp_path / "main.go").write_text("package main")
    (tmp_path / "inner").mkdir()
    (tmp_path / "inner" / "a.go").write_text("package inner")
    return tmp_path


def compute_key(folder: Path, *facts: str) -> str:
    return compute_content_key(folder, list_source_files(folder), *facts)


def test_cache_key_does_not_depend_on_the_checkout_path(
    folder: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    other = tmp_path_factory.mktemp("clone")
    (other / "inner").mkdir()
    for name in ("main.go", "inner/a.go"):
        (other / name).write_bytes((folder / name).read_bytes())
    assert compute_key(folder, "go1") == compute_key(other, "go1")


def test_cache_key_changes_with_sources_and_compiler_version(folder: Path) -> None:
    keys = [compute_key(folder, "go1"), compute_key(folder, "go2")]
    (folder / "main.go").write_text("package main // changed")
    keys.append(compute_key(folder, "go1"))
    (folder / "new.go").write_text("package main")
    keys.append(compute_key(folder, "go1"))
    assert len(set(keys)) == len(keys)


@pytest.mark.parametrize("name", ["README.md", "main_test.go", "target/x.rs", "tests/x.rs"])
def test_cache_key_ignores_docs_tests_and_build_output(folder: Path, name: str) -> None:
    before = compute_key(folder)
    (folder / name).parent.mkdir(exist_ok=True)
    (folder / name).write_text("anything")
    assert compute_key(folder) == before


@pytest.mark.parametrize(
    "folder_name, module, version",
    [
        ("kube", "k8s.io/kubernetes", settings.KUBERNETES_VERSION),
        ("restic", "github.com/restic/restic", settings.RESTIC_VERSION),
        ("rclone", "github.com/rclone/rclone", settings.RCLONE_VERSION),
    ],
)
def test_go_mod_pins_the_version_from_settings(folder_name: str, module: str, version: str) -> None:
    assert f"{module} v{version}" in (paths.TESTBED_DIR / "builds" / folder_name / "go.mod").read_text()


@pytest.mark.parametrize(
    "line, expected",
    [
        ("k8s.io/api/core/v1\n", True),
        ("   Compiling serde v1.0.1\n", True),
        ("# a/package\n", False),
        ("go: downloading x v1\n", False),
    ],
)
def test_compiled_packages_are_recognized_in_build_output(line: str, expected: bool) -> None:
    assert is_compiled_package_line(line) is expected


def test_each_go_module_is_built_by_one_command():
    needed = artifacts.DEFAULT_ARTIFACTS + artifacts.DOWNLOADABLE_ARTIFACTS + artifacts.MULTI_NODE_ARTIFACTS
    needed += artifacts.BACKUP_TOOL_ARTIFACTS
    folders = [batch[0].folder for batch in artifacts.group_by_build(needed) if batch[0].package]
    assert sorted(folders) == sorted({artifact.folder for artifact in needed if artifact.package})
