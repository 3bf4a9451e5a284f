# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every option of every module accepts an inline vault value."""

import base64
import datetime
import re

from tests.unit.plugins.variables.cases import COLLECTION, Case, Inline, build_play, run_cases

# One module for each action plugin that starts modules. test_routing.py shows that every module has one.
MODULES = ("pc_partition_step", "pc_health", "pc_history", "pc_fleet")


def run_tasks(folder, tasks):
    """Return the error message of each task, which all fail because there is no cluster."""
    tasks = [task | {"register": f"result{index}", "ignore_errors": True} for index, task in enumerate(tasks)]
    # From 2.22 on, Ansible masks the text of vault values in its output.
    messages = [f"{{{{ result{index}.msg | b64encode }}}}" for index in range(len(tasks))]
    play = build_play(tasks=[*tasks, {"fail": {"msg": messages}}])
    python = {"ansible_python_interpreter": "{{ ansible_playbook_python }}"}
    run = run_cases(folder, play, {"own": Case(python)}, "-vv")
    assert "/pc_launch_" in run.output
    return [base64.b64decode(message).decode() for message in run.last_failure["msg"]]


def test_every_kind_of_module_gets_the_text_of_an_inline_vault_value(tmp_path):
    # A module converts all of its options in one step, so one option stands for all.
    tasks = [{f"{COLLECTION}.{module}": {"request_timeout": Inline("soon")}} for module in MODULES]
    messages = dict(zip(MODULES, run_tasks(tmp_path, tasks), strict=True))
    assert {name: text for name, text in messages.items() if "Vault" in text or "JSON" in text} == {}
    assert "'soon'" in messages["pc_health"]


def test_nested_inline_vault_values_and_dates_reach_the_module(tmp_path):
    options = {"namespace": Inline("plant-queue"), "annotations": {"since": datetime.date(2027, 1, 2)}}
    tasks = [
        {
            f"{COLLECTION}.pc_health": {
                "kubeconfig": Inline("/missing/decrypted"),
                "namespace": Inline("plant-queue"),
            }
        },
        {f"{COLLECTION}.pc_apply": options | {"statefulset": {"storage_size": Inline("20GB")}}},
    ]
    health, apply = run_tasks(tmp_path, tasks)
    assert "/missing/decrypted" in health and "'20GB'" in apply


def test_playbook_variables_can_be_inline_vault_values(tmp_path):
    variables = {
        "pc_kubeconfig": Inline("relative/decrypted"),
        "pc_namespace": Inline("plant-queue"),
        "pc_must_pass": Inline("yes"),
        "pc_max_lag": Inline("7"),
        "pc_content": Inline("off"),
        "pc_checks": Inline("[]"),
        "pc_backup_signing_key_file": Inline("key"),
        "pc_metrics_dest": Inline("metrics.prom"),
    }
    (tmp_path / "relative").mkdir()
    (tmp_path / "relative/decrypted").write_text("current-context: only-in-this-file\n")
    run = run_cases(tmp_path, "status", {"own": Case(variables)})
    assert run.failures["own"]["reason"] == "unreachable" and "only-in-this-file" in run.output, run.output
    assert "does not exist" not in run.failures["own"]["msg"]
    assert re.search(r"for (plant-queue|\$REDACTED\$)/placement-center", run.output)
