# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""In a user's own play, a role reads the ``pc_`` variables where its own are not set."""

import json
import re

import pytest

from tests.support.messages import mentions
from tests.unit.plugins.variables.cases import COLLECTION, Case, build_play, run_cases
from tools.environment import ROOT
from tools.options.role_defaults import needs_private_fallback
from tools.options.role_options import ROLES, read_role_options
from tools.options.table import OptionTable

REQUIRED = {"pc_ordinal": 1, "pc_node": "node-1", "pc_confirm": "placement-center", "pc_backup_id": "latest"}


def test_without_pc_variables_each_role_variable_has_its_documented_default(tmp_path):
    options = {name: option for role in ROLES for name, option in read_role_options(role).items()}
    defaults = {name: option["default"] for name, option in options.items() if "default" in option}
    shown = {"fail": {"msg": {name: f"{{{{ {name} }}}}" for name in defaults}}}
    files = [str(ROOT / f"roles/{role}/defaults/main.yml") for role in ROLES]
    run = run_cases(tmp_path, build_play(vars_files=files, tasks=[shown]), {"own": Case({})})
    values = run.failures["own"]["msg"]
    values = json.loads(values) if isinstance(values, str) else values
    assert {name: str(value) for name, value in values.items()} == {
        name: str(value) for name, value in defaults.items()
    }


@pytest.mark.parametrize("role", ROLES)
def test_no_task_omits_an_option_that_a_pc_variable_can_set(role):
    text = "".join(path.read_text() for path in (ROOT / "roles" / role).glob("[tv]*/*.yml"))
    options = OptionTable().list_role_options(role)
    names = {f"{role}_{name}" for name, option in options.items() if needs_private_fallback(option)}
    assert names.intersection(re.findall(r"(\w+) \| default\((?!_)", text)) == set()


def test_every_role_passes_ansibles_validation_and_uses_the_namespace_and_kubeconfig(tmp_path):
    roles = [role for role in ROLES if role != "fleet"]
    task = {"include_role": {"name": f"{COLLECTION}.{{{{ inventory_hostname }}}}"}}
    variables = {
        "pc_namespace": "mq",
        "pc_kubeconfig": "/absent/config",
        "pc_storage_size": "9Gi",
        **REQUIRED,
    }
    parts = {"preflight_storage": {}}
    run = run_cases(tmp_path, build_play(tasks=[task]), dict.fromkeys(roles, Case(variables | parts)))
    assert {role: "/absent/config" in run.failures[role]["msg"] for role in roles} == dict.fromkeys(
        roles, True
    )
    in_namespace = re.findall(r"Summary of \w+ for mq/placement-center \(host (\w+)\)", run.output)
    assert sorted(in_namespace) == [role for role in roles if role != "storage"]


CASES = {
    "own_wins": Case({"pc_namespace": "shared", "fence_namespace": "own", "pc_ordinal": 1}),
    "number": Case({"pc_ordinal": "first"}),
    "flag": Case({"pc_ordinal": 1, "pc_fence": "ture"}),
    "undefined": Case({"pc_ordinal": 1, "pc_context": "{{ site }}"}),
    "required": Case({}),
    "typo": Case({"pc_ordinal": 1, "pc_namspace": "mq"}),
    "not_read": Case(
        {"pc_ordinal": 1, "pc_broker_users": "{{ vault }}", "pc_own_variables": ["pc_x"], "pc_x": 1}
    ),
}


def test_role_checks_the_pc_variables_that_it_reads_and_prefers_its_own(tmp_path):
    run = run_cases(tmp_path, build_play(roles=[f"{COLLECTION}.fence"]), CASES)
    messages = {host: each["msg"] for host, each in run.failures.items() if each["reason"] == "bad_input"}
    named = {
        "number": "pc_ordinal",
        "flag": "pc_fence",
        "undefined": "pc_context",
        "required": "fence_ordinal",
    }
    assert messages.keys() == named.keys()
    assert [host for host, name in named.items() if not mentions(messages[host], name)] == []
    assert "for own/placement-center (host own_wins)" in run.output
    assert re.search(r"WARNING.*pc_namspace", run.output) and "variable pc_x" not in run.output


def test_module_defaults_of_the_play_come_before_pc_kubeconfig(tmp_path):
    defaults = {f"group/{COLLECTION}.all": {"kubeconfig": "/absent/own"}}
    play = build_play(roles=[f"{COLLECTION}.pause"], module_defaults=defaults)
    run = run_cases(tmp_path, play, {"own": Case({"pc_kubeconfig": "/absent/shared"})})
    assert "/absent/own" in run.failures["own"]["msg"] and "/absent/shared" not in run.output
