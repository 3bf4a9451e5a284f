# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the commands of the disaster runbook as the page prints them.

Every code block with commands has a name. ``tests/unit/test_disaster_runbook.py`` fails unless some test
passes that name to ``Runbook.run``.
"""

from __future__ import annotations

import json
import pathlib
import re
import shlex
import subprocess
import textwrap
import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.outside_copies import (
    format_save_command,
)

from tests.integration.support.cluster import NAME, Cluster, Object, PlaybookResult
from tests.integration.support.playbooks.hint_follower import list_offered_commands
from tests.real.support.members import STEP_TIMEOUTS
from tests.support.documented import RST

PAGE = RST / "disaster.rst"
NAME_PREFIX = "disaster-"
EXAMPLE_REPOSITORY = "s3:https://s3.example.com/bucket/folder"
CODE_BLOCK = re.compile(
    r"^(?P<indent> *)\.\. code-block:: (?P<language>\S+)\n(?: +:name: (?P<name>\S+)\n)?\n"
    r"(?P<text>(?:(?P=indent) +\S.*\n)+)",
    re.MULTILINE,
)


def read_block(name: str) -> str:
    """Return the text of the code block with this name, which is given without ``NAME_PREFIX``."""
    (block,) = [each for each in CODE_BLOCK.finditer(PAGE.read_text()) if each["name"] == NAME_PREFIX + name]
    return textwrap.dedent(block["text"])


def split_commands(block: str) -> list[str]:
    """Return the commands of a console block, each on one line and without its prompt."""
    lines = re.sub(r"\\\n> +", "", block).splitlines()
    assert all(line.startswith("$ ") for line in lines), block
    return [line.removeprefix("$ ") for line in lines]


class Runbook:
    """Follows the runbook for one cluster, with ``folder`` as the reader's working directory."""

    def __init__(self, cluster: Cluster, folder: pathlib.Path, deploy_variables: Object) -> None:
        self.cluster, self.folder = cluster, folder
        self.replacements = {
            "-n robustmq": f"-n {cluster.namespace}",
            "namespace robustmq": f"namespace {cluster.namespace}",
            "@cluster.yml": f"@{folder}/cluster.yml",
        }
        self.playbook_runs: list[PlaybookResult] = []
        self._deploy_variables: Object = {}
        self.edit_variables_file(**deploy_variables)

    def edit_variables_file(self, **variables: t.Any) -> None:
        """Add these variables to ``cluster.yml``."""
        self._deploy_variables |= variables
        (self.folder / "cluster.yml").write_text(json.dumps(self._deploy_variables))

    def save(self, name: str, file_name: str, replacements: dict[str, str]) -> None:
        """Write a code block to a file in the working directory."""
        (self.folder / file_name).write_text(self._fill_in(read_block(name), replacements))

    def save_repository_secret(self) -> None:
        """Save the Secret in the working directory, with the command that a first backup prints."""
        exit_code, output = self._run_shell(format_save_command(f"{NAME}-backup", self.cluster.namespace))
        assert exit_code == 0, output

    def run(self, name: str, replacements: dict[str, str] | None = None, **variables: t.Any) -> str:
        """Run every command of a code block, assert that each succeeds, and return their output.

        :param replacements: the text to type instead of each placeholder or example value.
        :param variables: more variables for the playbooks.
        """
        outputs = []
        for command in split_commands(self._fill_in(read_block(name), replacements or {})):
            is_playbook = command.startswith("ansible-playbook ")
            exit_code, output = self._play(command, variables) if is_playbook else self._run_shell(command)
            print(f"$ {command}\n{output}")
            assert exit_code == 0, f"{command}\n{output}"
            outputs.append(output)
        return "\n".join(outputs)

    def run_and_follow(self, name: str, replacements: dict[str, str], **variables: t.Any) -> str:
        """Run a block's playbook, which may fail, and then the command that it prints. Return the output."""
        (command,) = split_commands(self._fill_in(read_block(name), replacements))
        _exit_code, output = self._play(command, variables)
        print(f"$ {command}\n{output}")
        (offered,) = list_offered_commands(output).values()
        run = self.cluster.run_ansible(offered)
        print(f"$ {shlex.join(offered)}\n{run.output}")
        assert run.exit_code == 0, run.output
        return f"{output}\n{run.output}"

    def _fill_in(self, text: str, replacements: dict[str, str]) -> str:
        assert all(old in text for old in replacements), f"{list(replacements)} not all in:\n{text}"
        for old, new in {**replacements, **self.replacements}.items():
            text = text.replace(old, new)
        return text

    def _play(self, command: str, variables: Object) -> tuple[int, str]:
        _program, playbook, *flags = shlex.split(command)
        run = self.cluster.play(playbook.rpartition(".")[2], *flags, quick=False, **STEP_TIMEOUTS | variables)
        self.playbook_runs.append(run)
        return run.exit_code, run.output

    def _run_shell(self, command: str) -> tuple[int, str]:
        shell = ["bash", "-e", "-o", "pipefail", "-c", command]
        process = subprocess.run(
            shell, check=False, cwd=self.folder, capture_output=True, text=True, timeout=300
        )
        return process.returncode, process.stdout + process.stderr
