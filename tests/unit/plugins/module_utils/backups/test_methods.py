# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A manifest names its storage method, and only that method's source file interprets the storage location."""

from __future__ import annotations

import ast
import pathlib
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import methods
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.methods import METHODS
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup import plan
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.formats import to_json_value
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.volumes import Location

from tests.support.manifests import build_manifest

Object = dict[str, t.Any]
UTILS = pathlib.Path(__file__).parents[5] / "plugins" / "module_utils"
# Storage locations from manifests that were written before each method had its own source file.
STORED_LOCATIONS: dict[str, Object] = {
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
def test_storage_method_and_location_of_a_backup_are_read_from_its_manifest(name: str) -> None:
    manifest = build_manifest(data={name: STORED_LOCATIONS[name]})
    assert methods.find_storage_method("b", manifest) is METHODS[name]
    assert to_json_value(manifest.location, omits_defaults=True) == STORED_LOCATIONS[name]


@pytest.mark.parametrize("data", [{"tape": {"reel": 7}}, {}], ids=["method of a newer version", "no method"])
def test_unknown_storage_method_is_rejected_and_named_in_the_error(data: Object) -> None:
    with pytest.raises(Refused) as caught:
        methods.find_storage_method("b", build_manifest(data=data))
    assert caught.value.reason == "manifest_unknown_schema"
    assert next(iter(data), "none") in str(caught.value)


def test_empty_manifest_has_an_empty_storage_location() -> None:
    assert (build_manifest().storage_method, build_manifest().location) == ("", Location())


@pytest.mark.parametrize("name", sorted(METHODS.keys() - set(plan.SOURCE_CHOICES)))
def test_storage_method_name_appears_only_in_its_own_source_file_and_the_method_table(name: str) -> None:
    """The copies package is exempt, because it names the binaries that the Jobs run."""
    files_with_name = {
        str(path.relative_to(UTILS))
        for path in UTILS.rglob("*.py")
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.Constant) and node.value == name
    }
    allowed_files = {"backups/methods.py", f"backups/{name}.py"}
    assert {path for path in files_with_name if not path.startswith("copies/")} <= allowed_files
