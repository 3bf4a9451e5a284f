# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read ``table.yml``, whose first lines explain its keys."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml

from tools.support.progress import ToolError

TABLE_FILE = Path(__file__).with_name("table.yml")
SPECIFICATION_KEYS = ("description", "type", "elements", "required", "default", "version_added")
OPTION_KEYS = {*SPECIFICATION_KEYS, "roles", "option", "convert", "if_unset", "value"}
VARIABLE_KEYS = {*OPTION_KEYS, "differences", "page_description", "page_default"}
Entry = Mapping[str, Any]


class OptionTable:
    """The playbook variables by topic, and the roles."""

    def __init__(self, path: Path = TABLE_FILE) -> None:
        """Read the table.

        :raises ToolError: a variable has an unknown key or role.
        """
        document = yaml.load(path.read_text(), yaml.CSafeLoader)
        self.topics: dict[str, dict[str, Entry]] = document["variables"]
        self.roles: dict[str, Entry] = document["roles"]
        self.variables = {name: entry for topic in self.topics.values() for name, entry in topic.items()}
        for name, entry in self.variables.items():
            roles = set(entry.get("roles", ()))
            unknown = (entry.keys() - VARIABLE_KEYS) | (roles - self.roles.keys())
            for difference in entry.get("differences", ()):
                unknown |= (difference.keys() - OPTION_KEYS) | (set(difference["roles"]) - roles)
            if unknown:
                raise ToolError(f"{name} in {path} has unknown keys or roles: {', '.join(sorted(unknown))}.")

    def list_role_options(self, role: str) -> dict[str, Entry]:
        """Return a role's options by name, without the role's prefix.

        The key ``variable`` names the playbook variable that sets the option, if there is one.
        """
        options = {}
        for variable, entry in self.variables.items():
            if role not in entry.get("roles", ()):
                continue
            option = {"variable": variable, "option": variable.removeprefix("pc_"), **entry}
            for difference in entry.get("differences", ()):
                if role in difference["roles"]:
                    option |= difference
            options[option["option"]] = {key: value for key, value in option.items() if value is not None}
        return {**options, **self.roles[role].get("options", {})}
