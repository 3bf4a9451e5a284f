# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Make the collection importable by its Ansible name, and let `make test-all` resume an interrupted run."""

import os
import sys

from tests.support.resume import pytest_configure

__all__ = ["pytest_configure"]

sys.path[:0] = filter(None, os.environ.get("ANSIBLE_COLLECTIONS_PATH", "").split(os.pathsep))
