# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the clusters that the inventory describes, and compares them with the cluster of the run."""

from __future__ import annotations

import contextlib
import os
import typing as t
from collections.abc import Iterable, Mapping

from ansible.errors import AnsibleError
from ansible.vars.manager import VariableManager
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import cluster_choice
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.cluster_choice import (
    CLUSTER_SELECTORS,
    Settings,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.input_values import is_unset


class InventoryClusters:
    """The playbook variables of each inventory host, without the extra variables that hide them."""

    def __init__(self, play: t.Any, templar: t.Any, known: Iterable[str]) -> None:
        """Create a reader for the inventory of a play.

        :param known: the names of the playbook variables.
        """
        run_manager = play.get_variable_manager()
        self._inventory, self._templar, self._known = run_manager._inventory, templar, set(known)
        self._run_variables = {**play.vars, **run_manager.extra_vars}
        self._manager = VariableManager(play.get_loader(), self._inventory)
        self._manager._extra_vars = {}

    def list_doubts(self, variables: Mapping[str, t.Any]) -> list[cluster_choice.Doubt]:
        """Return the reasons to doubt that a host's variables select the cluster that the user meant."""
        host = variables["inventory_hostname"]
        settings = self._read_settings(host)
        overrides = {
            name: value
            for name, value in self._render_selectors(variables).items()
            if name in self._run_variables or value != settings.get(name)  # the second case covers facts
        }
        doubts = cluster_choice.check_overridden_selectors(host, settings, overrides)
        if host != "localhost":
            return doubts
        # Overriding the settings of localhost is the ordinary way to name a cluster.
        doubts = [doubt for doubt in doubts if not doubt.is_explicit]
        if is_unset(variables.get("pc_hosts")):
            others = ((name, self._read_settings(name)) for name in self._inventory.hosts if name != host)
            doubts += cluster_choice.check_ignored_hosts(settings, others, overrides)
        return doubts

    def _read_settings(self, host: str) -> Settings:
        """Return the playbook variables that the inventory sets for a host, as text."""
        try:
            variables = self._manager.get_vars(host=self._inventory.get_host(host))
        except AnsibleError:  # such as the vault file of an unrelated server
            return {}
        settings = {name: _convert_to_text(variables[name]) for name in self._known & variables.keys()}
        return {name: text for name, text in (settings | self._render_selectors(variables)).items() if text}

    def _render_selectors(self, variables: Mapping[str, t.Any]) -> dict[str, str]:
        """Return the rendered cluster selectors, because one template can give each host another value."""
        templar = self._templar.copy_with_new_env(available_variables={**self._run_variables, **variables})
        selectors = {name: variables[name] for name in CLUSTER_SELECTORS if name in variables}
        for name, value in selectors.items():
            with contextlib.suppress(AnsibleError):  # the task that uses the variable reports the error
                selectors[name] = templar.template(value)
        texts = {name: _convert_to_text(value) for name, value in selectors.items()}
        if texts.get("pc_kubeconfig"):  # a relative and an absolute path can name the same file
            texts["pc_kubeconfig"] = os.path.abspath(os.path.expanduser(texts["pc_kubeconfig"]))
        return texts


def _convert_to_text(value: object) -> str:
    """Return a value in a form that can be compared; empty if the value is unset."""
    try:
        return "" if is_unset(value) else str(value)
    except AnsibleError:
        return "encrypted with another vault password"
