# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a server that reaches no member, so that no client, connector or last will uses the volume."""

from __future__ import annotations

import contextlib
import os
import signal
import typing as t
from collections.abc import Callable

from ..duty import Duty, Refusal
from ..processes import start_process
from ..settings import PROFILE

T = t.TypeVar("T")
PORT_OFFSET = 4000  # the members' updates must not reach this server


def run_with_private_server(duty: Duty, attempt: Callable[[int], T], keys: dict[str, str] | None = None) -> T:
    """Start the server, repeat a function of its gRPC port until no call fails, and kill the server.

    :param keys: further values for the keys of the configuration file.
    :raises Refusal: the server has exited.
    """
    command, port = duty.pod.command, duty.pod.settings.grpc_port + PORT_OFFSET
    keys = {"meta_addrs": '{1="127.0.0.1:1"}', "grpc_port": str(port), **(keys or {})}
    pid = start_process(command, {PROFILE.build_env_var_name(key): value for key, value in keys.items()})

    def raise_if_exited() -> None:
        # The process stays a zombie, so that its id is not reused.
        if ended := os.waitid(os.P_PID, pid, os.WEXITED | os.WNOHANG | os.WNOWAIT):
            code = ended.si_status + (0 if ended.si_code == os.CLD_EXITED else 128)
            raise Refusal(f"the server has exited with status {code} while it opened the volume", code)

    def attempt_while_running() -> T:
        raise_if_exited()
        return attempt(port)

    try:
        while not duty.pod.is_listening(port):
            raise_if_exited()
            duty.wait("starting: the server is opening the volume", 0.02)
        return duty.retry(attempt_while_running)
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
        os.waitpid(pid, 0)
