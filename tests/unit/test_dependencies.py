# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The dependencies page lists every package that the plugins import, each with a reason."""

from __future__ import annotations

import pathlib
import re
import sys

from tools.checks import matrix

from .test_layers import imports

ROOT = pathlib.Path(__file__).parents[2]
PAGE = (ROOT / "docs/docsite/rst/dependencies.rst").read_text()
COLLECTION_PACKAGE = "ansible_collections.robustmq.placement_center"
# The imported name -> its name on the page.
NAMES_ON_PAGE = {
    "ansible": "``ansible-core``",
    "ansible_collections.kubernetes": "the collection ``kubernetes.core``",
    "drawsvg": "the package ``drawsvg``",
    "jinja2": "the package ``Jinja2``",
    "jmespath": "the package ``jmespath``",
    "kubernetes": "the package ``kubernetes``",
    "markupsafe": "the package ``MarkupSafe``",
    "openshift_client": "the package ``openshift-client``",
    "cryptography": "the package ``cryptography``",
    "paho": "the package ``paho-mqtt``",
    "urllib3": "the package ``urllib3``",
    "websocket": "the package ``websocket-client``",
    "yaml": "the package ``PyYAML``",
}


def list_third_party_imports() -> set[str]:
    """Return the third-party packages that the plugins import. A collection's name has two parts."""
    imported = {
        name
        for path in (ROOT / "plugins").rglob("*.py")
        for name in imports(path)
        if not name.startswith((":", COLLECTION_PACKAGE))
    }
    top_level = {
        ".".join(name.split(".")[: 2 if name.startswith("ansible_collections.") else 1]) for name in imported
    }
    return top_level - sys.stdlib_module_names


def test_every_import_is_explained_and_every_explained_package_is_imported() -> None:
    assert list_third_party_imports() == NAMES_ON_PAGE.keys()
    listed = re.findall(
        r"^   \* - (the (?:collection|package) ``\S+``|``ansible-core``)$", PAGE, re.MULTILINE
    )
    assert sorted(listed) == sorted(NAMES_ON_PAGE.values())


def test_each_dependency_row_has_a_version_a_reason_and_the_effect_of_its_absence() -> None:
    table = PAGE.partition("Where playbooks run")[2].partition("In the cluster")[0]
    rows = re.findall(r"^   \* - .*\n((?:     - .+\n)+)", table, re.MULTILINE)
    assert len(rows) == len(NAMES_ON_PAGE) + 3  # the header, Python, oc or kubectl
    assert {row.count("     - ") for row in rows} == {3}


def test_execution_environment_requires_every_package_that_ansible_core_does_not_install() -> None:
    named = set(re.findall(r"^([\w-]+)>=", (ROOT / "meta/ee-requirements.txt").read_text(), re.MULTILINE))
    packages = {
        page_name.split("``")[1]
        for page_name in NAMES_ON_PAGE.values()
        if page_name.startswith("the package")
    }
    assert named == packages - {"Jinja2", "MarkupSafe", "cryptography"}  # ansible-core installs these


def test_upper_bound_of_each_requirement_is_the_major_version_after_the_tested_one() -> None:
    """The same call may behave differently in an untested major release."""
    tested = dict(
        re.findall(r"^([\w-]+)==(\d+)", (ROOT / "requirements/python312.txt").read_text(), re.MULTILINE)
    )
    bounds = re.findall(
        r"^([\w-]+)>=.+,<(\d+)$", (ROOT / "meta/ee-requirements.txt").read_text(), re.MULTILINE
    )
    assert {name for name, _below in bounds} == set(
        re.findall(r"^([\w-]+)>=", (ROOT / "meta/ee-requirements.txt").read_text(), re.MULTILINE)
    )
    assert all(int(tested[name.lower()]) == int(below) - 1 for name, below in bounds)


def test_dependencies_page_lists_every_row_of_the_test_matrix() -> None:
    table = PAGE.partition("Supported together")[2]
    pattern = r"(?m)^   \* - (2\.\d+)\n     - 3\.(\d+)\n     - (oldest|newest)\n     - (yes|no)$"
    assert [
        matrix.Row(core, int(minor), dependencies == "newest", on_cluster == "yes")
        for core, minor, dependencies, on_cluster in re.findall(pattern, table)
    ] == list(matrix.ROWS)
