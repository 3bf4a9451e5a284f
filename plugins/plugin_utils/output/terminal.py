# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controls what Ansible prints for this collection's tasks.

That needs internals of ansible-core. A version that is newer than the tested ones prints its usual output.
"""

from __future__ import annotations

import io
import os
import sys
import typing as t
from collections.abc import Iterable, Mapping

from ansible import constants
from ansible.utils.color import stringc
from ansible.utils.display import Display
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import strip_backticks
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.redact import sanitize_line
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.ansible_compat import (
    IS_ANSIBLE_TESTED,
    require_supported_versions,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import run_summary
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.commands import COLLECTION

try:  # These classes are internal to ansible-core. Without them, Ansible prints failures in its usual way.
    from ansible.module_utils._internal._messages import ErrorSummary, Event
except ImportError:
    ErrorSummary = Event = None

JSON_CALLBACKS = ("json", "jsonl")
COLORS = {"Error": constants.COLOR_ERROR, "Also": constants.COLOR_ERROR, "Warning": constants.COLOR_WARN}


def get_stdout_callback() -> str:
    """Return the name of Ansible's stdout callback plugin, without the collection prefix."""
    return str(constants.DEFAULT_STDOUT_CALLBACK).rpartition(".")[2]


def print_line(line: str, color: str | None = None) -> None:
    """Print one line. It goes to stderr if a callback writes JSON to stdout."""
    text = sanitize_line(strip_backticks(line))
    _display(text, color)


def print_document(text: str) -> None:
    """Print JSON unchanged and without colour. The caller must have sanitized the values."""
    _display(text)


def print_summary(subject: str, rows: Iterable[run_summary.SummaryRow]) -> None:
    """Print a summary in one call, so that the summaries of several hosts do not mix."""
    lines = [sanitize_line(f"Summary of {subject}")]
    for row in rows:
        line = strip_backticks(run_summary.format_row(row))
        lines.append(stringc(line, COLORS[row.label]) if row.label in COLORS else line)
    _display("\n".join(lines))


def _display(text: str, color: str | None = None) -> None:
    """Hand the text to Ansible's main process, which prints it. Any thread of a task may call this function.

    ``Display.display`` does the same, but a callback plugin can wrap it and write to stdout first, as that of
    ansible-runner does. Ansible forks a task's process while it holds the lock of stdout, and never releases
    the lock there. A second thread that writes to stdout would therefore wait forever.
    """
    options = {"color": color, "stderr": get_stdout_callback() in JSON_CALLBACKS}
    if IS_ANSIBLE_TESTED and (queue := Display()._final_q):
        queue.send_display("display", text, **options)
    else:
        Display().display(text, **options)


def is_followed_by_summary(task: t.Any, task_vars: Mapping[str, t.Any]) -> bool:
    """Return whether a role of this collection will print the task's failure in its summary."""
    if not IS_ANSIBLE_TESTED:
        return False
    if task._role is None or not task._role.get_name().startswith(f"{COLLECTION}."):
        return False
    return runs_main_tasks(task._role) or is_in_included_role(task_vars)


def runs_main_tasks(role: t.Any) -> bool:
    """Return whether the role was loaded without ``tasks_from``. An untested ansible-core counts as yes."""
    return not IS_ANSIBLE_TESTED or role._from_files.get("tasks") in (None, "main", "main.yml")


def is_in_included_role(task_vars: Mapping[str, t.Any]) -> bool:
    """Return whether a role of this collection has included the task's role."""
    return any(name.startswith(f"{COLLECTION}.") for name in task_vars.get("ansible_parent_role_names") or ())


def shorten_failure_output(task: t.Any, result: dict[str, t.Any], host: str) -> dict[str, t.Any]:
    """Return a failed task result, changed so that Ansible prints only a short notice for it.

    The role's final summary shows the full message. Ansible's default callback would print it twice more, as
    an ``[ERROR]`` line and as a dump of the result, and has no setting to turn off either.

    Ansible takes the ``[ERROR]`` line from ``exception``, so this function puts the notice there. Ansible
    omits the dump for a loop that has ``results``, so this function marks the task as a loop. The dump stays
    if the environment asks for results as JSON, because a script probably reads it.

    No other key changes, so ``register``, ``rescue`` and other callbacks get the full result. With ``-v``, a
    JSON or JUnit callback, ``ignore_errors``, ``failed_when`` or ``any_errors_fatal``, the result is returned
    unchanged.
    """
    if not IS_ANSIBLE_TESTED or ErrorSummary is None:
        return result
    is_expected_failure = result.get("failed") and result.get("reason")
    if not is_expected_failure or task.loop or task.no_log:
        return result
    # A summary shows only the first failure, and any_errors_fatal can end the play before the summary.
    if task.ignore_errors or task.failed_when or task.any_errors_fatal:
        return result
    writes_junit = any(name.endswith("junit") for name in constants.CALLBACKS_ENABLED)
    if Display().verbosity or get_stdout_callback() in JSON_CALLBACKS or writes_junit:
        return result

    notice = sanitize_line(f"{host} failed with reason code {result['reason']}. The summary has the details.")
    result = {**result, "exception": ErrorSummary(event=Event(msg=notice))}
    if os.environ.get("ANSIBLE_CALLBACK_RESULT_FORMAT") == "json":
        return result
    task.loop = [host]
    return {**result, "results": []}


def _flush_each_line() -> None:
    """Make progress lines appear at once when stdout is a pipe or a file, as in a CI log or with ``tee``.

    Ansible does not flush its output, so Python would hold the lines back until the next task starts.
    """
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(line_buffering=True)


def _discard_output_after_broken_pipe() -> None:
    """Keep ansible-playbook running when the reader of its output exits, as ``grep -q`` and ``head`` do.

    Ansible prints an action plugin's lines in the thread that also receives the task results. That thread
    ends on a BrokenPipeError, and ansible-playbook then waits forever for the task's result.
    """
    display = Display()
    original = display.display

    def display_or_discard(*args: t.Any, **kwargs: t.Any) -> None:
        try:
            original(*args, **kwargs)
        except BrokenPipeError:
            with open(os.devnull, "wb") as nowhere:
                os.dup2(nowhere.fileno(), (sys.stderr if kwargs.get("stderr") else sys.stdout).fileno())

    display.display = display_or_discard


# Ansible's main process imports an action plugin before it starts the task's worker, but calls none of its
# methods. The import is therefore the only chance to set up that process.
require_supported_versions()
_flush_each_line()
if IS_ANSIBLE_TESTED:
    _discard_output_after_broken_pipe()
