# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that every variable, option, playbook and command that a message or hint names exists.

``tests/integration/advice`` checks that following a hint fixes the problem.
"""

from __future__ import annotations

import base64
import pathlib
import re
import subprocess
import typing as t
from collections.abc import Iterable

import pytest
import yaml
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import list_steps
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.reasons import RULES
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.kubectl_commands import (
    KUBECTL_COMMAND_PATTERN,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import admin_credentials
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.probes import PROBE_PRESETS
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import commands

from testbed import packages
from tools.manual import reference
from tools.options.role_options import (
    ROLES,
    list_module_calls,
    load_yaml,
    read_module_options,
    read_role_options,
)
from tools.options.table import OptionTable
from tools.options.variable_usage import find_input_variables

from .message_texts import PLACEHOLDER, MessageText, list_message_texts

ROOT = pathlib.Path(__file__).parents[2]
PLAYBOOKS = {path.stem for path in (ROOT / "playbooks").glob("*.yml")}
MODULES = {path.stem for path in (ROOT / "plugins/modules").glob("pc_*.py")}

# The kubectl commands that messages may name. True if the command needs a namespace.
KUBECTL = {
    ("annotate", "statefulset"): True,
    ("config", "view"): False,
    ("cordon", "{}"): False,
    ("patch", "cronjob"): True,
    ("create", "job"): True,
    ("create", "secret"): True,
    ("delete", "pv"): False,
    ("delete", "secret"): True,
    ("delete", "storageclass"): False,
    ("delete", "validatingadmissionpolicybinding"): False,
    ("describe", "pvc"): True,
    ("exec", "-it"): True,
    ("get", "secret"): True,
    ("logs", "{}"): True,
    ("port-forward", "service/{}"): True,
    ("patch", "pv"): False,
    ("create", "configmap"): True,
    ("patch", "secret"): True,
    ("patch", "storageclass"): False,
    ("rollout", "history"): True,
    ("rollout", "undo"): True,
    ("scale", "statefulset"): True,
    ("taint", "node"): False,
    ("uncordon", "NODE"): False,
}
# Names that belong to other programs or files, and values that no option specification lists.
EXTERNAL_NAMES = {
    "absent_over_time count_over_time last_over_time max_over_time min_over_time": "PromQL functions",
    "clamp_min histogram_quantile label_replace predict_linear": "PromQL functions",
    "image_spec lease_holder used_by": "labels of metrics",
    "rpc_addr": "a field in an error of the server",
    "ansible_python_interpreter": "Ansible's own variable",
    "my_variable": "an example of a user's own variable",
    "api_key ca_cert client_cert client_key impersonate_user": "options of kubernetes.core",
    "default_user default_password broker_id cluster_name meta_addrs": "keys of the server's configuration",
    "delay_task": "a table of the server's configuration",
    "K8S_AUTH_CA_CERT K8S_AUTH_VERIFY_SSL": "environment variables of kubernetes.core",
    "KUBECONFIG ANSIBLE_DISPLAY_TRACEBACK": "environment variables of kubectl and Ansible",
    "jwt_secret": "a key of the administrator's Secret",
    "exec tokenFile": "kinds of credentials in a kubeconfig",
    "FileSystemResizePending": "a condition of a PVC",
    "allowVolumeExpansion": "a field of a StorageClass",
    "Retain": "a volume's reclaim policy",
    "s3:https://host/bucket pvc:CLAIM/folder": "repositories",
    "20Gi 512Mi": "sizes",
    "cluster.local": "a domain",
}
PROGRAMS = (
    *("ansible-vault", "curl", "date", "dos2unix", "echo", "kubeadm", "kubectl", "ls", "openssl", "printf"),
    *("ansible-galaxy", "base64", "restic", "sed", "az", "gcloud", "minikube"),
)
# Quoted texts whose name is filled in at run time, so that it cannot be checked here.
DYNAMIC_NAMES = {PLACEHOLDER, f"pc_{PLACEHOLDER}", f'{PLACEHOLDER}: ""'}

QUOTED = re.compile(r"``([^`]+)``")
SNAKE = re.compile(r"(?<![\w./{<-])[a-z]+(?:_[a-z0-9]+)+(?![\w./-])")
SETTING = re.compile(r"(?<![\w.])(\w+)(?:: |=)(?=([^\s,;)`]*[^\s,;)`.]))")


def read_option_specs() -> dict[str, dict[str, t.Any]]:
    """Return the specification of every module option by name, including suboptions."""
    specs: dict[str, dict[str, t.Any]] = {}
    pending = [read_module_options(module) for module in sorted(MODULES - {"pc_summary", "pc_variables"})]
    while pending:
        options = pending.pop()
        specs = {**options, **specs}
        pending += [spec["options"] for spec in options.values() if "options" in spec]
    return specs


def map_options_to_variables() -> dict[str, set[str]]:
    """Return the playbook variables that set each module option."""
    mapped = load_yaml("playbooks/vars/names.yml")
    variables: dict[str, set[str]] = {}
    for role in ROLES:
        role_options = read_role_options(role).keys() - {reference.FORWARDED_VARIABLES}
        pending = [arguments for _module, arguments in list_module_calls(role)]
        while pending:
            for option, value in pending.pop().items():
                if isinstance(value, dict):
                    pending.append(value)
                else:
                    for name in role_options.intersection(re.findall(r"\w+", str(value))):
                        inputs = find_input_variables(str(mapped.get(name, "")), mapped)
                        variables.setdefault(option, set()).update(inputs)
    return variables


def list_return_keys() -> set[str]:
    """Return the documented return keys of all modules."""
    texts = [(ROOT / f"plugins/modules/{module}.py").read_text() for module in MODULES]
    documented = [re.search(r'^RETURN = r"""(.*?)"""', text, re.DOTALL | re.MULTILINE) for text in texts]
    return {name for match in documented if match for name in yaml.safe_load(match[1]) or ()}


OPTIONS = read_option_specs()
VARIABLES_BY_OPTION = map_options_to_variables()
VARIABLES = {variable: OPTIONS[option] for option, names in VARIABLES_BY_OPTION.items() for variable in names}
CHOICES = {str(choice) for option in OPTIONS.values() for choice in option.get("choices") or ()}
KNOWN = {
    *OPTIONS,
    *VARIABLES,
    *OptionTable().variables,
    *(
        f"{role}_{name}"
        for role in ("config", "statefulset")
        for name in OptionTable().list_role_options(role)
    ),
    *CHOICES,
    *PROBE_PRESETS,
    *MODULES,
    *PLAYBOOKS,
    *(f"{commands.COLLECTION}.{playbook}" for playbook in PLAYBOOKS),
    *RULES,
    *list_return_keys(),
}
KNOWN |= {*" ".join(EXTERNAL_NAMES).split()}


def find_names(text: str) -> set[str]:
    """Return the variables, options, playbooks and values that a text names, without commands and files."""
    quoted = {
        SETTING.match(literal)[1] if SETTING.match(literal) else literal for literal in QUOTED.findall(text)
    }
    command_lines = {
        literal for literal in quoted if literal.startswith("-") or literal.split()[0] in PROGRAMS
    }
    commands_and_files = command_lines | {literal for literal in quoted if (ROOT / literal).is_file()}
    return {*SNAKE.findall(QUOTED.sub(" ", text)), *(quoted - commands_and_files - DYNAMIC_NAMES)}


def for_each_text(texts: Iterable[MessageText]) -> t.Any:
    """Parametrize a test with these texts."""
    return pytest.mark.parametrize(
        "message", texts, ids=lambda message: f"{message.path}: {message.text[:50]}"
    )


# The log hold's script is Bash code, not a message.
ALL_TEXTS = list(list_message_texts())
TEXTS_WITH_NAMES = [message for message in ALL_TEXTS if find_names(message.text)]
TEXTS_WITH_SETTINGS = [
    message
    for message in ALL_TEXTS
    if any(name in VARIABLES for name, _value in SETTING.findall(message.text))
]
TEXTS_WITH_COMMANDS = [message for message in ALL_TEXTS if "kubectl " in message.text]


def test_scan_of_the_source_for_user_messages_finds_every_hint_and_a_minimum_number_of_other_messages() -> (
    None
):
    assert {rule.hint for rule in RULES.values() if " " in rule.hint} <= {
        message.text for message in ALL_TEXTS
    }
    assert len(TEXTS_WITH_NAMES) > 80 and len(TEXTS_WITH_SETTINGS) > 10 and len(TEXTS_WITH_COMMANDS) > 5


@for_each_text(TEXTS_WITH_NAMES)
def test_every_variable_option_and_playbook_named_in_a_message_exists(message: MessageText) -> None:
    assert find_names(message.text) - KNOWN == set()


@for_each_text(TEXTS_WITH_NAMES)
def test_a_text_that_names_an_option_also_names_its_playbook_variable(message: MessageText) -> None:
    names = find_names(message.text)
    variable_sets = [VARIABLES_BY_OPTION[name] for name in names - PLAYBOOKS if VARIABLES_BY_OPTION.get(name)]
    assert [variables for variables in variable_sets if not variables & names] == []


@for_each_text(TEXTS_WITH_SETTINGS)
def test_value_suggested_in_a_message_is_valid_for_its_variable(message: MessageText) -> None:
    for name, value in SETTING.findall(message.text):
        if name in VARIABLES and value not in (PLACEHOLDER, "ORDINAL"):
            spec = {key: VARIABLES[name][key] for key in ("type", "choices") if key in VARIABLES[name]}
            assert ArgumentSpecValidator({name: spec}).validate({name: value}).error_messages == []


@for_each_text(TEXTS_WITH_COMMANDS)
def test_kubectl_command_in_a_message_is_valid_and_has_a_namespace(message: MessageText) -> None:
    for command in re.findall(r"kubectl ([^`;]+)", message.text):
        verb, kind, *arguments = command.split()
        assert (verb, kind) in KUBECTL, command
        assert KUBECTL_COMMAND_PATTERN.match(f"kubectl {command}"), "the connection flags must be added to it"
        assert "-n" in arguments or PLACEHOLDER not in arguments or not KUBECTL[verb, kind], command


def test_no_message_marks_an_option_or_role_that_the_summary_would_offer_as_a_playbook() -> None:
    marked = re.compile(rf"``({'|'.join(PLAYBOOKS)})`` (option|role|key|value)")
    assert [each.text for each in ALL_TEXTS if marked.search(each.text)] == []


def has_risky_command(text):
    """Return whether the summary would turn this text into a command that deletes or reverts."""
    risky = re.compile(r"\.(destroy|rollback)\b|pc_(restore_rollback|restore_clone|discard\w*|confirm\w*)=")
    target = commands.ClusterArguments({}, is_command_line_complete=True)
    offered = commands.build_commands(list_steps(text), target, "wake")
    return any(map(risky.search, offered))


def test_only_hints_of_allowlisted_reason_codes_suggest_a_command_that_deletes_or_reverts() -> None:
    """Such a step is offered for pasting only if it is the only remedy, never as an alternative."""
    codes = {code for code, rule in RULES.items() if has_risky_command(rule.hint)}
    failed_restore = {"rollback_unfinished", "volume_gone", "index_behind", "content_lost", "canary_missing"}
    assert codes == {"founded_apart", *failed_restore}


def test_messages_outside_the_hint_table_name_a_deleting_or_reverting_command_only_in_allowlisted_files():
    paths = [each.path.partition("/")[2] for each in ALL_TEXTS if has_risky_command(each.text)]
    assert sorted(path for path in paths if path != "base/reason_hints.py") == [
        "operations/deploy/startup/bootstrap_run.py",  # the first start never finished
        "operations/restore/volume_restorer.py",  # no member has stopped yet
        "operations/restore/volume_restorer.py",
        "operations/upgrade/checks.py",  # the first start never finished
        "operations/upgrade/storage_format.py",  # an unfinished update
        "output/next_step.py",  # after a canary
        "output/next_step.py",  # an updated member has stopped the upgrade
        "render/leftover_volumes.py",  # start without the earlier volumes
    ]


def find_command(code: str, program: str) -> str:
    """Return the command in a reason code's hint that starts with this program."""
    return next(literal for literal in QUOTED.findall(RULES[code].hint) if literal.startswith(program))


def run_shell(command: str) -> str:
    """Return the command's output as ``$(COMMAND)`` would."""
    result = subprocess.run(["/bin/sh", "-c", command], capture_output=True, text=True, check=True)
    return result.stdout.rstrip("\n")


def test_the_suggested_command_removes_windows_line_endings(tmp_path: pathlib.Path) -> None:
    path = tmp_path / "vars.yml"
    path.write_bytes(b"pc_name: a\r\n")
    run_shell(find_command("line_end", "sed").replace("FILE", str(path)))
    assert path.read_bytes() == b"pc_name: a\n"


@pytest.mark.parametrize("code", ["jwt_secret_weak", "admin_published"])
def test_openssl_command_in_a_hint_generates_a_jwt_secret_that_the_credentials_check_accepts(
    code: str,
) -> None:
    packages.install_missing("openssl")
    value = base64.b64encode(run_shell(find_command(code, "openssl")).encode()).decode()
    credentials = admin_credentials.parse_credentials(
        {"metadata": {"name": "admin"}, "data": dict.fromkeys(admin_credentials.SECRET_KEYS, value)}
    )
    assert len(credentials.jwt_secret) == 64
