# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs pc_health or pc_placement, prints its progress, and prints its screen if the task sets ``show``."""

from __future__ import annotations

import contextlib
import os
import typing as t

from ansible import constants
from ansible_collections.robustmq.placement_center.plugins.module_utils.zip_imports import (
    BYTECODE_FOLDER_VARIABLE,
    IS_ANSIBLE_TESTED,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.progress_reader import ProgressAction
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.shared_outputs import separate_outputs
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.terminal import print_line

COLOURS = {"good": constants.COLOR_OK, "bad": constants.COLOR_ERROR, "note": constants.COLOR_VERBOSE}


class ActionModule(ProgressAction):
    """The action plugin of pc_health and pc_placement."""

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """Run the module and return its result."""
        if failure := separate_outputs(self._task.action, self._task.args, task_vars or {}):
            return failure
        with self._share_bytecode_between_tasks() if IS_ANSIBLE_TESTED else contextlib.nullcontext():
            result = super().run(tmp, task_vars)
        if self._task.args.get("show"):
            for line in result.get("screen", []):
                print_line(line["text"], COLOURS.get(line["state"]))
        return result

    @contextlib.contextmanager
    def _share_bytecode_between_tasks(self) -> t.Iterator[None]:
        """Give the module a folder for its bytecode, if the module runs on the controller as the same user.

        The folder is in the private directory where Ansible caches the packaged modules. Ansible deletes that
        directory at the end of the run.
        """
        environment = self._task.environment
        if getattr(self._connection, "transport", "") == "local" and not self._connection.become:
            folder = os.path.join(constants.DEFAULT_LOCAL_TMP, "placement_center_bytecode")
            with contextlib.suppress(OSError):  # the folder exists, or the module runs without the folder
                os.mkdir(folder, 0o700)
            task_settings = environment if isinstance(environment, list) else [environment]
            self._task.environment = [*task_settings, {BYTECODE_FOLDER_VARIABLE: folder}]
        try:
            yield
        finally:
            self._task.environment = environment
