# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary of a rollback says that the user's variables would apply the change again."""

import re

import yaml

from tests.unit.plugins.variables.cases import Case, build_play, run_cases
from tools.environment import ROOT

RESULT = {"changed": True, "state": "done", "healthy": True, "summary": "The cluster is healthy."}


def test_rollback_advises_changing_the_variables_only_if_it_has_changed_the_cluster(tmp_path):
    (role,) = yaml.safe_load((ROOT / "roles/rollback/tasks/main.yml").read_text())
    play = build_play(
        vars=role["vars"], vars_files=[str(ROOT / "roles/rollback/defaults/main.yml")], tasks=role["always"]
    )
    cases = {
        "changed": Case({"rollback_steps": RESULT | {"changes": ["spec.containers.image"]}}),
        "resumed": Case({"rollback_steps": RESULT | {"changes": []}}),
        "unchanged": Case({"rollback_steps": RESULT | {"changed": False, "changes": []}}),
        "not_started": Case({}),
    }
    run = run_cases(tmp_path, play, cases, "--forks=1")
    assert not run.failures
    parts = re.split(r"(?m)^Summary of rollback .*\(host (\w+)\)", run.output)
    has_advice = {host: "your variables" in text for host, text in zip(parts[1::2], parts[2::2])}
    expected = {"changed": True, "resumed": True, "unchanged": False, "not_started": False}
    assert has_advice == expected, run.output
