# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a module and prints its progress.

meta/runtime.yml routes every module that reports progress to this plugin. The plugin is named after one of
those modules, because an action plugin without a module of the same name would have no documentation.
"""

from __future__ import annotations

from ansible_collections.robustmq.placement_center.plugins.plugin_utils.launch.progress_reader import (
    ProgressAction,
)


class ActionModule(ProgressAction):
    """The action plugin for modules that print progress lines while they run."""
