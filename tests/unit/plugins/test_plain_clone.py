# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbooks run in a clone without an installed collection."""

from __future__ import annotations

import pytest

from .failures import find_failures
from .test_playbook_environment import ROOT, run_without_cluster


@pytest.mark.parametrize("path", ["deploy.yml", "playbooks/status.yml"])
def test_playbook_in_a_git_clone_reaches_its_first_module_without_the_collection_installed(tmp_path, path):
    run = run_without_cluster(
        tmp_path, "-e", "pc_keep_last=1", playbook=str(ROOT / path), ANSIBLE_COLLECTIONS_PATH=str(tmp_path)
    )
    assert [failure["reason"] for failure in find_failures(run.stdout)] == ["unreachable"], run.stderr
    assert "pc_keep_last" in run.stderr, "a variable of another playbook causes a warning"
