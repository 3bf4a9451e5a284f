# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The variable mapping is parsed once, and is never confused with a user's file."""

from __future__ import annotations

from ansible.parsing.dataloader import DataLoader
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.variable_mapping import (
    MAPPING_FILE,
    load_variable_mapping,
)


def test_a_playbook_in_a_linked_folder_finds_its_variables_file_in_the_cache(tmp_path):
    (tmp_path / "link").symlink_to(MAPPING_FILE.parents[1])
    loader = DataLoader()
    loader.set_basedir(str(tmp_path / "link"))
    mapping = load_variable_mapping(loader)
    path = loader.path_dwim_relative_stack([loader.get_basedir()], "vars", "vars/names.yml")
    assert loader.load_from_file(path, cache="vaulted", unsafe=True) is mapping


def test_collection_loads_its_own_variable_mapping_even_if_the_users_project_has_a_vars_names_yml(tmp_path):
    (tmp_path / "vars").mkdir()
    (tmp_path / "vars/names.yml").write_text("team: blue")
    loader = DataLoader()
    loader.set_basedir(str(tmp_path))
    assert "status_namespace" in load_variable_mapping(loader)
