# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
"""Checks a host's variables and finds its kubeconfig context, on the controller and before any other task."""

from __future__ import annotations

import functools
import os
import pathlib
import typing as t
from collections.abc import Collection, Iterable, Mapping

from ansible import context
from ansible.errors import AnsibleError
from ansible.parsing.splitter import parse_kv
from ansible.plugins.action import ActionBase
from ansible.utils.vars import load_extra_vars
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    Refused,
    raise_first,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import strip_backticks
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.spelling.sizes import check_sizes
from ansible_collections.robustmq.placement_center.plugins.plugin_utils import ansible_compat
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import (
    commands,
    playbook_run,
    result_file,
    run_summary,
    run_timer,
    terminal,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import (
    checks as variable_checks,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import (
    evaluation,
    ignored_variables,
    shared_options,
    unused_variables,
    variable_sources,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.input_values import (
    is_unset,
    parse_list_or_dict,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.inventory_clusters import (
    InventoryClusters,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.kube_context import (
    find_current_context,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.started_playbook import (
    find_started_playbook,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.variable_catalog import (
    VariableCatalog,
)

READING_PLAYBOOKS = ("evidence", "fleet", "history", "report", "status")
STRAY_WORDS_KEY = "_raw_params"  # Ansible stores the words of -e that belong to no variable under this name
SPEC: dict[str, t.Any] = {"own": {"type": "list", "elements": "str", "default": []}, "role": {"type": "str"}}


class ActionModule(ActionBase):
    """The action plugin that implements pc_variables."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """Check the playbook variables, and fail with a list of the invalid ones.

        On success, the result has the kubeconfig context that all later tasks must use.
        """
        result: dict[str, t.Any] = super().run(tmp, task_vars)
        _checked, options = self.validate_argument_spec(argument_spec=SPEC)
        try:
            if options["role"]:
                warnings = self._check_role_variables(options["role"], task_vars or {})
                return {**result, "context": "", **({"warnings": warnings} if warnings else {})}
            if "pc_shared_connection" in (task_vars or {}):  # in a playbook of this collection
                run_timer.start(task_vars or {})
            self._check_playbook_variables(task_vars or {}, options["own"])
            result["ambiguity"], warnings = self._collect_warnings(task_vars or {}, options["own"])
            if warnings:
                result["warnings"] = warnings
            return {**result, "context": self._find_kubeconfig_context(task_vars or {})}
        except Refused as exc:
            messages = strip_backticks({**exc.partial_result, "msg": exc.full_message, "hint": exc.hint})
            failure = {**result, **messages, "failed": True, "reason": exc.reason}

        # No role runs after this failure, so this task prints the summary.
        host = (task_vars or {}).get("inventory_hostname", "")
        seconds = run_timer.stop(task_vars or {})
        if not self._task.no_log:
            run = playbook_run.PlaybookRun(
                "", [failure], commands.ClusterArguments({}), duration_seconds=seconds
            )
            terminal.print_summary(f"the variable check (host {host})", run_summary.build_summary_rows(run))
            result_file.save_failure(run)
        return terminal.shorten_failure_output(self._task, failure, host)

    @functools.cached_property
    def _catalog(self) -> VariableCatalog:
        return VariableCatalog(self._loader)

    @functools.cached_property
    def _play_file(self) -> pathlib.Path:
        return pathlib.Path(self._task.get_play().get_path().rpartition(":")[0])

    def _check_playbook_variables(self, variables: Mapping[str, t.Any], own: Collection[str]) -> None:
        """Check the ``pc_`` variables.

        :raises Refused: a variable is unknown or invalid, or is set where Ansible ignores it.
        """
        known = self._catalog.known
        raw = variable_checks.select_variables_to_check(variables, known, own)
        _reject_huge_values(raw)
        evaluator = evaluation.Evaluator(self._templar, self._loader, variables)
        read_names = self._catalog.list_read_by_play(self._play_file, evaluator)
        raise_first(
            [
                *self._check_spaces_in_extra_vars(),
                *self._check_shared_values(raw, evaluator, read_names),
                *variable_checks.check_overridden_role_variables(variables, self._catalog.sources),
                *self._check_ignored_variables(variables, known),
            ]
        )

    def _check_shared_values(
        self, raw: Mapping[str, t.Any], evaluator: evaluation.Evaluator, read_names: Iterable[str]
    ) -> list[Refused]:
        """Return an error for each ``pc_`` variable in ``raw`` that is unknown or invalid.

        :param read_names: the variables that the run reads. Only these are rendered and decrypted.
        """
        known = self._catalog.known
        places, given = self._locate(raw), _hide_encrypted(raw)
        values, failures = evaluator.evaluate(read_names)
        rendered = {name: value for name, value in values.items() if value is not raw.get(name, value)}
        _reject_huge_values(rendered)
        typed = [str(argument) for argument in context.CLIARGS.get("extra_vars") or ()]
        return [
            *variable_checks.check_names_and_values(given, known, places),
            *failures,
            *variable_checks.check_rendered_values(rendered, known, places),
            *variable_checks.check_types(
                given | rendered, self._catalog.sources, self._catalog.find_role_variable_spec, places
            ),
            *variable_sources.check_numbers_altered_by_yaml(self._loader, given),
            *variable_checks.check_extra_vars_altered_by_yaml(typed, given),
            *variable_checks.check_extra_vars_with_leading_zeros(typed, given),
        ]

    def _collect_warnings(
        self, variables: Mapping[str, t.Any], own: Collection[str]
    ) -> tuple[str, list[str]]:
        """Return why the run's target is ambiguous (empty if it is clear), and all warnings about variables.

        :raises Refused: the run writes, and does not name its cluster either.
        """
        play = self._task.get_play()
        doubts = InventoryClusters(play, self._templar, self._catalog.known).list_doubts(variables)
        ambiguous = [doubt for doubt in doubts if not doubt.is_explicit]
        if self._play_file.stem not in READING_PLAYBOOKS and not self._task.check_mode:
            raise_first([doubt.error for doubt in ambiguous])
        warnings = [doubt.warning for doubt in doubts]
        warnings += self._warn_about_variables_without_effect(variables, own)
        return ambiguous[0].warning if ambiguous else "", warnings

    def _locate(self, given: Mapping[str, t.Any]) -> dict[str, str]:
        """Return the file and line of each variable, or an empty string if they are unknown."""
        return {
            name: variable_sources.find_source(self._loader, name, value).location
            for name, value in given.items()
        }

    def _warn_about_variables_without_effect(
        self, variables: Mapping[str, t.Any], own: Collection[str]
    ) -> list[str]:
        """Return warnings about variables that the playbook does not use, and about stored confirmations."""
        playbook = find_started_playbook(context.CLIARGS.get("args") or ()).name
        if not playbook:
            return []
        given = _hide_encrypted(
            variable_checks.select_variables_to_check(variables, self._catalog.known, own)
        )
        names = {name for name, value in given.items() if not is_unset(value) and value not in ([], {})}
        typed_names = {
            name
            for argument in map(str, context.CLIARGS.get("extra_vars") or ())
            if not argument.startswith("@")
            for name in (self._loader.load(argument) if argument[:1] == "{" else parse_kv(argument))
        }
        warnings = unused_variables.warn_about_unused_variables(playbook, names & typed_names)
        # AWX passes the answers of a survey in a file.
        answers = load_extra_vars(self._loader).keys() if "awx_job_id" in variables else set()
        warnings += unused_variables.warn_about_stored_confirmations(playbook, names - typed_names - answers)
        if playbook == "deploy":
            warnings += unused_variables.warn_about_switched_off_variables(
                names, lambda switch: bool(self._templar.template(variables[switch]))
            )
        return warnings

    def _check_role_variables(self, role: str, variables: Mapping[str, t.Any]) -> list[str]:
        """Check the variables that a role reads, and return a warning for each unknown ``pc_`` variable.

        Ansible cannot validate durations, sizes and choices, because they have several spellings.

        :raises Refused: a variable is invalid.
        """
        if role not in self._catalog.roles:
            raise Refused("bad_input", f"This collection has no role {role}.", "Correct the role's name.")
        parent = next(reversed(self._task.get_dep_chain() or ()), None)  # the role that depends on the check
        if parent and not terminal.runs_main_tasks(parent):
            return []  # the role that includes these tasks has checked their variables
        run_timer.start_with_role(self._task, variables)
        specs = self._catalog.load_role_options(role)
        given = {name: value for name, value in variables.items() if name in specs}
        _reject_huge_values(given)
        given = variable_sources.use_defining_keys(given, self._task, variables)
        evaluator = evaluation.Evaluator(self._templar, self._loader, variables)
        is_validated = getattr(parent, "_should_validate", True)
        read_names = self._catalog.list_read_by_role(role, evaluator, is_validated)
        warnings = []
        if shared_options.is_own_play(variables) and role != "fleet":  # pc_fleet checks each host itself
            warnings = self._check_shared_variables_of_role(variables, evaluator, read_names)
        values, failures = evaluator.evaluate(read_names)
        own_values = {name: value for name, value in values.items() if name in specs}
        raise_first(check_sizes(own_values, "variable"))
        raise_first(
            [
                *failures,
                *variable_checks.check_role_values(role, own_values, specs, self._locate(given)),
                *variable_sources.check_numbers_altered_by_yaml(self._loader, _hide_encrypted(given)),
            ]
        )
        return warnings

    def _check_shared_variables_of_role(
        self, variables: Mapping[str, t.Any], evaluator: evaluation.Evaluator, read_names: set[str]
    ) -> list[str]:
        """Check the ``pc_`` variables that a role reads, and return a warning for each unknown name.

        An unknown name is no error here, because the user's other roles may read that variable.

        :raises Refused: a variable is invalid.
        """
        known, mapped = self._catalog.known, self._catalog.mapped
        own_variables, failures = evaluator.evaluate(["pc_own_variables"])
        raise_first(failures)
        own = parse_list_or_dict(own_variables.get("pc_own_variables"), [])
        selected = variable_checks.select_variables_to_check(variables, known, own)
        names = selected.keys() & (read_names | shared_options.list_shared_variables(mapped))
        raw = {name: selected[name] for name in names}
        _reject_huge_values(raw)
        raise_first(self._check_shared_values(raw, evaluator, names))
        unknown = {name: value for name, value in selected.items() if name not in known}
        errors = variable_checks.check_names_and_values(unknown, known, self._locate(unknown))
        return [strip_backticks(error.full_message) for error in errors]

    def _check_spaces_in_extra_vars(self) -> list[Refused]:
        """Return an error if a ``-e key=value`` argument has a space at which Ansible cut the value off.

        The error does not show the value, because it may be a secret.
        """
        if STRAY_WORDS_KEY not in load_extra_vars(self._loader):
            return []
        text = "A -e key=value argument contains a space, so Ansible would ignore the rest of the value."
        return [
            Refused("bad_input", text, """Pass the value as JSON: -e '{"pc_env": {"A": "1", "B": "2"}}'""")
        ]

    def _find_kubeconfig_context(self, variables: Mapping[str, t.Any]) -> str:
        """Return the current kubeconfig context, so that all later tasks use the same cluster.

        The result is empty if the user has set ``pc_context``, or if no context can be determined.
        """
        if not is_unset(variables.get("pc_context")):
            return ""
        if "pc_shared_connection" not in variables:
            return find_current_context(None, os.environ)
        try:  # first.yml hides the variable from this task
            connection = self._templar.template(self._catalog.mapped["pc_shared_connection"])
        except AnsibleError:  # the next task reports the error
            return ""
        return find_current_context(ansible_compat.remove_omitted(connection).get("kubeconfig"), os.environ)

    def _check_ignored_variables(
        self, variables: Mapping[str, t.Any], known: variable_checks.Known
    ) -> list[Refused]:
        play = self._task.get_play()
        early = {*play.vars, *load_extra_vars(self._loader)}
        waves = bool(play.serial) and len(variables.get("ansible_play_hosts_all") or ()) > 1
        host, groups = str(variables["inventory_hostname"]), variables.get("group_names") or ()
        unset = known.keys() - variables.keys()
        # Among a task's variables, Ansible replaces the user's "vars" with its own.
        wrapped = variables["hostvars"].raw_get(host).get("vars")
        return [
            *ignored_variables.check_wrapped_variables(wrapped, unset),
            *ignored_variables.check_host_selectors_in_inventory(variables, early, waves),
            *ignored_variables.check_ignored_vars_files(
                self._loader, self._user_folders, host, groups, unset
            ),
        ]

    @functools.cached_property
    def _user_folders(self) -> list[pathlib.Path]:
        return ignored_variables.list_user_folders(self._loader, context.CLIARGS.get("args") or ())


def _reject_huge_values(values: Mapping[str, t.Any]) -> None:
    """Raise Refused if a variable is too large or nested too deeply for the other checks."""
    raise_first(check_sizes(values, "variable"))
    raise_first(variable_checks.check_nesting(values))


def _hide_encrypted(given: Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Return the variables with a template in place of each inline vault value, so that checks skip it."""
    return dict(ansible_compat.replace_encrypted(given, lambda _value: "{{ encrypted }}"))
