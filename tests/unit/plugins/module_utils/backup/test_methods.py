# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A manifest names the method that keeps its copy, and nothing but that method's file knows what it says."""

from __future__ import annotations

import ast
import pathlib
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import manifests, methods, plan
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup.methods import METHODS
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused

Object = dict[str, t.Any]
UTILS = pathlib.Path(__file__).parents[5] / "plugins" / "module_utils"
# As manifests have it that were written before methods had files of their own.
WRITTEN: dict[str, Object] = {
    "snapshot": {
        "name": "pc-b-20261125-070501-4f3a-s1",
        "content": "snapcontent-1",
        "handle": "snap-1",
        "driver": "ebs.csi.aws.com",
        "size": 1 << 30,
    },
    "restic": {"repository": "s3:https://s3.example.com/b", "snapshot": "3dd8abc9"},
}


@pytest.mark.parametrize("name", METHODS)
def test_a_manifest_that_exists_leads_to_its_method(name: str) -> None:
    method, where = methods.find_storage_method_and_location({"id": "b", "data": {name: WRITTEN[name]}})
    assert method is METHODS[name] and where == WRITTEN[name]


@pytest.mark.parametrize("data", [{"tape": {"reel": 7}}, {}], ids=["of a newer version", "of none"])
def test_a_method_that_nobody_knows_is_refused_by_name(data: Object) -> None:
    with pytest.raises(Refused) as refused:
        methods.find_storage_method_and_location({"id": "b", "data": data})
    assert refused.value.reason == "manifest_unknown_schema"
    assert next(iter(data), "none") in str(refused.value)


def test_where_a_copy_is_can_be_asked_of_no_manifest() -> None:
    assert manifests.read_storage_location({}) == ("", {})


@pytest.mark.parametrize("name", sorted(METHODS.keys() - set(plan.SOURCE_CHOICES)))
def test_nothing_else_names_a_method(name: str) -> None:
    """The programs that Jobs run are another matter."""
    naming = {
        str(path.relative_to(UTILS))
        for path in UTILS.rglob("*.py")
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.Constant) and node.value == name
    }
    own = {"backup/methods.py", f"backup/{name}.py"}
    assert {path for path in naming if not path.startswith("copies/")} <= own
