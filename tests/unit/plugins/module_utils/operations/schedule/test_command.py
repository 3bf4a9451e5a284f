# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The script of a scheduled Job, run by a real shell."""

import os
import subprocess

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.schedule import command

WRITERS = {
    "result file": f'printf "%s\\n%s\\n" "$reason" "$quote" >"${command.RESULT_FILE_VARIABLE}"',
    "log of 0.2.0": 'printf "  Result:    FAILED with reason code %s\\n%s\\n" "$reason" "$quote" >log',
}


def run_script(folder, playbook, variables="{}", **env):
    """Return the script's exit code and termination message. Programs in the folder replace real ones."""
    message = folder / "termination-log"
    message.touch()
    environment = {**os.environ, "PATH": f"{folder}:{os.environ['PATH']}", "TERMINATION_LOG": message, **env}
    arguments = ["/bin/sh", "-c", command.SCRIPT, "sh", playbook, variables]
    run = subprocess.run(arguments, cwd=folder, env=environment, timeout=120, check=False)
    return run.returncode, message.read_text()


@pytest.mark.parametrize("writer", WRITERS)
@pytest.mark.parametrize(
    ("playbook", "reason", "quoted_reason", "exit_code", "attempts"),
    [
        ("backup", "asleep", "", 0, 1),
        ("drill", "asleep", "", 2, 1),
        ("backup", "operation_running", "", 2, command.MAX_ATTEMPTS),
        ("backup", "mover_failed", "asleep", 2, 1),
        ("backup", "mover_failed", "operation_running", 2, 1),
    ],
)
def test_scheduled_job_skips_or_retries_on_its_own_reason_code_and_ignores_one_quoted_in_a_message(
    tmp_path, writer, playbook, reason, quoted_reason, exit_code, attempts
):
    programs = {
        "ansible-playbook": f"echo >>attempts; {WRITERS[writer]}; exit 2",
        "ansible-doc": "echo documentation",
        "sleep": "",
    }
    for name, text in programs.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    quote = f"The last run ended with Result: FAILED with reason code {quoted_reason}."
    assert run_script(tmp_path, playbook, reason=reason, quote=quote)[0] == exit_code
    assert len((tmp_path / "attempts").read_text()) == attempts


@pytest.mark.parametrize(
    ("variables", "reason"),
    [('{"pc_kubeconfig": "missing"}', "unreachable"), ('{"pc_nmae": "mq"}', "variable_unknown")],
)
def test_failed_scheduled_playbook_writes_its_reason_code_and_summary(tmp_path, variables, reason):
    exit_code, message = run_script(tmp_path, "backup", variables)
    assert exit_code == 2 and reason in message and "Next:" not in message
    assert (tmp_path / "result").read_text().splitlines() == [reason, message]


def test_job_script_exits_with_a_distinct_code_if_the_collection_is_missing(tmp_path):
    result = run_script(tmp_path, "backup", ANSIBLE_COLLECTIONS_PATH=str(tmp_path))
    assert result == (command.EXIT_NO_COLLECTION, "")
