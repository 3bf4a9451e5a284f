# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
"""Prints the summary of a role on the controller, without a connection or a module process."""

from __future__ import annotations

import dataclasses
import os
import typing as t
from collections.abc import Iterator, Mapping

from ansible import constants, context
from ansible.parsing.splitter import parse_kv
from ansible.plugins.action import ActionBase
from ansible_collections.robustmq.placement_center.plugins.plugin_utils import ansible_compat
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import (
    commands,
    outcome,
    playbook_run,
    result_file,
    run_arguments,
    run_summary,
    run_timer,
    terminal,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import (
    shared_options,
    unused_variables,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.implied_selectors import (
    find_implied_selectors,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.input_values import is_unset
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.started_playbook import (
    find_started_playbook,
)

PREFIX = f"{commands.COLLECTION}."
DEFAULT_INVENTORY = "/etc/ansible/hosts"
SPEC: dict[str, t.Any] = {
    "operation": {"type": "str", "default": ""},
    "namespace": {"type": "str", "default": ""},
    "name": {"type": "str", "default": ""},
    "results": {"type": "list", "elements": "dict", "default": []},
    "notes": {"type": "list", "elements": "str", "default": []},
    "screen_shown": {"type": "bool", "default": False},
    "data": {"type": "dict", "default": {}},
    "artifact": {"type": "dict"},
    "fail": {"type": "str"},
}


class ActionModule(ActionBase):
    """The action plugin that implements pc_summary."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """Print the summary and save the host's outcome. If ``fail`` is set, only fail with that message."""
        result: dict[str, t.Any] = {**super().run(tmp, task_vars), "changed": False}
        variables = task_vars or {}
        _validation, options = self.validate_argument_spec(argument_spec=SPEC)
        host = str(variables.get("inventory_hostname", ""))

        if options["fail"] is not None:
            reasons = (each.get("reason") for each in options["results"] if each.get("failed"))
            failure = {**result, "failed": True, "msg": options["fail"], "reason": next(reasons, None) or ""}
            if terminal.is_followed_by_summary(self._task, variables):
                return terminal.shorten_failure_output(self._task, failure, host)
            return failure

        artifact = options["artifact"] or outcome.build_job_artifact(options["results"], host)
        result["ansible_stats"] = outcome.build_stats_by_host(host, options["operation"], artifact)
        is_fleet = options["operation"] == "fleet"  # runs on one host, and has the results of all hosts
        if is_fleet:
            result["ansible_stats"] = outcome.build_fleet_stats(options["results"])

        duration_seconds = run_timer.stop(variables)
        # The outer role's summary includes the results of a role that it has included.
        if self._task.no_log or terminal.is_in_included_role(variables):
            return result

        target = self._build_cluster_arguments(options, variables)
        check_mode = bool(self._task.check_mode)
        variable_checks = options["results"] if is_fleet else [variables.get("pc_shared_variable_check", {})]
        ambiguity = next((check.get("ambiguity", "") for check in variable_checks), "")
        run = playbook_run.PlaybookRun(
            options["operation"],
            options["results"],
            target,
            options["notes"],
            check_mode,
            ambiguity,
            screen_shown=options["screen_shown"],
            duration_seconds=duration_seconds,
            role=str(variables.get("ansible_role_name", "")).removeprefix(PREFIX),
            play_roles=[name.removeprefix(PREFIX) for name in variables.get("ansible_play_role_names") or ()],
            # Ansible prints a warning once for all hosts, and does not name the host.
            are_warnings_printed=constants.ACTION_WARNINGS
            and not is_fleet
            and len(variables.get("ansible_play_hosts_all") or ()) == 1,
        )
        cluster = "/".join(filter(None, (options["namespace"], options["name"])))
        subject = " for ".join(
            filter(
                None, (run.role if run.role in playbook_run.ROLES_BEFORE_MEMBERS else run.operation, cluster)
            )
        )
        # Another host's failure can cut this host's role short, and the results would not show that.
        may_be_cut_short = self._task.any_errors_fatal and len(variables.get("ansible_play_batch") or ()) > 1
        if not may_be_cut_short and run_summary.is_worth_showing(run):
            title = subject if is_fleet else f"{subject} (host {host})"
            terminal.print_summary(title, run_summary.build_summary_rows(run))
            result_file.save_failure(run)
        if options["data"]:
            return {**result, **options["data"], "_ansible_verbose_always": True}
        return result

    def _build_cluster_arguments(
        self, options: Mapping[str, t.Any], variables: Mapping[str, t.Any]
    ) -> commands.ClusterArguments:
        selectors = {f"pc_{name}": str(options[name]) for name in ("namespace", "name") if options[name]}
        connection = self._describe_connection(options["operation"], variables)
        if terminal.get_stdout_callback() == "awx_display":
            return commands.ClusterArguments(selectors, run_arguments.remove_job_files(connection))

        host = str(variables.get("inventory_hostname", "localhost"))
        if host != "localhost" or "pc_hosts" in variables:
            selectors = {"pc_hosts": host, **selectors}
        sources = map(str, variables.get("ansible_inventory_sources") or ())
        started = find_started_playbook(context.CLIARGS.get("args") or ())
        extra_vars = list(self._read_extra_vars())
        if started.name and run_arguments.is_kubeconfig_stored(variables.get("pc_kubeconfig"), extra_vars):
            connection = run_arguments.remove_kubeconfig_placeholder(connection)
        target = commands.ClusterArguments(
            selectors,
            connection,
            playbook_folder=started.folder,
            inventories=[
                source for source in sources if source != DEFAULT_INVENTORY or os.path.exists(source)
            ],
            vault_options=_list_vault_options(),
            extra_vars=extra_vars,
            given_names={
                name for name in variables if name.startswith("pc_") and not is_unset(variables[name])
            },
            is_command_line_complete=started.name == options["operation"],
            reads_pc_hosts=not shared_options.is_own_play(variables),
            check_mode=bool(self._task.check_mode),
            list_used_variables=unused_variables.list_used_variables,
        )
        if not started.name:  # a user's own playbook can set variables that a command would not get
            return target
        return dataclasses.replace(target, implied_names=find_implied_selectors(target, variables))

    def _describe_connection(
        self, operation: str, variables: Mapping[str, t.Any]
    ) -> run_arguments.Connection:
        """Return the connection that the collection's modules get in this play."""
        task_environment: dict[str, t.Any] = {}
        self._compute_environment_string(task_environment)
        environment = {**os.environ, **{name: str(value) for name, value in task_environment.items()}}
        if operation == "fleet":  # each host has its own options, and only the environment applies to all
            return run_arguments.describe_environment({}, environment)

        defaults: dict[str, t.Any] = {}
        if shared_options.is_own_play(variables):
            defaults = shared_options.render_shared_options(self._templar, self._loader, variables, ["all"])
        for entry in self._task.module_defaults or ():
            rendered = self._templar.template(entry.get(f"group/{commands.COLLECTION}.all") or {})
            defaults |= ansible_compat.remove_omitted(rendered)
        if run_arguments.is_inline_kubeconfig(defaults.get("kubeconfig")):
            vault_file = self._templar.template(variables.get("pc_shared_kubeconfig", ""))
            defaults["kubeconfig"] = vault_file or defaults["kubeconfig"]
        return run_arguments.describe_connection(defaults, environment)

    def _read_extra_vars(self) -> Iterator[run_arguments.ExtraVar]:
        for argument in map(str, context.CLIARGS.get("extra_vars") or ()):
            if argument.startswith("@"):
                can_be_read_again = os.path.isfile(argument[1:])  # a pipe cannot
                yield run_arguments.ExtraVar(argument, argument if can_be_read_again else "")
                continue
            parsed = self._loader.load(argument) if argument[:1] == "{" else parse_kv(argument)
            for name, value in parsed.items():
                if "$ANSIBLE_VAULT" in argument:  # printing the value would decrypt it
                    yield run_arguments.ExtraVar(str(name))
                else:
                    yield run_arguments.build_extra_var(str(name), value)


def _list_vault_options() -> list[str]:
    """Return the options that name the run's vault passwords, also those from Ansible's configuration."""
    typed = context.CLIARGS
    identities = [*constants.DEFAULT_VAULT_IDENTITY_LIST, *(typed.get("vault_ids") or ())]
    files = [*(typed.get("vault_password_files") or ()), constants.DEFAULT_VAULT_PASSWORD_FILE]
    options = [f"--vault-id={identity}" for identity in identities]
    options += [f"--vault-password-file={file}" for file in files if file]
    if typed.get("ask_vault_pass"):  # --ask-vault-pass cannot be combined with --vault-password-file
        options.append("--vault-id=@prompt" if any(files) else "--ask-vault-pass")
    return list(dict.fromkeys(options))
