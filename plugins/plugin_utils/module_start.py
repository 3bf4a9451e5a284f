# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepares the start of a module from its action plugin: environment variables and shared bytecode."""

from __future__ import annotations

import contextlib
import gc
import os
import typing as t

from ansible import constants
from ansible.plugins.action import ActionBase
from ansible_collections.robustmq.placement_center.plugins.module_utils.zip_imports import (
    BYTECODE_FOLDER_VARIABLE,
    IS_ANSIBLE_TESTED,
)


def is_local(action: ActionBase) -> bool:
    """Return whether the task's module runs on the controller."""
    return getattr(action._connection, "transport", "") == "local"


@contextlib.contextmanager
def set_environment_variable(action: ActionBase, name: str, value: str) -> t.Iterator[None]:
    """Set an environment variable for a module that starts during the block."""
    task = action._task
    environment = task.environment
    settings = environment if isinstance(environment, list) else [environment]
    task.environment = [*settings, {name: value}]
    try:
        yield
    finally:
        task.environment = environment


@contextlib.contextmanager
def speed_up(action: ActionBase) -> t.Iterator[None]:
    """Shorten the packaging and the imports of a module that starts during the block."""
    gc.disable()  # while Ansible packages a module, it creates many objects and almost no cycles
    try:
        with _share_bytecode_between_tasks(action):
            yield
    finally:
        gc.enable()


def _share_bytecode_between_tasks(action: ActionBase) -> contextlib.AbstractContextManager[None]:
    """Give the module a folder for its bytecode, if the module runs on the controller as the same user.

    The folder is in the private directory where Ansible caches the packaged modules. Ansible deletes that
    directory at the end of the run, which an ``async`` task can outlive.
    """
    if not IS_ANSIBLE_TESTED or not is_local(action) or action._connection.become or action._task.async_val:
        return contextlib.nullcontext()
    folder = os.path.join(constants.DEFAULT_LOCAL_TMP, "placement_center_bytecode")
    with contextlib.suppress(OSError):  # the folder exists, or the module runs without the folder
        os.mkdir(folder, 0o700)
    return set_environment_variable(action, BYTECODE_FOLDER_VARIABLE, folder)
