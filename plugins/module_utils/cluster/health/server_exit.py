# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explains from a pod's status why a server has exited. Pure."""

from __future__ import annotations

import re

from ...base.aliases import Object
from ...base.redact import format_safe_excerpt, sanitize_line
from ...k8s.objects import get_container_status
from ...k8s.pod_diagnosis import OOM_KILLED, START_FAILURE_REASONS, describe_exit_code
from ..broker.broker_names import CONTAINER
from . import planned_restart

# The kubelet then copies the end of the log into the pod's status, so no right to read logs is needed.
LOG_IN_STATUS = {"terminationMessagePolicy": "FallbackToLogsOnError"}
MEMORY_HINT = "Raise the memory limit in ``pc_broker_resources``."
_PANIC = re.compile(r"panicked at [^\n]*\n(.+?)(?:\nnote: |\Z)", re.DOTALL)
_HARMLESS_MODULE = "common_base::version"  # also logs errors in a working server
_ERROR_LINE = re.compile(r"(?:\bERROR\b|^Error:)(.+)", re.MULTILINE)


def explain_exit(pod: Object, container: str = CONTAINER) -> str:
    """Return a clause that quotes the server's last error; empty if the server has never exited."""
    status = planned_restart.read(pod).hide_exit(get_container_status(pod, container))
    ended = status.get("state", {}).get("terminated") or status.get("lastState", {}).get("terminated")
    if not ended:
        return ""
    if ended.get("reason") == OOM_KILLED:
        return f"the server exceeded its memory limit ({OOM_KILLED})"
    if ended.get("reason") in START_FAILURE_REASONS:
        return f"the container could not start: {format_safe_excerpt(ended.get('message', ''))}"
    return f"the server {explain_exit_by_log(ended.get('exitCode'), ended.get('message') or '')}"


def explain_exit_by_log(exit_code: int | None, log_tail: str, quotes_any_line: bool = False) -> str:
    """Return the predicate of a sentence that gives a server's exit code, and quotes its last error.

    :param quotes_any_line: without an error, quote the log's last line.
    """
    lines = map(sanitize_line, log_tail.splitlines())
    log = "\n".join(line for line in lines if _HARMLESS_MODULE not in line)
    parts = _PANIC.findall(log)[:1] or _ERROR_LINE.findall(log)[-2:]
    if not parts and quotes_any_line:
        parts = log.strip().splitlines()[-1:]
    error = format_safe_excerpt(" ".join(parts))
    # The server does not flush its log before it exits, so a busy node can lose the error.
    report = f'reported "{error}"' if error else "logged no error"
    return f"{describe_exit_code(exit_code)} and {report}"
