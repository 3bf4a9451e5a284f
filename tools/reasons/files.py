# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Generate the page of reason codes, and the hints that the modules print, from the files in ``subjects``.

Each file is one section of the page. It has a ``title``, an optional ``introduction``, and these keys for
each of its ``codes``:

``meaning``
    What the code means, and optionally a paragraph that starts with ``*To confirm:*``. In reStructuredText.
``hint``
    What the user should do. ``reasons.py`` explains how a summary turns the hint into commands.
``details``
    Optional reStructuredText, which the page shows after the hint.
"""

import json
import re
import textwrap
from collections import Counter
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml

from tools.environment import ROOT
from tools.support.license_header import LICENSE_HEADER
from tools.support.progress import ToolError

FOLDER = Path(__file__).parent
PAGE = ROOT / "docs/docsite/rst/reason_codes.rst"
MODULE = ROOT / "plugins/module_utils/base/reason_hints.py"
DOCSTRING = '"""Generated from ``tools/reasons/subjects`` by ``make reference``. Do not edit."""\n'
STRING_COLUMNS = 96
# A hint needs a playbook if it names one, or one of their variables.
NAMES_PLAYBOOK = re.compile(r"playbook|robustmq\.placement_center\.|\bpc_\w|``[a-z_]+``")

Subject = Mapping[str, Any]


def render_reason_files() -> dict[Path, str]:
    """Map the path of each generated file to its expected content."""
    subjects = [yaml.safe_load(path.read_text()) for path in sorted(FOLDER.glob("subjects/*.yml"))]
    check_entries(subjects)
    sections = map(render_section, subjects)
    return {
        PAGE: "\n".join([(FOLDER / "introduction.rst").read_text(), *sections]),
        MODULE: render_module(subjects),
    }


def check_entries(subjects: Sequence[Subject]) -> None:
    """Raise ToolError if a code is in two subjects, or lacks its meaning or its hint."""
    entries = [item for subject in subjects for item in subject["codes"].items()]
    if repeated := [code for code, count in Counter(code for code, _entry in entries).items() if count > 1]:
        raise ToolError(f"These reason codes are in several subjects: {', '.join(repeated)}.")
    if incomplete := [code for code, entry in entries if not (entry.get("meaning") and entry.get("hint"))]:
        raise ToolError(f"These reason codes need a meaning and a hint: {', '.join(incomplete)}.")


def render_section(subject: Subject) -> str:
    """Return one section of the page."""
    blocks = [f"{subject['title']}\n{'-' * len(subject['title'])}\n", subject.get("introduction")]
    for code, entry in subject["codes"].items():
        paragraphs = (entry["meaning"], f"*What to do:* {entry['hint']}\n", entry.get("details"))
        blocks.append(f"``{code}``\n" + textwrap.indent("\n".join(filter(None, paragraphs)), "    "))
    return "\n".join(filter(None, blocks))


def render_module(subjects: Sequence[Subject]) -> str:
    """Return the Python file with the hints. Ansible ships only Python files with a module."""
    lines = []
    entries = [item for subject in subjects for item in subject["codes"].items()]
    for code, entry in entries:
        parts = textwrap.wrap(
            entry["hint"],
            STRING_COLUMNS,
            break_long_words=False,
            break_on_hyphens=False,
            drop_whitespace=False,
        )
        strings = (f"        {json.dumps(part, ensure_ascii=False)}" for part in parts)
        lines += [f'    "{code}": (', *strings, "    ),"]
    codes = [f'    "{code}",' for code, entry in entries if not NAMES_PLAYBOOK.search(entry["hint"])]
    table = "\n".join(
        ["# fmt: off", "HINT_BY_CODE = {", *lines, "}", "CODES_WITHOUT_PLAYBOOK = {", *codes, "}"]
    )
    return f"{LICENSE_HEADER}{DOCSTRING}\nfrom __future__ import annotations\n\n{table}\n"
