# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every role leaves one artifact to the job, whether it ends well or not, and each under the playbook's
name.
"""

from __future__ import annotations

import pathlib
import re
import typing as t

import pytest
import yaml

ROOT = pathlib.Path(__file__).parents[2]
ROLES = sorted(p.name for p in (ROOT / "roles").iterdir() if p.is_dir())
# Roles that one playbook takes together.
PARTS = {"preflight": "deploy", "storage": "deploy", "config": "deploy", "statefulset": "deploy"}
PLAYBOOKS = {p.stem for p in (ROOT / "playbooks").glob("*.yml")}

Task = dict[str, t.Any]


def tasks(path: pathlib.Path) -> list[Task]:
    found: list[Task] = yaml.safe_load(path.read_text())
    return found


def stats(found: list[Task]) -> list[Task]:
    """Every set_stats below."""
    inner = [task for each in found for part in ("block", "rescue", "always") for task in each.get(part, [])]
    return [task for task in found if "ansible.builtin.set_stats" in task] + (stats(inner) if inner else [])


@pytest.mark.parametrize("role", ROLES)
def test_a_role_leaves_one_artifact_also_when_it_fails(role: str) -> None:
    files = {path.stem: tasks(path) for path in (ROOT / f"roles/{role}/tasks").glob("*.yml")}
    (whole,) = files["main"]
    (left,) = [task for found in files.values() for task in stats(found)]
    assert left in whole["always"], "only what is below always runs whatever happened"
    said = left["ansible.builtin.set_stats"]
    assert said["aggregate"] is False and "per_host" not in said, "AWX keeps what is of no host"
    ((name, value),) = said["data"].items()
    assert name == f"placement_center_{PARTS.get(role, role)}"
    assert "| robustmq.placement_center.outcome(inventory_hostname" in value, "small, and nothing secret"


@pytest.mark.parametrize("role", ROLES)
def test_the_summary_saves_the_same_outcome_under_the_host(role: str) -> None:
    always = tasks(ROOT / f"roles/{role}/tasks/main.yml")[-1]["always"]
    (left,) = stats(always)
    ((name, value),) = left["ansible.builtin.set_stats"]["data"].items()
    (task,) = [task for task in always if "robustmq.placement_center.pc_summary" in task]
    summary = task["robustmq.placement_center.pc_summary"]
    assert name == f"placement_center_{summary['operation']}" and "when" not in task
    results = re.sub(r"""["']?\{\{ | \}\}["']?""", "", str(summary["results"]))
    defaults = [
        f"{{{{ {expression} | robustmq.placement_center.outcome(inventory_hostname) }}}}"
        for expression in (results, f"({results})")
    ]
    saved = [summary["artifact"]] if "artifact" in summary else defaults
    assert value in saved, "pass the outcome to pc_summary as `artifact`"


def registering(found: list[Task]) -> dict[str, str]:
    """The module behind each registered result."""
    named: dict[str, str] = {}
    for task in found:
        for part in ("block", "rescue", "always"):
            named |= registering(task.get(part, []))
        modules = [key for key in task if key.startswith("robustmq.placement_center.")]
        if modules and "register" in task:
            named[task["register"]] = modules[0]
    return named


@pytest.mark.parametrize("role", ROLES)
def test_the_artifact_has_a_line_for_people(role: str) -> None:
    whole = [task for path in (ROOT / f"roles/{role}/tasks").glob("*.yml") for task in tasks(path)]
    (left,) = stats(whole)
    handed, modules = str([left, [task.get("vars") for task in whole]]), registering(whole)
    told = {module.rpartition(".")[2] for result, module in modules.items() if result in handed}
    assert told, "nothing is handed on"
    for module in told - {"pc_stage", "pc_placement"}:  # what follows them says more
        text = (ROOT / f"plugins/modules/{module}.py").read_text()
        returned = yaml.safe_load(text.partition('RETURN = r"""')[2].partition('"""')[0])
        assert returned["summary"]["type"] in ("str", "list"), module


def test_every_playbook_leaves_one() -> None:
    for playbook in PLAYBOOKS:
        (play,) = yaml.safe_load((ROOT / f"playbooks/{playbook}.yml").read_text())
        words = set(
            re.findall(r"\w+", str(play.get("roles") or play["tasks"][0]["ansible.builtin.import_role"]))
        )
        names = {PARTS.get(role, role) for role in words & set(ROLES)}
        assert names == {playbook}


REGISTERS = {
    "hibernate": {
        "backup_made"
    },  # of tasks that a role lets another role run, which leave them under that role's name
    "statefulset": {"upgrade_steps", "upgrade_rolled_back", "evidence_archive"},
    "upgrade": {"evidence_archive"},
    "rollback": {"evidence_archive"},
}


@pytest.mark.parametrize("role", ROLES)
def test_an_artifact_is_made_of_what_the_role_itself_has_run(role: str) -> None:
    whole = tasks(ROOT / f"roles/{role}/tasks/main.yml")
    (left,) = stats(whole)
    used = [left["ansible.builtin.set_stats"], left.get("vars"), whole[-1].get("vars")]
    words = set(re.findall(r"\b[a-z]+(?:_[a-z]+)+\b", str(used)))
    others = {f"{other}_" for other in ROLES if other != role} - {f"{role}_"}
    foreign = {word for word in words if word.startswith(tuple(others)) and not word.startswith(f"{role}_")}
    assert foreign == REGISTERS.get(role, set())


def test_a_backup_after_a_restore_is_one_of_the_cluster_that_was_restored() -> None:
    called = [
        task
        for task in tasks(ROOT / "roles/restore/tasks/backup.yml")
        if task.get("ansible.builtin.include_role", {}).get("name") == "robustmq.placement_center.backup"
    ]
    assert [task["vars"] for task in called] == [
        {f"backup_{part}": f"{{{{ restore_{part} }}}}" for part in ("namespace", "name", "profile")}
        | {"backup_list_kept": False, "backup_delete_kept": []}
    ]
