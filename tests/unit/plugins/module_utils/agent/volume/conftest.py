# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
import pytest

from .world import create_world


@pytest.fixture
def world(tmp_path):
    with create_world(tmp_path) as created:
        yield created
