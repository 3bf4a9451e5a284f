# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Let `make test-all` resume an interrupted run."""

from tests.support.resume import pytest_configure

__all__ = ["pytest_configure"]
