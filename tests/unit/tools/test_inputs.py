# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An edit repeats the parts and tests of `make test-all` that depend on the file, and no others."""

import fnmatch
import functools

import pytest

from tools.environment import list_checkout_files
from tools.suites import inputs, test_all

PARTS = {part.name for part in test_all.list_parts()}
GATHER, TUTORIAL = (
    "tests/integration/membership/test_gather.py",
    "tests/integration/manual/test_tutorial.py",
)
LEASE = "tests/integration/kubernetes_api/test_lease.py"
RESUMED = set(inputs.TEST_FILES_BY_PART)


@pytest.fixture
def edit(monkeypatch):
    """Return a function that lists the parts and integration tests that run again after a file is edited."""
    monkeypatch.setattr(inputs, "list_checkout_files", functools.cache(list_checkout_files))

    def find_repeated(name):
        assert name in inputs.list_checkout_files()

        def mark_if_affected(files, *extra_inputs):
            return "edited" if name in files or "edited" in extra_inputs else ""

        monkeypatch.setattr(inputs, "_hash_files", mark_if_affected)
        digests = {part: inputs.hash_inputs(part) for part in PARTS}
        tests = {test for test, digest in digests["integration"].by_test_file.items() if digest}
        return {part for part in PARTS if digests[part].whole} - {"lint", "unit"}, tests

    return find_repeated


def test_editing_plugin_code_makes_test_all_rerun_every_part_and_cluster_test_that_uses_the_plugins(edit):
    parts, tests = edit("plugins/module_utils/base/errors.py")
    assert parts == PARTS - {"lint", "unit", "testbed-lint", "testbed-checks"}
    assert tests == set(fnmatch.filter(inputs.list_checkout_files(), "tests/integration/*/test_*.py"))


def test_editing_a_docs_page_makes_test_all_rerun_only_those_cluster_tests_that_read_the_docs(edit):
    parts, tests = edit("docs/docsite/rst/tutorial.rst")
    assert parts - RESUMED == {"sanity", "package", "docs"} and TUTORIAL in tests and LEASE not in tests


def test_editing_a_cluster_test_file_makes_test_all_rerun_no_other_cluster_test(edit):
    assert edit(GATHER) == ({"sanity", "integration", "real"}, {GATHER})


@pytest.mark.parametrize("name", ["conftest.py", "support.py"])
def test_editing_a_test_helper_makes_test_all_rerun_only_the_cluster_tests_that_use_it(edit, name):
    _parts, tests = edit(f"tests/integration/membership/{name}")
    assert GATHER in tests and LEASE not in tests


def test_editing_a_molecule_scenario_makes_test_all_rerun_only_molecule(edit):
    assert edit("molecule/default/converge.yml") == ({"molecule"}, set())
