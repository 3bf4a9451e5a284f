# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run ansible-playbook without repeating the work that is the same for every run.

Each run is a fork of a process that has imported Ansible. Molecule, `make demo`, the AWX jobs and
`test_quick_start.py` start Ansible as a user does.
"""

from __future__ import annotations

import functools
import gc
import multiprocessing
import os
import pathlib
import subprocess
import sys
import tempfile
import traceback
import typing as t
from multiprocessing import forkserver
from unittest import mock

HERE = pathlib.Path(__file__).parent
ROOT = HERE.parents[3]
TIMEOUT_SECONDS = 900


def make_environment(env: dict[str, str], *callbacks: str) -> dict[str, str]:
    """Return the environment of a run: this process's own, the tests' settings, and ``env``."""
    return {
        **os.environ,
        **({"ANSIBLE_CALLBACKS_ENABLED": ",".join(callbacks)} if callbacks else {}),
        "ANSIBLE_CALLBACK_PLUGINS": str(HERE / "callback"),
        "ANSIBLE_CONFIG": str(HERE / "ansible.cfg"),
        "ANSIBLE_NOCOLOR": "1",
        "PYTHONUNBUFFERED": "",  # Most users do not set it, and it would hide output that comes late.
        **env,
    }


def run(
    command: list[str], env: dict[str, str], text: str = "", cwd: pathlib.Path | None = None
) -> subprocess.CompletedProcess[str]:
    """Run ``ansible-playbook`` and return its exit code and output.

    :param command: the command line, starting with the program name.
    :param env: extra environment variables. If one starts with ``ANSIBLE_``, the run uses a new process
        instead of a fork, because Ansible reads its settings on import.
    :param text: the standard input.
    :param cwd: the working directory; None means that of this process.
    """
    environment = make_environment(env, "results_as_lines")
    if any(name.startswith("ANSIBLE_") for name in env):
        return subprocess.run(
            command,
            check=False,
            input=text,
            capture_output=True,
            text=True,
            cwd=cwd,
            env=environment,
            timeout=TIMEOUT_SECONDS,
        )
    with tempfile.TemporaryDirectory() as folder:
        files = [pathlib.Path(folder, name) for name in ("in", "out", "err")]
        for file in files:
            file.write_text(text if file.name == "in" else "")
        process = _start_fork_server().Process(target=_run_in_fork, args=(command, environment, files, cwd))
        process.start()
        process.join(TIMEOUT_SECONDS)
        if process.exitcode is None:
            process.kill()
            raise subprocess.TimeoutExpired(
                command, TIMEOUT_SECONDS, files[1].read_text(), files[2].read_text()
            )
        return subprocess.CompletedProcess(
            command, process.exitcode, files[1].read_text(), files[2].read_text()
        )


@functools.cache
def _start_fork_server() -> t.Any:
    """Start the fork server, which imports Ansible once, and return its multiprocessing context."""
    context = multiprocessing.get_context("forkserver")
    context.set_forkserver_preload(["ansible.cli.playbook"])
    with mock.patch.dict(os.environ, make_environment({}, "results_as_lines")):  # Ansible reads it on import
        forkserver.ensure_running()
    return context


def _run_in_fork(
    command: list[str], env: dict[str, str], files: list[pathlib.Path], cwd: pathlib.Path | None
) -> None:
    """Run ansible-playbook in the forked process, and exit with its exit code."""
    from ansible.cli.playbook import PlaybookCLI  # already imported by the fork server

    # The fork has imported the main module again, which may load the collection without Ansible's loader.
    for name in [name for name in sys.modules if name.startswith("ansible_collections")]:
        del sys.modules[name]
    gc.freeze()  # garbage collection would copy every page that the fork shares
    gc.set_threshold(100_000)  # a run is short, and leaves little garbage
    os.chdir(cwd or os.curdir)
    os.environ.clear()
    os.environ.update(env)
    for descriptor, file in enumerate(files):
        flags = os.O_WRONLY | os.O_APPEND if descriptor else os.O_RDONLY
        os.dup2(os.open(file, flags), descriptor)
    code: t.Any = 1
    try:
        PlaybookCLI.cli_executor(command)
    except SystemExit as exit_request:
        code = exit_request.code
    except BaseException:  # os._exit would hide the traceback
        traceback.print_exc()
    sys.stdout.flush()
    sys.stderr.flush()
    # Skip the atexit handlers, which would remove the temporary folder that all forks share.
    os._exit(int(code or 0))
