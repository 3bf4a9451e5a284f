# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every playbook, variable, reason code, file and sample output in the documentation matches the code."""

from __future__ import annotations

import dataclasses
import datetime
import itertools
import pathlib
import re

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import strip_backticks
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import (
    evaluation,
    report,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Observation
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import checks as checking

from tests.support.documented import PAGES, ROOT, RST, find_playbook_commands
from tools.manual import docs, reference
from tools.manual.playbook_pages import PAGE_BY_PLAYBOOK
from tools.options.role_options import read_argument_spec, read_module_options
from tools.options.variable_usage import find_known_variables

from .plugins.module_utils.cluster.test_evaluation import LIMITS, load_recorded_observation

PLAYBOOKS = {p.stem for p in (ROOT / "playbooks").glob("*.yml")}
KNOWN_VARIABLES = find_known_variables(p.read_text() for p in (ROOT / "playbooks").rglob("*.yml"))
MODULES = {p.stem for p in (ROOT / "plugins/modules").glob("pc_*.py")}
VARIABLES = {name for name in KNOWN_VARIABLES if not name.startswith(checking.INTERNAL_PREFIX)}
GENERATED = reference.render_generated_files()
WRITTEN_PAGES = sorted(set(RST.glob("*.rst")) - GENERATED.keys())
SCREENS = [("screen-whole", "whole-leaders-split"), ("screen-leaderless", "leader-dead-3s")]


def test_the_manual_has_at_most_33000_written_words() -> None:
    counts = {page.stem: len(page.read_text().split()) for page in WRITTEN_PAGES}
    assert sum(counts.values()) <= 33_000, counts


def test_readme_has_at_most_600_words() -> None:
    assert len((ROOT / "README.md").read_text().split()) <= 600


@pytest.mark.parametrize("playbook", sorted(PLAYBOOKS))
def test_every_playbook_is_run_by_a_command_on_its_page(playbook: str) -> None:
    commands = find_playbook_commands((RST / f"{PAGE_BY_PLAYBOOK[playbook]}.rst").read_text())
    assert playbook in {words[1].rpartition(".")[2] for words in commands}


def test_a_link_to_a_playbook_to_run_shows_its_name_and_not_the_page_title() -> None:
    link = f":doc:`(?:{'|'.join(PLAYBOOKS)})`"
    pattern = re.compile(rf"\b(?:run|use|with)\s+{link}|{link}\s+playbook", re.IGNORECASE)
    found = [(page.name, text) for page in RST.glob("*.rst") for text in pattern.findall(page.read_text())]
    assert found == [], "write ``NAME``"


@pytest.mark.parametrize("page", sorted(RST.glob("*.rst")), ids=lambda page: page.stem)
def test_every_link_to_a_page_has_a_target(page: pathlib.Path) -> None:
    targets = re.findall(r":doc:`(?:[^`<]*<)?(\w+)>?`", page.read_text())
    assert [target for target in targets if not (RST / f"{target}.rst").exists()] == []


def test_every_documentation_file_that_a_message_or_comment_names_exists() -> None:
    source = "\n".join(path.read_text() for path in ROOT.glob("plugins/**/*.py"))
    named = set(re.findall(r"\bdocs/[\w/-]+\.(?:rst|md|yml)\b", source))
    assert named and [name for name in named if not (ROOT / name).exists()] == []


def test_docs_menu_lists_every_page_once() -> None:
    listed = re.findall(r"^   collection/docsite/(\w+)$", docs.build_menu(), re.MULTILINE)
    assert sorted(listed) == sorted(p.stem for p in RST.glob("*.rst"))


@pytest.mark.parametrize("page", PAGES, ids=[str(p.relative_to(ROOT)) for p in PAGES])
def test_playbook_commands_in_the_docs_name_only_playbooks_and_variables_that_exist(
    page: pathlib.Path,
) -> None:
    for words in find_playbook_commands(page.read_text()):
        assert words[1].rpartition(".")[2] in PLAYBOOKS, words
        given = [word for before, word in itertools.pairwise(words) if before in ("-e", "--extra-vars")]
        assert {word.partition("=")[0] for word in given if not word.startswith("@")} <= VARIABLES, words


@pytest.mark.parametrize("page", PAGES, ids=[str(p.relative_to(ROOT)) for p in PAGES])
def test_a_variable_that_a_page_names_exists(page: pathlib.Path) -> None:
    named = set(re.findall(r"(?<![\w.])pc_[a-z]\w*", page.read_text()))
    assert named - VARIABLES - MODULES == set()


def test_the_variables_page_lists_every_variable_exactly_once() -> None:
    named = re.findall(r"^   \* - ``(pc_\w+)``$", (RST / "variables.rst").read_text(), re.MULTILINE)
    assert sorted(named) == sorted(VARIABLES), "add the variable to tools/options/table.yml"


def test_the_playbooks_page_lists_every_playbook_exactly_once() -> None:
    text = (RST / "playbooks.rst").read_text()
    assert sorted(re.findall(r"(?m)^   \* - :doc:`(\w+) <\w+>`$", text)) == sorted(PLAYBOOKS)


def test_every_role_belongs_to_a_playbook_and_has_a_line_for_the_collection_index() -> None:
    text = (RST / "playbooks.rst").read_text()
    roles = {path.name for path in (ROOT / "roles").iterdir()}
    assert roles == (PLAYBOOKS - {"deploy"}) | set(re.findall(r"\.(\w+)_role>`", text))
    assert [role for role in roles if not read_argument_spec(role).get("short_description")] == []


def test_every_plugin_has_a_line_for_the_collection_index() -> None:
    assert "<plugins_in_robustmq.placement_center>`" in (RST / "playbooks.rst").read_text()
    for kind in ("modules", "filter", "lookup", "test", "callback"):
        for path in (ROOT / "plugins" / kind).glob("[!_]*.py"):
            assert re.search(r"(?m)^short_description: \S", path.read_text()), path.name


def test_the_labels_page_lists_exactly_the_keys_that_the_code_has() -> None:
    text = (RST / "labels.rst").read_text().partition("\nObject names\n")[0]
    # The code completes a key that ends in a dash, and the page shows that ending in capitals.
    first_cells = " ".join(re.findall(r"(?m)^   \* - (``.*)$", text))
    documented = set(re.findall(r"``([a-z-]+)[A-Z]*``", first_cells))
    source = "\n".join(path.read_text() for path in ROOT.glob("plugins/module_utils/**/*.py"))
    # The source spells a key in full, after a prefix in an f-string, or in a list of suffixes.
    spelled = re.findall(
        r"(?:placement-center\.robustmq\.io/|\{(?:\w+\.)?(?:KEY_)?PREFIX\}/?)([a-z][a-z-]*)", source
    )
    listed = " ".join(re.findall(r"PREFIX \+ \w+ for \w+ in \(([^)]*)\)", source))
    assert documented == {*spelled, *re.findall(r"[a-z-]+", listed)}


@pytest.mark.parametrize(
    "page", [page for page in PAGES if page.suffix == ".md"], ids=lambda p: str(p.relative_to(ROOT))
)
def test_every_relative_link_in_a_markdown_page_points_to_an_existing_file(page: pathlib.Path) -> None:
    targets = re.findall(r"\]\((?!https?:|#)([^)#]+)", page.read_text())
    assert [target for target in targets if not (page.parent / target).exists()] == []


def test_readme_shows_make_demo_and_make_test_in_its_first_40_lines() -> None:
    text = (ROOT / "README.md").read_text()
    beginning = "\n".join(text.splitlines()[:40])
    assert "$ make demo" in beginning and "$ make test" in beginning


def test_every_option_of_a_module_is_on_the_page_of_options() -> None:
    named = re.findall(r"^   \* - ``([\w.]+)``$", (RST / "options.rst").read_text(), re.MULTILINE)
    known = {
        name for module in MODULES - {"pc_summary", "pc_variables"} for name in read_module_options(module)
    }
    assert known <= set(named)


@pytest.mark.parametrize("path", GENERATED, ids=lambda path: str(path.relative_to(ROOT)))
def test_generated_files_match_the_output_of_make_docs(path: pathlib.Path) -> None:
    assert path.read_text() == GENERATED[path], "run make docs"


def test_every_playbook_checks_its_variables_first() -> None:
    first = {
        p.stem: yaml.safe_load(p.read_text())[0]["pre_tasks"][0]
        for p in (ROOT / "playbooks").glob("*.yml")
        if p.stem != "fleet"  # pc_fleet checks the variables of each host
    }
    assert {
        name
        for name, task in first.items()
        if task["ansible.builtin.import_tasks"] == "tasks/first.yml" and "when" not in task
    } == PLAYBOOKS - {"fleet"}
    task = yaml.safe_load((ROOT / "playbooks/tasks/first.yml").read_text())[0]
    assert task["robustmq.placement_center.pc_variables"] == {"own": "{{ pc_shared_own }}"}
    assert "when" not in task


def test_playbooks_that_run_in_waves_start_no_wave_after_a_failure() -> None:
    plays = {p.stem: yaml.safe_load(p.read_text())[0] for p in (ROOT / "playbooks").glob("*.yml")}
    waves = {name for name, play in plays.items() if "serial" in play}
    guarded = {name for name, play in plays.items() if "wave_guard" in str(play.get("pre_tasks", [])[1:2])}
    assert waves == guarded == {"deploy", "expand", "upgrade"}
    guard = yaml.safe_load((ROOT / "playbooks/tasks/wave_guard.yml").read_text())[0]
    assert guard["ansible.builtin.meta"] == "end_play"


def test_every_reason_code_that_a_page_explains_is_on_the_reason_codes_page() -> None:
    known = set(re.findall(r"^``([a-z_]+)``$", (RST / "reason_codes.rst").read_text(), re.MULTILINE))
    text = "".join(page.read_text() for page in WRITTEN_PAGES)
    terms = re.findall(r"^``[a-z_]+``(?:, ``[a-z_]+``)*$", text, re.MULTILINE)
    explained = {code for term in terms for code in re.findall(r"[a-z_]+", term)} - VARIABLES - PLAYBOOKS
    assert explained and explained <= known


@pytest.mark.parametrize("path", sorted(ROOT.glob("docs/permissions/*.yml")), ids=lambda path: path.name)
def test_the_security_page_names_a_permissions_file_and_a_comment_explains_it(path: pathlib.Path) -> None:
    assert re.search(rf"[`/]{path.name}``", (RST / "security.rst").read_text())
    separator, explanation = path.read_text().splitlines()[2:4]
    assert separator == "#" and explanation.startswith("# ")


def load_realistic_observation(state: str) -> Observation:
    """Load a recorded state, and give its pods the recorded release's image and an age of 12 days."""
    observed = load_recorded_observation(state)
    image, created_at = "ghcr.io/robustmq/robustmq:v0.4.11", "2026-01-01T00:00:00Z"
    members = []
    for member in observed.members:
        assert member.pod
        pod = dataclasses.replace(member.pod, image=image, created_at=created_at)
        members.append(dataclasses.replace(member, pod=pod))
    assert observed.sts
    statefulset = dataclasses.replace(observed.sts, image=image)
    now = datetime.datetime.fromisoformat(created_at) + datetime.timedelta(days=12)
    return dataclasses.replace(observed, sts=statefulset, members=tuple(members), timestamp=now.timestamp())


@pytest.mark.parametrize("name, state", SCREENS)
def test_status_screen_in_the_docs_matches_the_printed_screen(name: str, state: str) -> None:
    block = re.search(rf":name: {name}\n\n((?:    .*\n)+)", (RST / "status.rst").read_text())
    observed = load_realistic_observation(state)
    printed = [
        strip_backticks(line["text"])
        for line in report.build_status_screen(observed, evaluation.evaluate_health(observed, LIMITS))
    ]
    assert block and [line.removeprefix("    ") for line in block[1].splitlines()] == printed
