# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the commands that a summary offers for pasting. Pure.

A hint can contain text from the cluster. Every word of a command is therefore shell-quoted, and Ansible never
evaluates a value as a template.
"""

from __future__ import annotations

import dataclasses
import json
import re
import shlex
import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.redact import Redactor

COLLECTION = "robustmq.placement_center"
PLAYBOOKS = (
    "broker",
    *("backup", "deploy", "destroy", "drain", "drill", "evidence", "expand", "fence", "gather", "hibernate"),
    *("history", "pause", "recover", "replace_member", "report", "restart", "restore", "rollback", "scale"),
    *("fleet", "monitoring", "schedule", "status", "upgrade", "wake"),
)
# A hint never changes these variables, because they select the cluster.
TARGET_VARIABLES = ("pc_namespace", "pc_name", "pc_kubeconfig", "pc_context", "pc_hosts")
# The values of these variables can contain secrets, so they are never printed.
SENSITIVE_VARIABLES = ("pc_env", "pc_config", "pc_kubeconfig", "pc_annotations", "pc_storage_parameters")

# A playbook cannot run without these variables. If the hint has no value, the command shows a placeholder.
PLACEHOLDERS = {
    "destroy": {"pc_confirm": "CLUSTER_NAME"},
    "expand": {"pc_storage_size": "SIZE"},
    "fence": {"pc_ordinal": "ORDINAL"},
    "replace_member": {"pc_ordinal": "ORDINAL"},
    "restore": {"pc_backup_id": "BACKUP_ID"},
    "scale": {"pc_replicas": "COUNT"},
}
# Without the variables that a cluster was deployed with, deploy would reset its settings to the defaults.
DEPLOY_VARIABLES_PLACEHOLDER = "@YOUR_DEPLOY_VARIABLES.yml"
# These playbooks get the variables files of the current run, which may set the signing key, a repository or
# health thresholds. Other playbooks do not, because a file could confirm a destructive step with pc_confirm.
NEED_VARIABLES_FILES = ("backup", "drill", "evidence", "status")
# Without these, another playbook would not find or trust the backups that this run has used.
BACKUP_ACCESS_VARIABLES = ("pc_backup_signing_key_file", "pc_backup_repository", "pc_backup_secret")
STATUS_VARIABLES = frozenset({"pc_min_free_percent", "pc_profile"})  # all that hints set and status reads
PLAIN_VALUE = re.compile(r"[\w.,:/@+%-]*", re.ASCII)
PLAYBOOK_NAME = re.compile(rf"(?<![\w=./-])({'|'.join(PLAYBOOKS)})(?![\w=/-])(?! (?:option|role|key|value))")
SETTING = re.compile(r"(?<![\w.])(pc_\w+)=([\w.,:/@+%-]*[\w%]|\[[\w, ]*\])(?=[.,:;)]*(?:\s|$))", re.ASCII)
SENTENCE_END = re.compile(r"(?<=[.;])\s+")
SINGLE_QUOTED = re.compile(r"'[^']*'")
SHELL_SYNTAX = re.compile(r"""[;&|$`<>()\\"'\n]""")


@dataclasses.dataclass(frozen=True)
class ClusterArguments:
    """The ansible-playbook arguments that select one cluster and connect to it."""

    variables: t.Mapping[str, str]  # pc_namespace, pc_name and the connection
    inventories: t.Sequence[str] = ()
    api_server: str = ""  # set if the run named an API server instead of a kubeconfig
    # The other arguments of this run. None if they are unknown or may contain a secret.
    rerun_arguments: t.Sequence[str] | None = None


def format_extra_var(name: str, value: str) -> str:
    """Return the argument of ``-e`` that sets the variable to exactly this string."""
    if PLAIN_VALUE.fullmatch(value):
        return f"{name}={value}"
    return json.dumps({name: {"__ansible_unsafe": value} if "{" in value else value})


def build_playbook_command(
    target: ClusterArguments,
    playbook: str,
    settings: t.Mapping[str, str] | None = None,
    extra: t.Sequence[str] = (),
) -> str:
    """Return an ansible-playbook command line that runs the playbook on the target cluster."""
    words = ["ansible-playbook", f"{COLLECTION}.{playbook}"]
    for inventory in target.inventories:
        words += ["-i", inventory]
    words += extra
    for name, value in {**target.variables, **(settings or {})}.items():
        words += ["-e", format_extra_var(name, value)]
    prefix = f"K8S_AUTH_HOST={shlex.quote(target.api_server)} " if target.api_server else ""
    return prefix + shlex.join(words)


def build_rerun_command(target: ClusterArguments, playbook: str, settings: t.Mapping[str, str]) -> str:
    """Return the command line that repeats the current run with ``settings`` as additional variables.

    If the run's own arguments are unknown or may contain a secret, return a sentence that says what to add.
    """
    if target.rerun_arguments is not None:
        return build_playbook_command(
            target, playbook, settings, _drop_overridden(target.rerun_arguments, settings)
        )
    added = shlex.join(word for item in settings.items() for word in ("-e", format_extra_var(*item)))
    return f"Repeat this run and add: {added}" if added else "Repeat this run."


def _drop_overridden(arguments: t.Sequence[str], settings: t.Container[str]) -> list[str]:
    """Return the arguments without each ``-e NAME=VALUE`` whose variable gets a new value."""
    kept: list[str] = []
    for argument in arguments:
        if kept[-1:] == ["-e"] and argument.partition("=")[0] in settings:
            kept.pop()
        else:
            kept.append(argument)
    return kept


def list_rerun_arguments(extra_vars: t.Iterable[str | t.Mapping[str, t.Any]]) -> list[str] | None:
    """Return the ``-e`` arguments that repeat a run, or None if one of them may contain a secret.

    :param extra_vars: for each ``-e`` of the run, either ``@FILE`` or the parsed variables.
    """
    words = []
    for entry in extra_vars:
        if isinstance(entry, str):
            words += ["-e", entry]
            continue
        for name, value in entry.items():
            if name in TARGET_VARIABLES:
                continue
            text = (
                format_extra_var(name, value)
                if isinstance(value, str)
                else json.dumps({name: value}, default=str)
            )
            # These variables name a file or a Secret, although the redactor takes them for credentials.
            shown = str(value) if name in BACKUP_ACCESS_VARIABLES else text
            if (
                not name.startswith("pc_")
                or name in SENSITIVE_VARIABLES
                or Redactor().redact_text(shown) != shown
            ):
                return None
            words += ["-e", text]
    return words


def build_commands_from_hint(
    hint: str, literals: t.Collection[str], target: ClusterArguments, current: str
) -> list[str]:
    """Return ready-to-paste commands for the playbooks and kubectl calls in a hint, in the same order.

    A ``pc_x=value`` setting in the hint is passed to the last playbook named before it in the same sentence.
    If none is named before it, the setting goes to the first playbook of that sentence. If the sentence names
    no playbook, the setting goes to the running playbook.

    :param literals: the parts of the hint that were marked as code with double backticks.
    :param current: the playbook that is running.
    """
    positioned = []
    for literal in literals:
        if literal.startswith(("kubectl ", "env KUBECONFIG=")) and literal in hint:
            if not SHELL_SYNTAX.search(SINGLE_QUOTED.sub("", literal)):
                positioned.append((hint.index(literal), literal))
            hint = hint.replace(literal, "#" * len(literal))  # keeps the positions

    for sentence in SENTENCE_END.split(hint):
        for playbook, settings in _find_playbooks_in_sentence(sentence, literals, current):
            if playbook != current:
                command = build_follow_up_command(target, playbook, settings)
            elif current != "status" or settings.keys() <= STATUS_VARIABLES:
                command = build_rerun_command(target, playbook, settings)
            else:
                continue  # the variable belongs to an operation that the finding would block
            positioned.append((hint.index(sentence) + len(sentence), command))
    return list(dict.fromkeys(command for _position, command in sorted(positioned, key=lambda item: item[0])))


def build_follow_up_command(target: ClusterArguments, playbook: str, settings: t.Mapping[str, str]) -> str:
    """Return the command line for a playbook other than the running one.

    Required variables that are not in ``settings`` get placeholder values, such as ``ORDINAL``.
    """
    placeholders = {} if "pc_restore_rollback" in settings else PLACEHOLDERS.get(playbook, {})
    needs_variables = playbook == "deploy" and not target.inventories
    extra = ["-e", DEPLOY_VARIABLES_PLACEHOLDER] if needs_variables else []
    if playbook in NEED_VARIABLES_FILES:
        files = [argument for argument in target.rerun_arguments or () if argument.startswith("@")]
        extra = [word for file in files for word in ("-e", file)]
    if playbook in ("backup", "drill", "restore"):
        typed = [
            each for each in target.rerun_arguments or () if each.partition("=")[0] in BACKUP_ACCESS_VARIABLES
        ]
        extra += [word for argument in typed for word in ("-e", argument)]
    return build_playbook_command(target, playbook, {**placeholders, **settings}, extra)


def _find_playbooks_in_sentence(
    sentence: str, literals: t.Collection[str], current: str
) -> list[tuple[str, dict[str, str]]]:
    """Return a (playbook, variables) pair for each playbook that one sentence of a hint says to run."""
    mentions = [
        match
        for match in PLAYBOOK_NAME.finditer(sentence)
        if match[1] in literals or sentence.startswith(" playbook", match.end())
    ]
    settings = [match for match in SETTING.finditer(sentence) if match[1] not in TARGET_VARIABLES]
    if not mentions and not settings:
        return []

    runs: list[tuple[str, dict[str, str]]] = [(match[1], {}) for match in mentions] or [(current, {})]
    for setting in settings:
        earlier = sum(match.start() < setting.start() for match in mentions)
        runs[max(earlier - 1, 0)][1].setdefault(setting[1], setting[2])
    return runs
