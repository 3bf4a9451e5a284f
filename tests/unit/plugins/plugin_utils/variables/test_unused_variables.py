# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every variable that the manual lists for a playbook reaches a task, and any other one is reported."""

from __future__ import annotations

import pathlib
import re
import typing as t

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import PLAYBOOKS
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import unused_variables
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.started_playbook import (
    find_started_playbook,
)

from tests.unit.plugins.test_playbook_environment import run_without_cluster
from tools.environment import ROOT
from tools.manual import reference
from tools.options.role_options import ROLES, read_role_options
from tools.options.table import OptionTable
from tools.options.variable_usage import find_input_variables

MAPPED = yaml.safe_load((ROOT / "playbooks/vars/names.yml").read_text())
MEMBER_SETTINGS = (
    *("pc_labels", "pc_annotations", "pc_node_selector"),
    *("pc_tolerations", "pc_priority_class", "pc_pull_secrets"),
)
POD_CREATORS = "deploy upgrade backup restore drill replace_member scale gather hibernate fence recover"
# The variables that the plays read themselves, with the playbooks that must use them.
PLAY_VARIABLES = {
    "context hosts kubeconfig own_variables request_timeout": " ".join(PLAYBOOKS),
    "annotations labels": f"{POD_CREATORS} rollback restart drain expand wake",
    "node_selector priority_class pull_secrets tolerations": POD_CREATORS,
    "serial": "deploy upgrade expand",
    "storage_class_managed": "deploy",
}


def test_each_playbook_uses_the_variables_that_the_manual_lists_for_it() -> None:
    documented = {
        (playbook, variable)
        for variable, meanings in reference.collect_variable_meanings(OptionTable()).items()
        for playbooks in meanings.values()
        for playbook in playbooks
    }
    for names, playbooks in PLAY_VARIABLES.items():
        documented |= {(playbook, f"pc_{name}") for playbook in playbooks.split() for name in names.split()}
    used = {
        (playbook, variable)
        for playbook in PLAYBOOKS
        for variable in unused_variables.list_used_variables(playbook)
    }
    assert len(documented) > 300 and documented - used == set()


@pytest.mark.parametrize("role", ROLES)
def test_every_variable_that_a_role_declares_reaches_one_of_its_tasks(role: str) -> None:
    """A comment does not count, and neither does an entry in ``vars`` that no task uses."""

    def load(folder: str) -> list[t.Any]:
        return [yaml.safe_load(path.read_text()) for path in (ROOT / "roles" / role / folder).glob("*.yml")]

    def list_words(value: object) -> set[str]:
        return set(re.findall(r"\w+", str(value).replace("\\n", " ")))

    unreached = {name: value for file in load("vars") for name, value in file.items()}
    reached = list_words(load("tasks"))
    while names := reached & unreached.keys():
        reached |= list_words([unreached.pop(name) for name in names])
    assert set(read_role_options(role)) - reached == set()


def test_an_upgrade_passes_metadata_and_scheduling_variables_to_the_members() -> None:
    reached = find_input_variables(MAPPED["upgrade_member_settings"], MAPPED)
    assert reached == set(MEMBER_SETTINGS)


@pytest.mark.parametrize(
    "playbook, unused, used",
    [
        ("restart", "pc_image", "pc_ordinal"),
        ("upgrade", "pc_replicas", "pc_annotations"),
        ("deploy", "pc_order", "pc_allow_downgrade"),
        ("hibernate", "pc_backup_id", "pc_backup_method"),
        ("status", "pc_labels", "pc_kubeconfig"),
    ],
)
def test_setting_a_variable_that_only_another_playbook_uses_causes_a_warning(
    playbook: str, unused: str, used: str
) -> None:
    (warning,) = unused_variables.warn_about_unused_variables(playbook, [unused, used])
    assert unused in warning and used not in warning
    assert unused_variables.warn_about_unused_variables(playbook, [used]) == []


def test_setting_a_variable_of_a_deploy_feature_that_is_switched_off_causes_a_warning() -> None:
    names = {"pc_protect_users", "pc_clients"}
    (warning,) = unused_variables.warn_about_switched_off_variables(
        names, lambda switch: switch != "statefulset_protect"
    )
    assert "pc_protect_users" in warning
    for switch, (variable, _dependents) in unused_variables.DEPLOY_SWITCHES.items():
        assert find_input_variables(MAPPED[switch], MAPPED) == {variable}


@pytest.mark.parametrize(
    "arguments, expected",
    [
        (["robustmq.placement_center.status"], "status"),
        (["status"], ""),
        (["site.yml"], ""),
        (["robustmq.placement_center.deploy", "robustmq.placement_center.backup"], ""),
    ],
)
def test_started_playbook_has_no_name_if_the_command_runs_a_users_playbook_or_two_playbooks(
    arguments: list[str], expected: str
) -> None:
    assert find_started_playbook(arguments).name == expected


@pytest.mark.parametrize("playbook, warns", [("robustmq.placement_center.pause", True), ("site.yml", False)])
def test_unused_variable_causes_no_warning_if_a_users_playbook_imports_the_collections_playbook(
    tmp_path: pathlib.Path, playbook: str, warns: bool
) -> None:
    (tmp_path / "site.yml").write_text("- import_playbook: robustmq.placement_center.pause\n")
    run = run_without_cluster(tmp_path, "-e", "pc_ordinal=1", playbook=playbook)
    assert "unreachable" in run.stdout, "the run must get past the variable check"
    assert ("pc_ordinal" in run.stderr) == warns, run.stderr
