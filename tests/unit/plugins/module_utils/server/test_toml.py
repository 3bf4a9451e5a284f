# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rendering TOML and parsing it back."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import toml
from hypothesis import given
from hypothesis import strategies as st

TEXT = st.text(st.characters(exclude_categories=["Cs"]), max_size=20)
SCALARS = (
    st.booleans() | st.integers(-(2**63), 2**63 - 1) | st.floats(allow_nan=False, allow_infinity=False) | TEXT
)
KEYS = st.text(st.characters(exclude_categories=["Cs"]), min_size=1, max_size=8)
TABLES = st.recursive(
    st.dictionaries(KEYS, SCALARS | st.lists(SCALARS, max_size=3), max_size=4),
    lambda inner: st.dictionaries(KEYS, SCALARS | inner, max_size=4),
    max_leaves=12,
)


@given(TABLES)
def test_any_rendered_toml_table_parses_to_the_same_table(table: dict[str, t.Any]) -> None:
    assert toml.parse(toml.render(table)) == table


def test_toml_table_of_peers_is_rendered_inline() -> None:
    assert toml.render({"node": {"nodes": {"1": "a:1"}}}) == '[node]\nnodes = { 1 = "a:1" }\n'


def test_rendering_none_as_toml_raises_type_error() -> None:
    with pytest.raises(TypeError):
        toml.render({"a": None})
