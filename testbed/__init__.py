# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""A Kubernetes cluster for this project's tests, run as plain processes on a Debian host."""

import sys

# Checked here, because an older Python cannot import the other files.
_OLDEST_PYTHON = (3, 11)
if sys.version_info < _OLDEST_PYTHON:
    sys.exit("testbed: Python 3.11 or newer is needed. Add PYTHON=PATH to the make command to select one.")
