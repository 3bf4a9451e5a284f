# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognizes the collection's playbooks on an ansible-playbook command line."""

from __future__ import annotations

import pathlib
import typing as t
from collections.abc import Sequence

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import PLAYBOOKS
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.commands import (
    COLLECTION,
)

COMPANION_FILES = ("tasks/first.yml", "vars/names.yml")


class StartedPlaybook(t.NamedTuple):
    """A playbook of this collection, as the command line names it."""

    name: str = ""
    folder: str = ""  # contains all playbooks; empty if the playbook was started by its full name


def find_started_playbook(arguments: Sequence[str]) -> StartedPlaybook:
    """Return the collection's playbook that the arguments name. Its name is empty for any other, or several.

    The argument is a full name, a file in a copy of ``playbooks``, or the ``deploy.yml`` above that folder.
    """
    if len(arguments) != 1:
        return StartedPlaybook()
    collection, _dot, name = str(arguments[0]).removesuffix(".yml").rpartition(".")
    if collection == COLLECTION and name in PLAYBOOKS:
        return StartedPlaybook(name)

    path = pathlib.Path(str(arguments[0]))
    folders = [path.parent, path.parent / "playbooks"] if path.name == "deploy.yml" else [path.parent]
    for folder in folders:
        if path.stem in PLAYBOOKS and all((folder / file).is_file() for file in COMPANION_FILES):
            return StartedPlaybook(path.stem, str(folder))
    return StartedPlaybook()
