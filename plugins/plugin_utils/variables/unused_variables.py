# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds variables that are valid, but that have no effect in the playbook that is running.

They cause a warning and not an error, because one set of variables is meant to be given to every playbook.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable

from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.commands import (
    CONFIRMATIONS,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import usage
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.checks import (
    PREFIX,
)

# A switch in names.yml -> the variable that sets it, and the variables that have no effect if it is false.
DEPLOY_SWITCHES = {
    "pc_shared_managed": (
        "pc_storage_class_managed",
        ("pc_storage_parameters", "pc_storage_provisioner", "pc_storage_require_driver"),
    ),
    "statefulset_network_policy": ("pc_network_policy", ("pc_clients", "pc_http_clients")),
    "statefulset_protect": ("pc_protect", ("pc_protect_users",)),
}


def list_used_variables(playbook: str) -> set[str]:
    """Return the ``pc_`` variables that reach a task of the playbook."""
    return {name for name in usage.BY_PLAYBOOK.get(playbook, "").split() if name.startswith(PREFIX)}


def warn_about_unused_variables(playbook: str, names: Iterable[str]) -> list[str]:
    """Return a warning that names the variables that the playbook does not use; empty if it uses all.

    :param names: the ``pc_`` variables that were typed on the command line for this one run.
    """
    unused = sorted(set(names) - list_used_variables(playbook))
    if not unused:
        return []
    warning = (
        f"These variables have no effect in the {playbook} playbook: {', '.join(unused)}."
        " The page docs/docsite/rst/variables.rst names the playbooks that use each variable."
    )
    return [warning]


def warn_about_stored_confirmations(playbook: str, names: Iterable[str]) -> list[str]:
    """Return a warning for each confirmation that the playbook uses, and that was not given for this one run.

    :param names: the ``pc_`` variables that come from a variables file or an inventory.
    """
    return [
        f"{name} comes from a variables file or an inventory, so it confirms every run. Even a run that"
        f" should only show its plan would apply the changes. Remove {name} there, and pass it with -e when"
        " you need it."
        for name in sorted(CONFIRMATIONS.intersection(names))
        if name in list_used_variables(playbook)
    ]


def warn_about_switched_off_variables(names: Container[str], is_on: Callable[[str], bool]) -> list[str]:
    """Return a warning for each variable of the deploy playbook that another variable turns off.

    :param names: the ``pc_`` variables that have a value.
    :param is_on: returns the value of a key of ``DEPLOY_SWITCHES``.
    """
    return [
        f"{name} has no effect, because {switch} is false."
        for role_variable, (switch, dependents) in DEPLOY_SWITCHES.items()
        for name in dependents
        if name in names and not is_on(role_variable)
    ]
