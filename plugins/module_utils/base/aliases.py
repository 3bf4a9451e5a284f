# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Type aliases that all packages use, and a constant that modules share with the action plugins."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Mapping

Object = dict[str, t.Any]  # a Kubernetes API object, or a part of one
ReadOnlyDict = Mapping[str, t.Any]  # an Object that the function does not modify
Options = Mapping[str, t.Any]  # a dictionary that the user has given, or its argument spec
Log = Callable[[str], None]  # writes one progress line

# The progress file's path plus this suffix is a lock file. The reader locks it while ansible-playbook runs.
PROGRESS_LOCK_SUFFIX = ".lock"
# The environment variable that names the progress file of a module without the option ``progress_file``.
PROGRESS_FILE_VARIABLE = "PLACEMENT_CENTER_PROGRESS_FILE"
