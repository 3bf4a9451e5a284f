# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explains from a pod's status why a server has exited. Pure."""

from __future__ import annotations

import re

from ..base.aliases import Object
from ..base.redact import format_safe_excerpt, sanitize_line
from ..k8s.objects import get_container_status
from ..k8s.pod_diagnosis import OOM_KILLED, START_FAILURE_REASONS
from . import planned_restart
from .broker_names import CONTAINER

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
    lines = map(sanitize_line, (ended.get("message") or "").splitlines())
    log = "\n".join(line for line in lines if _HARMLESS_MODULE not in line)
    parts = _PANIC.findall(log)[:1] or _ERROR_LINE.findall(log)[-2:]
    error = format_safe_excerpt(" ".join(parts))
    # The server does not flush its log before it exits, so a busy node can lose the error.
    report = f'reported "{error}"' if error else "logged no error"
    return f"the server exited with code {ended.get('exitCode')} and {report}"
