# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of RobustMQ 0.4, or of the reference member in that shape."""

from tests.integration.log_hold.conftest import members

__all__ = ["members"]
