# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generate a role's argument specification, its defaults, and the options that its tasks pass to modules."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path

from tools.options.role_defaults import RoleDefaults, format_private_name, needs_private_fallback
from tools.options.role_options import read_module_options
from tools.options.table import SPECIFICATION_KEYS, TABLE_FILE, Entry, OptionTable
from tools.options.yaml_text import format_yaml

NOTICE = "---\n# make reference writes this file from tools/options/table.yml.\n"
# A module's arguments: those written by hand, the marker that names the module, and the generated ones.
ARGUMENTS = re.compile(
    r"^(?P<head>(?P<indent> +)(?:\S.*\n(?P=indent))*?"
    r"# make reference writes the remaining options of (?P<module>[\w.]+)\.\n)(?:(?P=indent)\S.*\n)*",
    re.MULTILINE,
)


def render_role_files(folder: Path, table: OptionTable, defaults: RoleDefaults) -> dict[Path, str]:
    """Map each generated file of the role in this folder to its content."""
    role = folder.name
    options = table.list_role_options(role)
    specified = {
        f"{role}_{name}": {key: option[key] for key in SPECIFICATION_KEYS if key in option}
        for name, option in options.items()
    }
    specification = {"argument_specs": {"main": {**table.roles[role], "options": specified}}}
    header = TABLE_FILE.read_text().partition("---")[0] + NOTICE
    files = {folder / "meta/argument_specs.yml": header + format_yaml(specification)}
    task_text = ""
    for path in (*folder.glob("tasks/*.yml"), *folder.glob("vars/*.yml")):
        text, count = ARGUMENTS.subn(lambda found: _render_arguments(found, role, options), path.read_text())
        task_text += text
        if count:
            files[path] = text
    return {**files, folder / "defaults/main.yml": header + format_yaml(defaults.build(role, task_text))}


def _render_arguments(found: re.Match[str], role: str, options: Mapping[str, Entry]) -> str:
    """Return a module's arguments, with each role option that the module has under the same name."""
    module, _dot, parent = found["module"].partition(".")
    accepted = read_module_options(module)[parent]["options"] if parent else read_module_options(module)
    written = re.findall(r"(?m)^ +(\w+):", found["head"])
    text = found["head"]
    for name, option in options.items():
        if name in accepted and name not in written:
            unset = format_private_name(role, f"{role}_{name}") if needs_private_fallback(option) else "omit"
            fallback = "" if "default" in option or option.get("required") else f" | default({unset})"
            text += f'{found["indent"]}{name}: "{{{{ {role}_{name}{fallback} }}}}"\n'
    return text
