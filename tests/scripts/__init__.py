# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Programs that use the tests' helpers: the demo, runs on real servers, diagnostics and fixtures."""

import os
import sys

# Some of the tests' helpers import the collection by the name that Ansible gives it.
sys.path[:0] = filter(None, os.environ.get("ANSIBLE_COLLECTIONS_PATH", "").split(os.pathsep))
