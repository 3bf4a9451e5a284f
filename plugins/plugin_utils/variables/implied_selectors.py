# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the variables that select the cluster, and that a suggested command does not have to set."""

from __future__ import annotations

import os
import pathlib
import re
import typing as t
from collections.abc import Mapping

from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.commands import (
    ClusterArguments,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.cluster_choice import (
    CLUSTER_SELECTORS,
    DEFAULT_NAMES,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.input_values import is_unset

PLUGIN_KEY = re.compile(rb"""\bplugin["']?\s*:""")


def find_implied_selectors(target: ClusterArguments, unrendered: Mapping[str, t.Any]) -> set[str]:
    """Return the selectors that get the run's values again from the same files and inventories.

    A template, a relative path, and a value from the environment or from the kubeconfig's current context are
    never implied, because they can differ in another shell.

    :param unrendered: the run's variables as the user wrote them.
    """
    if not all(map(is_static_inventory, target.inventories)):
        return set()
    stored = {name: unrendered.get(name) for name in CLUSTER_SELECTORS}
    stored |= {name: default for name, default in DEFAULT_NAMES.items() if is_unset(stored[name])}
    values = {**target.variables, **target.connection.variables}
    typed = {each.name for each in target.extra_vars}
    # An encrypted value is no string in older Ansible versions, and a comparison would decrypt it.
    literals = {name: value for name, value in stored.items() if isinstance(value, str) and "{" not in value}
    return {name for name, value in literals.items() if value == values.get(name)} - typed


def is_static_inventory(source: str) -> bool:
    """Return whether an inventory source is a list of hosts or plain files, and not a script or a plugin."""
    path = pathlib.Path(source)
    if not os.path.exists(path):
        return "," in source
    try:
        files = [file for file in path.rglob("*") if not file.is_dir()] if path.is_dir() else [path]
        return all(map(_is_static_file, files))
    except OSError:
        return False


def _is_static_file(path: pathlib.Path) -> bool:
    if not path.is_file() or os.access(path, os.X_OK):  # reading a pipe again could block
        return False
    content = path.read_bytes()
    return not content.startswith(b"$ANSIBLE_VAULT") and not PLUGIN_KEY.search(content)
