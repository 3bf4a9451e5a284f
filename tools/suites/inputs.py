# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The files on which each part of `make test-all`, and each file of cluster tests, depends.

Python files are found by following imports. The tables list what is read or run in another way.
"""

import ast
import functools
import typing as t
from collections.abc import Iterable, Iterator, Mapping
from fnmatch import fnmatch
from pathlib import PurePosixPath

from testbed.artifacts import compute_content_key
from tools.environment import ROOT, list_checkout_files

TOOLING = ("Makefile", "pyproject.toml", "requirements/*")
PRODUCT = ("plugins/*", "playbooks/*", "roles/*.yml", "meta/*", "galaxy.yml")
SHIPPED = (*PRODUCT, "roles/*", "docs/*", "changelogs/*", "LICENSE*", "*.md", "*.rst")
CLUSTER = (*PRODUCT, "testbed/*", "docs/permissions/*", "docs/laptop*.yml")
PLAYBOOK_RUNS = (
    *CLUSTER,
    "tests/integration/support/playbooks/*/*",
    "tests/integration/*.cfg",
    "tests/real/support/*/*",
)

PATTERNS_BY_PART = {
    "lint": ("*",),
    "unit": ("*",),
    "sanity": (*SHIPPED, "tests/*", "tools/checks/sanity.py"),
    "package": (*SHIPPED, "tools/release/package.py"),
    "docs": (
        *SHIPPED,
        "tools/manual/*",
        "tools/options/*",
        "tools/reasons/*",
    ),
    "testbed-lint": ("testbed/*", "tools/checks/testbed_checks.py"),
    "testbed-checks": ("testbed/*", "tools/checks/testbed_checks.py"),
    "matrix": (
        *PLAYBOOK_RUNS,
        "tools/checks/matrix.py",
        "tests/unit/plugins/*",
        "tests/unit/test_contract.py",
        "tests/integration/conftest.py",
        "tests/integration/playbooks/test_ansible_version.py",
    ),
    "integration": (*PLAYBOOK_RUNS, "docs/awx/*", "tests/compatibility/releases/*"),
    "molecule": (*CLUSTER, "molecule/*", ".config/molecule/*"),
    "chaos": (
        *PLAYBOOK_RUNS,
        "tests/bench/chaos.py",
        "tests/unit/plugins/module_utils/base/test_untrusted.py",
    ),
    "nodes": PLAYBOOK_RUNS,
    "total-loss": (*PLAYBOOK_RUNS, "tests/total_loss/*", "docs/docsite/rst/disaster.rst"),
    "kubernetes": (*PLAYBOOK_RUNS, "tools/checks/kubernetes_versions.py", "tests/versions/*"),
    "real": (*PLAYBOOK_RUNS, "tests/scripts/real.py"),
}
# The parts that resume test by test, and their test files. The other parts start again from their beginning.
TEST_FILES_BY_PART = {
    "integration": ("tests/integration/*/test_*.py",),
    "nodes": ("tests/nodes/test_*.py",),
    "real": ("tests/real/test_*.py", "tests/integration/*/test_*.py"),
}
# A test that imports this file runs commands from the documentation.
PAGE_READER, PAGES = "tests/support/documented.py", ("*.rst", "*.md", "deploy.yml")


class Digests(t.NamedTuple):
    """The digest of all inputs of a part, and the digest of each test file's inputs."""

    whole: str
    by_test_file: Mapping[str, str] = {}


def hash_inputs(part: str, *settings: str) -> Digests:
    """Return the digests of a part's inputs. ``settings`` are further values that its result depends on."""
    files = list_checkout_files()
    shared = _hash_files(_add_imports(select_files(files, (*TOOLING, *PATTERNS_BY_PART[part]))), *settings)
    by_test_file = {
        name: _hash_files(list_test_inputs(name, files), shared)
        for name in select_files(files, TEST_FILES_BY_PART.get(part, ()))
    }
    return Digests(_hash_files((), shared, *by_test_file.values()), by_test_file)


def list_test_inputs(test_file: str, files: Iterable[str]) -> set[str]:
    """Return a test file, its conftest files, everything that they import, and the pages that they read."""
    conftests = [str(folder / "conftest.py") for folder in PurePosixPath(test_file).parents]
    imported = _add_imports([test_file, *(name for name in conftests if (ROOT / name).is_file())])
    return imported | set(select_files(files, PAGES if PAGE_READER in imported else ()))


def select_files(files: Iterable[str], patterns: tuple[str, ...]) -> list[str]:
    """Return the files that match a pattern. In a pattern, ``*`` also matches a slash."""
    return [name for name in files if any(fnmatch(name, pattern) for pattern in patterns)]


def _hash_files(files: Iterable[str], *extra_inputs: str) -> str:
    return compute_content_key(ROOT, [ROOT / name for name in sorted(files)], *extra_inputs)


def _add_imports(files: Iterable[str]) -> set[str]:
    """Return the files, and the tests and tools that they import directly or indirectly."""
    found = set(files)
    unread = [name for name in found if name.startswith(("tests/", "tools/")) and name.endswith(".py")]
    while unread:
        new = _read_imports(unread.pop()) - found
        found |= new
        unread += new
    return found


@functools.cache
def _read_imports(name: str) -> set[str]:
    paths = (module.replace(".", "/") for module in _list_module_names(name))
    candidates = {f"{path}{ending}" for path in paths for ending in (".py", "/__init__.py")}
    return {candidate for candidate in candidates if (ROOT / candidate).is_file()}


def _list_module_names(name: str) -> Iterator[str]:
    """Yield the absolute name of everything that a file imports, whether or not it is a module."""
    for node in ast.walk(ast.parse((ROOT / name).read_text())):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            package = PurePosixPath(name).parts[: -node.level] if node.level else ()
            module = ".".join(filter(None, (*package, node.module)))
            yield module
            yield from (f"{module}.{alias.name}" for alias in node.names)
