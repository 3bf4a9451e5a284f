# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The parts of the documentation that are copies of what the code says, written by `make docs`.

They are checked in, so that they can be read without a build; a unit test compares them with the code. These
are the tables of the roles' READMEs, the page of variables and the page of options.
"""

import json
import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

import yaml

from tools.environment import ROOT
from tools.role_options import ROLES, defaults, module_options, options

PAGES = ROOT / "docs/docsite/rst"
HEADING = "\n## Variables\n"
PARTS = dict.fromkeys(("preflight", "storage", "config", "statefulset"), "deploy")  # of one playbook
INNER = "pc_shared_"  # of names.yml itself
VARIABLE = re.compile(r"(?<![\w.])pc_\w+")

# Variables that the plays or names.yml read themselves, or of which more than one makes a role's variable.
RUNNING = "deploy, upgrade, backup, restore, drill, replace_member, scale, gather, hibernate, fence, recover"
MAKING = f"{RUNNING}, rollback, restart, drain, expand, wake"
BY_HAND = {
    "pc_annotations": ("{}", MAKING, "Annotations of everything that is made."),
    "pc_context": (
        "the current one",
        "all",
        "The kubeconfig's context; of one of many clusters a host's own variable.",
    ),
    "pc_guard": (
        "false",
        "upgrade, rollback",
        "Leave the partition at the number of members: an update made past this collection restarts nobody.",
    ),
    "pc_hosts": (
        "localhost",
        "all",
        "Hosts of an inventory with one for each cluster, see :doc:`fleets`.",
    ),
    "pc_kubeconfig": ("from the environment", "all", "The kubeconfig that says which Kubernetes."),
    "pc_labels": (
        "{}",
        MAKING,
        "Labels of everything that is made, as a policy may want them; without it the set's own.",
    ),
    "pc_node_selector": (
        "{}",
        RUNNING,
        "Node labels that the members need, and other pods that are made; else these have the members'.",
    ),
    "pc_own_variables": (
        "[]",
        "all",
        "Names that begin with ``pc_`` and are your own; any other that is not on this page is refused.",
    ),
    "pc_priority_class": (
        "",
        RUNNING,
        "Priority class of the members, and of other pods that are made; else these have the members'.",
    ),
    "pc_pull_secrets": (
        "[]",
        RUNNING,
        "Names of secrets to pull images with, the members' and all others; these have the members' too.",
    ),
    "pc_serial": (
        "100%",
        "deploy, upgrade, expand",
        "In which waves the hosts are taken; none begins after a cluster that holds.",
    ),
    "pc_storage_class_managed": (
        "true",
        "deploy",
        "Make the StorageClass; ``false`` uses one that exists as it is.",
    ),
    "pc_tolerations": (
        "[]",
        RUNNING,
        "Tolerations of the members, and of every other pod that is made; these have the members' too.",
    ),
}

HEAD = """..
  SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
  SPDX-License-Identifier: GPL-3.0-or-later

  Written by make docs; change the specifications of roles and modules instead.

"""
OF_VARIABLES = """.. _ansible_collections.robustmq.placement_center.docsite.variables:

Variables
=========

The same in every playbook that knows them; an empty string and null mean unset, a zero and an empty list do
not. A name that begins with ``pc_`` and is not on this page is refused. The connection is kubernetes.core's:
``K8S_AUTH_KUBECONFIG``, ``K8S_AUTH_HOST`` and ``K8S_AUTH_API_KEY``.

"""
OF_OPTIONS = """.. _ansible_collections.robustmq.placement_center.docsite.options:

Options
=======

Every option of the modules, and which of them have it. ``ansible-doc robustmq.placement_center.MODULE`` says
what it means there. Each that asks a cluster has the connection's options of ``kubernetes.core`` besides.

"""


class Meaning(NamedTuple):
    """What a variable is to some playbooks."""

    default: str
    says: str


def write() -> None:
    """Bring every generated text up to date."""
    for path, text in texts().items():
        path.write_text(text)


def texts() -> dict[Path, str]:
    """By file, what it has to be."""
    return {
        **{ROOT / f"roles/{role}/README.md": readme(role) for role in ROLES},
        PAGES / "variables.rst": variables_page(),
        PAGES / "options.rst": options_page(),
    }


def readme(role: str) -> str:
    """The role's README: what is written by hand, then the table of its variables."""
    by_hand = (ROOT / f"roles/{role}/README.md").read_text().partition(HEADING)[0]
    known = defaults(role)
    rows = "".join(
        f"| `{name}` | {in_code(written(known.get(name)), '`')} | {markdown(says(option))} |\n"
        for name, option in options(role).items()
    )
    return f"{by_hand}{HEADING}\n| variable | default | meaning |\n|---|---|---|\n{rows}"


def variables_page() -> str:
    """Each variable of the playbooks, with what it is to which of them."""
    rows = [
        row for name, meanings in sorted(meanings_of_variables().items()) for row in rows_of(name, meanings)
    ]
    by_hand = [(f"``{name}``", in_code(default, "``"), *rest) for name, (default, *rest) in BY_HAND.items()]
    return (
        HEAD
        + OF_VARIABLES
        + table(("Variable", "Default", "Playbooks", "Meaning"), sorted([*rows, *by_hand]))
    )


def rows_of(name: str, meanings: Mapping[Meaning, list[str]]) -> Iterator[tuple[str, ...]]:
    """A row for each meaning of one variable."""
    for meaning, playbooks in meanings.items():
        yield f"``{name}``", in_code(meaning.default, "``"), ", ".join(playbooks), meaning.says


def meanings_of_variables() -> dict[str, dict[Meaning, list[str]]]:
    """By variable, its meanings, each with the playbooks for which it has that one."""
    mapped: dict[str, str] = yaml.safe_load((ROOT / "playbooks/vars/names.yml").read_text())
    found: dict[str, dict[Meaning, list[str]]] = {}
    for role in ROLES:
        known = defaults(role)
        for own, option in options(role).items():
            meaning = Meaning(shown(known.get(own)), restructured(says(option)))
            for variable in sorted(behind(str(mapped.get(own, "")), mapped) - BY_HAND.keys()):
                if own.endswith("_rest_partition"):
                    continue  # pc_replicas says what pc_guard makes of it
                playbooks = found.setdefault(variable, {}).setdefault(meaning, [])
                if PARTS.get(role, role) not in playbooks:
                    playbooks.append(PARTS.get(role, role))
    return found


def behind(expression: str, mapped: Mapping[str, Any]) -> set[str]:
    """The variables of the user's that an expression depends on."""
    found: set[str] = set()
    for name in VARIABLE.findall(expression):
        found |= behind(str(mapped[name]), mapped) if name.startswith(INNER) else {name}
    return found


def options_page() -> str:
    """Each option of the modules by name, type and default."""
    found: dict[tuple[str, ...], list[str]] = {}
    for path in sorted((ROOT / "plugins/modules").glob("pc_*.py")):
        if path.stem == "pc_variables":
            continue  # an action plugin, whose only option is its own
        for row in option_rows(module_options(path.stem)):
            found.setdefault(row, []).append(f"``{path.stem}``")
    rows = [(*row, ", ".join(modules)) for row, modules in sorted(found.items())]
    return HEAD + OF_OPTIONS + table(("Option", "Type", "Default", "Choices", "Modules"), rows)


def option_rows(known: Mapping[str, Any], above: str = "") -> Iterator[tuple[str, ...]]:
    """A row for each option, and for each of its own options."""
    for name, option in known.items():
        choices = ", ".join(map(str, option.get("choices") or []))
        kind = f"list of {option['elements']}" if "elements" in option else option.get("type", "str")
        default = "required" if option.get("required") else in_code(shown(option.get("default")), "``")
        yield f"``{above}{name}``", kind, default, choices
        yield from option_rows(option.get("options", {}), f"{above}{name}.")


def table(head: tuple[str, ...], rows: list[tuple[str, ...]]) -> str:
    """A table in reStructuredText."""
    lines = [".. list-table::", "   :header-rows: 1", ""]
    for row in (head, *rows):
        lines += [f"   {'*' if at == 0 else ' '} - {cell}".rstrip() for at, cell in enumerate(row)]
    return "\n".join(lines) + "\n"


def says(option: Mapping[str, Any]) -> str:
    """An option's description in one line."""
    words = option["description"]
    return " ".join(words) if isinstance(words, list) else str(words)


def shown(value: Any) -> str:
    """A default as one would write it; nothing where there is none."""
    if value is None or value == "":
        return ""
    return value if isinstance(value, str) else json.dumps(value)


def written(value: Any) -> str:
    """A default as it stands in a file, where an empty text is not the same as none."""
    return '""' if value == "" else shown(value)


def in_code(text: str, mark: str) -> str:
    """The text as code, unless it is empty."""
    return f"{mark}{text}{mark}" if text else ""


def markdown(text: str) -> str:
    """Ansible's markup of code as Markdown, for a cell of a table."""
    return re.sub(r"C\(([^)]*)\)", r"`\1`", text).replace("|", r"\|")


def restructured(text: str) -> str:
    """Ansible's markup of code as reStructuredText."""
    return re.sub(r"C\(([^)]*)\)", r"``\1``", text)
