# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps that a hint marks as code, as data from which a summary builds commands. Pure.

Only the markup counts, so a hint's wording can change freely. A hint may quote text from the cluster, so a
step never has shell syntax and never selects another cluster.
"""

from __future__ import annotations

import re
import typing as t
from collections.abc import Mapping

T = t.TypeVar("T")

PLAYBOOKS = (
    "broker",
    *("backup", "deploy", "destroy", "drain", "drill", "evidence", "expand", "fence", "gather", "hibernate"),
    *("history", "pause", "recover", "replace_member", "report", "restart", "restore", "rollback", "scale"),
    *("fleet", "monitoring", "schedule", "status", "upgrade", "wake"),
)
# A hint never changes these variables, because they select the cluster.
TARGET_VARIABLES = ("pc_namespace", "pc_name", "pc_kubeconfig", "pc_context", "pc_hosts")
# Markup starts a word. Other backticks are data, such as part of a repository's path.
LITERAL = re.compile(r"(?<![^\s(])``([^`]+)``")
LITERAL_OR_SENTENCE_END = re.compile(rf"{LITERAL.pattern}|[.;]\s")
SETTING = re.compile(r"(?<!\S)(pc_\w+)=([\w.,:/@+%-]*[\w%]|\[[\w, ]*\])(?!\S)", re.ASCII)
SINGLE_QUOTED = re.compile(r"'[^']*'")
SHELL_SYNTAX = re.compile(r"""[;&|$`<>()\\"'\n]""")


class Step(t.NamedTuple):
    """A playbook to run with some variables, or else a kubectl command."""

    playbook: str = ""  # empty for the playbook that is running
    settings: Mapping[str, str] = {}
    kubectl: str = ""


def strip_backticks(value: T) -> T:
    """Return the value with the backticks of the markup removed from all its strings."""
    stripped: t.Any = value
    if isinstance(value, dict):
        stripped = {key: strip_backticks(inner) for key, inner in value.items()}
    elif isinstance(value, (list, tuple)):
        stripped = [strip_backticks(inner) for inner in value]
    elif isinstance(value, str):
        stripped = LITERAL.sub(r"\1", value)
    return t.cast(T, stripped)


def list_steps(hint: str) -> list[Step]:
    """Return the playbooks, ``pc_x=value`` settings and safe kubectl commands that are in double backticks.

    A setting belongs to the last playbook before it in the same sentence, or else to that sentence's first
    playbook. If the sentence has no playbook, the setting belongs to the running one.
    """
    sentences: list[list[str]] = [[]]
    for literal in LITERAL_OR_SENTENCE_END.findall(hint):
        if literal:
            sentences[-1].append(literal)
        else:
            sentences.append([])
    return [step for literals in sentences for step in _list_steps_of_sentence(literals)]


def _list_steps_of_sentence(literals: list[str]) -> list[Step]:
    commands = []
    playbook = next((literal for literal in literals if literal in PLAYBOOKS), "")
    runs: dict[str, dict[str, str]] = {}
    for literal in literals:
        if literal in PLAYBOOKS:
            playbook = literal
            runs.setdefault(playbook, {})
        elif not literal.startswith(("kubectl ", "env KUBECONFIG=")):
            for name, value in SETTING.findall(literal):
                if name not in TARGET_VARIABLES:
                    runs.setdefault(playbook, {}).setdefault(name, value)
        elif not SHELL_SYNTAX.search(SINGLE_QUOTED.sub("", literal)):
            commands.append(Step(kubectl=literal))
    return [*commands, *(Step(*run) for run in runs.items())]
