# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first commands of the README and the manual, run with only a clone and a kubeconfig."""

from __future__ import annotations

import os
import pathlib
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator

import pytest

from testbed import paths
from tests.integration.support.cluster import Cluster
from tests.support.documented import ROOT, read_console_blocks

PROJECT_ENV_PREFIXES = ("ANSIBLE_", "K8S_", "KUBE", "PYTHON", "VIRTUAL_ENV", "XDG_")  # set by the test run
NAMESPACE = "robustmq"  # the default, because the page sets no namespace


@pytest.fixture
def home(tmp_path: pathlib.Path) -> Iterator[pathlib.Path]:
    (tmp_path / ".kube").mkdir()
    shutil.copy(paths.ADMIN_KUBECONFIG, tmp_path / ".kube/config")
    yield tmp_path
    Cluster(NAMESPACE).remove()


def run_in_clean_shell(lines: list[str], folder: pathlib.Path, home: pathlib.Path) -> str:
    """Run the commands without the project's environment, and return their output. Each must succeed."""
    project_bin = pathlib.Path(sys.prefix) / "bin"
    path = ":".join(each for each in os.environ["PATH"].split(":") if pathlib.Path(each) != project_bin)
    env = {
        **{k: v for k, v in os.environ.items() if not k.startswith(PROJECT_ENV_PREFIXES)},
        "HOME": str(home),
        "PATH": path,
        "ANSIBLE_NOCOLOR": "1",
    }
    process = subprocess.run(
        ["bash", "-e", "-c", "\n".join(lines)],
        check=False,
        cwd=folder,
        env=env,
        capture_output=True,
        text=True,
        timeout=1500,
    )
    assert process.returncode == 0, process.stdout + process.stderr
    return process.stdout


def read_readme_commands() -> list[str]:
    block = (ROOT / "README.md").read_text().partition("```console\n")[2].partition("```")[0]
    return [line.removeprefix("$ ") for line in block.splitlines()]


@pytest.mark.long
def test_the_readme_leads_to_a_healthy_cluster_in_five_commands(home: pathlib.Path) -> None:
    readme = read_readme_commands()
    install, _from_archive, (plan, deploy, status) = read_console_blocks("start")[:3]
    assert readme[:3] == install[:3] and len(readme) <= 5
    clone = home / "clone"
    subprocess.run(["git", "clone", "-q", str(ROOT), str(clone)], check=True)
    from_git = f"ansible-galaxy collection install --force git+file://{clone}"
    commands = [*readme[:3], f"{readme[3]} --check --diff", *readme[3:]]
    commands += [*install[3:], "cd", plan, deploy, status, from_git, status]
    output = run_in_clean_shell(commands, clone, home)
    # Only the status screen starts a line with this. The summary of the deployment has it indented.
    assert len(re.findall(r"^healthy: 3 members", output, re.MULTILINE)) == 2, output
