# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The option that sets how much of a member's volume must be free."""

from __future__ import annotations


class ModuleDocFragment:
    """The main section is for updates, which skip the check by default. ``CHECKED`` is for health checks."""

    DOCUMENTATION = r"""
options:
  min_free_percent:
    description: Minimum free space on every member's volume, in percent. V(0) skips the check, so no
      permission to read node statistics is needed.
    type: int
    default: 0
"""

    CHECKED = r"""
options:
  min_free_percent:
    description:
      - Minimum free space on every member's volume, in percent of both bytes and inodes. A volume whose free
        space is unknown fails the check.
      - If unset, the minimum is 10 percent.
      - Reading the free space needs access to C(nodes/proxy), a powerful permission that you may prefer not
        to grant. If this option is unset and the account lacks that permission, the module only returns a
        warning.
      - V(0) skips the check.
    type: int
"""
