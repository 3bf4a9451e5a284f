# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Knows the variables that a user can set, and finds those that a run reads."""

from __future__ import annotations

import functools
import pathlib
import typing as t
from collections.abc import Mapping

from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import (
    checks as variable_checks,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import usage
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.cluster_choice import (
    CLUSTER_SELECTORS,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.evaluation import Evaluator
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.started_playbook import (
    find_started_playbook,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.variable_mapping import (
    ROOT,
    load_variable_mapping,
)

ROLES = ROOT / "roles"
# One role passes these dictionaries of its variables to another.
OPTION_SETS = ("storage_options", "config_options", "statefulset_options")


class VariableCatalog:
    """The playbook variables and role variables. Every file is read once, for any number of hosts."""

    def __init__(self, loader: t.Any) -> None:
        self._loader = loader
        self.roles = [path.name for path in ROLES.iterdir()]
        self.known: variable_checks.Known = {
            name: kind == "bool" for kind, names in usage.BY_TYPE.items() for name in names.split()
        }
        self.sources = {name: names.split() for name, names in usage.BY_ROLE_VARIABLE.items()}

    @functools.cached_property
    def mapped(self) -> Mapping[str, t.Any]:
        """The template that sets each role variable from playbook variables."""
        return load_variable_mapping(self._loader)

    def load_role_options(self, role: str) -> Mapping[str, t.Any]:
        """Return the argument spec of each variable of a role."""
        path = ROLES / role / "meta/argument_specs.yml"
        specs = self._loader.load_from_file(str(path), cache="all", unsafe=True)  # not modified, so no copy
        options: Mapping[str, t.Any] = specs["argument_specs"]["main"]["options"]
        return options

    def find_role_variable_spec(self, name: str) -> Mapping[str, t.Any] | None:
        """Return the argument spec of a role variable, or None if no role has it."""
        role = max((each for each in self.roles if name.startswith(f"{each}_")), key=len, default="")
        spec = self.load_role_options(role).get(name) if role else None
        return {**spec, "name": name.removeprefix(f"{role}_")} if spec else None

    def list_read_by_play(self, play_file: pathlib.Path, evaluator: Evaluator) -> set[str]:
        """Return the variables that are set, and that the play in this file reads."""
        words = set(CLUSTER_SELECTORS)
        if playbook := find_started_playbook([str(play_file)]).name:
            key = (
                _choose_broker_key(evaluator, "pc_broker_action", "pc_node_off")
                if playbook == "broker"
                else playbook
            )
            words = set(usage.BY_PLAYBOOK[key].split())
        elif "pc_shared_connection" in evaluator.names:  # a user's own play has loaded names.yml
            words = set(self.known)
        return set(filter(self._is_input, (words & evaluator.names) - self.mapped.keys()))

    def list_read_by_role(self, role: str, evaluator: Evaluator, is_validated: bool) -> set[str]:
        """Return the variables that are set, and that a role reads, also through each other's templates.

        :param is_validated: Ansible will validate the role's arguments, and thereby read all of them.
        """
        is_selective = role == "broker" and not is_validated
        key = _choose_broker_key(evaluator, "broker_action", "broker_node_off") if is_selective else role
        private_prefixes = tuple(f"_{each}_" for each in self.roles)  # of templates in the roles' defaults

        def is_read(name: str) -> bool:
            return self._is_input(name) or name.startswith(private_prefixes)

        names = usage.BY_ROLE[key].split()
        return evaluator.add_referenced(names, lambda name: name in OPTION_SETS or is_read(name))

    def _is_input(self, name: str) -> bool:
        if name.startswith(variable_checks.INTERNAL_PREFIX):
            return False
        if name.startswith(variable_checks.PREFIX):
            return name in self.known
        return self.find_role_variable_spec(name) is not None


def _choose_broker_key(evaluator: Evaluator, action_variable: str, node_variable: str) -> str:
    """Return the key of ``usage`` for the broker role's action."""
    values, _failures = evaluator.evaluate([action_variable, node_variable])
    action, node = (str(values.get(name) or "").strip().lower() for name in (action_variable, node_variable))
    return "broker" if action in ("", "deploy") and not node else "broker.operate"
