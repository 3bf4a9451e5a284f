# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Advice that can be typed: what messages and hints name is there, by the name that its reader gives it.

Whether it ends the state that it is given in is seen by ``tests/integration/platform/test_advice.py``.
"""

from __future__ import annotations

import base64
import pathlib
import re
import subprocess
import typing as t

import pytest
import yaml
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import admin_credentials
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.render import PROBE_PRESETS
from ansible_collections.robustmq.placement_center.plugins.module_utils.kubectl_commands import (
    KUBECTL_COMMAND_PATTERN,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.reasons import RULES

from tools import reason_page, reference
from tools.role_options import ROLES, list_module_calls, load_yaml, read_module_options, read_role_options

from .said import UNKNOWN, Said, everything_said

ROOT = pathlib.Path(__file__).parents[2]
PLAYBOOKS = {path.stem for path in (ROOT / "playbooks").glob("*.yml")}
MODULES = {path.stem for path in (ROOT / "plugins/modules").glob("pc_*.py")}

# What kubectl can do, and what it does that to here; True where that lives in a namespace.
KUBECTL = {
    ("annotate", "statefulset"): True,
    ("config", "view"): False,
    ("cordon", "{}"): False,
    ("create", "secret"): True,
    ("delete", "secret"): True,
    ("delete", "validatingadmissionpolicybinding"): False,
    ("describe", "pvc"): True,
    ("exec", "-it"): True,
    ("patch", "pv"): False,
    ("patch", "secret"): True,
    ("rollout", "history"): True,
    ("scale", "statefulset"): True,
    ("taint", "node"): False,
    ("uncordon", "NODE"): False,
}
# What other programs and files call their own, and values that no specification lists.
OTHERS = {
    "ansible_python_interpreter": "Ansible's own variable",
    "api_key ca_cert client_cert client_key": "options of kubernetes.core",
    "default_user default_password broker_id cluster_name meta_addrs": "keys of the server's configuration",
    "jwt_secret": "a key of the administrator's Secret",
    "exec tokenFile": "ways to log in, in a kubeconfig",
    "FileSystemResizePending": "a condition of a claim",
    "allowVolumeExpansion": "a field of a StorageClass",
    "Retain": "a volume's reclaim policy",
    "s3:https://host/bucket pvc:CLAIM/folder": "repositories",
    "20Gi 512Mi": "sizes",
    "cluster.local": "a domain",
}
PROGRAMS = ("ansible-vault", "dos2unix", "echo", "kubectl", "openssl", "printf", "restic", "sed")

QUOTED = re.compile(r"``([^`]+)``")
SNAKE = re.compile(r"(?<![\w./{<-])[a-z]+(?:_[a-z0-9]+)+(?![\w./-])")
SETTING = re.compile(r"(?<![\w.])(\w+)(?:: |=)(?=([^\s,;)`]+))")


def options_of_modules() -> dict[str, dict[str, t.Any]]:
    """By name, an option's specification; one that is within another as well."""
    found: dict[str, dict[str, t.Any]] = {}
    todo = [read_module_options(module) for module in sorted(MODULES - {"pc_summary", "pc_variables"})]
    while todo:
        known = todo.pop()
        found = {**known, **found}
        todo += [each["options"] for each in known.values() if "options" in each]
    return found


def variables_of_options() -> dict[str, set[str]]:
    """By option of a module, the variables by which a playbook's user gives it."""
    mapped = load_yaml("playbooks/vars/names.yml")
    found: dict[str, set[str]] = {}
    for role in ROLES:
        own = read_role_options(role).keys()
        todo = [given for _module, given in list_module_calls(role)]
        while todo:
            for option, value in todo.pop().items():
                if isinstance(value, dict):
                    todo.append(value)
                else:
                    for name in own & re.findall(r"\w+", str(value)):
                        behind = reference.find_input_variables(str(mapped.get(name, "")), mapped)
                        found.setdefault(option, set()).update(behind)
    return found


def returned() -> set[str]:
    """What modules give back."""
    texts = [(ROOT / f"plugins/modules/{module}.py").read_text() for module in MODULES]
    documented = [re.search(r'^RETURN = r"""(.*?)"""', text, re.DOTALL | re.MULTILINE) for text in texts]
    return {name for each in documented if each for name in yaml.safe_load(each[1]) or ()}


OPTIONS = options_of_modules()
GIVEN_BY = variables_of_options()
VARIABLES = {variable: OPTIONS[option] for option, names in GIVEN_BY.items() for variable in names}
CHOICES = {str(choice) for option in OPTIONS.values() for choice in option.get("choices") or ()}
KNOWN = {
    *OPTIONS,
    *VARIABLES,
    *reference.STATIC_VARIABLE_ROWS,
    *CHOICES,
    *PROBE_PRESETS,
    *MODULES,
    *PLAYBOOKS,
    *RULES,
    *returned(),
}
KNOWN |= {*" ".join(OTHERS).split()}


def named(words: str) -> set[str]:
    """What a text names as code: variables, options, playbooks, values; no commands and no files."""
    quoted = {SETTING.match(each)[1] if SETTING.match(each) else each for each in QUOTED.findall(words)}
    commands = {each for each in quoted if each.startswith("-") or each.split()[0] in PROGRAMS}
    typed = commands | {each for each in quoted if (ROOT / each).is_file()}
    return {*SNAKE.findall(QUOTED.sub(" ", words)), *(quoted - typed - {UNKNOWN})}


def of_each(texts: t.Iterable[Said]) -> t.Any:
    """A test for each of these texts."""
    return pytest.mark.parametrize("said", texts, ids=lambda said: f"{said.place}: {said.words[:50]}")


NEXT_STEPS = reason_page.read_next_steps()
BY_HAND = [  # what to do about the codes of which the table has no next step
    Said(reason_page.PAGE.name, entry["step"])
    for entry in reason_page.ENTRY.finditer(reason_page.PAGE.read_text())
    if entry["code"] not in NEXT_STEPS
]
SAID = [*everything_said(), *BY_HAND]
NAMING = [said for said in SAID if named(said.words)]
SETTINGS = [said for said in SAID if any(name in VARIABLES for name, _value in SETTING.findall(said.words))]
COMMANDS = [said for said in SAID if "kubectl " in said.words]


def test_the_texts_are_found() -> None:
    """Whatever is written in the table, among them."""
    assert {rule.next for rule in RULES.values() if " " in rule.next} <= {said.words for said in SAID}
    assert len(BY_HAND) > 50 and len(NAMING) > 80 and len(SETTINGS) > 10 and len(COMMANDS) > 5


@of_each(NAMING)
def test_what_it_names_is_there(said: Said) -> None:
    assert named(said.words) - KNOWN == set()


@of_each(NAMING)
def test_an_option_has_the_variable_of_the_playbooks_beside_it(said: Said) -> None:
    names = named(said.words)
    wanted = [GIVEN_BY[name] for name in names - PLAYBOOKS if GIVEN_BY.get(name)]
    assert [variables for variables in wanted if not variables & names] == []


@of_each(SETTINGS)
def test_a_value_fits_its_variable(said: Said) -> None:
    for name, value in SETTING.findall(said.words):
        if name in VARIABLES and value != UNKNOWN:
            spec = {key: VARIABLES[name][key] for key in ("type", "choices") if key in VARIABLES[name]}
            assert ArgumentSpecValidator({name: spec}).validate({name: value}).error_messages == []


@of_each(COMMANDS)
def test_kubectl_knows_the_command_and_is_told_the_namespace(said: Said) -> None:
    for command in re.findall(r"kubectl ([^`;]+)", said.words):
        verb, kind, *more = command.split()
        assert (verb, kind) in KUBECTL, command
        assert KUBECTL_COMMAND_PATTERN.match(f"kubectl {command}"), "it reaches the cluster that it is about"
        assert "-n" in more or UNKNOWN not in more or not KUBECTL[verb, kind], command


def typed(code: str, program: str) -> str:
    """The command that a code's next step tells to type."""
    return next(each for each in QUOTED.findall(RULES[code].next) if each.startswith(program))


def in_a_shell(command: str) -> str:
    """What ``$(COMMAND)`` is."""
    done = subprocess.run(["/bin/sh", "-c", command], capture_output=True, text=True, check=True)
    return done.stdout.rstrip("\n")


def test_the_command_takes_windows_line_ends_out_of_a_file(tmp_path: pathlib.Path) -> None:
    path = tmp_path / "vars.yml"
    path.write_bytes(b"pc_name: a\r\n")
    in_a_shell(typed("line_end", "sed").replace("FILE", str(path)))
    assert path.read_bytes() == b"pc_name: a\n"


@pytest.mark.parametrize("code", ["jwt_secret_weak", "admin_published"])
def test_what_the_command_makes_is_accepted(code: str) -> None:
    value = base64.b64encode(in_a_shell(typed(code, "openssl")).encode()).decode()
    login = admin_credentials.parse_credentials(
        {"metadata": {"name": "admin"}, "data": dict.fromkeys(admin_credentials.SECRET_KEYS, value)}
    )
    assert len(login.jwt_secret) == 64
