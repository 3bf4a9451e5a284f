# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster of RobustMQ 0.4 with its default probes."""

from tests.integration.broker.conftest import _use_default_probes, members

__all__ = ["_use_default_probes", "members"]
