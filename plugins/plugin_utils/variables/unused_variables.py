# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds variables that are valid, but that have no effect in the playbook that is running.

They cause a warning and not an error, because one set of variables is meant to be given to every playbook.
"""

from __future__ import annotations

import pathlib
import re
import typing as t
from collections.abc import Callable, Container, Iterable, Mapping

from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.commands import (
    COLLECTION,
    CONFIRMATIONS,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.checks import (
    INTERNAL_PREFIX,
    PREFIX,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.input_values import WORD

ROOT = pathlib.Path(__file__).resolve().parents[3]
# A comment, or a line that sets an internal variable instead of reading it.
NOT_READ = re.compile(rf"(?:^|\s)# .*|\n +{INTERNAL_PREFIX}\w+: \{{\}}")
INCLUDED_ROLE = re.compile(rf"name:\s{re.escape(COLLECTION)}\.(\w+)(?:,?\s+tasks_from:\s(\w+))?")
PLAY_ROLE = re.compile(r"(?:-\srole|import_role:\s+name):\s(.*)")
# A switch in names.yml -> the variable that sets it, and the variables that have no effect if it is false.
DEPLOY_SWITCHES = {
    "pc_shared_managed": (
        "pc_storage_class_managed",
        ("pc_storage_parameters", "pc_storage_provisioner", "pc_storage_require_driver"),
    ),
    "statefulset_network_policy": ("pc_network_policy", ("pc_clients", "pc_http_clients")),
    "statefulset_protect": ("pc_protect", ("pc_protect_users",)),
}
# The action plugin pc_fleet renders these templates of names.yml for each host, so no task names them.
FLEET_TEMPLATES = (
    "pc_shared_own",
    "pc_shared_connection",
    "pc_shared_fleet_cluster",
    "pc_shared_fleet_health",
    "status_must_pass",
)


def list_used_variables(playbook: str, mapped: Mapping[str, t.Any]) -> set[str]:
    """Return the ``pc_`` variables that reach a task of the playbook.

    :param mapped: the template that sets each role variable from ``pc_`` variables (``names.yml``).
    """
    words = list_playbook_words(playbook, mapped)
    return {word for word in words if word.startswith(PREFIX) and not word.startswith(INTERNAL_PREFIX)}


def list_playbook_words(
    playbook: str, mapped: Mapping[str, t.Any], skipped_files: Iterable[pathlib.Path] = ()
) -> set[str]:
    """Return the words in a playbook's tasks and in the templates that these read. Some are variables.

    :param skipped_files: the task files that this run does not include.
    """
    texts = dict.fromkeys(skipped_files, "")
    _read_with_includes(ROOT / f"playbooks/{playbook}.yml", ROOT / "playbooks/tasks", texts)
    pending = set(WORD.findall("\n".join(texts.values())))
    if playbook == "fleet":
        pending.update(FLEET_TEMPLATES)
    words: set[str] = set()
    while pending:
        word = pending.pop()
        words.add(word)
        pending |= set(WORD.findall(str(mapped.get(word, "")))) - words
    return words


def list_role_words(role: str, skipped_files: Iterable[pathlib.Path] = ()) -> set[str]:
    """Return the words in a role's tasks and in those that the role includes. Some are variables."""
    texts = dict.fromkeys(skipped_files, "")
    _read_role(role, "main", texts)
    return set(WORD.findall("\n".join(texts.values())))


def _read_with_includes(
    path: pathlib.Path, task_folder: pathlib.Path, texts: dict[pathlib.Path, str]
) -> None:
    """Add a file to ``texts``, with the task files and roles that it may include."""
    if path in texts or not path.is_file():
        return
    text = texts[path] = NOT_READ.sub("", path.read_text(encoding="utf-8"))
    # The name of an included file can be the result of an expression.
    for task_file in task_folder.glob("*.yml"):
        if re.search(rf"'{task_file.stem}'|\b{task_file.name}", text):
            _read_with_includes(task_file, task_folder, texts)

    play_roles = [(word, "") for line in PLAY_ROLE.findall(text) for word in re.findall(r"\w+", line)]
    for role, entry_point in (*play_roles, *INCLUDED_ROLE.findall(text)):
        _read_role(role, entry_point or "main", texts)


def _read_role(role: str, entry_point: str, texts: dict[pathlib.Path, str]) -> None:
    folder = ROOT / "roles" / role
    for file in (f"tasks/{entry_point}.yml", "vars/main.yml"):
        _read_with_includes(folder / file, folder / "tasks", texts)


def warn_about_unused_variables(
    playbook: str, names: Iterable[str], mapped: Mapping[str, t.Any]
) -> list[str]:
    """Return a warning that names the variables that the playbook does not use; empty if it uses all.

    :param names: the ``pc_`` variables that were typed on the command line for this one run.
    """
    unused = sorted(set(names) - list_used_variables(playbook, mapped))
    if not unused:
        return []
    warning = (
        f"These variables have no effect in the {playbook} playbook: {', '.join(unused)}."
        " The page docs/docsite/rst/variables.rst names the playbooks that use each variable."
    )
    return [warning]


def warn_about_stored_confirmations(
    playbook: str, names: Iterable[str], mapped: Mapping[str, t.Any]
) -> list[str]:
    """Return a warning for each confirmation that the playbook uses, and that was not given for this one run.

    :param names: the ``pc_`` variables that come from a variables file or an inventory.
    """
    return [
        f"{name} comes from a variables file or an inventory, so it confirms every run. Even a run that"
        f" should only show its plan would apply the changes. Remove {name} there, and pass it with -e when"
        " you need it."
        for name in sorted(CONFIRMATIONS.intersection(names))
        if name in list_used_variables(playbook, mapped)
    ]


def warn_about_switched_off_variables(names: Container[str], is_on: Callable[[str], bool]) -> list[str]:
    """Return a warning for each variable of the deploy playbook that another variable turns off.

    :param names: the ``pc_`` variables that have a value.
    :param is_on: returns the value of a key of ``DEPLOY_SWITCHES``.
    """
    return [
        f"{name} has no effect, because {switch} is false."
        for role_variable, (switch, dependents) in DEPLOY_SWITCHES.items()
        for name in dependents
        if name in names and not is_on(role_variable)
    ]
