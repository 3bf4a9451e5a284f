# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sets the connection, label and pod options from ``pc_`` variables, for a role in a user's own play.

The playbooks pass these options with ``module_defaults``. A role cannot: its ``module_defaults`` would
replace those of the user's play.
"""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Mapping

from ansible_collections.robustmq.placement_center.plugins.plugin_utils import ansible_compat
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.commands import COLLECTION
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.checks import PREFIX
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.variable_mapping import (
    ROOT,
    load_variable_mapping,
)

# An action group of meta/runtime.yml -> the variable of names.yml that has the options of its modules.
TEMPLATES_BY_GROUP = {"all": "pc_shared_connection", "labels": "pc_shared_labels", "pods": "pc_shared_pods"}


def is_own_play(variables: Mapping[str, t.Any]) -> bool:
    """Return whether the task is in a role of this collection, but not in one of its playbooks."""
    return variables.get("ansible_collection_name") == COLLECTION and "pc_shared_connection" not in variables


def list_shared_variables(mapped: Mapping[str, t.Any]) -> set[str]:
    """Return the ``pc_`` variables that set an option of an action group."""
    return {PREFIX + option for name in TEMPLATES_BY_GROUP.values() for option in mapped[name]}


def list_action_groups(loader: t.Any, action: str) -> list[str]:
    """Return the action groups that contain a module."""
    groups = loader.load_from_file(str(ROOT / "meta/runtime.yml"))["action_groups"]
    return [group for group in TEMPLATES_BY_GROUP if action.rpartition(".")[2] in groups[group]]


def render_shared_options(
    templar: t.Any, loader: t.Any, variables: Mapping[str, t.Any], groups: Iterable[str]
) -> dict[str, t.Any]:
    """Return the options of the action groups whose ``pc_`` variables are set."""
    mapped = load_variable_mapping(loader)
    templates = {
        option: template
        for group in groups
        for option, template in mapped[TEMPLATES_BY_GROUP[group]].items()
        if PREFIX + option in variables
    }
    renderer = templar.copy_with_new_env(available_variables={**mapped, **variables})
    return dict(ansible_compat.remove_omitted(renderer.template(templates)))
