# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An AWX user can follow every message: with a survey, or with a documented inventory variable."""

from __future__ import annotations

import re

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import list_steps
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.option_spelling import CHOICES
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import commands
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import unused_variables

from tools.options.role_options import ROLES, find_pass_through_options, load_yaml
from tools.options.table import OptionTable
from tools.options.variable_usage import find_input_variables

from .awx import BASE, Object
from .awx_assets import (
    DATA,
    GUIDE,
    JOBS,
    PLAYBOOKS,
    add_host_variables,
    create_awx,
    import_assets,
    read_device_users_example,
)
from .message_texts import list_message_texts

MAPPING = load_yaml("playbooks/vars/names.yml")
TEXTS = [each.text for each in list_message_texts()]
ADVISED = sorted({*re.findall(r"\bpc_\w+", " ".join(TEXTS))} & OptionTable().variables.keys())
INVENTORY_VARIABLES = {
    *re.findall(r"``(pc_\w+)``", "".join(re.findall(r"(?s)\nInventory variables\n~+\n(.*?)\n~{4}", GUIDE)))
}
USED_BY_PLAYBOOK = {each: unused_variables.list_used_variables(each) for each in PLAYBOOKS.values()}
SURVEYS = [*JOBS, *DATA["workflow_job_templates"]]
QUESTIONS = [question for each in SURVEYS for question in each["related"]["survey_spec"]["spec"]]
# These variables reach a playbook, but no message of that playbook asks for them.
NOT_ASKED = {
    "deploy": {"pc_canary"},  # messages name the upgrade playbook
    "recover": {"pc_canary"},
    "hibernate": {
        "pc_list_kept",
        "pc_rotate_password",
        "pc_delete_kept",
        "pc_confirm",
        "pc_ordinal",
    },  # of the backup playbook
    "restore": {"pc_list_kept", "pc_rotate_password", "pc_delete_kept", "pc_ordinal"},
    "destroy": {"pc_allow_small", "pc_monitoring_labels", "pc_status_probe"},  # of the roles that purge
    "schedule": {"pc_allow_small", "pc_status_probe"},  # an answer would stay in the CronJobs
}


def can_launch(playbook: str, variable: str, value: str = "") -> bool:
    """Return whether a job template of the playbook can get the value; without one, any value."""
    for job in (each for each in JOBS if PLAYBOOKS[each["playbook"]] == playbook):
        for question in job["related"]["survey_spec"]["spec"]:
            if question["variable"] == variable and (not value or is_accepted(question, value)):
                return True
        fixed = yaml.safe_load(job["extra_vars"]) or {}
        if variable in fixed and value in ("", str(fixed[variable]).lower()):
            return True
    return False


def is_accepted(question: Object, value: str) -> bool:
    """Return whether AWX accepts the answer. An upper-case word is a placeholder."""
    if question["type"] == "multiplechoice":
        return value in question["choices"]
    size = int(value) if value.isdigit() and question["type"] == "integer" else len(value)
    return value.isupper() or bool(question["min"] <= size <= question["max"])


def list_advised_runs() -> list[tuple[str, str, str]]:
    """Return the playbook, variable and value of each command that a summary can build from a message."""
    steps = [step for text in TEXTS for step in list_steps(text) if step.playbook]
    return sorted({(step.playbook, *setting) for step in steps for setting in step.settings.items()})


def find_choices(variable: str) -> set[str]:
    """Return the values that the modules and roles accept; empty if they have no list of choices."""
    options = {name: spec for role in ROLES for name, spec in find_pass_through_options(role).items()}
    choices: set[str] = set()
    for name, expression in MAPPING.items():
        if variable in find_input_variables(str(expression), MAPPING):
            choices.update(options.get(name, {}).get("choices") or CHOICES.get(name.partition("_")[2], ()))
    return choices - {"openmetrics"} if variable == "pc_history_format" else choices  # history has no metrics


def test_scan_of_user_messages_finds_the_variables_and_playbook_runs_that_they_recommend() -> None:
    assert {"pc_status_probe", "pc_broker_storage_size", "pc_adopt"} <= set(ADVISED)
    assert {("broker", "pc_broker_action", "move_topics"), ("status", "pc_status_probe", "true")} <= set(
        list_advised_runs()
    )


@pytest.mark.parametrize("variable", ADVISED)
def test_variable_that_a_message_names_can_be_set_in_awx_by_survey_or_documented_inventory_variable(
    variable: str,
) -> None:
    playbooks_without_question = [
        playbook
        for playbook, used in USED_BY_PLAYBOOK.items()
        if variable in used - NOT_ASKED.get(playbook, set()) and not can_launch(playbook, variable)
    ]
    assert not playbooks_without_question or variable in INVENTORY_VARIABLES


def test_inventory_variables_in_the_awx_guide_all_exist_and_none_is_meant_for_a_single_run() -> None:
    assert INVENTORY_VARIABLES and OptionTable().variables.keys() >= INVENTORY_VARIABLES
    assert INVENTORY_VARIABLES.isdisjoint(commands.SINGLE_RUN_VARIABLES)


@pytest.mark.parametrize("playbook, variable, value", list_advised_runs())
def test_every_run_that_a_message_advises_can_be_launched_from_awx(
    playbook: str, variable: str, value: str
) -> None:
    is_default = (playbook, variable, value) == ("backup", "pc_list_kept", "false")
    assert is_default or can_launch(playbook, variable, value)


def test_awx_surveys_accept_every_variable_value_that_a_message_tells_the_user_to_set() -> None:
    settings = {each for text in TEXTS for each in re.findall(r"\b(pc_\w+)=([\w,:/@+%-]+)", text)}
    rejected = {
        (variable, value)
        for variable, value in settings
        for question in QUESTIONS
        if question["variable"] == variable and not is_accepted(question, value)
    }
    assert settings and not rejected


@pytest.mark.parametrize("variable", sorted({each["variable"] for each in QUESTIONS if each["choices"]}))
def test_survey_question_offers_every_choice_of_its_variable(variable: str) -> None:
    offered = {frozenset(each["choices"]) for each in QUESTIONS if each["variable"] == variable}
    assert offered == {frozenset(find_choices(variable) or ("false", "true"))}


def test_survey_question_name_ends_with_its_variable() -> None:
    assert [each for each in QUESTIONS if not each["question_name"].endswith(f" ({each['variable']})")] == []


def test_mqtt_users_from_the_awx_guide_and_their_vault_credential_survive_a_second_awx_import() -> None:
    server, assets = create_awx(), add_host_variables(read_device_users_example())
    assert import_assets(server, assets)
    kind = server.post(f"{BASE}credential_types/", {"name": "Vault", "kind": "vault"}).json()
    vault = server.post(f"{BASE}credentials/", {"name": "devices", "credential_type": kind["id"]}).json()
    broker = server.find_by_name("job_templates", "placement-center broker")
    server.post(broker["related"]["credentials"], {"id": vault["id"]})

    assert import_assets(server, assets)
    valve, door = yaml.safe_load(server.find_by_name("hosts", "localhost")["variables"])["pc_broker_users"]
    assert valve["secret"] and door["password"]["__ansible_vault"].startswith("$ANSIBLE_VAULT;")
    assert "devices" in server.list_related("job_templates", broker["name"], "credentials")
