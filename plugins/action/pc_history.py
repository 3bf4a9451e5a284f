# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a module that reports only long waits, and prints its table if the task sets ``show``.

meta/runtime.yml also routes the other modules of that kind to this plugin.
"""

from __future__ import annotations

import typing as t

from ansible.plugins.action import normal
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.launch import (
    module_start,
    progress_reader,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import terminal
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.shared_outputs import (
    separate_outputs,
)


class ActionModule(module_start.LaunchingAction, normal.ActionModule):
    """The action plugin for modules that report only long waits. It supports ``async`` tasks."""

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """Run the module and return its result."""
        if failure := separate_outputs(self._task.action, self._task.args, task_vars or {}):
            return failure
        task_vars = self.use_controller(task_vars)
        with progress_reader.print_wait_reminders(self):
            result: dict[str, t.Any] = super().run(tmp, task_vars)
        if self._task.args.get("show"):
            for line in result.get("table", []):
                terminal.print_line(line)
        if terminal.is_followed_by_summary(self._task, task_vars):
            return terminal.shorten_failure_output(
                self._task, result, task_vars.get("inventory_hostname", "")
            )
        return result
