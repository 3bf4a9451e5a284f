# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds variables that are set where Ansible ignores them, so that a playbook would use its defaults."""

from __future__ import annotations

import os
import pathlib
import re
import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.input_values import is_unset

ASSIGNMENT = re.compile(r"^(pc_\w+)\s*:", re.MULTILINE)
SUFFIXES = ("", ".yml", ".yaml", ".json")


def check_host_selectors_in_inventory(
    variables: t.Mapping[str, t.Any], early: t.Container[str], waves: bool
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


def check_wrapped_variables(wrapped: object, unset: t.Container[str]) -> list[Refused]:
    """Return an error if a variables file has its settings under the key ``vars``, as a play would.

    :param wrapped: the value of the user's variable ``vars``.
    """
    ignored = [name for name in wrapped if name in unset] if isinstance(wrapped, t.Mapping) else []
    if not ignored:
        return []
    text = f"A variables file sets {', '.join(ignored)} under the key vars, where Ansible does not read them."
    hint = "Remove the line 'vars:' from the variables file, and unindent the variables below that line."
    return [Refused("variable_unread", text, hint)]


def check_ignored_vars_files(
    folder: pathlib.Path, host: str, groups: t.Iterable[str], unset: t.Container[str]
) -> list[Refused]:
    """Return an error for each ``group_vars`` or ``host_vars`` file in ``folder`` that Ansible ignored.

    Ansible reads these directories only next to the inventory and next to the playbook. The playbooks are
    inside the installed collection, so Ansible does not look in the user's working directory.

    :param unset: the playbook variables that have no value.
    """
    places = [folder / "group_vars" / group for group in ("all", *groups)] + [folder / "host_vars" / host]
    errors = []
    for path in (place.with_name(place.name + suffix) for place in places for suffix in SUFFIXES):
        # Path.is_dir() raises an error in a directory that the user may not enter, such as /root.
        for file in sorted(path.rglob("*")) if os.path.isdir(path) else [path]:
            names = ASSIGNMENT.findall(_read_text(file))
            ignored = [name for name in names if name in unset]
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


def _read_text(file: pathlib.Path) -> str:
    try:
        return file.read_text(encoding="utf-8", errors="replace")
    except OSError:
        return ""  # a directory or an unreadable file
