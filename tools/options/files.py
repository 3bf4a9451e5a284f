# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""List every file that is generated from the option table and the modules' argument specs."""

from __future__ import annotations

from pathlib import Path

from tools.environment import ROOT
from tools.options.mapping import render_mapping
from tools.options.role_defaults import RoleDefaults
from tools.options.role_files import render_role_files
from tools.options.table import TABLE_FILE, OptionTable
from tools.options.typed_options import render_typed_options


def render_option_files(table_file: Path = TABLE_FILE) -> dict[Path, str]:
    """Map the path of each generated file to its expected content."""
    table = OptionTable(table_file)
    mapping = ROOT / "playbooks/vars/names.yml"
    files = {mapping: render_mapping(mapping.read_text(), table)}
    defaults = RoleDefaults(table, files[mapping])
    for role in table.roles:
        files |= render_role_files(ROOT / "roles" / role, table, defaults)
    return files | render_typed_options()
