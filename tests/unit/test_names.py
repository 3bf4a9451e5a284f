# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The shared variables reach the roles: an empty string is unset, a zero and a false are values, and the way
in which a variable is given makes no difference.
"""

from __future__ import annotations

import functools
import json
import pathlib
import re
import shlex
import typing as t

import jinja2
import pytest
import yaml
from ansible.inventory.manager import InventoryManager
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator, ValidationResult
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.splitter import parse_kv
from ansible.template import Templar, trust_as_template
from ansible_collections.robustmq.placement_center.plugins.module_utils.spelling.options import (
    CHOICES,
    find_time_unit,
)

from tools.options.table import OptionTable
from tools.role_options import ROLES, read_role_defaults, read_role_options

ROOT = pathlib.Path(__file__).parents[2]
FIRST = yaml.safe_load((ROOT / "playbooks/tasks/first.yml").read_text())
DEFAULTS = {name: value for role in ROLES for name, value in read_role_defaults(role).items()}
NAMES: dict[str, t.Any] = yaml.safe_load((ROOT / "playbooks/vars/names.yml").read_text())
BESIDE = {
    "storage_options": "the class",
    "config_options": "the text",
    "statefulset_options": "the set",
    "ansible_check_mode": False,
}


def expressions() -> dict[str, t.Any]:
    """Whatever depends on a variable: what names.yml maps, and what the plays themselves ask."""
    found: dict[str, t.Any] = dict(NAMES)
    for path in (ROOT / "playbooks").glob("*.yml"):
        (play,) = yaml.safe_load(path.read_text())
        found |= {f"{path.stem} {key}": play[key] for key in ("hosts", "serial") if key in play}
        is_per_host = path.stem == "fleet"  # the action plugin reads each host's connection
        found[f"{path.stem} connection"] = (
            "{{ pc_shared_connection }}" if is_per_host else play["module_defaults"]
        )
        found[f"{path.stem} own"] = FIRST[0]["robustmq.placement_center.pc_variables"]
        if is_per_host:
            found["fleet must_pass"] = NAMES["status_must_pass"]
        for task in play.get("tasks", ()):
            found |= {f"{path.stem} {key}": value for key, value in task.get("vars", {}).items()}
    return found


EXPRESSIONS = expressions()
VARIABLES = sorted(
    {name for text in EXPRESSIONS.values() for name in re.findall(r"\bpc_(?!shared_)\w+", str(text))}
)
MEANT = [name for name in EXPRESSIONS if not name.startswith("pc_shared_")]
FLAG = re.compile(
    r"(pc_(?!shared_)\w+) \| default\(''\) \| robustmq\.placement_center\.given\((?:true|false)\)"
)
FLAGS = sorted({name for text in EXPRESSIONS.values() for name in FLAG.findall(str(text))})


def trusted(value: t.Any) -> t.Any:
    if isinstance(value, dict):
        return {key: trusted(inner) for key, inner in value.items()}
    return trust_as_template(value) if isinstance(value, str) else value


@functools.cache
def list_words(expression: str) -> frozenset[str]:
    """Return the words of an expression, and of the mapped variables that it uses."""
    words = frozenset(re.findall(r"\w+", str(EXPRESSIONS[expression])))
    return words.union(*(list_words(name) for name in words & NAMES.keys()))


def depends(expression: str, variable: str) -> bool:
    return variable in list_words(expression)


TRUSTED_NAMES = trusted(NAMES)


@pytest.fixture(autouse=True, scope="module")
def compile_each_template_once() -> t.Iterator[None]:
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


def values(names: list[str], **given: t.Any) -> dict[str, t.Any]:
    """What they are with these variables; one that is omitted has the module's default, or is not there."""
    # Ansible copies all variables for each template, so it gets only those that are used.
    used = {word: TRUSTED_NAMES[word] for name in names for word in list_words(name) if word in NAMES}
    templar = Templar(loader=DataLoader(), variables={**used, **BESIDE, **given})
    mapped = templar.template({name: trusted(EXPRESSIONS[name]) for name in names})
    omitted = {name: DEFAULTS[name] for name in names if name not in mapped and name in DEFAULTS}
    return {**mapped, **omitted}


@pytest.mark.parametrize("variable", VARIABLES)
def test_an_empty_string_and_null_are_unset(variable: str) -> None:
    concerned = [name for name in MEANT if depends(name, variable)]
    assert concerned, "it reaches nothing"
    unset = values(concerned)
    for nothing in ("", None):
        assert values(concerned, **{variable: nothing}) == unset


@pytest.mark.parametrize("variable", FLAGS)
@pytest.mark.parametrize("true", [False, True])
def test_a_flag_is_what_was_said(variable: str, true: bool) -> None:
    concerned = [name for name in MEANT if depends(name, variable)]
    wanted = values(concerned, **{variable: true})
    for said in (str(true), str(true).lower(), int(true), "ny"[true]):
        assert values(concerned, **{variable: said}) == wanted
    assert values(concerned, **{variable: not true}) != wanted


NUMBERS = [
    ("statefulset_stable_seconds", "pc_stable_seconds", "10"),
    ("statefulset_wait_timeout", "pc_step_timeout", "900"),
    ("statefulset_wait_patience", "pc_wait_patience", "15"),
    ("status_max_lag", "pc_max_lag", "100"),
]


@pytest.mark.parametrize("role_variable, shared, default", NUMBERS, ids=[n[1] for n in NUMBERS])
def test_a_number(role_variable: str, shared: str, default: str) -> None:
    found = [
        values([role_variable], **given)[role_variable]
        for given in ({}, {shared: ""}, {shared: 0}, {shared: "7"})
    ]
    assert list(map(str, found)) == [default, default, "0", "7"]


# What a variable is given in each way, by the type that the roles want.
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
# What no role's specification describes: plays ask for it, and the connection.
OF_PLAYS = {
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
SPECIFIED = {name: option for role in ROLES for name, option in read_role_options(role).items()}


def samples(variable: str) -> list[t.Any]:
    """Values that fit it; where there are only a few, all of them."""
    if variable in FLAGS:
        return SAMPLES["bool"]
    if variable in OF_PLAYS:
        return SAMPLES[OF_PLAYS[variable]]
    option = TABLE.variables[variable]
    kind = option["type"] + (f" of {option['elements']}" if option["type"] == "list" else "")
    name = variable.removeprefix("pc_")
    if find_time_unit(name) or name == "min_free_percent":
        return ["7"]  # the role passes these on unconverted
    return list(CHOICES.get(name) or SAMPLES[kind])


def understood(names: list[str], **given: t.Any) -> ValidationResult:
    """The values as modules get them: of the types that are specified."""
    found = values(names, **given)
    spec = {name: typed(SPECIFIED[name]) for name in found if name in SPECIFIED}
    return ArgumentSpecValidator({**{name: {"type": "raw"} for name in found}, **spec}).validate(found)


def typed(option: dict[str, t.Any]) -> dict[str, t.Any]:
    """Of an option's specification what converts a value."""
    return {key: option[key] for key in ("type", "elements") if key in option}


def as_text(value: t.Any) -> str:
    return value if isinstance(value, str) else json.dumps(value)


def by_key_and_value(name: str, value: t.Any, _folder: pathlib.Path) -> t.Any:
    return parse_kv(trust_as_template(f"{name}={shlex.quote(as_text(value))}"))[name]


def by_an_ini_inventory(name: str, value: t.Any, folder: pathlib.Path) -> t.Any:
    path = folder / "hosts.ini"
    path.write_text(f"one {name}={shlex.quote(as_text(value))}\n")
    return InventoryManager(DataLoader(), [str(path)]).get_host("one").vars[name]


def by_a_survey(_name: str, value: t.Any, _folder: pathlib.Path) -> t.Any:
    """A number is one there; a choice is text, and so are the lines of a text area."""
    if isinstance(value, (dict, list)):
        return yaml.safe_dump(value)
    return as_text(value) if isinstance(value, bool) else value


def as_yaml(variable: str) -> tuple[list[str], list[t.Any]]:
    """What depends on a variable, and what that is with each of its samples."""
    concerned = [name for name in MEANT if depends(name, variable)]
    found = [understood(concerned, **{variable: value}) for value in samples(variable)]
    assert not any(each.error_messages for each in found)

    unset = understood(concerned).validated_parameters
    assert any(each.validated_parameters != unset for each in found), "it reaches nothing"
    return concerned, [each.validated_parameters for each in found]


@pytest.mark.parametrize("variable", VARIABLES)
def test_every_way_of_giving_a_variable_means_the_same(variable: str, tmp_path: pathlib.Path) -> None:
    concerned, meant = as_yaml(variable)
    for value, wanted in zip(samples(variable), meant):
        for way in (by_key_and_value, by_an_ini_inventory, by_a_survey):
            found = understood(concerned, **{variable: way(variable, value, tmp_path)})
            assert found.validated_parameters == wanted, way.__name__
