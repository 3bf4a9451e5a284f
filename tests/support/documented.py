# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Extract the shell commands from the documentation."""

from __future__ import annotations

import pathlib
import re
import shlex
from collections.abc import Iterator

ROOT = pathlib.Path(__file__).parents[2]
RST = ROOT / "docs/docsite/rst"
PAGES = [
    *RST.glob("*.rst"),
    *ROOT.glob("*.md"),
    *ROOT.glob("docs/*.md"),
    *ROOT.glob("roles/*/README.md"),
    ROOT / "tools/manual/docsite/index.rst",
]


def find_playbook_commands(text: str) -> Iterator[list[str]]:
    """Yield the arguments of each ``ansible-playbook`` command in the text that runs one of our playbooks.

    A line that ends in a backslash is joined with the next line.
    """
    joined = re.sub(r"\\\n\s*>?\s*", "", text)
    for command in re.findall(
        r"^.*?(ansible-playbook robustmq\.placement_center\.\w[^\n`]*)", joined, re.MULTILINE
    ):
        yield shlex.split(re.split(r"\s[>|]|\)?`|[;,]\s", command)[0], comments=True)


def read_console_blocks(page: str) -> list[list[str]]:
    """Return the shell commands of each ``console`` code block on a page, without their prompts."""
    text = (RST / f"{page}.rst").read_text()
    blocks = re.findall(r"code-block:: console\n\n((?: +[$>] .*\n)+)", text)
    return [
        re.sub(r"\n *> ", "\n", re.sub(r"^ *\$ ", "$ ", block, flags=re.MULTILINE))
        .strip()
        .removeprefix("$ ")
        .split("\n$ ")
        for block in blocks
    ]
