# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A simulated user who reads only the console output, has one variables file, and pastes offered commands."""

from __future__ import annotations

import dataclasses
import json
import pathlib
import shlex
import subprocess
import typing as t
import uuid

from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.commands import (
    DEPLOY_VARIABLES_PLACEHOLDER,
)

from tests.integration.support.cluster import COLLECTION, QUICK_VARIABLES, Cluster, Object, PlaybookResult
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.health_cases import poll_until_healthy

IMAGE = "robustmq/placement-center:0.4.0"
# Added to pasted commands. They shorten waits and change nothing else.
SHORT_WAITS = {"pc_stable_seconds": 1, "pc_wait_patience": 5, "pc_evidence": False}


@dataclasses.dataclass(frozen=True)
class Advice:
    """The message, hint and commands that a playbook printed about one problem."""

    message: str
    hint: str
    commands: list[str]  # the command lines at the end of the summary


@dataclasses.dataclass
class User:
    """A user with one cluster, and one variables file that is given to every playbook."""

    cluster: Cluster
    folder: pathlib.Path
    variables: Object = dataclasses.field(
        default_factory=lambda: {**QUICK_VARIABLES, **SHORT_WAITS, "pc_image": IMAGE}
    )

    def run(self, playbook: str, *flags: str, **variables: t.Any) -> PlaybookResult:
        """Run a playbook with the variables file. ``variables`` apply to this run only."""
        file = self._write_variables({"pc_namespace": self.cluster.namespace, **self.variables, **variables})
        return self._run(["ansible-playbook", f"{COLLECTION}.{playbook}", "-e", file, *flags])

    def succeed(self, playbook: str, *flags: str, **variables: t.Any) -> PlaybookResult:
        """Run a playbook that must succeed."""
        run = self.run(playbook, *flags, **variables)
        assert run.exit_code == 0, run.output
        return run

    def fail(self, code: str, playbook: str, *flags: str, **variables: t.Any) -> Advice:
        """Run a playbook that must fail with this reason code, and return its advice."""
        run = self.run(playbook, *flags, **variables)
        failure = run.failure()
        assert failure["reason"] == code, run.output
        return Advice(failure["msg"].removesuffix(failure["hint"]), failure["hint"], list_commands(run))

    def diagnose(self, code: str, **variables: t.Any) -> Advice:
        """Wait until the cluster has this problem, then run ``status`` and return its advice."""
        options = {name.removeprefix("pc_"): value for name, value in variables.items()}
        wait_until(
            lambda: list_findings(probe_health(self.cluster.namespace, **options)),
            lambda findings: any(finding["code"] == code for finding in findings),
            seconds=120,
        )
        run = self.succeed("status", **variables)
        findings = {finding["code"]: finding for finding in list_findings(run.last_result("pc_health"))}
        assert code in findings and findings[code]["next"] in run.output, run.output
        return Advice(findings[code]["message"], findings[code]["next"], list_commands(run))

    def paste(self, advice: Advice, text: str, **placeholders: t.Any) -> PlaybookResult:
        """Run the first offered command that contains ``text``. The command must succeed.

        :param placeholders: the values of placeholders such as ORDINAL.
        """
        command = next((line for line in advice.commands if text in line), None)
        assert command, f"no command contains {text!r}: {advice}"
        for name, value in placeholders.items():
            assert name in command, command
            command = command.replace(name, str(value))

        if command.startswith("kubectl "):
            shell = subprocess.run(["/bin/sh", "-c", command], check=False, capture_output=True, text=True)
            run = PlaybookResult(shell.returncode, shell.stdout + shell.stderr, [])
        else:
            command = command.replace(DEPLOY_VARIABLES_PLACEHOLDER, self._write_variables(self.variables))
            run = self._run([*shlex.split(command), "-e", self._write_variables(SHORT_WAITS)])
        assert run.exit_code == 0, f"{command}\n{run.output}"
        return run

    def assert_no_problem(self, code: str = "", **options: t.Any) -> None:
        """Assert that the cluster becomes healthy, and has no warning with this code."""
        health = poll_until_healthy(self.cluster, 90, **options)
        assert code not in {finding["code"] for finding in health["concerns"]}, health["concerns"]

    def _run(self, command: list[str]) -> PlaybookResult:
        run = self.cluster.run_ansible(command)
        print(shlex.join(command), run.output.partition("Summary of")[2].partition("PLAY RECAP")[0])
        return run

    def _write_variables(self, variables: Object) -> str:
        """Write a variables file, and return the argument of ``-e`` for it."""
        file = self.folder / f"variables-{uuid.uuid4().hex[:6]}.yml"
        file.write_text(json.dumps(variables))
        return f"@{file}"


def list_findings(health: Object) -> list[Object]:
    """Return the problems and the warnings of a health result."""
    return [*health["reasons"], *health.get("concerns", ())]


def list_commands(run: PlaybookResult) -> list[str]:
    """Return the command lines that the run's last summary offers."""
    lines = map(str.strip, run.output.rpartition("  Next: ")[2].splitlines())
    return [line for line in lines if line.startswith(("ansible-playbook ", "kubectl "))]
