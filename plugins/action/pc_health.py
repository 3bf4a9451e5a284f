# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the module, reads its progress aloud while it works, and shows its screen where that was asked. No
decision, no API call.
"""

from __future__ import annotations

import typing as t

from ansible import constants
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.progress_reader import ReadAloud
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.terminal import print_line

COLOURS = {"good": constants.COLOR_OK, "bad": constants.COLOR_ERROR, "note": constants.COLOR_VERBOSE}


class ActionModule(ReadAloud):
    """pc_health, with its waiting told line by line."""

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """The module's result, shown."""
        result = super().run(tmp, task_vars)
        if self._task.args.get("show"):
            for line in result.get("screen", []):
                print_line(line["text"], COLOURS.get(line["state"]))
        return result
