# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
"""The filter that converts a variable to a string or a boolean."""

from __future__ import annotations

DOCUMENTATION = r"""
name: given
short_description: Convert a variable to a string or a boolean, with a default
version_added: "0.1.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - An empty string, such as an unanswered AWX survey question, and null mean unset. Zero and V(false) are
    values.
  - If O(otherwise) is a boolean, the result is a boolean. An unrecognized value is an error, whereas
    Ansible's C(bool) filter treats it as V(false).
  - In all other cases the result is a string without surrounding whitespace, and a boolean input is an error.
    YAML reads an unquoted V(no) as a boolean.
positional: otherwise
options:
  _input:
    description: The value to convert.
    type: raw
    required: true
  otherwise:
    description: The result if the value is unset.
    type: raw
    default: ""
"""

EXAMPLES = r"""
- name: Convert a survey answer to a boolean
  ansible.builtin.debug:
    msg: "{{ 'y' | robustmq.placement_center.given(false) }}"
"""

RETURN = r"""
_value:
  description: The converted value.
  type: raw
"""

import typing as t
from collections.abc import Callable

from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import input_values


class FilterModule:
    """Registers the ``given`` filter with Ansible."""

    def filters(self) -> dict[str, Callable[..., t.Any]]:
        """Return a mapping from the filter name ``given`` to its function."""
        return {"given": input_values.convert_to_string_or_bool}
