# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
"""The filter that parses a string into a list or a dictionary."""

from __future__ import annotations

DOCUMENTATION = r"""
name: structured
short_description: Parse a string into a list or a dictionary
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - Parses a string that contains a YAML or JSON list or dictionary. C(-e key=value), INI inventories and AWX
    surveys supply only strings. Only YAML files and C(-e) with JSON supply structured values.
  - A number or date that YAML would change, such as V(0640) or V(1.10), stays a string.
  - Any other string is split at commas if O(otherwise) is a list, and is returned unchanged if not.
  - V(true) and V(false) are an error.
positional: otherwise
options:
  _input:
    description: The value to parse.
    type: raw
    required: true
  otherwise:
    description: The result if the value is an empty string or null.
    type: raw
    default: ""
"""

EXAMPLES = r"""
- name: Show the tolerations that a survey asked for
  ansible.builtin.debug:
    msg: "{{ '[{key: dedicated, operator: Exists}]' | robustmq.placement_center.structured }}"
"""

RETURN = r"""
_value:
  description: The list or dictionary, or the unchanged input.
  type: raw
"""

import typing as t
from collections.abc import Callable

from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import input_values


class FilterModule:
    """Registers the ``structured`` filter with Ansible."""

    def filters(self) -> dict[str, Callable[..., t.Any]]:
        """Return a mapping from the filter name ``structured`` to its function."""
        return {"structured": input_values.parse_list_or_dict}
