# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A playbook warns about a typed variable that it does not use, and accepts the same variable in a file."""

from __future__ import annotations

import pathlib

from tests.integration.support.cluster import Cluster

IMAGE = "robustmq/placement-center:0.4.0"


def test_playbook_warns_about_a_variable_that_only_other_playbooks_use_unless_it_comes_from_a_file(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    shared = tmp_path / "cluster.yml"
    shared.write_text(f"pc_image: {IMAGE}\npc_backup_id: any\npc_protect_users: [someone]\n")
    run = cluster.play("deploy", "--check", "-e", f"@{shared}", "-e", "pc_ordinal=1")
    warnings = " ".join(run.output[run.output.index("[WARNING]") :].split())
    assert run.exit_code == 0 and "pc_ordinal" in warnings and "pc_protect_users" in warnings, run.output
    assert "pc_backup_id" not in warnings and "pc_image" not in warnings
