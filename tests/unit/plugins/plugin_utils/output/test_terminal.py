# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An ansible-core that is newer than the tested ones prints its usual output, and the summary."""

import os
import subprocess
import sys

from ansible_collections.robustmq.placement_center.plugins.plugin_utils import ansible_compat

from tests.unit.plugins.failures import find_failures
from tools.checks import matrix

RUN_AS_NEWER_VERSION = """
import sys
from ansible.cli.playbook import main
from ansible import release
from ansible.utils.display import Display

release.__version__ = "3.0.0"
try:
    main(["ansible-playbook", "robustmq.placement_center.status", "-e", "pc_kubeconfig=missing"])
finally:
    print("replaced display:", "display" in vars(Display()))
"""


def test_newest_tested_ansible_version_is_the_last_row_of_the_matrix():
    assert ".".join(map(str, ansible_compat.NEWEST_TESTED_ANSIBLE)) == matrix.ROWS[-1].ansible_core


def test_ansible_newer_than_the_tested_versions_prints_its_usual_failure_output_and_the_run_summary(tmp_path):
    run = subprocess.run(
        [sys.executable, "-c", RUN_AS_NEWER_VERSION],
        cwd=tmp_path,
        env={**os.environ, "ANSIBLE_NOCOLOR": "1"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert run.returncode == 2, run.stderr
    assert find_failures(run.stdout)[0]["reason"] == "unreachable"
    assert "unreachable" in run.stdout.partition("Summary of status")[2]
    assert "replaced display: False" in run.stdout
