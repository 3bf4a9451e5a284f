# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds variables that are set where Ansible ignores them, so that a playbook would use its defaults."""

from __future__ import annotations

import os
import pathlib
import re
import typing as t
from collections.abc import Container, Iterable, Mapping

from ansible.errors import AnsibleError
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.input_values import is_unset

ASSIGNMENT = re.compile(r"^(pc_\w+)\s*:", re.MULTILINE)
SUFFIXES = ("", ".yml", ".yaml", ".json")


def check_host_selectors_in_inventory(
    variables: Mapping[str, t.Any], early: Container[str], waves: bool
) -> list[Refused]:
    """Return an error if ``pc_hosts`` or ``pc_serial`` is set only in an inventory.

    Such a value has no effect, because Ansible reads inventory variables after it has selected the hosts.

    :param early: the variables that Ansible knows before it selects hosts: extra variables and those set on
        ``import_playbook``.
    :param waves: whether ``pc_serial`` affects this play.
    """
    errors = []
    for name in ("pc_hosts", *(["pc_serial"] if waves else [])):
        if name not in early and not is_unset(variables.get(name)):
            text = (
                f"{name} is set in an inventory, where it has no effect, because Ansible selects the hosts"
                " before it reads inventory variables."
            )
            errors.append(
                Refused("variable_unread", text, f"Set the value as an extra variable: ``-e {name}=VALUE``.")
            )
    return errors


def check_wrapped_variables(wrapped: object, unset: Container[str]) -> list[Refused]:
    """Return an error if a variables file has its settings under the key ``vars``, as a play would.

    :param wrapped: the value of the user's variable ``vars``.
    """
    ignored = [name for name in wrapped if name in unset] if isinstance(wrapped, Mapping) else []
    if not ignored:
        return []
    text = f"A variables file sets {', '.join(ignored)} under the key vars, where Ansible does not read them."
    hint = "Remove the line 'vars:' from the variables file, and unindent the variables below that line."
    return [Refused("variable_unread", text, hint)]


def check_ignored_vars_files(
    loader: t.Any,
    folders: Iterable[pathlib.Path],
    host: str,
    groups: Iterable[str],
    unset: Container[str],
) -> list[Refused]:
    """Return an error for each ``group_vars`` or ``host_vars`` file in the folders that Ansible ignored.

    Ansible reads these directories only next to the inventory and next to the file that defines the play.
    That file is inside the collection, even if the user's own playbook imports it.

    :param unset: the playbook variables that have no value.
    """
    names = [*(f"group_vars/{group}" for group in ("all", *groups)), f"host_vars/{host}"]
    places = [folder / name for folder in folders for name in names]
    errors = []
    for path in (place.with_name(place.name + suffix) for place in places for suffix in SUFFIXES):
        # Path.is_dir() raises an error in a directory that the user may not enter, such as /root.
        for file in sorted(path.rglob("*")) if os.path.isdir(path) else [path]:
            ignored = [name for name in _list_variables(loader, file) if name in unset]
            if ignored:
                text = (
                    f"{file} sets {', '.join(ignored)}, but Ansible ignores that file, because it is not"
                    " next to the inventory."
                )
                errors.append(
                    Refused(
                        "variable_unread",
                        text,
                        f"Pass the file with ``-e @{file}``, or move the file next to the inventory.",
                    )
                )
    return errors


def list_user_folders(loader: t.Any, playbooks: Iterable[str]) -> list[pathlib.Path]:
    """Return the working directory, and the folders of the started playbooks and of those they import."""
    files: list[pathlib.Path] = []
    pending = [pathlib.Path(playbook) for playbook in playbooks]
    while pending:
        file = pathlib.Path(os.path.abspath(pending.pop()))
        if file in files or not os.path.isfile(file):  # a playbook's full name is not a file
            continue
        files.append(file)
        plays = _load(loader, file)
        for play in plays if isinstance(plays, list) else ():
            pending += [file.parent / str(play[key]) for key in play if key.endswith("import_playbook")]
    return list(dict.fromkeys([pathlib.Path.cwd(), *(file.parent for file in files)]))


def _list_variables(loader: t.Any, file: pathlib.Path) -> Iterable[str]:
    """Return the names that a file sets. Invalid YAML is searched for lines that look like an assignment."""
    content = _load(loader, file)
    if isinstance(content, Mapping):
        return content
    try:
        return ASSIGNMENT.findall(file.read_text(encoding="utf-8", errors="replace"))
    except OSError:
        return []


def _load(loader: t.Any, file: pathlib.Path) -> object:
    """Return the content of a YAML, JSON or vault file, or None if the file cannot be read."""
    try:
        return loader.load_from_file(str(file)) if os.path.isfile(file) else None
    except (AnsibleError, OSError):
        return None
