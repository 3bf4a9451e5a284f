# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No task can connect to Kubernetes by other rules than the collection's own modules."""

from __future__ import annotations

import pathlib
import re

ROOT = pathlib.Path(__file__).parents[2]
OFFLINE_ACTIONS = (
    "assert debug fail import_role import_tasks include_role include_tasks meta set_fact set_stats"
)


def test_only_modules_of_the_collection_connect_to_kubernetes() -> None:
    """This covers the tasks after a playbook's first write, which ``test_every_playbook.py`` cannot reach."""
    patterns = ("playbooks/*.yml", "playbooks/tasks/*.yml", "roles/*/tasks/*.yml")
    text = "".join(path.read_text() for pattern in patterns for path in ROOT.glob(pattern))
    actions = set(re.findall(r"(?m)^[ -]+(\w+\.\w+\.\w+):", text))  # ansible-lint requires full names
    foreign = {name for name in actions if not name.startswith("robustmq.placement_center.")}
    assert foreign and foreign <= {f"ansible.builtin.{name}" for name in OFFLINE_ACTIONS.split()}
