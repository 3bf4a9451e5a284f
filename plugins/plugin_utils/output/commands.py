# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the commands that a summary offers for pasting. Pure.

A hint can contain text from the cluster. Every word of a command is therefore shell-quoted, and Ansible never
evaluates a value as a template.
"""

from __future__ import annotations

import dataclasses
import shlex
from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import (
    TARGET_VARIABLES,
    Step,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.run_arguments import (
    Connection,
    ExtraVar,
    format_extra_var,
)

COLLECTION = "robustmq.placement_center"
CONFIRMATIONS = frozenset(
    {"pc_confirm", "pc_confirm_backup", "pc_discard", "pc_discard_messages", "pc_node_off"}
)
# The next two sets name what to omit, because a missing variable does more harm than a needless one.
# These variables confirm a risk, or choose what one run does. They never reach a different playbook.
SINGLE_RUN_VARIABLES = frozenset(
    {*CONFIRMATIONS, "pc_force", "pc_move", "pc_purge"}
    | {"pc_accept_unsigned", "pc_destroy_claims", "pc_delete_kept", "pc_list_kept", "pc_broker_action"}
    | {"pc_rotate_password"}
    | {"pc_backup_id", "pc_restore_again", "pc_restore_clone", "pc_restore_rollback", "pc_revision"}
    | {"pc_ordinal", "pc_node", "pc_lost", "pc_survivor", "pc_volumes", "pc_fence", "pc_paused", "pc_canary"}
)
# These variables tune one run or its output, and a different playbook works without them. Timeouts and health
# limits are not listed, because a cluster that needed them once needs them again.
TUNING_VARIABLES = frozenset(
    {"pc_stable_seconds", "pc_on_failure", "pc_serial", "pc_order", "pc_max_write_gap_ms", "pc_must_pass"}
    | {"pc_evidence", "pc_evidence_dest", "pc_evidence_tail", "pc_receipt_dest", "pc_metrics_dest"}
    | {"pc_status_format", "pc_status_probe", "pc_history_format", "pc_what_if"}
)

# A playbook cannot run without these variables. If the hint has no value, the command shows a placeholder.
# The cluster's name is known, but destroy shows no plan first, so typing the name is the only confirmation.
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
SCHEDULE_VARIABLES_PLACEHOLDER = "@YOUR_SCHEDULE_VARIABLES.yml"
SIZE_VARIABLES = frozenset({"pc_replicas", "pc_storage_size"})
REPEAT_INSTRUCTION = "Repeat this run"
STATUS_VARIABLES = frozenset({"pc_min_free_percent", "pc_profile"})  # all that hints set and status reads


@dataclasses.dataclass(frozen=True)
class ClusterArguments:
    """What a command needs to reach the cluster of the current run, with the same settings."""

    variables: Mapping[str, str]  # pc_hosts, pc_namespace and pc_name
    connection: Connection = dataclasses.field(default_factory=Connection)
    playbook_folder: str = ""  # empty if playbooks are started by their full names
    inventories: Sequence[str] = ()
    vault_options: Sequence[str] = ()
    extra_vars: Sequence[ExtraVar] = ()
    given_names: AbstractSet[str] = frozenset()  # the pc_ variables that have a value, from any source
    # False in AWX and in a user's own playbook, where variables can come from other places.
    is_command_line_complete: bool = False
    reads_pc_hosts: bool = True  # a user's own play does not
    check_mode: bool = False
    list_used_variables: Callable[[str], Container[str]] = lambda _playbook: ()
    # The variables that get the run's values from the files and inventories above, or by default.
    implied_names: AbstractSet[str] = frozenset()

    def list_unprintable_variables(self) -> list[str]:
        """Return the ``-e`` variables and files that commands leave out."""
        replaced = {*self.variables, *self.connection.variables}
        return [each.name for each in self.extra_vars if not each.argument and each.name not in replaced]


def build_playbook_command(
    target: ClusterArguments, playbook: str, settings: Mapping[str, str], extra_vars: Sequence[ExtraVar]
) -> str:
    """Return an ansible-playbook command line that runs the playbook on the target cluster."""
    folder = target.playbook_folder
    words = ["ansible-playbook", f"{folder}/{playbook}.yml" if folder else f"{COLLECTION}.{playbook}"]
    words += [word for inventory in target.inventories for word in ("-i", inventory)]
    words += target.vault_options

    values = {**_choose_cluster_variables(target, settings, extra_vars), **settings}
    arguments = [each.argument for each in extra_vars if each.argument and each.name not in values]
    arguments += [format_extra_var(name, value) for name, value in values.items()]  # the last -e wins
    words += [word for argument in arguments for word in ("-e", argument)]
    assignments = [f"{name}={shlex.quote(value)}" for name, value in target.connection.environment.items()]
    return " ".join([*assignments, shlex.join(words)])


def _choose_cluster_variables(
    target: ClusterArguments, settings: Mapping[str, str], extra_vars: Sequence[ExtraVar]
) -> dict[str, str]:
    """Return the variables that a command must set to reach the target cluster.

    The command also sets the implied variables in two cases: the user must add arguments, which could select
    another cluster, or the command confirms a risk, which must not follow a later edit of a file.
    """
    names = {each.name for each in extra_vars} | {name for name, value in settings.items() if value}
    has_placeholder = names & {DEPLOY_VARIABLES_PLACEHOLDER, SCHEDULE_VARIABLES_PLACEHOLDER}
    is_incomplete = has_placeholder or target.list_unprintable_variables()
    implied = () if is_incomplete or names & CONFIRMATIONS else target.implied_names
    values = {**target.variables, **target.connection.variables}
    return {name: value for name, value in values.items() if name not in implied}


def build_rerun_command(target: ClusterArguments, playbook: str, settings: Mapping[str, str]) -> str:
    """Return the command line that repeats the current run with ``settings`` as additional variables.

    If the run's own arguments are unknown or may contain a secret, return a sentence that says what to add.
    """
    placeholders = PLACEHOLDERS.get(playbook, {})  # the run already has values for these variables
    settings = {name: value for name, value in settings.items() if value != placeholders.get(name)}
    if target.is_command_line_complete and not target.list_unprintable_variables():
        command = build_playbook_command(target, playbook, settings, target.extra_vars)
        return f"{command} --check" if target.check_mode else command
    words = [word for item in settings.items() for word in ("-e", format_extra_var(*item))]
    if host := target.variables.get("pc_hosts"):  # a confirmation must not reach the run's other clusters
        words[:0] = ("-e", format_extra_var("pc_hosts", host)) if target.reads_pc_hosts else ("--limit", host)
    added = shlex.join(words)
    return f"{REPEAT_INSTRUCTION} and add: {added}" if added else f"{REPEAT_INSTRUCTION}."


def describe_omitted_settings(target: ClusterArguments, offered: Iterable[str]) -> str:
    """Return a sentence that names the run's settings that the offered commands lack; empty if none."""
    names = [*target.connection.secret_names, *(f"-e {name}" for name in target.list_unprintable_variables())]
    if not names or all(command.startswith(REPEAT_INSTRUCTION) for command in offered):
        return ""
    return (
        "Add these settings of this run to the suggested commands, which omit them because their values may"
        f" be secret: {', '.join(names)}."
    )


def build_commands(steps: Iterable[Step], target: ClusterArguments, current: str) -> list[str]:
    """Return a ready-to-paste command for each step.

    :param current: the playbook that is running.
    """
    built = []
    for step in steps:
        if step.kubectl:
            built.append(step.kubectl)
        elif step.playbook not in ("", current):
            built.append(build_follow_up_command(target, step.playbook, step.settings, current))
        # Any other variable belongs to an operation that the finding would block.
        elif current != "status" or step.settings.keys() <= STATUS_VARIABLES:
            built.append(build_rerun_command(target, current, step.settings))
    return list(dict.fromkeys(built))


def build_follow_up_command(
    target: ClusterArguments, playbook: str, settings: Mapping[str, str], current: str
) -> str:
    """Return the command line for a playbook other than the running one, which is ``current``.

    Required variables whose values are unknown get placeholders, such as ``ORDINAL``.
    """
    extra_vars = [each for each in target.extra_vars if _is_passed_on(target, each, playbook, current)]
    cancelled = {}  # an empty value overrides the value in a file or an inventory
    if target.inventories or any(each.is_file for each in extra_vars):
        stored = sorted(SINGLE_RUN_VARIABLES & target.given_names)
        cancelled = {name: "" for name in stored if name in target.list_used_variables(playbook)}
    if playbook == "deploy" and not _has_deploy_variables(target):
        extra_vars.append(ExtraVar(DEPLOY_VARIABLES_PLACEHOLDER, DEPLOY_VARIABLES_PLACEHOLDER))
    if (current, playbook) == ("restore", "schedule") and "pc_schedules" not in target.given_names:
        extra_vars.append(ExtraVar(SCHEDULE_VARIABLES_PLACEHOLDER, SCHEDULE_VARIABLES_PLACEHOLDER))

    required = {} if "pc_restore_rollback" in settings else PLACEHOLDERS.get(playbook, {})
    # deploy refers to scale or expand for a size that the user has asked for.
    known = (
        SIZE_VARIABLES & target.given_names if current == "deploy" and target.is_command_line_complete else ()
    )
    placeholders = {name: word for name, word in required.items() if name not in known}
    return build_playbook_command(target, playbook, {**cancelled, **placeholders, **settings}, extra_vars)


def _is_passed_on(target: ClusterArguments, variable: ExtraVar, playbook: str, current: str) -> bool:
    """Return whether a different playbook gets this ``-e`` argument of the current run."""
    if variable.is_file or variable.name in TARGET_VARIABLES:
        return True
    # deploy would apply the image or the size that the current run was asked for.
    if playbook == "deploy" or variable.name in SINGLE_RUN_VARIABLES | TUNING_VARIABLES:
        return False
    if (current, variable.name) == ("upgrade", "pc_image"):  # recover needs the image that wrote the data
        return False
    if (playbook, variable.name) == ("schedule", "pc_backup_signing_key_file"):  # a Job cannot read the file
        return False
    return variable.name in target.list_used_variables(playbook)


def _has_deploy_variables(target: ClusterArguments) -> bool:
    """Return whether the cluster is an inventory host, or the run's files have its image and storage."""
    if target.variables.get("pc_hosts", "localhost") != "localhost":
        return True
    stored = target.given_names - {each.name for each in target.extra_vars}
    has_storage = "pc_storage_class" in stored or "pc_storage_size" in stored
    return target.is_command_line_complete and "pc_image" in stored and has_storage
