# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the broker's calls wait for the raft leader, so that no client notices a member's restart.

By itself, the broker reads from the first member in ``meta_addrs``, also if that member lags or is absent. It
tries a write for only 0.3 seconds, and never repeats a call that a stopping or starting member has failed.
The client is then rejected, or its acknowledged message is dropped.

So the broker's only address is a relay on loopback. The relay is a process of its own, because the other
duties would delay every call while they hold Python's lock.
"""

from __future__ import annotations

import contextlib
import os
import pathlib
import signal
import socket

from ...server.duties import CALL_RELAY
from ..duty import Duty
from ..leaders import read_config
from ..processes import start_process
from ..relay import process
from ..settings import PROFILE

# The broker tries each entry for five seconds. After 30, it drops the packet without an acknowledgement, so
# the client keeps its message.
ENTRIES = 7
CHECK_SECONDS, ANSWER_SECONDS, RESTART_SECONDS = 5.0, 10.0, 0.2


class CallRelay(Duty):
    """Starts the relay, and starts it again if it exits or hangs. Its port stays open meanwhile."""

    name = CALL_RELAY
    is_required = False  # without the relay, the broker calls the members itself
    _pid = 0
    _arguments: tuple[str, ...] = ()

    def prepare(self) -> None:
        config = read_config(self.pod.settings.config_file)
        addresses = list(config["meta_addrs"].values())
        if "meta" in config.get("roles", ()):  # raft takes its peers from the same key
            return
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._arguments = (f"127.0.0.1:{self.pod.settings.grpc_port}", *addresses)
        self._start()
        # With more than one entry, the broker would ask a single member for several replicas of a topic.
        numbers = range(ENTRIES if len(addresses) > 1 else 1)
        entries = ",".join(f'{number}="127.0.0.1:{self._listener.getsockname()[1]}"' for number in numbers)
        self.pod.server_environment[PROFILE.build_env_var_name("meta_addrs")] = f"{{{entries}}}"

    def tick(self) -> float | None:
        if not self._arguments:
            return None
        if self._pid and self._is_answering():
            return 0
        self._kill()
        self._start()
        self.counters["restarted"] += 1
        self.log("the relay has exited or hung, and is started again")
        return RESTART_SECONDS

    def _kill(self) -> None:
        if pid := self._pid:
            self._pid = 0
            with contextlib.suppress(ProcessLookupError, ChildProcessError):
                os.kill(pid, signal.SIGKILL)
                os.waitpid(pid, 0)

    def _start(self) -> None:
        self._channel, relays_end = socket.socketpair()
        words = os.fsdecode(pathlib.Path("/proc/self/cmdline").read_bytes()).split("\0")
        with relays_end:
            files = (self._listener.fileno(), relays_end.fileno())
            python = [*words[: words.index("-m")], "-m", process.__name__]
            self._pid = start_process([*python, *map(str, files), *self._arguments], files=files)

    def _is_answering(self) -> bool:
        """Wait for the next check, unless the relay exits."""
        try:
            self._channel.settimeout(CHECK_SECONDS)
            with contextlib.suppress(TimeoutError):
                if not self._channel.recv(1):
                    return False
            self._channel.settimeout(ANSWER_SECONDS)
            self._channel.sendall(b"?")
            return bool(self._channel.recv(1))
        except OSError:
            return False
