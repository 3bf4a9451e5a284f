# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints a module's progress while the module runs.

Ansible shows nothing of a module until it ends. The module therefore appends lines to a file, and this action
plugin prints each line as it arrives, in a terminal and in AWX. A module that runs on another host has no
live progress. Splitting a wait into several tasks would cost a process start each time, and would interrupt
the check that the cluster stays healthy.

Ansible runs each task in its own session, so a module outlives a killed ansible-playbook. The module would
continue unnoticed and block the next run. To prevent that, the plugin locks a second file for as long as
ansible-playbook runs, and the module checks that lock.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import tempfile
import threading
import typing as t
from collections.abc import Iterator, Mapping

from ansible.plugins.action import ActionBase
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.aliases import (
    PROGRESS_FILE_VARIABLE,
    PROGRESS_LOCK_SUFFIX,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.redact import Redactor
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.launch import module_start
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import terminal


class ProgressAction(module_start.LaunchingAction):
    """An action plugin that runs the task's module and prints the lines of its ``progress_file``."""

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """Run the module with a progress file and return its result."""
        task_vars = self.use_controller(task_vars)
        result: dict[str, t.Any] = super().run(tmp, task_vars)
        with _print_progress_file() as path:
            args = {**self._task.args, **({"progress_file": path} if module_start.is_local(self) else {})}
            result.update(self._execute_module(module_args=args, task_vars=task_vars))
        if _has_secret_variable(result.get("template") or {}):
            # The next task needs the value, so the result is hidden from verbose output instead of redacted.
            result["_ansible_verbose_override"] = True
        if terminal.is_followed_by_summary(self._task, task_vars):
            return terminal.shorten_failure_output(
                self._task, result, task_vars.get("inventory_hostname", "")
            )
        return result


def _has_secret_variable(template: Mapping[str, t.Any]) -> bool:
    """Return whether a pod template has an environment variable that looks like a secret."""
    variables = [container.get("env") for container in template.get("spec", {}).get("containers", ())]
    return bool(Redactor().redact_object(variables) != variables)


@contextlib.contextmanager
def print_wait_reminders(action: ActionBase) -> Iterator[None]:
    """Print the progress of a module during the block, without using the option ``progress_file``."""
    task = action._task
    if task.async_val or task.no_log or not module_start.is_local(action):
        yield
        return
    with (
        _print_progress_file() as path,
        module_start.set_environment_variable(action, PROGRESS_FILE_VARIABLE, path),
    ):
        yield


@contextlib.contextmanager
def _print_progress_file() -> Iterator[str]:
    """Yield the path of a new progress file, and print its lines until the block ends."""
    with tempfile.TemporaryDirectory(prefix="pc-progress-") as folder:
        path, ended = os.path.join(folder, "lines"), threading.Event()
        reader = threading.Thread(target=_follow_progress_file, args=(path, ended, os.getppid()), daemon=True)
        reader.start()
        try:
            yield path
        finally:
            ended.set()
            reader.join()


def _follow_progress_file(path: str, ended: threading.Event, playbook_pid: int) -> None:
    """Print each complete line of the growing file until the module ends or ansible-playbook exits."""
    offset, rest = 0, ""
    with open(f"{path}{PROGRESS_LOCK_SUFFIX}", "wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        while os.getppid() == playbook_pid:
            is_last_read = ended.wait(0.2)

            if os.path.exists(path):
                with open(path, encoding="utf-8") as file:
                    file.seek(offset)
                    rest += file.read()
                    offset = file.tell()
                *lines, rest = rest.split("\n")
                for line in lines:
                    with contextlib.suppress(OSError):  # the main process has exited
                        terminal.print_line(f"  {line}")

            if is_last_read:
                return
