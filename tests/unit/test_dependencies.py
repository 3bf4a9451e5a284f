# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual lists every package that the plugins import, each with a reason."""

from __future__ import annotations

import csv
import re
import sys

from tests.support.documented import ROOT, RST
from tools.checks import matrix

from .test_layers import imports

COLLECTION_PACKAGE = "ansible_collections.robustmq.placement_center"
# The imported name -> its name on the page.
NAMES_ON_PAGE = {
    "ansible": "ansible-core",
    "ansible_collections.kubernetes": "kubernetes.core",
    "drawsvg": "drawsvg",
    "jinja2": "Jinja2",
    "jmespath": "jmespath",
    "kubernetes": "kubernetes",
    "markupsafe": "MarkupSafe",
    "openshift_client": "openshift-client",
    "cryptography": "cryptography",
    "paho": "paho-mqtt",
    "urllib3": "urllib3",
    "websocket": "websocket-client",
    "yaml": "PyYAML",
}


def read_table(page: str, first_heading: str) -> list[list[str]]:
    """Return the rows of the page's CSV table that has this first column, without the literals' backticks."""
    text = (RST / f"{page}.rst").read_text().replace("``", "")
    (body,) = re.findall(rf":header: {first_heading},.*\n\n((?: +.+\n)+)", text)
    return list(csv.reader(body.splitlines(), skipinitialspace=True))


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
    listed = [row[0] for row in read_table("start", "Dependency")]
    assert sorted(listed) == sorted([*NAMES_ON_PAGE.values(), "Python", "kubectl or oc"])


def test_each_dependency_row_has_a_version_a_reason_and_the_effect_of_its_absence() -> None:
    assert [row for row in read_table("start", "Dependency") if len(row) != 4 or not all(row)] == []


def test_execution_environment_requires_every_package_that_ansible_core_does_not_install() -> None:
    named = set(re.findall(r"^([\w-]+)>=", (ROOT / "meta/ee-requirements.txt").read_text(), re.MULTILINE))
    packages = set(NAMES_ON_PAGE.values()) - {"ansible-core", "kubernetes.core"}
    assert named == packages - {"Jinja2", "MarkupSafe", "cryptography"}  # ansible-core installs these


def test_upper_bound_of_each_requirement_is_the_major_version_after_the_tested_one() -> None:
    """The same call may behave differently in an untested major release."""
    tested = dict(
        re.findall(r"^([\w-]+)==(\d+)", (ROOT / "requirements/python313.txt").read_text(), re.MULTILINE)
    )
    bounds = re.findall(
        r"^([\w-]+)>=.+,<(\d+)$", (ROOT / "meta/ee-requirements.txt").read_text(), re.MULTILINE
    )
    assert {name for name, _below in bounds} == set(
        re.findall(r"^([\w-]+)>=", (ROOT / "meta/ee-requirements.txt").read_text(), re.MULTILINE)
    )
    assert all(int(tested[name.lower()]) == int(below) - 1 for name, below in bounds)


def test_platforms_page_lists_every_row_of_the_test_matrix() -> None:
    is_newest, is_on_cluster = {"oldest": False, "newest": True}, {"no": False, "yes": True}
    assert [
        matrix.Row(core, int(python.removeprefix("3.")), is_newest[libraries], is_on_cluster[on_cluster])
        for core, python, libraries, on_cluster in read_table("platforms", "ansible-core")
    ] == list(matrix.ROWS)
