# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generate a role's defaults, which read the ``pc_`` variables as the playbooks do.

Before ansible-core 2.19, Ansible's validation of a role's arguments takes ``omit`` for text. An option whose
type rejects text therefore has no default. The role's tasks fall back on a private variable instead.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

import yaml

from tools.options.mapping import build_expression
from tools.options.table import Entry, OptionTable

TEXT_TYPES = ("str", "raw", "path")
VARIABLE = re.compile(r"(?<![\w.])\w+")


def needs_private_fallback(option: Entry) -> bool:
    """Return whether a ``pc_`` variable sets the option, and the option's default cannot be ``omit``."""
    accepts_text = option.get("elements", option["type"]) in TEXT_TYPES
    return "variable" in option and not (accepts_text or "default" in option or option.get("required"))


def format_private_name(role: str, variable: str) -> str:
    """Return the name under which a role keeps its own copy of a variable of ``names.yml``."""
    return f"_{role}_{variable.removeprefix('pc_').removeprefix(f'{role}_')}"


class RoleDefaults:
    """Builds the content of each role's ``defaults/main.yml``."""

    def __init__(self, table: OptionTable, mapping_text: str) -> None:
        """Collect the templates.

        :param mapping_text: the text of ``names.yml``.
        """
        self._table = table
        self._templates: dict[str, Any] = yaml.load(mapping_text, yaml.CSafeLoader)
        for role in table.roles:
            for name, option in table.list_role_options(role).items():
                if "if_unset" in option and not option.get("required"):  # if_unset is only for playbooks
                    plain = {key: value for key, value in option.items() if key != "if_unset"}
                    self._templates[f"{role}_{name}"] = build_expression(option["variable"], plain)

    def build(self, role: str, task_text: str) -> dict[str, Any]:
        """Return the role's defaults, followed by the private variables that they and the tasks read."""
        defaults = {}
        for name, option in self._table.list_role_options(role).items():
            variable = f"{role}_{name}"
            if variable in self._templates and not needs_private_fallback(option):
                defaults[variable] = self._use_private_names(role, self._templates[variable])
            elif "default" in option:
                defaults[variable] = option["default"]

        private = {format_private_name(role, name): template for name, template in self._templates.items()}
        while missing := (private.keys() & VARIABLE.findall(f"{task_text} {defaults}")) - defaults.keys():
            defaults |= {name: self._use_private_names(role, private[name]) for name in sorted(missing)}
        return defaults

    def _use_private_names(self, role: str, template: Any) -> Any:
        """Return the template with the role's private copy in place of each variable of ``names.yml``."""
        if isinstance(template, Mapping):
            return {key: self._use_private_names(role, value) for key, value in template.items()}
        return VARIABLE.sub(
            lambda word: format_private_name(role, word[0]) if word[0] in self._templates else word[0],
            template,
        )
