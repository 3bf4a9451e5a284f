# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs pc_schedule with an archive of the collection, whose files only the controller has."""

from __future__ import annotations

import contextlib
import typing as t

from ansible_collections.robustmq.placement_center.plugins.action import pc_history
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.schedule.collection_parts import (
    ARCHIVE_FILE_VARIABLE,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.launch import (
    collection_archive,
    module_start,
)


class ActionModule(pc_history.ActionModule):
    """The action plugin of pc_schedule."""

    def _execute_module(self, *, task_vars: dict[str, t.Any] | None, **options: t.Any) -> dict[str, t.Any]:
        """Put the archive into the task's temporary folder, and run the module."""
        path, shell = "", self._connection._shell
        if self._task.args.get("schedules"):
            with contextlib.suppress(ImportError):  # the module reports that kubernetes.core is missing
                folder = shell.tmpdir or self._make_tmp_path()
                path = shell.join_path(folder, "collection.tar.gz")
                self._transfer_data(path, collection_archive.build_archive())
                self._fixup_perms2((folder, path), execute=False)
        with module_start.set_environment_variable(self, ARCHIVE_FILE_VARIABLE, path):
            return super()._execute_module(task_vars=task_vars, **options)
