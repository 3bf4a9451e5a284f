# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The main playbooks under the installed ansible-core. `make matrix` repeats this for every version."""

from __future__ import annotations

import json
import re

import pytest
import yaml

from tests.integration.support.cluster import COLLECTION, NAME, QUICK_VARIABLES, kubectl, wait_healthy
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks import backup_runs, restore_runs
from tests.integration.support.playbooks.upgrade_runs import (
    read_member_versions,
    run_upgrade,
    wait_for_writes,
)

pytestmark = pytest.mark.long


def test_upgrade_backup_drill_and_restore_keep_every_acknowledged_write(cluster):
    cluster.play_successfully("deploy", "--check")
    cluster.play_successfully("deploy")
    assert cluster.play_successfully("deploy").changed == 0
    assert cluster.play_successfully("status").last_result("pc_health")["healthy"]
    with Writer(cluster) as writer:
        wait_for_writes(writer)
        upgrade = run_upgrade(cluster, "0.4.0")
    assert upgrade.exit_code == 0, upgrade.output
    assert read_member_versions(cluster) == ["0.4.0"] * 3 and writer.find_lost_writes() == []

    backup = backup_runs.create_backup(cluster)
    assert cluster.play_successfully("drill").last_result("pc_drill")["id"] == backup["id"]
    restore_runs.destroy_members_and_data(cluster)
    restore = restore_runs.run_restore(cluster, backup["id"])
    assert restore.exit_code == 0, restore.output
    wait_healthy(cluster)
    assert restore_runs.list_surviving_writes(cluster, writer) == writer.acknowledged
    assert cluster.play_successfully("fleet").last_result("pc_fleet")["healthy"]


def test_jinja_in_cluster_data_and_awx_survey_answers_is_not_evaluated(cluster, tmp_path):
    marker = tmp_path / "evaluated"
    template = f"{{{{ lookup('pipe', 'touch {marker}') }}}}"
    # Before 2.19, Ansible also converts text that looks like a Python value.
    texts = {"template": template, "statement": "{% if", "list": "[1,2]", "flag": "True"}
    survey = tmp_path / "survey.yml"  # AWX marks the answers as unsafe
    survey.write_text(f"pc_annotations: !unsafe {json.dumps(yaml.safe_dump(texts))}")
    cluster.play_successfully("deploy", "-e", f"@{survey}")

    # deploy passes the live pod template from the result of one task to the arguments of the next.
    update = cluster.play_successfully("deploy", "-e", f"@{survey}", pc_env={"ROUND": "2"})
    assert template in json.dumps([task.get("template") for task in update.tasks])
    assert texts.items() <= cluster.get("pod", f"{NAME}-0")["metadata"]["annotations"].items()

    # A pod's image tag reaches results, the summary, the job artifact and the support bundle. The kubelet's
    # message alone would not do: it alternates between the invalid image and a back-off.
    kubectl("set", "image", "-n", cluster.namespace, f"pod/{NAME}-2", "*=image:{{31337*3}}")
    runs = [
        cluster.play(
            "deploy", "-e", f"@{survey}", pc_env={"ROUND": "2"}, pc_stable_seconds=11, pc_wait_patience=1
        ),
        cluster.play("status", pc_status_format="json", pc_must_pass=True),
        cluster.play("fleet", pc_status_format="json"),
    ]
    for run in runs:
        assert "{{31337*3}}" in run.output and not re.search(r"(?<![\w.])94011\b", run.output), run.output
    assert runs[0].exit_code and not marker.exists()


def test_storage_config_statefulset_status_and_backup_roles_succeed_in_a_users_own_play(cluster):
    """The playbooks skip Ansible's validation of role arguments, but a user's play does not."""
    names = ("config", "statefulset", "status", "backup")
    variables = {f"{name}_namespace": cluster.namespace for name in names} | {
        f"statefulset_{option}": QUICK_VARIABLES[f"pc_{option}"]
        for option in ("probes", "resources", "storage_size", "stable_seconds")
    }
    roles = [f"{COLLECTION}.{name}" for name in ("storage", *names)]
    play = {"hosts": "localhost", "gather_facts": False, "vars": variables, "roles": roles}
    run = cluster.run_ansible(["ansible-playbook", "/dev/stdin"], text=json.dumps([play]))
    assert run.exit_code == 0, run.output
    assert run.last_result("pc_health")["healthy"] and run.last_result("pc_backup")["id"]
