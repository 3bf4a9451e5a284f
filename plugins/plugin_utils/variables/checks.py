# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds playbook variables that are unknown, invalid or overridden. Pure."""

from __future__ import annotations

import difflib
import functools
import re
import typing as t
import unicodedata
from collections.abc import Callable, Collection, Iterable, Mapping

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.untrusted import (
    is_nested_too_deeply,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine import (
    option_spelling as spelling,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import (
    input_values,
    leading_zeros,
)

PREFIX = "pc_"
INTERNAL_PREFIX = "pc_shared_"  # internal variables of names.yml, never suggested to users
NAME = re.compile(rf"(?<![\w.]){PREFIX}\w+")  # after a dot, the name is a module
# Dictionaries whose values Kubernetes requires to be strings.
STRING_MAPS = (
    "pc_annotations",
    "pc_env",
    "pc_labels",
    "pc_monitoring_labels",
    "pc_node_selector",
    "pc_storage_parameters",
)
VARIABLES_WITH_CHOICE_OFF = ("pc_content",)  # YAML reads an unquoted off as false
PATH_ENDINGS = ("_ca", "_dest", "_file")  # a template can unset a path with false

DEFAULT_HINT = "Correct the value, or remove the variable."
REQUIRED_HINT = "Set that variable, or the pc_ variable that the playbook of the same name needs."
HINTS = {
    "dict": """Pass the value as JSON with -e '{"NAME": {"KEY": "VALUE"}}', or in a file with -e @FILE."""
}

Values = Mapping[str, t.Any]
Known = Mapping[str, bool]  # for each variable, whether it is a boolean
Sources = Mapping[str, Collection[str]]  # for each role variable, the ``pc_`` variables that set it


def select_variables_to_check(variables: Values, known: Known, own: Collection[str]) -> dict[str, t.Any]:
    """Return the host's ``pc_`` variables that need to be validated.

    The collection's internal variables and registered task results are left out. A name such as
    ``PC_REPLICAS`` is included unless ``pc_replicas`` has the same value or one of the two is a template.

    :param own: the user's own ``pc_`` variables, which are left out too.
    """
    exempt = {*own, *(name for name in known if name.startswith(INTERNAL_PREFIX))}
    valid_names = {_fold_name(name): name for name in known}

    def is_ignored_spelling(name: str) -> bool:
        valid_name = valid_names.get(_fold_name(name))
        if valid_name is None or valid_name not in variables:
            return valid_name is not None
        texts = {str(variables[name]), str(variables[valid_name])}
        return len(texts) > 1 and not any("{{" in text for text in texts)

    return {
        name: value
        for name, value in variables.items()
        if (_remove_invisible_characters(name).startswith(PREFIX) or is_ignored_spelling(name))
        and name not in exempt
        and not _is_registered_result(value)
    }


@functools.cache  # pc_fleet checks the same names for every host
def _remove_invisible_characters(name: str) -> str:
    return "".join(char for char in name if not char.isspace() and unicodedata.category(char) != "Cf")


@functools.cache
def _fold_name(name: str) -> str:
    """Return a name without its case, its separators and its invisible characters."""
    return "".join(filter(str.isalnum, unicodedata.normalize("NFKC", name))).lower()


def check_nesting(given: Values) -> list[Refused]:
    """Return an error for each variable that is nested too deeply for the other checks."""
    found = []
    for name, value in sorted(given.items()):
        is_structured_text = isinstance(value, str) and value.lstrip().startswith(("[", "{"))
        try:
            is_too_deep = is_nested_too_deeply(
                input_values.parse_list_or_dict(value) if is_structured_text else value
            )
        except RecursionError:
            is_too_deep = True
        if is_too_deep:
            found.append(_convert_error(spelling.build_nesting_error(name), ""))
    return found


def _convert_error(error: BadInput, origin: str) -> Refused:
    text = f"{error} The variable is set in {origin}." if origin else str(error)
    return Refused(error.reason, text, error.hint)


def check_names_and_values(given: Values, known: Known, origins: Mapping[str, str]) -> list[Refused]:
    """Return an error for each variable with an unknown name or an unusable value.

    :param origins: the file and line of each variable, if known.
    """
    unknown, invalid = [], []
    for name in sorted(given):
        label = _format_label(name, origins)
        if name not in known:
            unknown.append(
                Refused(
                    "variable_unknown", f"Unknown variable {label}.{_suggest_similar_variable(name, known)}"
                )
            )
        elif _has_carriage_return(given[name]):
            text = f"Variable {label} contains a carriage return, because its file has Windows line endings."
            invalid.append(Refused("line_end", text))
        elif name in VARIABLES_WITH_CHOICE_OFF and given[name] is False:
            continue
        elif problem := _describe_invalid_value(given[name], known[name]):
            invalid.append(Refused("bad_input", f"Invalid variable {label}: {problem}", DEFAULT_HINT))

    return [*unknown, *invalid]


def check_rendered_values(values: Values, known: Known, origins: Mapping[str, str]) -> list[Refused]:
    """Return an error for each result of a template that must be a boolean and is not, or the reverse."""
    return [
        Refused("bad_input", f"Invalid variable {_format_label(name, origins)}: {problem}", DEFAULT_HINT)
        for name, value in sorted(values.items())
        if not (value is False and name.endswith((*VARIABLES_WITH_CHOICE_OFF, *PATH_ENDINGS)))
        and (problem := _describe_invalid_value(value, known[name]))
    ]


def _format_label(name: str, origins: Mapping[str, str]) -> str:
    shown = name if name.isascii() and name.isidentifier() else ascii(name)  # shows invisible characters
    return f"{shown} ({origins[name]})" if origins.get(name) else shown


def check_extra_vars_altered_by_yaml(typed: Iterable[str], given: Values) -> list[Refused]:
    """Return an error for each unquoted value in a ``-e`` argument that YAML alters, such as ``0022``.

    Only dictionaries whose values must be strings, such as ``pc_env``, are checked.

    :param typed: the raw ``-e`` arguments.
    """
    found = []
    for parsed in map(input_values.parse_list_or_dict, typed):
        for name in STRING_MAPS:
            written = parsed.get(name) if isinstance(parsed, dict) else None
            read = given.get(name)
            if not isinstance(written, dict) or not isinstance(read, Mapping):
                continue
            for key, value in written.items():
                if (
                    isinstance(value, str)
                    and key in read
                    and input_values.is_changed_by_yaml(value, 0, read[key])
                ):
                    text = (
                        f"YAML reads the unquoted value of {name}.{key} (set with -e) as a number or date,"
                        " which changes its text."
                    )
                    found.append(Refused("bad_input", text, "Put the value in quotes."))
    return found


def check_extra_vars_with_leading_zeros(typed: Iterable[str], given: Values) -> list[Refused]:
    """Return an error for each number in a YAML ``-e`` argument that was read as octal.

    :param typed: the raw ``-e`` arguments.
    """
    found = []
    for parsed in map(input_values.parse_list_or_dict, typed):
        for name in sorted(parsed.keys() & given.keys() - {*STRING_MAPS}) if isinstance(parsed, dict) else ():
            read = {path: value for path, _key, value in leading_zeros.iter_leaves(name, given[name])}
            for path, _key, written in leading_zeros.iter_leaves(name, parsed[name]):
                found += leading_zeros.check_number(f"{path} (set with -e)", str(written), read.get(path))
    return found


def check_role_values(role: str, values: Values, specs: Values, origins: Mapping[str, str]) -> list[Refused]:
    """Return an error for each variable of a role that has the wrong type, no meaning, or more than one."""
    found = []
    for name, value in sorted(values.items()):
        if specs[name].get("required") and (input_values.is_unset(value) or value == []):
            found.append(Refused("bad_input", f"The role {role} needs the variable {name}.", REQUIRED_HINT))
            continue
        if value is None:
            continue
        try:
            problems = _list_type_errors(name, name.removeprefix(f"{role}_"), specs[name], value)
        except BadInput as error:
            found.append(_convert_error(error, origins.get(name, "")))
            continue
        found += [Refused("bad_input", f"Invalid variable {name}: {text}", DEFAULT_HINT) for text in problems]
    return found


def check_types(
    given: Values, sources: Sources, option: Callable[[str], Values | None], origins: Mapping[str, str]
) -> list[Refused]:
    """Return an error for each variable whose value does not match its role's argument spec.

    Ansible would reject such a value too. But its error would name the role variable instead of the ``pc_``
    variable, and would have no reason code.

    :param option: a function that returns the argument spec of a role variable. Its key ``name`` is the
        variable's name without the role's prefix.
    """
    role_variables = {
        source: name for name, each in reversed([*sources.items()]) if len(each) == 1 for source in each
    }

    found = []
    for name, value in sorted(given.items()):
        argument_spec = (
            {"type": "dict"} if name in STRING_MAPS else option(role_variables.get(name, "")) or {}
        )
        is_template = input_values.TEMPLATE_START.search(str(value))
        if argument_spec.get("type", "bool") == "bool" or input_values.is_unset(value) or is_template:
            continue
        kind = argument_spec["type"]
        try:
            if kind in ("dict", "list", "raw"):
                parsed = input_values.parse_list_or_dict(value, [] if kind == "list" else "")
            else:
                parsed = input_values.convert_to_string_or_bool(value)
        except ValueError:  # check_names_and_values reports this
            continue
        try:
            problems = _list_type_errors(name, argument_spec.get("name", ""), argument_spec, parsed)
        except BadInput as error:
            found.append(_convert_error(error, origins.get(name, "")))
            continue
        for problem in problems:
            label = _format_label(name, origins)
            found.append(
                Refused("bad_input", f"Invalid variable {label}: {problem}", HINTS.get(kind, DEFAULT_HINT))
            )
    return found


def _list_type_errors(name: str, option_name: str, argument_spec: Values, value: t.Any) -> list[str]:
    """Return Ansible's errors for a value that has the wrong type.

    :raises BadInput: the value's spelling has no meaning, or more than one.
    """
    spec = {key: argument_spec[key] for key in ("type", "elements") if key in argument_spec}
    parsed = spelling.normalize_option(option_name, value, name)
    problems: list[str] = ArgumentSpecValidator({name: spec}).validate({name: parsed}).error_messages
    return [
        re.sub(r"<class '(?:\w+\.)*(\w+)'>", r"\1", text) for text in problems
    ]  # before ansible-core 2.19


def check_overridden_role_variables(variables: Values, sources: Sources) -> list[Refused]:
    """Return an error for each role variable that an extra variable or a fact overrides.

    Such a value takes precedence over the ``pc_`` variable. For example, a ``backup_keep_last`` that is meant
    for another role would delete backups here.
    """
    found = []
    for name, each in sources.items():
        if name not in variables or _is_template_with_pc_variable(variables[name]):
            continue
        names = " and ".join(each)
        text = (
            f"An extra variable or a fact sets role variable {name}. That value would override {names},"
            " from which the playbook normally sets the role variable."
        )
        found.append(Refused("variable_overruled", text, f"Set {names} instead of {name}."))
    return found


def _is_template_with_pc_variable(value: object) -> bool:
    """Return whether the value is a Jinja template that refers to a ``pc_`` variable.

    The playbooks set role variables with such templates. The check is loose, because the template may come
    from another release of the collection.
    """
    return isinstance(value, str) and "{{" in value and bool(NAME.search(value))


def _describe_invalid_value(value: object, is_flag: bool) -> str:
    """Return why the value is invalid. The result is empty for a valid value or a template."""
    if isinstance(value, str) and input_values.TEMPLATE_START.search(value):
        return ""
    try:
        if is_flag:
            input_values.convert_to_string_or_bool(value, False)
        else:
            input_values.reject_boolean(value)
    except ValueError as exc:
        return str(exc)
    return ""


def _suggest_similar_variable(name: str, known: Iterable[str]) -> str:
    if name == "pc_broker_replicas":
        return " There is always one broker, because clients of two brokers receive each other's messages."
    settable = sorted(item for item in known if not item.startswith(INTERNAL_PREFIX))
    near = [each for each in settable if _fold_name(each) == _fold_name(name)]
    near = near or difflib.get_close_matches(name, settable, n=1, cutoff=0.7)
    return f" Did you mean {near[0]}?" if near else ""


def _is_registered_result(value: object) -> bool:
    return isinstance(value, Mapping) and {"changed", "failed"} <= value.keys()


def _has_carriage_return(value: object) -> bool:
    if isinstance(value, str):
        return "\r" in value
    if isinstance(value, Mapping):
        return any(_has_carriage_return(key) or _has_carriage_return(item) for key, item in value.items())
    return isinstance(value, (list, tuple)) and any(map(_has_carriage_return, value))
