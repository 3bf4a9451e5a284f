# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An offered command, pasted into a new shell, reaches the API server that the run used.

Both API servers are counting proxies for the test cluster. Their kubeconfigs have the same context name, and
the shell's default is the wrong server.
"""

from __future__ import annotations

import dataclasses
import json
import pathlib
import re
import subprocess

import pytest

from tests.integration.support.access.api_proxy import ProxyFaults, faulty_api_proxy
from tests.integration.support.cluster import COLLECTION, NAME
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks import playbook_runs
from tests.integration.support.playbooks.user import SHORT_WAITS

SECRET = "never-print-this-value"
COMMAND_PATTERN = re.compile(r"^ +((?:env )?(?:\w+=\S+ )*(?:ansible-playbook|kubectl) .*)$", re.MULTILINE)
PLAYBOOK_COMMAND = f"ansible-playbook {COLLECTION}"
# This run fails without a change, and offers the status playbook.
FAILING_COMMAND = f"{PLAYBOOK_COMMAND}.restart -e pc_ordinal=9 -e @settings.yml"
VAULT = "--vault-password-file password"


@dataclasses.dataclass
class Shell:
    """Runs each command line in a new shell, in a folder with the user's files."""

    folder: pathlib.Path
    right: ProxyFaults
    wrong: ProxyFaults

    def run(self, line: str) -> str:
        """Return the output of a command line that must reach only the right server and print no secret."""
        env = playbook_runs.make_environment({"KUBECONFIG": str(self.folder / "wrong.yml")})
        env.pop("K8S_AUTH_KUBECONFIG", None)
        before = self.right.requests
        run = subprocess.run(
            ["bash", "-c", line],
            cwd=self.folder,
            env=env,
            input="",
            capture_output=True,
            text=True,
            check=False,
        )
        output = run.stdout + run.stderr
        print(line, output.rpartition("Summary of")[2], sep="\n")
        assert self.right.requests > before and self.wrong.requests == 0 and SECRET not in output
        return output

    def paste(self, output: str, text: str) -> str:
        """Run the command in a run's output that contains ``text``, and return its output."""
        (command,) = (line for line in COMMAND_PATTERN.findall(output) if text in line)
        return self.run(command)


@pytest.fixture
def shell(request, tmp_path):
    user = request.getfixturevalue(getattr(request, "param", "user"))
    with faulty_api_proxy() as (right, right_counts), faulty_api_proxy() as (wrong, wrong_counts):
        config = right["kubeconfig"]
        config["users"].append({"name": "other", "user": {"token": SECRET}})
        hosts = {"staging": {"pc_kubeconfig": "wrong.yml"}, "prod": {"pc_kubeconfig": "right.yml"}}
        files = {
            "right.yml": config,
            "wrong.yml": wrong["kubeconfig"],
            "settings.yml": {"pc_namespace": user.cluster.namespace, **SHORT_WAITS},
            "inline.yml": {"pc_kubeconfig": config},
            "hosts.yml": {"all": {"hosts": hosts}},
            "all.yml": {"all": {"vars": {"pc_kubeconfig": config, "pc_backup_signing_key_file": "key"}}},
            "password": SECRET,
            "key": "0123456789abcdef" * 4,
            "url": config["clusters"][0]["cluster"]["server"],
        }
        for name, content in files.items():
            (tmp_path / name).write_text(content if isinstance(content, str) else json.dumps(content))
        yield Shell(tmp_path, right_counts, wrong_counts)


COMMAND_LINES = {
    "two_files": f"KUBECONFIG=right.yml:wrong.yml {FAILING_COMMAND}",
    "K8S_AUTH_HOST": f"K8S_AUTH_HOST=$(cat url) K8S_AUTH_PASSWORD={SECRET} {FAILING_COMMAND}",
    "own_variable": f"{FAILING_COMMAND} -e pc_kubeconfig=right.yml -e ticket={SECRET}",
    "host": f"{FAILING_COMMAND} -i hosts.yml -e pc_hosts=all --limit prod",
    "all_vars": f"{FAILING_COMMAND} -i all.yml",
    "vault_file": f"ansible-vault encrypt {VAULT} inline.yml && {FAILING_COMMAND} -e @inline.yml {VAULT}",
    "vault_id": f"ansible-vault encrypt {VAULT} right.yml"
    f" && KUBECONFIG=right.yml {FAILING_COMMAND} --vault-id a@password",
    "vault_environment": "export ANSIBLE_VAULT_PASSWORD_FILE=password; ansible-vault encrypt inline.yml"
    f" && {FAILING_COMMAND} -e @inline.yml",
}


@pytest.mark.parametrize("line", COMMAND_LINES.values(), ids=COMMAND_LINES)
def test_the_offered_playbook_command_reaches_the_same_api_server_as_the_failed_run(shell, line):
    failure = shell.run(line)
    (command,) = (each for each in COMMAND_PATTERN.findall(failure) if "/settings.yml" in each)
    assert ("pc_namespace=" in command) == ("ticket" in line), command  # settings.yml has the namespace
    output = shell.paste(failure, "/settings.yml")
    assert "healthy: 3 members" in output and "extra variable" not in output


def test_playbook_started_by_file_path_suggests_a_working_next_command_that_also_uses_a_file_path(shell):
    folder = playbook_runs.ROOT / "playbooks"
    by_path = FAILING_COMMAND.replace(f"{COLLECTION}.restart", f"{folder}/restart.yml")
    output = shell.paste(shell.run(f"KUBECONFIG=$PWD/right.yml {by_path}"), f"{folder}/status.yml")
    assert "healthy: 3 members" in output and "extra variable" not in output


def test_fleet_playbook_offers_a_status_command_for_its_least_healthy_host(shell):
    output = shell.run(
        f"KUBECONFIG=right.yml {PLAYBOOK_COMMAND}.fleet -i eu, -e pc_hosts=all -e @settings.yml -e pc_name=x"
    )
    assert "set_missing" in shell.paste(output, "pc_hosts=eu")


def test_status_suggests_pc_hosts_and_no_deploy_command_if_it_is_unclear_which_cluster_is_meant(shell):
    """An offered deploy command would name the default cluster, and so would not be refused."""
    summary = shell.run(f"KUBECONFIG=right.yml {PLAYBOOK_COMMAND}.status -i hosts.yml").rpartition(
        "Summary of"
    )[2]
    assert (
        "pc_hosts=staging" in summary
        and "deploy playbook" in summary
        and not COMMAND_PATTERN.findall(summary)
    )


def test_the_offered_kubectl_command_reaches_the_same_api_server_as_the_failed_run(shell, user):
    (shell.folder / "deploy-vars.yml").write_text(json.dumps({**user.variables, "pc_env": {"A": "b"}}))
    user.cluster.scale(0)
    wait_until(lambda: not user.cluster.find("pod", f"{NAME}-0"))
    outputs = [
        shell.run(f"KUBECONFIG={paths} {PLAYBOOK_COMMAND}.deploy -e @deploy-vars.yml -e @settings.yml")
        for paths in ("$PWD/right.yml", "right.yml:wrong.yml")
    ]
    for output in outputs:
        assert "scaled" in shell.paste(output, "kubectl"), output


@pytest.mark.long
@pytest.mark.parametrize("shell", ["new_user"], indirect=True)
def test_backup_drill_and_restore_commands_pasted_from_hints_succeed_with_the_same_backup_and_key(
    shell, new_user
):
    new_user.succeed("deploy")
    arguments = "-i all.yml -e @settings.yml"
    # With this stored choice, the offered backup would only list the backups.
    (shell.folder / "listing.yml").write_text(json.dumps({"pc_list_kept": True, "pc_env": {"C": "d"}}))
    refusal = shell.run(
        f"{PLAYBOOK_COMMAND}.upgrade {arguments} -e @listing.yml -e pc_backup_max_age=24 --check"
    )
    output = shell.paste(refusal, ".backup")
    backup_id = re.search(r"Created backup ([\w-]+)", output)[1]
    assert "failed=0" in shell.paste(output, f"pc_backup_id={backup_id}")

    plan = shell.run(f"{PLAYBOOK_COMMAND}.restore {arguments} -e pc_backup_id=latest")
    assert "done, changed" in shell.paste(plan, f"pc_confirm_backup={backup_id}")
    listed = new_user.cluster.run_module("pc_backup_info", signing_key_file=str(shell.folder / "key"))
    (row,) = (each for each in listed["backups"] if each["id"] == backup_id)
    assert row["counts"] and row["level"] == 3, "the key file must verify the backup and its restore test"
    assert not new_user.cluster.find("secret", f"{NAME}-backup-key"), "no command may generate another key"
