# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Generate ``plugin_utils/variables/usage.py``, which says what each playbook and role reads."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from tools.environment import COLLECTION, ROOT
from tools.options.role_options import ROLES, load_yaml, read_role_options
from tools.support.license_header import LICENSE_HEADER

FILE = ROOT / "plugins/plugin_utils/variables/usage.py"
INTERNAL_PREFIX = "pc_shared_"
# After a dot, a word is a filter, a module or a key.
WORD, NAME = re.compile(r"(?<![\w.])\w+"), re.compile(r"(?<![\w.])pc_\w+")
BOOLEAN = re.compile(rf"(pc_\w+) \| default\(''\) \| {re.escape(COLLECTION)}\.given\((?:true|false)\)")
# A comment, or a line that sets an internal variable instead of reading it.
NOT_READ = re.compile(rf"(?:^|\s)# .*|\n +{INTERNAL_PREFIX}\w+: \{{\}}")
INCLUDED_ROLE = re.compile(rf"name:\s{re.escape(COLLECTION)}\.(\w+)(?:,?\s+tasks_from:\s(\w+))?")
PLAY_ROLE = re.compile(r"(?:-\srole|import_role:\s+name):\s(.*)")
# The action plugin pc_fleet renders these templates of names.yml for each host, so no task names them.
FLEET_TEMPLATES = (
    "pc_shared_own",
    "pc_shared_connection",
    "pc_shared_fleet_cluster",
    "pc_shared_fleet_health",
    "status_must_pass",
)
BROKER_DEPLOY_TASKS = ROOT / "roles/broker/tasks/deploy.yml"
START = '''"""Generated from the playbooks and roles by ``make reference``. Do not edit.

Each string is a list of variables. The key ``broker.operate`` stands for the broker's actions that deploy
nothing.
"""

from __future__ import annotations

# fmt: off
'''


def render_variable_usage() -> dict[Path, str]:
    """Map the path of the generated file to its expected content."""
    mapped = load_yaml("playbooks/vars/names.yml")
    known = find_known_variables(path.read_text() for path in (ROOT / "playbooks").rglob("*.yml"))
    inputs = {name for name in known if not name.startswith(INTERNAL_PREFIX)}
    inputs.update(*map(read_role_options, ROLES))
    by_playbook = {
        key: (_list_playbook_words(name, mapped, skipped) & inputs) - mapped.keys()
        for key, name, skipped in _list_variants(path.stem for path in (ROOT / "playbooks").glob("*.yml"))
    }
    private = tuple(f"_{role}_" for role in ROLES)  # templates in the roles' defaults
    by_role = {
        key: {word for word in _list_role_words(name, skipped) if word in inputs or word.startswith(private)}
        for key, name, skipped in _list_variants(ROLES)
    }
    sources = {
        name: find_input_variables(expression, mapped)
        for name, expression in mapped.items()
        if isinstance(expression, str) and not name.startswith(("ansible_", INTERNAL_PREFIX))
    }
    tables = {
        "BY_TYPE": {
            "bool": [name for name in known if known[name]],
            "other": [name for name in known if not known[name]],
        },
        "BY_PLAYBOOK": by_playbook,
        "BY_ROLE": by_role,
        "BY_ROLE_VARIABLE": sources,
    }
    return {FILE: LICENSE_HEADER + START + "\n".join(_format_table(*item) for item in tables.items())}


def find_known_variables(texts: Iterable[str]) -> dict[str, bool]:
    """Map each ``pc_`` variable in the text of the playbooks to whether it is a boolean."""
    source = "\n".join(texts)
    flags = {*BOOLEAN.findall(source)}
    return {name: name in flags for name in NAME.findall(source)}


def find_input_variables(expression: str, mapped: Mapping[str, Any]) -> set[str]:
    """Return the user's ``pc_`` variables that a Jinja expression reads, directly or indirectly."""
    found: set[str] = set()
    for name in NAME.findall(expression):
        is_internal = name.startswith(INTERNAL_PREFIX)
        found |= find_input_variables(str(mapped.get(name, "")), mapped) if is_internal else {name}
    return found


def _list_variants(names: Iterable[str]) -> list[tuple[str, str, list[Path]]]:
    """Return each table key, with its playbook or role and the task files that it does not include."""
    return [
        *((name, name, []) for name in sorted(names)),
        ("broker.operate", "broker", [BROKER_DEPLOY_TASKS]),
    ]


def _format_table(table: str, names_by_key: Mapping[str, Iterable[str]]) -> str:
    lines = [f"{table} = {{"]
    for key, names in names_by_key.items():
        parts = textwrap.wrap(" ".join(sorted(names)), 96, drop_whitespace=False) or [""]
        if len(parts) == 1 and len(key + parts[0]) < 96:
            lines.append(f'    "{key}": "{parts[0]}",')
        else:
            lines += [f'    "{key}": (', *(f'        "{part}"' for part in parts), "    ),"]
    return "\n".join([*lines, "}\n"])


def _list_playbook_words(playbook: str, mapped: Mapping[str, Any], skipped_files: Iterable[Path]) -> set[str]:
    """Return the words in a playbook's tasks and in the templates that these read. Some are variables."""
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


def _list_role_words(role: str, skipped_files: Iterable[Path]) -> set[str]:
    """Return the words in a role's tasks and in those that the role includes. Some are variables."""
    texts = dict.fromkeys(skipped_files, "")
    _read_role(role, "main", texts)
    return set(WORD.findall("\n".join(texts.values())))


def _read_with_includes(path: Path, task_folder: Path, texts: dict[Path, str]) -> None:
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


def _read_role(role: str, entry_point: str, texts: dict[Path, str]) -> None:
    folder = ROOT / "roles" / role
    for file in (f"tasks/{entry_point}.yml", "vars/main.yml"):
        _read_with_includes(folder / file, folder / "tasks", texts)
