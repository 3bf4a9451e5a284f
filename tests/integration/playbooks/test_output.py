# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an operator sees: one summary, each failure once, no skipped tasks, and no hang on a closed pipe."""

from __future__ import annotations

import json
import shlex
import subprocess

import pytest
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import run_summary

from tests.integration.support.cluster import COLLECTION, NAME, Cluster
from tests.integration.support.playbooks import playbook_runs
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.support.phrases import Phrase


def read_summary(screen: str) -> str:
    """Return the only summary on the screen."""
    _before, summary = screen.split("Summary of ")
    return summary.partition("PLAY RECAP")[0]


@pytest.mark.core
def test_failed_playbook_prints_its_error_once_with_the_reason_code_and_a_working_status_command(
    running_cluster: Cluster,
) -> None:
    run = running_cluster.play("restart", quick=False, pc_ordinal=9)
    failure, summary = run.failure(), read_summary(run.output)
    assert run.exit_code == 2 and failure["reason"] == "ordinal_unknown" and failure["hint"] in failure["msg"]
    assert run.output.count(failure["msg"].removesuffix(failure["hint"]).strip()) == 1, run.output
    assert "ordinal_unknown" in summary and "FAILED! =>" not in run.output and "``" not in run.output
    assert summary.count("Duration:") == 1

    command = next(line for line in summary.splitlines() if f"{COLLECTION}.status" in line)
    status = playbook_runs.run(shlex.split(command), {})
    assert status.returncode == 0 and f"{running_cluster.namespace}/{NAME}" in read_summary(status.stdout)


def test_successful_playbooks_end_with_a_summary_and_skip_no_task(cluster: Cluster, tmp_path) -> None:
    summaries = {}
    for playbook, flags, variables in (
        ("deploy", ["--check"], {}),
        ("deploy", [], {}),
        ("status", [], {}),
        ("history", [], {}),
        ("backup", [], {"pc_backup_verify": False}),
        ("restore", [], {"pc_backup_id": "latest"}),
        ("recover", [], {}),
        ("upgrade", [], {"pc_image": "robustmq/placement-center:0.4.0", "pc_receipt_dest": str(tmp_path)}),
        ("destroy", [], {"pc_confirm": NAME}),
    ):
        run = cluster.play(playbook, *flags, **variables)
        assert run.exit_code == 0 and "``" not in run.output, run.output
        assert flags or "skipping:" not in run.output, run.output
        assert flags or " plan: " not in run.output, run.output
        summaries[playbook] = read_summary(run.output)
        assert "Next:" in summaries[playbook] and summaries[playbook].count("Duration:") == 1
    assert run_summary.WARNING_BY_BACKUP_LEVEL[1] in summaries["backup"]
    assert f"Deleted: StatefulSet {NAME}" in summaries["destroy"] and "Kept:" in summaries["destroy"]
    assert sum("PersistentVolume " in row for row in summaries["destroy"].splitlines()) == 3


def test_deploy_in_check_mode_announces_a_restart_only_if_the_pod_template_changes(cluster: Cluster) -> None:
    cluster.play_successfully("deploy")
    assert Phrase.WOULD_RESTART not in cluster.play_successfully("deploy", "--check").output
    run = cluster.play_successfully("deploy", "--check", pc_image="robustmq/placement-center:0.4.0")
    assert Phrase.WOULD_RESTART in read_summary(run.output)


def test_backup_deletion_is_printed_as_a_plan_until_it_is_confirmed(cluster: Cluster) -> None:
    cluster.play_successfully("deploy")
    backup_id = create_backup(cluster)["id"]
    for confirmation, label in (({}, "plan"), ({"pc_confirm": NAME}, "step")):
        run = cluster.play_successfully("backup", pc_delete_kept=backup_id, **confirmation)
        assert f" {label}: delete backup {backup_id}" in run.output, run.output


@pytest.mark.parametrize(
    "playbook, variables",
    [
        *((name, {}) for name in ("backup", "gather", "hibernate", "pause", "restart", "rollback", "wake")),
        *((name, {"pc_ordinal": 1}) for name in ("fence", "replace_member")),
        ("drain", {"pc_node": "a"}),
        ("expand", {"pc_storage_size": "2Gi"}),
        ("scale", {"pc_replicas": 5}),
        ("upgrade", {"pc_image": "robustmq/placement-center:0.4.0"}),
    ],
)
def test_a_mistyped_namespace_is_reported_as_a_missing_cluster(cluster, playbook, variables):
    failure = cluster.play(playbook, quick=False, pc_confirm=NAME, **variables).failure()
    assert failure["reason"] == "set_missing", failure


def test_json_result_format_prints_the_failure_on_one_line(cluster: Cluster) -> None:
    command = ["ansible-playbook", f"{COLLECTION}.restart", "-e", f"pc_namespace={cluster.namespace}"]
    run = playbook_runs.run(command, {"ANSIBLE_CALLBACK_RESULT_FORMAT": "json"})
    dump = next(line for line in run.stdout.splitlines() if "FAILED! => " in line)
    assert json.loads(dump.partition("FAILED! => ")[2])["reason"] == "set_missing"


def test_rescue_block_around_a_failed_status_role_gets_the_reason_code_and_the_message(
    cluster: Cluster,
) -> None:
    variables = {"status_namespace": cluster.namespace, "status_must_pass": True}
    checks = [
        "ansible_failed_result.reason == status_health.reason == 'set_missing'",
        "ansible_failed_result.msg == status_health.msg",
        "ansible_failed_result.reasons | length > 0",
        "status_health is failed",
    ]
    task = {
        "block": [{"include_role": {"name": f"{COLLECTION}.status"}, "vars": variables}],
        "rescue": [{"assert": {"that": checks}}],
    }
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [task]}
    run = playbook_runs.run(["ansible-playbook", "/dev/stdin"], {}, json.dumps([play]))
    assert run.returncode == 0 and "rescued=1" in run.stdout, run.stdout


@pytest.mark.parametrize(
    "keywords, role_options",
    [({"ignore_errors": True}, {}), ({"any_errors_fatal": True}, {}), ({}, {"tasks_from": "steps"})],
)
def test_failed_role_prints_ansibles_own_error_with_ignore_errors_any_errors_fatal_or_tasks_from(
    cluster, keywords, role_options
):
    task = {
        "include_role": {"name": f"{COLLECTION}.upgrade", **role_options},
        "vars": {"upgrade_namespace": cluster.namespace, "upgrade_evidence": False},
    }
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [task], **keywords}
    run = playbook_runs.run(["ansible-playbook", "/dev/stdin"], {}, json.dumps([play]))
    assert "FAILED! =>" in run.stdout and "set_missing" in run.stdout, run.stdout
    assert "The summary has the details" not in run.stdout


def test_upgrade_imported_by_another_playbook_starts_no_further_batch_of_hosts_after_one_host_fails(
    running_cluster, tmp_path
):
    namespaces = {
        "bad": f"{running_cluster.namespace}-none",
        "good": running_cluster.namespace,
        "later": running_cluster.namespace,
    }
    hosts = {host: {"pc_namespace": namespace} for host, namespace in namespaces.items()}
    variables = {"pc_hosts": "all", "pc_serial": 2, "pc_stable_seconds": 1, "pc_receipt_dest": str(tmp_path)}
    files = {
        "hosts.yml": {"all": {"hosts": hosts}},
        "fleet.yml": [{"import_playbook": f"{COLLECTION}.upgrade"}],
        "site.yml": [{"import_playbook": "fleet.yml", "vars": variables}],
    }
    for name, content in files.items():
        (tmp_path / name).write_text(json.dumps(content))
    run = playbook_runs.run(["ansible-playbook", "-i", f"{tmp_path}/hosts.yml", f"{tmp_path}/site.yml"], {})
    assert "(host bad)" in run.stdout and "(host good)" in run.stdout, run.stdout + run.stderr
    assert run.returncode == 2 and "(host later)" not in run.stdout, run.stdout


def test_status_run_on_several_inventory_hosts_prints_one_summary_per_host(cluster: Cluster) -> None:
    run = cluster.play("status", "-i", "one,two", pc_hosts="all", pc_must_pass=True)
    for host in ("one", "two"):
        assert run.output.count(f"(host {host})") == run.output.count(f"-e pc_hosts={host} ") == 1, run.output


def test_playbook_with_the_json_callback_prints_json_to_stdout_and_its_summary_to_stderr(
    cluster: Cluster,
) -> None:
    command = ["ansible-playbook", f"{COLLECTION}.restart", "-e", f"pc_namespace={cluster.namespace}"]
    env = playbook_runs.make_environment({"ANSIBLE_STDOUT_CALLBACK": "ansible.posix.json"})
    run = subprocess.run(command, env=env, check=False, capture_output=True, text=True, input="", timeout=120)
    assert json.loads(run.stdout)["stats"]["localhost"]["failures"] == 1
    assert "reason code" in read_summary(run.stderr)


@pytest.mark.parametrize("redirection", ["", "2>&1"])
def test_playbook_exits_when_its_output_pipe_is_closed(cluster: Cluster, redirection: str) -> None:
    playbook = f"timeout 90 ansible-playbook {COLLECTION}.status -e pc_namespace={cluster.namespace}"
    script = f"{playbook} {redirection} | grep -q PLAY; exit ${{PIPESTATUS[0]}}"
    env = playbook_runs.make_environment({})
    run = subprocess.run(["bash", "-c", script], env=env, check=False, capture_output=True, input=b"")
    assert run.returncode == 0, run.stderr
