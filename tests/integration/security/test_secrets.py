# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks and plans that need a cluster print no secret either. `make matrix` repeats this test."""

import os

import pytest

from tests.integration.support.cluster import QUICK_VARIABLES
from tests.unit.plugins.variables.cases import run_in_waves
from tests.unit.plugins.variables.odd_secrets import PLAYBOOK_VARIABLES, SEED, Secrets

pytestmark = pytest.mark.long


def test_check_mode_output_and_errors_of_the_playbooks_contain_no_secret(cluster, tmp_path):
    cluster.play_successfully("deploy", pc_image="ghcr.io/robustmq/robustmq:v0.4.11")
    cluster.play_successfully("broker")
    before, lines = cluster.read_resource_versions(), {}
    for playbook, variables in PLAYBOOK_VARIABLES.items():
        secrets = Secrets(f"cluster {playbook}")
        shared = QUICK_VARIABLES | {"pc_namespace": cluster.namespace}
        cases = {
            host: case._replace(variables=shared | case.variables)
            for host, case in secrets.build_cases(variables, with_templates=False).items()
        }
        options = ("-vvvv", "--check", "--diff")
        run = run_in_waves(
            tmp_path / playbook, playbook, cases, *options, kubeconfig=os.environ["KUBECONFIG"]
        )
        assert f"Summary of {playbook}" in run.output, run.output
        lines[playbook] = secrets.list_lines_with_a_secret(run.output)
    assert lines == {playbook: [] for playbook in PLAYBOOK_VARIABLES}, f"seed {SEED}"
    assert cluster.read_resource_versions() == before
