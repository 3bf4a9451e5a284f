# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
import contextlib
import ctypes
import threading

import pytest

from .fake_members import run_server, set_status


class ThreadEnded(BaseException):
    """The test that started this thread is over."""


@pytest.fixture(autouse=True)
def end_daemon_threads(monkeypatch):
    """End a test's threads. A duty never returns, and would log and send requests during later tests."""
    threads, run = [], threading.Thread.run

    def run_until_ended(thread):
        with contextlib.suppress(ThreadEnded):
            threads.append(thread)
            run(thread)

    monkeypatch.setattr(threading.Thread, "run", run_until_ended)
    yield
    for thread in threads:
        if thread.daemon and thread.is_alive():
            ctypes.pythonapi.PyThreadState_SetAsyncExc(
                ctypes.c_ulong(thread.ident), ctypes.py_object(ThreadEnded)
            )


@pytest.fixture
def servers():
    """Yield three HTTP servers by member id."""
    with contextlib.ExitStack() as stack:
        members = {node: stack.enter_context(run_server()) for node in (1, 2, 3)}
        for node in members:
            set_status(members, node)
        yield members
