# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A misspelled variable is reported with a suggestion. The user's own variables are accepted."""

from __future__ import annotations

import json
import os
import pathlib
import re
import subprocess
import typing as t

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import (
    checks as variable_checks,
)

from tests.support.messages import mentions
from tests.unit.plugins.failures import find_failures
from tests.unit.plugins.playbooks import run_playbook

ROOT = pathlib.Path(__file__).parents[5]
KNOWN = {
    **dict.fromkeys(("pc_image", "pc_storage_class", "pc_checks", "pc_shared_image"), False),
    "pc_own_variables": False,
    "pc_canary": True,
}
RESULT = {"changed": False, "failed": False}

CASES: list[tuple[str, dict[str, t.Any], list[tuple[str, str]]]] = [
    ("all names are correct", {"pc_image": "a:1", "pc_checks": [{"that": "x"}]}, []),
    (
        "a misspelled name",
        {"pc_imag": "a:1"},
        [("variable_unknown", "pc_imag pc_image")],
    ),
    ("no similar name", {"pc_zzz": 1}, [("variable_unknown", "pc_zzz")]),
    (
        "an internal variable is not suggested",
        {"pc_shared_imag": 1},
        [("variable_unknown", "pc_shared_imag")],
    ),
    ("another prefix", {"pcimag": 1, "upgrade_imag": 2, "PC_HOME": 3}, []),
    *(
        (f"another spelling of a name: {name!a}", {name: "a:1"}, [("variable_unknown", "pc_image")])
        for name in ("PC_IMAGE", "pc-image", "pcImage", "pc image", "pc_image\u200b")
    ),
    (
        "the right name is derived from another spelling",
        {"PC_IMAGE": "a:1", "pc_image": "{{ PC_IMAGE }}"},
        [],
    ),
    ("another spelling repeats the value", {"PC_IMAGE": "a:1", "pc_image": "a:1"}, []),
    (
        "another spelling has another value",
        {"PC_IMAGE": "a:2", "pc_image": "a:1"},
        [("variable_unknown", "pc_image")],
    ),
    ("a user's own variable", {"pc_ticket": 1}, []),
    ("a registered result", {"pc_found": RESULT}, []),
    (
        "a user's dictionary is not a registered result",
        {"pc_found": {"changed": 1}},
        [("variable_unknown", "pc_found")],
    ),
    (
        "Windows line ends",
        {"pc_image": "a:1\r"},
        [("line_end", "pc_image")],
    ),
    ("an internal variable is not checked", {"pc_shared_image": "a\r"}, []),
    (
        "a nested line end",
        {"pc_checks": [{"that": "x", "says": "y\r\nz"}]},
        [("line_end", "pc_checks")],
    ),
    ("a word for true", {"pc_canary": "Y"}, []),
    ("an empty flag", {"pc_canary": ""}, []),
    ("a flag without a value", {"pc_canary": None}, []),
    ("a flag from a template", {"pc_canary": "{{ mine }}"}, []),
    (
        "a misspelled flag value",
        {"pc_canary": "ture"},
        [("bad_input", "pc_canary 'ture' true false")],
    ),
    (
        "a string that YAML read as false",
        {"pc_storage_class": False},
        [("bad_input", "pc_storage_class false YAML")],
    ),
    (
        "the name is reported before the value",
        {"pc_imag": "a\r"},
        [("variable_unknown", "pc_imag pc_image")],
    ),
]


@pytest.mark.parametrize("variables, expected", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_variable_check_reports_an_unknown_name_or_bad_value_and_suggests_only_a_similar_name(
    variables: dict[str, t.Any], expected: list[tuple[str, str]]
) -> None:
    given = variable_checks.select_variables_to_check(variables, KNOWN, own=["pc_ticket"])
    for refusal, (code, facts) in zip(
        variable_checks.check_names_and_values(given, KNOWN, {}), expected, strict=True
    ):
        assert refusal.reason == code and mentions(refusal, *facts.split())
        assert set(re.findall(r"pc_\w+", str(refusal))) <= set(facts.split()), (
            "no other variable is suggested"
        )


def test_unknown_variable_error_names_the_file_and_line() -> None:
    (refusal,) = variable_checks.check_names_and_values(
        {"pc_imag": 1}, KNOWN, {"pc_imag": "/srv/cluster.yml:3:10"}
    )
    assert refusal.reason == "variable_unknown" and mentions(refusal, "pc_imag", "/srv/cluster.yml:3:10")


MAPPED = {
    "ansible_become": False,
    "ansible_connection": "local",
    "pc_shared_name": "{{ pc_name | default('a') }}",
    "backup_name": "{{ pc_shared_name }}",
    "backup_keep_last": "{{ pc_keep_last | default(omit) }}",
}
OVERRIDE_CASES: list[tuple[str, dict[str, t.Any], list[str]]] = [
    ("as the playbooks map them", MAPPED, []),
    ("as another release maps them", {"backup_name": "{{ pc_name }}"}, []),
    ("an Ansible variable", {"ansible_connection": "ssh"}, []),
    (
        "variables of another project",
        {"backup_keep_last": 3, "backup_name": "db"},
        ["pc_name", "pc_keep_last"],
    ),
]


@pytest.mark.parametrize(
    "variables, suggested_names", [o[1:] for o in OVERRIDE_CASES], ids=[o[0] for o in OVERRIDE_CASES]
)
def test_extra_variable_or_fact_that_overrides_a_role_variable_is_rejected_with_the_pc_variable_to_use(
    variables: dict[str, t.Any], suggested_names: list[str]
) -> None:
    errors = variable_checks.check_overridden_role_variables(
        variables, {"backup_name": ["pc_name"], "backup_keep_last": ["pc_keep_last"]}
    )
    assert all(mentions(refusal.hint, name) for refusal, name in zip(errors, suggested_names, strict=True))


def run_pause(folder: pathlib.Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Run the simplest playbook without a cluster. A run that passes the variable check fails afterwards."""
    env = {"K8S_AUTH_KUBECONFIG": str(folder / "none")}
    return run_playbook(folder, ["robustmq.placement_center.pause", *arguments], env)


RUNS: list[tuple[str, str, str, str]] = [
    (
        "a misspelled name in a file",
        "pc_namespace: a\npc_imag: b\n",
        "variable_unknown",
        "mine.yml:2:10 pc_image",
    ),
    ("wrapped in vars", "vars:\n  pc_namespace: a\n", "variable_unread", "pc_namespace vars"),
    (
        "two misspelled names",
        "pc_imag: a\npc_namespac: b\n",
        "variable_unknown",
        "refusals pc_imag pc_namespac",
    ),
    ("a carriage return", 'pc_name: "a\\r"\n', "line_end", "mine.yml:1:10"),
    ("a misspelled flag value", "pc_paused: flase\n", "bad_input", "mine.yml:1:12 'flase'"),
    ("an octal number", "pc_env: {A: 7, MODE: 0640}\n", "bad_input", "pc_env.MODE"),
    ("a no-break space", "\xa0pc_replicas: 5\n", "variable_unknown", "mine.yml:1:15 pc_replicas"),
    (
        "leading zeros",
        "pc_user: 01000\npc_max_lag: 007\npc_config: {heartbeat: {heartbeat_timeout_ms: 030000}}\n",
        "bad_input",
        "mine.yml:1:10 1000 512 pc_config.heartbeat.heartbeat_timeout_ms 30000 12288",
    ),
    (
        "an ambiguous size",
        "pc_storage_size: 20GB\n",
        "size_invalid",
        "pc_storage_size mine.yml:1:18 20Gi 20G",
    ),
    ("deep nesting", "pc_config: " + "{a: " * 150 + "1" + "}" * 150, "bad_input", "pc_config nested"),
    (
        "deep nesting in a text",
        "pc_config: '" + "{a: " * 2000 + "1" + "}" * 2000 + "'",
        "bad_input",
        "pc_config nested",
    ),
    ("a huge value", "pc_config: {a: " + "x" * (3 << 20) + "}", "bad_input", "pc_config 2 MiB"),
    ("a version", "pc_labels:\n  release: 1.10\n", "bad_input", "mine.yml:2:12 pc_labels.release"),
    (
        "another program's variable",
        "backup_keep_last: 3\n",
        "variable_overruled",
        "backup_keep_last pc_keep_last",
    ),
]


@pytest.mark.parametrize("text, code, facts", [r[1:] for r in RUNS], ids=[r[0] for r in RUNS])
def test_invalid_variable_file_stops_the_playbook_at_its_first_task(
    tmp_path: pathlib.Path, text: str, code: str, facts: str
) -> None:
    (tmp_path / "mine.yml").write_text(text)
    process = run_pause(tmp_path, "-v", "--check", "-e", "@mine.yml")  # -v prints the result of a failure
    assert process.returncode == 2 and process.stdout.count("TASK [") == 1, process.stdout + process.stderr
    (failure,) = find_failures(process.stdout)
    assert failure["reason"] == code and mentions(failure, *facts.split())


def test_an_octal_number_in_a_vault_file_is_rejected_and_not_shown(tmp_path):
    (tmp_path / "password").write_text("marlin77")
    (tmp_path / "mine.yml").write_bytes(VaultLib().encrypt("pc_user: 01000\n", VaultSecret(b"marlin77")))
    (failure,) = find_failures(
        run_pause(tmp_path, "-v", "-e", "@mine.yml", "--vault-password-file", "password").stdout
    )
    assert failure["reason"] == "bad_input" and mentions(failure, "pc_user", "octal")
    assert not {"01000", "1000", "512"} & set(re.findall(r"\d+", failure["msg"].replace(str(tmp_path), "")))


def test_variable_check_ignores_names_in_pc_own_variables_and_typos_on_hosts_outside_the_run(
    tmp_path: pathlib.Path,
) -> None:
    hosts = {"here": {"ansible_connection": "local", "pc_ticket": 7}, "there": {"pc_imag": "x"}}
    (tmp_path / "hosts.json").write_text(json.dumps({"all": {"hosts": hosts}}))
    given = {"pc_hosts": "here", "pc_own_variables": ["pc_ticket"]}
    process = run_pause(tmp_path, "-v", "-i", "hosts.json", "-e", json.dumps(given))
    (failure,) = find_failures(process.stdout)
    assert failure["reason"] == "unreachable" and mentions(failure["msg"], tmp_path / "none")


@pytest.mark.parametrize(
    "typed, parsed, is_changed",
    [
        ("{pc_env: {UMASK: 0022}}", 18, True),
        ('{"pc_env": {"UMASK": 1.10}}', 1.1, True),
        ('{"pc_env": {"UMASK": "0022"}}', "0022", False),
        ('{"pc_env": {"UMASK": 22}}', 22, False),
        ("{pc_env: {UMASK: 0022}}", "0077", False),  # overridden by a later -e
        ("pc_env={UMASK: 0022}", "0022", False),
        ("@vars.yml", 18, False),  # a file is checked separately, by line and column
    ],
)
def test_number_in_extra_vars_is_rejected_if_yaml_parses_it_differently_from_how_it_was_typed(
    typed: str, parsed: t.Any, is_changed: bool
) -> None:
    assert (
        bool(variable_checks.check_extra_vars_altered_by_yaml([typed], {"pc_env": {"UMASK": parsed}}))
        is is_changed
    )


@pytest.mark.parametrize(
    "typed, parsed, is_rejected",
    [
        ("{pc_user: 01000}", 512, True),
        ("{pc_user: 512}", 512, False),
        ("{pc_user: 007}", 7, False),
        ('{pc_user: "01000"}', "01000", False),
        ("pc_user=01000", "01000", False),
    ],
)
def test_an_octal_number_on_the_command_line_is_rejected(
    typed: str, parsed: t.Any, is_rejected: bool
) -> None:
    assert (
        bool(variable_checks.check_extra_vars_with_leading_zeros([typed], {"pc_user": parsed})) is is_rejected
    )


def test_upgrade_role_reports_all_invalid_variable_values_together_before_it_contacts_the_cluster(
    tmp_path: pathlib.Path,
) -> None:
    (tmp_path / "play.yml").write_text(
        "- hosts: localhost\n"
        "  gather_facts: false\n"
        "  vars: {later: soon}\n"
        "  roles:\n"
        "    - role: robustmq.placement_center.upgrade\n"
        "      upgrade_step_timeout: '{{ later }}'\n"
        "      upgrade_stable_seconds: 1m\n"
        "      upgrade_on_failure: rolback\n"
        "      upgrade_grace_period: 060\n"
    )
    env = {**os.environ, "ANSIBLE_NOCOLOR": "1", "K8S_AUTH_KUBECONFIG": str(tmp_path / "none")}
    process = subprocess.run(
        ["ansible-playbook", "-v", "play.yml"],
        cwd=tmp_path,
        env=env,
        capture_output=True,
        text=True,
        check=False,
        timeout=120,
    )
    (failure,) = find_failures(process.stdout)
    assert failure["reason"] == "bad_input" and len(failure["refusals"]) == 3
    assert mentions(failure, "upgrade_step_timeout", "upgrade_on_failure", "upgrade_grace_period")
