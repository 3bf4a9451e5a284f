# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every role saves one job artifact under the playbook's name, whether the role succeeds or fails."""

from __future__ import annotations

import pathlib
import re
import typing as t

import pytest
import yaml

ROOT = pathlib.Path(__file__).parents[2]
ROLES = sorted(p.name for p in (ROOT / "roles").iterdir() if p.is_dir())
# Roles that are parts of one playbook.
PLAYBOOK_BY_ROLE = {"preflight": "deploy", "storage": "deploy", "config": "deploy", "statefulset": "deploy"}
PLAYBOOKS = {p.stem for p in (ROOT / "playbooks").glob("*.yml")}

Task = dict[str, t.Any]


def load_tasks(path: pathlib.Path) -> list[Task]:
    loaded: list[Task] = yaml.safe_load(path.read_text())
    return loaded


def find_set_stats_tasks(tasks: list[Task]) -> list[Task]:
    """Return every set_stats task, including those in nested blocks."""
    inner = [task for each in tasks for part in ("block", "rescue", "always") for task in each.get(part, [])]
    return [task for task in tasks if "ansible.builtin.set_stats" in task] + (
        find_set_stats_tasks(inner) if inner else []
    )


@pytest.mark.parametrize("role", ROLES)
def test_role_saves_exactly_one_artifact_even_if_the_role_fails(role: str) -> None:
    files = {path.stem: load_tasks(path) for path in (ROOT / f"roles/{role}/tasks").glob("*.yml")}
    (main_block,) = files["main"]
    (stats_task,) = [task for tasks in files.values() for task in find_set_stats_tasks(tasks)]
    assert stats_task in main_block["always"], "only tasks in the always section run after a failure"
    arguments = stats_task["ansible.builtin.set_stats"]
    assert arguments["aggregate"] is False and "per_host" not in arguments, (
        "AWX keeps only stats that are not per host"
    )
    ((name, value),) = arguments["data"].items()
    assert name == f"placement_center_{PLAYBOOK_BY_ROLE.get(role, role)}"
    assert "| robustmq.placement_center.outcome(inventory_hostname" in value, "small and without secrets"


@pytest.mark.parametrize("role", ROLES)
def test_summary_task_saves_the_same_outcome_as_the_job_artifact_under_the_host(role: str) -> None:
    always = load_tasks(ROOT / f"roles/{role}/tasks/main.yml")[-1]["always"]
    (stats_task,) = find_set_stats_tasks(always)
    ((name, value),) = stats_task["ansible.builtin.set_stats"]["data"].items()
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


def map_results_to_modules(tasks: list[Task]) -> dict[str, str]:
    """Return the module that produces each registered result."""
    module_by_result: dict[str, str] = {}
    for task in tasks:
        for part in ("block", "rescue", "always"):
            module_by_result |= map_results_to_modules(task.get(part, []))
        modules = [key for key in task if key.startswith("robustmq.placement_center.")]
        if modules and "register" in task:
            module_by_result[task["register"]] = modules[0]
    return module_by_result


@pytest.mark.parametrize("role", ROLES)
def test_modules_that_feed_a_job_artifact_return_a_summary(role: str) -> None:
    all_tasks = [task for path in (ROOT / f"roles/{role}/tasks").glob("*.yml") for task in load_tasks(path)]
    (stats_task,) = find_set_stats_tasks(all_tasks)
    artifact_text, modules = (
        str([stats_task, [task.get("vars") for task in all_tasks]]),
        map_results_to_modules(all_tasks),
    )
    used_modules = {
        module.rpartition(".")[2] for result, module in modules.items() if result in artifact_text
    }
    assert used_modules, "the artifact uses no module result"
    for module in used_modules - {"pc_stage", "pc_placement"}:  # a later module has the summary
        text = (ROOT / f"plugins/modules/{module}.py").read_text()
        returned = yaml.safe_load(text.partition('RETURN = r"""')[2].partition('"""')[0])
        assert returned["summary"]["type"] in ("str", "list"), module


def test_every_playbook_saves_an_artifact_under_its_own_name() -> None:
    for playbook in PLAYBOOKS:
        (play,) = yaml.safe_load((ROOT / f"playbooks/{playbook}.yml").read_text())
        words = set(
            re.findall(r"\w+", str(play.get("roles") or play["tasks"][0]["ansible.builtin.import_role"]))
        )
        names = {PLAYBOOK_BY_ROLE.get(role, role) for role in words & set(ROLES)}
        assert names == {playbook}


FOREIGN_RESULTS = {
    "hibernate": {
        "backup_made"
    },  # registered by another role's tasks, which use that role's name as the prefix
    "statefulset": {"upgrade_steps", "upgrade_rolled_back", "evidence_archive"},
    "destroy": {"schedule_applied", "monitoring_plan"},
    "upgrade": {"evidence_archive"},
    "rollback": {"evidence_archive"},
}


def list_registered_results(role: str) -> set[str]:
    """Return the results that a role's tasks register, and those of the roles that it includes."""
    text = "".join(path.read_text() for path in (ROOT / f"roles/{role}/tasks").glob("*.yml"))
    included = re.findall(r"_role:\n +name: robustmq\.placement_center\.(\w+)", text)
    own = set(re.findall(r"(?m)^ +register: (\w+)", text))
    return own.union(*map(list_registered_results, included))


@pytest.mark.parametrize("role", ROLES)
def test_job_artifact_of_a_role_uses_only_results_of_its_own_tasks_and_of_included_roles(role: str) -> None:
    main_tasks = load_tasks(ROOT / f"roles/{role}/tasks/main.yml")
    (stats_task,) = find_set_stats_tasks(main_tasks)
    used = [stats_task["ansible.builtin.set_stats"], stats_task.get("vars"), main_tasks[-1].get("vars")]
    words = set(re.findall(r"\b[a-z]+(?:_[a-z]+)+\b", str(used)))
    others = {f"{other}_" for other in ROLES if other != role} - {f"{role}_"}
    foreign = {word for word in words if word.startswith(tuple(others)) and not word.startswith(f"{role}_")}
    assert foreign == FOREIGN_RESULTS.get(role, set())
    optional = set(re.findall(r"(\w+) \| default\(\{\}\)", str(used)))  # a misspelled result would be empty
    assert foreign | optional <= list_registered_results(role)


def test_backup_after_a_restore_targets_the_restored_cluster() -> None:
    includes = [
        task
        for task in load_tasks(ROOT / "roles/restore/tasks/backup.yml")
        if task.get("ansible.builtin.include_role", {}).get("name") == "robustmq.placement_center.backup"
    ]
    assert [task["vars"] for task in includes] == [
        {f"backup_{part}": f"{{{{ restore_{part} }}}}" for part in ("namespace", "name", "profile")}
        | {"backup_list_kept": False, "backup_rotate_password": False, "backup_delete_kept": []}
    ]
