# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generate the part of ``playbooks/vars/names.yml`` that sets the role variables."""

from __future__ import annotations

import json

from tools.environment import COLLECTION
from tools.options.role_options import read_module_options
from tools.options.table import Entry, OptionTable
from tools.options.yaml_text import format_yaml

MARKER = "# make reference writes the rest of this file from tools/options/table.yml.\n"
# The fleet playbook reads these options of the status role separately.
NOT_FLEET_HEALTH_OPTIONS = ("namespace", "name", "must_pass", "metrics_dest")


def render_mapping(text: str, table: OptionTable) -> str:
    """Return the text of ``names.yml`` with a new generated part."""
    sections = [
        {
            f"{role}_{name}": build_expression(option["variable"], option)
            for name, option in table.list_role_options(role).items()
            if "variable" in option
        }
        for role in table.roles
    ]
    accepted = read_module_options("pc_health").keys() - NOT_FLEET_HEALTH_OPTIONS
    health = {
        name: f"{{{{ status_{name} }}}}" for name in table.list_role_options("status") if name in accepted
    }
    fleet = format_yaml({"pc_shared_fleet_health": {**health, "protection": True}})
    return text.partition(MARKER)[0] + MARKER + "\n".join([*map(format_yaml, sections), fleet])


def build_expression(variable: str, option: Entry) -> str:
    """Return the Jinja template that converts a playbook variable to a role option."""
    if "value" in option:
        return str(option["value"])
    fallback = option.get("if_unset", option.get("default"))
    literal = "omit" if fallback is None else json.dumps(fallback).replace('"', "'")
    value = f"{variable} | default('')"
    if option.get("convert") == "path":
        path = f"[pc_shared_here, {variable} | string | expanduser] | path_join"
        return f"{{{{ {path} if {value} else {literal} }}}}"
    if option["type"] == "bool" and fallback is None:
        # Only an unset variable gives different results for the two defaults.
        as_true, as_false = (f"{value} | {COLLECTION}.given({word})" for word in ("true", "false"))
        return f"{{{{ {as_true} if {as_true} == {as_false} else omit }}}}"
    is_structured = option["type"] in ("dict", "list") or option.get("convert") == "structured"
    arguments = "" if fallback == "" else f"({literal})"
    return f"{{{{ {value} | {COLLECTION}.{'structured' if is_structured else 'given'}{arguments} }}}}"
