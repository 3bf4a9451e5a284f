# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures of the tests that replace the testbed's cluster with an older Kubernetes."""

from __future__ import annotations

import contextlib

import pytest

from tests.integration.conftest import cluster, pytest_runtest_makereport

__all__ = ["cluster", "pytest_runtest_makereport"]


@pytest.fixture
def step(record_property):
    """Return a context manager that records a step's outcome for the table of `make kubernetes`."""

    @contextlib.contextmanager
    def record(name):
        record_property(name, "FAILED")
        yield
        record_property(name, "passed")

    return record
