# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Require the docstring of every field test to link to the public report of the problem."""

from __future__ import annotations

import pytest


def pytest_itemcollected(item: pytest.Item) -> None:
    documented = getattr(item, "function", None)
    if "https://" not in (getattr(documented, "__doc__", None) or ""):
        raise pytest.UsageError(f"{item.nodeid}: its docstring does not link to a public report")
