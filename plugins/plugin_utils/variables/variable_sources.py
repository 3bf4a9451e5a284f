# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds where a variable is defined, and how the user wrote its value there."""

from __future__ import annotations

import functools
import re
import typing as t
from collections.abc import Mapping

from ansible.errors import AnsibleError
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import leading_zeros
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.checks import STRING_MAPS
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.input_values import (
    is_changed_by_yaml,
)

try:
    from ansible._internal._datatag._tags import Origin
except ImportError:  # before ansible-core 2.19, only strings and containers know their position
    Origin = None

KEY = re.compile(r".*?: +")


class Source(t.NamedTuple):
    """Where a value is defined, and the text from there to the end of the line. Empty means unknown."""

    location: str = ""
    text: str = ""
    is_encrypted: bool = False  # the text is from a vault file, and no message may show it


def find_source(loader: t.Any, key: object, value: object) -> Source:
    """Return the source of a value.

    :param key: the value's key, as Ansible has parsed it. It locates a value that has no position itself.
    """
    for item in (value, key):
        path, line_number, column = _find_position(item)
        if not path:
            continue
        if not (line_number and column):
            return Source(f"{path}:{line_number}" if line_number else path)
        lines, is_encrypted = _read_lines(loader, path)
        line = "".join(lines[line_number - 1 : line_number])
        if item is key and (match := KEY.match(line, column - 1)):
            column = match.end() + 1
        return Source(f"{path}:{line_number}:{column}", line[column - 1 :], is_encrypted)
    return Source()


def use_defining_keys(
    given: dict[str, t.Any], task: t.Any, variables: Mapping[str, t.Any]
) -> dict[str, t.Any]:
    """Return a role's variables with the keys of the definitions that have set them.

    Before ansible-core 2.19, only its key locates a number. Merged variables keep the key of the default.
    """
    if Origin is not None:
        return given
    definitions = (
        variables["hostvars"].raw_get(variables["inventory_hostname"]),
        task.get_play().get_vars(),
        task.get_vars(),
        *(role.get_role_params() for role in task.get_dep_chain() or ()),
    )
    keys = {
        key: key
        for each in definitions
        for key in each
        if key in given and _is_same_number(each[key], given[key])
    }
    return {keys.get(name, name): value for name, value in given.items()}


def _is_same_number(one: object, other: object) -> bool:
    """Return whether both values are the same integer. Comparing other values could decrypt a secret."""
    return isinstance(one, int) and isinstance(other, int) and one == other


def _find_position(item: object) -> tuple[str | None, int | None, int | None]:
    """Return the file, line and column that Ansible has recorded for a parsed item."""
    if Origin is None:
        return getattr(item, "ansible_pos", (None, None, None))
    origin = Origin.get_tag(item)
    if origin is None or origin == Origin.UNKNOWN:
        return None, None, None
    return origin.path or origin.description, origin.line_num, origin.col_num


@functools.cache
def _read_lines(loader: t.Any, path: str) -> tuple[list[str], bool]:
    """Return the decrypted lines of a file, and whether it is a vault file. An unreadable file has none."""
    if not loader.is_file(path):  # reading a pipe again could block
        return [], False
    try:
        content, is_plain = loader._get_file_contents(path)
    except AnsibleError:
        return [], False
    return content.decode("utf-8-sig", errors="replace").split("\n"), not is_plain


def check_numbers_altered_by_yaml(loader: t.Any, given: Mapping[str, t.Any]) -> list[Refused]:
    """Return an error for each unquoted value in a file that YAML has read differently than it looks.

    That is any octal number. In a dictionary of strings, such as ``pc_env``, it is also 1.10 read as 1.1, and
    the error does not show the value.
    """
    found = []
    for name in sorted(given):
        for path, key, value in leading_zeros.iter_leaves(name, given[name]):
            if isinstance(value, (str, bool)):
                continue
            source = find_source(loader, key, value)
            if name not in STRING_MAPS:
                label = f"{path} ({source.location})"
                found += leading_zeros.check_number(label, source.text, value, source.is_encrypted)
            elif path != name and is_changed_by_yaml(source.text, 0, value):
                text = (
                    f"YAML reads the unquoted value of {path} ({source.location}) as a number or date,"
                    " which changes its text."
                )
                found.append(Refused("bad_input", text, "Put the value in quotes."))
    return found
