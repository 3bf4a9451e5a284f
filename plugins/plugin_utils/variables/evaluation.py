# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders and decrypts variables, and explains a failure without showing any value.

The playbooks and roles read variables with ``default``, which also hides an undefined variable inside a
value. Ansible's own errors quote the value, and with it every password in the same list. So every variable is
evaluated here before any other task reads it, and no text of Ansible's errors is passed on.
"""

from __future__ import annotations

import re
import typing as t
from collections.abc import Callable, Iterable, Mapping

from ansible.errors import AnsibleUndefinedVariable
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.plugin_utils import ansible_compat
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import (
    leading_zeros,
    variable_sources,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.input_values import (
    TEMPLATE_START,
    WORD,
)

# The endings of the variables that can contain passwords or tokens.
SECRET_ENDINGS = (
    *("_users", "config", "_values", "_env", "_variables"),
    *("_repository", "_metrics_dest", "_statefulset", "_options"),
)
ONE_EXPRESSION = re.compile(r"\{\{ (\w+)[^{}]* \}\}")
UNDEFINED_NAME = re.compile(r"'(\w+)' is undefined")
VAULT_ERROR = re.compile(r"(?i)decryption failed|no vault secrets|undecryptable")

LITERAL_HINT = (
    "If the value is a password or other text that contains {{, {% or {#, write the tag !unsafe before the"
    ' quoted value. In JSON, write {"__ansible_unsafe": "TEXT"}.'
)
UNDEFINED_HINT = (
    "Pass the file that defines the missing variable, such as a vault file, or correct the variable's name."
    " An optional variable needs a default: {{ my_variable | default('') }}."
)
VAULT_HINT = "Pass the right vault password with --ask-vault-pass or --vault-password-file."
TEMPLATE_HINT = (
    "Correct the template. A debug task that prints the variable shows Ansible's own error, which can contain"
    " secrets."
)


class _Failure(t.NamedTuple):
    """The innermost text that cannot be evaluated."""

    labels: list[str]  # the path and location of each value on the way to the text
    text: str
    error: Exception


class Evaluator:
    """Evaluates the variables of one host."""

    def __init__(self, templar: t.Any, loader: t.Any, variables: Mapping[str, t.Any]) -> None:
        self._templar, self._loader, self._variables = templar, loader, variables
        self.names = set(variables)

    def evaluate(self, names: Iterable[str]) -> tuple[dict[str, t.Any], list[Refused]]:
        """Return the values of the variables that are set and not omitted, and an error for each failure."""
        values: dict[str, t.Any] = {}
        errors: dict[str, Refused] = {}
        for name in sorted(self.names.intersection(names)):
            value = self._variables[name]
            try:
                values |= self._render({name: value}) if _list_dynamic_leaves(name, value) else {name: value}
            except Exception as exc:  # a template can raise any exception
                failure = self._find_failure(name, {name}) or _Failure([name], "", exc)
                errors.setdefault(failure.labels[-1], _build_error(name, failure))
        return values, list(errors.values())

    def add_referenced(self, names: Iterable[str], is_followed: Callable[[str], bool]) -> set[str]:
        """Return the names, and the variables that their templates read, directly or indirectly.

        :param is_followed: returns whether a variable that a template reads belongs in the result.
        """
        found, pending = set(), self.names.intersection(names)
        while pending:
            found.add(name := pending.pop())
            for _path, _key, leaf in _list_dynamic_leaves(name, self._variables[name]):
                words = self.names.intersection(WORD.findall(leaf if isinstance(leaf, str) else ""))
                pending |= set(filter(is_followed, words - found))
        return found

    def _render(self, values: dict[str, t.Any]) -> dict[str, t.Any]:
        templar = self._templar.copy_with_new_env(available_variables=self._variables)
        return dict(ansible_compat.remove_omitted(ansible_compat.decrypt(templar.template(values))))

    def _find_failure(self, name: str, visited: set[str]) -> _Failure | None:
        """Return the first failure in a variable or in those that it reads, or None if there is none."""
        for path, key, leaf in _list_dynamic_leaves(name, self._variables[name]):
            try:
                self._render({name: leaf})
            except Exception as exc:
                location = variable_sources.find_source(self._loader, key, leaf).location
                label = f"{path} ({location})" if location else path
                text = leaf if isinstance(leaf, str) else ""
                match = ONE_EXPRESSION.fullmatch(text)
                is_followed = match and match[1] in self.names - visited - {"hostvars", "vars"}
                if match and is_followed and (inner := self._find_failure(match[1], visited | {match[1]})):
                    return inner._replace(labels=[label, *inner.labels])
                return _Failure([label], text, exc)
        return None


def _list_dynamic_leaves(name: str, value: object) -> list[tuple[str, object, t.Any]]:
    """Return the path, key and value of each template and each encrypted text in a variable."""
    return [
        (path, key, leaf)
        for path, key, leaf in leading_zeros.iter_leaves(name, value)
        if ansible_compat.is_encrypted(leaf) or (isinstance(leaf, str) and TEMPLATE_START.search(leaf))
    ]


def _build_error(name: str, failure: _Failure) -> Refused:
    # Other text with braces may be a password, so not even a word of it is shown.
    is_template = ONE_EXPRESSION.fullmatch(failure.text) or not name.endswith(SECRET_ENDINGS)
    undefined = UNDEFINED_NAME.findall(str(failure.error))
    if VAULT_ERROR.search(str(failure.error)):
        problem, hint = "cannot be decrypted", VAULT_HINT
    elif undefined and is_template and undefined[-1] in WORD.findall(failure.text):
        problem, hint = f"refers to the undefined variable {undefined[-1]}", UNDEFINED_HINT
    elif isinstance(failure.error, AnsibleUndefinedVariable):
        problem, hint = "refers to an undefined variable or key", f"{UNDEFINED_HINT} {LITERAL_HINT}"
    else:
        problem, hint = "is a template that Ansible cannot render", f"{LITERAL_HINT} {TEMPLATE_HINT}"
    statements = [*(f"reads {label}" for label in failure.labels[1:]), problem]
    text = f"Invalid variable {failure.labels[0]}: the value {', which '.join(statements)}."
    return Refused("bad_input", text, hint)
