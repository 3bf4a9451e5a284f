# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs pc_health or pc_placement, prints its progress, and prints its screen if the task sets ``show``."""

from __future__ import annotations

import typing as t

from ansible import constants
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.launch.progress_reader import (
    ProgressAction,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.terminal import print_line
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.shared_outputs import (
    separate_outputs,
)

COLOURS = {"good": constants.COLOR_OK, "bad": constants.COLOR_ERROR, "note": constants.COLOR_VERBOSE}


class ActionModule(ProgressAction):
    """The action plugin of pc_health and pc_placement."""

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """Run the module and return its result."""
        if failure := separate_outputs(self._task.action, self._task.args, task_vars or {}):
            return failure
        result = super().run(tmp, task_vars)
        if self._task.args.get("show"):
            for line in result.get("screen", []):
                print_line(line["text"], COLOURS.get(line["state"]))
        return result
