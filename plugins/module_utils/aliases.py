# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names that files of every layer speak of: types, and what modules share with action plugins."""

from __future__ import annotations

import typing as t

Object = dict[str, t.Any]  # an object of the API, or a part of one
ReadOnlyDict = t.Mapping[str, t.Any]  # the same, only read
Options = t.Mapping[str, t.Any]  # what a module was given
Log = t.Callable[[str], None]  # takes a line for people

# After the name of a file of progress: locked by whoever reads it, for as long as ansible-playbook lives.
PROGRESS_LOCK_SUFFIX = ".lock"
