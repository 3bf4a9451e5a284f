# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures for the tests of the API server connection."""

from __future__ import annotations

import types

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import transport


@pytest.fixture(autouse=True)
def _short_retry_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    """Fix the jitter at a small value, so that ten retries take a tenth of a second and not over one."""
    monkeypatch.setattr(transport, "random", types.SimpleNamespace(uniform=lambda _low, _high: 0.05))
