# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints what a module is waiting for, whenever the module has printed nothing for a while.

A thread does this for every module, so that no loop and no hanging request can be silent. A loop only
supplies its reason, with ``wait.describe_wait``. Without a reason, the reminder repeats the last line.
"""

from __future__ import annotations

import contextlib
import threading
import time
from collections.abc import Iterator

from ..base.aliases import Log, Object
from ..base.errors import PcError
from ..base.redact import MAX_LINE_LENGTH, format_safe_excerpt
from ..base.wait import list_current_waits
from ..k8s.login.credentials import hide_secrets
from ..k8s.unready_objects import explain_unready_objects
from .context import ModuleContext

SILENCE_SECONDS = 20.0  # the documented limit is 30 s, which also covers the start of a task on a busy host
MAX_LINES = 5  # for the waits of parallel threads, and again for pods and PVCs


@contextlib.contextmanager
def remind_while_silent(ctx: ModuleContext, silence_seconds: float = SILENCE_SECONDS) -> Iterator[None]:
    """Write a reminder to the progress file after every ``silence_seconds`` without a progress line."""
    progress, ended = ctx.progress, threading.Event()

    def write(line: str) -> None:
        if not ended.is_set():
            progress.append(format_safe_excerpt(hide_secrets(line), MAX_LINE_LENGTH))

    def remind_until_ended() -> None:
        reminded_at = 0.0
        lookup: threading.Thread | None = None
        while not ended.wait(max(reminded_at, progress.last_line_at) + silence_seconds - time.monotonic()):
            waited_seconds = time.monotonic() - progress.last_line_at
            if waited_seconds < silence_seconds:
                continue
            reminded_at = time.monotonic()
            waits = list_current_waits()[:MAX_LINES]
            for text in [wait.text for wait in waits] or [_describe_unknown_wait(progress.last_line)]:
                write(f"still waiting after {waited_seconds:.0f} s: {text}")

            # The requests get their own thread, so that a slow API server cannot delay the next reminder.
            if ctx.is_connected and not (lookup and lookup.is_alive()):
                namespace = next((wait.namespace for wait in waits if wait.namespace), ctx.namespace)
                lookup = threading.Thread(
                    target=_report_unready_objects, args=(ctx, namespace, write), daemon=True
                )
                lookup.start()

    if ctx.options.progress_file:
        threading.Thread(target=remind_until_ended, daemon=True).start()
    try:
        yield
    finally:
        ended.set()


def _describe_unknown_wait(last_line: str) -> str:
    if last_line:
        return f"The last step was: {last_line}"
    return "The requests to the API server or the members have not finished."


def _report_unready_objects(ctx: ModuleContext, namespace: str, write: Log) -> None:
    def list_if_possible(kind: str) -> list[Object]:
        try:
            return ctx.kube.list_objects(kind, namespace).items
        except PcError:
            return []

    pods, pvcs, events = map(list_if_possible, ("Pod", "PersistentVolumeClaim", "Event"))
    for line in explain_unready_objects(ctx.name, pods, pvcs, events)[:MAX_LINES]:
        write(f"- {line}" if namespace == ctx.namespace else f"- In namespace {namespace}: {line}")
