# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
"""Reads the variables of the play's hosts, runs pc_fleet once for all of them, and prints its result."""

from __future__ import annotations

import contextlib
import copy
import functools
import json
import os
import typing as t
from collections.abc import Mapping

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible_collections.robustmq.placement_center.plugins.action import pc_variables
from ansible_collections.robustmq.placement_center.plugins.action.pc_health import COLOURS
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import strip_backticks
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.redact import (
    Redactor,
    sanitize_line,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.option_spelling import (
    normalize_option,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.launch import (
    module_start,
    progress_reader,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import run_timer, terminal
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.host_templates import (
    CachingRenderer,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.kube_context import (
    find_current_context,
)


class ActionModule(module_start.LaunchingAction, pc_variables.ActionModule):
    """The action plugin of pc_fleet. It checks each host's variables as pc_variables does."""

    _requires_connection = True

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """Run the module and return its result."""
        variables, module_vars = task_vars or {}, self.use_controller(task_vars)
        result: dict[str, t.Any] = ActionBase.run(self, tmp, task_vars)
        run_timer.start_with_role(self._task, variables)
        args = dict(self._task.args)
        warnings: list[str] = []
        if args.get("clusters") is None:
            is_own_playbook = "pc_shared_connection" in variables
            args["clusters"] = self._read_clusters(variables, is_own_playbook)
            if is_own_playbook and "error" not in args["clusters"][0]:
                own = self._templar.template(variables["pc_shared_own"])
                result["ambiguity"], warnings = self._collect_warnings(variables, own)
            if all("error" in cluster for cluster in args["clusters"]):  # such as a misspelled extra variable
                error = args["clusters"][0]["error"]
                message = sanitize_line(Redactor().redact_text(error["msg"]))
                result.update(failed=True, changed=False, reason=error["reason"], msg=message)

        if not result.get("failed"):
            try:
                with progress_reader.print_wait_reminders(self):
                    result.update(self._execute_module(module_args=args, task_vars=module_vars))
            finally:
                self._remove_tmp_path(self._connection._shell.tmpdir)
        if warnings:
            result["warnings"] = [*warnings, *result.get("warnings", ())]
        if "screen" in result and not self._task.no_log:
            _print_result(result, normalize_option("format", args.get("format") or "screen"))
        if terminal.is_followed_by_summary(self._task, variables):
            return terminal.shorten_failure_output(self._task, result, "The fleet check")
        return result

    def _read_shared_options(self, task_vars: Mapping[str, t.Any]) -> dict[str, t.Any]:
        """Return no options, because one host's connection must not apply to the other hosts."""
        return {}

    def _read_clusters(self, task_vars: Mapping[str, t.Any], is_own_playbook: bool) -> list[dict[str, t.Any]]:
        """Return the module's ``clusters`` option. A host with invalid variables gets an ``error``."""
        manager = self._task.get_play().get_variable_manager()
        hosts = list(task_vars["ansible_play_batch"])
        # Ansible would parse names.yml again for each host, which takes longer than the health check.
        play = copy.copy(self._task.get_play())
        play.vars_files = [path for path in play.get_vars_files() if path != "vars/names.yml"]
        names = self._catalog.mapped
        if is_own_playbook:  # keep an extra variable that overrides a name, so that the check reports it
            names = {name: task_vars[name] for name in names}
        renderer = CachingRenderer(self._templar, names)
        clusters = []
        for host in hosts:
            variables = manager.get_vars(
                play=play,
                host=manager._inventory.get_host(host),
                task=self._task,
                _hosts=hosts,
                _hosts_all=list(task_vars["ansible_play_hosts_all"]),
            )
            variables.update(names)
            clusters.append({"host": host, **self._read_cluster(variables, renderer)})
        return clusters

    def _read_cluster(self, variables: dict[str, t.Any], renderer: CachingRenderer) -> dict[str, t.Any]:
        """Return one host's ``options``, and an ``error`` if its variables are invalid."""
        options: dict[str, t.Any] = {"must_pass": True}  # an unreadable pc_must_pass must not pass

        def read_options_of_row() -> None:
            options["must_pass"] = renderer.render("status_must_pass", variables)
            options.update(renderer.render("pc_shared_fleet_cluster", variables))

        try:
            try:
                self._check_playbook_variables(variables, renderer.render("pc_shared_own", variables))
            except Refused:
                with contextlib.suppress(AnsibleError):
                    read_options_of_row()
                raise
            read_options_of_row()
            health = renderer.render("pc_shared_fleet_health", variables)
            connection = renderer.render("pc_shared_connection", variables)
            kubeconfig = connection.get("kubeconfig", "")
            needs_context = "context" not in connection and isinstance(kubeconfig, str)
            context = _find_current_context(kubeconfig) if needs_context else ""
            return {
                "options": {**options, **health, **connection, **({"context": context} if context else {})}
            }
        except Refused as exc:
            error = {"reason": exc.reason, "msg": strip_backticks(exc.full_message)}
        except AnsibleError as exc:
            error = {
                "reason": "bad_input",
                "msg": f"Cannot read the host's variables: {_find_root_cause(exc)}",
            }
        return {"options": options, "error": error}


@functools.cache
def _find_current_context(kubeconfig: str) -> str:
    return find_current_context(kubeconfig, os.environ)


def _find_root_cause(error: AnsibleError) -> str:
    """Return the innermost message, because each template that passed the error on has added its own."""
    while isinstance(error.__cause__, AnsibleError):
        error = error.__cause__
    return str(error)


def _print_result(result: Mapping[str, t.Any], output_format: str) -> None:
    if output_format == "json":
        document = {key: result[key] for key in ("healthy", "summary", "clusters")}
        terminal.print_document(json.dumps(document, indent=2))
        return
    for line in result["screen"] if output_format == "screen" else ():
        terminal.print_line(line["text"], COLOURS.get(line["state"]))
    if "metrics_dest" in result:
        terminal.print_line(f"Metrics: {result['metrics_dest']}")
