# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the time from a host's first task to its summary.

Ansible runs each task in its own process, so the start time is kept in Ansible's temporary folder. Modules
cannot measure the time: a run has several, and can fail before the first.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import pathlib
import time
import typing as t
from collections.abc import Mapping

from ansible import constants
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.ansible_compat import (
    IS_ANSIBLE_TESTED,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import terminal
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.commands import COLLECTION


def start(task_vars: Mapping[str, t.Any]) -> None:
    """Start the host's timer from zero."""
    with contextlib.suppress(OSError):  # a full disk must not stop an operation
        _locate_file(task_vars).write_text(str(time.monotonic()), encoding="ascii")


def start_with_role(task: t.Any, task_vars: Mapping[str, t.Any]) -> None:
    """Start the host's timer unless it is running, if the task's role will print a summary."""
    if IS_ANSIBLE_TESTED:
        has_summary = terminal.is_followed_by_summary(task, task_vars)
    else:
        has_summary = task_vars.get("ansible_collection_name") == COLLECTION
    if has_summary and not _locate_file(task_vars).exists():
        start(task_vars)


def stop(task_vars: Mapping[str, t.Any]) -> float:
    """Return the seconds since the host's timer started, or 0 if no task has started it.

    In a role that another role has included, the timer keeps running for the outer role's summary.
    """
    path, seconds = _locate_file(task_vars), 0.0
    with contextlib.suppress(OSError, ValueError):
        seconds = time.monotonic() - float(path.read_text(encoding="ascii"))
        if not terminal.is_in_included_role(task_vars):
            path.unlink()
    return seconds


def _locate_file(task_vars: Mapping[str, t.Any]) -> pathlib.Path:
    """Return the host's file. Runs that one process has forked share the folder, so the name has the PID."""
    host = hashlib.sha256(ascii(str(task_vars.get("inventory_hostname"))).encode()).hexdigest()
    return pathlib.Path(constants.DEFAULT_LOCAL_TMP, f"pc-started-{os.getppid()}-{host}")
