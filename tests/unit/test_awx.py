# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The AWX asset files: AWX's client imports them repeatedly, and their surveys match the playbooks."""

from __future__ import annotations

import copy
import re
import typing as t

import pytest
import yaml
from dateutil.rrule import rrulestr

from tools.options.role_options import ROLES, find_pass_through_options, read_role_options

from .awx import BASE, FakeAwx, Object
from .awx_assets import (
    ASSETS,
    BEARER,
    CREDENTIAL,
    DATA,
    FILLED,
    GUIDE,
    JOBS,
    PLAYBOOKS,
    ROOT,
    SCHEDULES,
    build_credential,
    create_awx,
    import_assets,
    parse_assets,
    parse_create_options,
)
from .test_names import EXPRESSIONS, VARIABLES, depends_on, evaluate_expressions

(WORKFLOW,) = DATA["workflow_job_templates"]
NIGHTLY = "placement-center backup every night"


@pytest.fixture(scope="module")
def server() -> FakeAwx:
    awx = create_awx()
    assert import_assets(awx, ASSETS, SCHEDULES), awx.validation_errors
    return awx


def test_awx_client_imports_all_templates_projects_inventories_and_schedules(server: FakeAwx) -> None:
    assert server.validation_errors == []
    for kind, name in (
        ("job_templates", "job_templates"),
        ("projects", "projects"),
        ("inventory", "inventories"),
    ):
        assert [o["name"] for o in server.objects[name]] == [o["name"] for o in DATA[kind]]
    for job in JOBS:
        assert server.list_related("job_templates", job["name"], "credentials") == [CREDENTIAL]
        assert server.list_related("job_templates", job["name"], "survey_spec") == [
            job["related"]["survey_spec"]
        ]
    assert server.list_related("inventories", "placement-center", "hosts") == ["localhost"]
    assert [len(server.objects[kind]) for kind in ("schedules", "execution_environments")] == [3, 1]


def test_awx_guide_creates_the_credential_that_the_job_templates_use() -> None:
    credential = DATA["shared"]["credential"]
    assert (parse_create_options()["name"], parse_create_options()["organization"]) == (
        credential["name"],
        credential["organization"]["name"],
    )
    assert (
        parse_create_options()["credential_type"] == credential["credential_type"]["name"] == BEARER["name"]
    )
    inputs = yaml.safe_load(parse_create_options()["inputs"])
    assert inputs.keys() == {"host", "bearer_token", "verify_ssl", "ssl_ca_cert"} and inputs["verify_ssl"]
    assert inputs["bearer_token"].startswith("@"), "read from a file, so the process list does not show it"


def test_awx_import_fails_without_the_credential_and_attaches_it_once_it_exists() -> None:
    server = create_awx(has_credential=False)
    assert not import_assets(server)
    kind, fields = build_credential()
    server.post(f"{BASE}{kind}/", fields)
    assert import_assets(server)
    assert {tuple(server.list_related("job_templates", job["name"], "credentials")) for job in JOBS} == {
        (CREDENTIAL,)
    }


def test_second_awx_import_creates_no_duplicates_and_keeps_credentials_and_schedules() -> None:
    server = create_awx()
    import_assets(server, ASSETS, SCHEDULES)
    moved = {"rrule": "DTSTART:20260101T030000Z RRULE:FREQ=DAILY;INTERVAL=1", "enabled": False}
    server.find_by_name("schedules", NIGHTLY).update(moved)
    before = {kind: len(kept) for kind, kept in server.objects.items()}
    assert import_assets(server) and server.validation_errors == []
    assert {kind: len(kept) for kind, kept in server.objects.items()} == before
    assert server.find_by_name("credentials", CREDENTIAL)["inputs"] == FILLED
    assert server.find_by_name("schedules", NIGHTLY).items() >= moved.items()


def test_awx_notification_is_attached_once_and_no_import_changes_its_address() -> None:
    server, options = create_awx(), parse_create_options("notification_templates")
    with_notification = ASSETS.replace("  notifications: &notifications []\n  # ", "  ")
    assert not import_assets(server, with_notification), "the notification template does not exist yet"

    (configuration,) = re.findall(r"(\{.*\})\n +END\n +\$ python3 awx_cli.py notification_templates", GUIDE)
    webhook = yaml.safe_load(configuration)
    assert webhook.keys() == {"url", "headers"}, "AWX has no default for these two"
    server.post(
        f"{BASE}notification_templates/",
        {**options, "organization": 1, "notification_configuration": webhook},
    )
    before = copy.deepcopy(server.objects["notification_templates"])
    for assets in (with_notification, with_notification, ASSETS):
        assert import_assets(server, assets, SCHEDULES), server.validation_errors
        assert server.objects["notification_templates"] == before
        attached = {
            job["name"]: names
            for job in JOBS
            if (names := server.list_related("job_templates", job["name"], "notification_templates_error"))
        }
        assert attached == {
            f"placement-center {playbook}": [options["name"]] for playbook in ("status", "backup", "drill")
        }


def test_the_status_schedule_fails_on_an_unhealthy_cluster(server: FakeAwx) -> None:
    answers = server.find_by_name("schedules", "placement-center status every hour")["extra_data"]
    (choices,) = (
        q["choices"] for _job, name, q in QUESTIONS if (name, q["variable"]) == ("status", "pc_must_pass")
    )
    assert answers == {"pc_must_pass": "true"} and "true" in choices


def test_awx_import_would_empty_a_credential_that_is_listed_in_the_file() -> None:
    server, credential = create_awx(), DATA["shared"]["credential"]
    listed = {"credentials": [{**credential, "natural_key": credential}]}
    assert import_assets(server, yaml.safe_dump(listed))
    assert server.find_by_name("credentials", CREDENTIAL)["inputs"] == {}, (
        "a field that is not sent is reset to its default"
    )


def test_awx_import_keeps_variables_from_the_file_and_resets_variables_set_in_awx() -> None:
    server, edited_assets = (
        create_awx(),
        ASSETS.replace('pc_backup_secret: ""', "pc_backup_secret: restic-key"),
    )
    for _time in range(2):
        assert import_assets(server, edited_assets)
        variables = yaml.safe_load(server.find_by_name("inventories", "placement-center")["variables"])
        assert variables["pc_backup_secret"] == "restic-key"
        template = server.find_by_name("job_templates", "placement-center backup")
        assert template["extra_vars"] == "pc_hosts: localhost"
        template["extra_vars"] = "pc_backup_secret: by-hand"


def test_importing_the_awx_schedules_again_resets_them_to_the_file() -> None:
    server = create_awx()
    import_assets(server, ASSETS, SCHEDULES)
    server.find_by_name("schedules", NIGHTLY)["enabled"] = False
    assert import_assets(server, SCHEDULES) and server.find_by_name("schedules", NIGHTLY)["enabled"]


def test_awx_kubeconfig_setting_attaches_the_kubeconfig_credential_to_every_template() -> None:
    server = create_awx(has_credential=False)
    assets = re.sub(r"  credential_type: &credential_type .*\n  # ", "  ", ASSETS)
    assert not import_assets(server, assets), "the first import creates the type, but finds no credential"
    kind = server.find_by_name("credential_types", "placement-center kubeconfig")
    server.post(f"{BASE}credentials/", {"name": CREDENTIAL, "organization": 1, "credential_type": kind["id"]})
    assert import_assets(server, assets)
    assert all(
        server.list_related("job_templates", job["name"], "credentials") == [CREDENTIAL] for job in JOBS
    )


@pytest.mark.parametrize("template", [*JOBS, WORKFLOW], ids=lambda template: template["name"])
def test_every_awx_survey_asks_for_pc_hosts_first_and_has_no_default_answers(template: Object) -> None:
    questions = template["related"]["survey_spec"]["spec"]
    variables = [question["variable"] for question in questions]
    assert variables[0] == "pc_hosts" and len(set(variables)) == len(variables)
    assert [question["variable"] for question in questions if "default" in question] == []
    assert all(question["required"] or not question["min"] for question in questions)


@pytest.mark.parametrize(
    "variable", ["pc_force", "pc_allow_unknown_version", "pc_allow_small", "pc_accept_unsigned"]
)
def test_every_playbook_that_uses_an_override_variable_offers_it_in_its_awx_survey(variable: str) -> None:
    asking = {playbook for _job, playbook, question in QUESTIONS if question["variable"] == variable}
    using = {
        each
        for each in PLAYBOOKS.values()
        if any(depends_on(name, variable) for name in list_playbook_expressions(each))
    }
    assert asking and asking == using - {"schedule"}, "schedule would store the override in its CronJobs"


def test_shared_awx_inventory_variables_exist_and_no_survey_overrides_them() -> None:
    given = yaml.safe_load(DATA["shared"]["variables"])
    surveys = [job["related"]["survey_spec"]["spec"] for job in (*JOBS, WORKFLOW)]
    assert given.keys() <= set(VARIABLES) and set(given.values()) == {""}
    assert given.keys().isdisjoint(q["variable"] for survey in surveys for q in survey)


def test_awx_upgrade_workflow_runs_its_jobs_in_order_and_rolls_back_on_failure(server: FakeAwx) -> None:
    def list_next_nodes(name: str, when: str) -> list[str]:
        return t.cast(list[str], server.list_related("workflow_job_template_nodes", name, f"{when}_nodes"))

    path, names = ["status"], {n["id"]: n["name"] for n in server.objects["job_templates"]}
    while following := list_next_nodes(path[-1], "success"):
        path += following
    assert path == ["status", "backup", "canary", "approval", "upgrade", "drill"]
    assert [n for n in path if list_next_nodes(n, "failure") == ["evidence"]] == [
        "canary",
        "approval",
        "upgrade",
    ], "the earlier steps change nothing"
    assert list_next_nodes("evidence", "always") == ["rollback"], "the rollback runs even if evidence fails"
    runs = {
        n["identifier"]: names.get(n.get("unified_job_template"))
        for n in server.objects["workflow_job_template_nodes"]
    }
    assert runs == {
        "status": "placement-center status",
        "backup": "placement-center backup",
        "canary": "placement-center upgrade of the first member",
        "approval": None,
        "upgrade": "placement-center upgrade",
        "drill": "placement-center drill",
        "evidence": "placement-center evidence",
        "rollback": "placement-center rollback",
    }
    assert (
        server.list_related("workflow_job_template_nodes", "approval", "create_approval_template")[0][
            "timeout"
        ]
        > 0
    )
    assert yaml.safe_load(WORKFLOW["extra_vars"]) == {"pc_must_pass": True, "pc_unfinished_only": True}
    (canary,) = (job for job in JOBS if job["name"].endswith("first member"))
    assert yaml.safe_load(canary["extra_vars"]) == {"pc_canary": True}


def test_every_playbook_has_an_awx_template_and_no_template_allows_simultaneous_jobs() -> None:
    assert {PLAYBOOKS[job["playbook"]] for job in JOBS} == set(PLAYBOOKS.values())
    assert [job["name"] for job in (*JOBS, WORKFLOW) if job["allow_simultaneous"]] == []


# Prefixes of the variables of other roles that a playbook also runs
INCLUDED = {
    "deploy": ("upgrade_",),
    "fleet": ("pc_shared_fleet_health", "status_format"),
    "hibernate": ("backup_",),
    "recover": ("statefulset_", "upgrade_"),
    "restore": ("backup_",),
}


def list_playbook_expressions(playbook: str) -> list[str]:
    """Return the names of the expressions of a playbook and of its roles' variables."""
    (play,) = yaml.safe_load((ROOT / f"playbooks/{playbook}.yml").read_text())
    entry = (
        play["roles"][0]["role"]
        if "roles" in play
        else play["tasks"][0]["ansible.builtin.import_role"]["name"]
    )
    roles = tuple(f"{role}_" for role in ROLES if re.search(rf"\b{role}\b", entry))
    roles += INCLUDED.get(playbook, ())
    return [name for name in EXPRESSIONS if name.startswith((*roles, f"{playbook} "))]


CHOICES: dict[str, set[str]] = {
    name: set(option["choices"])
    for role in ROLES
    for name, option in [*find_pass_through_options(role).items(), *read_role_options(role).items()]
    if option.get("choices")
}
QUESTIONS = [
    (job["name"], PLAYBOOKS[job["playbook"]], q)
    for job in JOBS
    for q in job["related"]["survey_spec"]["spec"]
    if q["variable"] != "pc_hosts"  # selects the play's hosts, and reaches no role
]


@pytest.mark.parametrize(
    "playbook, question", [q[1:] for q in QUESTIONS], ids=[f"{q[0]}-{q[2]['variable']}" for q in QUESTIONS]
)
def test_survey_question_sets_a_playbook_variable_and_states_the_playbooks_default(
    playbook: str, question: Object
) -> None:
    dependents = [
        name for name in list_playbook_expressions(playbook) if depends_on(name, question["variable"])
    ]
    assert dependents, "the playbook does not use this variable"
    default = "".join(re.findall(r"The default is (\w+)\.$", question["question_description"]))
    assert convert_to_strings(
        evaluate_expressions(dependents, **{question["variable"]: default})
    ) == convert_to_strings(evaluate_expressions(dependents))
    assert not question["required"] or default == ""
    if question["type"] == "multiplechoice":
        assert default in question["choices"] or "Empty keeps" in question["question_description"]
        known_choices = [CHOICES[name] for name in dependents if name in CHOICES]
        assert all(set(question["choices"]) <= choices for choices in known_choices)
    elif default != "":
        size = int(default) if question["type"] == "integer" else len(default)
        assert question["min"] <= size <= question["max"]


def convert_to_strings(variables: Object) -> dict[str, str]:
    """Return the values as lowercase strings, because a survey often sends numbers and flags as text."""
    return {name: str(value).lower() for name, value in variables.items()}


def test_workflow_survey_asks_only_for_variables_of_its_jobs_and_not_for_pc_canary() -> None:
    asked = {q["variable"] for q in WORKFLOW["related"]["survey_spec"]["spec"]}
    jobs = {
        n["unified_job_template"]["name"]
        for n in WORKFLOW["related"]["workflow_nodes"]
        if "unified_job_template" in n
    }
    playbooks = [PLAYBOOKS[job["playbook"]] for job in JOBS if job["name"] in jobs]
    for variable in asked - {"pc_hosts"} | yaml.safe_load(WORKFLOW["extra_vars"]).keys():
        assert any(
            depends_on(name, variable)
            for playbook in playbooks
            for name in list_playbook_expressions(playbook)
        ), variable
    assert "pc_canary" not in asked and "pc_image" in asked


def test_survey_question_for_the_profile_offers_every_profile() -> None:
    asked = [set(q["choices"]) for _job, _playbook, q in QUESTIONS if q["variable"] == "pc_profile"]
    assert asked and all(choices == CHOICES["status_profile"] for choices in asked)


def test_every_awx_schedule_has_a_rule_that_recurs() -> None:
    schedules = parse_assets(SCHEDULES)["schedules"]
    assert [s["natural_key"]["unified_job_template"]["name"] for s in schedules] == [
        "placement-center backup",
        "placement-center drill",
        "placement-center status",
    ]
    assert all(
        len(list(zip(rrulestr(s["rrule"]), range(2)))) == 2 and "INTERVAL=" in s["rrule"] for s in schedules
    )


def test_awx_asset_file_takes_project_url_and_image_from_its_shared_settings_and_lists_no_credential() -> (
    None
):
    settings = yaml.safe_load(ASSETS)["shared"]
    (project,) = DATA["projects"]
    (environment,) = DATA["execution_environments"]
    assert (project["scm_url"], project["scm_branch"]) == (settings["source"], settings["revision"])
    assert environment["image"] == settings["image"]
    assert "credentials" not in DATA, "an import would overwrite those that AWX has"
    for kind in DATA["credential_types"]:
        (field,) = kind["inputs"]["fields"]
        assert field["secret"]
        assert kind["injectors"]["file"] == {f"template.{field['id']}": "{{ " + field["id"] + " }}"}, (
            "a file, so that no command line or result contains the secret"
        )
