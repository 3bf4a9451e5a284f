# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Imports between the testbed, the tools and the tests go in one direction."""

import subprocess
import sys
from collections.abc import Iterable

import pytest

from tests.unit.test_layers import imports
from tools.environment import ROOT, list_checkout_files
from tools.suites.inputs import list_test_inputs, select_files

PROGRAMS = ("tests/bench/", "tests/scripts/")
# The Makefile runs these modules with the system's Python, before any package is installed.
BARE_MACHINE_MODULES = (
    "tools.checks.testbed_checks",
    "tools.clean",
    "tools.demo_start",
    "tools.environment",
    "tools.make_help",
    "tools.suites.gate",
    "tools.suites.test_all",
    "tools.suites.test_changed",
    "tools.vm.__main__",
)


def list_python_files(*patterns: str) -> list[str]:
    files = [name for name in select_files(list_checkout_files(), patterns) if name.endswith(".py")]
    assert files
    return files


def list_imported_files(files: Iterable[str]) -> set[str]:
    """Return the files, and the checkout's files that they import directly or indirectly."""
    return {imported for name in files for imported in list_test_inputs(name, ())}


@pytest.mark.parametrize("folder, higher_folders", [("testbed", {"tools", "tests"}), ("tools", {"tests"})])
def test_folder_imports_nothing_from_a_higher_folder(folder: str, higher_folders: set[str]) -> None:
    upward = [
        f"{name} imports {module}"
        for name in list_python_files(f"{folder}/*")
        for module in imports(ROOT / name)
        if module.partition(".")[0] in higher_folders
    ]
    assert upward == [], "A program that needs the tests' helpers belongs in tests/bench or tests/scripts."


def test_shared_helpers_of_the_tests_import_no_benchmark_and_no_script() -> None:
    helpers = list_python_files("tests/*support/*", "tests/*support.py", "tests/*conftest.py")
    assert [name for name in list_imported_files(helpers) if name.startswith(PROGRAMS)] == []


def test_shared_code_of_the_tools_imports_no_other_tool_than_the_environment() -> None:
    imported = list_imported_files(list_python_files("tools/support/*"))
    others = {name for name in imported if not name.startswith(("tools/support/", "testbed/"))}
    assert others <= {"tools/__init__.py", "tools/environment.py"}


@pytest.mark.parametrize("module", BARE_MACHINE_MODULES)
def test_script_for_a_bare_machine_can_be_imported_without_installed_packages(module: str) -> None:
    subprocess.run([sys.executable, "-E", "-S", "-c", f"import {module}"], cwd=ROOT, check=True)
