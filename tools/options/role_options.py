# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Read the descriptions and defaults of the roles' variables.

Each default is defined once: in the role if it is specific to the role, otherwise in the module that receives
the variable.
"""

import importlib
import os
import re
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml

from tools.environment import COLLECTION, ROOT

ROLES = sorted(path.name for path in (ROOT / "roles").iterdir() if path.is_dir())
PASS_THROUGH_EXPRESSION = re.compile(r"\{\{ (\w+)(?: \| default\((?:omit(?:, true)?|_\w+)\))? \}\}")

sys.path[:0] = filter(None, os.environ.get("ANSIBLE_COLLECTIONS_PATH", "").split(os.pathsep))


def read_argument_spec(role: str) -> dict[str, Any]:
    """Return the role's argument specification, with its descriptions and ``options``."""
    document = load_yaml(f"roles/{role}/meta/argument_specs.yml")
    spec: dict[str, Any] = document["argument_specs"]["main"]
    return spec


def read_role_defaults(role: str) -> dict[str, Any]:
    """Map each role variable to its effective default. Variables without a default are omitted."""
    module_defaults = {
        name: option.get("default") for name, option in find_pass_through_options(role).items()
    }
    role_defaults = {name: option.get("default") for name, option in read_role_options(role).items()}
    merged = {
        name: module_defaults.get(name) if value is None else value for name, value in role_defaults.items()
    }
    return {name: value for name, value in merged.items() if value is not None}


def read_role_options(role: str) -> dict[str, Any]:
    """Map each role variable to its entry in the argument specification."""
    role_options: dict[str, Any] = read_argument_spec(role)["options"]
    return role_options


def find_pass_through_options(role: str) -> dict[str, dict[str, Any]]:
    """Map each role variable that is passed unchanged to a module to the spec of that module option."""
    passed_options: dict[str, dict[str, Any]] = {}
    for module, arguments in list_module_calls(role):
        option_specs = read_module_options(module)
        passed_options |= match_variables_to_options(arguments, option_specs)
        for option, value in arguments.items():
            if isinstance(value, Mapping):
                passed_options |= match_variables_to_options(value, option_specs[option]["options"])
    return passed_options


def match_variables_to_options(
    arguments: Mapping[str, Any], option_specs: Mapping[str, Any]
) -> dict[str, dict[str, Any]]:
    """Map each variable that is the entire value of an argument to the spec of that argument's option."""
    matches = {option: PASS_THROUGH_EXPRESSION.fullmatch(str(value)) for option, value in arguments.items()}
    return {match[1]: option_specs[option] for option, match in matches.items() if match}


def list_module_calls(role: str) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield the name and arguments of each call to one of the collection's modules in a role.

    References to variables in vars/main.yml are replaced by their values.
    """
    vars_file = ROOT / "roles" / role / "vars/main.yml"
    role_vars = load_yaml(vars_file) if vars_file.exists() else {}
    for path in sorted((ROOT / "roles" / role / "tasks").glob("*.yml")):
        for task in walk_tasks(load_yaml(path) or []):
            for key, arguments in task.items():
                if key.startswith(f"{COLLECTION}.pc_") and not key.endswith((".pc_summary", ".pc_variables")):
                    substitutions = {f"{{{{ {name} }}}}": value for name, value in role_vars.items()}
                    yield (
                        key.rpartition(".")[2],
                        {o: substitutions.get(str(v), v) for o, v in arguments.items()},
                    )


def walk_tasks(tasks: list[dict[str, Any]]) -> Iterator[dict[str, Any]]:
    """Yield each task, including the tasks nested in blocks."""
    for task in tasks:
        yield task
        for part in ("block", "rescue", "always"):
            yield from walk_tasks(task.get(part, []))


def read_module_options(name: str) -> dict[str, Any]:
    """Return a module's argument spec, including the shared cluster options."""
    plugins = f"ansible_collections.{COLLECTION}.plugins"
    shared = importlib.import_module(f"{plugins}.module_utils.engine.module").CLUSTER_SPEC
    return {**shared, **importlib.import_module(f"{plugins}.modules.{name}").SPEC}


def load_yaml(path: str | Path) -> Any:
    """Parse a YAML file whose path is relative to the collection's root."""
    return yaml.load((ROOT / path).read_text(), yaml.CSafeLoader)
