# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a server program on the host's loopback address for the length of a test."""

from __future__ import annotations

import contextlib
import os
import pathlib
import socket
import subprocess
from collections.abc import Iterator

import urllib3

from testbed import paths
from tests.integration.support.eventually import wait_until

LOOPBACK = "127.0.0.1"


@contextlib.contextmanager
def run_program(name: str, command: list[str], ready_url: str, folder: pathlib.Path) -> Iterator[None]:
    """Start a program in the folder, and wait until the URL responds. Kill the program after the block."""
    log_file = folder / f"{name}.log"
    env = {**os.environ, "KUBECONFIG": str(paths.ADMIN_KUBECONFIG)}
    with (
        log_file.open("w") as log,
        subprocess.Popen(command, cwd=folder, env=env, stdout=log, stderr=subprocess.STDOUT) as process,
    ):

        def is_ready() -> bool:
            assert process.poll() is None, log_file.read_text()
            with contextlib.suppress(urllib3.exceptions.HTTPError):
                return urllib3.request("GET", ready_url, timeout=30, retries=False).status == 200
            return False

        try:
            wait_until(is_ready, message=f"{name} did not become ready; see {log_file}")
            yield
        finally:
            process.kill()


@contextlib.contextmanager
def run_server(
    name: str, command: list[str], folder: pathlib.Path, ready_path: str = "/-/ready"
) -> Iterator[str]:
    """Run a program that has Prometheus's flag ``--web.listen-address``, and yield its address."""
    address = f"{LOOPBACK}:{find_free_port()}"
    with run_program(
        name, [*command, f"--web.listen-address={address}"], f"http://{address}{ready_path}", folder
    ):
        yield address


def find_free_port() -> int:
    with socket.socket() as probe:
        probe.bind((LOOPBACK, 0))
        return int(probe.getsockname()[1])
