# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A project's ignored ``group_vars`` stop the run, whichever folder the user starts from."""

import re

import pytest

from tests.support.messages import mentions
from tests.unit.plugins.failures import find_failures
from tests.unit.plugins.playbooks import run_playbook
from tests.unit.plugins.variables.cases import COLLECTION, VAULT_PASSWORD, encrypt

FILES = {
    "beside_the_playbook": ("group_vars/all.yml", "pc_namespace: plant-queue\n"),
    "beside_an_imported_playbook": ("mq/host_vars/localhost.json", '{"pc_namespace": "plant-queue"}'),
    "encrypted": ("group_vars/all/vault.yml", encrypt("pc_namespace: plant-queue\n")),
}


@pytest.mark.parametrize("name, text", FILES.values(), ids=FILES)
def test_variable_file_that_ansible_did_not_load_stops_a_playbook_started_outside_the_project_folder(
    tmp_path, name, text
):
    project = {
        "site.yml": "- import_playbook: mq/main.yml\n",
        "mq/main.yml": f"- ansible.builtin.import_playbook: {COLLECTION}.broker\n",
        "password": VAULT_PASSWORD,
        name: text,
    }
    for path, content in project.items():
        (tmp_path / "project" / path).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "project" / path).write_text(content)
    arguments = ["-v", "project/site.yml", "--vault-password-file", "project/password"]
    run = run_playbook(tmp_path, arguments, {"K8S_AUTH_KUBECONFIG": str(tmp_path / "missing")})
    (failure,) = find_failures(run.stdout)
    assert failure["reason"] == "variable_unread"
    assert mentions(failure["msg"], tmp_path / "project" / name, "pc_namespace")

    advised = [*arguments, "-e", f"@{tmp_path / 'project' / name}"]
    run = run_playbook(tmp_path, advised, {"K8S_AUTH_KUBECONFIG": str(tmp_path / "missing")})
    assert find_failures(run.stdout)[0]["reason"] == "unreachable"
    assert re.search(r"for (plant-queue|\$REDACTED\$)/placement-center", run.stdout)  # 2.22 masks vault text
