# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
"""Looks at the host's variables, and at which cluster they mean, before anything else is done: on the
controller, without a connection or a process. No rule of its own.
"""

from __future__ import annotations

import linecache
import os
import pathlib
import typing as t

from ansible import context
from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible.utils.vars import load_extra_vars
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused, raise_first
from ansible_collections.robustmq.placement_center.plugins.module_utils.typed import strip_markup
from ansible_collections.robustmq.placement_center.plugins.plugin_utils import (
    commands,
    run_summary,
    terminal,
    unread,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils import variables as checking
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.begun import current_context
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.given import is_misread, is_unset

try:  # ansible-core's own note of the file and line that a value came from; without it the name alone is told
    from ansible._internal._datatag._tags import Origin
except ImportError:
    Origin = None

PLAYBOOKS = pathlib.Path(__file__).parents[2] / "playbooks"
ROLES = PLAYBOOKS.parent / "roles"
CUT = "_raw_params"  # as which Ansible keeps the words behind -e that belong to no variable
SPEC: dict[str, t.Any] = {"own": {"type": "list", "elements": "str", "default": []}}


class ActionModule(ActionBase):
    """pc_variables."""

    TRANSFERS_FILES = False
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        """Nothing, or the refusal."""
        result: dict[str, t.Any] = super().run(tmp, task_vars)
        _checked, options = self.validate_argument_spec(argument_spec=SPEC)
        known = checking.read_by(path.read_text(encoding="utf-8") for path in PLAYBOOKS.rglob("*.yml"))
        # As they were written: to fill templates in would run their lookups once more.
        given = checking.to_check(task_vars or {}, known, options["own"])
        places = {name: _place(name, value) for name, value in given.items()}
        mapped = self._loader.load_from_file(str(PLAYBOOKS / "vars/names.yml"), cache="none")
        try:
            raise_first(
                [
                    *self._cut(),
                    *checking.refusals(given, known, places),
                    *checking.misfits(given, mapped, self._option, places),
                    *_misread(given),
                    *checking.mistyped(map(str, context.CLIARGS.get("extra_vars") or ()), given),
                    *checking.overruled(task_vars or {}, mapped),
                    *self._unread(task_vars or {}, known),
                ]
            )
            return {**result, "context": self._context(task_vars or {})}
        except Refused as exc:
            messages = strip_markup({**exc.partial, "msg": exc.words, "hint": exc.hint})
            failure = {**result, **messages, "failed": True, "reason": exc.reason}

        # No role runs after this failure, so this task prints the summary.
        host = (task_vars or {}).get("inventory_hostname", "")
        if not self._task.no_log:
            run = run_summary.Run("", [failure], commands.Target({}))
            terminal.print_summary(f"the variable check (host {host})", run_summary.build_rows(run))
        return terminal.shorten_failure(self._task, failure, host)

    def _cut(self) -> list[Refused]:
        """A value with spaces, of which the shell's quotes are gone. It is not told, since it may be a
        secret.
        """
        if CUT not in load_extra_vars(self._loader):
            return []
        text = "what follows a space in a value of -e belongs to no variable, and would be lost"
        return [Refused("bad_input", text, """write it as JSON: -e '{"pc_env": {"A": "1", "B": "2"}}'""")]

    def _option(self, name: str) -> t.Mapping[str, t.Any] | None:
        """The specification of a role's variable; its name begins with the role's."""
        roles = [path.name for path in ROLES.iterdir() if name.startswith(f"{path.name}_")]
        if not roles:
            return None
        path = ROLES / max(roles, key=len) / "meta/argument_specs.yml"
        specs = self._loader.load_from_file(str(path), cache="all", unsafe=True)  # only read: no copy
        found: t.Mapping[str, t.Any] | None = specs["argument_specs"]["main"]["options"].get(name)
        return found

    def _context(self, variables: t.Mapping[str, t.Any]) -> str:
        """The current context where nobody has named one, for all tasks that follow."""
        if not is_unset(variables.get("pc_context")):
            return ""
        try:
            told = self._templar.template(variables.get("pc_shared_connection") or {})
        except AnsibleError:  # the next task says it
            return ""
        return current_context(told.get("kubeconfig"), os.environ)

    def _unread(self, variables: t.Mapping[str, t.Any], known: checking.Known) -> list[Refused]:
        play = self._task.get_play()
        early = {*play.vars, *load_extra_vars(self._loader)}
        waves = bool(play.serial) and len(variables.get("ansible_play_hosts_all") or ()) > 1
        groups = variables.get("group_names") or ()
        unset = known.keys() - variables.keys()
        return [
            *unread.too_late(variables, early, waves),
            *unread.beside(pathlib.Path.cwd(), str(variables.get("inventory_hostname", "")), groups, unset),
        ]


def _place(name: str, value: t.Any) -> str:
    """Where a variable was written; a truth value cannot carry such a note, but its name can."""
    notes = [Origin.get_tag(each) for each in (value, name)] if Origin else []
    return next((str(note) for note in notes if note and note != Origin.UNKNOWN), "")


def _misread(given: t.Mapping[str, t.Any]) -> list[Refused]:
    """Numbers that somebody has written into a table of texts, and that would come there as others. They are
    not told, since one may be a secret.
    """
    found = []
    for name in checking.TEXTS:
        table = given.get(name)
        for key, value in table.items() if isinstance(table, dict) else ():
            place = Origin.get_tag(value) if Origin and not isinstance(value, (str, bool)) else None
            if not (place and place.path and place.line_num and place.col_num):
                continue
            line = linecache.getline(place.path, place.line_num)
            if is_misread(line, place.col_num - 1, value):
                text = f"{name}.{key} ({place}): YAML reads this value otherwise than it is written"
                found.append(Refused("bad_input", text, "put it in quotes"))
    return found
