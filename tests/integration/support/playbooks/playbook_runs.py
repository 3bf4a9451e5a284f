# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs of ansible-playbook, each in a fork of a process that has imported Ansible.

Of what a playbook costs, a third is the same each time: Python's imports, and the parts of each module that
Ansible collects. The forks share both; everything else is the program as a user starts it.
"""

from __future__ import annotations

import functools
import multiprocessing
import os
import pathlib
import subprocess
import sys
import tempfile
import traceback
import typing as t
from multiprocessing import forkserver

HERE = pathlib.Path(__file__).parent
TIMEOUT = 900  # seconds

# Read by Ansible when it is imported. Its strategy asks a thousand times a second whether a task is over,
# which takes a tenth of a core from the members.
SETTINGS = {
    "ANSIBLE_CALLBACKS_ENABLED": "results_as_lines",
    "ANSIBLE_CALLBACK_PLUGINS": str(HERE / "callback"),
    "ANSIBLE_CONFIG": str(HERE / "ansible.cfg"),
    "ANSIBLE_NOCOLOR": "1",
}


def run(words: list[str], env: dict[str, str], text: str = "") -> subprocess.CompletedProcess[str]:
    """What ``ansible-playbook`` ends with and prints.

    :param words: the command, its name first.
    :param env: added to this process's own; what Ansible itself reads is in a process of its own.
    :param text: its standard input.
    """
    if any(name.startswith("ANSIBLE_") for name in env):
        return subprocess.run(
            words,
            check=False,
            input=text,
            capture_output=True,
            text=True,
            env={**os.environ, **SETTINGS, **env},
            timeout=TIMEOUT,
        )
    with tempfile.TemporaryDirectory() as folder:
        files = [pathlib.Path(folder, name) for name in ("in", "out", "err")]
        for file in files:
            file.write_text(text if file.name == "in" else "")
        process = _forks().Process(target=_main, args=(words, {**os.environ, **env}, files))
        process.start()
        process.join(TIMEOUT)
        if process.exitcode is None:
            process.kill()
            raise subprocess.TimeoutExpired(words, TIMEOUT, files[1].read_text(), files[2].read_text())
        return subprocess.CompletedProcess(
            words, process.exitcode, files[1].read_text(), files[2].read_text()
        )


@functools.cache
def _forks() -> t.Any:
    """The process that has imported Ansible, started with the first run."""
    forks = multiprocessing.get_context("forkserver")
    forks.set_forkserver_preload(["ansible.cli.playbook"])
    before = {name: os.environ.get(name) for name in SETTINGS}
    os.environ.update(SETTINGS)
    forkserver.ensure_running()
    for name, value in before.items():
        if value is None:
            del os.environ[name]
        else:
            os.environ[name] = value
    return forks


def _main(words: list[str], env: dict[str, str], files: list[pathlib.Path]) -> None:
    """The fork: ansible-playbook from its first line to its exit code."""
    from ansible.cli.playbook import PlaybookCLI  # as it was imported before the fork

    os.environ.clear()
    os.environ.update(env)
    for descriptor, file in enumerate(files):
        flags = os.O_WRONLY | os.O_APPEND if descriptor else os.O_RDONLY
        os.dup2(os.open(file, flags), descriptor)
    code: t.Any = 1
    try:
        PlaybookCLI.cli_executor(words)
    except SystemExit as end:
        code = end.code
    except BaseException:  # nobody else would tell it
        traceback.print_exc()
    sys.stdout.flush()
    sys.stderr.flush()
    # without what is registered for the exit: it would remove the folder that the forks share
    os._exit(int(code or 0))
