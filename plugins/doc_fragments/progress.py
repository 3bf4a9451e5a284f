# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The option through which a module reports progress to its action plugin."""

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of ``progress_file``."""

    DOCUMENTATION = r"""
options:
  progress_file:
    description: File to which the module appends progress lines, on the host where the task runs. The action
      plugin sets this option; you do not need to.
    type: path
"""
