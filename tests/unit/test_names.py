# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The shared ``pc_*`` variables reach the roles.

An empty string means unset, zero and false are values, and every way of setting a variable has the same
effect.
"""

from __future__ import annotations

import functools
import json
import pathlib
import re
import shlex
import typing as t
from collections.abc import Iterator

import jinja2
import pytest
import yaml
from ansible.inventory.manager import InventoryManager
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator, ValidationResult
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.splitter import parse_kv
from ansible.template import Templar, trust_as_template
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.option_spelling import (
    CHOICES,
    find_time_unit,
)

from tools.options.role_options import ROLES, read_role_defaults, read_role_options
from tools.options.table import OptionTable

ROOT = pathlib.Path(__file__).parents[2]
FIRST = yaml.safe_load((ROOT / "playbooks/tasks/first.yml").read_text())
DEFAULTS = {name: value for role in ROLES for name, value in read_role_defaults(role).items()}
NAMES: dict[str, t.Any] = yaml.safe_load((ROOT / "playbooks/vars/names.yml").read_text())
OTHER_VARIABLES = {
    "storage_options": "the class",
    "config_options": "the text",
    "statefulset_options": "the set",
    "ansible_check_mode": False,
}


def collect_expressions() -> dict[str, t.Any]:
    """Return every expression that depends on a variable, from names.yml and from the plays themselves."""
    by_name: dict[str, t.Any] = dict(NAMES)
    for path in (ROOT / "playbooks").glob("*.yml"):
        (play,) = yaml.safe_load(path.read_text())
        by_name |= {f"{path.stem} {key}": play[key] for key in ("hosts", "serial") if key in play}
        is_per_host = path.stem == "fleet"  # the action plugin reads each host's connection
        by_name[f"{path.stem} connection"] = (
            "{{ pc_shared_connection }}" if is_per_host else play["module_defaults"]
        )
        by_name[f"{path.stem} own"] = FIRST[0]["robustmq.placement_center.pc_variables"]
        if is_per_host:
            by_name["fleet must_pass"] = NAMES["status_must_pass"]
        for task in play.get("tasks", ()):
            by_name |= {f"{path.stem} {key}": value for key, value in task.get("vars", {}).items()}
    return by_name


EXPRESSIONS = collect_expressions()
VARIABLES = sorted(
    {name for text in EXPRESSIONS.values() for name in re.findall(r"\bpc_(?!shared_)\w+", str(text))}
)
PUBLIC_EXPRESSIONS = [name for name in EXPRESSIONS if not name.startswith("pc_shared_")]
FLAG = re.compile(
    r"(pc_(?!shared_)\w+) \| default\(''\) \| robustmq\.placement_center\.given\((?:true|false)\)"
)
FLAGS = sorted({name for text in EXPRESSIONS.values() for name in FLAG.findall(str(text))})


def mark_as_trusted(value: t.Any) -> t.Any:
    if isinstance(value, dict):
        return {key: mark_as_trusted(inner) for key, inner in value.items()}
    return trust_as_template(value) if isinstance(value, str) else value


@functools.cache
def list_words(expression: str) -> frozenset[str]:
    """Return the words of an expression, and of the mapped variables that it uses."""
    words = frozenset(re.findall(r"\w+", str(EXPRESSIONS[expression])))
    return words.union(*(list_words(name) for name in words & NAMES.keys()))


def depends_on(expression: str, variable: str) -> bool:
    return variable in list_words(expression)


TRUSTED_NAMES = mark_as_trusted(NAMES)


@pytest.fixture(autouse=True, scope="module")
def compile_each_template_once() -> Iterator[None]:
    """Cache Jinja's byte code. Ansible compiles a template again for every evaluation."""
    compile_template, compiled = jinja2.Environment.compile, {}

    def compile_once(environment: jinja2.Environment, source: t.Any, *args: t.Any, **options: t.Any) -> t.Any:
        if args or options or not isinstance(source, str):
            return compile_template(environment, source, *args, **options)
        if source not in compiled:
            compiled[source] = compile_template(environment, source)
        return compiled[source]

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(jinja2.Environment, "compile", compile_once)
        yield


def evaluate_expressions(names: list[str], **given: t.Any) -> dict[str, t.Any]:
    """Evaluate the named expressions with these variables. An omitted value gets its default or is absent."""
    # Ansible copies all variables for each template, so it gets only those that are used.
    used = {word: TRUSTED_NAMES[word] for name in names for word in list_words(name) if word in NAMES}
    templar = Templar(loader=DataLoader(), variables={**used, **OTHER_VARIABLES, **given})
    mapped = templar.template({name: mark_as_trusted(EXPRESSIONS[name]) for name in names})
    omitted = {name: DEFAULTS[name] for name in names if name not in mapped and name in DEFAULTS}
    return {**mapped, **omitted}


@pytest.mark.parametrize("variable", VARIABLES)
def test_empty_string_and_null_leave_a_playbook_variable_unset(variable: str) -> None:
    dependents = [name for name in PUBLIC_EXPRESSIONS if depends_on(name, variable)]
    assert dependents, "no expression uses this variable"
    unset = evaluate_expressions(dependents)
    for empty in ("", None):
        assert evaluate_expressions(dependents, **{variable: empty}) == unset


@pytest.mark.parametrize("variable", FLAGS)
@pytest.mark.parametrize("flag", [False, True])
def test_every_spelling_of_a_boolean_variable_has_the_same_effect(variable: str, flag: bool) -> None:
    dependents = [name for name in PUBLIC_EXPRESSIONS if depends_on(name, variable)]
    expected = evaluate_expressions(dependents, **{variable: flag})
    for spelling in (str(flag), str(flag).lower(), int(flag), "ny"[flag]):
        assert evaluate_expressions(dependents, **{variable: spelling}) == expected
    assert evaluate_expressions(dependents, **{variable: not flag}) != expected


NUMBERS = [
    ("statefulset_stable_seconds", "pc_stable_seconds", "10"),
    ("statefulset_wait_timeout", "pc_step_timeout", "900"),
    ("statefulset_wait_patience", "pc_wait_patience", "15"),
    ("status_max_lag", "pc_max_lag", "100"),
]


@pytest.mark.parametrize("role_variable, shared, default", NUMBERS, ids=[n[1] for n in NUMBERS])
def test_numeric_variable_gets_its_default_if_empty_and_keeps_zero(
    role_variable: str, shared: str, default: str
) -> None:
    results = [
        evaluate_expressions([role_variable], **given)[role_variable]
        for given in ({}, {shared: ""}, {shared: 0}, {shared: "7"})
    ]
    assert list(map(str, results)) == [default, default, "0", "7"]


# Sample values for a variable, by the type that the roles expect.
SAMPLES: dict[str, list[t.Any]] = {
    "str": ["7"],
    "name": ["a"],
    "path": ["/folder"],
    "int": [7],
    "bool": [True, False],
    "raw": ["basic", {"preset": "basic"}],
    "dict": [{"a": {"b": True}}],
    "list of str": [["a", "7"]],
    "list of int": [[1, 2]],
    "list of path": [["/a", "/b"]],
    "list of dict": [[{"a": "b", "c": 1}]],
    "list of raw": [["a", {"b": {"c": "d"}}]],
}
# The types of variables that no role specifies, because the plays or the connection use them.
PLAY_VARIABLE_TYPES = {
    "pc_hosts": "name",
    "pc_serial": "list of str",
    "pc_own_variables": "list of str",
    "pc_kubeconfig": "path",
    "pc_context": "name",
    "pc_request_timeout": "str",  # the module converts it
    "pc_labels": "dict",
    "pc_annotations": "dict",
}
TABLE = OptionTable()
ROLE_OPTIONS = {name: option for role in ROLES for name, option in read_role_options(role).items()}


def list_samples(variable: str) -> list[t.Any]:
    """Return valid values for the variable: all of them, if it has only a few choices."""
    if variable in FLAGS:
        return SAMPLES["bool"]
    if variable in PLAY_VARIABLE_TYPES:
        return SAMPLES[PLAY_VARIABLE_TYPES[variable]]
    option = TABLE.variables[variable]
    kind = option["type"] + (f" of {option['elements']}" if option["type"] == "list" else "")
    name = variable.removeprefix("pc_")
    if find_time_unit(name) or name == "min_free_percent":
        return ["7"]  # the role passes these on unconverted
    return list(CHOICES.get(name) or SAMPLES[kind])


def evaluate_and_validate(names: list[str], **given: t.Any) -> ValidationResult:
    """Return the values as modules receive them, converted to the specified types."""
    evaluated = evaluate_expressions(names, **given)
    spec = {name: select_type_keys(ROLE_OPTIONS[name]) for name in evaluated if name in ROLE_OPTIONS}
    return ArgumentSpecValidator({**{name: {"type": "raw"} for name in evaluated}, **spec}).validate(
        evaluated
    )


def select_type_keys(option: dict[str, t.Any]) -> dict[str, t.Any]:
    """Return the keys of an option's specification that control type conversion."""
    return {key: option[key] for key in ("type", "elements") if key in option}


def convert_to_text(value: t.Any) -> str:
    return value if isinstance(value, str) else json.dumps(value)


def pass_as_key_value(name: str, value: t.Any, _folder: pathlib.Path) -> t.Any:
    return parse_kv(trust_as_template(f"{name}={shlex.quote(convert_to_text(value))}"))[name]


def pass_in_ini_inventory(name: str, value: t.Any, folder: pathlib.Path) -> t.Any:
    path = folder / "hosts.ini"
    path.write_text(f"one {name}={shlex.quote(convert_to_text(value))}\n")
    return InventoryManager(DataLoader(), [str(path)]).get_host("one").vars[name]


def pass_in_survey(_name: str, value: t.Any, _folder: pathlib.Path) -> t.Any:
    """Return the value as an AWX survey sends it: numbers stay numbers, choices and text areas are text."""
    if isinstance(value, (dict, list)):
        return yaml.safe_dump(value)
    return convert_to_text(value) if isinstance(value, bool) else value


def evaluate_yaml_samples(variable: str) -> tuple[list[str], list[t.Any]]:
    """Return the expressions that depend on a variable, and their values for each sample passed as YAML."""
    dependents = [name for name in PUBLIC_EXPRESSIONS if depends_on(name, variable)]
    results = [evaluate_and_validate(dependents, **{variable: value}) for value in list_samples(variable)]
    assert not any(each.error_messages for each in results)

    unset = evaluate_and_validate(dependents).validated_parameters
    assert any(each.validated_parameters != unset for each in results), "the variable has no effect"
    return dependents, [each.validated_parameters for each in results]


@pytest.mark.parametrize("variable", VARIABLES)
def test_variable_means_the_same_from_yaml_key_value_an_ini_inventory_or_a_survey(
    variable: str, tmp_path: pathlib.Path
) -> None:
    dependents, expected_values = evaluate_yaml_samples(variable)
    for value, expected in zip(list_samples(variable), expected_values):
        for pass_value in (pass_as_key_value, pass_in_ini_inventory, pass_in_survey):
            result = evaluate_and_validate(dependents, **{variable: pass_value(variable, value, tmp_path)})
            assert result.validated_parameters == expected, pass_value.__name__
