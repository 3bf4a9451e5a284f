# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The option table generates the role specifications and the variable mapping."""

from __future__ import annotations

import pytest
import yaml

from tools.environment import ROOT
from tools.options import role_files, role_options
from tools.options.files import render_option_files
from tools.options.table import TABLE_FILE, OptionTable
from tools.options.variable_usage import find_known_variables, render_variable_usage
from tools.support.progress import ToolError


def write_table(folder, **variables):
    document = yaml.safe_load(TABLE_FILE.read_text())
    document["variables"]["New"] = variables
    path = folder / "table.yml"
    path.write_text(yaml.safe_dump(document, sort_keys=False))
    return path


def list_outdated(files):
    return {str(path.relative_to(ROOT)): text for path, text in files.items() if path.read_text() != text}


def test_role_files_and_variable_mapping_match_what_the_option_table_generates():
    assert list(OptionTable().roles) == role_options.ROLES
    assert list(list_outdated(render_option_files())) == [], "run make reference"
    assert list(list_outdated(render_variable_usage())) == [], "run make reference"


def test_new_option_table_entry_generates_the_playbook_variable_role_argument_and_module_parameter(
    tmp_path, monkeypatch
):
    def read_with_new_option(module):
        return role_options.read_module_options(module) | ({"note": {}} if module == "pc_pause" else {})

    monkeypatch.setattr(role_files, "read_module_options", read_with_new_option)
    table = write_table(tmp_path, pc_note={"roles": ["pause"], "type": "str", "description": "Why."})
    changed = list_outdated(render_option_files(table))
    assert 'pause_note: "{{ pc_note ' in changed.pop("playbooks/vars/names.yml")
    assert "pause_note:" in changed.pop("roles/pause/meta/argument_specs.yml")
    assert 'pause_note: "{{ pc_note ' in changed.pop("roles/pause/defaults/main.yml")
    assert 'note: "{{ pause_note | default(omit) }}"' in changed.pop("roles/pause/tasks/main.yml")
    assert changed == {}


@pytest.mark.parametrize(
    "entry",
    [
        {"typo": 1},
        {"roles": ["typo"]},
        {"roles": ["pause"], "differences": [{"roles": ["pause"], "typo": 1}]},
    ],
)
def test_option_table_rejects_an_entry_with_a_misspelled_key_or_role_name(tmp_path, entry):
    with pytest.raises(ToolError, match=r"pc_note.*typo"):
        OptionTable(write_table(tmp_path, pc_note=entry))


def test_playbook_scan_finds_the_pc_variables_and_marks_the_booleans() -> None:
    text = (
        'x: "{{ pc_image | default(pc_storage_class) }}"\nrobustmq.placement_center.pc_health:'
        " {}\nnot_pc_this: 1"
    )
    flag = "{{ pc_canary | default('') | robustmq.placement_center.given(false) }}"
    assert find_known_variables([text, flag]) == {
        "pc_image": False,
        "pc_storage_class": False,
        "pc_canary": True,
    }
