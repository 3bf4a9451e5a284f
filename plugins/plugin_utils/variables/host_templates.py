# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders the templates of ``names.yml`` for many hosts."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Mapping

from ansible_collections.robustmq.placement_center.plugins.plugin_utils.ansible_compat import remove_omitted
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.input_values import (
    TEMPLATE_START,
    WORD,
)


class CachingRenderer:
    """Renders a template once for all hosts whose input variables are equal.

    Ansible compiles a template again each time, and most hosts of an inventory differ in few variables.
    """

    def __init__(self, templar: t.Any, names: Mapping[str, t.Any]) -> None:
        """Create a renderer.

        :param names: the templates, which are the same for every host.
        """
        self._templar, self._names = templar, names
        self._inputs_by_name: dict[str, list[str]] = {}
        self._values: dict[tuple[str, str], t.Any] = {}

    def render(self, name: str, variables: dict[str, t.Any]) -> t.Any:
        """Return the value of a template for one host. The caller must not modify the value."""
        key = name, self._serialize_inputs(name, variables)
        if not key[1] or key not in self._values:
            templar = self._templar.copy_with_new_env(available_variables=variables)
            self._values[key] = remove_omitted(templar.template(self._names[name]))
        return self._values[key]

    def _serialize_inputs(self, name: str, variables: Mapping[str, t.Any]) -> str:
        """Return the template's input variables as text; empty if one is a template or is encrypted."""
        if name not in self._inputs_by_name:
            words, pending = set(), {name}
            while pending:
                words.add(word := pending.pop())
                pending |= set(WORD.findall(str(self._names.get(word, "")))) - words
            self._inputs_by_name[name] = sorted(words - self._names.keys())
        try:
            text = json.dumps(
                {word: variables[word] for word in self._inputs_by_name[name] if word in variables}
            )
        except (TypeError, ValueError):
            return ""
        return "" if TEMPLATE_START.search(text) else text
