# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
import contextlib

import pytest

from .fake_members import run_server, set_status


@pytest.fixture
def servers():
    """Yield three HTTP servers by member id."""
    with contextlib.ExitStack() as stack:
        members = {node: stack.enter_context(run_server()) for node in (1, 2, 3)}
        for node in members:
            set_status(members, node)
        yield members
