# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every summary has one duration, which covers only its own run. The kubeconfig is missing, so runs fail."""

from __future__ import annotations

import json
import pathlib
import re
import time

import pytest
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import run_timer
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.commands import COLLECTION

from tests.unit.plugins.playbooks import run_playbook

PAUSE_SECONDS = 2


def list_durations(folder: pathlib.Path, *arguments: str) -> list[float]:
    output = run_playbook(folder, list(arguments), {"KUBECONFIG": str(folder / "missing")}).stdout
    durations = re.findall(r"(?m)^  Duration: +([\d.]+) s$", output)
    assert len(durations) == output.count("Summary of"), output
    return list(map(float, durations))


@pytest.mark.parametrize("playbook", ["restore", "fleet", "hibernate"])
def test_summary_of_a_failed_playbook_shows_one_duration(tmp_path: pathlib.Path, playbook: str) -> None:
    (seconds,) = list_durations(tmp_path, f"{COLLECTION}.{playbook}", "-e", "pc_backup_id=latest")
    assert seconds > 0


def test_summary_shows_a_duration_even_if_a_misspelled_variable_stops_the_run(tmp_path: pathlib.Path) -> None:
    assert len(list_durations(tmp_path, f"{COLLECTION}.status", "-e", "pc_nmae=a")) == 1


def test_duration_in_a_roles_summary_excludes_the_tasks_that_ran_before_the_role(
    tmp_path: pathlib.Path,
) -> None:
    role = {"block": [{"include_role": {"name": f"{COLLECTION}.pause"}}], "rescue": [{"meta": "noop"}]}
    own_task = {f"{COLLECTION}.pc_health": {}, "ignore_errors": True}
    tasks = [role, own_task, {"command": f"sleep {PAUSE_SECONDS}"}, role]
    (tmp_path / "site.yml").write_text(
        json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}])
    )
    started = time.monotonic()
    first, second = list_durations(tmp_path, "site.yml")
    assert first > 0 and 0 < second < time.monotonic() - started - first - PAUSE_SECONDS


def test_run_duration_is_timed_per_host_and_an_included_role_does_not_stop_the_timer(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    one, two = {"inventory_hostname": "../one"}, {"inventory_hostname": "two"}
    for now, host in ((10, one), (14, two)):
        monkeypatch.setattr(time, "monotonic", lambda now=now: now)
        run_timer.start(host)
    monkeypatch.setattr(time, "monotonic", lambda: 15)
    included = {**one, "ansible_parent_role_names": [f"{COLLECTION}.restore"]}
    assert [run_timer.stop(host) for host in (included, one, one, two)] == [5, 5, 0, 1]
