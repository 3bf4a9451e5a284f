# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts variable values from YAML, ``-e key=value``, an inventory or an AWX survey. Pure.

An empty string and null mean unset.
"""

from __future__ import annotations

import re
import typing as t

import yaml
from ansible.module_utils.parsing.convert_bool import boolean
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.ansible_compat import (
    is_encrypted,
    is_omit_placeholder,
)

NUMBER_TAGS = ("tag:yaml.org,2002:int", "tag:yaml.org,2002:float")
TIMESTAMP_TAG = "tag:yaml.org,2002:timestamp"
PLAIN_SCALAR = re.compile(r"[\w.+:-]+")
TEMPLATE_START = re.compile(r"\{[{%#]")
WORD = re.compile(r"(?<![\w.])\w+")  # may be a variable; after a dot, a word is a filter, module or key


def convert_to_string_or_bool(value: t.Any, otherwise: t.Any = "") -> t.Any:
    """Convert a variable to a boolean or to a string without surrounding whitespace.

    The result is a boolean if the default, ``otherwise``, is a boolean.

    :param otherwise: the default, which is returned if the value is null or blank.
    :raises ValueError: the value cannot be converted.
    """
    value = str(value) if is_encrypted(value) else value
    if is_unset(value):
        return otherwise
    if isinstance(otherwise, bool):
        try:
            return boolean(value)
        except TypeError:
            raise ValueError(f"{value!r} is not a boolean. Use true or false.") from None
    reject_boolean(value)
    return str(value).strip()


def parse_list_or_dict(value: t.Any, otherwise: t.Any = "") -> t.Any:
    """Parse a string that contains a YAML or JSON list or dictionary.

    Any other string is split at commas if ``otherwise`` is a list. All remaining values are returned
    unchanged.

    :param otherwise: the default, which is returned if the value is null or blank.
    :raises ValueError: the value is a boolean.
    """
    value = str(value) if is_encrypted(value) else value
    if is_unset(value):
        return otherwise
    reject_boolean(value)
    if not isinstance(value, str):
        return value
    try:
        found = _LosslessLoader(value).get_single_data()
    except (yaml.YAMLError, ValueError):
        found = None
    if isinstance(found, (list, dict)):
        return found
    if isinstance(otherwise, list):
        return [item.strip() for item in value.split(",") if item.strip()]
    return value


def is_unset(value: object) -> bool:
    """Return whether the value is null, blank or ``omit``. An unanswered AWX survey question is blank."""
    return value is None or is_omit_placeholder(value) or (isinstance(value, str) and not value.strip())


def reject_boolean(value: object) -> None:
    """Raise ValueError if the value is a boolean.

    YAML reads an unquoted ``no`` or ``off`` as false, which could be mistaken for an unset value.
    """
    if isinstance(value, bool):
        word = str(value).lower()
        raise ValueError(
            f"The boolean {word} is not a valid value here. YAML reads no, off, yes and on as booleans,"
            " so put these words in quotes."
        )


def is_changed_by_yaml(line: str, column: int, value: object) -> bool:
    """Return whether YAML parsing altered the number or date that starts at ``column`` of ``line``.

    For example, YAML reads 0640 as 416, 1.10 as 1.1 and 22:30 as 1350.

    :param value: the parsed value.
    """
    found = PLAIN_SCALAR.match(line, column)
    if found is None or found[0] == str(value):
        return False
    try:
        return bool(yaml.safe_load(found[0]) == value)  # False: the value comes from elsewhere
    except (yaml.YAMLError, ValueError):
        return False


class _LosslessLoader(yaml.SafeLoader):
    """A YAML loader that keeps a date or number as a string if parsing would change its spelling."""

    def construct_number(self, node: t.Any) -> t.Any:
        """Return the parsed number, or the original text if the number would be spelled differently."""
        number = yaml.SafeLoader.yaml_constructors[node.tag](self, node)
        return number if str(number) == node.value else node.value

    def construct_text(self, node: t.Any) -> str:
        """Return the node's text without converting it."""
        return str(node.value)


for _tag in NUMBER_TAGS:
    _LosslessLoader.add_constructor(_tag, _LosslessLoader.construct_number)
_LosslessLoader.add_constructor(TIMESTAMP_TAG, _LosslessLoader.construct_text)
