# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Generate the reference documentation from the code, for `make docs`.

This covers the roles' READMEs and the pages of playbooks, variables and options. The output is
committed, so that it can be read without a build. A unit test checks that it is up to date.
"""

import importlib
import json
import re
import textwrap
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from tools.environment import COLLECTION, ROOT
from tools.manual import admission_policy, roles
from tools.manual.playbook_pages import PAGE_BY_PLAYBOOK, PLAYBOOKS_BY_HEADING, Playbook
from tools.options.files import render_option_files
from tools.options.role_options import (
    ROLES,
    load_yaml,
    read_argument_spec,
    read_module_options,
    read_role_defaults,
)
from tools.options.table import OptionTable
from tools.options.variable_usage import render_variable_usage
from tools.reasons.files import render_reason_files
from tools.release.version import VERSION_MODULE, render_version_module

PAGES = ROOT / "docs/docsite/rst"
PLAYBOOKS = sorted(path.stem for path in (ROOT / "playbooks").glob("*.yml"))
# The sections of a role's README that are not generated: all that come before the table of variables.
WRITTEN_SECTIONS = re.compile(r"^## .*?(?=^## Variables$)", re.MULTILINE | re.DOTALL)
PLAYBOOK_BY_ROLE = dict.fromkeys(("preflight", "storage", "config", "statefulset"), "deploy")
FORWARDED_VARIABLES = "schedule_variables"  # variables of other playbooks, which keep their meaning

CODE_MARKUP = re.compile(r"\b[CV]\(([^)]*)\)")  # Ansible's markup for code and for values
LINE_WIDTH = 150
MAX_LISTED_EXCEPTIONS = 6  # a longer "all except" is harder to read than the list itself
# The other playbooks run the role of the same name, and take their description from it.
DEPLOY_DESCRIPTION = "Create or update the StorageClass, configuration, Services and members"
DEPLOY_ROLES = ("storage", "config", "statefulset", "preflight")

README_HEADER = """<!--
SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
SPDX-License-Identifier: GPL-3.0-or-later

make reference writes the introduction and the variables from tools/options/table.yml.
-->
"""
README_VARIABLES_INTRO = """## Variables

If a role variable is not set, the role reads the playbook variable in the same row.

| Variable | Playbook variable | Default | Meaning |
|---|---|---|---|
"""
PAGE_HEADER = """..
  SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
  SPDX-License-Identifier: GPL-3.0-or-later

  Written by make docs; change the option table or the modules instead.

"""
VARIABLES_INTRO = """.. _ansible_collections.robustmq.placement_center.docsite.variables:

Variables
=========

This page lists every variable of the playbooks. Set them with ``-e``, in a file or in your inventory.
`How to write values`_ has the formats of durations, sizes and passwords. In the tables, ``NAME`` is the value
of ``pc_name``.

"""
VARIABLES_RULES = """
Rules for all variables
-----------------------

- An empty string and null mean *unset*, so the default applies. Zero and an empty list are values.
- The playbooks reject a name that starts with ``pc_`` and is not on this page.
- You can give one file of variables to every playbook. A playbook ignores the variables of other playbooks,
  and warns if such a variable was typed on the command line.
- A playbook that includes another one also uses that playbook's variables. ``hibernate`` and ``restore`` can
  run ``backup``, ``recover`` can run ``deploy``, and ``deploy`` updates members with the steps of
  ``upgrade``. ``fleet`` uses the variables of ``status``, except ``pc_what_if``. ``schedule`` passes
  variables on to its ``backup``, ``drill`` and ``status`` Jobs.
- The playbooks also read the environment variables of ``kubernetes.core``, such as ``K8S_AUTH_KUBECONFIG``,
  ``K8S_AUTH_HOST`` and ``K8S_AUTH_API_KEY``. See :doc:`start`.
- By default, the playbooks write their files below ``~/.local/state/robustmq-placement-center`` on the
  controller, the *state directory*. If ``$XDG_STATE_HOME`` is set, it replaces ``~/.local/state``.
- The roles read these variables too. See :doc:`automation`.

How to write values
-------------------

Another spelling of the same value restarts no member. The playbooks reject an ambiguous value before they
change anything.

Durations
    Write ``90s``, ``5 minutes``, ``1h30m`` or ``1.5h``. The units are ``ms``, ``s``, ``m``, ``h``, ``d`` and
    ``w``. A number without a unit means seconds, unless the variable's description names another unit. A
    duration is never rounded, so ``pc_backup_max_age``, which is in hours, rejects ``90m``. Durations also
    work in ``pc_probes``, ``pc_pre_stop``, ``pc_tolerations``, and keys of ``pc_config`` that end in ``_ms``
    or ``_sec``.

Sizes
    ``20Gi`` and ``20GiB`` are in units of 1024, and ``20G`` is in units of 1000. ``20GB``, ``20g`` and
    ``1,500Mi`` are ambiguous.

Choices
    Case and the separator between words do not matter, so ``v0.4`` selects the profile ``v0_4``.

Numbers
    Quote a number that has a leading zero, because YAML reads ``01000`` as the octal number 512.

Passwords
    Any variable can be an inline vault value (``!vault``). Ansible treats text with ``{{``, ``{%`` or ``{#``
    as a template, also in a vault file. Write such a password as an inline vault value, or as
    ``!unsafe "p4{#ss"``. Ansible's own error about invalid YAML can show a password, and a secret in
    ``pc_env`` is readable in the pod template.

Size limits
    A value can have 2 MiB and 100 levels of nesting. ``pc_broker_users`` and ``pc_kubeconfig`` can have
    32 MiB.
"""
PLAYBOOKS_INTRO = """.. _ansible_collections.robustmq.placement_center.docsite.playbooks:

Playbooks, roles and modules
============================

Run a playbook by its full name, such as ``robustmq.placement_center.status``. All playbooks share one set of
:doc:`variables <variables>`.
"""
ROLES_AND_MODULES = """
Roles and modules
-----------------

You can use the roles in :doc:`your own play <automation>`. Each playbook runs the role of the same name,
except ``deploy``. A role stores its outcome with ``set_stats`` as ``placement_center_PLAYBOOK``, which AWX
shows as a job artifact.

To set the connection of all modules once, use ``module_defaults`` for the group
``robustmq.placement_center.all``. The code in ``module_utils`` and ``plugin_utils`` is private.

The :ref:`collection index <plugins_in_robustmq.placement_center>` describes every role, module and other
plugin, and so does ``ansible-doc``.
"""
OPTIONS_INTRO = """.. _ansible_collections.robustmq.placement_center.docsite.options:

Module options
==============

This page is for plays that call the modules directly. For the playbooks, see :doc:`variables`.

The table lists each option with the modules that accept it. An option has several rows if its type, default
or choices differ between modules. A name with a dot is a suboption. For an option's meaning, run
``ansible-doc robustmq.placement_center.MODULE``, or open the module's page from :doc:`playbooks`.

Every module that contacts a cluster also accepts the connection options of ``kubernetes.core``; see
:doc:`start`.

"""


class Meaning(NamedTuple):
    """The default and the description that a variable has in one or more playbooks."""

    default: str
    description: str


def write_generated_files() -> None:
    """Write the files of the option table, and then the pages that are generated from those files."""
    for render in (render_option_files, render_variable_usage, render_generated_files):
        for path, text in render().items():
            path.write_text(text)


def render_generated_files() -> dict[Path, str]:
    """Map the path of each generated file to its expected content."""
    return {
        **{ROOT / f"roles/{role}/README.md": render_readme(role) for role in ROLES},
        PAGES / "playbooks.rst": render_playbooks_page(),
        PAGES / "variables.rst": render_variables_page(),
        PAGES / "options.rst": render_options_page(),
        **render_reason_files(),
        **roles.render_files(),
        admission_policy.FILE: admission_policy.render_file(),
        VERSION_MODULE: render_version_module(),
    }


def render_readme(role: str) -> str:
    """Return a role's README: its description, the sections that the file has now, and its variables."""
    written = WRITTEN_SECTIONS.findall((ROOT / f"roles/{role}/README.md").read_text())
    return "".join([README_HEADER, render_role_introduction(role), *written, render_role_variables(role)])


def render_role_introduction(role: str) -> str:
    """Return the descriptions in a role's argument specification, and a link to the role's page."""
    spec = read_argument_spec(role)
    playbook = PLAYBOOK_BY_ROLE.get(role, role)
    page = f"../../{PAGES.relative_to(ROOT)}/{PAGE_BY_PLAYBOOK[playbook]}.rst"
    paragraphs = [
        f"# {role}",
        f"{spec['short_description']}.",
        *map(convert_to_markdown, spec["description"]),
        f"The playbook `{playbook}` uses this role. [The manual]({page}) has the procedure.",
    ]
    return "".join(f"{wrap_paragraph(paragraph)}\n\n" for paragraph in paragraphs)


def render_role_variables(role: str) -> str:
    """Return the section of a role's README that has one row for each variable."""
    role_defaults = read_role_defaults(role)
    text = README_VARIABLES_INTRO
    for option_name, option in OptionTable().list_role_options(role).items():
        name = f"{role}_{option_name}"
        values = (name, option.get("variable", ""), format_readme_default(role_defaults.get(name)))
        cells = [format_as_code(value, "`") for value in values]
        text += f"| {' | '.join(cells)} | {convert_to_markdown(format_description(option))} |\n"
    return text


def render_playbooks_page() -> str:
    """Return the page that lists every playbook. The collection index lists the roles and plugins."""
    text = PAGE_HEADER + PLAYBOOKS_INTRO
    for heading, playbooks in PLAYBOOKS_BY_HEADING.items():
        rows = [build_playbook_row(name, playbook) for name, playbook in playbooks.items()]
        text += f"\n{heading}\n{'-' * len(heading)}\n\n"
        text += format_rst_table(("Playbook", "What it does", "Changes the cluster?"), rows)
    return text + ROLES_AND_MODULES


def build_playbook_row(name: str, playbook: Playbook) -> tuple[str, ...]:
    """Return the link to a playbook's page, the playbook's description and what it changes."""
    if name == "deploy":
        links = ", ".join(format_link(role, "role") for role in DEPLOY_ROLES)
        description = f"{DEPLOY_DESCRIPTION}.\n\nRoles: {links} (in check mode)"
    else:
        description = f"{read_argument_spec(name)['short_description']}."
    return f":doc:`{name} <{playbook.page}>`", description, playbook.effect


def format_link(name: str, kind: str) -> str:
    """Return a link to the page that antsibull-docs generates for a role or a plugin."""
    return f":ref:`{name} <ansible_collections.{COLLECTION}.{name}_{kind}>`"


def render_variables_page() -> str:
    """Return the page that has one row for each playbook variable, grouped by topic."""
    table = OptionTable()
    meanings = collect_variable_meanings(table)
    used_variables = collect_used_variables()

    sections = []
    for heading, variables in table.topics.items():
        rows = []
        for name, entry in variables.items():
            playbooks = [playbook for playbook in PLAYBOOKS if name in used_variables[playbook]]
            cell = (
                f"{entry.get('page_description') or describe_meaning(meanings[name])}\n\n"
                f"**Default:** {entry.get('page_default') or describe_default(meanings[name])}\n\n"
                f"**Playbooks:** {describe_playbooks(playbooks)}"
            )
            rows.append((f"``{name}``", cell))
        text = format_rst_table(("Variable", "Meaning"), rows, widths=(30, 70))
        sections.append(f"{heading}\n{'-' * len(heading)}\n\n{text}")
    return PAGE_HEADER + VARIABLES_INTRO + "\n".join(sections) + VARIABLES_RULES


def describe_meaning(meanings: Mapping[Meaning, list[str]]) -> str:
    """Return a variable's description, or a list of descriptions by playbook if the playbooks differ."""
    descriptions = {
        re.sub(r"\b([Tt]he) role\b", r"\1 playbook", text): playbooks
        for text, playbooks in group_playbooks(meanings, "description").items()
    }
    if len(descriptions) == 1:
        return next(iter(descriptions))
    return "\n\n".join(f"*{', '.join(playbooks)}:* {text}" for text, playbooks in descriptions.items())


def describe_default(meanings: Mapping[Meaning, list[str]]) -> str:
    """Return a variable's most common default, followed by the playbooks that have another default."""
    (usual, _playbooks), *others = (
        (format_as_code(default, "``") or "unset", playbooks)
        for default, playbooks in group_playbooks(meanings, "default").items()
    )
    return "; ".join([usual, *(f"{default} for {', '.join(playbooks)}" for default, playbooks in others)])


def group_playbooks(meanings: Mapping[Meaning, list[str]], field: str) -> dict[str, list[str]]:
    """Map each value of one field of the meanings to its playbooks. The most common value comes first."""
    groups: dict[str, set[str]] = {}
    for meaning, playbooks in meanings.items():
        groups.setdefault(getattr(meaning, field), set()).update(playbooks)
    ordered = sorted((-len(playbooks), sorted(playbooks), value) for value, playbooks in groups.items())
    return {value: playbooks for _count, playbooks, value in ordered}


def describe_playbooks(playbooks: Sequence[str]) -> str:
    """Return the playbooks as a list, or as "all" with its exceptions if only a few are missing."""
    missing = [playbook for playbook in PLAYBOOKS if playbook not in playbooks]
    if len(missing) > MAX_LISTED_EXCEPTIONS:
        return ", ".join(playbooks)
    return f"all except {', '.join(missing)}" if missing else "all"


def collect_used_variables() -> dict[str, set[str]]:
    """Map each playbook to the variables that reach its tasks, as the playbooks' own warning finds them."""
    plugin = importlib.import_module(
        f"ansible_collections.{COLLECTION}.plugins.plugin_utils.variables.unused_variables"
    )
    return {playbook: plugin.list_used_variables(playbook) for playbook in PLAYBOOKS}


def collect_variable_meanings(table: OptionTable) -> dict[str, dict[Meaning, list[str]]]:
    """Map each playbook variable to its meanings, and each meaning to the playbooks where it applies."""
    expressions: dict[str, str] = load_yaml("playbooks/vars/names.yml")
    meanings: dict[str, dict[Meaning, list[str]]] = {}
    for role in ROLES:
        role_defaults = read_role_defaults(role)
        for name, option in table.list_role_options(role).items():
            if "variable" not in option:
                continue
            default = format_default(role_defaults.get(f"{role}_{name}"))
            meaning = Meaning(default, convert_to_rst(format_description(option)))
            playbooks = meanings.setdefault(option["variable"], {}).setdefault(meaning, [])
            playbooks.append(PLAYBOOK_BY_ROLE.get(role, role))
    for variable in expressions[FORWARDED_VARIABLES]:
        for playbooks in meanings.get(variable, {}).values():
            if {"backup", "drill", "status"} & {*playbooks} and "schedule" not in playbooks:
                playbooks.append("schedule")
    return meanings


def render_options_page() -> str:
    """Return the page that lists each module option with its type, default, choices and modules."""
    modules_by_row: dict[tuple[str, ...], list[str]] = {}
    for path in sorted((ROOT / "plugins/modules").glob("pc_*.py")):
        if path.stem in ("pc_summary", "pc_variables"):
            continue  # an action plugin; it shares no option with the modules
        for row in build_option_rows(read_module_options(path.stem)):
            modules_by_row.setdefault(row, []).append(f"``{path.stem}``")
    rows = [(*row, ", ".join(modules)) for row, modules in sorted(modules_by_row.items())]
    return (
        PAGE_HEADER
        + OPTIONS_INTRO
        + format_rst_table(("Option", "Type", "Default", "Choices", "Modules"), rows)
    )


def build_option_rows(option_specs: Mapping[str, Any], prefix: str = "") -> Iterator[tuple[str, ...]]:
    """Yield a table row for each option and each of its suboptions."""
    for name, option in option_specs.items():
        choices = ", ".join(map(str, option.get("choices") or []))
        kind = f"list of {option['elements']}" if "elements" in option else option.get("type", "str")
        default = (
            "required"
            if option.get("required")
            else format_as_code(format_default(option.get("default")), "``")
        )
        yield f"``{prefix}{name}``", kind, default, choices
        yield from build_option_rows(option.get("options", {}), f"{prefix}{name}.")


def format_rst_table(
    header: tuple[str, ...], rows: Sequence[tuple[str, ...]], widths: Sequence[int] = ()
) -> str:
    """Return the header and rows as a reStructuredText list-table. A blank line separates paragraphs."""
    lines = [".. list-table::", "   :header-rows: 1"]
    if widths:
        lines.append(f"   :widths: {' '.join(map(str, widths))}")
    lines.append("")
    for row in (header, *rows):
        for index, cell in enumerate(row):
            text = "\n\n".join(map(wrap_paragraph, cell.split("\n\n")))
            lines.append(
                f"   {'*' if index == 0 else ' '} - {textwrap.indent(text, ' ' * 7).lstrip()}".rstrip()
            )
    return "\n".join(lines) + "\n"


def wrap_paragraph(text: str) -> str:
    """Break a paragraph into lines, only at its spaces."""
    return textwrap.fill(text, LINE_WIDTH, break_long_words=False, break_on_hyphens=False)


def format_description(option: Mapping[str, Any]) -> str:
    """Return an option's description as one line."""
    description = option["description"]
    return " ".join(description) if isinstance(description, list) else str(description)


def format_default(value: Any) -> str:
    """Return a default value as a user would type it. None and an empty string give an empty string."""
    if value is None or value == "":
        return ""
    return value if isinstance(value, str) else json.dumps(value)


def format_readme_default(value: Any) -> str:
    """Return a default value for a README table, where an empty string is shown as a pair of quotes."""
    return '""' if value == "" else format_default(value)


def format_as_code(text: str, delimiter: str) -> str:
    """Wrap the text in code delimiters, unless it is empty."""
    return f"{delimiter}{text}{delimiter}" if text else ""


def convert_to_markdown(text: str) -> str:
    """Convert Ansible's code markup to Markdown, and escape the text for a table cell."""
    return CODE_MARKUP.sub(r"`\1`", text).replace("|", r"\|")


def convert_to_rst(text: str) -> str:
    """Convert Ansible's code markup to reStructuredText."""
    return CODE_MARKUP.sub(r"``\1``", text)
