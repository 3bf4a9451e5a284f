# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a playbook in a unit test, without importing Ansible again for each run."""

import re

from tests.integration.support.cluster import RESULT_PREFIX
from tests.integration.support.playbooks import playbook_runs


def run_playbook(folder, arguments, env):
    """Run ansible-playbook in a folder. Return the process, with only the output that a user would see."""
    process = playbook_runs.run(["ansible-playbook", *arguments], env, cwd=folder)
    process.stdout = re.sub(rf"(?m)^{RESULT_PREFIX}.*\n", "", process.stdout)
    return process
