# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Facts that are stated twice must agree.

This covers argument specs and documentation, role defaults and argument specs, and reason codes and their
page.
"""

from __future__ import annotations

import ast
import functools
import importlib
import pathlib
import re
import typing as t
from collections.abc import Iterable

import pytest
import yaml
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible_collections.kubernetes.core.plugins.module_utils.args_common import AUTH_ARG_SPEC
from ansible_collections.robustmq.placement_center.plugins.doc_fragments import (
    auth,
    cluster,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base import reasons
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import agent_status
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import mover_output
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine import connection, context
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s import pod_diagnosis
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.settings import DEFAULT_IMAGE

from tools.release.package import YAML_EXAMPLE_PATTERN

ROOT = pathlib.Path(__file__).parents[2]
LOCAL_ACTIONS = {"pc_summary", "pc_variables"}  # action plugins that contact no cluster
MODULES = sorted(p.stem for p in (ROOT / "plugins/modules").glob("pc_*.py") if p.stem not in LOCAL_ACTIONS)
ROLES = sorted(p.name for p in (ROOT / "roles").iterdir() if p.is_dir())
# The documentation fragments that add to a module's own options.
FRAGMENTS = {  # with options that a module has to name in its own specification
    path.stem: importlib.import_module(f"{auth.__package__}.{path.stem}")
    for path in (ROOT / "plugins/doc_fragments").glob("*.py")
    if path.stem not in ("attributes", "auth", "cluster")
}
PAGE = ROOT / "docs/docsite/rst/reason_codes.rst"
Spec = dict[str, t.Any]


def load_yaml(path: pathlib.Path) -> t.Any:
    return yaml.load(path.read_text(), yaml.CSafeLoader)


def merge_options(documentation: Spec, fragments: Iterable[Spec]) -> Spec:
    """Merge as Ansible does: for each key of an option, the plugin wins, and then the first fragment."""
    options: Spec = {}
    for part in (documentation, *fragments):
        for name, option in (part.get("options") or {}).items():
            options[name] = {**option, **options.get(name, {})}
    return options


def test_connection_options_equal_those_of_kubernetes_core() -> None:
    # no_log of kubeconfig differs between versions. This collection censors the secrets in a kubeconfig.
    theirs = {
        name: {k: v for k, v in option.items() if name != "kubeconfig" or k != "no_log"}
        for name, option in AUTH_ARG_SPEC.items()
    }
    assert theirs == connection.AUTH_SPEC


def assert_spec_is_documented(spec: Spec, documented: Spec) -> None:
    assert set(spec) == set(documented)
    for name, option in spec.items():
        documented_option = documented[name]
        assert documented_option["type"] == option.get("type", "str"), name
        assert documented_option.get("default") == option.get("default"), name
        assert documented_option.get("choices") == option.get("choices") or sorted(
            documented_option["choices"]
        ) == sorted(option["choices"]), name
        assert documented_option.get("aliases") == option.get("aliases"), name
        if "options" in option:
            assert_spec_is_documented(option["options"], documented_option["suboptions"])


@pytest.mark.parametrize("module", MODULES)
def test_a_module_documents_exactly_its_options(module: str) -> None:
    plugin = importlib.import_module(
        f"ansible_collections.robustmq.placement_center.plugins.modules.{module}"
    )
    documentation = yaml.safe_load(plugin.DOCUMENTATION)
    fragments = []
    for reference in documentation["extends_documentation_fragment"]:
        name, _dot, section = reference.removeprefix("robustmq.placement_center.").partition(".")
        if name in FRAGMENTS:
            text = getattr(FRAGMENTS[name].ModuleDocFragment, section.upper() or "DOCUMENTATION")
            fragments.append(yaml.safe_load(text))
    assert_spec_is_documented(plugin.SPEC, merge_options(documentation, fragments))


@pytest.mark.parametrize("action", sorted(LOCAL_ACTIONS))
def test_an_action_documents_exactly_its_options(action: str) -> None:
    module, plugin = (
        importlib.import_module(f"ansible_collections.robustmq.placement_center.plugins.{kind}.{action}")
        for kind in ("modules", "action")
    )
    assert_spec_is_documented(plugin.SPEC, yaml.safe_load(module.DOCUMENTATION)["options"])


def test_doc_fragments_document_exactly_the_connection_and_cluster_options_that_modules_share() -> None:
    assert_spec_is_documented(
        connection.AUTH_SPEC, yaml.safe_load(auth.ModuleDocFragment.DOCUMENTATION)["options"]
    )
    assert_spec_is_documented(
        context.CLUSTER_SPEC, yaml.safe_load(cluster.ModuleDocFragment.DOCUMENTATION)["options"]
    )


@pytest.mark.parametrize("role", ROLES)
def test_no_required_role_variable_has_a_default(role: str) -> None:
    options = load_yaml(ROOT / f"roles/{role}/meta/argument_specs.yml")["argument_specs"]["main"]["options"]
    assert not [name for name, o in options.items() if o.get("required") and "default" in o]


@pytest.mark.parametrize("role", ROLES)
def test_a_roles_readme_names_every_variable(role: str) -> None:
    text = (ROOT / f"roles/{role}/README.md").read_text()
    for name in load_yaml(ROOT / f"roles/{role}/meta/argument_specs.yml")["argument_specs"]["main"][
        "options"
    ]:
        assert f"`{name}`" in text, name


def test_example_play_in_the_statefulset_role_readme_equals_the_play_that_molecule_runs() -> None:
    (text,) = YAML_EXAMPLE_PATTERN.findall((ROOT / "roles/statefulset/README.md").read_text())
    (play,) = yaml.safe_load(text)
    assert [play] == load_yaml(ROOT / "molecule/own_play/converge.yml")
    assert play["vars"] == {"statefulset_image": DEFAULT_IMAGE}
    assert play["roles"] == [
        {"role": f"robustmq.placement_center.{role}"} for role in ("storage", "config", "statefulset")
    ]


@pytest.mark.parametrize("role", [role for role in ROLES if role != "statefulset"])
def test_role_readme_example_is_a_complete_play_that_passes_the_argument_spec(role: str) -> None:
    (text,) = YAML_EXAMPLE_PATTERN.findall((ROOT / f"roles/{role}/README.md").read_text())
    (play,) = yaml.safe_load(text)
    (used,) = play.pop("roles")
    assert (
        play == {"hosts": "localhost", "gather_facts": False}
        and used.pop("role") == f"robustmq.placement_center.{role}"
    )
    given = used.pop("vars", {})
    options = load_yaml(ROOT / f"roles/{role}/meta/argument_specs.yml")["argument_specs"]["main"]["options"]
    assert used == {} and ArgumentSpecValidator(options).validate(given).error_messages == []


@pytest.mark.parametrize("role", ROLES)
def test_every_role_has_a_molecule_scenario_that_runs_only_that_role(role: str) -> None:
    (play,) = load_yaml(ROOT / f"molecule/{role}/converge.yml")
    assert [used["role"] for used in play["roles"]] == [f"robustmq.placement_center.{role}"]
    assert (ROOT / f"molecule/{role}/verify.yml").exists()


def test_each_request_of_the_refusals_scenario_names_a_role_and_a_documented_reason_code() -> None:
    setup_play, request_play = load_yaml(ROOT / "molecule/refusals/converge.yml")
    requests = setup_play["vars"]["requests"]
    assert len({request["name"] for request in requests}) == len(requests) >= 28
    assert {request["runs"] for request in requests} <= set(ROLES)
    assert {request["reason"] for request in requests} <= find_codes_on_page()
    given = {name for request in requests for name in request}
    assert not given & request_play["vars"].keys(), "a play's variable hides a host's"


def test_action_group_for_module_defaults_lists_every_module() -> None:
    group = load_yaml(ROOT / "meta/runtime.yml")["action_groups"]["all"]
    assert [m for m in group if isinstance(m, str)] == MODULES


# The functions that return a reason code.
CODE_RETURNING_FUNCTIONS = {("signed_manifest", "find_problem"), ("catalog", "find_problem_code")}


def list_returned_strings(function: ast.FunctionDef) -> set[str]:
    """Return the string literals in a function's return statements."""
    values = [node.value for node in ast.walk(function) if isinstance(node, ast.Return) and node.value]
    return {
        node.value
        for value in values
        for node in ast.walk(value)
        if isinstance(node, ast.Constant) and isinstance(node.value, str)
    }


@functools.cache
def find_codes_in_source() -> set[str]:
    """Return the reason codes that the source spells out, in calls, assignments and return values."""
    codes = (
        set(pod_diagnosis.CODE_BY_WAITING_REASON.values())
        | {code for code, rule in reasons.RULES.items() if rule.is_stuck}
        | set(agent_status._TEXT_BY_CODE)
        | set(mover_output.REASON_BY_EXIT_CODE.values())
        | {code for code, _mark in mover_output.RESTIC_ERROR_PATTERNS}
    )
    for path in (ROOT / "plugins").rglob("*.py"):
        for node in ast.walk(ast.parse(path.read_text())):
            if isinstance(node, ast.Call):
                name = getattr(node.func, "id", getattr(node.func, "attr", ""))
                code_positions = {
                    "Reason": 0,
                    "Refused": 0,
                    "MoverFailure": 0,
                    "ProbeResult": 1,
                    "build_pvc_finding": 1,
                    "BadInput": 4,
                }
                position = code_positions.get(name)
                codes |= {
                    k.value.value
                    for k in node.keywords
                    if (k.arg == "problem_code" or (name, k.arg) == ("BadInput", "reason"))
                    and isinstance(k.value, ast.Constant)
                }
                if position is not None and len(node.args) > position:
                    argument = node.args[position]
                    alternatives = argument.values if isinstance(argument, ast.BoolOp) else [argument]
                    codes |= {code.value for code in alternatives if isinstance(code, ast.Constant)}
            elif (
                isinstance(node, ast.Assign)
                and getattr(node.targets[0], "id", "") == "reason"
                and isinstance(node.value, ast.Constant)
            ):
                codes.add(str(node.value.value))
            elif isinstance(node, ast.FunctionDef) and (path.stem, node.name) in CODE_RETURNING_FUNCTIONS:
                codes |= {c for c in list_returned_strings(node) if re.fullmatch("[a-z]+(_[a-z]+)+", c)}
    text = "".join(
        (ROOT / f"plugins/module_utils/server/{name}.py").read_text() for name in ("calls", "metrics")
    )
    codes |= set(re.findall(r'return "([a-z_]+)"', text))
    codes |= {
        "raft_not_ready",
        "cluster_disconnected",
        "storage_error",
        "process_unresponsive",
        "critical_threads_dead",
    }
    return {c for c in codes if isinstance(c, str) and c}


def find_codes_on_page() -> set[str]:
    return set(re.findall(r"^``([a-z_]+)``$", PAGE.read_text(), re.MULTILINE))


def test_every_reason_code_has_a_hint_in_the_table() -> None:
    assert {code for code in find_codes_in_source() if not reasons.get_hint(code)} == set()


def test_every_reason_code_in_the_hint_table_is_used_in_the_source() -> None:
    assert reasons.RULES.keys() - find_codes_in_source() == set()


def test_every_reason_code_is_explained_and_every_explained_code_exists() -> None:
    assert find_codes_in_source() - find_codes_on_page() == set(), "not on the page"
    assert find_codes_on_page() - find_codes_in_source() == set(), "on the page, but not in the source"
