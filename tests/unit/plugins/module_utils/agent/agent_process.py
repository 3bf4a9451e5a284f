# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the agent as a real process, or one of its duties in the test's own process."""

import contextlib
import http.client
import json
import os
import pathlib
import re
import signal
import socket
import subprocess
import sys
import textwrap

from ansible_collections.robustmq.placement_center.plugins.module_utils.agent import duty, main
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.settings import Settings

from tests.integration.support.eventually import wait_until

# The test's code can change constants, and define further duties.
LAUNCHER = f"""
import sys, threading, time, types
from {main.__package__} import main, supervisor
from {main.__package__}.duty import Duty, Refusal
from {main.__package__}.grpc import CallFailed
def patch(name, **values):
    vars(main.importlib.import_module(f"{main.__package__}.{{name}}")).update(values)
exec(sys.argv.pop(1))
for kind in Duty.__subclasses__():
    if kind.__module__ == "__main__":
        kind.name = kind.__name__.lower()
        module = types.SimpleNamespace(**{{kind.__name__: kind}})
        sys.modules[f"{main.__package__}.duties.{{kind.name}}"] = module
main.main()
"""


def find_free_port():
    with socket.create_server(("", 0)) as listener:
        return listener.getsockname()[1]


def create_duty(kind, folder, server_port=0, options=None, **settings):
    """Return a duty whose pod has one port for everything, and whose only member is on that port."""
    config = folder / "config.toml"
    config.write_text(f'[meta_addrs]\n1 = "127.0.0.1:{server_port}"\n')
    ports = dict.fromkeys(("grpc_port", "http_port", "mqtt_port"), server_port)
    fields = {"data_dir": str(folder), "config_file": str(config), **ports, **settings}
    return kind(duty.Pod(Settings([kind.name], **fields), []), **options or {})


class AgentProcess(contextlib.AbstractContextManager):
    """The agent with its server. Both are killed at the end of the ``with`` block."""

    def __init__(self, folder, duties, code="", command=("sleep", "600"), **settings):
        self.port, self._log = find_free_port(), folder / "agent.log"
        argument = Settings(duties, port=self.port, **settings).format()
        root = pathlib.Path(main.__file__).parents[main.__name__.count(".")]
        with self._log.open("w") as log:
            self.process = subprocess.Popen(
                [sys.executable, "-S", "-c", LAUNCHER, textwrap.dedent(code), argument, *command],
                env=os.environ | {"PYTHONPATH": str(root)},
                cwd=folder,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def __exit__(self, *_error):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        assert "Traceback" not in self.read_log(), self.read_log()

    def connect(self):
        def attempt():
            assert self.process.poll() is None, self.read_log()
            with contextlib.suppress(ConnectionRefusedError):
                return socket.create_connection(("127.0.0.1", self.port), timeout=60)
            return None

        return wait_until(attempt, pause=0.02)

    def get(self, path):
        """Return the status and the body of the agent's reply."""
        with contextlib.closing(http.client.HTTPConnection("agent")) as connection:
            connection.sock = self.connect()
            connection.request("GET", path)
            reply = connection.getresponse()
            return reply.status, reply.read().decode()

    def read_problems(self):
        return {name: text for name, text in json.loads(self.get("/status")[1])["duties"].items() if text}

    def read_log(self):
        return self._log.read_text()

    def wait_for_log(self, text):
        wait_until(self.read_log, lambda log: text in log, pause=0.02)

    def read_usage(self, field):
        """Return a number from the process's status, such as ``Threads`` or ``VmHWM`` (KiB)."""
        status = pathlib.Path(f"/proc/{self.process.pid}/status").read_text()
        return int(re.search(rf"{field}:\s*(\d+)", status)[1])
