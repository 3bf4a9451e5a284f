# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every duration, quantity and choice accepts its ordinary spellings, in modules and in roles."""

from __future__ import annotations

import functools
import importlib
import json
import re
import typing as t
from collections.abc import Iterator

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine import module
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine import (
    option_spelling as options,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.context import CLUSTER_SPEC

from tests.support.messages import mentions
from tests.unit.module_arguments import patch_module_args
from tools.environment import ROOT
from tools.options.role_options import ROLES, read_role_options

MODULES = sorted(
    {path.stem for path in ROOT.glob("plugins/modules/pc_*.py")} - {"pc_summary", "pc_variables"}
)

ACCEPTED: list[tuple[str, t.Any, t.Any]] = [
    *(
        ("step_timeout", text, 90)
        for text in (90, "90", 90.0, "90s", " 90 s ", "90 Seconds", "1.5m", "1m30s")
    ),
    *(("stable_seconds", text, 300) for text in ("5m", "5 min", "5M", "5\xa0minutes", "300000ms")),
    ("wait_patience", "1h 30m", 5400),
    ("wait_patience", "0s", 0),
    ("grace_period", "060", 60),
    ("max_write_gap_ms", "2s", 2000),
    ("max_write_gap_ms", "2", 2),
    ("backup_max_age", "2d", 48),
    ("backup_max_age", "120m", 2),
    ("proof_max_age", "48h", 2),
    ("proof_max_age", "1 week", 7),
    ("keep_daily", "2w", 14),
    ("min_free_percent", "10 %", 10),
    *(("size", text, "20Gi") for text in ("20Gi", "20 Gi", "20gi", "20GI", "20 GiB", " 20gib", "20\xa0Gi")),
    ("size", "20 G", "20G"),
    ("size", "1,5Gi", "1.5Gi"),
    ("size", "1e10", "1e10"),
    ("size", "", ""),
    ("log_level", "INFO", "info"),
    ("log_level", "Warning", "warn"),
    ("order", "Leader-Last", "leader_last"),
    ("spread", "do_not_schedule", "DoNotSchedule"),
    ("content", False, "off"),
    ("to", "All", "all"),
    ("probes", "Tuned ", "tuned"),
    (
        "probes",
        {"preset": "TCP", "readiness": {"periodSeconds": "1m", "httpGet": {"path": "/Up"}}, "liveness": None},
        {"preset": "tcp", "readiness": {"periodSeconds": 60, "httpGet": {"path": "/Up"}}, "liveness": None},
    ),
    ("pre_stop", {"sleep": {"seconds": "5s"}}, {"sleep": {"seconds": 5}}),
    ("pre_stop", {"exec": {"command": ["Sleep", "5s"]}}, {"exec": {"command": ["Sleep", "5s"]}}),
    (
        "tolerations",
        [{"key": "Pool", "operator": "exists", "effect": "noexecute", "tolerationSeconds": "5m"}],
        [{"key": "Pool", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 300}],
    ),
    (
        "resources",
        {"requests": {"cpu": "500 m", "memory": "512mi"}, "limits": {"cpu": "2 cores", "memory": 2**30}},
        {"requests": {"cpu": "500m", "memory": "512Mi"}, "limits": {"cpu": "2", "memory": 2**30}},
    ),
    (
        "values",
        {
            "cluster_name": "5m",
            "heartbeat": {"heartbeat_timeout_ms": "30s"},
            "rocksdb": {"max_open_files": "300"},
        },
        {
            "cluster_name": "5m",
            "heartbeat": {"heartbeat_timeout_ms": 30000},
            "rocksdb": {"max_open_files": 300},
        },
    ),
    ("env", {"TIMEOUT_seconds": "5m", "memory": "20GB"}, {"TIMEOUT_seconds": "5m", "memory": "20GB"}),
]


@pytest.mark.parametrize("name, written, canonical", ACCEPTED, ids=str)
def test_unambiguous_way_to_write_a_duration_size_or_choice_is_converted_to_its_canonical_value(
    name: str, written: t.Any, canonical: t.Any
) -> None:
    assert json.dumps(options.normalize_option(name, written)) == json.dumps(canonical)
    assert options.normalize_option(name, canonical) == canonical


@pytest.mark.parametrize(
    "name, written, reason, facts",
    [
        ("size", "20GB", "size_invalid", "20Gi 20G"),
        ("size", "20 gb", "size_invalid", "20Gi 20G"),
        ("size", "20g", "size_invalid", "20Gi 20G"),
        ("size", "1,500Mi", "size_invalid", "1.500Mi 1500Mi"),
        ("resources", {"limits": {"memory": "512MB"}}, "size_invalid", "resources.limits.memory 512Mi 512M"),
        ("mover_resources", {"limits": {"memory": "512m"}}, "size_invalid", "512Mi 512M"),
        ("backup_max_age", "90m", "bad_input", "hours 1h 2h"),
        ("backup_max_age", "90s", "bad_input", "hours 1h"),
        ("proof_max_age", "3m", "bad_input", "days 1d"),
        ("step_timeout", "1.5", "bad_input", "seconds 1s 2s"),
        *(
            ("step_timeout", text, "bad_input", "seconds")
            for text in ("soon", "1:30", "1m30", "-5m", "5mo", "")
        ),
        ("step_timeout", "1e99999999", "bad_input", "seconds"),
        ("values", {"raft": {"heartbeat_interval_ms": "soon"}}, "config_invalid", "milliseconds"),
        ("min_free_percent", "0.1", "bad_input", "min_free_percent"),
        ("on_failure", "rolback", "bad_input", "hold rollback"),
    ],
)
def test_ambiguous_or_invalid_duration_size_or_choice_is_rejected_with_the_valid_ways_to_write_it(
    name: str, written: t.Any, reason: str, facts: str
) -> None:
    with pytest.raises(BadInput) as caught:
        options.normalize_option(name, written)
    assert caught.value.reason == reason and mentions(caught.value.full_message, *facts.split())


@functools.cache
def load_spec(name: str) -> dict[str, t.Any]:
    plugin = importlib.import_module(f"ansible_collections.robustmq.placement_center.plugins.modules.{name}")
    return {**CLUSTER_SPEC, **plugin.SPEC}


def run_module(capsys: pytest.CaptureFixture[str], name: str, params: dict[str, t.Any]) -> dict[str, t.Any]:
    """Start a module with its real options, and return the parameters that its work would get."""
    spec = load_spec(name)
    required = {key: "1" for key, option in spec.items() if option.get("required")}
    with patch_module_args({**required, **params}), pytest.raises(SystemExit):
        module.run(lambda ctx: {"params": ctx.options.select(spec)}, spec)
    return t.cast(dict[str, t.Any], json.loads(capsys.readouterr().out))


def build_params(spec: dict[str, t.Any], is_canonical: bool) -> dict[str, t.Any]:
    """Return a value for every choice and every time of a module."""
    params: dict[str, t.Any] = {}
    for name, option in spec.items():
        unit = options.find_time_unit(name)
        if "options" in option and option["type"] == "dict":
            params[name] = build_params(option["options"], is_canonical)
        elif "choices" in option:
            last = option["choices"][-1]
            params[name] = last if is_canonical else f"{last.swapcase().replace('_', '.')} "
        elif unit:
            params[name] = 2 * 604_800_000 // unit.milliseconds if is_canonical else "2w"
    return params


@pytest.mark.parametrize("name", MODULES)
def test_module_gets_the_same_parameters_whether_durations_and_choices_are_written_canonically_or_not(
    name: str, capsys: pytest.CaptureFixture[str]
) -> None:
    canonical = run_module(capsys, name, build_params(load_spec(name), is_canonical=True))
    assert "params" in canonical, canonical
    assert run_module(capsys, name, build_params(load_spec(name), is_canonical=False)) == canonical


def test_module_normalizes_a_memory_size_inside_a_resources_option_given_as_json_text(
    capsys: pytest.CaptureFixture[str],
) -> None:
    result = run_module(capsys, "pc_stage", {"resources": '{"limits": {"memory": "2 gi"}}'})
    assert result["params"]["resources"] == {"limits": {"memory": "2Gi"}}


@pytest.mark.parametrize(
    "name, params, reason, facts",
    [
        (
            "pc_apply",
            {"statefulset": {"storage_size": "20GB"}},
            "size_invalid",
            "statefulset.storage_size 20Gi 20G",
        ),
        ("pc_pvc_grow", {"size": "20GB", "step_timeout": "5m"}, "size_invalid", "20Gi 20G"),
        ("pc_health", {"wait_timeout": "soon"}, "bad_input", "wait_timeout seconds"),
        ("pc_health", {"profile": "v0.5"}, "bad_input", "profile v0_4"),
        ("pc_stage", {"config": json.loads('{"a":' * 150 + "1" + "}" * 150)}, "bad_input", "config nested"),
        ("pc_stage", {"config": {"a": "x" * 50_000_000}}, "bad_input", "config 2 MiB"),
    ],
)
def test_module_given_an_invalid_size_duration_choice_or_config_fails_unchanged_and_names_the_problem(
    name: str, params: dict[str, t.Any], reason: str, facts: str, capsys: pytest.CaptureFixture[str]
) -> None:
    result = run_module(capsys, name, params)
    assert (result["failed"], result["changed"], result["reason"]) == (True, False, reason)
    assert mentions(result["msg"], *facts.split())


def iter_documented_options(documented: dict[str, t.Any] | None) -> Iterator[tuple[str, dict[str, t.Any]]]:
    for name, option in (documented or {}).items():
        yield name, option
        yield from iter_documented_options(option.get("suboptions"))


def test_the_unit_of_every_time_option_is_the_documented_one() -> None:
    paths = [*ROOT.glob("plugins/modules/*.py"), *ROOT.glob("plugins/doc_fragments/*.py")]
    texts = [
        text for path in paths for text in re.findall(r'[A-Z_] = r"""(.*?)"""', path.read_text(), re.DOTALL)
    ]
    documents = [yaml.safe_load(text) for text in texts if re.search(r"^options:", text, re.MULTILINE)]
    checked = set()
    for document in documents:
        for name, option in iter_documented_options(document["options"]):
            description = option.get("description", "")  # an entry may only add to a fragment's option
            first_sentence = (description if isinstance(description, str) else description[0]).split(". ")[0]
            word = re.search(r"\b(milliseconds|seconds|minutes|hours|days|weeks)\b", first_sentence.lower())
            if option.get("type") == "int" and word:
                unit = options.find_time_unit(name)
                assert unit and unit.name == word[0], f"add {name} to TIME_UNIT_BY_ENDING"
                checked.add(name)
    assert {"step_timeout", "max_write_gap_ms", "backup_max_age", "proof_max_age"} <= checked


def test_choices_that_the_variable_check_accepts_equal_the_choices_in_the_modules_argument_specs() -> None:
    specs = [load_spec(name) for name in MODULES]
    specs += [option["options"] for spec in specs for option in spec.values() if "options" in option]
    for name, choices in options.CHOICES.items():
        declared = {frozenset(spec[name]["choices"]) for spec in specs if name in spec}
        assert declared == {frozenset(choices)}, name


def has_other_spellings(name):
    return name in options.CHOICES or name in options._CONVERTERS or options.find_time_unit(name) is not None


@pytest.mark.parametrize("role", ROLES)
def test_role_argument_specs_have_no_choices_or_int_types_that_would_reject_values_such_as_5m(
    role: str,
) -> None:
    for name, option in read_role_options(role).items():
        assert "choices" not in option, f"move the choices of {name} to engine/option_spelling.py"
        if has_other_spellings(name.removeprefix(f"{role}_")):
            assert option["type"] != "int", f"{name} must have the type raw"


@pytest.mark.parametrize("role", ROLES)
def test_every_role_has_the_variable_check_as_its_only_dependency(role: str) -> None:
    check = {"role": "robustmq.placement_center.preflight.variables", "variables_role": role}
    assert yaml.safe_load((ROOT / f"roles/{role}/meta/main.yml").read_text())["dependencies"] == [check]
