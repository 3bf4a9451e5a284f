# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The script of a scheduled Job, run by a real shell."""

import base64
import functools
import os
import subprocess
import sys
import tarfile

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.schedule import (
    collection_parts,
    command,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.launch import collection_archive

EMPTY_ARCHIVE = bytes(tarfile.RECORDSIZE)
build_archive = functools.cache(collection_archive.build_archive)


def mount_parts(folder, archive):
    """Write the files of the archive's ConfigMaps, and return the archive's hash."""
    parts = collection_parts.split_archive("pc", archive)
    for data in parts.data_by_configmap.values():
        for name, text in data.items():
            (folder / name).write_bytes(base64.b64decode(text))
    return parts.sha256


def run_script(folder, sha256, playbook, variables="{}", **env):
    """Return the script's exit code and termination message. Programs in the folder replace real ones."""
    message = folder / "termination-log"
    message.touch()
    environment = {**os.environ, "PATH": f"{folder}:{os.environ['PATH']}", "TERMINATION_LOG": message, **env}
    arguments = ["/bin/sh", "-c", command.SCRIPT, "sh", folder, sha256, playbook, variables]
    run = subprocess.run(arguments, cwd=folder, env=environment, timeout=300, check=False)
    return run.returncode, message.read_text()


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
    tmp_path, playbook, reason, quoted_reason, exit_code, attempts
):
    result = f"{reason}\nThe last run ended with Result: FAILED with reason code {quoted_reason}.\n"
    programs = {
        "ansible-playbook": (
            f"#!{sys.executable} -S\nimport os\nopen('attempts', 'a').write('.')\n"
            f"open(os.environ['{command.RESULT_FILE_VARIABLE}'], 'w').write({result!r})\n"
            "raise SystemExit(2)\n"
        ),
        "sleep": "#!/bin/sh\n",
    }
    for name, text in programs.items():
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o755)
    assert run_script(tmp_path, mount_parts(tmp_path, EMPTY_ARCHIVE), playbook)[0] == exit_code
    assert len((tmp_path / "attempts").read_text()) == attempts


@pytest.mark.parametrize(
    ("variables", "reason"),
    [('{"pc_kubeconfig": "missing"}', "unreachable"), ('{"pc_nmae": "mq"}', "variable_unknown")],
)
def test_failed_scheduled_playbook_writes_its_reason_code_and_summary(tmp_path, variables, reason):
    """The archive is the only collection that the playbook can find."""
    sha256 = mount_parts(tmp_path, build_archive())
    exit_code, message = run_script(
        tmp_path, sha256, "backup", variables, ANSIBLE_COLLECTIONS_SCAN_SYS_PATH="0"
    )
    assert exit_code == 2 and reason in message and "Next:" not in message
    assert (tmp_path / "result").read_text().splitlines() == [reason, message]


@pytest.mark.parametrize("content", [None, b"other code"], ids=["deleted", "changed"])
def test_job_unpacks_nothing_if_a_part_of_the_collection_differs(tmp_path, content):
    sha256, part = mount_parts(tmp_path, build_archive()), tmp_path / "part-001"
    part.unlink()
    if content:
        part.write_bytes(content)
    assert run_script(tmp_path, sha256, "backup")[0] == command.EXIT_COLLECTION_CHANGED
    assert not (tmp_path / "collections").exists()


def test_archive_is_reproducible_and_has_the_licenses_but_no_file_of_the_user(tmp_path, monkeypatch):
    (tmp_path / "archive").write_bytes(build_archive())
    with tarfile.open(tmp_path / "archive") as archive:
        archive.extractall(tmp_path, filter="data")
    own = tmp_path / "ansible_collections/robustmq/placement_center"
    assert (own / "LICENSE").exists() and (tmp_path / "ansible_collections/kubernetes/core/LICENSE").exists()
    assert (own / "plugins/module_utils/agent/main.py").exists()

    for name in ("playbooks/passwords.yml", "playbooks/vars/mine.yml", "placement-center.key"):
        (own / name).write_text("secret")
    monkeypatch.setattr(collection_archive, "PLUGINS_FOLDER", own / "plugins")
    assert collection_archive.build_archive() == build_archive()
