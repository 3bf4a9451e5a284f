# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
"""The filter that gives a role the same value that a module would use."""

from __future__ import annotations

DOCUMENTATION = r"""
name: canonical
short_description: Convert the value of an option to its canonical spelling
version_added: "0.2.0"
author: The robustmq.placement_center developers (!UNKNOWN)
description:
  - The modules accept several spellings of a value, such as V(5m) for 300 seconds and V(JSON) for V(json).
    The roles use this filter where they compare such a value themselves.
  - A value that has no meaning for the option, or more than one, is an error. An empty string and null mean
    unset, and are returned unchanged.
positional: option
options:
  _input:
    description: The value to convert.
    type: raw
    required: true
  option:
    description: The name of a role variable without the role's prefix, such as V(step_timeout).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Convert a duration to seconds
  ansible.builtin.debug:
    msg: "{{ '5m' | robustmq.placement_center.canonical('step_timeout') }}"
"""

RETURN = r"""
_value:
  description: The value in its canonical spelling.
  type: raw
"""

import typing as t
from collections.abc import Callable, Mapping, Sequence

from ansible.errors import AnsibleFilterError
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import strip_backticks
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.option_spelling import (
    normalize_option,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.ansible_compat import (
    decrypt,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.input_values import is_unset


def convert_to_canonical(value: t.Any, option: str) -> t.Any:
    """Return the value in its canonical spelling, or unchanged if it is unset."""
    if not isinstance(value, (str, int, float, Sequence, Mapping)):  # null, or Ansible's omit
        return value
    try:
        return value if is_unset(value) else normalize_option(option, decrypt(value))
    except BadInput as exc:
        raise AnsibleFilterError(strip_backticks(exc.full_message)) from None


class FilterModule:
    """Registers the ``canonical`` filter with Ansible."""

    def filters(self) -> dict[str, Callable[..., t.Any]]:
        """Return a mapping from the filter name ``canonical`` to its function."""
        return {"canonical": convert_to_canonical}
