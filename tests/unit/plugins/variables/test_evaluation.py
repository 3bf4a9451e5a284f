# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A variable that cannot be evaluated stops the run at its first task, if the run reads that variable."""

import base64
import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import unused_variables

from tests.support.messages import mentions
from tests.unit.plugins.variables.cases import COLLECTION, Case, Inline, Unsafe, build_play, run_cases
from tools.environment import ROOT
from tools.options.role_options import ROLES, load_yaml, read_role_options

MISSING = "{{ vault_door }}"
MAPPED = load_yaml("playbooks/vars/names.yml")


def build_users(password):
    return [{"name": "gate", "password": "first-password"}, {"name": "door", "password": password}]


# The variables, and the words that the error must contain.
BROKEN = {
    "users": (Case({"pc_broker_users": build_users(MISSING)}), "pc_broker_users.1.password vault_door"),
    "ranges": (
        Case({"pc_broker_expose": {"source_ranges": [MISSING]}}),
        "pc_broker_expose.source_ranges.0 vault_door",
    ),
    "entire_value": (Case({"pc_broker_resources": MISSING}), "pc_broker_resources vault_door"),
    "part_of_text": (Case({"pc_namespace": "mq-{{ site }}"}), "pc_namespace site"),
    "labels": (Case({"pc_labels": {"team": MISSING}}), "pc_labels.team vault_door"),
    "indirect": (
        Case({"pc_broker_users": "{{ devices }}", "devices": build_users(MISSING)}),
        "pc_broker_users devices.1.password vault_door",
    ),
    "missing_key": (
        Case(
            {"pc_broker_users": build_users("{{ passwords.door }}"), "passwords": {"gate": "first-password"}}
        ),
        "pc_broker_users.1.password undefined",
    ),
    "syntax": (
        Case({"pc_broker_users": build_users(MISSING)}, {"vault_door": "second{#password"}),
        "pc_broker_users.1.password vault_door vault.yml !unsafe",
    ),
    "kubeconfig": (Case({"pc_kubeconfig": {"users": [{"token": "a{%b"}]}}), "pc_kubeconfig.users.0.token"),
    "loop": (Case({"pc_broker_config": "{{ pc_broker_config }}"}), "pc_broker_config"),
    "filter": (Case({"pc_step_timeout": "{{ 1 // 0 }}"}), "pc_step_timeout"),
    "rendered_flag": (Case({"pc_adopt": "{{ 'ture' }}"}), "pc_adopt ture"),
    "rendered_duration": (Case({"pc_step_timeout": "{{ 'soon' }}"}), "pc_step_timeout soon"),
}


@pytest.fixture(name="broken", scope="module")
def _broken(tmp_path_factory):
    cases = {host: case for host, (case, _words) in BROKEN.items()}
    return run_cases(tmp_path_factory.mktemp("broken"), "broker", cases)


@pytest.mark.parametrize("host", BROKEN)
def test_a_value_that_cannot_be_evaluated_stops_the_playbook_and_is_named(broken, host):
    failure = broken.failures[host]
    assert failure["reason"] == "bad_input" and len(failure["refusals"]) == 1
    assert mentions(failure["msg"], *BROKEN[host][1].split(), "plain.yml")
    assert broken.output.count("TASK [") == 1 and "first-password" not in broken.output


@pytest.mark.parametrize("password", [None, "wrong"])
def test_an_inline_vault_value_needs_the_right_vault_password(tmp_path, password):
    cases = {"door": Case({"pc_broker_users": build_users(Inline("second-password"))})}
    run = run_cases(tmp_path, "broker", cases, "-vvv", password=password)
    assert run.failures["door"]["reason"] == "bad_input" and "first-password" not in run.output
    assert mentions(run.failures["door"]["msg"], "pc_broker_users.1.password", "--ask-vault-pass")


def test_deploy_reports_each_of_its_variables_that_refers_to_an_undefined_variable(tmp_path):
    names = unused_variables.list_used_variables("deploy") - {"pc_hosts", "pc_own_variables"}
    run = run_cases(tmp_path, "deploy", {"all_of_them": Case(dict.fromkeys(names, MISSING))}, "--check")
    messages = [refusal["message"] for refusal in run.failures["all_of_them"]["refusals"]]
    assert len(names) > 40 and {message.split()[2] for message in messages} == names


NEEDS_THE_VAULT = {
    "file": Case({"pc_broker_users": build_users(MISSING), "pc_broker_config": {"llm": {"token": MISSING}}}),
    "inline": Case({"pc_broker_users": build_users(Inline("x")), "pc_broker_config": Inline("{}")}),
}


@pytest.mark.parametrize(
    "playbook, options", [("status", []), ("broker", ["-e", "pc_broker_action=restart"])]
)
def test_status_and_a_broker_restart_need_no_vault(tmp_path, playbook, options):
    run = run_cases(tmp_path, playbook, NEEDS_THE_VAULT, *options, password=None)
    assert [run.failures[host].get("reason") for host in NEEDS_THE_VAULT] == ["unreachable"] * 2, run.output


def test_broker_playbook_accepts_variables_that_are_empty_null_or_omitted_by_a_template(tmp_path):
    variables = {
        "pc_broker_users": "",
        "pc_broker_expose": Unsafe(""),  # as AWX passes an unanswered question
        "pc_broker_config": None,
        "pc_broker_tls_secret": "{{ optional | default('') }}",
        "pc_step_timeout": "{{ optional | default(omit) }}",
    }
    run = run_cases(tmp_path, "broker", {"unset": Case(variables)})
    assert run.failures["unset"].get("reason") == "unreachable", run.output


def test_fleet_reports_only_the_host_with_the_undefined_variable(tmp_path):
    cases = {"good": Case({}), "bad": Case({"pc_checks": [{"that": MISSING}]})}
    run = run_cases(tmp_path, "fleet", cases, "-e", "pc_must_pass=true")
    (result,) = run.failures.values()
    reasons = {cluster["host"]: cluster["reason"] for cluster in result["clusters"]}
    assert reasons == {"good": "unreachable", "bad": "bad_input"}


def test_unsafe_and_inline_vault_values_pass_a_password_with_braces_unchanged(tmp_path):
    password = "a{{b}}c{%d{#e"
    cases = {
        "tagged": Case({"pc_broker_users": build_users(Unsafe(password))}),
        "tagged_in_vault": Case({"pc_broker_users": build_users(MISSING)}, {"vault_door": Unsafe(password)}),
        "inline": Case({"pc_broker_users": build_users(Inline(password))}),
        "from_json": Case({"pc_broker_users": build_users("{{ from_json }}")}),
    }
    (tmp_path / "more.json").write_text(json.dumps({"from_json": {"__ansible_unsafe": password}}))
    tasks = [
        {"import_tasks": str(ROOT / "playbooks/tasks/first.yml")},
        {"fail": {"msg": "{{ broker_users[1].password | b64encode }}"}},  # 2.22 masks vault text
    ]
    play = build_play(vars_files=[str(ROOT / "playbooks/vars/names.yml")], tasks=tasks)
    run = run_cases(tmp_path, play, cases, "-e", "@more.json")
    passwords = {host: base64.b64decode(failure["msg"]).decode() for host, failure in run.failures.items()}
    assert passwords == dict.fromkeys(cases, password)


def test_every_role_checks_its_variables_before_ansibles_validation(tmp_path):
    names = {role: max(read_role_options(role)) for role in ROLES}
    cases = {role: Case({name: [MISSING]}) for role, name in names.items()}
    plays = [play | {"hosts": role} for role in ROLES for play in build_play(roles=[f"{COLLECTION}.{role}"])]
    # A play in which all hosts fail would end the playbook.
    cases["other"] = Case({})
    for play in plays:
        play["hosts"] += ",other"
        play["pre_tasks"] = [{"meta": "end_host", "when": "inventory_hostname == 'other'"}]
    run = run_cases(tmp_path, plays, cases)
    assert {role: failure.get("reason") for role, failure in run.failures.items()} == dict.fromkeys(
        ROLES, "bad_input"
    )
    assert [
        role for role, name in names.items() if not mentions(run.failures[role]["msg"], f"{name}.0")
    ] == []


@pytest.mark.parametrize(
    "role, variables, name",
    [
        ("broker", {"broker_expose": {"source_ranges": [MISSING]}, "broker_users": []}, "broker_expose"),
        ("broker", {"broker_users": "{{ pc_broker_users | default([]) }}"}, "pc_broker_users"),
        ("statefulset", {"upgrade_image_timeout": MISSING}, "upgrade_image_timeout"),
    ],
)
def test_role_stops_at_an_undefined_variable_even_without_argument_validation(
    tmp_path, role, variables, name
):
    task = {"include_role": {"name": f"{COLLECTION}.{role}", "rolespec_validate": False}, "vars": variables}
    run = run_cases(
        tmp_path, build_play(tasks=[task]), {"own": Case({"pc_broker_users": build_users(MISSING)})}
    )
    assert run.failures["own"]["reason"] == "bad_input" and name in run.failures["own"]["msg"]


def test_a_role_that_runs_twice_checks_its_variables_both_times(tmp_path):
    include = {"include_role": {"name": f"{COLLECTION}.pause"}}
    first = {"block": [include], "rescue": [{"debug": {"msg": "rescued"}}]}
    tasks = [first, include | {"vars": {"pause_name": MISSING}}]
    run = run_cases(tmp_path, build_play(tasks=tasks), {"own": Case({})})
    assert run.failures["own"]["reason"] == "unreachable"
    assert mentions(run.output.partition("rescued")[2], "bad_input", "pause_name", "vault_door")
