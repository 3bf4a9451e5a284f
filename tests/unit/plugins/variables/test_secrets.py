# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No output contains a secret, whatever its text and wherever the user has written it."""

import pytest

from tests.unit.plugins.variables.cases import COLLECTION, Case, build_play, run_cases, run_in_waves
from tests.unit.plugins.variables.odd_secrets import (
    PLAYBOOK_VARIABLES,
    ROLE_VARIABLES,
    SEED,
    Secrets,
    build_users,
)


def check_output(run, cases, secrets):
    assert secrets.list_lines_with_a_secret(run.output) == [], f"seed {SEED}"
    without_code = [host for host in cases if not run.failures.get(host, {}).get("reason")]
    assert {host: (cases[host], run.failures.get(host)) for host in without_code} == {}, f"seed {SEED}"


@pytest.mark.parametrize("playbook", PLAYBOOK_VARIABLES)
def test_a_playbook_prints_no_secret(tmp_path, playbook):
    secrets = Secrets(playbook)
    cases = secrets.build_cases(PLAYBOOK_VARIABLES[playbook])
    check_output(run_in_waves(tmp_path, playbook, cases, "-vvvv", "--diff"), cases, secrets)


@pytest.mark.parametrize("role", ROLE_VARIABLES)
def test_a_role_in_a_users_play_prints_no_secret(tmp_path, role):
    secrets = Secrets(f"role {role}")
    cases = secrets.build_cases(ROLE_VARIABLES[role])
    run = run_cases(tmp_path, build_play(roles=[f"{COLLECTION}.{role}"]), cases, "-vvvv", "--diff")
    check_output(run, cases, secrets)


def test_a_role_parameter_with_an_invalid_template_is_not_printed(tmp_path):
    secrets = Secrets("parameter")
    role = {"role": f"{COLLECTION}.broker", "broker_users": build_users(secrets.create(["{#"]))}
    cases = {"own": Case({})}
    check_output(run_cases(tmp_path, build_play(roles=[role]), cases, "-vvvv"), cases, secrets)
